#include <algorithm>

#include "base/text.h"
#include "model/bgp.h"
#include "model/silence.h"
#include "network/gateways.h"
#include "network/rules.h"

// A port or gateway on a chassis that does not exist is never bound. A switch with a localnet port uses no
// tunnels, so every chassis with a port or a gateway on it must map one of its physnets to a bridge.

namespace kiln::network {
namespace {

/// "2" for "node2".
std::string_view trailing_number(std::string_view name) {
  return name.substr(name.find_last_not_of("0123456789") + 1);
}

struct ChassisNames {
  Report& report;
  const Model& model = report.model;
  const Environment& given = *report.environment;

  bool exists(const std::string& name, bool by_hostname) const {
    if (const auto found = given.chassis.find(name); found != given.chassis.end())
      return found->second.exists;
    return by_hostname &&
           std::ranges::any_of(given.chassis, [&](const auto& one) { return one.second.hostname == name; });
  }

  std::string intended(const std::string& name) {
    if (!report.may_search(given.chassis.size())) return "";
    const std::string host = name.substr(0, name.find('.'));
    std::vector<std::string> names;
    std::vector<std::string> same_number;
    for (const auto& [known, chassis] : given.chassis) {
      if (known == host || chassis.address == name) return known;
      names.push_back(known);
      if (!trailing_number(host).empty() && trailing_number(known) == trailing_number(host))
        same_number.push_back(known);
    }
    return same_number.size() == 1 ? same_number.front() : nearest(host, names);
  }

  void check_name(const Row& row, const std::string& key, const std::string& name, bool by_hostname = false) {
    if (name.empty() || !row.is_written(key) || exists(name, by_hostname)) return;
    const bool known = given.chassis.contains(name);
    // If someone else runs the databases, most chassis are expected to be unmanaged.
    if (!known && !model.is_complete() && model.desired()->mode() != Mode::hosts) return;
    report
        .missing("unknown-chassis", row, key,
                 fmt::format("`{}` of {} names `{}`, which {}", key, row.subject(), name,
                             known ? "does not run `chassis`"
                                   : "is not a node; it works only if an unmanaged chassis has that name"),
                 "")
        .advise(did_you_mean(known ? "" : intended(name), "use the name of a node that runs `chassis`"));
  }

