#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <tuple>

#include "base/text.h"
#include "catalog/catalog.h"
#include "model/silence.h"
#include "render/line.h"
#include "render/plan/words.h"
#include "render/plan_text_parts.h"
#include "resources/kind.h"

namespace kiln::render {
namespace {

constexpr std::size_t kShownOfAKind = 10;  ///< changes of one host, kind and verb, unless all are asked for
constexpr std::size_t kSeveral = 3;  ///< of them have a heading; more that the same puts off are one line
constexpr std::size_t kWidestHost = 16;
constexpr std::size_t kNarrowestResource = 20;

/// In one line; a text of several lines (a file's content) only by its size.
std::string value_text(const Change& change, const AttributeChange& attribute,
                       const std::optional<AttributeValue>& value) {
  if (!value) return "(none)";
  const std::string text = attribute_value_text(change.id.kind, attribute.path, *value);
  const auto lines = static_cast<std::size_t>(std::ranges::count(text, '\n'));
  if (lines > 0) return fmt::format("({}, {} bytes)", count_of(lines, "line", "lines"), text.size());
  return text.empty() ? "\"\"" : one_line(text);
}

/// The elements that only one of two sets has, a line for each: "- " what goes, "+ " what comes.
std::string elements_text(const std::set<std::string>& from, const std::set<std::string>& to,
                          std::size_t room, const Style& style, bool verbose) {
  constexpr std::size_t kMostElements = 20;
  std::string text;
  const auto add = [&](const char* sign, const std::set<std::string>& elements,
                       const std::set<std::string>& others) {
    std::size_t count = 0;
    for (const std::string& element : elements)
      if (!others.contains(element) && (verbose || ++count <= kMostElements))
        text += fmt::format("        {} {}\n", sign, elide(one_line(element), room, style));
    if (count > kMostElements)
      text += fmt::format("        {} and {} more (-v lists them)\n", sign, count - kMostElements);
  };
  add("-", from, to);
  add("+", to, from);
  return text;
}

/// The elements of a set, or the words of a text and what they list: an argument has many endpoints, of which
/// one changes.
std::set<std::string> elements_of(const AttributeValue& value) {
  if (const auto* set = std::get_if<std::set<std::string>>(&value)) return *set;
  const auto* text = std::get_if<std::string>(&value);
  if (!text) return {};
  const bool is_prose = text->find(' ') != std::string::npos && text->find(" --") == std::string::npos;
  if (is_prose) return {*text};
  std::set<std::string> elements;
  for (const std::string& word : split(*text, ' '))
    for (std::string& element : split(word, ',')) elements.insert(std::move(element));
  elements.erase("");
  return elements;
}

/// "path  from → to  place" if the line holds it; else the values below, together or one by one.
std::string attribute_text(const AttributeChange& attribute, const Change& change, const Style& style,
                           bool verbose) {
  const std::string place = attribute.span == change.span ? "" : attribute.span.text();
  const std::string path = "      " + one_line(attribute_name_text(change.id.kind, attribute.path));
  const std::string from =
      attribute.from ? fmt::format("{} {} ", value_text(change, attribute, attribute.from), style.arrow())
                     : "";
  const std::string to = value_text(change, attribute, attribute.to);
  const std::string behind = place.empty() ? "" : "  " + place;
  const std::string shown_behind = place.empty() ? "" : "  " + style.paint(Tone::dim, place);
  // A pipe has room for anything, and nobody finds one other element among a hundred.
  const bool is_long = width_of(from + to) > 600 && attribute.from;
  if (!is_long && width_of(path + from + to + behind) + 2 <= style.width)
    return fmt::format("{}  {}{}{}\n", path, from, to, shown_behind);

  const std::string heading =
      width_of(path + behind) <= style.width ? path + shown_behind : cut(path, style.width, style);
  if (!is_long && width_of(from + to) + 8 <= style.width)
    return fmt::format("{}\n        {}{}\n", heading, from, to);
  const std::size_t room = style.width - std::min<std::size_t>(style.width, 11);
  if (!attribute.from) return fmt::format("{}\n        {}\n", heading, elide(to, room, style));
  if (attribute.to) {
    const std::set<std::string> before = elements_of(*attribute.from);
    const std::set<std::string> after = elements_of(*attribute.to);
    const bool overlap =
        std::ranges::any_of(before, [&](const auto& element) { return after.contains(element); });
    if (overlap && before != after)
      return heading + '\n' + elements_text(before, after, room, style, verbose);
  }
  return fmt::format("{}\n        {}\n        {} {}\n", heading,
                     elide(value_text(change, attribute, attribute.from), room, style), style.arrow(),
                     elide(to, room, style));
}

/// What tells most of something new; "" where its name says enough.
std::string values_of(const Change& change) {
  const resources::Kind* const kind = resources::find_kind(change.id.kind);
  if (change.verb != Verb::create || !kind) return "";
  std::vector<std::string> values;
  for (const std::string& path : kind->telling) {
    const auto attribute = std::ranges::find(change.attributes, path, &AttributeChange::path);
    if (attribute == change.attributes.end() || !attribute->to) continue;
    if (const auto* set = std::get_if<std::set<std::string>>(&*attribute->to))
      values.insert(values.end(), set->begin(), set->end());
    else
      values.push_back(to_text(*attribute->to));
  }
  return one_line(join(values, ", "));
}

/// Changes of one host, kind and verb.
struct Run {
  HostName host;
  std::string kind;
  Verb verb{};
  std::vector<const Change*> changes;
  std::string shorthand = {};  ///< set in the first run of a shorthand's changes

