#include "rows/edit.h"
#include "rows/global_marks.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace kiln::rows {
namespace {

class TransactionBuilder {
 public:
  TransactionBuilder(const std::vector<Edit>& edits, const RowStore& store, const Owner& owner)
      : edits_(edits), store_(store), owner_(owner) {}

  Result<ovsdb::Transaction> build() && {
    for (const Edit& edit : edits_)
      if (!by_uuid_.emplace(edit.uuid, &edit).second)
        return fail(ErrorCode::precondition, describe(edit) + " is edited twice");
    for (const Edit& edit : edits_) {
      KILN_TRY(edit.verb == Edit::Verb::create   ? create(edit)
               : edit.verb == Edit::Verb::update ? update(edit)
                                                 : remove(edit));
    }
    // Guards see the old values, and names are freed before they are used again.
    ovsdb::Transaction all = std::move(guards_);
    for (ovsdb::Transaction* const part : {&changes_, &inserts_})
      std::ranges::move(*part, std::back_inserter(all));
    for (auto& [place, children] : added_) all.push_back(mutation(place, "insert", std::move(children)));
    for (auto& [place, children] : taken_) all.push_back(mutation(place, "delete", std::move(children)));
    std::set<std::string_view> without_ids;
    for (const Edit& edit : edits_)
      if (!edit.kind->has_external_ids) without_ids.insert(edit.kind->table);
    for (const std::string_view table : without_ids) all = store_marks_globally(table, std::move(all));
    return all;
  }

 private:
  /// A kind of child, and one parent that holds such children.
  using Holder = std::pair<std::string_view, Uuid>;
  using Children = std::pair<const RowKind*, ovsdb::Set>;

  static ovsdb::Operation mutation(const Holder& holder, const char* mutator, Children children) {
    const RowKind& kind = *children.first;
    return ovsdb::Mutate{kind.parent().table,
                         ovsdb::by_uuid(holder.second),
                         {{kind.held_in, mutator, ovsdb::Value::set(std::move(children.second))}}};
  }

  static void note_child(std::map<Holder, Children>& to, const Edit& child, const Uuid& parent) {
    Children& children = to[{child.kind->name, parent}];
    children.first = child.kind;
    children.second.emplace_back(child.uuid);
  }

  std::string describe(const Edit& edit) const {
    const ovsdb::Row* const stored = store_.find(edit.kind->table, edit.uuid);
    const auto name = column(stored ? *stored : edit.columns, edit.kind->name_column).as_string();
    return std::string(edit.kind->called) + ' ' + name.value_or(edit.uuid.text());
  }

  const Edit* edit_of(const Uuid& uuid) const {
    const auto found = by_uuid_.find(uuid);
    return found == by_uuid_.end() ? nullptr : found->second;
  }

  /// Returns the row if it is the owner's, and adds a guard that it still is.
  Result<const ovsdb::Row*> own_row(const RowKind& kind, const Uuid& uuid, bool may_be_shared = false) {
    const Edit subject{.kind = &kind, .uuid = uuid};
    const ovsdb::Row* const row = store_.find(kind.table, uuid);
    if (!row) return fail(ErrorCode::precondition, describe(subject) + " does not exist");
    if (!may_be_shared && !owner_.owns(*row))
      return fail(ErrorCode::denied, describe(subject) + " belongs to another manager");
    if (!guarded_.insert(uuid).second) return row;
    ovsdb::Where where = ovsdb::by_uuid(uuid);
    if (const std::string* const mark = mark_of(*row))
      where.push_back({"external_ids", "includes", ovsdb::Value::string_map({{kOwnerKey, *mark}})});
    guards_.push_back(ovsdb::Wait{kind.table, std::move(where), {"external_ids"}, false, {}});
    return row;
  }

  void guard_values(const Edit& edit, const ovsdb::Row& row, std::vector<std::string> columns) {
    std::erase_if(columns,
                  [&](const std::string& name) { return !store_.has_column(edit.kind->table, name); });
    if (!columns.empty()) guards_.push_back(unchanged(edit.kind->table, edit.uuid, row, std::move(columns)));
  }

  Result<> check_name_is_free(const Edit& edit) const {
    const auto name = column(edit.columns, edit.kind->name_column).as_string();
    for (const Uuid& holder : name ? store_.named(*edit.kind, *name) : std::vector<Uuid>{}) {
      const Edit* const other = edit_of(holder);
      if (!other || (other->verb != Edit::Verb::remove && !other->columns.contains(edit.kind->name_column)))
        return fail(ErrorCode::precondition,
                    "another " + std::string(edit.kind->called) + " already has the name " + *name);
    }
    return {};
  }

  Result<> add_to_parent(const Edit& edit) {
    if (!edit.kind->parent) return {};
    const Edit* const parent = edit.parent ? edit_of(*edit.parent) : nullptr;
    if (!edit.parent || (parent && parent->verb == Edit::Verb::remove))
      return fail(ErrorCode::precondition, describe(edit) + " has no " + edit.kind->parent().called);
    if (!parent || parent->verb != Edit::Verb::create)
      KILN_TRY(own_row(edit.kind->parent(), *edit.parent, edit.shares_parent));
    note_child(added_, edit, *edit.parent);
    return {};
  }

