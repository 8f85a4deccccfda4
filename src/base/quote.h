#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace kiln {

/// One word for a POSIX shell (IEEE 1003.1, 2.2.2), whatever is in it but NUL, which no argument can hold.
/// All quoting of kiln is here.
std::string quote(std::string_view word);
/// The same for a command that people read: a plain word stays as it is.
std::string quote_if_needed(std::string_view word);
/// What follows the name of a command: a blank and the quoted word for each.
std::string quote_words(std::initializer_list<std::string_view> words);
std::string quote_words(const std::vector<std::string>& words);

/// What printf(1) turns into these bytes by its %b: a word may hold NUL that way.
std::string escape_for_printf(std::string_view bytes);

/// Of standard base64 (RFC 4648, 4), as base64(1) writes it, up to the first character that is not of its
/// alphabet.
std::string decode_base64(std::string_view text);

}  // namespace kiln
