#include "survey/status.h"

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/session.h"
#include "doctor/doctor.h"
#include "render/status/status_document.h"
#include "render/status_json.h"

namespace kiln::cli {
namespace {

ExitCode run_status(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  const RunInput& desired = wanted->desired;
  Session session(desired, world, arguments, screen);
  const survey::Status status = doctor::read_status(desired, session.seams(), session.limits());
  screen.withdraw(status.pending.confirmed);
  screen.findings({}, wanted->sources);
  screen.progress().clear_for_result();
  screen.result([&] { return render::status_text(status, screen.out_style(), arguments.verbose); },
                [&] { return json_text(render::status_json(status)); });
  if (!status.healthy()) remind_of_sandbox(arguments, screen);
  return status.healthy() ? ExitCode::done : ExitCode::failed;
}

}  // namespace

CommandSpec status_command() {
  return {.name = "status",
          .group = CommandGroup::inspect,
          .summary = "show the state of nodes, databases, chassis and certificates",
          .detail =
              "Reads the current state from the hosts. Exits with 1 if anything is down, is running but "
              "unhealthy, or differs from the configuration.\n\n"
              "It runs every check of `kiln doctor` that sends no packets. Their warnings do not change the "
              "exit code.\n\n"
              "With more than 12 nodes, the output is a summary, and -v lists everything.",
          .example = "kiln status --json",
          .takes_file = true,
          .options = {kSandbox, kJson, kJsonInto},
          .run = run_status};
}

}  // namespace kiln::cli
