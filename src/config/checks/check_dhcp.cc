#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "catalog/dhcp_option_types.h"
#include "config/checks/logical_network.h"
#include "config/checks/suggestions.h"
#include "config/checks/topology.h"
#include "match/expression.h"
#include "match/lexer.h"
#include "model/row.h"
#include "model/spec.h"

// DHCP option sets and the ports that use them. One option that OVN cannot parse stops all replies for the
// set.

namespace kiln::config {
namespace {

/// The constants of a value in OVN's syntax, or nothing if the syntax is wrong.
std::optional<std::vector<match::Constant>> dhcp_constants(std::string_view text) {
  match::Lexer lexer(text);
  match::Token token = lexer.next();
  const bool braces = token.is("{");
  if (braces) token = lexer.next();
  std::vector<match::Constant> constants;
  do {
    if (token.kind != match::Token::Kind::constant) return std::nullopt;
    constants.push_back(token.constant);
    token = lexer.next();
    if (braces && token.is(",")) token = lexer.next();
  } while (braces && !token.is("}"));
  if (braces) token = lexer.next();
  if (token.kind != match::Token::Kind::end) return std::nullopt;
  return constants;
}

/// Describes the expected value if `text` is not valid for this type. Otherwise returns an empty string.
std::string expected_dhcp_value(catalog::DhcpType type, bool v6, const std::string& text) {
  using Kind = match::Constant::Kind;
  const std::vector<match::Constant> values = dhcp_constants(text).value_or(std::vector<match::Constant>());
  const auto count = [&](Kind kind) {
    return static_cast<std::size_t>(std::ranges::count(values, kind, &match::Constant::kind));
  };
  if (count(Kind::variable) > 0) return "";
  const auto all = [&](Kind kind) { return !values.empty() && count(kind) == values.size(); };
  const auto one = [&](Kind kind) { return values.size() == 1 && all(kind); };
  const auto unless = [](bool valid, const std::string& expected) { return valid ? "" : expected; };
  const auto number = [&](int bits) {
    return unless(one(Kind::integer) && values.front().width() <= bits,
                  fmt::format("an integer from 0 to {}", (1ULL << bits) - 1));
  };
  switch (type) {
    using enum catalog::DhcpType;
    case address:
      return unless(one(Kind::ipv4), "an IPv4 address");
    case addresses:
      return unless(all(v6 ? Kind::ipv6 : Kind::ipv4),
                    v6 ? "one or more IPv6 addresses" : "one or more IPv4 addresses");
    case routes:
      return unless(all(Kind::ipv4) && values.size() % 2 == 0, "pairs of an IPv4 network and its next hop");
    case mac:
      return unless(normal_mac(trim(text)).has_value(), "a MAC address");
    case string:
    case domains:
      return unless(one(Kind::string), "one string, without inner quotes or braces");
    case host:
      return unless(one(Kind::ipv4) || one(Kind::string), "an IPv4 address or a host name");
    case word:
      return unless(with_hyphens(text) == "true" || with_hyphens(text) == "false", "`true` or `false`");
    case flag:
      return number(1);
    case uint8:
      return number(8);
    case uint16:
      return number(16);
    case uint32:
      return number(32);
  }
  return "";
}

void check_dhcp_value(const RowSpec& row, const catalog::DhcpOption& option, bool v6, const std::string& text,
                      Diags& diags) {
  const std::string expected = expected_dhcp_value(option.type, v6, text);
  if (expected.empty()) return;
  diags
      .error("bad-value", row.places.at(fmt::format("options.{}", option.name)),
             fmt::format("DHCP option `{}` of `{}` is `{}`; expected {}", option.name, row.key(), text,
                         expected))
      .help = "correct or remove the option; OVN would send a wrong reply or none";
}

void check_dhcp_options(const RowSpec& set, bool v6, Diags& diags) {
  for (const auto& [name, text] : std::get<TextMap>(set.at("options"))) {
    if (const catalog::DhcpOption* option = catalog::find_dhcp_option(name, v6)) {
      check_dhcp_value(set, *option, v6, text, diags);
      continue;
    }
    std::vector<std::string> names;
    for (const catalog::DhcpOption& option : catalog::dhcp_option_types(v6)) names.emplace_back(option.name);
    const std::string near = Suggestions::nearest(name, names);
    diags
        .warning("unknown-option", set.places.at("options." + name),
                 fmt::format("unknown DHCPv{} option `{}` in `{}`; unless your OVN knows it, OVN sends no "
                             "replies for this set",
                             v6 ? 6 : 4, name, set.name))
        .help = near.empty() ? "use an option that ovn-nb(5) lists under DHCP_Options"
                             : fmt::format("did you mean `{}`?", near);
  }
}

/// An incomplete set does no harm until a port uses it.
void check_required_dhcp_options(const RowSpec& set, bool v6, bool used, Diags& diags) {
  const TextMap required = v6 ? TextMap{{"server_id", "\"02:00:00:00:00:01\""}}
                              : TextMap{{"server_id", "\"<an address in " + set.text("cidr") + ">\""},
                                        {"server_mac", "\"02:00:00:00:00:01\""},
                                        {"lease_time", "3600"}};
  std::vector<std::string> missing;
  std::vector<std::string> examples;
  for (const auto& [name, example] : required) {
    if (!map_entry(set, "options", name).empty()) continue;
    missing.push_back('`' + name + '`');
    examples.push_back(name + " = " + example);
  }
  if (missing.empty()) return;
  const std::string message = fmt::format("DHCP option set `{}` has no {}, so OVN sends no replies", set.name,
                                          join(missing, " and no "));
  const Span& place = set.places.at("options");
  (used ? diags.error("incomplete-dhcp", place, message) : diags.warning("ignored-setting", place, message))
      .help = "add to `options`: " + join(examples, ", ");
}

const char* dhcp_key(bool v6) {
  return v6 ? "dhcpv6-options" : "dhcpv4-options";
}

/// The ports that get their option set from the same line, through a range or [defaults.port].
struct DhcpClients {
  const RowSpec* first_outside = nullptr;
  bool some_inside = false;
};

void report_outside_cidr(const RowSpec& port, const RowSpec& set, bool v6, bool serves_others, Diags& diags) {
  const std::string message = fmt::format(
      "port `{}` has no IPv{} address in {}, the `cidr` of DHCP option set `{}`, so it gets no DHCP reply",
      port.key(), v6 ? 6 : 4, set.text("cidr"), set.name);
  const Span& place = port.places.at(dhcp_key(v6));
  // A default that suits other ports may have reached a port with a static address.
  Diag& diag = serves_others ? diags.warning("ignored-setting", place, message)
                             : diags.error("outside-dhcp-network", place, message);
  diag.notes.push_back({.text = "the network is set here", .span = set.places.at("cidr")});
  diag.help = "give the port an address in that network, or use an option set for the port's network";
}

/// Adds the names of the option sets that ports use for this IP version to `used`.
void check_dhcp_clients(const Desired& desired, const std::map<std::string, IpInterface>& networks, bool v6,
                        std::set<std::string>& used, Diags& diags) {
  if (networks.empty()) return;
  std::map<Span, DhcpClients> clients;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    const std::string& name = port.text(dhcp_key(v6));
    if (name.empty()) continue;
    used.insert(name);
    if (const std::string& hostname = map_entry(port, "options", "hostname"); !v6 && !hostname.empty())
      check_dhcp_value(port, *catalog::find_dhcp_option("hostname", false), false, hostname, diags);
    const std::vector<IpAddress> addresses = addresses_of(port);
    const auto is_dynamic = [](const std::string& entry) { return entry.ends_with("dynamic"); };
    if (addresses.empty() || std::ranges::any_of(port.texts("addresses"), is_dynamic)) continue;
    DhcpClients& sharing = clients[port.places.at(dhcp_key(v6))];
    const IpInterface& network = networks.at(name);
    if (std::ranges::any_of(addresses, [&](const IpAddress& address) {
          return address.v6 == v6 && network.contains(address);
        }))
      sharing.some_inside = true;
    else if (!sharing.first_outside)
      sharing.first_outside = &port;
  }
  for (const auto& [place, sharing] : clients)
    if (const RowSpec* port = sharing.first_outside)
      report_outside_cidr(*port, *desired.find(catalog::dhcp_options(), port->text(dhcp_key(v6))), v6,
                          sharing.some_inside, diags);
}

}  // namespace

void check_dhcp(const Desired& desired, Diags& diags) {
  const Rows& sets = desired.rows_of(catalog::dhcp_options());
  std::map<std::string, IpInterface> networks;
  for (const auto& [name, set] : sets) networks.emplace(name, *IpInterface::parse(set.text("cidr")));
  std::set<std::string> used;
  for (const bool v6 : {false, true}) check_dhcp_clients(desired, networks, v6, used, diags);
  for (const auto& [name, set] : sets) {
    const bool v6 = networks.at(name).address.v6;
    check_dhcp_options(set, v6, diags);
    check_required_dhcp_options(set, v6, used.contains(name), diags);
  }
}

}  // namespace kiln::config
