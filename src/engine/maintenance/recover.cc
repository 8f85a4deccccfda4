#include "planner/recover.h"

#include <fmt/format.h>

#include <utility>

#include "engine/carry_out.h"
#include "engine/execution/runner.h"
#include "engine/maintenance/maintenance.h"
#include "engine/safety/safeguards.h"
#include "engine/safety/turn.h"

namespace kiln::engine {

std::expected<Report, Refusal> recover_database(Database database, const std::vector<std::string>& forgotten,
                                                const RunInput& desired, Session& session,
                                                const Policy& policy, Observer& observer) {
  const std::string heading = fmt::format("cannot recover {}", schema_name(database));
  const auto make_plan = [&] {
    const Facts facts =
        observe(desired, planner::recovery_probes(desired, database), session.seams(), session.limits());
    return planner::plan_recovery(desired, facts, database, forgotten);
  };
  planner::Recovery shown = make_plan();
  // A member that was switched off just now counts as lost only after its election timeouts.
  if (shown.patience > Duration{0}) {
    for (const std::string& refusal : shown.refusals) observer.tell(refusal);
    observer.tell(fmt::format("checking again in {} s", shown.patience.count() / 1000 + 1));
    ThreadWaiter().sleep(shown.patience);
    shown = make_plan();
  }
  if (auto refusal = refusal_with(shown.refusals, heading)) return std::unexpected(std::move(*refusal));
  if (shown.apply_only) return Report{};
  observer.show_recovery(shown, database);
  planner::Recovery now;
  const auto recheck_members = [&]() -> std::optional<Refusal> {
    now = make_plan();
    if (planner::has_same_outcome(shown, now)) return std::nullopt;
    return refusal_with(now.refusals, heading)
        .value_or(Refusal{Ending::stale, "the members changed in the meantime: run `kiln recover` again"});
  };
  if (auto refusal = admit(shown.plan, desired, {.under_lock = recheck_members}, policy, session, observer))
    return std::unexpected(std::move(*refusal));
  return run_steps(now.plan, desired, policy.command, session, observer);
}

}  // namespace kiln::engine
