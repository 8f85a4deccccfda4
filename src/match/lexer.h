#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "match/expression.h"

namespace kiln::match {

struct Token {
  enum class Kind {
    end,
    name,
    constant,
    symbol,   ///< An operator or a punctuation mark.
    invalid,  ///< Text that is not a token.
  };

  Kind kind = Kind::end;
  Range range = {};
  std::string_view text = {};
  Constant constant = {};
  bool decimal = false;      ///< The constant is a decimal integer without a mask.
  std::string message = {};  ///< Why the text is invalid.
  std::string help = {};

  bool is(std::string_view symbol) const { return kind == Kind::symbol && text == symbol; }
};

/// Splits a match into tokens, skipping white space and comments. The text must outlive the tokens.
class Lexer {
 public:
  explicit Lexer(std::string_view text) : text_(text) {}

  /// After the last token, every call returns `end`.
  Token next();
  /// A `//` comment that reached the end of the text.
  std::optional<Range> open_comment() const { return open_comment_; }

 private:
  char peek(std::size_t ahead = 0) const { return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0'; }
  Token finish(Token::Kind kind) const;
  Token invalid(std::string message, std::string help) const;
  bool skip_blanks();
  bool starts_number() const;
  Token unmasked_number();
  Token number();
  Token string();
  Token reference();
  Token symbol();

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t start_ = 0;  ///< Where the current token begins.
  std::optional<Range> open_comment_;
};

}  // namespace kiln::match
