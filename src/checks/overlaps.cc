#include "checks/overlaps.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/uuid.h"
#include "checks/explain.h"
#include "checks/matcher.h"
#include "checks/probe.h"
#include "checks/resolution.h"
#include "checks/rules.h"
#include "checks/traced_packet.h"

namespace kiln::checks {
namespace {

const char* leg_name(bool is_request) {
  return is_request ? "request" : "reply";
}

}  // namespace

Overlaps::Overlaps(const Forwarding& forwarding)
    : forwarding_(forwarding), rules_(forwarding.rules()), resolutions_(forwarding.network()) {
  for (const auto& [uuid, rule] : rules_.all()) {
    if (!rule.pipeline.empty()) levels_[{rule.pipeline, rule.tier, rule.priority}].push_back(&rule);
    if (rule.may_be_ignored()) ignorable_.push_back(&rule);
  }
  std::erase_if(levels_, [](const auto& level) {
    return std::ranges::all_of(level.second,
                               [&](const Rule* rule) { return rule->acts_like(*level.second.front()); });
  });
}

std::string Overlaps::describe(const Rule& one, const Rule& other, const char* verb,
                               const char* packet) const {
  const bool is_first = one.effect < other.effect;
  return fmt::format(
      "kiln cannot decide between {} and {}: both {} the {} at priority {}, and OVN may apply either; give "
      "them different priorities",
      rules_.text(is_first ? one : other), rules_.text(is_first ? other : one), verb, packet, one.priority);
}

std::string Overlaps::conflict_in(const std::vector<const Rule*>& pipeline,
                                  const ResolutionPacket& sent) const {
  const Matcher& matcher = rules_.matcher();
  const Rule* previous = nullptr;  // the last ACL that may match
  const Rule* certain = nullptr;   // the first ACL of its tier that must match
  bool may_pass = false;           // to the next tier
  for (const Rule* const acl : pipeline) {
    if (previous != nullptr && previous->tier != acl->tier) {
      if (certain != nullptr && !may_pass) break;
      previous = certain = nullptr;
      may_pass = false;
    }
    if ((certain != nullptr && acl->priority < certain->priority) ||
        !matcher.may_match(acl->match, sent.packet))
      continue;
    if (previous != nullptr && previous->priority == acl->priority && previous->effect != acl->effect)
      return describe(*previous, *acl, "match", sent.is_request ? "ARP request" : "ARP reply");
    previous = acl;
    may_pass = may_pass || acl->effect == Rule::Effect::other;
    if (certain == nullptr && matcher.must_match(acl->match, sent.packet)) certain = acl;
  }
  return "";
}

std::string Overlaps::conflict_in(const Resolution& resolution) const {
  for (const ResolutionPacket& sent : resolutions_.packets_of(resolution))
    for (const auto& [name, pipeline] : rules_.pipelines_of(resolution.asker->on)) {
      if (pipeline.front()->is_to_port() != sent.leaves) continue;
      if (std::string conflict = conflict_in(pipeline, sent); !conflict.empty()) return conflict;
    }
  return "";
}

std::string Overlaps::conflict_in_resolution(const Probe& probe, const Outcome& outcome) const {
  for (const Resolution& resolution : resolutions_.of(probe, outcome)) {
    const auto [known, is_new] = conflicts_.try_emplace(resolution);
    if (is_new) known->second = conflict_in(resolution);
    if (!known->second.empty()) return known->second;
  }
  return "";
}

std::string Overlaps::conflict_with_default(const Probe& probe, const Outcome& outcome) const {
  const Probe sent = as_sent(probe, outcome);
  if (ignorable_.empty() || std::ranges::all_of(forwarding_.follow(sent), &Course::is_closed)) return "";
  for (const bool is_request : {true, false}) {
    if (!is_request && outcome.reached < Reached::network_back) break;
    const Leg leg = is_request ? forwarding_.request_of(sent) : forwarding_.reply_of(sent);
    const auto takes_precedence = [&](const Rule* other) {
      return other->priority > 0 && rules_.matcher().must_match(other->match, leg.packet);
    };
    for (const Rule* const policy : ignorable_)
      if (rules_.may_apply(*policy, leg) &&
          std::ranges::none_of(rules_.pipelines_of(policy->datapaths.front()).at(policy->pipeline),
                               takes_precedence))
        return fmt::format(
            "{} may match the {} at priority 0, where OVN may let all packets pass instead; give it a higher "
            "priority",
            rules_.text(*policy), leg_name(is_request));
  }
  return "";
}

/// A trace shows neither address resolution nor a policy that OVN has ignored.
std::string Overlaps::conflict_without_trace(const Probe& probe, const Outcome& outcome) const {
  const std::string conflict = levels_.empty() ? "" : conflict_in_resolution(probe, outcome);
  return conflict.empty() ? conflict_with_default(probe, outcome) : conflict;
}

std::string Overlaps::suspect(const Probe& probe, const Outcome& outcome) const {
  if (outcome.reached == Reached::nothing || !probe.is_unicast()) return "";
  if (std::string conflict = conflict_without_trace(probe, outcome); !conflict.empty() || levels_.empty())
    return conflict;
  const Probe sent = as_sent(probe, outcome);
  for (const bool is_request : {true, false}) {
    if (!is_request && outcome.reached < Reached::network_back) break;
    const Leg leg = is_request ? forwarding_.request_of(sent) : forwarding_.reply_of(sent);
    for (const auto& [level, acls] : levels_) {
      std::vector<const Rule*> matching;
      for (const Rule* const acl : acls) {
        if (!rules_.may_apply(*acl, leg)) continue;
        for (const Rule* const other : matching)
          if (!acl->acts_like(*other) &&
              std::ranges::any_of(acl->datapaths, [&](const Uuid& on) { return other->is_on(on); }))
            return describe(*other, *acl, "may match", leg_name(is_request));
        matching.push_back(acl);
      }
    }
  }
  return "";
}

std::string Overlaps::conflict_at(const AclHit& hit) const {
  const auto found = rules_.all().find(hit.acl);
  if (found == rules_.all().end()) return "";
  const Rule& applied = found->second;
  const auto level = levels_.find({applied.pipeline, applied.tier, applied.priority});
  if (level == levels_.end()) return "";
  for (const Rule* const other : level->second)
    if (!other->acts_like(applied) && other->is_on(hit.on) &&
        rules_.matcher().may_match(other->match, hit.packet))
      return describe(applied, *other, "match", leg_name(hit.is_request));
  return "";
}

Result<> Overlaps::judge(const Probe& probe, Outcome& outcome, Explainer& explainer) const {
  const auto leave_undecided = [&](std::string conflict) {
    outcome.verdict = Verdict::unknown;
    outcome.reason = std::move(conflict);
    outcome.path->decided_by.reset();
  };
  if (std::string conflict = conflict_without_trace(probe, outcome); !conflict.empty()) {
    KILN_TRY(explainer.explain(probe, outcome));
    leave_undecided(std::move(conflict));
    return {};
  }
  for (const Sent& sent : outcome.attempts) {
    Outcome traced = outcome;
    static_cast<Sent&>(traced) = sent;
    KILN_TRY_ASSIGN(const std::vector<AclHit> hits, explainer.applied_acls(probe, traced));
    for (const AclHit& hit : hits)
      if (std::string conflict = conflict_at(hit); !conflict.empty()) {
        outcome = std::move(traced);
        leave_undecided(std::move(conflict));
        return {};
      }
  }
  return {};
}

}  // namespace kiln::checks
