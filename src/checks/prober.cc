#include "checks/prober.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <deque>
#include <functional>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "checks/adapt.h"
#include "checks/first_hop.h"
#include "checks/frame.h"
#include "ovsdb/deadline.h"

namespace kiln::checks {
namespace {

/// A dummy interface queues at most 100 frames, and an attempt can send it two at once.
constexpr std::size_t kBatch = 40;
constexpr std::size_t kMostBackends = 256;

Via destination_of(const Probe& probe) {
  return probe.via.value_or(Via{probe.to.ip, probe.service.port});
}

std::vector<const Translation*> translations_for(const Probe& probe, const Network& network) {
  const Via destination = destination_of(probe);
  return network.translations_of(destination.ip, {probe.service.protocol, destination.port});
}

/// A load balancer picks backends by a hash. After this many connections, the chance that one of them was
/// never picked is below 1 in 1,000.
std::size_t connections_to_reach(std::size_t backends) {
  const auto count = static_cast<double>(backends);
  return backends == 1 ? 1 : static_cast<std::size_t>(std::ceil(count * (std::log(count) + 7)));
}

/// Names a mistake in the backends of the probe's destination, or returns "".
std::string backend_hint(const Probe& probe, const Network& network) {
  if (!probe.to.port.empty() || network.is_outside(probe.to.ip)) return "";
  const std::vector<const Translation*> translations = translations_for(probe, network);
  if (translations.empty() && probe.service.protocol != Protocol::icmp)
    return "; no VIP or NAT rule translates " + probe.service.text() + " on this address";
  for (const Translation* const translation : translations) {
    if (translation->inner.empty()) return "; the VIP has no backends";
    for (const Via& inner : translation->inner)
      if (network.owners(inner.ip).empty() && !network.is_outside(inner.ip))
        return "; no port has the backend address " + inner.ip.text();
  }
  return "";
}

bool has_address(const Port& port, const Ip& ip) {
  return std::ranges::find(port.addresses, ip, &HostAddress::ip) != port.addresses.end();
}

/// False if connection tracking could take one probe for part of the other's connection.
bool can_share_round(const Probe& one, const Probe& other) {
  const int port = one.header.source_port;
  const int other_port = other.header.source_port;
  if (port == 0 || other_port == 0) return port == other_port;
  if (port != other_port && port != other.service.port && other_port != one.service.port) return true;
  const auto is_direct = [](const Probe& probe) {
    return !probe.via && !probe.from.port.empty() && !probe.to.port.empty();
  };
  const auto ends = [](const Probe& probe) {
    return std::set<Via>{{probe.from.ip, probe.header.source_port}, {probe.to.ip, probe.service.port}};
  };
  return is_direct(one) && is_direct(other) && ends(one) != ends(other);
}

}  // namespace

std::size_t backends_of(const Probe& probe, const Network& network) {
  std::size_t count = 1;
  for (const Translation* const translation : translations_for(probe, network))
    count = std::max(count, translation->inner.size());
  return count;
}

Prober::Prober(Testbed& testbed, std::vector<int> source_ports)
    : testbed_(testbed), network_(testbed.network()), source_ports_(std::move(source_ports)) {}

std::optional<Outcome> Prober::outcome_without_packets(const Probe& probe) const {
  for (const End* const end : {&probe.from, &probe.to}) {
    if (end->port.empty()) continue;
    const auto port = network_.ports().find(end->port);
    if (port == network_.ports().end() || !has_address(port->second, end->ip))
      return Outcome{Verdict::deny, "there is no port " + end->port + " with the address " + end->ip.text()};
    if (std::string why = testbed_.why_unbound(port->second); !why.empty()) {
      // An unmanaged chassis of that name may exist.
      const auto wanted = split(
          option_in(network_.table("Logical_Switch_Port").at(port->second.uuid), "requested-chassis"), ',');
      const bool may_exist = std::ranges::any_of(
          wanted, [&](const std::string& name) { return testbed_.chassis().is_unknown(name); });
      return Outcome{may_exist ? Verdict::unknown : Verdict::deny, std::move(why)};
    }
  }
  const Ip destination = destination_of(probe).ip;
  if (probe.from.ip == destination)
    return Outcome{Verdict::deny, "both ends have the same address, so the request never leaves the source"};
  if (backends_of(probe, network_) > kMostBackends)
    return Outcome{Verdict::unknown,
                   fmt::format("kiln probes a VIP with at most {} backends", kMostBackends)};
  if (!first_hops(probe.from, destination, network_).empty()) return std::nullopt;
  if (probe.from.port.empty())
    return Outcome{Verdict::deny,
                   "no localnet port or route leads from " + probe.from.ip.text() + " to the target"};
  return Outcome{Verdict::deny, probe.from.port + " has no route to " + destination.text() +
                                    ", because no router port is in its subnet"};
}

std::set<std::string> Prober::ports_for(const Probe& probe) const {
  std::set<std::string> labels;
  std::vector<Ip> addresses{destination_of(probe).ip};
  for (const Translation* const translation : translations_for(probe, network_))
    for (const Via& inner : translation->inner) addresses.push_back(inner.ip);
  for (const End* const end : {&probe.from, &probe.to}) {
    if (end->port.empty()) continue;
    labels.insert(end->port);
    for (const HostAddress& address : network_.ports().at(end->port).addresses)
      if (address.gateway) addresses.push_back(*address.gateway);
  }
  for (const Ip& ip : addresses)
    for (const Port* const owner : network_.owners(ip)) labels.insert(owner->label);
  return labels;
}

std::vector<Prober::Attempt> Prober::attempts_for(const Probe& probe) const {
  const std::vector<FirstHop> hops = first_hops(probe.from, destination_of(probe).ip, network_);
  std::vector<Attempt> attempts;
  // With a fixed source port, a load balancer always picks the same backend.
  const std::size_t count =
      probe.header.source_port != 0 ? 1 : connections_to_reach(backends_of(probe, network_));
  for (std::size_t number = 0; number < hops.size(); ++number)
    attempts.insert(attempts.end(), count, {&probe, number, hops[number]});
  return attempts;
}

Outcome Prober::combine(const std::vector<Attempt>& attempts) {
  const auto succeeded = [](const Attempt& attempt) { return attempt.reached == Reached::source_again; };
  const auto outcome_of = [](const Attempt& attempt, Verdict verdict) {
    return Outcome{verdict,          attempt.reason,     attempt.reached,    attempt.untranslated,
                   attempt.receiver, attempt.hop_number, attempt.source_port};
  };
  std::optional<Outcome> partial;
  for (const Attempt& good : attempts) {
    if (!succeeded(good)) continue;
    // With `via` only the probe's own target counts. Otherwise every backend must work.
    const auto bad = std::ranges::find_if(attempts, [&](const Attempt& other) {
      return other.hop_number == good.hop_number && !succeeded(other);
    });
    if (good.probe->via || bad == attempts.end()) return outcome_of(good, Verdict::allow);
    partial = outcome_of(*bad, bad->undecided ? Verdict::unknown : Verdict::partial);
    partial->reason = "it works with " + good.receiver + ", but not with every backend: " + bad->reason;
  }
  if (partial) return *partial;
  if (const auto open = std::ranges::find_if(attempts, &Attempt::undecided); open != attempts.end())
    return outcome_of(*open, Verdict::unknown);
  return outcome_of(*std::ranges::max_element(attempts, {}, &Attempt::reached), Verdict::deny);
}

std::vector<Sent> Prober::distinct(const std::vector<Attempt>& attempts, Verdict verdict) {
  std::vector<Sent> sent;
  std::set<std::pair<std::size_t, std::string>> arrivals;
  for (const Attempt& attempt : attempts) {
    if (verdict == Verdict::allow && attempt.reached != Reached::source_again) continue;
    if (attempt.receiver.empty() || arrivals.emplace(attempt.hop_number, attempt.receiver).second)
      sent.push_back({attempt.hop_number, attempt.source_port, attempt.receiver});
  }
  return sent;
}

Result<std::vector<Outcome>> Prober::run(const std::vector<Probe>& probes,
                                         const std::function<void(std::size_t)>& on_progress) {
  std::vector<Outcome> outcomes(probes.size());
  std::vector<std::size_t> open;
  std::set<std::string> labels;
  for (std::size_t at = 0; at < probes.size(); ++at) {
    if (std::optional<Outcome> known = outcome_without_packets(probes[at])) {
      outcomes[at] = std::move(*known);
      continue;
    }
    open.push_back(at);
    labels.merge(ports_for(probes[at]));
  }
  for (const Route& route : network_.routes())
    for (const Port* const owner : network_.owners(route.next_hop)) labels.insert(owner->label);
  KILN_TRY(testbed_.plug(labels));

  for (std::size_t next = 0; next < open.size();) {
    const std::size_t first = next;
    std::deque<std::vector<Attempt>> groups;
    std::vector<Attempt*> all;
    const auto fits = [&](const Attempt* other) {
      return can_share_round(probes[open[next]], *other->probe);
    };
    while (next < open.size() && all.size() < kBatch && std::ranges::all_of(all, fits))
      for (Attempt& attempt : groups.emplace_back(attempts_for(probes[open[next++]])))
        all.push_back(&attempt);
    while (!all.empty()) {
      // The attempts of one probe through different first hops would share a fixed source port.
      const auto is_repeated = [](const Attempt* one, const Attempt* other) {
        return one->probe == other->probe && one->probe->header.source_port != 0;
      };
      const auto size =
          static_cast<std::size_t>(std::ranges::adjacent_find(all, is_repeated) - all.begin()) + 1;
      const auto rest = all.begin() + static_cast<std::ptrdiff_t>(std::min({kBatch, size, all.size()}));
      KILN_TRY(send_round({all.begin(), rest}));
      all.erase(all.begin(), rest);
    }
    for (std::size_t at = first; at < next; ++at) {
      Outcome& outcome = outcomes[open[at]] = combine(groups[at - first]);
      outcome.attempts = distinct(groups[at - first], outcome.verdict);
      if (outcome.verdict != Verdict::allow) outcome.reason += backend_hint(probes[open[at]], network_);
    }
    on_progress(next + probes.size() - open.size());
  }
  return outcomes;
}

Result<Reached> Prober::replay(const Probe& probe, const Outcome& outcome) {
  Attempt attempt{&probe, outcome.first_hop,
                  first_hops(probe.from, destination_of(probe).ip, network_).at(outcome.first_hop),
                  outcome.source_port};
  KILN_TRY(exchange({&attempt}));
  return attempt.reached;
}

/// The userspace datapath drops a packet after a few recirculations. The sandbox reaches that limit sooner
/// than hosts do, because one chassis does the work of several. Such a drop is not a denial.
Result<> Prober::send_round(const std::vector<Attempt*>& attempts) {
  KILN_TRY_ASSIGN(const std::string before, testbed_.recirculation_drops());
  KILN_TRY(send_until_conclusive(attempts));
  KILN_TRY_ASSIGN(const std::string after, testbed_.recirculation_drops());
  if (after == before) return {};
  std::vector<Attempt*> failed = attempts;
  std::erase_if(failed, [](const Attempt* attempt) { return attempt->reached == Reached::source_again; });
  if (attempts.size() == 1 && !failed.empty()) {
    failed.front()->undecided = true;
    failed.front()->reason =
        "the path has more steps of NAT and connection tracking than the sandbox's datapath can follow on "
        "one chassis; check it between workloads with `kiln verify`";
    return {};
  }
  const auto middle = failed.begin() + (std::ssize(failed) / 2);
  if (middle != failed.begin()) KILN_TRY(send_round({failed.begin(), middle}));
  return middle == failed.end() ? Result<>() : send_round({middle, failed.end()});
}

/// A router loses or delays packets while it learns a neighbour. A failure therefore counts only in a round
/// in which no router was learning.
Result<> Prober::send_until_conclusive(std::vector<Attempt*> attempts) {
  const ovsdb::Deadline deadline(std::chrono::seconds(30));
  bool retried_hairpins = false;
  for (Duration pause{2};; pause = std::min(pause * 2, Duration{500})) {
    const bool has_fixed_ports = attempts.front()->probe->header.source_port != 0;
    if (std::exchange(had_fixed_ports_, has_fixed_ports) || has_fixed_ports ||
        used_ports_ + attempts.size() > source_ports_.size()) {
      KILN_TRY(testbed_.forget_connections());
      used_ports_ = 0;
    }
    for (Attempt* const attempt : attempts)
      attempt->source_port = has_fixed_ports ? attempt->probe->header.source_port
                                             : source_ports_[used_ports_++ % source_ports_.size()];
    KILN_TRY(exchange(attempts));
    std::erase_if(attempts, [](const Attempt* attempt) { return attempt->reached == Reached::source_again; });
    // A backend's first connection to itself adds a flow for the reply, which a cached flow can still hide.
    const auto is_hairpin = [](const Attempt* attempt) {
      return !attempt->receiver.empty() && attempt->receiver == attempt->probe->from.port;
    };
    if (std::ranges::any_of(attempts, is_hairpin) && !std::exchange(retried_hairpins, true)) {
      KILN_TRY(testbed_.vswitchd().call("revalidator/purge"));
      continue;
    }
    if (attempts.empty() || !router_is_learning_) return {};
    if (deadline.left() == Duration{0}) break;
    std::this_thread::sleep_for(pause);
  }
  for (Attempt* const attempt : attempts) {
    attempt->undecided = true;
    attempt->reason = "a router kept asking for the address of a next hop, and did not use the answer";
  }
  return {};
}

Result<> Prober::exchange(const std::vector<Attempt*>& attempts) {
  in_flight_.clear();
  waiting_.clear();
  router_is_learning_ = false;
  for (Attempt* const attempt : attempts) {
    const Probe& probe = *attempt->probe;
    const Via destination = destination_of(probe);
    *attempt = {&probe, attempt->hop_number, attempt->hop, attempt->source_port};
    attempt->request = {.kind = Frame::Kind::request,
                        .source = probe.from.ip,
                        .destination = destination.ip,
                        .protocol = probe.service.protocol,
                        .source_port = attempt->source_port,
                        .destination_port = probe.service.protocol == Protocol::icmp ? attempt->source_port
                                                                                     : destination.port,
                        .id = ++last_id_,
                        .header = probe.header};
    in_flight_[last_id_] = attempt;
    transmit(attempt->hop, attempt->request, *attempt);
  }
  Wire& wire = testbed_.wire();
  const Wire::Receive receive = [this](const std::string& interface, const Frame& frame) {
    on_frame(interface, frame);
  };
  const auto must_wait = [&] {
    return !wire.has_queued() && std::ranges::any_of(attempts, [](const Attempt* each) {
      return each->reached != Reached::source_again;
    });
  };
  while (wire.has_queued()) {
    KILN_TRY(wire.flush(receive));
    if (must_wait()) KILN_TRY(wire.drain(receive));
    // A packet can pass through ovn-controller twice: for a DNS lookup, and then for ARP.
    for (int pass = 0; pass < 2 && must_wait(); ++pass) KILN_TRY(await_controller(receive));
    if (must_wait()) KILN_TRY(wire.drain(receive));
  }
  in_flight_.clear();
  return {};
}

/// ovn-controller handles packets in order. Once it has rejected this one, it has handled all earlier ones.
Result<> Prober::await_controller(const Wire::Receive& receive) {
  const ovsdb::Deadline deadline(std::chrono::minutes(2));
  const Frame knock{.kind = Frame::Kind::request,
                    .source_mac = kControlMac,
                    .destination_mac = kOutsideMac,
                    .source = {false, 0xc0000201},
                    .destination = {false, 0xc0000202},
                    .protocol = Protocol::tcp,
                    .source_port = 1,
                    .destination_port = 1,
                    .id = ++last_id_};
  controller_answered_ = false;
  testbed_.wire().send(kControlInterface, knock);
  KILN_TRY(testbed_.wire().flush(receive));
  while (!controller_answered_) {
    if (deadline.left() == Duration{0})
      return fail(ErrorCode::timed_out, "the sandbox's ovn-controller does not handle packets");
    KILN_TRY(testbed_.check());
    KILN_TRY(testbed_.wire().wait(receive));
  }
  return {};
}

void Prober::transmit(const FirstHop& hop, Frame frame, Attempt& attempt) {
  const bool is_request = frame.kind == Frame::Kind::request;
  if (!testbed_.wire().has(hop.interface)) {
    attempt.reason = hop.interface + " is not connected to any chassis that is up";
    return;
  }
  frame.source_mac = hop.source_mac;
  frame.vlan = hop.vlan;
  const Neighbour neighbour{hop.interface, hop.vlan, hop.neighbour};
  if (hop.mac || neighbours_.contains(neighbour)) {
    frame.destination_mac = hop.mac ? *hop.mac : neighbours_.at(neighbour);
    attempt.reached = is_request ? Reached::network : Reached::network_back;
    attempt.reason = is_request
                         ? "the request did not arrive"
                         : "the request arrived at " + attempt.receiver + ", but the reply did not come back";
    return testbed_.wire().send(hop.interface, frame);
  }
  attempt.reached = is_request ? Reached::source : Reached::target;
  attempt.reason = fmt::format(
      "{}{} got no answer to its {} for {}", is_request ? "" : "the request arrived, but ", hop.interface,
      frame.source.v6 ? "neighbour solicitation" : "ARP request", hop.neighbour.text());
  std::vector<Waiting>& queue = waiting_[neighbour];
  queue.push_back({frame, &attempt});
  if (queue.size() == 1)
    testbed_.wire().send(
        hop.interface, {Frame::Kind::solicitation, hop.source_mac, 0, hop.vlan, frame.source, hop.neighbour});
}

void Prober::on_frame(const std::string& interface, const Frame& frame) {
  if (interface == kControlInterface) {
    controller_answered_ = controller_answered_ || frame.kind == Frame::Kind::reset;
    return;
  }
  if (frame.kind == Frame::Kind::solicitation) return on_solicitation(interface, frame);
  const bool is_for_host = is_outside_interface(interface)
                               ? frame.destination_mac == kOutsideMac
                               : network_.ports().at(interface).macs.contains(frame.destination_mac);
  if (!is_for_host) return;
  if (frame.kind == Frame::Kind::advertisement) return on_advertisement(interface, frame);
  const auto attempt = in_flight_.find(frame.id);
  if (attempt == in_flight_.end() || attempt->second->reached == Reached::source_again) return;
  if (frame.kind == Frame::Kind::request) on_request(interface, frame, *attempt->second);
  if (frame.kind == Frame::Kind::reply) on_reply(interface, frame, *attempt->second);
}

void Prober::on_solicitation(const std::string& interface, const Frame& frame) {
  if (frame.source == frame.destination) return;  // an announcement
  Mac own = kOutsideMac;
  if (is_outside_interface(interface)) {
    if (!network_.is_outside(frame.destination)) return;
  } else {
    const std::vector<HostAddress>& addresses = network_.ports().at(interface).addresses;
    const auto address = std::ranges::find(addresses, frame.destination, &HostAddress::ip);
    if (address == addresses.end()) return;
    own = address->mac;
  }
  router_is_learning_ = router_is_learning_ || network_.is_router_mac(frame.source_mac);
  testbed_.wire().send(interface, {Frame::Kind::advertisement, own, frame.source_mac, frame.vlan,
                                   frame.destination, frame.source});
}

void Prober::on_advertisement(const std::string& interface, const Frame& frame) {
  const Neighbour neighbour{interface, frame.vlan, frame.source};
  auto waiting = waiting_.extract(neighbour);
  if (waiting.empty()) return;
  neighbours_[neighbour] = frame.source_mac;
  for (const auto& [held, attempt] : waiting.mapped())
    transmit({interface, held.vlan, held.source_mac, frame.source_mac}, held, *attempt);
}

void Prober::on_request(const std::string& interface, const Frame& frame, Attempt& attempt) {
  const Port* const port = is_outside_interface(interface) ? nullptr : &network_.ports().at(interface);
  const bool is_own = port != nullptr && has_address(*port, frame.destination);
  const std::string& target = attempt.probe->to.port;
  if (!is_own && !network_.is_outside(frame.destination)) {
    if (port == nullptr) return;
    attempt.undecided = true;
    attempt.reason =
        "the request was routed to " + interface + ", and kiln cannot know whether that host forwards it";
    return;
  }
  if (!target.empty() && target != interface) return;
  const Service& service = attempt.probe->service;
  if (attempt.probe->via && service.protocol != Protocol::icmp && frame.destination_port != service.port)
    return;
  attempt.receiver = interface;
  attempt.reached = Reached::target;
  const Frame reply{Frame::Kind::reply,
                    0,
                    0,
                    0,
                    frame.destination,
                    frame.source,
                    frame.protocol,
                    frame.destination_port,
                    frame.source_port,
                    frame.id,
                    attempt.probe->header};
  const FirstHop back{interface, frame.vlan, frame.destination_mac, frame.source_mac};
  if (!is_own) {
    attempt.untranslated = port == nullptr && frame.source.is_private() && !frame.destination.is_private() &&
                           network_.needs_route_back(frame.source_mac, frame.destination);
    return transmit(back, reply, attempt);
  }
  const std::vector<FirstHop> hops = first_hops({interface, frame.destination}, frame.source, network_);
  if (hops.empty())
    attempt.reason = "the request arrived, but " + interface + " has no route back to " + frame.source.text();
  else  // Of several possible gateways, the host uses the one that the request came from.
    transmit(hops.size() == 1 ? hops.front() : back, reply, attempt);
}

void Prober::on_reply(const std::string& interface, const Frame& frame, Attempt& attempt) {
  const Frame& request = attempt.request;
  if (interface != attempt.hop.interface &&
      !(is_outside_interface(interface) && is_outside_interface(attempt.hop.interface))) {
    if (is_outside_interface(interface) || has_address(network_.ports().at(interface), frame.destination))
      return;
    attempt.undecided = true;
    attempt.reason =
        "the reply was routed to " + interface + ", and kiln cannot know whether that host forwards it";
    return;
  }
  if (attempt.receiver.empty() && !attempt.probe->to.port.empty())
    return;  // a router answered, not the target
  if (frame.source == request.destination && frame.destination == request.source &&
      frame.source_port == request.destination_port && frame.destination_port == request.source_port) {
    attempt.reached = Reached::source_again;
    attempt.reason.clear();
    attempt.undecided = false;
    return;
  }
  attempt.reached = Reached::wrong_address;
  attempt.reason = fmt::format(
      "the request was sent to {} port {}, but the reply came from {} port {}, so the source ignores it",
      request.destination.text(), request.destination_port, frame.source.text(), frame.source_port);
}

}  // namespace kiln::checks
