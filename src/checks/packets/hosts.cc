#include "checks/packets/hosts.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <thread>
#include <utility>

#include "checks/packets/setup_messages.h"
#include "checks/paths/dns_responder.h"
#include "checks/paths/earlier_rows.h"
#include "checks/paths/uncertain_replies.h"
#include "checks/probes/limits.h"
#include "checks/testbed/adapt.h"
#include "network/host_settings.h"
#include "ovsdb/deadline.h"

namespace kiln::checks {
namespace {

using FrameKind = Frame::Kind;

constexpr int kMostForwardings = 8;
constexpr int kMostQuestions = 3;
constexpr int kDscpValues = 64;
constexpr std::chrono::microseconds kKnockInterval{50'000};
/// ovn-controller waits up to 50 ms before it stores what a router has learned from a broadcast.
constexpr Duration kBindingDelay{60};

/// How far the connection has got while this packet is on its way.
Reached stage_of(FrameKind kind) {
  if (kind == FrameKind::request) return Reached::network;
  if (kind == FrameKind::reply) return Reached::network_back;
  if (kind == FrameKind::data) return Reached::data;
  return kind == FrameKind::data_reply ? Reached::data_back : Reached::acknowledgement;
}

std::string loss_of(const Frame& frame, const std::string& receiver) {
  const FrameKind kind = frame.kind;
  if (kind == FrameKind::request) return "the request did not arrive";
  if (kind == FrameKind::reply)
    return "the request arrived at " + receiver + ", but the reply did not come back";
  if (frame.protocol != Protocol::tcp)
    return receiver + " answered the first request, but " +
           (kind == FrameKind::data ? "the next one did not arrive" : "its next reply did not come back");
  if (kind == FrameKind::data)
    return receiver + " answered the SYN, but the source's next segment did not arrive";
  if (kind == FrameKind::data_reply)
    return "the handshake with " + receiver + " completed, but its data did not come back";
  return "data passes, but a segment that only acknowledges it does not reach " + receiver;
}

/// The link-local address of a port contains its MAC address, so a sender does not depend on its answer.
std::optional<Mac> mac_in_link_local(const FirstHop& hop, const Network& network) {
  for (const auto& [label, port] : network.ports())
    for (const Mac mac : port.macs)
      if (link_local_of(mac) == hop.neighbour && network.share_link(hop.on, port.on)) return mac;
  return std::nullopt;
}

Frame first_frame(const Attempt& attempt, std::uint16_t id, const Network& network) {
  const Probe& probe = *attempt.probe;
  const Via destination = probe.destination();
  Frame frame{
      .kind = FrameKind::request,
      .source = probe.from.ip,
      .destination = destination.ip,
      .protocol = probe.service.protocol,
      .source_port = attempt.source_port,
      .destination_port = probe.service.protocol == Protocol::icmp ? attempt.source_port : destination.port,
      .id = id,
      .header = probe.header,
      .size = probe.service.protocol == Protocol::tcp ? 0 : probe.size};
  frame.header.ttl = attempt.ttl;
  // A router replies with a TTL of its own. It keeps the traffic class, so that has to vary the reply's path.
  if (const int turn = attempt.ttl - probe.header.ttl;
      turn > 0 && probe.header == Header() && may_ping_router(probe, network)) {
    frame.header.dscp = turn % kDscpValues;
    frame.header.ecn = turn / kDscpValues;
  }
  frame.foreign_sequence = probe.answered_syn;
  if (probe.exchange != Exchange::connection) write_setup_message(probe, attempt.hop.source_mac, frame);
  return frame;
}

}  // namespace

bool may_ping_router(const Probe& probe, const Network& network) {
  return probe.service.protocol == Protocol::icmp && probe.to.port.empty() && !probe.to.is_outside &&
         !probe.via && network.translations_of(probe.to.ip, probe.service).empty();
}

/// An underlay whose MTU is not configured is taken to be Ethernet's, or to fit the largest overlay.
Hosts::Hosts(Testbed& testbed, const Forwarding& forwarding)
    : testbed_(testbed), forwarding_(forwarding), network_(forwarding.network()) {
  const Chassis& nodes = testbed.chassis();
  int& tunnel = cable_limits_[kUnderlayInterface] =
      nodes.mtu_of("").value_or(network::kEthernetMtu) - nodes.tunnel_overhead();
  for (const auto& [label, port] : network_.ports())
    for (const HostAddress& address : port.addresses)
      if (!nodes.mtu_of("") && network_.switches().at(port.on).localnets.empty())
        tunnel = std::max(tunnel, address.mtu.value_or(0));
  for (const auto& [uuid, each] : network_.physical_switches())
    for (const Localnet& localnet : each->localnets)
      if (const std::optional<int> mtu = nodes.mtu_of(localnet.physnet); mtu && !localnet.physnet.empty())
        cable_limits_[localnet.interface] = *mtu;
}

Result<> Hosts::take(const std::vector<Claim>& claims) {
  std::vector<Claim> changed;
  std::ranges::set_symmetric_difference(claims_, claims, std::back_inserter(changed));
  claims_ = claims;
  std::set<Ip> moved;
  for (const Claim& claim : changed) moved.insert(claim.ip);
  std::erase_if(neighbours_, [&](const auto& entry) { return moved.contains(std::get<Ip>(entry.first)); });
  if (moved.empty()) return {};
  std::this_thread::sleep_until(last_solicitation_ + kBindingDelay);
  return testbed_.forget_neighbours(moved);
}

bool Hosts::has_address(const Port& port, const Ip& ip) const {
  if (port.is_assigned(ip) || port.link_local == ip) return true;
  for (const Claim& claim : claims_)
    if (claim.on == port.on && claim.ip == ip) return claim.port == port.label;
  if (port.allowed.empty()) return false;
  const std::vector<const Port*> holders = network_.holders(port.on, ip);
  if (!holders.empty()) return holders.front() == &port;
  // An address beyond the subnet needs no ARP, so every port that lists it has it.
  const std::optional<HostAddress> address = port.address(ip);
  return address && address->subnet && !address->subnet->contains(ip) &&
         std::ranges::count(port.allowed, Prefix::of(ip), &AllowedAddresses::prefix) > 0;
}

Result<> Hosts::play(const std::vector<Attempt*>& attempts, const AfterPacket& after_packet) {
  KILN_TRY(take(attempts.front()->claims));
  if (std::exchange(moves_, testbed_.moves()) != testbed_.moves()) {
    neighbours_.clear();
    taken_questions_.clear();
  }
  conversations_.clear();
  waiting_.clear();
  testbed_.wire().start_round();
  router_is_learning_ = false;
  is_stepwise_ = after_packet != nullptr;
  for (Attempt* const attempt : attempts) {
    if (attempt->arrivals != nullptr)
      std::erase_if(*attempt->arrivals, [&](const auto& first) {
        return first.second == std::pair(attempt->source_port, attempt->ttl);
      });
    *attempt = {{attempt->first_hop, attempt->source_port, attempt->ttl, attempt->claims, attempt->entry},
                attempt->probe,
                attempt->hop,
                attempt->arrivals,
                attempt->addresses};
    last_id_ = static_cast<std::uint16_t>((last_id_ % 0xffff) + 1);
    Conversation& conversation =
        conversations_[last_id_] = {attempt, first_frame(*attempt, last_id_, network_)};
    if (const std::optional<std::size_t> entry = attempt->entry) testbed_.deliver_to(*entry, last_id_);
    send({attempt->hop, conversation.request}, conversation);
  }
  KILN_TRY(run_until_quiet());
  while (!held_.empty()) {
    Conversation& conversation = *held_.back();
    held_.pop_back();
    const Packet packet = conversation.last;
    transmit(packet, conversation);
    KILN_TRY(run_until_quiet());
    KILN_TRY(after_packet(packet.frame));
  }
  conversations_.clear();
  if (!std::exchange(has_solicited_, false)) return {};
  // The delay of a MAC binding starts when ovn-controller handles the packet.
  KILN_TRY(await_controller([this](const std::string& interface, const Frame& frame) {
    if (interface == kControlInterface) on_frame(interface, frame);
    return false;
  }));
  last_solicitation_ = std::chrono::steady_clock::now();
  return {};
}

/// A missing packet may pass through ovn-controller for each DNS lookup, then for an ICMP error or a reset,
/// and then for ARP.
std::size_t Hosts::most_controller_passes() const {
  std::size_t lookups = 0;
  for (const auto& [id, conversation] : conversations_)
    if (const Attempt& attempt = *conversation.attempt; attempt.is_lost())
      lookups = std::max(lookups, most_dns_lookups(*attempt.probe, attempt.hop, forwarding_));
  return lookups + 2;
}

Result<> Hosts::run_until_quiet() {
  Wire& wire = testbed_.wire();
  const Wire::Receive receive = [this](const std::string& interface, const Frame& frame) {
    if (!fits_cable(interface, frame)) return false;
    if (interface != kUnderlayInterface) on_frame(interface, frame);
    return true;
  };
  const auto must_wait = [&] {
    return !wire.has_queued() && held_.empty() && std::ranges::any_of(conversations_, [](const auto& each) {
      return each.second.attempt->is_lost();
    });
  };
  while (wire.has_queued()) {
    KILN_TRY(wire.flush(receive));
    for (std::size_t passes = must_wait() ? most_controller_passes() : 0; passes > 0 && must_wait(); --passes)
      KILN_TRY(await_controller(receive));
  }
  return {};
}

/// ovn-controller handles packets in order. Once it has rejected this one, it has handled all earlier ones.
/// The hosts' answers stay queued meanwhile, because the rejection says nothing about later packets.
Result<> Hosts::await_controller(const Wire::Receive& receive) {
  const ovsdb::Deadline deadline(std::chrono::minutes(2));
  Frame knock{.kind = FrameKind::request,
              .source_mac = kControlMac,
              .destination_mac = kOutsideMac,
              .source = {false, 0xc0000201},
              .destination = {false, 0xc0000202},
              .protocol = Protocol::tcp,
              .destination_port = 1};
  for (const std::size_t chassis : testbed_.wire().chassis_of_round()) knocks_[++knock_port_] = chassis;
  for (std::chrono::microseconds pause{50}; !knocks_.empty(); pause = std::min(pause * 2, kKnockInterval)) {
    if (deadline.left() == Duration{0})
      return fail(ErrorCode::timed_out, "the sandbox's ovn-controller does not handle packets");
    // The switch drops packets for a controller that is far behind.
    if (pause == kKnockInterval) KILN_TRY(testbed_.check());
    for (const auto& [port, chassis] : knocks_) {
      knock.source_port = port;
      if (pause == kKnockInterval || pause.count() == 50)
        KILN_TRY(testbed_.wire().send_now(kControlInterface, chassis, knock));
    }
    KILN_TRY(testbed_.wire().drain(receive));
    if (!knocks_.empty()) std::this_thread::sleep_for(pause);
  }
  return testbed_.wire().drain(receive);
}

bool Hosts::exceeds_mtu(const std::string& interface, const Ip& own, int size, const Attempt& attempt) const {
  const auto port = network_.ports().find(interface);
  if (attempt.probe->size == 0 || port == network_.ports().end()) return false;
  const Port& host = port->second;
  const std::optional<int> mtu =
      host.address(own).value_or(host.addresses.empty() ? HostAddress{} : host.addresses.front()).mtu;
  return mtu && size > *mtu;
}

/// A packet that is too large for a tunnel is lost on the userspace datapath. With some releases of the
/// kernel and of OVN, its sender is told instead.
bool Hosts::fits_cable(const std::string& interface, const Frame& frame) {
  const auto limit = cable_limits_.find(interface);
  const auto talk = conversations_.find(frame.id);
  if (limit == cable_limits_.end() || talk == conversations_.end()) return true;
  Attempt& attempt = *talk->second.attempt;
  const Chassis& nodes = testbed_.chassis();
  const bool is_tunnel = interface == kUnderlayInterface;
  const int needed = frame.size + nodes.tunnel_overhead();
  if (is_tunnel && !nodes.mtu_of("") && needed > network::kEthernetMtu)
    attempt.assumption = fmt::format("it assumes an underlay with an MTU of at least {}", needed);
  if (frame.size <= limit->second) return true;
  attempt.end(
      is_tunnel,
      is_tunnel
          ? fmt::format("a packet of {} bytes does not fit a tunnel over an underlay of {}, and its sender "
                        "may not be told; give the switch an `mtu` of at most {}",
                        frame.size, limit->second + nodes.tunnel_overhead(), limit->second)
          : fmt::format("a packet of {} bytes exceeds the `mtu` of {} that a node gives the {}", frame.size,
                        limit->second, interface));
  return false;
}

/// The MAC address to which an outside host answers. A chassis may route with an address of its own.
Mac Hosts::router_behind(const std::string& interface, const Frame& frame) const {
  if (frame.source_mac < chassis_mac(0) || frame.source_mac >= chassis_mac(kMostChassis))
    return frame.source_mac;
  for (const auto& [uuid, each] : network_.physical_switches())
    for (const Localnet& localnet : each->localnets)
      if (localnet.interface == interface && localnet.vlan == frame.vlan && !each->routers.empty())
        return each->routers.front().mac;
  return frame.source_mac;
}

void Hosts::send(Packet packet, Conversation& conversation) {
  Frame& frame = packet.frame;
  // A host knows the MTU of its own interface.
  while (frame.size > 0 && exceeds_mtu(packet.hop.interface, frame.source, frame.size, *conversation.attempt))
    --frame.size;
  int& mtu = conversation.attempt->mtu;
  if (frame.size > 0 && frame.size < conversation.attempt->probe->size && (mtu == 0 || frame.size < mtu))
    mtu = frame.size;
  conversation.last = std::move(packet);
  conversation.forwardings = 0;
  if (is_stepwise_)
    held_.push_back(&conversation);
  else
    transmit(conversation.last, conversation);
}

void Hosts::transmit(const Packet& packet, Conversation& conversation) {
  Attempt& attempt = *conversation.attempt;
  const FirstHop& hop = packet.hop;
  Frame frame = packet.frame;
  const auto note = [&](Reached reached, std::string reason) {
    attempt.reached = reached;
    if (!attempt.is_undecided) attempt.reason = std::move(reason);
  };
  if (!testbed_.wire().has(hop.interface))
    return attempt.end(false, hop.interface + " is not connected to any chassis that is up");
  const RouterLink* gateway = nullptr;
  if (hop.source_mac == kOutsideMac && network_.switches().contains(hop.on) && !frame.source.is_link_local())
    gateway = hop.mac ? forwarding_.only_router_on(hop.on, frame.source)
                      : forwarding_.only_router_to(hop.neighbour, hop.on);
  if (gateway != nullptr && !gateway->has_in_subnet(frame.source))
    attempt.proviso = {.reason = fmt::format(
                           "it works only if a physical router is on the network of switch {}; to route it "
                           "through a router's `uplink` instead, list the target's network in its `inbound`",
                           network_.switches().at(hop.on).label),
                       .hides_other_ways = true};
  const Neighbour neighbour{hop.interface, hop.vlan, hop.neighbour};
  const bool is_forwarded = !frame.bytes.empty();
  if (!hop.mac && hop.neighbour.is_link_local() && !neighbours_.contains(neighbour))
    if (const std::optional<Mac> mac = mac_in_link_local(hop, network_)) neighbours_[neighbour] = *mac;
  if (hop.mac || neighbours_.contains(neighbour)) {
    frame.source_mac = hop.source_mac;
    frame.destination_mac = hop.mac ? *hop.mac : neighbours_.at(neighbour);
    frame.vlan = hop.vlan;
    if (is_forwarded)
      return testbed_.wire().send(hop.interface,
                                  with_link_header(frame, frame.source_mac, frame.destination_mac, hop.vlan),
                                  frame.id);
    attempt.is_explained = attempt.lacks_neighbour = false;
    note(stage_of(frame.kind), loss_of(frame, attempt.receiver));
    return testbed_.wire().send(hop.interface, frame);
  }
  if (!is_forwarded) {
    const bool is_request = frame.kind == FrameKind::request;
    note(is_request ? Reached::source : Reached::target,
         fmt::format("{}{} got no answer to its {} for {}", is_request ? "" : "the request arrived, but ",
                     hop.interface, frame.source.v6 ? "neighbour solicitation" : "ARP request",
                     hop.neighbour.text()));
    attempt.is_explained = attempt.lacks_neighbour = !forwarding_.is_answered(hop.on, hop.neighbour);
    if (attempt.lacks_neighbour && !attempt.is_undecided)
      attempt.reason += fmt::format("; nothing on switch {} has {}", network_.switches().at(hop.on).label,
                                    hop.neighbour.text());
  }
  has_solicited_ = true;
  auto& queue = waiting_[neighbour];
  queue.emplace_back(packet, &conversation);
  // A physical router must not announce the packet's source as its own address.
  const Ip asker = !is_forwarded ? frame.source : frame.source.v6 ? link_local_of(kOutsideMac) : Ip{};
  if (queue.size() == 1)
    testbed_.wire().send(hop.interface,
                         {FrameKind::solicitation, hop.source_mac, 0, hop.vlan, asker, hop.neighbour});
}

void Hosts::on_frame(const std::string& interface, const Frame& frame) {
  if (interface == kControlInterface) {
    if (frame.kind == FrameKind::refusal) knocks_.erase(frame.destination_port);
    return;
  }
  if (frame.foreign_sequence) return;
  if (frame.kind == FrameKind::solicitation) return on_solicitation(interface, frame);
  // OVN answers for the source of its IPv6 health checks to a multicast address.
  if (frame.kind == FrameKind::advertisement && frame.destination_mac >> 32U == 0x3333)
    return on_advertisement(interface, frame);
  const auto found = network_.ports().find(interface);
  const bool is_for_port =
      found != network_.ports().end() && found->second.macs.contains(frame.destination_mac);
  const bool has_outside = found == network_.ports().end() || found->second.is_gateway;
  if (!is_for_port && !(has_outside && network_.is_outside_mac(frame.destination_mac))) return;
  if (frame.kind == FrameKind::advertisement) return on_advertisement(interface, frame);
  const Port* const port = is_for_port ? &found->second : nullptr;
  // A router advertisement has no id.
  const auto talk = frame.id != 0
                        ? conversations_.find(frame.id)
                        : std::ranges::find_if(conversations_, [&](const auto& each) {
                            return each.second.attempt->probe->exchange == Exchange::router_solicitation &&
                                   each.second.attempt->hop.interface == interface;
                          });
  if (talk == conversations_.end() || !talk->second.attempt->is_lost()) return;
  Conversation& conversation = talk->second;
  if (port == nullptr && forward(frame, conversation)) return;
  Attempt& attempt = *conversation.attempt;
  const bool is_router_echo =
      frame.kind == FrameKind::reply && frame.protocol == Protocol::icmp && attempt.receiver.empty();
  if (is_router_echo && attempt.doubt.empty() && testbed_.chassis().may_use_kernel()) {
    std::string doubt = answer_depends_on_datapath(*attempt.probe, frame, port, forwarding_);
    if (doubt.empty() || forwarding_.network().desired().defaults_version >= kRouterReplyGap.closed_by)
      attempt.doubt = std::move(doubt);
    else
      attempt.assumption = kRouterReplyGap.note;
  }
  if (frame.kind == FrameKind::refusal) return on_refusal(frame, conversation);
  // OVN itself answers some requests. Any other packet must be the one that is on its way.
  const Frame& awaited = conversation.last.frame;
  Frame received = frame;
  // Only TCP shows which part of its conversation a packet is.
  if (frame.protocol != Protocol::tcp && frame.is_from_client() == awaited.is_from_client())
    received.kind = awaited.kind;
  if (received.kind != awaited.kind &&
      !(frame.kind == FrameKind::reply && awaited.kind == FrameKind::request))
    return;
  if (frame.is_from_client())
    on_client_packet(interface, port, received, conversation);
  else
    on_server_packet(interface, port, received, conversation);
}

bool Hosts::take_questions_between_routers() {
  for (const auto& question : open_questions_) ++taken_questions_[question];
  return !std::exchange(open_questions_, {}).empty();
}

void Hosts::on_question_of_router(const Frame& frame) {
  if (const std::pair question(frame.source_mac, frame.destination);
      taken_questions_[question] < kMostQuestions)
    open_questions_.insert(question);
  // The question does not show which packet has caused it.
  if (conversations_.size() != 1) return;
  Conversation& only = conversations_.begin()->second;
  if (only.request.destination == frame.destination) only.attempt->is_unresolved = true;
}

void Hosts::on_solicitation(const std::string& interface, const Frame& frame) {
  if (frame.source == frame.destination) return;  // an announcement
  const Mac asker = router_behind(interface, frame);
  const bool is_from_router = network_.is_router_mac(asker);
  if (is_from_router && !network_.physical_owners(frame.destination).empty()) on_question_of_router(frame);
  const auto port = network_.ports().find(interface);
  Mac own = kOutsideMac;
  if (port != network_.ports().end() && has_address(port->second, frame.destination)) {
    own = port->second.address(frame.destination).value_or(HostAddress{}).mac;
  } else {
    const auto is_here = [&](const Localnet& localnet) { return localnet.interface == interface; };
    const bool has_outside = port == network_.ports().end() ||
                             std::ranges::any_of(network_.switches().at(port->second.on).localnets, is_here);
    const auto is_claimed = [&](const Claim& claim) { return claim.ip == frame.destination; };
    if (!has_outside || !network_.outside_answers(interface, frame.vlan, frame.destination) ||
        std::ranges::any_of(claims_, is_claimed))
      return;
  }
  router_is_learning_ = router_is_learning_ || is_from_router;
  testbed_.wire().send(interface,
                       {FrameKind::advertisement, own, asker, frame.vlan, frame.destination, frame.source});
}

void Hosts::on_advertisement(const std::string& interface, const Frame& frame) {
  const Neighbour neighbour{interface, frame.vlan, frame.source};
  auto waiting = waiting_.extract(neighbour);
  if (waiting.empty()) return;
  neighbours_[neighbour] = frame.source_mac;
  for (const auto& [packet, conversation] : waiting.mapped()) transmit(packet, *conversation);
}

/// Returns true if the physical routers take the frame back to OVN.
bool Hosts::forward(const Frame& frame, Conversation& conversation) {
  const Probe& probe = *conversation.attempt->probe;
  for (const End* const end : {&probe.from, &probe.to})
    if (end->is_outside && end->ip == frame.destination) return false;
  const std::vector<FirstHop>& hops = forwarding_.hops_of_physical_router(frame.destination);
  if (++conversation.forwardings <= kMostForwardings)
    for (const FirstHop& hop : hops) transmit({hop, frame}, conversation);
  return !hops.empty();
}

}  // namespace kiln::checks
