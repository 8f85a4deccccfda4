#include "survey/status.h"

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "catalog/catalog.h"
#include "cli/commands/commands.h"
#include "cli/graphviz.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/session.h"
#include "cli/testbeds.h"
#include "doctor/doctor.h"
#include "render/html.h"
#include "render/status/status_document.h"
#include "render/status_json.h"
#include "render/test/reachability.h"
#include "survey/port_list.h"

namespace kiln::cli {
namespace {

constexpr OptionSpec kNoReachability{"--no-reachability", "",
                                     "leave the matrix of allowed traffic out of the HTML",
                                     &Arguments::no_reachability};

std::string reachability_section(const Desired& desired, Session* session, const Arguments& arguments,
                                 const World& world, Screen& screen) {
  if (arguments.no_reachability || desired.rows_of(catalog::port_group()).empty()) return "";
  const auto compared = session != nullptr
                            ? reachability_of_plan(desired, *session, true, arguments, world, screen)
                            : reachability_of_configuration(desired, arguments, world, screen);
  return compared
             ? render::reachability_html(*compared, session != nullptr ? "by the pending changes" : "")
             : "<p>The matrix is not available: " + render::markup_text(compared.error().text()) + ".</p>\n";
}

/// If the database is unreadable, the ports have the addresses of the configuration and the state "unknown".
std::vector<survey::ListedPort> ports_section(RunInput desired, Session* session) {
  if (session == nullptr) return survey::list_ports(desired, nullptr);
  Diags shown_by_status;
  const Result<Facts> facts = survey::observe_ports(desired, engine::Precedence::pins, session->seams(),
                                                    session->limits(), shown_by_status);
  return survey::list_ports(desired, facts ? &*facts : nullptr);
}

/// With --local, there is neither a status nor a session.
std::string status_page(const RunInput& desired, const std::optional<survey::Status>& status,
                        Session* session, const Arguments& arguments, const World& world, Screen& screen) {
  const bool is_unreachable = status && status->nobody_answers();
  const std::string reachability =
      is_unreachable ? "" : reachability_section(desired, session, arguments, world, screen);
  return render::status_html(status, desired, format_utc(world.clock.now()), reachability,
                             ports_section(desired, is_unreachable ? nullptr : session),
                             local_graphviz(desired, screen));
}

ExitCode run_status(const Arguments& arguments, World& world, Screen& screen) {
  const bool is_report = arguments.command == "report";
  const bool as_page =
      !arguments.json && (arguments.format == "html" || (is_report && arguments.format.empty()));
  if (!as_page && (arguments.local || arguments.no_reachability))
    return screen.fail(ExitCode::usage, std::string(arguments.local ? "--local" : "--no-reachability") +
                                            " works only with --format html");
  if (arguments.local && !arguments.json_into.empty())
    return screen.fail(ExitCode::usage, "--local reads no state, so it cannot be used with --json-into");
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  const RunInput& desired = wanted->desired;
  if (arguments.local) {
    screen.findings({}, wanted->sources);
    screen.result(status_page(desired, std::nullopt, nullptr, arguments, world, screen));
    return ExitCode::done;
  }
  Session session(desired, world, arguments, screen);
  const survey::Status status = doctor::read_status(desired, session.seams(), session.limits());
  screen.withdraw(status.pending.confirmed);
  screen.findings({}, wanted->sources);
  const std::string page = as_page ? status_page(desired, status, &session, arguments, world, screen) : "";
  screen.progress().clear_for_result();
  screen.result(
      [&] { return as_page ? page : render::status_text(status, screen.out_style(), arguments.verbose); },
      [&] { return json_text(render::status_json(status)); });
  if (!status.healthy() && !as_page) remind_of_sandbox(arguments, screen);
  return (is_report ? status.nobody_answers() : !status.healthy()) ? ExitCode::failed : ExitCode::done;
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
              "With more than 12 nodes, the output is a summary, and -v lists everything.\n\n"
              "--format html prints the page that `kiln report` describes. --local needs that format.",
          .example = "kiln status --json",
          .takes_file = true,
          .options = {kRevision, kNoReachability},
          .sources = "live|local|sandbox",
          .formats = "text|json|html",
          .run = run_status};
}

CommandSpec report_command() {
  return {.name = "report",
          .group = CommandGroup::inspect,
          .summary = "print the page of `status --format html`",
          .detail =
              "Prints one self-contained HTML page with a diagram, a searchable table of ports, and the "
              "state of nodes, databases, routers, BGP and certificates. `kiln plan --format=html` also "
              "includes the plan.\n\nIf the "
              "configuration has port groups, the page shows which traffic is allowed between them. That "
              "needs OVN on this machine; see `kiln sandbox fetch`.\n\n"
              "With --local, the page has only the diagram, the ports and the traffic of the configuration. "
              "Unlike `kiln status`, it exits with 0 if the deployment is unhealthy, unless no host is "
              "reachable.",
          .example = "kiln report > edge.html",
          .takes_file = true,
          .options = {kRevision, kNoReachability},
          .sources = "live|local|sandbox",
          .formats = "html|text|json",
          .run = run_status};
}

}  // namespace kiln::cli
