#include "checks/paths/uncertain_replies.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "catalog/catalog.h"
#include "network/filters.h"
#include "network/translations.h"

namespace kiln::checks {
namespace {

bool leads_to_target(const Translation& translation, const Frame& request) {
  return std::ranges::any_of(translation.inner, [&](const Via& inner) {
    return inner.ip == request.destination && (inner.port == 0 || (translation.protocol == request.protocol &&
                                                                   inner.port == request.destination_port));
  });
}

/// The VIP whose hairpin arrives like this request, or null.
const Translation* hairpin_like(const Frame& request, const Port& target, const Network& network) {
  for (const Translation* const vip : network.translations_to(request.destination))
    if (vip->datapaths().contains(target.on) && leads_to_target(*vip, request) &&
        vip->hairpin_source() == request.source)
      return vip;
  return nullptr;
}

/// The reply to the request, with this source.
Leg reply_from(const Via& source, Leg reply, const Frame& request) {
  const std::string family = source.ip.v6 ? "ip6" : "ip4";
  reply.packet.values[family + ".src"] = {source.ip.value};
  reply.packet.values[family + ".dst"] = {request.source.value};
  if (request.protocol != Protocol::icmp)
    reply.packet.values[std::string(to_string(request.protocol)) + ".src"] = {
        static_cast<Number>(source.port == 0 ? request.destination_port : source.port)};
  return reply;
}

/// Names a policy of the router that may treat the two forms of a reply differently, or returns "".
std::string policy_between(const Leg& one, const Leg& other, const Uuid& router, const Rules& rules) {
  const Rule* differing = nullptr;
  bool may_divert = false;
  for (const auto& [chain, policies] : rules.pipelines_of(router)) {
    std::int64_t least_priority = 0;
    for (const Rule* const policy : policies) {
      if (policy->rank.priority < least_priority) break;
      if (!rules.may_apply(*policy, one) && !rules.may_apply(*policy, other)) continue;
      if (rules.matcher().must_match(policy->match, one.packet) &&
          rules.matcher().must_match(policy->match, other.packet))
        least_priority = policy->rank.priority;
      may_divert = may_divert || policy->effect != Rule::Effect::allows;
      if (differing == nullptr &&
          (rules.may_apply_only(*policy, one, other) || rules.may_apply_only(*policy, other, one)))
        differing = policy;
    }
  }
  return differing != nullptr && may_divert ? rules.text(*differing) : "";
}

/// Names a source route that may win for only one form of the reply, or returns "".
std::string route_between(const Ip& outer, const Frame& request, const network::RoutingTable& table,
                          const Network& network) {
  const std::vector<const network::RoutingTable::Entry*> best = table.lookup(request.source, {}, "").front();
  for (const network::RoutingTable::Entry& entry : table.entries())
    if (entry.is_by_source && entry.prefix.contains(outer) != entry.prefix.contains(request.destination) &&
        (best.empty() || entry.prefix.length > best.front()->prefix.length))
      return network.title_of(*entry.row);
  return "";
}

Packet packet_of_router(const Frame& answer, const Port& receiver, const Network& network) {
  Packet packet = plain_packet({End::outside(answer.destination), End::outside(answer.source), {}}, false);
  set_addresses(packet, ".src", std::array{answer.source});
  set_addresses(packet, ".dst", std::array{answer.destination});
  for (const RouterLink& link : network.switches().at(receiver.on).routers)
    if (link.mac == answer.source_mac) packet.inport.hosts.push_back(&link.port);
  packet.inport.link = packet.inport.hosts.empty();
  packet.outport = {{&receiver}};
  return packet;
}

/// Names what may drop the packet among these ACLs, or returns "".
std::string possible_drop(const std::vector<const Rule*>& acls, const Packet& packet, const Rules& rules) {
  const Rule* decisive = nullptr;  // the first of its tier that must match
  for (const Rule* const acl : acls) {
    if (decisive != nullptr && decisive->rank.order() != acl->rank.order()) {
      if (decisive->effect == Rule::Effect::allows) break;
      if (decisive->rank.tier == acl->rank.tier) continue;
      decisive = nullptr;
    }
    if (acl->effect == Rule::Effect::drops && rules.matcher().may_match(acl->match, packet))
      return rules.text(*acl);
    if (decisive == nullptr && rules.matcher().must_match(acl->match, packet)) decisive = acl;
  }
  const bool is_allowed = decisive != nullptr && decisive->effect == Rule::Effect::allows;
  return is_allowed || !network::drops_by_default(rules.network().model()) ? "" : "`default_acl_drop`";
}

/// Names what may drop a packet for a port if connection tracking does not take it for a reply, or returns
/// "".
std::string drop_without_state(Packet packet, const Uuid& on, const Rules& rules) {
  const Rules::Pipelines& pipelines = rules.pipelines_of(on);
  if (pipelines.empty()) return "";
  const auto found = pipelines.find("to-lport");
  const std::vector<const Rule*> acls = found == pipelines.end() ? std::vector<const Rule*>() : found->second;
  for (const std::string_view state : {"", "ct.trk ct.new"}) {
    for (const char* const flag : {"ct.trk", "ct.new", "ct.est", "ct.rel", "ct.rpl", "ct.inv"})
      packet.values[flag] = {state.contains(flag) ? 1U : 0U};
    if (std::string drop = possible_drop(acls, packet, rules); !drop.empty()) return drop;
  }
  return "";
}

}  // namespace

const Translation* hairpin_taking_reply(const Probe& probe, const Frame& request, const Port& target,
                                        const Network& network) {
  return probe.from.port == target.label ? nullptr : hairpin_like(request, target, network);
}

std::string reply_depends_on_hairpin(const Probe& probe, const Frame& request, const Port& target,
                                     const Network& network) {
  const Translation* const vip = hairpin_taking_reply(probe, request, target, network);
  if (vip == nullptr) return "";
  return fmt::format(
      "the request arrives from {}, but once {} has reached itself through {}, OVN takes its replies to that "
      "address for hairpin replies, which no client gets; set `options.hairpin_snat_ip` of the load balancer "
      "to an unused address, such as {}",
      request.source.text(), target.label, network.title_of(*vip->row),
      request.source.v6 ? "fd6b:696c:6e02:ffff::1" : "192.0.0.8");
}

std::string reply_depends_on_chassis(const Probe& probe, const Frame& request, const Port& target,
                                     const Forwarding& forwarding) {
  const Network& network = forwarding.network();
  const std::vector<const Translation*> vips = network.translations_of(request.source);
  // The reply of a hairpin passes no router.
  if (vips.empty() || request.destination == probe.destination().ip ||
      hairpin_like(request, target, network) != nullptr)
    return "";
  const Leg reply = forwarding.reply_of(probe);
  const std::vector<Number>& servers = reply.packet.values.at(request.source.v6 ? "ip6.src" : "ip4.src");
  for (const Translation* const translation : network.translations_to(request.destination)) {
    if (!leads_to_target(*translation, request) ||
        std::ranges::count(servers, translation->outer.ip.value) == 0)
      continue;
    for (const Uuid& uuid : translation->datapaths()) {
      const network::Row* const router = network.model().find(catalog::logical_router(), uuid);
      const auto vip = std::ranges::find_if(
          vips, [&](const Translation* each) { return !each->is_nat() && each->datapaths().contains(uuid); });
      if (router == nullptr || !router->option("chassis").empty() || vip == vips.end()) continue;
      std::string row =
          policy_between(reply_from({request.destination}, reply, request),
                         reply_from(translation->outer, reply, request), uuid, forwarding.rules());
      if (row.empty())
        row = route_between(translation->outer.ip, request, forwarding.routing_table(*router), network);
      if (!row.empty())
        return fmt::format(
            "the result depends on the target's node: {} sees the reply come from {} on the gateway, and "
            "from {} on other nodes; make it treat both alike, or move {} from {} to an address that SNAT "
            "does not use",
            row, translation->outer.ip.text(), request.destination.text(), network.title_of(*(*vip)->row),
            request.source.text());
    }
  }
  return "";
}

std::string answer_depends_on_datapath(const Probe& probe, const Frame& answer, const Port* receiver,
                                       const Forwarding& forwarding) {
  const auto is_translated = [](const Course& course) {
    return course.sources.size() > 1 || course.destinations.size() > 1;
  };
  if (std::ranges::any_of(forwarding.follow(probe), is_translated))
    return "the result depends on the datapath: the kernel may not reverse NAT for the echo reply of a "
           "router; ping a host instead";
  if (receiver == nullptr) return "";
  const std::string drop = drop_without_state(packet_of_router(answer, *receiver, forwarding.network()),
                                              receiver->on, forwarding.rules());
  if (drop.empty()) return "";
  return fmt::format(
      "the result depends on the datapath: in the kernel, the echo reply of a router has no connection "
      "state, so {} may drop it; allow ICMP from {} to {}",
      drop, answer.source.text(), receiver->label);
}

}  // namespace kiln::checks
