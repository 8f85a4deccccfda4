#include "transport/database_link.h"

#include "ovsdb/northd_recompute.h"
#include "transport/lease_rows.h"

namespace kiln::transport {
namespace {

/// How often a write to NB_Global is repeated because another writer changed the row.
constexpr int kGlobalRowRetries = 4;

/// The caller sees nothing of the operation that keeps ovn-northd from aborting.
DatabaseLink::Results transact_safely(ovsdb::Client& client, Database database,
                                      const ovsdb::Transaction& transaction, Duration timeout) {
  const std::string name(schema_name(database));
  KILN_TRY_ASSIGN(const auto recompute, ovsdb::recompute_for(transaction, client, timeout));
  if (!recompute) return client.transact(name, transaction, timeout);
  ovsdb::Transaction longer = transaction;
  longer.push_back(*recompute);
  KILN_TRY_ASSIGN(auto results, client.transact(name, longer, timeout));
  results.pop_back();
  return results;
}

}  // namespace

Result<ovsdb::Client*> DatabaseLink::client(Duration timeout) {
  if (!connection_) {
    KILN_TRY_ASSIGN(auto connected, connect_(timeout));
    connection_ = std::make_unique<Connection>(std::move(connected));
  }
  return &connection_->client();
}

void DatabaseLink::keep_alive() {
  if (connection_ && !connection_->client().poll(Duration{0})) close();
}

Result<Facts> DatabaseLink::read(const HostName& host, const std::vector<RowsLook>& looks, Duration timeout) {
  KILN_TRY(client(timeout));
  Result<Facts> facts = connection_->read(host, looks, timeout);
  if (!facts) close();
  return facts;
}

/// A connection that was already open may be dead, so the transaction is then sent once more on a new one.
/// Its guards make that safe.
DatabaseLink::Results DatabaseLink::send(const ovsdb::Transaction& transaction, Duration timeout,
                                         const std::atomic<bool>* cancelled) {
  for (bool may_repeat = is_open();; may_repeat = false) {
    KILN_TRY_ASSIGN(ovsdb::Client* const connected, client(timeout));
    connected->give_up_on(cancelled);
    Results results = transact_safely(*connected, database_, transaction, timeout);
    connected->give_up_on(nullptr);
    if (results || results.error().code() == ErrorCode::precondition) return results;
    close();
    if (!may_repeat || results.error().code() != ErrorCode::unreachable) return results;
  }
}

/// If the database has an older fence or none, this raises it and tries again.
DatabaseLink::Results DatabaseLink::transact(const ovsdb::Transaction& transaction,
                                             const std::optional<Fence>& fence, Duration timeout,
                                             const std::atomic<bool>* cancelled) {
  if (!fence) return send(transaction, timeout, cancelled);
  ovsdb::Transaction sent = guarded(database_, transaction, *fence, keys_);
  for (int attempt = 0;; ++attempt) {
    Results results = send(sent, timeout, cancelled);
    if (results) {
      connection_->committed(std::move(sent));
      return std::vector(results->begin() + 1, results->begin() + 1 + std::ssize(transaction));
    }
    if (!guard_failed(results.error(), sent) || attempt == kGlobalRowRetries) return results;
    KILN_TRY_ASSIGN(const auto ids, global_ids(timeout));
    if (!ids) {
      sent = guarded_first(database_, transaction, *fence, keys_);
      continue;
    }
    sent = guarded(database_, transaction, *fence, keys_);
    KILN_TRY_ASSIGN(const auto raise, raise_fence(database_, *ids, *fence, keys_));
    const Results raised = send(raise, timeout);
    if (!raised && raised.error().code() != ErrorCode::precondition) return std::unexpected(raised.error());
  }
}

Result<Outcome> DatabaseLink::outcome_of(const ovsdb::Transaction& transaction, const Results& results,
                                         Duration timeout, const std::atomic<bool>* cancelled) {
  if (results) {
    const std::string missed = ovsdb::missed_row(transaction, *results);
    if (!missed.empty())
      return fail(ErrorCode::failed, missed + ": the row was deleted after the plan was made");
    return Outcome{.changed = true, .detail = {}};
  }
  if (results.error().code() != ErrorCode::precondition) return std::unexpected(results.error());
  KILN_TRY_ASSIGN(const auto rows, send(ovsdb::questions(transaction), timeout, cancelled));
  if (!ovsdb::is_in_place(transaction, rows))
    return fail(ErrorCode::failed, "rows have changed since the plan was made: " + results.error().text());
  return Outcome{.changed = false, .detail = results.error().text()};
}

/// The `external_ids` of NB_Global or SB_Global, or nothing if the row does not exist yet.
Result<std::optional<ovsdb::Value>> DatabaseLink::global_ids(Duration timeout) {
  KILN_TRY_ASSIGN(const auto results,
                  send({ovsdb::Select{global_table(database_), {}, {"external_ids"}}}, timeout));
  const auto& rows = results.front().rows;
  if (rows.empty()) return std::nullopt;
  return ovsdb::column(rows.front(), "external_ids");
}

Result<std::string> DatabaseLink::swap_lease(const std::string& expected, const std::string& wanted,
                                             Duration timeout) {
  const bool northbound = database_ == Database::northbound;
  KILN_TRY_ASSIGN(const Lease lease, read_lease(wanted));
  for (int attempt = 0;; ++attempt) {
    KILN_TRY_ASSIGN(const auto ids, global_ids(timeout));
    std::string now = ids && northbound ? lease_in(*ids, keys_) : "";
    if (northbound && now != expected) return now;
    KILN_TRY_ASSIGN(const auto write, !ids         ? first_lease(database_, lease, keys_)
                                      : northbound ? write_lease(*ids, wanted, keys_)
                                                   : raise_fence(database_, *ids, lease.fence, keys_));
    const Results written = send(write, timeout);
    if (written) return wanted;
    if (written.error().code() != ErrorCode::precondition || attempt == kGlobalRowRetries)
      return std::unexpected(written.error());
  }
}

}  // namespace kiln::transport
