#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ovsdb/operation.h"
#include "ovsdb/value.h"

namespace kiln::transport {

/// The logical switch ports that committed transactions have inserted. A commit guarantees the content of its
/// rows, so a verification needs to read only the switches, which list the ports that exist, and what the
/// daemons have added to the ports.
class NewPorts {
 public:
  static constexpr const char* kTable = "Logical_Switch_Port";
  static constexpr const char* kSwitches = "Logical_Switch";
  /// Returns one condition for each of `columns` that a daemon writes. It matches the ports in which that
  /// column is set. `up = false` does not match, because kiln treats it like no value.
  static ovsdb::Where written_by_daemons(const std::vector<std::string>& columns);

  /// Keeps the ports that the transaction inserts, and forgets those that it changes.
  void add(ovsdb::Transaction transaction);
  bool empty() const { return rows_.empty(); }

  /// The ports of `switches` as they were inserted, with the columns in `written` added. Returns nothing if a
  /// port was not inserted here, or if two switches list it.
  std::optional<ovsdb::Table> ports_of(const ovsdb::Table& switches, ovsdb::Table written) &&;

 private:
  void forget(const ovsdb::Where& where);

  ovsdb::Table rows_;
};

}  // namespace kiln::transport
