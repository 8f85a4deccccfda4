#include "survey/status_networks.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/networks.h"
#include "model/fact.h"
#include "model/look.h"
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
    if (!gateway.managed) continue;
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

RowsLook service_monitors_look() {
  return {Database::southbound, "Service_Monitor", {"ip", "logical_port", "port", "protocol", "status"}};
}

/// The results of OVN's health checks.
class BackendHealth {
 public:
  explicit BackendHealth(const resources::Context& context) {
    const auto* seen = context.facts.seen<RowsSeen>(kCluster, service_monitors_look());
    if (seen == nullptr) return;
    for (const auto& [uuid, row] : seen->rows()) {
      const std::string protocol = text_in(row, "protocol");
      results_[{text_in(row, "logical_port"), normal_words(text_in(row, "ip")),
                column(row, "port").as_integer().value_or(0), protocol.empty() ? "tcp" : protocol}] =
          text_in(row, "status");
    }
  }

  void add(const network::Row& balancer, VipStatus& vip) const {
    for (const std::string& text : vip.backends) {
      const Endpoint backend = Endpoint::parse(text).value_or(Endpoint{});
      const std::string port =
          network::read_backend_mapping(balancer.entry("ip-port-mappings", backend.address.bracketed())).port;
      const auto result = results_.find({port, backend.address.text, backend.port, vip.protocol});
      const bool is_known =
          result != results_.end() && (result->second == "online" || result->second == "offline");
      vip.health[text] = is_known ? result->second : "unknown";
    }
  }

 private:
  /// By logical port, address, port number and protocol.
  std::map<std::tuple<std::string, std::string, std::int64_t, std::string>, std::string> results_;
};

std::vector<VipStatus> vip_statuses(const resources::Context& context) {
  std::map<Uuid, std::set<std::string>> holders;
  const network::Model& model = resources::live_model(context);
  for (const RowKind* kind : {&catalog::logical_switch(), &catalog::logical_router()})
    for (const network::Row& holder : model.all(*kind))
      for (const network::Row* balancer : model.load_balancers_of(holder))
        holders[balancer->uuid].insert(holder.name());
  const BackendHealth health(context);
  std::vector<VipStatus> vips;
  for (const network::Row& row : model.all(catalog::load_balancer())) {
    if (row.manager() != Manager::configuration) continue;
    const std::set<std::string>& on = holders[row.uuid];
    for (const auto& [vip, list] : row.map("vips")) {
      std::vector<std::string> backends;
      for (const std::string& backend : split(list, ',')) backends.emplace_back(trim(backend));
      vips.push_back({row.name(), vip, row.value("protocol").as_string().value_or("tcp"), std::move(backends),
                      std::vector(on.begin(), on.end())});
      for (const network::Row& check : model.children(row, catalog::health_check()))
        if (check.column("vip").as_string() == vip) health.add(row, vips.back());
    }
  }
  std::ranges::sort(vips, {}, [](const VipStatus& one) { return std::tie(one.load_balancer, one.vip); });
  return vips;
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

std::vector<Probe> backend_health_probes(const Desired& desired) {
  if (desired.mode() == Mode::chassis || desired.rows_of(catalog::health_check()).empty()) return {};
  return {{kCluster, service_monitors_look()}};
}

NetworkStatus networks_of(const resources::Context& context) {
  return {router_statuses(context), vip_statuses(context), ports_that_are_down(context),
          health::unchecked_networks(context)};
}

}  // namespace kiln::survey
