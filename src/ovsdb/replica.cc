#include "ovsdb/replica.h"

#include <algorithm>
#include <utility>

#include "ovsdb/modify.h"
#include "ovsdb/northd_recompute.h"

namespace kiln::ovsdb {
namespace {

constexpr Duration kSearchTimeout{5000};
constexpr Duration kResumeTimeout{60000};
/// A member that is cut off from its cluster keeps the connection open and sends nothing, so it is probed.
constexpr Duration kProbeInterval{1000};
constexpr Duration kProbeTimeout{10000};

std::unexpected<Error> not_connected() {
  return fail(ErrorCode::unreachable, "there is no connection to the database");
}

}  // namespace

void ReplicaStore::change(const std::string& table, const Uuid& uuid, const Row& difference,
                          const std::map<std::string, ColumnSchema>& columns) {
  Row row = *find(table, uuid);
  modify(row, difference, columns);
  put(table, uuid, std::move(row));
}

Replica::Replica(LeaderFinder& finder, std::string database, TableColumns columns, ReplicaStore& store)
    : finder_(finder), database_(std::move(database)), columns_(std::move(columns)), store_(store) {}

Result<std::size_t> Replica::update(Duration wait) {
  if (client_)
    if (const Result<std::size_t> changed = follow(wait)) return changed;
  Result<std::size_t> changed = resume();
  if (!changed) client_.reset();
  return changed;
}

Result<> Replica::read_updates() {
  KILN_TRY_ASSIGN(const std::size_t changed, update(Duration{0}));
  return changed == 0 ? Result<>() : drain();
}

Result<std::size_t> Replica::follow_briefly(Duration wait) {
  Result<std::size_t> changed = client_ ? follow(wait) : not_connected();
  if (!changed) {
    client_.reset();
    store_.connection_lost();
  }
  return changed;
}

Result<> Replica::drain() {
  for (;;) {
    KILN_TRY_ASSIGN(const std::size_t changed, follow_briefly(Duration{0}));
    if (changed == 0) return {};
  }
}

// The server sends the pending updates of a connection's monitors before any reply on that connection.
Result<> Replica::catch_up() {
  next_probe_ = {};
  return drain();
}

bool Replica::is_current() {
  if (client_ && arrived_ && !*arrived_) arrived_ = client_->poll(Duration{0});
  return client_ && arrived_ && !*arrived_;
}

Error Replica::note(Error error) {
  const ErrorCode code = error.code();
  if (code == ErrorCode::unreachable || code == ErrorCode::timed_out || code == ErrorCode::malformed) {
    client_.reset();
    store_.connection_lost();
  }
  return error;
}

Result<std::string> Replica::start_transaction(Transaction& transaction) {
  if (!client_) return not_connected();
  const Result<std::optional<Operation>> recompute = recompute_for(transaction, *client_, kProbeTimeout);
  if (!recompute) return std::unexpected(note(recompute.error()));
  if (*recompute) transaction.push_back(**recompute);
  Result<std::string> id = client_->start_transaction(database_, transaction);
  if (!id) return std::unexpected(note(std::move(id).error()));
  return id;
}

Result<> Replica::finish_transaction(const std::string& id, const Transaction& transaction,
                                     Duration timeout) {
  if (!client_) return not_connected();
  auto results = client_->finish_transaction(id, transaction, timeout);
  const Result<> outcome = results ? Result<>() : std::unexpected(note(std::move(results).error()));
  // A failure here does not undo the transaction, and the next update() reconnects.
  static_cast<void>(drain());
  return outcome;
}

void Replica::start_over() {
  client_.reset();
  last_transaction_.clear();
  store_.connection_lost();
}

void Replica::hold_lock(std::string name) {
  const std::string old = std::exchange(lock_, std::move(name));
  if (!client_ || old == lock_) return;
  if ((old.empty() || client_->unlock(old, kProbeTimeout)) && client_->lock(lock_, kProbeTimeout)) return;
  client_.reset();
  store_.connection_lost();
}

Result<bool> Replica::is_lock_free(const std::string& name) {
  if (!client_) return not_connected();
  const Result<bool> is_granted = client_->lock(name, kProbeTimeout);
  const Result<> released =
      is_granted ? client_->unlock(name, kProbeTimeout) : std::unexpected(is_granted.error());
  return released ? is_granted : std::unexpected(note(released.error()));
}

Result<std::size_t> Replica::resume() {
  client_.reset();
  arrived_ = std::nullopt;
  store_.connection_lost();
  KILN_TRY_ASSIGN(client_, finder_.connect(kSearchTimeout));
  if (!lock_.empty()) KILN_TRY(client_->lock(lock_, kProbeTimeout));
  KILN_TRY_ASSIGN(Schema schema, client_->get_schema(database_, kResumeTimeout));
  if (schema != schema_) last_transaction_.clear();
  schema_ = std::move(schema);
  KILN_TRY_ASSIGN(Updates updates, client_->watch(schema_, columns_, last_transaction_, kResumeTimeout));
  next_probe_ = std::chrono::steady_clock::now() + kProbeInterval;
  return apply(std::move(updates));
}

Result<std::size_t> Replica::follow(Duration wait) {
  KILN_TRY_ASSIGN(std::optional<Updates> arrived, std::exchange(arrived_, std::nullopt));
  if (arrived) return apply(std::move(*arrived));
  const Deadline deadline(wait);
  do {
    if (std::chrono::steady_clock::now() >= next_probe_) {
      KILN_TRY_ASSIGN(const DatabaseStatus status, client_->status(database_, kProbeTimeout));
      KILN_TRY(finder_.check(status));
      next_probe_ = std::chrono::steady_clock::now() + kProbeInterval;
    }
    KILN_TRY_ASSIGN(std::optional<Updates> updates, client_->poll(std::min(deadline.left(), kProbeInterval)));
    if (updates) return apply(std::move(*updates));
  } while (deadline.left() > Duration{0});
  return 0;
}

Result<std::size_t> Replica::apply(Updates updates) {
  for (const RowUpdate& update : updates.rows)
    if (update.kind == RowUpdate::Kind::modify &&
        (updates.replaces_all || !store_.find(update.table, update.uuid) ||
         !schema_.tables.contains(update.table))) {
      last_transaction_.clear();
      return fail(ErrorCode::malformed, "the server changed the unknown row " + update.uuid.text());
    }
  store_.begin_update();
  if (updates.replaces_all) store_.reset(schema_);
  for (RowUpdate& update : updates.rows) {
    if (update.kind == RowUpdate::Kind::erase) {
      store_.erase(update.table, update.uuid);
    } else if (update.kind == RowUpdate::Kind::insert) {
      store_.put(update.table, update.uuid, std::move(update.row));
    } else if (store_.find(update.table, update.uuid) != nullptr) {
      store_.change(update.table, update.uuid, update.row, schema_.tables.at(update.table));
    }
  }
  store_.end_update();
  last_transaction_ = std::move(updates.transaction_id);
  return updates.rows.size();
}

}  // namespace kiln::ovsdb
