#include "config/chassis_digest.h"

#include <fmt/format.h>

#include <map>
#include <string>
#include <string_view>

#include "pki/digest.h"

namespace kiln::config {
namespace {

void append_canonical(std::string_view key, const Value& value, std::string& text) {
  text += fmt::format("({}:{} {}:{} {} {}", key.size(), key, value.text.size(), value.text, value.integer,
                      value.boolean);
  for (const Value& item : value.items) append_canonical("", item, text);
  std::map<std::string_view, const Value*> sorted;
  for (const Entry& entry : value.entries) sorted.emplace(entry.key, &entry.value);
  for (const auto& [name, inner] : sorted) append_canonical(name, *inner, text);
  text += ')';
}

}  // namespace

std::string chassis_digest(const Value& root) {
  std::string text;
  const auto add = [&](const Value& table, const char* key) {
    if (const Entry* entry = table.find(key)) append_canonical(key, entry->value, text);
  };
  for (const char* key : {"bgp", "central", "cluster", "nodes", "packages"}) add(root, key);
  if (const Entry* defaults = root.find("defaults")) add(defaults->value, "node");
  return pki::sha256(text);
}

}  // namespace kiln::config
