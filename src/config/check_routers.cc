#include <algorithm>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/check.h"
#include "config/first_use.h"
#include "config/network_index.h"

// Routers and load balancers: what OVN would take, and do nothing with.

namespace kiln::config {
namespace {

void check_vips(const RowSpec& balancer, Diags& diags) {
  for (const auto& [text, backends] : std::get<TextMap>(balancer.at("vips"))) {
    if (!is_vip(text, backends))
      diags
          .error("bad-address", balancer.places.at("vips." + text),
                 '`' + text + "` and its backends are not addresses of one family, all with a port or none")
          .help = "write \"203.0.113.80:80\" = \"172.16.255.11:80,172.16.255.22:80\"";
  }
}

void check_nat(const RowSpec& rule, Diags& diags) {
  const std::string& inside = rule.text("logical-ip");
  if (inside.contains(':') != rule.text("external-ip").contains(':') ||
      (inside.contains('/') && rule.text("type") != "snat"))
    diags
        .error("bad-address", rule.places.at("logical-ip"),
               "`logical-ip` is no address of the family of `external-ip`")
        .help = "write one; only snat takes a network";
}

void check_uplink(const RowSpec& router, const Desired& desired, Diags& diags) {
  constexpr std::size_t kMostNodes = 200;
  const UplinkSpec& uplink = router.uplinks.back();
  const auto refuse = [&](const char* key, const std::string& why, const std::string& help) {
    diags.error("bad-value", uplink.places.at(key), why).help = help;
  };
  if (router.uplinks.size() > 1 || uplink.bgp.size() > kMostNodes)
    refuse("bgp", "a router has one uplink, of at most 200 nodes", "name all in one");
  if (std::get<TextMap>(router.at("options")).contains("chassis"))
    refuse("bgp", "a router with an uplink is on no single chassis", "take `chassis` out of its `options`");
  if (router.name.find_first_of("\"\\") != std::string::npos)
    refuse("bgp", "a match cannot name router `" + router.name + '`', "rename it");
  if ((uplink.snat == "auto") == uplink.address.empty())
    refuse("snat", "`snat` and `address` come together",
           "write snat = \"auto\" and address = \"203.0.113.1\"");
  bool is_translated = uplink.address.empty();
  for (const RowSpec* port : desired.rows_in(router, catalog::logical_router_port()))
    for (const std::string& network : port->texts("networks")) {
      is_translated = is_translated || network.contains(':') == uplink.address.contains(':');
      if (network.starts_with("169.254.0."))
        refuse("bgp", "an uplink needs 169.254.0.0/24, and port `" + port->name + "` has " + network,
               "give the port another network");
    }
  if (!is_translated)
    refuse("address", "no port of the router has a network of the family of " + uplink.address,
           "write an address of the family of its networks");
  for (const std::string& name : uplink.bgp)
    if (const NodeSpec& node = desired.nodes.at(name); node.stays() && !node.bgp.is_on())
      refuse("bgp", name + " speaks no BGP", "add bgp = { interfaces = [\"eth2\"] } to [nodes." + name + ']');
}

/// ovn-northd leaves a route out, with a line in its log, whose next hop is on no port.
void check_next_hop(const RowSpec& route, const NetworkIndex& networks, Diags& diags) {
  const auto hop = IpAddress::parse(route.text("nexthop"));
  if (!hop || !route.text("output-port").empty() || networks.first_containing(*hop)) return;
  diags
      .error("bad-address", route.places.at("nexthop"),
             hop->text + " is in no network of router `" + route.parent + '`')
      .help = "write one that is, or name an `output-port`";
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
    const NetworkIndex networks(std::move(connected));
    for (const RowSpec* route : desired.rows_in(router, catalog::static_route()))
      check_next_hop(*route, networks, diags);
  }
}

void check_port_names(const Desired& desired, Diags& diags) {
  if (desired.rows_of(catalog::logical_router_port()).empty()) return;
  FirstUse names;
  for (const RowKind* kind : {&catalog::logical_switch_port(), &catalog::logical_router_port()})
    for (const auto& [key, port] : desired.rows_of(*kind))
      if (const auto* first = names.claim(port.row_name(), key, port.places.at("name")))
        report_twice(diags, "duplicate-port-name", port.places.at("name"),
                     "ports `" + first->by + "` and `" + key + "` would both be `" + port.row_name() +
                         "`; those of switches and routers share their names",
                     *first)
            .help = "give one of them a `name` of its own";
}

}  // namespace kiln::config
