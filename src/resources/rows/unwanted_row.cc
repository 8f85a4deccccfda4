#include <algorithm>

#include "catalog/catalog.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/rows/hold.h"
#include "resources/rows/owned.h"
#include "resources/rows/referrers.h"
#include "resources/rows/rows.h"
#include "resources/steps.h"
#include "rows/columns.h"
#include "rows/global_marks.h"
#include "rows/map_keys.h"
#include "rows/owner.h"

// A row of ours that the file no longer has. One that lives only in its parent is taken from there; one that
// stands by itself is deleted after what is in it. Each of those is in the plan, and may be protected, or
// move to where the file has it now.

namespace kiln::resources {
namespace {

/// The server checks strong references before it collects garbage. A row without children is deleted in the
/// same transaction as the rows that refer to it, so it is not enough to take those from their parents.
bool must_release_references(const RowKind& kind, const ovsdb::Row& row) {
  return std::ranges::any_of(kind.keys, [&](const RowKey& key) {
    return key.strong && !column(row, key.column).empty() && catalog::kinds_in(key.refers_to()).empty();
  });
}

class UnwantedRow : public Resource {
 public:
  UnwantedRow(const Context& context, const RowKind& kind, const std::string& key, const Uuid& uuid,
              const KeysOfRows& below)
      : Resource({kind.name, key}, kCluster, {}),
        kind_(kind),
        uuid_(uuid),
        cluster_(context.desired.cluster.name) {
    needs_.push_back({listener_id(Database::northbound), "the northbound database must exist first"});
    const ovsdb::Row& row = rows_seen(context.facts, kind)->rows().at(uuid);
    if (kind.name_column[0] != '\0')
      in_use_ = why_it_stays(context, kind, column(row, kind.name_column).as_string().value_or(""));
    if (in_use_.empty()) in_use_ = why_filter_stays(context, kind, uuid);
    if (in_use_.empty()) in_use_ = why_referenced(context, kind, uuid);
    if (kind.parent) {
      taken_ = take_from_parents(context, kind, uuid);
      if (!taken_.empty() && must_release_references(kind, row))
        taken_.emplace_back(ovsdb::Delete{kind.table, ovsdb::by_uuid(uuid)});
      for (const Uuid& holder : rows_in(context, kind).holders_of(uuid)) {
        keep_with(context, holder);
        if (kind.required_by_parent) follow_parent(context, holder);
      }
    }
    for (const RowKind* each : catalog::kinds_in(kind))
      for (const Uuid& held : column(row, each->held_in).as_uuids())
        if (const auto whose = below.find(held); whose != below.end() && !each->required_by_parent)
          needs_.push_back(
              {whose->second, "its " + std::string(each->block.name) + " are deleted or moved first"});
    for (Need& need : strong_referrers(context, kind, uuid)) needs_.push_back(std::move(need));
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes{{kCluster, look_of(kind_)}};
    if (kind_.parent) probes.push_back({kCluster, look_of(kind_.parent())});
    for (const RowKind* below : catalog::kinds_in(kind_)) probes.push_back({kCluster, look_of(*below)});
    return probes;
  }
  std::optional<State> wanted() const override { return std::nullopt; }

