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

RowsLook service_monitors_look() {
  return {Database::southbound, "Service_Monitor", {"ip", "logical_port", "port", "protocol", "status"}};
}

/// The results of OVN's health checks.
class BackendHealth {
 public:
  explicit BackendHealth(const resources::Context& context)
      : checks_(live_rows(context, catalog::health_check())) {
    const auto* seen = context.facts.seen<RowsSeen>(kCluster, service_monitors_look());
    if (seen == nullptr) return;
    for (const auto& [uuid, row] : seen->rows()) {
      const std::string protocol = text_in(row, "protocol");
      results_[{text_in(row, "logical_port"), normal_words(text_in(row, "ip")),
                column(row, "port").as_integer().value_or(0), protocol.empty() ? "tcp" : protocol}] =
          text_in(row, "status");
    }
  }

  void add(const ovsdb::Row& balancer, VipStatus& vip) const {
    const auto covers = [&](const Uuid& uuid) {
      return checks_.contains(uuid) && text_in(checks_.at(uuid), "vip") == vip.vip;
    };
    if (std::ranges::none_of(column(balancer, "health_check").as_uuids(), covers)) return;
    for (const std::string& text : vip.backends) {
      const Endpoint backend = Endpoint::parse(text).value_or(Endpoint{});
      const std::string port =
          network::read_backend_mapping(
              column(balancer, "ip_port_mappings").at(backend.address.bracketed()).value_or(""))
              .port;
      const auto result = results_.find({port, backend.address.text, backend.port, vip.protocol});
      const bool is_known =
          result != results_.end() && (result->second == "online" || result->second == "offline");
      vip.health[text] = is_known ? result->second : "unknown";
    }
  }

 private:
  const ovsdb::Table& checks_;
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
  for (const auto& [uuid, row] : live_rows(context, catalog::load_balancer())) {
    if (!resources::is_of(row, context.desired.cluster.name)) continue;
    const std::set<std::string>& on = holders[uuid];
    for (const auto& [vip, list] : column(row, "vips").as_string_map()) {
      std::vector<std::string> backends;
      for (const std::string& backend : split(list, ',')) backends.emplace_back(trim(backend));
      vips.push_back({text_in(row, "name"), vip, column(row, "protocol").as_string().value_or("tcp"),
                      std::move(backends), std::vector(on.begin(), on.end())});
      health.add(row, vips.back());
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

std::vector<Probe> backend_health_probes(const Desired& desired) {
  if (desired.mode() == Mode::chassis || desired.rows_of(catalog::health_check()).empty()) return {};
  return {{kCluster, service_monitors_look()}};
}

NetworkStatus networks_of(const resources::Context& context) {
  return {router_statuses(context), vip_statuses(context), ports_that_are_down(context),
          health::unchecked_networks(context)};
}

}  // namespace kiln::survey
