#include "resources/central/firewall.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/number.h"
#include "base/text.h"
#include "resources/central/central.h"
#include "resources/kinds.h"
#include "resources/removal.h"
#include "resources/services.h"
#include "resources/steps.h"

// Kind `firewall/<node>`: one table of nftables on a node, which names the ports of OVN and no other.

namespace kiln::resources {
namespace {

constexpr const char* kFirewallUnit = "kiln-firewall.service";
constexpr const char* kTable = "table inet kiln";
constexpr const char* kLoaded = "loaded";

/// It flushes all tables whenever it starts, reloads or stops.
constexpr const char* kNftablesUnit = "nftables.service";
constexpr const char* kLoadAgain = R"([Service]
ExecStartPost=-/usr/sbin/nft -f {0}
ExecReload=-/usr/sbin/nft -f {0}
ExecStopPost=-/usr/sbin/nft -f {0}
)";
constexpr const char* kFirewallUnitText = R"([Unit]
Description=kiln: who reaches the ports of OVN
DefaultDependencies=no
After=local-fs.target nftables.service
Before=ovn-ovsdb-server-nb.service ovn-ovsdb-server-sb.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c '{0}'
ExecReload=/bin/sh -c '{0}'
ExecStop=-/usr/sbin/nft delete table inet kiln

[Install]
WantedBy=multi-user.target
)";
constexpr const char* kLoadRules = "nft -f {0} && nft list table inet kiln | cat - {0} >/run/kiln-firewall";

ResourceId firewall_id(const HostName& node) {
  return {"firewall", node};
}

class Firewall : public Resource {
 public:
  Firewall(const Context& context, const NodeSpec& node, Filter filter)
      : Resource(firewall_id(node.name), node.name, context.desired.firewall.places.at("manage")),
        filter_(std::move(filter)) {
    const std::string header = file_header(context.desired.cluster.name, id().text());
    rules_ = header + firewall_rules(filter_.admitted);
    drop_in_ = header + fmt::format(kLoadAgain, kRulesPath);
    unit_ = header + fmt::format(kFirewallUnitText, fmt::format(kLoadRules, kRulesPath));
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes{{host(), FileLook{kRulesPath}},
                              {host(), FileLook{unit_path(kFirewallUnit)}},
                              {host(), FileLook{drop_in_path(kNftablesUnit)}},
                              {host(), outdated_look(kFirewallUnit)},
                              {host(), UnitLook{kFirewallUnit}}};
    probes.insert(probes.end(), filter_.probes.begin(), filter_.probes.end());
    return probes;
  }
  std::vector<Need> needs() const override { return filter_.needs; }
  std::optional<State> wanted() const override {
    State state{{kTable, std::string(kLoaded)}, {kRulesPath, lines_of_rules(rules_)}};
    add_unit_wanted(state, kFirewallUnit);
    add_file_wanted(state, drop_in_path(kNftablesUnit));
    add_file_wanted(state, unit_path(kFirewallUnit));
    return state;
  }
  Observation observe(const Facts& facts) const override {
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(host(), probe.look); why && probe.host == host()) return Unknown{*why};
    const auto* rules = facts.seen<FileSeen>(host(), FileLook{kRulesPath});
    if (!rules) return Absent{};
    State state{{kRulesPath, lines_of_rules(rules->content)}};
    for (const std::string& how : firewall_says(facts, host(), "table")) state[kTable] = how;
    add_unit_seen(facts, host(), kFirewallUnit, state);
    add_file_seen(facts, host(), drop_in_path(kNftablesUnit), drop_in_, state);
    add_unit_file_seen(facts, host(), kFirewallUnit, unit_, state);
    return state;
  }
  Steps steps(const Change& change, const Facts&, Random&) const override {
    if (std::vector<Step> steps; add_reload_step(change, kFirewallUnit, steps)) return steps;
    if (!filter_.why_not.empty()) return fail(ErrorCode::precondition, filter_.why_not);
    Step step = make_step(change, "load", "restrict access to the OVN ports");
    step.actions = {WriteFile{kRulesPath, rules_, 0644},
                    WriteFile{unit_path(kFirewallUnit), unit_, 0644},
                    WriteFile{drop_in_path(kNftablesUnit), drop_in_, 0644},
                    DaemonReload{},
                    UnitAction{kFirewallUnit, UnitVerb::enable},
                    UnitAction{kFirewallUnit, UnitVerb::start},
                    UnitAction{kFirewallUnit, UnitVerb::reload}};
    step.risk = Risk::control_plane;
    arm(step, {.unit = kFirewallUnit,
               .files = {kRulesPath, unit_path(kFirewallUnit), drop_in_path(kNftablesUnit)},
               .links = {},
               .within_s = 60});
    return only(std::move(step));
  }

 private:
  /// So that a plan shows those that change.
  static std::set<std::string> lines_of_rules(const std::string& rules) {
    std::set<std::string> lines;
    for (const std::string& line : split(rules, '\n')) lines.emplace(trim(line));
    return lines;
  }

  Filter filter_;
  std::string rules_;
  std::string unit_;
  std::string drop_in_;
};

