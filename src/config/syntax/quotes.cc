#include "config/syntax/quotes.h"

#include <algorithm>
#include <vector>

#include "base/text.h"

namespace kiln::config {
namespace {

constexpr std::string_view kPunctuation = "[]{},=";

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

/// What TOML takes as it is: a number, a date, `true` or `false`. Addresses have more dots than numbers.
bool is_plain_value(std::string_view word) {
  if (word == "true" || word == "false") return true;
  const std::size_t digits = word.find_first_not_of("+-") == 1 ? 1 : 0;
  return digits < word.size() && is_digit(word[digits]) && std::ranges::count(word, '.') < 2 &&
         word.find_first_not_of("0123456789_.", digits) == std::string_view::npos;
}

std::string quote_word(std::string_view word) {
  word = trim(word);
  return word.empty() || is_plain_value(word) ? std::string(word) : '"' + std::string(word) + '"';
}

/// Behind the string at `at`.
std::size_t behind_string(std::string_view text, std::size_t at) {
  return std::min(text.find(text[at], at + 1), text.size() - 1) + 1;
}

/// Within brackets or braces: words between punctuation. `key: value` is how others write `key = value`.
std::string quote_in_brackets(std::string_view text) {
  std::string made;
  for (std::size_t at = 0; at < text.size();) {
    const char c = text[at];
    if (c == '"' || c == '\'') {
      const std::size_t end = behind_string(text, at);
      made += text.substr(at, end - at);
      at = end;
      continue;
    }
    if (c == ' ' || c == '\t' || kPunctuation.find(c) != std::string_view::npos) {
      made += c;
      ++at;
      continue;
    }
    const std::size_t end = std::min(text.find_first_of("[]{},=\"'", at), text.size());
    std::string_view word = text.substr(at, end - at);
    at = end;
    if (at < text.size() && text[at] == '=') {  // a key
      made += word;
      continue;
    }
    if (const std::size_t colon = word.find(": "); colon != std::string_view::npos) {
      made += std::string(word.substr(0, colon)) + " = ";
      word.remove_prefix(colon + 2);
    }
    made += quote_word(word);
    if (!word.empty() && word.back() == ' ') made += ' ';
  }
  return made;
}

}  // namespace

std::string_view without_comment(std::string_view value) {
  for (std::size_t at = 0; at < value.size(); ++at) {
    if (value[at] == '"' || value[at] == '\'')
      at = behind_string(value, at) - 1;
    else if (value[at] == '#' && (at == 0 || value[at - 1] == ' ' || value[at - 1] == '\t'))
      return trim(value.substr(0, at));
  }
  return trim(value);
}

std::string with_quotes(std::string_view value) {
  value = without_comment(value);
  // What calls a function or refers to something is of a language that has both.
  if (value.empty() || value.find_first_of("$()") != std::string_view::npos) return std::string(value);
  if (value.front() == '[' || value.front() == '{') return quote_in_brackets(value);
  if (value.find_first_of("\"'") != std::string_view::npos) return std::string(value);
  if (value.find(',') == std::string_view::npos) return quote_word(value);
  std::vector<std::string> words;
  for (const std::string& word : split(value, ','))
    if (!trim(word).empty()) words.push_back(quote_word(word));
  return '[' + join(words, ", ") + ']';
}

}  // namespace kiln::config
