#include "config/syntax/syntax_error.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "base/secret.h"
#include "base/text.h"
#include "base/utf8.h"
#include "config/decoding/format.h"
#include "config/decoding/secret.h"
#include "config/syntax/meant.h"
#include "config/syntax/quotes.h"
#include "config/syntax/scan.h"
#include "config/syntax/statement.h"

namespace kiln::config {
namespace {

/// Replaces the first `from`.
void replace(std::string& text, std::string_view from, std::string_view to) {
  const std::size_t at = text.find(from);
  if (at != std::string::npos) text.replace(at, from.size(), to);
}

/// "Error while parsing array: encountered end-of-file" → "unexpected end of file (in an array)".
std::string in_our_words(std::string text) {
  std::string subject;
  if (constexpr std::string_view kPrefix = "Error while parsing "; text.starts_with(kPrefix)) {
    const std::size_t colon = std::min(text.find(": "), text.size());
    subject = text.substr(kPrefix.size(), colon - kPrefix.size());
    text = colon == text.size() ? "this is not valid TOML" : text.substr(colon + 2);
  }
  std::ranges::replace(text, '\'', '`');
  replace(text, "could not determine value type", "this is not a valid TOML value");
  replace(text, "encountered end-of-file", "unexpected end of file");
  replace(text, "saw ", "found ");
  replace(text, "`\\n`", "the end of the line");
  replace(text, "unescaped control characters other than TAB (U+0009) are explicitly prohibited",
          "the closing quote is missing, or a control character is not escaped");
  text = trim(text);
  if (subject.empty()) return text;
  const bool vowel = std::string_view("aeiou").find(subject.front()) != std::string_view::npos;
  return fmt::format("{} (in {} {})", text,
                     subject == "root table" ? "the"
                     : vowel                 ? "an"
                                             : "a",
                     subject == "root table" ? "file" : subject);
}

std::string_view line_at(std::string_view text, int line) {
  text.remove_prefix(text_before(text, line).size());
  return text.substr(0, text.find('\n'));
}

/// "[nodes . "n1"]" → nodes, n1. Good enough to find a definition, which is looked up before it is shown.
std::vector<std::string> keys_of(std::string_view text) {
  std::vector<std::string> keys;
  for (const std::string& part : split(text, '.')) {
    std::string_view key = trim(part);
    if (key.size() > 1 && (key.front() == '"' || key.front() == '\'')) key = key.substr(1, key.size() - 2);
    keys.emplace_back(key);
  }
  return keys;
}

std::vector<std::string> keys_of_header(std::string_view line) {
  const std::size_t start = std::min(line.find_first_not_of('['), line.size());
  return keys_of(line.substr(start, line.find(']') - start));
}

/// The keys that lead to what the line defines.
std::vector<std::string> path_of(std::string_view text, int line) {
  const std::string_view own = trim(line_at(text, line));
  if (own.starts_with('[')) return keys_of_header(own);
  std::vector<std::string> path;
  std::string_view above = text_before(text, line);
  while (!above.empty() && path.empty()) {
    above.remove_suffix(above.ends_with('\n') ? 1 : 0);
    const std::size_t start = above.rfind('\n') + 1;  // npos + 1 is 0
    if (const std::string_view header = trim(above.substr(start)); header.starts_with('['))
      path = keys_of_header(header);
    above = above.substr(0, start);
  }
  for (std::string& key : keys_of(own.substr(0, own.find('=')))) path.push_back(std::move(key));
  return path;
}

const Entry* find(const Value& root, const std::vector<std::string>& path) {
  const Value* table = &root;
  const Entry* found = nullptr;
  for (const std::string& key : path) {
    if (found && found->value.is(Value::Type::array) && !found->value.items.empty())
      table = &found->value.items.back();
    found = table->find(key);
    if (!found) return nullptr;
    table = &found->value;
  }
  return found;
}

/// "cannot redefine existing string 'x'" → x.
std::string last_quoted(const std::string& message) {
  const std::size_t last = message.rfind('\'');
  const std::size_t first = last == std::string::npos || last == 0 ? last : message.rfind('\'', last - 1);
  return first == std::string::npos ? "" : message.substr(first + 1, last - first - 1);
}

/// TOML cannot add to a value in braces or brackets from a later line.
std::optional<Diag> added_to_closed_value(const SyntaxError& error, std::vector<std::string> path) {
  for (; !path.empty(); path.pop_back()) {
    const Entry* entry = find(*error.before, path);
    if (entry == nullptr) continue;
    const bool is_array = entry->value.is(Value::Type::array);
    if (!is_array && !entry->value.in_braces) return std::nullopt;
    Diag diag = fatal_error("duplicate-definition", error.span,
                            fmt::format("{} is already written in full, so this line cannot add to it",
                                        in_backticks(join(path, "."))));
    diag.notes.push_back({.text = "first defined here", .span = entry->place()});
    diag.help = is_array ? "put the entry inside those brackets" : "put the key inside those braces";
    return diag;
  }
  return std::nullopt;
}

Diag defined_twice(const SyntaxError& error) {
  const std::vector<std::string> path = path_of(error.text, error.span.line);
  const std::string_view line = line_at(error.text, error.span.line);
  const bool header = trim(line).starts_with('[');
  const std::string name = last_quoted(error.message);
  if (error.before && (name.empty() || trim(line).starts_with("[[")))
    if (std::optional<Diag> diag = added_to_closed_value(error, path)) return *std::move(diag);
  if (!header && !name.empty() && name != path.back() &&
      !name.ends_with('.' + path.back()))  // within `{ … }`
    return fatal_error("duplicate-definition", error.span,
                       fmt::format("{} is defined twice", in_backticks(name)));
  Diag diag = fatal_error(
      "duplicate-definition", error.span,
      fmt::format("{} is defined twice", header ? '[' + join(path, ".") + ']' : in_backticks(path.back())));
  const std::size_t first = std::min(line.find_first_not_of(" \t"), line.size());
  const std::size_t last = std::min(line.find(header ? ']' : '='), line.size());
  const std::string_view key = trim(line.substr(first, std::max(first, last) - first));
  if (code_points(key) > 0) {
    diag.span.column = static_cast<int>(first) + 1;
    diag.span.end_column = diag.span.column + static_cast<int>(code_points(key)) + (header ? 1 : 0);
  }
  const Entry* entry = error.before ? find(*error.before, path) : nullptr;
  if (entry) diag.notes.push_back({.text = "first defined here", .span = entry->place()});
  return diag;
}

bool is_at_the_end(const SyntaxError& error) {
  return error.message.find("encountered end-of-file") != std::string::npos;
}

Span whole_line(const std::string& file, std::string_view text, int line) {
  text = line_at(text, line);
  const std::size_t first = std::min(text.find_first_not_of(" \t"), text.size());
  return {.file = file,
          .line = line,
          .column = static_cast<int>(first) + 1,
          .end_line = line,
          .end_column = static_cast<int>(first + code_points(trim(text))) + 1};
}

/// The keys of the configuration that take a secret.
constexpr std::array<std::string_view, 3> kSecretKeys = {"passphrase", "password", "secret-url"};

/// Whether something follows a word that sounds like the name of a secret. `[nodes.passau` has no secret.
bool has_secret_value(std::string_view line) {
  line = without_comment(line);
  const std::size_t separator = line.find_last_of("=: \t");
  return separator != std::string_view::npos && sounds_secret(line.substr(0, separator));
}

/// The key of a secret that the statement on this line sets, or whose table it is in. Empty if there is none.
std::string_view secret_key_of(std::string_view text, int line) {
  const std::vector<std::string> path = path_of(text, line);
  const std::string_view statement = without_comment(line_at(text, line));
  if (statement.starts_with('[')) return {};
  for (const std::string_view key : kSecretKeys)
    if (statement.contains(key) || std::ranges::find(path, key) != path.end()) return key;
  return {};
}

/// Whether the value of the statement that starts on this line may be a secret.
bool starts_secret(std::string_view text, int line) {
  return has_secret_value(line_at(text, line)) || !secret_key_of(text, line).empty();
}

/// `env`, `file` or `command` if the statement is an attempt at that kind of reference.
std::string_view attempted_source(std::string_view statement) {
  std::string compact(without_comment(statement));
  std::erase_if(compact, [](char c) { return c == ' ' || c == '\t'; });
  for (const std::string_view source : {"env", "file", "command"}) {
    const std::string word(source);
    if (compact.starts_with(word + '=') || compact.contains('{' + word) || compact.contains('.' + word + '='))
      return source;
  }
  return {};
}

/// The parser's cause without the text that it saw. What it expected within a value could reveal how the
/// value starts, so only the punctuation around values is named.
std::string cause_without_text(const std::string& message) {
  if (message.contains("escape sequence") || message.contains("unicode scalar"))
    return "the string has an invalid `\\` escape sequence";
  if (message.contains("unescaped control characters") || message.contains("encountered end-of-file"))
    return in_our_words(message);
  for (const char* subject : {"key-value pair", "inline table", "array", "table header", "key"})
    if (message.starts_with(fmt::format("Error while parsing {}: expected ", subject)))
      return in_our_words(message.substr(0, message.find(", saw")));
  return "this is not a valid TOML value";
}

/// Gives the cause and the help for a statement that may hold a secret, without quoting any of it.
void explain_secret(const SyntaxError& error, int start, bool never_closed, Diag& diag) {
  const std::string_view line = line_at(error.text, error.span.line);
  const auto meant = meant_by(line, start < error.span.line);
  if (never_closed)
    diag.message = "this value has no closing bracket or quote";
  else
    diag.message = meant && !meant->message.empty() ? meant->message : cause_without_text(error.message);
  const std::string_view first = trim(line_at(error.text, start));
  if (meant && (first.starts_with(';') || first.starts_with('/')))
    diag.help = "start comments with `#`";
  else if (const std::string_view key = secret_key_of(error.text, start); !key.empty())
    diag.help = help_for_secret(key, attempted_source(first));
}

}  // namespace

std::string_view text_before(std::string_view text, int line) {
  std::size_t at = 0;
  for (int passed = 1; passed < line && at < text.size(); ++passed)
    at = std::min(text.find('\n', at), text.size() - 1) + 1;
  return text.substr(0, at);
}

bool is_redefinition(std::string_view message) {
  return message.find("cannot redefine existing") != std::string_view::npos;
}

Diag explain(const SyntaxError& error) {
  if (is_redefinition(error.message)) return defined_twice(error);
  const int start = start_of_statement(error.text, error.span.line);
  const std::string_view line = line_at(error.text, error.span.line);
  const bool inside = start < error.span.line;
  const bool never_closed = inside && (begins_statement(line) || is_at_the_end(error));
  Diag diag = fatal_error("toml-syntax", error.span, in_our_words(error.message));
  if (error.message.find("after '\\r'") != std::string::npos) {
    diag.message = "a line ends with a carriage return (CR) but no line feed (LF)";
    diag.help = "save the file with Linux (LF) or Windows (CRLF) line endings";
  } else if (starts_secret(error.text, start) || (!never_closed && has_secret_value(line))) {
    explain_secret(error, start, never_closed, diag);
  } else if (never_closed) {
    diag.message = "this value has no closing bracket or quote";
    diag.span = whole_line(error.span.file, error.text, start);
    diag.notes.push_back(
        {.text = is_at_the_end(error) ? "the file ends here" : "this line is read as part of the value",
         .span =
             is_at_the_end(error) ? error.span : whole_line(error.span.file, error.text, error.span.line)});
    diag.help = "add the closing bracket or quote";
  } else if (const auto meant = meant_by(sounds_secret(line) ? without_comment(line) : line, inside)) {
    if (!meant->message.empty()) diag.message = meant->message;
    diag.help = meant->help;
  }
  return diag;
}

void point_above_secret(std::string_view text, Diag& diag) {
  const int start = start_of_statement(text, diag.span.line);
  if (start < diag.span.line && starts_secret(text, start))
    diag.span = whole_line(diag.span.file, text, start);
}

}  // namespace kiln::config
