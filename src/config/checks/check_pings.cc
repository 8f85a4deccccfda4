#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "base/address.h"
#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/model.h"

// The `ping` entries of [[checks]]. They need the workloads' default addresses.

namespace kiln::config {
namespace {

bool share_a_router(const network::Model& model, const std::string& one, const std::string& other) {
  const network::Row& on = *model.find(catalog::logical_switch(), one);
  return !model.links_of(on).empty() && model.share_router(on, *model.find(catalog::logical_switch(), other));
}

/// Only a warning: an unmanaged router, or several routers in a row, may connect the two.
void check_network_of_ping(const CheckSpec& check, const WorkloadSpec& from, const WorkloadSpec& to,
                           const Desired& desired, const network::Model& model, Diags& diags) {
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
  if (why.empty() || share_a_router(model, source->parent, target->parent)) return;
  Diag& diag = diags.warning("ping-between-networks", check.places.at("ping.to"),
                             why + "; no router in the configuration connects them directly");
  diag.notes.push_back({.text = fmt::format("the address of `{}`", from.name), .span = from.places.at("ip")});
  diag.notes.push_back({.text = fmt::format("the address of `{}`", to.name), .span = to.places.at("ip")});
}

void check_ping(const CheckSpec& check, const Desired& desired, const network::Model& model, Diags& diags) {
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
    check_network_of_ping(check, from->second, to->second, desired, model, diags);
}

}  // namespace

void check_pings(const Desired& desired, Diags& diags) {
  if (desired.checks.empty()) return;
  const network::Model model(desired);
  for (const CheckSpec& check : desired.checks) check_ping(check, desired, model, diags);
}

}  // namespace kiln::config
