#include "render/plan_access.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/text.h"
#include "render/host_rows.h"
#include "render/instance_groups.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/plan_text_parts.h"

namespace kiln::render {
namespace {

/// "t07-db" of "security group t07-db", and both names of "peering of routers shared and t07".
std::vector<std::string> names_in_subject(const std::string& subject) {
  const std::vector<std::string> words = split(subject, ' ');
  if (words.empty()) return {};
  if (words.size() < 3 || words[words.size() - 2] != "and") return {words.back()};
  return {words.back(), words[words.size() - 3]};
}

std::string origin_of_access(const Plan& plan, const AccessChange& access) {
  if (access.resources.empty()) return "";
  Change change;
  change.id = access.resources.front();
  return origin_text(plan, change);
}

AccessRow row_of_access(const Plan& plan, const AccessChange& change) {
  const std::string origin = origin_of_access(plan, change);
  return {
      .verb = change.before.empty() == change.after.empty()
                  ? (change.after.empty() ? Verb::remove : Verb::update)
              : change.before.empty() ? Verb::create
                                      : Verb::remove,
      .subject = one_line(change.subject),
      .key = one_line(change.key),
      .before = one_line(name_ranges(change.before)),
      .after = one_line(name_ranges(change.after)),
      .span = change.span,
      .place = one_line(change.span.text() + (origin.empty() || !change.span.known() ? "" : ", ") + origin),
      .others = ""};
}

}  // namespace

const char* access_heading(AccessChange::Effect effect) {
  return effect == AccessChange::Effect::opens ? "Admits more traffic" : "Admits less traffic";
}

std::vector<AccessRow> access_rows(const Plan& plan, AccessChange::Effect effect, bool grouped) {
  std::vector<const AccessChange*> changes;
  for (const AccessChange& change : plan.access)
    if (change.effect == effect) changes.push_back(&change);
  std::ranges::stable_sort(changes, {}, [](const AccessChange* change) {
    return std::tie(change->span.file.instance(), change->span.file.text(), change->span.line);
  });
  std::vector<Comparable> comparables;
  for (const AccessChange* each : changes) {
    const AccessChange& change = *each;
    comparables.push_back(
        {.names = names_in_subject(change.subject),
         .instance = change.span.file.instance(),
         .fields =
             {{change.subject}, {change.key}, change.before, change.after, {origin_of_access(plan, change)}},
         .source = change.span.file.instance().empty() ? ""
                                                       : fmt::format("{}:{}:{}", change.span.file.text(),
                                                                     change.span.line, change.span.column)});
  }
  std::vector<AccessRow> rows;
  for (const InstanceGroup& group : group_by_instance(comparables, plan.address_owners)) {
    for (std::size_t at = 0; at < (grouped ? 1 : group.members.size()); ++at)
      rows.push_back(row_of_access(plan, *changes[group.members[at]]));
    if (!grouped) continue;
    const AccessChange& first = *changes[group.members.front()];
    const bool are_identical = std::ranges::all_of(group.members, [&](std::size_t at) {
      const AccessChange& other = *changes[at];
      return std::tie(other.key, other.before, other.after) == std::tie(first.key, first.before, first.after);
    });
    rows.back().others = one_line(other_instances_text(group.names, are_identical));
    rows.back().count = group.members.size();
  }
  return rows;
}

std::string access_row_text(const AccessRow& row, const AccessRow* above, const Style& style) {
  const std::string indent(6, ' ');
  const std::string arrow(style.arrow());
  const std::string title = row.key.empty() ? row.subject : row.subject + "  " + row.key;
  const bool has_both = !row.before.empty() && !row.after.empty();
  const std::string values = has_both ? row.before + ' ' + arrow + ' ' + row.after : row.before + row.after;
  const auto fits = [&](const std::string& text, std::size_t margin) {
    return margin + width_of(text) <= style.width;
  };
  const std::string sign = "  " + verb_symbol(row.verb, style) + ' ';
  const std::string place = row.place.empty() ? "" : "  " + row.place;
  const std::string dim_place = row.place.empty() ? "" : "  " + style.paint(Tone::dim, row.place);
  const std::string others = row.others.empty() ? "" : hanging(indent, row.others, style);
  const std::string whole = values.empty() ? title : title + "  " + values;
  if (fits(whole + place, 4)) return sign + whole + dim_place + '\n' + others;
  if (above != nullptr && row.span.known() && row.place == row.span.text() &&
      above->span.file == row.span.file && above->span.file.instance() == row.span.file.instance())
    if (const std::string line = fmt::format("line {}", row.span.line); fits(whole + "  " + line, 4))
      return sign + whole + "  " + style.paint(Tone::dim, line) + '\n' + others;

  std::string text = sign + (fits(title + place, 4) ? title + dim_place + '\n'
                                                    : hanging("    ", title + place, style).substr(4));
  if (has_both && !fits(values, indent.size()))
    text += hanging(indent, row.before, style) + hanging(indent + arrow + ' ', row.after, style);
  else if (!values.empty())
    text += hanging(indent, values, style);
  return text + others;
}

std::set<ResourceId> described_resources(const Plan& plan) {
  std::set<ResourceId> described;
  for (const AccessChange& change : plan.access)
    described.insert(change.resources.begin(), change.resources.end());
  return described;
}

}  // namespace kiln::render
