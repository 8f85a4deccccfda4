#include <algorithm>
#include <array>
#include <cstdint>
#include <forward_list>
#include <ranges>
#include <set>
#include <span>

#include "base/assert.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "network/ports.h"
#include "ovsdb/prefetch.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/rows/adoption.h"
#include "resources/rows/exclusive.h"
#include "resources/rows/global_marks.h"
#include "resources/rows/hold.h"
#include "resources/rows/newer_values.h"
#include "resources/rows/owned.h"
#include "resources/rows/references.h"
#include "resources/rows/referrers.h"
#include "resources/rows/renames.h"
#include "resources/rows/row_comparer.h"
#include "resources/rows/rows.h"
#include "resources/rows/shared_vips.h"
#include "resources/rows/unchanged_rows.h"
#include "resources/steps.h"
#include "rows/columns.h"
#include "rows/global_marks.h"
#include "rows/map_keys.h"

// A row of the file. One that the file has elsewhere by now, in another block or under another name, keeps
// its row: it is taken from the one parent and given to the other in one transaction.

namespace kiln::resources {
namespace {

/// The other rows that a row is tied to. The ports of a switch mostly have the same, and then share them.
struct Ties {
  std::map<std::string_view, References> references;  ///< by column
  std::vector<Uuid> groups;  ///< of a new row: the port groups that filter its traffic
};

void refer(const Context& context, const RowValue& names, References& references) {
  const RowsSeen* rows = rows_seen(context.facts, *references.kind);
  for (const std::string& each : rows::names_in(names))
    if (const RowSpec* spec = context.desired.find(*references.kind, each)) {
      const Uuid uuid = uuid_of(context, *spec);
      references.keys.emplace(uuid, each);
      if (rows && rows->rows().contains(uuid)) references.there.insert(uuid);
    }
}

/// What few rows have.
struct Rare {
  std::string elsewhere;     ///< the parent that its row is taken from
  ovsdb::Transaction taken;  ///< which takes it
  std::string keeps_name;    ///< why, or ""
  std::optional<Foreign> refused;
  UnmanagedAcls unmanaged_acls;
  ovsdb::Row required_children;         ///< of a new row: the columns that must not be empty
  ovsdb::Transaction children_inserts;  ///< the rows in those columns
  ovsdb::Transaction recomputation;     ///< see recomputation_for()
  std::vector<Need> named;
  bool made_with_parent = false;
};

/// What all rows of a kind have in common: there may be 100,000 of them.
struct OfKind {
  OfKind(const Context& context, const RowKind& kind)
      : specs(context.desired.rows.at(kind.name)),
        cluster(context.desired.cluster.name),
        records_renames(context.desired.defaults_version != kFirstDefaults) {
    probes.push_back({kCluster, look_of(kind)});
    if (kind.parent) probes.push_back({kCluster, look_of(kind.parent())});
    for (const RowKind* below : catalog::kinds_in(kind))
      if (below->required_by_parent) required_children.push_back(below);
    for (const RowKey& key : kind.keys) {
      if (!key.refers_to) continue;
      referenced.push_back({&key, {kCluster, look_of(key.refers_to())}});
      no_ties.references[key.column] = {.kind = &key.refers_to(),
                                        .cluster = cluster,
                                        .single = key.refers_to_one(),
                                        .keys = {},
                                        .there = {}};
      if (&kind == &catalog::port_group() && &key.refers_to() == &catalog::logical_switch_port())
        for (const auto& [port, why] : ports_that_stay(context))
          no_ties.references[key.column].kept.insert(port);
    }
  }

  /// The spec and the UUID of a row's parent. Cached, because rows with the same parent are consecutive.
  const std::pair<const RowSpec*, Uuid>& parent_of(const Context& context, const RowSpec& spec) const {
    if (spec.parent != last_parent_key) {
      const RowSpec* on = context.desired.find(spec.kind->parent(), spec.parent);
      last_parent = {on, on ? uuid_of(context, *on) : Uuid{}};
      last_parent_key = spec.parent;
    }
    return last_parent;
  }

