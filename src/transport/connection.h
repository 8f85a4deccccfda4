#pragma once

#include <map>
#include <memory>
#include <vector>

#include "model/fact.h"
#include "ovsdb/client.h"
#include "transport/new_ports.h"

namespace kiln::transport {

/// To one database of one host, with the rows that were read over it: a later look at them costs what has
/// changed. One thread at a time.
class Connection {
 public:
  explicit Connection(std::unique_ptr<ovsdb::Client> client) : client_(std::move(client)) {}

  ovsdb::Client& client() { return *client_; }
  /// As one snapshot, of now. `looks` are of this database, and there is one at least.
  Result<Facts> read(const HostName& host, const std::vector<RowsLook>& looks, Duration timeout);
  /// Records that the server has committed this transaction. See NewPorts.
  void committed(ovsdb::Transaction transaction) { new_ports_.add(std::move(transaction)); }

 private:
  struct Known {
    std::string transaction_id;
    std::map<std::string, RowsSeen> tables;
    std::uint64_t written = 0;  ///< bytes that had been sent by then
  };

  /// Reads what has changed since `known`, or all rows.
  Result<> refresh(const std::string& database, const ovsdb::TableColumns& columns, Known& known,
                   Duration timeout);
  /// Reads the other tables in full, and only those ports that a daemon has updated. Returns false if a
  /// complete read is needed.
  Result<bool> refresh_with(NewPorts new_ports, const std::string& database, ovsdb::TableColumns columns,
                            Known& known, Duration timeout);

  std::unique_ptr<ovsdb::Client> client_;
  NewPorts new_ports_;
  std::map<ovsdb::TableColumns, Known> known_;
};

}  // namespace kiln::transport
