#pragma once

#include <cstddef>

#include "base/diag.h"
#include "config/syntax/value.h"
#include "model/spec.h"

/// Limits on how far a small configuration may expand; docs/reference/limits.md lists them. Each is checked
/// by arithmetic, before the memory is allocated. The limits of ranges are in config/sugar/range.h.

namespace kiln::config {

/// The longest key, in bytes. Every valid name is shorter.
inline constexpr std::size_t kLongestKey = 255;
/// The total size of the settings that nodes and ports inherit, counted once for each node and port.
inline constexpr std::size_t kMostInheritedBytes = std::size_t{128} << 20U;
/// The number of northbound rows that `bgp` and `uplink` may generate.
inline constexpr std::size_t kMostGeneratedRows = 500'000;
/// The number of networks that `except` may divide the endpoints of one rule into.
inline constexpr std::size_t kMostRuleNetworks = 10'000;
/// The number of instances of modules, and how many levels of modules may use other modules.
inline constexpr std::size_t kMostInstances = 10'000;
inline constexpr int kDeepestModule = 16;
/// Without `[safety] strict`, up to this many times either limit is only a warning.
inline constexpr std::size_t kToleratedExcess = 8;

/// Reports and removes every entry whose key is too long, because a key is copied into everything below it.
/// Returns false if there was one.
bool drop_long_keys(Value& table, Diags& diags);

/// Returns false, with an error, if the inherited settings exceed their limit. Ranges must be expanded.
bool check_inherited_size(const Value& root, Diags& diags);

/// Returns false, with an error, if expand() would generate too many rows. `desired` must have no errors.
bool check_generated_rows(const Desired& desired, Diags& diags);

}  // namespace kiln::config
