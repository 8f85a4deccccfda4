#include "planner/batch_title.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "base/plural.h"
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

/// "write 100 rows to OVN_Northbound (2 Logical_Switch, 98 Logical_Switch_Port)"
std::string earlier_batch_title(const Transact& transact, const std::vector<ResourceId>& resources,
                                const std::vector<Change>& changes) {
  if (std::string title = title_of_deeds(resources, changes); !title.empty()) return title;
  Counts counts;
  for (const ovsdb::Operation& operation : transact.transaction) std::visit(counts, operation);
  const std::string name(schema_name(transact.database));
  if (counts.rows.empty())
    return counted(counts.only_references ? "change references in" : "change", counts.changed, " of " + name);
  return counted("write", counts.rows, " to " + name);
}

/// The resources of one kind that have the same verb.
struct Titled {
  const ResourceId* first = nullptr;
  std::size_t count = 0;
  bool has_one_parent = true;

  /// "switch web", "3 ports of web" or "5 ports".
  std::string text() const {
    const RowKind* const kind = catalog::find_row_kind(first->kind);
    const std::string noun = !kind ? first->kind : kind == &catalog::switch_acl() ? kind->called : kind->one;
    const std::string number = count_of(count, noun, plural_of(noun));
    if (!kind || !kind->parent) return count == 1 ? noun + ' ' + first->name : number;
    return has_one_parent ? number + " of " + std::string(first->parent()) : number;
  }
};

/// The kinds that users write themselves come first.
std::ptrdiff_t rank_in_title(const Titled& titled) {
  const std::string_view order[] = {catalog::logical_router().name,      catalog::logical_switch().name,
                                    catalog::logical_switch_port().name, catalog::acl().name,
                                    catalog::load_balancer().name,       catalog::port_group().name};
  return std::ranges::find(order, titled.first->kind) - std::begin(order);
}

/// Names the first kinds, and counts the rows of the others.
std::string kinds_in_title(const std::map<std::string_view, Titled>& by_kind) {
  constexpr std::size_t kMostKinds = 4;
  std::vector<Titled> kinds;
  for (const auto& [kind, titled] : by_kind) kinds.push_back(titled);
  std::ranges::stable_sort(kinds, {}, rank_in_title);
  std::vector<std::string> parts;
  std::size_t others = 0;
  for (const Titled& titled : kinds)
    if (parts.size() < kMostKinds || kinds.size() == kMostKinds + 1)
      parts.push_back(titled.text());
    else
      others += titled.count;
  if (others > 0) parts.push_back(std::to_string(others) + " other rows");
  const std::string last = std::move(parts.back());
  parts.pop_back();
  return parts.empty() ? last : join(parts, ", ") + " and " + last;
}

}  // namespace

std::string batch_title(const std::vector<ResourceId>& resources, const std::vector<Change>& changes) {
  std::map<std::string_view, std::map<std::string_view, Titled>> by_verb;
  std::size_t at = 0;
  for (const Deed& deed : deeds_of(resources, changes)) {
    const std::string_view verb = deed.moves                  ? "move"
                                  : deed.verb == Verb::remove ? "delete"
                                                              : to_string(deed.verb);
    Titled& titled = by_verb[verb][deed.kind];
    if (!titled.first) titled.first = &resources[at];
    titled.count += deed.count;
    for (const std::size_t end = at + deed.count; at < end; ++at)
      titled.has_one_parent = titled.has_one_parent && resources[at].parent() == titled.first->parent();
  }
  std::vector<std::string> parts;
  for (const auto& [verb, by_kind] : by_verb)
    parts.push_back(std::string(verb) + ' ' + kinds_in_title(by_kind));
  return join(parts, "; ");
}

bool is_batch_title(const std::string& title, const Transact& transact,
                    const std::vector<ResourceId>& resources, const std::vector<Change>& changes) {
  return title == batch_title(resources, changes) ||
         title == earlier_batch_title(transact, resources, changes);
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