  bool has_heading(bool verbose) const {
    return !verbose && changes.size() >= kSeveral && (verb == Verb::create || verb == Verb::remove);
  }
};

/// Nodes by name, then the controller's and the cluster's own; names with numbers in them by number.
std::vector<Run> runs_of(const std::vector<const Change*>& changes) {
  std::map<std::tuple<HostName, std::string, Verb>, std::vector<const Change*>> together;
  auto last = together.end();
  for (const Change* change : changes) {
    const auto key = std::tie(change->host, change->id.kind, change->verb);
    if (last == together.end() || last->first != key) last = together.try_emplace(key).first;
    last->second.push_back(change);
  }
  std::vector<Run> runs;
  for (auto& [key, of_run] : together) {
    std::ranges::stable_sort(of_run, [](const Change* left, const Change* right) {
      return natural_less(left->id.name, right->id.name);
    });
    runs.push_back({std::get<0>(key), std::get<1>(key), std::get<2>(key), std::move(of_run)});
  }
  const auto rank = [](const Run& run) { return run.host == kCluster ? 2 : run.host == kController ? 1 : 0; };
  std::ranges::stable_sort(runs, [&](const Run& left, const Run& right) {
    return rank(left) != rank(right) ? rank(left) < rank(right) : natural_less(left.host, right.host);
  });
  return runs;
}

std::vector<Run> runs_by_shorthand(const ChangeList& changes, bool all) {
  std::vector<Run> runs;
  for (const auto& [shorthand, generated] : changes_by_shorthand(changes, all)) {
    std::vector<Run> own = runs_of(generated);
    if (!own.empty()) own.front().shorthand = shorthand;
    std::ranges::move(own, std::back_inserter(runs));
  }
  return runs;
}

/// Widths that lines below each other share.
struct Columns {
  std::size_t indent = 0;
  std::size_t name = 0;
  std::size_t place = 0;

