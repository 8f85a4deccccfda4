#include "survey/status_networks.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/networks.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "survey/status.h"

namespace kiln::survey {
namespace {

using health::live_rows;
using health::text_in;

std::vector<RouterStatus> router_statuses(const resources::Context& context) {
  std::vector<RouterStatus> routers;
  std::set<std::string> with_gateway;
  for (const health::LiveGateway& gateway : health::live_gateways(context)) {
    if (!gateway.managed) continue;
    with_gateway.insert(gateway.router);
    const char* state = gateway.active == "" ? "unbound" : "active";
    routers.push_back({gateway.router, gateway.port, gateway.active ? state : "unknown",
                       gateway.active.value_or(""), gateway.candidates});
  }
  for (const auto& [uuid, row] : live_rows(context, catalog::logical_router()))
    if (resources::is_of(row, context.desired.cluster.name) && !with_gateway.contains(text_in(row, "name")))
      routers.push_back({text_in(row, "name"),
                         "",
                         column(row, "enabled").as_bool().value_or(true) ? "distributed" : "disabled",
                         "",
                         {}});
  std::ranges::sort(routers, {}, [](const RouterStatus& one) { return std::tie(one.name, one.port); });
  return routers;
}

std::vector<VipStatus> vip_statuses(const resources::Context& context) {
  std::map<Uuid, std::set<std::string>> holders;
  for (const RowKind* kind : {&catalog::logical_switch(), &catalog::logical_router()})
    for (const auto& [uuid, row] : live_rows(context, *kind))
      for (const Uuid& balancer : column(row, "load_balancer").as_uuids())
        holders[balancer].insert(text_in(row, "name"));
  std::vector<VipStatus> vips;
  for (const auto& [uuid, row] : live_rows(context, catalog::load_balancer())) {
    if (!resources::is_of(row, context.desired.cluster.name)) continue;
    const std::set<std::string>& on = holders[uuid];
    for (const auto& [vip, list] : column(row, "vips").as_string_map()) {
      std::vector<std::string> backends;
      for (const std::string& backend : split(list, ',')) backends.emplace_back(trim(backend));
      vips.push_back({text_in(row, "name"), vip, column(row, "protocol").as_string().value_or("tcp"),
                      std::move(backends), std::vector(on.begin(), on.end())});
    }
  }
  std::ranges::sort(vips, {}, [](const VipStatus& one) { return std::tie(one.load_balancer, one.vip); });
  return vips;
}

std::vector<DownPort> ports_that_are_down(const resources::Context& context) {
  std::map<std::string, const WorkloadSpec*> workloads;  // by port
  for (const auto& [name, workload] : context.desired.workloads) workloads.emplace(workload.port, &workload);
  std::vector<DownPort> ports;
  for (const auto& [uuid, row] : live_rows(context, catalog::logical_switch_port())) {
    if (!text_in(row, "type").empty() || column(row, "up").as_bool().value_or(false)) continue;
    const RowSpec* spec = health::spec_of(context, catalog::logical_switch_port(), row);
    if (spec == nullptr) continue;
    DownPort& port = ports.emplace_back(DownPort{text_in(row, "name"), "", "", spec->places.self});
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

NetworkStatus networks_of(const resources::Context& context) {
  return {router_statuses(context), vip_statuses(context), ports_that_are_down(context),
          health::unchecked_networks(context)};
}

}  // namespace kiln::survey
