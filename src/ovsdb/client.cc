#include "ovsdb/client.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "ovsdb/deadline.h"
#include "ovsdb/notation.h"
#include "ovsdb/reply.h"
#include "ovsdb/rpc.h"
#include "ovsdb/sendable.h"
#include "ovsdb/stream.h"
#include "ovsdb/tls.h"

namespace kiln::ovsdb {
namespace {

using nlohmann::json;

/// As ovsdb-server(7), 4.1.15 wants it where there is no earlier read.
constexpr const char* kNoTransaction = "00000000-0000-0000-0000-000000000000";

std::unexpected<Error> refused(const std::string& method, const ServerError& error) {
  return fail(error.code(), method + ": " + error.text());
}

std::string text_of_json(const json& names) {
  return names.dump(-1, ' ', false, json::error_handler_t::replace);
}

bool unknown_method(const Message& answer) {
  return answer.error() && answer.error()->tag == "unknown method";
}

/// The columns that were asked for, as far as the live schema has them: an older database lacks some. None
/// asked for means all; they are named because the server would add `_version`, which differs each time.
json columns_of(const std::vector<std::string>& wanted, const std::map<std::string, ColumnSchema>& known) {
  json columns = json::array();
  for (const std::string& name : wanted)
    if (known.contains(name)) columns.push_back(name);
  if (wanted.empty())
    for (const auto& [name, column] : known) columns.push_back(name);
  return columns;
}

json monitor_requests(const TableColumns& wanted, const Schema& schema) {
  json requests = json::object();
  for (const auto& [table, columns] : wanted) {
    const auto known = schema.tables.find(table);
    if (known == schema.tables.end()) continue;
    requests[table] = json::array({json::object({{"columns", columns_of(columns, known->second)}})});
  }
  return requests;
}

std::map<std::string, Lacking> lacking(const TableColumns& wanted, const Schema& schema) {
  std::map<std::string, Lacking> tables;
  for (const auto& [table, columns] : wanted) {
    const auto known = schema.tables.find(table);
    for (const std::string& column : columns)
      if (known == schema.tables.end() || !known->second.contains(column))
        tables[table].columns.push_back(column);
    if (const auto found = tables.find(table); found != tables.end())
      found->second.schema_version = schema.version;
  }
  return tables;
}

/// The cluster's id is all zeros in a member that has not joined yet.
std::string known_uuid(const Value& value) {
  const auto uuid = value.as_uuid();
  return uuid && *uuid != Uuid{} ? uuid->text() : std::string();
}

DatabaseStatus status_of(const Row& row) {
  return {.name = column(row, "name").as_string().value_or(""),
          .model = column(row, "model").as_string().value_or(""),
          .connected = column(row, "connected").as_bool().value_or(false),
          .leader = column(row, "leader").as_bool().value_or(false),
          .cluster_id = known_uuid(column(row, "cid")),
          .server_id = known_uuid(column(row, "sid")),
          .index = column(row, "index").as_integer().value_or(0),
          .schema_version = schema_version_of(column(row, "schema").as_string().value_or(""))};
}

/// The first reply of a monitor.
struct Monitored {
  enum class Method { cond_since, cond, plain };
  Method method;
  Message reply;

  Result<Snapshot> read(const Earlier& earlier, const Schema& schema) && {
    if (method == Method::cond_since) return std::move(reply).read_since(earlier, schema);
    return method == Method::cond ? reply.read_monitor_cond() : reply.read_monitor();
  }
};

class RpcClient : public Client {
 public:
  explicit RpcClient(std::unique_ptr<Stream> stream) : rpc_(std::move(stream)) {}

  Result<std::vector<std::string>> list_databases(Duration timeout) override {
    KILN_TRY_ASSIGN(const Message answer, call("list_dbs", "[]", Deadline(timeout)));
    return answer.read_names();
  }

  Result<Schema> get_schema(const std::string& database, Duration timeout) override {
    return get_schema(database, Deadline(timeout));
  }

