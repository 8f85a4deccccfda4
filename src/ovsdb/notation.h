#pragma once

#include <string>

#include "ovsdb/operation.h"

/// Values and operations as the JSON text of RFC 7047, written as it goes: a tree of it took a third of an
/// apply. Members of an object are sorted. Octets that are no UTF-8 stay as they are: is_utf8() of reply.h
/// tells.

namespace kiln::ovsdb {

std::string notation(const Value& value);
std::string notation(const Row& row);
std::string notation(const Operation& operation);
/// The `params` of a `transact` request (4.1.3).
std::string notation(const std::string& database, const Transaction& transaction);

}  // namespace kiln::ovsdb
