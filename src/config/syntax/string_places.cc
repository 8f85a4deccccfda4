#include "config/syntax/string_places.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "base/utf8.h"

namespace kiln::config {

/// Walks through the source of a TOML string, one character of its value at a time.
class StringPlaces::Cursor {
 public:
  Cursor(std::string_view source, const Span& start)
      : rest_(source), line_(start.line), column_(start.column) {
    has_escapes_ = rest_.starts_with('"');
    const bool multiline = rest_.starts_with("\"\"\"") || rest_.starts_with("'''");
    move(multiline ? 3 : 1);
    if (multiline && rest_.starts_with("\r\n"))
      move(2);
    else if (multiline && rest_.starts_with('\n'))
      move(1);
  }

  int line() const { return line_; }
  int column() const { return column_; }

  /// Skips source text that adds nothing to the value: a backslash that ends a line, with the blanks after
  /// it.
  void skip_continuations() {
    constexpr std::string_view kBlanks = " \t\r\n";
    while (has_escapes_ && rest_.size() > 1 && rest_[0] == '\\' && kBlanks.contains(rest_[1]))
      move(rest_.find_first_not_of(kBlanks, 1));
  }

  /// Moves over one character. Returns false if the source has a different one.
  bool pass(std::string_view character) {
    if (has_escapes_ && rest_.size() > 1 && rest_[0] == '\\') {
      move(rest_[1] == 'U' ? 10 : rest_[1] == 'u' ? 6 : 2);
      return true;
    }
    if (character == "\n" && rest_.starts_with('\r')) move(1);
    if (!rest_.starts_with(character)) return false;
    move(character.size());
    return true;
  }

 private:
  void move(std::size_t bytes) {
    for (std::string_view passed = rest_.substr(0, bytes); !passed.empty();) {
      const bool ends_line = take_character(passed).point == '\n';
      line_ += ends_line ? 1 : 0;
      column_ = ends_line ? 1 : column_ + 1;
    }
    rest_.remove_prefix(std::min(bytes, rest_.size()));
  }

  std::string_view rest_;
  int line_;
  int column_;
  bool has_escapes_ = false;
};

/// Where the last search ended. A match can have thousands of findings, and they come in ascending order.
struct StringPlaces::Progress {
  Span whole;
  std::string_view text;
  std::size_t at;
  Cursor cursor;
};

StringPlaces::StringPlaces(const SourceTexts& sources) : sources_(sources) {}
StringPlaces::~StringPlaces() = default;

std::string_view StringPlaces::source_from(const Span& span) {
  const auto file = sources_.find(span.file);
  if (file == sources_.end() || !span.known()) return {};
  const std::string_view source = without_bom(file->second);
  std::vector<std::size_t>& starts = line_starts_[file->first];
  if (starts.empty()) {
    starts.push_back(0);
    for (std::size_t at = 0; at < source.size(); ++at)
      if (source[at] == '\n') starts.push_back(at + 1);
  }
  const auto line = static_cast<std::size_t>(span.line);
  std::string_view rest = line <= starts.size() ? source.substr(starts[line - 1]) : "";
  for (int column = 1; column < span.column && !rest.empty(); ++column) take_character(rest);
  return rest;
}

Span StringPlaces::part_of(const Span& whole, std::string_view text, std::size_t begin, std::size_t end) {
  if (begin >= end || end > text.size()) return whole;
  if (!last_ || last_->whole != whole || last_->text.data() != text.data() || last_->at > begin) {
    const std::string_view source = source_from(whole);
    if (!source.starts_with('"') && !source.starts_with('\'')) return whole;
    last_ = std::make_unique<Progress>(Progress{whole, text, 0, Cursor(source, whole)});
  }
  Cursor& cursor = last_->cursor;
  Span part = whole;
  for (std::size_t& at = last_->at; at < end;) {
    cursor.skip_continuations();
    if (at <= begin) {
      part.line = cursor.line();
      part.column = cursor.column();
    }
    const std::string_view character = first_character(text.substr(at)).bytes;
    if (!cursor.pass(character)) return whole;
    at += character.size();
  }
  part.end_line = cursor.line();
  part.end_column = cursor.column();
  return part;
}

}  // namespace kiln::config
