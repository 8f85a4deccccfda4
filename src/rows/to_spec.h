#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/error.h"
#include "model/row.h"

namespace kiln::rows {

/// What to_spec() must know about the configuration that the spec is for.
struct SpecRules {
  /// The normal form of a text, or nothing if the format does not allow the text.
  std::function<std::optional<std::string>(Format, const std::string&)> normal_text;
  /// Whether this is a valid value for a key of a map.
  std::function<bool(const Field& key, const std::string& value)> is_map_value;
  /// The RowSpec::key() of a row that this one refers to. A reference to a row without one is left out.
  std::function<std::optional<std::string>(const Uuid&)> key_of;
};

/// The spec that would produce this row. If there is none, the error names the part of the row that a spec
/// cannot express. Of a row with an ownership mark, only the map keys that its owner wrote are included.
Result<RowSpec> to_spec(const RowKind& kind, const std::string& key, const ovsdb::Row& row,
                        const SpecRules& rules);

}  // namespace kiln::rows
