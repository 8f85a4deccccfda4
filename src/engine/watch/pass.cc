#include "engine/watch/pass.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/time_span.h"
#include "catalog/catalog.h"
#include "config/paths.h"
#include "engine/checking/check_record.h"
#include "engine/checking/rollback.h"
#include "engine/converge.h"
#include "engine/observation/pending.h"
#include "engine/safety/lease_self.h"
#include "engine/watch/commit.h"
#include "model/run_record.h"
#include "resources/nb/deployment.h"

namespace kiln::engine {
namespace {

/// Shows everything on the display, and answers the questions by itself. From the first step on, it calls
/// `meanwhile` every few seconds.
class Unattended : public Observer {
 public:
  Unattended(const Desired& desired, Observer& display, std::function<void()> meanwhile = {})
      : may_all_(desired.watch.applies("everything")), display_(display), meanwhile_(std::move(meanwhile)) {}

  void confirmed(const std::vector<Span>& places) override { display_.confirmed(places); }
  void found(const Diags& diags) override { display_.found(diags); }
  void show(const Planned& planned) override { display_.show(planned); }
  void goes_on(const std::string& why) override { display_.goes_on(why); }
  void tell(const std::string& line) override { display_.tell(line); }
  bool approves(const Plan& plan) override {
    const auto loses = [](const Change& change) {
      return change.verb == Verb::remove || change.verb == Verb::replace;
    };
    return may_all_ || (std::ranges::none_of(plan.steps, &Step::irreversible) &&
                        std::ranges::none_of(plan.changes, loses));
  }
  void begins(const Plan& plan) override {
    display_.begins(plan);
    if (!polls_) polls_ = std::make_unique<Repeated>(std::chrono::seconds(2), meanwhile_);
  }

 private:
  bool may_all_;
  Observer& display_;
  std::function<void()> meanwhile_;
  std::unique_ptr<Repeated> polls_;
};

class WatchPass {
 public:
  WatchPass(const RunInput& checkout, const Watcher& watcher, Observer& display)
      : checkout_(checkout),
        watcher_(watcher),
        display_(display),
        session_(watcher.open_session(checkout)),
        keys_(checkout_, session_->seams().transport, session_->limits().look_timeout),
        self_(user_at_host() + ':' + config::absolute_path(watcher.file, "")),
        term_(read_time_span(checkout_.watch.take_over_after).value_or(Duration{})) {
    watched_.cluster = checkout_.cluster.name;
  }

  Watched run() && {
    const Result<std::string>& journal = session_->journal_file();
    const std::string path = journal.value_or("") + ".watch";
    if (journal) memory_ = WatchMemory::read(session_->files().read(path).value_or(""));
    const auto save_memory = [&] { return session_->files().write(path, memory_.text(), 0600); };
    // A watcher that can remember nothing would fight over a contested field for ever.
    const Result<> ready = journal ? save_memory() : std::unexpected(journal.error());
    note_failure(ready ? follow_commit() : ready);
    if (!watched_.left) resign_watcher(keys_, self_);
    watched_.notes.insert(watched_.notes.end(), warnings_.begin(), warnings_.end());
    tell();
    if (ready) note_failure(save_memory());
    return std::move(watched_);
  }

 private:
  TimePoint now() const { return session_->seams().clock.now(); }

  void note_failure(const Result<>& result) {
    if (!result) watched_.errors.push_back(result.error().text());
  }

  Result<std::string> elect() {
    elected_at_ = now();
    return elect_watcher(keys_, self_, term_, elected_at_);
  }

  Result<> follow_commit() {
    const Result<std::string> in_charge = elect();
    if (!in_charge)
      return fail(
          in_charge.error(),
          "nothing was done, because the last applied commit cannot be read from the northbound database");
    if (*in_charge != self_) watched_.in_charge = *in_charge;
    KILN_TRY_ASSIGN(TextMap keys, keys_.read());
    const BarredCommits barred{
        {rolled_back_commit(keys[kRolledBackKey]), "it broke a check and was rolled back"},
        {memory_.refused, "it would break a check, or has a loss that is not accepted"}};
    wanted_ = load_watched(checkout_, keys[resources::kCommitKey], keys[resources::kCommitPatchesKey],
                           applied_defaults(read_run_records(keys[kRunsKey])), barred, watcher_, watched_);
    if (!wanted_) return {};
    wanted_->options.keeps_leftover_flows = true;
    // From here the files are of a commit that somebody has approved.
    watched_.commit = wanted_->revision;
    memory_.turn_to(watched_.commit);
    is_new_commit_ = watched_.commit != keys[resources::kCommitKey];
    wanted_->options.leaves_upgrades = !is_new_commit_;
    if (const Result<> planned = plan(); !planned) {
      if (planned.error().code() == ErrorCode::precondition) renew_only();
      return planned;
    }
    const std::vector<Judged> before = *watched_.left;
    if (!watched_.stands_by() && std::ranges::count(before, "", &Judged::why_not) > 0)
      KILN_TRY(apply(before));
    if (!watched_.stands_by() && !keys[kUndoKey].empty() && !has_run_) KILN_TRY(finish_verification());
    explain_what_is_left();
    return {};
  }

