#pragma once

#include <string>

#include "base/error.h"
#include "model/spec.h"

namespace kiln::engine {

/// That the commit of the files is signed by one of `signers`, as ssh-keygen(1) or gpgv(1) finds; an error
/// says why not.
Result<> check_signature(const Desired& desired, const GitSpec& signers);

}  // namespace kiln::engine
