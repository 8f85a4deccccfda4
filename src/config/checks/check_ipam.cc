#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "base/address.h"
#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "match/expression.h"
#include "match/lexer.h"
#include "model/row.h"
#include "model/spec.h"

// The settings with which ovn-northd assigns dynamic addresses.

namespace kiln::config {
namespace {

void check_ipv6_prefix(const RowSpec& row, Diags& diags) {
  const std::string& text = map_entry(row, "other-config", "ipv6_prefix");
  const auto prefix = IpInterface::parse(text.contains('/') ? text : text + "/64");
  if (text.empty() || (prefix && prefix->address.v6 && prefix->prefix_length == 64)) return;
  diags
      .error("bad-address", row.places.at("other-config.ipv6_prefix"),
             fmt::format("`ipv6_prefix` of switch `{}` is `{}`; OVN assigns addresses only from an IPv6 "
                         "prefix of length 64",
                         row.name, text))
      .help = "for example: ipv6_prefix = \"2001:db8:1::/64\"";
}

/// ovn-northd stops at the first syntax error, and then assigns the remaining addresses.
void check_excluded_addresses(const RowSpec& row, Diags& diags) {
  const Span& place = row.places.at("other-config.exclude_ips");
  const auto subnet = IpInterface::parse(map_entry(row, "other-config", "subnet"));
  const auto is_address = [](const match::Token& token) {
    return token.kind == match::Token::Kind::constant && token.constant.kind == match::Constant::Kind::ipv4 &&
           !token.constant.mask;
  };
  match::Lexer lexer(map_entry(row, "other-config", "exclude_ips"));
  for (match::Token token = lexer.next(); token.kind != match::Token::Kind::end;) {
    const match::Token first = token;
    match::Token last = first;
    token = lexer.next();
    if (token.is("..")) {
      last = lexer.next();
      token = lexer.next();
    }
    if (!is_address(first) || !is_address(last) || last.constant.number() < first.constant.number()) {
      diags
          .error("bad-address", place,
                 fmt::format("`exclude_ips` of switch `{}` is not a list of IPv4 addresses and ascending "
                             "ranges; OVN would assign excluded addresses",
                             row.name))
          .help =
          "separate entries with spaces and write ranges with `..`, as in \"10.0.0.2 10.0.0.10..10.0.0.19\"";
      return;
    }
    if (subnet && !subnet->contains(first.constant.address()) && !subnet->contains(last.constant.address()))
      diags
          .warning("ignored-setting", place,
                   fmt::format("{} in `exclude_ips` of switch `{}` is outside its subnet {}", first.text,
                               row.name, subnet->text()))
          .help = "list only addresses of the subnet";
  }
}

void check_subnet(const RowSpec& row, Diags& diags) {
  const auto subnet = IpInterface::parse(map_entry(row, "other-config", "subnet"));
  if (!subnet || (!subnet->address.v6 && subnet->prefix_length < 32)) return;
  diags
      .error("bad-address", row.places.at("other-config.subnet"),
             fmt::format("OVN cannot assign addresses from `subnet` {} of switch `{}`", subnet->text(),
                         row.name))
      .help = subnet->address.v6 ? "set `ipv6_prefix` for IPv6" : "use a larger network";
}

bool assigns_addresses(const RowSpec& row) {
  return !map_entry(row, "other-config", "subnet").empty() ||
         !map_entry(row, "other-config", "ipv6_prefix").empty() ||
         map_entry(row, "other-config", "mac_only") == "true";
}

}  // namespace

void check_ipam(const Desired& desired, Diags& diags) {
  for (const auto& [name, row] : desired.rows_of(catalog::logical_switch())) {
    check_subnet(row, diags);
    check_ipv6_prefix(row, diags);
    check_excluded_addresses(row, diags);
  }
  std::set<std::string> checked;
  const auto is_dynamic = [](const std::string& entry) { return entry.contains("dynamic"); };
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    if (!std::ranges::any_of(port.texts("addresses"), is_dynamic) || !checked.insert(port.parent).second)
      continue;
    if (!assigns_addresses(*desired.find(catalog::logical_switch(), port.parent)))
      diags
          .warning(
              "ignored-setting", port.places.at("addresses"),
              fmt::format("port `{}` has a dynamic address, but its switch has no subnet to assign it from",
                          key))
          .help = fmt::format("set `subnet`, `ipv6_prefix` or `mac_only` in `other-config` of switch `{}`",
                              port.parent);
  }
}

}  // namespace kiln::config