  /// The result lives as long as this object.
  const Ties& ties_of(const Context& context, const RowSpec& spec, std::vector<Uuid> groups) const {
    const auto refers_like = [&](const RowSpec* other) {
      return std::ranges::all_of(referenced, [&](const auto& each) {
        const RowKey& key = *each.first;
        return spec.at(key) == (other ? other->at(key) : key.otherwise);
      });
    };
    if (groups.empty() && refers_like(nullptr)) return no_ties;
    if (last_tied && ties.front().groups == groups && refers_like(last_tied)) return ties.front();
    last_tied = &spec;
    Ties& own = ties.emplace_front(no_ties);
    own.groups = std::move(groups);
    for (const auto& [key, probe] : referenced)
      if (spec.at(*key) != key->otherwise) refer(context, spec.at(*key), own.references.at(key->column));
    return own;
  }

  mutable std::forward_list<Ties> ties;        ///< the newest first
  mutable const RowSpec* last_tied = nullptr;  ///< the row that the newest ties were made for
  mutable std::string last_parent_key;
  mutable std::pair<const RowSpec*, Uuid> last_parent;
  SharedRows specs;
  std::string cluster;
  bool records_renames;  ///< a saved plan with the first defaults does not
  std::vector<Probe> probes;
  std::vector<std::pair<const RowKey*, Probe>> referenced;
  std::vector<const RowKind*> required_children;
  Ties no_ties;
  Rare usual;  ///< of a row that has none of it
};

ovsdb::Operation insert_into(const char* table, const Uuid& holder, const char* column, const Uuid& row) {
  ovsdb::Mutate mutate{table, ovsdb::by_uuid(holder), {}};
  mutate.mutations.push_back({column, "insert", ovsdb::Value(row)});
  return mutate;
}

class WantedRow : public Resource {
 public:
  WantedRow(const Context& context, const RowSpec& spec, std::shared_ptr<const OfKind> common)
      : Resource(row_id(spec), kCluster, spec.places.self),
        common_(std::move(common)),
        spec_(spec),
        kind_(*spec.kind),
        row_(row_of(context, spec)),
        ties_(
            common_->ties_of(context, spec, row_ ? std::vector<Uuid>() : groups_of_new_row(context, spec))) {
    if (kind_.parent) {
      const auto& [on, uuid] = common_->parent_of(context, spec);
      parent_ = uuid;
      if (row_) find_place(context);
      if (kind_.required_by_parent && on && !row_of(context, *on)) own_rare().made_with_parent = true;
    }
    if (std::vector<Need> named = named_rows(context, spec); !named.empty())
      own_rare().named = std::move(named);
    find_refusal(context);
    if (!row_) {
      find_ignored_keys({});
      add_required_children(context);
      return;
    }
    const auto& wanted = rows_in(context, kind_).wanted();
    const auto own = wanted.find(spec.key());
    copied_ = own != wanted.end() && own->second.size() > 1;
    const ovsdb::Row& row = rows_seen(context.facts, kind_)->rows().at(*row_);
    find_ignored_keys(row);
    if (ovsdb::Transaction more = recomputation_for(context, spec, *row_); !more.empty())
      own_rare().recomputation = std::move(more);
    if (is_exclusive(spec)) own_rare().unmanaged_acls = unmanaged_acls(context, spec, row);
    const auto mark = column(row, "external_ids").at(kOwnerKey);
    marked_ = mark == own_mark();
    notes_ = rows::only_note_differs(spec, row);
    if (!has_name()) return;
    std::string why =
        why_it_keeps_its_name(context, spec, name_in(row), !marked_ && !mark.value_or("").empty());
    if (why.empty() && name_in(row) != spec.row_name()) why = why_named(context, kind_, *row_);
    if (!why.empty()) own_rare().keeps_name = std::move(why);
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> all = common_->probes;
    for (const auto& [key, probe] : common_->referenced) all.push_back(probe);
    if (is_exclusive(spec_)) all.push_back({kCluster, look_of(catalog::acl())});
    return all;
  }

  std::vector<Need> needs() const override {
    std::vector<Need> needs = rare().named;
    needs.push_back(need_of_container(spec_));
    for (const auto& [name, references] : ties_.references)
      for (const auto& [uuid, key] : references.keys)
        needs.push_back(need_of_reference(*references.kind, key, references.there.contains(uuid)));
    return needs;
  }

