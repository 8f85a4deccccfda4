#include "config/stray_exceptions.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {
namespace {

void warn_about_ports(const Entry& on, const Ranges& ranges, Diags& diags) {
  const Entry* ports = on.value.find("ports");
  const auto [first, last] = ranges.filtered_ports.equal_range(on.key);
  if (ports == nullptr || first == last) return;
  for (const Entry& port : ports->value.entries) {
    if (port.value.origin != Value::Origin::own || port.value.find("security-groups") != nullptr) continue;
    const auto range = std::find_if(
        first, last, [&](const auto& each) { return fits_pattern_of(each.second.first, port.key); });
    if (range == last) continue;
    Diag& diag = diags.warning(
        "stray-exception", port.place(),
        fmt::format("port `{}/{}` is not in the range `{}`, so it does not get its security groups", on.key,
                    port.key, range->second.first));
    diag.notes.push_back({.text = "the range is here", .span = range->second.second});
    diag.help = "remove this table, or give it `security-groups`, which may be empty";
  }
}

/// True if the table sets only keys that `other` leaves open.
bool could_extend(const Value& table, const Value& other) {
  return std::ranges::all_of(table.entries, [&](const Entry& entry) {
    return entry.value.is(Value::Type::table) || other.find(entry.key) == nullptr;
  });
}

/// A table with `essential` is complete, so it is no exception.
void warn_about_names(const Entry& block, const char* essential, Diags& diags) {
  constexpr std::size_t kMostCompared = 100;  // each one is compared with all names
  std::map<std::string, const Value*> of_modules;
  std::vector<const Entry*> others;
  for (const Entry& entry : block.value.entries)
    if (std::ranges::any_of(entry.value.entries,
                            [](const Entry& key) { return !key.key_span.file.instance().empty(); }) ||
        !entry.place().file.instance().empty())
      of_modules.emplace(entry.key, &entry.value);
    else if (!entry.value.entries.empty() && entry.value.find(essential) == nullptr)
      others.push_back(&entry);
  std::vector<std::string> names;
  for (const auto& [name, table] : of_modules)
    if (table->find(essential) != nullptr) names.push_back(name);
  for (const Entry* entry : std::views::take(others, kMostCompared))
    if (const auto near = near_names(entry->key, names);
        !near.empty() && could_extend(entry->value, *of_modules.at(near.front())))
      diags
          .warning(
              "stray-exception", entry->place(),
              fmt::format("no module defines [{}.{}], so this table is a new object", block.key, entry->key))
          .help =
          fmt::format("correct the name, which resembles `{}`, or remove the table if its instance is gone",
                      near.front());
}

}  // namespace

void warn_about_stray_exceptions(const Value& root, const Ranges& ranges, Diags& diags) {
  if (const Entry* switches = root.find("switches"))
    for (const Entry& on : switches->value.entries) warn_about_ports(on, ranges, diags);
  if (ranges.instances == 0) return;
  for (const auto& [key, essential] :
       {std::pair("switches", "subnet"), std::pair("routers", "uplink"), std::pair("load-balancers", "vips")})
    if (const Entry* block = root.find(key)) warn_about_names(*block, essential, diags);
}

}  // namespace kiln::config
