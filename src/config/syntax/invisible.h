#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/diag.h"

/// Characters that look like an ordinary space or like nothing. They come with text that is copied from a web
/// page or a document, and make a wrong value look correct.

namespace kiln::config {

/// "the invisible character U+00A0 (no-break space)". The character must be is_invisible().
std::string describe_invisible(char32_t point);

/// Says whether to remove the character or to replace it with a space.
std::string help_for_invisible(char32_t point);

/// The first invisible character of a UTF-8 text, or 0.
char32_t first_invisible(std::string_view text);

/// Writes the invisible characters in each diagnostic as `<U+200B>`, and adds a note that names the first one
/// in its message or in the source text that it points at. The text of a secret is not searched.
void name_invisible_characters(const std::map<std::string, std::string>& sources, Diags& diags);

}  // namespace kiln::config
