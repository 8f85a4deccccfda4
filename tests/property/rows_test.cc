#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "base/every_for_test.h"
#include "render/golden_for_test.h"
#include "resources/nb/rows.h"
#include "resources/resource_for_test.h"
#include "resources/rows/rows.h"
#include "rows/columns.h"
#include "support/example_row.h"

// What kiln writes of every kind of row, whole, in tests/golden/rows: data is readable as behaviour.

namespace kiln::rows_test {
namespace {

using resources::Bench;

const ResourceId kTest(const RowKind& kind) {
  return {kind.name, test::key_of_example(kind)};
}

/// The file has the example, and ports for those that name some; the northbound is there and empty.
Bench with_example(const RowKind& kind) {
  Bench bench;
  test::add_example(kind, bench.desired);
  for (const char* port : {"ls1/vm1", "ls1/vm2"}) port_of(bench.desired, port);
  for (const RowKind* each : catalog::row_kinds()) bench.see(kCluster, resources::look_of(*each), RowsSeen());
  for (const RowKind* each = &kind; each; each = each->parent ? &each->parent() : nullptr)
    bench.names[resources::row_uuid("edge:" + kTest(*each).text())] = std::string("the-") + each->name;
  for (const char* port : {"vm1", "vm2"})
    bench.names[resources::row_uuid(std::string("edge:logical-switch-port/ls1/") + port)] = port;
  for (const auto& [name, rows] : bench.desired.rows)
    for (const auto& [key, row] : rows.all())
      bench.names.emplace(resources::row_uuid("edge:" + resources::row_id(row).text()), row.name);
  return bench;
}

/// The row that creates the example, as kiln reads it back.
ovsdb::Insert inserted(Bench& bench, const RowKind& kind) {
  const ResourceId id = kTest(kind.required_by_parent ? kind.parent() : kind);
  for (const Step& step : bench.planned(id))
    for (const Action& action : step.actions)
      for (const ovsdb::Operation& operation : std::get<Transact>(action).transaction)
        if (const auto* insert = std::get_if<ovsdb::Insert>(&operation);
            insert && insert->table == kind.table) {
          ovsdb::Insert read = *insert;
          if (!kind.has_external_ids)
            read.row["external_ids"] = resources::marked("edge:" + id.text(), false);
          return read;
        }
  ADD_FAILURE() << id.text() << " inserts nothing";
  return {};
}

/// Another value than the row's, whatever it is: of a map one key has changed, and one is somebody's.
ovsdb::Value another(const RowKey& key, const ovsdb::Value& value) {
  if (key.is_map()) {
    TextMap map = rows::map_in(value);
    map.begin()->second = "other";
    map.emplace("theirs", "1");
    return rows::map_column(key, map);
  }
  if (std::holds_alternative<std::optional<int>>(key.otherwise) ||
      std::holds_alternative<std::optional<std::int64_t>>(key.otherwise))
    return 7;
  if (std::holds_alternative<bool>(key.otherwise) && !key.derived) return value != ovsdb::Value(true);
  return {};
}

class EveryRow : public ::testing::TestWithParam<const RowKind*> {};

TEST_P(EveryRow, is_written_as_its_golden_says) {
  const RowKind& kind = *GetParam();
  const ResourceId id = kTest(kind);
  Bench bench = with_example(kind);
  std::string text = test::example_block(kind) + "\n# made\n" + bench.steps(id);

  const ovsdb::Insert insert = inserted(bench, kind);
  const auto see = [&](const ovsdb::Row& row) {
    bench.see(kCluster, resources::look_of(kind), RowsSeen({{*insert.uuid, row}}));
  };
  if (kind.parent) {
    ovsdb::Insert above = inserted(bench, kind.parent());
    above.row[kind.held_in] = ovsdb::Value(*insert.uuid);
    bench.see(kCluster, resources::look_of(kind.parent()), RowsSeen({{*above.uuid, above.row}}));
  }
  for (const RowKind* below : catalog::kinds_in(kind)) {
    if (!below->required_by_parent) continue;
    const ovsdb::Insert child = inserted(bench, *below);
    bench.see(kCluster, resources::look_of(*below), RowsSeen({{*child.uuid, child.row}}));
  }
  see(insert.row);
  EXPECT_EQ(bench.verdict(id), "as wanted");
  for (const RowKey& key : kind.keys) {
    ovsdb::Row drifted = insert.row;
    drifted[key.column] = another(key, column(insert.row, key.column));
    see(drifted);
    text += "\n# " + std::string(key.column) + " by hand\n" + bench.steps(id);
  }
  see(insert.row);
  bench.desired.rows[kind.name].change().erase(id.name);
  text += "\n# gone from the file\n" + bench.steps(id);
  render::expect_golden(std::string("rows/") + kind.name, text);
}

INSTANTIATE_TEST_SUITE_P(Kinds, EveryRow, ::testing::ValuesIn(catalog::row_kinds()), [](const auto& param) {
  std::string name = param.param->name;
  std::ranges::replace(name, '-', '_');
  return name;
});

/// A map into which others write, too.
struct SharedMap {
  const RowKind* kind;
  const RowKey* map;
};
std::vector<SharedMap> shared_maps() {
  std::vector<SharedMap> maps;
  for (const RowKind* kind : catalog::row_kinds())
    for (const RowKey& key : kind->keys)
      if (key.is_map() && !key.whole) maps.push_back({kind, &key});
  return maps;
}

class SecondWriter : public ::testing::TestWithParam<SharedMap> {
 protected:
  /// As many of a few keys as chance says, so that both write the same ones.
  TextMap any_keys() {
    TextMap keys;
    for (const char* key : {"a", "b", "c", "d"})
      if (random_() % 2 == 0) keys.emplace(key, random_() % 2 == 0 ? "1" : "2");
    return keys;
  }

