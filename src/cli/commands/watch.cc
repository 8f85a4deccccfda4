
#include <algorithm>

#include "base/text.h"
#include "base/time_span.h"
#include "catalog/catalog.h"
#include "cli/commands/commands.h"
#include "cli/interrupt.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "cli/watch_commit.h"
#include "config/paths.h"
#include "engine/checking/check_record.h"
#include "engine/checking/rollback.h"
#include "engine/safety/lease_self.h"
#include "model/run_record.h"
#include "render/report_text.h"
#include "render/watch.h"
#include "resources/nb/deployment.h"
#include "survey/support.h"

namespace kiln::cli {
namespace {

/// Nobody is asked. While steps run it stays in charge, and looks whether somebody waits.
class Unwatched : public Terminal {
 public:
  Unwatched(const Wanted& wanted, const Arguments& arguments, const World& world, Screen& screen,
            std::function<void()> meanwhile)
      : Terminal(wanted, arguments, world, screen),
        may_all_(wanted.desired.watch.applies("everything")),
        meanwhile_(std::move(meanwhile)) {}

  bool approves(const Plan& plan) override {
    const auto loses = [](const Change& change) {
      return change.verb == Verb::remove || change.verb == Verb::replace;
    };
    return may_all_ || (std::ranges::none_of(plan.steps, &Step::irreversible) &&
                        std::ranges::none_of(plan.changes, loses));
  }
  bool may_contact(const NodeSpec& /*node*/) override { return false; }
  void begins(const Plan& plan) override {
    Terminal::begins(plan);
    if (!polls_) polls_ = std::make_unique<engine::Repeated>(std::chrono::seconds(2), meanwhile_);
  }

 private:
  bool may_all_;
  std::function<void()> meanwhile_;
  std::unique_ptr<engine::Repeated> polls_;
};

/// Fetch, plan, apply what may be, tell.
class Pass {
 public:
  Pass(const Wanted& checkout, const Arguments& arguments, World& world, Screen& screen,
       engine::WatchMemory& memory)
      : checkout_(checkout.desired),
        arguments_(arguments),
        world_(world),
        screen_(screen),
        memory_(memory),
        session_(checkout_, world, arguments, screen),
        keys_(checkout_, session_.seams().transport, session_.limits().look_timeout),
        self_(engine::user_at_host() + ':' + config::absolute_path(arguments.file, "")),
        term_(read_time_span(checkout_.watch.take_over_after).value_or(Duration{})) {
    watched_.cluster = checkout_.cluster.name;
  }

  /// `ready`: an error is told, and nothing else is done.
  engine::Watched run(const Result<>& ready) && {
    if (const Result<> done = ready ? converge() : ready; !done)
      watched_.errors.push_back(done.error().text());
    if (!watched_.left) engine::resign_watcher(keys_, self_);
    watched_.notes.insert(watched_.notes.end(), warnings_.begin(), warnings_.end());
    tell();
    return std::move(watched_);
  }

 private:
  Result<std::string> elect() {
    elected_at_ = world_.clock.now();
    return engine::elect_watcher(keys_, self_, term_, elected_at_);
  }

  Result<> converge() {
    const Result<std::string> in_charge = elect();
    if (!in_charge)
      return fail(
          in_charge.error(),
          "nothing was done, because the last applied commit cannot be read from the northbound database");
    if (*in_charge != self_) watched_.in_charge = *in_charge;
    KILN_TRY_ASSIGN(TextMap keys, keys_.read());
    const BarredCommits barred{
        {engine::rolled_back_commit(keys[kRolledBackKey]), "it broke a check and was rolled back"},
        {memory_.refused, "it would break a check"}};
    wanted_ = load_watched(checkout_, keys[resources::kCommitKey], keys[resources::kCommitPatchesKey],
                           applied_defaults(read_run_records(keys[kRunsKey])), barred, arguments_, world_,
                           screen_, watched_);
    if (!wanted_) return {};
    // From here the files are of a commit that somebody has approved.
    watched_.commit = wanted_->desired.revision;
    memory_.turn_to(watched_.commit);
    is_new_commit_ = watched_.commit != keys[resources::kCommitKey];
    if (const Result<> planned = plan(); !planned) {
      if (planned.error().code() == ErrorCode::precondition) renew_only();
      return planned;
    }
    const std::vector<engine::Judged> before = *watched_.left;
    if (!watched_.stands_by() && std::ranges::count(before, "", &engine::Judged::why_not) > 0)
      KILN_TRY(apply(before));
    if (!watched_.stands_by() && !keys[kUndoKey].empty() && !has_run_) KILN_TRY(finish_verification());
    explain_what_is_left();
    return {};
  }

