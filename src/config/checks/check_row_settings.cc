#include <fmt/format.h>

#include <string>

#include "base/address.h"
#include "base/diag.h"
#include "catalog/catalog.h"
#include "catalog/global_options.h"
#include "config/checks/logical_network.h"
#include "config/decoding/format.h"
#include "model/field.h"
#include "model/row.h"
#include "model/spec.h"

// Keys of one row that must agree with each other, or with a row that it refers to.

namespace kiln::config {
namespace {

void check_own_router_port(const RowSpec& row, const char* key, Diags& diags) {
  const std::string& port = row.text(key);
  if (port.empty() || port.starts_with(row.parent + '/')) return;
  diags
      .error("wrong-port", row.places.at(key),
             fmt::format("`{}` of {} `{}` belongs to another router", key, row.kind->one, row.key()))
      .help = fmt::format("use a port of router `{}`", row.parent);
}

void check_nat_settings(const RowSpec& rule, Diags& diags) {
  check_own_router_port(rule, "gateway-port", diags);
  if (rule.text("allowed-ext-ips").empty() || rule.text("exempted-ext-ips").empty()) return;
  diags
      .error("conflicting-settings", rule.places.at("exempted-ext-ips"),
             fmt::format(
                 "NAT rule `{}` has both `allowed-ext-ips` and `exempted-ext-ips`; OVN would ignore the rule",
                 rule.key()))
      .help = "remove one of them";
}

void check_policy_settings(const RowSpec& policy, Diags& diags) {
  check_own_router_port(policy, "output-port", diags);
  if ((policy.text("action") == "jump") != policy.text("jump-chain").empty()) return;
  diags
      .warning("ignored-setting", policy.places.at("jump-chain"),
               fmt::format("policy `{}` does not jump to any chain", policy.key()))
      .help = "set action = \"jump\" and `jump-chain` together";
}

void check_route_monitor(const Desired& desired, const RowSpec& route, Diags& diags) {
  const RowSpec* session = desired.find(catalog::bfd(), route.text("bfd"));
  if (session == nullptr || session->text("dst-ip") == route.text("nexthop")) return;
  diags
      .warning("ignored-setting", route.places.at("bfd"),
               fmt::format("BFD session `{}` monitors {}, which is not the next hop of route `{}`",
                           session->name, session->text("dst-ip"), route.key()))
      .help = fmt::format("use a session with dst-ip = \"{}\"", route.text("nexthop"));
}

void require_ip_address(const RowSpec& row, const char* key, bool may_be_ipv6, Diags& diags) {
  const auto address = IpAddress::parse(row.text(key));
  if (address && (may_be_ipv6 || !address->v6)) return;
  const char* const expected = may_be_ipv6 ? "an IP address" : "an IPv4 address";
  diags
      .error("bad-address", row.places.at(key),
             fmt::format("`{}` of {} `{}` is `{}`; expected {}", key, row.kind->one, row.key(), row.text(key),
                         expected))
      .help = fmt::format("write {}", expected);
}

void check_global_options(const Desired& desired, Diags& diags) {
  for (const auto& [name, value] : desired.global.options) {
    // ovn-northd replaces any other spelling.
    const std::string mac = value + (name == "mac_prefix" ? ":00:00:01" : "");
    if (catalog::is_generated_by_northd(name) && !is_normal(Format::mac, mac))
      diags
          .error("bad-value", desired.global.places.at("options." + name),
                 fmt::format("ovn-northd would replace the value of the global option `{}`", name))
          .help = fmt::format("write it in lower case, like \"{}\"",
                              name == "mac_prefix" ? "0a:00:00" : "0a:00:00:00:00:01");
    const bool is_kilns = name == catalog::kNorthdProbeOption && desired.mode() == Mode::hosts;
    if (!is_kilns && !catalog::is_overwritten_by_northd(name)) continue;
    diags
        .error("conflicting-settings", desired.global.places.at("options." + name),
               fmt::format("the global option `{}` is set by {}", name, is_kilns ? "kiln" : "ovn-northd"))
        .help = is_kilns ? "remove it, and set `inactivity-probe-ms` in [central]" : "remove it";
  }
}

}  // namespace

void check_row_settings(const Desired& desired, Diags& diags) {
  for (const auto& [key, rule] : desired.rows_of(catalog::nat())) check_nat_settings(rule, diags);
  for (const auto& [key, policy] : desired.rows_of(catalog::router_policy()))
    check_policy_settings(policy, diags);
  for (const auto& [key, route] : desired.rows_of(catalog::static_route()))
    check_route_monitor(desired, route, diags);
  for (const auto& [name, mirror] : desired.rows_of(catalog::mirror()))
    if (mirror.text("type") != "local") require_ip_address(mirror, "sink", true, diags);
  for (const auto& [name, relay] : desired.rows_of(catalog::dhcp_relay()))
    require_ip_address(relay, "servers", false, diags);
  for (const auto& [key, group] : desired.rows_of(catalog::forwarding_group()))
    require_ip_address(group, "vip", false, diags);
  check_global_options(desired, diags);
}

}  // namespace kiln::config
