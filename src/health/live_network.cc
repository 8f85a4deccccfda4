#include "health/live_network.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "base/uuid.h"
#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "health/link_checks.h"
#include "health/works.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/filters.h"
#include "network/gateways.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/global_options.h"
#include "resources/nb/roster.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/placement.h"
#include "resources/provider/object_name.h"
#include "rows/owner.h"

namespace kiln::health {
namespace {

using resources::Context;

RowsLook chassis_config_look() {
  return {Database::southbound, "Chassis", {"hostname", "name", "other_config"}};
}
RowsLook port_bindings_look() {
  return {Database::southbound, "Port_Binding", {"chassis", "logical_port"}};
}
/// Since OVN 23.09, ovn-northd copies the chassis of a gateway port into this column.
RowsLook router_port_status_look() {
  return {Database::northbound, "Logical_Router_Port", {"status"}};
}

/// The physnets in a value of ovn-bridge-mappings for whose bridge `exists` is true.
template <typename Exists>
std::set<std::string> mapped_physnets(const std::string& mappings, const Exists& exists) {
  std::set<std::string> physnets;
  for (const std::string& mapping : split(mappings, ','))
    if (const std::vector<std::string> parts = split(mapping, ':'); parts.size() == 2 && exists(parts[1]))
      physnets.insert(parts[0]);
  return physnets;
}

std::optional<std::set<std::string>> physnets_of_node(const Context& context, const NodeSpec& node) {
  const ovsdb::Value* ids = resources::switch_external_ids(context.facts, node.name);
  const auto* bridges = context.facts.seen<RowsSeen>(node.name, resources::bridges_look());
  if (ids == nullptr || bridges == nullptr) return std::nullopt;
  const std::string key = "ovn-bridge-mappings";
  return mapped_physnets(ids->at(key + '-' + node.name).value_or(ids->at(key).value_or("")),
                         [&](const std::string& bridge) {
                           return bridges->names().contains(bridge) || node.bridges.contains(bridge);
                         });
}

network::Environment read_environment(const Context& context) {
  network::Environment view;
  if (const auto* rows = context.facts.seen<RowsSeen>(kCluster, chassis_config_look())) {
    view.has_all_chassis = true;
    for (const auto& [uuid, row] : rows->rows())
      view.chassis[text_in(row, "name")] = {
          .hostname = text_in(row, "hostname"),
          .physnets = mapped_physnets(column(row, "other_config").at("ovn-bridge-mappings").value_or(""),
                                      [](const std::string&) { return true; }),
          .is_registered = true};
  }
  for (const auto& [name, node] : context.desired.nodes) {
    const bool is_node = node.stays() && context.placement.has(name, "chassis");
    if (!is_node && !view.chassis.contains(name)) continue;
    network::Chassis& chassis = view.chassis[name];
    const auto* host = context.facts.seen<HostSeen>(name, HostLook{});
    chassis.is_excused =
        !is_node || node.drained() || host == nullptr || context.options.scope.excludes(name);
    if (host != nullptr && chassis.hostname.empty()) chassis.hostname = host->hostname;
    chassis.diverted = diverted_vlans(context, node, false);
    if (auto physnets = physnets_of_node(context, node)) chassis.physnets = std::move(physnets);
  }
  if (const Bindings& bindings = live_bindings(context)) view.bindings = &*bindings;
  if (const auto* known = context.facts.seen<RowsSeen>(kCluster, known_dhcp_options_look()))
    for (const auto& [name, uuid] : known->names()) view.dhcp_options.insert(name);
  return view;
}

Bindings read_bindings(const Context& context) {
  const auto* bindings = context.facts.seen<RowsSeen>(kCluster, port_bindings_look());
  const auto* chassis = context.facts.seen<RowsSeen>(kCluster, chassis_config_look());
  if (bindings == nullptr || chassis == nullptr) return std::nullopt;
  std::map<std::string, std::string> bound;
  for (const auto& [uuid, row] : bindings->rows())
    if (const auto on = column(row, "chassis").as_uuid())
      if (const ovsdb::Row* host = resources::find_row(chassis, *on))
        bound.emplace(text_in(row, "logical_port"), text_in(*host, "name"));
  return bound;
}

std::string bound_to(const std::map<std::string, std::string>& bindings, const std::string& port) {
  const auto found = bindings.find(port);
  return found == bindings.end() ? "" : found->second;
}

std::optional<std::string> active_of_port(const Context& context, const Uuid& uuid, const std::string& name) {
  if (const Bindings& bindings = live_bindings(context)) return bound_to(*bindings, "cr-" + name);
  const auto* ports = context.facts.seen<RowsSeen>(kCluster, router_port_status_look());
  if (ports == nullptr || std::ranges::count(ports->lacking().columns, "status") > 0) return std::nullopt;
  const ovsdb::Row* port = resources::find_row(ports, uuid);
  if (port == nullptr || never_had_northd(context.facts)) return std::nullopt;
  return column(*port, "status").at("hosting-chassis").value_or("");
}

/// Nothing for a gateway without an enabled port.
std::optional<LiveGateway> read_gateway(const Context& context, const network::Gateway& gateway) {
  LiveGateway live{.router = gateway.router->name(),
                   .port = gateway.port == nullptr ? "" : gateway.port->name(),
                   .spec = gateway.row().spec(),
                   .managed = gateway.router->manager() == network::Manager::configuration,
                   .candidates = gateway.chassis(),
                   .active = {},
                   .of_provider = context.desired.provider.is_configured() &&
                                          gateway.row().manager() == network::Manager::provider
                                      ? &gateway.row()
                                      : nullptr};
  if (gateway.port != nullptr) {
    live.active = active_of_port(context, gateway.port->uuid, live.port);
    return gateway.port->flag("enabled") ? std::optional(live) : std::nullopt;
  }
  const Bindings& bindings = live_bindings(context);
  bool has_port = false;
  for (const network::Row& port :
       resources::live_model(context).children(*gateway.router, catalog::logical_router_port())) {
    if (!port.flag("enabled")) continue;
    has_port = true;
    if (bindings && live.active.value_or("").empty()) live.active = bound_to(*bindings, port.name());
  }
  return has_port ? std::optional(live) : std::nullopt;
}

}  // namespace

std::vector<Probe> binding_probes() {
  return {{kCluster, chassis_config_look()},
          {kCluster, port_bindings_look()},
          {kCluster, router_port_status_look()}};
}

std::vector<Probe> live_network_probes(const Desired& desired, const resources::Placement& placement) {
  if (!manages_rows(desired, placement) || desired.mode() == Mode::sandbox) return {};
  if (desired.provider.is_configured()) return binding_probes();
  const network::Model model(desired);
  for (const network::Row& router : model.all(catalog::logical_router()))
    if (!gateways_of(model, router).empty()) return binding_probes();
  // NAT rules without a configured gateway rely on an unmanaged one.
  if (!desired.rows_of(catalog::nat()).empty()) return binding_probes();
  std::vector<Probe> probes;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    if (std::get<TextMap>(port.at("options")).empty()) continue;
    if (!network::physnet_of(port).empty()) return binding_probes();
    if (probes.empty() && !network::Row(port).option("requested-chassis").empty())
      probes.push_back({kCluster, chassis_config_look()});
  }
  // A gateway may have been added to a managed router by hand.
  if (!desired.rows_of(catalog::logical_router()).empty())
    probes.push_back({kCluster, router_port_status_look()});
  return probes;
}

