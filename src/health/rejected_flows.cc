#include "health/rejected_flows.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/assert.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "health/rejected_rows.h"
#include "match/expression.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/ids.h"
#include "rows/columns.h"

namespace kiln::health {
namespace {

/// The text between the first `before` and the next `after`, or "".
std::string_view text_between(std::string_view text, std::string_view before, std::string_view after) {
  const std::size_t start = text.find(before);
  if (start == std::string_view::npos) return {};
  text.remove_prefix(start + before.size());
  return text.substr(0, text.find(after));
}

/// ovn-northd puts tests of its own registers before the match of a row, and may put that match in
/// parentheses. Returns the texts that the row's match may be.
std::vector<std::string_view> matches_within(std::string_view flow) {
  constexpr std::string_view kAnd = " && ";
  std::vector<std::string_view> matches;
  for (;;) {
    matches.push_back(flow);
    if (flow.starts_with('(') && flow.ends_with(')')) matches.push_back(flow.substr(1, flow.size() - 2));
    const std::size_t next = flow.find(kAnd);
    if (next == std::string_view::npos || !(flow.starts_with("reg") || flow.starts_with("(reg")))
      return matches;
    flow.remove_prefix(next + kAnd.size());
  }
}

std::set<std::string> switches_of_group(const RowSpec& group) {
  std::set<std::string> switches;
  for (const std::string& port : group.texts("ports")) switches.insert(port.substr(0, port.find('/')));
  return switches;
}

/// True if the configuration gives `$name` or `@name` a value wherever this row applies.
bool defines_set(const Desired& desired, const RowSpec& row, std::string_view token) {
  const std::string name(token.substr(1));
  if (token.starts_with('$')) {
    const std::optional<match::GroupSet> set = match::group_set_named(name);
    return desired.find(catalog::address_set(), name) != nullptr ||
           (set && desired.find(catalog::port_group(), set->group) != nullptr);
  }
  const RowSpec* group = desired.find(catalog::port_group(), name);
  if (group == nullptr || row.kind == &catalog::router_policy()) return false;
  if (row.kind != &catalog::acl()) return switches_of_group(*group).contains(row.parent);
  const RowSpec* own = desired.find(catalog::port_group(), row.parent);
  return own != nullptr && std::ranges::includes(switches_of_group(*group), switches_of_group(*own));
}

std::string fix_of_unknown_set(const Desired& desired, std::string_view token) {
  const std::string name(token.substr(1));
  if (token.starts_with('$')) return "correct the name, or add [address-sets." + name + ']';
  if (desired.find(catalog::port_group(), name) == nullptr)
    return "correct the name, or add [port-groups." + name + ']';
  return "`@" + name +
         "` is defined only on switches where the group has a port; match its addresses with `$" + name +
         "_ip4` or `$" + name + "_ip6` instead";
}

/// True if the arguments of put_dhcp_opts() are these options, plus those that ovn-northd adds by itself.
bool are_dhcp_arguments(std::string arguments, TextMap options) {
  for (const char* key : {"server_mac", "netmask"}) options.erase(key);
  arguments = ", " + arguments + ", ";
  for (const auto& [key, value] : options) {
    std::string argument = ", " + key;
    argument.append(" = ").append(value);
    const std::size_t at = arguments.find(argument + ", ");
    if (at == std::string::npos) return false;
    arguments.erase(at, argument.size());
  }
  return std::ranges::count(arguments, '=') == 2;  // offerip and netmask
}

void add_rejected_dhcp(const Desired& desired, std::string_view arguments, std::string_view error,
                       std::vector<RejectedRow>& found) {
  const auto offer = IpAddress::parse(text_between(arguments, "offerip = ", ","));
  const std::string reason =
      "ovn-controller cannot parse the DHCP options, so DHCP requests get no reply: " + std::string(error);
  for (const auto& [name, set] : desired.rows_of(catalog::dhcp_options())) {
    const auto network = IpInterface::parse(set.text("cidr"));
    if (!offer || !network || !network->contains(*offer)) continue;
    TextMap options = written_value(set, "options").as_string_map();
    const RejectedRow of_set{resources::row_id(set), set.places.at("options"), reason,
                             "correct or remove that option", true};
    if (are_dhcp_arguments(std::string(arguments), options)) {
      found.push_back(of_set);
      continue;
    }
    if (!arguments.contains("hostname = ")) continue;
    // A port's own host name overrides that of the option set.
    for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
      if (port.text("dhcpv4-options") != name) continue;
      const auto hostname = written_value(port, "options").at("hostname");
      if (!hostname || !arguments.contains("hostname = " + *hostname)) continue;
      options["hostname"] = *hostname;
      if (!are_dhcp_arguments(std::string(arguments), options)) continue;
      const bool quoted = hostname->size() > 1 && hostname->starts_with('"') && hostname->ends_with('"');
      found.push_back(quoted ? of_set
                             : RejectedRow{resources::row_id(port), port.places.at("options"), reason,
                                           "put `hostname` in double quotes inside the string", true});
    }
  }
}

void add_rejected_advertisement(const Desired& desired, std::string_view actions, std::string_view error,
                                std::vector<RejectedRow>& found) {
  const std::string_view mac = text_between(actions, "slla = ", ",");
  for (const auto& [key, port] : desired.rows_of(catalog::logical_router_port())) {
    if (port.text("mac") != mac) continue;
    const ovsdb::Value configured = written_value(port, "ipv6-ra-configs");
    const auto is_current = [&](const std::string& option, const char* quote, const char* end) {
      return text_between(actions, ", " + option + " = " + quote, end) == configured.at(option).value_or("");
    };
    const bool same_preference =
        is_current("router_preference", "\"", "\"") ||
        (configured.at("router_preference") == "MEDIUM" && !actions.contains("router_preference"));
    if (text_between(actions, "addr_mode = \"", "\"") == configured.at("address_mode").value_or("") &&
        same_preference && is_current("rdnss", "", ", ") && is_current("dnssl", "\"", "\"") &&
        is_current("route_info", "\"", "\""))
      found.push_back({resources::row_id(port), port.places.at("ipv6-ra-configs"),
                       "ovn-controller cannot parse the options, so router solicitations get no reply: " +
                           std::string(error),
                       "correct or remove that option", true});
  }
}

void add_rejected_translation(const Desired& desired, std::string_view actions, std::string_view error,
                              std::vector<RejectedRow>& found) {
  for (const auto& [key, rule] : desired.rows_of(catalog::nat())) {
    const std::string& address = rule.text("external-ip");
    if (!IpAddress::parse(address) && actions.contains('(' + address + ')'))
      found.push_back({resources::row_id(rule), rule.places.at("external-ip"),
                       "ovn-controller cannot parse the NAT rule, so it has no effect: " + std::string(error),
                       "set `external-ip` to a single address", true});
  }
}

}  // namespace

