#include "drops/suggestions.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/sugar/endpoints.h"
#include "config/sugar/wiring.h"
#include "model/traffic.h"
#include "network/model.h"
#include "network/ports.h"

namespace kiln::drops {
namespace {

/// Linux chooses source ports from here on, and other systems from 49152.
constexpr int kFirstEphemeralPort = 32768;
/// More addresses of one subnet than this are replaced by the network that contains them.
constexpr std::size_t kMostAddresses = 16;
/// A service with peers in more public subnets than this is taken to be open to the internet.
constexpr std::size_t kMostPublicSubnets = 100;

/// A protocol, and its destination port or its number. ICMP has neither.
using Service = std::pair<std::string, int>;

/// Nothing if no rule can name the packet's service.
std::optional<Service> service_of(const LoggedPacket& packet) {
  if (packet.protocol == "icmp") return Service("icmp", 0);
  const int number = packet.ip_protocol.value_or(packet.destination.port.value_or(0));
  return number > 0 && packet.peer().ip ? std::optional(Service(packet.protocol, number)) : std::nullopt;
}

/// Echo replies and error messages.
bool is_icmp_reply(const LoggedPacket& packet) {
  const int type = packet.icmp_type.value_or(-1);
  return packet.source.ip && packet.source.ip->v6 ? (type >= 1 && type <= 4) || type == 129
                                                  : std::set{0, 3, 11, 12, 14}.contains(type);
}

/// With connection tracking, a reply is logged only if its connection is older than the tracking. Without,
/// every reply is. `was_opened` is true if a TCP SYN to the same address and port was logged.
bool is_reply(const LoggedPacket& packet, bool is_stateless, bool was_opened) {
  if (packet.protocol == "icmp") return is_icmp_reply(packet);
  if (!packet.source.port || !packet.destination.port) return false;
  if (packet.has_syn) return packet.has_ack;
  if (was_opened) return false;
  const int from = *packet.source.port;
  const int to = *packet.destination.port;
  if (!is_stateless) return to >= kFirstEphemeralPort && from < kFirstEphemeralPort;
  return packet.protocol == "tcp" || (from != to && (to >= kFirstEphemeralPort || from < to));
}

bool admits_service(const SecurityRule& rule, const Service& service) {
  if (rule.tcp.empty() && rule.udp.empty() && rule.sctp.empty() && !rule.icmp && !rule.protocol) return true;
  const auto& [protocol, number] = service;
  if (protocol == "icmp") return rule.icmp;
  if (protocol == "ip") return rule.protocol == number;
  if (rule.protocol == (protocol == "tcp" ? 6 : protocol == "udp" ? 17 : 132)) return true;
  return std::ranges::any_of(
      protocol == "tcp"   ? rule.tcp
      : protocol == "udp" ? rule.udp
                          : rule.sctp,
      [&](const PortRange& range) { return range.first <= service.second && service.second <= range.last; });
}

/// The smallest network that contains the sorted addresses, which are of one IP version.
Prefix covering_network(const std::vector<Ip>& ips) {
  Prefix network = Prefix::of(ips.front());
  while (!network.contains(ips.back())) --network.length;
  return network.network();
}

bool is_public(const Ip& ip) {
  constexpr Prefix kLinkLocal4{.address = {.v6 = false, .value = 0xa9fe0000}, .length = 16};  // 169.254.0.0
  return !ip.is_private() && !ip.is_link_local() && !kLinkLocal4.contains(ip);
}

/// Three or more consecutive ports become a range.
std::vector<PortRange> as_ranges(const std::vector<int>& sorted) {
  std::vector<PortRange> ranges;
  for (std::size_t first = 0, end = 0; first < sorted.size(); first = end) {
    for (end = first + 1; end < sorted.size() && sorted[end] == sorted[end - 1] + 1;) ++end;
    if (end - first == 2) end = first + 1;
    ranges.push_back({sorted[first], sorted[end - 1]});
  }
  return ranges;
}

/// The peers of one service.
struct Peers {
  std::set<std::string> ports;  ///< keys of configured ports
  std::set<Ip> addresses;       ///< of all others
  auto operator<=>(const Peers&) const = default;
};

/// Translates between the peers in rules and those in logs.
class PeerNames {
 public:
  explicit PeerNames(const Desired& desired) : desired_(desired), model_(desired) {
    std::map<std::string, std::string> written;  // a security group may have hyphens
    for (const auto& [name, group] : desired.security_groups) written[config::port_group_name(name)] = name;
    for (const auto& [name, group] : desired.rows_of(catalog::port_group())) {
      if (group.generated && !written.contains(name)) continue;
      const std::string& text = written.try_emplace(name, name).first->second;
      for (const std::string& port : group.texts("ports")) {
        members_[text].insert(port);
        groups_[port].push_back(text);
      }
    }
    for (const auto& [name, on] : desired.rows_of(catalog::logical_switch()))
      for (const Prefix& subnet : config::subnets_of(model_, on)) subnets_.insert(subnet.network());
  }

