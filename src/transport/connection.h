#pragma once

#include <map>
#include <memory>
#include <vector>

#include "model/fact.h"
#include "ovsdb/client.h"

namespace kiln::transport {

/// To one database of one host, with the rows that were read over it: a later look at them costs what has
/// changed. One thread at a time.
class Connection {
 public:
  explicit Connection(std::unique_ptr<ovsdb::Client> client) : client_(std::move(client)) {}

  ovsdb::Client& client() { return *client_; }
  /// As one snapshot, of now. `looks` are of this database, and there is one at least.
  Result<Facts> read(const HostName& host, const std::vector<RowsLook>& looks, Duration timeout);

 private:
  struct Known {
    std::string transaction_id;
    std::map<std::string, RowsSeen> tables;
    std::uint64_t written = 0;  ///< bytes that had been sent by then
  };

  std::unique_ptr<ovsdb::Client> client_;
  std::map<ovsdb::TableColumns, Known> known_;
};

}  // namespace kiln::transport
