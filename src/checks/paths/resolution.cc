#include "checks/paths/resolution.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "checks/paths/first_hop.h"
#include "checks/paths/matcher.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"
#include "match/fields.h"

namespace kiln::checks {
namespace {

std::optional<Mac> mac_of(const Port& port, const Ip& ip) {
  const std::optional<HostAddress> address = port.address(ip);
  return address ? std::optional(address->mac) : std::nullopt;
}

bool is_on_link(const HostAddress& address, const Ip& ip) {
  return address.subnet && address.subnet->contains(ip);
}

Packet packet_between(const Resolution& resolution, const Port& answerer, bool is_request) {
  const auto& [asker, source, target] = resolution;
  Packet packet{match::protocols::kArp};
  packet.inport = {{is_request ? asker : &answerer}};
  packet.outport = {{is_request ? &answerer : asker}};
  const auto set = [&](const char* field, Number value) { packet.values[field] = {value}; };
  // It is not tracked, so each test of another connection state is false, even under a negation.
  set("ct.trk", 0);
  for (const char* const field : {"ct.new", "ct.est", "ct.rel", "ct.rpl", "ct.inv", "ct.snat", "ct.dnat"})
    packet.values[field] = {};
  const std::optional<Mac> own = mac_of(*asker, source);
  if (const std::optional<Mac> sender = is_request ? own : mac_of(answerer, target))
    for (const char* const field : {"eth.src", "arp.sha"}) set(field, *sender);
  if (own && !is_request)
    for (const char* const field : {"eth.dst", "arp.tha"}) set(field, *own);
  if (is_request) set("eth.dst", low_bits(48));
  for (const char* const field : {"eth.bcast", "eth.mcast"}) set(field, is_request ? 1 : 0);
  set("eth.type", 0x0806);
  set("arp.op", is_request ? 1 : 2);
  set("arp.spa", (is_request ? source : target).value);
  set("arp.tpa", (is_request ? target : source).value);
  return packet;
}

}  // namespace

Resolutions::Resolutions(const Network& network) : network_(network) {
  for (const auto& [uuid, each] : network.switches()) {
    std::vector<Port>& links = links_[uuid];
    for (const RouterLink& link : each.routers) links.push_back(link.port);
    for (const Localnet& localnet : each.localnets) links.push_back(localnet.port);
  }
}

void Resolutions::add_of_host(const End& host, const Ip& destination, std::set<Resolution>& found) const {
  for (const FirstHop& hop : first_hops(host, destination, network_))
    if (!hop.mac) found.insert({&network_.ports().at(host.port), host.ip, hop.neighbour});
}

void Resolutions::add_of_outside(const Ip& source, const Ip& destination, std::set<Resolution>& found) const {
  const std::vector<const Port*> owners = network_.owners(destination);
  for (const auto& [uuid, links] : links_) {
    bool on_link = std::ranges::find(owners, uuid, &Port::on) != owners.end();
    for (const Port& link : links)
      for (const HostAddress& address : link.addresses) on_link = on_link || is_on_link(address, destination);
    for (const Port& link : links)
      if (on_link && link.addresses.empty()) found.insert({&link, source, destination});
  }
}

/// A router knows the MAC addresses of ports, so it asks only for outside addresses.
void Resolutions::add_of_routers(const Ip& outside, std::set<Resolution>& found) const {
  std::set<Ip> neighbours{outside};
  for (const Route& route : network_.routes())
    if (route.prefix.contains(outside) && !network_.own_addresses().contains(route.next_hop))
      neighbours.insert(route.next_hop);
  for (const auto& [uuid, links] : links_)
    for (const Port& link : links)
      for (const HostAddress& address : link.addresses)
        for (const Ip& neighbour : neighbours)
          if (is_on_link(address, neighbour)) found.insert({&link, address.ip, neighbour});
}

std::set<Resolution> Resolutions::of(const Probe& probe, const Outcome& outcome) const {
  std::set<Resolution> found;
  if (probe.from.ip.v6) return found;
  const Ip destination = probe.destination().ip;
  if (probe.from.port.empty())
    add_of_outside(probe.from.ip, destination, found);
  else
    add_of_host(probe.from, destination, found);
  if (probe.to.is_outside && !probe.via) add_of_routers(destination, found);
  if (probe.from.port.empty() && outcome.reached >= Reached::network_back)
    add_of_routers(probe.from.ip, found);

  std::set<Ip> targets{probe.to.ip};
  for (const Translation* const translation : network_.translations_of(probe.to.ip, probe.service))
    for (const Via& inner : translation->inner) {
      targets.insert(inner.ip);
      if (network_.is_outside(inner.ip)) add_of_routers(inner.ip, found);
    }
  for (const Sent& sent : outcome.attempts) {
    const auto receiver = network_.ports().find(sent.receiver);
    if (receiver == network_.ports().end()) continue;
    for (const HostAddress& address : receiver->second.addresses) {
      if (!targets.contains(address.ip)) continue;
      add_of_host({sent.receiver, address.ip}, probe.from.ip, found);
      // A translated request can also have a new source, which lies behind the router.
      if (address.ip != destination) add_of_host({sent.receiver, address.ip}, destination, found);
    }
  }
  return found;
}

/// The ports that have the address. Any link can lead to an address that none has.
std::vector<const Port*> Resolutions::answerers(const Resolution& resolution) const {
  const std::vector<Port>& links = links_.at(resolution.asker->on);
  std::vector<const Port*> ports = network_.users(resolution.target);
  std::erase_if(ports, [&](const Port* port) { return port->on != resolution.asker->on; });
  for (const Port& link : links)
    if (mac_of(link, resolution.target)) ports.push_back(&link);
  if (!ports.empty()) return ports;
  for (const Port& link : links)
    if (&link != resolution.asker) ports.push_back(&link);
  return ports;
}

std::vector<ResolutionPacket> Resolutions::packets_of(const Resolution& resolution) const {
  std::vector<ResolutionPacket> packets;
  for (const Port* const answerer : answerers(resolution)) {
    for (const bool is_request : {true, false}) {
      Packet packet = packet_between(resolution, *answerer, is_request);
      packets.push_back({packet, is_request, true});
      packet.outport = {};
      packets.push_back({std::move(packet), is_request, false});
    }
    // If the switch itself answers, the reply keeps the inport of the request.
    Packet reply = packet_between(resolution, *answerer, false);
    reply.inport = reply.outport;
    packets.push_back({std::move(reply), false, true});
  }
  return packets;
}

}  // namespace kiln::checks
