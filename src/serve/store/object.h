#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/uuid.h"
#include "model/id.h"
#include "ovsdb/value.h"
#include "serve/api/json.h"
#include "serve/api/resources.h"

/// How objects are stored. An object's attributes are a JSON record in the `external_ids` of one row, whose
/// UUID is its id. That row and the others that implement the object have the ownership mark `@api:TYPE/ID`.

namespace kiln::serve {

/// It is stored in databases, so it must never change.
inline constexpr const char* kRecordKey = "kiln-api";
inline constexpr int kRecordFormat = 1;

enum class Origin : std::uint8_t {
  api,
  ovirt,     ///< written by oVirt's provider; it gets a record when it is first changed
  declared,  ///< from a kiln configuration
  foreign,   ///< any other row
};

struct Object {
  Json doc;  ///< all stored attributes, with valid values
  Uuid row;
  Origin origin = Origin::api;

  const std::string& id() const { return text(doc, "id"); }
  bool is_writable() const { return origin == Origin::api || origin == Origin::ovirt; }
};

std::string mark_for(Type type, const std::string& id);
/// The same seed always gives the same UUID.
Uuid derived_uuid(const std::string& seed);

/// Leaves out the attributes that have their fallback.
std::string write_record(Type type, const Json& doc);
/// The record of a row, if it has one of this type and of a known format. It is not validated.
std::optional<Json> read_record(Type type, const ovsdb::Row& row);
/// True if every attribute has a valid value in its normal form, so that no other code needs to check.
bool is_well_formed(Type type, const Json& doc);

}  // namespace kiln::serve
