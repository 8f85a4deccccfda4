#include "config/syntax/invisible.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <utility>

#include "config/syntax/syntax_error.h"

namespace kiln::config {
namespace {

struct InvisibleRange {
  char32_t first;
  char32_t last;
  const char* name;
  bool is_space;
};

constexpr InvisibleRange kInvisibleRanges[] = {{0x00a0, 0x00a0, "no-break space", true},
                                               {0x00ad, 0x00ad, "soft hyphen", false},
                                               {0x061c, 0x061c, "text direction mark", false},
                                               {0x1680, 0x1680, "Ogham space", true},
                                               {0x180e, 0x180e, "Mongolian vowel separator", false},
                                               {0x2000, 0x200a, "typographic space", true},
                                               {0x200b, 0x200b, "zero width space", false},
                                               {0x200c, 0x200c, "zero width non-joiner", false},
                                               {0x200d, 0x200d, "zero width joiner", false},
                                               {0x200e, 0x200f, "text direction mark", false},
                                               {0x2028, 0x2028, "line separator", false},
                                               {0x2029, 0x2029, "paragraph separator", false},
                                               {0x202a, 0x202e, "text direction control", false},
                                               {0x202f, 0x202f, "narrow no-break space", true},
                                               {0x205f, 0x205f, "mathematical space", true},
                                               {0x2060, 0x2060, "word joiner", false},
                                               {0x2061, 0x206f, "format control", false},
                                               {0x3000, 0x3000, "ideographic space", true},
                                               {0xfeff, 0xfeff, "byte order mark", false}};

const InvisibleRange* invisible_range_of(char32_t point) {
  const auto* found = std::ranges::find_if(kInvisibleRanges, [&](const InvisibleRange& range) {
    return point >= range.first && point <= range.last;
  });
  return found == std::end(kInvisibleRanges) ? nullptr : found;
}

/// Removes the first character from a text that is not empty, and returns its bytes.
std::string_view take_character(std::string_view& text) {
  std::size_t size = 1;
  while (size < text.size() && (static_cast<unsigned char>(text[size]) & 0xc0U) == 0x80U) ++size;
  const std::string_view character = text.substr(0, size);
  text.remove_prefix(size);
  return character;
}

/// The code point if the character is invisible, otherwise 0. All of them have two or three bytes.
char32_t invisible_point(std::string_view character) {
  if (character.size() != 2 && character.size() != 3) return 0;
  const unsigned first = static_cast<unsigned char>(character.front());
  if (first < 0xc2U) return 0;
  char32_t point = first & (0x7fU >> character.size());
  for (const char byte : character.substr(1))
    point = point << 6U | (static_cast<unsigned char>(byte) & 0x3fU);
  return is_invisible(point) ? point : 0;
}

std::string with_invisible_shown(std::string_view text) {
  std::string shown;
  while (!text.empty()) {
    const std::string_view character = take_character(text);
    if (const char32_t point = invisible_point(character); point != 0)
      shown += fmt::format("<U+{:04X}>", static_cast<std::uint32_t>(point));
    else
      shown += character;
  }
  return shown;
}

/// The text of a span that lies on one line; empty for other spans.
std::string_view source_under(const std::map<std::string, std::string>& sources, const Span& span) {
  const auto source = sources.find(span.file);
  if (!span.known() || span.end_line != span.line || source == sources.end()) return {};
  std::string_view text = source->second;
  text.remove_prefix(text_before(text, span.line).size());
  text = text.substr(0, text.find('\n'));
  for (int column = 1; column < span.column && !text.empty(); ++column) take_character(text);
  std::string_view rest = text;
  for (int column = span.column; column < span.end_column && !rest.empty(); ++column) take_character(rest);
  return text.substr(0, text.size() - rest.size());
}

void name_invisible_in(Diag& diag, char32_t point) {
  diag.message = with_invisible_shown(diag.message);
  for (Note& note : diag.notes) note.text = with_invisible_shown(note.text);
  diag.notes.insert(diag.notes.begin(), Note{.text = "it contains " + describe_invisible(point), .span = {}});
  // Advice that repeats the character would not fix anything.
  if (diag.help.empty() || first_invisible(diag.help) != 0) diag.help = help_for_invisible(point);
}

}  // namespace

bool is_invisible(char32_t point) {
  return invisible_range_of(point) != nullptr;
}

std::string describe_invisible(char32_t point) {
  return fmt::format("the invisible character U+{:04X} ({})", static_cast<std::uint32_t>(point),
                     invisible_range_of(point)->name);
}

std::string help_for_invisible(char32_t point) {
  return invisible_range_of(point)->is_space ? "remove the character, or replace it with an ordinary space"
                                             : "remove the character";
}

char32_t first_invisible(std::string_view text) {
  while (!text.empty())
    if (const char32_t point = invisible_point(take_character(text)); point != 0) return point;
  return 0;
}

void name_invisible_characters(const std::map<std::string, std::string>& sources, Diags& diags) {
  // Finding a line reads the file up to it, so only the first diagnostics are looked up in the source.
  constexpr std::size_t kMostLookups = 20;
  Diags named;
  for (Diag diag : diags.all()) {
    const bool may_be_secret = diag.slug == "literal-secret" || diag.slug == "toml-syntax";
    char32_t point = first_invisible(diag.message);
    if (point == 0 && !may_be_secret && named.size() < kMostLookups)
      point = first_invisible(source_under(sources, diag.span));
    if (point != 0) name_invisible_in(diag, point);
    named.add(std::move(diag));
  }
  diags = std::move(named);
}

}  // namespace kiln::config
