#include "resources/rows/renames.h"

#include <cstddef>
#include <string>
#include <vector>

#include "base/text.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/row.h"
#include "network/former_keys.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"

namespace kiln::resources {
namespace {

constexpr std::size_t kMostFormerKeys = 8;

/// A former key that another row has taken since then is left out.
network::KeyAliases read_aliases(const Context& context, const RowKind& kind) {
  network::KeyAliases aliases;
  const RowsSeen* rows = rows_seen(context.facts, kind);
  if (rows == nullptr) return aliases;
  const std::string prefix = context.mark({.kind = kind.name, .name = ""});
  for (auto at = rows->marks().lower_bound(prefix);
       at != rows->marks().end() && at->first.starts_with(prefix); ++at) {
    const ovsdb::Row& row = *rows->marked_rows()[rows->marks().index_of(at)];
    const std::string* record = column(row, "external_ids").find(network::kMovedFromKey);
    if (record == nullptr) continue;
    const std::string key(at->first.substr(prefix.size()));
    for (const std::string& former : split(*record, ' ')) {
      if (!rows->owned(prefix + former).empty()) continue;
      aliases.emplace(key, former);
      aliases.emplace(former, key);
    }
  }
  return aliases;
}

}  // namespace

network::FormerKeys former_keys(const Context& context) {
  return network::FormerKeys(context.desired, [&context](const RowKind& kind) -> const network::KeyAliases& {
    return *context.cached<network::KeyAliases>([&] { return read_aliases(context, kind); }, kind.name);
  });
}

std::vector<ovsdb::Mutation> record_rename(const RowSpec& spec, const ovsdb::Row& row,
                                           const std::string& from) {
  const std::string* record = column(row, "external_ids").find(network::kMovedFromKey);
  if (!spec.kind->has_external_ids || (record == nullptr && spec.moved.empty())) return {};
  std::vector<std::string> keys{from};
  for (const std::string& key : split(record == nullptr ? "" : *record, ' '))
    if (key != from && key != spec.key() && keys.size() < kMostFormerKeys) keys.push_back(key);
  return set_record(network::kMovedFromKey, join(keys, " "));
}

}  // namespace kiln::resources
