#include "catalog/catalog.h"
#include "cli/commands/commands.h"
#include "cli/graphviz.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "cli/testbeds.h"
#include "doctor/doctor.h"
#include "render/html.h"
#include "render/picture.h"
#include "render/test/reachability.h"
#include "survey/port_list.h"

namespace kiln::cli {
namespace {

std::string reachability_section(const Desired& desired, Session& session, const Arguments& arguments,
                                 const World& world, Screen& screen) {
  if (arguments.no_reachability || desired.rows_of(catalog::port_group()).empty()) return "";
  const auto compared = reachability_of_plan(desired, session, true, arguments, world, screen);
  return compared
             ? render::reachability_html(*compared, "by the pending changes")
             : "<p>The matrix is not available: " + render::markup_text(compared.error().text()) + ".</p>\n";
}

/// If the database is unreadable, the ports have the addresses of the configuration and the state "unknown".
std::vector<survey::ListedPort> ports_section(RunInput desired, const survey::Status& status,
                                              Session& session) {
  if (status.nobody_answers()) return survey::list_ports(desired, nullptr);
  Diags shown_by_status;
  const Result<Facts> facts = survey::observe_ports(desired, engine::Precedence::pins, session.seams(),
                                                    session.limits(), shown_by_status);
  return survey::list_ports(desired, facts ? &*facts : nullptr);
}

ExitCode run_report(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  Session session(wanted->desired, world, arguments, screen);
  const survey::Status status = doctor::read_status(wanted->desired, session.seams(), session.limits());
  const std::string reachability =
      status.nobody_answers() ? "" : reachability_section(wanted->desired, session, arguments, world, screen);
  screen.result(render::status_html(status, wanted->desired, format_utc(world.clock.now()), reachability,
                                    ports_section(wanted->desired, status, session),
                                    local_graphviz(wanted->desired, screen)));
  return status.nobody_answers() ? ExitCode::failed : ExitCode::done;
}

}  // namespace

CommandSpec report_command() {
  return {.name = "report",
          .group = CommandGroup::inspect,
          .summary = "print a status report as HTML",
          .detail =
              "Prints one self-contained HTML page with a diagram, a searchable table of ports, and the "
              "state of nodes, databases, routers, BGP and certificates. `kiln plan --format=html` also "
              "includes the plan.\n\nIf the "
              "configuration has port groups, the page shows which traffic is allowed between them. That "
              "needs OVN on this machine; see `kiln sandbox fetch`.",
          .example = "kiln report > edge.html",
          .takes_file = true,
          .options = {kSandbox,
                      kRevision,
                      {"--no-reachability", "", "leave out the matrix of allowed traffic",
                       &Arguments::no_reachability}},
          .run = run_report};
}

}  // namespace kiln::cli
