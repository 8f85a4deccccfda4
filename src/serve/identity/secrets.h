#pragma once

#include <string>
#include <string_view>

/// The cryptography of logins, from OpenSSL and crypt(3).

namespace kiln::serve {

/// HMAC-SHA-256, in hexadecimal.
std::string keyed_digest(std::string_view key, std::string_view message);
/// For digests: the time does not depend on where they differ.
bool equal_in_constant_time(std::string_view one, std::string_view other);
/// False also if `hash` is not a valid result of crypt(3).
bool matches_hash(const std::string& password, const std::string& hash);

}  // namespace kiln::serve