  /// The row works if any of the chassis exists.
  void check_any(const Row& row, const char* key, const std::vector<std::string>& names, bool is_port) {
    if (!model.is_complete() || names.empty() || (!is_port && !given.has_all_chassis) ||
        std::ranges::any_of(names, [&](const std::string& name) { return exists(name, is_port); }))
      return;
    const std::string near = intended(names.front());
    RowFinding& finding = report.missing("unknown-chassis", row, key, "",
                                         (is_port ? "the port cannot be bound" : "the gateway is unbound") +
                                             (", because there is no chassis " + join(names, " or ")),
                                         (near.empty() ? "name a chassis that `kiln status` lists, or"
                                                       : "did you mean `" + near + "`? Otherwise") +
                                             " start ovn-controller on " + names.front());
    finding.may_be_written = true;
    const auto lacks_hostname = [](const auto& one) {
      return one.second.is_excused && one.second.hostname.empty();
    };
    if (is_port && (!given.has_all_chassis || std::ranges::any_of(given.chassis, lacks_hostname)))
      finding.unhealthy("the requested chassis of port " + row.name()).verdict = Verdict::unknown;
  }
};

/// The chassis of the switch's gateways and bound ports.
std::set<std::string> users_of(const Report& report, const Row& on) {
  std::set<std::string> users;
  for (const Link& link : report.model.links_of(on))
    for (const Gateway& gateway : gateways_of(report.model, link.router()))
      if (gateway.port == nullptr || gateway.port == link.router_port)
        for (const Candidate& candidate : gateway.candidates) users.insert(candidate.chassis);
  if (const auto* bindings = report.environment->bindings)
    for (const Row& port : report.model.children(on, catalog::logical_switch_port()))
      if (const auto bound = bindings->find(port.name());
          bound != bindings->end() && port.text("type").empty())
        users.insert(bound->second);
  return users;
}

RowFinding& report_unmapped(Report& report, const Row& port, std::string if_unknown,
                            const std::string& where) {
  const std::string physnet = physnet_of(port);
  RowFinding& finding = report.missing(
      "physnet-without-bridge", port, "options.network_name", std::move(if_unknown),
      fmt::format("physnet {} is not mapped to a bridge on {}, so packets to that network are dropped",
                  physnet, where),
      fmt::format("set `physnet = \"{0}\"` on a bridge there, or add `{0}:BRIDGE` to "
                  "external_ids:ovn-bridge-mappings of Open_vSwitch, with a bridge that exists",
                  physnet));
  finding.may_be_written = true;
  finding.notes.push_back(
      {.text = "`kiln test` assumes the mapping only if no node has a bridge for this physical network",
       .span = {}});
  return finding.advise(
      fmt::format("set physnet = \"{}\" on a bridge, for example in [defaults.node.bridges.br-ex]", physnet));
}

void check_vlan_links(Report& report, const Row& port, const std::set<std::string>& users) {
  for (const std::string& name : users) {
    const auto chassis = report.environment->chassis.find(name);
    if (chassis == report.environment->chassis.end() || chassis->second.is_excused) continue;
    const std::string link = chassis->second.diverting_link(port);
    if (link.empty()) continue;
    const std::string fix = fmt::format(
        "use another VLAN; or, if {1} does not need {0} itself, delete that link or make it the `port` of a "
        "bridge and omit `vlan`",
        link, name);
    report
        .problem("vlan-taken-by-host", port, "tag",
                 fmt::format("the VLAN link {} on {} receives the frames of VLAN {} of physnet {}, so Open "
                             "vSwitch gets none of them",
                             link, name, vlan_of(port), physnet_of(port)),
                 fix)
        .advise(fix);
  }
}

/// With routed segments, different chassis map different physnets of the switch.
void check_mappings(Report& report, std::vector<const Row*> localnets, const std::set<std::string>& users) {
  std::ranges::stable_partition(localnets, [](const Row* port) { return port->spec() != nullptr; });
  std::vector<std::string> all;
  std::vector<std::string> lacking;
  std::set<std::string> mapped;
  bool is_known = report.environment->has_all_chassis;
  for (const auto& [name, chassis] : report.environment->chassis) {
    all.push_back(name);
    is_known = is_known && chassis.physnets;
    if (!chassis.physnets) continue;
    mapped.insert(chassis.physnets->begin(), chassis.physnets->end());
    const auto is_mapped = [&own = *chassis.physnets](const Row* port) {
      return own.contains(physnet_of(*port));
    };
    if (users.contains(name) && !chassis.is_excused && std::ranges::none_of(localnets, is_mapped))
      lacking.push_back(name);
  }
  if (const Row& port = *localnets.front(); !lacking.empty()) {
    report_unmapped(report, port,
                    fmt::format("physical network `{}` has no bridge on {}; unless it is mapped by hand, the "
                                "gateways and workloads of switch `{}` cannot reach it from there",
                                physnet_of(port), hosts_in_short(lacking), port.parent->label()),
                    names_in_short(lacking));
    return;
  }
  // Where the configuration has bridges but no user of this switch, the mapping may be meant to come by hand.
  const auto is_of_bgp = [](const std::string& physnet) { return physnet.starts_with(kBgpPrefix); };
  if (!report.model.is_complete() && !std::ranges::all_of(mapped, is_of_bgp)) return;
  for (const Row* port : localnets) {
    if (mapped.contains(physnet_of(*port))) continue;
    RowFinding& finding =
        report_unmapped(report, *port,
                        fmt::format("no node has a bridge for physical network `{}`; unless it is mapped by "
                                    "hand, port `{}` drops every packet",
                                    physnet_of(*port), port->label()),
                        "any chassis" + (all.empty() ? "" : " (" + names_in_short(all) + ')'));
    if (!is_known) finding.unhealthy("physnet " + physnet_of(*port)).verdict = Verdict::unknown;
  }
}

}  // namespace

void check_chassis_names(Report& report) {
  if (report.environment == nullptr) return;
  ChassisNames names{report};
  for (const Row& router : report.model.all(catalog::logical_router())) {
    for (const Gateway& gateway : gateways_of(report.model, router))
      if (gateway.row().flag("enabled"))
        names.check_any(gateway.row(), gateway.port == nullptr ? "options.chassis" : "ha-chassis-group",
                        gateway.chassis(), false);
    names.check_name(router, "options.chassis", router.option("chassis"));
  }
  for (const Row& set : report.model.all(catalog::template_variables()))
    names.check_name(set, "chassis", set.text("chassis"));
  for (const RowKind* kind : {&catalog::ha_chassis(), &catalog::gateway_chassis()})
    for (const Row& member : report.model.all(*kind))
      names.check_name(member, "chassis-name", member.text("chassis-name"));
  for (const Row* port : report.model.special_ports()) {
    const std::vector<std::string> requested = split(port->option("requested-chassis"), ',');
    names.check_any(*port, "options.requested-chassis", requested, true);
    for (const std::string& name : requested)
      names.check_name(*port, "options.requested-chassis", name, true);
  }
}

void check_physnets(Report& report) {
  const Model& model = report.model;
  if (report.environment == nullptr || (!model.is_complete() && model.desired()->mode() != Mode::hosts))
    return;
  std::map<std::string, std::set<std::string>> nodes;  // of workloads, by switch
  for (const auto& [name, workload] : model.desired()->workloads)
    nodes[workload.port.substr(0, workload.port.find('/'))].insert(workload.node);
  for (const Row& on : model.all(catalog::logical_switch())) {
    std::vector<const Row*> localnets = model.localnets_of(on);
    // The mappings for BGP are resources of their own.
    std::erase_if(localnets, [](const Row* port) {
      return !port->flag("enabled") || physnet_of(*port).empty() || physnet_of(*port).starts_with(kBgpPrefix);
    });
    if (localnets.empty()) continue;
    std::set<std::string> users = users_of(report, on);
    users.merge(nodes[on.label()]);
    for (const Row* port : localnets) check_vlan_links(report, *port, users);
    check_mappings(report, std::move(localnets), users);
  }
}

}  // namespace kiln::network
