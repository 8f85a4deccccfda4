#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "config/checks/check_traffic.h"
#include "config/checks/first_use.h"
#include "model/libvirt_links.h"
#include "network/ports.h"

// Workloads, as the configuration has them before their defaults are known.

namespace kiln::config {
namespace {

/// The IP addresses that a port lists.
std::vector<std::string> listed_ips(const RowSpec& port) {
  std::vector<std::string> ips;
  for (const Ip& ip : network::ips_of(port)) ips.push_back(ip.text());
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

void check_ip(const WorkloadSpec& workload, const std::string& text, const RowSpec& port, FirstUse& used,
              Diags& diags) {
  const auto ip = IpInterface::parse(text);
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
  const auto is_v6 = [](const std::string& ip) { return ip.contains(':'); };
  if (workload.mtu >= kLeastForIpv6 || std::ranges::none_of(workload.ips(), is_v6)) return;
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
  if (workload.has_namespace() && network::mac_of(*port).empty()) {
    Diag& diag = diags.error("port-without-mac", workload.places.at("port"),
                             fmt::format("port `{}` of workload `{}` has no MAC address in its `addresses`",
                                         workload.port, workload.name));
    diag.notes.push_back({.text = "the port is defined here", .span = port->places.at("addresses")});
    diag.help = "write addresses = [\"02:00:00:00:00:01\"]; IP addresses may follow the MAC address";
  }
  for (const std::string& ip : workload.ips()) check_ip(workload, ip, *port, ips, diags);
}

/// Keys that exclude or require each other.
void check_workload_keys(const WorkloadSpec& workload, Diags& diags) {
  const Places& places = workload.places;
  const auto exclude = [&](const char* key, const char* other, const char* why) {
    if (places.has(key))
      diags
          .error("bad-value", places.at(key),
                 fmt::format("a workload cannot have both `{}` and `{}`", other, key))
          .help = fmt::format("remove `{}`: {}", key, why);
  };
  if (places.has("port")) {
    exclude("iface-id", "port", "it is for a port that is not in the configuration");
    exclude("mac", "port", "the MAC address belongs to the port");
  } else if (!places.has("iface-id") && !places.keys.empty()) {
    diags.error("missing-key", places.self, fmt::format("[workloads.{}] has no `port`", workload.name)).help =
        "add port = \"ls1/vm1\", or `iface-id` for a port that is not in the configuration";
  } else if (places.has("iface-id") && !places.has("mac") && !places.has("attach")) {
    diags
        .error("missing-key", places.at("iface-id"),
               fmt::format("[workloads.{}] has `iface-id` but no `mac`", workload.name))
        .help = "add `mac` with the MAC address in the port's `addresses`";
  }
  if (places.has("attach"))
    for (const char* key : {"type", "dhcp", "mtu", "mac"})
      exclude(key, "attach", "kiln does not configure an attached interface");
  if (is_reserved_by_libvirt(workload.attach))
    diags
        .warning("suspicious-value", places.at("attach"),
                 fmt::format("libvirt gives `{}` to whichever VM starts next, so kiln adds no port for it "
                             "while it is missing",
                             workload.attach))
        .help = "give the VM's interface a fixed name, such as `tap-" + workload.name + '`';
  if (workload.dhcp && places.has("ip") && !places.has("iface-id"))
    exclude("ip", "dhcp", "the workload gets the addresses of its port");
}

void check_iface_ids(const Desired& desired, Diags& diags) {
  FirstUse used;
  std::map<std::string, const WorkloadSpec*> by_iface_id;
  for (const WorkloadSpec* workload : in_file_order(desired.workloads)) {
    if (workload->iface_id.empty()) continue;
    by_iface_id.emplace(workload->iface_id, workload);
    const Span& place = workload->places.at("iface-id");
    if (const auto* first = used.claim(workload->iface_id, workload->name, place))
      report_twice(diags, "port-in-use", place,
                   fmt::format("workloads `{}` and `{}` have the same iface-id `{}`", first->by,
                               workload->name, workload->iface_id),
                   *first);
  }
  if (by_iface_id.empty()) return;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port()))
    if (const auto found = by_iface_id.find(port.row_name());
        found != by_iface_id.end() && found->second->port.empty())
      diags
          .error("bad-value", found->second->places.at("iface-id"),
                 fmt::format("`{}` is the name of a port in the configuration", found->first))
          .help = fmt::format("write port = \"{}\" instead", key);
}

}  // namespace

void check_workloads(const Desired& desired, Diags& diags) {
  FirstUse ports;
  FirstUse ips;
  for (const WorkloadSpec* workload : in_file_order(desired.workloads)) {
    check_workload_keys(*workload, diags);
    check_node(*workload, desired, diags);
    check_port(*workload, desired, ports, ips, diags);
    check_mtu(*workload, diags);
  }
  check_iface_ids(desired, diags);
  if (!desired.checks.empty()) check_traffic(desired, diags);
}

}  // namespace kiln::config
