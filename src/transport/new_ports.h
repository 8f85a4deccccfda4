#pragma once

#include <string>
#include <unordered_map>

#include "base/uuid.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

namespace kiln::transport {

/// The logical switch ports that committed transactions have inserted. A commit guarantees the content of its
/// rows, so a verification needs to read only which ports exist and what the daemons have added to them.
class NewPorts {
 public:
  static constexpr const char* kTable = "Logical_Switch_Port";
  static bool is_written_by_daemons(const std::string& column);

  /// Keeps the ports that the transaction inserts, and forgets those that it changes.
  void add(ovsdb::Transaction transaction);
  bool empty() const { return rows_.empty(); }

  /// Adds the inserted columns to each row of `ports`. False if one of the rows is unknown, and the table is
  /// then unusable.
  bool complete(ovsdb::Table& ports) &&;

 private:
  void forget(const ovsdb::Where& where);

  std::unordered_map<Uuid, ovsdb::Row> rows_;
};

}  // namespace kiln::transport
