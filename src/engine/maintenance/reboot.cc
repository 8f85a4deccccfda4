#include "planner/reboot.h"

#include <algorithm>
#include <utility>

#include "engine/carry_out.h"
#include "engine/converge.h"
#include "engine/maintenance/maintenance.h"
#include "engine/observation/defaults.h"
#include "engine/observation/observe_more.h"
#include "engine/safety/safeguards.h"
#include "engine/safety/turn.h"
#include "health/live_network.h"

namespace kiln::engine {

std::expected<RebootReport, Refusal> reboot_nodes(const Scope& scope, const RunInput& desired,
                                                  Session& session, const Policy& policy,
                                                  Observer& observer) {
  constexpr const char* kHeading = "cannot reboot any node";
  auto planned = plan_for(desired, session, observer);
  if (!planned) return std::unexpected(std::move(planned.error()));
  const auto make_plan = [&] {
    if (desired.mode() != Mode::chassis)
      observe_more(*planned, health::binding_probes(), session.seams(), session.limits());
    observe_more(*planned, planner::reboot_probes(desired, planned->facts, scope), session.seams(),
                 session.limits());
    // Rows that are as an earlier release wrote them work.
    const std::size_t outdated =
        outdated_rows(planned->plan, planned->desired, planned->facts, session.seams().random).size();
    const Plan nothing;
    return planner::plan_reboot(
        desired, planned->facts,
        outdated > 0 && outdated == planned->plan.changes.size() ? nothing : planned->plan, scope);
  };
  const planner::RollingReboot reboot = make_plan();
  if (auto refusal = refusal_with(reboot.refusals, kHeading)) return std::unexpected(std::move(*refusal));
  observer.show_reboot(reboot);
  tell_unknown_subjects(*planned, reboot.plan.losses, observer);
  if (auto refusal = check_losses(reboot.plan)) return std::unexpected(std::move(*refusal));
  const auto recheck_nodes = [&]() -> std::optional<Refusal> {
    const bool moved = session.lease() && session.lease()->moved_since(planned->facts);
    if (!moved && policy.approved && !observer.has_asked()) return std::nullopt;
    planned = plan_for(desired, session, observer);
    if (!planned) return planned.error();
    const planner::RollingReboot now = make_plan();
    if (now == reboot) return std::nullopt;
    return refusal_with(now.refusals, kHeading, Ending::stale)
        .value_or(Refusal{Ending::stale, "the nodes changed in the meantime: run `kiln reboot` again"});
  };
  if (auto refusal = admit(reboot.plan, desired, {.under_lock = recheck_nodes}, policy, session, observer))
    return std::unexpected(std::move(*refusal));
  RebootReport result{run_steps(reboot.plan, desired, policy.command, session, observer)};
  Report& report = result.report;
  if (all_done(report.steps) && !report.interrupted)
    prove(desired, session.seams(), session.limits(), report);
  for (const HostName& node : reboot.order) {
    const auto step = std::ranges::find(report.steps, planner::reboot_step_id(node), &StepReport::step);
    if (step == report.steps.end() || step->status != StepStatus::done) result.not_rebooted.push_back(node);
  }
  return result;
}

}  // namespace kiln::engine
