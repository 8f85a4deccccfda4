#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "cli/commands/commands.h"
#include "cli/sandbox_target.h"
#include "cli/saved.h"
#include "cli/terminal.h"
#include "cli/version.h"
#include "engine/converge.h"
#include "render/plan/plan_text.h"
#include "render/stale.h"

namespace kiln::cli {
namespace {

std::string advice_to_plan_again(const planfile::SavedPlan& saved, const std::string& path) {
  return fmt::format("create a new plan: kiln plan {}-o {} {}\n", saved.sandbox ? "--sandbox " : "", path,
                     saved.file);
}

/// Reports that the plan in the file `path` is stale because of its format.
ExitCode refuse_earlier_format(const planfile::SavedPlan& saved, const std::string& path, Screen& screen) {
  planner::Stale format{{"plan", saved.plan.id}, kCluster, "its format", saved.earlier_format,
                        planfile::kPlanFormat,   {}};
  for (const Step& step : saved.plan.steps) format.voids.push_back(step.id);
  screen.talk(
      fmt::format("the plan is stale, and nothing was changed: an earlier kiln saved it in format {}, "
                  "without the current safety checks\n{}",
                  saved.earlier_format, advice_to_plan_again(saved, path)));
  screen.result([] { return std::string(); },
                [&] { return json_text(render::stale_json(saved.plan.id, {format})); });
  return ExitCode::stale;
}

/// The plan was the result of an earlier command, so it is not part of this one's.
class SavedPlanTerminal : public Terminal {
 public:
  using Terminal::Terminal;

  void show(const engine::Planned& planned) override {
    if (planned.plan.steps.empty() && planned.plan.troubles.empty()) return;
    screen_.talk(render::plan_text(planned.plan, answers_of(planned.desired, planned.facts),
                                   screen_.err_style(), arguments_.verbose, arguments_.full) +
                 '\n');
  }
};

}  // namespace

ExitCode run_apply_saved(const Arguments& arguments, World& world, Screen& screen) {
  const bool of_file = arguments.purge || arguments.new_authority || arguments.new_database ||
                       !arguments.convert_without.empty();
  const bool of_part = !Scope{arguments.nodes, arguments.excluded, arguments.renewals}.whole();
  if (of_part || of_file)
    return screen.fail(
        ExitCode::usage,
        of_file
            ? std::string("a saved plan cannot be modified: --") +
                  (arguments.purge           ? "purge"
                   : arguments.new_authority ? "new-authority"
                   : arguments.new_database  ? "new-database"
                                             : "convert-without") +
                  " works only when you apply a configuration"
            : "a saved plan is always applied in full: pass --node, --exclude and --only to `kiln plan -o`",
        kUnchanged);
  if (!arguments.allowed_signers.empty())
    return screen.fail(
        ExitCode::usage,
        "--allowed-signers checks a commit, not a saved plan: pass it to `kiln plan -o` instead", kUnchanged);
  std::optional<planfile::SavedPlan> saved = load_saved(arguments.file, world, screen);
  if (!saved) return ExitCode::invalid;
  if (!saved->earlier_format.empty()) return refuse_earlier_format(*saved, arguments.file, screen);
  std::optional<Wanted> wanted = wanted_of(*saved, world.files, screen);
  if (!wanted) return ExitCode::invalid;
  if (saved->sandbox != arguments.sandbox)
    return screen.fail(ExitCode::usage,
                       saved->sandbox ? "this plan was made for a sandbox: apply it with --sandbox"
                                      : "this plan was not made for a sandbox: plan again with --sandbox",
                       kUnchanged);
  if (saved->sandbox && !direct_at_sandbox(wanted->desired, saved->file, world, screen))
    return ExitCode::failed;
  if (!arguments.on_failed_check.empty()) wanted->desired.safety.on_failed_check = arguments.on_failed_check;
  wanted->desired.options.allowed_losses = arguments.allowed_losses;
  Session session(wanted->desired, world, arguments, screen);
  SavedPlanTerminal terminal(*wanted, arguments, world, screen);
  if (!saved->sandbox)
    if (const auto closed = check_saved_commit(wanted->desired, arguments, world, session, screen))
      return terminal.end(*closed);
  engine::Policy policy = policy_of(arguments, wanted->desired, "apply");
  policy.approved = true;  // the user saw the plan when saving it
  const engine::SavedPlan source{std::move(saved->plan), saved->kiln_version != kiln_version()};
  const engine::Converged run = engine::converge(wanted->desired, session, policy, terminal, &source);
  if (run.ending == engine::Ending::stale) {
    terminal.show_stale(source.plan.id, run.refusal->stale, true);
    screen.talk(advice_to_plan_again(*saved, arguments.file));
    return ExitCode::stale;
  }
  const ExitCode code = terminal.end(run);
  if (run.report && (run.plan.deferred() > 0 || run.plan.goes_on))
    screen.talk("Run `kiln plan` again: more steps may be needed.\n");
  return code;
}

}  // namespace kiln::cli
