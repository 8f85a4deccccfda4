#pragma once

#include <chrono>
#include <memory>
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
  virtual void erase(const std::string& table, const Uuid& uuid) = 0;
  /// Removes all rows. The rows that follow have this schema.
  virtual void reset(const Schema& schema) = 0;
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

 private:
  Result<std::size_t> resume();
  Result<std::size_t> follow(Duration wait);
  Result<std::size_t> apply(Updates updates);

  LeaderFinder& finder_;
  const std::string database_;
  const TableColumns columns_;
  ReplicaStore& store_;
  std::unique_ptr<Client> client_;
  Schema schema_;
  std::string last_transaction_;
  std::chrono::steady_clock::time_point next_probe_;
};

}  // namespace kiln::ovsdb
