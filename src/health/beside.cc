#include "health/beside.h"

#include <algorithm>
#include <span>
#include <tuple>

#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "network/filters.h"
#include "network/prefetch.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/podman/podman.h"
#include "rows/map_keys.h"

namespace kiln::health {

using namespace resources;

namespace {

/// The netavark plug-in adds such a port, with an interface of the same name.
bool is_container_port(const Facts& facts, const HostName& host, const std::string& name) {
  const ovsdb::Row* interface = row_named(facts, host, interfaces_look(), name);
  return interface != nullptr && column(*interface, "external_ids").at(kContainerKey).has_value();
}

RowsLook routers_look() {
  return {Database::northbound, "Logical_Router", {"external_ids", "name"}};
}

/// Columns of kiln's rows that hold what others made, one of it, and what that does (ovn-nb(5)).
struct Column {
  const char* name;
  const char* kind;
  const RowKind& (*rows)();
  const char* does;
  bool may_stop = false;  ///< packets that would have come to a port of kiln's
};
constexpr Column kOfSwitches[] = {
    {"copp", "control plane policy", catalog::copp, "rate-limits packets to ovn-controller", true},
    {"dns_records", "DNS record set", catalog::dns, "answers DNS queries"},
    {"forwarding_groups", "forwarding group", catalog::forwarding_group, "spreads traffic over ports", true},
    {"load_balancer", "load balancer", catalog::load_balancer, "redirects traffic for its virtual IPs", true},
    {"load_balancer_group", "load balancer group", catalog::load_balancer_group,
     "redirects traffic for its virtual IPs", true},
    {"qos_rules", "QoS rule", catalog::qos, "rate-limits or marks matching traffic", true}};
constexpr Column kOfPorts[] = {
    {"dhcpv4_options", "DHCP option set", catalog::dhcp_options, "answers the port's DHCP requests"},
    {"dhcpv6_options", "DHCP option set", catalog::dhcp_options, "answers the port's DHCPv6 requests"},
    {"mirror_rules", "mirror", catalog::mirror, "mirrors the port's traffic"}};

/// Somebody else's text, of a length that a line holds.
std::string in_short(const std::string& text, std::size_t most = 80) {
  return text.size() <= most ? text : std::string(utf8_prefix(text, most)) + "...";
}
constexpr std::size_t kLongestAcl = 120;

class Neighbours {
 public:
  explicit Neighbours(const Context& context)
      : context_(context), cluster_(context.desired.cluster.name), model_(live_model(context)) {}

  std::vector<Beside> all() && {
    add_switches();
    add_ports();
    add_acls();
    for (const auto& [uuid, row] : rows_of(routers_look()))
      if (!is_of(row, cluster_) && !is_of(row, kApiOwner)) add("logical router", text_in(row, "name"), false);
    for (const NodeSpec* node : context_.desired.nodes_in_file_order()) add_bridges(*node);
    std::ranges::sort(beside_, [](const Beside& a, const Beside& b) {
      return std::tie(a.kind, a.text) < std::tie(b.kind, b.text);
    });
    return std::move(beside_);
  }

 private:
  void add(std::string kind, std::string text, bool on_ours, ResourceId may_stop = {}) {
    beside_.push_back({std::move(kind), std::move(text), on_ours, std::move(may_stop)});
  }

  const ovsdb::Table& rows_of(const RowsLook& look) const {
    static const ovsdb::Table kNone;
    const auto* seen = context_.facts.seen<RowsSeen>(kCluster, look);
    return seen ? seen->rows() : kNone;
  }

  const ovsdb::Table& rows_of(const RowKind& kind) {
    const ovsdb::Table*& rows = tables_[&kind];
    if (rows == nullptr) rows = &rows_of(look_of(kind));
    return *rows;
  }

  bool is_ours(const ovsdb::Table& rows, const Uuid& uuid) const {
    const auto row = rows.find(uuid);
    return row != rows.end() && is_of(row->second, cluster_);
  }

  static bool is_ours(const network::Row* row) { return row->manager() == network::Manager::configuration; }

  /// The first managed switch that has the ACL, or a managed port in its group. Null if there is none.
  const network::Row* switch_with(const network::Row& acl) const {
    if (acl.kind == &catalog::switch_acl()) return is_ours(acl.parent) ? acl.parent : nullptr;
    for (const network::Row* port : model_.references(*acl.parent, "ports"))
      if (is_ours(port) && is_ours(port->parent)) return port->parent;
    return nullptr;
  }

  static std::string holder_of(const network::Row& acl) {
    return (acl.kind == &catalog::acl() ? "port group " : "") + acl.parent->name();
  }

