#include <nlohmann/json.hpp>
#include <numeric>

#include "base/json_text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/session.h"
#include "engine/checking/check_record.h"
#include "engine/checking/live_rows.h"
#include "render/report_json.h"
#include "render/report_text.h"

namespace kiln::cli {
namespace {

/// A sandbox has no workloads that could send packets, so every check is simulated on its rows.
Result<std::vector<StepReport>> verify_sandbox(const Desired& simulated, const Desired& desired,
                                               Session& session) {
  std::vector<std::size_t> positions(simulated.checks.size());
  if (positions.empty()) return std::vector<StepReport>();
  std::iota(positions.begin(), positions.end(), 0);
  KILN_TRY_ASSIGN(const engine::LiveRows rows,
                  engine::read_live_rows(desired, session.seams(), session.limits()));
  return session.simulate(simulated, positions, rows);
}

ExitCode run_verify(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  const RunInput& desired = wanted.desired;
  Session session(desired, world, arguments, screen);
  const std::optional<Desired> simulated = with_simulated_workloads(wanted);
  Result<std::vector<StepReport>> results = simulated
                                                ? verify_sandbox(*simulated, desired, session)
                                                : engine::verify(desired, session.seams(), session.limits());
  if (!results) return screen.fail(ExitCode::failed, results.error().text(), "nothing was verified");
  std::vector<StepReport>& checks = *results;
  // An apply to a sandbox leaves the checks out, unless they guard it.
  const bool is_unrecorded = simulated && !desired.safety.guards_changes();
  // The user may have no right to write, and the result is the same without the record.
  if (!checks.empty())
    static_cast<void>(engine::record_checks(simulated ? *simulated : static_cast<const Desired&>(desired),
                                            checks, is_unrecorded, session.seams(), session.limits()));
  // An apply skips the checks of a stopped guest. Here they are the question, and the answer is no.
  for (StepReport& check : checks)
    if (check.status == StepStatus::skipped) check.status = StepStatus::failed;
  screen.result([&] { return render::checks_text(checks, screen.out_style()); },
                [&] { return json_text(render::checks_json(checks)); });
  return all_done(checks) ? ExitCode::done : ExitCode::failed;
}

}  // namespace

CommandSpec verify_command() {
  return {.name = "verify",
          .group = CommandGroup::inspect,
          .summary = "run the [[checks]] on the deployment, as `test --live` does",
          .detail =
              "Checks between workloads send real packets on the hosts. All other checks run on a sandbox "
              "copy of the live northbound database, which needs OVN on this machine. Exits with 1 if a "
              "check fails. `kiln status` and `kiln doctor` then show the failure, until the check passes "
              "again.\n\n"
              "With --sandbox, every check is simulated on a copy of the rows of the sandbox. With --local, "
              "this is `kiln test`.",
          .example = "kiln verify",
          .takes_file = true,
          .sources = "live|local|sandbox",
          .formats = "text|json",
          .run = with_wanted<run_verify>};
}

}  // namespace kiln::cli