  std::optional<State> wanted() const override {
    State state;
    if (has_name()) state["name"] = own_name();
    for (const RowKey& key : kind_.keys) {
      if ((key.is_map() && !key.derived) || (!row_ && is_silent_default(key)) || !is_compared(key)) continue;
      if (key.refers_to)
        ties_.references.at(key.column).show(rows::names_in(spec_.at(key)), key.column, state);
      else if (auto value = rows::column_attribute(key, rows::column_value(key, spec_)))
        state[key.column] = std::move(*value);
    }
    state.merge(rows::wanted_keys(spec_));
    if (notes_) state[kKeysKey] = rows::wanted_note(spec_);
    if (has_label()) state[kind_.label_column] = label();
    if (row_ || spec_.protect) state["protect"] = spec_.protect;
    if (row_ && is_exclusive(spec_)) state[kUnmanagedAcls] = std::set<std::string>();
    for (const auto& [key, value] : address_records())
      if (row_ && !value.empty()) state[key] = std::string(value);
    if (row_ && !marked_) state[kOwnerKey] = own_mark();
    if (!rare().elsewhere.empty()) state[kind_.on] = spec_.parent;
    return state;
  }

  Observation observe(const Facts& facts) const override {
    const RowsSeen* rows = rows_seen(facts, kind_);
    for (const Probe& probe : common_->probes | std::views::drop(rows ? 1 : 0))  // the first is for `rows`
      if (std::holds_alternative<Unknown>(facts.at(probe)))
        return Unknown{*facts.unknown(kCluster, probe.look)};
    for (const auto& [key, probe] : common_->referenced)
      if (!is_ignored(*key) && std::holds_alternative<Unknown>(facts.at(probe)))
        return Unknown{*facts.unknown(kCluster, probe.look)};
    if (is_exclusive(spec_))
      if (auto why = facts.unknown(kCluster, look_of(catalog::acl()))) return Unknown{std::move(*why)};
    if (!rows) return Absent{};
    if (std::string why = rows::missing_column(spec_, *rows); !why.empty())
      return Foreign{std::move(why), Reason::not_possible};
    if (rare().refused) return *rare().refused;
    if (copied_)
      return Foreign{"more than one row of " + std::string(kind_.table) + " has the ownership mark " +
                     own_mark()};
    const ovsdb::Row* row = row_ && rows->rows().contains(*row_) ? &rows->rows().at(*row_) : nullptr;
    if (std::string why = why_name_is_taken(*rows, row); !why.empty()) return Foreign{std::move(why)};
    if (!row) return Absent{};
    return state_of(*row, facts);
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (!row_ && change.verb != Verb::create) return fail(ErrorCode::failed, "its row does not exist");
    if (has_name() && change.touches("name") && !rare().keeps_name.empty())
      return fail(ErrorCode::precondition, rare().keeps_name);
    const bool is_new = change.verb == Verb::create;
    Step step = make_row_step(change, title_of(change));
    if (kind_.steers == Steers::always || (kind_.steers == Steers::when_changed && !is_new) ||
        change.touches(kUnmanagedAcls))
      step.risk = Risk::data_plane;
    ovsdb::Transaction transaction = is_new ? creation(facts) : update(change, facts);
    if (!kind_.has_external_ids)
      transaction = rows::store_marks_globally(kind_.table, std::move(transaction));
    step.actions.push_back(Transact{Database::northbound, std::move(transaction)});
    return only(std::move(step));
  }

  Span span_of(const std::string& attribute) const override {
    if (attribute == kOwnerKey) return spec_.places.at("moved");
    if (attribute == kUnmanagedAcls) return spec_.places.at("exclusive");
    const std::size_t colon = std::min(attribute.find(':'), attribute.size());  // "other_config:mcast_snoop"
    const auto key = std::ranges::find(kind_.keys, std::string_view(attribute).substr(0, colon),
                                       [](const RowKey& each) { return each.column; });
    if (key == kind_.keys.end()) return spec_.places.at(attribute);
    std::string written(key->field.name);
    if (colon < attribute.size()) written.append(1, '.').append(attribute, colon + 1);
    return spec_.places.at(written);
  }

