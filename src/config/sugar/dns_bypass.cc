#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "match/fields.h"
#include "match/parse.h"
#include "network/filters.h"
#include "network/ports.h"
#include "network/recipes/match_text.h"
#include "network/recipes/security_acls.h"
#include "network/rules/acl_scope.h"

// On a switch with DNS records, OVN takes UDP from port 53 to port 53 for an answer of its own, and lets it
// skip the `to-lport` ACLs. So the ingress rules of the security groups are repeated for it in `from-lport`.
// The port that a packet is for is not known there yet, but its MAC address is.

namespace kiln::config {
namespace {

constexpr int kBypassPort = 53;
/// An exception is below all other ACLs, so that it admits nothing that they drop.
constexpr int kLimitPriority = 1, kExceptionPriority = 2, kClosingPriority = 32767;

std::optional<bool> holds_for_bypass(const match::Comparison& test) {
  using match::Operator;
  const match::Field* const field = match::find_field(test.field);
  if (field != nullptr && (field->protocols & match::protocols::kUdp) == 0) return false;
  if (test.op == Operator::none && (test.field == "ip" || test.field == "udp")) return true;
  const auto is_number = [](const match::Constant& one) { return one.numeric() && !one.mask; };
  if ((!test.field.starts_with("udp.") && test.field != "ip.proto") || test.bits || test.constants.empty() ||
      !std::ranges::all_of(test.constants, is_number))
    return std::nullopt;
  const std::uint64_t value = test.field == "ip.proto" ? 17 : kBypassPort;
  const std::uint64_t first = test.constants.front().number();
  if (test.op == Operator::equal || test.op == Operator::not_equal)
    return (std::ranges::count(test.constants, value, &match::Constant::number) > 0) ==
           (test.op == Operator::equal);
  if (value == first) return test.op == Operator::less_equal || test.op == Operator::greater_equal;
  return (value < first) == (test.op == Operator::less || test.op == Operator::less_equal);
}

/// Whether a match holds for those datagrams. Nothing if that depends on more than their ports.
std::optional<bool> holds_for_bypass(const match::Expression& expression) {
  using Kind = match::Expression::Kind;
  if (expression.kind == Kind::comparison) return holds_for_bypass(expression.comparison);
  if (expression.kind != Kind::all && expression.kind != Kind::any) return std::nullopt;
  const bool decisive = expression.kind == Kind::any;
  std::optional<bool> whole = !decisive;
  for (const match::Expression& operand : expression.operands) {
    const std::optional<bool> part = holds_for_bypass(operand);
    if (part == decisive) return decisive;
    if (!part) whole.reset();
  }
  return whole;
}

std::optional<bool> holds_for_bypass(const std::string& text) {
  const match::Parsed parsed = match::parse(text);
  return parsed.expression ? holds_for_bypass(*parsed.expression) : std::nullopt;
}

/// What an ACL means for those datagrams.
struct BypassEffect {
  bool is_default_drop = false;
  bool may_admit = false;
  std::string condition =
      {};  ///< on which a rule of a group admits them; "" if it always does, or is no such rule
  std::optional<std::set<const network::Row*>> ports = {};  ///< nothing for all
};

BypassEffect effect_of(const network::Row& acl, const network::Model& model) {
  const network::Rank rank = network::rank_of(acl);
  if (rank.stage != network::Stage::to_port || rank.tier != 0 || rank.priority < network::kDropPriority)
    return {};
  const std::string& match = acl.text("match");
  const std::string prefix = fmt::format("outport == @{} && ", acl.parent->name());
  const bool is_of_group = acl.spec()->generated && match.starts_with(prefix);
  const std::string rest = is_of_group ? match.substr(prefix.size()) : match;
  const std::optional<bool> holds = holds_for_bypass(rest);
  if (holds == false || (network::drops(acl) && !is_of_group)) return {};
  BypassEffect effect{network::drops(acl), !network::drops(acl), is_of_group && !holds ? rest : ""};
  if (const auto named = network::scope_of(model, acl).named)
    effect.ports = network::ports_among(model, *named);
  return effect;
}

class BypassRules {
 public:
  BypassRules(Expansion& to, const network::Row& on) : to_(to), on_(on) {}

