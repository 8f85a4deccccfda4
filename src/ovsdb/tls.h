#pragma once

#include <memory>

#include "base/error.h"
#include "ovsdb/deadline.h"
#include "ovsdb/remote.h"
#include "ovsdb/stream.h"

namespace kiln::ovsdb {

/// Runs a TLS handshake over `plain` and returns the encrypted stream. Errors in the files, and a certificate
/// that either side rejects, have the code `denied`.
///
/// The server's certificate must be valid and signed by a CA in `files.ca_cert`. As in Open vSwitch, its name
/// is not compared with the address, because the certificates of ovs-pki(8) do not contain one.
Result<std::unique_ptr<Stream>> start_tls(std::unique_ptr<Stream> plain, const TlsFiles& files,
                                          const Deadline& deadline);

}  // namespace kiln::ovsdb
