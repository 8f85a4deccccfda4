#include "serve/networking/owner_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "catalog/catalog.h"
#include "serve/networking/dependencies.h"
#include "serve/networking/dhcp_exceptions.h"
#include "serve/networking/handlers.h"
#include "serve/networking/ovirt_keys.h"
#include "serve/networking/security_groups.h"

namespace kiln::serve {
namespace {

/// What is stored must be readable again, also after a handler has added to its lists.
Outcome<> check_list_lengths(const Resource& resource, const Object& object) {
  for (const Attribute& attribute : resource.attributes)
    if (attribute.kind == Kind::list && member(object.doc, attribute.name).size() > attribute.longest())
      return bad_input(attribute.name, fmt::format("{} {} would have more than {} of them", resource.one,
                                                   object.id(), attribute.longest()));
  return {};
}

void add_object_rows(Call& call, const Draft::Id& owner, RowSet& rows) {
  const auto& [type, id] = owner;
  const Object* const after = call.draft.get(type, id);
  const bool is_changed = call.draft.changed().contains(owner);
  const std::optional<Object> stored = is_changed ? call.draft.store().load(type, id) : std::nullopt;
  const Object* const before = !is_changed ? after : stored ? &*stored : nullptr;
  if (before != nullptr) rows.adopt(resource_of(type).kind, before->row);
  handlers_of(type).add_rows(call, before, after, rows);
  if (after != nullptr && rows.has(after->row)) add_ovirt_keys(call, type, *after, rows);
}

}  // namespace

RowChanges changes_of(Call& call, const Draft::Id& owner, const RowPlan& earlier) {
  RowSet rows(call.draft.store(), owner.first, owner.second);
  if (const std::optional<std::string> network = network_of_dhcp_exceptions(owner))
    add_dhcp_exception_rows(call, *network, rows);
  else if (owner.first == Type::security_group && !Uuid::parse(owner.second))
    add_closed_group_rows(call, owner.second, earlier, rows);
  else
    add_object_rows(call, owner, rows);
  return std::move(rows).differences();
}

Outcome<ovsdb::Transaction> transaction_for_owners(Call& call, const std::set<Draft::Id>& owners) {
  RowPlan plan(call.draft.store());
  std::set<Uuid> groups;
  for (const Draft::Id& owner : owners) {
    RowChanges changes = changes_of(call, owner, plan);
    for (const ReferenceChange& change : changes.references) groups.insert(change.holder);
    if (!changes.obstacle.empty())
      call.warnings.push_back(fmt::format("Some rows of {} {} were not changed: {}.",
                                          resource_of(owner.first).one, owner.second, changes.obstacle));
    plan.add(std::move(changes));
  }
  if (!groups.empty())
    for (const auto& [uuid, name] : closed_groups(call.draft.store()))
      if (groups.contains(uuid)) plan.add(changes_of(call, {Type::security_group, name}, plan));
  return std::move(plan).transaction();
}

Outcome<ovsdb::Transaction> transaction_of(Call& call) {
  const Store& store = call.draft.store();
  if (call.draft.changed().empty()) return ovsdb::Transaction();
  for (const auto& [type, id] : call.draft.changed())
    if (const Object* const object = call.draft.get(type, id))
      KILN_TRY(check_list_lengths(resource_of(type), *object));
  KILN_TRY_ASSIGN(ovsdb::Transaction transaction, transaction_for_owners(call, affected_owners(call)));
  // A server publishes nothing while there are no rows to follow it.
  if (!store.published() && resource_of(call.draft.changed().begin()->first).is_collection())
    transaction.push_back(store.publication(true));
  return transaction;
}

}  // namespace kiln::serve
