#include "checks/rules.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "checks/matcher.h"
#include "checks/network.h"
#include "checks/probe.h"
#include "match/fields.h"
#include "match/parse.h"
#include "model/trouble.h"
#include "ovsdb/value.h"

namespace kiln::checks {
namespace {

using ovsdb::column;

Rule::Effect effect_of_action(const std::string& action) {
  if (action == "drop" || action == "reject") return Rule::Effect::drops;
  return action.starts_with("allow") ? Rule::Effect::allows : Rule::Effect::other;
}

/// The possible addresses and ports of one end of a connection.
struct Peer {
  std::vector<Number> addresses;
  std::vector<Number> ports;
  PortChoice logical = {{}, true};
};

/// The headers that do not depend on the ends.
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

}  // namespace

Probe as_sent(Probe probe, const Outcome& outcome) {
  probe.header.source_port = outcome.source_port;
  return probe;
}

bool Rule::is_on(const Uuid& logical_switch) const {
  return std::ranges::binary_search(switches, logical_switch);
}

Rules::Rules(const Network& network) : network_(network), matcher_(network) {
  for (const char* const table : {"ACL", "Logical_Router_Policy", "QoS", "NAT"})
    for (const auto& [uuid, row] : network.table(table)) {
      match::Parsed parsed = match::parse(text_in(row, "match"));
      if (!parsed.expression) continue;
      Rule& rule = rules_[uuid] = {table, uuid, std::move(*parsed.expression),
                                   effect_of_action(text_in(row, "action")),
                                   column(row, "priority").as_integer().value_or(0)};
      if (rule.table != "ACL") continue;
      rule.tier = column(row, "tier").as_integer().value_or(0);
      rule.pipeline = text_in(row, "direction");
      if (!rule.is_to_port() && option_in(row, "apply-after-lb") == "true") rule.pipeline += " after-lb";
    }
  for (const auto& [on, acls] : acls_by_switch(network.model()))
    for (const network::Row* acl : acls)
      if (const auto rule = rules_.find(acl->uuid); rule != rules_.end())
        rule->second.switches.push_back(on->uuid);
  for (auto& [uuid, rule] : rules_) std::ranges::sort(rule.switches);
  for (const auto& [uuid, each] : network.switches())
    if (!each.localnets.empty() || each.routers.size() > 1) transit_switches_.insert(uuid);
  if (network.table("NAT").empty() && network.translations().empty()) return;
  for (const Ip& ip : network.own_addresses())
    if (network.owners(ip).empty()) translated_sources_.push_back(ip);
}

Leg Rules::leg_of(const Probe& probe, bool is_request) const {
  Leg leg{plain_packet(probe, is_request), {}};
  const bool v6 = probe.from.ip.v6;
  const auto add_host = [&](const Port& port, Peer& peer) {
    peer.logical.hosts.push_back(&port);
    leg.switches.insert(port.on);
  };
  Peer client{{probe.from.ip.value}, {static_cast<Number>(probe.header.source_port)}};
  Peer server;
  for (const Ip& ip : translated_sources_)
    if (ip.v6 == v6) client.addresses.push_back(ip.value);
  std::vector<Via> targets{{probe.to.ip, probe.service.port}};
  if (probe.via) targets.push_back(*probe.via);
  for (const Translation* const translation : network_.translations_of(probe.to.ip, probe.service))
    for (const Via& inner : translation->inner) {
      targets.push_back({inner.ip, inner.port == 0 ? probe.service.port : inner.port});
      for (const Port* const port : network_.owners(inner.ip)) add_host(*port, server);
    }
  for (const Via& target : targets) {
    server.addresses.push_back(target.ip.value);
    server.ports.push_back(static_cast<Number>(target.port));
  }
  if (!probe.from.port.empty()) add_host(network_.ports().at(probe.from.port), client);
  if (!probe.to.port.empty()) add_host(network_.ports().at(probe.to.port), server);
  // An outside address can lie behind a host that forwards packets. A route or a policy can also divert the
  // packets for a port to such a host, and so can the gateway of the sender.
  const auto add_owners = [&](const Ip& ip, Peer& peer) {
    for (const Port* const port : network_.owners(ip)) add_host(*port, peer);
  };
  Peer& receiver = is_request ? server : client;
  for (const Port* const sender : (is_request ? client : server).logical.hosts)
    for (const HostAddress& address : sender->addresses)
      if (address.gateway) add_owners(*address.gateway, receiver);
  for (const Route& route : network_.routes()) {
    if ((!is_request || probe.from.port.empty()) && route.prefix.contains(probe.from.ip))
      add_owners(route.next_hop, client);
    if ((is_request || probe.to.port.empty()) &&
        std::ranges::any_of(targets, [&](const Via& target) { return route.prefix.contains(target.ip); }))
      add_owners(route.next_hop, server);
  }

  Packet& packet = leg.packet;
  for (const auto& [peer, is_source] : {std::pair(&client, is_request), std::pair(&server, !is_request)}) {
    const std::string end = is_source ? ".src" : ".dst";
    packet.values[(v6 ? "ip6" : "ip4") + end] = peer->addresses;
    if (peer->ports.front() != 0)
      packet.values[std::string(to_string(probe.service.protocol)) + end] = peer->ports;
    (is_source ? packet.inport : packet.outport) = peer->logical;
  }
  return leg;
}

bool Rules::may_apply(const Rule& rule, const Leg& leg) const {
  const auto is_on = [&](const Uuid& uuid) { return rule.is_on(uuid); };
  return (rule.table != "ACL" || std::ranges::any_of(leg.switches, is_on) ||
          std::ranges::any_of(transit_switches_, is_on)) &&
         matcher_.may_match(rule.match, leg.packet);
}

bool Rules::may_apply_only(const Rule& rule, const Leg& one, const Leg& other) const {
  return may_apply(rule, one) && matcher_.may_match_only(rule.match, one.packet, other.packet);
}

std::string Rules::text(const Rule& rule) const {
  const Hop hop = network_.name_of(rule.table, rule.uuid);
  return hop.title() + place_suffix(hop.place);
}

}  // namespace kiln::checks