  /// A run was killed after it had written rows, so they may still need a rollback.
  Result<> finish_verification() {
    RunInput desired = *wanted_;
    desired.options.scope.unattended = {{kDeploymentKind, desired.cluster.name}};
    note_rollback(carry_out(desired));
    return plan();
  }

  void note_rollback(const Converged& run) {
    if (run.report && run.report->rollback)
      watched_.errors.push_back("commit " + watched_.commit + ": " + watcher_.summarise(*run.report));
  }

  /// An error that a plan finds in the logical networks must not let the certificates expire.
  void renew_only() {
    if (watched_.stands_by() || !wanted_->watch.applies("renew")) return;
    RunInput desired = *wanted_;
    desired.options.scope.renewals = true;
    const Converged run = carry_out(desired);
    if (!run.report) return;
    for (const StepReport& step : run.report->steps) {
      if (step.status == StepStatus::failed) watched_.errors.push_back(step.step + ": " + step.text);
      if (step.status == StepStatus::done) watched_.applied.push_back(step.step);
    }
  }

  Result<> plan() {
    const std::unique_ptr<Session> session = watcher_.open_session(*wanted_);
    Unattended nobody(*wanted_, display_);
    watched_.left.reset();
    KILN_TRY_ASSIGN(TextMap keys, keys_.read());
    const auto planned = plan_for(*wanted_, *session, nobody);
    if (!planned)
      return fail(planned.error().ending == Ending::invalid ? ErrorCode::precondition : ErrorCode::failed,
                  "cannot plan: " + planned.error().text + watcher_.take_error());
    memory_.planned_at = format_utc(now());
    watched_.troubles = planned->plan.troubles;
    watched_.left =
        judge_unattended(planned->plan, *wanted_, read_run_records(keys[kRunsKey]), memory_, now());
    warnings_ = planned->plan.warnings;
    note_upgrades(*planned, session->seams().random);
    if (rolled_back_commit(keys[kRolledBackKey]) == watched_.commit)
      for (Judged& one : *watched_.left)
        if (is_new_commit_ || catalog::find_row_kind(one.change.id.kind) != nullptr)
          one.why_not =
              "the rows of this commit broke a check and were rolled back; run `kiln apply` by hand";
    if (!planned->plan.well()) return {};
    const std::vector<StepReport> checks = verify(*wanted_, session->seams(), session->limits());
    for (const StepReport& check : checks)
      if (check.status == StepStatus::failed)
        watched_.troubles.push_back({{"check", check.title},
                                     check.host,
                                     join(split(check.text, '\n'), "; "),
                                     "correct the cause, and confirm with `kiln verify`"});
      else if (check.is_partial)
        warnings_.push_back(check.title + ": " + join(split(check.text, '\n'), "; "));
    if (!watched_.stands_by() && !checks.empty())
      if (const Result<> recorded =
              record_checks(*wanted_, checks, true, session->seams(), session->limits());
          !recorded)
        warnings_.push_back("the results of the checks are not recorded: " + recorded.error().text());
    return {};
  }

  /// Reports what `kiln apply` would upgrade.
  void note_upgrades(const Planned& planned, Random& random) {
    if (!planned.desired.provider.is_configured() && !planned.facts.seen(kController, ProgramLook{})) return;
    RunInput by_hand = planned.desired;
    by_hand.options.leaves_upgrades = false;
    if (std::string note = pending(by_hand, planned.facts, random).outdated; !note.empty())
      warnings_.push_back(std::move(note));
  }

