#pragma once

#include <string>

#include "serve/api/fault.h"
#include "serve/call.h"
#include "serve/store/row_set.h"

/// What differs between the types of objects. Each has a file here.

namespace kiln::serve {

/// An object that a request creates or updates.
struct Revision {
  Json doc;                      ///< with the given attributes applied
  const Json& given;             ///< the attributes in the request
  const Json* before = nullptr;  ///< null for a new object

  bool is_new() const { return before == nullptr; }
  const std::string& id() const { return text(doc, "id"); }
  const std::string& project() const { return text(doc, "project_id"); }
  bool changes(const char* attribute) const {
    return is_new() || member(doc, attribute) != member(*before, attribute);
  }
};

struct Handlers {
  /// Validates and completes the object, and changes the objects that depend on it.
  Outcome<> (*check)(Call& call, Revision& revision) = nullptr;
  /// Refuses to delete an object that is in use, or deletes what depends on it.
  Outcome<> (*release)(Call& call, const Json& doc) = nullptr;
  /// Adds the computed attributes.
  void (*present)(Call& call, const Object& object, Json& shown) = nullptr;
  /// Adds the rows that implement the object. `before` or `after` may be null.
  void (*add_rows)(Call& call, const Object* before, const Object* after, RowSet& rows) = nullptr;
};

Handlers network_handlers();
Handlers subnet_handlers();
Handlers port_handlers();
Handlers router_handlers();
Handlers floating_ip_handlers();
Handlers security_group_handlers();
Handlers security_rule_handlers();
Handlers subnet_pool_handlers();
Handlers port_forwarding_handlers();
const Handlers& handlers_of(Type type);

/// For an object that has only its record.
void add_record_row(Call& call, const Object* before, const Object* after, RowSet& rows);
/// Logs that the request sets an attribute that has no effect on traffic.
void warn_of_no_effect(Call& call, const Revision& object, const char* attribute, const std::string& why);

/// An object as the caller sees it.
Json present(Call& call, Type type, const Object& object);
/// Deletes an object and what depends on it.
Outcome<> release_and_erase(Call& call, Type type, Json doc);

}  // namespace kiln::serve