  Result<DatabaseStatus> status(const std::string& database, Duration timeout,
                                const std::atomic<bool>* cancelled) override {
    const Transaction look{Select{"Database", {{"name", "==", Value(database)}}, {}}};
    const auto results = run("_Server", look, Deadline(timeout, cancelled));
    // Not to be mistaken for a database that is not there: this is a server from before OVS 2.9.
    if (!results && results.error().code() == ErrorCode::not_found)
      return fail(ErrorCode::failed, "cannot query the status: the server has no `_Server` database");
    if (!results) return std::unexpected(results.error());
    const std::vector<Row>& rows = results->front().rows;
    if (rows.empty()) return fail(ErrorCode::not_found, "the server does not have the database " + database);
    return status_of(rows.front());
  }

  Result<Snapshot> read(const std::string& database, const TableColumns& columns, Duration timeout,
                        const Earlier& earlier) override {
    const Deadline deadline(timeout);
    KILN_TRY_ASSIGN(const Schema schema, get_schema(database, deadline));
    return dump(database, schema, columns, monitor_requests(columns, schema), earlier, deadline);
  }

  Result<Snapshot> read_matching(const std::string& database, const TableColumns& columns,
                                 const std::string& table, const Where& any_of, Duration timeout) override {
    const Deadline deadline(timeout);
    KILN_TRY_ASSIGN(const Schema schema, get_schema(database, deadline));
    json requests = monitor_requests(columns, schema);
    if (requests.contains(table))
      for (const Condition& it : any_of)
        requests[table][0]["where"].push_back(
            json::array({it.column, it.function, json::parse(notation(it.value))}));
    return dump(database, schema, columns, requests, {}, deadline);
  }

  Result<std::vector<OperationResult>> transact(const std::string& database, const Transaction& transaction,
                                                Duration timeout) override {
    KILN_TRY(check_sendable(transaction));
    ++transactions_;
    return run(database, transaction, Deadline(timeout, given_up_));
  }

  Result<std::string> start_transaction(const std::string& database,
                                        const Transaction& transaction) override {
    KILN_TRY(check_sendable(transaction));
    ++transactions_;
    return rpc_.start("transact", notation(database, transaction));
  }

  Result<std::vector<OperationResult>> finish_transaction(const std::string& id,
                                                          const Transaction& transaction,
                                                          Duration timeout) override {
    KILN_TRY_ASSIGN(const Message answer, rpc_.finish(id, Deadline(timeout, given_up_)));
    if (answer.error()) return refused("transact", *answer.error());
    return answer.read_results(transaction);
  }

  Result<Updates> watch(const Schema& schema, const TableColumns& columns, const std::string& since,
                        Duration timeout) override {
    rpc_.keep_notifications();
    const json parameters = json::array({schema.name, "kiln-watch", monitor_requests(columns, schema),
                                         since.empty() ? kNoTransaction : since});
    KILN_TRY_ASSIGN(const Message answer,
                    call("monitor_cond_since", text_of_json(parameters), Deadline(timeout)));
    return answer.read_first_updates();
  }

  Result<std::optional<Updates>> poll(Duration wait) override {
    const Deadline deadline(wait);
    for (;;) {
      KILN_TRY_ASSIGN(const std::optional<Message> message, rpc_.next_notification(deadline.left()));
      if (!message) return std::nullopt;
      if (message->method() == "update3") return message->read_update3();
      if (message->method() == "monitor_canceled")
        return fail(ErrorCode::unreachable, "the server canceled the monitor");
    }
  }

  Result<bool> lock(const std::string& name, Duration timeout) override {
    KILN_TRY_ASSIGN(const Message answer, call("lock", text_of_json(json::array({name})), Deadline(timeout)));
    return answer.read_locked();
  }

  Result<> unlock(const std::string& name, Duration timeout) override {
    KILN_TRY(call("unlock", text_of_json(json::array({name})), Deadline(timeout)));
    return {};
  }

  void give_up_on(const std::atomic<bool>* given_up) override { given_up_ = given_up; }

  Counters counters() const override {
    return {.bytes_written = rpc_.bytes_written(),
            .bytes_read = rpc_.bytes_read(),
            .transactions = transactions_};
  }

 private:
  /// The answer, unless it is an error of the server's.
  Result<Message> call(const std::string& method, const std::string& parameters, const Deadline& deadline) {
    auto answer = rpc_.call(method, parameters, deadline);
    if (answer && answer->error()) return refused(method, *answer->error());
    return answer;
  }

