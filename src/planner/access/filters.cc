#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip.h"
#include "catalog/catalog.h"
#include "config/sugar/wiring.h"
#include "match/expression.h"
#include "match/parse.h"
#include "match/relation.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/row.h"
#include "model/state.h"
#include "network/recipes/security_acls.h"
#include "network/row.h"
#include "planner/access/parts.h"
#include "planner/access/rule_text.h"
#include "resources/nb/rows.h"

// ACLs, router policies and the address sets in their matches.

namespace kiln::planner {
namespace {

/// `default_acl_drop` applies only to the switches that have an ACL.
bool may_be_last_acl(const AccessReview& review, const ChangedRow& row) {
  const RowKind& kind = *row.before->kind;
  if (!catalog::is_acl(kind) || !review.drops_by_default()) return false;
  const Desired& desired = review.context.desired;
  const RowSpec* holder = desired.find(kind.parent(), std::string(row.change->id.parent()));
  return holder == nullptr || desired.rows_in(*holder, kind).empty();
}

/// True if the change certainly admits nothing new. `pass`, `reroute` and `jump` can do either.
bool only_closes(const AccessReview& review, const ChangedRow& row) {
  if (!row.before) return drops(*row.after);
  if (!row.after) return can_only_allow(review, *row.before) && !may_be_last_acl(review, row);
  for (const std::string_view path : access_attributes(row))
    if (path != "match" && path != "action") return false;
  const std::string& old_match = row.before->text("match");
  const std::string& new_match = row.after->text("match");
  if (drops(*row.after))
    return can_only_allow(review, *row.before) || old_match == new_match ||
           match_covers(new_match, old_match);
  return can_only_allow(review, *row.after) && !row.change->touches("action") &&
         match_covers(old_match, new_match);
}

/// A match, taken apart into the lists of constants that it compares with `==` and the remaining text.
struct MatchConstants {
  std::string rest;
  std::vector<std::string> fields;
  std::vector<std::set<std::string>> lists;
};

MatchConstants constants_of_match(const std::string& text) {
  const match::Parsed parsed = match::parse(text);
  MatchConstants parts;
  std::size_t done = 0;
  for (const match::Leaf& leaf :
       parsed.expression ? match::leaves(*parsed.expression) : std::vector<match::Leaf>()) {
    if (leaf.op != match::Operator::equal || leaf.negated || leaf.constants.empty() ||
        leaf.constants.front().range.begin < done)
      continue;
    parts.rest += text.substr(done, leaf.constants.front().range.begin - done);
    done = leaf.constants.back().range.end;
    parts.fields.push_back(leaf.written());
    std::set<std::string>& list = parts.lists.emplace_back();
    for (const match::Constant& constant : leaf.constants) list.emplace(constant.range.in(text));
  }
  parts.rest += text.substr(done);
  std::erase_if(parts.rest, [](char c) { return c == '{' || c == '}'; });
  return parts;
}

/// Whether any router policy does more than allow or drop.
class Redirects {
 public:
  explicit Redirects(const resources::Context& context) {
    const RowKind& kind = catalog::router_policy();
    const auto note = [&](const network::Row& policy) { any_ = any_ || !(allows(policy) || drops(policy)); };
    for (const auto& [key, spec] : context.desired.rows_of(kind)) note(spec);
    if (const RowsSeen* seen = resources::rows_seen(context.facts, kind))
      for (const auto& [uuid, row] : seen->rows()) note({kind, row});
  }
  explicit operator bool() const { return any_; }

