#include "resources/relay/relay.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "resources/bgp/bgp.h"
#include "resources/central/client_reset.h"
#include "resources/central/firewall.h"
#include "resources/central/rbac.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/daemon_status.h"
#include "resources/kinds.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/relay/unit.h"
#include "resources/removal.h"
#include "resources/steps.h"

// Kind `relay/<node>`: an ovsdb-server that keeps a copy of the southbound database in memory, serves it to
// chassis, and forwards their writes. It stores nothing, so every repair is a restart.

namespace kiln::resources {
namespace {

constexpr const char* kRelayProcess = "process";
constexpr const char* kRelaySource = "source";
constexpr const char* kRelayServes = "serves the database";

class RelayResource : public Resource {
 public:
  RelayResource(const Context& context, const NodeSpec& node)
      : Resource(relay_id(node.name), node.name, node.places.at("services")),
        address_(node.address),
        unit_(relay_unit(context, node)),
        source_(elements_of(unrestricted_endpoints(context))),
        rbac_(uses_rbac(context)),
        is_stale_(needs_reset(context, Database::southbound)),
        gate_(relay_gate(context, node)) {
    needs_ = context.needs_of_members(Database::southbound, "a relay lists every southbound member");
    for (Need& need : needs_of_firewalls(context)) needs_.push_back(std::move(need));
    if (context.desired.firewall.manage != "none")
      needs_.push_back({{context.desired.firewall.manage == "nftables" ? "firewall" : "firewalld", node.name},
                        "the firewall must admit the chassis to the relay",
                        true});
    needs_.push_back({listener_id(Database::southbound), "the database must accept TLS connections first"});
    needs_.push_back({certificate_id(node.name, kRelayName), "the relay needs its certificate"});
    if (!relay_serves(context, node)) return;
    for (const NodeSpec* other : relay_nodes(context))
      if (!relay_serves(context, *other))
        needs_.push_back({relay_id(other->name), "relays that are down start before others restart", true});
  }

  std::vector<Probe> probes() const override {
    return {{host(), relay_unit_look()},
            {host(), UnitLook{kRelayUnit}},
            {host(), outdated_look(kRelayUnit)},
            {host(), RelayLook{address_}}};
  }

  std::optional<State> wanted() const override {
    State state{{kRelayProcess, std::string(kRelayServes)}, {kRelaySource, source_}};
    add_unit_wanted(state, kRelayUnit);
    add_file_wanted(state, unit_path(kRelayUnit));
    return state;
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    if (facts.absent(host(), relay_unit_look())) return Absent{};
    State state;
    add_unit_file_seen(facts, host(), kRelayUnit, unit_.text, state);
    add_unit_seen(facts, host(), kRelayUnit, state);
    const auto* unit = facts.seen<UnitSeen>(host(), UnitLook{kRelayUnit});
    if (unit == nullptr || unit->command_line.empty()) return state;
    for (const std::string& argument : unit->command_line)
      if (argument.starts_with(kRelaySourcePrefix))
        state[kRelaySource] = elements_of(argument.substr(std::string_view(kRelaySourcePrefix).size()));
    const std::string problem = std::ranges::count(unit->command_line, unit_.settings_argument) == 0
                                    ? "runs with older settings"
                                : is_stale_ ? "has the rows of an earlier cluster"
                                            : relay_problem(relay_state(facts, host(), address_), rbac_);
    state[kRelayProcess] = problem.empty() ? kRelayServes : problem;
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random& /*random*/) const override {
    std::vector<Step> steps;
    if (add_reload_step(change, kRelayUnit, steps)) return steps;
    const bool starts = change.touches(kRelayUnit);
    const bool restarts = !starts && (change.touches(kRelayProcess) || change.touches(kRelaySource) ||
                                      change.touches(unit_path(kRelayUnit)));
    Step step = make_step(change, "run",
                          starts     ? "start the southbound relay"
                          : restarts ? "restart the southbound relay"
                                     : "enable the southbound relay");
    if (change.touches(unit_path(kRelayUnit)))
      step.actions = {WriteFile{unit_path(kRelayUnit), unit_.text, 0644}, DaemonReload{}};
    step.actions.emplace_back(UnitAction{kRelayUnit, UnitVerb::enable});
    // A relay whose unit file was deleted counts as new, but may still run.
    if (starts || restarts)
      step.actions.emplace_back(
          UnitAction{kRelayUnit, is_active(facts, host(), kRelayUnit) ? UnitVerb::restart : UnitVerb::start});
    step.gates.push_back(gate_);
    // A relay that runs has clients. They need another one meanwhile, and a failure must not spread.
    if (restarts) {
      step.risk = Risk::control_plane;
      step.pool = kRelayService;
      step.pool_limits.max_failed = 0;
    }
    steps.push_back(std::move(step));
    return steps;
  }

 private:
  std::string address_;
  RelayUnit unit_;
  std::set<std::string> source_;
  bool rbac_;
  bool is_stale_;
  Gate gate_;
};

/// It waits for every chassis that lists it or that cannot be inspected.
Removal unwanted_relay(const Context& context, const NodeSpec& node) {
  // When the last central node goes, the remaining chassis keep their ovn-remote until the database is gone.
  const bool has_database = !context.endpoints(Database::southbound).empty() &&
                            (context.desired.has_external_databases() || !context.placement.centrals.empty());
  const std::string endpoint = ssl_address(node.address, kRelayPort);
  std::vector<Need> needs;
  for (const auto& [name, other] : context.desired.nodes) {
    if (!has_database && context.placement.has(name, "chassis")) continue;
    const ovsdb::Value* ids = switch_external_ids(context.facts, name);
    if (ids == nullptr || elements_of(ids->at("ovn-remote").value_or("")).contains(endpoint))
      needs.push_back({chassis_id(name), "a relay is removed only after no chassis uses it"});
  }
  return {.id = relay_id(node.name),
          .host = node.name,
          .span = place_of_services(node),
          .probes = marks_of_relay(node.name),
          .seen = {{unit_path(kRelayUnit), std::string("there")}},
          .needs = std::move(needs),
          .title = "stop and remove the southbound relay",
          .actions = {UnitAction{kRelayUnit, UnitVerb::disable}, UnitAction{kRelayUnit, UnitVerb::stop},
                      RemoveFile{unit_path(kRelayUnit)}, DaemonReload{}},
          .risk = Risk::control_plane};
}

}  // namespace

std::vector<Probe> marks_of_relay(const HostName& node) {
  return {{node, relay_unit_look()}};
}

void make_relays(const Context& context, Resources& resources) {
  for (const NodeSpec* node : relay_nodes(context))
    resources.push_back(std::make_unique<RelayResource>(context, *node));
  for (const auto& [name, node] : context.desired.nodes)
    if (has_unwanted_relay(context, name)) resources.push_back(make_removal(unwanted_relay(context, node)));
}

}  // namespace kiln::resources
