#include "engine/history/history_source.h"

#include <algorithm>

#include "resources/nb/deployment.h"
#include "resources/nb/roster.h"

namespace kiln::engine {
namespace {

bool databases_work(const Desired& desired, const Facts& facts) {
  const auto has_member = [&](Database database) {
    return std::ranges::any_of(desired.nodes, [&](const auto& named) {
      const auto* raft = facts.seen<RaftSeen>(named.first, RaftLook{database});
      return raft != nullptr && raft->works();
    });
  };
  return facts.seen(kCluster, resources::roster_look()) != nullptr &&
         std::ranges::all_of(kClustered, has_member);
}

}  // namespace

History read_history(const HistorySource& source, const RunInput& desired, const Facts& facts) {
  History history;
  if (!desired.has_external_databases() && !databases_work(desired, facts)) {
    history.members = source.members();
    history.last_nodes = source.last_nodes();
  }
  if (const std::string applied = resources::applied_record(desired, facts); !applied.empty())
    history.descent[applied] = source.descent(applied);
  return history;
}

}  // namespace kiln::engine
