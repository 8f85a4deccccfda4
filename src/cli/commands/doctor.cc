#include "doctor/doctor.h"

#include <filesystem>
#include <nlohmann/json.hpp>
#include <system_error>

#include "base/json_text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/session.h"
#include "config/paths.h"
#include "render/doctor_json.h"
#include "render/doctor_metrics.h"
#include "render/doctor_text.h"
#include "render/problem_list.h"

namespace kiln::cli {
namespace {

ExitCode doctor_exit_code(Health verdict) {
  switch (verdict) {
    case Health::pass:
      return ExitCode::done;
    case Health::warn:
    case Health::unknown:
      return ExitCode::failed;
    case Health::fail:
      return ExitCode::check_failed;
  }
  return ExitCode::failed;
}

/// Runs the checks and prints the result. Sets `metrics` unless it stops before the checks.
ExitCode examine_deployment(const Arguments& arguments, World& world, Screen& screen, render::DoctorRun run,
                            std::string& metrics) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  const RunInput& desired = wanted->desired;
  Session session(desired, world, arguments, screen);
  const doctor::Checkup checkup = doctor::examine(desired, session.seams(), session.limits());
  run.ended = world.clock.now();
  metrics = render::doctor_metrics(run, checkup);
  screen.withdraw(checkup.confirmed);
  screen.findings({}, wanted->sources);
  screen.progress().clear_for_result();
  const bool as_metrics = arguments.format == "prometheus";
  const bool summary = !arguments.verbose && render::is_large_fleet(desired.nodes.size());
  screen.result(
      [&] { return as_metrics ? metrics : render::doctor_text(checkup, screen.out_style(), summary); },
      [&] { return json_text(render::doctor_json(checkup)); });
  if (checkup.verdict() != Health::pass && !as_metrics) remind_of_sandbox(arguments, screen);
  return doctor_exit_code(checkup.verdict());
}

ExitCode run_doctor(const Arguments& arguments, World& world, Screen& screen) {
  render::DoctorRun run{config::absolute_path(arguments.file, ""), world.clock.now(), {}};
  std::string metrics;
  const auto examine = [&](const Arguments&, World&, Screen&) {
    return examine_deployment(arguments, world, screen, run, metrics);
  };
  const ExitCode code = arguments.sandbox ? run_on_sandbox(examine, arguments, world, screen)
                                          : examine(arguments, world, screen);
  if (metrics.empty()) {  // the results of an earlier run must not stay in the file
    run.ended = world.clock.now();
    metrics = render::incomplete_doctor_metrics(run);
    if (arguments.format == "prometheus") screen.result(metrics);
  }
  if (arguments.metrics_file.empty()) return code;
  // A new directory would hide a wrong path, because no exporter reads it.
  const std::filesystem::path directory = std::filesystem::path(arguments.metrics_file).parent_path();
  if (std::error_code error; !directory.empty() && !std::filesystem::is_directory(directory, error)) {
    screen.error(
        "cannot write " + arguments.metrics_file + ": " + (error ? error.message() : "Not a directory"),
        "the metrics were not saved; name a file in an existing directory");
    return ExitCode::not_written;
  }
  const Result<> written = world.files.write(arguments.metrics_file, metrics, 0644);
  if (written) return code;
  screen.error(written.error().text(), "the metrics were not saved");
  return ExitCode::not_written;
}

}  // namespace

CommandSpec doctor_command() {
  return {.name = "doctor",
          .group = CommandGroup::inspect,
          .summary = "run health checks and suggest fixes",
          .detail =
              "Checks cluster members, chassis, daemons, probes, versions, ports, MTU, certificates and "
              "disks, and reports whether `kiln plan` has changes. Sends probes through tunnels, to guests, "
              "to next hops and to the provider. Changes no configuration.\n\n"
              "Each check reports PASS, WARN, FAIL or UNKNOWN (the check could not run), with details and "
              "a suggested fix. Exits with 0 if all checks pass, 1 after a WARN or UNKNOWN, and 2 after a "
              "FAIL.\n\n"
              "With more than 12 nodes, the output is a summary, and -v lists everything.\n\n"
              "The metrics for Prometheus are also printed and written if doctor cannot run its checks.",
          .example = "kiln doctor --json",
          .takes_file = true,
          .options = {{"--metrics-file", "FILE", "also replace FILE atomically with metrics for Prometheus",
                       nullptr, take_new_file<&Arguments::metrics_file>}},
          .sources = "live|sandbox",
          .formats = "text|json|prometheus",
          .starts_sandbox = true,  // run_doctor() checks for it, because a missing one shows in the metrics
          .run = run_doctor};
}

}  // namespace kiln::cli
