#pragma once

#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "model/spec.h"
#include "transport/child.h"
#include "transport/private_directory.h"

namespace kiln::engine {

/// Programs of this machine that kiln leaves work to (git, ssh-keygen, age, curl, tar), and a private folder
/// for their files, which goes with it.
class Tools {
 public:
  /// They get no variable that the file names as a secret.
  explicit Tools(const Desired& desired);

  /// Where a file of this name may be made.
  Result<std::string> path(const std::string& name) const;
  /// Its path.
  Result<std::string> put(const std::string& name, const std::string& content) const;
  /// What it printed. failed: it did not end well, with what it said.
  Result<std::string> run(const std::vector<std::string>& arguments, const std::string& input = "",
                          Duration timeout = std::chrono::minutes(10)) const;

 private:
  transport::Hidden hidden_;
  transport::PrivateDirectory directory_;
};

}  // namespace kiln::engine