const network::Environment& live_environment(const Context& context) {
  return *context.cached<network::Environment>([&] {
    network::Environment environment = read_environment(context);
    if (const ovsdb::Value* const ids = resources::global_ids(context.facts))
      environment.is_default_drop_meant =
          ids->at(kMeantKey) == "true" || ids->at(resources::kOptionListPrefix + context.desired.cluster.name)
                                              .value_or("")
                                              .contains(network::kDefaultDropOption);
    return environment;
  });
}

const Bindings& live_bindings(const Context& context) {
  return *context.cached<Bindings>([&] { return read_bindings(context); }, "bindings");
}

std::string provider_subject(const network::Row& row) {
  const network::Row* holder = &row;
  while (!resources::api_object_name(*holder->columns) && holder->parent != nullptr) holder = holder->parent;
  const std::string* const mark = rows::mark_of(*holder->columns);
  if (mark == nullptr || holder->manager() != network::Manager::provider) return row.subject();
  const std::string name = resources::api_object_name(*holder->columns).value_or("");
  const std::size_t kind = mark->find(':') + 1;
  const std::size_t slash = mark->find('/');
  const std::string id = mark->substr(slash + 1);
  return mark->substr(kind, slash - kind) + ' ' +
         (!name.empty() ? '`' + visible_text(name) + "` (" + id + ')' : id) + " of the API";
}

std::string LiveGateway::text() const {
  return port.empty() ? "gateway router " + router : "gateway port " + port + " of router " + router;
}

std::optional<std::string> active_chassis(const Context& context, const network::Gateway& gateway) {
  const std::optional<LiveGateway> live = read_gateway(context, gateway);
  return live && gateway.router->flag("enabled") ? live->active : "";
}

const std::vector<LiveGateway>& live_gateways(const Context& context) {
  return *context.cached<std::vector<LiveGateway>>([&] {
    std::vector<LiveGateway> gateways;
    const network::Model& model = resources::live_model(context);
    for (const network::Row& router : model.all(catalog::logical_router()))
      for (const network::Gateway& gateway : gateways_of(model, router))
        if (auto live = read_gateway(context, gateway); live && router.flag("enabled"))
          gateways.push_back(std::move(*live));
    std::ranges::sort(gateways, {}, [](const LiveGateway& one) { return std::tie(one.router, one.port); });
    return gateways;
  });
}

}  // namespace kiln::health