  const std::set<std::string>& members_of(const std::string& group) { return members_[group]; }

  /// A port is named only if a rule with its name would admit the address.
  void add(const Endpoint& peer, const Ip& ip, Peers& peers) {
    const bool is_named = !peer.port.starts_with('$') && !peer.port.starts_with('@') &&
                          Selector::parse(peer.port).kind == Selector::Kind::port &&
                          networks_.of(peer.port).contains(ip);
    if (is_named)
      peers.ports.insert(peer.port);
    else
      peers.addresses.insert(ip);
  }

  bool is_peer_of(const SecurityRule& rule, const Ip& ip) { return networks_.is_peer_of(rule, ip); }

  /// The values for `from` or `to`. A group is used only if all its ports are peers.
  std::vector<std::string> texts(const Peers& peers, std::vector<std::string>& wider) {
    std::set<std::string> left = peers.ports;
    std::vector<std::string> texts;
    for (const std::string& group : whole_groups(peers.ports))
      if (std::erase_if(left, [&](const std::string& port) { return members_[group].contains(port); }) > 0)
        texts.push_back('@' + group);
    texts.insert(texts.end(), left.begin(), left.end());
    std::ranges::sort(texts, natural_less);
    for (const bool v6 : {false, true}) add_addresses(peers.addresses, v6, texts, wider);
    return texts;
  }

 private:
  /// The smallest configured subnet that has the address, or else its /24 or /64.
  Prefix subnet_of(const Ip& ip) const {
    for (Prefix network = Prefix::of(ip); network.length > 0; --network.length)
      if (subnets_.contains(network.network())) return network.network();
    return Prefix{ip, ip.v6 ? 64 : 24}.network();
  }

  /// Addresses of one IP version are merged only within a subnet, so that a stray peer widens no rule.
  void add_addresses(const std::set<Ip>& addresses, bool v6, std::vector<std::string>& texts,
                     std::vector<std::string>& wider) const {
    std::map<Prefix, std::vector<Ip>> by_subnet;
    for (const Ip& ip : addresses)
      if (ip.v6 == v6) by_subnet[subnet_of(ip)].push_back(ip);
    std::size_t public_subnets = 0;
    for (const auto& [subnet, ips] : by_subnet)
      if (!subnets_.contains(subnet) && is_public(subnet.address)) ++public_subnets;
    if (public_subnets > kMostPublicSubnets) {
      texts.emplace_back(v6 ? "::/0" : "0.0.0.0/0");
      wider.push_back(fmt::format(
          "EVERY IPv{} address, because the peers are in {} public networks; a port scan looks the same",
          v6 ? 6 : 4, public_subnets));
      return;
    }
    for (const auto& [subnet, ips] : by_subnet) {
      if (ips.size() <= kMostAddresses) {
        for (const Ip& ip : ips) texts.push_back(ip.text());
        continue;
      }
      texts.push_back(cidr_text(covering_network(ips)));
      wider.push_back(fmt::format("all of {}, but {} addresses were seen", texts.back(), ips.size()));
    }
  }

  /// The largest first.
  std::vector<std::string> whole_groups(const std::set<std::string>& ports) {
    std::map<std::string, std::size_t> seen;
    for (const std::string& port : ports)
      for (const std::string& group : groups_[port]) ++seen[group];
    std::vector<std::string> whole;
    for (const auto& [group, count] : seen)
      if (count >= members_[group].size()) whole.push_back(group);
    std::ranges::stable_sort(whole, std::greater(), [&](const std::string& group) { return seen[group]; });
    return whole;
  }

