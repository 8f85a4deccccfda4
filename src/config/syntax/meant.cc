#include "config/syntax/meant.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/text.h"
#include "config/syntax/quotes.h"
#include "config/syntax/statement.h"

namespace kiln::config {
namespace {

using Guess = std::optional<Meant>;

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

bool is_word(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return is_bare(c) || c == '.'; });
}

std::string_view without_quotes(std::string_view text) {
  const bool quoted =
      text.size() > 1 && (text.front() == '"' || text.front() == '\'') && text.back() == text.front();
  return quoted ? text.substr(1, text.size() - 2) : text;
}

Guess comment(std::string_view line) {
  for (const std::string_view mark : {";", "//", "/*"})
    if (line.starts_with(mark))
      return Meant{fmt::format("`{}` does not start a comment in TOML", mark), "start comments with `#`"};
  return std::nullopt;
}

/// Ansible's groups are "[nodes:vars]"; a range needs quotes; and what is between the brackets has dots.
Guess header(std::string_view line) {
  if (!line.starts_with('[')) return std::nullopt;
  const std::size_t brackets = line.starts_with("[[") ? 2 : 1;
  std::string_view name = trim(without_comment(line).substr(brackets));
  const bool closed = name.ends_with(brackets == 2 ? "]]" : "]");
  for (std::size_t i = 0; i < brackets && name.ends_with(']'); ++i) name.remove_suffix(1);
  const auto write = [&](const std::string& better) {
    return brackets == 2 ? "write [[" + better + "]]" : "write [" + better + ']';
  };
  if (name.ends_with(":vars") || name.ends_with(":children"))
    return Meant{"this is an Ansible inventory group; expected a TOML table",
                 "put settings that all nodes share in [defaults.node] and [ssh]"};
  if (std::ranges::count(name, '"') % 2 == 1 && !name.ends_with('"')) {
    // Of a range its own bracket went with the header's.
    const bool open = std::ranges::count(name, '[') > std::ranges::count(name, ']');
    return Meant{"the closing quote is missing", write(fmt::format("{}{}\"", name, open ? "]" : ""))};
  }
  if (std::ranges::count(name, '"') == 1)
    return Meant{"the opening quote is missing", write(std::string(name.substr(0, name.size() - 1)))};
  if (name.contains('"'))
    return !closed && name.ends_with('"') ? Guess(Meant{"", write(std::string(name))}) : std::nullopt;
  if (const std::size_t range = name.find('['); range != std::string_view::npos) {
    const std::size_t dot = name.rfind('.', range);
    const std::size_t start = dot == std::string_view::npos ? 0 : dot + 1;
    const bool open = name.find(']', range) == std::string_view::npos;
    const std::string quoted =
        fmt::format("{}\"{}{}\"", name.substr(0, start), name.substr(start), open ? "]" : "");
    return Meant{"a name with brackets needs quotes", write(quoted)};
  }
  const std::vector<std::string> words = words_of(name);
  const bool plain = !words.empty() && std::ranges::all_of(words, is_word);
  if (!plain || (closed && words.size() == 1)) return std::nullopt;
  return Meant{"", write(join(words, "."))};
}

/// `node "n1" {`, and the brace with which a file of JSON begins.
Guess block(std::string_view line) {
  if (line.starts_with('{'))
    return Meant{"this looks like JSON; expected TOML", "write [cluster], and below it name = \"edge\""};
  if (!line.ends_with('{') || line.find_first_of("=:") != std::string_view::npos) return std::nullopt;
  std::vector<std::string> words = words_of(line.substr(0, line.size() - 1));
  const bool named = words.size() < 3 && !words.empty() && is_word(words.front());
  std::string table = "nodes.n1";
  if (named && !is_one_of(words.front(), {"terraform", "provider", "module", "locals", "variable"})) {
    for (std::string& word : words) word = without_quotes(word);
    if (is_one_of(words.front(), {"node", "workload"})) words.front() += 's';
    if (words.front() == "switch") words.front() += "es";
    table = join(words, ".");
  }
  return Meant{"this looks like a Terraform (HCL) block; expected TOML",
               fmt::format("write [{}], and its keys below it without braces", table)};
}

