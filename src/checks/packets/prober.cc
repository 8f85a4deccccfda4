#include "checks/packets/prober.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/packets/rounds.h"
#include "checks/paths/dns_responder.h"
#include "checks/paths/first_hop.h"
#include "checks/paths/gateways.h"
#include "ovsdb/deadline.h"

namespace kiln::checks {
namespace {

/// The attempts of so many probes are in memory at a time.
constexpr std::size_t kProbesAtOnce = 2000;
constexpr std::size_t kMostAssignments = 16;
constexpr int kHighestTtl = 255;
constexpr int kMostRepeats = 5;

/// OVN picks backends and paths by a hash. After this many attempts, the chance that one of so many equal
/// choices was never picked is below one in a million.
std::size_t attempts_to_cover(std::size_t choices) {
  const auto count = static_cast<double>(choices);
  return choices == 1 ? 1 : static_cast<std::size_t>(std::ceil(count * (std::log(count) + 14)));
}

/// The hash includes the source port and the TTL. Where the first cannot vary, the second does.
bool varies_ttl(const Probe& probe) {
  return probe.service.protocol == Protocol::icmp || probe.fixed_source_port() != 0;
}

/// Names a mistake in the backends of the probe's destination, or returns "".
std::string backend_hint(const Probe& probe, const Network& network) {
  if (!probe.to.port.empty() || probe.exchange != Exchange::connection || probe.to.is_outside) return "";
  const std::vector<const Translation*> translations =
      network.translations_of(probe.destination().ip, {probe.service.protocol, probe.destination().port});
  if (translations.empty() && probe.service.protocol != Protocol::icmp)
    return "; no VIP or NAT rule translates " + probe.service.text() + " on this address";
  for (const Translation* const translation : translations) {
    if (translation->inner.empty()) return "; the VIP has no backends";
    for (const Via& inner : translation->inner)
      if (network.users(inner.ip).empty() && !network.is_outside(inner.ip) &&
          !network.is_translated(inner.ip))
        return "; no port has the backend address " + inner.ip.text();
  }
  return "";
}

std::unique_ptr<const RequestAddresses> addresses_of(const Probe& probe, const Course& course) {
  if (probe.header.source_port == 0 || probe.exchange != Exchange::connection || course.is_cut_short)
    return nullptr;
  auto addresses = std::make_unique<RequestAddresses>(course.sources, course.destinations,
                                                      std::ranges::none_of(course.rows, has_port_range));
  addresses->sources.insert(probe.from.ip);
  addresses->destinations.insert(probe.destination());
  return addresses;
}

bool sets_dscp(const Course& course, const Rules& rules) {
  const auto marks = [&](const Rule* rule) {
    return rule->table == "QoS" &&
           std::ranges::any_of(
               ovsdb::column(rules.network().table("QoS").at(rule->uuid), "action").pairs(),
               [](const auto& action) { return action.first == ovsdb::Atom(std::string("dscp")); });
  };
  return std::ranges::any_of(course.datapaths,
                             [&](const Uuid& uuid) { return std::ranges::any_of(rules.on(uuid), marks); });
}

/// Each way to give the shared addresses to their ports. The first holder of an address needs no claim.
std::vector<std::vector<Claim>> assignments_of(const Probe& probe, std::set<std::pair<Uuid, Ip>> shared,
                                               const Network& network) {
  std::vector<Claim> fixed;
  for (const End* const end : {&probe.from, &probe.to}) {
    const auto port = network.ports().find(end->port);
    if (port == network.ports().end() || port->second.is_assigned(end->ip) || end->ip.is_link_local())
      continue;
    const Uuid& on = port->second.on;
    shared.erase({on, end->ip});
    if (const auto holders = network.holders(on, end->ip);
        holders.empty() || holders.front() != &port->second)
      fixed.push_back({on, end->ip, end->port});
  }
  std::vector<std::vector<Claim>> assignments{fixed};
  for (const auto& [on, ip] : shared) {
    const std::vector<const Port*> holders = network.holders(on, ip);
    const std::size_t before = assignments.size();
    for (std::size_t at = 1; at < holders.size() && assignments.size() <= kMostAssignments; ++at)
      for (std::size_t each = 0; each < before; ++each)
        assignments.emplace_back(std::vector(assignments[each])).push_back({on, ip, holders[at]->label});
  }
  for (std::vector<Claim>& claims : assignments) std::ranges::sort(claims);
  return assignments;
}

}  // namespace

Prober::Prober(Testbed& testbed, const Forwarding& forwarding, const UnsupportedSettings& unsupported,
               std::vector<int> source_ports)
    : testbed_(testbed),
      forwarding_(forwarding),
      network_(testbed.network()),
      hosts_(testbed, forwarding),
      unsupported_(unsupported),
      source_ports_(std::move(source_ports)) {}

std::optional<Outcome> Prober::outcome_without_packets(const Probe& probe) const {
  for (const End* const end : {&probe.from, &probe.to}) {
    if (end->port.empty()) continue;
    const auto port = network_.ports().find(end->port);
    if (port == network_.ports().end() || !port->second.address(end->ip))
      return without_packets(Verdict::deny,
                             "there is no port " + end->port + " with the address " + end->ip.text());
    if (std::string why = testbed_.why_unbound(port->second); !why.empty()) {
      // An unmanaged chassis of that name may exist.
      const auto wanted = split(
          option_in(network_.table("Logical_Switch_Port").at(port->second.uuid), "requested-chassis"), ',');
      const bool may_exist = std::ranges::any_of(
          wanted, [&](const std::string& name) { return testbed_.chassis().is_unknown(name); });
      return without_packets(may_exist ? Verdict::unknown : Verdict::deny, std::move(why));
    }
  }
  const auto switch_of = [&](const End& end) { return network_.ports().at(end.port).on; };
  const bool share_address = probe.from.ip == probe.to.ip && !probe.from.port.empty() &&
                             !probe.to.port.empty() && probe.from.port != probe.to.port &&
                             switch_of(probe.from) == switch_of(probe.to);
  if (share_address || probe.from.ip == probe.destination().ip)
    return without_packets(Verdict::deny,
                           "both ends have the same address, so the request never leaves the source");
  return std::nullopt;
}

bool Prober::is_open(const Course& course) const {
  const auto is_bound = [&](const Arrival& arrival) {
    return arrival.port == nullptr || testbed_.why_unbound(*arrival.port).empty();
  };
  return course.is_cut_short || std::ranges::any_of(course.open, is_bound);
}

/// The sandbox's load balancers have neither health checks nor session affinity.
void Prober::note_balancers(const Course& course, Way& way, Trial& trial) const {
  for (const Translation* const vip : monitored_vips(course, network_))
    for (const Arrival& arrival : course.open)
      if (vip->covers(trial.probe->service.protocol, vip->outer.port) &&
          std::ranges::count(course.destinations, vip->outer) > 0 &&
          std::ranges::count(vip->inner, arrival.destination) > 0 &&
          (arrival.port == nullptr || testbed_.can_plug(*arrival.port)))
        trial.backends.emplace(arrival, vip);
  for (const network::Row* const row : course.rows) {
    if (row->kind != &catalog::load_balancer() || !way.is_open || row->option("affinity_timeout").empty())
      continue;
    const std::string affinity = "the session affinity of " + network_.title_of(*row);
    trial.assumptions.insert(affinity + " was not tested");
    if (!way.doubt.empty() || !testbed_.chassis().uses_userspace().value_or(false)) continue;
    way.doubt = "on the userspace datapath, " + affinity +
                " loses the first connection of each client; use `selection-fields` instead";
    way.doubts_denial = false;
  }
}

/// The sandbox's datapath keeps a TCP connection of which it sees only one direction. The kernel's does not.
void Prober::note_tracking(const Course& course, Way& way, const Probe& probe) const {
  const auto is_with_source = [&](const Arrival& arrival) {
    return arrival.port != nullptr && !probe.from.port.empty() &&
           seat_of(arrival.port->label, testbed_.seats()) == seat_of(probe.from.port, testbed_.seats());
  };
  const auto is_switch = [](const network::Row* row) { return row->kind == &catalog::logical_switch(); };
  if (probe.service.protocol != Protocol::tcp || !way.doubt.empty() || !testbed_.chassis().may_use_kernel() ||
      !testbed_.chassis().several_may_be_up())
    return;
  for (const auto& [on, router] : one_way_switches_)
    if (course.datapaths.contains(on->uuid) && course.datapaths.contains(router->uuid) &&
        std::ranges::any_of(course.rows,
                            [&](const network::Row* row) { return row != on && is_switch(row); }) &&
        !std::ranges::all_of(course.open, is_with_source)) {
      way.doubt = "the kernel datapath drops it, because " + network_.title_of(*on) +
                  " has a load balancer and sees only one direction of it";
      way.doubts_denial = false;
    }
}

/// A node without an address of its own redirects with that of the gateway port. The physical switches then
/// deliver the gateway's traffic to that node, whichever guest has sent.
void Prober::note_redirection(const Course& course, Way& way, Trial& trial) const {
  const Chassis& nodes = testbed_.chassis();
  for (const network::Row* const port : course.rows) {
    if (!redirects_by_bridge(*port)) continue;
    for (const network::Gateway& gateway : gateways_of(network_.model(), *port->parent))
      for (const std::string& physnet : physnets_of_redirection(gateway, network_)) {
        const std::string address =
            "its own address for the physical network " + physnet + " in `ovn-chassis-mac-mappings`";
        const bool is_lacking = nodes.lacks_own_mac(physnet, active_node(gateway, nodes));
        if (way.is_open && !is_lacking && !std::ranges::all_of(nodes.hosts(), Chassis::has_name))
          trial.assumptions.insert("it assumes that each node has " + address +
                                   ", which `redirect-type = \"bridged\"` needs");
        if (!way.doubt.empty() || !is_lacking) continue;
        way.doubt = fmt::format("{} has `redirect-type = \"bridged\"`, so each node needs {}",
                                network_.title_of(*port), address);
        way.doubts_denial = false;
      }
  }
}

/// Connection tracking could take a request from the destination port of another probe for its reply.
void Prober::avoid_source_ports(const Course& course) {
  for (const Via& destination : course.destinations)
    if (source_ports_.size() > 1 && std::ranges::binary_search(source_ports_, destination.port))
      std::erase(source_ports_, destination.port);
}

/// Returns the outcome if no packet is needed for it. Otherwise it adds the ports to plug to `labels`.
std::optional<Outcome> Prober::prepare(Trial& trial, std::set<std::string>& labels) {
  const Probe& probe = *trial.probe;
  if (std::optional<Outcome> known = outcome_without_packets(probe)) return known;
  const std::vector<Course> courses = forwarding_.follow(probe);
  if (courses.empty())
    return without_packets(
        Verdict::deny, probe.from.port.empty()
                           ? "no localnet port or route leads from " + probe.from.ip.text() + " to the target"
                           : probe.from.port + " has no route to " + probe.destination().ip.text());
  std::set<std::pair<Uuid, Ip>> shared;
  bool is_translated = !probe.to.translator;
  for (const Course& course : courses) {
    const bool has_one_balancer =
        course.chooses_only_backend && course.open.size() == course.choices && !probe.via;
    Way& way = trial.ways.emplace_back(Way{course.hop, is_open(course), course.choices, has_one_balancer,
                                           course.destinations.size() > 2, unsupported_.on(course, probe)});
    if (way.is_open && (course.is_cut_short || way.choices > kMostChoices))
      return without_packets(
          Verdict::unknown,
          fmt::format("kiln probes at most {} combinations of backends and paths", kMostChoices));
    if (way.is_open && varies_ttl(probe) && way.choices > 1 &&
        (probe.header.ttl != Header().ttl ||
         std::cmp_greater(attempts_to_cover(way.choices), kHighestTtl - probe.header.ttl)))
      way.doubt = fmt::format(
          "kiln can vary only the TTL of this probe, which may not reach all {} combinations of backends and "
          "paths",
          way.choices);
    if (way.is_open && way.choices > 1 && may_ping_router(probe, network_) &&
        sets_dscp(course, forwarding_.rules()))
      way.doubt =
          "a QoS rule sets the DSCP, so kiln cannot make a router's reply take each of its equal routes; "
          "ping a port instead";
    if (!way.is_open) way.rank = {course.drops_way_to_target, course.rows.size()};
    way.addresses = addresses_of(probe, course);
    note_balancers(course, way, trial);
    note_tracking(course, way, probe);
    note_redirection(course, way, trial);
    one_sided_.watch(probe, course);
    avoid_source_ports(course);
    if (network_.ports().contains(course.hop.interface)) labels.insert(course.hop.interface);
    for (const Port* const host : course.hosts) labels.insert(host->label);
    shared.insert(course.shared.begin(), course.shared.end());
    for (const auto& neighbour : course.physical_neighbours)
      if (way.is_open && resolved_.insert(neighbour).second) trial.teaches = true;
    if (course.unassigned) trial.unassigned = course.unassigned;
    is_translated = is_translated ||
                    std::ranges::count(course.rows, probe.to.translator, &network::Row::uuid) > 0 ||
                    course.drop != nullptr;
  }
  if (!is_translated)
    return without_packets(
        Verdict::deny, "it is on no switch or router that the request for " + probe.to.ip.text() + " passes");
  trial.claims = assignments_of(probe, std::move(shared), network_);
  if (trial.claims.size() > kMostAssignments)
    return without_packets(
        Verdict::unknown,
        fmt::format("kiln tries at most {} ways to assign shared addresses to ports", kMostAssignments));
  return std::nullopt;
}

/// The first attempts of a way are enough where the rows leave no choice, or if they reach every backend. An
/// outside host tries the routers that cannot lead to the target only if the others fail.
void Prober::add_attempts(Trial& trial) const {
  const bool may_spare = !testbed_.is_exhaustive();
  const Probe& probe = *trial.probe;
  const bool can_wait = may_spare && probe.from.is_outside &&
                        std::ranges::any_of(trial.ways, &Way::is_open) &&
                        std::ranges::none_of(trial.attempts, &Attempt::is_lost);
  for (std::size_t number = 0; number < trial.ways.size(); ++number)
    for (const std::vector<Claim>& claims : trial.claims) {
      Way& way = trial.ways[number];
      if (can_wait && !way.is_open) continue;
      std::size_t sent = 0;
      std::set<std::string> receivers;
      bool has_arrived = false;
      bool is_unresolved = may_spare && way.has_one_balancer;
      bool may_stop = may_spare;
      for (const Attempt& attempt : trial.attempts) {
        if (attempt.first_hop != number || attempt.claims != claims) continue;
        ++sent;
        // NAT may give its repeat another port, and so another backend.
        if (attempt.reached >= Reached::target && !attempt.succeeded()) may_stop = false;
        has_arrived = has_arrived || attempt.reached >= Reached::target;
        is_unresolved = is_unresolved && attempt.is_unresolved && attempt.reached < Reached::target;
        if (attempt.reached >= Reached::target)
          receivers.insert(attempt.receiver);
        else if (attempt.is_elsewhere)
          receivers.insert(attempt.other_receiver);
      }
      // Each choice has been tried once as many hosts have received the request.
      if (sent > 0 && ((!way.is_open && !has_arrived) || (may_stop && receivers.size() == way.choices)))
        continue;
      // A request that does not get to its load balancer has no choice.
      if (sent > 0 && is_unresolved) continue;
      const std::size_t choices = std::min(way.choices, kMostChoices);
      std::size_t wanted = std::clamp(sent + 1 + (sent / 4), choices, attempts_to_cover(choices));
      if (sent == 0 && !way.is_open) wanted = 1;
      FirstArrivals* const arrivals =
          may_stop && way.has_one_balancer && way.choices > 1 && trial.claims.size() == 1 ? &way.arrivals
                                                                                          : nullptr;
      for (; sent < wanted; ++sent) {
        const bool has_other_ttl = varies_ttl(probe) && probe.header.ttl == Header().ttl;
        const int ttl = has_other_ttl ? std::min(probe.header.ttl + static_cast<int>(sent), kHighestTtl)
                                      : probe.header.ttl;
        trial.attempts.push_back(
            {{number, 0, ttl, claims, probe.entry}, &probe, way.hop, arrivals, way.addresses.get()});
      }
    }
}

Result<> Prober::decide(std::span<Trial> trials, const std::function<void(std::size_t)>& on_progress) {
  for (;;) {
    std::vector<Attempt*> wave;
    std::size_t finished = 0;
    for (Trial& trial : trials) {
      const std::size_t before = trial.attempts.size();
      add_attempts(trial);
      finished += trial.attempts.size() == before ? 1 : 0;
      for (Attempt& attempt : std::span(trial.attempts).subspan(before)) wave.push_back(&attempt);
    }
    on_progress(finished);
    if (wave.empty()) break;
    KILN_TRY(send(wave));
    if (hosts_.has_questions_between_routers()) KILN_TRY(repeat_lost(trials));
  }
  KILN_TRY(repeat_lost(trials));
  for (Trial& trial : trials) std::erase_if(trial.attempts, std::mem_fn(&Attempt::is_duplicate));
  return {};
}

/// Further repeats follow only if a packet met the limit of the datapath, or routers were still learning
/// each other. The packets that they held back meanwhile can disturb one more repeat. Each router on a path
/// may need a repeat of its own, so one that follows a new MAC binding does not count towards the limit.
Result<> Prober::repeat_lost(std::span<Trial> trials) {
  bool was_learning = false;
  bool is_split = false;
  std::set<Attempt*> on_split_paths;
  for (int repeat = 0, limit = kMostRepeats; repeat < limit; ++repeat) {
    std::vector<Attempt*> lost;
    for (Trial& trial : trials)
      for (Attempt& attempt : trial.attempts)
        if (attempt.is_lost() && !attempt.is_explained && !attempt.is_undecided &&
            (trial.ways[attempt.first_hop].is_open || attempt.reached >= Reached::target ||
             trial.probe->exchange != Exchange::connection || may_pass_as_dns_answer(*trial.probe)))
          lost.push_back(&attempt);
    KILN_TRY_ASSIGN(const bool is_too_long, testbed_.hit_recirculation_limit());
    const bool has_asked = hosts_.take_questions_between_routers();
    if (lost.empty()) break;
    KILN_TRY(testbed_.settle());
    // No host sees the ARP between two routers on one switch.
    KILN_TRY_ASSIGN(const bool has_new_neighbours, testbed_.has_new_neighbours());
    const bool has_learned = std::exchange(was_learning, has_asked || has_new_neighbours);
    if (repeat > 0 && !is_too_long && !was_learning && !has_learned) break;
    if (has_new_neighbours) ++limit;
    is_split = is_split || is_too_long;
    if (is_split) on_split_paths.insert(lost.begin(), lost.end());
    KILN_TRY(testbed_.split_paths(is_split));
    KILN_TRY(testbed_.forget_flows());
    KILN_TRY(send(lost));
  }
  KILN_TRY(testbed_.split_paths(false));
  return judge_long_paths(on_split_paths);
}

/// Finds the attempts that work only on split paths. Nodes with the userspace datapath would lose them.
Result<> Prober::judge_long_paths(const std::set<Attempt*>& attempts) {
  constexpr const char* kLoss =
      "its packets need more passes through connection tracking than the userspace datapath allows on one "
      "node";
  const std::optional<bool> uses_userspace = testbed_.chassis().uses_userspace();
  std::deque<Attempt> copies;
  std::vector<Attempt*> originals;
  std::vector<Attempt*> again;
  for (Attempt* const attempt : attempts)
    if (attempt->succeeded() && uses_userspace.value_or(true)) {
      originals.push_back(attempt);
      again.emplace_back(&copies.emplace_back(*attempt))->arrivals = nullptr;
    }
  if (again.empty()) return {};
  KILN_TRY(send(again));
  KILN_TRY_ASSIGN(const bool is_too_long, testbed_.hit_recirculation_limit());
  for (std::size_t at = 0; is_too_long && at < again.size(); ++at) {
    if (again[at]->succeeded()) continue;
    originals[at]->assumption = std::string("it assumes the kernel datapath, because ") + kLoss;
    if (!uses_userspace) continue;
    originals[at]->is_undecided = true;
    originals[at]->reason = kLoss;
  }
  return testbed_.forget_flows();
}

Result<std::vector<Outcome>> Prober::run(const std::vector<Probe>& probes,
                                         const std::function<void(std::size_t)>& on_progress) {
  std::vector<Outcome> outcomes(probes.size());
  std::vector<Trial> trials;
  std::set<std::string> labels;
  for (std::size_t at = 0; at < probes.size(); ++at) {
    Trial trial{at, &probes[at]};
    if (std::optional<Outcome> known = prepare(trial, labels))
      outcomes[at] = std::move(*known);
    else
      trials.push_back(std::move(trial));
  }
  // A round in which a router learns a neighbour is slow, so those probes share the first rounds.
  std::ranges::stable_partition(trials, &Trial::teaches);
  KILN_TRY(testbed_.skip_dns_lookups(false));
  KILN_TRY(testbed_.plug(labels));
  KILN_TRY(testbed_.use_exact_flows(false));
  std::set<Arrival> backends;
  for (const Trial& trial : trials)
    for (const auto& [backend, vip] : trial.backends) backends.insert(backend);
  KILN_TRY(monitors_.examine(backends));
  on_progress(0);
  for (std::size_t first = 0; first < trials.size(); first += kProbesAtOnce) {
    const std::span<Trial> some =
        std::span(trials).subspan(first, std::min(kProbesAtOnce, trials.size() - first));
    KILN_TRY(decide(
        some, [&](std::size_t finished) { on_progress(probes.size() - trials.size() + first + finished); }));
    for (Trial& trial : some) {
      Outcome& outcome = outcomes[trial.position] = combine(trial);
      if (outcome.verdict != Verdict::allow) outcome.reason += backend_hint(*trial.probe, network_);
      judge_backends(trial, outcome);
      list_attempts(trial, outcome);
      trial = {};
    }
  }
  return outcomes;
}

Result<Reached> Prober::replay(const Probe& probe, const Sent& sent, const Hosts::AfterPacket& after_packet,
                               const std::function<bool()>& shows_drop) {
  Attempt attempt{sent, &probe, first_hops(probe, network_).at(sent.first_hop)};
  KILN_TRY(testbed_.use_exact_flows(true));
  // OVN answers only a real query, which then has no receiver.
  if (probe.service.protocol == Protocol::udp)
    KILN_TRY(testbed_.skip_dns_lookups(probe.exchange == Exchange::connection || !sent.receiver.empty()));
  for (const bool is_split : {false, true}) {
    KILN_TRY(testbed_.split_paths(is_split));
    // After a move, each router on the path has to learn its next hop again.
    for (bool is_learning = true; is_learning;) {
      KILN_TRY(send_round({&attempt}, after_packet));
      if (!attempt.is_lost() || testbed_.moves() == 0) break;
      if (attempt.reached == sent.reached &&
          (attempt.is_explained || attempt.reached == Reached::wrong_address || shows_drop()))
        break;
      KILN_TRY(testbed_.settle());
      KILN_TRY_ASSIGN(is_learning, testbed_.has_new_neighbours());
    }
    KILN_TRY_ASSIGN(const bool is_too_long, testbed_.hit_recirculation_limit());
    if (!is_too_long) break;
  }
  KILN_TRY(testbed_.split_paths(false));
  return attempt.reached;
}

Result<> Prober::send(const std::vector<Attempt*>& attempts) {
  for (Round& round : rounds_of(attempts)) KILN_TRY(send_round(std::move(round)));
  return {};
}

/// A router loses or delays packets while it learns a neighbour. A failure therefore counts only in a round
/// in which no router was learning. An attempt keeps its source port, and so its backend and its path.
Result<> Prober::send_round(std::vector<Attempt*> attempts, const Hosts::AfterPacket& after_packet) {
  const ovsdb::Deadline deadline(std::chrono::seconds(30));
  const bool has_fixed_ports = attempts.front()->probe->fixed_source_port() != 0;
  bool must_forget =
      std::exchange(may_track_any_port_, has_fixed_ports) || has_fixed_ports || after_packet != nullptr;
  if (used_ports_ + attempts.size() > source_ports_.size()) {
    must_forget = true;
    used_ports_ = 0;
  }
  for (Attempt* const attempt : attempts)
    if (attempt->source_port == 0)
      attempt->source_port = has_fixed_ports ? attempt->probe->fixed_source_port()
                                             : source_ports_[used_ports_++ % source_ports_.size()];
  for (Duration pause{2};; pause = std::min(pause * 2, Duration{500})) {
    if (must_forget)
      KILN_TRY(after_packet == nullptr ? testbed_.forget_connections() : testbed_.forget_flows());
    KILN_TRY(hosts_.play(attempts, after_packet));
    KILN_TRY(one_sided_.judge(attempts));
    // A packet that ovn-controller has held back leaves no flows to trace.
    if (after_packet == nullptr)
      std::erase_if(attempts, [](const Attempt* attempt) { return !attempt->is_lost(); });
    if (attempts.empty() || !hosts_.router_was_learning()) return {};
    if (deadline.left() == Duration{0}) break;
    std::this_thread::sleep_for(pause);
    KILN_TRY(testbed_.forget_flows());
    must_forget = false;
  }
  for (Attempt* const attempt : attempts) {
    attempt->is_undecided = true;
    attempt->reason = "a router kept asking for the address of a next hop, and did not use the answer";
  }
  return {};
}

}  // namespace kiln::checks
