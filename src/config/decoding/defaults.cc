#include <fmt/format.h>

#include <string>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "config/decoding/format.h"
#include "config/decoding/table_reader.h"
#include "config/syntax/value.h"
#include "model/field.h"
#include "model/row.h"

// The findings about [defaults].

namespace kiln::config {

/// An empty table shows that the defaults are not wanted.
void TableReader::warn_about_lost_defaults(const Entry& entry, const TextMap& defaults, const Span& place) {
  std::vector<std::string> lost;
  for (const auto& [key, text] : defaults)
    if (!entry.value.entries.empty() && !entry.value.find(key)) lost.push_back(in_backticks(key));
  if (lost.empty()) return;
  Diag& diag = run_.diags.warning("replaced-default", entry.place(),
                                  fmt::format("`{}` in {} replaces the whole default table, so it loses {}",
                                              entry.key, where(), names_in_short(lost)));
  diag.notes.push_back({.text = "the default table is here", .span = place});
  diag.help = "repeat the keys that you need here";
}

void TableReader::refuse_as_default(const Field& field, const Entry& entry) {
  run_.refused.insert(entry.value.span);
  run_.diags
      .error("no-default", entry.key_span,
             fmt::format("`{}` cannot be set in {}, because no two {}{} can share it", field.name, where(),
                         defaults_of_, defaults_of_.ends_with("ch") ? "es" : "s"))
      .help = fmt::format("set it on each {}", defaults_of_);
}

}  // namespace kiln::config
