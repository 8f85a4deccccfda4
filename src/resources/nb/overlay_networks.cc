#include "resources/nb/overlay_networks.h"

#include <algorithm>
#include <boost/pending/disjoint_sets.hpp>
#include <cstddef>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"

namespace kiln::resources {
namespace {

/// The logical switches and routers of the northbound database, and which of them are connected.
class LogicalTopology {
 public:
  explicit LogicalTopology(const Facts& facts)
      : facts_(facts),
        connected_(table(catalog::logical_switch()).size() + table(catalog::logical_router()).size()) {
    for (const auto& [uuid, row] : table(catalog::logical_router())) add_router(row);
    for (const ovsdb::Row* port : router_ports_)
      connect(datapath_of_port_.at(text(*port, "name")), text(*port, "peer"));
    for (const auto& [uuid, row] : table(catalog::logical_switch())) add_switch(row);
  }

  /// Each is a chassis and the router that it is a gateway of.
  const std::vector<std::pair<HostName, std::size_t>>& gateways() const { return gateways_; }
  /// Null for a port that is unknown or on a provider network.
  const std::size_t* datapath_of(const std::string& port) const {
    const auto found = datapath_of_port_.find(port);
    return found == datapath_of_port_.end() ? nullptr : &found->second;
  }
  std::size_t network_of(std::size_t datapath) { return connected_.find_set(datapath); }
  const std::string& name_of(std::size_t datapath) const { return names_[datapath]; }

 private:
  static std::string text(const ovsdb::Row& row, const char* name) {
    return column(row, name).as_string().value_or("");
  }

  const ovsdb::Table& table(const RowKind& kind) const {
    static const ovsdb::Table kNone;
    const RowsSeen* seen = rows_seen(facts_, kind);
    return seen ? seen->rows() : kNone;
  }

  std::vector<const ovsdb::Row*> referred(const ovsdb::Row& row, const char* name,
                                          const RowKind& kind) const {
    const ovsdb::Table& rows = table(kind);
    std::vector<const ovsdb::Row*> found;
    for (const Uuid& uuid : column(row, name).as_uuids())
      if (const auto each = rows.find(uuid); each != rows.end()) found.push_back(&each->second);
    return found;
  }

  void connect(std::size_t datapath, const std::string& port) {
    if (const std::size_t* other = port.empty() ? nullptr : datapath_of(port))
      connected_.union_set(datapath, *other);
  }

  void add_router(const ovsdb::Row& router) {
    const std::size_t datapath = names_.size();
    names_.push_back("logical router " + text(router, "name"));
    if (const auto chassis = column(router, "options").at("chassis"))
      gateways_.emplace_back(*chassis, datapath);
    for (const ovsdb::Row* port : referred(router, "ports", catalog::logical_router_port())) {
      datapath_of_port_[text(*port, "name")] = datapath;
      router_ports_.push_back(port);
      for (const ovsdb::Row* group : referred(*port, "ha_chassis_group", catalog::ha_chassis_group()))
        for (const ovsdb::Row* member : referred(*group, "ha_chassis", catalog::ha_chassis()))
          gateways_.emplace_back(text(*member, "chassis_name"), datapath);
    }
  }

  void add_switch(const ovsdb::Row& logical_switch) {
    const std::vector<const ovsdb::Row*> ports =
        referred(logical_switch, "ports", catalog::logical_switch_port());
    if (std::ranges::any_of(ports, [](const ovsdb::Row* port) { return text(*port, "type") == "localnet"; }))
      return;
    const std::size_t datapath = names_.size();
    names_.push_back("logical switch " + text(logical_switch, "name"));
    for (const ovsdb::Row* port : ports) {
      datapath_of_port_[text(*port, "name")] = datapath;
      connect(datapath, column(*port, "options").at("router-port").value_or(""));
    }
  }

  const Facts& facts_;
  boost::disjoint_sets_with_storage<> connected_;
  std::vector<std::string> names_;  ///< of each datapath
  std::map<std::string, std::size_t> datapath_of_port_;
  std::vector<const ovsdb::Row*> router_ports_;
  std::vector<std::pair<HostName, std::size_t>> gateways_;
};

}  // namespace

OverlayNetworks::OverlayNetworks(const Context& context) {
  LogicalTopology topology(context.facts);
  const auto add = [&](const HostName& chassis, std::size_t datapath) {
    networks_[chassis].emplace(topology.network_of(datapath), topology.name_of(datapath));
  };
  for (const NodeSpec* node : context.nodes_with("chassis"))
    if (const auto* interfaces = context.facts.seen<RowsSeen>(node->name, interfaces_look()))
      for (const auto& [uuid, row] : interfaces->rows())
        if (const auto port = column(row, "external_ids").at("iface-id"))
          if (const std::size_t* datapath = topology.datapath_of(*port)) add(node->name, *datapath);
  for (const auto& [chassis, router] : topology.gateways()) add(chassis, router);
}

std::string OverlayNetworks::shared_by(const HostName& one, const HostName& other) const {
  const auto first = networks_.find(one);
  const auto second = networks_.find(other);
  if (first == networks_.end() || second == networks_.end()) return "";
  for (const auto& [network, name] : first->second)
    if (second->second.contains(network)) return name;
  return "";
}

}  // namespace kiln::resources
