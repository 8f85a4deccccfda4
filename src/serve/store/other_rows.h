#pragma once

#include <map>
#include <optional>

#include "serve/store/object.h"
#include "serve/store/store.h"

namespace kiln::serve {

/// The object in a row that the provider did not write: one of oVirt's provider, of a kiln configuration, or
/// of anyone else. Returns nothing for a row that the API does not show.
std::optional<Object> decode_other_row(const Store& store, Type type, const Uuid& uuid,
                                       const ovsdb::Row& row);

/// In `external_ids` of a row whose `ovirt_*` keys were written together with its record.
inline constexpr const char* kOvirtKeysKey = "kiln-api-ovirt";
bool has_ovirt_keys(const Store& store, const ovsdb::Row& row);
/// oVirt's provider does not update a record. This brings one up to date with what that may have changed
/// since. Rows that no request to it would leave are damaged, and do not change the record.
void apply_ovirt_changes(const Store& store, Type type, const Uuid& uuid, const ovsdb::Row& row,
                         Json& record);

/// The switch's port of type `localnet`, if it has one.
std::optional<Uuid> localnet_of(const Store& store, const ovsdb::Row& network);

/// With the mark of a router, this gives the UUID of the default route of its gateway.
inline std::string default_route_role(const std::string& nexthop) {
  return "default " + nexthop;
}

/// The static routes of a router that `routes` can express, each as an element of it. The API leaves the
/// others alone.
std::map<Uuid, Json> plain_routes_of(const Store& store, const ovsdb::Row& router);

}  // namespace kiln::serve
