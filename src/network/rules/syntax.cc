#include <algorithm>

#include "match/lexer.h"
#include "network/rules.h"

// Columns that the database accepts with any text. A configuration's values are checked when they are read.

namespace kiln::network {
namespace {

bool is_mac(std::string_view text) {
  return parse_mac(text).has_value();
}

/// OVN also accepts a mask in place of a prefix length.
bool is_network(std::string_view text) {
  const std::size_t slash = text.find('/');
  return Prefix::parse(text) || (slash != std::string_view::npos && Ip::parse(text.substr(0, slash)) &&
                                 Ip::parse(text.substr(slash + 1)));
}

bool is_next_hop(std::string_view text) {
  return text == "discard" || is_network(text);
}

/// An entry of `addresses` or `port_security`.
bool is_port_address(std::string_view text) {
  std::string words(text);
  std::ranges::replace(words, ',', ' ');
  bool is_first = true;
  bool is_valid = true;
  for_each_word(words, [&](std::string_view word) {
    const bool is_keyword = word == "dynamic" || word == "unknown" || word == "router" || word == "VRRPv3";
    is_valid =
        is_valid && (is_keyword || is_mac(word.substr(0, word.find('/'))) || (!is_first && is_network(word)));
    is_first = false;
  });
  return is_valid;
}

bool is_set_entry(std::string_view text) {
  match::Lexer lexer(text);
  return lexer.next().kind == match::Token::Kind::constant && lexer.next().kind == match::Token::Kind::end;
}

void check_column(Report& report, const RowKind& kind, const char* key, bool (*is_valid)(std::string_view),
                  const char* expected) {
  for (const Row& row : report.model.all(kind))
    row.for_each(key, [&](const std::string& text) {
      if (!text.empty() && !is_valid(text))
        report
            .error("bad-address", row, key,
                   fmt::format("`{}` of {} has `{}`, which is not {}", key, row.subject(), text, expected))
            .about(text);
    });
}

void check_single_holder(Report& report, const RowKind& kind) {
  for (const Row& port : report.model.all(kind))
    if (const Row* first = report.model.find(kind, port.uuid); first != &port)
      report
          .error("duplicate-port-name", port, "name",
                 fmt::format("{} is on both {} and {}, and ovn-northd ignores it on one of them",
                             port.subject(), first->parent->subject(), port.parent->subject()))
          .other = first;
}

}  // namespace

void check_syntax(Report& report) {
  constexpr const char* kPortAddress = "a MAC address followed by IP addresses";
  check_column(report, catalog::logical_switch_port(), "addresses", is_port_address, kPortAddress);
  check_column(report, catalog::logical_switch_port(), "port-security", is_port_address, kPortAddress);
  check_column(report, catalog::logical_router_port(), "mac", is_mac, "a MAC address");
  check_column(report, catalog::logical_router_port(), "networks", is_network,
               "an address with a prefix length");
  check_column(report, catalog::static_route(), "ip-prefix", is_network, "a network");
  check_column(report, catalog::static_route(), "nexthop", is_next_hop, "an IP address");
  check_column(report, catalog::router_policy(), "nexthops", is_network, "an IP address");
  check_column(report, catalog::nat(), "external-ip", is_network, "an IP address");
  check_column(report, catalog::nat(), "external-mac", is_mac, "a MAC address");
  check_column(report, catalog::address_set(), "addresses", is_set_entry, "an address or a network");
  check_single_holder(report, catalog::logical_switch_port());
  check_single_holder(report, catalog::logical_router_port());
}

}  // namespace kiln::network