  Observation observe(const Facts& facts) const override {
    const RowsSeen* rows = rows_seen(facts, kind_);
    if (!rows || !rows->rows().contains(uuid_)) return Absent{};
    const ovsdb::Row& row = rows->rows().at(uuid_);
    if (std::string why = protection(row); !why.empty()) return Foreign{std::move(why)};
    if (!kept_with_.empty()) return Foreign{kept_with_};
    State state;
    if (kind_.name_column[0] != '\0') state["name"] = column(row, kind_.name_column).as_string().value_or("");
    // What it carries: it goes only as it was when the plan was made.
    state.merge(rows::seen_keys(RowSpec(kind_), row));
    for (const RowKey& key : kind_.keys)
      if (std::holds_alternative<std::vector<std::string>>(key.otherwise) && !key.refers_to && !key.opt_in)
        if (const auto value = rows::column_attribute(key, column(row, key.column)))
          state[key.column] = *value;
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (kind_.parent && taken_.empty())
      return fail(ErrorCode::failed, "no " + std::string(kind_.parent().called) + " refers to it");
    if (!in_use_.empty()) return fail(ErrorCode::precondition, in_use_);
    KILN_TRY(check_api_children(facts));
    KILN_TRY(check_unmanaged_children(facts));
    Step step = make_step(change, "remove", "delete " + std::string(kind_.called) + ' ' + id().name);
    step.pool = kRows;
    step.risk = Risk::data_plane;
    auto transaction = kind_.parent ? removal_from_parent() : deletion(facts);
    if (!transaction) return std::unexpected(transaction.error());
    if (!kind_.has_external_ids)
      transaction = rows::store_marks_globally(kind_.table, std::move(*transaction));
    step.actions.push_back(Transact{Database::northbound, std::move(*transaction)});
    return only(std::move(step));
  }

 private:
  /// A parent must keep one such row. The row is therefore deleted with its parent, or after the parent has
  /// its new rows.
  void follow_parent(const Context& context, const Uuid& holder) {
    const RowKind& parent = kind_.parent();
    for (const auto& [key, row] : rows_in(context, parent).unwanted)
      if (row == holder) {
        goes_with_parent_ = true;
        needs_.push_back({{parent.name, key}, "it is deleted with its " + std::string(kind_.on)});
        return;
      }
    for (const auto& [key, spec] : context.desired.rows_of(parent))
      if (row_of(context, spec) == holder)
        for (const RowSpec* other : context.desired.rows_in(spec, kind_))
          needs_.push_back({row_id(*other), "the " + std::string(kind_.on) + " must never be empty"});
  }

  /// Where the block of a protected row went with all that was in it, nothing of it goes.
  void keep_with(const Context& context, const Uuid& holder) {
    const RowKind& parent = kind_.parent();
    const std::map<std::string, Uuid>& unwanted = rows_in(context, parent).unwanted;
    const auto found = std::ranges::find(unwanted, holder, [](const auto& named) { return named.second; });
    if (found == unwanted.end() || protection(rows_seen(context.facts, parent)->rows().at(holder)).empty())
      return;
    kept_with_ = "its " + std::string(parent.called) + ' ' + found->first + " is protected from deletion";
  }

  Result<ovsdb::Transaction> removal_from_parent() const {
    if (!goes_with_parent_) return taken_;
    return ovsdb::Transaction{ovsdb::Comment{id().text() + " is deleted with its " + kind_.on}};
  }

  /// The children that are deleted with this row must all be managed and unprotected.
  Result<ovsdb::Wait> guard_required_children(const Facts& facts, const RowKind& below) const {
    const ovsdb::Value& held = column(rows_seen(facts, kind_)->rows().at(uuid_), below.held_in);
    for (const Uuid& uuid : held.as_uuids())
      if (!protection(rows_seen(facts, below)->rows().at(uuid)).empty())
        return fail(ErrorCode::failed,
                    "deleting it would also delete a protected " + std::string(below.called));
    return ovsdb::Wait{kind_.table, ovsdb::by_uuid(uuid_), {below.held_in}, true, {{{below.held_in, held}}}};
  }

  std::size_t count_unmanaged(const Facts& facts, std::string_view name) const {
    for (const RowKind* below : catalog::kinds_in(kind_))
      if (below->held_in == name) return count_others(facts, *below);
    return column(rows_seen(facts, kind_)->rows().at(uuid_), name).as_uuids().size();
  }

  /// The provider would write its rows again, so it does not help to delete them by hand.
  Result<> check_api_children(const Facts& facts) const {
    const ovsdb::Row& row = rows_seen(facts, kind_)->rows().at(uuid_);
    for (const RowKind* below : catalog::kinds_in(kind_))
      for (const Uuid& held : column(row, below->held_in).as_uuids())
        if (const ovsdb::Row* child = find_row(rows_seen(facts, *below), held);
            below->keeps_parent && child != nullptr && is_of(*child, kApiOwner))
          return fail(ErrorCode::failed, "objects of `kiln serve` use it, such as " +
                                             rows::mark_of(*child)->substr(std::strlen(kApiOwner) + 1) +
                                             "; delete them through the API first; for a rename, set `moved` "
                                             "before the new name is applied");
    return {};
  }

