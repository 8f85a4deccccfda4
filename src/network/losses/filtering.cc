#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "match/parse.h"
#include "network/filters.h"
#include "network/losses/comparison.h"
#include "network/ports.h"
#include "network/recipes/security_acls.h"

// What a rule admits is no loss. That nothing filters a port any more is one.

namespace kiln::network {
namespace {

/// How much of a port's traffic in one direction a match selects.
enum class Share : std::uint8_t { none, some, all };

std::set<Uuid> unparsable_rows(const Version& version) {
  std::set<Uuid> rows;
  for (const RowFinding& finding : version.report().findings)
    if (finding.is_unparsable) rows.insert(finding.row->uuid);
  return rows;
}

/// The address set or port group that a constant of a match names, or null.
const Row* set_named_by(const Model& model, const match::Constant& constant) {
  if (constant.kind == match::Constant::Kind::port_group)
    return model.named(catalog::port_group(), constant.name);
  if (constant.kind != match::Constant::Kind::address_set) return nullptr;
  if (const Row* set = model.named(catalog::address_set(), constant.name)) return set;
  const std::optional<match::GroupSet> of_group = match::group_set_named(constant.name);
  return of_group ? model.named(catalog::port_group(), of_group->group) : nullptr;
}

/// The drops of one version.
class PortFilters {
 public:
  PortFilters(const Model& model, const std::set<Uuid>& unparsable)
      : model_(model), unparsable_(unparsable), acls_(acls_by_switch(model)) {}

  /// The most that one drop selects, with that drop. It is null for `default_acl_drop`.
  std::pair<Share, const Row*> dropped(const Row& port, bool is_inbound) {
    const std::vector<const Row*>& acls = acls_[port.parent];
    if (!acls.empty() && drops_by_default(model_)) return {Share::all, nullptr};
    std::pair<Share, const Row*> most{Share::none, nullptr};
    for (const Row* acl : acls) {
      // The drop for port 53 only repeats the ingress rules of the receivers.
      if (!drops(*acl) || (acl->text("direction") == "to-lport") != is_inbound ||
          unparsable_.contains(acl->uuid) || is_against_dns_bypass(acl->marked_key()))
        continue;
      const auto [known, is_new] = matches_.try_emplace(acl);
      if (is_new) known->second = match::parse(acl->text("match")).expression;
      if (const Share share = known->second ? share_of(*known->second, port, is_inbound) : Share::none;
          share > most.first)
        most = {share, acl};
    }
    return most;
  }

 private:
  bool selects(const match::Constant& constant, const Row& port) const {
    const auto has_address_in = [&](const std::optional<Prefix>& network) {
      return !network ||
             std::ranges::any_of(ips_of(port), [&](const Ip& ip) { return network->contains(ip); });
    };
    if (constant.kind == match::Constant::Kind::string) return constant.name == port.name();
    if (constant.kind == match::Constant::Kind::ipv4 || constant.kind == match::Constant::Kind::ipv6)
      return has_address_in(Prefix::parse(constant.address().text + '/' +
                                          std::to_string(constant.prefix_length().value_or(0))));
    const Row* set = set_named_by(model_, constant);
    if (set == nullptr || set->kind == &catalog::address_set())
      return set == nullptr || std::ranges::any_of(address_entries(*set), has_address_in, Prefix::parse);
    return std::ranges::binary_search(set->value("ports").atoms(), ovsdb::Atom(port.uuid));
  }

  Share share_of(const match::Expression& expression, const Row& port, bool is_inbound) const {
    using enum match::Expression::Kind;
    const auto opposite = [](Share share) { return static_cast<Share>(2 - static_cast<int>(share)); };
    std::set<Share> parts;
    for (const match::Expression& operand : expression.operands)
      parts.insert(share_of(operand, port, is_inbound));
    if (!parts.empty())
      return expression.kind == all   ? *parts.begin()
             : expression.kind == any ? *parts.rbegin()
                                      : opposite(*parts.begin());
    if (expression.kind == boolean) return expression.truth ? Share::all : Share::none;
    const match::Comparison& test = expression.comparison;
    if (test.field == "ip" || test.field == "ip4" || test.field == "ip6") return Share::all;
    const bool is_about_port =
        test.field == (is_inbound ? "outport" : "inport") ||
        (test.field.starts_with("ip") && test.field.ends_with(is_inbound ? ".dst" : ".src"));
    if (!is_about_port || test.bits || test.op > match::Operator::not_equal) return Share::some;
    const Share share =
        std::ranges::any_of(test.constants, [&](const auto& one) { return selects(one, port); })
            ? Share::all
            : Share::none;
    return test.op == match::Operator::equal ? share : opposite(share);
  }

  const Model& model_;
  const std::set<Uuid>& unparsable_;
  std::map<const Row*, std::vector<const Row*>> acls_;
  std::map<const Row*, std::optional<match::Expression>> matches_;
};

class FilterLosses {
 public:
  explicit FilterLosses(Comparison& comparison)
      : to_(comparison),
        ignored_before_(unparsable_rows(to_.before)),
        ignored_after_(unparsable_rows(to_.after)) {}

