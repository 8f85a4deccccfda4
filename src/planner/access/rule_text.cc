#include "planner/access/rule_text.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/ip.h"
#include "base/number.h"
#include "base/text.h"
#include "base/toml_string.h"
#include "catalog/catalog.h"
#include "config/sugar/wiring.h"
#include "match/expression.h"
#include "match/parse.h"
#include "model/traffic.h"
#include "planner/access/parts.h"

namespace kiln::planner {
namespace {

/// A single value stands for a list of one.
std::string one_or_list(const std::vector<std::string>& values) {
  return values.size() == 1 ? values.front() : '[' + join(values, ", ") + ']';
}

/// A match with quotes is easier to read as a literal string.
std::string readable_string(const std::string& text) {
  const bool is_literal = text.contains('"') &&
                          std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~' && c != '\''; });
  return is_literal ? '\'' + text + '\'' : toml_string(text);
}

std::string strings_text(std::vector<std::string> texts, Quotes quotes = Quotes::readable) {
  for (std::string& text : texts) text = quotes == Quotes::basic ? toml_string(text) : readable_string(text);
  return one_or_list(texts);
}

/// Returns "" for a key that is not set.
std::string written_value(const network::Row& row, const RowKey& key) {
  const std::string_view name = key.field.name;
  if (std::holds_alternative<std::string>(key.otherwise))
    return row.text(name).empty() ? "" : readable_string(row.text(name));
  if (const bool* usual = std::get_if<bool>(&key.otherwise))
    return row.flag(name) == *usual ? "" : *usual ? "false" : "true";
  if (std::holds_alternative<std::vector<std::string>>(key.otherwise))
    return row.texts(name).empty() ? "" : strings_text(row.texts(name));
  if (key.is_map()) {
    WrittenValues entries;
    for (const auto& [entry, value] : row.map(name))
      if (affects_access(key.column + (':' + entry))) entries[entry] = readable_string(value);
    return entries.empty() ? "" : inline_table(entries);
  }
  const std::int64_t number = row.number(name).value_or(0);
  return number == 0 && !key.field.required ? "" : std::to_string(number);
}

/// Adds a test of the destination port, or a whole protocol. Returns false for any other leaf.
bool read_ports(const match::Leaf& leaf, const std::string& protocol, std::vector<PortRange>& ranges) {
  if (leaf.field == protocol) {
    ranges.push_back({.first = 1, .last = 65535});
    return true;
  }
  if (leaf.field != protocol + ".dst") return false;
  for (const match::Constant& constant : leaf.constants) {
    const auto port = static_cast<int>(constant.number());
    if (leaf.op == match::Operator::less_equal && !ranges.empty())
      ranges.back().last = port;
    else if (leaf.op == match::Operator::equal || leaf.op == match::Operator::greater_equal)
      ranges.push_back({.first = port, .last = port});
    else
      return false;
  }
  return true;
}

/// Names the types whose numbers are all there.
std::vector<IcmpType> icmp_types_of(std::set<int> v4, std::set<int> v6) {
  std::vector<IcmpType> types;
  for (const IcmpType& type : IcmpType::named()) {
    if ((type.v4 && !v4.contains(*type.v4)) || (type.v6 && !v6.contains(*type.v6))) continue;
    types.push_back(type);
    v4.erase(type.v4.value_or(-1));
    v6.erase(type.v6.value_or(-1));
  }
  for (const int number : v4) types.push_back({std::to_string(number), number, {}});
  for (const int number : v6) types.push_back({std::to_string(number), {}, number});
  return types;
}

