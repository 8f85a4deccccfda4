#include "engine/proof/prove.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "base/assert.h"
#include "base/text.h"
#include "engine/observation/addresses.h"
#include "engine/observation/observe.h"
#include "engine/observation/pending.h"
#include "engine/proof/checks.h"
#include "engine/proof/propagate.h"
#include "health/in_the_way.h"
#include "health/networks.h"
#include "model/silence.h"

namespace kiln::engine {
namespace {

/// A standby ovn-northd is active within seconds, an ovn-controller that has lost its server asks again
/// after 8: once where nothing was done, and of each server that went where something was.
constexpr Duration kWorksDeadline{15000};
constexpr Duration kWorksAfterSteps{60000};
/// Where members elect a leader, ovn-northd asks for its lock again after that.
constexpr int kElections = 2;
constexpr Duration kLookAgainAfter{2000};

std::string text_of(const AttributeChange& attribute) {
  const std::string from = attribute.from ? kiln::to_text(*attribute.from) : "absent";
  const std::string to = attribute.to ? kiln::to_text(*attribute.to) : "absent";
  return attribute.path + ": " + from + " -> " + to;
}

std::string text_of(const Change& change) {
  const std::string where = change.id.text() + " on " + change.host + ": ";
  if (change.verb == Verb::defer) return where + change.why;
  std::vector<std::string> attributes;
  for (const AttributeChange& attribute : change.attributes) attributes.push_back(text_of(attribute));
  return where + (attributes.empty() ? std::string(to_string(change.verb)) : join(attributes, "; "));
}

bool has_member_apart(const Plan& plan) {
  return std::ranges::any_of(plan.troubles, [](const Finding& trouble) {
    return trouble.resource.kind == kDatabaseKind && trouble.passing == Passing::soon;
  });
}

/// Leaves in `now` the changes that `saved` has made or deferred, and that are still needed.
void keep_changes_of(const Plan& saved, Plan& now) {
  std::erase_if(now.changes, [&](const Change& change) {
    const auto planned = std::ranges::lower_bound(saved.changes, change.id, {}, &Change::id);
    if (planned == saved.changes.end() || planned->id != change.id) return true;
    return change.verb == Verb::update && planned->verb == Verb::update &&
           std::ranges::none_of(change.attributes,
                                [&](const AttributeChange& one) { return planned->touches(one.path); });
  });
  now.steps.clear();
}

/// A fresh observation: what it differs in, and what does not work, is what remains. Daemons that were just
/// started may still be about to.
/// Rows are read again instead of being monitored during the writes, which would cost the server as much as a
/// complete read.
Planned look_again(const RunInput& desired, Seams& seams, const Limits& limits, Waiter& waiter,
                   Report& report, const Plan* saved) {
  RecoveryTimer timer(seams.clock.monotonic());
  for (;;) {
    Result<Planned> planned = plan(desired, seams, limits);
    if (!planned) {
      set_remaining({}, report);
      report.remaining = {planned.error().text()};
      return {};
    }
    if (saved) keep_changes_of(*saved, planned->plan);
    set_remaining(planned->plan, report);
    const std::set<HostName> silent = silent_hosts(planned->desired, planned->facts);
    report.silent.assign(silent.begin(), silent.end());
    for (const Diag& diag : planned->diags.all()) {
      if (diag.severity != Severity::error) continue;
      report.remaining.push_back(diag.message);
      ++report.by_hand;
    }
    const bool may_work_soon =
        planned->plan.empty() && report.remaining.size() == planned->plan.troubles.size();
    if (report.remaining.empty() || !may_work_soon ||
        timer.elapsed(planned->plan, seams.clock.monotonic()) >=
            patience(planned->plan, desired, report.steps))
      return std::move(*planned);
    waiter.sleep(kLookAgainAfter);
  }
}

/// The daemons log a rejected row when they process it, which may have been after `looked` was observed.
void add_late_rejections(const Planned& looked, Seams& seams, const Limits& limits, Report& report) {
  std::vector<std::string> unplaced;
  const resources::Placement placement = resources::place(looked.desired, looked.facts, unplaced);
  std::vector<Probe> probes = health::rejection_log_probes(looked.desired, placement);
  std::erase_if(probes, [&](const Probe& probe) { return !looked.facts.seen(probe.host, probe.look); });
  if (probes.empty()) return;
  const Facts logs = observe(looked.desired, probes, seams, limits);
  for (Finding& trouble : health::logged_rejections(resources::Context(looked.desired, placement, logs))) {
    if (std::ranges::count(report.troubles, trouble.resource, &Finding::resource) > 0 ||
        looked.desired.options.scope.excludes(trouble.resource.text()))
      continue;
    report.remaining.insert(
        report.remaining.begin() + std::ssize(report.changes) + std::ssize(report.troubles),
        to_text(trouble) + "; fix: " + trouble.fix);
    report.troubles.push_back(std::move(trouble));
    ++report.by_hand;
  }
}

/// Why pings were not answered, as far as a look shows it.
void explain_failures(const RunInput& desired, Seams& seams, const Limits& limits, Runner& runner,
                      std::vector<StepReport>& reports) {
  if (std::ranges::count(reports, StepStatus::failed, &StepReport::status) == 0) return;
  const Facts facts = observe_with(desired, plan_probes(desired), seams, limits, runner);
  std::vector<std::string> unplaced;
  const resources::Placement placement = resources::place(desired, facts, unplaced);
  const resources::Context context(desired, placement, facts);
  const resources::StoppedGuests stopped = resources::stopped_guests(desired, facts);
  for (StepReport& report : reports) {
    // A guest may have stopped since the checks began.
    if (report.status == StepStatus::failed) skip_if_guest_stopped(desired, stopped, report);
    if (report.status != StepStatus::failed) continue;
    const CheckSpec* check = check_of(desired, report.step);
    const auto found = check ? health::in_the_way(context, *check) : std::vector<std::string>{};
    if (!found.empty()) report.text += "; possible cause: " + join(found, "; ");
  }
}

}  // namespace

Duration patience(const Plan& plan, const Desired& desired, const std::vector<StepReport>& steps) {
  const auto any = [&](auto is) { return std::ranges::any_of(plan.troubles, is); };
  const auto has_just_begun = [&](const Finding& trouble) {
    return trouble.passing == Passing::after_steps &&
           std::ranges::any_of(steps, [&](const StepReport& step) {  // rows are taken up everywhere
             return step.host == trouble.host || step.host == kCluster || trouble.host == kCluster;
           });
  };
  const bool soon = any([](const Finding& trouble) { return trouble.passing == Passing::soon; });
  if (!soon && !any(has_just_begun)) return Duration{0};
  if (!steps.empty()) return kWorksAfterSteps;
  const bool electing = any([](const Finding& trouble) {
    return trouble.resource.kind == kDatabaseKind || trouble.resource.kind == kNorthdKind;
  });
  return kWorksDeadline +
         Duration{electing ? std::int64_t{kElections} * desired.central.election_timer_ms : 0};
}

Duration RecoveryTimer::elapsed(const Plan& plan, Duration now) {
  if (has_member_apart(plan)) {
    saw_member_apart_ = true;
  } else if (saw_member_apart_ && !restarted_) {
    start_ = now;
    restarted_ = true;
  }
  return now - start_;
}

void await_renewed_members(const Planned& done, Seams& seams, const Limits& limits,
                           const std::function<bool()>& interrupted) {
  const auto renews = [](const Change& change) {
    return change.verb == Verb::update && change.touches(kRenewal);
  };
  if (!has_member_apart(done.plan) || std::ranges::none_of(done.plan.changes, renews)) return;
  ThreadWaiter waiter;
  for (Duration waited{0}; waited < kWorksAfterSteps && !interrupted(); waited += kLookAgainAfter) {
    waiter.sleep(kLookAgainAfter);
    const Result<Planned> now = plan(done.desired, seams, limits);
    if (!now || !has_member_apart(now->plan)) return;
  }
}

std::vector<std::string> remaining_of(const Plan& plan) {
  std::vector<std::string> remaining;
  for (const Change& change : plan.changes) remaining.push_back(text_of(change));
  for (const Finding& trouble : plan.troubles)
    remaining.push_back(to_text(trouble) + "; fix: " + trouble.fix);
  return remaining;
}

void set_remaining(const Plan& plan, Report& report) {
  report.remaining = remaining_of(plan);
  report.changes = plan.changes;
  report.troubles = plan.troubles;
  report.readiness = plan.readiness;
  // Whatever time could mend has had its time.
  report.by_hand = static_cast<std::size_t>(std::ranges::count_if(
      plan.troubles, [](const Finding& trouble) { return trouble.passing != Passing::soon; }));
}

void set_put_off(const Planned& planned, Report& report) {
  Plan rest;
  if (planned.plan.steps.empty()) rest.readiness = planned.plan.readiness;  // steps change it
  std::ranges::copy_if(planned.plan.changes, std::back_inserter(rest.changes),
                       [](const Change& change) { return change.verb == Verb::defer; });
  set_remaining(rest, report);
  const std::set<HostName> silent = silent_hosts(planned.desired, planned.facts);
  report.silent.assign(silent.begin(), silent.end());
}

std::vector<StepReport> verify_with(const RunInput& desired, Seams& seams, const Limits& limits,
                                    Runner& runner, Waiter& waiter, Duration deadline,
                                    const std::map<HostName, std::string>& silent,
                                    const resources::StoppedGuests& stopped) {
  Announcer announcer(seams.events, seams.clock);
  Cluster cluster(desired, seams.transport, limits.look_timeout);
  const std::atomic<bool> interrupted{false};
  const Means means{seams.transport, seams.clock, limits, nullptr, announcer, cluster, waiter, interrupted};
  std::vector<StepReport> reports = run_checks(desired, means, runner, deadline, silent, stopped);
  explain_failures(desired, seams, limits, runner, reports);
  KILN_ASSERT(seams.traffic != nullptr || std::ranges::all_of(desired.checks, &CheckSpec::is_ping));
  if (seams.traffic) seams.traffic(desired, {silent, stopped}, reports);
  std::ranges::sort(reports, natural_less, &StepReport::step);
  return reports;
}

std::vector<StepReport> verify(const RunInput& configured, Seams& seams, const Limits& limits,
                               Duration deadline) {
  const RunInput desired =
      configured.checks.empty() ? configured : with_kept_addresses(configured, seams, limits);
  ThreadRunner runner;
  ThreadWaiter waiter;
  // Whoever is off now is off for as long as a check would wait for him.
  const Facts facts = observe_with(desired, probes_of_checks(desired), seams, limits, runner);
  return verify_with(desired, seams, limits, runner, waiter, deadline, silent_nodes(desired, facts),
                     resources::stopped_guests(desired, facts));
}

void prove(const RunInput& desired, Seams& seams, const Limits& limits, Report& report, const Plan* saved) {
  const Duration start = seams.clock.monotonic();
  ThreadWaiter waiter;
  Planned looked = look_again(desired, seams, limits, waiter, report, saved);
  // The hosts differ in nothing from the file, or it is said in what.
  if (report.wrote_northbound)
    for (std::string& line : propagate_to_all(looked.desired, looked.facts, seams, limits, waiter))
      report.remaining.push_back(std::move(line));
  if (report.wrote_northbound) add_late_rejections(looked, seams, limits, report);
  // What was written is in the flows of every chassis that works, or it is said where not.
  ThreadRunner runner;
  report.checks = verify_with(looked.desired, seams, limits, runner, waiter,
                              report.remaining.empty() ? kCheckDeadline : kUnfinishedCheckDeadline,
                              silent_nodes(looked.desired, looked.facts),
                              resources::stopped_guests(looked.desired, looked.facts));
  const Duration took = seams.clock.monotonic() - start;
  report.took += took;
  report.waited_for_hosts += took;
  if (seams.discard) seams.discard(std::make_shared<const Planned>(std::move(looked)));
}

}  // namespace kiln::engine
