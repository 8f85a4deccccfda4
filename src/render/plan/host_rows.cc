#include "render/plan/host_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/text.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/plan/words.h"

namespace kiln::render {
namespace {

using HostList = std::vector<HostName>;

constexpr std::size_t kWidestLabel = 20;
constexpr std::size_t kMostSingleHostRows = 3;  ///< of one kind; more are merged into one row

HostList sorted_hosts(HostList hosts) {
  std::ranges::sort(hosts, natural_less);
  hosts.erase(std::ranges::unique(hosts).begin(), hosts.end());
  return hosts;
}

HostList hosts_of_changes(const ChangeList& changes) {
  HostList hosts;
  for (const Change* change : changes) hosts.push_back(change->host);
  return sorted_hosts(std::move(hosts));
}

/// The name without the host: "nb" for database/n1/nb, "" for chassis/n1, "vm1" for workload/vm1.
std::string name_on_host(const Change& change) {
  if (change.id.name == change.host) return {};
  return change.id.parent() == change.host ? std::string(change.id.own_name()) : change.id.name;
}

/// "database: nb, sb", or the resource id if there is only one change.
std::string named_resources(const ChangeList& changes, bool full_names, std::size_t most) {
  if (changes.size() == 1) return one_line(changes.front()->id.text());
  std::vector<std::string> names;
  for (const Change* change : changes)
    names.push_back(one_line(full_names ? change->id.name : name_on_host(*change)));
  return one_line(changes.front()->id.kind) + ": " + name_ranges(std::move(names), most);
}

/// Adds a row for each set of hosts that get the same names. `by_name` holds the changes of one kind.
void add_named_rows(const std::map<std::string, ChangeList>& by_name, std::size_t most,
                    std::vector<HostRow>& rows) {
  std::map<HostList, ChangeList> by_hosts;
  for (const auto& [name, changes] : by_name) {
    ChangeList& same = by_hosts[hosts_of_changes(changes)];
    same.insert(same.end(), changes.begin(), changes.end());
  }
  // Workloads, for example, have a different name on every host.
  ChangeList unique;
  for (const auto& [hosts, changes] : by_hosts)
    if (hosts.size() == 1) unique.insert(unique.end(), changes.begin(), changes.end());
  const HostList unique_hosts = hosts_of_changes(unique);
  const bool merges = unique_hosts.size() > kMostSingleHostRows;
  for (const auto& [hosts, changes] : by_hosts)
    if (hosts.size() > 1 || !merges) rows.push_back({hosts, named_resources(changes, false, most)});
  if (merges) rows.push_back({unique_hosts, named_resources(unique, true, most)});
}

int rank_of_host(const HostName& host) {
  return host == kCluster ? 2 : host == kController ? 1 : 0;
}

std::string hosts_label(const std::vector<HostName>& hosts, const Answers& answers) {
  std::vector<std::string> names;
  for (const HostName& host : hosts) names.push_back(one_line(host_text(host)));
  std::string label = name_ranges(std::move(names));
  const bool is_all =
      hosts.size() > 1 && hosts.size() == answers.total &&
      std::ranges::all_of(hosts, [](const HostName& host) { return rank_of_host(host) == 0; });
  return is_all && width_of(label) > kWidestLabel ? fmt::format("all {} nodes", hosts.size()) : label;
}

}  // namespace

std::vector<HostRow> resource_rows(const ChangeList& changes, std::size_t most_names) {
  std::map<std::string, std::map<std::string, ChangeList>> by_kind;
  for (const Change* change : changes) by_kind[change->id.kind][name_on_host(*change)].push_back(change);
  std::map<HostList, std::vector<std::string>> unnamed;  // kinds of which a host has only one resource
  std::vector<HostRow> named;
  for (auto& [kind, by_name] : by_kind) {
    if (const auto own = by_name.extract("")) {
      const Change& first = *own.mapped().front();
      std::string text = deletion_note(kind, first.verb);
      if (text.empty()) text = own.mapped().size() == 1 ? first.id.text() : kind_text(kind);
      unnamed[hosts_of_changes(own.mapped())].push_back(one_line(text));
    }
    add_named_rows(by_name, most_names, named);
  }
  std::vector<HostRow> rows;
  for (const auto& [hosts, kinds] : unnamed) rows.push_back({hosts, join(kinds, ", ")});
  rows.insert(rows.end(), named.begin(), named.end());
  sort_by_hosts(rows);
  return rows;
}

std::vector<HostRow> merge_rows(const std::vector<HostRow>& rows) {
  std::map<std::string, std::size_t> positions;
  std::vector<HostRow> merged;
  for (const HostRow& one : rows) {
    const auto [at, is_new] = positions.try_emplace(one.text, merged.size());
    if (is_new) merged.push_back({{}, one.text});
    HostList& hosts = merged[at->second].hosts;
    hosts.insert(hosts.end(), one.hosts.begin(), one.hosts.end());
  }
  for (HostRow& one : merged) {
    const std::size_t times = one.hosts.size();
    one.hosts = sorted_hosts(std::move(one.hosts));
    if (times > one.hosts.size()) one.text += fmt::format(" ({} steps)", times);
  }
  return merged;
}

void sort_by_hosts(std::vector<HostRow>& rows) {
  std::ranges::stable_sort(rows, [](const HostRow& left, const HostRow& right) {
    const int left_rank = rank_of_host(left.hosts.front());
    const int right_rank = rank_of_host(right.hosts.front());
    if (left_rank != right_rank) return left_rank < right_rank;
    if (left.hosts.size() != right.hosts.size()) return left.hosts.size() > right.hosts.size();
    return std::ranges::lexicographical_compare(left.hosts, right.hosts, natural_less);
  });
}

std::vector<ListItem> host_items(const std::vector<HostRow>& rows, const Answers& answers,
                                 std::size_t indent) {
  std::vector<std::string> labels;
  std::size_t column = 0;
  for (const HostRow& one : rows) {
    labels.push_back(hosts_label(one.hosts, answers));
    if (const std::size_t width = width_of(labels.back()); width <= kWidestLabel)
      column = std::max(column, width);
  }
  std::vector<ListItem> items;
  for (std::size_t at = 0; at < rows.size(); ++at) {
    const bool fits = width_of(labels[at]) <= kWidestLabel;
    if (!fits && (at == 0 || labels[at - 1] != labels[at]))
      items.push_back({.text = labels[at] + ':', .indent = indent});
    (fits ? items : items.back().below)
        .push_back(
            {.label = pad(fits ? labels[at] : "", column + 2), .text = rows[at].text, .indent = indent});
  }
  return items;
}

std::string host_rows_text(const std::vector<HostRow>& rows, const Answers& answers, const Style& style) {
  std::string text;
  auto row = rows.begin();
  const auto add = [&](const ListItem& item) {
    const std::string blank(width_of(item.label) + 4, ' ');
    text += "  " + item.label + verb_symbol(row->verb, style) + ' ' +
            hanging(blank, item.text, style).substr(blank.size()) + row->below;
    ++row;
  };
  for (const ListItem& item : host_items(rows, answers, 2)) {
    if (item.below.empty())
      add(item);
    else
      text += hanging("  ", item.text, style);
    std::ranges::for_each(item.below, add);
  }
  return text;
}

Table::Cell verb_sign(Verb verb) {
  switch (verb) {
    case Verb::none:
      return " ";
    case Verb::create:
      return {"+", Tone::good};
    case Verb::update:
      return {"~", Tone::warn};
    case Verb::replace:
      return {">", Tone::warn};
    case Verb::remove:
      return {"-", Tone::bad};
    case Verb::defer:
      return {"!", Tone::warn};
  }
  return " ";
}

std::string verb_symbol(Verb verb, const Style& style) {
  const Table::Cell sign = verb_sign(verb);
  return style.paint(sign.tone, sign.text);
}

}  // namespace kiln::render