  Result<> apply(const std::vector<Judged>& judged) {
    const Converged run = carry_out(narrowed(*wanted_, judged));
    const bool gave_way = run.ending == Ending::held || run.ending == Ending::stale ||
                          (run.refusal && run.refusal->stopped) || (run.report && run.report->interrupted);
    if (gave_way)
      watched_.notes.emplace_back(
          "the apply was interrupted or gave way to another run; the next `kiln watch` resumes it");
    else if (run.refusal)
      watched_.errors.push_back("not applied: " + (run.refusal->text.empty()
                                                       ? "the plan needs manual approval"
                                                       : join(split(run.refusal->text, '\n'), " ")));
    if (run.refusal && !run.refusal->losses.empty())
      watched_.errors.back() += "; to accept that, run: kiln apply" + options_to_accept(run.refusal->losses);
    if (run.refusal && run.ending == Ending::refused) {
      if ((run.refusal->breaks_checks || !run.refusal->losses.empty()) && is_new_commit_)
        memory_.refused = watched_.commit;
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
    for (const Judged& one : *watched_.left) left.insert(one.change.id);
    for (const Judged& one : judged) {
      const ResourceId& id = one.change.id;
      const bool is_done = one.why_not.empty() && !left.contains(id) && (!gave_way || touched.contains(id));
      if (is_done || touched.contains(id)) memory_.note_mended(one.change, now());
      if (is_done) watched_.applied.push_back(std::string(to_string(one.change.verb)) + ' ' + id.text());
    }
    return {};
  }

  Converged carry_out(const RunInput& desired) {
    const std::unique_ptr<Session> session = watcher_.open_session(desired);
    Unattended nobody(desired, display_, [&] {
      if (now() - elected_at_ > term_ / 3) static_cast<void>(elect());  // or another one waits for the lease
      if (Result<TextMap> keys = keys_.read();
          keys && session->lease() && (*keys)[kAwaitedKey] == session->lease()->fence().run)
        watcher_.give_way();
    });
    // Long enough to take over from a run that has died.
    return converge(desired, *session,
                    {.command = kWatchCommand, .patience = HeldLease::kTakeOver + std::chrono::seconds(10)},
                    nobody);
  }

  void explain_what_is_left() {
    int asked = 0;
    for (Judged& one : *watched_.left) {
      if (put_off_.contains(one.change.id)) one.why_not = put_off_.at(one.change.id);
      if (one.why_not.empty())
        one.why_not =
            watched_.stands_by()
                ? "another watcher is active; this watcher takes over when the other has been inactive for " +
                      checkout_.watch.take_over_after
            : memory_.refused == watched_.commit
                ? "the commit would break a check, or has a loss that is not accepted"
                : "the next pass tries again";
      if (!one.is_contested || ++asked > 5) continue;
      const std::string writer =
          last_writer(one.change, checkout_, session_->seams().transport, session_->limits().look_timeout);
      if (!writer.empty())
        one.why_not += "; the last command that touched it: " + watcher_.remove_secrets(writer);
    }
  }

  void tell() {
    const RunInput& desired = wanted_ ? *wanted_ : checkout_;
    const std::string state = watched_.state_digest();
    if (watched_.stands_by())
      memory_.told.clear();  // whoever takes over says how it is
    else if (state != memory_.told || !watched_.applied.empty()) {
      const Result<> told =
          notify(desired.notify, watcher_.to_json(watched_), Tools(desired), session_->files());
      memory_.told =
          told && (!desired.notify.url.empty() || !desired.notify.secret_url.value.empty()) ? state : "";
      if (!told) watched_.errors.push_back("[notify]: " + told.error().text());
    }
    if (!desired.watch.metrics_file.empty()) note_failure(watcher_.write_metrics(desired, watched_, memory_));
  }

  const RunInput& checkout_;
  const Watcher& watcher_;
  Observer& display_;
  WatchMemory memory_;
  std::unique_ptr<Session> session_;  ///< for the keys, also beside one that applies
  GlobalKeys keys_;
  const std::string self_;
  const Duration term_;
  TimePoint elected_at_;
  std::optional<RunInput> wanted_;
  bool is_new_commit_ = false;  ///< `wanted_` is not the commit that was applied last
  bool has_run_ = false;
  std::map<ResourceId, std::string> put_off_;  ///< what might have been done, and why it was not
  std::vector<std::string> warnings_;          ///< of the last plan
  Watched watched_;
};

}  // namespace

Watched watch_once(const RunInput& checkout, const Watcher& watcher, Observer& display) {
  return WatchPass(checkout, watcher, display).run();
}

}  // namespace kiln::engine
