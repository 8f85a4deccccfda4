#pragma once

#include <string>

#include "base/error.h"
#include "base/seams.h"
#include "pki/certificate.h"

/// Certificate verification as the daemons' TLS performs it: OpenSSL builds and checks the whole path, for
/// the purpose of a TLS server or client, at security level 2 (the default of Debian and Ubuntu). A failure
/// is `denied` with OpenSSL's reason and the certificate that causes it.

namespace kiln::pki {

/// Checks that a peer which trusts the certificates in `trusted` accepts the first certificate of `leaf_pem`
/// for `usage` at the time `at`. Open vSwitch loads only the first certificate of a file, so intermediates
/// must be in `trusted`.
Result<> verify_for_tls(const std::string& leaf_pem, const std::string& trusted, Usage usage, TimePoint at);

/// Whether a trial certificate carries the names that the issued certificate will have.
enum class TrialNames { final, placeholder };

/// Checks that peers would accept a certificate of this shape from the first CA of `chain`, for each of the
/// shape's usages. The CA's key is not needed. Dates are not checked, and neither are name constraints if the
/// names are placeholders.
Result<> verify_trial(const std::string& chain, const CertificateShape& shape, TrialNames names);

/// True if a certificate of `chain` has name constraints (RFC 5280, 4.2.1.10).
bool has_name_constraints(const std::string& chain);

}  // namespace kiln::pki
