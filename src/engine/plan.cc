#include <algorithm>
#include <future>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "engine/engine.h"
#include "engine/observation/addresses.h"
#include "engine/observation/defaults.h"
#include "engine/observation/former_nodes.h"
#include "engine/observation/observe_more.h"
#include "engine/observation/pending.h"
#include "engine/observation/settle.h"
#include "health/host_checks.h"
#include "health/live_network.h"
#include "health/networks.h"
#include "planner/fingerprint.h"
#include "planner/losses.h"
#include "planner/planner.h"
#include "planner/protection.h"
#include "resources/resources.h"

namespace kiln::engine {
namespace {

/// Port bindings are as many as ports, so they are read only for a plan that may interrupt some. Returns true
/// if it read them.
bool observe_bindings_if_needed(Planned& planned, Seams& seams, const Limits& limits) {
  const Mode mode = planned.desired.mode();
  return mode != Mode::chassis && planner::needs_bindings(planned.plan, planned.desired) &&
         observe_more(planned, health::binding_probes(), seams, limits);
}

/// With many rows, the checks are worth a thread of their own.
std::launch launch_of_checks(const Desired& desired) {
  constexpr std::size_t kManyRows = 2000;
  std::size_t rows = 0;
  for (const auto& [kind, specs] : desired.rows) rows += specs.all().size();
  return rows >= kManyRows ? std::launch::async : std::launch::deferred;
}

/// Plans again until no change does harm. The plan keeps the losses that this avoids, because they may
/// refuse it all the same.
Result<> defer_harm(Planned& planned, const resources::Context& context,
                    std::optional<health::PlannedRows>& rows, planner::PlanLosses& found, Random& random) {
  std::vector<Loss> avoided = found.losses;
  // An error in what the configuration asks for also comes before a deferral.
  Plan asked;
  health::check_planned_rows(context, *rows, asked, planned.diags);
  planned.undeferred = std::move(planned.plan);
  const auto keys_of = [](const std::vector<Loss>& losses) {
    std::set<std::pair<std::string, std::string>> keys;
    for (const Loss& loss : losses) keys.emplace(loss.subject, loss.loses);
    return keys;
  };
  const auto asked_for = keys_of(avoided);
  for (HeldChanges held; !found.harmful.empty();) {
    held.merge(found.harmful);
    rows.reset();
    KILN_TRY_ASSIGN(planned.plan,
                    planner::make_plan_without_id(planned.desired, planned.facts, random, held));
    found = planner::losses_of(planned.plan, context, rows.emplace(context, planned.plan));
    // Half of an edit can take away what the whole would keep.
    if (found.harmful.empty() && !std::ranges::includes(asked_for, keys_of(found.losses)))
      found.harmful = planner::all_row_changes(planned.plan, held.begin()->second.why);
  }
  const auto remaining = keys_of(found.losses);
  for (Loss& loss : avoided) {
    if (remaining.contains({loss.subject, loss.loses})) continue;
    if (loss.status != Loss::Status::refused) loss.status = Loss::Status::deferred;
    found.losses.push_back(std::move(loss));
  }
  return {};
}

/// A saved plan cannot defer anything more.
void judge_saved_plan(Plan& plan, const resources::Context& context, planner::PlanLosses& found) {
  found.harmful.merge(planner::held_for_protection(plan, context));
  for (const auto& [id, hindrance] : found.harmful)
    plan.hindrances.emplace_back(Reason::harmful, id.text() + ": " + hindrance.why);
  std::ranges::copy_if(plan.losses, std::back_inserter(found.losses),
                       [](const Loss& loss) { return loss.status == Loss::Status::deferred; });
}

}  // namespace

Result<Planned> plan(const RunInput& desired, Seams& seams, const Limits& limits, const PlanSource& source) {
  Planned planned;
  std::tie(planned.desired, planned.facts) = with_all_nodes(desired, seams, [&](const RunInput& nodes) {
    return observe(nodes, plan_probes(nodes), seams, limits);
  });
  // Everything that the nodes can tell is seen, absent or unknown.
  settle(planned.desired, planned.facts, seams, limits);
  // No node that the deployment ever had is forgotten: those that the file no longer has are to leave.
  Diags of_addresses;
  keep_addresses(planned.desired, planned.facts, of_addresses);
  planned.awaiting_schema = fit_defaults(planned.desired, planned.facts, of_addresses);
  if (!desired.options.scope.renewals) planned.diags = std::move(of_addresses);
  resources::Placement placement;
  std::optional<resources::Context> context;
  const auto new_context = [&]() -> const resources::Context& {
    std::vector<std::string> unplaced;  // the plan has them
    placement = resources::place(planned.desired, planned.facts, unplaced);
    return context.emplace(planned.desired, placement, planned.facts);
  };
  const std::launch launch = launch_of_checks(planned.desired);
  auto checks = std::async(launch, [&] {
    health::check_against_hosts(planned.desired, planned.facts, planned.diags);
    return planner::findings_of(new_context());
  });
  // A file that does not fit the hosts is planned all the same, for whoever wants to see; it is not applied.
  KILN_TRY_ASSIGN(planned.plan,
                  source ? source(planned.desired)
                         : planner::make_plan_without_id(planned.desired, planned.facts, seams.random));
  planner::Findings findings = checks.get();
  const bool has_new_facts = observe_bindings_if_needed(planned, seams, limits);
  std::optional<health::PlannedRows> rows(std::in_place, has_new_facts ? new_context() : *context,
                                          planned.plan);
  if (has_new_facts) {
    auto rules = std::async(launch, [&] { rows->run_own_rules(); });
    findings = planner::findings_of(*context);
    rules.get();
  }
  planner::PlanLosses found = planner::losses_of(planned.plan, *context, *rows);
  if (observe_more(planned, planner::gateway_probes_of(planned.plan, *context, *rows, found), seams, limits))
    found = planner::losses_of(planned.plan, *context, *rows);
  if (source) judge_saved_plan(planned.plan, *context, found);
  if (!source && !found.harmful.empty()) KILN_TRY(defer_harm(planned, *context, rows, found, seams.random));
  if (!source && (!found.moves.empty() || !planner::steps_by_node(planned.plan).empty()))
    planner::protect_gateways(planned.plan, *context, {planned.plan, *context, rows->model()}, found.moves);
  // The id of a saved plan covers its warnings.
  if (planned.plan.id.empty()) std::ranges::move(found.warnings, std::back_inserter(planned.plan.warnings));
  planned.plan.losses = std::move(found.losses);
  planned.plan.impacts = std::move(found.impacts);
  if (source) findings.unchecked.clear();  // a saved plan keeps its warnings and its id
  planner::add_what_is_not_done(planned.plan, planned.desired, planned.facts, std::move(findings));
  // The checks change only the plan's troubles, which its id does not cover.
  auto id = std::async(launch, [&] { return source ? planned.plan.id : planner::fingerprint(planned.plan); });
  Diags reported_already;
  planned.confirmed = health::check_planned_rows(*context, *rows, planned.plan,
                                                 planned.undeferred ? reported_already : planned.diags);
  planned.plan.id = id.get();
  planned.diags.sort();
  return planned;
}

}  // namespace kiln::engine
