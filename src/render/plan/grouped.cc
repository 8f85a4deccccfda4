#include <algorithm>
#include <cctype>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "base/text.h"
#include "catalog/catalog.h"
#include "planner/access/address_owners.h"
#include "render/line.h"
#include "render/plan/access.h"
#include "render/plan/host_rows.h"
#include "render/plan/instance_groups.h"
#include "render/plan_text_parts.h"

namespace kiln::render {
namespace {

constexpr std::size_t kMostNamesInRow = 10;
constexpr std::size_t kMostDiffsOfAKind = 10;
constexpr std::string_view kEachNode = "<node>";  ///< stands for the name of each node in a group

/// Equal for changes of one kind that have the same attributes with the same old and new values. The name of
/// the change's own host counts as the same value on every host.
std::string diff_key(const Change& change) {
  std::string key = change.id.kind + '\0' + change.why;
  for (const AttributeChange& attribute : change.attributes) {
    key += '\0' + attribute.path;
    for (const auto* value : {&attribute.from, &attribute.to}) {
      key += '\0';
      if (value->has_value()) key += to_text(**value) == change.host ? "host" : '=' + to_text(**value);
    }
  }
  return key;
}

/// `same` have identical values.
Comparable comparable_update(const ChangeList& same) {
  const Change& change = *same.front();
  const bool has_one_instance = std::ranges::all_of(
      same, [&](const Change* each) { return each->span.file.instance() == change.span.file.instance(); });
  Comparable comparable{.name = change.id.name,
                        .span = has_one_instance ? change.span : Span(),
                        .fields = {{change.id.kind}, {change.why}, {}}};
  // The key of a generated row may have an address in it.
  for (const Change* each : same)
    comparable.fields.back().push_back(each->shorthand.empty() ? each->id.name : each->shorthand.text());
  for (const AttributeChange& attribute : change.attributes) {
    comparable.fields.push_back({attribute.path});
    for (const auto* value : {&attribute.from, &attribute.to}) {
      std::vector<std::string>& field = comparable.fields.emplace_back();
      if (const auto* set = *value ? std::get_if<std::set<std::string>>(&**value) : nullptr)
        field.assign(set->begin(), set->end());
      else if (*value)
        field.push_back(to_text(**value));
    }
  }
  return comparable;
}

/// Rows with identical values are one group, whatever their names. Those groups are compared by instance.
std::vector<EqualChanges> equal_rows(const Plan& plan, const ChangeList& rows) {
  const std::vector<ChangeList> identical = split_changes(rows, diff_key);
  std::vector<EqualChanges> groups;
  std::vector<Comparable> comparables;
  for (const ChangeList& same : identical)
    if (rows.size() <= planner::kMostComparedUpdates)
      comparables.push_back(comparable_update(same));
    else
      groups.push_back({.changes = same, .are_identical = true});
  for (const InstanceGroup& group : group_by_instance(comparables, plan.address_owners)) {
    groups.push_back({.changes = {}, .are_identical = group.size() == 1});
    for (const std::size_t at : group)
      groups.back().changes.insert(groups.back().changes.end(), identical[at].begin(), identical[at].end());
  }
  std::ranges::stable_sort(groups, {}, [](const EqualChanges& equal) { return equal.changes.size(); });
  return groups;
}

void add_change_rows(const ChangeList& changes, const std::string& note, const std::string& below,
                     std::vector<HostRow>& rows) {
  for (HostRow& one : resource_rows(changes, kMostNamesInRow))
    rows.push_back({std::move(one.hosts), one.text + note, changes.front()->verb, below});
}

/// "2 acl, 1 port-group"
std::string kind_counts(const ChangeList& changes) {
  std::map<std::string, std::size_t> counts;
  for (const Change* change : changes) ++counts[change->id.kind];
  std::vector<std::string> kinds;
  for (const auto& [kind, count] : counts) kinds.push_back(std::to_string(count) + ' ' + kind);
  return join(kinds, ", ");
}

/// One row for each shorthand, with the number of resources of each kind that it generates.
void add_creation_rows(const ChangeList& changes, std::vector<HostRow>& rows) {
  for (const auto& [shorthand, generated] : changes_by_shorthand(changes, false))
    if (shorthand.empty())
      add_change_rows(generated, "", "", rows);
    else
      rows.push_back({{generated.front()->host},
                      one_line(shorthand + " (" + kind_counts(generated) + ')'),
                      Verb::create});
}

/// One row for all new northbound rows. It names those that the user wrote, and counts the others.
void add_compact_creation_rows(const ChangeList& changes, std::vector<HostRow>& rows) {
  ChangeList written;
  ChangeList others;
  std::size_t generated = 0;
  for (const Change* change : changes)
    if (!change->shorthand.empty())
      ++generated;
    else
      (catalog::find_row_kind(change->id.kind) ? written : others).push_back(change);
  add_change_rows(others, "", "", rows);
  std::vector<std::string> parts;
  for (HostRow& row : resource_rows(written, kMostNamesInRow)) parts.push_back(std::move(row.text));
  if (generated > 0) parts.push_back(count_of(generated, "generated row", "generated rows"));
  if (!parts.empty()) rows.push_back({{kCluster}, join(parts, "; "), Verb::create});
}

/// ": dns_records + router.t21" if the change only adds an element or two to sets; otherwise "".
std::string additions_note(const Change& change) {
  using Set = std::set<std::string>;
  std::vector<std::string> parts;
  for (const AttributeChange& attribute : change.attributes) {
    const Set* from = attribute.from ? std::get_if<Set>(&*attribute.from) : nullptr;
    const Set* to = attribute.to ? std::get_if<Set>(&*attribute.to) : nullptr;
    if (!from || !to || to->size() > from->size() + 2 || !std::ranges::includes(*to, *from)) return "";
    std::vector<std::string> added;
    std::ranges::set_difference(*to, *from, std::back_inserter(added));
    parts.push_back(attribute.path + " + " + join(added, ", "));
  }
  return parts.empty() ? "" : one_line(": " + join(parts, "; "));
}

/// Of many different diffs of a kind, those of the first groups are shown, and those of the largest groups of
/// northbound rows.
void add_diff_rows(const Plan& plan, const ChangeList& changes, const Style& style, bool compact,
                   std::vector<HostRow>& rows) {
  const std::vector<EqualChanges> groups = equal_changes(plan, changes);
  std::map<std::string, std::size_t> diffs_of_kind;
  ChangeList others;
  for (std::size_t at = 0; at < groups.size(); ++at) {
    const ChangeList& same = groups[at].changes;
    const bool is_large =
        same.size() > 1 && same.front()->host == kCluster && at + kMostDiffsOfAKind >= groups.size();
    if (++diffs_of_kind[same.front()->id.kind] > kMostDiffsOfAKind && !is_large) {
      others.insert(others.end(), same.begin(), same.end());
      continue;
    }
    if (const std::string added = compact && same.size() == 1 ? additions_note(*same.front()) : "";
        !added.empty()) {
      add_change_rows(same, added, "", rows);
      continue;
    }
    const std::string diff = differences_text(shared_change(groups[at]), style, false);
    const std::string note = "as in " + same.front()->id.name + ", each with its own name and addresses:";
    add_change_rows(same, "",
                    (groups[at].are_identical ? "" : hanging("      ", one_line(note), style)) + diff, rows);
  }
  add_change_rows(others, " (-v shows the values)", "", rows);
}

/// Why the change is deferred, with "<node>" in place of the name of its host.
std::string reason_without_host(const Change& change) {
  const auto is_in_name = [](unsigned char letter) {
    return std::isalnum(letter) != 0 || letter == '-' || letter == '_';
  };
  std::string why = change.why;
  if (change.host.empty()) return why;
  for (std::size_t at = why.find(change.host); at != std::string::npos; at = why.find(change.host, at + 1)) {
    const std::size_t end = at + change.host.size();
    if ((at > 0 && is_in_name(static_cast<unsigned char>(why[at - 1]))) ||
        (end < why.size() && is_in_name(static_cast<unsigned char>(why[end]))))
      continue;
    why.replace(at, change.host.size(), kEachNode);
    at += kEachNode.size() - 1;
  }
  return why;
}

}  // namespace

ChangeList undescribed_changes(const Plan& plan) {
  const std::set<ResourceId> described = described_resources(plan);
  ChangeList changes;
  for (const Change& change : plan.changes)
    if (change.verb != Verb::defer && !described.contains(change.id)) changes.push_back(&change);
  return changes;
}

std::vector<EqualChanges> equal_changes(const Plan& plan, const ChangeList& changes) {
  ChangeList rows;
  ChangeList others;
  for (const Change* change : changes)
    (catalog::find_row_kind(change->id.kind) ? rows : others).push_back(change);
  std::vector<EqualChanges> groups;
  for (ChangeList& same : split_changes(others, diff_key))
    groups.push_back({.changes = std::move(same), .are_identical = true});
  for (EqualChanges& equal : equal_rows(plan, rows)) groups.push_back(std::move(equal));
  return groups;
}

Change shared_change(const EqualChanges& equal) {
  Change shared = *equal.changes.front();
  shared.span = {};
  if (!equal.are_identical) return shared;
  const auto is_same_line = [](const Span& one, const Span& other) {
    return one.file == other.file && one.line == other.line;
  };
  for (const Change* change : equal.changes)
    for (std::size_t at = 0; at < std::min(shared.attributes.size(), change->attributes.size()); ++at) {
      const AttributeChange& own = change->attributes[at];
      AttributeChange& common = shared.attributes[at];
      // A line of the configuration is shown only if it is the same for all of them.
      if (!is_same_line(own.span, common.span)) common.span = {};
      if (!common.span.file.instance().empty() && own.span != common.span)
        common.span.file = own.span.file.text();
      if (own.from != common.from) common.from = std::string(kEachNode);
      if (own.to != common.to) common.to = std::string(kEachNode);
    }
  return shared;
}

std::string grouped_changes_text(const Plan& plan, const ChangeList& changes, const Answers& answers,
                                 const Style& style, bool compact) {
  std::map<Verb, ChangeList> by_verb;
  for (const Change* change : changes) by_verb[change->verb].push_back(change);
  std::vector<HostRow> rows;
  add_change_rows(by_verb[Verb::remove], "", "", rows);
  add_diff_rows(plan, by_verb[Verb::replace], style, compact, rows);
  add_diff_rows(plan, by_verb[Verb::update], style, compact, rows);
  (compact ? add_compact_creation_rows : add_creation_rows)(by_verb[Verb::create], rows);
  sort_by_hosts(rows);
  return host_rows_text(rows, answers, style);
}

std::string grouped_deferred_text(const ChangeList& changes, const Answers& answers, const Style& style) {
  ChangeList reachable;
  ChangeList unreachable;
  for (const Change* change : changes)
    (std::ranges::count(answers.silent, change->host) > 0 ? unreachable : reachable).push_back(change);
  std::vector<HostRow> rows;
  for (const ChangeList& same : split_changes(reachable, reason_without_host)) {
    const Change& first = *same.front();
    const bool is_verbatim =
        std::ranges::all_of(same, [&](const Change* change) { return change->why == first.why; });
    add_change_rows(same, "", "", rows);
    rows.back().below =
        hanging("      deferred: ", one_line(is_verbatim ? first.why : reason_without_host(first)), style);
  }
  return host_rows_text(rows, answers, style) +
         listed_changes_text(unreachable, answers, style, false, false);
}

List grouped_steps(const std::vector<Step>& steps, const Answers& answers) {
  std::vector<HostRow> rows;
  for (const Step& step : steps) rows.push_back({{step.host}, tagged_title(step)});
  return {host_items(merge_rows(rows), answers, 2)};
}

}  // namespace kiln::render
