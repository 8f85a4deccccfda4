#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/version.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "health/router_parts.h"
#include "model/bgp.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"

namespace kiln::health {
namespace {

/// ovn-northd lists here the options that ovn-controller accepts.
RowsLook known_dhcp_options_look() {
  return {Database::southbound, "DHCP_Options", {"name"}};
}

class ReferenceJudge {
 public:
  ReferenceJudge(const resources::Context& context, std::vector<UnusableRow>& found)
      : context_(context), desired_(context.desired), found_(found) {}

  void judge() {
    for (const auto& [key, route] : desired_.rows_of(catalog::static_route())) judge_route(route);
    for (const auto& [key, policy] : desired_.rows_of(catalog::router_policy()))
      if (policy.text("action") == "reroute")
        for (const std::string& hop : policy.texts("nexthops")) judge_next_hop(policy, "nexthops", hop);
    for (const auto& [name, router] : desired_.rows_of(catalog::logical_router())) judge_gateway(router);
    judge_dhcp_options();
    judge_names();
    if (desired_.mode() == Mode::sandbox) return;
    for (const RowSpec* port : ports_with_options(context_))
      if (port->text("type") == "router" &&
          !require(*port, "options", catalog::logical_router_port(),
                   configured_entry(*port, "options", "router-port"), "the port drops all packets"))
        found_.back().entry = "router-port";
    for (const auto& [key, rule] : desired_.rows_of(catalog::nat()))
      require(rule, "logical-port", catalog::logical_switch_port(), rule.text("logical-port"),
              "the address gets no replies");
    for (const auto& [key, port] : desired_.rows_of(catalog::logical_router_port())) judge_peer(port);
  }

 private:
  bool is_configured(const RowKind& kind, const std::string& name) {
    const auto [known, is_new] = names_.try_emplace(&kind);
    if (is_new)
      for (const auto& [key, row] : desired_.rows_of(kind)) known->second.insert(row.row_name());
    return known->second.contains(name);
  }

  /// Returns false, and adds the row, if it names a port that will not exist.
  bool require(const RowSpec& row, const char* key, const RowKind& kind, const std::string& name,
               const std::string& effect) {
    if (name.empty() || is_configured(kind, name) || has_unmanaged(context_, kind, name)) return true;
    found_.push_back({&row, key,
                      std::string("the ") + kind.called + " `" + name +
                          "` is in neither the configuration nor the database, so " + effect,
                      "correct the name, or create that port"});
    return false;
  }

  void judge_peer(const RowSpec& port) {
    const std::string& peer = port.text("peer");
    if (!peer.empty() && has_unmanaged(context_, catalog::logical_switch_port(), peer))
      found_.push_back({&port, "peer", "the peer `" + peer + "` is a switch port, which ovn-northd rejects",
                        "remove `peer`, and name this port in `options:router-port` of the switch port"});
    else if (!require(port, "peer", catalog::logical_router_port(), peer, "the port drops all packets"))
      found_.back().may_be_written = true;  // two configurations may name each other's ports
  }

  /// Switch ports and router ports share one namespace in the southbound database.
  void judge_names() {
    const auto taken = [&](const RowSpec& row, const RowKind& other) {
      found_.push_back({&row, "name",
                        std::string("an unmanaged ") + other.called + " is also named `" + row.row_name() +
                            "`, so ovn-northd ignores one of them",
                        "set another `name`"});
    };
    for (const auto& [key, port] : desired_.rows_of(catalog::logical_router_port()))
      if (has_unmanaged(context_, catalog::logical_switch_port(), port.row_name()))
        taken(port, catalog::logical_switch_port());
    std::set<std::string> unmanaged;
    for (const auto& [uuid, row] : live_rows(context_, catalog::logical_router_port()))
      if (!resources::is_of(row, desired_.cluster.name)) unmanaged.insert(text_in(row, "name"));
    if (unmanaged.empty()) return;
    for (const auto& [key, port] : desired_.rows_of(catalog::logical_switch_port()))
      if (unmanaged.contains(port.row_name())) taken(port, catalog::logical_router_port());
  }

