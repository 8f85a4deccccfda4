#pragma once

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "base/source_path_for_test.h"

/// Access to the data that released binaries stored, in samples/RELEASE (README.md).

namespace kiln::compat {

/// The names of the directories in samples/, oldest first.
inline std::vector<std::string> releases() {
  return {"4d25002", "c310742", "c8faa6a0", "be525148"};
}

inline std::string sample_path(const std::string& release, const std::string& name) {
  return source_directory() + "/tests/compat/samples/" + release + '/' + name;
}

/// The names of the samples that match a glob pattern. No match fails the test.
inline std::vector<std::string> sample_names(const std::string& release, const std::string& pattern) {
  std::vector<std::string> names = SystemFileIo().match(sample_path(release, pattern));
  if (names.empty()) ADD_FAILURE() << release << " has no sample " << pattern;
  for (std::string& name : names) name.erase(0, sample_path(release, "").size());
  return names;
}

/// A file that cannot be read fails the test.
inline std::string sample_text(const std::string& release, const std::string& name) {
  const Result<std::string> text = SystemFileIo().read(sample_path(release, name));
  if (!text) ADD_FAILURE() << text.error().text();
  return text.value_or("");
}

}  // namespace kiln::compat