 private:
  bool any_ = false;
};

/// Whether more entries in an address set can admit more traffic, and whether fewer can.
struct SetUse {
  bool allows = false;
  bool denies = false;
};
using SetUses = std::map<std::string, SetUse>;

void add_set_uses(const AccessReview& review, const network::Row& filter, SetUses& uses) {
  const std::string& text = filter.text("match");
  const match::Parsed parsed = text.contains('$') ? match::parse(text) : match::Parsed();
  if (!parsed.expression) return;
  for (const match::Leaf& leaf : match::leaves(*parsed.expression))
    for (const match::Constant& constant : leaf.constants) {
      if (constant.kind != match::Constant::Kind::address_set) continue;
      const bool is_inverted = leaf.negated != (leaf.op == match::Operator::not_equal);
      SetUse& use = uses[constant.name];
      const bool allows = can_only_allow(review, filter);
      use.allows = use.allows || !(is_inverted ? allows : drops(filter));
      use.denies = use.denies || !(is_inverted ? drops(filter) : allows);
    }
}

/// By the rows of the configuration and those of the database, including unmanaged ones.
SetUses uses_of_sets(const AccessReview& review) {
  const resources::Context& context = review.context;
  SetUses uses;
  for (const RowKind* kind : {&catalog::acl(), &catalog::switch_acl(), &catalog::router_policy()}) {
    for (const auto& [key, spec] : context.desired.rows_of(*kind)) add_set_uses(review, spec, uses);
    if (const RowsSeen* seen = resources::rows_seen(context.facts, *kind))
      for (const auto& [uuid, row] : seen->rows()) add_set_uses(review, {*kind, row}, uses);
  }
  for (const auto& [key, rule] : context.desired.rows_of(catalog::nat()))
    for (const char* const name : {"allowed-ext-ips", "exempted-ext-ips"})
      uses[rule.text(name)] = {.allows = true, .denies = true};
  return uses;
}

/// True if each of `entries` is a network within one of `others`.
bool are_within(const std::vector<std::string>& entries, const std::vector<std::string>& others) {
  std::set<Prefix> networks;
  for (const std::string& text : others)
    if (const std::optional<Prefix> network = Prefix::parse(text)) networks.insert(network->network());
  return std::ranges::all_of(entries, [&](const std::string& text) {
    for (std::optional<Prefix> wider = Prefix::parse(text); wider && wider->length >= 0; --wider->length)
      if (networks.contains(wider->network())) return true;
    return false;
  });
}

}  // namespace

bool can_only_allow(const AccessReview& review, const network::Row& filter) {
  // Traffic that is no longer stateless is tracked, which admits its replies.
  if (!allows(filter) || filter.text("action") == "allow-stateless") return false;
  if (filter.kind != &catalog::router_policy()) return true;
  // A policy that allows also keeps its traffic from those below it, which may send it elsewhere.
  return !*review.context.cached<Redirects>([&] { return Redirects(review.context); });
}

bool match_covers(const std::string& wide, const std::string& narrow) {
  if (wide == narrow) return true;
  const match::Parsed outer = match::parse(wide);
  const match::Parsed inner = match::parse(narrow);
  return outer.expression && inner.expression && match::implies(*inner.expression, *outer.expression);
}

void add_filter_change(AccessReview& review, const ChangedRow& row, const std::string& subject,
                       const std::string& key) {
  const bool is_update = row.before && row.after;
  if (is_update && access_attributes(row).empty()) return;
  WrittenValues before = row.before ? written_values(*row.before) : WrittenValues();
  WrittenValues after = row.after ? written_values(*row.after) : WrittenValues();
  for (const auto& [name, value] : WrittenValues(before))
    if (name != "action" && name != "match" && after.contains(name) && after.at(name) == value) {
      before.erase(name);
      after.erase(name);
    }
  AccessChange& change = review.add(subject, key, row.change->span);
  if (only_closes(review, row)) change.effect = AccessChange::Effect::closes;
  if (row.before) change.before = {inline_table(before)};
  if (row.after) change.after = {inline_table(after)};
  const bool is_complete = before != after && access_attributes(row).size() == row.change->attributes.size();
  if (!is_update || is_complete) change.resources = {row.change->id};
}

void add_generated_filter_change(AccessReview& review, const ChangedRow& row, const std::string& subject,
                                 const std::string& key) {
  const bool is_only_match =
      row.before && row.after && access_attributes(row) == std::vector<std::string_view>{"match"};
  const MatchConstants before =
      is_only_match ? constants_of_match(row.before->text("match")) : MatchConstants();
  const MatchConstants after =
      is_only_match ? constants_of_match(row.after->text("match")) : MatchConstants();
  if (before.rest != after.rest || before.fields != after.fields || before.lists == after.lists) {
    add_filter_change(review, row, subject, key);
    return;
  }
  const bool denies = drops(*row.after);
  for (std::size_t at = 0; at < before.lists.size(); ++at) {
    if (before.lists[at] == after.lists[at]) continue;
    const AttributeChange list{.path = {}, .from = before.lists[at], .to = after.lists[at], .span = {}};
    AccessChange& change =
        review.add(subject, key + (denies ? " drops " : " allows ") + before.fields[at], row.change->span);
    change.before = lost_elements(list);
    change.after = gained_elements(list);
    if (denies ? are_within(change.before, change.after) : are_within(change.after, change.before))
      change.effect = AccessChange::Effect::closes;
    if (row.change->attributes.size() == 1) change.resources = {row.change->id};
  }
}

void add_dangling_filters(AccessReview& review) {
  if (!review.renamed.loses_any()) return;
  const auto add_if_dangling = [&](const network::Row& filter, const std::string& prefix) {
    const std::string& text = filter.text("match");
    const bool is_kept =
        filter.columns != nullptr || review.verb_of(*filter.kind, filter.label()) == Verb::none;
    const bool opens = (is_kept && review.renamed.has_taken_name(text)) ||
                       (!can_only_allow(review, filter) && review.renamed.has_lost_name(text));
    if (!opens) return;
    review
        .add(prefix + filter.kind->one + ' ' + filter.label(), "names a row that is renamed or deleted",
             filter.place("match"))
        .before = {inline_table(written_values(filter))};
  };
  const Desired& desired = review.context.desired;
  for (const RowKind* kind : catalog::kinds_with_match()) {
    if (!catalog::is_acl(*kind) && kind != &catalog::router_policy()) continue;
    for (const auto& [key, spec] : desired.rows_of(*kind)) add_if_dangling(spec, "");
    // Both kinds of ACL are in one table.
    const RowsSeen* seen =
        kind == &catalog::switch_acl() ? nullptr : resources::rows_seen(review.context.facts, *kind);
    if (seen == nullptr) continue;
    for (const auto& [uuid, columns] : seen->rows())
      if (const network::Row row(*kind, columns, uuid, nullptr, &desired);
          row.manager() != network::Manager::configuration)
        add_if_dangling(row, "unmanaged ");
  }
}

void add_address_set_access(AccessReview& review) {
  const RowKind& kind = catalog::address_set();
  std::optional<SetUses> uses;
  for (const Change& set : review.changes_of(kind.name)) {
    const auto entries = std::ranges::find(set.attributes, "addresses", &AttributeChange::path);
    if (set.verb == Verb::remove || entries == set.attributes.end() ||
        network::is_against_dns_bypass(set.id.name))
      continue;
    if (!uses) uses = uses_of_sets(review);
    const auto known = uses->find(set.id.name);
    const bool is_new = set.verb == Verb::create;
    const SetUse use = known == uses->end() ? SetUse{.allows = !is_new, .denies = false} : known->second;
    // The rule that names `outside` is listed itself.
    if (is_new && !set.shorthand.empty() && set.id.name.starts_with(config::kOutsideSet)) continue;
    if (is_new && (!use.allows || gained_elements(*entries).empty())) continue;
    AccessChange& change = review.add(access_subject(kind, set.id), "addresses", entries->span);
    change.before = lost_elements(*entries);
    change.after = gained_elements(*entries);
    if ((!use.allows || are_within(change.after, change.before)) &&
        (!use.denies || are_within(change.before, change.after)))
      change.effect = AccessChange::Effect::closes;
    if (!is_new && set.attributes.size() == 1) change.resources = {set.id};
  }
}

}  // namespace kiln::planner