  void add(const std::vector<const network::Row*>& acls,
           std::map<const network::Row*, BypassEffect>& effects) {
    std::vector<const BypassEffect*> all;
    for (const network::Row* acl : acls) {
      const auto [effect, is_new] = effects.try_emplace(acl);
      if (is_new) effect->second = effect_of(*acl, to_.model());
      all.push_back(&effect->second);
      const network::Rank exception{network::Stage::from_port, 0, kExceptionPriority};
      const network::Rank rank = network::rank_of(*acl);
      const bool is_at_limit = rank.priority == kLimitPriority;
      may_except_ = may_except_ && (rank.stage != exception.stage || rank.precedes(exception) ||
                                    (network::allows(*acl) && !is_at_limit));
      if (rank.stage == network::Stage::from_port_after_lb) taken_.insert(rank.priority);
    }
    for (const network::Row& port : to_.model().children(on_, catalog::logical_switch_port()))
      add_port(port, all);
    if ((closed_.empty() && limited_.empty()) || !to_.has_defaults(4)) return;
    to_.at(on_.place(on_.spec()->places.has("subnet") ? "subnet" : "dns-records"),
           "security groups on switch " + on_.label());
    if (!closed_.empty()) {
      const std::string set = set_name_for(network::kDnsBypassSet, on_.label(), to_.desired());
      to_.add(catalog::address_set(), set, {{"addresses", std::vector(closed_.begin(), closed_.end())}});
      int priority = kClosingPriority;
      while (taken_.contains(priority)) --priority;
      // A broadcast can be dropped only for all ports, or for none.
      const std::string targets = "eth.dst == $" + set;
      add_acl("drop", priority, has_other_port_ ? targets : network::any_of_terms({targets, "eth.mcast"}),
              "drop", {{"apply-after-lb", "true"}});
    }
    if (limited_.empty()) return;
    std::vector<std::string> terms;
    for (const auto& [condition, macs] : admitted_) terms.push_back(for_macs(macs) + " && " + condition);
    add_acl("limit", kLimitPriority, for_macs(limited_), "drop");
    add_acl("rules", kExceptionPriority, network::any_of_terms(terms), "allow");
  }

 private:
  static std::string for_macs(const std::set<std::string>& macs) {
    return "eth.dst == " + network::match_set({macs.begin(), macs.end()});
  }

  /// A port stays as it is if an ACL that the user wrote may admit the datagrams.
  void add_port(const network::Row& port, const std::vector<const BypassEffect*>& effects) {
    bool is_filtered = false;
    std::set<std::string> conditions;
    for (const BypassEffect* effect : effects) {
      if (effect->ports && !effect->ports->contains(&port)) continue;
      is_filtered = is_filtered || effect->is_default_drop;
      if (effect->may_admit) conditions.insert(effect->condition);
    }
    has_other_port_ =
        has_other_port_ || (port.text("type") != "router" && (!is_filtered || !conditions.empty()));
    if (!is_filtered || conditions.contains("") || (!conditions.empty() && !may_except_)) return;
    for (const network::PortAddress& address : network::addresses_of(port)) {
      if (!address.mac) continue;
      (conditions.empty() ? closed_ : limited_).insert(mac_text(*address.mac));
      for (const std::string& condition : conditions) admitted_[condition].insert(mac_text(*address.mac));
    }
  }

  void add_acl(const char* role, int priority, const std::string& match, const char* action,
               const TextMap& options = {}) {
    std::string key = fmt::format("{}{}{}", on_.label(), network::kDnsBypassAcl, role);
    while (to_.desired().find(catalog::switch_acl(), key) != nullptr) key += '_';
    to_.add(catalog::switch_acl(), key,
            {{"direction", "from-lport"},
             {"priority", std::optional(priority)},
             {"match", fmt::format("udp.src == {0} && udp.dst == {0} && {1}", kBypassPort, match)},
             {"action", action},
             {"options", options}});
  }

  Expansion& to_;
  const network::Row& on_;
  bool may_except_ = !network::drops_by_default(to_.model());
  bool has_other_port_ = false;    ///< besides those in `closed_`
  std::set<std::int64_t> taken_;   ///< the priorities of the ACLs after load balancing
  std::set<std::string> closed_;   ///< the MAC addresses of the ports that admit none
  std::set<std::string> limited_;  ///< of those that admit some senders
  std::map<std::string, std::set<std::string>> admitted_;
};

}  // namespace

void close_dns_bypass(Expansion& to) {
  if (to.desired().security_groups.empty()) return;
  to.next_step();
  std::map<const network::Row*, BypassEffect> effects;
  const auto acls = network::acls_by_switch(to.model());
  for (const network::Row& on : to.model().all(catalog::logical_switch()))
    if (acls.contains(&on) && on.is_set("dns-records")) BypassRules(to, on).add(acls.at(&on), effects);
}

}  // namespace kiln::config
