#include "ovsdb/notation.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

namespace kiln::ovsdb {
namespace {

/// Calls add to the text, one thing after the other: what is a `const char*` goes there as it is.
class Notation {
 public:
  template <typename... Parts>
  Notation& add(const Parts&... parts) {
    (write(parts), ...);
    return *this;
  }
  std::string take() { return std::move(text_); }

 private:
  void write(const char* syntax) { text_ += syntax; }
  void write(bool flag) { text_ += flag ? "true" : "false"; }
  void write(std::int64_t integer) { text_ += std::to_string(integer); }
  void write(const Uuid& uuid) { add(R"(["uuid",)", uuid.text(), "]"); }
  void write(const NamedUuid& uuid) { add(R"(["named-uuid",)", uuid.name, "]"); }
  void write(const Map::value_type& pair) { add("[", pair.first, ",", pair.second, "]"); }
  void write(const Row::value_type& column) { add(column.first, ":", column.second); }
  void write(const Row& row) { list("{", row, "}"); }
  void write(const Condition& it) { add("[", it.column, ",", it.function, ",", it.value, "]"); }
  void write(const Mutation& it) { add("[", it.column, ",", it.mutator, ",", it.value, "]"); }

  void write(double real) {
    if (!std::isfinite(real)) return write("null");
    const std::string digits = fmt::format("{}", real);
    text_ += digits + (digits.find_first_of(".e") == std::string::npos ? ".0" : "");
  }

  /// RFC 8259, 7.
  void write(const std::string& text) {
    const auto is_escaped = [](unsigned char c) { return c < ' ' || c == '"' || c == '\\'; };
    text_ += '"';
    for (auto at = text.begin();; ++at) {
      const auto plain = at;
      at = std::find_if(at, text.end(), is_escaped);
      text_ += std::string_view(plain, at);
      if (at == text.end()) break;
      text_ += *at < ' ' ? fmt::format("\\u{:04x}", int{*at}) : std::string{'\\', *at};
    }
    text_ += '"';
  }

  void write(const Value& value) {
    if (value.is_map()) return list(R"(["map",[)", value.pairs(), "]]");
    if (value.atoms().size() == 1) return write(value.atoms().front());
    list(R"(["set",[)", value.atoms(), "]]");
  }

  void write(const Insert& it) {
    add(R"({"op":"insert","row":)", it.row, R"(,"table":)", it.table);
    if (it.uuid) add(R"(,"uuid":)", it.uuid->text());
    if (!it.uuid_name.empty()) add(R"(,"uuid-name":)", it.uuid_name);
    add("}");
  }
  void write(const Update& it) { add(R"({"op":"update","row":)", it.row).end_with(it); }
  void write(const Mutate& it) { add(R"({"mutations":)", it.mutations, R"(,"op":"mutate")").end_with(it); }
  void write(const Delete& it) { add(R"({"op":"delete")").end_with(it); }
  void write(const Comment& it) { add(R"({"comment":)", it.text, R"(,"op":"comment"})"); }
  void write(const Select& it) {
    add("{");
    if (!it.columns.empty()) add(R"("columns":)", it.columns, ",");
    add(R"("op":"select")").end_with(it);
  }
  void write(const Wait& it) {
    add(R"({"columns":)", it.columns, R"(,"op":"wait","rows":)", it.rows, R"(,"table":)", it.table);
    add(R"(,"timeout":0,"until":")", it.equal ? "==" : "!=", R"(","where":)", it.where, "}");
  }

  template <typename... Sorts>
  void write(const std::variant<Sorts...>& any) {
    std::visit([this](const auto& it) { this->write(it); }, any);
  }
  template <typename Element>
  void write(const std::vector<Element>& elements) {
    list("[", elements, "]");
  }

  void end_with(const auto& operation) {
    add(R"(,"table":)", operation.table, R"(,"where":)", operation.where, "}");
  }

  void list(const char* open, const auto& elements, const char* close) {
    text_ += open;
    bool is_first = true;
    for (const auto& element : elements) {
      if (!std::exchange(is_first, false)) text_ += ',';
      write(element);
    }
    text_ += close;
  }

  std::string text_;
};

}  // namespace

std::string notation(const Value& value) {
  return Notation().add(value).take();
}

std::string notation(const Row& row) {
  return Notation().add(row).take();
}

std::string notation(const Operation& operation) {
  return Notation().add(operation).take();
}

std::string notation(const std::string& database, const Transaction& transaction) {
  Notation text;
  text.add("[", database);
  for (const Operation& operation : transaction) text.add(",", operation);
  return text.add("]").take();
}

}  // namespace kiln::ovsdb
