#include "planner/undo/undo.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>
#include <variant>

#include "catalog/catalog.h"
#include "rows/columns.h"
#include "rows/overlay.h"

namespace kiln::planner {
namespace {

using ovsdb::column;

constexpr const char* kAssignedColumn = "dynamic_addresses";

bool is_held_table(const std::string& table) {
  return std::ranges::any_of(catalog::row_kinds(), [&](const RowKind* kind) {
    return kind->parent != nullptr && kind->table == table;
  });
}

bool holds_rows(const std::string& table, const std::string& name) {
  return std::ranges::any_of(catalog::row_kinds(), [&](const RowKind* kind) {
    return kind->parent != nullptr && kind->held_in == name && kind->parent().table == table;
  });
}

/// True for a column to which several writers can add elements.
bool is_list_column(const std::string& table, const std::string& name) {
  return holds_rows(table, name) || std::ranges::any_of(catalog::row_kinds(), [&](const RowKind* kind) {
           return kind->table == table && std::ranges::any_of(kind->keys, [&](const RowKey& key) {
                    return key.column == name &&
                           std::holds_alternative<std::vector<std::string>>(key.otherwise);
                  });
         });
}

ovsdb::Value writable_value(const std::string& table, const std::string& name, const ovsdb::Value& value) {
  for (const RowKind* kind : catalog::row_kinds())
    for (const RowKey& key : kind->keys)
      if (value.empty() && kind->table == table && key.column == name) return rows::omitted_value(key);
  return value;
}

/// The elements or pairs of `one` that `other` lacks.
ovsdb::Value difference_of(const ovsdb::Value& one, const ovsdb::Value& other) {
  return one.empty() || other.empty() ? one : ovsdb::mutated(one, {"", "delete", other}).value_or(one);
}

/// In a map, the pairs of `one` take precedence.
ovsdb::Value union_of(const ovsdb::Value& one, const ovsdb::Value& other) {
  if (one.empty()) return other;
  return other.empty() ? one : ovsdb::mutated(one, {"", "insert", other}).value_or(one);
}

std::set<std::string> columns_of_both(const ovsdb::Row& one, const ovsdb::Row& other) {
  std::set<std::string> names;
  for (const ovsdb::Row* row : {&one, &other})
    for (const auto& [name, value] : *row)
      if (!name.starts_with('_')) names.insert(name);
  return names;
}

/// Calls `visit` with the table, the row, the column and the target of each reference.
template <typename Visit>
void for_each_reference(const ovsdb::Tables& tables, const Visit& visit) {
  for (const auto& [table, rows] : tables)
    for (const auto& [uuid, row] : rows)
      for (const auto& [name, value] : row)
        for (const Uuid& target : name.starts_with('_') ? std::vector<Uuid>() : value.as_uuids())
          visit(table, uuid, name, target);
}

std::set<Uuid> uuids_of(const ovsdb::Tables& tables) {
  std::set<Uuid> uuids;
  for (const auto& [table, rows] : tables)
    for (const auto& [uuid, row] : rows) uuids.insert(uuid);
  return uuids;
}

/// Does what ovsdb-server does at the end of a transaction. NB_Global refers to tables that are not read.
void collect_garbage(ovsdb::Tables& tables) {
  for (std::size_t removed = 1; removed > 0;) {
    std::set<Uuid> held;
    for (const RowKind* kind : catalog::row_kinds())
      if (kind->parent != nullptr && tables.contains(kind->parent().table))
        for (const auto& [uuid, row] : tables.at(kind->parent().table))
          std::ranges::copy(column(row, kind->held_in).as_uuids(), std::inserter(held, held.end()));
    removed = 0;
    for (auto& [table, rows] : tables)
      if (is_held_table(table))
        removed += std::erase_if(rows, [&](const auto& row) { return !held.contains(row.first); });
  }
  const std::set<Uuid> existing = uuids_of(tables);
  std::vector<std::pair<ovsdb::Value*, Uuid>> dangling;
  for_each_reference(
      tables, [&](const std::string& table, const Uuid& uuid, const std::string& name, const Uuid& target) {
        if (table != "NB_Global" && !existing.contains(target))
          dangling.emplace_back(&tables[table][uuid][name], target);
      });
  for (const auto& [value, target] : dangling) value->toggle(target);
}

RowEdit update_between(const std::string& table, const Uuid& uuid, const ovsdb::Row& before,
                       const ovsdb::Row& after) {
  ovsdb::Row removed;
  ovsdb::Row added;
  for (const std::string& name : columns_of_both(before, after)) {
    const ovsdb::Value& old_value = column(before, name);
    const ovsdb::Value& new_value = column(after, name);
    if (old_value == new_value) continue;
    const bool has_elements = old_value.is_map() || new_value.is_map() || is_list_column(table, name);
    removed[name] = has_elements ? difference_of(old_value, new_value) : old_value;
    added[name] = has_elements ? difference_of(new_value, old_value) : new_value;
  }
  return {table, uuid, std::move(removed), std::move(added)};
}

/// The lists and VIPs of a row that no other row holds, to which another writer may add.
ovsdb::Row shared_columns(const std::string& table, const ovsdb::Row& row) {
  ovsdb::Row shared;
  if (is_held_table(table)) return shared;
  for (const auto& [name, value] : row)
    if (!value.empty() &&
        (name == "vips" || name == "records" || (is_list_column(table, name) && !holds_rows(table, name))))
      shared[name] = value;
  return shared;
}

/// True if a match names the address set or port group.
bool names_set(const std::string& match, const std::string& name) {
  for (const std::string& word : {'$' + name, '@' + name, '$' + name + "_ip4", '$' + name + "_ip6"})
    for (std::size_t at = match.find(word); at != std::string::npos; at = match.find(word, at + 1))
      if (const char next = match.c_str()[at + word.size()];
          std::isalnum(static_cast<unsigned char>(next)) == 0 && next != '_' && next != '.')
        return true;
  return false;
}

/// The tables in which the database refuses two rows of one name.
constexpr std::array<std::string_view, 8> kUniqueNameTables{
    "Address_Set", "HA_Chassis_Group", "Load_Balancer_Group", "Logical_Router_Port", "Logical_Switch_Port",
    "Meter",       "Mirror",           "Port_Group"};

/// ovn-northd assigns other addresses when a port or the subnet of its switch changes.
void add_assigned_addresses(const ovsdb::Tables& before, RowEdits& edits) {
  const std::string table = catalog::logical_switch_port().table;
  std::set<Uuid> ports;
  for (const RowEdit& edit : edits) {
    if (!edit.before || !edit.after) continue;
    if (edit.table == table) ports.insert(edit.uuid);
    if (edit.table == catalog::logical_switch().table && edit.before->contains("other_config"))
      std::ranges::copy(column(before.at(edit.table).at(edit.uuid), "ports").as_uuids(),
                        std::inserter(ports, ports.end()));
    if (edit.table == catalog::logical_switch().table)
      std::ranges::copy(column(*edit.before, "ports").as_uuids(), std::inserter(ports, ports.end()));
  }
  for (const Uuid& uuid : ports)
    if (const ovsdb::Value& assigned = column(before.at(table).at(uuid), kAssignedColumn); !assigned.empty())
      edits.push_back({table, uuid, ovsdb::Row{{kAssignedColumn, assigned}}, ovsdb::Row{}});
}

/// Turns a copy of the present tables into those without the edits.
class Reverter {
 public:
  explicit Reverter(ovsdb::Tables now) : tables_(std::move(now)) {}

