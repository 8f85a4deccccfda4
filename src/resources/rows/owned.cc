#include "resources/rows/owned.h"

#include <algorithm>
#include <iterator>
#include <unordered_map>

#include "ovsdb/prefetch.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/rows/adoption.h"
#include "resources/rows/renames.h"
#include "rows/identity.h"
#include "rows/owner.h"

namespace kiln::resources {
namespace {

/// A load balancer has a `name` too, but may share it.
bool is_known_by_name(const RowKind& kind) {
  return kind.find_key("name") != nullptr && kind.identity.empty();
}

/// Where rows have a name of their own, it is what others know them by: the interface of a VM has that of its
/// port (iface-id). So a row follows its name to wherever the file has it now, also where two exchange their
/// places; `moved` says what else it was. A unique identity counts as a name.
class Owners {
 public:
  Owners(const Context& context, const RowKind& kind, const RowsSeen& rows)
      : context_(context), kind_(kind), rows_(rows), wanted_(context.desired.rows_of(kind)) {
    for (const auto& [key, spec] : wanted_) {
      if (kind.unique_identity) by_name_[rows::identity_of(spec)] = &spec;
      if (is_known_by_name(kind)) by_name_[spec.row_name()] = &spec;
      const std::string former = former_key(spec);
      if (former.empty() || !marked(key).empty() || marked(former).empty()) continue;
      // What a row itself says goes before what its parent does.
      const RowSpec*& renamed = by_former_key_[former];
      if (!renamed || !spec.moved.empty()) renamed = &spec;
    }
  }

  /// Whose the row with the mark of `key` is: null if the file has it no more.
  const RowSpec* owner_of(const std::string& key, const ovsdb::Row& row) {
    if (const auto renamed = by_former_key_.find(key); renamed != by_former_key_.end())
      return renamed->second;
    const RowSpec* named = wanted_as(row);
    if (named && (named->key() == key || may_take_another(*named))) return named;
    const auto found = wanted_.find(key);
    if (found != wanted_.end()) return &found->second;
    if (!heirs_) find_heirs();
    const auto heir = heirs_->find(key);
    return heir == heirs_->end() ? nullptr : heir->second;
  }

 private:
  /// A spec without a row takes the leftover row of a former key. This covers the revert of a rename, and the
  /// generated rows that are named after a renamed one.
  void find_heirs() {
    heirs_.emplace();
    // A saved plan with the first defaults deletes such a row, and creates another.
    if (kind_.unique_identity || context_.desired.defaults_version == kFirstDefaults) return;
    const network::FormerKeys keys = former_keys(context_);
    for (const auto& [key, spec] : wanted_) {
      if (!marked(key).empty() || is_renamed(spec)) continue;
      if (is_known_by_name(kind_) && rows_.names().contains(spec.row_name())) continue;
      for (const std::string& former : keys.of(spec)) {
        const std::vector<Uuid> own = marked(former);
        const bool is_leftover = own.size() == 1 && !by_former_key_.contains(former) &&
                                 wanted_as(rows_.rows().at(own.front())) == nullptr;
        // The revert of a protected row is protected too.
        if (is_leftover && !spec.protect && rows::is_protected(rows_.rows().at(own.front()))) continue;
        if (is_leftover && heirs_->emplace(former, &spec).second) break;
      }
    }
  }

  std::string former_key(const RowSpec& spec) const {
    if (!spec.moved.empty() || !spec.kind->parent) return spec.moved;
    const RowSpec* on = context_.desired.find(spec.kind->parent(), spec.parent);
    const std::string above = on ? former_key(*on) : "";
    return above.empty() ? "" : above + '/' + spec.name;
  }
  bool is_renamed(const RowSpec& spec) const {
    const auto found = by_former_key_.find(former_key(spec));
    return found != by_former_key_.end() && found->second == &spec;
  }
  std::vector<Uuid> marked(const std::string& key) const {
    return rows_.owned(context_.mark({kind_.name, key}));
  }
  const RowSpec* wanted_as(const ovsdb::Row& row) const {
    if (by_name_.empty()) return nullptr;
    const auto found =
        by_name_.find(kind_.unique_identity ? rows::identity_of(kind_, row)
                                            : column(row, kind_.name_column).as_string().value_or(""));
    return found == by_name_.end() ? nullptr : found->second;
  }

