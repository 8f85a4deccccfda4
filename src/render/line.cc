#include "render/line.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/utf8.h"
#include "base/visible_text.h"

namespace kiln::render {
namespace {

/// The longest start of the text that fits into `width` columns.
std::string_view head(std::string_view text, std::size_t width) {
  std::string_view rest = text;
  while (!rest.empty() && display_width(first_character(rest).point) <= width)
    width -= display_width(take_character(rest).point);
  return text.substr(0, text.size() - rest.size());
}

/// The longest end that fits and does not start with a combining character.
std::string_view tail(std::string_view text, std::size_t width) {
  std::size_t left = width_of(text);
  while (!text.empty() && (left > width || display_width(first_character(text).point) == 0))
    left -= display_width(take_character(text).point);
  return text;
}

}  // namespace

std::size_t width_of(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) width += display_width(take_character(text).point);
  return width;
}

std::string one_line(std::string_view text) {
  return visible_text(text);
}

std::string elide(std::string_view text, std::size_t width, const Style& style) {
  if (width_of(text) <= width) return std::string(text);
  const std::size_t dots = width_of(style.ellipsis());
  if (width <= dots) return std::string(head(text, width));
  const std::size_t kept = width - dots;
  return fmt::format("{}{}{}", head(text, kept - kept / 2), style.ellipsis(), tail(text, kept / 2));
}

std::string cut(std::string_view text, std::size_t width, const Style& style) {
  if (width_of(text) <= width) return std::string(text);
  const std::size_t dots = width_of(style.ellipsis());
  if (width <= dots) return std::string(head(text, width));
  return fmt::format("{}{}", head(text, width - dots), style.ellipsis());
}

std::string pad(std::string_view text, std::size_t width) {
  std::string padded(text);
  padded.append(width - std::min(width, width_of(text)), ' ');
  return padded;
}

std::vector<std::string> wrap(std::string_view text, std::size_t width) {
  width = std::max<std::size_t>(width, 8);
  std::vector<std::string> lines(1);
  std::size_t used = 0;  // of the last line
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(' '), text.size());
    std::string_view word = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (word.empty()) continue;
    std::size_t left = width_of(word);
    if (!lines.back().empty() && used + 1 + left > width) lines.emplace_back();
    used = lines.back().empty() ? 0 : used + 1;
    if (!lines.back().empty()) lines.back() += ' ';
    while (left > width) {
      const std::string_view part = head(word, width);
      lines.back() += part;
      lines.emplace_back();
      word.remove_prefix(part.size());
      left -= width_of(part);
    }
    lines.back() += word;
    used += left;
  }
  return lines;
}

std::string hanging(std::string_view first, std::string_view text, const Style& style, Tone tone) {
  const std::size_t indent = width_of(first);
  std::string shown;
  for (const std::string& line : wrap(text, style.width > indent ? style.width - indent : 0)) {
    shown += shown.empty() ? std::string(first) : std::string(indent, ' ');
    shown += style.paint(tone, line) + '\n';
  }
  return shown;
}

std::string duration_text(Duration duration) {
  const auto ms = duration.count();
  if (ms < 1000) return fmt::format("{} ms", ms);
  const auto tenths = ms % 1000 / 100;
  if (ms < 60000)
    return tenths == 0 ? fmt::format("{} s", ms / 1000) : fmt::format("{}.{} s", ms / 1000, tenths);
  const auto seconds = ms % 60000 / 1000;
  return seconds == 0 ? fmt::format("{} min", ms / 60000) : fmt::format("{} min {} s", ms / 60000, seconds);
}

}  // namespace kiln::render
