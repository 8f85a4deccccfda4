#include "checks/overlaps.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/explain.h"
#include "checks/probe.h"
#include "checks/rules.h"
#include "checks/traced_packet.h"

namespace kiln::checks {

Overlaps::Overlaps(const Rules& rules) : rules_(rules) {
  for (const auto& [uuid, rule] : rules.all())
    if (rule.table == "ACL") levels_[{rule.stage, rule.priority}].push_back(&rule);
  std::erase_if(levels_, [](const auto& level) {
    return std::ranges::all_of(
        level.second, [&](const Rule* rule) { return rule->effect == level.second.front()->effect; });
  });
}

std::string Overlaps::describe(const Rule& one, const Rule& other, const char* verb, bool is_request) const {
  const bool is_first = one.effect < other.effect;
  return fmt::format(
      "kiln cannot decide between {} and {}: both {} the {} at priority {}, and OVN may apply either; give "
      "them different priorities",
      rules_.text(is_first ? one : other), rules_.text(is_first ? other : one), verb,
      is_request ? "request" : "reply", one.priority);
}

std::string Overlaps::suspect(const Probe& probe, const Outcome& outcome) const {
  if (levels_.empty() || outcome.reached == Reached::nothing) return "";
  const Probe sent = as_sent(probe, outcome);
  for (const bool is_request : {true, false}) {
    if (!is_request && outcome.reached < Reached::network_back) break;
    const Leg leg = is_request ? rules_.request_of(sent) : rules_.reply_of(sent);
    for (const auto& [level, acls] : levels_) {
      const Rule* first = nullptr;
      for (const Rule* const acl : acls) {
        if ((first != nullptr && acl->effect == first->effect) || !rules_.may_apply(*acl, leg)) continue;
        if (first != nullptr) return describe(*first, *acl, "may match", is_request);
        first = acl;
      }
    }
  }
  return "";
}

std::string Overlaps::conflict_at(const AclHit& hit) const {
  const auto found = rules_.all().find(hit.acl);
  if (found == rules_.all().end()) return "";
  const Rule& applied = found->second;
  const auto level = levels_.find({applied.stage, applied.priority});
  if (level == levels_.end()) return "";
  for (const Rule* const other : level->second)
    if (other->effect != applied.effect && other->is_on(hit.on) &&
        rules_.matcher().may_match(other->match, hit.packet))
      return describe(applied, *other, "match", hit.is_request);
  return "";
}

Result<> Overlaps::judge(const Probe& probe, Outcome& outcome, Explainer& explainer) const {
  for (const Sent& sent : outcome.attempts) {
    Outcome traced = outcome;
    traced.first_hop = sent.first_hop;
    traced.source_port = sent.source_port;
    traced.receiver = sent.receiver;
    KILN_TRY_ASSIGN(const std::vector<AclHit> hits, explainer.applied_acls(probe, traced));
    for (const AclHit& hit : hits)
      if (std::string conflict = conflict_at(hit); !conflict.empty()) {
        outcome = std::move(traced);
        outcome.verdict = Verdict::unknown;
        outcome.reason = std::move(conflict);
        outcome.path->decided_by.reset();
        return {};
      }
  }
  return {};
}

}  // namespace kiln::checks