/// The rule with the constants of the match as its peers.
std::optional<SecurityRule> rule_of_match(const std::string& text) {
  const match::Parsed parsed = match::parse(text);
  if (!parsed.expression) return std::nullopt;
  SecurityRule rule;
  std::set<int> icmp4;
  std::set<int> icmp6;
  std::size_t port_tests = 0;  // The second one starts the term for a backend's connections to itself.
  for (const match::Leaf& leaf : match::leaves(*parsed.expression)) {
    if (leaf.negated || leaf.op == match::Operator::not_equal) return std::nullopt;
    if (leaf.field == "inport" || leaf.field == "outport") {
      ++port_tests;
    } else if (leaf.field == "ip4" || leaf.field == "ip6") {
      rule.peers.emplace_back(leaf.field == "ip4" ? "0.0.0.0/0" : "::/0");
    } else if (leaf.field.starts_with("ip4.") || leaf.field.starts_with("ip6.")) {
      for (const match::Constant& constant : leaf.constants)
        if (port_tests < 2) rule.peers.emplace_back(constant.range.in(text));
    } else if (leaf.field == "icmp") {
      rule.icmp = true;
    } else if (leaf.field == "icmp4.type" || leaf.field == "icmp6.type") {
      rule.icmp = true;
      for (const match::Constant& constant : leaf.constants)
        (leaf.field == "icmp4.type" ? icmp4 : icmp6).insert(static_cast<int>(constant.number()));
    } else if (leaf.field == "ip.proto" && leaf.constants.size() == 1) {
      rule.protocol = static_cast<int>(leaf.constants.front().number());
    } else if (leaf.field != "ip" && !read_ports(leaf, "tcp", rule.tcp) &&
               !read_ports(leaf, "udp", rule.udp) && !read_ports(leaf, "sctp", rule.sctp)) {
      return std::nullopt;
    }
  }
  for (std::vector<PortRange>* ranges : {&rule.tcp, &rule.udp, &rule.sctp}) std::ranges::sort(*ranges);
  rule.icmp_types = icmp_types_of(std::move(icmp4), std::move(icmp6));
  return rule;
}

/// True if the name of a rule's ACL ends in a hash in place of the rest of its words.
bool is_hashed_name(std::string_view name) {
  constexpr std::size_t kDigits = 8;
  return name.size() > kDigits && name[name.size() - kDigits - 1] == '.' &&
         name.find_first_not_of("0123456789abcdef", name.size() - kDigits) == std::string_view::npos;
}

}  // namespace

std::string rule_text(std::string_view side, const SecurityRule& rule, Quotes quotes) {
  std::vector<std::string> entries;
  if (!rule.peers.empty())
    entries.push_back((side == "ingress" ? "from = " : "to = ") + strings_text(rule.peers, quotes));
  if (!rule.except.empty()) entries.push_back("except = " + strings_text(rule.except, quotes));
  for (const auto& [key, ranges] :
       {std::pair("tcp = ", &rule.tcp), std::pair("udp = ", &rule.udp), std::pair("sctp = ", &rule.sctp)}) {
    std::vector<std::string> ports;
    for (const PortRange& range : *ranges)
      ports.push_back(range.size() == 1 ? range.text() : toml_string(range.text()));
    if (!ports.empty()) entries.push_back(key + one_or_list(ports));
  }
  std::vector<std::string> types;
  for (const IcmpType& type : rule.icmp_types)
    types.push_back(number_in<int>(type.text) ? type.text : toml_string(type.text));
  if (rule.icmp) entries.push_back("icmp = " + (types.empty() ? "true" : one_or_list(types)));
  if (rule.protocol) entries.push_back("protocol = " + std::to_string(*rule.protocol));
  if (rule.log) entries.emplace_back("log = true");
  return entries.empty() ? "{}" : "{ " + join(entries, ", ") + " }";
}

WrittenValues written_values(const network::Row& row) {
  WrittenValues values;
  for (const RowKey& key : row.kind->keys)
    if (affects_access(key.column) && key.derived == nullptr)
      if (std::string value = written_value(row, key); !value.empty())
        values[std::string(key.field.name)] = std::move(value);
  return values;
}

WrittenValues written_values(const UplinkSpec& uplink) {
  WrittenValues values;
  if (uplink.uses_bgp())
    values["bgp"] = strings_text(uplink.bgp);
  else
    values["physnet"] = toml_string(uplink.physnet);
  if (!uplink.addresses.empty()) values["address"] = strings_text(uplink.addresses);
  if (uplink.vlan) values["vlan"] = std::to_string(*uplink.vlan);
  if (!uplink.gateways.empty()) values["gateway"] = strings_text(uplink.gateways);
  if (uplink.snat != "none") values["snat"] = toml_string(uplink.snat);
  if (!uplink.inbound.empty()) values["inbound"] = strings_text(uplink.inbound);
  if (!uplink.outbound.empty()) values["outbound"] = strings_text(uplink.outbound);
  if (!uplink.source_check) values["source-check"] = "false";
  return values;
}

std::string inline_table(const WrittenValues& values) {
  std::vector<std::string> entries;
  for (const auto& [key, value] : values) entries.push_back(key + " = " + value);
  return "{ " + join(entries, ", ") + " }";
}

