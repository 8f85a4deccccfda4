#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "render/html.h"

namespace kiln::cli {
namespace {

ExitCode run_report(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  Session session(wanted->desired, world, arguments, screen);
  const survey::Status status = survey::read_status(wanted->desired, session.seams(), session.limits());
  screen.result(render::status_html(status, wanted->desired, format_utc(world.clock.now())));
  return status.nobody_answers() ? ExitCode::failed : ExitCode::done;
}

}  // namespace

CommandSpec report_command() {
  return {.name = "report",
          .group = CommandGroup::inspect,
          .summary = "print a status report as HTML",
          .detail =
              "Prints one self-contained HTML page with a diagram and the state of nodes, databases, "
              "routers, BGP and certificates. `kiln plan --format=html` also includes the plan.",
          .example = "kiln report > edge.html",
          .takes_file = true,
          .options = {kRevision},
          .run = run_report};
}

}  // namespace kiln::cli