  SharedText shorthand() const override { return spec_.origin; }

 private:
  const Rare& rare() const { return rare_ ? *rare_ : common_->usual; }
  Rare& own_rare() {
    if (!rare_) rare_ = std::make_unique<Rare>();
    return *rare_;
  }
  /// In the northbound; of one that has none its key.
  std::string own_name() const { return has_name() ? spec_.row_name() : spec_.key(); }
  std::string own_mark() const { return owner_mark(common_->cluster, id()); }
  bool has_name() const { return kind_.name_column[0] != '\0'; }
  bool has_label() const { return kind_.label_column[0] != '\0'; }
  std::string label() const { return rows::label_of(spec_); }
  bool is_ignored(const RowKey& key) const {
    return (ignored_ >> static_cast<std::size_t>(&key - kind_.keys.data()) & 1U) != 0;
  }
  /// The name and the label are handled separately.
  bool is_compared(const RowKey& key) const {
    return !is_ignored(key) && !is_name(key) && std::string_view(key.column) != kind_.label_column;
  }
  bool is_name(const RowKey& key) const {
    return has_name() && std::string_view(key.column) == kind_.name_column;
  }
  std::string name_in(const ovsdb::Row& row) const {
    return column(row, kind_.name_column).as_string().value_or("");
  }

  std::array<std::pair<const char*, std::string_view>, 2> address_records() const {
    const network::Allocation allocation = network::allocation_of(spec_);
    return {{{kAllocatedKey, allocation.ips}, {kKeptMacKey, allocation.mac}}};
  }

  /// True if the configuration now gives the port the addresses in a record, as an import does. The record
  /// then stays. So does that of a switch whose DHCP options are written, or come from its router.
  bool is_written(const std::string& record) const {
    if (spec_.derives_mac && parse_mac(record)) return false;
    if (&kind_ == &catalog::logical_switch()) return true;
    if (&kind_ == &catalog::logical_router_port()) return record == network::mac_of(spec_);
    if (!kind_.find_key("addresses")) return false;
    const std::vector<std::string> words = split(join(network::address_entries(spec_), " "), ' ');
    return std::ranges::all_of(split(record, ' '),
                               [&](const std::string& word) { return std::ranges::count(words, word) > 0; });
  }

  /// What any new row has goes without saying.
  bool is_silent_default(const RowKey& key) const {
    return spec_.at(key) == key.otherwise &&
           std::ranges::count(kind_.telling, std::string_view(key.column)) == 0;
  }

  void find_ignored_keys(const ovsdb::Row& row) {
    KILN_ASSERT(kind_.keys.size() <= 32);
    for (std::size_t at = 0; at < kind_.keys.size(); ++at) {
      const RowKey& key = kind_.keys[at];
      const bool has_no_references =
          key.refers_to && spec_.at(key) == key.otherwise && column(row, key.column).empty();
      if ((has_no_references && std::ranges::count(kind_.telling, std::string_view(key.column)) == 0) ||
          spec_.empties(key.column) || !rows::manages(key, spec_, row))
        ignored_ |= 1U << at;
    }
  }

  void find_refusal(const Context& context) {
    if (std::string why = newer_value_in(context, spec_); !why.empty())
      own_rare().refused = Foreign{std::move(why), Reason::not_possible};
    const std::optional<Uuid> other =
        kind_.unique_identity ? row_with_identity(context, spec_) : std::nullopt;
    if (!other || is_of(rows_seen(context.facts, kind_)->rows().at(*other), common_->cluster) ||
        other == row_)
      return;
    const std::vector<std::string> keys(kind_.identity.begin(), kind_.identity.end());
    own_rare().refused = Foreign{"a " + std::string(kind_.called) + " with the same `" +
                                 join(keys, "` and `") + "` already exists and is not managed by kiln"};
  }

