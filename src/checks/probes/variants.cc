#include "checks/probes/variants.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "checks/paths/matcher.h"
#include "checks/paths/rules.h"
#include "checks/probes/classes.h"
#include "checks/probes/probe.h"
#include "match/expression.h"
#include "match/fields.h"
#include "model/traffic.h"

namespace kiln::checks {
namespace {

constexpr std::size_t kMostVariants = 256;
/// A rule about the TTL is tested as if it were up to this many routers away from the sender.
constexpr int kMostRouters = 4;

struct HeaderField {
  std::string_view in_request;
  std::string_view in_reply;
  int Header::* member;
  PortRange values;
};

constexpr auto kHeaderFields = std::to_array<HeaderField>({
    {"tcp.src", "tcp.dst", &Header::source_port, {1, 65535}},
    {"udp.src", "udp.dst", &Header::source_port, {1, 65535}},
    {"ip.dscp", "ip.dscp", &Header::dscp, {0, 63}},
    {"ip.ecn", "ip.ecn", &Header::ecn, {0, 3}},
    {"ip.ttl", "ip.ttl", &Header::ttl, {1, 255}},
    {"ip6.label", "ip6.label", &Header::flow_label, {0, 0xfffff}},
    {"tcp.flags", "tcp.flags", &Header::tcp_flags, {0, 0xff}},
});

std::optional<std::size_t> position_of(const std::string& field, bool is_request) {
  for (std::size_t at = 0; at < kHeaderFields.size(); ++at)
    if (field == (is_request ? kHeaderFields[at].in_request : kHeaderFields[at].in_reply)) return at;
  return std::nullopt;
}

/// A segment opens a connection if it has SYN, and none of FIN, RST and ACK.
bool opens_connection(int flags) {
  return (flags & (0x01 | kTcpSyn | 0x04 | kTcpAck)) == kTcpSyn;
}

/// Values that include at least one of each class that the comparisons divide the range into.
std::set<int> candidates(const std::vector<const match::Leaf*>& leaves, const PortRange& range) {
  std::set<int> values{range.first};
  bool needs_all = range.size() <= 256;
  for (const match::Leaf* const leaf : leaves)
    for (const match::Constant& constant : leaf->constants) {
      const int free = static_cast<int>(~constant.number_mask() & static_cast<unsigned>(range.last | 0xffff));
      const int first = static_cast<int>(constant.number()) & ~free;
      needs_all = needs_all || leaf->bits || (free & (free + 1)) != 0;
      values.insert({first, first + 1, first + 2, (first | free) + 1});
    }
  for (int value = range.first; needs_all && value <= range.last; ++value) values.insert(value);
  std::erase_if(values, [&](int value) { return value < range.first || value > range.last; });
  return values;
}

/// Equal for two values that the comparisons treat alike.
std::vector<bool> results_for(int value, const HeaderField& field,
                              const std::vector<const match::Leaf*>& leaves, const Matcher& matcher) {
  std::vector<bool> results;
  for (const match::Leaf* const leaf : leaves) {
    const auto add = [&](int seen) { results.push_back(matcher.holds(*leaf, static_cast<Number>(seen))); };
    add(value);
    if (field.member == &Header::tcp_flags) add(value | kTcpAck);
    for (int routers = 1; field.member == &Header::ttl && routers <= kMostRouters; ++routers)
      add(std::max(value - routers, 0));
  }
  return results;
}

bool splits_ephemeral_ports(const match::Leaf& leaf, const Matcher& matcher) {
  const bool first = matcher.holds(leaf, kEphemeralPorts.first);
  return std::ranges::any_of(candidates({&leaf}, kEphemeralPorts), [&](int port) {
    return matcher.holds(leaf, static_cast<Number>(port)) != first;
  });
}

bool names_other_protocol(const match::Leaf& leaf) {
  return leaf.field == "ip.proto" || leaf.field == "igmp" || leaf.field.starts_with("sctp") ||
         leaf.field.ends_with(".type") || leaf.field.ends_with(".code");
}

}  // namespace

int dhcp_ports(const Service& service) {
  for (const int first : {67, 546})
    if (service.protocol == Protocol::udp && (service.port == first || service.port == first + 1))
      return first;
  return 0;
}

bool tests_chosen_field(const Rule& rule, bool is_request) {
  return std::ranges::any_of(
      rule.leaves, [&](const match::Leaf& leaf) { return position_of(leaf.field, is_request).has_value(); });
}

Variants::Variants(const Forwarding& forwarding) : forwarding_(forwarding), rules_(forwarding.rules()) {
  const Rules& rules = rules_;
  for (const auto& [uuid, rule] : rules.all()) {
    const std::vector<match::Leaf>& leaves = rule.leaves;
    for (const bool is_request : {true, false}) {
      Dependency all{&rule, {}};
      Dependency ephemeral{&rule, {}};
      for (const match::Leaf& leaf : leaves) {
        const std::optional<std::size_t> at = position_of(leaf.field, is_request);
        if (!at) continue;
        all.leaves.push_back(leaf);
        if (kHeaderFields[*at].member == &Header::source_port &&
            splits_ephemeral_ports(leaf, rules.matcher()))
          ephemeral.leaves.push_back(leaf);
      }
      if (!all.leaves.empty()) (is_request ? on_request_ : on_reply_).push_back(std::move(all));
      if (!ephemeral.leaves.empty())
        (is_request ? on_ephemeral_request_ : on_ephemeral_reply_).push_back(std::move(ephemeral));
    }
    if (std::ranges::any_of(leaves, [](const match::Leaf& leaf) { return leaf.field.ends_with("frag"); }))
      on_fragments_.push_back(&rule);
    if (rule.table != "QoS" && std::ranges::any_of(leaves, names_other_protocol))
      on_other_protocols_.push_back(&rule);
  }
}

/// Adds the comparisons of the rules that may apply. Returns one of them that could let a variant pass where
/// the ordinary packet does not: any rule except a drop that spares the ordinary packet.
const Rule* Variants::collect(const std::vector<Dependency>& dependencies, const Leg& ordinary, Leg varied,
                              bool is_request, Tests& tests) const {
  varied.packet.values.erase("ip6.label");
  for (int flags = 0; flags <= 0xff; ++flags)
    if (opens_connection(flags))
      varied.packet.values["tcp.flags"].push_back(static_cast<Number>(flags | (is_request ? 0 : kTcpAck)));
  const Rule* cause = nullptr;
  for (const auto& [rule, leaves] : dependencies) {
    if (!rules_.may_apply(*rule, varied)) continue;
    for (const match::Leaf& leaf : leaves) {
      if ((match::find_field(leaf.field)->protocols & varied.packet.protocols) == 0) continue;
      tests[*position_of(leaf.field, is_request)].push_back(&leaf);
      if (cause == nullptr && (rule->effect != Rule::Effect::drops || rules_.may_apply(*rule, ordinary)))
        cause = rule;
    }
  }
  return cause;
}

void Variants::multiply(const Probe& probe, const Outcome& outcome, const Tests& tests,
                        Variation& variation) {
  std::vector<Probe> probes{probe};
  for (const auto& [position, leaves] : tests) {
    const HeaderField& field = kHeaderFields[position];
    const bool is_port = field.member == &Header::source_port;
    const PortRange range = is_port && outcome.verdict == Verdict::allow ? kEphemeralPorts : field.values;
    const int dhcp = is_port ? dhcp_ports(probe.service) : 0;
    const auto results = [&](int value) { return results_for(value, field, leaves, rules_.matcher()); };
    const auto [samples, is_new] = samples_.try_emplace({leaves, range.first, dhcp});
    std::set<std::vector<bool>> seen;
    std::set<int> values = is_new ? candidates(leaves, range) : std::set<int>();
    // It stands in for the DHCP ports if they are the first of their class.
    if (values.contains(dhcp + 1) && dhcp != 0) values.insert(dhcp + 2);
    for (const int value : values) {
      if (dhcp != 0 && (value == dhcp || value == dhcp + 1)) continue;
      if (field.member == &Header::tcp_flags && !opens_connection(value)) continue;
      if (seen.insert(results(value)).second) samples->second.push_back(value);
    }
    const std::vector<bool> ordinary = results(as_sent(probe, outcome).header.*field.member);
    const std::vector<Probe> originals = probes;
    for (const int value : samples->second) {
      if (results(value) == ordinary) continue;
      for (const Probe& original : originals) probes.emplace_back(original).header.*field.member = value;
      if (probes.size() <= kMostVariants) continue;
      variation.problem = fmt::format("{} and other rules tell more than {} kinds of packets apart",
                                      rules_.text(*variation.cause), kMostVariants);
      return;
    }
  }
  variation.probes.assign(probes.begin() + 1, probes.end());
}

std::string Variants::fragment_problem(const Probe& probe, bool is_request) const {
  if (on_fragments_.empty()) return "";
  const Leg whole = is_request ? forwarding_.request_of(probe) : forwarding_.reply_of(probe);
  Leg first = whole;
  for (const char* const field : {"ip.frag", "ip.is_frag", "ip.first_frag"}) first.packet.values[field] = {1};
  for (const Rule* const rule : on_fragments_)
    if ((rule->effect != Rule::Effect::drops && rules_.may_apply_only(*rule, first, whole)) ||
        (rule->effect != Rule::Effect::allows && rules_.may_apply_only(*rule, whole, first)))
      return fmt::format("{} may let a fragmented {} pass, and kiln sends no fragments", rules_.text(*rule),
                         is_request ? "request" : "reply");
  return "";
}

Variation Variants::of_denied(const Probe& probe, const Outcome& outcome) {
  Variation variation;
  if (outcome.reached < Reached::network) return variation;
  const bool arrived = outcome.reached >= Reached::target;
  variation.problem = fragment_problem(probe, !arrived);
  if (on_request_.empty() && !arrived) return variation;
  const Probe sent = as_sent(probe, outcome);
  Tests tests;
  variation.cause =
      collect(on_request_, forwarding_.request_of(sent), forwarding_.request_of(probe), true, tests);
  if (variation.cause == nullptr && !arrived) return variation;
  const Rule* const on_reply =
      collect(on_reply_, forwarding_.reply_of(sent), forwarding_.reply_of(probe), false, tests);
  if (variation.cause == nullptr) variation.cause = on_reply;
  if (variation.cause != nullptr) multiply(probe, outcome, tests, variation);
  return variation;
}

bool Variants::may_vary(const Probe& probe) const {
  const Leg request = forwarding_.request_of(probe);
  Tests tests;
  return collect(on_request_, request, request, true, tests) != nullptr;
}

Variation Variants::of_allowed(const Probe& probe, const Outcome& outcome) {
  Variation variation;
  if (on_ephemeral_request_.empty() && on_ephemeral_reply_.empty()) return variation;
  const Leg request = forwarding_.request_of(probe);
  const Leg reply = forwarding_.reply_of(probe);
  Tests tests;
  const Rule* const on_request = collect(on_ephemeral_request_, request, request, true, tests);
  const Rule* const on_reply = collect(on_ephemeral_reply_, reply, reply, false, tests);
  variation.cause = on_request != nullptr ? on_request : on_reply;
  if (variation.cause != nullptr) multiply(probe, outcome, tests, variation);
  return variation;
}

std::vector<const Rule*> Variants::on_other_traffic(const Probe& probe) const {
  using namespace match::protocols;
  if (on_other_protocols_.empty()) return {};
  const Leg echo = forwarding_.request_of(
      {probe.from, probe.to, {}, probe.via ? std::optional(Via{probe.via->ip}) : std::nullopt});
  Leg other = echo;
  other.packet.protocols = (probe.from.ip.v6 ? kIp6 : kIp4) & ~(kTcp | kUdp);
  for (const char* const field : {"icmp4.type", "icmp4.code", "icmp6.type", "icmp6.code"})
    other.packet.values.erase(field);
  for (Number number = 0; number <= 255; ++number)
    if (number != 6 && number != 17) other.packet.values["ip.proto"].push_back(number);
  std::vector<const Rule*> found = on_other_protocols_;
  std::erase_if(found, [&](const Rule* rule) { return !rules_.may_apply_only(*rule, other, echo); });
  return found;
}

}  // namespace kiln::checks
