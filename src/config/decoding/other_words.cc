#include "config/decoding/other_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/address.h"
#include "base/text.h"
#include "config/decoding/format.h"

namespace kiln::config {
namespace {

/// "[nodes.n1]\naddress = …" → "[nodes.n1] with address = …".
std::string on_one_line(std::string_view toml) {
  const std::vector<std::string> lines = split(toml, '\n');
  if (!toml.starts_with('[') || lines.size() == 1) return join(lines, ", ");
  return lines.front() + " with " + join({lines.begin() + 1, lines.end()}, ", ");
}

/// The first key that the advice sets, as a dotted path from the table of the word. Empty if it is elsewhere.
std::string advised_key(const OtherWords& words) {
  const std::vector<std::string> lines = split(words.write, '\n');
  const auto key_of = [](std::string_view line) { return std::string(line.substr(0, line.find(" = "))); };
  const std::string& first = lines.front();
  if (first.starts_with('['))
    return words.table.empty() && !first.contains('.')
               ? first.substr(1, first.size() - 2) + '.' + key_of(lines.back())
               : "";
  const std::size_t brace = first.find("{ ");
  return brace == std::string::npos ? key_of(first) : key_of(first) + '.' + key_of(first.substr(brace + 2));
}

std::string text_of(const OtherWords& words, std::string_view word, const ValueOf& value_of,
                    const IsSet& is_set) {
  if (words.write.empty()) return std::string(words.why);
  // `why` may end with a purpose, such as "to add a bridge", which the advice completes.
  const std::size_t purpose = words.why.starts_with("to ") ? 0 : words.why.find("; to ");
  const std::string fact(words.why.substr(0, purpose));
  if (const std::string advised = advised_key(words); is_set && !advised.empty() && is_set(advised))
    return (fact.empty() ? "" : fact + "; ") + help_for_set_key(word, advised);
  const std::string write = "write " + on_one_line(words.write);
  if (!words.why.empty())
    return std::string(words.why) + (purpose == std::string_view::npos ? ": " : ", ") + write;
  const std::string_view key = words.write.substr(0, words.write.find(" = "));
  const std::string value = value_of ? value_of(key) : "";
  return value.empty() ? write : "write " + std::string(key) + " = " + value;
}

/// By table and word.
using Index = std::map<std::pair<std::string, std::string>, const OtherWords*>;

Index make_index() {
  Index index;
  for (const OtherWords& words : other_words())
    for (std::string& word : split(words.words, ' '))
      index.emplace(std::pair(words.table, std::move(word)), &words);
  return index;
}

/// A host name, and no address with a slip in it.
bool is_host_name(std::string_view text) {
  return !text.empty() && std::isalpha(static_cast<unsigned char>(text.front())) != 0 &&
         text.find(':') == std::string_view::npos && normal_text(Format::host, text);
}

}  // namespace

std::string help_for_set_key(std::string_view unknown, std::string_view known) {
  return fmt::format("`{0}` is already set: remove {1}, and change `{0}` if needed", known,
                     in_backticks(unknown));
}

std::string help_for(std::string_view table, std::string_view word, const ValueOf& value_of,
                     const IsSet& is_set) {
  static const Index kIndex = make_index();
  for (const std::string_view place : {table, std::string_view("*")})
    if (const auto found = kIndex.find({std::string(place), with_hyphens(word)}); found != kIndex.end())
      return text_of(*found->second, word, value_of, is_set);
  return "";
}

std::string help_for_address(std::string_view text) {
  if (const std::size_t at = text.find('@'); at != std::string_view::npos)
    return fmt::format("write only the IP address, and add ssh = {{ user = \"{}\" }}", text.substr(0, at));
  const std::size_t colon = text.find(':');
  if (colon != std::string_view::npos && IpAddress::parse(text.substr(0, colon)) &&
      text.find_first_not_of("0123456789", colon + 1) == std::string_view::npos)
    return fmt::format("write only the IP address, and add ssh = {{ port = {} }}", text.substr(colon + 1));
  if (!is_host_name(text)) return "";
  return fmt::format("write the IP address; to connect by host name, add ssh = {{ host = \"{}\" }}", text);
}

}  // namespace kiln::config
