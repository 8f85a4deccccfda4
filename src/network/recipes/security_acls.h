#pragma once

#include <array>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/row.h"
#include "model/security_group.h"
#include "model/traffic.h"
#include "network/row.h"
#include "network/translations.h"

/// The ACLs of a security group. `[security-groups]` and the network provider share them. Each group has its
/// own default drop, and rules are above all drops, so a port in several groups may do what any of them
/// allows.

namespace kiln::network {

// The ACLs of a group in audit mode are below all others, so they change no verdict.
inline constexpr int kWouldDropPriority = 0;
inline constexpr int kAuditedRulePriority = 1;
inline constexpr int kDropPriority = 1000;
inline constexpr int kInfrastructurePriority = 1001;
inline constexpr int kRulePriority = 1002;

/// The DHCP requests of a client: broadcasts, and renewals with these IPv4 servers or networks.
std::string dhcp_requests(std::set<std::string> servers);
/// The replies of a DHCP server other than OVN, whose own replies pass all ACLs. `ip4_condition` limits those
/// of DHCPv4. Those of DHCPv6 are link-local.
std::string dhcp_replies(const std::string& ip4_condition);
/// The echo replies and ICMP errors of OVN's routers. The kernel datapath cannot write an ICMP type, so
/// ovs-vswitchd does, and then loses the result of the next connection tracking: such a packet looks new or
/// untracked. On a stateful switch, no host can send one, because it would be a reply, related or invalid,
/// and OVN applies no ACL that allows to those. Multicast skips connection tracking, and a later fragment
/// has type 0. ovn-controller expands the match again for each port that it binds, so each term costs time.
inline constexpr std::string_view kRouterReplies =
    "!eth.mcast && (icmp6.type == {1, 2, 3, 129} || (!ip.later_frag && icmp4.type == {0, 3, 11}))";
/// The name of a security group's ACL with that match, after "ingress.".
inline constexpr const char* kRouterRepliesRole = "router-replies";
/// What the keys have in common of the rows that apply the groups to UDP from port 53 to port 53: the ACLs of
/// a switch, and the set with the MAC addresses of its ports.
inline constexpr std::string_view kDnsBypassAcl = "/dns-bypass.", kDnsBypassSet = "dns_bypass.";
inline bool is_against_dns_bypass(std::string_view key) {
  return key.contains(kDnsBypassAcl) || key.starts_with(kDnsBypassSet);
}
/// Joins terms with `||`, and adds the parentheses that OVN needs wherever && and || meet.
std::string any_of_terms(const std::vector<std::string>& terms);

/// The protocols of a rule, as terms of a match and as words for its name.
struct RuleServices {
  std::vector<std::string> terms;
  std::vector<std::string> words;

  explicit RuleServices(const SecurityRule& rule);

 private:
  void add_ports(const char* protocol, const std::vector<PortRange>& ranges);
  void add_icmp_types(const char* protocol, const std::vector<IcmpType>& types,
                      std::optional<int> IcmpType::* version);
};

/// True if the rule allows this protocol and port to its peers. A port of 0 stands for any service.
bool admits_service(const SecurityRule& rule, Protocol protocol, int port);
/// True if an ACL of a security group at this priority may decide a packet before `acl` does.
bool may_be_overridden(const Row& acl, int priority);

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

/// The traffic that a rule allows. `other_peers` is a term for peers that their address alone does not admit.
std::string rule_match(bool is_ingress, const PeerAddresses& peers, const RuleServices& services,
                       const std::string& other_peers = "");

/// An ACL in the stage of the security groups' ingress or egress rules.
RowValues filter_acl(bool is_ingress, int priority, const std::string& match, const char* action);
/// An ACL for the ports of the port group `group`.
RowValues security_acl(const std::string& group, bool is_ingress, int priority, const std::string& match,
                       const char* action);

}  // namespace kiln::network