  const Desired& desired_;
  network::Model model_;
  std::set<Prefix> subnets_;                                ///< of the configured switches
  std::map<std::string, std::set<std::string>> members_;    ///< by group
  std::map<std::string, std::vector<std::string>> groups_;  ///< by port
  config::EndpointNetworks networks_{desired_, model_};
};

/// Turns the flows of one group into rules.
class RuleWriter {
 public:
  RuleWriter(const SecurityGroupSpec& group, PeerNames& names) : group_(group), names_(names) {}

  Suggestion write(const std::vector<const AuditedFlow*>& flows) {
    for (const AuditedFlow* flow : flows)
      if (const LoggedPacket& packet = flow->logged->packet; packet.has_syn && !packet.has_ack)
        opened_.insert(listener_of(packet));
    for (const AuditedFlow* flow : flows) add(*flow);
    return {.group = group_.name,
            .source = group_.places.self,
            .ingress = rules_for(ingress_),
            .egress = rules_for(egress_),
            .notes = notes()};
  }

 private:
  struct Traffic {
    Peers peers;
    std::set<std::string> members;  ///< the ports of the group that had it
    std::uint64_t packets = 0;
    bool has_syn = false;
  };
  using ByService = std::map<Service, Traffic>;
  using Listener = std::tuple<std::string, std::optional<Ip>, std::optional<int>>;

  static Listener listener_of(const LoggedPacket& packet) {
    return {packet.protocol, packet.destination.ip, packet.destination.port};
  }

  void add(const AuditedFlow& flow) {
    const LoggedPacket& packet = flow.logged->packet;
    const std::uint64_t packets = flow.logged->tally.packets;
    const std::optional<Service> service = service_of(packet);
    if (packet.is_unlisted()) {
      unlisted_ += packets;
    } else if (packet.is_later_fragment) {
      fragments_ += packets;
    } else if (!service || !packet.peer().ip) {
      unnamed_ += packets;
    } else if (is_reply(packet, flow.rule->is_stateless, opened_.contains(listener_of(packet)))) {
      replies_ += packets;
      reply_kinds_.insert(packet.source.port
                              ? fmt::format("{} from port {}", packet.protocol, *packet.source.port)
                              : packet.protocol);
    } else if (is_admitted(packet, *service)) {
      admitted_ += packets;
    } else {
      Traffic& traffic = (packet.is_ingress ? ingress_ : egress_)[*service];
      names_.add(flow.peer, *packet.peer().ip, traffic.peers);
      traffic.members.insert(flow.port);
      traffic.packets += packets;
      traffic.has_syn = traffic.has_syn || packet.has_syn;
    }
  }

  bool is_admitted(const LoggedPacket& packet, const Service& service) {
    const auto admits = [&](const SecurityRule& rule) {
      const Ip& peer = *packet.peer().ip;
      const auto is_logged_type = [&](const IcmpType& type) {
        return (peer.v6 ? type.v6 : type.v4) == packet.icmp_type.value_or(-1);
      };
      return admits_service(rule, service) && names_.is_peer_of(rule, peer) &&
             (service.first != "icmp" || rule.icmp_types.empty() ||
              std::ranges::any_of(rule.icmp_types, is_logged_type));
    };
    if (packet.is_ingress) return std::ranges::any_of(group_.ingress, admits);
    return !group_.filters_egress() || std::ranges::any_of(group_.egress, admits);
  }

  /// Services with the same peers share a rule.
  std::vector<SuggestedRule> rules_for(const ByService& traffic) {
    std::map<Peers, std::vector<Service>> by_peers;
    for (const auto& [service, seen] : traffic) by_peers[seen.peers].push_back(service);
    std::vector<SuggestedRule> rules;
    for (auto& [peers, services] : by_peers)
      while (!services.empty()) rules.push_back(take_rule(peers, services, traffic));
    std::ranges::stable_sort(rules, std::greater(), &SuggestedRule::packets);
    return rules;
  }

