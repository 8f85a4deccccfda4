#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "checks/matcher.h"
#include "checks/network.h"
#include "checks/probe.h"
#include "match/expression.h"

namespace kiln::checks {

/// A row with a match: an ACL, a router policy, a QoS rule or a NAT rule.
struct Rule {
  enum class Effect { allows, drops, other };

  std::string table;
  Uuid uuid;
  match::Expression match;
  Effect effect = Effect::other;
  std::int64_t priority = 0;
  std::int64_t tier = 0;
  std::string pipeline = {};        ///< Equal for the ACLs that OVN evaluates by tier, and then by priority.
  std::vector<Uuid> switches = {};  ///< that an ACL is applied on; sorted

  bool is_on(const Uuid& logical_switch) const;
  bool is_to_port() const { return pipeline == "to-lport"; }
};

/// Every form that a probe's request or reply can take on its way, before and after NAT.
struct Leg {
  Packet packet;
  std::set<Uuid> switches;  ///< of its ends, and of the hosts that may forward it
};

/// The probe with the source port that it was sent from.
Probe as_sent(Probe probe, const Outcome& outcome);

/// The rules of a network, and the probes that each can apply to.
class Rules {
 public:
  /// The network must outlive this object.
  explicit Rules(const Network& network);

  const Network& network() const { return network_; }
  const Matcher& matcher() const { return matcher_; }
  const std::map<Uuid, Rule>& all() const { return rules_; }

  /// Unless the probe sets a source port, that can have any value.
  Leg request_of(const Probe& probe) const { return leg_of(probe, true); }
  Leg reply_of(const Probe& probe) const { return leg_of(probe, false); }
  /// False only if the rule cannot match at any point of the leg.
  bool may_apply(const Rule& rule, const Leg& leg) const;
  /// False only if the rule cannot match `one` without also matching `other`, a form of the same leg.
  bool may_apply_only(const Rule& rule, const Leg& one, const Leg& other) const;
  /// "ACL db/default (kiln.toml:73)".
  std::string text(const Rule& rule) const;

 private:
  Leg leg_of(const Probe& probe, bool is_request) const;

  const Network& network_;
  Matcher matcher_;
  std::map<Uuid, Rule> rules_;
  std::set<Uuid> transit_switches_;
  std::vector<Ip> translated_sources_;  ///< what NAT or a load balancer can replace a source address with
};

}  // namespace kiln::checks
