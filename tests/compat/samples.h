#pragma once

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"

/// Access to the data that released binaries stored, in samples/RELEASE (README.md).

namespace kiln::compat {

/// The names of the directories in samples/, oldest first.
inline std::vector<std::string> releases() {
  return {"4d25002", "c310742"};
}

inline std::string sample_path(const std::string& release, const std::string& name) {
  return std::string(KILN_SOURCE_DIR) + "/tests/compat/samples/" + release + '/' + name;
}

/// A file that cannot be read fails the test.
inline std::string sample_text(const std::string& release, const std::string& name) {
  const Result<std::string> text = SystemFileIo().read(sample_path(release, name));
  if (!text) ADD_FAILURE() << text.error().text();
  return text.value_or("");
}

}  // namespace kiln::compat
