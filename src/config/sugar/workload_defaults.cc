#include <map>
#include <optional>
#include <string>

#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/host_settings.h"
#include "network/model.h"

// What a workload takes from its port and its switch: addresses, gateways and the MTU.

namespace kiln::config {

void complete_workloads(Desired& desired) {
  if (desired.workloads.empty()) return;
  const network::Model model(desired);
  std::map<std::string, network::SwitchHosts> by_switch;
  for (auto& [name, workload] : desired.workloads) {
    const RowSpec* port = desired.find(catalog::logical_switch_port(), workload.port);
    const RowSpec* on = port == nullptr ? nullptr : desired.find(catalog::logical_switch(), port->parent);
    if (on == nullptr) continue;
    network::SwitchHosts& hosts = by_switch.try_emplace(on->name, model, model.at(*on)).first->second;
    if (!workload.places.has("mtu")) workload.mtu = network::announced_mtu(*on).value_or(workload.mtu);
    workload.has_default_ips = !workload.places.has("ip") && workload.ip.empty();
    if (workload.has_default_ips) workload.set_ips(hosts.default_ips(model.at(*port), workload.mtu));
    workload.gateway = hosts.gateway_of(workload.ip);
    workload.other_gateways.clear();
    for (const std::string& ip : workload.other_ips) workload.other_gateways.push_back(hosts.gateway_of(ip));
  }
}

}  // namespace kiln::config