  Result<> take_from_parents(const Edit& edit) {
    for (const Uuid& parent : store_.parents_of(*edit.kind, edit.uuid)) {
      KILN_TRY(own_row(edit.kind->parent(), parent, edit.shares_parent));
      const Edit* const of_parent = edit_of(parent);
      if (!of_parent || of_parent->verb != Edit::Verb::remove) note_child(taken_, edit, parent);
    }
    return {};
  }

  ovsdb::Value children_given_to(const Uuid& parent, const RowKind& kind) const {
    ovsdb::Set children;
    for (const Edit& edit : edits_)
      if (edit.kind == &kind && edit.parent == parent) children.emplace_back(edit.uuid);
    return ovsdb::Value::set(std::move(children));
  }

  Result<> create(const Edit& edit) {
    const RowKind& kind = *edit.kind;
    if (!owner_.owns(edit.columns))
      return fail(ErrorCode::denied, describe(edit) + " lacks the ownership mark");
    if (store_.find(kind.table, edit.uuid))
      return fail(ErrorCode::precondition, describe(edit) + " already exists");
    KILN_TRY(check_name_is_free(edit));
    KILN_TRY(add_to_parent(edit));
    if (const ovsdb::Value& name = column(edit.columns, kind.name_column);
        !name.empty() && !kind.unique_names)
      inserts_.push_back(
          ovsdb::Wait{kind.table, {{kind.name_column, "==", name}}, {kind.name_column}, true, {}});
    ovsdb::Row row = edit.columns;
    for (const RowKind* const below : store_.kinds_in(kind))
      if (below->required_by_parent) row[below->held_in] = children_given_to(edit.uuid, *below);
    inserts_.push_back(ovsdb::Insert{kind.table, std::move(row), edit.uuid, {}});
    return {};
  }

  Result<> update(const Edit& edit) {
    KILN_TRY_ASSIGN(const ovsdb::Row* const row, own_row(*edit.kind, edit.uuid));
    if (edit.columns.contains("external_ids") && !owner_.owns(edit.columns))
      return fail(ErrorCode::denied, describe(edit) + " would lose its ownership mark");
    KILN_TRY(check_name_is_free(edit));
    std::vector<std::string> columns;
    for (const auto& [name, value] : edit.columns) columns.push_back(name);
    guard_values(edit, *row, std::move(columns));
    if (!edit.columns.empty())
      changes_.push_back(ovsdb::Update{edit.kind->table, ovsdb::by_uuid(edit.uuid), edit.columns});
    if (!edit.parent || store_.parents_of(*edit.kind, edit.uuid) == std::vector{*edit.parent}) return {};
    KILN_TRY(take_from_parents(edit));
    return add_to_parent(edit);
  }

  Result<> remove(const Edit& edit) {
    KILN_TRY_ASSIGN(const ovsdb::Row* const row, own_row(*edit.kind, edit.uuid));
    if (is_protected(*row)) return fail(ErrorCode::denied, describe(edit) + " is protected from deletion");
    std::vector<std::string> holders;
    for (const RowKind* const kind : store_.kinds_in(*edit.kind)) holders.emplace_back(kind->held_in);
    for (const UnmanagedChildren& children : edit.kind->unmanaged_children)
      if (std::ranges::count(holders, children.column) == 0) holders.emplace_back(children.column);
    // The server deletes the children with their parent.
    for (const std::string& name : holders)
      for (const Uuid& uuid : column(*row, name).as_uuids())
        if (const Edit* const child = edit_of(uuid);
            !child || (child->verb != Edit::Verb::remove && !child->parent))
          return fail(ErrorCode::denied, "deleting " + describe(edit) + " would also delete the row " +
                                             uuid.text() + " in its column `" + name + '`');
    guard_values(edit, *row, std::move(holders));
    changes_.push_back(ovsdb::Delete{edit.kind->table, ovsdb::by_uuid(edit.uuid)});
    return take_from_parents(edit);
  }

  const std::vector<Edit>& edits_;
  const RowStore& store_;
  const Owner& owner_;
  std::map<Uuid, const Edit*> by_uuid_;
  std::set<Uuid> guarded_;
  ovsdb::Transaction guards_;
  ovsdb::Transaction changes_;
  ovsdb::Transaction inserts_;
  std::map<Holder, Children> added_;
  std::map<Holder, Children> taken_;
};

}  // namespace

ovsdb::Wait unchanged(const std::string& table, const Uuid& uuid, const ovsdb::Row& row,
                      std::vector<std::string> columns) {
  ovsdb::Row old;
  for (const std::string& name : columns)
    if (const auto found = row.find(name); found != row.end()) old.insert(*found);
  return {table, ovsdb::by_uuid(uuid), std::move(columns), true, {std::move(old)}};
}

Result<ovsdb::Transaction> transaction_for(const std::vector<Edit>& edits, const RowStore& store,
                                           const Owner& owner) {
  return TransactionBuilder(edits, store, owner).build();
}

}  // namespace kiln::rows
