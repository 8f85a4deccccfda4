#include "survey/doctor_services.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "engine/checking/check_record.h"
#include "health/live_network.h"
#include "health/live_vips.h"
#include "health/service_warnings.h"
#include "health/works_parts.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/trouble.h"
#include "network/address_owners.h"
#include "network/filters.h"
#include "network/model.h"
#include "network/ports.h"
#include "network/row.h"
#include "network/translations.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "rows/owner.h"
#include "survey/doctor.h"
#include "survey/doctor_parts.h"

namespace kiln::survey {
namespace {

void warn_of_each(const std::vector<Trouble>& warnings, Examination& found) {
  for (const Trouble& warning : warnings)
    found.warn(warning.resource.text(), warning.seen + place_suffix(warning.place), warning.mend);
}

Examination judge_guests(const Patient& patient) {
  Examination found{"guests", "every attached interface is up", {}};
  for (const auto& [name, workload] : patient.desired().workloads)
    if (!workload.has_namespace()) note_unknown(patient, workload.node, HostLook{}, found);
  warn_of_each(health::guest_warnings(patient.context), found);
  return found;
}

Examination judge_load_balancers(const Patient& patient, const std::vector<health::LiveVip>& vips) {
  Examination found{"load-balancers", "", {}};
  found.passed = count_of(vips.size(), "VIP has a backend that is", "VIPs have backends that are") +
                 " online, or not known to be down";
  warn_of_each(health::vip_warnings(vips), found);
  std::vector<std::string> offline;
  for (const health::LiveVip& vip : vips)
    for (const health::LiveBackend& backend : vip.backends)
      if (backend.state == health::LiveBackend::State::offline)
        offline.push_back(backend.address + " of " + vip.name);
  if (!offline.empty())
    found.notes.push_back("backends that fail their health check: " + names_in_short(offline));
  if (std::string unchecked = health::unchecked_vips(patient.context, vips); !unchecked.empty())
    found.findings.push_back({Health::unknown, "deployment", std::move(unchecked),
                              "give kiln access to that data, then run `kiln doctor` again"});
  return found;
}

Examination judge_checks(const engine::CheckRecord& record) {
  using State = engine::CheckRecord::Entry::State;
  Examination found{"checks", "no check failed when it was last run; `kiln verify` runs them now", {}};
  for (const Trouble& trouble : troubles_of_checks(record, State::failed))
    found.fail(trouble.resource.text(), trouble.seen, trouble.mend);
  warn_of_each(troubles_of_checks(record, State::undecided), found);
  return found;
}

/// Nothing if a port may use an address that it does not list.
std::optional<std::set<Ip>> all_addresses_on(const network::Model& model, const network::Row& on) {
  const auto lacks_ip = [](const network::PortAddress& address) { return address.ips.empty(); };
  std::set<Ip> addresses;
  for (const network::Row& port : model.children(on, catalog::logical_switch_port())) {
    const std::vector<std::string> entries = network::address_entries(port);
    const std::string& type = port.text("type");
    if (std::ranges::count(entries, "unknown") > 0 || !port.option("arp_proxy").empty() ||
        (!type.empty() && type != "router" && type != "localport") ||
        (type.empty() && port.flag("enabled") &&
         (port.texts("port-security") != entries ||
          std::ranges::any_of(network::addresses_of(port), lacks_ip))))
      return std::nullopt;
  }
  for (const network::AddressUse& use : network::address_owners(model, on))
    if (!use.is_mac()) addresses.insert(use.ip());
  return addresses;
}

}  // namespace

void judge_next_hops(const resources::Context& context, Examination& found) {
  const network::Model& model = resources::live_model(context);
  std::map<const network::Row*, std::optional<std::set<Ip>>> addresses;  // by switch
  for (const network::Row& route : model.all(catalog::static_route())) {
    const std::optional<Ip> hop = Ip::parse(route.text("nexthop"));
    if (!hop || route.parent == nullptr || route.parent->manager() == network::Manager::other ||
        route.is_meant())
      continue;
    for (const network::Link& link : model.links_of(*route.parent)) {
      const auto has_hop = [&](const Prefix& network) { return network.contains(*hop); };
      if (std::ranges::none_of(network::networks_of(*link.router_port), has_hop)) continue;
      const auto [entry, is_new] = addresses.try_emplace(link.on);
      std::optional<std::set<Ip>>& known = entry->second;
      if (is_new) known = all_addresses_on(model, *link.on);
      if (known && !known->contains(*hop))
        found.warn(visible_text(health::provider_subject(*route.parent)),
                   visible_text("its route to " + route.text("ip-prefix") + " has the next hop " +
                                hop->text() + ", which is the address of no port"),
                   "correct or remove the route, or create that port" +
                       network::or_meant("Logical_Router_Static_Route " + route.uuid.text()));
    }
  }
}

void note_disabled_objects(const resources::Context& context, Examination& found) {
  const network::Model& model = resources::live_model(context);
  std::set<std::string> translated;
  for (const network::Row& nat : model.all(catalog::nat())) translated.insert(nat.text("external-ip"));
  for (const network::Row& balancer : model.all(catalog::load_balancer()))
    for (const auto& vip : balancer.map("vips")) translated.insert(vip.first.substr(0, vip.first.rfind(':')));
  std::vector<std::string> disabled;
  std::vector<std::string> unused;
  for (const RowKind* kind : {&catalog::logical_router(), &catalog::logical_switch_port()})
    for (const network::Row& row : model.all(*kind)) {
      if (row.manager() != network::Manager::provider || row.flag("enabled")) continue;
      // The port of a floating IP only reserves its address.
      if (!rows::mark_of(*row.columns)->contains(":floatingip/"))
        disabled.push_back(visible_text(health::provider_subject(row)));
      else if (const std::string address = row.column("external_ids").at(network::kAllocatedKey).value_or("");
               !translated.contains(address))
        unused.push_back(address);
    }
  if (!disabled.empty())
    found.notes.push_back("no traffic passes, because admin_state_up is false for it or its network: " +
                          names_in_short(disabled));
  if (!unused.empty())
    found.notes.push_back("floating IPs that are associated with no port: " +
                          visible_text(names_in_short(unused)));
}

void note_closed_ports(const resources::Context& context, Examination& found) {
  const network::Model& model = resources::live_model(context);
  std::set<const network::Row*> filtered;
  std::set<const network::Row*> open;
  for (const network::Row& group : model.all(catalog::port_group())) {
    std::set<std::set<const network::Row*>*> joins;
    for (const network::Row& acl : model.children(group, catalog::acl())) {
      const std::string& match = acl.text("match");
      if (acl.text("direction") != "to-lport") continue;
      // An address set stands for the members of a group, and OVN's own services have a source port.
      const bool admits = allows(acl);
      if (admits && (match.contains('$') || match.contains("udp.src"))) continue;
      joins.insert(admits ? &open : &filtered);
    }
    for (std::set<const network::Row*>* ports : joins)
      for (const network::Row* port : model.references(group, "ports")) ports->insert(port);
  }
  std::set<std::string> inside;
  for (const network::Row& nat : model.all(catalog::nat()))
    if (nat.text("type") != "snat") inside.insert(nat.text("logical-ip"));
  std::vector<std::string> closed;
  std::vector<std::string> down;
  for (const network::Row& port : model.all(catalog::logical_switch_port())) {
    if (port.manager() != network::Manager::provider || !port.flag("enabled") || !port.text("type").empty() ||
        std::ranges::none_of(network::ips_of(port), [&](const Ip& ip) { return inside.contains(ip.text()); }))
      continue;
    if (port.column("up").as_bool() != true)
      down.push_back(visible_text(health::provider_subject(port)));
    else if (filtered.contains(&port) && !open.contains(&port))
      closed.push_back(visible_text(health::provider_subject(port)));
  }
  if (!down.empty())
    found.notes.push_back("ports with a floating IP that have no interface on the br-int of any chassis: " +
                          names_in_short(down));
  if (!closed.empty())
    found.notes.push_back("ports with a floating IP whose security groups admit nothing from outside: " +
                          names_in_short(closed));
}

std::vector<Examination> examine_services(const Patient& patient) {
  std::vector<Examination> checks;
  if (std::ranges::any_of(patient.desired().workloads,
                          [](const auto& named) { return !named.second.has_namespace(); }))
    checks.push_back(judge_guests(patient));
  if (const std::vector<health::LiveVip> vips = health::live_vips(patient.context, patient.now);
      !vips.empty())
    checks.push_back(judge_load_balancers(patient, vips));
  if (const auto record = engine::CheckRecord::in(patient.facts(), patient.desired()); !record.checks.empty())
    checks.push_back(judge_checks(record));
  return checks;
}

}  // namespace kiln::survey
