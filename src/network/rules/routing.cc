#include <algorithm>

#include "network/network_index.h"
#include "network/rules.h"

// The networks of a router's ports, and the next hops of its routes and policies.

namespace kiln::network {
namespace {

NetworkIndex connected_networks(const Model& model, const Row& router) {
  std::vector<Prefix> networks;
  for (const Row& port : model.children(router, catalog::logical_router_port()))
    std::ranges::copy(networks_of(port), std::back_inserter(networks));
  // Every router port has a link-local address.
  if (!model.children(router, catalog::logical_router_port()).empty())
    networks.push_back(*Prefix::parse("fe80::/64"));
  return NetworkIndex(networks);
}

void report_unreachable_hop(Report& report, const Row& row, const char* key, const Ip& hop,
                            bool may_be_unmanaged, const std::string& help) {
  const std::string router = row.parent->label();
  const std::string message =
      fmt::format("next hop {} is not in any network of router `{}`", hop.text(), router);
  const bool is_complete = report.model.is_complete();
  RowFinding& finding = may_be_unmanaged
                            ? report.missing("needs-unmanaged-part", row, key,
                                             message + "; it works only through an unmanaged port", "")
                            : report.error("bad-address", row, key, message);
  finding.advise(may_be_unmanaged || is_complete
                     ? help
                     : help + "; if an unmanaged port leads there, set partly-managed = true on the router");
  finding.about(hop.text())
      .unhealthy(fmt::format("the next hop {} is in no network of router {}, so ovn-northd ignores the {}",
                             hop.text(), router, row.kind->one),
                 "use a next hop in a network of one of the router's ports");
  finding.prerequisite = row.parent;
}

void check_policy(Report& report, const Row& policy, const NetworkIndex& networks) {
  const Model& model = report.model;
  std::vector<std::string> hops = policy.texts("nexthops");
  // The older column holds one next hop.
  if (hops.empty()) hops = policy.column("nexthop").as_strings();
  if ((policy.text("action") == "reroute") == hops.empty()) {
    report
        .warning(
            "ignored-setting", policy, "nexthops",
            hops.empty()
                ? fmt::format("policy `{}` has no `nexthops` to reroute to", policy.label())
                : fmt::format("OVN ignores `nexthops` of policy `{}`, because its action is not `reroute`",
                              policy.label()))
        .advise("set action = \"reroute\" and `nexthops` together");
    return;
  }
  const bool may_be_unmanaged = may_have_unmanaged_parts(model, *policy.parent) ||
                                (!model.is_complete() && !model.desired()->safety.strict);
  for (const std::string& text : hops) {
    const std::optional<Ip> hop = Ip::parse(text);
    if (hop && hop->v6 != hops.front().contains(':')) {
      report
          .doubt("bad-address", policy, "nexthops",
                 fmt::format("the next hops of policy `{}` mix IPv4 and IPv6", policy.label()))
          .advise("write one policy for each IP family")
          .unhealthy("its next hops mix IPv4 and IPv6, so ovn-northd ignores the policy");
      return;
    }
    if (hop && !networks.first_containing(*hop) && !policy.is_set("output-port"))
      report_unreachable_hop(report, policy, "nexthops", *hop, may_be_unmanaged,
                             "use a next hop in one of the router's networks, or OVN ignores the policy");
  }
}

/// Compares each network with the widest one that contains its address.
void check_overlaps(Report& report, std::span<const Row> ports) {
  std::vector<std::pair<Prefix, const Row*>> owned;
  const Prefix link_local = *Prefix::parse("fe80::/16");
  for (const Row& port : ports)
    // Generated ports share networks on purpose.
    if (port.is_written("networks") && port.flag("enabled"))
      for (const Prefix& network : networks_of(port))
        if (!link_local.contains(network.address)) owned.emplace_back(network, &port);
  std::ranges::stable_sort(owned, {}, [](const auto& entry) { return entry.first.length; });
  std::vector<Prefix> networks;
  for (const auto& [network, port] : owned) networks.push_back(network);
  const NetworkIndex index(networks);
  // Incus repeats a router's own address on its peering ports, with no network around it.
  const auto borrows_address = [](const Prefix& network, const Prefix& widest) {
    return network.address == widest.address && network.length == network.address.width();
  };
  for (const auto& [network, port] : owned)
    if (const auto& [widest, other] = owned[*index.first_containing(network.address)];
        other != port && !borrows_address(network, widest))
      report
          .warning("router-networks-overlap", *port, "networks",
                   fmt::format("{} of router port `{}` overlaps {} of `{}`; the shared addresses are reached "
                               "through only one port",
                               cidr_text(network), port->label(), cidr_text(widest), other->label()))
          .note("the other network is set here", *other, "networks")
          .advise("give each port of a router its own network");
}

void check_address_mode(Report& report, const Row& port) {
  const std::string& mode = port.entry("ipv6-ra-configs", "address_mode");
  if (mode.empty() || mode == "slaac" || mode == "dhcpv6_stateful" || mode == "dhcpv6_stateless") return;
  report
      .doubt("unknown-value", port, "ipv6-ra-configs.address_mode",
             fmt::format("`address_mode` of router port `{}` is `{}`, so OVN sends no router advertisements",
                         port.label(), mode))
      .advise("write `slaac`, `dhcpv6_stateful` or `dhcpv6_stateless`");
}

/// OVN drops packets from the broadcast address of each IPv4 network of a router, and takes the upper address
/// of a /31 for one. Between two routers of OVN, one of them has to have that address.
void check_upper_neighbour(Report& report, const Row& router, const Row& port) {
  if (report.model.is_complete() || port.is_set("peer")) return;
  for (const Prefix& own : networks_of(port)) {
    if (own.address.v6 || own.length != 31 || own != own.network()) continue;
    const Ip upper{false, own.address.value + 1};
    report
        .warning(
            "peer-at-broadcast-address", port, "networks",
            fmt::format("router `{}` drops packets from {}, which OVN takes for the broadcast address of {}",
                        router.label(), upper.text(), own.text()))
        .advise(fmt::format("swap the addresses, so that the router has {}/31, or use a /30", upper.text()));
  }
}

}  // namespace

void check_routes(Report& report) {
  for (const Row& router : report.model.all(catalog::logical_router())) {
    const std::span<const Row> routes = report.model.children(router, catalog::static_route());
    if (routes.empty()) continue;
    const NetworkIndex networks = connected_networks(report.model, router);
    for (const Row& route : routes)
      if (const auto hop = Ip::parse(route.text("nexthop"));
          hop && route.text("output-port").empty() && !networks.first_containing(*hop))
        report_unreachable_hop(report, route, "nexthop", *hop, may_have_unmanaged_parts(report.model, router),
                               "use a next hop in one of the router's networks, or set `output-port`");
  }
}

void check_routing(Report& report) {
  for (const Row& router : report.model.all(catalog::logical_router())) {
    const std::span<const Row> ports = report.model.children(router, catalog::logical_router_port());
    check_overlaps(report, ports);
    for (const Row& port : ports) check_address_mode(report, port);
    for (const Row& port : ports) check_upper_neighbour(report, router, port);
    const std::span<const Row> policies = report.model.children(router, catalog::router_policy());
    if (policies.empty()) continue;
    const NetworkIndex networks = connected_networks(report.model, router);
    for (const Row& policy : policies)
      if (policy.is_written("action")) check_policy(report, policy, networks);
  }
}

}  // namespace kiln::network
