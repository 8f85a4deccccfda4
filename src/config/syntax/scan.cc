#include "config/syntax/scan.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/secret.h"
#include "base/utf8.h"
#include "config/syntax/invisible.h"

namespace kiln::config {
namespace {

/// Walks over the text and knows what is string and what is comment. Not a parser: a text that is not TOML
/// passes, and the parser will say so.
class Scanner {
 public:
  Scanner(std::string file, std::string_view text) : file_(std::move(file)), text_(text) {}

  std::optional<Diag> run() {
    while (at_ < text_.size()) {
      if (column_ == 1 && outside()) statement_ = at_;
      const Utf8Character character = first_character(text_.substr(at_));
      if (!character.valid) return not_utf8();
      if (depth_ > kDeepestNesting || dots_ >= kDeepestNesting) return too_deep();
      // toml++ 3.3.0 runs into its own "unreachable" at some of them.
      if (state_ == State::code && character.bytes.size() > 1) return not_ascii(character.point);
      if (column_ == 1 && state_ != State::string && text_.substr(at_).starts_with("<<<<<<< "))
        return merge_conflict();
      if (!skip_plain_characters()) step();
    }
    return std::nullopt;
  }

  int start_of_statement(int line) {
    int start = 1;
    for (; at_ < text_.size() && line_ <= line; step())
      if (column_ == 1 && outside()) start = line_;
    return start;
  }

  int lines_of_statement() {
    while (at_ < text_.size()) {
      step();
      if (column_ == 1 && outside()) return line_ - 1;
    }
    return outside() ? line_ : 0;
  }

 private:
  enum class State { code, comment, string };

  bool outside() const { return depth_ == 0 && state_ != State::string; }

  /// Skips the characters here that cannot change the state. False if there is none.
  bool skip_plain_characters() {
    const auto is_plain = [&](char c) {
      if (state_ != State::code) return c >= ' ' && c <= '~' && c != '"' && c != '\'' && c != '\\';
      return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == ' ' || c == '-';
    };
    const std::string_view rest = text_.substr(at_);
    const auto count = std::ranges::find_if_not(rest, is_plain) - rest.begin();
    at_ += static_cast<std::size_t>(count);
    column_ += static_cast<int>(count);
    return count > 0;
  }

  void step() {
    const char c = text_[at_];
    if (state_ == State::comment && c == '\n') state_ = State::code;
    if (state_ == State::string) return step_in_string(c);
    if (state_ == State::code) step_in_code(c);
    advance(state_ == State::string ? quote_.size() : 1);
  }

  void step_in_code(char c) {
    if (c == '#') state_ = State::comment;
    if (c == '[' || c == '{') ++depth_;
    if (c == ']' || c == '}') depth_ = std::max(0, depth_ - 1);
    if (c == '.') ++dots_;
    if (std::string_view("\n=,[]{}").find(c) != std::string_view::npos) dots_ = 0;
    if (c != '"' && c != '\'') return;
    const bool multi_line = text_.substr(at_, 3) == std::string(3, c);
    quote_ = std::string(multi_line ? 3 : 1, c);
    state_ = State::string;
  }

  void step_in_string(char c) {
    if (c == '\\' && quote_.front() == '"' && at_ + 1 < text_.size() && text_[at_ + 1] != '\n' &&
        static_cast<unsigned char>(text_[at_ + 1]) < 0x80)
      return advance(2);
    const bool closed = text_.substr(at_, quote_.size()) == quote_;
    const bool broken = c == '\n' && quote_.size() == 1;  // the parser will say so
    if (closed || broken) state_ = State::code;
    advance(closed ? quote_.size() + quotes_before_the_end() : 1);
  }

  /// Of the quotes that close a string of several lines up to two are its last characters (TOML 1.0, String).
  std::size_t quotes_before_the_end() const {
    if (quote_.size() == 1) return 0;
    const std::string_view rest = text_.substr(at_ + quote_.size());
    return std::min<std::size_t>({2, rest.find_first_not_of(quote_.front()), rest.size()});
  }

  /// Over `count` characters.
  void advance(std::size_t count) {
    for (; count > 0 && at_ < text_.size(); --count) {
      const bool line_end = text_[at_] == '\n';
      at_ += first_character(text_.substr(at_)).bytes.size();
      line_ += line_end ? 1 : 0;
      column_ = line_end ? 1 : column_ + 1;
    }
  }

  Span here() const {
    return {.file = file_, .line = line_, .column = column_, .end_line = line_, .end_column = column_ + 1};
  }

  /// Whether the character here may be part of a secret, so that no message may identify it.
  bool may_be_in_secret() const { return sounds_secret(text_.substr(statement_, at_ - statement_)); }

  Diag not_utf8() const {
    return fatal_error("not-utf8", here(),
                       may_be_in_secret() ? "a byte here is not valid UTF-8"
                                          : fmt::format("the byte 0x{:02x} is not valid UTF-8 here",
                                                        static_cast<unsigned char>(text_[at_])),
                       "save the file as UTF-8");
  }

  Diag not_ascii(char32_t point) const {
    const bool is_quote = point >= 0x2018 && point <= 0x201f;
    std::string character = "the character " + code_point_name(point);
    std::string help =
        is_quote ? "replace the typographic quotes with `\"`" : "put the key or the string in quotes";
    if (is_invisible(point)) {
      character = describe_invisible(point);
      help = help_for_invisible(point);
    } else if (!is_quote && may_be_in_secret()) {
      character = "a non-ASCII character";
    }
    return fatal_error("toml-syntax", here(), character + " is outside quotes, where TOML allows only ASCII",
                       help);
  }

  /// One finding: whatever else is wrong comes from there being two sides.
  Diag merge_conflict() const {
    return fatal_error(
        "merge-conflict", here(), "the file has an unresolved git merge conflict",
        "keep the version that you want, and remove the lines that start with <<<<<<<, ======= and >>>>>>>");
  }

  Diag too_deep() const {
    return fatal_error("nesting-too-deep", here(),
                       fmt::format("this value is nested more than {} levels deep", kDeepestNesting));
  }

  std::string file_;
  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t statement_ = 0;  ///< where the current statement starts
  int line_ = 1;
  int column_ = 1;
  int depth_ = 0;  ///< open brackets
  int dots_ = 0;   ///< of one dotted key, or of less
  State state_ = State::code;
  std::string quote_;
};

/// As Notepad and PowerShell save it, with a mark or without: every other octet of a Latin letter is zero.
bool is_utf16(std::string_view text) {
  return text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff") ||
         (text.size() > 1 && (text[0] == '\0') != (text[1] == '\0'));
}

}  // namespace

std::optional<Diag> scan(const std::string& file, std::string_view text) {
  if (is_utf16(text))
    return fatal_error("not-utf8", {.file = file, .line = 1, .column = 1, .end_line = 1, .end_column = 2},
                       "the file is encoded as UTF-16; expected UTF-8", "save the file as UTF-8");
  if (text.size() <= kLargestFile) return Scanner(file, text).run();
  return fatal_error("file-too-large", {},
                     fmt::format("`{}` is larger than {} MiB, the limit for one configuration file", file,
                                 kLargestFile >> 20));
}

int start_of_statement(std::string_view text, int line) {
  return Scanner({}, text).start_of_statement(line);
}

int lines_of_statement(std::string_view text) {
  return Scanner({}, text).lines_of_statement();
}

}  // namespace kiln::config
