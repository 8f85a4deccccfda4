#include "cli/terminal.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/text.h"
#include "cli/approval.h"
#include "engine/remembered.h"
#include "engine/safeguards.h"
#include "render/json_text.h"
#include "render/plan_text.h"
#include "render/put_off.h"
#include "render/report_json.h"
#include "render/report_text.h"
#include "render/stale.h"

namespace kiln::cli {
namespace {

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
  }
  return ExitCode::failed;
}

}  // namespace

engine::Policy policy_of(const Arguments& arguments, const Desired& desired, const std::string& command) {
  return {.command = command,
          .approved = arguments.auto_approve,
          .everything_goes = arguments.command == "destroy",
          .loss_approved = arguments.cluster == desired.cluster.name,
          .allow_delete = arguments.allow_delete,
          .patience = std::chrono::seconds(arguments.lock_timeout_s),
          .backups = arguments.folder};
}

void Terminal::found(const Diags& diags) {
  screen_.findings(diags, wanted_.sources);
  if (diags.has_errors() && !screen_.findings_for_programs())
    screen_.talk("the file does not fit the hosts; nothing was changed\n");
}

void Terminal::show(const engine::Planned& planned) {
  const render::Answers answers = answers_of(planned.desired, planned.facts);
  const auto text = [&](const render::Style& style) {
    return render::plan_text(planned.plan, answers, style, arguments_.verbose, arguments_.full);
  };
  if (arguments_.json)
    screen_.talk(text(screen_.err_style()));
  else
    screen_.result(text(screen_.out_style()) + '\n');
}

void Terminal::begins(const Plan& plan) {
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
  const std::string question = render::approval_question(plan);
  return check_approval(question, arguments_, screen_) == ExitCode::done;
}

bool Terminal::accepts_loss(const Plan& /*plan*/) {
  const std::string& cluster = wanted_.desired.cluster.name;
  const char* const loss = arguments_.command == "destroy"
                               ? "All of this goes."
                               : "Databases are made anew, without a row of those that are lost.";
  return check_name(cluster, fmt::format("{} Type the cluster's name, {}, if it is meant: ", loss, cluster),
                    arguments_, screen_) == ExitCode::done;
}

bool Terminal::may_contact(const NodeSpec& node) {
  return screen_.can_ask() &&
         screen_.agreed(node.name + " is in the northbound, at " + node.address +
                        ", and in no file that this machine has applied. Contact it? [y/N] ");
}

ExitCode Terminal::end(const engine::Converged& run) {
  if (run.refusal) {
    if (!run.refusal->stale.empty()) {
      show_stale(run.plan.id, run.refusal->stale, !run.report);
      screen_.talk("run it again: it plans anew\n");
    }
    end(*run.refusal);
    if (run.report) end(*run.report);  // what the rounds before this one did
    return exit_code_of(run.ending);
  }
  const bool is_below_plan = run.plan.steps.empty() && !arguments_.json;
  end(*run.report, is_below_plan ? run.plan.troubles : std::vector<Trouble>{});
  if (run.plan.left_out > 0)
    screen_.talk(fmt::format("PARTIAL ({}): {} left out\n", run.plan.part,
                             count_of(run.plan.left_out, "change was", "changes were")));
  end_put_off(run.plan, ExitCode::done);
  return exit_code_of(run.ending);
}

ExitCode Terminal::end(const engine::Refusal& refusal) {
  screen_.findings({}, wanted_.sources);  // those that were held
  if (refusal.stopped) {
    screen_.stopped(refusal.text, refusal.state);
  } else if (!refusal.text.empty()) {
    const std::string allow =
        refusal.deletions == 0
            ? ""
            : fmt::format("\nif all of them are meant to go: kiln apply --allow-delete={} {}",
                          refusal.deletions, arguments_.file);
    screen_.error(refusal.text + allow, refusal.state);
    if (refusal.ending == engine::Ending::held)
      screen_.talk(
          fmt::format("to wait for it: --lock-timeout 5m; one that says nothing for {} s is taken over. "
                      "Who holds what: kiln lock status {}\n",
                      engine::HeldLease::kTakeOver.count() / 1000, arguments_.file));
  }
  return exit_code_of(refusal.ending);
}

ExitCode Terminal::end(const Report& report, const std::vector<Trouble>& told) {
  screen_.result([&] { return render::report_text(report, screen_.out_style(), arguments_.verbose, told); },
                 [&] { return render::json_text(render::report_json(report, world_.own_cpu())); });
  return exit_code_of(engine::ending_of(report));
}

ExitCode Terminal::end_put_off(const Plan& plan, ExitCode code) {
  if (plan.deferred() == 0) return code;
  screen_.talk(render::put_off_text(plan, screen_.err_style()));
  if (const Change* refused = engine::refused_change(plan)) {
    screen_.error(refused->why, "the rest of the plan does not need it");
    return ExitCode::gate_closed;
  }
  if (code == ExitCode::done && engine::waits_for_members(plan)) return ExitCode::gate_closed;
  return code == ExitCode::done ? ExitCode::partly : code;
}

void Terminal::show_stale(const std::string& plan_id, const std::vector<planner::Stale>& stale,
                          bool is_result) {
  screen_.talk(render::stale_text(stale, screen_.err_style()));
  if (is_result)
    screen_.result([] { return std::string(); },
                   [&] { return render::json_text(render::stale_json(plan_id, stale)); });
}

ExitCode converge(const Wanted& wanted, const std::string& command, const Arguments& arguments, World& world,
                  Screen& screen) {
  const Desired& desired = wanted.desired;
  Session session(desired, world, arguments, screen);
  Terminal terminal(wanted, arguments, world, screen);
  engine::Policy policy = policy_of(arguments, desired, command);
  policy.in_pipeline = is_pipeline_apply(arguments, world);
  return terminal.end(engine::converge(desired, session, policy, terminal));
}

}  // namespace kiln::cli