 private:
  std::mt19937 random_{1};
};

/// The row after the steps, which only mutate it.
ovsdb::Row after(ovsdb::Row row, const std::vector<Step>& steps) {
  for (const Step& step : steps)
    for (const Action& action : step.actions)
      for (const ovsdb::Operation& operation : std::get<Transact>(action).transaction)
        for (const ovsdb::Mutation& mutation : std::get<ovsdb::Mutate>(operation).mutations)
          row[mutation.column] = ovsdb::mutated(column(row, mutation.column), mutation).value();
  return row;
}

TEST_P(SecondWriter, keeps_its_keys_and_kiln_those_of_the_file) {
  const auto& [kind, map] = GetParam();
  const ResourceId id = kTest(*kind);
  Bench bench = with_example(*kind);
  const ovsdb::Insert insert = inserted(bench, *kind);
  if (kind->parent) {
    ovsdb::Insert above = inserted(bench, kind->parent());
    above.row[kind->held_in] = ovsdb::Value(*insert.uuid);
    bench.see(kCluster, resources::look_of(kind->parent()), RowsSeen({{*above.uuid, above.row}}));
  }
  ovsdb::Row row = insert.row;
  TextMap before = std::get<TextMap>(bench.desired.row(*kind, id.name).at(map->field.name));
  for (std::size_t round = 0; round < 70 / kEvery; ++round) {
    const TextMap theirs = any_keys();
    row[map->column] = ovsdb::Value::strings(theirs);
    const TextMap now = any_keys();
    bench.desired.row(*kind, id.name)[map->field.name] = now;

    TextMap expected = now;
    for (const auto& [key, value] : theirs)
      if (!before.contains(key)) expected.emplace(key, value);
    const auto see = [&] { bench.see(kCluster, resources::look_of(*kind), RowsSeen({{*insert.uuid, row}})); };
    see();
    row = after(std::move(row), bench.planned(id));
    EXPECT_EQ(column(row, map->column).as_string_map(), expected);
    see();
    EXPECT_EQ(bench.verdict(id), "as wanted");
    before = now;
  }
}

INSTANTIATE_TEST_SUITE_P(Maps, SecondWriter, ::testing::ValuesIn(shared_maps()), [](const auto& param) {
  std::string name = std::string(param.param.kind->name) + '_' + param.param.map->column;
  std::ranges::replace(name, '-', '_');
  return name;
});

}  // namespace
}  // namespace kiln::rows_test
