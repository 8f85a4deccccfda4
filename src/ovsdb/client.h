#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "ovsdb/deadline.h"
#include "ovsdb/operation.h"
#include "ovsdb/remote.h"
#include "ovsdb/value.h"

namespace kiln::ovsdb {

/// Type of a column, as far as kiln needs it.
struct ColumnSchema {
  bool is_map = false;
  bool ephemeral = false;
  bool is_set = false;       ///< it may hold several atoms
  bool is_optional = false;  ///< it may hold none
  bool operator==(const ColumnSchema&) const = default;
};
struct Schema {
  std::string name;
  std::string version;  ///< "7.11.0"
  std::map<std::string, std::map<std::string, ColumnSchema>> tables;
  bool operator==(const Schema&) const = default;
};

/// Row of `_Server.Database` for one database (ovsdb-server(5)).
struct DatabaseStatus {
  std::string name;
  std::string model;  ///< "standalone", "clustered", "relay"
  bool connected = false;
  bool leader = false;
  std::string cluster_id;      ///< empty unless clustered, and while the member has not joined
  std::string server_id;       ///< empty unless clustered
  std::int64_t index = 0;      ///< RAFT log index
  std::string schema_version;  ///< of the live schema; empty while not connected
  bool operator==(const DatabaseStatus&) const = default;
};

/// Which columns of which tables to read; an empty list means every column.
using TableColumns = std::map<std::string, std::vector<std::string>>;

/// Columns of a table that were asked for, and that the live schema does not have.
struct Lacking {
  std::vector<std::string> columns;
  std::string schema_version;  ///< of the schema that lacks them; empty where it lacks none
  bool operator==(const Lacking&) const = default;
};

/// Tables as they were at one moment. Columns that hold their default are left out by the server (not by one
/// that knows neither monitor_cond_since nor monitor_cond), as are tables without rows.
struct Snapshot {
  Tables tables;
  std::string last_transaction_id;              ///< for the next monitor_cond_since, or empty
  std::map<std::string, Lacking> lacking = {};  ///< by table, where one lacks something
  /// If the server knew the earlier read: what changed in each of its tables. `tables` is then empty.
  std::map<std::string, RowChanges> changes = {};
  bool operator==(const Snapshot&) const = default;
};

/// What a read of the same columns over the same connection has found.
struct Earlier {
  std::string transaction_id;  ///< Snapshot::last_transaction_id; "": there was none
  std::map<std::string, const Table*> tables;
};

/// One change that a monitor reports (ovsdb-server(7), 4.1.14).
struct RowUpdate {
  enum class Kind { insert, modify, erase };
  Kind kind = Kind::insert;
  std::string table;
  Uuid uuid;
  Row row;  ///< for `modify`, the difference that modify() applies
};

/// The changes up to and including one transaction.
struct Updates {
  std::vector<RowUpdate> rows;
  std::string transaction_id;
  bool replaces_all = false;  ///< `rows` is the whole content, and earlier rows are obsolete
};

/// One connection to an ovsdb-server over a stream that is already open (a unix socket, or the two ends of
/// a relay). Calls block until answered or `timeout` has passed; echo requests of the server are answered
/// while waiting (RFC 7047, 4.1.11). After an error of code unreachable, timed_out or malformed the
/// connection is of no more use. One thread at a time.
class Client {
 public:
  /// Connects to a unix socket. unreachable when nobody listens there or there is no socket, denied when it
  /// may not be opened.
  static Result<std::unique_ptr<Client>> connect(const std::string& unix_socket, Duration timeout);
  /// Connects to any remote. `tls` is used only for an ssl: remote.
  static Result<std::unique_ptr<Client>> connect(const Remote& remote, const TlsFiles& tls,
                                                 const Deadline& deadline);
  /// Takes over a connected stream socket (or one end of a socketpair) and closes it in the end.
  static Result<std::unique_ptr<Client>> adopt(int descriptor);

  virtual ~Client() = default;

  /// From now on transact() ends with timed_out soon after this was set; whether it happened is not known. It
  /// outlives the client; null: never.
  virtual void give_up_on(const std::atomic<bool>* given_up) = 0;

  virtual Result<std::vector<std::string>> list_databases(Duration timeout) = 0;
  /// not_found when the server has no such database; unreachable when it has one that has not joined its
  /// cluster yet.
  virtual Result<Schema> get_schema(const std::string& database, Duration timeout) = 0;
  /// From `_Server`; works on members that are not connected to their cluster. not_found when not served.
  /// It ends early once `cancelled` is set.
  virtual Result<DatabaseStatus> status(const std::string& database, Duration timeout,
                                        const std::atomic<bool>* cancelled = nullptr) = 0;
  /// monitor_cond_since with no condition, one atomic dump, then cancelled (ovsdb-server(7)); falls back to
  /// monitor_cond, then to monitor, where a server does not know the method. Tables and columns that the
  /// live schema does not have are left out of the request, and told. Of `earlier` only what has changed is
  /// sent again, as long as the server remembers that.
  virtual Result<Snapshot> read(const std::string& database, const TableColumns& columns, Duration timeout,
                                const Earlier& earlier = {}) = 0;
  /// read(), but `table` has only the rows that meet at least one of the conditions. Needs monitor_cond.
  virtual Result<Snapshot> read_matching(const std::string& database, const TableColumns& columns,
                                         const std::string& table, const Where& any_of, Duration timeout) = 0;
  /// All or nothing. precondition when a Wait did not hold or an Insert's uuid exists already: it may have
  /// been done before, which is_in_place() tells. failed when the server refuses what it would lead to (a
  /// constraint, a reference), and when a text holds a NUL or is not UTF-8 (nothing is sent then); denied
  /// when the client may not do it. The text names the operation by index, table and the server's words.
  virtual Result<std::vector<OperationResult>> transact(const std::string& database,
                                                        const Transaction& transaction, Duration timeout) = 0;

  /// transact() in two halves, so that several transactions can be under way. start_transaction() returns the
  /// request's id, and the next finish_transaction() sends it. A cluster may run them in another order.
  virtual Result<std::string> start_transaction(const std::string& database,
                                                const Transaction& transaction) = 0;
  virtual Result<std::vector<OperationResult>> finish_transaction(const std::string& id,
                                                                  const Transaction& transaction,
                                                                  Duration timeout) = 0;

  /// Starts a monitor that stays open, and returns the changes after the transaction `since`. If `since` is
  /// empty or the server no longer knows it, returns all rows. A connection can have one such monitor, and
  /// must not be used for read() afterwards.
  virtual Result<Updates> watch(const Schema& schema, const TableColumns& columns, const std::string& since,
                                Duration timeout) = 0;
  /// The next changes of that monitor, or nothing if none arrive within `wait`. Answers the server's echo
  /// requests meanwhile, also without a monitor.
  virtual Result<std::optional<Updates>> poll(Duration wait) = 0;

  /// Asks for a lock of the server (RFC 7047, 4.1.8), and returns true if it is granted at once. Otherwise
  /// the connection waits for it until unlock(), or until it ends.
  virtual Result<bool> lock(const std::string& name, Duration timeout) = 0;
  virtual Result<> unlock(const std::string& name, Duration timeout) = 0;

  /// Bytes written and read, and transact requests sent, since the start.
  struct Counters {
    std::uint64_t bytes_written = 0;
    std::uint64_t bytes_read = 0;
    std::uint64_t transactions = 0;
  };
  virtual Counters counters() const = 0;
};

}  // namespace kiln::ovsdb
