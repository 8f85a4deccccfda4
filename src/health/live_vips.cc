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
  /// The switches and routers that have a load balancer.
  using Holders = std::vector<const network::Row*>;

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

  LiveBackend read(const network::Row& balancer, const Holders& holders, const LiveVip& vip,
                   std::string address) {
    LiveBackend backend{.address = std::move(address)};
    const std::optional<Endpoint> endpoint = Endpoint::parse(backend.address);
    if (!endpoint) return backend;  // a variable of a template
    const network::Row* port = nullptr;
    if (vip.has_health_check) {
      const std::string name =
          network::read_backend_mapping(balancer.entry("ip-port-mappings", endpoint->address.bracketed()))
              .port;
      port = model_.named(catalog::logical_switch_port(), name);
      if (const auto found = monitors_.find({name, endpoint->address.text, endpoint->port, vip.protocol});
          found != monitors_.end()) {
        const auto& [uuid, status] = found->second;
        backend.monitor = uuid;
        // ovn-northd leaves out a backend with any other status, but not one without a status.
        if (!status.empty())
          backend.state = status == "online" ? LiveBackend::State::online : LiveBackend::State::offline;
      }
    } else if (const std::optional<Ip> ip = Ip::parse(endpoint->address.text)) {
      port = port_with(*ip, holders);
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
    if (ports_.empty())
      for (const network::Row& port : model_.all(catalog::logical_switch_port()))
        for (const Ip& own : network::ips_of(port)) ports_[own].insert(&port);
    std::set<const network::Row*> ports = ports_[ip];
    std::erase_if(ports, [&](const network::Row* port) {
      return port->parent == nullptr || std::ranges::none_of(holders, [&](const network::Row* holder) {
               return is_near(*port->parent, *holder);
             });
    });
    return ports.size() == 1 ? *ports.begin() : nullptr;
  }

  bool is_near(const network::Row& on, const network::Row& holder) const {
    return &on == &holder || std::ranges::any_of(model_.links_of(on), [&](const network::Link& link) {
      return std::ranges::any_of(model_.links_of(holder), [&](const network::Link& other) {
        return &other.router() == &link.router();
      });
    });
  }

  const resources::Context& context_;
  const network::Model& model_;
  TimePoint now_;
  resources::StoppedGuests stopped_;
  std::map<std::string, const WorkloadSpec*> workloads_;  ///< by the key of the port
  /// The UUID and the status, by logical port, address, port number and protocol.
  std::map<std::tuple<std::string, std::string, std::int64_t, std::string>, std::pair<Uuid, std::string>>
      monitors_;
  std::map<Ip, std::set<const network::Row*>> ports_;
};

LiveVip read_vip(const network::Model& model, const network::Row& balancer, const std::string& address) {
  const auto is_checked = [&](const network::Row& check) { return check.text("vip") == address; };
  return {
      .resource = {catalog::load_balancer().name, std::string(balancer.marked_key())},
      .load_balancer = balancer.name(),
      .address = address,
      .protocol = balancer.value("protocol").as_string().value_or("tcp"),
      .place = balancer.place("vips." + address),
      .has_health_check = std::ranges::any_of(model.children(balancer, catalog::health_check()), is_checked)};
}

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
  std::map<Uuid, BackendReader::Holders> holders;
  for (const RowKind* kind : {&catalog::logical_switch(), &catalog::logical_router()})
    for (const network::Row& holder : model.all(*kind))
      for (const network::Row* balancer : model.load_balancers_of(holder))
        holders[balancer->uuid].push_back(&holder);
  BackendReader reader(context, now);
  std::vector<LiveVip> vips;
  for (const network::Row& balancer : model.all(catalog::load_balancer())) {
    if (balancer.manager() != network::Manager::configuration) continue;
    std::set<std::string> names;
    for (const network::Row* holder : holders[balancer.uuid]) names.insert(holder->name());
    for (const auto& [address, backends] : balancer.map("vips")) {
      LiveVip& vip = vips.emplace_back(read_vip(model, balancer, address));
      vip.attached_to.assign(names.begin(), names.end());
      for (const std::string& backend : split(backends, ','))
        vip.backends.push_back(
            reader.read(balancer, holders[balancer.uuid], vip, std::string(trim(backend))));
    }
  }
  std::ranges::sort(vips, {}, [](const LiveVip& vip) { return std::tie(vip.load_balancer, vip.address); });
  return vips;
}

std::string unchecked_vips(const resources::Context& context, const std::vector<LiveVip>& vips) {
  if (context.facts.seen<RowsSeen>(kCluster, service_monitors_look()) != nullptr) return "";
  std::vector<std::string> addresses;
  for (const LiveVip& vip : vips)
    if (vip.has_health_check) addresses.push_back(vip.address);
  if (addresses.empty()) return "";
  const bool lacks_table = context.desired.connects_directly() && context.desired.southbound.remotes.empty();
  return "kiln cannot read the health checks of " + names_in_short(std::move(addresses)) +
         (lacks_table ? ": add a [southbound] table" : ": the southbound database was not read");
}

}  // namespace kiln::health
