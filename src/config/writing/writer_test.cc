#include "config/writing/writer.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/seams.h"
#include "base/source_path_for_test.h"
#include "base/text.h"
#include "base/toml_string.h"
#include "base/utf8.h"
#include "catalog/catalog.h"
#include "config/decoding/decode.h"
#include "config/include.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "config/syntax/read.h"
#include "config/syntax/value.h"
#include "config/writing/toml_values.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::config::writer_test {
namespace {

constexpr const char* kCluster = "[cluster]\nname = \"edge\"\n\n";

Value parsed(const std::string& text) {
  Diags diags;
  const std::optional<Value> root = read("/site/kiln.toml", text, diags);
  EXPECT_TRUE(root) << text;
  return root.value_or(Value());
}

Desired decoded(const Value& root) {
  Diags diags;
  Desired desired = decode(root, diags).desired;
  EXPECT_FALSE(diags.has_errors()) << diags.all().front().message;
  return desired;
}

/// Expects that the tables are written back byte for byte.
void expect_kept(const std::string& tables) {
  EXPECT_EQ(configuration_text(decoded(parsed(kCluster + tables))), kCluster + tables);
}

Desired named_edge() {
  Desired desired;
  desired.cluster.name = "edge";
  return desired;
}

TEST(Writer, leaves_out_the_defaults) {
  Desired desired = named_edge();
  EXPECT_EQ(configuration_text(desired), kCluster);
  desired.central.northd_threads = 4;
  EXPECT_EQ(configuration_text(desired), std::string(kCluster) + "[central]\nnorthd-threads = 4\n\n");
}

TEST(Writer, keeps_defaults_and_empty_values_that_were_set) {
  expect_kept("[central]\ncount = 3\nrbac = \"auto\"\n\n[provider]\n\n");
  expect_kept("[security-groups.db]\negress = []\n\n[workloads.vm]\nnode = \"n1\"\nip = []\n\n");
}

TEST(Writer, writes_only_what_a_node_does_not_inherit) {
  expect_kept(
      "[ssh]\nuser = \"admin\"\nbecome = \"sudo\"\n\n[bgp]\ndaemon = \"frr\"\n\n"
      "[nodes.z]\naddress = \"192.0.2.1\"\n\n"
      "[nodes.a]\naddress = \"192.0.2.2\"\nssh = { user = \"root\", become = \"\" }\n\n");
  expect_kept("[northbound]\nremote = [\"ssl:192.0.2.1:6641\"]\nca-cert = \"/ca.pem\"\n\n");
}

TEST(Writer, gives_larger_tables_a_header_and_quotes_names) {
  expect_kept(
      "[nodes.\"n1.example.net\"]\naddress = \"192.0.2.1\"\nencap = { ip = \"10.0.0.1\" }\n\n"
      "[nodes.\"n1.example.net\".bgp]\ninterfaces = [\"eth2\"]\nasn = 4210000001\npassword = { env = \"P\" "
      "}\n\n"
      "[switches.web.ports.a]\n\n[routers.r]\n\n"
      "[[security-groups.db.ingress]]\nfrom = \"@web\"\ntcp = [80, "
      "\"8000-8100\"]\n\n[[security-groups.db.ingress]]\n\n");
}

TEST(Writer, puts_comments_above_tables_and_keys_and_shows_missing_keys_as_examples) {
  const Comments comments{{"cluster", {"One.", "Two\n[ca]"}},
                          {"cluster.name", {"The name."}},
                          {"cluster.adopt", {"A hint."}},
                          {"ca", {"No such table."}},
                          {"ca.dir", {}}};
  EXPECT_EQ(configuration_text(named_edge(), comments),
            "# One.\n# Two\\n[ca]\n[cluster]\n# The name.\nname = \"edge\"\n# A hint.\n# adopt = true\n\n");
}

TEST(TomlValues, any_key_and_string_is_read_back) {
  const std::u32string alphabet = U"a0-_. \"'\\#=[]{}\t\n\x01\x7f\u0085ü\u202e\u2028日\uffff🦀";
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed,cert-msc32-c,cert-msc51-cpp): repeatable
  for (int round = 0; round < 500; ++round) {
    std::string text;
    for (std::size_t size = random() % 6; size > 0; --size)
      text += encode_character(alphabet[random() % alphabet.size()]);
    const Value root = parsed(toml_comment({text}) + toml_entry(text, toml_strings({text})));
    ASSERT_EQ(root.entries.size(), 1U) << toml_string(text);
    EXPECT_EQ(root.entries.front().key, text);
    EXPECT_EQ(root.entries.front().value.items.at(0).text, text);
  }
}

