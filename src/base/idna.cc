#include "base/idna.h"

#include <idn2.h>

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>

namespace kiln {

bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

std::string idna_name(const std::string& name) {
  char* converted = nullptr;
  const int result = idn2_to_ascii_8z(name.c_str(), &converted, IDN2_NFC_INPUT | IDN2_NONTRANSITIONAL);
  const std::unique_ptr<char, decltype(&idn2_free)> owner(converted, idn2_free);
  return result == IDN2_OK ? converted : "";
}

std::string idna_advice(const std::string& name) {
  const std::string queried = is_ascii(name) ? "" : idna_name(name);
  return queried.empty() ? "" : "write `" + queried + "`, which clients query for this name";
}

}  // namespace kiln