  Result<> check_unmanaged_children(const Facts& facts) const {
    for (const auto& [name, called] : kind_.unmanaged_children)
      if (const std::size_t count = count_unmanaged(facts, name); count > 0)
        return fail(ErrorCode::failed,
                    "deleting it would also delete " + std::to_string(count) + " unmanaged " + called +
                        (count == 1 ? "" : "s") +
                        "; if nothing in that column is still needed, run `ovn-nbctl clear " + kind_.table +
                        ' ' + uuid_.text() + ' ' + name + '`');
    return {};
  }

  Result<ovsdb::Transaction> deletion(const Facts& facts) const {
    ovsdb::Transaction transaction;
    for (const RowKind* below : catalog::kinds_in(kind_)) {
      const bool is_guarded_below =
          std::ranges::count(kind_.unmanaged_children, std::string_view(below->held_in),
                             &UnmanagedChildren::column) > 0;
      if (!below->keeps_parent || is_guarded_below) continue;
      if (const std::size_t others = count_others(facts, *below); others > 0)
        return fail(ErrorCode::failed, "deleting it would also delete " + std::to_string(others) +
                                           " unmanaged " + below->called + (others == 1 ? "" : "s"));
      if (below->required_by_parent) {
        KILN_TRY_ASSIGN(ovsdb::Wait unchanged, guard_required_children(facts, *below));
        transaction.push_back(std::move(unchanged));
        continue;
      }
      // Ours were removed before; one that somebody adds in the meantime stops the removal.
      transaction.push_back(ovsdb::Wait{kind_.table,
                                        ovsdb::by_uuid(uuid_),
                                        {below->held_in},
                                        true,
                                        {{{below->held_in, ovsdb::Value::set({})}}}});
    }
    // Likewise for an unmanaged row that is added after the plan was made.
    const std::vector<std::string>& lacking = rows_seen(facts, kind_)->lacking().columns;
    ovsdb::Wait still_empty{kind_.table, ovsdb::by_uuid(uuid_), {}, true, {{}}};
    for (const UnmanagedChildren& children : kind_.unmanaged_children) {
      if (std::ranges::count(lacking, children.column) > 0) continue;
      still_empty.columns.emplace_back(children.column);
      still_empty.rows.front()[children.column] = ovsdb::Value::set({});
    }
    if (!still_empty.columns.empty()) transaction.push_back(std::move(still_empty));
    transaction.push_back(ovsdb::Delete{kind_.table, ovsdb::by_uuid(uuid_)});
    return transaction;
  }

  /// How many of those in it have no mark of this cluster, or cannot be looked at.
  std::size_t count_others(const Facts& facts, const RowKind& below) const {
    const RowsSeen* rows = rows_seen(facts, below);
    std::size_t others = 0;
    for (const Uuid& uuid : column(rows_seen(facts, kind_)->rows().at(uuid_), below.held_in).as_uuids()) {
      const ovsdb::Row* row = find_row(rows, uuid);
      if (!row || !is_of(*row, cluster_)) ++others;
    }
    return others;
  }

  const RowKind& kind_;
  Uuid uuid_;
  std::string cluster_;
  std::string in_use_;     ///< why it stays, or ""
  std::string kept_with_;  ///< likewise
  bool goes_with_parent_ = false;
  ovsdb::Transaction taken_;  ///< takes it from its parents
};

}  // namespace

std::unique_ptr<const Resource> unwanted_row(const Context& context, const RowKind& kind,
                                             const std::string& key, const Uuid& row,
                                             const KeysOfRows& below) {
  return std::make_unique<UnwantedRow>(context, kind, key, row, below);
}

}  // namespace kiln::resources
