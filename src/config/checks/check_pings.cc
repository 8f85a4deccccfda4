#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/address.h"
#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "model/row.h"
#include "model/spec.h"

// The `ping` entries of [[checks]]. They need the workloads' default addresses.

namespace kiln::config {
namespace {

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
  const auto [source_ip, target_ip] = ping_addresses(from, to);
  const auto one = IpInterface::parse(source_ip);
  const auto other = IpInterface::parse(target_ip);
  if (source == nullptr || target == nullptr || !one || !other) return;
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
    if (end == desired.workloads.end() || !end->second.ip.empty()) continue;
    if (end == from && end->second.dhcp) continue;
    Diag& diag =
        diags.error("ping-without-ip", check.places.at(key),
                    fmt::format("workload `{}` has no `ip`; a ping needs one on both ends", end->first));
    diag.notes.push_back({.text = "the workload is defined here", .span = end->second.places.self});
    diag.help = "set `ip` on the workload, or `subnet` on its switch so that the port's address is used";
  }
  if (from != desired.workloads.end() && !from->second.has_namespace())
    diags
        .error("bad-value", check.places.at("ping.from"),
               fmt::format("kiln cannot ping from `{}`, because an attached interface has no namespace",
                           check.from))
        .help = "swap `from` and `to`";
  if (from != desired.workloads.end() && to != desired.workloads.end())
    check_network_of_ping(check, from->second, to->second, desired, attached, diags);
}

}  // namespace

void check_pings(const Desired& desired, Diags& diags) {
  if (desired.checks.empty()) return;
  const AttachedRouters attached = attached_routers(desired);
  for (const CheckSpec& check : desired.checks) check_ping(check, desired, attached, diags);
}

}  // namespace kiln::config
