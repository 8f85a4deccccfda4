#pragma once

#include <map>
#include <string>

#include "base/assert.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/decode.h"
#include "config/syntax/read.h"

/// Of each kind of row one with the values that docs/reference/configuration.md shows as examples.

namespace kiln::test {

/// "switches.test.ports.test"
inline std::string path_of_example(const RowKind& kind, const std::string& name = "test") {
  return (kind.parent ? path_of_example(kind.parent()) + '.' : "") + std::string(kind.block.name) + '.' +
         name;
}

/// Its block in the file. What only one can have is left out.
inline std::string example_block(const RowKind& kind, const std::string& name = "test") {
  std::string text = '[' + path_of_example(kind, name) + "]\n";
  for (const RowKey& key : kind.keys)
    if (!key.field.own) text += std::string(key.field.name) + " = " + std::string(key.field.example) + '\n';
  return text;
}

/// "test/test"
inline std::string key_of_example(const RowKind& kind) {
  return kind.parent ? key_of_example(kind.parent()) + "/test" : "test";
}

/// Collects a block by its path, with the blocks that it refers to or cannot be without.
inline void collect_example(const RowKind& kind, const std::string& name,
                            std::map<std::string, std::string>& blocks) {
  if (!blocks.emplace(path_of_example(kind, name), example_block(kind, name)).second) return;
  if (kind.parent) collect_example(kind.parent(), "test", blocks);
  for (const RowKind* below : catalog::kinds_in(kind))
    if (below->required_by_parent) collect_example(*below, "test", blocks);
  for (const RowKey& key : kind.keys) {
    if (key.refers_to && !key.refers_to().parent)
      collect_example(key.refers_to(), split(key.field.example, '"')[1], blocks);
    if (key.refers_to == catalog::logical_router_port)
      blocks.emplace("r1/outside", "[routers.r1.ports.outside]\n");
  }
}

/// Adds it to the file, in the block of a parent of its own, with the one row that a key of it names.
inline void add_example(const RowKind& kind, Desired& desired) {
  std::map<std::string, std::string> blocks;
  collect_example(kind, "test", blocks);
  std::string text;
  for (const auto& [path, block] : blocks) text += block;
  Diags diags;
  const auto root = config::read("example", text, diags);
  KILN_ASSERT(root.has_value());
  config::Decoded decoded = config::decode(*root, diags);
  for (auto& [name, rows] : decoded.desired.rows)
    for (auto& [key, row] : rows.change()) desired.rows[name].change().insert_or_assign(key, std::move(row));
}

}  // namespace kiln::test
