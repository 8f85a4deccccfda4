#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "ovsdb/client.h"
#include "ovsdb/leader.h"

namespace kiln::ovsdb {

/// Where a Replica keeps its rows.
class ReplicaStore {
 public:
  virtual ~ReplicaStore() = default;
  /// Null if there is no such row.
  virtual const Row* find(const std::string& table, const Uuid& uuid) const = 0;
  /// Adds or replaces a row.
  virtual void put(const std::string& table, const Uuid& uuid, Row row) = 0;
  /// Applies a monitor's difference to a row that exists. By default, it calls put().
  virtual void change(const std::string& table, const Uuid& uuid, const Row& difference,
                      const std::map<std::string, ColumnSchema>& columns);
  virtual void erase(const std::string& table, const Uuid& uuid) = 0;
  /// Removes all rows. The rows that follow have this schema.
  virtual void reset(const Schema& schema) = 0;
  /// Called before and after the changes of whole transactions, also if there are none after a reconnect.
  virtual void begin_update() {}
  virtual void end_update() {}
  /// The rows may be out of date until the next end_update().
  virtual void connection_lost() {}
};

/// Keeps a store equal to some tables of a database, through one monitor on the leader.
///
/// After a lost connection or a change of leader, it asks only for the changes since the last transaction
/// that it saw. A standalone server keeps no such history, and sends all rows again. The store changes only
/// inside update(), by whole transactions. Use it from one thread; `finder` and `store` must outlive it.
class Replica {
 public:
  Replica(LeaderFinder& finder, std::string database, TableColumns columns, ReplicaStore& store);

  /// Connects if necessary, and applies the next changes that the server has sent, waiting up to `wait` for
  /// them. Returns the number of changed rows. After an error the store keeps its last state, and the
  /// next call tries again.
  Result<std::size_t> update(Duration wait);
  /// Connects if necessary, and applies all changes that have arrived.
  Result<> read_updates();

  // These do not connect. After an error of the connection, they need a call of one of the above.

  /// Applies the next changes, waiting up to `wait` for them.
  Result<std::size_t> follow_briefly(Duration wait);
  /// Waits until the store has every transaction that the leader had committed before the call.
  Result<> catch_up();
  /// False if the server has sent changes that are not applied yet. It does not wait.
  bool is_current();
  /// Queues a transaction for the connection of the monitor, and returns the id for finish_transaction(). It
  /// may append the operation of recompute_for().
  Result<std::string> start_transaction(Transaction& transaction);
  /// Unless the connection is lost, the store has the result when this returns, or else the changes that made
  /// a guard fail.
  Result<> finish_transaction(const std::string& id, const Transaction& transaction, Duration timeout);

  /// Closes the connection. The next one replaces all rows of the store.
  void start_over();

  /// Holds this lock of the server or waits for it, instead of the previous one, also after a reconnect.
  void hold_lock(std::string name);
  /// True if no connection holds the lock, which must not be that of hold_lock().
  Result<bool> is_lock_free(const std::string& name);

 private:
  Result<> drain();
  /// Ends the connection if the error has spoilt it.
  Error note(Error error);
  Result<std::size_t> resume();
  Result<std::size_t> follow(Duration wait);
  Result<std::size_t> apply(Updates updates);

  LeaderFinder& finder_;
  const std::string database_;
  const TableColumns columns_;
  ReplicaStore& store_;
  std::unique_ptr<Client> client_;
  Result<std::optional<Updates>> arrived_;  ///< what is_current() has read
  Schema schema_;
  std::string last_transaction_;
  std::string lock_;
  std::chrono::steady_clock::time_point next_probe_;
};

}  // namespace kiln::ovsdb
