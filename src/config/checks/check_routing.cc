#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/network_index.h"

// The networks of a router's ports, and the next hops of its policies.

namespace kiln::config {
namespace {

void check_policy(const Desired& desired, const RowSpec& router, const RowSpec& policy,
                  const network::NetworkIndex& networks, Diags& diags) {
  const std::vector<std::string>& hops = policy.texts("nexthops");
  const Span& place = policy.places.at("nexthops");
  if ((policy.text("action") == "reroute") == hops.empty()) {
    diags
        .warning(
            "ignored-setting", place,
            hops.empty()
                ? fmt::format("policy `{}` has no `nexthops` to reroute to", policy.key())
                : fmt::format("OVN ignores `nexthops` of policy `{}`, because its action is not `reroute`",
                              policy.key()))
        .help = "set action = \"reroute\" and `nexthops` together";
    return;
  }
  for (const std::string& hop : hops) {
    const IpAddress address = *IpAddress::parse(hop);
    if (address.v6 != hops.front().contains(':')) {
      diags
          .error("bad-address", place,
                 fmt::format("the next hops of policy `{}` mix IPv4 and IPv6", policy.key()))
          .help = "write one policy for each IP family";
      return;
    }
    // Every router port has a link-local address.
    if (!networks.first_containing(address) && !address.text.starts_with("fe80::"))
      report_unreachable_hop(
          router, !desired.safety.strict || may_have_unmanaged_parts(desired, router), place, hop,
          "use a next hop in one of the router's networks, or OVN ignores the policy", diags);
  }
}

/// Compares each network with the widest one that contains its address.
void check_overlaps(const std::vector<const RowSpec*>& ports, Diags& diags) {
  std::vector<std::pair<IpInterface, const RowSpec*>> owned;
  for (const RowSpec* port : ports)
    // Generated ports share networks on purpose.
    if (port->places.has("networks") && port->flag("enabled"))
      for (const IpInterface& network : networks_of(*port))
        if (!network.address.text.starts_with("fe80:")) owned.emplace_back(network, port);
  std::ranges::stable_sort(owned, {}, [](const auto& entry) { return entry.first.prefix_length; });
  std::vector<IpInterface> networks;
  for (const auto& [network, port] : owned) networks.push_back(network);
  const network::NetworkIndex index(std::move(networks));
  for (const auto& [network, port] : owned) {
    const auto& [widest, other] = owned[*index.first_containing(network.address)];
    if (other == port) continue;
    Diag& diag = diags.warning("router-networks-overlap", port->places.at("networks"),
                               fmt::format("{} of router port `{}` overlaps {} of `{}`; the shared addresses "
                                           "are reached through only one port",
                                           network.text(), port->key(), widest.text(), other->key()));
    diag.notes.push_back({.text = "the other network is set here", .span = other->places.at("networks")});
    diag.help = "give each port of a router its own network";
  }
}

void check_address_mode(const RowSpec& port, Diags& diags) {
  const std::string& mode = map_entry(port, "ipv6-ra-configs", "address_mode");
  if (mode.empty() || mode == "slaac" || mode == "dhcpv6_stateful" || mode == "dhcpv6_stateless") return;
  diags
      .error("unknown-value", port.places.at("ipv6-ra-configs.address_mode"),
             fmt::format("`address_mode` of router port `{}` is `{}`, so OVN sends no router advertisements",
                         port.key(), mode))
      .help = "write `slaac`, `dhcpv6_stateful` or `dhcpv6_stateless`";
}

}  // namespace

void report_unreachable_hop(const RowSpec& router, bool may_be_unmanaged, const Span& place,
                            const std::string& hop, const std::string& help, Diags& diags) {
  const std::string message =
      fmt::format("next hop {} is not in any network of router `{}`", hop, router.name);
  if (may_be_unmanaged)
    diags.warning("needs-unmanaged-part", place, message + "; it works only through an unmanaged port").help =
        help;
  else
    diags.error("bad-address", place, message).help =
        help + "; if an unmanaged port leads there, set partly-managed = true on the router";
}

void check_routing(const Desired& desired, Diags& diags) {
  for (const auto& [name, router] : desired.rows_of(catalog::logical_router())) {
    const std::vector<const RowSpec*> ports = desired.rows_in(router, catalog::logical_router_port());
    check_overlaps(ports, diags);
    for (const RowSpec* port : ports) check_address_mode(*port, diags);
    std::vector<IpInterface> connected;
    for (const RowSpec* port : ports)
      for (const IpInterface& network : networks_of(*port)) connected.push_back(network);
    const network::NetworkIndex networks(std::move(connected));
    for (const RowSpec* policy : desired.rows_in(router, catalog::router_policy()))
      if (policy->places.has("action")) check_policy(desired, router, *policy, networks, diags);
  }
}

}  // namespace kiln::config
