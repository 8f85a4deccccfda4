#include "survey/status_parts.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/live_vips.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "survey/status.h"

namespace kiln::survey {
namespace {

using network::Manager;

std::vector<RouterStatus> router_statuses(const resources::Context& context) {
  std::vector<RouterStatus> routers;
  std::set<std::string> with_gateway;
  for (const health::LiveGateway& gateway : health::live_gateways(context)) {
    if (!gateway.managed && gateway.of_provider == nullptr) continue;
    with_gateway.insert(gateway.router);
    const char* state = gateway.active == "" ? "unbound" : "active";
    routers.push_back({gateway.router, gateway.port, gateway.active ? state : "unknown",
                       gateway.active.value_or(""), gateway.candidates});
  }
  for (const network::Row& row : resources::live_model(context).all(catalog::logical_router()))
    if (row.manager() == Manager::configuration && !with_gateway.contains(row.name()))
      routers.push_back({row.name(), "", row.flag("enabled") ? "distributed" : "disabled", "", {}});
  std::ranges::sort(routers, {}, [](const RouterStatus& one) { return std::tie(one.name, one.port); });
  return routers;
}

VipStatus vip_status(const health::LiveVip& live) {
  using State = health::LiveBackend::State;
  std::set<std::string> holders;
  for (const network::Row* holder : live.index->holders_of(*live.row)) holders.insert(holder->name());
  VipStatus vip{live.row->name(),
                live.name,
                live.row->value("protocol").as_string().value_or("tcp"),
                {},
                {holders.begin(), holders.end()}};
  for (const health::LiveBackend& backend : live.backends) {
    vip.backends.push_back(backend.address);
    if (!live.has_health_check) continue;
    const char* const otherwise = backend.state == State::offline ? "offline" : "unknown";
    vip.health[backend.address] = backend.state == State::online ? "online" : otherwise;
  }
  return vip;
}

std::vector<DownPort> ports_that_are_down(const resources::Context& context) {
  std::map<std::string, const WorkloadSpec*> workloads;  // by port
  for (const auto& [name, workload] : context.desired.workloads) workloads.emplace(workload.port, &workload);
  std::vector<DownPort> ports;
  for (const network::Row& row : resources::live_model(context).all(catalog::logical_switch_port())) {
    const RowSpec* spec = row.spec();
    if (spec == nullptr || row.is_set("type") || row.column("up").as_bool().value_or(false)) continue;
    DownPort& port = ports.emplace_back(DownPort{row.name(), "", "", spec->places.self});
    if (const auto found = workloads.find(spec->key()); found != workloads.end()) {
      port.workload = found->second->name;
      port.node = found->second->node;
    }
  }
  std::ranges::sort(ports, [](const DownPort& left, const DownPort& right) {
    return left.workload.empty() == right.workload.empty() ? natural_less(left.name, right.name)
                                                           : right.workload.empty();
  });
  return ports;
}

}  // namespace

NetworkStatus networks_of(const resources::Context& context, TimePoint now) {
  NetworkStatus networks{router_statuses(context), {}, ports_that_are_down(context)};
  std::ranges::transform(health::live_vips(context, now), std::back_inserter(networks.vips), vip_status);
  return networks;
}

}  // namespace kiln::survey
