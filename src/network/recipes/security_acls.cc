#include "network/recipes/security_acls.h"

#include <fmt/format.h>
#include <netinet/in.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "network/filters.h"
#include "network/recipes/match_text.h"

namespace kiln::network {

std::string any_of_terms(const std::vector<std::string>& terms) {
  if (terms.size() == 1) return terms.front();
  std::vector<std::string> wrapped;
  wrapped.reserve(terms.size());
  for (const std::string& term : terms) wrapped.push_back(term.contains("&&") ? '(' + term + ')' : term);
  return '(' + join(wrapped, " || ") + ')';
}

std::string dhcp_requests(std::set<std::string> servers) {
  servers.insert("255.255.255.255");
  const std::string ip4 =
      servers.contains("0.0.0.0/0") ? "ip4" : "ip4.dst == " + match_set({servers.begin(), servers.end()});
  return any_of_terms({ip4 + " && udp.src == 68 && udp.dst == 67",
                       "ip6.dst == ff02::1:2 && udp.src == 546 && udp.dst == 547"});
}

std::string dhcp_replies(const std::string& ip4_condition) {
  return any_of_terms({ip4_condition + " && udp.src == 67 && udp.dst == 68",
                       "ip6.src == fe80::/10 && ip6.dst == fe80::/10 && udp.src == 547 && udp.dst == 546"});
}

RuleServices::RuleServices(const SecurityRule& rule) {
  add_ports("tcp", rule.tcp);
  add_ports("udp", rule.udp);
  add_ports("sctp", rule.sctp);
  if (rule.icmp) {
    if (rule.icmp_types.empty()) terms.emplace_back("icmp");
    add_icmp_types("icmp4", rule.icmp_types, &IcmpType::v4);
    add_icmp_types("icmp6", rule.icmp_types, &IcmpType::v6);
    words.push_back(icmp_text(rule.icmp_types, ':'));
  }
  if (rule.protocol) {
    terms.push_back(fmt::format("ip.proto == {}", *rule.protocol));
    words.push_back(fmt::format("protocol:{}", *rule.protocol));
  }
}

void RuleServices::add_ports(const char* protocol, const std::vector<PortRange>& ranges) {
  std::vector<std::string> singles;
  std::vector<std::string> texts;
  for (const PortRange& range : ranges) {
    texts.push_back(range.text());
    if (range.size() == 1)
      singles.push_back(range.text());
    else
      terms.push_back(range.size() == 65535 ? protocol
                                            : fmt::format("{0}.dst >= {1} && {0}.dst <= {2}", protocol,
                                                          range.first, range.last));
  }
  if (!singles.empty()) terms.push_back(fmt::format("{}.dst == {}", protocol, match_set(singles)));
  if (!texts.empty()) words.push_back(fmt::format("{}:{}", protocol, join(texts, ",")));
}

void RuleServices::add_icmp_types(const char* protocol, const std::vector<IcmpType>& types,
                                  std::optional<int> IcmpType::* version) {
  std::set<std::string> numbers;
  for (const IcmpType& type : types)
    if (const std::optional<int>& number = type.*version) numbers.insert(std::to_string(*number));
  if (!numbers.empty())
    terms.push_back(fmt::format("{}.type == {}", protocol, match_set({numbers.begin(), numbers.end()})));
}

bool admits_service(const SecurityRule& rule, Protocol protocol, int port) {
  const auto admits = [&](Protocol of, int number, const std::vector<PortRange>& ranges) {
    const auto contains = [&](const PortRange& range) { return range.first <= port && port <= range.last; };
    return protocol == of && (rule.protocol == number || std::ranges::any_of(ranges, contains));
  };
  return port == 0 || RuleServices(rule).terms.empty() || admits(Protocol::tcp, IPPROTO_TCP, rule.tcp) ||
         admits(Protocol::udp, IPPROTO_UDP, rule.udp) || admits(Protocol::sctp, IPPROTO_SCTP, rule.sctp);
}

bool may_be_overridden(const Row& acl, int priority) {
  const Rank rank = rank_of(acl);
  return rank.stage != Stage::from_port && !rank.precedes({rank.stage, 0, priority});
}

std::string PeerAddresses::term(const char* field) const {
  std::vector<std::string> terms;
  for (const bool v6 : {false, true}) {
    const std::set<std::string>& constants = by_version.at(v6 ? 1 : 0);
    const char* const version = v6 ? "ip6" : "ip4";
    if (constants.contains(v6 ? "::/0" : "0.0.0.0/0"))
      terms.emplace_back(version);
    else if (!constants.empty())
      terms.push_back(
          fmt::format("{}.{} == {}", version, field, match_set({constants.begin(), constants.end()})));
  }
  return is_everything || terms.empty() ? "ip" : any_of_terms(terms);
}

std::string rule_match(bool is_ingress, const PeerAddresses& peers, const RuleServices& services,
                       const std::string& other_peers) {
  std::string match = peers.term(is_ingress ? "src" : "dst");
  if (!other_peers.empty()) match = any_of_terms({match, other_peers});
  return services.terms.empty() ? match : match + " && " + any_of_terms(services.terms);
}

RowValues filter_acl(bool is_ingress, int priority, const std::string& match, const char* action) {
  RowValues values{{"direction", is_ingress ? "to-lport" : "from-lport"},
                   {"priority", std::optional(priority)},
                   {"match", match},
                   {"action", action}};
  // Egress rules then see the backend of a load balancer, not its virtual address.
  if (!is_ingress) values.emplace_back("options", TextMap{{"apply-after-lb", "true"}});
  return values;
}

RowValues security_acl(const std::string& group, bool is_ingress, int priority, const std::string& match,
                       const char* action) {
  return filter_acl(is_ingress, priority,
                    fmt::format("{} == @{} && {}", is_ingress ? "outport" : "inport", group, match), action);
}

}  // namespace kiln::network
