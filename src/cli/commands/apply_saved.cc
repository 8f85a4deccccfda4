#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "cli/commands/commands.h"
#include "cli/sandbox_target.h"
#include "cli/saved.h"
#include "cli/terminal.h"
#include "cli/version.h"
#include "engine/carry_out.h"
#include "engine/converge.h"
#include "engine/observation/addresses.h"
#include "engine/observation/former_nodes.h"
#include "engine/safety/recheck.h"
#include "render/json_text.h"
#include "render/plan_text.h"
#include "render/stale.h"

namespace kiln::cli {
namespace {

std::string advice_to_plan_again(const render::SavedPlan& saved, const std::string& path) {
  return fmt::format("create a new plan: kiln plan {}-o {} {}\n", saved.sandbox ? "--sandbox " : "", path,
                     saved.file);
}

/// Reports that the plan in the file `path` is stale because of its format.
ExitCode refuse_earlier_format(const render::SavedPlan& saved, const std::string& path, Screen& screen) {
  planner::Stale format{{"plan", saved.plan.id}, kCluster, "its format", saved.earlier_format,
                        render::kPlanFormat,     {}};
  for (const Step& step : saved.plan.steps) format.voids.push_back(step.id);
  screen.talk(
      fmt::format("the plan is stale, and nothing was changed: an earlier kiln saved it in format {}, "
                  "without the current safety checks\n{}",
                  saved.earlier_format, advice_to_plan_again(saved, path)));
  screen.result([] { return std::string(); },
                [&] { return render::json_text(render::stale_json(saved.plan.id, {format})); });
  return ExitCode::stale;
}

}  // namespace

ExitCode run_apply_saved(const Arguments& arguments, World& world, Screen& screen) {
  const bool of_file = arguments.purge || arguments.new_authority || arguments.new_database ||
                       !arguments.convert_without.empty();
  const bool of_part = !Scope{arguments.nodes, arguments.excluded, arguments.renewals}.whole();
  if (of_part || of_file) {
    screen.error(
        of_file
            ? std::string("a saved plan cannot be modified: --") +
                  (arguments.purge           ? "purge"
                   : arguments.new_authority ? "new-authority"
                   : arguments.new_database  ? "new-database"
                                             : "convert-without") +
                  " works only when you apply a configuration"
            : "a saved plan is always applied in full: pass --node, --exclude and --only to `kiln plan -o`",
        "nothing was changed");
    return ExitCode::usage;
  }
  if (!arguments.allowed_signers.empty()) {
    screen.error("--allowed-signers checks a commit, not a saved plan: pass it to `kiln plan -o` instead",
                 "nothing was changed");
    return ExitCode::usage;
  }
  std::optional<render::SavedPlan> saved = load_saved(arguments.file, world, screen);
  if (!saved) return ExitCode::invalid;
  if (!saved->earlier_format.empty()) return refuse_earlier_format(*saved, arguments.file, screen);
  std::optional<Wanted> wanted = wanted_of(*saved, world.files, screen);
  if (!wanted) return ExitCode::invalid;
  if (saved->sandbox != arguments.sandbox) {
    screen.error(saved->sandbox ? "this plan was made for a sandbox: apply it with --sandbox"
                                : "this plan was not made for a sandbox: plan again with --sandbox",
                 "nothing was changed");
    return ExitCode::usage;
  }
  if (saved->sandbox && !direct_at_sandbox(wanted->desired, saved->file, world, screen))
    return ExitCode::failed;
  Session session(wanted->desired, world, arguments, screen);
  Terminal terminal(*wanted, arguments, world, screen);
  if (!saved->sandbox)
    if (const auto closed = check_saved_commit(wanted->desired, arguments, world, session, screen))
      return terminal.end(*closed);
  engine::Policy policy = policy_of(arguments, wanted->desired, "apply");
  policy.approved = true;  // the user saw the plan when saving it
  const auto refuse = [&](const std::vector<planner::Stale>& stale) {
    terminal.show_stale(saved->plan.id, stale, true);
    screen.talk(advice_to_plan_again(*saved, arguments.file));
    return ExitCode::stale;
  };
  if (const auto edited = planner::edited(saved->plan); !edited.empty()) return refuse(edited);
  const RunInput desired = engine::with_kept_addresses(
      engine::find_former_nodes(wanted->desired, session.seams(), session.limits()), session.seams(),
      session.limits());
  if (saved->kiln_version != kiln_version()) {
    Plan current = engine::migrated(saved->plan, desired, session.seams(), session.limits());
    if (current.steps != saved->plan.steps)
      screen.talk("another version of kiln saved this plan; its steps were updated for this version\n");
    saved->plan = std::move(current);
  }
  // The plan may be about nodes that the file no longer has: they can be reached.
  const planner::Recheck now = engine::recheck(saved->plan, desired, session.seams(), session.limits());
  if (!now.stale.empty()) return refuse(now.stale);
  // From here every fact that the plan rests on is as it was, or already as it is to become.
  Plan plan = planner::without(saved->plan, now.satisfied);
  const std::string shown =
      render::plan_text(plan, saved->answers, screen.err_style(), arguments.verbose, arguments.full);
  if (!plan.steps.empty()) screen.talk(shown + '\n');
  if (const auto closed = engine::pass_safeguards(plan, desired, {}, policy, session, terminal).refusal)
    return terminal.end(*closed);
  if (!plan.steps.empty()) {
    // Another run may have been quicker with the lease.
    const planner::Recheck again = engine::recheck(plan, desired, session.seams(), session.limits());
    if (!again.stale.empty()) return refuse(again.stale);
    plan = planner::without(plan, again.satisfied);
  }
  // From here hosts are changed, by its steps alone.
  const Report report =
      engine::carry_out(plan, desired, policy.command, engine::Proof::this_plan, session, terminal);
  const ExitCode code = terminal.end(report);
  if (code != ExitCode::done || plan.deferred() == 0) return code;
  screen.talk("Run `kiln plan` again: more steps may be needed. When this plan was saved, ");
  return terminal.end_put_off(plan, code);
}

}  // namespace kiln::cli
