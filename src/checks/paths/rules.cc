#include "checks/paths/rules.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "checks/paths/matcher.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"
#include "match/fields.h"
#include "match/parse.h"
#include "model/id.h"
#include "network/recipes/security_acls.h"
#include "ovsdb/value.h"

namespace kiln::checks {
namespace {

using ovsdb::column;

Rule::Effect effect_of_action(const std::string& action) {
  if (network::is_drop(action)) return Rule::Effect::drops;
  return network::is_allow(action) ? Rule::Effect::allows : Rule::Effect::other;
}

bool tests_service(const match::Leaf& leaf) {
  return leaf.field.starts_with("tcp") || leaf.field.starts_with("udp") || leaf.field.starts_with("icmp") ||
         leaf.field == "ip.proto";
}

bool tests_segment(const match::Leaf& leaf) {
  return leaf.field == "tcp.flags" || leaf.field == "ct.new" || leaf.field == "ct.est";
}

}  // namespace

Packet plain_packet(const Probe& probe, bool is_request) {
  using namespace match::protocols;
  const bool v6 = probe.from.ip.v6;
  const Protocol protocol = probe.service.protocol;
  Packet packet{(v6 ? kIp6 : kIp4) & (protocol == Protocol::tcp   ? kTcp
                                      : protocol == Protocol::udp ? kUdp
                                                                  : kIcmp4 | kIcmp6)};
  const auto set = [&](const char* field, int value) { packet.values[field] = {static_cast<Number>(value)}; };
  set("eth.type", v6 ? 0x86dd : 0x0800);
  set("ip.proto", protocol == Protocol::tcp ? 6 : protocol == Protocol::udp ? 17 : v6 ? 58 : 1);
  set("icmp4.type", is_request ? 8 : 0);
  set("icmp6.type", is_request ? 128 : 129);
  for (const char* const field :
       {"icmp4.code", "icmp6.code", "ip.frag", "ip.is_frag", "ip.first_frag", "ip.later_frag"})
    set(field, 0);
  // ip.dscp and ip.ecn stay unknown, because OVN 23.03 to 26.03 ignore the value that an ACL compares them
  // with.
  set("ip6.label", probe.header.flow_label);
  set("tcp.flags", probe.header.tcp_flags | (is_request ? 0 : kTcpAck));
  return packet;
}

void allow_any_header(Packet& packet) {
  for (const char* const field :
       {"ip6.label", "tcp.flags", "ip.frag", "ip.is_frag", "ip.first_frag", "ip.later_frag"})
    packet.values.erase(field);
}

match::Leaf is_in_set(const std::string& name) {
  match::Leaf leaf;
  leaf.op = match::Operator::equal;
  leaf.constants.push_back({.kind = match::Constant::Kind::address_set, .name = name});
  return leaf;
}

bool tests_address(const match::Leaf& leaf) {
  return leaf.field == "ip4.src" || leaf.field == "ip4.dst" || leaf.field == "ip6.src" ||
         leaf.field == "ip6.dst";
}

Probe as_sent(Probe probe, const Outcome& outcome) {
  probe.header.source_port = outcome.source_port;
  return probe;
}

bool Rule::is_on(const Uuid& datapath) const {
  return std::ranges::binary_search(datapaths, datapath);
}

Rules::Rules(const Network& network) : network_(network), matcher_(network) {
  for (const char* const table : {"ACL", "Logical_Router_Policy", "QoS", "NAT"})
    for (const auto& [uuid, row] : network.table(table)) {
      match::Parsed parsed = match::parse(text_in(row, "match"));
      if (!parsed.expression) continue;
      Rule& rule = rules_[uuid] = {table, uuid, std::move(*parsed.expression),
                                   effect_of_action(text_in(row, "action"))};
      if (!text_in(row, "match").ends_with(network::kRouterReplies) &&
          !network::is_against_dns_bypass(ovsdb::column(row, "external_ids").at(kOwnerKey).value_or("")))
        rule.leaves = match::leaves(rule.match);
      rule.rank.priority = column(row, "priority").as_integer().value_or(0);
      if (rule.table == "ACL") {
        rule.rank = network::rank_of({catalog::acl(), row});
        rule.pipeline = text_in(row, "direction") +
                        (rule.rank.stage == network::Stage::from_port_after_lb ? " after-lb" : "");
      }
      if (rule.table == "Logical_Router_Policy") rule.pipeline = kPolicyPipeline + text_in(row, "chain");
      if (text_in(row, "action") == "jump") rule.jumps_to = kPolicyPipeline + text_in(row, "jump_chain");
      for (const char* const name : {"nexthop", "nexthops"})
        for (const std::string& text : column(row, name).as_strings())
          if (const auto hop = Ip::parse(text); hop && text_in(row, "action") == "reroute")
            rule.next_hops.push_back(*hop);
      if (rule.next_hops.empty()) continue;
      const RowSpec* const spec = network.model().find(catalog::router_policy(), uuid)->spec();
      rule.is_exit_of_node =
          spec != nullptr && spec->generated && spec->text("match") == text_in(row, "match");
    }
  const auto place = [&](const Uuid& datapath, const Uuid& uuid) {
    const auto rule = rules_.find(uuid);
    if (rule == rules_.end()) return;
    rule->second.datapaths.push_back(datapath);
    by_datapath_[datapath].push_back(&rule->second);
    if (std::ranges::any_of(rule->second.leaves, tests_service)) testing_services_.insert(datapath);
    if (std::ranges::any_of(rule->second.leaves, tests_segment)) tells_segments_apart_ = true;
    if (!rule->second.pipeline.empty()) pipelines_[datapath][rule->second.pipeline].push_back(&rule->second);
  };
  for (const auto& [on, acls] : acls_by_switch(network.model()))
    for (const network::Row* acl : acls) place(on->uuid, acl->uuid);
  for (const RowKind* kind : {&catalog::router_policy(), &catalog::qos(), &catalog::nat()})
    for (const network::Row& row : network.model().all(*kind)) place(row.parent->uuid, row.uuid);
  for (auto& [uuid, rule] : rules_) std::ranges::sort(rule.datapaths);
  // Within one priority the drops come last, because OVN may apply any rule that matches.
  for (auto& [datapath, pipelines] : pipelines_)
    for (auto& [name, rules] : pipelines)
      std::ranges::stable_sort(rules, {}, [](const Rule* rule) {
        return std::tuple(rule->rank.order(), rule->effect == Rule::Effect::drops);
      });
  mark_jumps_to_other_routers();
}

void Rules::mark_jumps_to_other_routers() {
  for (auto& [uuid, rule] : rules_) {
    const auto has_chain = [&](const Uuid& router) { return pipelines_of(router).contains(rule.jumps_to); };
    if (rule.jumps_to.empty() || std::ranges::all_of(rule.datapaths, has_chain)) continue;
    rule.jumps_to_other_router = std::ranges::any_of(
        pipelines_, [&](const auto& each) { return each.second.contains(rule.jumps_to); });
  }
}

const std::vector<const Rule*>& Rules::on(const Uuid& datapath) const {
  static const std::vector<const Rule*> kNone;
  const auto found = by_datapath_.find(datapath);
  return found == by_datapath_.end() ? kNone : found->second;
}

const std::vector<const match::Leaf*>& Rules::address_tests(const Uuid& datapath) const {
  const auto [known, is_new] = address_tests_.try_emplace(datapath);
  if (!is_new) return known->second;
  for (const Rule* const rule : on(datapath))
    for (const match::Leaf& leaf : rule->leaves)
      if (tests_address(leaf)) known->second.push_back(&leaf);
  const network::Model& model = network_.model();
  if (const network::Row* router = model.find(catalog::logical_router(), datapath))
    for (const network::Row& rule : model.children(*router, catalog::nat()))
      for (const char* const key : {"allowed-ext-ips", "exempted-ext-ips"})
        if (const network::Row* set = model.reference(rule, key))
          known->second.push_back(&set_tests_.try_emplace(set->name(), is_in_set(set->name())).first->second);
  return known->second;
}

std::string Rules::address_results(const Uuid& datapath, const Ip& ip) const {
  std::string results;
  for (const match::Leaf* const leaf : address_tests(datapath))
    if (!leaf->field.starts_with(ip.v6 ? "ip4" : "ip6"))
      results += matcher_.holds(*leaf, ip.value) ? '1' : '0';
  return results;
}

const Rules::Pipelines& Rules::pipelines_of(const Uuid& datapath) const {
  static const Pipelines kNone;
  const auto found = pipelines_.find(datapath);
  return found == pipelines_.end() ? kNone : found->second;
}

const Rule* Rules::certain_drop(const Uuid& datapath, const std::string& pipeline,
                                const Packet& packet) const {
  const Pipelines& pipelines = pipelines_of(datapath);
  const auto rules = pipelines.find(pipeline);
  if (rules == pipelines.end()) return nullptr;
  std::int64_t passed_tier = -1;
  for (const Rule* const rule : rules->second) {
    if (rule->rank.tier == passed_tier || !matcher_.may_match(rule->match, packet)) continue;
    const bool is_certain = matcher_.must_match(rule->match, packet);
    if (rule->effect == Rule::Effect::drops && is_certain && !rule->may_be_ignored()) return rule;
    if (rule->effect == Rule::Effect::drops) continue;
    if (rule->effect == Rule::Effect::allows || rule->table != "ACL" || !is_certain) return nullptr;
    passed_tier = rule->rank.tier;
  }
  return nullptr;
}

bool Rules::may_apply(const Rule& rule, const Leg& leg) const {
  return std::ranges::any_of(leg.datapaths, [&](const Uuid& uuid) { return rule.is_on(uuid); }) &&
         matcher_.may_match(rule.match, leg.packet);
}

bool Rules::may_apply_only(const Rule& rule, const Leg& one, const Leg& other) const {
  return may_apply(rule, one) && matcher_.may_match_only(rule.match, one.packet, other.packet);
}

std::string Rules::text(const Rule& rule) const {
  return network_.name_of(rule.table, rule.uuid).title_with_place();
}

}  // namespace kiln::checks
