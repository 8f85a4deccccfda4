#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/number.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "model/row.h"
#include "model/spec.h"

// Load balancers that are valid, but do nothing or do something else than intended.

namespace kiln::config {
namespace {

/// "[fd00::1]:80" for "fd00::1:80", if the last group of an IPv6 address looks like a port. Otherwise empty.
std::string with_port_brackets(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string::npos || text[colon + 1] == '0') return "";
  const auto address = IpAddress::parse(text.substr(0, colon));
  const int port = number_in<int>(text.substr(colon + 1)).value_or(0);
  const bool usual = port >= 100 || port == 22 || port == 25 || port == 53 || port == 80;
  return address && address->v6 && usual ? address->bracketed() + text.substr(colon) : "";
}

void check_port_brackets(const RowSpec& balancer, const std::string& vip, const std::string& backends,
                         Diags& diags) {
  const std::string intended = with_port_brackets(vip);
  if (intended.empty()) return;
  std::vector<std::string> targets = split(backends, ',');
  for (std::string& target : targets) target = with_port_brackets(target);
  if (std::ranges::count(targets, std::string()) > 0) return;
  diags
      .warning("ambiguous-vip", balancer.places.at("vips." + vip),
               fmt::format("OVN reads `{}` and its backends as IPv6 addresses without ports", vip))
      .help = fmt::format("for ports, write \"{}\" = \"{}\"", intended, join(targets, ","));
}

/// `ip_src` and `ip_dst` are IPv4 fields, so they add nothing to the hash of an IPv6 packet.
void check_ipv6_selection(const RowSpec& balancer, Diags& diags) {
  const std::vector<std::string>& fields = balancer.texts("selection-fields");
  for (const std::string side : {"src", "dst"}) {
    if (std::ranges::count(fields, "ip_" + side) == 0 || std::ranges::count(fields, "ipv6_" + side) > 0)
      continue;
    diags
        .warning("ignored-setting", balancer.places.at("selection-fields"),
                 fmt::format("`ip_{}` has no effect on the IPv6 addresses of load balancer `{}`", side,
                             balancer.name))
        .help = fmt::format("add \"ipv6_{}\", which needs OVN 25.03 or later", side);
  }
}

}  // namespace

void check_load_balancers(const Desired& desired, Diags& diags) {
  std::set<std::string> attached;
  for (const RowKind* kind : {&catalog::logical_switch(), &catalog::logical_router()})
    for (const auto& [name, row] : desired.rows_of(*kind))
      for (const std::string& balancer : load_balancers_on(desired, row)) attached.insert(balancer);
  for (const auto& [name, balancer] : desired.rows_of(catalog::load_balancer())) {
    if (!attached.contains(name))
      diags
          .warning(
              "ignored-setting", balancer.places.self,
              fmt::format("load balancer `{}` is not attached to any switch or router in the configuration",
                          name))
          .help =
          fmt::format("add load-balancers = [\"{}\"] to the switches of its clients, or to a router", name);
    bool has_ipv6 = false;
    for (const auto& [vip, backends] : std::get<TextMap>(balancer.at("vips"))) {
      check_port_brackets(balancer, vip, backends, diags);
      has_ipv6 = has_ipv6 || Endpoint::parse(vip)->address.v6;
    }
    if (has_ipv6) check_ipv6_selection(balancer, diags);
  }
}

}  // namespace kiln::config
