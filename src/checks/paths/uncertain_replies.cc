#include "checks/paths/uncertain_replies.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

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
