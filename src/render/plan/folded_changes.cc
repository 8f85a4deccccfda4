#include <fmt/format.h>

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "model/plan.h"
#include "model/state.h"
#include "render/document/document.h"
#include "render/name_ranges.h"
#include "render/plan/host_rows.h"
#include "render/plan/instance_groups.h"
#include "render/plan/words.h"
#include "render/plan_text_parts.h"
#include "render/style.h"

namespace kiln::render {
namespace {

/// `shown` has the values.
ListItem folded_change(const Change& change, const Change& shown, Fold fold) {
  std::vector<std::string> notes{change.span.text(), change.shorthand};
  std::erase(notes, "");
  ListItem item{.label = std::string(verb_text(change.verb)),
                .text = change.id.text(),
                .tone = verb_sign(change.verb).tone,
                .note = join(notes, ", "),
                .fold = fold};
  for (const AttributeChange& attribute : shown.attributes) {
    const auto text = [&](const std::optional<AttributeValue>& value) {
      return value ? attribute_value_text(change.id.kind, attribute.path, *value) : "(none)";
    };
    item.diff.push_back({.key = attribute_name_text(change.id.kind, attribute.path),
                         .before = text(attribute.from),
                         .after = text(attribute.to)});
  }
  if (change.verb != Verb::defer && !change.why.empty()) item.below.push_back({.text = change.why});
  return item;
}

void add_folded_updates(const Plan& plan, const ChangeList& changes, List& list) {
  for (const EqualChanges& equal : equal_changes(plan, changes)) {
    list.items.push_back(folded_change(*equal.changes.front(), shared_change(equal), Fold::open));
    std::vector<std::string> names;
    for (const Change* change : equal.changes) names.push_back(change->id.name);
    if (names.size() > 1)
      list.items.back().below.push_back(
          {.text = other_instances_text(names, equal.are_identical), .tone = Tone::dim});
  }
}

/// A few changes are open. Many are closed, in one item for each kind.
void add_folded_by_kind(const ChangeList& changes, List& list) {
  constexpr std::size_t kMostOpen = 10;
  const bool are_few = changes.size() <= kMostOpen;
  std::map<std::string, ChangeList> by_kind;
  for (const Change* change : changes) by_kind[change->id.kind].push_back(change);
  for (const auto& [kind, same] : by_kind) {
    const bool is_bundled = !are_few && same.size() > 1;
    std::vector<std::string> names;
    for (const Change* change : same) names.push_back(change->id.name);
    if (is_bundled)
      list.items.push_back({.label = std::string(verb_text(same.front()->verb)),
                            .text = fmt::format("{} {}", same.size(), kind),
                            .tone = verb_sign(same.front()->verb).tone,
                            .note = name_ranges(std::move(names), kMostOpen),
                            .fold = Fold::closed});
    std::vector<ListItem>& items = is_bundled ? list.items.back().below : list.items;
    for (const Change* change : same)
      items.push_back(folded_change(*change, *change, are_few ? Fold::open : Fold::closed));
  }
}

}  // namespace

List folded_changes(const Plan& plan, const ChangeList& changes) {
  std::map<Verb, ChangeList> by_verb;
  for (const Change* change : changes) by_verb[change->verb].push_back(change);
  List list;
  add_folded_by_kind(by_verb[Verb::remove], list);
  add_folded_updates(plan, by_verb[Verb::replace], list);
  add_folded_updates(plan, by_verb[Verb::update], list);
  add_folded_by_kind(by_verb[Verb::create], list);
  return list;
}

List folded_deferrals(const ChangeList& changes) {
  std::map<std::string, std::vector<ListItem>> by_cause;
  for (const Change* change : changes)
    by_cause[change->why].push_back(folded_change(*change, *change, Fold::closed));
  List list;
  for (auto& [why, items] : by_cause)
    list.items.push_back({.label = count_of(items.size(), "change:", "changes:"),
                          .text = why,
                          .tone = Tone::warn,
                          .below = std::move(items),
                          .fold = Fold::closed});
  return list;
}

}  // namespace kiln::render
