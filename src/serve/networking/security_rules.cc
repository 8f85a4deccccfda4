#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/number.h"
#include "base/text.h"
#include "network/recipes/security_acls.h"
#include "serve/networking/handlers.h"
#include "serve/networking/security_groups.h"

// A security group rule is an ACL. Its match is built from numbers, parsed addresses and the names of port
// groups.

namespace kiln::serve {
namespace {

constexpr int kIcmpProtocol = 1;
constexpr int kIcmpv6Protocol = 58;

/// Nothing for a name that is unknown, and for a rule without a protocol.
std::optional<int> protocol_number(const Json& rule) {
  static const std::map<std::string, int> kNames{
      {"ah", 51},        {"dccp", 33},      {"egp", 8},         {"esp", 50},       {"gre", 47},
      {"icmp", 1},       {"icmpv6", 58},    {"igmp", 2},        {"ipip", 4},       {"ipv6-encap", 41},
      {"ipv6-frag", 44}, {"ipv6-icmp", 58}, {"ipv6-nonxt", 59}, {"ipv6-opts", 60}, {"ipv6-route", 43},
      {"ospf", 89},      {"pgm", 113},      {"rsvp", 46},       {"sctp", 132},     {"tcp", 6},
      {"udp", 17},       {"udplite", 136},  {"vrrp", 112}};
  const auto named = kNames.find(text(rule, "protocol"));
  const int found =
      named != kNames.end() ? named->second : number_in<int>(text(rule, "protocol")).value_or(-1);
  if (found < 0 || found > 255) return std::nullopt;
  return found == kIcmpProtocol && text(rule, "ethertype") == "IPv6" ? kIcmpv6Protocol : found;
}

bool is_icmp(int protocol) {
  return protocol == kIcmpProtocol || protocol == kIcmpv6Protocol;
}

bool has_ports(int protocol) {
  return protocol == 6 || protocol == 17 || protocol == 132;
}

Outcome<> check_rule_ports(const Json& rule) {
  const int first = number(rule, "port_range_min", -1);
  const int last = number(rule, "port_range_max", -1);
  const int protocol = protocol_number(rule).value_or(-1);
  if (first < 0 && last < 0) return {};
  if (is_icmp(protocol)) {
    if (first > 255)
      return bad_input("port_range_min",
                       fmt::format("Invalid value for ICMP type (port-range-min) {}", first));
    if (last > 255)
      return bad_input("port_range_max",
                       fmt::format("Invalid value for ICMP code (port-range-max) {}", last));
    if (first < 0)
      return bad_input("port_range_min",
                       "an ICMP code is given, but the ICMP type (port-range-min) is missing");
    return {};
  }
  if (!has_ports(protocol)) return bad_input("protocol", "a port range needs tcp, udp or sctp");
  if (first == 0 || last == 0) return bad_input("port_range_min", "Invalid value for port 0");
  if (first < 0 || last < first)
    return bad_input("port_range_min", "port_range_min must be <= port_range_max");
  return {};
}

/// Equal for rules that allow the same traffic.
Json traffic_of(const Json& rule) {
  const bool is_anywhere = prefix_in(rule, "remote_ip_prefix").length == 0;
  return Json::array({rule.at("direction"), rule.at("ethertype"), protocol_number(rule).value_or(-1),
                      rule.at("port_range_min"), rule.at("port_range_max"), rule.at("remote_group_id"),
                      is_anywhere ? "" : cidr_text(prefix_in(rule, "remote_ip_prefix"))});
}

Outcome<> check_security_rule(Call& call, Revision& rule) {
  Json& doc = rule.doc;
  const bool v6 = doc["ethertype"] == "IPv6";
  if (!doc["protocol"].is_null()) doc["protocol"] = with_hyphens(text(doc, "protocol"));
  const std::optional<int> protocol = protocol_number(doc);
  if (!protocol && !doc["protocol"].is_null())
    return bad_input("protocol", "it is neither a known name nor a number from 0 to 255");
  static const std::set<int> kOnlyInIpv6{41, 43, 44, 59, 60};
  if (!v6 && protocol &&
      (protocol == kIcmpv6Protocol || (kOnlyInIpv6.contains(*protocol) && !call.settings.is_ovirt)))
    return bad_input("ethertype", "protocol " + text(doc, "protocol") + " needs IPv6");
  KILN_TRY(check_rule_ports(doc));
  if (!doc["remote_ip_prefix"].is_null() && !doc["remote_group_id"].is_null())
    return bad_request("Only remote_ip_prefix or remote_group_id may be provided.");
  if (!doc["remote_ip_prefix"].is_null() && prefix_in(doc, "remote_ip_prefix").address.v6 != v6)
    return bad_input("ethertype", fmt::format("Conflicting value ethertype {} for CIDR {}",
                                              text(doc, "ethertype"), text(doc, "remote_ip_prefix")));
  if (!doc["remote_group_id"].is_null())
    KILN_TRY(call.writable(Type::security_group, text(doc, "remote_group_id")));
  KILN_TRY_ASSIGN(const Object* const group,
                  call.writable(Type::security_group, text(doc, "security_group_id")));
  doc["project_id"] = group->doc.at("project_id");
  const auto [known, is_first] = call.rules_by_traffic.try_emplace(group->id());
  if (is_first)
    for (const Object* other : call.draft.find(Type::security_group_rule, "security_group_id", group->id()))
      known->second.emplace(traffic_of(other->doc), other->id());
  if (const auto [same, is_new] = known->second.emplace(traffic_of(doc), rule.id()); !is_new)
    return call.in_use("SecurityGroupRuleExists",
                       "Security group rule already exists. Rule id is " + same->second + '.');
  call.revise(Type::security_group, group->doc);
  return {};
}

Outcome<> release_security_rule(Call& call, const Json& rule) {
  call.touch(Type::security_group, text(rule, "security_group_id"));
  return {};
}

network::RuleServices services_of(const Json& rule) {
  const int first = number(rule, "port_range_min", -1);
  const int last = number(rule, "port_range_max", -1);
  const int protocol = protocol_number(rule).value_or(-1);
  SecurityRule written;
  if (has_ports(protocol))
    (protocol == 6    ? written.tcp
     : protocol == 17 ? written.udp
                      : written.sctp)
        .push_back(first < 0 ? PortRange{1, 65535} : PortRange{first, last});
  else if (protocol >= 0 && !is_icmp(protocol))
    written.protocol = protocol;
  network::RuleServices services(written);
  if (!is_icmp(protocol)) return services;
  const std::string icmp = protocol == kIcmpProtocol ? "icmp4" : "icmp6";
  std::string& term = services.terms.emplace_back(icmp);
  if (first >= 0) term += fmt::format(" && {}.type == {}", icmp, first);
  if (last >= 0) term += fmt::format(" && {}.code == {}", icmp, last);
  return services;
}

void add_security_rule_rows(Call& call, const Object* /*before*/, const Object* after, RowSet& rows) {
  if (after == nullptr) return;
  const Json& rule = after->doc;
  const Object* const group = call.draft.get(Type::security_group, text(rule, "security_group_id"));
  const Object* const remote = call.draft.get(Type::security_group, text(rule, "remote_group_id"));
  if (group == nullptr || (remote == nullptr && !rule.at("remote_group_id").is_null()))
    return rows.keep_rows("a security group that it names is missing");
  const bool v6 = rule.at("ethertype") == "IPv6";
  const bool is_ingress = rule.at("direction") == "ingress";
  network::PeerAddresses peers;
  if (remote != nullptr)
    peers.add_group(v6, port_group_name(call, *remote));
  else
    peers.add(v6, cidr_text(Prefix::parse(text(rule, "remote_ip_prefix")).value_or(Prefix{{v6, 0}, 0})));
  constexpr int kOvirtPriority = 1001;
  const bool is_ovirts = is_like_ovirts(call, *group) && call.settings.defaults > kFirstDefaults;
  rows.add_main(
      *after,
      in_stage_of(is_ovirts, network::security_acl(port_group_name(call, *group), is_ingress,
                                                   is_ovirts ? kOvirtPriority : network::kRulePriority,
                                                   network::rule_match(is_ingress, peers, services_of(rule)),
                                                   "allow-related")),
      {}, group->row);
}

}  // namespace

Handlers security_rule_handlers() {
  return {.check = check_security_rule, .release = release_security_rule, .add_rows = add_security_rule_rows};
}

}  // namespace kiln::serve