  /// It has no row, or one that goes to another of which the same holds: nobody's row is left over.
  bool may_take_another(const RowSpec& spec) {
    std::vector<const RowSpec*> chain;
    bool may = true;
    for (const RowSpec* at = &spec; at;) {
      const auto [known, is_new] = may_take_another_.emplace(at, true);  // true: the chain is a ring
      may = known->second;
      if (!is_new) break;
      chain.push_back(at);
      const std::vector<Uuid> own = marked(at->key());
      const RowSpec* next = own.size() == 1 ? wanted_as(rows_.rows().at(own.front())) : nullptr;
      may = own.empty() && !is_renamed(*at);
      at = next == at ? nullptr : next;
    }
    for (const RowSpec* one : chain) may_take_another_[one] = may;
    return may;
  }

  const Context& context_;
  const RowKind& kind_;
  const RowsSeen& rows_;
  const Rows& wanted_;
  std::unordered_map<std::string, const RowSpec*> by_name_;
  std::map<std::string, const RowSpec*> by_former_key_;
  std::map<const RowSpec*, bool> may_take_another_;
  std::optional<std::map<std::string, const RowSpec*>> heirs_;  ///< by former key
};

bool has_moves(const Desired& desired, const RowKind& kind) {
  return std::ranges::any_of(desired.rows_of(kind),
                             [](const auto& row) { return !row.second.moved.empty(); }) ||
         (kind.parent && has_moves(desired, kind.parent()));
}

bool has_own_name(const RowSpec& spec, const ovsdb::Row& row) {
  const std::string* const text = column(row, spec.kind->name_column).only_string();
  return text && *text == spec.row_name();
}

/// Whether the row is in the block of the file's parent, as far as the northbound tells.
bool is_in_place(const Context& context, const RowSpec& spec, const Uuid& row) {
  if (!spec.kind->parent) return true;
  const RowSpec* on = context.desired.find(spec.kind->parent(), spec.parent);
  const std::optional<Uuid> parent = on ? row_of(context, *on) : std::nullopt;
  return parent && std::ranges::count(rows_in(context, *spec.kind).holders_of(row), *parent) > 0;
}

}  // namespace

std::vector<Uuid> OwnedRows::holders_of(const Uuid& row) const {
  if (!parents_) return {};
  if (!held_) {
    held_.emplace();
    for (const auto& [uuid, parent] : parents_->rows())
      for (const Uuid& child : column(parent, kind_.held_in).as_uuids()) held_->emplace_back(child, uuid);
    std::ranges::sort(*held_);
  }
  std::vector<Uuid> holders;
  for (auto at = std::ranges::lower_bound(*held_, std::pair(row, Uuid{}));
       at != held_->end() && at->first == row; ++at)
    holders.push_back(at->second);
  return holders;
}

const OwnedRows::ByKey& OwnedRows::wanted() const {
  if (!wanted_) {
    wanted_.emplace().reserve(owners_.size());
    for (const auto& [spec, uuid] : owners_) (*wanted_)[spec->key()].push_back(*uuid);
  }
  return *wanted_;
}

OwnedRows::OwnedRows(const Context& context, const RowKind& kind)
    : kind_(kind), parents_(kind.parent ? rows_seen(context.facts, kind.parent()) : nullptr) {
  const RowsSeen* rows = rows_seen(context.facts, kind);
  if (!rows) return;
  const Rows& specs = context.desired.rows_of(kind);
  // A row with the mark and the name of a spec belongs to it, unless `moved` or another spec may claim it.
  const bool follows_names = is_known_by_name(kind);
  const bool marks_decide =
      !kind.unique_identity && (!follows_names || kind.unique_names) && !has_moves(context.desired, kind);
  std::optional<Owners> owners;
  bool may_have_copies = false;
  owners_.reserve(std::min(specs.size(), rows->marks().size()));
  in_place.reserve(owners_.capacity());
  const std::string prefix = context.mark({kind.name, ""});
  auto spec = specs.begin();  // specs and marks are both sorted by key
  for (auto at = rows->marks().lower_bound(prefix);
       at != rows->marks().end() && at->first.starts_with(prefix); ++at) {
    ovsdb::prefetch_at(rows->marked_rows(), rows->marks().index_of(at), std::identity());
    const std::string_view key = at->first.substr(prefix.size());
    const ovsdb::Row& row = *rows->marked_rows()[rows->marks().index_of(at)];
    while (spec != specs.end() && spec->first < key) ++spec;
    const RowSpec* const marked = spec != specs.end() && spec->first == key ? &spec->second : nullptr;
    const RowSpec* owner = marked;
    if (!marks_decide || !marked || (follows_names && !has_own_name(*marked, row))) {
      if (!owners) owners.emplace(context, kind, *rows);
      owner = owners->owner_of(std::string(key), row);
    }
    if (!owner) {
      unwanted.emplace(key, at->second);
      continue;
    }
    may_have_copies =
        may_have_copies || owner != marked || (!in_place.empty() && in_place.back().spec == owner);
    owners_.emplace_back(owner, &at->second);
    if (owner == marked) in_place.push_back({.spec = marked, .uuid = &at->second, .row = &row});
  }
  if (may_have_copies)
    std::erase_if(in_place, [&](const InPlace& one) { return wanted().at(one.spec->key()).size() > 1; });
}

std::optional<Uuid> row_of(const Context& context, const RowSpec& spec) {
  const RowKind& kind = *spec.kind;
  const OwnedRows::ByKey& owned = rows_in(context, kind).wanted();
  if (const auto own = owned.find(spec.key()); own != owned.end()) return own->second.front();
  const RowsSeen* rows = context.desired.cluster.adopt ? rows_seen(context.facts, kind) : nullptr;
  if (!rows) return std::nullopt;
  if (kind.name_column[0] == '\0') {
    const std::map<std::string, Uuid>& adopted = adopted_rows(context, kind);
    const auto found = adopted.find(spec.key());
    return found == adopted.end() ? std::nullopt : std::optional(found->second);
  }
  // Of several with one name, where the schema allows that, only one with the same identity is adopted.
  const auto [first, last] = rows->names().equal_range(spec.row_name());
  std::vector<Uuid> named;
  for (auto at = first; at != last; ++at)
    if (std::next(first) == last ||
        (!kind.identity.empty() &&
         rows::identity_of(kind, rows->rows().at(at->second)) == rows::identity_of(spec)))
      named.push_back(at->second);
  const bool nobodys = named.size() == 1 &&
                       is_adoptable(rows->rows().at(named.front()), context.desired.cluster.adopt_api) &&
                       is_in_place(context, spec, named.front());
  return nobodys ? std::optional(named.front()) : std::nullopt;
}

Uuid uuid_of(const Context& context, const RowSpec& spec) {
  if (const auto row = row_of(context, spec)) return *row;
  return fresh_uuid(context.facts, *spec.kind, context.mark(row_id(spec)));
}

Uuid fresh_uuid(const Facts& facts, const RowKind& kind, const std::string& mark) {
  const RowsSeen* rows = rows_seen(facts, kind);
  const auto is_of_another = [&](const Uuid& uuid) {
    const ovsdb::Row* row = find_row(rows, uuid);
    return row && column(*row, "external_ids").at(kOwnerKey) != mark;
  };
  Uuid uuid = row_uuid(mark);
  for (int turn = 2; is_of_another(uuid); ++turn) uuid = row_uuid(mark + '#' + std::to_string(turn));
  return uuid;
}

const OwnedRows& rows_in(const Context& context, const RowKind& kind) {
  return *context.cached<OwnedRows>([&] { return OwnedRows(context, kind); }, kind.name);
}

}  // namespace kiln::resources
