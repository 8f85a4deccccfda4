#include "config/sugar/shorthands.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "base/diag.h"
#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "config/sugar/expand.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/ports.h"

namespace kiln {

struct Unexpanded {
  Desired desired;
  /// Those of the expansion at load time. Nothing once the rows depend on live addresses.
  std::optional<config::MonitorAddresses> monitors = {};
};

}  // namespace kiln

namespace kiln::config {
namespace {

bool has_shorthand_key(const RowSpec& row) {
  return std::ranges::any_of(row.places.keys, [&](const auto& written) {
    const std::string_view name = written.first;
    return name != "exclusive" && name != "partly-managed" &&
           std::ranges::any_of(row.kind->sugar, [&](const RowKey& key) { return key.field.name == name; });
  });
}

bool names_ports(const RowSpec& balancer) {
  return std::ranges::any_of(std::get<TextMap>(balancer.at("vips")), [](const auto& vip) {
    return vip.second.find_first_of("@/") != std::string::npos;
  });
}

bool has_live_macs(const Desired& desired, const LiveAddresses& live) {
  return std::ranges::all_of(live.macs, [&](const auto& kept) {
    const RowSpec* row = desired.find(*catalog::find_row_kind(kept.first.kind), kept.first.name);
    return network::allocation_of(*row).mac == kept.second;
  });
}

bool is_in_use(const LiveAddresses& live, const std::string& on, const Ip& ip) {
  const auto used = live.on_switch.find(on);
  return used != live.on_switch.end() && used->second.contains(ip);
}

/// True if the port has the address already, or has none of that IP version and finds this one free.
bool would_get(const LiveAddresses& live, const std::string& key, const RowSpec& port, const Ip& ip) {
  if (const auto own = live.of_port.find(key); own != live.of_port.end())
    if (const auto kept = std::ranges::find(own->second, ip.v6, &Ip::v6); kept != own->second.end())
      return *kept == ip;
  return !is_in_use(live, port.parent, ip);
}

/// True if an expansion with the live addresses would give the same rows as the one at load time. Live
/// addresses only add to the reserved ones, so each choice stays the same as long as its address is free.
bool has_live_addresses(const Desired& desired, const LiveAddresses& live) {
  const auto& monitors = desired.unexpanded->monitors;
  if (!monitors || live.overrides_pins || !live.macs.empty()) return false;
  for (const auto& [on, sources] : *monitors)
    for (const Prefix& source : sources)
      if (is_in_use(live, on, source.address)) return false;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port()))
    for (const std::string& text : split(network::allocation_of(port).ips, ' '))
      if (!would_get(live, key, port, valid_ip(text))) return false;
  return true;
}

/// Workloads take their addresses from their ports, so they change with the rows.
void take_expanded_values(Desired& desired, const Desired& expanded) {
  for (auto& [kind, rows] : desired.rows)
    if (const auto fresh = expanded.rows.find(kind); fresh != expanded.rows.end()) rows = fresh->second;
  for (auto& [name, workload] : desired.workloads)
    if (const auto fresh = expanded.workloads.find(name); fresh != expanded.workloads.end())
      workload = fresh->second;
  if (desired.unexpanded) desired.unexpanded = std::make_shared<Unexpanded>(desired.unexpanded->desired);
}

}  // namespace

bool uses_shorthands(const Desired& desired) {
  const auto any = [&](const RowKind& kind, const auto& test) {
    return std::ranges::any_of(desired.rows_of(kind), [&](const auto& row) { return test(row.second); });
  };
  const auto has_physnet_uplink = [](const RowSpec& router) {
    return !std::ranges::all_of(router.uplinks,
                                [](const UplinkSpec& uplink) { return uplink.places.has("bgp"); });
  };
  return !desired.security_groups.empty() || has_rows_to_split(desired) ||
         any(catalog::logical_switch(), has_shorthand_key) ||
         any(catalog::logical_switch_port(), has_shorthand_key) ||
         any(catalog::logical_router(), has_shorthand_key) ||
         any(catalog::load_balancer(), has_shorthand_key) || any(catalog::load_balancer(), names_ports) ||
         any(catalog::logical_router(), has_physnet_uplink);
}

void expand_shorthands(Desired& desired, const LiveAddresses& live, Diags& diags) {
  if (!check_peering_limit(desired, diags)) return;
  const auto unexpanded = may_allocate_addresses(desired) ? std::make_shared<Unexpanded>(desired) : nullptr;
  // Rows are copied on their first change. Copying them now keeps pointers to them valid.
  for (const RowKind* kind : catalog::row_kinds()) desired.rows[kind->name].change();
  Expansion to(desired, diags);
  split_rows(to);
  const KeptAddresses kept(desired, live);
  const Subnets subnets = expand_subnets(to, kept);
  if (diags.has_errors()) return;
  to.next_step();
  expand_group_members(to);
  allow_shared_addresses(to);
  const MonitorAddresses monitors = expand_port_addresses(to, subnets, kept);
  const std::vector<SharedAddress> shared = check_shared_addresses(to);
  if (diags.has_errors()) return;
  expand_rate_limits(to);
  expand_peers(to);
  expand_floating_ips(to);
  expand_forwards(to);
  expand_dns_names(to, expand_load_balancers(to, monitors));
  to.next_step();
  expand_security_rules(to, shared);
  if (!diags.has_errors()) check_security_groups(to);
  if (!diags.has_errors()) fit_audit_mode(to);
  if (!diags.has_errors()) close_dns_bypass(to);
  warn_about_unused_keys(to);
  if (const std::string& release = desired.packages.ovn; !release.empty() && !has_dns_options(release))
    warn_about_old_dns(desired, release, diags);
  expand_physnet_uplinks(to);
  if (!unexpanded) return;
  unexpanded->monitors = monitors;
  const bool reads_live_addresses =
      std::ranges::any_of(to.rows(catalog::logical_switch_port()),
                          [](const auto& port) { return !network::allocation_of(port.second).ips.empty(); });
  if (reads_live_addresses || !monitors.empty()) desired.unexpanded = unexpanded;
}

void use_earlier_defaults(Desired& desired, int version) {
  if (!desired.unexpanded && !desired.sources) return;
  Desired expanded = desired.unexpanded ? desired.unexpanded->desired : decode_again(desired);
  desired.defaults_version = expanded.defaults_version = version;
  Diags found;
  expand_shorthands(expanded, {}, found);
  if (!found.has_errors()) expand(expanded, {}, found);
  if (found.has_errors()) return;
  take_expanded_values(desired, expanded);
  desired.unexpanded = expanded.unexpanded;
  desired.default_settings = std::move(expanded.default_settings);
}

void keep_live_addresses(Desired& desired, const LiveAddresses& live, Diags& diags) {
  if (desired.unexpanded ? has_live_addresses(desired, live) : has_live_macs(desired, live)) return;
  // Without shorthands, nothing depends on the MAC address of a router port.
  if (!desired.unexpanded && !desired.sources) {
    assign_router_macs(desired, live);
    return;
  }
  Desired expanded = desired.unexpanded ? desired.unexpanded->desired : decode_again(desired);
  Diags found;
  expand_shorthands(expanded, live, found);
  if (!found.has_errors()) expand(expanded, live, found);
  if (!found.has_errors()) check_kept_macs(expanded, live, found);
  if (!found.has_errors()) take_expanded_values(desired, expanded);
  // The warnings were shown when the configuration was loaded.
  for (const Diag& diag : found.all())
    if (diag.severity == Severity::error) diags.add(diag);
}

}  // namespace kiln::config
