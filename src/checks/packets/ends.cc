#include <fmt/format.h>

#include <utility>

#include "checks/packets/hosts.h"
#include "checks/packets/setup_messages.h"
#include "checks/paths/uncertain_replies.h"

// What the two ends of a conversation do with its packets. hosts.cc has the links between them.

namespace kiln::checks {
namespace {

using FrameKind = Frame::Kind;

constexpr int kMostCorrections = 4;

void complete(Attempt& attempt) {
  attempt.reached = Reached::source_again;
  if (!attempt.is_undecided) attempt.reason.clear();
  if (!attempt.doubt.empty()) attempt.end(true, attempt.doubt);
}

}  // namespace

void Attempt::end(bool as_undecided, std::string why) {
  (as_undecided ? is_undecided : is_explained) = true;
  reason = std::move(why);
}

void Hosts::on_refusal(const Frame& frame, Conversation& conversation) {
  Attempt& attempt = *conversation.attempt;
  Packet packet = conversation.last;
  if (frame.mtu == 0) {
    if (!std::exchange(attempt.is_explained, true)) attempt.reason += "; OVN refused it";
  } else if (frame.destination == packet.frame.source &&
             frame.refused_destination == packet.frame.destination && frame.mtu < packet.frame.size &&
             ++conversation.corrections <= kMostCorrections) {
    packet.frame.size = frame.mtu;
    send(std::move(packet), conversation);
  } else {
    attempt.end(
        false,
        fmt::format("a packet of {} bytes is too large, and its sender cannot use the ICMP error about it",
                    packet.frame.size));
  }
}

void Hosts::on_client_packet(const std::string& interface, const Port* port, const Frame& frame,
                             Conversation& conversation) {
  Attempt& attempt = *conversation.attempt;
  const Probe& probe = *attempt.probe;
  if (port != nullptr && port->is_remote)
    return attempt.end(
        true, "the request leaves through port " + interface + ", and kiln cannot know what lies behind it");
  const bool is_own = port != nullptr && has_address(*port, frame.destination);
  const bool is_for_outside =
      network_.is_outside(frame.destination) || (probe.to.is_outside && probe.to.ip == frame.destination);
  if (port != nullptr && !is_own && !is_for_outside)
    return attempt.end(true, "the request was routed to " + interface +
                                 ", and kiln cannot know whether that host forwards it");
  if (!forwarding_.is_target(probe, {is_own ? port : nullptr, {frame.destination, frame.destination_port}})) {
    attempt.is_elsewhere = probe.via.has_value();
    attempt.other_receiver = interface;
    if (frame.kind == FrameKind::request)
      attempt.end(false, "the request did not arrive, but went to " + interface);
    return;
  }
  if (!is_own && !is_for_outside)
    attempt.doubt = fmt::format(
        "the request for {} left through {}, although a logical network uses that address, and kiln cannot "
        "know whether an outside host has it; connect the router to that network, or use another address",
        frame.destination.text(), interface);
  if (exceeds_mtu(interface, frame.destination, frame.size, attempt))
    return attempt.end(false,
                       fmt::format("a packet of {} bytes exceeds the MTU of {}, and its sender is not told",
                                   frame.size, interface));
  attempt.is_elsewhere = false;
  if (is_own && frame.kind == FrameKind::request)
    if (std::string doubt = reply_depends_on_hairpin(probe, frame, *port, network_); !doubt.empty()) {
      attempt.reached = Reached::target;
      attempt.receiver = interface;
      return attempt.end(true, std::move(doubt));
    }
  const Via client{frame.source, frame.source_port};
  if (frame.kind == FrameKind::request) attempt.client = client;
  if (client != attempt.client && !attempt.doubt.empty()) return attempt.end(true, attempt.doubt);
  if (client != attempt.client)
    return attempt.end(
        false,
        fmt::format(
            frame.protocol == Protocol::tcp
                ? fmt::runtime("the SYN came from {} port {}, but a later segment from {} port {}, so the "
                               "target resets the connection")
                : fmt::runtime("the first request came from {} port {}, but the next one from {} port {}"),
            attempt.client.ip.text(), attempt.client.port, client.ip.text(), client.port));
  if (frame.kind == FrameKind::acknowledgement) return complete(attempt);
  if (attempt.arrivals != nullptr && attempt.receiver.empty()) {
    const std::pair own(attempt.source_port, attempt.ttl);
    const auto first =
        attempt.arrivals->try_emplace({interface, {frame.destination, frame.destination_port}}, own).first;
    attempt.is_duplicate = first->second != own;
    if (attempt.is_duplicate) return;
  }
  attempt.receiver = interface;
  answer(interface, is_own ? port : nullptr, frame, conversation);
}

/// `port` is null unless the host has the packet's destination address.
void Hosts::answer(const std::string& interface, const Port* port, const Frame& frame,
                   Conversation& conversation) {
  Attempt& attempt = *conversation.attempt;
  Frame reply{.kind = frame.kind == FrameKind::request ? FrameKind::reply : FrameKind::data_reply,
              .source = frame.destination,
              .destination = frame.source,
              .protocol = frame.protocol,
              .source_port = frame.destination_port,
              .destination_port = frame.source_port,
              .id = frame.id,
              .header = conversation.request.header,
              .size = conversation.last.frame.size == 0 ? 0 : frame.size,
              .payload = frame.payload.empty() ? "" : empty_dns_answer(frame.payload)};
  const FirstHop back{interface, frame.vlan, frame.destination_mac, router_behind(interface, frame)};
  if (port == nullptr) {
    if (!network_.ports().contains(interface) && frame.source == conversation.request.source &&
        frame.source.is_private() && !frame.destination.is_private() &&
        network_.needs_route_back(*back.mac, frame.source, frame.destination))
      attempt.proviso = {
          "the request left OVN with a private source address, so a reply needs SNAT or a route outside of "
          "OVN",
          "without SNAT, the reply needs a route outside of OVN"};
    return send({back, std::move(reply)}, conversation);
  }
  const std::vector<FirstHop> hops =
      first_hops({interface, frame.destination}, frame.source, network_, attempt.probe->uses_gateways);
  if (hops.empty()) {
    attempt.reached = Reached::target;
    return attempt.end(
        false, "the request arrived, but " + interface + " has no route back to " + frame.source.text());
  }
  // Unless the rows name its gateways, the host uses the one that the request came from.
  const auto turn =
      (static_cast<std::size_t>(attempt.source_port) * 31) + static_cast<std::size_t>(attempt.ttl);
  send({hops.size() == 1 || hops.front().is_arbitrary ? hops[turn % hops.size()] : back, std::move(reply)},
       conversation);
}

void Hosts::on_server_packet(const std::string& interface, const Port* port, const Frame& frame,
                             Conversation& conversation) {
  Attempt& attempt = *conversation.attempt;
  const Probe& probe = *attempt.probe;
  const Frame& request = conversation.request;
  const bool is_at_source =
      port == nullptr ? attempt.hop.source_mac == kOutsideMac : interface == attempt.hop.interface;
  if (!is_at_source) {
    if (port != nullptr && (port->is_remote || !has_address(*port, frame.destination)))
      return attempt.end(true, "the reply was routed to " + interface +
                                   ", and kiln cannot know whether that host forwards it");
    return attempt.end(false,
                       "the request arrived at " + attempt.receiver + ", but the reply went to " + interface);
  }
  const bool may_be_from_ovn =
      probe.exchange != Exchange::connection || (probe.to.port.empty() && !probe.via);
  if (attempt.receiver.empty() && !may_be_from_ovn) return;
  // ping recognises a reply by its identifier, whichever address it comes from.
  const bool is_from_other = frame.source != request.destination && frame.protocol != Protocol::icmp;
  if (probe.is_unicast() &&
      (is_from_other || frame.destination != request.source ||
       frame.source_port != request.destination_port || frame.destination_port != request.source_port)) {
    // After the handshake, the connection has got further than that.
    if (frame.kind == FrameKind::reply) attempt.reached = Reached::wrong_address;
    if (frame.kind != FrameKind::reply && !attempt.doubt.empty()) return attempt.end(true, attempt.doubt);
    attempt.reason = fmt::format(
        "the request was sent to {} port {}, but the {} came from {} port {}, so the source ignores it",
        request.destination.text(), request.destination_port,
        frame.kind == FrameKind::reply ? "reply" : "data", frame.source.text(), frame.source_port);
    return;
  }
  if (exceeds_mtu(interface, frame.destination, frame.size, attempt))
    return attempt.end(false,
                       fmt::format("a reply of {} bytes exceeds the MTU of {}, and its sender is not told",
                                   frame.size, interface));
  attempt.answer = frame.payload;
  // Connection tracking and NAT treat the later packets of any flow differently from its first.
  const bool is_tcp = frame.protocol == Protocol::tcp;
  if (!is_tcp &&
      (frame.kind != FrameKind::reply || attempt.receiver.empty() || probe.exchange != Exchange::connection))
    return complete(attempt);
  Frame next = request;
  next.kind = frame.kind == FrameKind::reply ? FrameKind::data : FrameKind::acknowledgement;
  next.size = is_tcp && frame.kind == FrameKind::reply ? probe.size : 0;
  send({attempt.hop, std::move(next)}, conversation);
}

}  // namespace kiln::checks