  void revert(const RowEdits& edits) {
    std::map<Uuid, std::string> inserted;
    for (const RowEdit& edit : edits) {
      ovsdb::Table& rows = tables_[edit.table];
      const auto row = rows.find(edit.uuid);
      if (!edit.before) {
        if (row != rows.end()) inserted.emplace(edit.uuid, edit.table);
      } else if (!edit.after) {
        rows.emplace(edit.uuid, *edit.before);
      } else if (row != rows.end()) {
        for (const auto& [name, value] : *edit.before)
          revert_column(edit, name, value, column(*edit.after, name), row->second);
      }
    }
    const std::set<Uuid> taken_over = inserted_rows_of_others(edits, inserted);
    remove_inserted(std::move(inserted), taken_over);
    yield_names(edits);
    collect_garbage(tables_);
  }

  const ovsdb::Tables& tables() const { return tables_; }
  const std::set<std::string>& kept() const { return kept_; }

 private:
  static std::string row_text(const std::string& table, const Uuid& uuid, const ovsdb::Row& row) {
    const std::string name = text_in(row, "name");
    return table + ' ' + (name.empty() ? uuid.text() : name);
  }

  void revert_column(const RowEdit& edit, const std::string& name, const ovsdb::Value& removed,
                     const ovsdb::Value& added, ovsdb::Row& row) {
    const ovsdb::Value now = column(row, name);
    bool is_reverted = true;
    if (removed.is_map() || added.is_map()) {
      ovsdb::Map restorable;
      // A key that the edit changed and another writer then deleted stays deleted.
      for (const auto& pair : removed.pairs())
        if (!added.pairs().contains(pair.first) || now.pairs().contains(pair.first)) restorable.insert(pair);
      row[name] = union_of(difference_of(now, added), restorable);
      is_reverted = difference_of(removed, row[name]).empty();
    } else if (is_list_column(edit.table, name)) {
      const bool has_references = !removed.as_uuids().empty() || !added.as_uuids().empty();
      if (has_references || difference_of(added, now).empty())
        row[name] = union_of(difference_of(now, added), removed);
      is_reverted = difference_of(removed, column(row, name)).empty();
    } else if (now == added || name == kAssignedColumn) {
      row[name] = removed;
    } else {
      is_reverted = now == removed;
    }
    if (!is_reverted)
      kept_.insert(row_text(edit.table, edit.uuid, row) + " keeps another writer's value in " + name);
  }

