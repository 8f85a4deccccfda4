#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "health/networks.h"
#include "model/bgp.h"
#include "model/id.h"
#include "model/row.h"
#include "model/trouble.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/ids.h"

// A switch with a localnet port uses no tunnels. Every chassis with a VM or a gateway on it must therefore
// map one of its physnets to a bridge; with routed segments, different chassis map different ones.

namespace kiln::health {
namespace {

struct ProviderSwitch {
  std::vector<const RowSpec*> localnets;
  std::set<std::string> physnets;
  std::set<std::string> users;  ///< chassis
};

std::string physnet_of(const RowSpec& port) {
  return configured_entry(port, "options", "network_name");
}

void add_gateway_users(const resources::Context& context, std::map<std::string, ProviderSwitch>& switches) {
  std::map<std::string, const RowSpec*> router_ports;
  for (const auto& [key, port] : context.desired.rows_of(catalog::logical_router_port()))
    router_ports.emplace(port.row_name(), &port);
  for (const RowSpec* port : ports_with_options(context)) {
    const auto on = switches.find(port->parent);
    const auto peer = router_ports.find(configured_entry(*port, "options", "router-port"));
    if (on == switches.end() || peer == router_ports.end()) continue;
    for (const RowSpec* row :
         {peer->second, context.desired.find(catalog::logical_router(), peer->second->parent)})
      if (row != nullptr)
        for (const std::string& name : configured_candidates(context.desired, *row))
          on->second.users.insert(name);
  }
}

/// Adds the chassis of the switch's bound ports, and the physnets of its unmanaged localnet ports.
void add_live_ports(const resources::Context& context, const ovsdb::Row& row, ProviderSwitch& provider) {
  const ovsdb::Table& ports = live_rows(context, catalog::logical_switch_port());
  const Bindings& bindings = live_bindings(context);
  for (const Uuid& uuid : column(row, "ports").as_uuids()) {
    const auto port = ports.find(uuid);
    if (port == ports.end()) continue;
    const std::string type = text_in(port->second, "type");
    if (type == "localnet" && spec_of(context, catalog::logical_switch_port(), port->second) == nullptr)
      provider.physnets.insert(column(port->second, "options").at("network_name").value_or(""));
    if (!type.empty() || !bindings) continue;
    if (const auto bound = bindings->find(text_in(port->second, "name")); bound != bindings->end())
      provider.users.insert(bound->second);
  }
}

std::map<std::string, ProviderSwitch> provider_switches(const resources::Context& context) {
  std::map<std::string, ProviderSwitch> switches;
  for (const RowSpec* port : ports_with_options(context)) {
    const std::string physnet = physnet_of(*port);
    // The mappings for BGP are resources of their own.
    if (port->text("type") != "localnet" || !port->flag("enabled") || physnet.empty() ||
        physnet.starts_with(kBgpPrefix))
      continue;
    switches[port->parent].localnets.push_back(port);
    switches[port->parent].physnets.insert(physnet);
  }
  if (switches.empty()) return switches;
  for (const auto& [name, workload] : context.desired.workloads)
    if (const auto on = switches.find(workload.port.substr(0, workload.port.find('/'))); on != switches.end())
      on->second.users.insert(workload.node);
  add_gateway_users(context, switches);
  for (auto& [name, provider] : switches)
    if (const RowSpec* spec = context.desired.find(catalog::logical_switch(), name))
      if (const ovsdb::Row* row = live_row(context, *spec)) add_live_ports(context, *row, provider);
  return switches;
}

Trouble unmapped(const RowSpec& port, const std::string& where) {
  const std::string physnet = physnet_of(port);
  return {resources::row_id(port),
          kCluster,
          "physnet " + physnet + " is not mapped to a bridge on " + where +
              ", so packets to that network are dropped",
          "set `physnet = \"" + physnet + "\"` on a bridge there, or add `" + physnet +
              ":BRIDGE` to external_ids:ovn-bridge-mappings of Open_vSwitch, with a bridge that exists",
          Passing::by_hand,
          place_of_entry(port, "options", "network_name")};
}

void judge_provider(const ChassisView& chassis, const ProviderSwitch& provider,
                    std::vector<Trouble>& troubles, std::vector<std::string>& unchecked) {
  std::vector<std::string> all;
  std::vector<std::string> lacking;
  std::set<std::string> mapped;
  bool complete = chassis.complete;
  for (const auto& [name, one] : chassis.by_name) {
    all.push_back(name);
    complete = complete && one.physnets;
    if (!one.physnets) continue;
    mapped.insert(one.physnets->begin(), one.physnets->end());
    const auto is_mapped = [&own = *one.physnets](const std::string& physnet) {
      return own.contains(physnet);
    };
    if (provider.users.contains(name) && !one.excused && std::ranges::none_of(provider.physnets, is_mapped))
      lacking.push_back(name);
  }
  if (!lacking.empty()) {
    troubles.push_back(unmapped(*provider.localnets.front(), names_in_short(lacking)));
    return;
  }
  for (const RowSpec* port : provider.localnets) {
    if (mapped.contains(physnet_of(*port))) continue;
    if (complete)
      troubles.push_back(
          unmapped(*port, "any chassis" + (all.empty() ? "" : " (" + names_in_short(all) + ')')));
    else
      unchecked.push_back("physnet " + physnet_of(*port));
  }
}

}  // namespace

void add_physnet_troubles(const resources::Context& context, std::vector<Trouble>& troubles,
                          std::vector<std::string>& unchecked) {
  for (const auto& [name, provider] : provider_switches(context))
    judge_provider(live_chassis(context), provider, troubles, unchecked);
}

}  // namespace kiln::health
