#include <string>

#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "engine/maintenance/maintenance.h"

namespace kiln::cli {
namespace {

std::string take_forgotten(Arguments& arguments, const std::string& value) {
  arguments.forgotten.push_back(value);
  return value.size() >= 4 && value.find_first_not_of("0123456789abcdef-") == std::string::npos
             ? ""
             : "`" + value + "` is not a server id such as 1a2b";
}

/// It has a session of its own, because the apply that follows must inspect everything again.
ExitCode rebuild_database(const Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  Session session(wanted.desired, world, arguments, screen);
  Terminal terminal(wanted, arguments, world, screen);
  const auto report =
      engine::recover_database(*arguments.database, arguments.forgotten, wanted.desired, session,
                               policy_of(arguments, wanted.desired, "recover"), terminal);
  if (!report) return terminal.end(report.error());
  return all_done(report->steps) ? ExitCode::done : terminal.end(*report);
}

ExitCode run_recover(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  if (const ExitCode code = rebuild_database(wanted, arguments, world, screen); code != ExitCode::done)
    return code;
  screen.talk("the new cluster is running; continuing with an apply\n\n");
  wanted.desired.options.allowed_losses = {"*"};  // the recovery has its own confirmation
  const ExitCode code = converge(wanted, "apply", arguments, world, screen);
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
           kDiagnostics},
      .sources = "live",
      .formats = "text|json",
      .needs_database = true,
      .needs_nodes = true,
      .why_no_sandbox = "the databases of a sandbox are not clustered",
      .run = with_wanted<run_recover>};
}

}  // namespace kiln::cli