  /// Returns the inserted rows that another writer has added to, or names in a match. The first kind keeps
  /// only that writer's elements.
  std::set<Uuid> inserted_rows_of_others(const RowEdits& edits, const std::map<Uuid, std::string>& inserted) {
    std::string matches;
    for (const auto& [table, rows] : tables_)
      for (const auto& [uuid, row] : rows)
        if (row.contains("match") && !inserted.contains(uuid)) matches += text_in(row, "match") + ' ';
    std::set<Uuid> found;
    for (const RowEdit& edit : edits) {
      if (edit.before || !edit.after || !inserted.contains(edit.uuid)) continue;
      ovsdb::Row& row = tables_[edit.table][edit.uuid];
      ovsdb::Row theirs = shared_columns(edit.table, row);
      for (auto& [name, value] : theirs) value = difference_of(value, column(*edit.after, name));
      if ((edit.table == "Address_Set" || edit.table == "Port_Group") &&
          names_set(matches, text_in(row, "name"))) {
        found.insert(edit.uuid);
      } else if (std::ranges::any_of(theirs, [](const auto& each) { return !each.second.empty(); })) {
        found.insert(edit.uuid);
        for (auto& [name, value] : theirs) row[name] = std::move(value);
      }
    }
    return found;
  }

  /// A deleted row cannot come back if another writer has taken its name.
  void yield_names(const RowEdits& edits) {
    std::map<std::pair<std::string, std::string>, int> uses;
    for (const auto& [table, rows] : tables_)
      if (std::ranges::count(kUniqueNameTables, table) > 0)
        for (const auto& [uuid, row] : rows) ++uses[{table, text_in(row, "name")}];
    for (const RowEdit& edit : edits)
      if (edit.before && !edit.after && uses[{edit.table, text_in(*edit.before, "name")}] > 1) {
        kept_.insert(row_text(edit.table, edit.uuid, *edit.before) +
                     " stays deleted, because another writer has taken its name");
        tables_[edit.table].erase(edit.uuid);
      }
  }

  /// A row stays if another writer refers to it, or has put a row of its own into it.
  void remove_inserted(std::map<Uuid, std::string> inserted, const std::set<Uuid>& taken_over) {
    std::set<Uuid> held_by_others;
    std::set<Uuid> used;
    for_each_reference(tables_, [&](const std::string& table, const Uuid& from, const std::string& name,
                                    const Uuid& to) {
      if (inserted.contains(from)) return;
      const bool holds = holds_rows(table, name);
      if (holds) held_by_others.insert(to);
      if (const auto row = inserted.find(to); row != inserted.end() && (holds || !is_held_table(row->second)))
        used.insert(to);
    });
    std::set<Uuid> staying = used;
    staying.insert(taken_over.begin(), taken_over.end());
    std::vector<std::pair<ovsdb::Value*, Uuid>> moved_back;
    for_each_reference(
        tables_, [&](const std::string& table, const Uuid& from, const std::string& name, const Uuid& to) {
          if (!inserted.contains(from) || !holds_rows(table, name)) return;
          if (held_by_others.contains(to))
            moved_back.emplace_back(&tables_[table][from][name], to);
          else if (used.contains(from))
            staying.insert(to);
          else if (!inserted.contains(to) && !is_held_table(table))
            staying.insert(from);
        });
    for (const auto& [value, child] : moved_back) value->toggle(child);
    for (const auto& [uuid, table] : inserted)
      if (staying.contains(uuid))
        kept_.insert(row_text(table, uuid, tables_[table][uuid]) + " stays, because another writer uses it");
      else
        tables_[table].erase(uuid);
  }