  /// A run was killed after it had written rows, so they may still need a rollback.
  Result<> finish_verification() {
    RunInput desired = wanted_->desired;
    desired.options.scope.unattended = {{kDeploymentKind, desired.cluster.name}};
    note_rollback(carry_out({std::move(desired), wanted_->sources}));
    return plan();
  }

  void note_rollback(const engine::Converged& run) {
    if (run.report && run.report->rollback)
      watched_.errors.push_back("commit " + watched_.commit + ": " + render::last_sentence(*run.report));
  }

  /// An error that a plan finds in the logical networks must not let the certificates expire.
  void renew_only() {
    if (watched_.stands_by() || !wanted_->desired.watch.applies("renew")) return;
    RunInput desired = wanted_->desired;
    desired.options.scope.renewals = true;
    const engine::Converged run = carry_out({std::move(desired), wanted_->sources});
    if (!run.report) return;
    for (const StepReport& step : run.report->steps) {
      if (step.status == StepStatus::failed) watched_.errors.push_back(step.step + ": " + step.text);
      if (step.status == StepStatus::done) watched_.applied.push_back(step.step);
    }
  }

  Result<> plan() {
    Session session(wanted_->desired, world_, arguments_, screen_);
    Unwatched nobody(*wanted_, arguments_, world_, screen_, {});
    watched_.left.reset();
    KILN_TRY_ASSIGN(TextMap keys, keys_.read());
    const auto planned = engine::plan_for(wanted_->desired, session, nobody);
    if (!planned)
      return fail(
          planned.error().ending == engine::Ending::invalid ? ErrorCode::precondition : ErrorCode::failed,
          "cannot plan: " + planned.error().text + screen_.take_error());
    memory_.planned_at = format_utc(world_.clock.now());
    watched_.troubles = planned->plan.troubles;
    watched_.left = engine::judge_unattended(planned->plan, wanted_->desired,
                                             read_run_records(keys[kRunsKey]), memory_, world_.clock.now());
    warnings_ = planned->plan.warnings;
    if (engine::rolled_back_commit(keys[kRolledBackKey]) == watched_.commit)
      for (engine::Judged& one : *watched_.left)
        if (is_new_commit_ || catalog::find_row_kind(one.change.id.kind) != nullptr)
          one.why_not =
              "the rows of this commit broke a check and were rolled back; run `kiln apply` by hand";
    if (!planned->plan.well()) return {};
    const std::vector<StepReport> checks =
        engine::verify(wanted_->desired, session.seams(), session.limits());
    for (const StepReport& check : checks)
      if (check.status == StepStatus::failed)
        watched_.troubles.push_back({{"check", check.title},
                                     check.host,
                                     join(split(check.text, '\n'), "; "),
                                     "correct the cause, and confirm with `kiln verify`"});
    if (!watched_.stands_by() && !checks.empty())
      if (const Result<> recorded =
              engine::record_checks(wanted_->desired, checks, true, session.seams(), session.limits());
          !recorded)
        warnings_.push_back("the results of the checks are not recorded: " + recorded.error().text());
    return {};
  }

