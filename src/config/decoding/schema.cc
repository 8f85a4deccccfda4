#include "config/decoding/schema.h"

#include <algorithm>
#include <concepts>
#include <nlohmann/json.hpp>

#include "config/decoding/file.h"
#include "config/decoding/format.h"
#include "config/decoding/map_value.h"
#include "config/merge.h"

namespace kiln::config {
namespace {

using Json = nlohmann::ordered_json;

constexpr const char* kVariablePattern = R"(\$\{[\w-]+\})";

/// In a module, any value but a table can be a string with a variable.
void allow_variables(Json& schema) {
  const Json variable{{"type", "string"}, {"pattern", kVariablePattern}};
  const auto is_any_string = [](const Json& one) {
    return one.value("type", "") == "string" && !one.contains("enum");
  };
  if (schema.contains("items")) allow_variables(schema["items"]);
  if (schema.contains("anyOf")) {
    Json& choices = schema["anyOf"];
    for (Json& choice : choices)
      if (choice.contains("items")) allow_variables(choice["items"]);
    if (std::ranges::none_of(choices, is_any_string)) choices.push_back(variable);
  } else if (schema.contains("enum")) {
    schema = {{"anyOf", {schema, variable}}};
  } else if (const std::string type = schema.value("type", "object"); type != "object" && type != "string") {
    schema["type"] = Json::array({type, "string"});
    schema["pattern"] = std::string("^") + kVariablePattern + '$';
  }
}

/// A file that only adds to the inner tables of an object does not have the object's required keys.
void require_keys(Json& schema, const std::vector<std::string>& required, const SharedTable* shared) {
  if (required.empty() || (shared != nullptr && shared->merges_all_keys)) return;
  if (shared == nullptr) {
    schema["required"] = required;
    return;
  }
  Json extension{{"minProperties", 1}, {"additionalProperties", false}};
  for (const SharedTable& inner : shared->inner) extension["properties"][inner.key] = Json::object();
  schema["anyOf"] = Json::array({Json{{"required", required}}, extension});
}

/// The visitor of model/describe.h that writes a schema.
class SchemaWriter {
 public:
  void operator()(const Field& field, std::string& member) {
    Json& json =
        add(field, field.or_list
                       ? Json{{"anyOf", {text_of(field), list_of({.choices = field.choices, .minimum = 1})}}}
                       : text_of(field));
    if (!member.empty()) json["default"] = member;
  }
  void operator()(const Field& field, std::optional<std::string>& /*member*/) { add(field, text_of(field)); }
  void operator()(const Field& field, bool& member) { add(field, {{"type", "boolean"}})["default"] = member; }
  void operator()(const Field& field, int& member) {
    add(field, {{"type", "integer"}, {"minimum", field.minimum}, {"maximum", field.maximum}})["default"] =
        member;
  }
  void operator()(const Field& field, UtcTime /*member*/) { add(field, text_of(field)); }
  void operator()(const Field& field, OrAuto /*member*/) {
    add(field,
        {{"anyOf", {Json{{"type", "boolean"}}, Json{{"type", "string"}, {"enum", {"auto"}}}}}})["default"] =
        false;
  }
  template <std::integral Number>
  void operator()(const Field& field, std::optional<Number>& /*member*/) {
    add(field, {{"type", "integer"}, {"minimum", field.minimum}, {"maximum", field.maximum}});
  }
  void operator()(const Field& field, std::vector<std::string>& member) {
    Json& json =
        add(field, field.or_one ? Json{{"anyOf", {text_of(field), list_of(field)}}} : list_of(field));
    if (!member.empty()) json["default"] = member;
  }
  void operator()(const Field& field, CommaList /*member*/) {
    add(field, {{"anyOf", {text_of(field), list_of(field)}}});
  }
  void operator()(const Field& field, std::vector<PortRange>& /*member*/) {
    const Json number{{"type", "integer"}, {"minimum", 1}, {"maximum", 65535}};
    const Json range{{"type", "string"}, {"minLength", 1}};
    const Json list{{"type", "array"}, {"items", {{"anyOf", {number, range}}}}, {"minItems", 1}};
    add(field, {{"anyOf", {number, range, list}}});
  }
  void operator()(const Field& field, IcmpTypes /*member*/) {
    const Json number{{"type", "integer"}, {"minimum", 0}, {"maximum", 255}};
    const Json name{{"type", "string"}, {"minLength", 1}};
    const Json list{{"type", "array"}, {"items", {{"anyOf", {number, name}}}}, {"minItems", 1}};
    add(field, {{"anyOf", {Json{{"type", "boolean"}}, number, name, list}}})["default"] = false;
  }
  void operator()(const Field& field, TextMap& /*member*/) {
    if (field.of_numbers) {
      Json numbers;
      for (const Field& key : field.keys)
        numbers[std::string(key.name)] = {{"description", field.doc},
                                          {"type", "integer"},
                                          {"minimum", key.minimum},
                                          {"maximum", key.maximum}};
      for (Json& number : numbers) allow_variables(number);
      add(field, {{"type", "object"}, {"additionalProperties", false}, {"properties", numbers}});
      return;
    }
    Json value = text_of({.may_be_empty = field.may_be_empty});
    if (has_typed_values(field))
      value = {{"anyOf",
                {value, Json{{"type", "integer"}}, Json{{"type", "boolean"}},
                 list_of({.minimum = 1, .repeats = true})}}};
    add(field, {{"type", "object"}, {"additionalProperties", value}});
  }
  void operator()(const Field& field, Services /*member*/) {
    add(field, {{"anyOf", {Json{{"type", "string"}, {"enum", {"auto"}}}, list_of(field)}}})["default"] =
        "auto";
  }
  void operator()(const Field& field, FreeText /*member*/) { add(field, text_of(field)); }
  void operator()(const Field& field, VariableValue& /*member*/) { add(field, variable_value()); }
  void operator()(const Field& field, VariableValues& /*member*/) {
    add(field, {{"type", "object"}, {"additionalProperties", variable_value()}});
  }
  void operator()(const Field& field, SecretReference& /*member*/) {
    Json keys;
    keys["env"] = {{"description", "Name of the environment variable that holds the secret."},
                   {"type", "string"}};
    keys["file"] = {{"description", "File that holds the secret, relative to this configuration file."},
                    {"type", "string"}};
    keys["command"] = {{"description", "Shell command that prints the secret."}, {"type", "string"}};
    add(field, {{"type", "object"},
                {"additionalProperties", false},
                {"minProperties", 1},
                {"maxProperties", 1},
                {"properties", keys}});
  }

