#include "resources/central/central.h"
#include "resources/context.h"
#include "resources/kinds.h"
#include "resources/steps.h"

// Kind `election-timer/<nb|sb>`: the RAFT election timer of a database that is there (a new one is created
// with it). The leader takes a value of at most twice the one it has; a smaller one it takes at once.

namespace kiln::resources {
namespace {

constexpr const char* kTimer = "election timer";

class Timer : public Resource {
 public:
  Timer(const Context& context, Database database, const HostName& leader)
      : Resource(election_timer_id(database), leader, context.desired.central.places.at("election-timer-ms")),
        database_(database),
        wanted_ms_(context.desired.central.election_timer_ms) {
    needs_ =
        context.needs_of_members(database, "the election timer is changed after all members have joined");
  }

  std::vector<Probe> probes() const override { return {{host(), RaftLook{database_}}}; }
  std::optional<State> wanted() const override { return State{{kTimer, wanted_ms_}}; }

  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(host(), RaftLook{database_})) return Unknown{*why};
    const auto* raft = facts.seen<RaftSeen>(host(), RaftLook{database_});
    if (!raft)
      return Unknown{std::string(schema_name(database_)) +
                     " has no leader that could report its election timer"};
    return State{{kTimer, raft->election_timer_ms}};
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    const auto* raft = facts.seen<RaftSeen>(host(), RaftLook{database_});
    if (!raft || raft->election_timer_ms <= 0)
      return fail(ErrorCode::failed, "the current election timer is unknown");
    return election_timer_steps(change, database_, host(), raft->election_timer_ms, wanted_ms_);
  }

 private:
  Database database_;
  std::int64_t wanted_ms_;
};

}  // namespace

std::vector<Step> election_timer_steps(const Change& change, Database database, const HostName& leader,
                                       std::int64_t from_ms, std::int64_t to_ms) {
  std::vector<Step> steps;
  for (std::int64_t ms = from_ms; ms != to_ms;) {
    ms = std::min(2 * ms, to_ms);
    const std::string text = std::to_string(ms);
    Step step =
        make_step(change, text,
                  "set the election timer of " + std::string(schema_name(database)) + " to " + text + " ms");
    step.host = leader;
    step.actions.push_back(
        Appctl{std::string(control_path(database)),
               {"cluster/change-election-timer", std::string(schema_name(database)), text}});
    step.gates.push_back({leader, ElectionTimer{database, ms}, kAgreement});
    step.risk = Risk::control_plane;
    step.pool = raft_pool(database);
    steps.push_back(std::move(step));
  }
  return steps;
}

void make_election_timers(const Context& context, Resources& resources) {
  if (context.placement.centrals.empty()) return;
  for (const Database database : {Database::northbound, Database::southbound})
    for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
      const auto* raft = context.facts.seen<RaftSeen>(node->name, RaftLook{database});
      if (!raft || raft->role != "leader") continue;
      resources.push_back(std::make_unique<Timer>(context, database, node->name));
      break;
    }
}

}  // namespace kiln::resources
