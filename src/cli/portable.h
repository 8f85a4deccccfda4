#pragma once

namespace kiln::cli {

/// The portable archive has its own C library and OpenSSL, and the machine's NSS modules and `openssl.cnf`
/// are written for other versions of them. If the archive's launcher started this process, this function
/// stops both libraries from loading those files, and removes the launcher's variable from the environment.
///
/// Call it before any thread starts, and before the first use of OpenSSL or of a user or host name.
void isolate_portable_libraries();

}  // namespace kiln::cli
