#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "model/plan.h"
#include "model/plan_summary.h"
#include "render/document/document.h"
#include "render/style.h"
#include "render/table.h"

/// Lines of a plan that each apply to several hosts: "n1..n47  + chassis, client".

namespace kiln::render {

using ChangeList = std::vector<const Change*>;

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

struct HostRow {
  std::vector<HostName> hosts;  ///< in natural order, each once
  std::string text;
  Verb verb = Verb::none;  ///< shown as a symbol before the text
  std::string below = {};  ///< complete lines that follow the row
};

/// Groups changes that have the same verb: "chassis, client", "database: nb, sb", "workload: vm1..vm50". A
/// row lists at most `most_names` names or ranges, and counts the rest. The rows have no verb.
std::vector<HostRow> resource_rows(const ChangeList& changes, std::size_t most_names);

/// Merges rows that have the same text, and keeps the order in which the texts first occur.
std::vector<HostRow> merge_rows(const std::vector<HostRow>& rows);

/// Sorts rows of nodes first, the largest group on top, then those of the local machine and of the cluster.
void sort_by_hosts(std::vector<HostRow>& rows);

/// The rows with their hosts in one column: "n1..n47, n49", or "all 50 nodes" where that replaces a long
/// list. A list of hosts that is too long for the column becomes an item, with its rows below it.
std::vector<ListItem> host_items(const std::vector<HostRow>& rows, const Answers& answers,
                                 std::size_t indent);
/// The same as lines, with the verbs and the lines below each row.
std::string host_rows_text(const std::vector<HostRow>& rows, const Answers& answers, const Style& style);

/// One of + ~ > - ! in the colour of the verb.
Table::Cell verb_sign(Verb verb);
std::string verb_symbol(Verb verb, const Style& style);

}  // namespace kiln::render