ovsdb::Value written_value(const RowSpec& row, std::string_view key) {
  const auto named = std::ranges::find(row.kind->keys, key, [](const RowKey& one) { return one.field.name; });
  KILN_ASSERT(named != row.kind->keys.end());
  return rows::column_value(*named, row);
}

void add_rejected_match(const Desired& desired, std::string_view match, std::string_view error,
                        std::vector<RejectedRow>& found) {
  const std::vector<std::string_view> candidates = matches_within(match);
  const std::string_view token = text_between(error, "at `", "'");
  const bool names_set = token.size() > 1 && (error.contains("expecting address set name") ||
                                              error.contains("expecting port group name"));
  for (const RowKind* kind : catalog::kinds_with_match())
    for (const auto& [key, row] : desired.rows_of(*kind)) {
      if (std::ranges::find(candidates, row.text("match")) == candidates.end()) continue;
      if (names_set && defines_set(desired, row, token)) continue;
      found.push_back({resources::row_id(row), row.places.at("match"),
                       std::string("ovn-controller cannot parse the match, so the ") + kind->one +
                           " has no effect: " + std::string(trim(error)),
                       names_set ? fix_of_unknown_set(desired, token)
                                 : "correct the match; ovn-sb(5) describes its syntax under Logical_Flow",
                       !names_set});
    }
  for (const auto& [key, port] : desired.rows_of(catalog::logical_router_port())) {
    const auto bypass = written_value(port, "options").at("gateway_mtu_bypass");
    if (!bypass || !match.ends_with(" && (" + *bypass + ')')) continue;
    if (names_set && defines_set(desired, port, token)) continue;
    found.push_back({resources::row_id(port), port.places.at("options"),
                     "ovn-controller cannot parse `gateway_mtu_bypass`: " + std::string(trim(error)),
                     "correct the match; ovn-sb(5) describes its syntax under Logical_Flow", !names_set});
  }
}

void add_rejected_actions(const Desired& desired, std::string_view actions, std::string_view error,
                          std::vector<RejectedRow>& found) {
  if (actions.contains("put_dhcp_opts("))
    add_rejected_dhcp(desired, text_between(actions, "put_dhcp_opts(", "); next;"), error, found);
  else if (actions.contains("put_nd_ra_opts("))
    add_rejected_advertisement(desired, actions, error, found);
  else
    add_rejected_translation(desired, actions, error, found);
}

}  // namespace kiln::health