/// What somebody wrote who knows other words for yes, no and nothing.
Guess other_constant(std::string_view key, std::string_view value) {
  const std::string message = "this is not a valid TOML value";
  if (is_one_of(value, {"yes", "Yes", "YES", "on", "On", "True", "TRUE"}))
    return Meant{message, fmt::format("write {} = true", key)};
  if (is_one_of(value, {"no", "No", "NO", "off", "Off", "False", "FALSE"}))
    return Meant{message, fmt::format("write {} = false", key)};
  if (is_one_of(value, {"null", "Null", "NULL", "nil", "none", "None", "~"}))
    return Meant{message, "TOML has no null value; remove the line to leave the key unset"};
  const std::size_t unit = value.find_first_not_of("0123456789");
  const bool has_unit = key.ends_with("-ms") || key.ends_with("-s") || key.ends_with("-days");
  if (has_unit && unit != 0 && unit != std::string_view::npos &&
      is_one_of(trim(value.substr(unit)),
                {"s", "ms", "m", "h", "d", "sec", "seconds", "min", "days", "years"}))
    return Meant{message, fmt::format("write only the number; the name `{}` includes the unit", key)};
  return std::nullopt;
}

/// `value` begins with a quote.
Guess string_value(std::string_view key, std::string_view value) {
  const char quote = value.front();
  const std::size_t end = value.find(quote, 1);
  if (end == std::string_view::npos)
    return Meant{"the closing quote is missing", fmt::format("write {} = {}{}", key, value, quote)};
  if (quote == '"' && value.find('\\') != std::string_view::npos &&
      value.find('\'') == std::string_view::npos)
    return Meant{"", fmt::format("use single quotes to keep `\\` as it is: {} = '{}'", key,
                                 value.substr(1, value.rfind('"') - 1))};
  const std::string_view rest = trim(value.substr(end + 1));
  if (rest == "," || rest == ";")
    return Meant{fmt::format("unexpected `{}` after the value", rest),
                 fmt::format("write {} = {}", key, value.substr(0, end + 1))};
  return std::nullopt;
}

Guess assignment(std::string_view line) {
  const std::size_t equals = equals_of(line);
  if (equals == std::string_view::npos) return std::nullopt;
  const std::string_view key = trim(line.substr(0, equals));
  std::string_view value = without_comment(line.substr(equals + 1));
  if (value.empty()) return Meant{"", "add a value after `=`, or remove the line"};
  if (value.front() == '[' && value.find(']') == std::string_view::npos) {
    while (value.ends_with(',') || value.ends_with(' ')) value.remove_suffix(1);
    return Meant{"the array has no closing `]`", fmt::format("write {} = {}]", key, with_quotes(value))};
  }
  if (value.front() == '"' || value.front() == '\'') return string_value(key, value);
  if (value.front() == '{' && value.find('}') == std::string_view::npos)
    return Meant{"the inline table has no closing `}` on this line",
                 "write the inline table on one line, or use a header such as [nodes.n1.encap] with the keys "
                 "below it"};
  if (auto constant = other_constant(key, value)) return constant;
  const bool ended = value.ends_with(';') || (value.ends_with(',') && value.find(',') + 1 == value.size());
  if (ended) value.remove_suffix(1);
  if (value.ends_with('"') && std::ranges::count(value, '"') == 1)
    return Meant{"the opening quote is missing", fmt::format("write {} = \"{}", key, value)};
  // The parser reports text after an inline table well.
  if (value.starts_with('{') && !value.ends_with('}')) return std::nullopt;
  const std::string better = with_quotes(value);
  if (better != value && std::ranges::count(better, '"') == std::ranges::count(value, '"') &&
      std::ranges::count(better, '=') > std::ranges::count(value, '='))
    return Meant{"TOML uses `=` after a key, not `:`", fmt::format("write {} = {}", key, better)};
  if (std::ranges::count(better, '"') > std::ranges::count(value, '"'))
    return Meant{"a string needs quotes", fmt::format("put it in quotes: {} = {}", key, better)};
  if (value.ends_with('}') && trim(value.substr(0, value.size() - 1)).ends_with(','))
    return Meant{"an inline table cannot end with `,`", "remove the last comma"};
  if (!ended) return std::nullopt;
  return Meant{"unexpected `,` or `;` after the value", fmt::format("write {} = {}", key, value)};
}

