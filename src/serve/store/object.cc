#include "serve/store/object.h"

#include <algorithm>

#include "model/id.h"
#include "resources/ids.h"
#include "rows/owner.h"

namespace kiln::serve {

std::string mark_for(Type type, const std::string& id) {
  return owner_mark(kApiOwner, {resource_of(type).one, id});
}

Uuid derived_uuid(const std::string& seed) {
  return resources::row_uuid(seed);
}

std::string write_record(Type type, const Json& doc) {
  Json record{{"format", kRecordFormat}};
  for (const Attribute& attribute : resource_of(type).attributes)
    if (const Json& value = member(doc, attribute.name);
        !attribute.has(kComputed) && value != attribute.fallback)
      record.emplace(attribute.name, value);
  return to_text(record);
}

std::optional<Json> read_record(Type type, const ovsdb::Row& row) {
  const std::string* const record = ovsdb::column(row, "external_ids").find(kRecordKey);
  const std::string* const mark = rows::mark_of(row);
  if (record == nullptr || mark == nullptr || !mark->starts_with(mark_for(type, ""))) return std::nullopt;
  Outcome<Json> doc = parse_body(*record);
  if (!doc || member(*doc, "format") != kRecordFormat) return std::nullopt;
  doc->erase("format");
  add_fallbacks(resource_of(type).attributes, *doc);
  return std::move(*doc);
}

bool is_well_formed(Type type, const Json& doc) {
  return std::ranges::all_of(resource_of(type).attributes, [&](const Attribute& attribute) {
    const Json& value = member(doc, attribute.name);
    if (attribute.has(kComputed) || (!value.is_null() && value == attribute.fallback)) return true;
    const Outcome<Json> decoded = decode_value(attribute, value);
    return decoded && *decoded == value;
  });
}

}  // namespace kiln::serve
