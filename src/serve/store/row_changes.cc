#include "serve/store/row_changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "model/id.h"
#include "rows/columns.h"
#include "serve/store/other_rows.h"

namespace kiln::serve {
namespace {

Result<ovsdb::Transaction> transaction_of_edits(const std::vector<rows::Edit>& edits, const Store& store) {
  return rows::transaction_for(edits, store, rows::Owner(kApiOwner, true));
}

/// "static route 10.0.0.0/8"
std::string row_label(const RowKind& kind, const Uuid& uuid, const ovsdb::Row& row) {
  for (const char* column : {"name", "chassis_name", "ip_prefix", "logical_ip", "cidr", "match"})
    if (const std::string label = text_in(row, column); !label.empty())
      return fmt::format("{} `{}`{}{}", kind.called, label, row.contains("nexthop") ? " via " : "",
                         text_in(row, "nexthop"));
  return fmt::format("{} {}", kind.called, uuid.text());
}

std::string shown_value(const std::string& value) {
  constexpr std::size_t kLongest = 120;
  return value.empty()             ? "(none)"
         : value.size() > kLongest ? std::string(utf8_prefix(value, kLongest)) + "..."
                                   : value;
}

std::string column_text(const ovsdb::Value& value) {
  if (const std::optional<bool> flag = value.as_bool()) return *flag ? "true" : "false";
  return value.as_strings().size() > 1 ? join(value.as_strings(), ", ") : rows::text_of(value);
}

/// Describes the change of a record by attribute. Returns false unless both records can be read.
bool describe_record(const rows::Edit& edit, const Store& store, std::vector<std::string>& to) {
  const ovsdb::Row& stored = *store.row(*edit.kind, edit.uuid);
  for (const Resource& resource : all_resources()) {
    const std::optional<Json> before = read_record(resource.type, stored);
    const std::optional<Json> after = read_record(resource.type, edit.columns);
    if (!before || !after || before == after) continue;
    Json followed = *before;
    apply_ovirt_changes(store, resource.type, edit.uuid, stored, followed);
    Json restored;
    for (const Attribute& attribute : resource.attributes) {
      const Json& old = member(*before, attribute.name);
      if (const Json& now = member(*after, attribute.name); old != now)
        to.push_back(fmt::format("attribute {} {} -> {}", attribute.name, to_text(old), to_text(now)));
      if (attribute.has(kUpdate) && old != member(followed, attribute.name)) restored[attribute.name] = old;
    }
    // Without a list, turning port security on selects the default group.
    if (resource.type == Type::port && flag(restored, "port_security_enabled"))
      restored["security_groups"] = before->at("security_groups");
    if (!restored.empty())
      to.push_back(
          fmt::format("if oVirt's provider did not make this change, restore it with PUT /v2.0/{}/{} {}",
                      resource.path, text(*before, "id"), to_text({{resource.one, restored}})));
    return true;
  }
  return false;
}

void describe_column(const std::string& name, const ovsdb::Value& stored, const ovsdb::Value& wanted,
                     bool skips_record, std::vector<std::string>& to) {
  const auto add = [&](const std::string& path, const std::string& from, const std::string& into) {
    to.push_back(fmt::format("{} {} -> {}", path, shown_value(from), shown_value(into)));
  };
  if (!stored.is_map() && !wanted.is_map()) return add(name, column_text(stored), column_text(wanted));
  TextMap keys = stored.as_string_map();
  keys.merge(wanted.as_string_map());
  for (const auto& [key, value] : keys)
    if (stored.at(key) != wanted.at(key) && key != kKeysKey && !(skips_record && key == kRecordKey))
      add(name + ':' + key, stored.at(key).value_or(""), wanted.at(key).value_or(""));
}

std::string describe_edit(const rows::Edit& edit, const Store& store) {
  const ovsdb::Row* const stored = store.row(*edit.kind, edit.uuid);
  if (stored == nullptr) return "create " + row_label(*edit.kind, edit.uuid, edit.columns);
  const std::string label = row_label(*edit.kind, edit.uuid, *stored);
  if (edit.verb == rows::Edit::Verb::remove) return "delete " + label;
  std::vector<std::string> parts;
  std::vector<std::string> attributes;
  const bool has_attributes = describe_record(edit, store, attributes);
  for (const auto& [name, value] : edit.columns)
    describe_column(name, ovsdb::column(*stored, name), value, has_attributes, parts);
  parts.insert(parts.end(), attributes.begin(), attributes.end());
  if (edit.parent && store.parents_of(*edit.kind, edit.uuid) != std::vector{*edit.parent})
    parts.push_back("move it to " + row_label(edit.kind->parent(), *edit.parent,
                                              store.columns_of(edit.kind->parent(), *edit.parent)));
  return "update " + label + (parts.empty() ? "" : ": " + join(parts, "; "));
}

}  // namespace

void RowChanges::drop_if_impossible(const Store& store) {
  if (edits.empty()) return;
  if (const Result<ovsdb::Transaction> possible = transaction_of_edits(edits, store); !possible)
    *this = {.edits = {}, .references = {}, .guarded_switch = {}, .obstacle = possible.error().text()};
}

std::vector<std::string> RowChanges::describe(const Store& store) const {
  std::vector<std::string> lines;
  lines.reserve(edits.size() + references.size());
  for (const rows::Edit& edit : edits) lines.push_back(describe_edit(edit, store));
  for (const ReferenceChange& change : references)
    lines.push_back(
        fmt::format("{} `{}` of ", change.is_added ? "add it to" : "remove it from", change.column.name) +
        row_label(*change.column.kind, change.holder, store.columns_of(*change.column.kind, change.holder)));
  return lines;
}

void RowPlan::add(RowChanges changes) {
  const RowKind& switches = catalog::logical_switch();
  if (const ovsdb::Row* const row = changes.guarded_switch && !changes.edits.empty()
                                        ? store_.row(switches, *changes.guarded_switch)
                                        : nullptr;
      row != nullptr && !guards_.contains(*changes.guarded_switch))
    guards_[*changes.guarded_switch] =
        rows::unchanged(switches.table, *changes.guarded_switch, *row, {"ports"});
  std::ranges::move(changes.edits, std::back_inserter(edits_));
  std::ranges::copy(changes.references, std::back_inserter(references_));
}

bool RowPlan::has_members(const Uuid& group) const {
  auto members = static_cast<std::ptrdiff_t>(store_.members_of(group).size());
  for (const ReferenceChange& change : references_)
    if (change.holder == group) members += change.is_added ? 1 : -1;
  return members > 0;
}

Outcome<ovsdb::Transaction> RowPlan::transaction() && {
  if (edits_.empty() && references_.empty()) return ovsdb::Transaction();
  Result<ovsdb::Transaction> transaction = transaction_of_edits(edits_, store_);
  if (!transaction)
    return conflict("InUse", "The northbound database does not allow this: " + transaction.error().text());
  for (auto& [network, guard] : guards_) transaction->insert(transaction->begin(), std::move(guard));
  std::map<std::tuple<std::string_view, std::string_view, Uuid, bool>, ovsdb::Set> members;
  for (const ReferenceChange& change : references_)
    members[{change.column.kind->table, change.column.name, change.holder, change.is_added}].emplace_back(
        change.member);
  for (auto& [key, uuids] : members) {
    const auto& [table, column, holder, is_added] = key;
    // A port that silently missed its group would not be filtered.
    if (is_added)
      transaction->emplace_back(ovsdb::Wait{std::string(table), ovsdb::by_uuid(holder), {"name"}, false, {}});
    transaction->emplace_back(ovsdb::Mutate{
        std::string(table),
        ovsdb::by_uuid(holder),
        {{std::string(column), is_added ? "insert" : "delete", ovsdb::Value::set(std::move(uuids))}}});
  }
  return std::move(*transaction);
}

}  // namespace kiln::serve
