#include "engine/proof/propagate.h"

#include <fmt/format.h>

#include <algorithm>

#include "health/works.h"
#include "model/sequence.h"
#include "resources/context.h"
#include "resources/resources.h"

namespace kiln::engine {
namespace {

constexpr Duration kAskAgainAfter{1000};

/// How far northd is, or else the chassis; what is not known has not followed.
class Followers {
 public:
  Followers(const std::vector<HostName>& chassis, const Means& means) : chassis_(chassis), means_(means) {}

  /// A line for each that has not followed yet.
  std::vector<std::string> behind() {
    const RowsLook global = health::northbound_sequence_look();
    const Facts facts = means_.cluster.look(Database::northbound, {global});
    const auto* rows = facts.seen<RowsSeen>(kCluster, global);
    if (!rows) return {facts.unknown(kCluster, global).value_or("OVN_Northbound has no NB_Global row")};
    if (asked_ == 0) asked_ = health::sequence_of(rows, "nb_cfg");
    const std::int64_t reached = health::sequence_of(rows, "sb_cfg");
    if (reached < asked_)
      return {
          fmt::format("ovn-northd has not processed the changes: it is at nb_cfg {} of {}", reached, asked_)};
    return chassis_behind();
  }

 private:
  std::vector<std::string> chassis_behind() const {
    if (chassis_.empty()) return {};
    const RowsLook look = health::chassis_sequence_look();
    const Facts facts = means_.cluster.look(Database::southbound, {look});
    const auto* rows = facts.seen<RowsSeen>(kCluster, look);
    if (!rows) return {facts.unknown(kCluster, look).value_or("OVN_Southbound has no chassis")};
    std::vector<std::string> behind;
    for (const HostName& name : chassis_) {
      const std::int64_t reached = health::reached_by(*rows, name).value_or(0);
      if (reached < asked_)
        behind.push_back(
            fmt::format("chassis {} has not processed the changes: its ovn-controller is at nb_cfg {} of {}",
                        name, reached, asked_));
    }
    return behind;
  }

  const std::vector<HostName>& chassis_;
  const Means& means_;
  std::int64_t asked_ = 0;  ///< nb_cfg that was asked for; 0: not read yet
};

}  // namespace

std::string raise_sequence(const Means& means) {
  const auto done = on_leader(means.cluster.find(Database::northbound), [&](const HostName& host) {
    auto outcome = means.transport.act(host, next_sequence(), means.limits.look_timeout);
    return outcome || host == kCluster ? outcome : fail(outcome.error(), host);
  });
  if (done) return {};
  return "cannot increment nb_cfg in OVN_Northbound: " +
         (done.error().text().empty() ? "no member is responding" : done.error().text());
}

bool has_northbound_transaction(const Step& step) {
  return std::ranges::any_of(step.actions, [](const Action& action) {
    const auto* transact = std::get_if<Transact>(&action);
    return transact && transact->database == Database::northbound;
  });
}

bool wrote_northbound(const Plan& plan, const Report& report) {
  return std::ranges::any_of(plan.steps, [&](const Step& step) {
    const auto done = std::ranges::find(report.steps, step.id, &StepReport::step);
    return done != report.steps.end() && done->status == StepStatus::done && has_northbound_transaction(step);
  });
}

std::vector<std::string> propagate(const std::vector<HostName>& chassis, const Means& means,
                                   Duration deadline) {
  const Duration start = means.clock.monotonic();
  const auto over = [&] { return means.clock.monotonic() - start >= deadline; };
  for (std::string why; !(why = raise_sequence(means)).empty();) {
    if (over()) return {why};
    means.waiter.sleep(kAskAgainAfter);
  }
  Followers followers(chassis, means);
  while (true) {
    std::vector<std::string> behind = followers.behind();
    if (behind.empty() || over()) {
      for (std::string& line : behind) line += fmt::format(", after {} s", deadline.count() / 1000);
      return behind;
    }
    means.waiter.sleep(means.limits.gate_interval);
  }
}

std::vector<std::string> propagate_to_all(const RunInput& desired, const Facts& facts, Seams& seams,
                                          const Limits& limits, Waiter& waiter) {
  // Gone with the last central, or not to be read: then what remains says it.
  if (!facts.seen<RowsSeen>(kCluster, health::northbound_sequence_look())) return {};
  if (desired.connects_directly() && health::never_had_northd(facts)) return {};  // the plan warns of it
  std::vector<std::string> problems;                                              // planning says them
  const resources::Placement placement = resources::place(desired, facts, problems);
  const resources::Context context(desired, placement, facts);
  for (const Finding& trouble : health::troubles(context))
    if (trouble.resource.kind == kNorthdKind) return {};
  Announcer announcer(seams.events, seams.clock);
  Cluster cluster(desired, seams.transport, limits.look_timeout);
  const std::atomic<bool> interrupted{false};
  const Means means{seams.transport, seams.clock, limits, nullptr, announcer, cluster, waiter, interrupted};
  std::vector<HostName> chassis;
  if (desired.mode() == Mode::sandbox) chassis.emplace_back(kSandboxChassis);
  if (!desired.connects_directly() || !desired.southbound.remotes.empty())
    for (const NodeSpec* node : health::chassis_at_work(context)) chassis.push_back(node->name);
  return propagate(chassis, means);
}

}  // namespace kiln::engine
