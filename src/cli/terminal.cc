#include "cli/terminal.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "base/json_text.h"
#include "base/quote.h"
#include "base/text.h"
#include "engine/history/remembered.h"
#include "engine/safety/safeguards.h"
#include "render/backup_text.h"
#include "render/plan/plan_text.h"
#include "render/plan/words.h"
#include "render/put_off.h"
#include "render/reboot_text.h"
#include "render/recovery_text.h"
#include "render/report_json.h"
#include "render/report_text.h"
#include "render/stale.h"

namespace kiln::cli {
namespace {

/// The options that say what a run applies, and where. A suggested command without them could delete other
/// rows.
std::string target_options(const Arguments& arguments) {
  std::string options = arguments.sandbox ? " --sandbox" : "";
  for (const std::string& node : arguments.nodes) options += " --node " + node;
  for (const std::string& node : arguments.excluded) options += " --exclude " + node;
  return arguments.revision.empty() ? options : options + " --rev " + quote(arguments.revision);
}

ExitCode exit_code_of(engine::Ending ending) {
  switch (ending) {
    case engine::Ending::done:
      return ExitCode::done;
    case engine::Ending::failed:
      return ExitCode::failed;
    case engine::Ending::invalid:
      return ExitCode::invalid;
    case engine::Ending::refused:
    case engine::Ending::waits:
      return ExitCode::gate_closed;
    case engine::Ending::stale:
      return ExitCode::stale;
    case engine::Ending::held:
      return ExitCode::lease_held;
    case engine::Ending::partly:
      return ExitCode::partly;
    case engine::Ending::rolled_back:
      return ExitCode::rolled_back;
    case engine::Ending::roll_back_failed:
      return ExitCode::roll_back_failed;
    case engine::Ending::rows_restored:
      return ExitCode::rows_restored;
    case engine::Ending::restore_failed:
      return ExitCode::restore_failed;
  }
  return ExitCode::failed;
}

bool has_unlisted_deferral(const Plan& plan, const std::vector<Change>& listed) {
  std::set<ResourceId> ids;
  for (const Change& change : listed)
    if (change.verb == Verb::defer) ids.insert(change.id);
  return std::ranges::any_of(plan.changes, [&](const Change& change) {
    return change.verb == Verb::defer && !ids.contains(change.id);
  });
}

}  // namespace

std::string new_ca_reminder(const CaSpec& ca) {
  return "created a CA in " + ca.dir +
         ": commit this directory (the key is encrypted) and keep the passphrase. Later runs need both.\n";
}

engine::Policy policy_of(const Arguments& arguments, const Desired& desired, const std::string& command) {
  return {.command = command,
          .approved = arguments.auto_approve,
          .everything_goes = arguments.command == "destroy",
          .loss_approved = arguments.cluster == desired.cluster.name,
          .allow_delete = arguments.allow_delete,
          .patience = std::chrono::seconds(arguments.lock_timeout_s),
          .backups = arguments.folder};
}

void Terminal::confirmed(const std::vector<Span>& places) {
  screen_.withdraw(places);
}

void Terminal::found(const Diags& diags) {
  screen_.findings(diags, wanted_.sources);
  if (diags.has_errors() && !screen_.findings_for_programs())
    screen_.talk("the configuration cannot be applied to these hosts; nothing was changed\n");
}

void Terminal::show(const engine::Planned& planned) {
  const Answers answers = answers_of(planned.desired, planned.facts);
  const auto text = [&](const render::Style& style) {
    return render::plan_text(planned.plan, answers, style, arguments_.verbose, arguments_.full);
  };
  if (arguments_.json)
    screen_.talk(text(screen_.err_style()));
  else
    screen_.result(text(screen_.out_style()) + '\n');
}

void Terminal::show_restore(const engine::Backup& backup, const engine::RestorePlan& restore) {
  tell(render::restore_text(backup, restore, screen_.err_style()));
}

void Terminal::show_reboot(const planner::RollingReboot& reboot) {
  tell(render::reboot_text(reboot, screen_.err_style()));
  question_ = fmt::format("Reboot {} of {}, one at a time? [y/N] ",
                          count_of(reboot.order.size(), "node", "nodes"), wanted_.desired.cluster.name);
}

void Terminal::show_recovery(const planner::Recovery& recovery, Database database) {
  tell(render::recovery_text(recovery, database, screen_.err_style()));
  question_ = fmt::format("Rebuild {} of {} from the copy on {}? [y/N] ", schema_name(database),
                          wanted_.desired.cluster.name, recovery.survivors.front().node);
}

void Terminal::begins(const Plan& plan) {
  // `kiln ca` reports its own changes to the CA directory.
  if (arguments_.command != "ca" && engine::has_action<CreateAuthority>(plan)) creates_ca_ = true;
  screen_.progress().clear();
  const bool is_shown = screen_.progress_mode() == render::ProgressMode::live;
  const std::string journal = is_shown ? read_journal_of(wanted_.desired, world_).value_or("") : "";
  screen_.progress().expect(plan, engine::remembered_time(engine::read_journal(journal), plan));
}

void Terminal::goes_on(const std::string& why) {
  screen_.talk('\n' + why + '\n');
}

void Terminal::tell(const std::string& line) {
  screen_.talk(line + '\n');
}

bool Terminal::approves(const Plan& plan) {
  return agrees_to(question_.empty() ? render::approval_question(plan) : question_);
}

bool Terminal::agrees_to(const std::string& question) {
  if (screen_.can_ask() && screen_.agreed(question)) return true;
  if (screen_.can_ask())
    screen_.stopped("not approved", kUnchanged);
  else
    screen_.error("cannot ask for approval without a terminal; use --auto-approve", kUnchanged);
  return false;
}

bool Terminal::accepts_loss(const Plan& plan) {
  const std::string& cluster = wanted_.desired.cluster.name;
  const char* const loss = arguments_.command == "destroy" ? "Everything listed above will be deleted."
                           : arguments_.command == "restore"
                               ? (engine::makes_databases(plan) ? "The lost databases will be recreated."
                                                                : "These rows will be replaced.")
                               : "The lost databases will be recreated empty.";
  std::string name = arguments_.cluster;
  if (name.empty() && !screen_.can_ask()) {
    screen_.error("cannot ask for confirmation without a terminal; use --name with the cluster name",
                  kUnchanged);
    return false;
  }
  if (name.empty())
    name = screen_.answer_to(fmt::format("{} Type the cluster name ({}) to confirm: ", loss, cluster));
  if (name != cluster)
    screen_.error("`" + name + "` does not match the cluster name `" + cluster + '`', kUnchanged);
  return name == cluster;
}

bool Terminal::may_contact(const NodeSpec& node) {
  return screen_.can_ask() &&
         screen_.agreed(
             node.name + " is in the node roster, at " + node.address +
             ", but no configuration applied from this machine had that node. Connect to it? [y/N] ");
}

ExitCode Terminal::end(const engine::Converged& run) {
  if (run.refusal) {
    if (!run.refusal->stale.empty()) {
      show_stale(run.plan.id, run.refusal->stale, !run.report);
      screen_.talk("run the command again to create a new plan\n");
    }
    end(*run.refusal);
    if (run.report) end(*run.report);  // what the rounds before this one did
    return exit_code_of(run.ending);
  }
  const bool is_below_plan = run.plan.steps.empty() && !arguments_.json;
  end(*run.report, is_below_plan ? run.plan.troubles : std::vector<Finding>{});
  if (run.plan.left_out > 0)
    screen_.talk(fmt::format("PARTIAL ({}): {} left out\n", run.plan.part,
                             count_of(run.plan.left_out, "change was", "changes were")));
  // The text of the report lists the remaining changes; its JSON is not for people.
  if (has_unlisted_deferral(run.plan, arguments_.json ? std::vector<Change>{} : run.report->changes))
    screen_.talk(render::put_off_text(run.plan, screen_.err_style()));
  if (const Change* refused = engine::refused_change(run.plan))
    screen_.error(refused->why, run.plan.steps.empty()
                                    ? kUnchanged
                                    : "the rest of the plan does not depend on this change");
  return exit_code_of(run.ending);
}

namespace {

/// A line with the command that the refusal would not stop, or "".
std::string command_that_allows(const engine::Refusal& refusal, const Arguments& arguments) {
  if (refusal.deletions == 0 && refusal.losses.empty()) return "";
  std::string options = arguments.auto_approve && !refusal.losses.empty() ? " --auto-approve" : "";
  if (const std::size_t deletions = std::max(refusal.deletions, arguments.allow_delete); deletions > 0)
    options += fmt::format(" --allow-delete={}", deletions);
  std::vector<std::string> subjects = arguments.allowed_losses;
  subjects.insert(subjects.end(), refusal.losses.begin(), refusal.losses.end());
  options += options_to_accept(subjects);
  if (arguments.new_database) options += " --new-database";
  if (arguments.new_database && !arguments.cluster.empty())
    options += " --name " + quote_if_needed(arguments.cluster);
  if (arguments.require_clean) options += " --require-clean";
  if (!arguments.allowed_signers.empty()) options += " --allowed-signers " + quote(arguments.allowed_signers);
  if (arguments.allow_older) options += " --allow-older";
  if (!arguments.on_failed_check.empty()) options += " --on-failed-check " + arguments.on_failed_check;
  const char* const command = arguments.command == "reboot"     ? "reboot"
                              : arguments.command == "provider" ? "provider sync"
                                                                : "apply";
  return fmt::format("\nto {}: kiln {}{}{} {}",
                     refusal.losses.empty() ? "allow these deletions" : "accept that", command, options,
                     target_options(arguments), quote_if_needed(arguments.file));
}

}  // namespace

ExitCode Terminal::end(const engine::Refusal& refusal) {
  screen_.findings({}, wanted_.sources);  // those that were held
  if (refusal.stopped) {
    screen_.stopped(refusal.text, refusal.state);
  } else if (!refusal.text.empty()) {
    screen_.error(refusal.text + command_that_allows(refusal, arguments_), refusal.state);
    if (refusal.ending == engine::Ending::held)
      screen_.talk(
          fmt::format("to wait for the lock, add --lock-timeout 5m; a lock that is not renewed for {} s is "
                      "taken over\nto see the holder: kiln lock status {}\n",
                      engine::HeldLease::kTakeOver.count() / 1000, arguments_.file));
  }
  return exit_code_of(refusal.ending);
}

ExitCode Terminal::end(const Report& report, const std::vector<Finding>& told) {
  const CaSpec& ca = wanted_.desired.ca;
  if (std::exchange(creates_ca_, false) && world_.files.is_there(ca.dir + "/ca.pem"))
    screen_.talk(new_ca_reminder(ca));
  screen_.result([&] { return render::report_text(report, screen_.out_style(), arguments_.verbose, told); },
                 [&] { return json_text(render::report_json(report, world_.own_cpu())); });
  return exit_code_of(engine::ending_of(report));
}

void Terminal::show_stale(const std::string& plan_id, const std::vector<planner::Stale>& stale,
                          bool is_result) {
  screen_.talk(render::stale_text(stale, screen_.err_style()));
  if (is_result)
    screen_.result([] { return std::string(); },
                   [&] { return json_text(render::stale_json(plan_id, stale)); });
}

ExitCode converge(const Wanted& wanted, const std::string& command, const Arguments& arguments, World& world,
                  Screen& screen) {
  const RunInput& desired = wanted.desired;
  Session session(desired, world, arguments, screen);
  session.seams().discard = world.discard;
  Terminal terminal(wanted, arguments, world, screen);
  engine::Policy policy = policy_of(arguments, desired, command);
  policy.in_pipeline = is_pipeline_apply(arguments, world);
  const auto run =
      std::make_shared<const engine::Converged>(engine::converge(desired, session, policy, terminal));
  world.discard(run);
  world.discard(std::make_shared<const Desired>(desired));  // a copy shares the rows
  return terminal.end(*run);
}

}  // namespace kiln::cli
