#include <algorithm>
#include <cctype>
#include <map>
#include <utility>

#include "base/text.h"
#include "render/host_rows.h"
#include "render/line.h"
#include "render/plan_text_parts.h"

namespace kiln::render {
namespace {

constexpr std::size_t kMostNamesInRow = 10;
constexpr std::size_t kMostDiffsOfAKind = 10;
constexpr std::string_view kEachNode = "<node>";  ///< stands for the name of each node in a group

/// Splits the changes by a key, in the order in which the keys first occur.
template <typename KeyOf>
std::vector<ChangeList> split_changes(const ChangeList& changes, KeyOf key_of) {
  std::map<std::string, std::size_t> positions;
  std::vector<ChangeList> groups;
  for (const Change* change : changes) {
    const auto [at, is_new] = positions.try_emplace(key_of(*change), groups.size());
    if (is_new) groups.emplace_back();
    groups[at->second].push_back(change);
  }
  return groups;
}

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

/// The attributes that these identical changes share. A line of the configuration is shown only if it is the
/// same for all of them.
std::string shared_diff_text(const ChangeList& changes, const Style& style) {
  Change shared = *changes.front();
  shared.span = {};
  for (const Change* change : changes)
    for (std::size_t at = 0; at < std::min(shared.attributes.size(), change->attributes.size()); ++at) {
      const AttributeChange& own = change->attributes[at];
      AttributeChange& common = shared.attributes[at];
      if (own.span != common.span) common.span = {};
      if (own.from != common.from) common.from = std::string(kEachNode);
      if (own.to != common.to) common.to = std::string(kEachNode);
    }
  return differences_text(shared, style, false);
}

void add_change_rows(const ChangeList& changes, const std::string& note, const std::string& below,
                     std::vector<HostRow>& rows) {
  for (HostRow& one : resource_rows(changes, kMostNamesInRow))
    rows.push_back({std::move(one.hosts), one.text + note, changes.front()->verb, below});
}

/// One row for each shorthand, with the number of resources of each kind that it generates.
void add_creation_rows(const ChangeList& changes, std::vector<HostRow>& rows) {
  for (const auto& [shorthand, generated] : changes_by_shorthand(changes, false)) {
    if (shorthand.empty()) {
      add_change_rows(generated, "", "", rows);
      continue;
    }
    std::map<std::string, std::size_t> counts;
    for (const Change* change : generated) ++counts[change->id.kind];
    std::vector<std::string> kinds;
    for (const auto& [kind, count] : counts) kinds.push_back(std::to_string(count) + ' ' + kind);
    rows.push_back(
        {{generated.front()->host}, one_line(shorthand + " (" + join(kinds, ", ") + ')'), Verb::create});
  }
}

void add_diff_rows(const ChangeList& changes, const Style& style, std::vector<HostRow>& rows) {
  std::map<std::string, std::size_t> diffs_of_kind;
  ChangeList others;
  for (const ChangeList& same : split_changes(changes, diff_key)) {
    if (++diffs_of_kind[same.front()->id.kind] <= kMostDiffsOfAKind)
      add_change_rows(same, "", shared_diff_text(same, style), rows);
    else
      others.insert(others.end(), same.begin(), same.end());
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

std::string grouped_changes_text(const ChangeList& changes, const Answers& answers, const Style& style) {
  std::map<Verb, ChangeList> by_verb;
  for (const Change* change : changes) by_verb[change->verb].push_back(change);
  std::vector<HostRow> rows;
  add_change_rows(by_verb[Verb::remove], "", "", rows);
  add_diff_rows(by_verb[Verb::replace], style, rows);
  add_diff_rows(by_verb[Verb::update], style, rows);
  add_creation_rows(by_verb[Verb::create], rows);
  sort_by_hosts(rows);
  return host_rows_text(rows, answers, 2, style);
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
  return host_rows_text(rows, answers, 2, style) +
         listed_changes_text(unreachable, answers, style, false, false);
}

std::string grouped_steps_text(const std::vector<Step>& steps, const Answers& answers, const Style& style) {
  std::vector<HostRow> rows;
  for (const Step& step : steps) rows.push_back({{step.host}, tagged_title(step)});
  return host_rows_text(merge_rows(rows), answers, 2, style);
}

}  // namespace kiln::render
