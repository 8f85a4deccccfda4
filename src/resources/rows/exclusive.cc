#include "resources/rows/exclusive.h"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/uuid.h"
#include "catalog/catalog.h"
#include "model/fact.h"
#include "model/row.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/nb/rows.h"

namespace kiln::resources {
namespace {

std::map<Uuid, const ovsdb::Row*> unmanaged_acl_rows(const ovsdb::Row& holder, const Facts& facts,
                                                     const std::string& cluster) {
  std::map<Uuid, const ovsdb::Row*> found;
  const RowsSeen* acls = rows_seen(facts, catalog::acl());
  if (acls == nullptr) return found;
  for (const Uuid& uuid : column(holder, "acls").as_uuids())
    if (const auto acl = acls->rows().find(uuid); acl != acls->rows().end() && !is_of(acl->second, cluster))
      found.emplace(uuid, &acl->second);
  return found;
}

}  // namespace

bool is_exclusive(const RowSpec& spec) {
  return (spec.kind == &catalog::logical_switch() || spec.kind == &catalog::port_group()) &&
         spec.flag("exclusive");
}

std::string describe_acl(const ovsdb::Row& acl) {
  return column(acl, "action").as_string().value_or("") + ", priority " +
         std::to_string(column(acl, "priority").as_integer().value_or(0)) + ", " +
         column(acl, "direction").as_string().value_or("") + ", " +
         column(acl, "match").as_string().value_or("");
}

std::set<std::string> unmanaged_acls(const ovsdb::Row& holder, const Facts& facts,
                                     const std::string& cluster) {
  std::set<std::string> texts;
  for (const auto& [uuid, acl] : unmanaged_acl_rows(holder, facts, cluster))
    texts.insert(describe_acl(*acl) + " (" + uuid.text().substr(0, 8) + ')');
  return texts;
}

ovsdb::Mutation remove_unmanaged_acls(const ovsdb::Row& holder, const Facts& facts,
                                      const std::string& cluster) {
  std::vector<ovsdb::Atom> uuids;
  for (const auto& [uuid, acl] : unmanaged_acl_rows(holder, facts, cluster)) uuids.emplace_back(uuid);
  return {"acls", "delete", ovsdb::Value::set(std::move(uuids))};
}

}  // namespace kiln::resources
