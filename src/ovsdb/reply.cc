#include "ovsdb/reply.h"

#include <simdjson.h>

#include <algorithm>
#include <utility>

#include "ovsdb/modify.h"
#include "ovsdb/outline.h"

namespace kiln::ovsdb {

namespace dom = simdjson::dom;

/// It owns what the root refers to.
struct Message::Document {
  dom::document parsed;
  dom::element root;  ///< with an outline, that of its envelope
  std::optional<Outline> outline;
};

namespace {

std::unexpected<Error> expected(std::string_view what) {
  return fail(ErrorCode::malformed,
              "the database server's response does not follow RFC 7047: expected " + std::string(what));
}

template <typename Wanted>
bool get(const simdjson::simdjson_result<dom::element>& from, Wanted& into) {
  return from.get(into) == simdjson::SUCCESS;
}

std::string text_at(dom::element element, const char* key) {
  std::string_view text;
  return get(element.at_key(key), text) ? std::string(text) : std::string();
}

/// ["uuid", "…"] or ["named-uuid", "…"].
Result<Atom> read_tagged_atom(dom::element element) {
  dom::array pair;
  std::string_view tag;
  std::string_view text;
  if (element.get(pair) != simdjson::SUCCESS || pair.size() != 2 || !get(pair.at(0), tag) ||
      !get(pair.at(1), text))
    return expected("an atom");
  if (tag == "named-uuid") return Atom(NamedUuid{std::string(text)});
  const auto uuid = Uuid::parse(text);
  if (tag != "uuid" || !uuid) return expected("a uuid");
  return Atom(*uuid);
}

Result<Atom> read_atom(dom::element element) {
  switch (element.type()) {
    case dom::element_type::STRING:
      return Atom(std::string(element.get_string().value_unsafe()));
    case dom::element_type::INT64:
      return Atom(element.get_int64().value_unsafe());
    case dom::element_type::UINT64:
      // Beyond what an OVSDB integer holds: a real that is written without a fraction.
      return Atom(static_cast<double>(element.get_uint64().value_unsafe()));
    case dom::element_type::DOUBLE:
      return Atom(element.get_double().value_unsafe());
    case dom::element_type::BOOL:
      return Atom(element.get_bool().value_unsafe());
    case dom::element_type::ARRAY:
      return read_tagged_atom(element);
    case dom::element_type::OBJECT:
    case dom::element_type::NULL_VALUE:
      break;
  }
  return expected("an atom");
}

Result<Value> read_set(dom::array elements) {
  std::vector<Atom> atoms;
  atoms.reserve(elements.size());
  for (const dom::element element : elements) {
    KILN_TRY_ASSIGN(Atom atom, read_atom(element));
    atoms.push_back(std::move(atom));
  }
  return Value::set(std::move(atoms));
}

Result<Value> read_map(dom::array pairs) {
  Map map;
  map.reserve(pairs.size());
  for (const dom::element element : pairs) {
    dom::array pair;
    if (element.get(pair) != simdjson::SUCCESS || pair.size() != 2) return expected("a pair");
    KILN_TRY_ASSIGN(Atom key, read_atom(pair.at(0).value_unsafe()));
    KILN_TRY_ASSIGN(Atom content, read_atom(pair.at(1).value_unsafe()));
    map.emplace_hint(map.end(), std::move(key), std::move(content));  // a server sends them in order
  }
  return Value(std::move(map));
}

Result<Value> read_value(dom::element element) {
  dom::array pair;
  std::string_view tag;
  dom::array contents;
  if (element.get(pair) == simdjson::SUCCESS && pair.size() == 2 && get(pair.at(0), tag) &&
      get(pair.at(1), contents)) {
    if (tag == "set") return read_set(contents);
    if (tag == "map") return read_map(contents);
  }
  KILN_TRY_ASSIGN(Atom atom, read_atom(element));
  std::vector<Atom> only;
  only.push_back(std::move(atom));
  return Value::set(std::move(only));
}

Result<Row> read_row(dom::element element) {
  dom::object object;
  if (element.get(object) != simdjson::SUCCESS) return expected("a row");
  Row row;
  row.reserve(object.size());
  for (const auto& [name, content] : object) {
    KILN_TRY_ASSIGN(Value value, read_value(content));
    row.emplace(name, std::move(value));
  }
  return row;
}

/// {uuid: {kind: row}}; other kinds say that a row is gone or has changed, which a first answer never does.
Result<> add_rows(Table& table, dom::object by_uuid, std::initializer_list<const char*> kinds) {
  for (const auto& [uuid_text, update] : by_uuid) {
    const auto uuid = Uuid::parse(uuid_text);
    if (!uuid) return expected("a row's uuid");
    dom::element content;
    if (std::ranges::none_of(kinds, [&](const char* kind) { return get(update.at_key(kind), content); }))
      return expected("a row");
    KILN_TRY_ASSIGN(Row row, read_row(content));
    table.insert_or_assign(table.end(), *uuid, std::move(row));
  }
  return {};
}

/// {table: {uuid: {kind: row}}}.
Result<Tables> read_updates(dom::element updates, std::initializer_list<const char*> kinds) {
  dom::object by_table;
  if (updates.get(by_table) != simdjson::SUCCESS) return expected("table updates");
  Tables tables;
  for (const auto& [name, rows] : by_table) {
    dom::object by_uuid;
    if (rows.get(by_uuid) != simdjson::SUCCESS) return expected("row updates");
    Table table;
    KILN_TRY(add_rows(table, by_uuid, kinds));
    tables.insert_or_assign(std::string(name), std::move(table));
  }
  return tables;
}

/// The result is valid until `parser` is used again.
Result<dom::object> parse_piece(dom::parser& parser, const std::string& piece) {
  dom::object rows;
  if (!get(parser.parse(piece), rows)) return expected("JSON");
  return rows;
}

/// Frees each piece when it has been read, which leaves room for the rows of the next ones.
Result<Tables> read_outlined_tables(Outline outline) {
  dom::parser parser;
  Tables tables;
  for (auto& [name, pieces] : outline.tables) {
    Table table;
    for (std::string& piece : pieces) {
      KILN_TRY_ASSIGN(const dom::object rows, parse_piece(parser, std::exchange(piece, {})));
      KILN_TRY(add_rows(table, rows, {"initial", "insert"}));
    }
    tables.insert_or_assign(name, std::move(table));
  }
  return tables;
}

/// {uuid: {"insert" | "modify" | "delete": …}}
Result<RowChanges> read_changed_rows(const Table& table, dom::element updates,
                                     const std::map<std::string, ColumnSchema>& columns) {
  dom::object by_uuid;
  if (updates.get(by_uuid) != simdjson::SUCCESS) return expected("row updates");
  RowChanges changes;
  for (const auto& [uuid_text, update] : by_uuid) {
    const auto uuid = Uuid::parse(uuid_text);
    if (!uuid) return expected("a row's uuid");
    dom::element content;
    if (get(update.at_key("insert"), content)) {
      KILN_TRY_ASSIGN(changes[*uuid], read_row(content));
    } else if (table.contains(*uuid) && get(update.at_key("modify"), content)) {
      KILN_TRY_ASSIGN(const Row difference, read_row(content));
      modify(changes[*uuid].emplace(table.at(*uuid)), difference, columns);
    } else if (get(update.at_key("delete"), content)) {
      changes[*uuid].reset();
    } else {
      return expected("a change to an existing row");
    }
  }
  return changes;
}

Result<Snapshot> read_changes(dom::element updates, std::string_view last, const Earlier& earlier,
                              const Schema& schema) {
  if (!updates.is_object()) return expected("table updates");
  Snapshot snapshot{{}, std::string(last)};
  for (const auto& [name, table] : earlier.tables) {
    RowChanges& changes = snapshot.changes[name];
    dom::element rows;
    if (!schema.tables.contains(name) || !get(updates.at_key(name), rows)) continue;
    KILN_TRY_ASSIGN(changes, read_changed_rows(*table, rows, schema.tables.at(name)));
  }
  return snapshot;
}

Result<RowUpdate> read_row_update(std::string_view table, std::string_view uuid_text, dom::element update) {
  const auto uuid = Uuid::parse(uuid_text);
  if (!uuid) return expected("a row's uuid");
  RowUpdate read{.kind = RowUpdate::Kind::erase, .table = std::string(table), .uuid = *uuid, .row = {}};
  dom::element content;
  if (get(update.at_key("delete"), content)) return read;
  const bool is_new = get(update.at_key("initial"), content) || get(update.at_key("insert"), content);
  if (!is_new && !get(update.at_key("modify"), content)) return expected("a change to a row");
  read.kind = is_new ? RowUpdate::Kind::insert : RowUpdate::Kind::modify;
  KILN_TRY_ASSIGN(read.row, read_row(content));
  return read;
}

/// Reads elements 1 and 2 of [found or monitor id, transaction id, table updates].
Result<Updates> read_row_updates(const simdjson::simdjson_result<dom::element>& triple) {
  std::string_view transaction;
  dom::object by_table;
  if (!get(triple.at(1), transaction) || !get(triple.at(2), by_table))
    return expected("a transaction id and table updates");
  Updates updates{.rows = {}, .transaction_id = std::string(transaction)};
  for (const auto& [table, rows] : by_table) {
    dom::object by_uuid;
    if (rows.get(by_uuid) != simdjson::SUCCESS) return expected("row updates");
    for (const auto& [uuid, update] : by_uuid) {
      KILN_TRY_ASSIGN(RowUpdate read, read_row_update(table, uuid, update));
      updates.rows.push_back(std::move(read));
    }
  }
  return updates;
}

/// An `<error>` is an object; ovsdb-server also sends a bare string ("unknown method").
ServerError read_error(dom::element error) {
  std::string_view plain;
  if (error.get(plain) == simdjson::SUCCESS) return {std::string(plain), ""};
  if (error.is_object()) return {text_at(error, "error"), text_at(error, "details")};
  return {"unknown error", std::string(simdjson::minify(error))};
}

Result<OperationResult> read_result(dom::element answer) {
  if (!answer.is_object()) return expected("the result of an operation");
  OperationResult result;
  std::uint64_t count = 0;
  if (get(answer.at_key("count"), count)) result.count = count;
  dom::element uuid;
  if (get(answer.at_key("uuid"), uuid)) {
    KILN_TRY_ASSIGN(const Atom atom, read_atom(uuid));
    const Uuid* inserted = std::get_if<Uuid>(&atom);
    if (!inserted) return expected("the uuid of an inserted row");
    result.uuid = *inserted;
  }
  dom::array rows;
  if (!get(answer.at_key("rows"), rows)) return result;
  for (const dom::element row : rows) {
    KILN_TRY_ASSIGN(Row read, read_row(row));
    result.rows.push_back(std::move(read));
  }
  return result;
}

Result<Schema> read_database_schema(dom::element root) {
  dom::object tables;
  if (!get(root.at_key("tables"), tables)) return expected("a schema");
  Schema schema{text_at(root, "name"), text_at(root, "version"), {}};
  for (const auto& [table_name, table] : tables) {
    auto& columns = schema.tables[std::string(table_name)];
    dom::object described;
    if (!get(table.at_key("columns"), described)) return expected("the columns of a table");
    for (const auto& [column_name, column] : described) {
      ColumnSchema& read = columns[std::string(column_name)];
      dom::element value;
      read.is_map = get(column.at_key("type").at_key("value"), value);
      std::int64_t count = 0;
      read.is_optional = get(column.at_key("type").at_key("min"), count) && count == 0;
      read.is_set = !read.is_map && get(column.at_key("type").at_key("max"), value) &&
                    (value.get(count) != simdjson::SUCCESS || count > 1);
      if (column.at_key("ephemeral").get(read.ephemeral) != simdjson::SUCCESS) read.ephemeral = false;
    }
  }
  return schema;
}

}  // namespace

Result<Message> Message::parse(std::string text, std::size_t large) {
  auto document = std::make_unique<Document>();
  if (text.size() >= large) document->outline = outline_snapshot(text);
  const std::string& whole = document->outline ? document->outline->envelope : text;
  dom::parser parser;  // its index and its copy of the text go before rows are made
  if (parser.parse_into_document(document->parsed, whole).get(document->root) != simdjson::SUCCESS)
    return expected("JSON");
  if (!document->root.is_object()) return expected("a JSON-RPC message");
  return Message(std::move(document));
}

Message::Message(std::unique_ptr<Document> document)
    : document_(std::move(document)), method_(text_at(document_->root, "method")), id_("null") {
  dom::element id;
  if (get(document_->root.at_key("id"), id)) id_ = simdjson::minify(id);
  dom::element error;
  if (get(document_->root.at_key("error"), error) && !error.is_null()) error_ = read_error(error);
}

Message::Message(Message&& other) noexcept = default;
Message& Message::operator=(Message&& other) noexcept = default;
Message::~Message() = default;

std::string Message::echo_answer() const {
  dom::element params;
  const bool given = get(document_->root.at_key("params"), params);
  return R"({"id":)" + id_ + R"(,"result":)" + (given ? std::string(simdjson::minify(params)) : "[]") +
         R"(,"error":null})";
}

Result<Snapshot> Message::read_since(const Earlier& earlier, const Schema& schema) && {
  dom::array result;
  std::string_view last;
  if (!get(document_->root.at_key("result"), result) || result.size() != 3 || !get(result.at(1), last))
    return expected("[found, last transaction, table updates]");
  if (bool found = false; !earlier.transaction_id.empty() && get(result.at(0), found) && found)
    return read_changes(result.at(2).value_unsafe(), last, earlier, schema);
  KILN_TRY_ASSIGN(Tables tables, document_->outline
                                     ? read_outlined_tables(std::move(*document_->outline))
                                     : read_updates(result.at(2).value_unsafe(), {"initial", "insert"}));
  return Snapshot{std::move(tables), std::string(last)};
}

Result<Updates> Message::read_first_updates() const {
  bool found = false;
  if (!get(document_->root.at_key("result").at(0), found))
    return expected("[found, last transaction, table updates]");
  KILN_TRY_ASSIGN(Updates updates, read_row_updates(document_->root.at_key("result")));
  updates.replaces_all = !found;
  if (!document_->outline) return updates;
  dom::parser parser;
  for (const auto& [table, pieces] : document_->outline->tables)
    for (const std::string& piece : pieces) {
      KILN_TRY_ASSIGN(const dom::object rows, parse_piece(parser, piece));
      for (const auto& [uuid, update] : rows) {
        KILN_TRY_ASSIGN(RowUpdate read, read_row_update(table, uuid, update));
        updates.rows.push_back(std::move(read));
      }
    }
  return updates;
}

Result<Updates> Message::read_update3() const {
  return read_row_updates(document_->root.at_key("params"));
}

Result<Snapshot> Message::read_monitor_cond() const {
  dom::element updates;
  if (!get(document_->root.at_key("result"), updates)) return expected("table updates");
  KILN_TRY_ASSIGN(Tables tables, read_updates(updates, {"initial", "insert"}));
  return Snapshot{std::move(tables), ""};
}

Result<Snapshot> Message::read_monitor() const {
  dom::element updates;
  if (!get(document_->root.at_key("result"), updates)) return expected("table updates");
  KILN_TRY_ASSIGN(Tables tables, read_updates(updates, {"new"}));
  return Snapshot{std::move(tables), ""};
}

Result<std::vector<OperationResult>> Message::read_results(const Transaction& transaction,
                                                           std::size_t added) const {
  dom::array answers;
  if (!get(document_->root.at_key("result"), answers)) return expected("a list of results");
  // RFC 7047, 4.1.3: an operation that was not tried is null, and somewhere there is an error.
  std::size_t index = 0;
  for (const dom::element answer : answers) {
    dom::element error;
    if (get(answer.at_key("error"), error)) {
      const ServerError refused = read_error(answer);
      return fail(refused.code(), place_of(index, transaction) + ": " + refused.text());
    }
    ++index;
  }
  if (index != transaction.size() + added) return expected("a result for each operation");
  std::vector<OperationResult> results;
  results.reserve(index);
  for (const dom::element answer : answers) {
    KILN_TRY_ASSIGN(OperationResult result, read_result(answer));
    results.push_back(std::move(result));
  }
  results.resize(transaction.size());
  return results;
}

Result<Schema> Message::read_schema() const {
  dom::element root;
  if (!get(document_->root.at_key("result"), root)) return expected("a schema");
  return read_database_schema(root);
}

Result<bool> Message::read_locked() const {
  bool is_locked = false;
  if (document_->root.at_key("result").at_key("locked").get(is_locked) != simdjson::SUCCESS)
    return expected("the state of a lock");
  return is_locked;
}

Result<std::vector<std::string>> Message::read_names() const {
  dom::array list;
  if (!get(document_->root.at_key("result"), list)) return expected("a list of names");
  std::vector<std::string> names;
  for (const dom::element name : list) {
    std::string_view text;
    if (name.get(text) != simdjson::SUCCESS) return expected("a name");
    names.emplace_back(text);
  }
  return names;
}

std::string schema_version_of(const std::string& schema_json) {
  dom::parser parser;
  dom::element root;
  return get(parser.parse(schema_json), root) ? text_at(root, "version") : std::string();
}

bool is_utf8(std::string_view text) {
  return simdjson::validate_utf8(text);
}

}  // namespace kiln::ovsdb