  /// The database refuses a new row without these children, so its own transaction inserts them.
  void add_required_children(const Context& context) {
    for (const RowKind* below : common_->required_children) {
      const std::vector<const RowSpec*> specs = context.desired.rows_in(spec_, *below);
      if (specs.empty()) continue;
      const auto of_kind = std::make_shared<const OfKind>(context, *below);
      ovsdb::Set uuids;
      for (const RowSpec* spec : specs) {
        uuids.emplace_back(uuid_of(context, *spec));
        const WantedRow child(context, *spec, of_kind);
        if (!child.row_) own_rare().children_inserts.emplace_back(child.insertion(context.facts));
      }
      own_rare().required_children[below->held_in] = ovsdb::Value::set(std::move(uuids));
    }
  }

  /// The parent that has its row, if that is another than its own, and what takes it from there.
  void find_place(const Context& context) {
    const std::vector<Uuid> holders = rows_in(context, kind_).holders_of(*row_);
    if (holders.empty() || std::ranges::find(holders, parent_) != holders.end()) return;
    const RowsSeen* parents = rows_seen(context.facts, kind_.parent());
    const std::string name =
        column(parents->rows().at(holders.front()), kind_.parent().name_column).as_string().value_or("");
    // Two switches may have one name (ovn-nb(5)).
    own_rare().elsewhere = name.empty() || name == spec_.parent ? name + '#' + holders.front().text() : name;
    own_rare().taken = take_from_parents(context, kind_, *row_);
  }

  /// Who has the name, where it is not free; or "". Where the schema allows two of a name, a second one would
  /// be legal, and wrong.
  std::string why_name_is_taken(const RowsSeen& rows, const ovsdb::Row* row) const {
    if (!has_name() || (row && ((marked_ && !kind_.unique_names) || name_in(*row) == own_name()))) return "";
    const auto named = rows.names().find(own_name());
    if (named == rows.names().end()) return "";
    if (!kind_.identity.empty() && is_of(rows.rows().at(named->second), common_->cluster))
      return "";  // may be shared
    const bool goes = kind_.unique_names && is_of(rows.rows().at(named->second), common_->cluster);
    if (row && goes) return "";  // in the same transaction
    const std::string called = kind_.called;
    return (called.find_first_of("aeiouAH") == 0 ? "an " : "a ") + called + ' ' + own_name() +
           " already exists and " + (goes ? "must be renamed first" : "is not managed by kiln");
  }

  Observation state_of(const ovsdb::Row& row, const Facts& facts) const {
    State state;
    if (has_name()) state["name"] = name_in(row);
    for (const RowKey& key : kind_.keys) {
      if (!is_compared(key)) continue;
      const ovsdb::Value& value = column(row, key.column);
      if (key.refers_to)
        ties_.references.at(key.column)
            .show(ties_.references.at(key.column).names(value, facts), key.column, state);
      else if (const auto attribute = rows::column_attribute(key, value))
        state[key.column] = *attribute;
    }
    state.merge(rows::seen_keys(spec_, row));
    if (notes_) state[kKeysKey] = rows::seen_note(row);
    if (has_label()) state[kind_.label_column] = column(row, kind_.label_column).as_string().value_or("");
    state["protect"] = !protection(row).empty();
    for (const auto& [key, wanted] : address_records())
      if (auto record = column(row, "external_ids").at(key);
          record && (!wanted.empty() || !is_written(*record)))
        state[key] = std::move(*record);
    if (is_exclusive(spec_)) state[kUnmanagedAcls] = descriptions_of(rare().unmanaged_acls);
    const auto mark = column(row, "external_ids").at(kOwnerKey);
    for (const char* name : kind_.emptied) {
      const std::string value = rows::text_of(column(row, name));
      if (value.empty() || !spec_.empties(name)) continue;
      if (!mark)
        return Foreign{"the " + std::string(kind_.called) + ' ' + own_name() + " has " + name + ' ' + value +
                       ", which is not in the configuration, so it is not adopted"};
      state[name] = value;
    }
    if (!marked_ && mark) state[kOwnerKey] = *mark;
    if (!rare().elsewhere.empty()) state[kind_.on] = rare().elsewhere;
    return state;
  }