  Result<> apply(const std::vector<engine::Judged>& judged) {
    const engine::Converged run = carry_out({engine::narrowed(wanted_->desired, judged), wanted_->sources});
    const bool gave_way = run.ending == engine::Ending::held || run.ending == engine::Ending::stale ||
                          (run.refusal && run.refusal->stopped) || (run.report && run.report->interrupted);
    if (gave_way)
      watched_.notes.emplace_back(
          "the apply was interrupted or gave way to another run; the next `kiln watch` resumes it");
    else if (run.refusal)
      watched_.errors.push_back("not applied: " + (run.refusal->text.empty()
                                                       ? "the plan needs manual approval"
                                                       : join(split(run.refusal->text, '\n'), " ")));
    if (run.refusal && run.ending == engine::Ending::refused) {
      if (run.refusal->breaks_checks && is_new_commit_) memory_.refused = watched_.commit;
      if (!is_new_commit_) renew_only();
    }
    if (!run.report) return {};
    has_run_ = true;
    note_rollback(run);
    std::set<std::string> tried;
    for (const StepReport& step : run.report->steps) {
      if (step.status == StepStatus::failed) watched_.errors.push_back(step.step + ": " + step.text);
      if (step.status == StepStatus::failed || step.status == StepStatus::done) tried.insert(step.step);
    }
    std::set<ResourceId> touched;
    for (const Step& step : run.plan.steps)
      if (tried.contains(step.id)) touched.insert(step.resources.begin(), step.resources.end());
    for (const Change& change : run.plan.changes)
      if (change.verb == Verb::defer) put_off_[change.id] = change.why;
    KILN_TRY(plan());
    std::set<ResourceId> left;
    for (const engine::Judged& one : *watched_.left) left.insert(one.change.id);
    for (const engine::Judged& one : judged) {
      const ResourceId& id = one.change.id;
      const bool is_done = one.why_not.empty() && !left.contains(id) && (!gave_way || touched.contains(id));
      if (is_done || touched.contains(id)) memory_.note_mended(one.change, world_.clock.now());
      if (is_done) watched_.applied.push_back(std::string(to_string(one.change.verb)) + ' ' + id.text());
    }
    return {};
  }

  engine::Converged carry_out(const Wanted& wanted) {
    const RunInput& desired = wanted.desired;
    Session session(desired, world_, arguments_, screen_);
    Unwatched nobody(wanted, arguments_, world_, screen_, [&] {
      if (world_.clock.now() - elected_at_ > term_ / 3)
        static_cast<void>(elect());  // or another one waits for the lease
      if (Result<TextMap> keys = keys_.read(); keys && session.lease() &&
                                               (*keys)[kAwaitedKey] == session.lease()->fence().run &&
                                               stop_notice().empty()) {
        ask_to_stop();
        screen_.talk("another run is waiting for the lock: stopping after the running steps\n");
      }
    });
    // Long enough to take over from a run that has died.
    return engine::converge(
        desired, session,
        {.command = kWatchCommand, .patience = engine::HeldLease::kTakeOver + std::chrono::seconds(10)},
        nobody);
  }

  void explain_what_is_left() {
    int asked = 0;
    for (engine::Judged& one : *watched_.left) {
      if (put_off_.contains(one.change.id)) one.why_not = put_off_.at(one.change.id);
      if (one.why_not.empty())
        one.why_not =
            watched_.stands_by()
                ? "another watcher is active; this watcher takes over when the other has been inactive for " +
                      checkout_.watch.take_over_after
            : memory_.refused == watched_.commit ? "the commit would break a check"
                                                 : "the next pass tries again";
      if (!one.is_contested || ++asked > 5) continue;
      const std::string writer = engine::last_writer(one.change, checkout_, session_.seams().transport,
                                                     session_.limits().look_timeout);
      if (!writer.empty())
        one.why_not += "; the last command that touched it: " +
                       survey::Scrubber(checkout_, world_.files).scrubbed(writer);
    }
  }

