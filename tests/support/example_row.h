#pragma once

#include <string>

#include "base/assert.h"
#include "base/text.h"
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

/// Adds it to the file, in the block of a parent of its own, with the one row that a key of it names.
inline void add_example(const RowKind& kind, Desired& desired) {
  std::string text;
  for (const RowKind* each = &kind; each; each = each->parent ? &each->parent() : nullptr)
    text += example_block(*each);
  for (const RowKind* each = &kind; each; each = each->parent ? &each->parent() : nullptr)
    for (const RowKey& key : each->keys)
      if (key.refers_to && !key.refers_to().parent)
        text += example_block(key.refers_to(), split(key.field.example, '"')[1]);
  Diags diags;
  const auto root = config::read("example", text, diags);
  KILN_ASSERT(root.has_value());
  config::Decoded decoded = config::decode(*root, diags);
  for (auto& [name, rows] : decoded.desired.rows)
    for (auto& [key, row] : rows.change()) desired.rows[name].change().insert_or_assign(key, std::move(row));
}

}  // namespace kiln::test
