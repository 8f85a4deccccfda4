#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "model/fact.h"
#include "model/row.h"
#include "model/state.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

namespace kiln::resources {

/// The rows that one column must refer to. References to unmanaged rows are left alone.
struct References {
  const RowKind* kind = nullptr;
  std::string cluster;
  bool single = false;  ///< The column holds one reference, so a configured one replaces an unmanaged one.
  std::map<Uuid, std::string> keys;  ///< The RowSpec::key() of each row.
  std::set<Uuid> there;              ///< The rows that existed when the plan was made.
  std::set<Uuid> kept = {};          ///< Managed rows that are not wanted there, but stay for now.

  ovsdb::Value value() const;
  /// Adds these names to the state, as the attribute `column`.
  void show(const std::vector<std::string>& names, const std::string& column, State& state) const;
  /// The names of the managed rows in the live column. A row that is not wanted there has its name in OVN.
  std::vector<std::string> names(const ovsdb::Value& value, const Facts& facts) const;
  /// The mutations that turn the live value of the column `name` into the wanted one.
  std::vector<ovsdb::Mutation> change(const std::string& name, const ovsdb::Value& value,
                                      const Facts& facts) const;
};

}  // namespace kiln::resources