  void judge_route(const RowSpec& route) {
    if (route.text("output-port").empty())
      judge_next_hop(route, "nexthop", route.text("nexthop"));
    else
      require(route, "output-port", catalog::logical_router_port(), route.text("output-port"),
              "ovn-northd ignores the route");
  }

  void judge_next_hop(const RowSpec& row, const char* key, const std::string& hop) {
    const std::optional<IpAddress> address = IpAddress::parse(hop);
    if (!address || std::ranges::any_of(networks_of(row.parent), [&](const IpInterface& network) {
          return network.contains(*address);
        }))
      return;
    found_.push_back({&row, key,
                      "the next hop " + hop + " is in no network of router " + row.parent +
                          ", so ovn-northd ignores the " + row.kind->one,
                      "use a next hop in a network of one of the router's ports", is_new_router(row.parent)});
  }

  /// The router's first NAT rule stands for all of them.
  void judge_gateway(const RowSpec& router) {
    const std::vector<const RowSpec*> rules = desired_.rows_in(router, catalog::nat());
    if (rules.empty() || router_has_gateway(context_, router)) return;
    found_.push_back(
        {rules.front(), "external-ip",
         "router " + router.name +
             " has a gateway in neither the configuration nor the database, "
             "so its NAT rules translate nothing",
         "set `ha-chassis-group` on the router's external port, or options.chassis on the router",
         is_new_router(router.name)});
  }

  /// Nobody can add a port or a gateway to a router before it exists.
  bool is_new_router(const std::string& name) const {
    const RowSpec* router = desired_.find(catalog::logical_router(), name);
    return router != nullptr && live_row(context_, *router) == nullptr;
  }

  const std::vector<IpInterface>& networks_of(const std::string& router) {
    const auto [known, is_new] = networks_.try_emplace(router);
    if (const RowSpec* spec = desired_.find(catalog::logical_router(), router); is_new && spec != nullptr)
      known->second = router_networks(context_, *spec);
    return known->second;
  }

  void judge_dhcp_options() {
    const auto* known = context_.facts.seen<RowsSeen>(kCluster, known_dhcp_options_look());
    if (known == nullptr || known->rows().empty()) return;
    for (const auto& [name, set] : desired_.rows_of(catalog::dhcp_options())) {
      if (set.text("cidr").contains(':')) continue;
      for (const auto& [option, value] : std::get<TextMap>(set.at("options")))
        if (option != "server_mac" && !known->names().contains(option))
          found_.push_back(
              {&set, "options",
               "this OVN does not know the DHCP option `" + option + "`, so DHCP requests get no reply",
               "correct or remove the option; `ovn-sbctl list DHCP_Options` shows the known ones", false,
               option});
    }
  }

  const resources::Context& context_;
  const Desired& desired_;
  std::vector<UnusableRow>& found_;
  std::map<const RowKind*, std::set<std::string>> names_;
  std::map<std::string, std::vector<IpInterface>> networks_;
};

std::vector<const RowSpec*> ports_without_network(const Desired& desired) {
  std::set<std::string> of_bgp;  // the checks of BGP require a release that accepts these
  for (const auto& [name, node] : desired.nodes)
    if (node.bgp.is_on()) of_bgp.insert(bgp_router(name));
  std::vector<const RowSpec*> ports;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_router_port()))
    if (port.texts("networks").empty() && !of_bgp.contains(port.parent)) ports.push_back(&port);
  return ports;
}

