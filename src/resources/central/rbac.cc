#include "resources/central/rbac.h"

#include <algorithm>

#include "base/address.h"
#include "base/text.h"
#include "resources/bgp/bgp.h"
#include "resources/central/central.h"
#include "resources/central/listen_target.h"
#include "resources/kinds.h"
#include "resources/relay/relay.h"
#include "resources/steps.h"

// Kind `rbac/sb`: the role of the southbound's listener. Where the file wants none the listener takes it
// away.

namespace kiln::resources {
namespace {

constexpr const char* kNotHeeded = "not heeded on";

class Rbac : public Resource {
 public:
  explicit Rbac(const Context& context)
      : Resource({"rbac", "sb"}, kCluster, context.desired.central.places.at("rbac")),
        mark_(context.mark(listener_id(Database::southbound))),
        open_target_(listen_target(context, Database::southbound)),
        restricted_target_(listen_target(context, Database::southbound, ListenerRole::chassis)) {
    needs_.push_back({listener_id(Database::southbound), "the role is set on the listener's Connection row"});
    for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
      if (runs_relay(context.desired, context.placement, node->name) ||
          has_unwanted_relay(context, node->name))
        needs_.push_back({relay_id(node->name), "a relay must first switch to the unrestricted port"});
      if (!node->stays()) continue;
      if (context.placement.has(node->name, "central"))
        probes_.push_back(
            {node->name, RoleLook{ssl_address(node->address, client_port(Database::southbound))}});
      needs_.push_back({client_id(node->name),
                        "ovn-sbctl must switch to the unrestricted port before RBAC is enabled", true});
      if (context.placement.has(node->name, "central"))
        needs_.push_back(
            {northd_id(node->name),
             "ovn-northd must first switch to the unrestricted port and write the RBAC permissions"});
    }
  }

  std::vector<Probe> probes() const override { return probes_; }
  std::optional<State> wanted() const override { return State{{"role", std::string(kChassisRole)}}; }
  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(kCluster, look_)) return Unknown{*why};
    const auto* rows = facts.seen<RowsSeen>(kCluster, look_);
    if (!rows || rows->owned(mark_).empty()) return Absent{};
    State state{
        {"role", column(rows->rows().at(rows->owned(mark_).front()), "role").as_string().value_or("")}};
    std::set<std::string> open;
    for (const Probe& probe : probes_)
      if (const auto* said = facts.seen<TextSeen>(probe.host, probe.look); said && said->text == "taken")
        open.insert(probe.host);
    if (state == wanted() && !open.empty()) state[kNotHeeded] = open;
    return state;
  }
  Steps steps(const Change& change, const Facts&, Random&) const override {
    Step step = make_step(change, "role", "enable RBAC so that each chassis can write only its own rows");
    const ovsdb::Where ours{{"external_ids", "includes", ovsdb::Value::string_map({{kOwnerKey, mark_}})}};
    if (change.touches(kNotHeeded))
      step.actions.push_back(
          Transact{Database::southbound, {ovsdb::Update{"Connection", ours, {{"target", open_target_}}}}});
    step.actions.push_back(Transact{
        Database::southbound,
        {ovsdb::Update{"Connection", ours, {{"role", kChassisRole}, {"target", restricted_target_}}}}});
    step.risk = Risk::control_plane;
    return only(std::move(step));
  }

 private:
  RowsLook look_ = connections_look(Database::southbound);
  std::vector<Probe> probes_{{kCluster, look_}};
  std::string mark_;
  std::string open_target_;
  std::string restricted_target_;
};

/// True if the file, or the running process of the unit, names the unrestricted port.
bool has_unrestricted_port(const Facts& facts, const HostName& host, const FileLook& file, const char* name) {
  const auto is_at_it = [](const std::string& text) {
    return text.contains(':' + std::to_string(kUnrestrictedPort));
  };
  const auto* options = facts.seen<FileSeen>(host, file);
  const auto* unit = facts.seen<UnitSeen>(host, UnitLook{name});
  return (options && is_at_it(options->content)) ||
         (unit && std::ranges::any_of(unit->command_line, is_at_it));
}

}  // namespace

std::string unrestricted_remote(const NodeSpec& node) {
  return "--remote=pssl:" + std::to_string(kUnrestrictedPort) + ':' + bracketed(node.address);
}

std::string unrestricted_endpoints(const Context& context) {
  const std::string& of_chassis = context.endpoints(Database::southbound);
  if (!uses_rbac(context) || context.desired.has_external_databases()) return of_chassis;
  std::vector<std::string> endpoints;
  for (const std::string& address : addresses_in(of_chassis))
    endpoints.push_back(ssl_address(address, kUnrestrictedPort));
  return join(endpoints, ",");
}

bool uses_unrestricted(const Facts& facts, const HostName& central) {
  return has_unrestricted_port(facts, central, FileLook{northd_environment_path()}, kNorthdUnit);
}

bool keeps_unrestricted(const Context& context) {
  const auto northd_uses_it = [&](const HostName& central) {
    return uses_unrestricted(context.facts, central);
  };
  const auto relay_uses_it = [&](const auto& named) {
    return has_unrestricted_port(context.facts, named.first, relay_unit_look(), kRelayUnit);
  };
  return !uses_rbac(context) && !context.placement.centrals.empty() &&
         *context.cached<bool>(
             [&] {
               return std::ranges::any_of(context.placement.centrals, northd_uses_it) ||
                      std::ranges::any_of(context.desired.nodes, relay_uses_it);
             },
             "unrestricted");
}

void make_rbac(const Context& context, Resources& resources) {
  if (uses_rbac(context) && !context.placement.centrals.empty())
    resources.push_back(std::make_unique<Rbac>(context));
}

}  // namespace kiln::resources
