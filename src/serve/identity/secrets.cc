#include "serve/identity/secrets.h"

#include <crypt.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>
#include <memory>

#include "base/assert.h"
#include "base/text.h"

namespace kiln::serve {

std::string keyed_digest(std::string_view key, std::string_view message) {
  std::array<char, 32> digest{};
  const unsigned char* const made =
      HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
           reinterpret_cast<const unsigned char*>(message.data()), message.size(),
           reinterpret_cast<unsigned char*>(digest.data()), nullptr);
  KILN_ASSERT(made != nullptr);
  return hexadecimal({digest.data(), digest.size()});
}

bool equal_in_constant_time(std::string_view one, std::string_view other) {
  return one.size() == other.size() && CRYPTO_memcmp(one.data(), other.data(), one.size()) == 0;
}

bool matches_hash(const std::string& password, const std::string& hash) {
  const auto state = std::make_unique<crypt_data>();
  const char* const made = crypt_r(password.c_str(), hash.c_str(), state.get());
  const bool matches =
      made != nullptr && *made != '*' && !password.contains('\0') && equal_in_constant_time(made, hash);
  OPENSSL_cleanse(state.get(), sizeof(crypt_data));
  return matches;
}

}  // namespace kiln::serve
