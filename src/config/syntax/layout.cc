#include "config/syntax/layout.h"

#include <algorithm>
#include <vector>

#include "base/assert.h"
#include "base/text.h"
#include "base/utf8.h"
#include "config/syntax/read.h"
#include "config/syntax/scan.h"
#include "config/syntax/written.h"

namespace kiln::config {
namespace {

constexpr std::size_t kIndent = 2;

/// False as soon as the line has more than `most` octets: each level of an array tries whether it fits, and
/// must not write all that is below it for that.
bool put_on_one_line(const Written& value, std::size_t most, std::string& line) {
  if (value.kind == Written::Kind::scalar) {
    line += value.text;
    return line.size() <= most;
  }
  const bool table = value.kind == Written::Kind::table;
  const bool empty = value.items.empty();
  line += table && !empty ? "{ " : table ? "{" : "[";
  for (const WrittenItem& item : value.items) {
    if (&item != value.items.data()) line += ", ";
    if (table) line += item.key + " = ";
    if (!put_on_one_line(item.value, most, line)) return false;
  }
  line += table && !empty ? " }" : table ? "}" : "]";
  return line.size() <= most;
}

/// `column`: characters in front of it on its line; `behind`: what has to fit behind it.
void put_value(const Written& value, std::size_t column, std::size_t indent, std::size_t behind,
               std::string& text) {
  if (value.fixed) {
    text += value.whole;
    return;
  }
  if (!value.has_comments) {
    constexpr std::size_t kLongestLine = 4 * kLayoutColumns;  // of UTF-8
    const bool may_wrap = value.kind == Written::Kind::array && !value.items.empty();
    std::string line;
    const bool is_short = put_on_one_line(value, may_wrap ? kLongestLine : std::string::npos, line);
    if (!may_wrap || (is_short && column + code_points(line) + behind <= kLayoutColumns)) {
      text += line;
      return;
    }
  }
  const std::size_t inner = indent + kIndent;
  const std::string margin(inner, ' ');
  text += "[\n";
  for (const WrittenItem& item : value.items) {
    for (const std::string& comment : item.above) text += margin + comment + '\n';
    text += margin;
    put_value(item.value, inner, inner, 1, text);
    text += (item.comment.empty() ? "," : ", " + item.comment) + '\n';
  }
  for (const std::string& comment : value.behind) text += margin + comment + '\n';
  text += std::string(indent, ' ') + ']';
}

/// What stands on a line, or on several if a value does.
struct Line {
  enum class Kind { comment, header, value };
  Kind kind;
  std::string text;
  bool blank_before = false;
};

class Layout {
 public:
  explicit Layout(std::string_view text) : text_(text), tokens_(text) {}

  std::string run() {
    bool blank = false;
    while (!tokens_.done()) {
      line_start_ = tokens_.position();
      tokens_.skip_spaces();
      if (tokens_.done()) break;
      if (tokens_.take('\n')) {
        blank = true;
        continue;
      }
      lines_.push_back(take_line());
      lines_.back().blank_before = blank;
      blank = false;
      tokens_.take('\n');
    }
    put_blank_lines();
    std::string text;
    for (const Line& line : lines_) text += (line.blank_before ? "\n" : "") + line.text + '\n';
    return text;
  }

 private:
  Line take_line() {
    if (tokens_.peek() == '#') return {Line::Kind::comment, tokens_.take_comment()};
    Line line = tokens_.peek() == '[' ? take_header() : take_entry();
    tokens_.skip_spaces();
    if (tokens_.peek() == '#') add_comment(line.text);
    return line;
  }

  Line take_header() {
    tokens_.take('[');
    const bool array = tokens_.take('[');
    tokens_.skip_spaces();
    const std::string key = tokens_.take_key();
    tokens_.take(']');
    if (array) tokens_.take(']');
    return {Line::Kind::header, array ? "[[" + key + "]]" : '[' + key + ']'};
  }

  Line take_entry() {
    std::string text = tokens_.take_key() + " = ";
    tokens_.take('=');
    tokens_.skip_spaces();
    const Written value = tokens_.take_value();
    put_value(value, code_points(text), 0, 0, text);
    return {Line::Kind::value, std::move(text)};
  }

  /// Where it was, so that columns of comments stay; behind values of several lines, one space away.
  void add_comment(std::string& text) {
    const std::string_view before = text_.substr(line_start_, tokens_.position() - line_start_);
    const bool one_line = before.find('\n') == std::string_view::npos && text.find('\n') == std::string::npos;
    const std::size_t wanted = one_line ? code_points(before) : 0;
    const std::size_t length = code_points(text);
    text += std::string(wanted > length ? wanted - length : 1, ' ') + tokens_.take_comment();
  }

  /// One before each header and the comment on top of it, none at the start.
  void put_blank_lines() {
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      if (lines_[i].kind != Line::Kind::header) continue;
      std::size_t top = i;
      while (top > 0 && !lines_[top].blank_before && lines_[top - 1].kind == Line::Kind::comment) --top;
      lines_[top].blank_before = true;
    }
    if (!lines_.empty()) lines_.front().blank_before = false;
  }

  std::string_view text_;
  Tokens tokens_;
  std::size_t line_start_ = 0;
  std::vector<Line> lines_;
};

}  // namespace

std::optional<std::string> lay_out(const std::string& file, std::string_view text, Diags& diags) {
  text = without_bom(text);
  const std::optional<Value> before = read(file, text, diags);
  if (!before) return std::nullopt;
  std::string laid_out = Layout(text).run();
  if (laid_out.size() > kLargestFile) return std::string(text);  // nobody could read it any more
  Diags none;
  const std::optional<Value> after = read(file, laid_out, none);
  KILN_ASSERT(after && same_content(*before, *after));
  return laid_out;
}

}  // namespace kiln::config
