#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/row.h"
#include "rows/edit.h"
#include "serve/store/row_changes.h"
#include "serve/store/store.h"

namespace kiln::serve {

/// The keys of a map column that the provider decides. One without a value is deleted.
using OwnKeys = std::map<std::string, std::optional<std::string>>;

/// Collects the rows that one object should have, and compares them with those that have its mark.
class RowSet {
 public:
  RowSet(const Store& store, Type type, const std::string& id);

  /// The UUID of a further row of the object.
  Uuid uuid_for(const std::string& role) const;
  /// The row that holds the object's record.
  void add_main(const Object& object, const RowValues& values, ovsdb::Row columns = {},
                std::optional<Uuid> parent = {});
  /// `columns` are those that `values` cannot express. A name is written only to a new row.
  void add(const RowKind& kind, const Uuid& uuid, const RowValues& values, ovsdb::Row columns = {},
           std::optional<Uuid> parent = {});

  // These change a row that was added. The keys of other writers stay.

  bool has(const Uuid& uuid) const { return wanted_.contains(uuid); }
  void set_name(const Uuid& uuid, const std::string& name) { wanted_.at(uuid).columns["name"] = name; }
  void set_keys(const Uuid& uuid, const char* column, const OwnKeys& keys);
  /// Options that another writer has set keep their values.
  void set_default_options(const Uuid& uuid, const TextMap& options);

  /// Makes `holders` refer to a row of the object. Those in `former` stop referring to it.
  void set_holders(const ReferenceColumn& column, const Uuid& member, const std::set<Uuid>& holders,
                   const std::set<Uuid>& former);
  /// Counts a row without a mark among those of the object.
  void adopt(const RowKind& kind, const Uuid& uuid);
  /// Some rows cannot be computed, so none is deleted.
  void keep_rows(std::string why) { changes_.obstacle = std::move(why); }
  /// Someone else allocates addresses on this switch too, so the transaction fails if its ports have changed.
  void guard_ports(const Uuid& network) { changes_.guarded_switch = network; }

  RowChanges differences() &&;

 private:
  const Store& store_;
  const Type type_;
  const std::string mark_;
  std::map<Uuid, const RowKind*> existing_;
  std::map<Uuid, rows::Edit> wanted_;
  RowChanges changes_;
};

}  // namespace kiln::serve
