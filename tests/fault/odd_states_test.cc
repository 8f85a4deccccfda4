#include <gmock/gmock.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "doctor/checks.h"
#include "fault/story.h"
#include "health/host_checks.h"
#include "health/works.h"
#include "planner/planner.h"
#include "planner/whole_plan_for_test.h"
#include "render/plan/plan_text.h"
#include "resources/daemon_status.h"
#include "resources/resources.h"

// Hosts are inspected one by one while they change, so the facts of one run can contradict each other. Any
// combination must give a valid plan.

namespace kiln::test::odd_states_test {
namespace {

/// Configurations and facts from different moments in the life of one deployment.
std::vector<engine::Planned> snapshots() {
  RunInput desired = deployment(4);
  set_centrals(desired, {"n1", "n2", "n3"});
  Lab lab(desired);
  std::vector<engine::Planned> all;
  const auto round = [&] {
    all.push_back(lab.plan());
    lab.execute(all.back().plan);
  };
  round();
  lab.desired.packages.ovn = "26.03";
  lab.desired.packages.ovs = "4.0";
  round();
  round();
  lab.desired.nodes.at("n1").state = "maintenance";
  round();
  lab.desired.nodes.at("n1").state = desired.nodes.at("n1").state;
  set_centrals(lab.desired, {"n1", "n3", "n4"});
  round();
  leave(lab.desired.nodes.at("n2"));
  lab.desired.workloads.erase("vm2");
  lab.desired.checks.clear();
  all.push_back(lab.plan());
  return all;
}

class Mixer {
 public:
  Mixer(const std::vector<engine::Planned>& snapshots, std::uint32_t seed)
      : snapshots_(snapshots), random_(seed) {}

  const engine::Planned& snapshot() { return snapshots_[below(snapshots_.size())]; }

  /// The facts of one moment, with those of one host from another moment and some single ones distorted.
  Facts facts() {
    Facts facts = snapshot().facts;
    const HostName host = node();
    if (below(2) == 0)
      for (const auto& [probe, fact] : snapshot().facts.all())
        if (probe.host == host) facts.set(probe, fact);
    const std::size_t rarity = std::size_t{8} << below(5);
    Facts mixed = facts;
    for (const auto& [probe, fact] : facts.all()) {
      const bool is_role = std::holds_alternative<RaftLook>(probe.look) ||
                           std::holds_alternative<DatabaseLook>(probe.look) ||
                           std::holds_alternative<ReleaseLook>(probe.look) ||
                           probe.look == Look(resources::northd_status_look());
      if (below(is_role ? 5 : rarity) == 0) mixed.set(probe, distorted(probe, fact));
    }
    return mixed;
  }

 private:
  std::size_t below(std::size_t count) { return random_() % count; }
  HostName node() { return "n" + std::to_string(1 + below(4)); }
  const char* one_of(const std::array<const char*, 3>& words) { return words.at(below(words.size())); }

  Fact distorted(const Probe& probe, Fact fact) {
    const std::size_t how = below(12);
    // A host that does not report itself or a unit counts as unreachable, which would hide everything else.
    const bool is_vital =
        std::holds_alternative<HostLook>(probe.look) || std::holds_alternative<UnitLook>(probe.look);
    if (how == 0 && !is_vital) return Unknown{"no answer in time"};
    if (how < 3) return Absent{};
    if (how < 7) {
      const Fact& other = snapshot().facts.at({how < 5 ? probe.host : node(), probe.look});
      return std::holds_alternative<Unknown>(other) ? fact : other;
    }
    if (probe.look == Look(resources::northd_status_look())) return Seen(TextSeen{"Status: active\n"});
    if (auto* seen = std::get_if<Seen>(&fact)) distort(*seen);
    return fact;
  }

  void distort(Seen& seen) {
    if (auto* raft = std::get_if<RaftSeen>(&seen)) {
      raft->role = one_of({"leader", "follower", "candidate"});
      raft->leader = one_of({"self", "unknown", "beef"});
      raft->status = one_of({"cluster member", "joining cluster", "disconnected from the cluster"});
      raft->servers.resize(below(raft->servers.size() + 1));
    }
    if (auto* database = std::get_if<DatabaseSeen>(&seen)) {
      database->leader = below(2) == 0;
      database->connected = below(2) == 0;
      database->schema_version = one_of({"", "7.11.0", "99.0.0"});
    }
    if (auto* release = std::get_if<ReleaseSeen>(&seen)) {
      release->northd = static_cast<Program>(below(3));
      release->schemas.erase(below(2) == 0 ? Database::northbound : Database::southbound);
    }
    if (auto* unit = std::get_if<UnitSeen>(&seen)) {
      unit->active_state = one_of({"active", "failed", "activating"});
      unit->file_state = one_of({"enabled", "masked", "masked-runtime"});
    }
    if (auto* file = std::get_if<FileSeen>(&seen)) file->content.resize(file->content.size() / 2);
    if (auto* text = std::get_if<TextSeen>(&seen)) text->text.resize(text->text.size() / 2);
    if (auto* package = std::get_if<PackageSeen>(&seen))
      package->version = one_of({"1", "23.03.1-1", "27.03.0-1"});
    if (auto* rows = std::get_if<RowsSeen>(&seen)) *rows = RowsSeen();
  }

  const std::vector<engine::Planned>& snapshots_;
  std::mt19937 random_;
};

/// Plans, and checks what the executor relies on: step ids are unique, and needed steps come first.
void expect_valid_plan(const RunInput& desired, const Facts& facts) {
  SeededRandom random(1);
  Diags diags;
  health::check_against_hosts(desired, facts, diags);
  Result<Plan> plan = planner::make_plan(desired, facts, random);
  ASSERT_TRUE(plan) << plan.error().text();
  planner::add_what_is_not_done(*plan, desired, facts);
  std::set<std::string> earlier;
  for (const Step& step : plan->steps) {
    for (const StepNeed& need : step.needs) EXPECT_TRUE(earlier.contains(need.step)) << step.id;
    EXPECT_TRUE(earlier.insert(step.id).second) << step.id;
  }
  for (const Change& change : plan->changes)
    EXPECT_TRUE(change.verb != Verb::defer || !change.why.empty()) << change.id.text();
  EXPECT_FALSE(render::plan_text(*plan, {}, {}, true, true).empty());
  EXPECT_FALSE(doctor::judge_all(desired, facts, {}).checks.empty());
}

TEST(OddStates, always_give_a_valid_plan) {
  const std::vector<engine::Planned> all = snapshots();
  for (std::uint32_t seed = 1; seed <= 100; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Mixer mixer(all, seed);
    const RunInput& desired = mixer.snapshot().desired;
    EXPECT_NO_THROW(expect_valid_plan(desired, mixer.facts()));
  }
}

}  // namespace
}  // namespace kiln::test::odd_states_test
