#pragma once

#include <optional>
#include <string>

#include "ovsdb/value.h"

namespace kiln::resources {

/// The name of the provider's object whose record is in this row. It is "" if the object has none.
std::optional<std::string> api_object_name(const ovsdb::Row& row);

}  // namespace kiln::resources
