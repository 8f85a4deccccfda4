#include "cli/sandbox_target.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "cli/saved.h"
#include "config/checks/remotes.h"
#include "sandbox/sandbox.h"

namespace kiln::cli {
namespace {

/// With `on-failed-check`, the checks that need no workload run in the sandbox too.
std::vector<CheckSpec> guarding_checks(const Desired& desired) {
  std::vector<CheckSpec> checks = desired.checks;
  const auto is_workload = [&](const std::string& name) { return desired.workloads.contains(name); };
  std::erase_if(checks, [&](const CheckSpec& check) {
    const TrafficSpec& traffic = check.traffic;
    return !desired.safety.guards_changes() || check.is_ping() ||
           std::ranges::any_of(traffic.from, is_workload) || std::ranges::any_of(traffic.to, is_workload) ||
           std::ranges::any_of(traffic.except, is_workload);
  });
  return checks;
}

bool report_dead_daemons(const Result<sandbox::Sandbox>& found, Screen& screen) {
  if (!found) {
    screen.error(found.error().text(), "");
    return false;
  }
  const Result<> intact = found->check();
  if (!intact)
    screen.error(intact.error().text(), "start a new sandbox with `kiln sandbox down` and `kiln sandbox up`");
  return intact.has_value();
}

}  // namespace

std::optional<Desired> direct_at_sandbox(Desired& desired, const std::string& file, const World& world,
                                         Screen& screen, bool simulates) {
  const Result<sandbox::Sandbox> found = sandbox::find(file, world.environment);
  if (!report_dead_daemons(found, screen)) return std::nullopt;
  std::vector<std::string> ignored;
  if (!desired.nodes.empty()) ignored.push_back(count_of(desired.nodes.size(), "node", "nodes"));
  if (!simulates && !desired.workloads.empty())
    ignored.push_back(count_of(desired.workloads.size(), "workload", "workloads"));
  std::vector<CheckSpec> checks = guarding_checks(desired);
  if (!simulates && checks.size() < desired.checks.size())
    ignored.push_back(count_of(desired.checks.size() - checks.size(), "check", "checks"));
  if (screen.progress_mode() != render::ProgressMode::quiet &&
      screen.progress_mode() != render::ProgressMode::json)
    screen.talk("using the sandbox in " + found->directory + " (OVN " + found->version + ')' +
                (ignored.empty() ? "" : "; left out: " + join(ignored, ", ")) + '\n');
  Desired whole = std::exchange(
      desired, config::for_sandbox(desired, found->directory, found->remote(Database::northbound),
                                   found->remote(Database::southbound)));
  desired.checks = std::move(checks);
  return whole;
}

std::optional<Desired> with_simulated_workloads(const Wanted& wanted) {
  if (!wanted.whole) return std::nullopt;
  Desired simulated = static_cast<const Desired&>(wanted.desired);
  simulated.workloads = wanted.whole->workloads;
  simulated.checks = wanted.whole->checks;
  return simulated;
}

Result<RemoteSpec> northbound_to_read(const Arguments& arguments, const World& world) {
  RemoteSpec remote = arguments.northbound;
  if (!arguments.sandbox) return remote;
  KILN_TRY_ASSIGN(const sandbox::Sandbox found, sandbox::find(arguments.file, world.environment));
  remote.remotes = {found.remote(Database::northbound)};
  return remote;
}

void remind_of_sandbox(const Arguments& arguments, Screen& screen) {
  if (arguments.sandbox && !arguments.json)
    screen.talk("note: this is the sandbox, so add --sandbox to any kiln command that is suggested above\n");
}

ExitCode run_on_sandbox(const std::function<ExitCode(const Arguments&, World&, Screen&)>& command,
                        const Arguments& arguments, World& world, Screen& screen) {
  // A saved plan names its configuration itself.
  if (is_saved_plan(arguments.file, world)) return command(arguments, world, screen);
  const Result<sandbox::Sandbox> found = sandbox::find(arguments.file, world.environment);
  if (!report_dead_daemons(found, screen)) return ExitCode::failed;
  const ExitCode code = command(arguments, world, screen);
  return report_dead_daemons(found, screen) || code != ExitCode::done ? code : ExitCode::failed;
}

}  // namespace kiln::cli
