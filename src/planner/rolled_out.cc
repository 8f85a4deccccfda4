#include "planner/rolled_out.h"

#include <algorithm>
#include <string>
#include <vector>

#include "model/revision.h"
#include "model/run_record.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/roster.h"
#include "resources/relay/remotes.h"

namespace kiln::planner {
namespace {

std::string deployment_key(const resources::Context& context, const char* key) {
  const ovsdb::Value* ids = resources::global_ids(context.facts);
  return ids == nullptr ? "" : ids->at(context.desired.key_scope().stored(key)).value_or("");
}

std::string node_field(const HostName& node, const std::string& digest) {
  return ' ' + node + '=' + digest;
}

/// Version 1 of the record has no fields for nodes.
bool has_settings_of(const Change& change, const std::string& record, const Desired& desired) {
  if (desired.chassis_digest.empty() || !(record.starts_with("1 ") || record.starts_with("2 "))) return false;
  if (record.substr(2, record.find(' ', 2) - 2) == desired.chassis_digest) return true;
  const auto own = desired.node_digests.find(change.host);
  // The database addresses come from the tables of other nodes.
  return own != desired.node_digests.end() && !change.touches(resources::kRemoteAttribute) &&
         record.contains(node_field(own->first, own->second));
}

/// The listener has the same probe interval as the chassis, and is changed before them.
bool restores_probe_interval(const Change& change, const Plan& plan, const Desired& desired) {
  return desired.mode() == Mode::hosts && plan.left_out == 0 && change.attributes.size() == 1 &&
         change.touches("external_ids:ovn-remote-probe-interval") &&
         std::ranges::count(plan.changes, resources::listener_id(Database::southbound), &Change::id) == 0;
}

}  // namespace

std::string rolled_out_record(const Desired& desired) {
  if (desired.nodes.empty() || desired.chassis_digest.empty()) return "";
  std::string record = "2 " + desired.chassis_digest;
  for (const auto& [node, digest] : desired.node_digests) record += node_field(node, digest);
  return record;
}

bool completes_rollout(const Plan& plan, const Desired& desired) {
  const auto is_missing = [&](const Change& change) {
    const bool is_of_lost_canary =
        (change.is_put_off(Reason::silent_host) || change.is_put_off(Reason::unknown)) &&
        std::ranges::count(desired.rollout.canary, change.host) > 0;
    return change.verb == Verb::defer && desired.nodes.contains(change.host) && !is_of_lost_canary;
  };
  return plan.left_out == 0 && !plan.goes_on && desired.network_errors.empty() &&
         std::ranges::none_of(plan.changes, is_missing);
}

bool restores_applied_values(const Change& change, const Plan& plan, const resources::Context& context) {
  const Desired& desired = context.desired;
  const std::string record = deployment_key(context, kRolledOutKey);
  if (has_settings_of(change, record, desired)) return true;
  // Earlier releases recorded only their runs.
  const std::vector<RunRecord> runs = read_run_records(deployment_key(context, kRunsKey));
  const auto complete = std::ranges::find_if(runs, &RunRecord::applied_everything);
  if (complete == runs.end()) return false;
  if (is_committed(desired.revision) && complete->commit == desired.revision) return true;
  return record.empty() && complete == runs.begin() && restores_probe_interval(change, plan, desired);
}

}  // namespace kiln::planner
