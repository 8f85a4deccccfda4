#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "base/version.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/host_settings.h"

// Settings of a subnet that are valid, but do not work together or on the release in use.

namespace kiln::config {
namespace {

/// OVN answers a query to any address, but DHCP offers a resolver only with a router or `dns-servers`.
void warn_without_resolver(Expansion& to, const RowSpec& on) {
  const network::Row& row = to.model().at(on);
  const bool has_gateway = !on.text("physnet").empty() || on.places.has("gateway");
  const auto is_reachable = [&](const std::string& server) {
    return has_gateway ||
           std::ranges::any_of(on.texts("subnet"), [ip = Ip::parse(server)](const std::string& text) {
             const std::optional<Prefix> subnet = Prefix::parse(text);
             return !ip || !subnet || subnet->contains(*ip);
           });
  };
  if (on.texts("subnet").empty() || !to.model().links_of(row).empty() ||
      std::ranges::any_of(on.texts("dns-servers"), is_reachable) || network::has_resolver_option(row) ||
      std::ranges::all_of(to.desired().rows_in(on, catalog::logical_switch_port()), &RowSpec::generated))
    return;
  to.diags()
      .warning(
          "no-resolver", on.places.at("subnet"),
          fmt::format("guests on switch `{}` get no resolver, so the DNS names of its ports do not resolve",
                      on.name))
      .help = fmt::format("set `{}` on the switch, or dns = false if its guests need no names",
                          has_gateway ? "dns-servers" : "router");
}

/// True if guests that can reach the outside are offered only the gateway as their resolver.
bool lacks_outside_resolver(Expansion& to, const RowSpec& on) {
  const network::Row& row = to.model().at(on);
  const auto has_uplink = [](const network::Link& link) { return !link.router().spec()->uplinks.empty(); };
  return !on.texts("subnet").empty() && !on.places.has("dns-servers") && !network::has_resolver_option(row) &&
         std::ranges::any_of(to.model().links_of(row), has_uplink) &&
         !std::ranges::all_of(to.desired().rows_in(on, catalog::logical_switch_port()), &RowSpec::generated);
}

void warn_without_outside_resolver(Expansion& to) {
  std::vector<const RowSpec*> switches;
  for (const auto& [name, on] : to.desired().rows_of(catalog::logical_switch()))
    if (on.flag("dhcp") && on.flag("dns") && lacks_outside_resolver(to, on)) switches.push_back(&on);
  if (switches.empty()) return;
  Diag& diag = to.diags().warning("no-outside-resolver", switches.front()->places.at("subnet"),
                                  fmt::format("switch `{}` is behind an uplink but has no `dns-servers`, so "
                                              "its guests cannot resolve outside names",
                                              switches.front()->name));
  if (switches.size() > 1)
    diag.notes.push_back({.text = fmt::format("also {}, such as `{}`",
                                              count_of(switches.size() - 1, "other switch", "other switches"),
                                              switches[1]->name),
                          .span = switches[1]->places.at("subnet")});
  diag.help = "set `dns-servers` on the switch or in [defaults.switch], or dns-servers = [] to keep this";
}

/// A guest asks for DHCPv6, or forms an address, only after a router advertisement.
void warn_without_advertisements(Expansion& to, const RowSpec& on) {
  const auto subnet =
      std::ranges::find_if(on.texts("subnet"), [](const std::string& text) { return text.contains(':'); });
  const auto is_configured_by_kiln = [&](const RowSpec* port) {
    return port->generated || std::ranges::any_of(to.desired().workloads, [&](const auto& named) {
             return named.second.port == port->key() && named.second.has_namespace() && !named.second.dhcp;
           });
  };
  if (subnet == on.texts("subnet").end() || !on.text("physnet").empty() || on.places.has("gateway") ||
      !to.model().links_of(to.model().at(on)).empty() ||
      std::ranges::all_of(to.desired().rows_in(on, catalog::logical_switch_port()), is_configured_by_kiln))
    return;
  to.diags()
      .warning(
          "no-advertisements", on.places.at("subnet"),
          fmt::format(
              "switch `{}` has no router that advertises {}, so its guests do not get their IPv6 addresses",
              on.name, *subnet))
      .help =
      "set `router` on the switch; or give the guests the addresses of `kiln ports`, and set dhcp = false";
}

}  // namespace

bool has_dns_options(const std::string& release) {
  return version_numbers(release) >= version_numbers("24.03");
}

void warn_about_old_dns(const Desired& desired, const std::string& release, Diags& diags) {
  const RowSpec* named = nullptr;
  const RowSpec* slow = nullptr;
  for (const auto& [name, on] : desired.rows_of(catalog::logical_switch())) {
    if (on.texts("subnet").empty() || !on.flag("dns")) continue;
    if (named == nullptr) named = &on;
    if (slow == nullptr && on.texts("dns-servers").empty() && !on.text("router").empty()) slow = &on;
  }
  const std::string ovn = release.empty() ? "OVN before 24.03" : "OVN " + release;
  if (named != nullptr && !desired.security_groups.empty())
    diags
        .warning("old-dns-responder", named->places.at("subnet"),
                 ovn +
                     " lets UDP from source port 53 pass all security groups on a switch with DNS names "
                     "(CVE-2025-0650)")
        .help = "upgrade to OVN 24.03.5, 24.09.2 or later, or set dns = false on the switches";
  if (slow != nullptr)
    diags
        .warning("old-dns-responder", slow->places.at("subnet"),
                 fmt::format(
                     "{} answers no AAAA query for an IPv4 port, and no query with EDNS, so DNS lookups on "
                     "switch `{}` time out or fail",
                     ovn, slow->name))
        .help =
        "set `dns-servers` on each switch, which helps glibc's resolver, or upgrade to OVN 24.03 or later";
  else if (named != nullptr && !release.empty())
    diags
        .warning(
            "old-dns-responder", desired.packages.places.at("ovn"),
            ovn + " answers no DNS query with EDNS, so systemd-resolved cannot resolve the names of ports")
        .help = "upgrade to OVN 24.03 or later, or set dns = false on the switches";
}

void warn_about_unused_keys(Expansion& to) {
  warn_without_outside_resolver(to);
  for (const auto& [name, on] : to.desired().rows_of(catalog::logical_switch())) {
    for (const std::string& text : on.texts("dhcp-servers"))
      if (text.contains(':'))
        to.diags()
            .error("bad-address", on.places.at("dhcp-servers"),
                   "DHCP server " + text + " is not an IPv4 address")
            .help = "remove it; DHCPv6 is link-local, and needs no entry";
    const bool has_dhcp = on.flag("dhcp");
    if (has_dhcp && on.flag("dns")) warn_without_resolver(to, on);
    if (has_dhcp) warn_without_advertisements(to, on);
    for (const auto& [key, is_used, cause] :
         {std::tuple("dhcp-options", has_dhcp, "dhcp = false"),
          std::tuple("dhcpv6-options", has_dhcp, "dhcp = false"),
          std::tuple("dhcpv6-options", !has_dhcp || on.text("ipv6-mode") != "slaac",
                     R"(ipv6-mode = "slaac")"),
          std::tuple("dns-domain", on.flag("dns"), "dns = false"),
          std::tuple("dns-authoritative", on.flag("dns"), "dns = false")})
      if (!is_used && on.places.has(key))
        to.diags()
            .warning("ignored-setting", on.places.at(key),
                     fmt::format("`{}` of switch `{}` has no effect with {}", key, name, cause))
            .help = "remove one of the two settings";
  }
}

}  // namespace kiln::config