  ovsdb::Tables tables_;
  std::set<std::string> kept_;
};

ovsdb::Wait unchanged_columns(const std::string& table, const Uuid& uuid, const ovsdb::Row& row,
                              const std::vector<std::string>& names) {
  ovsdb::Row expected;
  for (const std::string& name : names) expected[name] = writable_value(table, name, column(row, name));
  return {table, ovsdb::by_uuid(uuid), names, true, {expected}};
}

/// Sets and maps are mutated, so that the transaction need not wait for writers of their other elements.
void add_update(const RowEdit& edit, const ovsdb::Row& removed, const ovsdb::Row& added,
                ovsdb::Transaction& guards, ovsdb::Transaction& writes) {
  ovsdb::Update update{edit.table, ovsdb::by_uuid(edit.uuid), {}};
  ovsdb::Mutate mutate{edit.table, ovsdb::by_uuid(edit.uuid), {}};
  std::vector<std::string> replaced;
  for (const auto& [name, old_value] : removed) {
    const ovsdb::Value& new_value = column(added, name);
    const bool is_map = old_value.is_map() || new_value.is_map();
    if (!is_map && !is_list_column(edit.table, name)) {
      update.row[name] = writable_value(edit.table, name, new_value);
      replaced.push_back(name);
      continue;
    }
    // A map must lose a key before it takes its new value, and some sets must never be empty.
    if (is_map && !old_value.empty()) mutate.mutations.push_back({name, "delete", old_value});
    if (!new_value.empty()) mutate.mutations.push_back({name, "insert", new_value});
    if (!is_map && !old_value.empty()) mutate.mutations.push_back({name, "delete", old_value});
  }
  if (!replaced.empty()) guards.emplace_back(unchanged_columns(edit.table, edit.uuid, removed, replaced));
  if (!update.row.empty()) writes.emplace_back(std::move(update));
  if (!mutate.mutations.empty()) writes.emplace_back(std::move(mutate));
}

}  // namespace

ovsdb::Tables tables_after(const ovsdb::Tables& before, const Plan& plan) {
  rows::Overlay overlay(before);
  for (const Step& step : plan.steps)
    for (const Action& action : step.actions)
      if (const auto* transact = std::get_if<Transact>(&action);
          transact && transact->database == Database::northbound)
        overlay.apply(transact->transaction);
  ovsdb::Tables after;
  for (const auto& [table, unused] : before) {
    ovsdb::Table& rows = after[table];
    for (const auto& [uuid, row] : overlay.rows(table)) rows.emplace_hint(rows.end(), uuid, *row);
  }
  collect_garbage(after);
  return after;
}

RowEdits edits_between(const ovsdb::Tables& before, const ovsdb::Tables& after) {
  RowEdits edits;
  for (const auto& [table, rows] : before) {
    const ovsdb::Table& later = after.at(table);
    for (const auto& [uuid, row] : rows) {
      const auto same = later.find(uuid);
      if (same == later.end()) {
        ovsdb::Row whole;
        for (const auto& [name, value] : row)
          if (!name.starts_with('_') && name != "up" && name != "status" && !value.empty())
            whole[name] = value;
        edits.push_back({table, uuid, std::move(whole), std::nullopt});
      } else if (same->second != row) {
        if (RowEdit edit = update_between(table, uuid, row, same->second); edit.before != ovsdb::Row())
          edits.push_back(std::move(edit));
      }
    }
    for (const auto& [uuid, row] : later)
      if (!rows.contains(uuid)) edits.push_back({table, uuid, std::nullopt, shared_columns(table, row)});
  }
  add_assigned_addresses(before, edits);
  return edits;
}

Reversal reverse_edits(const std::vector<RowEdits>& runs, const ovsdb::Tables& now) {
  Reverter reverter(now);
  for (const RowEdits& edits : runs | std::views::reverse) reverter.revert(edits);
  Reversal reversal{.transaction = {}, .kept = {reverter.kept().begin(), reverter.kept().end()}};
  ovsdb::Transaction writes;
  ovsdb::Transaction deletions;
  for (const auto& [table, rows] : now) {
    const ovsdb::Table& restored = reverter.tables().at(table);
    for (const auto& [uuid, row] : restored)
      if (!rows.contains(uuid)) {
        writes.emplace_back(ovsdb::Insert{table, row, uuid, ""});
        ++reversal.rows;
      }
    for (const auto& [uuid, row] : rows) {
      if (const auto same = restored.find(uuid); same != restored.end()) {
        const RowEdit edit = same->second == row ? RowEdit{} : update_between(table, uuid, row, same->second);
        if (!edit.before || !edit.after || edit.before->empty()) continue;
        add_update(edit, *edit.before, *edit.after, reversal.transaction, writes);
        reversal.rows += table == "NB_Global" ? 0 : 1;
        continue;
      }
      std::vector<std::string> holders;
      for (const auto& [name, value] : row)
        if (holds_rows(table, name)) holders.push_back(name);
      if (!holders.empty()) reversal.transaction.emplace_back(unchanged_columns(table, uuid, row, holders));
      deletions.emplace_back(ovsdb::Delete{table, ovsdb::by_uuid(uuid)});
      ++reversal.rows;
    }
  }
  for (ovsdb::Transaction* part : {&writes, &deletions})
    std::ranges::move(*part, std::back_inserter(reversal.transaction));
  return reversal;
}

}  // namespace kiln::planner
