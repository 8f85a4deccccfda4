#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/observer.h"
#include "model/run_input.h"

/// What must hold before the first change of a plan, whoever has approved it. Nothing is returned where it
/// does.

namespace kiln::engine {

class AuthorityStore;

/// No node has to go that holds the last member of a database, and no second database would have to be made,
/// unless somebody has said that this is meant.
std::optional<Refusal> check_last_central(const Plan& plan);

/// The deletion budget: what the file no longer has is deleted only up to [safety] max-delete or `allowed`.
std::optional<Refusal> check_budget(const Plan& plan, const Desired& desired, std::size_t allowed);

/// No loss is refused, and a saved plan has no change that would be deferred as harmful now.
std::optional<Refusal> check_losses(const Plan& plan);
/// Warns of each value of --allow-loss that accepts nothing.
void tell_unknown_subjects(const Planned& planned, const std::vector<Loss>& losses, Observer& observer);

/// What was applied last is no newer commit than the file's, unless that is meant.
std::optional<Refusal> check_history(const Plan& plan);

/// The rule for pipelines: after an apply from a clean commit, uncommitted changes are refused. A
/// configuration outside git passes, and its plan has a warning.
std::optional<Refusal> check_committed(const Desired& desired, const Facts& facts);

/// If the plan signs certificates, the authority can be opened.
std::optional<Refusal> check_authority(const Plan& plan, AuthorityStore& authority);

/// Desired::new_authority can be done, if it is asked for. That it replaces nothing is told.
std::optional<Refusal> check_replacement(const Plan& plan, const RunInput& desired, Observer& observer);

/// Each asks the observer, unless the policy has the answer.
std::optional<Refusal> check_approved(const Plan& plan, const Policy& policy, Observer& observer);
std::optional<Refusal> check_loss_accepted(const Plan& plan, const Policy& policy, Observer& observer);

/// Lists the reasons below the heading.
std::optional<Refusal> refusal_with(const std::vector<std::string>& reasons, const std::string& heading,
                                    Ending ending = Ending::refused);

/// Whether a step of the plan has an action of one of these types.
template <typename... Types>
bool has_action(const Plan& plan) {
  return std::ranges::any_of(plan.steps, [](const Step& step) {
    return std::ranges::any_of(
        step.actions, [](const Action& action) { return (std::holds_alternative<Types>(action) || ...); });
  });
}

/// It makes a database whose rows, if it ever had any, are lost.
bool makes_databases(const Plan& plan);

/// The first change that was put off because it may not be done, where others wait for something; or null.
const Change* refused_change(const Plan& plan);
/// A conversion of a database is put off.
bool waits_for_members(const Plan& plan);

}  // namespace kiln::engine
