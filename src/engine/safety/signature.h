#pragma once

#include <string>

#include "base/error.h"
#include "base/seams.h"
#include "model/spec.h"

namespace kiln::engine {

/// That the commit of the files is signed by one of `signers`, as ssh-keygen(1) or gpgv(1) finds; an error
/// says why not.
Result<> check_signature(const Desired& desired, const GitSpec& signers);

/// The signers in the work tree, or else in HEAD: the file with [git] may be missing from the work tree.
Result<GitSpec> signers_of_checkout(const std::string& file, const FileIo& files);

}  // namespace kiln::engine
