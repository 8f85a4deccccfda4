#pragma once

#include <string>
#include <string_view>

namespace kiln {

bool is_ascii(std::string_view text);

/// The name that clients query for an internationalised DNS name in UTF-8: "xn--bro-hoa" for "Büro" (IDNA2008
/// with the mappings of UTS #46). Returns "" if IDNA does not allow the name.
std::string idna_name(const std::string& name);

/// Advice to write that name instead. Returns "" for a name that is ASCII, or that IDNA does not allow.
std::string idna_advice(const std::string& name);

}  // namespace kiln
