#include "checks/placement/everywhere.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <tuple>
#include <utility>

#include "checks/probes/limits.h"

namespace kiln::checks {
namespace {

constexpr std::size_t kMostStandIns = 8;
/// The sandbox's chassis monitor all rows. A node sees the ports of a bound router only by chance otherwise.
constexpr const char* kBoundPeer =
    "it passes a peering with a router that `options.chassis` binds to one node, which other nodes may not "
    "forward to; join the routers with a switch, or use an `uplink`";

auto summary_of(const Outcome& outcome) {
  return std::tuple(outcome.verdict, outcome.reached >= Reached::target, outcome.proviso.has_value());
}

std::string with_obstacle(const std::string& reason, const Layout& layout) {
  return layout.obstacle.empty() ? reason : reason + "; " + layout.obstacle;
}

void add_placement(Outcome& outcome, const Layout& layout, Verdict verdict, const std::string& reason) {
  Placement& placement = outcome.placements.emplace_back(layout.placement);
  placement.verdict = verdict;
  if (verdict == Verdict::unknown) placement.doubt = with_obstacle(reason, layout);
}

/// Only a placement on one node shows that a connection through such a peering works somewhere.
void doubt_bound_peer(const Placements::Entry& entry, Outcome& outcome) {
  const auto has_other_node = [](const Layout& layout) { return layout.nodes.size() > 1; };
  if (!entry.first.has_bound_peer || std::ranges::none_of(entry.second, has_other_node)) return;
  if (outcome.verdict == Verdict::unknown) {
    outcome.reason = fmt::format("{} ({})", kBoundPeer, outcome.reason);
    outcome.cause_of_doubt += kBoundPeer;
  } else if (outcome.verdict != Verdict::deny && std::ranges::all_of(entry.second, has_other_node)) {
    outcome.leave_undecided(kBoundPeer);
    outcome.working.reset();
  } else if (outcome.verdict == Verdict::allow) {
    outcome.proviso = outcome.proviso.value_or(
        Proviso{kBoundPeer, "only the node of a peer with `options.chassis` is certain to forward to it"});
    outcome.placements.clear();
    for (const Layout& layout : entry.second)
      add_placement(outcome, layout, has_other_node(layout) ? Verdict::unknown : Verdict::allow, kBoundPeer);
  }
}

std::vector<std::string> labels_of(const std::vector<End>& ends) {
  std::vector<std::string> labels;
  labels.reserve(ends.size());
  for (const End& end : ends) labels.push_back(end.port);
  return labels;
}

}  // namespace

SeatingPlan::Choices Everywhere::chassis_for(const Layout& layout, const Participants& participants) const {
  SeatingPlan::Choices choices(layout.nodes.size());
  const auto& running = testbed_.running_chassis();
  for (std::size_t node = 0; node < choices.size(); ++node)
    for (std::size_t at = 0; at < running.size(); ++at)
      if (running[at]->equipment().on(participants.physnets) == layout.nodes[node].on(participants.physnets))
        choices[node].push_back(at);
  return choices;
}

/// Returns false if that takes too many.
Result<bool> Everywhere::start_chassis_for(const Placements::Entry& entry) {
  const auto& [participants, layouts] = entry;
  for (const Layout& layout : layouts) {
    std::map<Equipment, std::size_t> needed;
    for (std::size_t node = 0; node < layout.nodes.size(); ++node) {
      const Equipment& equipment = layout.nodes[node];
      if (++needed[equipment.on(participants.physnets)] <= chassis_for(layout, participants)[node].size())
        continue;
      if (testbed_.running_chassis().size() == kMostChassis) return false;
      KILN_TRY(testbed_.add_chassis(equipment));
    }
  }
  return true;
}

/// The end itself, and some that no row tells from it.
const std::vector<End>& Everywhere::class_of(const End& end) {
  const auto [known, is_new] = stand_ins_.try_emplace(end, std::vector{end});
  if (!is_new) return known->second;
  const Uuid& on = network_.ports().at(end.port).on;
  const auto [classes, is_new_switch] = classes_.try_emplace(on);
  for (const Port* const port :
       is_new_switch ? network_.switches().at(on).hosts : std::vector<const Port*>()) {
    std::vector<End> ends;
    for (const HostAddress& address : port->addresses) ends.push_back({port->label, address.ip});
    if (port->link_local) ends.push_back({port->label, *port->link_local});
    for (const End& one : testbed_.can_plug(*port) ? ends : std::vector<End>())
      classes->second[distinctions_.signature(one, network_)].push_back(one);
  }
  for (const End& other : classes->second[distinctions_.signature(end, network_)])
    if (other.port != end.port && known->second.size() <= kMostStandIns) known->second.push_back(other);
  return known->second;
}

std::optional<Everywhere::Grant> Everywhere::grant(const Wish& wish, std::size_t layout, const Probe& probe,
                                                   SeatingPlan& plan) {
  const auto& [participants, layouts] = *wish.entry;
  const auto& node_of = layouts[layout].node_of;
  Grant granted{layout, Rigour::all, probe.from, probe.to};
  std::vector<SeatingPlan::Need> needs;
  std::vector<std::pair<End*, std::vector<End>>> ends;
  for (End* const end : {&granted.from, &granted.to})
    if (node_of.contains(end->port)) {
      ends.emplace_back(end, wish.rigour == Rigour::any_of_class ? class_of(*end) : std::vector{*end});
      needs.push_back({labels_of(ends.back().second), node_of.at(end->port)});
    }
  // A request for a VIP gets to every backend, so one of each class can show how it fares on a node.
  std::map<std::string, std::size_t> need_of_class;
  for (const Port* const port : participants.targets) {
    if (port->label == probe.to.port) continue;
    const auto address = std::ranges::find_if(
        port->addresses, [&](const HostAddress& one) { return one.ip.v6 == probe.from.ip.v6; });
    const bool may_share =
        wish.rigour != Rigour::all && address != port->addresses.end() && placements_.is_free(*port);
    const std::string first =
        may_share ? std::ranges::min(labels_of(class_of({port->label, address->ip}))) : port->label;
    const auto [need, is_new] = need_of_class.try_emplace(first, needs.size());
    if (is_new) needs.push_back({{}, node_of.at(port->label)});
    needs[need->second].names.push_back(port->label);
    if (!is_new) granted.rigour = Rigour::own_ends;
  }
  for (const std::string& node : participants.gateways)
    needs.push_back({{gateway_seat(node)}, node_of.at(gateway_seat(node)), true});
  const auto seated = plan.add(needs, chassis_for(layouts[layout], participants));
  if (!seated) return std::nullopt;
  for (std::size_t at = 0; at < ends.size(); ++at) {
    *ends[at].first = ends[at].second[seated->names[at]];
    if (seated->names[at] != 0) granted.rigour = Rigour::any_of_class;
  }
  if (const std::optional<std::size_t> entry = layouts[layout].entry) granted.entry = seated->chassis[*entry];
  return granted;
}

/// Each batch has one seating. The first moves nothing.
Result<> Everywhere::run(std::vector<Wish> wishes, const std::vector<Probe>& probes, const Send& send,
                         Trials& trials) {
  for (bool may_move = false; !wishes.empty(); may_move = true) {
    SeatingPlan plan(testbed_.seats(), may_move);
    std::vector<Probe> batch;
    std::map<Probe, std::size_t> positions;
    std::vector<std::tuple<std::size_t, Grant, std::size_t>> uses;  // a probe, and its position in the batch
    std::erase_if(wishes, [&](const Wish& wish) {
      const Probe& first = probes[wish.probes.front()];
      std::optional<Grant> granted;
      if (wish.entry == nullptr) granted = {0, Rigour::all, first.from, first.to};
      for (std::size_t layout = 0; !granted && layout < wish.entry->second.size(); ++layout)
        if (layout == wish.layout.value_or(layout)) granted = grant(wish, layout, first, plan);
      for (const std::size_t at : granted ? wish.probes : std::vector<std::size_t>()) {
        Probe probe = probes[at];
        std::tie(probe.from, probe.to, probe.entry) = std::tie(granted->from, granted->to, granted->entry);
        const auto [position, is_new] = positions.try_emplace(probe, batch.size());
        if (is_new) batch.push_back(std::move(probe));
        uses.emplace_back(at, *granted, position->second);
      }
      return granted.has_value();
    });
    if (batch.empty() && may_move) return fail(ErrorCode::failed, "kiln found no chassis for a placement");
    if (batch.empty()) continue;
    testbed_.assign(plan.seats());
    KILN_TRY_ASSIGN(const std::vector<Outcome> outcomes, send(batch));
    const auto seats = std::make_shared<const Seats>(testbed_.seats());
    for (const auto& [at, granted, position] : uses)
      trials[at].emplace_back(Trial{granted.layout, granted.rigour, outcomes[position]}).outcome.seats =
          seats;
  }
  return {};
}

/// A partial result may be that of backends on different nodes.
bool Everywhere::agree(const std::vector<Trial>& trials) {
  return std::ranges::all_of(trials, [&](const Trial& trial) {
    return summary_of(trial.outcome) == summary_of(trials.front().outcome) &&
           (trial.outcome.verdict != Verdict::partial || trial.rigour == Rigour::all);
  });
}

Outcome Everywhere::combine(std::vector<Trial> trials, const std::vector<Layout>& layouts) {
  std::set<std::string> assumptions;
  for (const Trial& trial : trials)
    assumptions.insert(trial.outcome.assumptions.begin(), trial.outcome.assumptions.end());
  const Rigour least = agree(trials) ? Rigour::own_ends : Rigour::all;
  std::erase_if(trials, [&](const Trial& trial) { return trial.rigour < least; });
  std::ranges::stable_sort(trials, {}, &Trial::layout);
  trials.erase(std::ranges::unique(trials, {}, &Trial::layout).begin(), trials.end());
  const auto verdict_of = [](const Trial& trial) { return trial.outcome.verdict; };
  auto works =
      std::ranges::find_if(trials, [&](const Trial& trial) { return trial.outcome.is_allowed_outright(); });
  if (works == trials.end()) works = std::ranges::find(trials, Verdict::allow, verdict_of);
  const bool is_mixed = works != trials.end() && std::ranges::count(trials, Verdict::deny, verdict_of) > 0;
  // The most telling trial is the one that keeps both `allow` and `deny` from passing, or that got farthest.
  const Trial& shown = *std::ranges::max_element(trials, {}, [&](const Trial& trial) {
    const Verdict verdict = trial.outcome.verdict;
    return std::tuple(verdict == Verdict::partial || (is_mixed && verdict == Verdict::deny),
                      verdict == Verdict::unknown, trial.outcome.proviso.has_value(), trial.outcome.reached);
  });
  Outcome outcome = shown.outcome;
  outcome.assumptions = std::move(assumptions);
  if (outcome.verdict == Verdict::unknown && outcome.cause_of_doubt.empty())
    outcome.cause_of_doubt = outcome.reason;
  const bool differs = std::ranges::any_of(trials, [&](const Trial& trial) {
    return trial.outcome.verdict != outcome.verdict ||
           (outcome.verdict == Verdict::partial && trial.outcome.receivers() != shown.outcome.receivers());
  });
  for (const Trial& trial : differs || layouts.size() == 1 ? trials : std::vector<Trial>()) {
    add_placement(outcome, layouts[trial.layout], trial.outcome.verdict, trial.outcome.reason);
    if (differs) outcome.placements.back().receivers = trial.outcome.receivers();
  }
  if (outcome.verdict != Verdict::allow)
    outcome.reason = with_obstacle(outcome.reason, layouts[shown.layout]);
  if (!differs) return outcome;
  const std::string& text = layouts[shown.layout].placement.text;
  if (works != trials.end() && outcome.verdict == Verdict::deny) {
    Outcome working = works->outcome;
    working.placements = outcome.placements;
    working.reason =
        fmt::format("it is denied with {}, but allowed with {}", text, layouts[works->layout].placement.text);
    outcome.proviso = working.proviso;
    outcome.working = std::make_shared<const Outcome>(std::move(working));
  }
  if (outcome.verdict == Verdict::deny) outcome.verdict = Verdict::partial;
  outcome.reason = outcome.verdict == Verdict::partial && works != trials.end()
                       ? fmt::format("it works with {}, but not with {}: {}",
                                     layouts[works->layout].placement.text, text, outcome.reason)
                       : fmt::format("with {}, {}", text, outcome.reason);
  return outcome;
}

Result<std::vector<Outcome>> Everywhere::decide(const std::vector<Probe>& probes, const Send& send) {
  std::vector<Wish> groups;
  std::map<std::tuple<const Placements::Entry*, End, End>, std::size_t> positions;
  for (std::size_t at = 0; at < probes.size(); ++at) {
    const Placements::Entry* const entry = placements_.of(probes[at]);
    const auto [group, is_new] =
        positions.try_emplace({entry, probes[at].from, probes[at].to}, groups.size());
    (is_new ? groups.emplace_back(Wish{entry, {}, {}}) : groups[group->second]).probes.push_back(at);
  }
  if (std::ranges::count(groups, nullptr, &Wish::entry) == std::ssize(groups)) return send(probes);

  std::vector<Outcome> outcomes(
      probes.size(),
      without_packets(Verdict::unknown,
                      fmt::format("its path needs more than {} different nodes", kMostChassis)));
  std::vector<Wish> wishes;
  const Rigour rigour = testbed_.is_exhaustive() ? Rigour::all : Rigour::any_of_class;
  for (Wish& group : groups) {
    KILN_TRY_ASSIGN(const bool fits,
                    group.entry == nullptr ? Result<bool>(true) : start_chassis_for(*group.entry));
    if (!fits) group.probes.clear();
    for (std::size_t layout = 0; fits && group.entry != nullptr && layout < group.entry->second.size();
         ++layout)
      wishes.push_back({group.entry, group.probes, layout, rigour});
  }
  for (const Wish& group : groups)
    if (!group.probes.empty())
      wishes.push_back({group.entry, group.probes, {}, std::max(rigour, Rigour::own_ends)});
  Trials trials(probes.size());
  KILN_TRY(run(std::exchange(wishes, {}), probes, send, trials));

  for (const Wish& group : groups)
    for (std::size_t layout = 0; group.entry != nullptr && layout < group.entry->second.size(); ++layout) {
      Wish wish{group.entry, group.probes, layout};
      const auto is_exact = [&](const Trial& trial) {
        return trial.layout == layout && trial.rigour == Rigour::all;
      };
      std::erase_if(wish.probes, [&](std::size_t at) {
        return agree(trials[at]) || std::ranges::any_of(trials[at], is_exact);
      });
      if (!wish.probes.empty()) wishes.push_back(std::move(wish));
    }
  KILN_TRY(run(std::move(wishes), probes, send, trials));

  for (const Wish& group : groups)
    for (const std::size_t at : group.probes) {
      outcomes[at] = group.entry == nullptr ? std::move(trials[at].front().outcome)
                                            : combine(std::move(trials[at]), group.entry->second);
      if (group.entry == nullptr)
        outcomes[at].seats.reset();
      else
        doubt_bound_peer(*group.entry, outcomes[at]);
    }
  return outcomes;
}

}  // namespace kiln::checks