  /// Asked for each time: a conversion may have changed it since.
  Result<Schema> get_schema(const std::string& database, const Deadline& deadline) {
    KILN_TRY_ASSIGN(const Message answer,
                    call("get_schema", text_of_json(json::array({database})), deadline));
    return answer.read_schema();
  }

  /// The first reply of a monitor, which is then cancelled.
  Result<Snapshot> dump(const std::string& database, const Schema& schema, const TableColumns& columns,
                        const json& requests, const Earlier& earlier, const Deadline& deadline) {
    const std::string id = "kiln-" + std::to_string(++monitors_);
    KILN_TRY_ASSIGN(Monitored monitored, monitor(json::array({database, id, requests}), earlier, deadline));
    // The server frees a large monitor while the rows are read here.
    KILN_TRY_ASSIGN(const std::string cancel, rpc_.start("monitor_cancel", text_of_json(json::array({id}))));
    const Result<> sent = rpc_.flush(deadline);
    KILN_TRY_ASSIGN(Snapshot snapshot, std::move(monitored).read(earlier, schema));
    KILN_TRY(sent);
    KILN_TRY_ASSIGN(const Message canceled, rpc_.finish(cancel, deadline));
    if (canceled.error()) return refused("monitor_cancel", *canceled.error());
    snapshot.lacking = lacking(columns, schema);
    return snapshot;
  }

  /// By the best method that the server knows.
  Result<Monitored> monitor(const json& parameters, const Earlier& earlier, const Deadline& deadline) {
    json since = parameters;
    since.push_back(earlier.transaction_id.empty() ? kNoTransaction : earlier.transaction_id);
    KILN_TRY_ASSIGN(Message first, rpc_.call("monitor_cond_since", text_of_json(since), deadline));
    if (!first.error()) return Monitored{Monitored::Method::cond_since, std::move(first)};
    if (!unknown_method(first)) return refused("monitor_cond_since", *first.error());
    KILN_TRY_ASSIGN(Message second, rpc_.call("monitor_cond", text_of_json(parameters), deadline));
    if (!second.error()) return Monitored{Monitored::Method::cond, std::move(second)};
    if (!unknown_method(second)) return refused("monitor_cond", *second.error());
    KILN_TRY_ASSIGN(Message third, call("monitor", text_of_json(parameters), deadline));
    return Monitored{Monitored::Method::plain, std::move(third)};
  }

  Result<std::vector<OperationResult>> run(const std::string& database, const Transaction& transaction,
                                           const Deadline& deadline) {
    // RAFT syncs every commit. A host's own database does so only on request, and a power cut would undo it.
    const bool asks_for_sync =
        database == "Open_vSwitch" && !std::ranges::all_of(transaction, [](const Operation& one) {
          return std::holds_alternative<Select>(one);
        });
    std::string request = notation(database, transaction);
    if (asks_for_sync) request.insert(request.size() - 1, R"(,{"op":"commit","durable":true})");
    KILN_TRY_ASSIGN(const Message answer, call("transact", request, deadline));
    return answer.read_results(transaction, asks_for_sync ? 1 : 0);
  }

  Rpc rpc_;
  const std::atomic<bool>* given_up_ = nullptr;
  std::uint64_t monitors_ = 0;
  std::uint64_t transactions_ = 0;
};

}  // namespace

Result<std::unique_ptr<Client>> Client::connect(const std::string& unix_socket, Duration timeout) {
  KILN_TRY_ASSIGN(auto stream, Stream::connect(unix_socket, Deadline(timeout)));
  return std::make_unique<RpcClient>(std::move(stream));
}

Result<std::unique_ptr<Client>> Client::connect(const Remote& remote, const TlsFiles& tls,
                                                const Deadline& deadline) {
  auto stream = remote.method == Remote::Method::unix_socket
                    ? Stream::connect(remote.address, deadline)
                    : Stream::connect(remote.address, remote.port, deadline);
  if (stream && remote.method == Remote::Method::ssl) stream = start_tls(std::move(*stream), tls, deadline);
  if (!stream) return std::unexpected(stream.error());
  return std::make_unique<RpcClient>(std::move(*stream));
}

Result<std::unique_ptr<Client>> Client::adopt(int descriptor) {
  KILN_TRY_ASSIGN(auto stream, Stream::adopt(descriptor));
  return std::make_unique<RpcClient>(std::move(stream));
}

}  // namespace kiln::ovsdb
