#include "base/address.h"
#include "base/option_flag.h"
#include "match/lexer.h"
#include "network/rules.h"

// The settings with which ovn-northd assigns dynamic addresses.

namespace kiln::network {
namespace {

void check_ipv6_prefix(const Row& row, Report& report) {
  const std::string& text = row.entry("other-config", "ipv6_prefix");
  const auto prefix = IpInterface::parse(text.contains('/') ? text : text + "/64");
  if (text.empty() || (prefix && prefix->address.v6 && prefix->prefix_length == 64)) return;
  report
      .doubt("bad-address", row, "other-config.ipv6_prefix",
             fmt::format("`ipv6_prefix` of switch `{}` is `{}`; OVN assigns addresses only from an IPv6 "
                         "prefix of length 64",
                         row.label(), text))
      .fix = "for example: ipv6_prefix = \"2001:db8:1::/64\"";
}

/// ovn-northd stops at the first syntax error, and then assigns the remaining addresses.
void check_excluded_addresses(const Row& row, Report& report) {
  const char* const key = "other-config.exclude_ips";
  const auto subnet = IpInterface::parse(row.entry("other-config", "subnet"));
  const auto is_address = [](const match::Token& token) {
    return token.kind == match::Token::Kind::constant && token.constant.kind == match::Constant::Kind::ipv4 &&
           !token.constant.mask;
  };
  match::Lexer lexer(row.entry("other-config", "exclude_ips"));
  for (match::Token token = lexer.next(); token.kind != match::Token::Kind::end;) {
    const match::Token first = token;
    match::Token last = first;
    token = lexer.next();
    if (token.is("..")) {
      last = lexer.next();
      token = lexer.next();
    }
    if (!is_address(first) || !is_address(last) || last.constant.number() < first.constant.number()) {
      report
          .doubt("bad-address", row, key,
                 fmt::format("`exclude_ips` of switch `{}` is not a list of IPv4 addresses and ascending "
                             "ranges; OVN would assign excluded addresses",
                             row.label()))
          .fix =
          "separate entries with spaces and write ranges with `..`, as in \"10.0.0.2 10.0.0.10..10.0.0.19\"";
      return;
    }
    if (subnet && !subnet->contains(first.constant.address()) && !subnet->contains(last.constant.address()))
      report
          .warning("ignored-setting", row, key,
                   fmt::format("{} in `exclude_ips` of switch `{}` is outside its subnet {}", first.text,
                               row.label(), subnet->text()))
          .fix = "list only addresses of the subnet";
  }
}

void check_subnet(const Row& row, Report& report) {
  const auto subnet = IpInterface::parse(row.entry("other-config", "subnet"));
  if (!subnet || (!subnet->address.v6 && subnet->prefix_length < 32)) return;
  report
      .doubt("bad-address", row, "other-config.subnet",
             fmt::format("OVN cannot assign addresses from `subnet` {} of switch `{}`", subnet->text(),
                         row.label()))
      .fix = subnet->address.v6 ? "set `ipv6_prefix` for IPv6" : "use a larger network";
}

bool assigns_addresses(const Row& row) {
  return !row.entry("other-config", "subnet").empty() || !row.entry("other-config", "ipv6_prefix").empty() ||
         turns_on(row.entry("other-config", "mac_only"));
}

}  // namespace

void check_ipam(Report& report) {
  for (const Row& row : report.model.all(catalog::logical_switch())) {
    check_subnet(row, report);
    check_ipv6_prefix(row, report);
    check_excluded_addresses(row, report);
  }
  std::set<const Row*> checked;
  for (const Row* port : report.model.special_ports())
    if (is_dynamic(*port) && checked.insert(port->parent).second && !assigns_addresses(*port->parent))
      report
          .warning("ignored-setting", *port, "addresses",
                   port->subject() + " has a dynamic address, but its switch has no subnet to assign it from")
          .fix = fmt::format("set `subnet`, `ipv6_prefix` or `mac_only` in `other-config` of switch `{}`",
                             port->parent->label());
}

}  // namespace kiln::network
