#include "resources/rows/referrers.h"
#include "resources/provider/provider.h"

#include <map>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "catalog/catalog.h"
#include "model/fact.h"
#include "model/row.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/resource.h"
#include "resources/rows/owned.h"
#include "rows/map_keys.h"

namespace kiln::resources {
namespace {

/// For the rows of one kind, by the row that is referred to.
struct Referrers {
  std::map<Uuid, std::string> unmanaged;  ///< "port group web"
  std::map<Uuid, std::string> of_api;
  std::map<Uuid, std::string> named_by_unmanaged;
  std::map<Uuid, std::vector<Need>> managed;
};

void add_unmanaged_referrers(const Context& context, const RowKind& kind, const RowKey& key,
                             const RowsSeen& seen, Referrers& found) {
  for (const auto& [uuid, row] : seen.rows()) {
    if (is_of(row, context.desired.cluster.name)) continue;
    for (const Uuid& target : column(row, key.column).as_uuids())
      (is_of(row, kApiOwner) ? found.of_api : found.unmanaged)
          .emplace(target, std::string(kind.called) + ' ' +
                               column(row, kind.name_column).as_string().value_or(uuid.text()));
  }
}

/// The provider's ports follow the DHCP option sets of a switch that stays in the configuration.
void add_api_ports(const Context& context, const RowKey& key, Referrers& found) {
  for (const network::Row& port : live_model(context).all(catalog::logical_switch_port()))
    if (const auto set = port.column(key.column).as_uuid();
        set && port.manager() == network::Manager::provider) {
      found.managed[*set] = {{.resource = provider_rows_id(context.desired.cluster.name),
                              .reason = "ports of the network provider still use it"}};
      if (context.desired.provider.is_configured() && port.parent != nullptr &&
          port.parent->spec() != nullptr)
        found.of_api.erase(*set);
    }
}

/// The row of each wanted key, in an order that does not depend on hashes.
std::map<std::string, Uuid> wanted_in_order(const OwnedRows& owned) {
  std::map<std::string, Uuid> rows;
  for (const auto& [name, uuids] : owned.wanted()) rows.emplace(name, uuids.front());
  return rows;
}

void add_managed_referrers(const Context& context, const RowKind& kind, const RowKey& key,
                           const RowsSeen& seen, Referrers& found) {
  const auto add = [&](const std::string& name, const Uuid& uuid) {
    for (const Uuid& target : column(seen.rows().at(uuid), key.column).as_uuids())
      found.managed[target].push_back({.resource = {.kind = kind.name, .name = name},
                                       .reason = "a " + std::string(kind.one) + " still refers to it"});
  };
  const OwnedRows& owned = rows_in(context, kind);
  for (const auto& [name, uuid] : wanted_in_order(owned)) add(name, uuid);
  for (const auto& [name, uuid] : owned.unwanted) add(name, uuid);
}

/// A managed row does not manage a column that was set by hand before its key was (RowKey::opt_in).
void add_manual_references(const Context& context, const RowKind& kind, const RowKey& key,
                           const RowsSeen& seen, Referrers& found) {
  for (const auto& [name, uuid] : wanted_in_order(rows_in(context, kind))) {
    const ovsdb::Row& row = seen.rows().at(uuid);
    const RowSpec* spec = context.desired.find(kind, name);
    if (spec == nullptr || rows::manages(key, *spec, row)) continue;
    for (const Uuid& target : column(row, key.column).as_uuids())
      found.unmanaged.emplace(target,
                              "column " + std::string(key.column) + " of " + kind.called + ' ' + name);
  }
}

void add_referrers_by_name(const Context& context, const RowKind& kind, const RowKey& key,
                           const RowsSeen& seen, Referrers& found) {
  const RowsSeen* targets = rows_seen(context.facts, key.requires_named());
  if (targets == nullptr) return;
  const auto name_in = [&](const Uuid& uuid) {
    return column(seen.rows().at(uuid), key.column).as_string().value_or("");
  };
  const auto add_managed = [&](const std::string& name, const Uuid& uuid) {
    if (const auto named = targets->names().find(name_in(uuid)); named != targets->names().end())
      found.managed[named->second].push_back({.resource = {.kind = kind.name, .name = name},
                                              .reason = "a " + std::string(kind.one) + " still names it"});
  };
  const OwnedRows& owned = rows_in(context, kind);
  for (const auto& [name, uuid] : owned.unwanted) add_managed(name, uuid);
  for (const auto& [name, uuid] : wanted_in_order(owned))
    if (const RowSpec* spec = context.desired.find(kind, name);
        spec != nullptr && spec->text(key.field.name) != name_in(uuid))
      add_managed(name, uuid);
  for (const auto& [uuid, row] : seen.rows())
    if (const auto named = targets->names().find(name_in(uuid));
        named != targets->names().end() && !is_of(row, context.desired.cluster.name))
      found.named_by_unmanaged.emplace(named->second, std::string(kind.called) + ' ' + uuid.text());
}

const Referrers& referrers_of(const Context& context, const RowKind& target) {
  const auto find = [&] {
    Referrers found;
    for (const RowKind* kind : catalog::row_kinds()) {
      const RowsSeen* seen = rows_seen(context.facts, *kind);
      for (const RowKey& key : kind->keys) {
        if (seen != nullptr && key.requires_named != nullptr && &key.requires_named() == &target)
          add_referrers_by_name(context, *kind, key, *seen, found);
        if (seen == nullptr || key.refers_to == nullptr || &key.refers_to() != &target) continue;
        if (key.strong || context.desired.connects_directly())
          add_unmanaged_referrers(context, *kind, key, *seen, found);
        if (&target == &catalog::dhcp_options()) add_api_ports(context, key, found);
        if (key.strong && key.opt_in) add_manual_references(context, *kind, key, *seen, found);
        if (key.strong) add_managed_referrers(context, *kind, key, *seen, found);
      }
    }
    return found;
  };
  return *context.cached<Referrers>(find, target.name);
}

}  // namespace

std::string why_named(const Context& context, const RowKind& kind, const Uuid& row) {
  const std::map<Uuid, std::string>& named = referrers_of(context, kind).named_by_unmanaged;
  const auto found = named.find(row);
  if (found == named.end()) return "";
  return "the unmanaged " + found->second +
         " names it, and ovn-northd can crash without it; delete that row first";
}

std::string why_referenced(const Context& context, const RowKind& kind, const Uuid& row) {
  const std::map<Uuid, std::string>& of_api = referrers_of(context, kind).of_api;
  if (const auto user = of_api.find(row); user != of_api.end())
    return "the " + user->second + " of `kiln serve` refers to it; delete that through the API first";
  const std::map<Uuid, std::string>& unmanaged = referrers_of(context, kind).unmanaged;
  const auto found = unmanaged.find(row);
  if (found == unmanaged.end()) return why_named(context, kind, row);
  return "the unmanaged " + found->second + " refers to it; remove that reference first";
}

std::vector<Need> strong_referrers(const Context& context, const RowKind& kind, const Uuid& row) {
  const std::map<Uuid, std::vector<Need>>& managed = referrers_of(context, kind).managed;
  const auto found = managed.find(row);
  return found == managed.end() ? std::vector<Need>() : found->second;
}

std::vector<Need> named_rows(const Context& context, const RowSpec& spec) {
  struct KeysByName : std::map<std::string, std::string> {};
  std::vector<Need> needs;
  for (const RowKey& key : spec.kind->keys) {
    if (key.requires_named == nullptr) continue;
    const RowKind& target = key.requires_named();
    const auto index = [&] {
      KeysByName keys;
      for (const auto& [name, row] : context.desired.rows_of(target)) keys.emplace(row.row_name(), name);
      return keys;
    };
    const KeysByName& keys = *context.cached<KeysByName>(index, target.name);
    if (const auto found = keys.find(spec.text(key.field.name)); found != keys.end())
      needs.push_back({.resource = {.kind = target.name, .name = found->second},
                       .reason = "the " + std::string(target.called) + " that it names must exist first"});
  }
  return needs;
}

}  // namespace kiln::resources
