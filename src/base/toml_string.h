#pragma once

#include <string>
#include <string_view>

#include "base/text.h"
#include "base/visible_text.h"

namespace kiln {

/// A TOML basic string, with its quotes.
inline std::string toml_string(std::string_view text) {
  std::string result = "\"";
  for (const char c : text) {
    const auto octet = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\')
      result.append({'\\', c});
    else if (octet < 0x20 || octet == 0x7f)
      result += "\\u00" + hexadecimal({&c, 1});
    else
      result += c;
  }
  return escape_layout_controls(result) + '"';
}

}  // namespace kiln