/// The schema that is served, or else the one that a new database would get; "" if neither is known.
std::string northbound_schema(const resources::Context& context) {
  std::vector<HostName> hosts = context.placement.centrals;
  hosts.emplace_back(kCluster);
  for (const HostName& host : hosts)
    if (const auto* seen = context.facts.seen<DatabaseSeen>(host, DatabaseLook{Database::northbound}))
      if (!seen->schema_version.empty()) return seen->schema_version;
  if (!context.desired.packages.ovn.empty()) return "";  // the packages may be upgraded first
  for (const HostName& host : context.placement.centrals)
    if (const auto* seen = context.facts.seen<ReleaseSeen>(host, ReleaseLook{}))
      if (seen->schemas.contains(Database::northbound)) return seen->schemas.at(Database::northbound);
  return "";
}

}  // namespace

bool has_unmanaged(const resources::Context& context, const RowKind& kind, const std::string& name) {
  const RowsSeen* rows = resources::rows_seen(context.facts, kind);
  if (rows == nullptr) return false;
  const auto [first, last] = rows->names().equal_range(name);
  return std::any_of(first, last, [&](const auto& named) {
    return !resources::is_of(rows->rows().at(named.second), context.desired.cluster.name);
  });
}

std::vector<Probe> reference_probes(const Desired& desired) {
  std::vector<Probe> probes;
  if (!desired.rows_of(catalog::dhcp_options()).empty())
    probes.push_back({kCluster, known_dhcp_options_look()});
  if (desired.connects_directly() && !desired.rows_of(catalog::logical_router_port()).empty())
    probes.push_back({kCluster, DatabaseLook{Database::northbound}});
  return probes;
}

void add_unusable_references(const resources::Context& context, std::vector<UnusableRow>& found) {
  ReferenceJudge(context, found).judge();
}

void check_port_networks(const resources::Context& context, Diags& diags) {
  const std::vector<const RowSpec*> ports = ports_without_network(context.desired);
  const std::string schema = ports.empty() ? "" : northbound_schema(context);
  if (schema.empty() || version_numbers(schema) >= version_numbers("7.8.0")) return;
  for (const RowSpec* port : ports)
    diags
        .error("unusable-in-ovn", port->places.at("networks"),
               "router port `" + port->key() + "` has no `networks`, but schema " + schema +
                   " of OVN_Northbound requires at least one")
        .help = "set `networks`, or upgrade to OVN 25.03 or later first";
}

void check_fatal_peers(const resources::Context& context, Diags& diags) {
  if (northbound_schema(context) != "7.0.0") return;
  std::set<std::string> switch_ports;
  for (const auto& [key, port] : context.desired.rows_of(catalog::logical_router_port())) {
    const std::string& peer = port.text("peer");
    if (peer.empty()) continue;
    if (switch_ports.empty())
      for (const auto& [name, other] : context.desired.rows_of(catalog::logical_switch_port()))
        switch_ports.insert(other.row_name());
    if (switch_ports.contains(peer) || has_unmanaged(context, catalog::logical_switch_port(), peer))
      diags
          .error("unusable-in-ovn", port.places.at("peer"),
                 "the peer of router port `" + key + "` is a switch port, which makes ovn-northd 23.03 abort")
          .help = "remove `peer`, and set `switch`";
  }
}

void check_selection_fields(const resources::Context& context, Diags& diags) {
  for (const auto& [name, balancer] : context.desired.rows_of(catalog::load_balancer())) {
    const std::vector<std::string>& fields = balancer.texts("selection-fields");
    const auto field =
        std::ranges::find_if(fields, [](const std::string& each) { return each.starts_with("ipv6_"); });
    const std::string schema = field == fields.end() ? "" : northbound_schema(context);
    if (schema.empty() || version_numbers(schema) >= version_numbers("7.10.0")) continue;
    diags
        .error("unusable-in-ovn", balancer.places.at("selection-fields"),
               "load balancer `" + name + "` selects by `" + *field + "`, which schema " + schema +
                   " of OVN_Northbound lacks")
        .help = "remove that field, or upgrade to OVN 25.03 or later first";
  }
}

}  // namespace kiln::health