/// The scalars of a tree by their path. An array of scalars counts as its sorted elements.
using Leaves = std::map<std::string, std::vector<std::string>>;

void add_leaves(const Value& value, const std::string& path, Leaves& leaves) {
  std::vector<std::string>& here = leaves[path];
  if (value.is(Value::Type::integer)) here.push_back(std::to_string(value.integer));
  if (value.is(Value::Type::boolean)) here.emplace_back(value.boolean ? "true" : "false");
  if (!value.text.empty()) here.push_back(value.text);
  std::ranges::sort(here);
  for (std::size_t at = 0; at < value.items.size(); ++at)
    add_leaves(value.items[at],
               value.items[at].is(Value::Type::table) ? path + '.' + std::to_string(at) : path, leaves);
  for (const Entry& entry : value.entries)
    if (entry.key != "description" && !(path.empty() && entry.key == "defaults"))
      add_leaves(entry.value, path + '.' + entry.key, leaves);
}

/// True if the decoder changes the value: it resolves paths, expands lists and quotes DHCP strings.
bool is_normalised(const std::string& before, const std::string& after) {
  return after.starts_with('/') || before.contains('[') || before.contains(',') ||
         after == '"' + before + '"';
}

void expect_same_keys(const Value& original, const Value& written) {
  Leaves before;
  Leaves after;
  add_leaves(original, "", before);
  add_leaves(written, "", after);
  for (const auto& [path, values] : before) {
    EXPECT_TRUE(after.contains(path)) << path;
    if (!is_normalised(join(values, " "), join(after[path], " "))) EXPECT_EQ(after[path], values) << path;
  }
}

void expect_same_rows(const Desired& before, const Desired& after, const RowKind& kind) {
  ASSERT_EQ(after.rows_of(kind).size(), before.rows_of(kind).size()) << kind.name;
  for (const auto& [key, row] : before.rows_of(kind)) {
    const RowSpec* other = after.find(kind, key);
    ASSERT_NE(other, nullptr) << key;
    for (const RowKey& column : kind.keys)
      EXPECT_TRUE(other->at(column) == row.at(column)) << key << ": " << column.field.name;
  }
}

void expect_round_trip(const std::string& path) {
  SCOPED_TRACE(path);
  const SystemFileIo files;
  Diags diags;
  const Value root = read_document(path, files, diags).root.value_or(Value());
  const std::string text = configuration_text(decoded(root));
  expect_same_keys(root, parsed(text));
  EXPECT_EQ(configuration_text(decoded(parsed(text))), text);

  const Loaded before = load(path, files);
  const Loaded after = load(path, files, in_memory::SingleFile(text));
  if (!before.desired || !after.desired) FAIL() << join(in_memory::findings(after), "\n");
  for (const RowKind* kind : catalog::row_kinds()) expect_same_rows(*before.desired, *after.desired, *kind);
}

TEST(Writer, every_example_means_the_same_after_it_was_written) {
  for (const char* pattern : {"/examples/*.toml", "/examples/company/*.toml"}) {
    const std::vector<std::string> paths = SystemFileIo().match(source_directory() + pattern);
    EXPECT_FALSE(paths.empty()) << pattern;
    for (const std::string& path : paths) expect_round_trip(path);
  }
}

}  // namespace
}  // namespace kiln::config::writer_test
