#include "rows/owner.h"

namespace kiln::rows {

bool Owner::owns(const ovsdb::Row& row) const {
  const std::string* const mark = mark_of(row);
  return mark ? mark->starts_with(mark_prefix()) : adopts_;
}

const std::string* mark_of(const ovsdb::Row& row) {
  return ovsdb::column(row, "external_ids").find(kOwnerKey);
}

bool is_protected(const ovsdb::Row& row) {
  return ovsdb::column(row, "external_ids").at(kProtectKey) == "true";
}

}  // namespace kiln::rows
