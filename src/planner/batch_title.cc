#include "planner/batch_title.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "base/text.h"
#include "catalog/catalog.h"

namespace kiln::planner {
namespace {

struct Counts {
  std::map<std::string, std::size_t> rows;     ///< Insert, Update, Delete by table
  std::map<std::string, std::size_t> changed;  ///< Mutate by table
  std::set<Uuid> mutated;
  bool only_references = true;  ///< is what those write

  void operator()(const ovsdb::Insert& act) { ++rows[act.table]; }
  void operator()(const ovsdb::Update& act) { ++rows[act.table]; }
  void operator()(const ovsdb::Delete& act) { ++rows[act.table]; }
  void operator()(const ovsdb::Mutate& act) {
    const std::optional<Uuid> row = act.where.empty() ? std::nullopt : act.where.front().value.as_uuid();
    if (!row || mutated.insert(*row).second) ++changed[act.table];
    for (const ovsdb::Mutation& mutation : act.mutations)
      only_references = only_references && !mutation.value.as_uuids().empty();
  }
  void operator()(const ovsdb::Select&) {}
  void operator()(const ovsdb::Wait&) {}
  void operator()(const ovsdb::Comment&) {}
};

/// What happens to consecutive resources of a batch.
struct Deed {
  std::string_view kind;
  Verb verb = Verb::update;
  bool moves = false;
  std::size_t count = 0;

  std::string word() const { return verb == Verb::remove ? "remove" : moves ? "move" : "write"; }
};

std::vector<Deed> deeds_of(const std::vector<ResourceId>& resources, const std::vector<Change>& changes) {
  std::vector<Deed> deeds;
  auto change = changes.begin();
  for (const ResourceId& id : resources) {
    const auto is_found = [&] { return change != changes.end() && change->id == id; };
    if (change != changes.end()) ++change;  // most follow each other
    if (!is_found()) change = std::ranges::lower_bound(changes, id, {}, &Change::id);
    const Verb verb = is_found() ? change->verb : Verb::update;
    const RowKind* const kind =
        is_found() && verb == Verb::update ? catalog::find_row_kind(id.kind) : nullptr;
    const bool moves = kind && kind->parent && change->touches(kind->on);
    if (deeds.empty() || deeds.back().kind != id.kind || deeds.back().verb != verb ||
        deeds.back().moves != moves)
      deeds.push_back({.kind = id.kind, .verb = verb, .moves = moves});
    ++deeds.back().count;
  }
  return deeds;
}

/// "move 6 logical-switch-port, delete 1 logical-switch"; "" if the batch does nothing but write rows.
std::string title_of_deeds(const std::vector<ResourceId>& resources, const std::vector<Change>& changes) {
  std::map<std::pair<std::string, std::string>, std::size_t> counts;
  for (const Deed& deed : deeds_of(resources, changes))
    counts[{deed.word(), std::string(deed.kind)}] += deed.count;
  std::vector<std::string> parts;
  bool only_written = true;
  std::string before;
  for (const auto& [deed_and_kind, count] : counts) {
    const auto& [deed, kind] = deed_and_kind;
    only_written = only_written && deed == "write";
    const std::string what = std::to_string(count) + ' ' + kind;
    if (deed == before)
      parts.back() += " and " + what;
    else
      parts.push_back((deed == "remove" ? "delete" : deed) + ' ' + what);
    before = deed;
  }
  return only_written ? "" : join(parts, ", ");
}

std::string counted(std::string_view verb, const std::map<std::string, std::size_t>& tables,
                    std::string_view rest) {
  std::size_t sum = 0;
  std::vector<std::string> parts;
  for (const auto& [table, count] : tables) {
    sum += count;
    parts.push_back(std::to_string(count) + ' ' + table);
  }
  return std::string(verb) + ' ' + count_of(sum, "row", "rows") + std::string(rest) + " (" +
         join(parts, ", ") + ')';
}

}  // namespace

std::string batch_title(const Transact& transact, const std::vector<ResourceId>& resources,
                        const std::vector<Change>& changes) {
  if (std::string title = title_of_deeds(resources, changes); !title.empty()) return title;
  Counts counts;
  for (const ovsdb::Operation& operation : transact.transaction) std::visit(counts, operation);
  const std::string name(schema_name(transact.database));
  if (counts.rows.empty())
    return counted(counts.only_references ? "change references in" : "change", counts.changed, " of " + name);
  return counted("write", counts.rows, " to " + name);
}

std::vector<std::string> batch_why(const std::vector<ResourceId>& resources,
                                   const std::vector<Change>& changes) {
  std::map<std::pair<std::string, std::string>, std::size_t> counts;
  for (const Deed& deed : deeds_of(resources, changes))
    counts[{std::string(deed.kind), deed.moves ? "move" : std::string(to_string(deed.verb))}] += deed.count;
  std::vector<std::string> why;
  for (const auto& [kind_and_verb, count] : counts)
    why.push_back(std::to_string(count) + ' ' + kind_and_verb.first + " to " + kind_and_verb.second);
  return why;
}

}  // namespace kiln::planner