  /// A rule has only one `protocol`, so further ones stay in `services`.
  SuggestedRule take_rule(const Peers& peers, std::vector<Service>& services, const ByService& traffic) {
    SuggestedRule suggested;
    SecurityRule& rule = suggested.rule;
    const std::set<std::string>& members = names_.members_of(group_.name);
    std::size_t fewest_members = members.size();
    std::map<std::string, std::vector<int>> ports;
    for (const Service& service : std::exchange(services, {})) {
      if (service.first == "ip" && rule.protocol) {
        services.push_back(service);
        continue;
      }
      if (service.first == "ip") rule.protocol = service.second;
      ports[service.first].push_back(service.second);
      const Traffic& seen = traffic.at(service);
      suggested.packets += seen.packets;
      const auto count =
          std::ranges::count_if(seen.members, [&](const auto& port) { return members.contains(port); });
      fewest_members = std::min(fewest_members, static_cast<std::size_t>(count));
    }
    rule.peers = names_.texts(peers, suggested.wider);
    rule.tcp = as_ranges(ports["tcp"]);
    rule.udp = as_ranges(ports["udp"]);
    rule.sctp = as_ranges(ports["sctp"]);
    rule.icmp = ports.contains("icmp");
    if (rule.icmp) suggested.wider.emplace_back("all ICMP types");
    if (fewest_members < members.size())
      suggested.wider.push_back(fmt::format("the group has {}, but some of this traffic was seen at only {}",
                                            count_of(members.size(), "port", "ports"), fewest_members));
    return suggested;
  }

  std::vector<std::string> notes() const {
    std::vector<std::string> notes;
    const auto left_out = [&](std::uint64_t packets, const std::string& why) {
      if (packets > 0)
        notes.push_back(fmt::format("No rule for {}: {}.", count_of(packets, "packet", "packets"), why));
    };
    left_out(admitted_, "the configured rules admit them by now");
    left_out(replies_,
             "they look like replies (" + names_in_short({reply_kinds_.begin(), reply_kinds_.end()}) + ")");
    left_out(fragments_,
             "they are fragments without ports, and a rule with ports may drop fragmented datagrams");
    left_out(unnamed_, "their protocol or port is 0 or unknown");
    left_out(unlisted_, "the log has too many different flows to list them; use a later --since");
    for (const auto& [direction, traffic] : {std::pair("ingress", &ingress_), {"egress", &egress_}}) {
      std::vector<std::string> unopened;
      for (const auto& [service, seen] : *traffic)
        if (service.first == "tcp" && !seen.has_syn)
          unopened.push_back(fmt::format("tcp/{}", service.second));
      if (!unopened.empty())
        notes.push_back(
            fmt::format("No SYN was seen for {} {}. The packets may be replies of an older connection, which "
                        "need no rule.",
                        direction, join(unopened, ", ")));
    }
    if (const Span& place = group_.places.self; !place.file.instance().empty())
      notes.push_back("A rule in " + place.file.text() +
                      " applies to every instance of the module. Write the names of " +
                      place.file.instance() + " with its variables, such as ${name}.");
    return notes;
  }

  const SecurityGroupSpec& group_;
  PeerNames& names_;
  std::set<Listener> opened_;
  ByService ingress_;
  ByService egress_;
  std::uint64_t admitted_ = 0;
  std::uint64_t replies_ = 0;
  std::uint64_t fragments_ = 0;
  std::uint64_t unnamed_ = 0;
  std::uint64_t unlisted_ = 0;
  std::set<std::string> reply_kinds_;
};

}  // namespace

std::vector<Suggestion> suggest_rules(const Desired& desired, const std::vector<AuditedFlow>& flows) {
  // Of several groups with the same name in the log, one is enough: a port may do what any group allows.
  std::map<std::string, std::vector<const AuditedFlow*>> by_group;
  for (const AuditedFlow& flow : flows)
    if (!flow.rule->groups.empty()) by_group[flow.rule->groups.front()].push_back(&flow);
  std::vector<Suggestion> suggestions;
  if (by_group.empty()) return suggestions;
  PeerNames names(desired);
  for (const auto& [name, group] : desired.security_groups)
    if (const auto own = by_group.find(config::port_group_name(name));
        own != by_group.end() && group.mode == "audit")
      suggestions.push_back(RuleWriter(group, names).write(own->second));
  return suggestions;
}

}  // namespace kiln::drops
