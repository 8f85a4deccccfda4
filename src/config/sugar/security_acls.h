#pragma once

#include <array>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/row.h"
#include "model/security_group.h"
#include "model/traffic.h"

/// The ACLs of a security group. `[security-groups]` and the network provider share them. Each group has its
/// own default drop, and rules are above all drops, so a port in several groups may do what any of them
/// allows.

namespace kiln::config {

// The ACLs of a group in audit mode are below all others, so they change no verdict.
inline constexpr int kWouldDropPriority = 0;
inline constexpr int kAuditedRulePriority = 1;
inline constexpr int kDropPriority = 1000;
inline constexpr int kInfrastructurePriority = 1001;
inline constexpr int kRulePriority = 1002;

inline constexpr const char* kDhcpRequests =
    "((ip4 && udp.src == 68 && udp.dst == 67) || (ip6 && udp.src == 546 && udp.dst == 547))";
inline constexpr const char* kDhcpReplies =
    "((ip4 && udp.src == 67 && udp.dst == 68) || (ip6 && udp.src == 547 && udp.dst == 546))";

/// The protocols of a rule, as terms of a match and as words for its name.
struct RuleServices {
  std::vector<std::string> terms;
  std::vector<std::string> words;

  explicit RuleServices(const SecurityRule& rule);

 private:
  void add_ports(const char* protocol, const std::vector<PortRange>& ranges);
};

/// The constants that the peers of a rule stand for. Sources are matched by address, because `inport` is lost
/// at a router.
struct PeerAddresses {
  bool is_everything = false;
  std::array<std::set<std::string>, 2> by_version;

  void add(bool v6, std::string constant) { by_version.at(v6 ? 1 : 0).insert(std::move(constant)); }
  /// The addresses of the members of a port group.
  void add_group(bool v6, const std::string& group) { add(v6, '$' + group + (v6 ? "_ip6" : "_ip4")); }
  bool empty() const { return by_version[0].empty() && by_version[1].empty(); }
  /// `field` is "src" or "dst".
  std::string term(const char* field) const;
};

/// The traffic that a rule allows.
std::string rule_match(bool is_ingress, const PeerAddresses& peers, const RuleServices& services);

/// An ACL for the ports of the port group `group`.
RowValues security_acl(const std::string& group, bool is_ingress, int priority, const std::string& match,
                       const char* action);

}  // namespace kiln::config
