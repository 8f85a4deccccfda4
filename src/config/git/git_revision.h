#pragma once

#include <optional>
#include <string>

#include "model/descent.h"

namespace kiln::config {

/// How the commit `ours` stands to `theirs`, in the repository around the file. Both as
/// Checkout::revision() has them.
Descent git_descent(const std::string& file, const std::string& ours, const std::string& theirs);

struct Commit {
  std::string id;         ///< all its digits
  std::string signature;  ///< armoured, or ""
  std::string signed_text;
};

/// Of the repository around the file; nothing where `word` (gitrevisions(7)) means none.
std::optional<Commit> find_commit(const std::string& file, const std::string& word);

/// Who wrote the line as it is in `revision`: "commit 9c0ffee12345, Ann, 2026-11-21: Add ls2"; or why that is
/// not known.
std::string who_wrote(const std::string& file, int line, const std::string& revision);

}  // namespace kiln::config
