#pragma once

#include <string_view>

/// A revision is the id of a commit, with kDirtySuffix if the files differ from it. It is "" outside git.

namespace kiln {

inline constexpr const char* kDirtySuffix = "-dirty";

inline bool is_dirty(std::string_view revision) {
  return revision.ends_with(kDirtySuffix);
}

/// True if the files are those of a commit.
inline bool is_committed(std::string_view revision) {
  return !revision.empty() && !is_dirty(revision);
}

}  // namespace kiln
