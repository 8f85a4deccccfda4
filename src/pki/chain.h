#pragma once

#include <string>
#include <string_view>

#include "base/error.h"
#include "base/seams.h"
#include "pki/certificate.h"
#include "pki/request.h"

/// Certificates that are not of kiln's making; failed says what is wrong with them.

namespace kiln::pki {

/// That the first certificate of `pem` can issue for OVN: each up to a root is of an authority, has a key
/// that can sign and is strong, leaves room for those below it (RFC 5280, 4.2.1.9), and is followed by its
/// issuer. Returns how many stand above the first. Dates are not looked at, nor what follows the root.
Result<std::size_t> check_chain(const std::string& pem);

/// Denied if `request` asks for a name, a usage or an extension beyond `shape`: a signer may copy them.
Result<> check_asked(const Request& request, const CertificateShape& shape);

/// What somebody else has issued for `request`, if it is a leaf of `authority` for that key, in that shape
/// but for its lifetime, and valid: its certificates without any text around them.
Result<std::string> check_issued(std::string_view pem, const Request& request, const CertificateShape& shape,
                                 const Certificate& authority, TimePoint now);

}  // namespace kiln::pki
