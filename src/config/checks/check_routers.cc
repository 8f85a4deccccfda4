
#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "network/ports.h"

// The uplinks of routers.

namespace kiln::config {
namespace {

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
  for (const char* const key : {"physnet", "vlan", "gateway", "nodes", "inbound", "outbound", "announce"})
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
    for (const Prefix& own : network::networks_of(*port)) {
      const std::string network = cidr_text(own);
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

}  // namespace

void check_routers(const Desired& desired, Diags& diags) {
  for (const auto& [name, router] : desired.rows_of(catalog::logical_router()))
    if (!router.uplinks.empty()) check_uplink(router, desired, diags);
}

}  // namespace kiln::config
