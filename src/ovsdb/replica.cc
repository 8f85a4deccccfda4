#include "ovsdb/replica.h"

#include <algorithm>
#include <utility>

#include "ovsdb/modify.h"

namespace kiln::ovsdb {
namespace {

constexpr Duration kResumeTimeout{60000};
/// A member that is cut off from its cluster keeps the connection open and sends nothing, so it is probed.
constexpr Duration kProbeInterval{1000};
constexpr Duration kProbeTimeout{10000};

}  // namespace

Replica::Replica(LeaderFinder& finder, std::string database, TableColumns columns, ReplicaStore& store)
    : finder_(finder), database_(std::move(database)), columns_(std::move(columns)), store_(store) {}

Result<std::size_t> Replica::update(Duration wait) {
  if (client_)
    if (const Result<std::size_t> changed = follow(wait)) return changed;
  Result<std::size_t> changed = resume();
  if (!changed) client_.reset();
  return changed;
}

Result<std::size_t> Replica::resume() {
  client_.reset();
  KILN_TRY_ASSIGN(client_, finder_.connect(kResumeTimeout));
  KILN_TRY_ASSIGN(Schema schema, client_->get_schema(database_, kResumeTimeout));
  if (schema != schema_) last_transaction_.clear();
  schema_ = std::move(schema);
  KILN_TRY_ASSIGN(Updates updates, client_->watch(schema_, columns_, last_transaction_, kResumeTimeout));
  next_probe_ = std::chrono::steady_clock::now() + kProbeInterval;
  return apply(std::move(updates));
}

Result<std::size_t> Replica::follow(Duration wait) {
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
  if (updates.replaces_all) store_.reset(schema_);
  for (RowUpdate& update : updates.rows) {
    if (update.kind == RowUpdate::Kind::erase) {
      store_.erase(update.table, update.uuid);
    } else if (update.kind == RowUpdate::Kind::insert) {
      store_.put(update.table, update.uuid, std::move(update.row));
    } else if (const Row* const before = store_.find(update.table, update.uuid)) {
      Row row = *before;
      modify(row, update.row, schema_.tables.at(update.table));
      store_.put(update.table, update.uuid, std::move(row));
    }
  }
  last_transaction_ = std::move(updates.transaction_id);
  return updates.rows.size();
}

}  // namespace kiln::ovsdb
