#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "checks/paths/matcher.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"
#include "match/expression.h"
#include "network/filters.h"

namespace kiln::checks {

inline constexpr const char* kPolicyPipeline = "policy ";  ///< followed by the name of the chain

/// A row with a match: an ACL, a router policy, a QoS rule or a NAT rule.
struct Rule {
  enum class Effect { allows, drops, other };

  std::string table;
  Uuid uuid;
  match::Expression match;
  Effect effect = Effect::other;
  network::Rank rank = {};    ///< only an ACL has a stage and a tier
  std::string pipeline = {};  ///< Equal for the rules that OVN evaluates by tier, and then by priority.
  std::vector<Uuid> datapaths = {};  ///< the switches or the router that it is applied on; sorted
  std::vector<Ip> next_hops = {};    ///< of a policy that reroutes
  /// One of the policies by which an uplink gives each gateway node its own exit. In the sandbox all match.
  bool is_exit_of_node = false;
  std::string jumps_to = {};  ///< the pipeline of a policy's `jump_chain`, or ""
  /// Only another router has that chain. ovn-northd skips the jump unless it has seen that router first.
  bool jumps_to_other_router = false;
  /// Empty for the ACLs of security groups that tell no packets apart which their other rules do not: those
  /// for the replies of routers, and those that repeat the rules for UDP from port 53.
  std::vector<match::Leaf> leaves = {};

  bool is_on(const Uuid& datapath) const;
  bool acts_like(const Rule& other) const {
    return effect == other.effect && jumps_to == other.jumps_to &&
           (next_hops == other.next_hops || (is_exit_of_node && other.is_exit_of_node));
  }
  /// OVN lets all packets pass a router's policies at priority 0, and may apply that flow instead.
  bool may_be_ignored() const {
    return jumps_to_other_router ||
           (pipeline.starts_with(kPolicyPipeline) && rank.priority == 0 && effect != Effect::allows);
  }
  bool is_to_port() const { return pipeline == "to-lport"; }
};

/// Every form that a probe's request or reply can take on its way, before and after NAT.
struct Leg {
  Packet packet;
  std::set<Uuid> datapaths;
};

/// The headers of a probe's request or reply that do not depend on its ends.
Packet plain_packet(const Probe& probe, bool is_request);

/// Adds possible values of the source or the destination. `end` is ".src" or ".dst".
void set_addresses(Packet& packet, const char* end, const auto& addresses) {
  for (const Ip& ip : addresses) packet.values[std::string(ip.v6 ? "ip6" : "ip4") + end].push_back(ip.value);
}

/// Leaves open the fields that a sender chooses, that change within a connection, or that mark a fragment.
void allow_any_header(Packet& packet);

/// The test for membership in an address set.
match::Leaf is_in_set(const std::string& name);
/// True for a comparison of the source or destination address of IPv4 or IPv6.
bool tests_address(const match::Leaf& leaf);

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

  const std::vector<const Rule*>& on(const Uuid& datapath) const;
  /// False if the rules of the datapath treat all services alike.
  bool tests_services(const Uuid& datapath) const { return testing_services_.contains(datapath); }
  /// False if all rules treat the later segments of a TCP connection like the first two.
  bool tells_segments_apart() const { return tells_segments_apart_; }
  /// The comparisons of IP addresses in the rules of a datapath, and in its NAT rules' lists of senders.
  const std::vector<const match::Leaf*>& address_tests(const Uuid& datapath) const;
  /// Their results for an address. Equal for two addresses that they treat alike.
  std::string address_results(const Uuid& datapath, const Ip& ip) const;
  /// The ACLs or policies of a datapath by pipeline, in the order of evaluation.
  using Pipelines = std::map<std::string, std::vector<const Rule*>>;
  const Pipelines& pipelines_of(const Uuid& datapath) const;
  /// The rule of this pipeline that drops the packet whatever its unknown fields are, or null.
  const Rule* certain_drop(const Uuid& datapath, const std::string& pipeline, const Packet& packet) const;
  /// False only if the rule cannot match at any point of the leg.
  bool may_apply(const Rule& rule, const Leg& leg) const;
  /// False only if the rule cannot match `one` without also matching `other`, a form of the same leg.
  bool may_apply_only(const Rule& rule, const Leg& one, const Leg& other) const;
  /// "ACL db/default (kiln.toml:73)".
  std::string text(const Rule& rule) const;

 private:
  void mark_jumps_to_other_routers();

  const Network& network_;
  Matcher matcher_;
  std::map<Uuid, Rule> rules_;
  std::map<Uuid, Pipelines> pipelines_;
  std::map<Uuid, std::vector<const Rule*>> by_datapath_;
  std::set<Uuid> testing_services_;
  bool tells_segments_apart_ = false;
  mutable std::map<Uuid, std::vector<const match::Leaf*>> address_tests_;
  mutable std::map<std::string, match::Leaf> set_tests_;  ///< by the name of an address set
};

}  // namespace kiln::checks