  void add() {
    const Model& model = to_.before.model;
    for (const RowKind* kind : {&catalog::acl(), &catalog::switch_acl(), &catalog::router_policy()})
      for (const Row& old : model.all(*kind))
        if ((to_.changed().contains(&old) || ignored_after_.contains(old.uuid)) &&
            !ignored_before_.contains(old.uuid))
          examine_filter(old);
    for (const Row* old : to_.changed()) {
      const Row* now = to_.later(*old);
      if (old->kind == &catalog::logical_switch_port()) ports_.insert(old);
      if (old->kind == &catalog::port_group() &&
          (now == nullptr ||
           !std::ranges::includes(now->value("ports").atoms(), old->value("ports").atoms())))
        for (const Row* port : model.references(*old, "ports")) ports_.insert(port);
    }
    if (drops_by_default(model) && !drops_by_default(to_.after.model))
      for (const Row& on : model.all(catalog::logical_switch())) switches_.insert(&on);
    for (const Row* on : switches_)
      for (const Row& port : model.children(*on, catalog::logical_switch_port())) ports_.insert(&port);
    std::erase_if(ports_, [&](const Row* port) { return !to_.guest_on(*port); });
    if (ports_.empty()) return;
    PortFilters before(model, ignored_before_);
    PortFilters after(to_.after.model, ignored_after_);
    for (const Row* port : ports_) compare(*port, before, after);
  }

 private:
  void compare(const Row& old, PortFilters& before, PortFilters& after) {
    const Row* now = to_.next_port(old, to_.guest_on(old).value_or(Guest{}));
    if (now == nullptr) return;
    for (const bool is_inbound : {true, false}) {
      const auto [share, acl] = before.dropped(old, is_inbound);
      const Share remaining = after.dropped(*now, is_inbound).first;
      if (remaining >= share) continue;
      const std::string traffic = is_inbound ? "inbound traffic" : "outbound traffic";
      to_.lose(to_.port_subject(old),
               remaining == Share::none ? "all filtering of " + traffic : "the default drop of " + traffic,
               (acl == nullptr ? kDefaultDropOption : acl->subject()) + " no longer drops anything for it");
    }
  }

  void examine_filter(const Row& old) {
    if (drops(old)) hold_if_broken(old);
    if (old.kind == &catalog::router_policy() || (!drops(old) && !drops_by_default(to_.before.model))) return;
    if (old.kind == &catalog::switch_acl())
      switches_.insert(old.parent);
    else
      for (const Row* on : to_.before.model.switches_of(*old.parent)) switches_.insert(on);
  }

  /// The new drop with a bad match that takes the place of a deleted one, or null.
  const Row* broken_successor(const Row& old) const {
    for (const RowFinding& finding : to_.after.report().findings) {
      const Row& now = *finding.row;
      if (finding.is_unparsable && to_.before.model.find(*now.kind, now.uuid) == nullptr &&
          (catalog::is_acl(*old.kind) ? catalog::is_acl(*now.kind) : now.kind == old.kind) && drops(now) &&
          (now.parent->uuid == old.parent->uuid || now.number("priority") == old.number("priority")))
        return &now;
    }
    return nullptr;
  }

  void hold_if_broken(const Row& old) {
    const Row* now = to_.later(old);
    if (now == nullptr) now = broken_successor(old);
    if (now == nullptr || !ignored_after_.contains(now->uuid)) return;
    Harm harm{.rows = {&old, now},
              .node = {},
              .why = old.subject() + " drops traffic now, and OVN would ignore it afterwards"};
    if (const std::string& problem = to_.problem_of(to_.after, *now); !problem.empty())
      harm.why += ": " + problem;
    // The drop that stays needs the sets that it names.
    if (const match::Parsed parsed = match::parse(old.text("match")); parsed.expression)
      for (const match::Leaf& leaf : match::leaves(*parsed.expression))
        for (const match::Constant& constant : leaf.constants)
          if (const Row* set = set_named_by(to_.before.model, constant)) {
            const Row* same = to_.later(*set);
            if (same == nullptr || same->name() != set->name() ||
                (now->columns == old.columns && set->kind == &catalog::address_set()))
              harm.rows.push_back(same == nullptr ? set : same);
          }
    to_.found.harms.push_back(std::move(harm));
  }

  Comparison& to_;
  std::set<Uuid> ignored_before_;
  std::set<Uuid> ignored_after_;
  std::set<const Row*> switches_;  ///< on which a drop may be gone
  std::set<const Row*> ports_;     ///< likewise
};

}  // namespace

void add_filter_losses(Comparison& comparison) {
  if (!comparison.changed().empty() || drops_by_default(comparison.before.model))
    FilterLosses(comparison).add();
}

}  // namespace kiln::network
