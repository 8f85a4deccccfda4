#include "config/syntax/chunks.h"

#include <algorithm>
#include <string>
#include <unordered_map>
#include <utility>

namespace kiln::config {
namespace {

bool accepts_sub_tables(const Value& value) {
  return value.is(Value::Type::table) && !value.in_braces;
}

/// True if only the header of a sub-table created the table. It then has the place of that header.
bool is_implied_by_header(const Value& value) {
  return accepts_sub_tables(value) && !value.entries.empty() &&
         accepts_sub_tables(value.entries.front().value) && value.entries.front().value.span == value.span;
}

/// Moves the entries of the later tables into `first`.
bool join_tables(Value& first, const std::vector<Value*>& later) {
  std::size_t count = first.entries.size();
  for (const Value* table : later) count += table->entries.size();
  first.entries.reserve(count);  // the keys must not move while they are indexed
  std::unordered_map<std::string_view, std::size_t> positions;
  positions.reserve(count);
  for (std::size_t at = 0; at < first.entries.size(); ++at) positions.emplace(first.entries[at].key, at);
  std::unordered_map<std::size_t, std::vector<Value*>> repeated;
  for (Value* table : later)
    for (Entry& entry : table->entries) {
      const auto known = positions.find(entry.key);
      if (known == positions.end()) {
        const std::size_t at = first.entries.size();
        positions.emplace(first.entries.emplace_back(std::move(entry)).key, at);
      } else if (accepts_sub_tables(first.entries[known->second].value) &&
                 is_implied_by_header(entry.value)) {
        repeated[known->second].push_back(&entry.value);
      } else {
        return false;
      }
    }
  return std::ranges::all_of(
      repeated, [&](const auto& same) { return join_tables(first.entries[same.first].value, same.second); });
}

}  // namespace

std::vector<Chunk> split_at_headers(std::string_view text, std::size_t size) {
  std::vector<Chunk> chunks;
  for (int lines = 0; !text.empty();) {
    const std::size_t header = text.find("\n[", size);
    const std::string_view chunk = header == std::string_view::npos ? text : text.substr(0, header + 1);
    chunks.push_back({.text = chunk, .lines_before = lines});
    lines += static_cast<int>(std::ranges::count(chunk, '\n'));
    text.remove_prefix(chunk.size());
  }
  return chunks;
}

std::optional<Value> join_chunks(std::vector<Value> tables) {
  if (tables.empty()) return std::nullopt;
  std::vector<Value*> later;
  for (std::size_t at = 1; at < tables.size(); ++at) later.push_back(&tables[at]);
  if (!join_tables(tables.front(), later)) return std::nullopt;
  return std::move(tables.front());
}

}  // namespace kiln::config
