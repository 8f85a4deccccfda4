#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "base/toml_string.h"
#include "catalog/catalog.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/security_group.h"
#include "model/state.h"
#include "network/recipes/security_acls.h"
#include "network/row.h"
#include "planner/access/parts.h"
#include "planner/access/rule_text.h"
#include "resources/nb/rows.h"

// The ACLs of a security group, in the words of its keys. The names of the ACLs are those that
// config/sugar/security_groups.cc gives them, and are stored in the database.

namespace kiln::planner {
namespace {

constexpr const char* kUnfiltered = "not set (allows all)";

struct RuleOfAcl {
  const ChangedRow* acl;
  SecurityRule rule;
  bool is_paired = false;
};

/// True if the database has an ACL that drops, and that an enforced rule overrides but an audited one does
/// not.
struct HasLowDrop {
  bool value = false;

  explicit HasLowDrop(const Facts& facts) {
    if (const RowsSeen* seen = resources::rows_seen(facts, catalog::acl()))
      for (const auto& [uuid, columns] : seen->rows()) {
        const network::Row acl(catalog::acl(), columns);
        const bool is_generated = acl.label().ends_with("gress.drop") || acl.label().contains("/inbound.");
        value = value || (!allows(acl) && !is_generated && may_be_overridden(acl, network::kRulePriority) &&
                          rank_of(acl).tier == 0);
      }
  }
};

/// The changes of one direction of a group.
class SideReview {
 public:
  SideReview(AccessReview& review, const SecurityGroupSpec& group, std::string side, const RuleReader& reader)
      : review_(review), group_(group), side_(std::move(side)), reader_(reader) {
    for (const SecurityRule& rule : group.ingress) written_[rule.places.self] = &rule;
    for (const SecurityRule& rule : group.egress) written_[rule.places.self] = &rule;
  }

  /// Returns false for an ACL that this direction did not generate.
  bool take(const ChangedRow& acl) {
    const std::string_view name = acl.change->id.own_name();
    if (!name.starts_with(side_ + '.') || (acl.after && acl.change->shorthand.empty())) return false;
    const std::string_view role = role_of(acl);
    if (acl.before && acl.after)
      updates_.push_back(&acl);
    else if (role == "drop" || role == "would-drop")
      (acl.after ? new_default_ : old_default_) = &acl;
    else if (!allows(acl.any()))
      return false;
    else if (role == network::kRouterRepliesRole)  // it admits no connection
      implied_.push_back(&acl);
    else if (role == "dns" || role == "dhcp" || role == "vrrp" || role == "health-check")
      exceptions_.push_back(&acl);
    else
      return take_rule(acl);
    return true;
  }

  void describe() {
    const bool changes_mode = old_default_ != nullptr && new_default_ != nullptr;
    for (const ChangedRow* acl : updates_)
      if (changes_mode && access_attributes(*acl) == std::vector<std::string_view>{"priority"})
        implied_.push_back(acl);
      else if (!add_dns_change(*acl))
        add_generated_filter_change(review_, *acl, subject(), key_of_update(*acl));
    const bool was_unfiltered =
        std::ranges::any_of(old_, [&](const RuleOfAcl& one) { return role_of(*one.acl) == "all"; });
    if (side_ == "egress" && !changes_mode &&
        (old_default_ != nullptr || (new_default_ != nullptr && was_unfiltered))) {
      add_whole_egress();
      return;
    }
    add_rules();
    add_exceptions();
    add_default();
  }

 private:
  std::string subject() const { return "security group " + group_.name; }
  std::string_view role_of(const ChangedRow& acl) const {
    return acl.change->id.own_name().substr(side_.size() + 1);
  }
  bool is_unfiltered() const { return side_ == "egress" && !group_.filters_egress(); }

  const SecurityRule* written_rule(const ChangedRow& acl) const {
    const auto found = written_.find(acl.after->spec()->places.self);
    return found == written_.end() ? nullptr : found->second;
  }

  bool take_rule(const ChangedRow& acl) {
    std::optional<SecurityRule> rule;
    if (!acl.after)
      rule = reader_.read(group_, acl.change->id.own_name(), *acl.before);
    else if (is_unfiltered())
      rule.emplace();
    else if (const SecurityRule* written = written_rule(acl))
      rule = *written;
    if (!rule) return false;
    (acl.after ? new_ : old_).push_back({.acl = &acl, .rule = *std::move(rule)});
    return true;
  }

  std::string key_of_update(const ChangedRow& acl) const {
    const SecurityRule* rule = written_rule(acl);
    return side_ + ' ' + (rule == nullptr ? '(' + std::string(role_of(acl)) + ')' : rule_text(side_, *rule));
  }

