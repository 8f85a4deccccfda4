#include "support/fake_schema.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>

#include "catalog/catalog.h"

// What the fake cluster knows of the schemas is what Debian's packages ship. OVN's is taken out of its
// package: one that is installed starts databases.

namespace kiln::test {
namespace {

/// Of a package that is downloaded and unpacked below the working directory, once.
std::string schema_in(const std::string& package, const std::string& path) {
  // apt's lists may be missing, as in most images.
  const std::string download = "apt-get -q download " + package;
  const std::string get = "mkdir -p schemas && cd schemas && flock . sh -c '[ -e ." + path + " ] || { { " +
                          download + " || { apt-get -q update && " + download + "; }; } && dpkg-deb -x " +
                          package + "_*.deb .; }' >log 2>&1";
  EXPECT_EQ(std::system(get.c_str()), 0) << "schemas/log says why";
  std::ifstream file("schemas" + path);
  return {std::istreambuf_iterator<char>(file), {}};
}

/// "strong" or "weak" table that a column refers to, or "" (RFC 7047, 3.2 `<base-type>`).
std::string refers_to(const nlohmann::json& column, const std::string& how) {
  const nlohmann::json type = column.at("type");
  if (!type.is_object() || !type.at("key").is_object()) return "";
  const nlohmann::json& key = type.at("key");
  return key.value("refType", "strong") == how ? key.value("refTable", "") : "";
}

/// The catalog says that a release after Debian's has brought the column.
bool is_newer(const std::string& table, const std::string& column) {
  for (const RowKind* kind : catalog::row_kinds())
    for (const RowKey& key : kind->keys)
      if (kind->table == table && key.column == column) return key.since[0] != '\0';
  return false;
}

bool is_newer(const std::string& table) {
  return std::ranges::any_of(catalog::row_kinds(), [&](const RowKind* kind) {
    return kind->table == table && kind->since[0] != '\0';
  });
}

struct Shipped {
  Database database;
  const char* package;
  const char* path;
};
class FakeSchema : public ::testing::TestWithParam<Shipped> {};

TEST_P(FakeSchema, is_part_of_the_real_one) {
  const auto& [database, package, path] = GetParam();
  const nlohmann::json schema = nlohmann::json::parse(schema_in(package, path), nullptr, false);
  ASSERT_TRUE(schema.is_object());
  for (const auto& [name, fake] : fake_schema(database)) {
    SCOPED_TRACE(name);
    if (is_newer(name) && !schema.at("tables").contains(name)) continue;
    ASSERT_TRUE(schema.at("tables").contains(name));
    const nlohmann::json& table = schema.at("tables").at(name);
    EXPECT_EQ(fake.root, table.value("isRoot", false));
    EXPECT_EQ(fake.single, table.value("maxRows", 0) == 1);
    std::set<std::string> indexes;
    for (const nlohmann::json& index : table.value("indexes", nlohmann::json::array()))
      if (index.size() == 1) indexes.insert(index[0].get<std::string>());
    EXPECT_EQ(indexes.contains(fake.index), !indexes.empty()) << fake.index;
    for (const std::string& column : fake.columns) {
      SCOPED_TRACE(column);
      if (is_newer(name, column) && !table.at("columns").contains(column)) continue;
      ASSERT_TRUE(table.at("columns").contains(column));
      const nlohmann::json& real = table.at("columns").at(column);
      const auto known_as = [&](const std::map<std::string, std::string>& references) {
        const auto found = references.find(column);
        return found == references.end() ? "" : found->second;
      };
      // Tables that the fake does not have cannot be referred to.
      const std::string strong = refers_to(real, "strong");
      const std::string weak = refers_to(real, "weak");
      if (fake_schema(database).contains(strong)) {
        EXPECT_EQ(known_as(fake.owns), strong);
      }
      if (fake_schema(database).contains(weak)) {
        EXPECT_EQ(known_as(fake.knows), weak);
      }
    }
  }
}

INSTANTIATE_TEST_SUITE_P(
    Databases, FakeSchema,
    ::testing::Values(Shipped{Database::northbound, "ovn-central", "/usr/share/ovn/ovn-nb.ovsschema"},
                      Shipped{Database::southbound, "ovn-central", "/usr/share/ovn/ovn-sb.ovsschema"},
                      Shipped{Database::open_vswitch, "openvswitch-switch",
                              "/usr/share/openvswitch/vswitch.ovsschema"}),
    [](const auto& param) { return std::string(short_name(param.param.database)); });

}  // namespace
}  // namespace kiln::test
