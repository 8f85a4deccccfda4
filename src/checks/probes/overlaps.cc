#include "checks/probes/overlaps.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/uuid.h"
#include "checks/packets/traced_packet.h"
#include "checks/paths/explain.h"
#include "checks/paths/matcher.h"
#include "checks/paths/resolution.h"
#include "checks/paths/rules.h"
#include "checks/probes/probe.h"
#include "match/fields.h"

namespace kiln::checks {
namespace {

const char* leg_name(bool is_request) {
  return is_request ? "request" : "reply";
}

/// The ICMP error that any router on the way may send about a large packet.
Leg error_about(const Leg& large, bool v6) {
  Packet packet{v6 ? match::protocols::kIcmp6 : match::protocols::kIcmp4, {}, {{}, true}, {{}, true}};
  packet.values[v6 ? "ip6.dst" : "ip4.dst"] = large.packet.values.at(v6 ? "ip6.src" : "ip4.src");
  return {std::move(packet), large.datapaths};
}

}  // namespace

Overlaps::Overlaps(const Forwarding& forwarding)
    : forwarding_(forwarding), rules_(forwarding.rules()), resolutions_(forwarding.network()) {
  for (const auto& [uuid, rule] : rules_.all()) {
    if (!rule.pipeline.empty()) levels_[{rule.pipeline, rule.rank.tier, rule.rank.priority}].push_back(&rule);
    if (rule.may_be_ignored()) ignorable_.push_back(&rule);
  }
  std::erase_if(levels_, [](const auto& level) {
    return std::ranges::all_of(level.second,
                               [&](const Rule* rule) { return rule->acts_like(*level.second.front()); });
  });
}

std::string Overlaps::describe(const Rule& one, const Rule& other, const char* verb,
                               const char* packet) const {
  const bool is_first = std::tie(one.effect, one.uuid) < std::tie(other.effect, other.uuid);
  return fmt::format(
      "kiln cannot decide between {} and {}: both {} the {} at priority {}, and OVN may apply either; give "
      "them different priorities",
      rules_.text(is_first ? one : other), rules_.text(is_first ? other : one), verb, packet,
      one.rank.priority);
}

std::string Overlaps::conflict_in(const std::vector<const Rule*>& pipeline,
                                  const ResolutionPacket& sent) const {
  const Matcher& matcher = rules_.matcher();
  const Rule* previous = nullptr;  // the last ACL that may match
  const Rule* certain = nullptr;   // the first ACL of its tier that must match
  bool may_pass = false;           // to the next tier
  for (const Rule* const acl : pipeline) {
    if (previous != nullptr && previous->rank.tier != acl->rank.tier) {
      if (certain != nullptr && !may_pass) break;
      previous = certain = nullptr;
      may_pass = false;
    }
    if ((certain != nullptr && acl->rank.priority < certain->rank.priority) ||
        !matcher.may_match(acl->match, sent.packet))
      continue;
    if (previous != nullptr && previous->rank.priority == acl->rank.priority &&
        previous->effect != acl->effect)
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

std::string Overlaps::describe_ignorable(const Rule& policy, const char* packet) const {
  if (policy.jumps_to_other_router)
    return fmt::format(
        "{} may match the {}, and only another router has its chain, so OVN may skip either it or the other "
        "policies; add a policy to that chain",
        rules_.text(policy), packet);
  return fmt::format(
      "{} may match the {} at priority 0, where OVN may let all packets pass instead; give it a higher "
      "priority",
      rules_.text(policy), packet);
}

/// A policy that OVN may ignore, and that may match any packet of a probe which no other rule drops.
const Rule* Overlaps::ignorable_on_way(const Probe& probe, const Outcome& outcome) const {
  if (ignorable_.empty()) return nullptr;
  const Probe sent = as_sent(probe, outcome);
  if (std::ranges::all_of(forwarding_.follow(sent), &Course::is_closed)) return nullptr;
  std::vector<Leg> legs{forwarding_.request_of(sent), forwarding_.reply_of(sent)};
  if (probe.size > 0)
    for (const Leg& large : std::vector(legs)) legs.push_back(error_about(large, probe.from.ip.v6));
  for (Leg& leg : legs) {
    allow_any_header(leg.packet);
    for (const Rule* const policy : ignorable_)
      if (rules_.may_apply(*policy, leg) && may_reach(*policy, leg.packet)) return policy;
  }
  return nullptr;
}

/// False if the policy is in a chain to which the packet cannot jump, or if a higher policy must allow it.
bool Overlaps::may_reach(const Rule& policy, const Packet& packet) const {
  for (const Rule* const other : rules_.pipelines_of(policy.datapaths.front()).at(policy.pipeline))
    if (other->rank.priority > policy.rank.priority && other->effect == Rule::Effect::allows &&
        rules_.matcher().must_match(other->match, packet))
      return false;
  return policy.pipeline == kPolicyPipeline ||
         std::ranges::any_of(rules_.on(policy.datapaths.front()), [&](const Rule* jump) {
           return jump->jumps_to == policy.pipeline && rules_.matcher().may_match(jump->match, packet);
         });
}

/// Such a policy that OVN has applied here, or could have applied instead.
const Rule* Overlaps::ignorable_at(const AclHit& hit) const {
  const auto applied = rules_.all().find(hit.acl);
  const auto is_overruled = [&](const Rule& policy) {
    return applied != rules_.all().end() && applied->second.rank.priority > policy.rank.priority;
  };
  for (const Rule* const policy : ignorable_)
    if (policy->is_on(hit.on) && !is_overruled(*policy) &&
        rules_.matcher().may_match(policy->match, hit.packet) && may_reach(*policy, hit.packet))
      return policy;
  return nullptr;
}

std::string Overlaps::suspect(const Probe& probe, const Outcome& outcome) const {
  if (outcome.reached == Reached::nothing || !probe.is_unicast()) return "";
  if (const Rule* const policy = ignorable_on_way(probe, outcome))
    return describe_ignorable(*policy, "traffic");
  if (levels_.empty()) return "";
  if (std::string conflict = conflict_in_resolution(probe, outcome); !conflict.empty()) return conflict;
  const Probe sent = as_sent(probe, outcome);
  // No host sees an echo request arrive at a router.
  const bool may_have_reply =
      outcome.reached >= Reached::network_back ||
      (probe.service.protocol == Protocol::icmp && probe.to.port.empty() && !probe.to.is_outside);
  for (const bool is_request : {true, false}) {
    if (!is_request && !may_have_reply) break;
    Leg leg = is_request ? forwarding_.request_of(sent) : forwarding_.reply_of(sent);
    if (outcome.reached >= Reached::data)
      for (const int flags : {kTcpAck, kTcpAck | kTcpPush})
        leg.packet.values["tcp.flags"].push_back(static_cast<Number>(flags));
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
  const auto level = levels_.find({applied.pipeline, applied.rank.tier, applied.rank.priority});
  if (level == levels_.end()) return "";
  for (const Rule* const other : level->second)
    if (!other->acts_like(applied) && other->is_on(hit.on) &&
        rules_.matcher().may_match(other->match, hit.packet))
      return describe(applied, *other, "match", leg_name(hit.is_request));
  return "";
}

Result<> Overlaps::judge(const Probe& probe, const std::string& suspicion, Outcome& outcome,
                         Explainer& explainer) const {
  const auto leave_undecided = [&](std::string conflict) {
    outcome.leave_undecided(std::move(conflict));
    outcome.cause_of_doubt = suspicion;
    outcome.path->decided_by.reset();
  };
  const Rule* const ignorable = ignorable_on_way(probe, outcome);
  // A trace shows neither address resolution nor ICMP errors.
  if (std::string conflict = ignorable != nullptr && probe.size > 0
                                 ? describe_ignorable(*ignorable, "traffic")
                                 : conflict_in_resolution(probe, outcome);
      !conflict.empty()) {
    KILN_TRY(explainer.explain(probe, outcome));
    leave_undecided(std::move(conflict));
    return {};
  }
  const auto conflict_of = [&](const AclHit& hit) {
    const Rule* const policy = ignorable == nullptr ? nullptr : ignorable_at(hit);
    return policy == nullptr ? conflict_at(hit) : describe_ignorable(*policy, leg_name(hit.is_request));
  };
  for (const Sent& sent : outcome.attempts) {
    Outcome traced = outcome;
    static_cast<Sent&>(traced) = sent;
    KILN_TRY_ASSIGN(const std::vector<AclHit> hits, explainer.applied_acls(probe, traced));
    for (const AclHit& hit : hits)
      if (std::string conflict = conflict_of(hit); !conflict.empty()) {
        outcome = std::move(traced);
        leave_undecided(std::move(conflict));
        return {};
      }
  }
  return {};
}

}  // namespace kiln::checks