  void add_acls() {
    for (const auto& [uuid, row] : rows_of(look_of(catalog::acl()))) {
      if (is_of(row, cluster_) || is_of(row, kApiOwner)) continue;
      const network::Row* held = model_.find(catalog::switch_acl(), uuid);
      if (held == nullptr) held = model_.find(catalog::acl(), uuid);
      const network::Row* on = held == nullptr ? nullptr : switch_with(*held);
      const network::Row acl(catalog::acl(), row);
      add("ACL",
          "on " + (held == nullptr ? "no switch or port group" : holder_of(*held)) + ": " +
              in_short(describe_acl(acl), kLongestAcl),
          on != nullptr, on != nullptr && drops(acl) ? logical_switch_id(on->name()) : ResourceId{});
    }
  }

  void add_columns(const ovsdb::Row& row, std::span<const Column> columns) {
    for (const Column& of : columns)
      for (const Uuid& uuid : column(row, of.name).as_uuids())
        if (const ovsdb::Table& rows = rows_of(of.rows());
            !is_ours(rows, uuid) && !(rows.contains(uuid) && is_of(rows.at(uuid), kApiOwner)))
          add(of.kind, "on " + text_in(row, "name") + ": " + of.does, true,
              of.may_stop ? logical_switch_id(text_in(row, "name")) : ResourceId{});
  }

  void add_switches() {
    for (const auto& [uuid, row] : rows_of(switches_look())) {
      if (is_of(row, kApiOwner)) continue;
      if (!is_of(row, cluster_)) {
        add("logical switch", text_in(row, "name"), false);
        continue;
      }
      add_columns(row, kOfSwitches);
      const RowKind& kind = catalog::logical_switch();
      const RowSpec* spec = context_.desired.find(kind, text_in(row, "name"));
      const State kilns = rows::seen_keys(spec ? *spec : RowSpec(kind), row);
      for (const auto& [key, value] : column(row, "other_config").as_string_map())
        if (!kilns.contains("other_config:" + key))
          add("other_config key", "on " + text_in(row, "name") + ": " + in_short(key + " = " + value), true);
    }
  }

  void add_ports() {
    const std::span<const network::Row> ports = model_.all(catalog::logical_switch_port());
    for (const network::Row& port : ports) {
      prefetch_at(ports, port);
      if (is_ours(&port))
        add_columns(*port.columns, kOfPorts);
      else if (port.manager() != network::Manager::provider)
        add("logical switch port", port.name() + " on " + port.parent->name(), is_ours(port.parent));
    }
  }

  void add_bridges(const NodeSpec& node) {
    const auto* bridges = context_.facts.seen<RowsSeen>(node.name, bridges_look());
    const auto* ports = context_.facts.seen<RowsSeen>(node.name, ports_look());
    if (!bridges || !node.stays()) return;
    for (const auto& [name, uuid] : bridges->names()) {
      const bool ours = name == kIntegrationBridge || node.bridges.contains(name);
      if (!ours && !is_of(bridges->rows().at(uuid), cluster_))
        add("bridge", name + " on " + node.name, false);
      if (!ours || !ports) continue;
      for (const std::string& port : foreign_ports(*ports, bridges->rows().at(uuid), cluster_))
        if (!is_container_port(context_.facts, node.name, port))
          add("bridge port", port + " on " + name + " (" + node.name + ')', true);
    }
  }

  const Context& context_;
  std::map<const RowKind*, const ovsdb::Table*> tables_;
  const std::string& cluster_;
  const network::Model& model_;
  std::vector<Beside> beside_;
};

}  // namespace

std::vector<Probe> probes_of_beside(const Desired& desired, const Placement& placement) {
  std::vector<Probe> probes;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (placement.has(node->name, "switch"))
      probes.insert(probes.end(), {{node->name, bridges_look()}, {node->name, ports_look()}});
  if (!manages_rows(desired, placement)) return probes;
  for (const RowsLook& look :
       {switches_look(), switch_ports_look(), look_of(catalog::acl()), global_options_look(),
        look_of(catalog::port_group()), look_of(catalog::dhcp_options()), routers_look(),
        look_of(catalog::copp()), look_of(catalog::dns()), look_of(catalog::forwarding_group()),
        look_of(catalog::load_balancer()), look_of(catalog::load_balancer_group()),
        look_of(catalog::mirror()), look_of(catalog::qos())})
    probes.push_back({kCluster, look});
  return probes;
}

std::vector<Beside> beside(const Context& context) {
  return Neighbours(context).all();
}

}  // namespace kiln::health