  std::string title_of(const Change& change) const {
    const std::string thing = std::string(kind_.called) + ' ';
    if (const std::string from = kind_.parent ? was(change, kind_.on) : ""; !from.empty())
      return "move " + thing + own_name() + " from " + from + " to " + spec_.parent;
    if (has_name() && change.touches("name") && !was(change, kOwnerKey).empty())
      return "rename " + thing + was(change, "name") + " to " + own_name();
    return (change.verb == Verb::create ? "create " : "update ") + thing + own_name();
  }

  ovsdb::Row columns(bool is_new = false) const {
    ovsdb::Row row;
    row.reserve(kind_.keys.size() + 2);  // the name, and external_ids
    if (has_name()) row.emplace(kind_.name_column, own_name());
    for (const RowKey& key : kind_.keys)
      if (!(is_new && is_unused(key)) && is_compared(key))
        row.emplace(key.column,
                    key.refers_to ? ties_.references.at(key.column).value() : rows::column_value(key, spec_));
    if (has_label()) row.emplace(kind_.label_column, label().empty() ? ovsdb::Value() : label());
    return row;
  }

  /// A new row says nothing there: the schema may not have the column.
  bool is_unused(const RowKey& key) const {
    return (key.since[0] != '\0' || key.is_map() || key.refers_to) && spec_.at(key) == key.otherwise;
  }

  ovsdb::Insert insertion(const Facts& facts) const {
    ovsdb::Row row = columns(true);
    const std::string mark = own_mark();
    row["external_ids"] =
        marked(mark, spec_.protect, rows::wanted_note(spec_), network::allocation_of(spec_));
    row.insert(rare().required_children.begin(), rare().required_children.end());
    row.shrink_to_fit();
    return {kind_.table, std::move(row), fresh_uuid(facts, kind_, mark), {}};
  }

  ovsdb::Transaction creation(const Facts& facts) const {
    if (rare().made_with_parent) return {ovsdb::Comment{id().text() + " is created with its " + kind_.on}};
    ovsdb::Insert insert = insertion(facts);
    const Uuid uuid = *insert.uuid;
    ovsdb::Transaction transaction = rare().children_inserts;
    transaction.reserve(2 + ties_.groups.size());
    transaction.push_back(std::move(insert));
    if (kind_.parent) transaction.push_back(give_to_parent(uuid));
    for (const Uuid& group : ties_.groups)
      transaction.push_back(insert_into(catalog::port_group().table, group, "ports", uuid));
    return transaction;
  }

  ovsdb::Transaction update(const Change& change, const Facts& facts) const {
    ovsdb::Row changed;
    for (auto& [name, value] : columns())
      if (change.touches(name) && !ties_.references.contains(name)) changed.emplace(name, std::move(value));
    for (const char* name : kind_.emptied)
      if (change.touches(name) && spec_.empties(name))
        changed.emplace(name, std::string_view(name) == "type" ? ovsdb::Value("") : ovsdb::Value::set({}));
    for (const char* name : kind_.emptied)
      if (const char* filled = column_filled_from(kind_, name);
          filled && change.touches(name) && spec_.empties(name))
        changed.emplace(filled, ovsdb::Value::set({}));
    const ovsdb::Where where = ovsdb::by_uuid(*row_);
    ovsdb::Transaction transaction = rare().recomputation;
    if (change.touches(kOwnerKey))
      transaction.push_back(ovsdb::Mutate{kind_.table, where, set_mark(change, own_mark())});
    if (!changed.empty()) transaction.push_back(ovsdb::Update{kind_.table, where, std::move(changed)});
    const ovsdb::Row& row = rows_seen(facts, kind_)->rows().at(*row_);
    for (const auto& [name, references] : ties_.references)
      if (change.touches(std::string(name)) && !spec_.empties(name))
        for (ovsdb::Mutation& each :
             references.change(std::string(name), column(row, std::string(name)), facts))
          transaction.push_back(ovsdb::Mutate{kind_.table, where, {std::move(each)}});
    if (auto keys = rows::change_keys(spec_, change); !keys.empty())
      transaction.push_back(ovsdb::Mutate{kind_.table, where, std::move(keys)});
    if (change.touches(kUnmanagedAcls))
      transaction.push_back(
          ovsdb::Mutate{kind_.table, where, {remove_unmanaged_acls(rare().unmanaged_acls)}});
    for (const auto& [key, value] : address_records())
      if (change.touches(key))
        transaction.push_back(ovsdb::Mutate{kind_.table, where, set_record(key, value)});
    if (const auto from = read_owner_mark(common_->cluster, was(change, kOwnerKey));
        from && common_->records_renames)
      if (auto record = record_rename(spec_, row, from->name); !record.empty())
        transaction.push_back(ovsdb::Mutate{kind_.table, where, std::move(record)});
    if (change.touches("protect"))
      transaction.push_back(ovsdb::Mutate{kind_.table, where, set_protection(spec_.protect)});
    if (kind_.parent && change.touches(kind_.on)) {
      // Where the new parent is gone by now the row would go, too: nobody would refer to it.
      const RowKind& on = kind_.parent();
      transaction.push_back(ovsdb::Wait{on.table, ovsdb::by_uuid(parent_), {on.name_column}, false, {}});
      transaction.insert(transaction.end(), rare().taken.begin(), rare().taken.end());
      transaction.push_back(give_to_parent(*row_));
    }
    return transaction;
  }