  void tell() {
    const RunInput& desired = wanted_ ? wanted_->desired : checkout_;
    const std::string state = watched_.state_digest();
    if (watched_.stands_by())
      memory_.told.clear();  // whoever takes over says how it is
    else if (state != memory_.told || !watched_.applied.empty()) {
      const Result<> told = engine::notify(desired.notify, render::watched_json(watched_, world_.clock.now()),
                                           engine::Tools(desired), world_.files);
      memory_.told =
          told && (!desired.notify.url.empty() || !desired.notify.secret_url.value.empty()) ? state : "";
      if (!told) watched_.errors.push_back("[notify]: " + told.error().text());
    }
    if (desired.watch.metrics_file.empty()) return;
    Session session(desired, world_, arguments_, screen_);
    const survey::Status status = survey::read_status(desired, session.seams(), session.limits());
    const survey::Trust trust = survey::read_trust(desired, session.seams(), session.limits());
    if (const Result<> written = world_.files.write(
            desired.watch.metrics_file,
            render::watched_metrics(watched_, memory_, status, trust, world_.clock.now()), 0644);
        !written)
      watched_.errors.push_back(written.error().text());
  }

  const RunInput& checkout_;
  const Arguments& arguments_;
  World& world_;
  Screen& screen_;
  engine::WatchMemory& memory_;
  Session session_;  ///< for the keys, also beside one that applies
  engine::GlobalKeys keys_;
  const std::string self_;
  const Duration term_;
  TimePoint elected_at_;
  std::optional<Wanted> wanted_;
  bool is_new_commit_ = false;  ///< `wanted_` is not the commit that was applied last
  bool has_run_ = false;
  std::map<ResourceId, std::string> put_off_;  ///< what might have been done, and why it was not
  std::vector<std::string> warnings_;          ///< of the last plan
  engine::Watched watched_;
};

ExitCode run_watch(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> checkout = load_wanted(arguments, world, screen);
  if (!checkout) return ExitCode::invalid;
  screen.hold({});  // only the warnings about the watched commit are checked against the live rows
  const Result<std::string> journal = journal_of(checkout->desired, world);
  const std::string path = journal.value_or("") + ".watch";
  engine::WatchMemory memory = engine::WatchMemory::read(journal ? world.files.read(path).value_or("") : "");
  // One that can remember nothing would fight for ever.
  const Result<> ready =
      journal ? world.files.write(path, memory.text(), 0600) : std::unexpected(journal.error());
  engine::Watched watched = Pass(*checkout, arguments, world, screen, memory).run(ready);
  if (ready)
    if (const Result<> kept = world.files.write(path, memory.text(), 0600); !kept)
      watched.errors.push_back(kept.error().text());
  screen.result([&] { return render::watched_text(watched, screen.out_style()); },
                [&] { return render::watched_json(watched, world.clock.now()); });
  return watched.result() == "ok"       ? ExitCode::done
         : watched.result() == "failed" ? ExitCode::failed
                                        : ExitCode::pending;
}

}  // namespace

CommandSpec watch_command() {
  return {.name = kWatchCommand,
          .group = CommandGroup::change,
          .summary = "fetch from git, then repair or report drift",
          .detail =
              "Runs one pass of pull mode. Start it from a timer, in a dedicated git clone. It compares "
              "the hosts with the last applied commit and makes the changes that the key `watch.apply` "
              "permits. It reports state changes to [notify] and writes metrics.\n\n"
              "If several watchers run, only one is active and the others stand by. Exits with 2 if "
              "changes or problems remain that need an operator.",
          .example = "kiln watch /srv/ovn/kiln.toml",
          .takes_file = true,
          .options = {kAllowedSigners, kOnFailedCheck, kJson, kJsonInto},
          .why_no_sandbox = "it follows the last applied commit, and a sandbox records none",
          .run = run_watch};
}

}  // namespace kiln::cli
