#include "resources/rows/exclusive.h"

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/uuid.h"
#include "catalog/catalog.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/row.h"
#include "network/filters.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/rows/owned.h"

namespace kiln::resources {

bool is_exclusive(const RowSpec& spec) {
  return (spec.kind == &catalog::logical_switch() || spec.kind == &catalog::port_group()) &&
         spec.flag("exclusive");
}

UnmanagedAcls unmanaged_acls(const Context& context, const RowSpec& spec, const ovsdb::Row& holder) {
  UnmanagedAcls found;
  const RowKind& kind = spec.kind == &catalog::port_group() ? catalog::acl() : catalog::switch_acl();
  const RowsSeen* acls = rows_seen(context.facts, kind);
  if (acls == nullptr) return found;
  for (const Uuid& uuid : column(holder, "acls").as_uuids())
    if (const auto acl = acls->rows().find(uuid); acl != acls->rows().end() &&
                                                  !is_of(acl->second, context.desired.cluster.name) &&
                                                  !is_of(acl->second, kApiOwner))
      found.emplace(uuid, network::describe_acl({kind, acl->second}) + " (" + uuid.text().substr(0, 8) + ')');
  if (found.empty()) return found;
  for (const RowSpec* acl : context.desired.rows_in(spec, kind))
    if (const auto adopted = row_of(context, *acl)) found.erase(*adopted);
  return found;
}

std::set<std::string> descriptions_of(const UnmanagedAcls& acls) {
  std::set<std::string> texts;
  for (const auto& [uuid, text] : acls) texts.insert(text);
  return texts;
}

ovsdb::Mutation remove_unmanaged_acls(const UnmanagedAcls& acls) {
  std::vector<ovsdb::Atom> uuids;
  for (const auto& [uuid, text] : acls) uuids.emplace_back(uuid);
  return {"acls", "delete", ovsdb::Value::set(std::move(uuids))};
}

}  // namespace kiln::resources