/// Its rules go last: by them a run that was killed is found.
Removal unwanted_firewall(const NodeSpec& node, std::vector<Need> needs) {
  return {.id = firewall_id(node.name),
          .host = node.name,
          .span = node.places.self,
          .probes = marks_of_firewall(node.name),
          .seen = {{kRulesPath, std::string("there")}},
          .needs = std::move(needs),
          .title = "delete kiln's nftables table",
          .actions = {UnitAction{kFirewallUnit, UnitVerb::disable}, UnitAction{kFirewallUnit, UnitVerb::stop},
                      RemoveFile{unit_path(kFirewallUnit)}, RemoveFile{drop_in_path(kNftablesUnit)},
                      DaemonReload{}, RemoveFile{"/run/kiln-firewall"}, RemoveFile{kRulesPath}}};
}

/// A kind of firewall.
struct Backend {
  const char* manage;
  const char* kind;
  const char* path;
};
constexpr Backend kBackends[] = {{"nftables", "firewall", kRulesPath},
                                 {"firewalld", "firewalld", kPolicyPath}};

bool is_member(const Context& context, const HostName& node) {
  return std::ranges::any_of(context.memberships,
                             [&](const auto& of) { return of.second.addresses.contains(node); });
}

/// The rules of a central that leaves stay as long as its servers, and let in who joins: they go in the next
/// plan.
Filter filter_of(const Context& context, const Backend& backend, const HostName& node, const Admitted& all) {
  Filter filter{.admitted = {},
                .why_not = {},
                .needs = {{guard_id(node), "an earlier rollback timer would undo the change"}},
                .probes = probes_of_sessions(node, !context.desired.has_external_databases())};
  if (context.desired.firewall.manage != backend.manage) {
    for (const Backend& other : kBackends)
      if (context.desired.firewall.manage == other.manage)
        filter.needs.push_back(
            {{other.kind, node}, "the new firewall is loaded before the old one is removed"});
    return filter;
  }
  filter.admitted = admitted_to(context, node, all);
  const bool leaves = is_member(context, node) && !context.placement.has(node, "central");
  if (leaves && context.node(node).stays() && context.facts.seen(node, FileLook{backend.path}) &&
      !context.placement.centrals.empty())
    filter.admitted.merge(Admitted(all));
  if (filter.admitted.empty()) return filter;
  filter.needs.push_back({packages_id(node), "the firewall tools must be installed first", true});
  // Whoever waits for the centrals has been let in by all.
  if (context.placement.has(node, "central"))
    for (const NodeSpec* other : context.nodes_with("chassis"))
      if (!context.placement.has(other->name, "central"))
        filter.needs.push_back(
            {{backend.kind, other->name}, "the chassis firewalls must allow the tunnels first", true});
  return filter;
}

