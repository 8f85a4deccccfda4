#include "health/live_vips.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/ip.h"
#include "base/seams.h"
#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/chassis_doubts.h"
#include "health/live_network.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/model.h"
#include "network/ports.h"
#include "network/row.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/ovs/stopped_guests.h"

namespace kiln::health {
namespace {

RowsLook service_monitors_look() {
  return {Database::southbound, "Service_Monitor", {"ip", "logical_port", "port", "protocol", "status"}};
}

class BackendReader {
 public:
  using Holders = std::set<const network::Row*>;

  BackendReader(const resources::Context& context, TimePoint now)
      : context_(context),
        model_(resources::live_model(context)),
        now_(now),
        stopped_(resources::stopped_guests(context.desired, context.facts)) {
    for (const auto& [name, workload] : context.desired.workloads) workloads_[workload.port] = &workload;
    const auto* seen = context.facts.seen<RowsSeen>(kCluster, service_monitors_look());
    if (seen == nullptr) return;
    for (const auto& [uuid, row] : seen->rows()) {
      const std::string protocol = text_in(row, "protocol");
      monitors_[{text_in(row, "logical_port"), normal_words(text_in(row, "ip")),
                 column(row, "port").as_integer().value_or(0), protocol.empty() ? "tcp" : protocol}] = {
          uuid, text_in(row, "status")};
    }
  }

  LiveBackend read(const LiveVip& vip, const Holders& holders, std::string text) {
    LiveBackend backend{.address = std::move(text)};
    const std::optional<network::ServiceAddress> address = network::ServiceAddress::parse(backend.address);
    if (!address) return backend;  // a variable of a template
    const network::Row* port = nullptr;
    if (vip.has_health_check) {
      const std::string name =
          network::read_backend_mapping(vip.row->entry("ip-port-mappings", address->host())).port;
      port = model_.named(catalog::logical_switch_port(), name);
      if (const auto found = monitors_.find({name, address->ip.text(), address->port,
                                             vip.row->value("protocol").as_string().value_or("tcp")});
          found != monitors_.end()) {
        const auto& [uuid, status] = found->second;
        backend.monitor = uuid;
        // ovn-northd leaves out a backend with any other status, but not one without a status.
        if (!status.empty())
          backend.state = status == "online" ? LiveBackend::State::online : LiveBackend::State::offline;
      }
    } else {
      port = port_with(address->ip, holders);
    }
    if (port != nullptr && !port->is_set("type") && backend.state != LiveBackend::State::offline)
      judge_port(*port, backend);
    return backend;
  }

 private:
  void judge_port(const network::Row& port, LiveBackend& backend) const {
    const auto found = port.spec() == nullptr ? workloads_.end() : workloads_.find(port.spec()->key());
    const WorkloadSpec* workload = found == workloads_.end() ? nullptr : found->second;
    if (!port.flag("enabled") || !port.column("up").as_bool().value_or(false) ||
        (workload != nullptr && stopped_.contains(workload->name))) {
      backend.state = LiveBackend::State::down;
      backend.cause = port.flag("enabled") ? "the port is down" : "the port is disabled";
      return;
    }
    std::string chassis = workload == nullptr ? "" : workload->node;
    if (const Bindings& bindings = live_bindings(context_); bindings && bindings->contains(port.name()))
      chassis = bindings->at(port.name());
    backend.cause = doubt_about_chassis(context_, chassis, now_);
    if (!backend.cause.empty()) backend.state = LiveBackend::State::doubtful;
  }

  /// The only port with this address on a switch that has the load balancer, or behind a router that has it
  /// or is next to such a switch. Null for a backend elsewhere: its address may be in use in several
  /// networks.
  const network::Row* port_with(const Ip& ip, const Holders& holders) {
    std::vector<const network::Row*> ports = model_.ports_with(ip);
    std::erase_if(ports, [&](const network::Row* port) {
      return std::ranges::none_of(
          holders, [&](const network::Row* holder) { return model_.share_router(*port->parent, *holder); });
    });
    return ports.size() == 1 ? ports.front() : nullptr;
  }

  const resources::Context& context_;
  const network::Model& model_;
  TimePoint now_;
  resources::StoppedGuests stopped_;
  std::map<std::string, const WorkloadSpec*> workloads_;  ///< by the key of the port
  /// The UUID and the status, by logical port, address, port number and protocol.
  std::map<std::tuple<std::string, std::string, std::int64_t, std::string>, std::pair<Uuid, std::string>>
      monitors_;
};

}  // namespace

std::vector<Probe> live_vip_probes(const Desired& desired) {
  if (desired.mode() == Mode::chassis || desired.rows_of(catalog::load_balancer()).empty()) return {};
  std::vector<Probe> probes = binding_probes();
  std::ranges::move(chassis_doubt_probes(), std::back_inserter(probes));
  if (!desired.rows_of(catalog::health_check()).empty())
    probes.push_back({kCluster, service_monitors_look()});
  return probes;
}

std::vector<LiveVip> live_vips(const resources::Context& context, TimePoint now) {
  const network::Model& model = resources::live_model(context);
  BackendReader reader(context, now);
  std::vector<LiveVip> vips;
  for (const network::Translation& one : model.translations().all()) {
    if (one.is_nat() || one.row->manager() != network::Manager::configuration) continue;
    LiveVip& vip = vips.emplace_back(LiveVip{one, one.has_health_check(model)});
    const BackendReader::Holders holders = model.translations().holders_of(*one.row);
    for (std::string& backend : one.written_backends())
      vip.backends.push_back(reader.read(vip, holders, std::move(backend)));
  }
  return vips;
}

std::string unchecked_vips(const resources::Context& context, const std::vector<LiveVip>& vips) {
  if (context.facts.seen<RowsSeen>(kCluster, service_monitors_look()) != nullptr) return "";
  std::vector<std::string> addresses;
  for (const LiveVip& vip : vips)
    if (vip.has_health_check) addresses.push_back(vip.name);
  if (addresses.empty()) return "";
  const bool lacks_table = context.desired.connects_directly() && context.desired.southbound.remotes.empty();
  return "kiln cannot read the health checks of " + names_in_short(std::move(addresses)) +
         (lacks_table ? ": add a [southbound] table" : ": the southbound database was not read");
}

}  // namespace kiln::health