  AccessChange& add(const std::string& key, const Span& span, bool closes) {
    AccessChange& change = review_.add(subject(), key, span);
    if (closes) change.effect = AccessChange::Effect::closes;
    return change;
  }

  /// Returns false unless the update is a change between the values "any" and "dns-servers" of `allow-dns`.
  bool add_dns_change(const ChangedRow& acl) {
    const auto is_any = [&](const network::Row& row) {
      return row.text("match") == "inport == @" + std::string(acl.change->id.parent()) + " && udp.dst == 53";
    };
    if (role_of(acl) != "dns" || acl.change->attributes.size() > 1 ||
        is_any(*acl.before) == is_any(*acl.after))
      return false;
    // "dns-servers" is no subset of "any": it also allows TCP.
    AccessChange& change = add("allow-dns", group_.places.at("allow-dns"), false);
    change.before = {toml_string(is_any(*acl.before) ? "any" : "dns-servers")};
    change.after = {toml_string(group_.allow_dns)};
    change.resources = {acl.change->id};
    return true;
  }

  /// The key `egress` is added or removed.
  void add_whole_egress() {
    const bool is_added = new_default_ != nullptr;
    AccessChange& change = add(side_, group_.places.at(side_), is_added);
    std::vector<std::string> rules;
    for (const RuleOfAcl& one : is_added ? new_ : old_) rules.push_back(rule_text(side_, one.rule));
    (is_added ? change.after : change.before) = {'[' + join(rules, ", ") + ']'};
    (is_added ? change.before : change.after) = {kUnfiltered};
    change.resources = {(is_added ? new_default_ : old_default_)->change->id};
    for (const std::vector<RuleOfAcl>* list : {&old_, &new_})
      for (const RuleOfAcl& one : *list) change.resources.push_back(one.acl->change->id);
    for (const ChangedRow* acl : exceptions_) change.resources.push_back(acl->change->id);
  }

  /// An edited rule is a deleted and a created ACL. They are paired by what the edit kept.
  void add_rules() {
    if (!review_.renamed.empty()) drop_renamed_rules();
    pair_by([](const SecurityRule& rule) {
      std::vector<std::string> peers = rule.peers;
      std::ranges::sort(peers);
      return join(peers, ",");
    });
    pair_by([](const SecurityRule& rule) { return join(network::RuleServices(rule).words, "+"); });
    if (std::ranges::count(old_, false, &RuleOfAcl::is_paired) ==
        std::ranges::count(new_, false, &RuleOfAcl::is_paired))
      pair_by([](const SecurityRule& /*rule*/) { return std::string(); });
    for (RuleOfAcl& one : new_)
      if (!one.is_paired) add_rule(nullptr, &one);
    for (RuleOfAcl& one : old_)
      if (!one.is_paired) add_rule(&one, nullptr);
  }

  /// The name of a rule's ACL has its peers, so renaming a peer may recreate the ACL.
  void drop_renamed_rules() {
    std::erase_if(new_, [&](const RuleOfAcl& one) {
      const network::Row& after = *one.acl->after;
      const auto same = std::ranges::find_if(old_, [&](const RuleOfAcl& other) {
        const network::Row& before = *other.acl->before;
        return before.number("priority") == after.number("priority") &&
               network::RuleServices(other.rule).words == network::RuleServices(one.rule).words &&
               match_covers(before.text("match"), after.text("match")) &&
               match_covers(after.text("match"), before.text("match"));
      });
      if (same == old_.end()) return false;
      old_.erase(same);
      return true;
    });
  }

  template <typename KeyOf>
  void pair_by(KeyOf key_of) {
    std::multimap<std::string, RuleOfAcl*> candidates;
    for (RuleOfAcl& one : old_)
      if (!one.is_paired) candidates.emplace(key_of(one.rule), &one);
    for (RuleOfAcl& one : new_) {
      const std::string key = key_of(one.rule);
      const auto found = candidates.lower_bound(key);
      if (one.is_paired || found == candidates.end() || found->first != key) continue;
      add_rule(found->second, &one);
      candidates.erase(found);
    }
  }

  /// True if a deleted rule admitted all the traffic of a new one, at no lower priority.
  bool is_narrower(const RuleOfAcl& rule, const RuleOfAcl* partner) const {
    constexpr std::size_t kMostCompared = 16;
    const auto covers_it = [&](const RuleOfAcl& other) {
      const network::Row& before = *other.acl->before;
      return before.number("priority") >= rule.acl->after->number("priority") &&
             match_covers(before.text("match"), rule.acl->after->text("match"));
    };
    return old_.size() <= kMostCompared ? std::ranges::any_of(old_, covers_it)
                                        : partner != nullptr && covers_it(*partner);
  }