/// Rules that go stay as long as the servers of a central that leaves, unless they would keep out one that
/// joins.
bool outlast_servers(const Context& context, const HostName& node) {
  const auto joins = [&](const HostName& central) {
    return !is_member(context, central) &&
           !context.memberships.at(Database::northbound).put_off.contains(central);
  };
  return is_member(context, node) && (!context.node(node).stays() || context.placement.centrals.empty()) &&
         std::ranges::none_of(context.placement.centrals, joins);
}

void make_filters(const Context& context, const Backend& backend, Resources& resources) {
  const bool is_wanted = context.desired.firewall.manage == backend.manage;
  const Admitted all = is_wanted ? admitted(context) : Admitted{};
  const std::string why_not = is_wanted ? why_somebody_is_shut_out(context, all) : "";
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    Filter filter = filter_of(context, backend, node->name, all);
    const Admitted before = admitted_on(context.facts, node->name);
    if (std::ranges::any_of(filter.admitted, [&](const auto& of) { return !before.contains(of.first); }))
      filter.why_not = why_not;
    if (filter.admitted.empty() && !context.facts.seen(node->name, FileLook{backend.path})) continue;
    if (filter.admitted.empty() && outlast_servers(context, node->name))
      for (const Database database : kClustered)
        filter.needs.push_back(
            {database_id(node->name, database), "the database servers are removed before their firewall"});
    // Chassis wait for the firewall of a member, and a relay that goes waits for the chassis.
    if (filter.admitted.empty() && !node->stays() && !is_member(context, node->name))
      for (const ServiceKind& service : service_kinds())
        if (service.has_own_unit() && has_unwanted_service(context, node->name, service))
          filter.needs.push_back(
              {{service.name, node->name}, "the " + service.name + " is removed before its firewall"});
    if (backend.path == std::string_view(kPolicyPath))
      resources.push_back(make_policy(context, *node, std::move(filter)));
    else if (filter.admitted.empty())
      resources.push_back(make_removal(unwanted_firewall(*node, std::move(filter.needs))));
    else
      resources.push_back(std::make_unique<Firewall>(context, *node, std::move(filter)));
  }
}

}  // namespace

std::string firewall_rules(const Admitted& admitted) {
  std::string text = fmt::format("{0}\ndelete {0}\n{0} {{\n  chain input {{\n", kTable) +
                     "    type filter hook input priority filter; policy accept;\n    iifname lo accept\n";
  for (const auto& [port, peers] : admitted) {
    std::map<std::string, std::vector<std::string>> by_family;
    for (const std::string& peer : peers) by_family[peer.contains(':') ? "ip6" : "ip"].push_back(peer);
    for (const auto& [family, listed] : by_family)
      text += fmt::format("    {} dport {} {} saddr {{ {} }} accept\n", protocol_of(port), port, family,
                          join(listed, ", "));
    text += fmt::format("    {} dport {} drop\n", protocol_of(port), port);
  }
  return text + "  }\n}\n";
}

std::vector<Need> needs_of_firewalls(const Context& context) {
  std::set<HostName> nodes(context.placement.centrals.begin(), context.placement.centrals.end());
  for (const auto& [database, members] : context.memberships)
    for (const auto& [node, server] : members.addresses) nodes.insert(node);
  std::vector<Need> needs;
  for (const HostName& node : nodes)
    for (const Backend& backend : kBackends) {
      const bool is_there = context.facts.seen(node, FileLook{backend.path});
      if ((is_there || context.desired.firewall.manage == backend.manage) && !outlast_servers(context, node))
        needs.push_back({{backend.kind, node}, "the firewalls must allow the connection first", !is_there});
    }
  return needs;
}

std::vector<Probe> marks_of_firewall(const HostName& node) {
  return {{node, FileLook{kRulesPath}}, {node, FileLook{kPolicyPath}}};
}

void make_firewalls(const Context& context, Resources& resources) {
  make_filters(context, kBackends[0], resources);
}

void make_policies(const Context& context, Resources& resources) {
  make_filters(context, kBackends[1], resources);
}

}  // namespace kiln::resources
