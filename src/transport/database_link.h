#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/key_scope.h"
#include "transport/connection.h"
#include "transport/transport.h"

namespace kiln::transport {

/// Reads, transactions, the fence and the lease of one database. It connects on first use and again after an
/// error, through a function that may open a forwarded socket or find a cluster's leader. Use it from one
/// thread at a time.
class DatabaseLink {
 public:
  using Connect = std::function<Result<std::unique_ptr<ovsdb::Client>>(Duration timeout)>;
  using Results = Result<std::vector<ovsdb::OperationResult>>;

  DatabaseLink(Database database, Connect connect, KeyScope keys = {})
      : database_(database), connect_(std::move(connect)), keys_(std::move(keys)) {}

  bool is_open() const { return connection_ != nullptr; }
  void close() { connection_.reset(); }
  /// Connects if necessary. The client is valid until the next call that fails.
  Result<ovsdb::Client*> client(Duration timeout);
  /// Answers the server's pending echo requests, without waiting.
  void keep_alive();

  /// The rows as one snapshot, as facts of `host`.
  Result<Facts> read(const HostName& host, const std::vector<RowsLook>& looks, Duration timeout);

  /// Runs a transaction, guarded by the fence if there is one. It ends early once `cancelled` is set.
  Results transact(const ovsdb::Transaction& transaction, const std::optional<Fence>& fence, Duration timeout,
                   const std::atomic<bool>* cancelled);
  /// Interprets the results of a transaction. If a guard failed, the transaction may have been committed by
  /// an earlier attempt whose reply was lost, so this reads the rows to find out.
  Result<Outcome> outcome_of(const ovsdb::Transaction& transaction, const Results& results, Duration timeout,
                             const std::atomic<bool>* cancelled);

  /// Transport::swap_lease() for this database.
  Result<std::string> swap_lease(const std::string& expected, const std::string& wanted, Duration timeout);

 private:
  Results send(const ovsdb::Transaction& transaction, Duration timeout,
               const std::atomic<bool>* cancelled = nullptr);
  Result<std::optional<ovsdb::Value>> global_ids(Duration timeout);

  Database database_;
  Connect connect_;
  KeyScope keys_;
  std::unique_ptr<Connection> connection_;
};

}  // namespace kiln::transport
