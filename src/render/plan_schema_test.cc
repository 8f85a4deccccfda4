#include <gtest/gtest.h>

#include <algorithm>
#include <concepts>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "base/source_path_for_test.h"
#include "model/plan.h"

namespace kiln::render::plan_schema_test {
namespace {

using Json = nlohmann::ordered_json;

const std::string kPath = source_directory() + "/schemas/plan.schema.json";

/// The visitor of model/plan_field.h that writes a schema. The value that it visits is a fresh one.
class SchemaOut {
 public:
  void operator()(const PlanField& field, const auto& member) {
    add(field.name, field.doc, schema_of(member));
  }
  void add(const std::string& name, const std::string& doc, const Json& schema) {
    Json& property = properties_[name] = Json::object();
    if (!doc.empty()) property["description"] = doc;
    property.update(schema);
  }
  Json closed() const {
    std::vector<std::string> names;
    for (const auto& [name, property] : properties_.items()) names.push_back(name);
    std::ranges::sort(names);
    return {{"type", "object"},
            {"required", names},
            {"properties", properties_},
            {"additionalProperties", false}};
  }

 private:
  static Json schema_of(const std::string& /*text*/) { return {{"type", "string"}}; }
  static Json schema_of(bool /*flag*/) { return {{"type", "boolean"}}; }
  static Json schema_of(const std::integral auto& /*number*/) { return {{"type", "integer"}}; }
  static Json schema_of(unsigned /*mode*/) { return {{"type", "string"}}; }
  static Json schema_of(Database /*database*/) { return words(kDatabases, schema_name); }
  static Json schema_of(UnitVerb /*verb*/) {
    return words(kUnitVerbs, [](UnitVerb verb) { return to_string(verb); });
  }
  static Json schema_of(pki::Usage /*usage*/) { return words(pki::kUsages, pki::to_string); }
  static Json schema_of(const ovsdb::Operation& /*operation*/) { return {{"type", "object"}}; }
  template <typename Member>
  static Json schema_of(const std::vector<Member>& /*members*/) {
    return {{"type", "array"}, {"items", schema_of(Member{})}};
  }
  static Json schema_of(const auto& part) {
    SchemaOut visit;
    part.fields(visit, part);
    return visit.closed();
  }
  static Json words(const auto& all, const auto& word_of) {
    Json words = Json::array();
    for (const auto& one : all) words.push_back(word_of(one));
    return {{"enum", words}};
  }

  Json properties_ = Json::object();
};

/// One of the variant's types, each with `common` keys besides its own.
template <typename Variant>
Json schema_of_each(const std::vector<std::pair<std::string, std::string>>& common) {
  Json schemas = Json::array();
  for_each_type<Variant>([&](const auto& it) {
    SchemaOut visit;
    visit.add("type", "", {{"enum", {it.kType}}});
    for (const auto& [name, type] : common) visit.add(name, "", {{"type", type}});
    it.fields(visit, it);
    schemas.push_back(visit.closed());
  });
  return {{"oneOf", schemas}};
}

TEST(PlanSchema, has_the_actions_and_conditions_that_there_are) {
  std::ifstream file(kPath, std::ios::binary);
  const std::string text(std::istreambuf_iterator<char>(file), {});
  Json schema = Json::parse(text);
  schema["definitions"]["action"] = schema_of_each<Action>({{"text", "string"}});
  schema["definitions"]["gate"] =
      schema_of_each<Condition>({{"text", "string"}, {"host", "string"}, {"deadline_ms", "integer"}});
  const std::string expected = schema.dump(2) + '\n';
  if (std::getenv("KILN_ACCEPT")) {
    std::ofstream(kPath, std::ios::binary) << expected;
    GTEST_SKIP() << "accepted";
  }
  EXPECT_EQ(text, expected) << "run with KILN_ACCEPT=1 to regenerate it";
}

}  // namespace
}  // namespace kiln::render::plan_schema_test