  template <typename Spec>
  void table(const Field& field, Spec&& spec) {
    add(field, schema_of(spec, as_defaults_, shared_under(shared_, field.name)));
  }
  template <typename Spec>
  void map(const Field& field, std::map<std::string, Spec>& /*specs*/, const Spec& fresh) {
    Spec spec = fresh;
    const SharedTable* shared = shared_under(shared_under(shared_, field.name), "");
    Json named = schema_of(spec, as_defaults_ && !std::is_same_v<Spec, RowSpec>, shared);
    // The table of one member of a range has only the keys that differ.
    if (field.takes_ranges && (named.contains("required") || named.contains("anyOf"))) {
      const Json complete =
          named.contains("anyOf") ? named["anyOf"].front() : Json{{"required", named["required"]}};
      named.erase("required");
      named["anyOf"] = Json::array({complete, Json{{"minProperties", 1}}});
    }
    add(field, {{"type", "object"}, {"additionalProperties", named}});
  }
  template <typename Spec>
  void array(const Field& field, std::vector<Spec>& /*specs*/) {
    Spec spec;
    add(field, {{"type", "array"}, {"items", schema_of(spec, as_defaults_, nullptr)}});
  }

  template <typename Spec>
  void defaults(const Field& field, Spec& spec) {
    add(field, schema_of(spec, true, nullptr));
  }

  /// `as_defaults`: nothing is required, and what only one of a kind can have is no key.
  template <typename Spec>
  static Json schema_of(Spec& spec, bool as_defaults, const SharedTable* shared) {
    SchemaWriter writer;
    writer.shared_ = shared;
    writer.as_defaults_ = as_defaults;
    describe(writer, spec);
    Json json{{"type", "object"}, {"additionalProperties", false}};
    require_keys(json, writer.required_, shared);
    json["properties"] = writer.properties_;
    return json;
  }

 private:
  static const SharedTable* shared_under(const SharedTable* table, std::string_view key) {
    return table != nullptr ? table->find(key) : nullptr;
  }
  static Json variable_value() {
    const Json scalar{
        {"anyOf", {Json{{"type", "string"}}, Json{{"type", "integer"}}, Json{{"type", "boolean"}}}}};
    Json value = scalar;
    value["anyOf"].push_back({{"type", "array"}, {"items", scalar}});
    return value;
  }
  static Json text_of(const Field& field) {
    Json json{{"type", "string"}};
    if (!field.choices.empty())
      json["enum"] = field.choices;
    else if (!field.may_be_empty)
      json["minLength"] = 1;
    return json;
  }
  static Json list_of(const Field& field) {
    Json json{{"type", "array"}, {"items", text_of(field)}, {"uniqueItems", !field.repeats}};
    if (field.minimum > 0) json["minItems"] = field.minimum;
    return json;
  }
  Json& add(const Field& field, Json json) {
    if (as_defaults_ && field.own) return left_out_ = Json::object();
    if (field.required && !as_defaults_) required_.emplace_back(field.name);
    std::string description(field.doc);
    if (!field.unit.empty()) description += " Unit: " + std::string(field.unit) + '.';
    Json& property = properties_[std::string(field.name)] = {{"description", description}};
    const bool has_tables = json.contains("items") && json["items"].contains("properties");
    if (!has_tables && !json.contains("properties")) allow_variables(json);
    property.update(json);
    return property;
  }

  Json properties_ = Json::object();
  std::vector<std::string> required_;
  Json left_out_;
  bool as_defaults_ = false;
  const SharedTable* shared_ = nullptr;
};

}  // namespace

std::string json_schema() {
  Desired desired;
  Json schema{{"$schema", "http://json-schema.org/draft-04/schema#"},
              {"title", "kiln"},
              {"description", "The configuration of an OVN deployment that kiln manages."}};
  schema.update(SchemaWriter::schema_of(desired, false, find_shared_table({})));
  schema.erase("anyOf");  // An included file or a module needs no table at all.
  return schema.dump(2) + '\n';
}

}  // namespace kiln::config
