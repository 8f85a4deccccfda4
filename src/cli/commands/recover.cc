#include "planner/recover.h"

#include <fmt/format.h>

#include <functional>

#include "cli/approval.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "engine/carry_out.h"
#include "engine/execution/runner.h"
#include "engine/safety/turn.h"
#include "render/recovery_text.h"

namespace kiln::cli {
namespace {

std::string take_forgotten(Arguments& arguments, const std::string& value) {
  arguments.forgotten.push_back(value);
  return value.size() >= 4 && value.find_first_not_of("0123456789abcdef-") == std::string::npos
             ? ""
             : "`" + value + "` is not a server id such as 1a2b";
}

/// Who was switched off just now was heard lately: looks again once nobody can have heard them any more.
planner::Recovery wait_for_silence(const planner::Recovery& heard,
                                   const std::function<planner::Recovery()>& plan, Screen& screen) {
  for (const std::string& refusal : heard.refusals) screen.talk(refusal + '\n');
  screen.talk(fmt::format("checking again in {} s\n", heard.patience.count() / 1000 + 1));
  engine::ThreadWaiter().sleep(heard.patience);
  return plan();
}

/// The surgery on files, in a session of its own: the apply that follows looks at everything anew.
ExitCode make_anew(const Wanted& wanted, const Arguments& arguments, World& world, Screen& screen,
                   Terminal& terminal) {
  const RunInput& desired = wanted.desired;
  const Database database = *arguments.database;
  Session session(desired, world, arguments, screen);
  const auto plan = [&] {
    const Facts facts = engine::observe(desired, planner::recovery_probes(desired, database), session.seams(),
                                        session.limits());
    return planner::plan_recovery(desired, facts, database, arguments.forgotten);
  };
  planner::Recovery recovery = plan();
  if (recovery.patience > Duration{0}) recovery = wait_for_silence(recovery, plan, screen);
  if (!recovery.refusals.empty()) {
    screen.error(render::refusals_text(recovery, database), "nothing was changed");
    return ExitCode::gate_closed;
  }
  if (recovery.apply_only) return ExitCode::done;
  screen.talk(render::recovery_text(recovery, database, screen.err_style()) + '\n');
  // From here the person has seen what may be lost.
  const std::string question = "Rebuild " + std::string(schema_name(database)) + " of " +
                               desired.cluster.name + " from the copy on " + recovery.survivors.front().node +
                               "? [y/N] ";
  if (const ExitCode closed = check_approval(question, arguments, screen); closed != ExitCode::done)
    return closed;
  const engine::Policy policy = policy_of(arguments, desired, "recover");
  if (const auto held = engine::take_turn(recovery.plan, desired, policy, session, terminal))
    return terminal.end(*held);
  // While somebody was asked, or another run was at work, the members may have become others.
  const planner::Recovery now = plan();
  if (!planner::has_same_outcome(recovery, now)) {
    screen.error(now.refusals.empty() ? "the members changed in the meantime: run `kiln recover` again"
                                      : render::refusals_text(now, database),
                 "nothing was changed");
    return now.refusals.empty() ? ExitCode::stale : ExitCode::gate_closed;
  }
  const Report report = engine::run_steps(now.plan, desired, policy.command, session, terminal);
  if (all_done(report.steps)) return ExitCode::done;
  const ExitCode code = terminal.end(report);
  return code == ExitCode::done ? ExitCode::partly : code;
}

ExitCode run_recover(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  Terminal terminal(*wanted, arguments, world, screen);
  if (const ExitCode code = make_anew(*wanted, arguments, world, screen, terminal); code != ExitCode::done)
    return code;
  screen.talk("the new cluster is running; continuing with an apply\n\n");
  const ExitCode code = converge(*wanted, "apply", arguments, world, screen);
  // The recovery itself was done: what is left is an apply's.
  const bool nothing_else =
      code == ExitCode::gate_closed || code == ExitCode::lease_held || code == ExitCode::stale;
  return nothing_else ? ExitCode::partly : code;
}

}  // namespace

CommandSpec recover_command() {
  return {
      .name = "recover",
      .group = CommandGroup::change,
      .summary = "rebuild a database cluster that has lost its quorum",
      .detail =
          "Use this when a majority of the members of a database will never return. First set state = "
          "\"dead\" on those nodes. If too few members count as dead, the command exits with 4 and gives the "
          "reason for each member. A member that contacted a survivor within the last two election timeouts "
          "never counts as dead.\n\n"
          "The survivor with the most recent RAFT log becomes a new cluster and keeps its rows. The "
          "database files of the other survivors are archived, and an apply joins those nodes to the "
          "new cluster. Nothing is deleted. If the command is interrupted, run it again to resume.",
      .example = "kiln recover --db nb",
      .takes_file = true,
      .options =
          {{"--db", "DB", "the database to recover: nb or sb", nullptr, take_database},
           {"--forget", "ID",
            "treat this server id as dead (for a member with no node in the configuration); repeatable",
            nullptr, take_forgotten, true},
           kAutoApprove,
           {"--allow-delete", "N", "allow up to N deletions in the apply that ends the recovery", nullptr,
            take_allow_delete},
           kLockTimeout,
           kDiagnostics,
           kJson,
           kJsonInto},
      .needs_database = true,
      .needs_nodes = true,
      .why_no_sandbox = "the databases of a sandbox are not clustered",
      .run = run_recover};
}

}  // namespace kiln::cli
