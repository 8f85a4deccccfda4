#include "cli/portable.h"

#include <nss.h>
#include <openssl/crypto.h>

#include <cstdlib>

namespace kiln::cli {

void isolate_portable_libraries() {
  constexpr const char* kLauncherVariable = "KILN_PORTABLE";  // set by packaging/launcher
  // NOLINTBEGIN(concurrency-mt-unsafe): there is only one thread.
  if (std::getenv(kLauncherVariable) == nullptr) return;
  ::unsetenv(kLauncherVariable);
  // NOLINTEND(concurrency-mt-unsafe)

  // These sources are built into the C library. kiln uses no other NSS database.
  ::__nss_configure_lookup("passwd", "files");
  ::__nss_configure_lookup("hosts", "files dns");
  ::OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr);
}

}  // namespace kiln::cli
