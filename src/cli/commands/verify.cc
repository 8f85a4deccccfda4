#include <nlohmann/json.hpp>

#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/session.h"
#include "engine/checking/check_record.h"
#include "render/json_text.h"
#include "render/report_json.h"
#include "render/report_text.h"

namespace kiln::cli {
namespace {

ExitCode run_verify(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  const RunInput& desired = wanted->desired;
  Session session(desired, world, arguments, screen);
  std::vector<StepReport> checks = engine::verify(desired, session.seams(), session.limits());
  // The user may have no right to write, and the result is the same without the record.
  if (!checks.empty())
    static_cast<void>(engine::record_checks(desired, checks, false, session.seams(), session.limits()));
  // An apply skips the checks of a stopped guest. Here they are the question, and the answer is no.
  for (StepReport& check : checks)
    if (check.status == StepStatus::skipped) check.status = StepStatus::failed;
  screen.result([&] { return render::checks_text(checks, screen.out_style()); },
                [&] { return render::json_text(render::checks_json(checks)); });
  return all_done(checks) ? ExitCode::done : ExitCode::failed;
}

}  // namespace

CommandSpec verify_command() {
  return {
      .name = "verify",
      .group = CommandGroup::inspect,
      .summary = "run the [[checks]] on the deployment",
      .detail =
          "Checks between workloads send real packets on the hosts. All other checks run on a sandbox "
          "copy of the live northbound database, which needs OVN on this machine. Exits with 1 if a "
          "check fails. `kiln status` and `kiln doctor` then show the failure, until the check passes again.",
      .example = "kiln verify",
      .takes_file = true,
      .options = {kJson, kJsonInto},
      .run = run_verify};
}

}  // namespace kiln::cli