  ovsdb::Operation give_to_parent(const Uuid& row) const {
    return insert_into(kind_.parent().table, parent_, kind_.held_in, row);
  }

  std::shared_ptr<const OfKind> common_;
  const RowSpec& spec_;
  const RowKind& kind_;
  std::optional<Uuid> row_;
  bool copied_ = false;        ///< its mark is on several rows
  bool marked_ = false;        ///< the row has its mark, and not an older one or none
  bool notes_ = false;         ///< what the row notes of its keys is wrong, and no key is
  std::uint32_t ignored_ = 0;  ///< bits by position in RowKind::keys: there is nothing to compare or write
  const Ties& ties_;
  Uuid parent_;                 ///< may be yet to come
  std::unique_ptr<Rare> rare_;  ///< or null
};

}  // namespace

ovsdb::Transaction take_from_parents(const Context& context, const RowKind& kind, const Uuid& row) {
  ovsdb::Transaction transaction;
  for (const Uuid& holder : rows_in(context, kind).holders_of(row))
    transaction.push_back(ovsdb::Mutate{
        kind.parent().table, ovsdb::by_uuid(holder), {{kind.held_in, "delete", ovsdb::Value(row)}}});
  return transaction;
}

void make_rows(const Context& context, const RowKind& kind, Resources& resources) {
  if (!manages_rows(context.desired, context.placement)) return;
  if (const Rows& specs = context.desired.rows_of(kind); !specs.empty()) {
    const auto common = std::make_shared<const OfKind>(context, kind);
    RowComparer comparer(context, kind);
    std::span<const OwnedRows::InPlace> in_place;
    if (context.unchanged_rows) in_place = rows_in(context, kind).in_place;
    std::vector<const Rows::value_type*> unchanged;
    std::size_t next = 0;
    for (const auto& entry : specs) {
      const bool is_in_place = next < in_place.size() && in_place[next].spec == &entry.second;
      if (is_in_place) ovsdb::prefetch_at(in_place, next, [](const auto& own) { return own.row; });
      if (is_in_place && comparer.is_unchanged(in_place[next]))
        unchanged.push_back(&entry);
      else
        resources.push_back(std::make_unique<WantedRow>(context, entry.second, common));
      if (is_in_place) ++next;
    }
    if (!unchanged.empty()) context.unchanged_rows->add(kind, common->specs, std::move(unchanged));
  }
  if (!kind.has_external_ids) add_stale_marks(context, kind, resources);
  const std::map<std::string, Uuid>& unwanted = rows_in(context, kind).unwanted;
  if (unwanted.empty()) return;
  KeysOfRows below;  // few edits take a row away that holds others
  for (const RowKind* each : catalog::kinds_in(kind)) {
    for (const auto& [key, rows] : rows_in(context, *each).wanted())
      for (const Uuid& row : rows) below[row] = {each->name, key};
    for (const auto& [key, row] : rows_in(context, *each).unwanted) below[row] = {each->name, key};
  }
  for (const auto& [key, row] : unwanted) resources.push_back(unwanted_row(context, kind, key, row, below));
}

}  // namespace kiln::resources
