#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/row.h"
#include "model/spec.h"

namespace kiln::network {

/// external_ids:kiln-moved-from of a renamed row: its earlier keys, the latest first, separated by spaces.
/// The revert of a rename has no `moved`, and finds the row through this record.
inline constexpr const char* kMovedFromKey = "kiln-moved-from";

/// Keys that have named the same row: each has an entry for every other.
using KeyAliases = std::multimap<std::string, std::string>;

/// Finds the keys that a row of the configuration may have had before a rename: of itself, of its parent, or
/// of a row that it is named after.
class FormerKeys {
 public:
  using RecordedAliases = std::function<const KeyAliases&(const RowKind&)>;

  /// Without `recorded`, only `moved` counts. `desired` must outlive the object.
  explicit FormerKeys(const Desired& desired, RecordedAliases recorded = {})
      : desired_(desired), recorded_(std::move(recorded)) {}

  /// The most likely key is first. None of them is a key of the configuration.
  std::vector<std::string> of(const RowSpec& spec) const;
  /// The key of the row that had this key, or "". It looks at every row of the kind.
  std::string successor(const RowKind& kind, const std::string& former) const;

 private:
  std::vector<std::string> find(const RowSpec& spec, std::vector<std::string> keys) const;
  const std::vector<std::string>& of_parent(const RowSpec& spec) const;
  std::vector<std::string> with_former_names(const std::string& key) const;
  const KeyAliases& former_names() const;

  const Desired& desired_;
  RecordedAliases recorded_;
  mutable std::map<const RowSpec*, std::vector<std::string>> parents_;
  mutable std::optional<KeyAliases> former_names_;
};

}  // namespace kiln::network
