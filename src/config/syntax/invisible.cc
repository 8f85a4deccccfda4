#include "config/syntax/invisible.h"

#include <fmt/format.h>

#include <cstddef>
#include <utility>

#include "base/utf8.h"
#include "config/syntax/syntax_error.h"

namespace kiln::config {
namespace {

/// utf8proc has no names. These are the characters that most often come with copied text.
std::string_view name_of_invisible(char32_t point) {
  static const std::map<char32_t, std::string_view> kNames = {
      {0x00a0, "no-break space"},        {0x00ad, "soft hyphen"},       {0x200b, "zero width space"},
      {0x200c, "zero width non-joiner"}, {0x200d, "zero width joiner"}, {0x200e, "text direction mark"},
      {0x200f, "text direction mark"},   {0x2028, "line separator"},    {0x2029, "paragraph separator"},
      {0x202f, "narrow no-break space"}, {0x2060, "word joiner"},       {0x3000, "ideographic space"},
      {0xfeff, "byte order mark"}};
  if (const auto name = kNames.find(point); name != kNames.end()) return name->second;
  if (point >= 0x202a && point <= 0x202e) return "text direction control";
  return is_space_character(point) ? "typographic space" : "format control";
}

std::string with_invisible_shown(std::string_view text) {
  std::string shown;
  while (!text.empty()) {
    const auto [bytes, point, valid] = take_character(text);
    shown += is_invisible(point) ? '<' + code_point_name(point) + '>' : std::string(bytes);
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

std::string describe_invisible(char32_t point) {
  return fmt::format("the invisible character {} ({})", code_point_name(point), name_of_invisible(point));
}

std::string help_for_invisible(char32_t point) {
  return is_space_character(point) ? "remove the character, or replace it with an ordinary space"
                                   : "remove the character";
}

char32_t first_invisible(std::string_view text) {
  while (!text.empty())
    if (const char32_t point = take_character(text).point; is_invisible(point)) return point;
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