  void widen(const std::string& with_name, const Span& with_place) {
    name = std::max(name, width_of(with_name));
    place = std::max(place, width_of(with_place.text()));
  }
};

/// What is left of a line behind the indent, for names and places as wide as these.
Columns fit(Columns widest, const Style& style) {
  const std::size_t taken = widest.indent + 2;
  const std::size_t room = style.width > taken ? style.width - taken : 0;
  const std::size_t beside = room > widest.place ? room - widest.place : 0;
  widest.name = std::min(widest.name, std::max(beside, kNarrowestResource));
  widest.place = std::min(widest.place, room > widest.name ? room - widest.name : 0);
  return widest;
}

/// The name, the line of the file that asks for it, and its values: behind them, or below where no line holds
/// all.
std::string row(const std::string& name, const Change& change, const Columns& columns, const Style& style) {
  const std::string place = elide(change.span.text(), columns.place, style);
  const std::string values = values_of(change);
  const std::size_t before_values = columns.indent + columns.name + 2 + columns.place + 2;
  const bool behind = !values.empty() && before_values + width_of(values) <= style.width;
  std::string text = elide(name, columns.name, style);
  if (!place.empty() || behind) text = pad(text, columns.name) + "  " + style.paint(Tone::dim, place);
  if (behind) return text + std::string(columns.place - width_of(place) + 2, ' ') + values + '\n';
  if (values.empty()) return text + '\n';
  const std::string indent(columns.indent + 2, ' ');
  return text + '\n' + indent + elide(values, style.width - std::min(style.width, indent.size()), style) +
         '\n';
}

/// "  + n1  "
std::string sign(const HostName& of, Verb verb, std::size_t host, const Style& style) {
  return fmt::format("  {} {}  ", verb_symbol(verb, style), pad(elide(host_text(of), host, style), host));
}

std::string change_text(const Change& change, const Columns& columns, const Style& style, bool verbose) {
  return row(one_line(change.id.text()), change, columns, style) + differences_text(change, style, verbose);
}

/// A heading, and below it the names without their kind.
std::string group_text(const Run& run, std::size_t shown, std::size_t host, const Style& style) {
  Columns columns{4 + host + 2 + 2, 0, 0};
  for (const Change* change : run.changes) columns.widen(one_line(change->id.name), change->span);
  columns = fit(columns, style);
  std::string text = sign(run.host, run.verb, host, style) +
                     fmt::format("{} {} resources:\n", run.changes.size(), one_line(run.kind));
  const std::string indent(columns.indent, ' ');
  for (std::size_t at = 0; at < shown; ++at)
    text += indent + row(one_line(run.changes[at]->id.name), *run.changes[at], columns, style);
  return text;
}

/// Groups deferred changes by reason, across hosts. The groups are in the order of their first changes.
std::vector<ChangeList> put_off(const ChangeList& changes) {
  ChangeList ordered;
  for (const Run& run : runs_of(changes))
    ordered.insert(ordered.end(), run.changes.begin(), run.changes.end());
  return split_changes(ordered, [](const Change& change) { return change.why; });
}

std::string in_short(const ChangeList& group, const Style& style) {
  std::vector<HostName> hosts;
  for (const Change* change : group)
    if (std::ranges::find(hosts, change->host) == hosts.end()) hosts.push_back(change->host);
  std::ranges::transform(hosts, hosts.begin(), host_text);
  return hanging("  ! ", fmt::format("{}: {} resources (-v lists them)", hosts_in_short(hosts), group.size()),
                 style, Tone::warn);
}

}  // namespace

ChangeList change_list(const std::vector<Change>& changes) {
  ChangeList list;
  for (const Change& change : changes) list.push_back(&change);
  return list;
}

bool listing_cuts_updates(const ChangeList& changes) {
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> counts;
  return std::ranges::any_of(changes, [&](const Change* change) {
    return (change->verb == Verb::update || change->verb == Verb::replace) &&
           ++counts[{change->host, change->id.kind}] > kShownOfAKind;
  });
}

std::vector<ChangesOfShorthand> changes_by_shorthand(const ChangeList& changes, bool all) {
  constexpr std::size_t kMostShorthands = 24;
  std::map<std::string, ChangeList> by_shorthand{{"", {}}};
  for (const Change* change : changes) by_shorthand[change->shorthand].push_back(change);
  if (!all && by_shorthand.size() > kMostShorthands + 1) return {{.shorthand = "", .changes = changes}};
  std::vector<ChangesOfShorthand> groups;
  for (auto& [shorthand, generated] : by_shorthand)
    groups.push_back({.shorthand = shorthand, .changes = std::move(generated)});
  std::ranges::stable_sort(groups | std::views::drop(1), natural_less, &ChangesOfShorthand::shorthand);
  return groups;
}

std::string differences_text(const Change& change, const Style& style, bool verbose) {
  std::string text;
  if (change.verb == Verb::replace && !change.why.empty())
    text += hanging("      replaced: ", one_line(change.why), style);
  if (const std::string note = deletion_note(change.id.kind, change.verb); !note.empty())
    text += hanging("      only ", note, style);
  const bool obvious = change.verb == Verb::create || change.verb == Verb::remove;
  if (!verbose && obvious) return text;
  // Each address of a port has two records, which only repeat the changes of the ports.
  const bool counts_records = !verbose && !change.shorthand.empty() && change.id.kind == catalog::dns().name;
  std::size_t records = 0;
  for (const AttributeChange& attribute : change.attributes)
    if (counts_records && attribute.path.starts_with("records:"))
      ++records;
    else
      text += attribute_text(attribute, change, style, verbose);
  if (records > 0)
    text +=
        hanging("      ", count_of(records, "record changes", "records change") + " (-v lists them)", style);
  return text;
}

std::string listed_changes_text(const ChangeList& changes, const Answers& answers, const Style& style,
                                bool verbose, bool full) {
  // Why a host is silent was told when it was looked at.
  ChangeList made;
  ChangeList deferred;
  for (const Change* change : changes)
    if (change->verb != Verb::defer)
      made.push_back(change);
    else if (verbose || std::ranges::find(answers.silent, change->host) == answers.silent.end())
      deferred.push_back(change);
  const std::vector<Run> runs = runs_by_shorthand(made, verbose || full);
  const std::vector<ChangeList> groups = put_off(deferred);
  const auto is_one_line = [&](const ChangeList& group) {
    return !verbose && !full && group.size() > kSeveral;
  };
  std::size_t host = 0;
  for (const Run& run : runs) host = std::max(host, width_of(host_text(run.host)));
  for (const Change* change : deferred) host = std::max(host, width_of(host_text(change->host)));
  host = std::min(host, kWidestHost);
  Columns columns{4 + host + 2, 0, 0};
  for (const Run& run : runs)
    if (!run.has_heading(verbose))
      for (const Change* change : run.changes) columns.widen(one_line(change->id.text()), change->span);
  for (const ChangeList& group : groups)
    if (!is_one_line(group))
      for (const Change* change : group) columns.widen(one_line(change->id.text()), change->span);
  columns = fit(columns, style);
  std::string text;
  for (const Run& run : runs) {
    if (!run.shorthand.empty()) text += hanging("  ", one_line(run.shorthand) + ':', style, Tone::strong);
    const std::size_t total = run.changes.size();
    const std::size_t shown = verbose || full ? total : std::min(total, kShownOfAKind);
    if (run.has_heading(verbose))
      text += group_text(run, shown, host, style);
    else
      for (std::size_t at = 0; at < shown; ++at)
        text +=
            sign(run.host, run.verb, host, style) + change_text(*run.changes[at], columns, style, verbose);
    if (shown < total)
      text += hanging(std::string(4 + host + 2 + 2, ' '),
                      fmt::format("and {} more (--full or -v lists them)", total - shown), style);
  }
  for (const ChangeList& group : groups) {
    if (is_one_line(group))
      text += in_short(group, style);
    else
      for (const Change* change : group)
        text += sign(change->host, change->verb, host, style) + change_text(*change, columns, style, verbose);
    text += hanging("      deferred: ", one_line(group.front()->why), style);
  }
  if (const std::size_t unknown = changes.size() - made.size() - deferred.size(); unknown > 0)
    text += hanging("  ! ",
                    fmt::format("{}: {} unknown (unreachable; -v lists them)", hosts_in_short(answers.silent),
                                count_of(unknown, "resource is", "resources are")),
                    style, Tone::warn);
  return text;
}

}  // namespace kiln::render
