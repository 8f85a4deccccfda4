#pragma once

#include <string>
#include <vector>

#include "base/secret.h"
#include "engine/engine.h"
#include "model/run_input.h"

namespace kiln::survey {

/// What the nodes of the scope tell for `kiln support`, by a file's name: "nodes/n1/logs.txt"; of one that
/// stops answering "nodes/n1/unknown.txt" says why.
TextMap collect_from_nodes(const RunInput& desired, engine::Seams& seams, const engine::Limits& limits);

/// Takes secrets out of texts: those of the file that can be read without running a command, and its commands
/// for the others; private keys; the rest of a line behind a word such as `password`.
class Scrubber {
 public:
  Scrubber(const Desired& desired, const FileIo& files);
  std::string scrubbed(std::string text) const;

 private:
  std::vector<Secret> secrets_;
};

}  // namespace kiln::survey
