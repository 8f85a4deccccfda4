#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"

#include <algorithm>
#include <set>

#include "base/ip.h"
#include "catalog/catalog.h"
#include "config/checks/check_encap.h"
#include "config/checks/first_use.h"
#include "config/limits.h"
#include "config/sugar/kept_addresses.h"
#include "model/bgp.h"

namespace kiln::config {
namespace {

void wire_router_ports(Expansion& to) {
  Desired& desired = to.desired();
  for (auto& [key, port] : desired.rows[catalog::logical_router_port().name].change()) {
    const std::string& on = port.text("switch");
    if (on.empty()) continue;
    to.at(port.places.at("switch"), port.origin);
    to.add(catalog::logical_switch_port(), on + "/to." + port.parent + '.' + port.name,
           {{"type", "router"},
            {"addresses", std::vector<std::string>{"router"}},
            {"options", TextMap{{"router-port", port.row_name()}}}});
  }
}

/// The gateway router keeps the traffic for a link's addresses, and its route to the link shadows a shorter
/// one.
void check_advertised_overlaps(const NodeSpec& node, const RowSpec& route, Diags& diags) {
  const auto advertised = Prefix::parse(route.text("ip-prefix"));
  if (!advertised || advertised->length == 0 || route.text("policy") == "src-ip") return;
  for (const auto& [interface, link] : node.bgp.links)
    for (const std::string& address : link.addresses)
      if (const auto network = Prefix::parse(address);
          network && (network->includes(*advertised) || advertised->includes(*network)))
        diags
            .warning("bgp-link-mismatch", route.places.self,
                     node.name + " would advertise " + route.text("ip-prefix") +
                         ", which overlaps the network of its BGP link " + interface)
            .help = "use addresses outside " + network->network().text() + "; peers reach them through BGP";
}

/// A gateway router would share the packets out between the two.
void check_advertised(const Desired& desired, Diags& diags) {
  for (const auto& [name, node] : desired.nodes) {
    if (!node.bgp.is_on()) continue;
    FirstUse prefixes;
    for (const RowSpec* route : desired.rows_in(*desired.find(catalog::logical_router(), bgp_router(name)),
                                                catalog::static_route())) {
      check_advertised_overlaps(node, *route, diags);
      if (const auto* first = prefixes.claim(route->text("ip-prefix"), route->name, route->places.self))
        report_twice(diags, "bad-address", route->places.self,
                     "two routers would advertise " + route->text("ip-prefix") + " through " + name, *first)
            .help = "give each router its own addresses";
    }
  }
}

/// A numbered session carries only the routes of its own address family.
void check_advertised_families(const Desired& desired, Diags& diags) {
  for (const auto& [name, node] : desired.nodes) {
    if (!node.bgp.is_on() || node.bgp.daemon == "none" || node.bgp.has_unnumbered_link()) continue;
    std::set<bool> families;  // true for IPv6
    for (const auto& [interface, link] : node.bgp.links)
      for (const BgpPeerSpec& peer : link.peers) families.insert(peer.address.contains(':'));
    for (const RowSpec* route :
         desired.rows_in(*desired.find(catalog::logical_router(), bgp_router(name)), catalog::static_route()))
      if (const std::string& prefix = route->text("ip-prefix");
          route->text("policy") != "src-ip" && families.insert(prefix.contains(':')).second)
        diags
            .warning("bgp-link-mismatch", route->places.self,
                     name + " cannot advertise " + prefix + ", because it has no peer of that address family")
            .help = "add an address and a peer of that family to the node's `bgp.links`";
  }
}

}  // namespace

void expand(Desired& desired, const LiveAddresses& live, Diags& diags) {
  if (!check_generated_rows(desired, diags)) return;
  Expansion to(desired, diags);
  expand_bgp(to);
  to.next_step();
  expand_uplinks(to);
  assign_router_macs(desired, live);
  wire_router_ports(to);
  complete_workloads(desired);
  to.next_step();
  expand_router_defaults(to);
  spare_routed_vlans(to);
  check_advertised(desired, diags);
  check_advertised_families(desired, diags);
  check_vxlan(desired, diags);
}

RowSpec* Expansion::add(const RowKind& kind, const std::string& key, RowValues values) {
  if (const RowSpec* other = desired_.find(kind, key)) {
    report_taken(kind.called + (" `" + key + '`'), other->places.self);
    return nullptr;
  }
  RowSpec& row = desired_.row(kind, key);
  row.places.self = span_;
  row.origin = origin_;
  row.generated = true;
  for (auto& [name, value] : values) row[name] = std::move(value);
  return &row;
}

void Expansion::log(RowSpec& acl, const char* severity) {
  const std::string meter = "acl-log." + desired_.cluster.name;
  acl["log"] = true;
  acl["severity"] = severity;
  acl["meter"] = meter;
  if (desired_.find(catalog::meter(), meter)) return;
  at(acl.places.self, "log limit of security groups");
  add(catalog::meter(), meter, {{"unit", "pktps"}, {"fair", true}});
  add(catalog::meter_band(), meter + "/limit", {{"action", "drop"}, {"rate", std::int64_t{100}}});
  at(acl.places.self, acl.origin);
}

void Expansion::set_default(RowSpec& row, const char* key, RowValue value) {
  if (row.places.has(key)) return;
  row[key] = std::move(value);
  row.places.keys[key] = span_;
}

void Expansion::append(RowSpec& row, const char* key, const std::string& name) {
  auto& names = std::get<std::vector<std::string>>(row[key]);
  std::set<std::string>& known = lists_.try_emplace({&row, key}, names.begin(), names.end()).first->second;
  if (known.insert(name).second) names.push_back(name);
  row.places.keys.emplace(key, span_);
}

void Expansion::set_default_options(RowSpec& row, const TextMap& options) {
  for (const auto& [name, value] : options)
    if (!std::get<TextMap>(row.at("options")).contains(name) && has_defaults(2)) {
      std::get<TextMap>(row["options"]).emplace(name, value);
      desired_.default_settings.push_back({row.kind, row.key(), name, row.kind == &catalog::dns()});
    }
}

bool Expansion::has_defaults(int version) {
  desired_.newest_default = std::max(desired_.newest_default, version);
  return version <= desired_.defaults_version;
}

void Expansion::add_bridge(NodeSpec& node, BridgeSpec bridge) {
  bridge.places.self = span_;
  const auto [other, is_new] = node.bridges.emplace(bridge.name, bridge);
  if (!is_new) report_taken("bridge `" + bridge.name + '`', other->second.places.self);
}

void Expansion::report_taken(const std::string& what, const Span& other) {
  Diag& diag =
      diags_.error("bad-name", other, "the " + what + " has the same name as one that kiln generates");
  diag.notes.push_back({.text = "this setting makes kiln generate that name", .span = span_});
  diag.help = "rename the one that you defined";
}

}  // namespace kiln::config
