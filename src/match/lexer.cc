#include "match/lexer.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/number.h"
#include "base/text.h"
#include "base/utf8.h"
#include "match/expression.h"

namespace kiln::match {
namespace {

constexpr std::string_view kHexDigits = "0123456789abcdefABCDEF";

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
bool starts_name(char c) {
  return is_letter(c) || c == '_' || c == '.';
}
bool continues_name(char c) {
  return starts_name(c) || is_digit(c);
}
bool has_hex_prefix(std::string_view word) {
  return word.starts_with("0x") || word.starts_with("0X");
}

std::optional<Bits> hex_bits(std::string_view digits) {
  if (digits.empty()) return std::nullopt;
  Bits bits;
  for (std::size_t i = 0; i < digits.size(); ++i) {
    const auto digit = number_in<unsigned>(digits.substr(i, 1), 16);
    if (!digit || (bits >> 124).any()) return std::nullopt;
    bits = bits << 4 | Bits(*digit);
  }
  return bits;
}

std::optional<Bits> mac_bits(std::string_view word) {
  if (word.size() != 17) return std::nullopt;
  const std::vector<std::string> parts = split(word, ':');
  if (parts.size() != 6) return std::nullopt;
  Bits bits;
  for (const std::string& part : parts) {
    const auto octet = number_in<std::uint8_t>(part, 16);
    if (!octet) return std::nullopt;
    bits = bits << 8 | Bits(*octet);
  }
  return bits;
}

Bits address_bits(const Ip& ip) {
  return Bits(static_cast<std::uint64_t>(ip.value >> 64)) << 64 | Bits(static_cast<std::uint64_t>(ip.value));
}

/// Consumes `\uXXXX` from the front of `rest`.
std::optional<unsigned> take_code_unit(std::string_view& rest) {
  if (!rest.starts_with("\\u") || rest.size() < 6) return std::nullopt;
  const auto unit = number_in<unsigned>(rest.substr(2, 4), 16);
  rest.remove_prefix(6);
  return unit;
}

/// Strings have the escape sequences of JSON.
std::optional<std::string> unescaped(std::string_view rest) {
  constexpr std::string_view kEscapes = "\"\\/bfnrt";
  constexpr std::string_view kMeanings = "\"\\/\b\f\n\r\t";
  std::string text;
  while (!rest.empty()) {
    if (rest[0] != '\\') {
      text += rest[0];
      rest.remove_prefix(1);
    } else if (rest.size() > 1 && kEscapes.contains(rest[1])) {
      text += kMeanings[kEscapes.find(rest[1])];
      rest.remove_prefix(2);
    } else {
      auto code = take_code_unit(rest);
      if (!code || *code == 0) return std::nullopt;
      if (*code >> 10 == 0xd800 >> 10) {
        const auto low = take_code_unit(rest);
        if (!low || *low >> 10 != 0xdc00 >> 10) return std::nullopt;
        code = 0x10000 + ((*code & 0x3ff) << 10 | (*low & 0x3ff));
      }
      text += encode_character(*code);
    }
  }
  return text;
}

}  // namespace

Token Lexer::finish(Token::Kind kind) const {
  const Range range{start_, at_};
  return {.kind = kind, .range = range, .text = range.in(text_), .constant = {.range = range}};
}

Token Lexer::invalid(std::string message, std::string help) const {
  Token token = finish(Token::Kind::invalid);
  token.message = std::move(message);
  token.help = std::move(help);
  return token;
}

/// Returns false at a `/*` comment that does not end on its line.
bool Lexer::skip_blanks() {
  while (true) {
    start_ = at_;
    const std::string_view rest = text_.substr(at_);
    if (!rest.empty() && std::string_view(" \t\n\r\v\f").contains(rest[0])) {
      ++at_;
    } else if (rest.starts_with("//")) {
      at_ += std::min(rest.find('\n'), rest.size());
      if (at_ == text_.size()) open_comment_ = Range{start_, at_};
    } else if (rest.starts_with("/*")) {
      const std::size_t close = rest.find("*/", 2);
      const bool closed = close != std::string_view::npos && !rest.substr(0, close).contains('\n');
      at_ += closed ? close + 2 : 2;
      if (!closed) return false;
    } else {
      return true;
    }
  }
}

/// A MAC or IPv6 address can start with a letter. Unlike a name, it has a colon after its first hexadecimal
/// digits.
bool Lexer::starts_number() const {
  if (is_digit(peek())) return true;
  if (peek() == ':') return peek(1) == ':';
  const std::size_t after = text_.find_first_not_of(kHexDigits, at_);
  return after != std::string_view::npos && text_[after] == ':';
}

Token Lexer::unmasked_number() {
  const std::size_t begin = at_;
  // `..` ends a number, as in `[0..7]`. So does a colon after a dot, as in `192.0.2.1:80`.
  for (bool dotted = false; is_digit(peek()) || is_letter(peek()) || (peek() == ':' && !dotted) ||
                            (peek() == '.' && peek(1) != '.');
       ++at_)
    dotted = dotted || peek() == '.';
  const std::string_view word = text_.substr(begin, at_ - begin);
  if (word.empty())
    return invalid("missing mask after `/`", "write a prefix length or a mask, as in `10.0.0.0/8`");
  const std::string quoted = '`' + std::string(word) + '`';
  Token token = finish(Token::Kind::constant);
  const auto read_as = [&](Constant::Kind kind, const std::optional<Bits>& bits) {
    token.constant.kind = kind;
    token.constant.value = bits.value_or(Bits());
    return bits.has_value();
  };
  if (std::ranges::all_of(word, is_digit)) {
    if (word.size() > 1 && word[0] == '0')
      return invalid("leading zero in the number " + quoted, "remove the zero");
    const auto value = number_in<std::uint64_t>(word);
    if (!value) return invalid("number " + quoted + " has more than 64 bits", "write it in hexadecimal");
    token.constant.value = Bits(*value);
    token.decimal = true;
    return token;
  }
  const std::optional<Ip> ip = Ip::parse(word);
  if (read_as(Constant::Kind::mac, mac_bits(word)) ||
      (has_hex_prefix(word) && read_as(Constant::Kind::integer, hex_bits(word.substr(2)))) ||
      (ip && read_as(ip->v6 ? Constant::Kind::ipv6 : Constant::Kind::ipv4, address_bits(*ip))))
    return token;
  return invalid("invalid number or address " + quoted,
                 "write a number, an IPv4 or IPv6 address, or a MAC address with six pairs of digits");
}

Token Lexer::number() {
  Token value = unmasked_number();
  if (value.kind == Token::Kind::invalid || peek() != '/') return value;
  ++at_;
  Token mask = unmasked_number();
  if (mask.kind == Token::Kind::invalid) return mask;
  Token token = finish(Token::Kind::constant);
  const Constant::Kind kind = value.constant.kind;
  token.constant.kind = kind;
  token.constant.value = value.constant.value;
  if (mask.decimal && (kind == Constant::Kind::ipv4 || kind == Constant::Kind::ipv6)) {
    const std::size_t size = kind == Constant::Kind::ipv4 ? 32 : 128;
    const std::uint64_t length = mask.constant.number();
    if (length > size)
      return invalid("prefix length of `" + std::string(token.text) + "` is too large",
                     "write at most " + std::to_string(size));
    token.constant.mask = ~Bits() >> (128 - length) << (size - length);
    return token;
  }
  const bool zero = value.decimal && value.constant.value.none();
  if (kind != mask.constant.kind || (value.decimal != mask.decimal && !zero))
    return invalid("value and mask of `" + std::string(token.text) + "` have different formats",
                   "write both in the same format, as in `0x10/0xf0`");
  token.constant.mask = mask.constant.value;
  return token;
}

Token Lexer::string() {
  for (++at_; peek() != '"'; at_ += peek() == '\\' && peek(1) != '\0' ? 2U : 1U)
    if (peek() == '\0') return invalid("unterminated string", "add the closing `\"`");
  ++at_;
  Token token = finish(Token::Kind::constant);
  auto content = unescaped(token.text.substr(1, token.text.size() - 2));
  if (!content) return invalid("invalid escape sequence in a string", "write a backslash as `\\\\`");
  token.constant.kind = Constant::Kind::string;
  token.constant.name = std::move(*content);
  return token;
}

Token Lexer::reference() {
  const char sigil = text_[at_++];
  const bool starts_well = starts_name(peek());
  // A hyphen is valid nowhere in a match, so it is read as part of the name to give a better message.
  while (continues_name(peek()) || (peek() == '-' && continues_name(peek(1)))) ++at_;
  Token token = finish(Token::Kind::constant);
  if (!starts_well || token.text.contains('-'))
    return invalid("invalid name `" + std::string(token.text) + '`',
                   "use a name that has only letters, digits, `_` and `.`, and does not start with a digit");
  token.constant.kind = sigil == '$'   ? Constant::Kind::address_set
                        : sigil == '@' ? Constant::Kind::port_group
                                       : Constant::Kind::variable;
  token.constant.name = token.text.substr(1);
  return token;
}

Token Lexer::symbol() {
  for (const std::string_view known : {"==", "!=", "<=", ">=", "&&", "||", "..", "(", ")", "{", "}",
                                       "[",  "]",  "!",  "<",  ">",  ",",  "=",  "-", ":", ";"}) {
    if (!text_.substr(at_).starts_with(known)) continue;
    at_ += known.size();
    return finish(Token::Kind::symbol);
  }
  const char c = text_[at_++];
  if (c == '&' || c == '|')
    return invalid("unknown operator `" + std::string(1, c) + '`',
                   "did you mean `" + std::string(2, c) + "`?");
  if (c == '\'') return invalid("unexpected `'`", "put the name of a port in double quotes");
  if (c == '/') return invalid("unexpected `/`", "write a mask directly after its value, without spaces");
  if (c > ' ' && c <= '~') return invalid("unexpected `" + std::string(1, c) + '`', "remove it");
  const Utf8Character character = first_character(text_.substr(start_));
  at_ = start_ + character.bytes.size();
  return invalid("unexpected character " + code_point_name(character.point),
                 "retype it with plain ASCII spaces, quotes and operators");
}

Token Lexer::next() {
  if (!skip_blanks()) return invalid("unterminated comment", "close it with `*/` on the same line");
  if (at_ == text_.size()) return finish(Token::Kind::end);
  if (starts_number()) return number();
  const char c = peek();
  if (c == '"') return string();
  if (c == '$' || c == '@' || c == '^') return reference();
  if (c == '.' || !starts_name(c)) return symbol();
  while (continues_name(peek())) ++at_;
  return finish(Token::Kind::name);
}

}  // namespace kiln::match
