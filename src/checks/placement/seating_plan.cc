#include "checks/placement/seating_plan.h"

#include <algorithm>
#include <numeric>

namespace kiln::checks {

/// Nothing if the name cannot have that seat.
std::optional<int> SeatingPlan::cost_of(const std::string& name, std::size_t chassis,
                                        const Need& need) const {
  if (const auto kept = seats_.find(name); kept != seats_.end())
    return kept->second == chassis ? std::optional(0) : std::nullopt;
  if (!need.is_gateway && !current_.contains(name)) return 2;
  if (seat_of(name, current_) == chassis) return 1;
  return may_move_ ? std::optional(3) : std::nullopt;
}

std::optional<SeatingPlan::Seated> SeatingPlan::add_on(const std::vector<Need>& needs,
                                                       const std::vector<std::size_t>& chassis) {
  Seats taken;
  std::vector<std::size_t> chosen(needs.size());
  // A need with many names must not take the only name of another.
  std::vector<std::size_t> order(needs.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t at) { return needs[at].names.size(); });
  for (const std::size_t position : order) {
    const Need& need = needs[position];
    std::optional<std::pair<int, std::size_t>> best;
    for (std::size_t at = 0; at < need.names.size(); ++at)
      if (const std::optional<int> cost = cost_of(need.names[at], chassis[need.node], need);
          cost && !taken.contains(need.names[at]) && (!best || *cost < best->first))
        best = {*cost, at};
    if (!best) return std::nullopt;
    taken[need.names[best->second]] = chassis[need.node];
    chosen[position] = best->second;
  }
  seats_.merge(taken);
  return Seated{std::move(chosen), chassis};
}

std::optional<SeatingPlan::Seated> SeatingPlan::search(const std::vector<Need>& needs, const Choices& choices,
                                                       std::vector<std::size_t>& chassis) {
  if (chassis.size() == choices.size()) return add_on(needs, chassis);
  for (const std::size_t next : choices[chassis.size()]) {
    if (std::ranges::count(chassis, next) > 0) continue;
    chassis.push_back(next);
    if (auto seated = search(needs, choices, chassis)) return seated;
    chassis.pop_back();
  }
  return std::nullopt;
}

/// Moving gateways costs more than moving ports, so they stay unless a wish cannot do without that.
std::optional<SeatingPlan::Seated> SeatingPlan::add(const std::vector<Need>& needs, const Choices& choices) {
  Choices narrowed = choices;
  std::vector<std::size_t> staying;
  for (const Need& need : needs) {
    if (!need.is_gateway) continue;
    const std::string& name = need.names.front();
    const std::size_t seat = seats_.contains(name) ? seats_.at(name) : seat_of(name, current_);
    if (std::ranges::count(choices[need.node], seat) > 0 && std::ranges::count(staying, seat) == 0)
      narrowed[need.node] = {staying.emplace_back(seat)};
  }
  std::vector<std::size_t> chassis;
  return search(needs, narrowed, chassis);
}

}  // namespace kiln::checks
