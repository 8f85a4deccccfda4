#pragma once

#include <string>

namespace kiln::pki {

/// Returns a common name of at most 64 characters (RFC 5280, A.1) for an ASCII name that kiln composed.
/// A name that fits is unchanged. A longer one is cut and ends in a digest of the whole name, so that
/// different names stay different.
std::string fit_common_name(const std::string& name);

}  // namespace kiln::pki
