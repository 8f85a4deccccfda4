#include "rows/owner.h"

#include <string_view>

namespace kiln::rows {

bool Owner::owns(const ovsdb::Row& row) const {
  return has_mark_of(row, name_) || (adopts_ && mark_of(row) == nullptr);
}

bool has_mark_of(const ovsdb::Row& row, const std::string& owner) {
  const std::string* const mark = mark_of(row);
  return mark != nullptr && mark->starts_with(owner) &&
         std::string_view(*mark).substr(owner.size()).starts_with(':');
}

const std::string* mark_of(const ovsdb::Row& row) {
  return ovsdb::column(row, "external_ids").find(kOwnerKey);
}

bool is_protected(const ovsdb::Row& row) {
  return ovsdb::column(row, "external_ids").at(kProtectKey) == "true";
}

}  // namespace kiln::rows