  void add_rule(RuleOfAcl* before, RuleOfAcl* after) {
    AccessChange& change = after == nullptr
                               ? add(side_, group_.places.at(side_), true)
                               : add(side_, after->acl->change->span, is_narrower(*after, before));
    if (before != nullptr) change.before = {rule_text(side_, before->rule)};
    if (after != nullptr) change.after = {is_unfiltered() ? kUnfiltered : rule_text(side_, after->rule)};
    for (RuleOfAcl* one : {before, after})
      if (one != nullptr) {
        one->is_paired = true;
        change.resources.push_back(one->acl->change->id);
      }
  }

  /// The traffic that a group allows without a rule.
  void add_exceptions() {
    for (const bool is_new : {true, false}) {
      std::vector<std::string> names;
      std::vector<ResourceId> resources;
      for (const ChangedRow* acl : exceptions_) {
        if (acl->after.has_value() != is_new) continue;
        const bool is_dns = role_of(*acl) == "dns";
        names.push_back(is_dns && is_new ? "allow-dns = " + toml_string(group_.allow_dns)
                                         : std::string(role_of(*acl)));
        resources.push_back(acl->change->id);
      }
      if (names.empty()) continue;
      AccessChange& change = add(side_ + " also allows", group_.places.at(side_), !is_new);
      (is_new ? change.after : change.before) = std::move(names);
      change.resources = std::move(resources);
    }
  }

  /// The rules of an audited group are below the default drop of a port's other groups. Enforced ones are
  /// above.
  bool shares_members() const {
    const Desired& desired = review_.context.desired;
    const RowSpec* own = desired.find(catalog::port_group(), std::string(new_default_->change->id.parent()));
    return own == nullptr || std::ranges::any_of(own->texts("ports"), [&](const std::string& key) {
             return desired.find(catalog::logical_switch_port(), key)->texts("security-groups").size() > 1;
           });
  }

  /// The default rule tells the mode. Both directions have one, so the mode is described with the ingress.
  void add_default() {
    const bool audits = group_.mode == "audit";
    if (new_default_ == nullptr) {
      if (old_default_ != nullptr) add_filter_change(review_, *old_default_, subject(), side_ + " (drop)");
      return;
    }
    const bool is_new_group =
        review_.verb_of(catalog::port_group(), new_default_->change->id.parent()) == Verb::create;
    if (old_default_ == nullptr && !is_new_group) {
      add_filter_change(review_, *new_default_, subject(),
                        side_ + " (" + std::string(role_of(*new_default_)) + ')');
      return;
    }
    implied_.push_back(new_default_);
    if (old_default_ != nullptr) implied_.push_back(old_default_);
    if (side_ == "ingress" && (audits || old_default_ != nullptr)) {
      const auto low_drop = [&] { return HasLowDrop(review_.context.facts); };
      const bool closes =
          !audits && !review_.context.cached<HasLowDrop>(low_drop)->value && !shares_members();
      AccessChange& change = add("mode", group_.places.at("mode"), closes);
      if (old_default_ != nullptr) change.before = {toml_string(audits ? "enforce" : "audit")};
      change.after = {toml_string(group_.mode)};
    }
    // A new group without any rule has no change that describes its default.
    if (review_.found.empty() || review_.found.back().subject != subject()) return;
    for (const ChangedRow* acl : implied_) review_.found.back().resources.push_back(acl->change->id);
  }

  AccessReview& review_;
  const SecurityGroupSpec& group_;
  std::string side_;
  const RuleReader& reader_;
  std::map<Span, const SecurityRule*> written_;
  std::vector<RuleOfAcl> old_;
  std::vector<RuleOfAcl> new_;
  std::vector<const ChangedRow*> updates_;
  std::vector<const ChangedRow*> exceptions_;
  std::vector<const ChangedRow*> implied_;  ///< follow from the mode, or from the creation of the group
  const ChangedRow* old_default_ = nullptr;
  const ChangedRow* new_default_ = nullptr;
};

}  // namespace

void add_security_rule_access(AccessReview& review, const SecurityGroupSpec& group,
                              const std::vector<ChangedRow>& acls, const RuleReader& reader) {
  SideReview ingress(review, group, "ingress", reader);
  SideReview egress(review, group, "egress", reader);
  for (const ChangedRow& acl : acls)
    if (!ingress.take(acl) && !egress.take(acl))
      add_filter_change(review, acl, "security group " + group.name, access_key(catalog::acl(), *acl.change));
  ingress.describe();
  egress.describe();
}

}  // namespace kiln::planner
