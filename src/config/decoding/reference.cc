#include "config/decoding/reference.h"

#include <fmt/format.h>

#include <concepts>
#include <vector>

#include "base/text.h"
#include "config/decoding/file.h"
#include "config/decoding/format.h"
#include "config/decoding/map_value.h"

namespace kiln::config {
namespace {

/// One key, as its page shows it.
struct Row {
  Field field;
  std::string type;
  std::string default_value;  ///< as it is written in the file, or ""
};

std::string choices_of(const Field& field) {
  std::vector<std::string> choices;
  for (const std::string_view choice : field.choices) choices.push_back(fmt::format("`\"{}\"`", choice));
  return join(choices, ", ");
}

std::string text_type(const Field& field) {
  if (!field.choices.empty()) return "one of " + choices_of(field);
  if (!field.reference.empty()) return fmt::format("a name defined in `{}`", field.reference);
  return field.format == Format::text ? "string" : wanted(field.format);
}

std::string array_type(const Field& field) {
  const std::string element = text_type(field);
  if (field.or_one) return element + ", or an array of these";
  return element == "string" ? "array of strings" : "array; each element is " + element;
}

std::string in_quotes(const std::string& text) {
  return text.empty() ? "" : fmt::format("`\"{}\"`", text);
}

/// The visitor of model/describe.h that collects the keys of one table, and hands on its tables.
class TableRows {
 public:
  explicit TableRows(std::string path) : path_(std::move(path)) {}

  void operator()(const Field& field, std::string& member) {
    add(field, text_type(field) + (field.or_list ? ", or an array of these" : ""), in_quotes(member));
  }
  void operator()(const Field& field, std::optional<std::string>& /*member*/) {
    add(field, text_type(field));
  }
  void operator()(const Field& field, bool& member) { add(field, "boolean", member ? "`true`" : "`false`"); }
  void operator()(const Field& field, int& member) {
    add(field, integer_type(field), fmt::format("`{}`", member));
  }
  void operator()(const Field& field, UtcTime /*member*/) { add(field, "date and time with an offset"); }
  void operator()(const Field& field, CommaList /*member*/) {
    add(field, "array of strings, or one string with commas");
  }
  void operator()(const Field& field, std::vector<PortRange>& /*member*/) {
    add(field, "a port from 1 to 65535, a range such as `\"8000-8100\"`, or an array of these");
  }
  void operator()(const Field& field, IcmpTypes /*member*/) {
    std::string names;
    for (const IcmpType& type : IcmpType::named()) names += in_quotes(type.text) + ", ";
    add(field, "boolean; or " + names + "a number from 0 to 255, or an array of these", "`false`");
  }
  void operator()(const Field& field, OrAuto /*member*/) { add(field, "boolean, or `\"auto\"`", "`false`"); }
  template <std::integral Number>
  void operator()(const Field& field, std::optional<Number>& /*member*/) {
    add(field, integer_type(field));
  }
  void operator()(const Field& field, std::vector<std::string>& member) {
    std::vector<std::string> elements;
    for (const std::string& element : member) elements.push_back('"' + element + '"');
    add(field, array_type(field), elements.empty() ? "" : fmt::format("`[{}]`", join(elements, ", ")));
  }
  void operator()(const Field& field, TextMap& /*member*/) {
    if (field.of_numbers) return add(field, "table of integers");
    add(field,
        has_typed_values(field) ? "table of strings, integers, booleans and arrays" : "table of strings");
  }
  void operator()(const Field& field, Services /*member*/) {
    add(field, "`\"auto\"`, or an " + array_type(field), "`\"auto\"`");
  }
  void operator()(const Field& field, FreeText /*member*/) { add(field, "string"); }
  void operator()(const Field& field, VariableValue& /*member*/) {
    add(field, "a value of the variable's type");
  }
  void operator()(const Field& field, VariableValues& /*member*/) {
    add(field, "table of strings, integers, booleans and arrays");
  }
  void operator()(const Field& field, SecretReference& /*member*/) {
    add(field, "a reference to a secret: `{ env = … }`, `{ file = … }` or `{ command = … }`");
  }

  template <typename Spec>
  void table(const Field& field, Spec&& spec) {
    nested(field, path_ + std::string(field.name), spec);
  }
  template <typename Spec>
  void map(const Field& field, std::map<std::string, Spec>& /*specs*/, const Spec& fresh) {
    Spec spec = fresh;
    nested(field, path_ + std::string(field.name) + ".NAME", spec);
  }
  template <typename Spec>
  void array(const Field& field, std::vector<Spec>& /*specs*/) {
    Spec spec;
    nested(field, '[' + path_ + std::string(field.name) + ']', spec);
  }

  /// Its keys are on the page already.
  template <typename Spec>
  void defaults(const Field& field, Spec& /*spec*/) {
    nested_ += fmt::format("## `[{}{}]`\n\n{} Example: `{} = {}`\n\n", path_, field.name, field.doc,
                           field.name, field.example);
  }

  std::string text() const {
    std::string text;
    if (!rows_.empty()) text += "| Key | Type | Default | Description |\n|---|---|---|---|\n";
    for (const Row& row : rows_)
      text += fmt::format("| `{}` | {} | {} | {}{} Example: `{}` |\n", row.field.name, row.type,
                          row.field.required ? "**required**" : row.default_value, row.field.doc,
                          row.field.unit.empty() ? "" : fmt::format(" Unit: {}.", row.field.unit),
                          row.field.example);
    return text + (rows_.empty() ? "" : "\n") + nested_;
  }
  const std::string& problems() const { return problems_; }

 private:
  static std::string integer_type(const Field& field) {
    return fmt::format("integer from {} to {}", field.minimum, field.maximum);
  }

  void add(const Field& field, std::string type, std::string default_value = {}) {
    const auto problem = [&](const char* what) {
      problems_ += fmt::format("{}{}: {}\n", path_, field.name, what);
    };
    if (!field.doc.ends_with('.')) problem("no description");
    if (field.example.empty()) problem("no example");
    const bool timed = field.name.ends_with("-ms") || field.name.ends_with("-days");
    if (timed != !field.unit.empty() && timed) problem("no unit");
    rows_.push_back({field, std::move(type), std::move(default_value)});
  }

  template <typename Spec>
  void nested(const Field& field, const std::string& path, Spec& spec) {
    if (!field.doc.ends_with('.')) problems_ += fmt::format("{}{}: no description\n", path_, field.name);
    const bool list = path.starts_with('[');
    TableRows rows(list ? std::string(field.name) + '.' : path + '.');
    describe(rows, spec);
    nested_ += fmt::format("## `[{}]`\n\n{}\n\n{}", path, field.doc, rows.text());
    problems_ += rows.problems();
  }

  std::string path_;
  std::vector<Row> rows_;
  std::string nested_;
  std::string problems_;
};

TableRows rows_of_the_file() {
  Desired desired;
  TableRows rows("");
  describe(rows, desired);
  return rows;
}

}  // namespace

std::string file_reference() {
  std::string text =
      "# Configuration reference\n\n"
      "This page lists every table and key of `kiln.toml`. In a heading, `NAME` is a name that you choose. "
      "If a key is not set and has no default, kiln does not manage that setting.\n\n"
      "Editors can complete and validate a configuration with [the JSON "
      "Schema](../../schemas/kiln.schema.json). The schema and this page are generated from the field "
      "descriptions in the source code.\n\n";
  text += rows_of_the_file().text();
  while (text.ends_with("\n\n")) text.pop_back();
  return text;
}

std::string undescribed() {
  return rows_of_the_file().problems();
}

}  // namespace kiln::config
