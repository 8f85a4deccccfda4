#pragma once

#include <string>

#include "base/error.h"

namespace kiln::pki {

/// In the subject alternative names of every chassis, and of nobody else (RFC 6761, 6.4: it names no host).
inline constexpr const char* kChassisName = "chassis.kiln.invalid";

/// The same anchors for a server that no chassis may talk to: each root has a name constraint more, which
/// excludes kChassisName (RFC 5280, 4.2.1.10; RFC 5937). Nobody checks what an anchor has signed of itself,
/// so that this takes no key. The same text for the same `pem`; malformed where that has no certificate.
Result<std::string> without_chassis(const std::string& pem);

/// Denied where a name of the leaf is outside what a certificate of `chain` is constrained to: nobody would
/// take it.
Result<> check_names(const std::string& leaf_pem, const std::string& chain);

}  // namespace kiln::pki
