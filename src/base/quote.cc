#include "base/quote.h"

#include <openssl/evp.h>

#include <algorithm>
#include <cctype>

#include "base/assert.h"

namespace kiln {
namespace {

constexpr std::string_view kAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

}  // namespace

std::string quote(std::string_view word) {
  KILN_ASSERT(word.find('\0') == std::string_view::npos);
  std::string quoted = "'";
  for (const char c : word) {
    if (c == '\'')
      quoted += "'\\''";
    else
      quoted += c;
  }
  return quoted + '\'';
}

std::string quote_if_needed(std::string_view word) {
  const auto is_plain = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view("/.:_-").contains(c);
  };
  return !word.empty() && std::ranges::all_of(word, is_plain) ? std::string(word) : quote(word);
}

std::string quote_words(std::initializer_list<std::string_view> words) {
  std::string quoted;
  for (const std::string_view word : words) quoted += ' ' + quote(word);
  return quoted;
}

std::string quote_words(const std::vector<std::string>& words) {
  std::string quoted;
  for (const std::string& word : words) quoted += ' ' + quote(word);
  return quoted;
}

std::string escape_for_printf(std::string_view bytes) {
  std::string escaped;
  escaped.reserve(bytes.size());
  for (const char c : bytes) {
    if (c == '\0')
      escaped += "\\0000";  // at most three digits are the byte's
    else if (c == '\\')
      escaped += "\\\\";
    else
      escaped += c;
  }
  return escaped;
}

std::string decode_base64(std::string_view text) {
  // OpenSSL takes only whole groups of four digits, so the last one is filled with zeros.
  std::string digits(text.substr(0, text.find_first_not_of(kAlphabet)));
  const std::size_t size = digits.size() * 6 / 8;
  digits.resize((digits.size() + 3) / 4 * 4, 'A');
  std::string bytes(digits.size(), '\0');
  const int decoded =
      EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                      reinterpret_cast<const unsigned char*>(digits.data()), static_cast<int>(digits.size()));
  bytes.resize(decoded < 0 ? 0 : size);
  return bytes;
}

}  // namespace kiln
