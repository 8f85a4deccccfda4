#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/row.h"
#include "ovsdb/operation.h"
#include "rows/edit.h"
#include "serve/api/fault.h"
#include "serve/store/store.h"

namespace kiln::serve {

/// Collects the rows that the changed objects should have, and makes one transaction of the differences.
class RowSet {
 public:
  explicit RowSet(const Store& store) : store_(store) {}

  /// The rows that follow belong to this object. Its other rows are deleted.
  void begin(Type type, const std::string& id);
  /// The UUID of a further row of the current object.
  Uuid uuid_for(const std::string& role) const;
  /// The row that holds the object's record. A name is written only to a new row.
  void add_main(const Object& object, const RowValues& values, ovsdb::Row columns = {},
                std::optional<Uuid> parent = {});
  /// `columns` are those that `values` cannot express.
  void add(const RowKind& kind, const Uuid& uuid, const RowValues& values, ovsdb::Row columns = {},
           std::optional<Uuid> parent = {});
  /// Sets `options` of a row that was added. Options that another writer has set keep their values.
  void set_default_options(const Uuid& uuid, const TextMap& options);
  /// Counts a row without a mark among those of the current object.
  void adopt(const RowKind& kind, const Uuid& uuid);
  void set_membership(const Uuid& group, const Uuid& port, bool is_member);
  /// Someone else allocates addresses on this switch too, so the transaction fails if its ports have changed.
  void guard_ports(const Uuid& network);

  /// It is empty if nothing differs.
  Outcome<ovsdb::Transaction> transaction() &&;

 private:
  const Store& store_;
  Type type_ = Type::network;
  std::string mark_;
  std::map<Uuid, const RowKind*> existing_;
  std::map<Uuid, rows::Edit> wanted_;
  std::map<std::pair<Uuid, bool>, ovsdb::Set> memberships_;
  std::map<Uuid, ovsdb::Wait> guards_;
};

}  // namespace kiln::serve
