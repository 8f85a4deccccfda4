#include <gmock/gmock.h>

#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "config/decoding/schema.h"
#include "config/include.h"
#include "config/load_for_test.h"

namespace kiln::config::merge_test {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::IsSupersetOf;

/// kiln.toml, which includes more.toml.
class TwoFiles : public in_memory::SingleFile {
 public:
  TwoFiles(const std::string& first, std::string second)
      : SingleFile("include = ['more.toml']\n" + first), second_(std::move(second)) {}
  Result<std::string> read(const std::string& path) const override {
    return path.ends_with("more.toml") ? Result<std::string>(second_) : SingleFile::read(path);
  }

 private:
  std::string second_;
};

/// The path of every table in the JSON schema whose keys the user chooses. Enclosing objects are named `x`.
std::vector<std::string> named_tables() {
  const nlohmann::json root = nlohmann::json::parse(json_schema());
  std::vector<std::pair<std::string, const nlohmann::json*>> pending{{"", &root}};
  std::vector<std::string> paths;
  while (!pending.empty()) {
    const auto [path, schema] = pending.back();
    pending.pop_back();
    if (schema->contains("properties")) {
      // Instances and variables are gone before files are merged.
      for (const auto& property : schema->at("properties").items())
        if (!path.empty() || (property.key() != "modules" && property.key() != "variables"))
          pending.emplace_back(path + '.' + property.key(), &property.value());
    } else if (schema->contains("additionalProperties")) {
      paths.push_back(path.substr(1));
      pending.emplace_back(path + ".x", &schema->at("additionalProperties"));
    }
  }
  return paths;
}

/// The messages from merging two files or, if there are none, the keys of the merged table at `path`.
std::vector<std::string> merged(const std::string& path, const std::string& first,
                                const std::string& second) {
  Diags diags;
  const Value root = read_document("kiln.toml", TwoFiles(first, second), diags).root.value_or(Value{});
  std::vector<std::string> texts;
  for (const Diag& diag : diags.all()) texts.push_back(diag.message);
  if (!texts.empty()) return texts;
  const Value* table = &root;
  for (const std::string& key : split(path, '.')) {
    const Entry* entry = table->find(key);
    if (entry == nullptr) return {};
    table = &entry->value;
  }
  for (const Entry& entry : table->entries) texts.push_back(entry.key);
  return texts;
}

TEST(Merge, every_named_table_takes_entries_from_several_files_but_each_name_once) {
  const std::vector<std::string> paths = named_tables();
  EXPECT_THAT(paths, IsSupersetOf({"security-groups", "clients", "pause", "provider.users", "nodes.x.bridges",
                                   "routers.x.floating-ips", "routers.x.ports.x.gateway-chassis"}));
  for (const std::string& path : paths) {
    EXPECT_THAT(merged(path, path + ".a = {}", path + ".b = {}"), ElementsAre("a", "b")) << path;
    EXPECT_THAT(merged(path, path + ".a.key = 1", path + ".a.key = 2"),
                ElementsAre(::testing::EndsWith("is defined in two files")))
        << path;
  }
}

TEST(Merge, the_settings_of_an_object_stay_in_one_file) {
  EXPECT_THAT(merged("nodes", "nodes.a.zone = 'z'", "nodes.a.client = 'c'"),
              ElementsAre("[nodes.a] is defined in two files"));
  EXPECT_THAT(merged("switches", "[switches.s.ports.a]", "[switches.s.ports.a]"),
              ElementsAre("[switches.s.ports.a] is defined in two files"));
}

TEST(Merge, each_daemon_may_have_its_log_settings_in_another_file) {
  EXPECT_THAT(merged("logging", "[logging.nb]", "[logging.sb]"), ElementsAre("nb", "sb"));
  EXPECT_THAT(merged("logging", "[logging.nb]", "[logging.nb]"),
              ElementsAre("[logging.nb] is defined in two files"));
}

TEST(Merge, the_settings_of_a_switch_may_be_divided) {
  EXPECT_THAT(merged("switches.s", "switches.s.protect = true", "switches.s.subnet = '10.0.0.0/24'"),
              ElementsAre("protect", "subnet"));
}

TEST(Merge, an_object_may_be_extended_before_it_is_defined) {
  const Loaded loaded = load("kiln.toml", TwoFiles("[cluster]\nname = 'edge'\n[ca]\npassphrase.env = 'P'\n"
                                                   "[nodes.n1.bridges.br-a]\n",
                                                   std::string(in_memory::kNode) + "bridges.br-b = {}\n"));
  ASSERT_THAT(in_memory::findings(loaded), IsEmpty());
  const NodeSpec node = loaded.desired.value_or(Desired{}).nodes.at("n1");
  EXPECT_THAT(node.bridges, ElementsAre(::testing::Key("br-a"), ::testing::Key("br-b")));
  EXPECT_EQ(std::string(node.places.self.file), "more.toml");
}

}  // namespace
}  // namespace kiln::config::merge_test