RuleReader::RuleReader(const Desired& desired) : desired_(desired) {
  for (const auto& [name, group] : desired.security_groups) groups_[config::port_group_name(name)] = &group;
}

const SecurityGroupSpec* RuleReader::group_of(const std::string& port_group) const {
  const auto found = groups_.find(port_group);
  return found == groups_.end() ? nullptr : found->second;
}

std::optional<SecurityRule> RuleReader::read(const SecurityGroupSpec& group, std::string_view name,
                                             const network::Row& acl) const {
  std::optional<SecurityRule> rule = rule_of_match(acl.text("match"));
  if (!rule) return std::nullopt;
  rule->log = acl.flag("log");
  const auto listed_after = [&](std::string_view label) {
    const std::size_t at = name.find(label);
    if (at == std::string_view::npos) return std::vector<std::string>();
    const std::string_view list = name.substr(at + label.size());
    std::vector<std::string> peers = split(list.substr(0, list.find(".except:")), ',');
    for (std::string& peer : peers) peer = with_slash(peer);
    return peers;
  };
  std::vector<std::string> peers = listed_after(name.starts_with("ingress") ? ".from:" : ".to:");
  std::vector<std::string> except = listed_after(".except:");
  if (is_hashed_name(name) || (peers.empty() && except.empty()) ||
      std::ranges::count(peers, "") + std::ranges::count(except, "") > 0) {
    rule->peers = named_peers(group, name, rule->peers);
    return rule;
  }
  rule->peers = std::move(peers);
  rule->except = std::move(except);
  return rule;
}

/// The name of an ACL has `_` for the `/` of a network or a port. Returns "" if it is not certain which one.
std::string RuleReader::with_slash(const std::string& peer) const {
  if (peer.starts_with('@') || peer.starts_with('$') || desired_.workloads.contains(peer)) return peer;
  if (!peer.contains('_')) return peer;
  std::vector<std::string> readings;
  for (std::size_t at = peer.find('_'); at != std::string::npos; at = peer.find('_', at + 1))
    readings.push_back(peer.substr(0, at) + '/' + peer.substr(at + 1));
  if (readings.size() == 1 || peer.ends_with("_*")) return readings.back();
  std::erase_if(readings, [&](const std::string& key) {
    return desired_.find(catalog::logical_switch_port(), key) == nullptr;
  });
  return readings.size() == 1 ? readings.front() : "";
}

std::string RuleReader::peer_of_set(const std::string& name) const {
  if (const RowSpec* row = desired_.find(catalog::address_set(), name); row == nullptr || row->generated) {
    if (name.starts_with(config::kOutsideSet)) return std::string(kOutsideEndpoint);
    if (name.ends_with(config::kIp6SetSuffix)) return '$' + name.substr(0, name.rfind('.'));
  }
  const std::optional<match::GroupSet> set = match::group_set_named(name);
  if (!set || desired_.find(catalog::address_set(), name) != nullptr) return '$' + name;
  const SecurityGroupSpec* group = group_of(set->group);
  return '@' + (group == nullptr ? set->group : group->name);
}

std::vector<std::string> RuleReader::named_peers(const SecurityGroupSpec& group, std::string_view name,
                                                 const std::vector<std::string>& constants) const {
  const auto is_written = [&](const std::string& text) {
    const auto has_it = [&](const SecurityRule& rule) { return std::ranges::count(rule.peers, text) > 0; };
    return name.contains(config::as_key_part(text)) || std::ranges::any_of(group.ingress, has_it) ||
           std::ranges::any_of(group.egress, has_it);
  };
  std::vector<std::string> peers;
  for (const std::string& constant : constants) {
    std::string peer = constant.starts_with('$') ? peer_of_set(constant.substr(1)) : constant;
    if (const std::optional<Prefix> prefix = Prefix::parse(constant)) {
      if (!owners_) owners_.emplace(desired_);
      const std::string selector = owners_->selector_of(*prefix);
      if (!selector.empty() && is_written(selector)) peer = selector;
    }
    if (std::ranges::count(peers, peer) == 0) peers.push_back(std::move(peer));
  }
  std::ranges::stable_sort(peers, {},
                           [&](const std::string& peer) { return name.find(config::as_key_part(peer)); });
  return peers;
}

}  // namespace kiln::planner