/// `key: value`, `key:`, `- element` and `---`.
Guess yaml(std::string_view line) {
  if (line.starts_with("---"))
    return Meant{"this looks like YAML; expected TOML", "write [cluster], and below it name = \"edge\""};
  const bool element = line.starts_with("- ");
  if (element) line = trim(line.substr(2));
  const std::size_t colon = line.find(':');
  const bool has_key = colon != std::string_view::npos &&
                       is_word(without_quotes(trim(line.substr(0, colon)))) &&
                       (colon + 1 == line.size() || line[colon + 1] == ' ');
  if (!has_key && !element) return std::nullopt;
  if (!has_key)
    return Meant{"this looks like a YAML list; expected TOML",
                 "write a list as services = [\"central\", \"chassis\", \"switch\"]"};
  const std::string_view key = without_quotes(trim(line.substr(0, colon)));
  std::string_view value = without_comment(line.substr(colon + 1));
  while (value.ends_with(',')) value.remove_suffix(1);
  const std::string message = "`key: value` is YAML or JSON syntax; expected TOML";
  if (value.empty() || value == "{" || value == "[")
    return Meant{message, fmt::format("write [{}], and its keys below it as key = \"value\"", key)};
  const std::string line_of_toml = fmt::format("{} = {}", key, value);
  const Guess meant = assignment(line_of_toml);
  return Meant{message, meant ? meant->help : "write " + line_of_toml};
}

/// `n1 ansible_host=192.0.2.11`: the line of an inventory.
Guess inventory(std::string_view line) {
  const std::vector<std::string> words = words_of(line);
  const bool fits = words.size() > 1 && is_word(words.front()) &&
                    std::ranges::all_of(words.begin() + 1, words.end(), [](const std::string& word) {
                      return word.find('=') != std::string::npos && word.front() != '=';
                    });
  if (!fits) return std::nullopt;
  constexpr std::string_view kHost = "ansible_host=";
  std::string_view address = "192.0.2.11";
  for (const std::string& word : words)
    if (word.starts_with(kHost)) address = without_quotes(std::string_view(word).substr(kHost.size()));
  return Meant{"this looks like a line of an Ansible inventory; expected TOML",
               fmt::format("write [nodes.{}], and below it address = \"{}\"", words.front(), address)};
}

/// `port security = true`, `address 192.0.2.11`, or less.
Guess no_key(std::string_view line) {
  const std::size_t equals = line.find('=');
  const std::vector<std::string> words = words_of(line.substr(0, equals));
  const std::string generic = "write key = \"value\", or [table] to start a table";
  if (const std::string opened = fmt::format("[{}", without_comment(line)); begins_table(opened))
    return Meant{"", "write " + opened};
  if (words.size() < 2 || !is_word(words.front())) return Meant{"", generic};
  if (equals == std::string_view::npos) {
    const std::string_view value = trim(line.substr(words.front().size()));
    return Meant{"", fmt::format("write {} = {}", words.front(), with_quotes(value))};
  }
  if (!std::ranges::all_of(words, is_word)) return Meant{"", generic};
  return Meant{"", fmt::format("write {} ={}", join(words, "-"), line.substr(equals + 1))};
}

/// Of a list of several lines.
Guess element(std::string_view line) {
  const std::string list = fmt::format("[{}]", without_comment(line));
  const std::string better = with_quotes(list);
  if (better == list) return std::nullopt;
  return Meant{"a string needs quotes", "put it in quotes: " + better.substr(1, better.size() - 2)};
}

bool has_unquoted_variable(std::string_view line) {
  char quote = 0;
  for (std::size_t at = 0; at < line.size() && (quote != 0 || line[at] != '#'); ++at) {
    if (quote == 0 && line.substr(at).starts_with("${")) return true;
    if (quote == '"' && line[at] == '\\')
      ++at;
    else if (line[at] == quote)
      quote = 0;
    else if (quote == 0 && (line[at] == '"' || line[at] == '\''))
      quote = line[at];
  }
  return false;
}

}  // namespace

std::optional<Meant> meant_by(std::string_view line, bool inside) {
  constexpr std::size_t kLongest = 160;  // nobody reads a longer one in a message
  line = trim(line);
  if (line.empty() || line.size() > kLongest) return std::nullopt;
  if (has_unquoted_variable(line))
    return Meant{
        "`${…}` is valid only inside quotes",
        R"(in a module, write [switches."${name}-web"] or mtu = "${mtu}"; other files have no variables)"};
  if (inside) return element(line);
  if (line.starts_with('[')) return header(line);
  if (equals_of(line) != std::string_view::npos) return assignment(line);
  for (const auto guess : {comment, block, yaml, inventory})
    if (Guess meant = guess(line)) return meant;
  return no_key(line);
}

}  // namespace kiln::config
