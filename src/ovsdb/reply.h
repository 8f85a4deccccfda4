#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "ovsdb/client.h"
#include "ovsdb/server_error.h"

/// What an ovsdb-server sends, read with simdjson (in reply.cc and outline.cc). All of it is a pure function
/// of the bytes; malformed says what was expected.

namespace kiln::ovsdb {

/// One message of the server, parsed once (RFC 7047, 4; JSON-RPC 1.0).
class Message {
 public:
  /// malformed unless it is a JSON object in UTF-8. The rows of a snapshot of `large` bytes or more are
  /// parsed only when they are read.
  static Result<Message> parse(std::string text, std::size_t large = std::size_t{1} << 18);
  Message(Message&& other) noexcept;
  Message& operator=(Message&& other) noexcept;
  ~Message();

  const std::string& method() const { return method_; }  ///< of a request or notification; "" in an answer
  const std::string& id() const { return id_; }          ///< as JSON text; "null" in a notification
  const std::optional<ServerError>& error() const { return error_; }  ///< of an answer

  /// The answer to this `echo` request: its params sent back (RFC 7047, 4.1.11).
  std::string echo_answer() const;

  // `result` of the method that was called:
  /// monitor_cond_since: [found, last-txn-id, updates2] (ovsdb-server(7), 4.1.15).
  Result<Snapshot> read_since(const Earlier& earlier = {}, const Schema& schema = {}) &&;
  /// monitor_cond: updates2 (ovsdb-server(7), 4.1.12).
  Result<Snapshot> read_monitor_cond() const;
  /// monitor: table-updates (RFC 7047, 4.1.5).
  Result<Snapshot> read_monitor() const;
  /// monitor_cond_since, as changes to apply in place.
  Result<Updates> read_first_updates() const;
  /// The `params` of an update3 notification (ovsdb-server(7), 4.1.16).
  Result<Updates> read_update3() const;
  /// transact: one for each operation, or the first error, told by the operation's index and table. `added`
  /// operations followed the transaction, and their results are left out.
  Result<std::vector<OperationResult>> read_results(const Transaction& transaction,
                                                    std::size_t added = 0) const;
  /// get_schema: a database-schema (RFC 7047, 3.2).
  Result<Schema> read_schema() const;
  /// lock: whether it was granted.
  Result<bool> read_locked() const;
  /// list_dbs.
  Result<std::vector<std::string>> read_names() const;

 private:
  struct Document;
  explicit Message(std::unique_ptr<Document> document);

  std::unique_ptr<Document> document_;
  std::string method_;
  std::string id_;
  std::optional<ServerError> error_;
};

/// `version` of a schema's JSON text, or "".
std::string schema_version_of(const std::string& schema_json);

/// A server closes the connection at any other text.
bool is_utf8(std::string_view text);

}  // namespace kiln::ovsdb
