#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "config/checks/check_traffic.h"
#include "config/checks/first_use.h"

// Workloads and the checks between them.

namespace kiln::config {
namespace {

/// The IP addresses that a port lists.
std::vector<std::string> listed_ips(const RowSpec& port) {
  std::vector<std::string> ips;
  for (const std::string& address : port.texts("addresses"))
    for (const std::string& word : split(address, ' '))
      if (IpAddress::parse(word)) ips.push_back(word);
  return ips;
}

void check_node(const WorkloadSpec& workload, const Desired& desired, Diags& diags) {
  const auto node = desired.nodes.find(workload.node);
  if (node == desired.nodes.end() || node->second.auto_services || node->second.has("chassis")) return;
  Diag& diag = diags.error("node-without-chassis", workload.places.at("node"),
                           fmt::format("workload `{}` is on node `{}`, which does not run `chassis`",
                                       workload.name, workload.node));
  if (!node->second.stays()) {
    diag.notes.push_back({.text = "the node is being removed", .span = node->second.places.at("state")});
    diag.help = "choose another node";
    return;
  }
  diag.notes.push_back({.text = "its services are set here", .span = node->second.places.at("services")});
  diag.help = fmt::format("add \"chassis\"{} to its services, or choose another node",
                          node->second.has("switch") ? "" : " and \"switch\"");
}

void check_ip(const WorkloadSpec& workload, const RowSpec& port, FirstUse& used, Diags& diags) {
  const auto ip = IpInterface::parse(workload.ip);
  if (!ip) return;
  const Span& place = workload.places.at("ip");
  const std::vector<std::string> listed = listed_ips(port);
  if (listed.empty()) {
    if (const auto* first = used.claim(port.parent + ' ' + ip->address.text, workload.name, place))
      report_twice(diags, "duplicate-ip", place,
                   fmt::format("workloads `{}` and `{}` have the same IP {} on switch `{}`", first->by,
                               workload.name, ip->address.text, port.parent),
                   *first);
    return;
  }
  if (std::ranges::find(listed, ip->address.text) != listed.end()) return;
  Diag& diag = diags.error("ip-not-on-port", place,
                           fmt::format("workload `{}` has the address {}, but its port `{}` lists {}",
                                       workload.name, ip->address.text, port.key(), join(listed, ", ")));
  diag.notes.push_back({.text = "the port's addresses are set here", .span = port.places.at("addresses")});
  diag.help = fmt::format("write ip = \"{}/{}\"", listed.front(), ip->prefix_length);
}

/// RFC 8200: Linux takes no IPv6 address on a link of less.
void check_mtu(const WorkloadSpec& workload, Diags& diags) {
  constexpr int kLeastForIpv6 = 1280;
  const auto ip = IpInterface::parse(workload.ip);
  if (!ip || !ip->address.v6 || workload.mtu >= kLeastForIpv6) return;
  diags
      .error("out-of-range", workload.places.at("mtu"),
             fmt::format("`mtu` in [workloads.{}] is {}; IPv6 needs at least {}", workload.name, workload.mtu,
                         kLeastForIpv6))
      .notes.push_back({.text = "its address is set here", .span = workload.places.at("ip")});
}

void check_port(const WorkloadSpec& workload, const Desired& desired, FirstUse& ports, FirstUse& ips,
                Diags& diags) {
  const RowSpec* port = desired.find(catalog::logical_switch_port(), workload.port);
  if (!port) return;
  if (const auto* first = ports.claim(workload.port, workload.name, workload.places.at("port"))) {
    report_twice(diags, "port-in-use", workload.places.at("port"),
                 fmt::format("workloads `{}` and `{}` are on the same port `{}`", first->by, workload.name,
                             workload.port),
                 *first)
        .notes.push_back(
            {.text = "two interfaces with the same iface-id would compete for the port", .span = {}});
    return;
  }
  if (mac_of(*port).empty()) {
    Diag& diag = diags.error("port-without-mac", workload.places.at("port"),
                             fmt::format("port `{}` of workload `{}` has no MAC address in its `addresses`",
                                         workload.port, workload.name));
    diag.notes.push_back({.text = "the port is defined here", .span = port->places.at("addresses")});
    diag.help = "write addresses = [\"02:00:00:00:00:01\"]; IP addresses may follow the MAC address";
  }
  check_ip(workload, *port, ips, diags);
}

/// The routers that each switch is attached to.
using AttachedRouters = std::map<std::string, std::set<std::string>>;

AttachedRouters attached_routers(const Desired& desired) {
  AttachedRouters attached;
  std::map<std::string, std::string> routers;  // by the name of a router port
  for (const auto& [key, port] : desired.rows_of(catalog::logical_router_port())) {
    attached[port.text("switch")].insert(port.parent);
    routers[port.row_name()] = port.parent;
  }
  if (routers.empty()) return attached;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    const auto& options = std::get<TextMap>(port.at("options"));
    if (const auto peer = options.find("router-port");
        peer != options.end() && routers.contains(peer->second))
      attached[port.parent].insert(routers.at(peer->second));
  }
  return attached;
}

bool share_a_router(const AttachedRouters& attached, const std::string& one, const std::string& other) {
  if (!attached.contains(one) || !attached.contains(other)) return false;
  return std::ranges::any_of(attached.at(one),
                             [&](const std::string& router) { return attached.at(other).contains(router); });
}

/// Only a warning: an unmanaged router, or several routers in a row, may connect the two.
void check_network_of_ping(const CheckSpec& check, const WorkloadSpec& from, const WorkloadSpec& to,
                           const Desired& desired, const AttachedRouters& attached, Diags& diags) {
  const RowSpec* const source = desired.find(catalog::logical_switch_port(), from.port);
  const RowSpec* const target = desired.find(catalog::logical_switch_port(), to.port);
  const auto one = IpInterface::parse(from.ip);
  const auto other = IpInterface::parse(to.ip);
  if (!source || !target || !one || !other) return;
  std::string why;
  if (source->parent != target->parent)
    why = fmt::format("`{}` is on switch `{}` and `{}` on `{}`", from.name, source->parent, to.name,
                      target->parent);
  else if (!one->contains(other->address) || !other->contains(one->address))
    why = fmt::format("`{}` ({}) and `{}` ({}) are in different networks", from.name, one->text(), to.name,
                      other->text());
  if (why.empty() || share_a_router(attached, source->parent, target->parent)) return;
  Diag& diag = diags.warning("ping-between-networks", check.places.at("ping.to"),
                             why + "; no router in the configuration connects them directly");
  diag.notes.push_back({.text = fmt::format("the address of `{}`", from.name), .span = from.places.at("ip")});
  diag.notes.push_back({.text = fmt::format("the address of `{}`", to.name), .span = to.places.at("ip")});
}

void check_ping(const CheckSpec& check, const Desired& desired, const AttachedRouters& attached,
                Diags& diags) {
  if (check.from == check.to && !check.from.empty()) {
    diags.error("ping-to-itself", check.places.at("ping.to"),
                fmt::format("`{}` pings itself; `to` must be a different workload", check.to));
    return;
  }
  const auto from = desired.workloads.find(check.from);
  const auto to = desired.workloads.find(check.to);
  for (const auto& [end, key] : {std::pair(from, "ping.from"), std::pair(to, "ping.to")}) {
    if (end == desired.workloads.end() || end->second.places.has("ip")) continue;
    Diag& diag =
        diags.error("ping-without-ip", check.places.at(key),
                    fmt::format("workload `{}` has no `ip`; a ping needs one on both ends", end->first));
    diag.notes.push_back({.text = "the workload is defined here", .span = end->second.places.self});
  }
  if (from != desired.workloads.end() && to != desired.workloads.end())
    check_network_of_ping(check, from->second, to->second, desired, attached, diags);
}

}  // namespace

void check_workloads(const Desired& desired, Diags& diags) {
  FirstUse ports;
  FirstUse ips;
  for (const WorkloadSpec* workload : in_file_order(desired.workloads)) {
    check_node(*workload, desired, diags);
    check_port(*workload, desired, ports, ips, diags);
    check_mtu(*workload, diags);
  }
  if (desired.checks.empty()) return;
  check_traffic(desired, diags);
  const AttachedRouters attached = attached_routers(desired);
  for (const CheckSpec& check : desired.checks) check_ping(check, desired, attached, diags);
}

}  // namespace kiln::config
