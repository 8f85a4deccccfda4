#pragma once

#include <map>
#include <optional>
#include <string>

#include "base/diag.h"
#include "base/seams.h"
#include "model/spec.h"

namespace kiln::config {

/// What became of a file. `desired` is set unless `diags` has errors.
struct Loaded {
  std::optional<Desired> desired;
  Diags diags;                                 ///< sorted by place
  std::map<std::string, std::string> sources;  ///< file → text, for rendering
};

/// From the file on the command line to what is wanted. Never throws; one mistake hides no other that does
/// not rest on it. Where part of the file cannot be read, nothing is said to be missing, and warnings that
/// rest on several tables wait until every key is understood.
///
/// `documents`: where the file and what it includes are read, if not from `files` as all else.
Loaded load(const std::string& path, const FileIo& files);
Loaded load(const std::string& path, const FileIo& files, const FileIo& documents,
            int defaults_version = kCurrentDefaults);

/// The same for commands that do not need the logical networks. If only these have errors, the result is the
/// rest of the configuration with Desired::network_errors, and the errors are reported as warnings.
Loaded load_despite_networks(const std::string& path, const FileIo& files, const FileIo& documents);

/// The configuration before its shorthands were expanded, from Desired::sources, which must be set.
Desired decode_again(const Desired& desired);

}  // namespace kiln::config
