#include "config/syntax/readable.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "base/secret.h"
#include "base/text.h"
#include "base/utf8.h"
#include "config/syntax/quotes.h"
#include "config/syntax/read.h"
#include "config/syntax/scan.h"
#include "config/syntax/statement.h"
#include "config/syntax/syntax_error.h"

namespace kiln::config {
namespace {

/// As many findings as are shown. A statement may take two readings.
constexpr int kMostFindings = 20;
constexpr int kMostReadings = 2 * kMostFindings;
/// All readings of one file together: a large file is not read again and again.
constexpr std::size_t kMostOctetsRead = 2 * kLargestFile;

/// A text without the statements that could not be read. What is left keeps its place.
class Remainder {
 public:
  explicit Remainder(std::string_view text) : text_(text) {}

  const std::string& text() const { return text_; }
  bool whole() const { return whole_; }

  /// Leaves the statement out that `line` is part of; of `key = value` first the value alone. False where its
  /// value has gone already, and something was said of it.
  bool leave_out(int line, bool defined_twice) {
    const int start = start_of_statement(text_, line);
    const std::size_t from = text_before(text_, start).size();
    const std::size_t to = from + length_of_statement(from);
    const std::size_t equals = equals_of(line_at(from));
    const bool has_key = equals != std::string::npos;
    const bool is_new = !without_value_.contains(start);
    const std::size_t value = from + (has_key && is_new ? equals + 1 : 0);
    if (value != from) without_value_.emplace(start, columns_of_value(line_at(from), equals));
    blank(value, to);
    if (value != from) {
      put_placeholder(value);
    } else if (!has_key || !defined_twice) {
      whole_ = false;  // of a key that is there twice the first one stays
    }
    return is_new;
  }

  /// The placeholders of values become what they are.
  void mark(Value& value) const {
    if (without_value_.empty()) return;
    for (Value& item : value.items) mark(item);
    for (Entry& entry : value.entries) {
      const bool left_out =
          entry.value.is(Value::Type::integer) && without_value_.contains(entry.value.span.line);
      if (!left_out) {
        mark(entry.value);
        continue;
      }
      entry.value.type = Value::Type::unreadable;
      Span& span = entry.value.span;
      std::tie(span.column, span.end_column) = without_value_.at(span.line);
    }
  }

 private:
  /// The columns of everything after `=`. The renderer masks them if the value turns out to be a secret.
  static std::pair<int, int> columns_of_value(std::string_view line, std::size_t equals) {
    const std::size_t value = std::min(line.find_first_not_of(" \t", equals + 1), line.size());
    const int first = static_cast<int>(code_points(line.substr(0, value))) + 1;
    return {first, first + std::max(1, static_cast<int>(line.size() - value))};
  }

  std::string_view line_at(std::size_t from) const {
    return std::string_view(text_).substr(from, text_.find('\n', from) - from);
  }
  std::size_t behind_line(std::size_t from) const {
    return std::min(text_.find('\n', from), text_.size() - 1) + 1;
  }

  /// The first line behind the one at `from` that looks so.
  std::size_t next_line(std::size_t from, bool (*looks)(std::string_view)) const {
    std::size_t at = behind_line(from);
    while (at < text_.size() && !looks(line_at(at))) at = behind_line(at);
    return at;
  }

  /// Of a header that cannot be read all of its table goes: its keys would belong to the table before. What
  /// does not look like a statement goes up to the next one, and so does one that is never closed.
  std::size_t length_of_statement(std::size_t from) const {
    const std::size_t table = next_line(from, begins_table);
    const std::string_view own = trim(without_comment(line_at(from)));
    const bool header = own.starts_with('[') || (own.ends_with(']') && own.find('=') == own.npos);
    if (header) return table - from;
    std::size_t at = from;
    do {
      const int lines = lines_of_statement(std::string_view(text_).substr(at, table - at));
      // The text of a key looks like `c2VjcmV0=`.
      if (lines == 0) return next_line(at, sounds_secret(own) ? begins_table : begins_statement) - from;
      for (int line = 0; line < lines; ++line) at = behind_line(at);
    } while (at < table && !begins_statement(line_at(at)));
    return at - from;
  }

  void blank(std::size_t from, std::size_t to) {
    std::replace_if(
        text_.begin() + static_cast<std::ptrdiff_t>(from), text_.begin() + static_cast<std::ptrdiff_t>(to),
        [](char c) { return c != '\n'; }, ' ');
  }

  void put_placeholder(std::size_t at) {
    if (at < text_.size() && text_[at] != '\n')
      text_[at] = '0';
    else
      text_.insert(at, 1, '0');
  }

  std::string text_;
  std::map<int, std::pair<int, int>> without_value_;  ///< columns of the value, by line
  bool whole_ = true;
};

}  // namespace

Readable read_what_can_be(const std::string& file, std::string_view text, Diags& diags) {
  Remainder rest(text);
  std::size_t octets = 0;
  int findings = 0;
  for (int reading = 0; reading < kMostReadings && findings < kMostFindings; ++reading) {
    Diags found;
    if (std::optional<Value> root = read(file, rest.text(), found)) {
      rest.mark(*root);
      return {.root = std::move(root), .whole = rest.whole()};
    }
    const Diag& problem = found.all().front();
    const bool defined_twice = problem.slug == "duplicate-definition";
    const bool is_one_statement = defined_twice || problem.slug == "toml-syntax";
    if (!is_one_statement || rest.leave_out(problem.span.line, defined_twice)) {
      diags.add(problem);
      ++findings;
    }
    octets += rest.text().size();
    if (!is_one_statement || octets > kMostOctetsRead) break;
  }
  return {.root = std::nullopt, .whole = false};
}

}  // namespace kiln::config
