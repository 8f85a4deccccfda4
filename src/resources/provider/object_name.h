#pragma once

#include <optional>
#include <string>

#include "network/row.h"
#include "ovsdb/value.h"

namespace kiln::resources {

/// The name of the provider's object whose record is in this row. It is "" if the object has none.
std::optional<std::string> api_object_name(const ovsdb::Row& row);

/// That name, or else the label of the row.
std::string name_for_people(const network::Row& row);

}  // namespace kiln::resources
