#include "planner/forecast.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/version.h"
#include "model/silence.h"
#include "model/step_role.h"
#include "planner/planner.h"
#include "resources/central/central.h"
#include "resources/central/rollout.h"
#include "resources/daemon.h"
#include "resources/host/apt.h"
#include "resources/ids.h"

namespace kiln::planner {
namespace {

/// Stands for the schema version of packages that no node has yet. It is newer than any real version.
constexpr const char* kFutureSchema = "9999.0.0";

/// Predicted steps are never run, so their random bytes do not matter.
class ForecastRandom : public Random {
 public:
  std::string bytes(std::size_t count) override {
    std::string bytes(count, 'f');
    return bytes;
  }
};

bool installs_upgrade(const Step& step) {
  const std::optional<StepIdentity> identity = read_step_id(step.id);
  return identity && identity->role == StepRole::upgrade;
}

/// The facts as the steps of an upgrade change them.
class Projection {
 public:
  Projection(const Desired& desired, Facts facts) : desired_(desired), facts_(std::move(facts)) {}

  const Facts& facts() const { return facts_; }

  void apply(const Step& step) {
    if (step.resources.front() == resources::openvswitch_package_id(step.host))
      upgrade_openvswitch(step.host);
    if (step.resources.front() == resources::packages_id(step.host) && installs_upgrade(step))
      upgrade_ovn(step.host);
    for (const Action& action : step.actions)
      if (const auto* conversion = std::get_if<ConvertDatabase>(&action)) convert(*conversion);
  }

 private:
  /// Changes the fact if it was seen.
  template <typename Payload, typename Edit>
  void edit(const HostName& host, const Look& look, const Edit& change) {
    const auto* seen = facts_.seen<Payload>(host, look);
    if (seen == nullptr) return;
    Payload changed = *seen;
    change(changed);
    facts_.set({host, look}, Seen(std::move(changed)));
  }

  void install(const HostName& host, const UpgradeLook& look, const std::string& release) {
    for (const std::string& package : look.packages)
      edit<PackageSeen>(host, PackageLook{package.substr(0, package.find('='))}, [&](PackageSeen& seen) {
        if (!is_of_release(upstream_version(seen.version), release)) seen.version = release + "-1";
      });
    facts_.set({host, look}, Absent{});
  }

  void upgrade_openvswitch(const HostName& host) {
    install(host, resources::openvswitch_upgrade_look(desired_.packages), desired_.packages.ovs);
    edit<ReleaseSeen>(host, ReleaseLook{}, [](ReleaseSeen& seen) {
      seen.older.clear();
      seen.servers.clear();
    });
  }

  void upgrade_ovn(const HostName& host) {
    const std::string& release = desired_.packages.ovn;
    const std::string before = resources::report_of(host, false, facts_).version();
    const bool is_newer = release_of(before) < release_of(release);
    install(host, resources::ovn_upgrade_look(desired_.packages), release);
    edit<ReleaseSeen>(host, ReleaseLook{}, [&](ReleaseSeen& seen) {
      if (seen.northd != Program::none) seen.northd = Program::older;
      if (seen.controller != Program::none) seen.controller = Program::installed;
      if (!is_newer) return;
      for (auto& [database, schema] : seen.schemas) schema = kFutureSchema;
      if (!seen.controller_schema.empty()) seen.controller_schema = kFutureSchema;
    });
    if (is_newer)
      edit<UnitSeen>(host, UnitLook{resources::kNorthdUnit},
                     [](UnitSeen& seen) { seen.load_state = seen.file_state = "masked"; });
    // ovn-controller has just restarted, so `soak` has not elapsed.
    facts_.set({host, resources::uptime_look()}, Absent{});
  }

  void convert(const ConvertDatabase& conversion) {
    for (const auto& [name, node] : desired_.nodes)
      edit<DatabaseSeen>(name, DatabaseLook{conversion.database},
                         [&](DatabaseSeen& seen) { seen.schema_version = conversion.schema; });
  }

  const Desired& desired_;
  Facts facts_;
};

std::set<ResourceId> deferred_resources(const Plan& plan) {
  std::set<ResourceId> ids;
  for (const Change& change : plan.changes)
    if (change.verb == Verb::defer) ids.insert(change.id);
  return ids;
}

/// Whether the next round may find work that cannot be predicted, because its facts are not known yet.
bool is_open_ended(const Plan& plan) {
  return plan.goes_on || std::ranges::any_of(plan.changes, [](const Change& change) {
           return change.is_put_off(Reason::unknown) || change.is_put_off(Reason::no_quorum);
         });
}

Step without_future_schema(Step step, const std::string& release) {
  const std::string placeholder = std::string("schema ") + kFutureSchema;
  if (const std::size_t at = step.title.find(placeholder); at != std::string::npos)
    step.title.replace(at, placeholder.size(), "the schema of OVN " + release);
  step.why.clear();
  return step;
}

}  // namespace

bool has_next_round(const Plan& plan, const RunInput& desired, const Facts& facts) {
  return (plan.deferred() > 0 || plan.goes_on) && !plan.steps.empty() &&
         std::ranges::all_of(silent_nodes(desired, facts), [&](const auto& silent) {
           return desired.options.convert_without.contains(silent.first) ||
                  desired.options.rotate_without.contains(silent.first);
         });
}

LaterRounds forecast(const Plan& plan, const RunInput& desired, const Facts& facts) {
  LaterRounds later;
  if (!has_next_round(plan, desired, facts)) return later;
  later.incomplete = is_open_ended(plan);
  if (std::ranges::none_of(plan.steps, installs_upgrade)) return later;
  Projection projection(desired, facts);
  for (const Step& step : plan.steps) projection.apply(step);
  std::set<ResourceId> deferred = deferred_resources(plan);
  ForecastRandom random;
  for (int round = 2; round <= kMostRounds && !deferred.empty(); ++round) {
    const Result<Plan> next = make_plan_without_id(desired, projection.facts(), random);
    if (!next) return {.steps = std::move(later.steps), .incomplete = true};
    // Other steps of that plan repeat work of an earlier round whose effect is not projected.
    for (const Step& step : next->steps) {
      if (!deferred.contains(step.resources.front())) continue;
      projection.apply(step);
      later.steps.push_back(without_future_schema(step, desired.packages.ovn));
    }
    const std::set<ResourceId> still = deferred_resources(*next);
    std::erase_if(deferred, [&](const ResourceId& id) { return !still.contains(id); });
  }
  return later;
}

}  // namespace kiln::planner
