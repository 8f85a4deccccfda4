#pragma once

#include <string>
#include <vector>

#include "model/plan.h"
#include "resources/daemon.h"

namespace kiln::resources {

/// What waits for a cluster of a database to agree: a leader that leaves takes 17 s, an election with a timer
/// of 16 s twice that, and whoever was connected to a server that went asks again after 8 s.
inline constexpr Duration kAgreement{90000};

/// A step of one resource, with the change's reasons; the caller adds what it does.
Step make_step(const Change& change, const std::string& suffix, std::string title);
/// One that writes a row, most often in a batch with others: the planner gives reasons to one that stays
/// alone.
Step make_row_step(const Change& change, std::string title);

/// "wait until link br-int is gone": the title of a step that does nothing else. The same on every host,
/// where it can be, so that a plan shows one line for all of them.
std::string wait_title(const Condition& condition);

/// A step alone, without a copy of what it writes.
inline std::vector<Step> only(Step step) {
  std::vector<Step> steps;
  steps.push_back(std::move(step));
  return steps;
}

/// Adds the step unless it has nothing to do. One that only waits says so, whatever its title was, and puts
/// nothing at risk.
inline void add_step(std::vector<Step>& steps, Step step) {
  if (step.actions.empty() && step.gates.empty()) return;
  if (step.actions.empty()) {
    step.title = wait_title(step.gates.front().condition);
    step.risk = Risk::none;
  }
  steps.push_back(std::move(step));
}

/// The host takes the step back unless it is still reached after it. Its resource needs guard_id().
void arm(Step& step, ArmGuard guard);

inline void append(std::vector<Action>& actions, std::vector<Action> more) {
  for (Action& action : more) actions.push_back(std::move(action));
}

}  // namespace kiln::resources
