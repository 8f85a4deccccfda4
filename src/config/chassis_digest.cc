#include "config/chassis_digest.h"

#include <fmt/format.h>

#include <cstddef>
#include <initializer_list>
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
  // A description changes no chassis. An option of that name does.
  const bool has_description = key != "controller-options";
  for (const Entry& entry : value.entries)
    if (!has_description || entry.key != "description" || !entry.value.is(Value::Type::string))
      sorted.emplace(entry.key, &entry.value);
  for (const auto& [name, inner] : sorted) append_canonical(name, *inner, text);
  text += ')';
}

/// The named top-level tables, and [defaults.node].
std::string canonical_tables(const Value& root, std::initializer_list<const char*> keys) {
  std::string text;
  const auto add = [&](const Value& table, const char* key) {
    if (const Entry* entry = table.find(key)) append_canonical(key, entry->value, text);
  };
  for (const char* key : keys) add(root, key);
  if (const Entry* defaults = root.find("defaults")) add(defaults->value, "node");
  return text;
}

}  // namespace

std::string chassis_digest(const Value& root) {
  return pki::sha256(canonical_tables(root, {"bgp", "central", "cluster", "nodes", "packages"}));
}

std::map<std::string, std::string> node_digests(const Value& root) {
  constexpr std::size_t kDigestLength = 16;
  std::map<std::string, std::string> digests;
  const Entry* nodes = root.find("nodes");
  if (nodes == nullptr) return digests;
  const std::string shared = canonical_tables(root, {"bgp", "central", "cluster", "packages"});
  for (const Entry& node : nodes->value.entries) {
    std::string text = shared;
    append_canonical(node.key, node.value, text);
    digests[node.key] = pki::sha256(text).substr(0, kDigestLength);
  }
  return digests;
}

}  // namespace kiln::config
