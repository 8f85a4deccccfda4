#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"

namespace kiln::config {

/// Finds similar names for many findings. One search reads all names, so the number of searches is limited:
/// the time stays linear even if every row has a finding.
class Suggestions {
 public:
  /// Returns false once the limit is reached. Otherwise it counts one search through `names` names.
  bool may_search(std::size_t names) { return ++searches_ <= 20 + 10'000 / (names + 1); }

  /// The most similar of `names`, or an empty string.
  static std::string nearest(std::string_view name, const std::vector<std::string>& names) {
    const std::vector<std::string> near = near_names(name, names);
    return near.empty() ? "" : near.front();
  }

 private:
  std::size_t searches_ = 0;
};

}  // namespace kiln::config
