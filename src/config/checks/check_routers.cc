#include <algorithm>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "config/checks/first_use.h"
#include "config/checks/logical_network.h"
#include "network/network_index.h"

// Routers and load balancers: what OVN would take, and do nothing with.

namespace kiln::config {
namespace {

void check_vips(const RowSpec& balancer, Diags& diags) {
  for (const auto& [text, backends] : std::get<TextMap>(balancer.at("vips"))) {
    if (!is_vip(text, backends))
      diags
          .error("bad-address", balancer.places.at("vips." + text),
                 '`' + text +
                     "` and its backends must be IP addresses of one family, either all with a port or all "
                     "without")
          .help = "write \"203.0.113.80:80\" = \"172.16.255.11:80,172.16.255.22:80\"";
  }
}

void check_nat(const RowSpec& rule, Diags& diags) {
  const std::string& inside = rule.text("logical-ip");
  if (inside.contains(':') != rule.text("external-ip").contains(':') ||
      (inside.contains('/') && rule.text("type") != "snat"))
    diags
        .error("bad-address", rule.places.at("logical-ip"),
               "`logical-ip` must be an address of the same IP family as `external-ip`")
        .help = "use one address of that family; a network is allowed only with type = \"snat\"";
}

void check_uplink(const RowSpec& router, const Desired& desired, Diags& diags) {
  constexpr std::size_t kMostNodes = 200;
  const UplinkSpec& uplink = router.uplinks.back();
  const auto refuse = [&](const char* key, const std::string& why, const std::string& help) {
    diags.error("bad-value", uplink.places.at(key), why).help = help;
  };
  if (router.uplinks.size() > 1)
    refuse("bgp", "a router can have only one uplink", "list all the nodes in one uplink");
  if (uplink.bgp.size() > kMostNodes)
    refuse("bgp", "an uplink can have at most 200 nodes", "list fewer nodes");
  if (std::get<TextMap>(router.at("options")).contains("chassis"))
    refuse("bgp", "a router with an uplink cannot be bound to one chassis",
           "remove `chassis` from its `options`");
  if (!uplink.uses_bgp()) return;
  for (const char* const key : {"physnet", "vlan", "gateway", "nodes", "inbound"})
    if (uplink.places.has(key))
      refuse(key, "an uplink cannot have both `bgp` and `" + std::string(key) + '`', "remove one of them");
  if (uplink.addresses.size() > 1 || uplink.address().contains('/'))
    diags.error("bad-address", uplink.places.at("address"), "with `bgp`, `address` must be one IP address")
        .help = "remove the prefix length and any other address";
  if (router.name.find_first_of("\"\\") != std::string::npos)
    refuse("bgp",
           "router `" + router.name + "` has an uplink, so its name cannot contain quotes or backslashes",
           "rename the router");
  if ((uplink.snat == "auto") == uplink.address().empty())
    refuse("snat", "`snat = \"auto\"` and `address` must be set together",
           uplink.snat == "auto" ? "set `address` to the external IP address"
                                 : "set snat = \"auto\", or remove `address`");
  bool is_translated = uplink.address().empty();
  for (const RowSpec* port : desired.rows_in(router, catalog::logical_router_port()))
    for (const std::string& network : port->texts("networks")) {
      is_translated = is_translated || network.contains(':') == uplink.address().contains(':');
      if (network.starts_with("169.254.0."))
        refuse("bgp", "an uplink reserves 169.254.0.0/24, but port `" + port->name + "` has " + network,
               "give the port another network");
    }
  if (!is_translated)
    refuse("address", "no port of the router has a network of the same IP family as " + uplink.address(),
           "use an address of the same IP family as the router's networks");
  for (const std::string& name : uplink.bgp)
    if (const NodeSpec& node = desired.nodes.at(name); node.stays() && !node.bgp.is_on())
      refuse("bgp", "node " + name + " has no BGP interfaces",
             "set bgp.interfaces = [\"eth2\"] in [nodes." + name + ']');
}

/// ovn-northd leaves a route out, with a line in its log, whose next hop is on no port.
void check_next_hop(const Desired& desired, const RowSpec& router, const RowSpec& route,
                    const network::NetworkIndex& networks, Diags& diags) {
  const auto hop = IpAddress::parse(route.text("nexthop"));
  if (!hop || !route.text("output-port").empty() || networks.first_containing(*hop)) return;
  report_unreachable_hop(router, may_have_unmanaged_parts(desired, router), route.places.at("nexthop"),
                         hop->text, "use a next hop in one of the router's networks, or set `output-port`",
                         diags);
}

}  // namespace

bool is_vip(const std::string& text, const std::string& backends) {
  const auto vip = Endpoint::parse(text);
  const auto fits = [&](const std::string& word) {
    const auto backend = Endpoint::parse(word);
    return backend && backend->address.v6 == vip->address.v6 && (backend->port == 0) == (vip->port == 0);
  };
  return vip && std::ranges::all_of(split(backends, ','), fits);
}

void check_routers(const Desired& desired, Diags& diags) {
  for (const auto& [name, balancer] : desired.rows_of(catalog::load_balancer())) check_vips(balancer, diags);
  for (const auto& [key, rule] : desired.rows_of(catalog::nat())) check_nat(rule, diags);
  for (const auto& [name, router] : desired.rows_of(catalog::logical_router())) {
    if (!router.uplinks.empty()) check_uplink(router, desired, diags);
    std::vector<IpInterface> connected;
    for (const RowSpec* port : desired.rows_in(router, catalog::logical_router_port()))
      for (const std::string& network : port->texts("networks"))
        connected.push_back(*IpInterface::parse(network));
    const network::NetworkIndex networks(std::move(connected));
    for (const RowSpec* route : desired.rows_in(router, catalog::static_route()))
      check_next_hop(desired, router, *route, networks, diags);
  }
}

void check_port_names(const Desired& desired, Diags& diags) {
  if (desired.rows_of(catalog::logical_router_port()).empty()) return;
  FirstUse names;
  for (const RowKind* kind : {&catalog::logical_switch_port(), &catalog::logical_router_port()})
    for (const auto& [key, port] : desired.rows_of(*kind))
      if (const auto* first = names.claim(port.row_name(), key, port.places.at("name")))
        report_twice(diags, "duplicate-port-name", port.places.at("name"),
                     "ports `" + first->by + "` and `" + key + "` would both be named `" + port.row_name() +
                         "`; switch ports and router ports cannot have the same name",
                     *first)
            .help = "set a different `name` on one of them";
}

}  // namespace kiln::config
