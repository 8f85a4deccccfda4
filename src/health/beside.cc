#include "health/beside.h"

#include <algorithm>
#include <set>
#include <span>
#include <tuple>

#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/works_parts.h"
#include "network/prefetch.h"
#include "resources/nb/roster.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/podman/podman.h"
#include "resources/rows/exclusive.h"
#include "rows/map_keys.h"

namespace kiln::health {

using namespace resources;

namespace {

/// The netavark plug-in adds such a port, with an interface of the same name.
bool is_container_port(const Facts& facts, const HostName& host, const std::string& name) {
  const auto* interfaces = facts.seen<RowsSeen>(host, interfaces_look());
  if (interfaces == nullptr) return false;
  const auto found = interfaces->names().find(name);
  return found != interfaces->names().end() &&
         column(interfaces->rows().at(found->second), "external_ids").at(kContainerKey).has_value();
}

const RowsLook& acls_look() {
  return look_of(catalog::acl());
}
const RowsLook& dhcp_options_look() {
  return look_of(catalog::dhcp_options());
}
const RowsLook& port_groups_look() {
  return look_of(catalog::port_group());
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
std::string in_short(const std::string& text) {
  constexpr std::size_t kMost = 80;
  if (text.size() <= kMost) return text;
  return std::string(utf8_prefix(text, kMost)) + "...";
}

std::string row_name(const ovsdb::Row& row) {
  return column(row, "name").as_string().value_or("");
}

struct Acl {
  Uuid uuid;
  std::string action;
  std::string direction;
  std::int64_t priority = 0;
  std::string match;
  bool meant = false;  ///< somebody says so, by kMeantKey

  bool drops() const { return action == "drop" || action == "reject"; }
  bool allows() const { return action.starts_with("allow"); }
  std::string text() const {
    return action + ", priority " + std::to_string(priority) + ", " + direction + ", " + in_short(match);
  }
};

class Neighbours {
 public:
  explicit Neighbours(const Context& context)
      : context_(context), cluster_(context.desired.cluster.name), model_(live_model(context)) {
    find_acls();
  }

  std::vector<Beside> all() && {
    add_switches();
    add_ports();
    add_acls();
    for (const auto& [uuid, row] : rows_of(routers_look()))
      if (!is_of(row, cluster_) && !is_of(row, kApiOwner)) add("logical router", row_name(row), false);
    for (const NodeSpec* node : context_.desired.nodes_in_file_order()) add_bridges(*node);
    std::ranges::sort(beside_, [](const Beside& a, const Beside& b) {
      return std::tie(a.kind, a.text) < std::tie(b.kind, b.text);
    });
    return std::move(beside_);
  }

  std::vector<Trouble> obstacles() && {
    judge_acls();
    return std::move(troubles_);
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

  /// Of each managed switch the ACLs of its own, and those of groups that one of kiln's ports on it is in.
  void find_acls() {
    for (const network::Row& acl : model_.all(catalog::switch_acl()))
      if (is_ours(acl.parent)) acls_of_[acl.parent].push_back(&acl);
    for (const network::Row& group : model_.all(catalog::port_group())) {
      std::set<const network::Row*> switches;
      for (const network::Row* port : model_.references(group, "ports"))
        if (!switches.contains(port->parent) && is_ours(port) && is_ours(port->parent))
          switches.insert(port->parent);
      for (const network::Row* on : switches)
        for (const network::Row& acl : model_.children(group, catalog::acl())) acls_of_[on].push_back(&acl);
    }
  }

  static std::string holder_of(const network::Row& acl) {
    return (acl.kind == &catalog::acl() ? "port group " : "") + acl.parent->name();
  }

  Acl acl_of(const Uuid& uuid, const ovsdb::Row& row) const {
    return {.uuid = uuid,
            .action = column(row, "action").as_string().value_or(""),
            .direction = column(row, "direction").as_string().value_or(""),
            .priority = column(row, "priority").as_integer().value_or(0),
            .match = column(row, "match").as_string().value_or(""),
            .meant = is_meant(row) || is_of(row, cluster_)};
  }

  void add_acls() {
    std::map<Uuid, ResourceId> ours;  // the switch that it is on
    for (const auto& [on, acls] : acls_of_)
      for (const network::Row* acl : acls) ours.emplace(acl->uuid, logical_switch_id(on->name()));
    for (const auto& [uuid, row] : rows_of(acls_look())) {
      if (is_of(row, cluster_) || is_of(row, kApiOwner)) continue;
      const network::Row* held = model_.find(catalog::switch_acl(), uuid);
      if (held == nullptr) held = model_.find(catalog::acl(), uuid);
      const auto on = ours.find(uuid);
      const Acl acl = acl_of(uuid, row);
      add("ACL", "on " + (held == nullptr ? "no switch or port group" : holder_of(*held)) + ": " + acl.text(),
          on != ours.end(), on != ours.end() && acl.drops() ? on->second : ResourceId{});
    }
  }

  void add_columns(const ovsdb::Row& row, std::span<const Column> columns) {
    for (const Column& of : columns)
      for (const Uuid& uuid : column(row, of.name).as_uuids())
        if (const ovsdb::Table& rows = rows_of(of.rows());
            !is_ours(rows, uuid) && !(rows.contains(uuid) && is_of(rows.at(uuid), kApiOwner)))
          add(of.kind, "on " + row_name(row) + ": " + of.does, true,
              of.may_stop ? logical_switch_id(row_name(row)) : ResourceId{});
  }

  void add_switches() {
    for (const auto& [uuid, row] : rows_of(switches_look())) {
      if (is_of(row, kApiOwner)) continue;
      if (!is_of(row, cluster_)) {
        add("logical switch", row_name(row), false);
        continue;
      }
      add_columns(row, kOfSwitches);
      const RowKind& kind = catalog::logical_switch();
      const RowSpec* spec = context_.desired.find(kind, row_name(row));
      const State kilns = rows::seen_keys(spec ? *spec : RowSpec(kind), row);
      for (const auto& [key, value] : column(row, "other_config").as_string_map())
        if (!kilns.contains("other_config:" + key))
          add("other_config key", "on " + row_name(row) + ": " + in_short(key + " = " + value), true);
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

  /// ovn-nb(5), ACL: of those that match a packet the one of the highest priority counts.
  void judge_acls() {
    const ovsdb::Value* const ids = global_ids(context_.facts);
    const bool meant = ids && ids->at(kMeantKey) == "true";
    const bool rest_is_dropped = !meant && model_.global_option("default_acl_drop") == "true";
    for (const auto& [on, acls] : acls_of_) {
      const std::string name = on->name();
      const RowSpec* spec = context_.desired.find(catalog::logical_switch(), name);
      if (rest_is_dropped)
        troubles_.push_back({logical_switch_id(name), kCluster,
                             "options:default_acl_drop of NB_Global is true, and " + name +
                                 " has ACLs: traffic that no ACL allows is dropped",
                             "if no switch relies on this to block traffic, run `ovn-nbctl remove NB_Global "
                             ". options default_acl_drop`" +
                                 or_meant("NB_Global ."),
                             Passing::by_hand});
      for (const network::Row* row : acls) {
        const Acl acl = acl_of(row->uuid, *row->columns);
        const auto is_policy = [&](const network::Row* each) {
          const Acl other = acl_of(each->uuid, *each->columns);
          return other.allows() && other.direction == acl.direction && other.priority > acl.priority;
        };
        if (!acl.drops() || acl.meant || std::ranges::any_of(acls, is_policy)) continue;
        const network::Row& holder = *row->parent;
        if (holder.spec() != nullptr && is_exclusive(*holder.spec())) continue;  // the plan removes it
        troubles_.push_back({logical_switch_id(name), kCluster,
                             "an unmanaged ACL on " + holder_of(*row) +
                                 " drops traffic, and no allow rule has a higher priority: " + acl.text(),
                             "run `ovn-nbctl remove " + (holder.kind->table + (' ' + holder.uuid.text())) +
                                 " acls " + acl.uuid.text() + '`' + or_meant("ACL " + acl.uuid.text()),
                             Passing::by_hand, spec ? spec->places.self : Span{}});
      }
    }
  }

  const Context& context_;
  std::map<const RowKind*, const ovsdb::Table*> tables_;
  const std::string& cluster_;
  const network::Model& model_;
  std::map<const network::Row*, std::vector<const network::Row*>> acls_of_;  ///< by switch
  std::vector<Beside> beside_;
  std::vector<Trouble> troubles_;
};

}  // namespace

std::vector<Probe> probes_of_beside(const Desired& desired, const Placement& placement) {
  std::vector<Probe> probes;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (placement.has(node->name, "switch"))
      probes.insert(probes.end(), {{node->name, bridges_look()}, {node->name, ports_look()}});
  if (!manages_rows(desired, placement)) return probes;
  for (const RowsLook& look :
       {switches_look(), switch_ports_look(), acls_look(), global_options_look(), port_groups_look(),
        dhcp_options_look(), routers_look(), look_of(catalog::copp()), look_of(catalog::dns()),
        look_of(catalog::forwarding_group()), look_of(catalog::load_balancer()),
        look_of(catalog::load_balancer_group()), look_of(catalog::mirror()), look_of(catalog::qos())})
    probes.push_back({kCluster, look});
  return probes;
}

std::vector<Beside> beside(const Context& context) {
  return Neighbours(context).all();
}

std::vector<Trouble> obstacles(const Context& context) {
  return Neighbours(context).obstacles();
}

}  // namespace kiln::health
