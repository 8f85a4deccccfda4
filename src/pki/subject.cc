#include "pki/subject.h"

#include <cstddef>
#include <string>

#include "pki/digest.h"

namespace kiln::pki {

std::string fit_common_name(const std::string& name) {
  constexpr std::size_t kLongestCommonName = 64;
  constexpr std::size_t kDigestDigits = 12;
  if (name.size() <= kLongestCommonName) return name;
  return name.substr(0, kLongestCommonName - kDigestDigits - 1) + '-' + sha256(name).substr(0, kDigestDigits);
}

}  // namespace kiln::pki
