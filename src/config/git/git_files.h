#pragma once

#include <memory>
#include <string>

#include "base/seams.h"

namespace kiln::config {

/// Files as they are in a commit, without a checkout.
struct FilesOfCommit {
  std::string commit;             ///< as Checkout::revision() has it
  std::unique_ptr<FileIo> files;  ///< what is outside of the repository is not found
};

/// Of the repository around `file`, which need not be there any more. `revision`: a branch, a tag, a commit
/// (gitrevisions(7)).
Result<FilesOfCommit> files_of_commit(const std::string& file, const std::string& revision);

}  // namespace kiln::config
