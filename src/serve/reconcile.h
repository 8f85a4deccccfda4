#pragma once

#include <string>
#include <vector>

#include "ovsdb/operation.h"
#include "serve/api/fault.h"
#include "serve/store/store.h"

/// The comparison of all rows of the provider with what its objects and settings need.

namespace kiln::serve {

struct Difference {
  std::string kind;  ///< "port"
  std::string id;
  std::string name;                  ///< of the object, or ""
  std::vector<std::string> changes;  ///< what the transaction does
  std::string obstacle;              ///< why other rows cannot be corrected, or ""
  bool is_outdated = false;          ///< the rows are as an earlier release wrote them

  /// "port web1 (ID)"
  std::string subject() const { return kind + ' ' + (name.empty() ? id : name + " (" + id + ')'); }
  bool operator==(const Difference&) const = default;
};

struct Reconciliation {
  std::vector<Difference> differences;
  ovsdb::Transaction transaction;  ///< empty if nothing can be corrected
  bool replaces_settings = false;  ///< the servers write rows by another configuration
  bool is_blocked = false;         ///< the only difference says why no row can be corrected
};

/// The objects of oVirt's provider that were never changed have no record, so their rows cannot differ. An
/// object whose record is not valid keeps all its rows. With `is_unattended`, a network keeps the record of a
/// lost physical network.
Outcome<Reconciliation> reconcile(const Store& store, bool is_unattended = false);
/// Also brings the rows of an earlier release up to this one, and marks the objects that need nothing else.
Outcome<Reconciliation> reconcile_with_current_defaults(Store& store);

}  // namespace kiln::serve
