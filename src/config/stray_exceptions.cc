#include "config/stray_exceptions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <ranges>
#include <string>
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

/// A table with one of these keys is complete, so it is no exception.
bool is_complete(const Value& table) {
  return std::ranges::any_of(std::array{"subnet", "physnet", "uplink", "vips"},
                             [&](const char* key) { return table.find(key) != nullptr; });
}

void warn_about_names(const Entry& block, const std::vector<std::string>& disabled, Diags& diags) {
  constexpr std::size_t kMostCompared = 100;  // each one is compared with all names
  const auto is_of_module = [](const Entry& entry) { return !entry.place().file.instance().empty(); };
  std::map<std::string, const Value*> of_modules;
  std::vector<std::string> names;
  std::vector<const Entry*> others;
  for (const Entry& entry : block.value.entries)
    if (is_of_module(entry) || std::ranges::any_of(entry.value.entries, is_of_module)) {
      of_modules.emplace(entry.key, &entry.value);
      if (block.key == "routers" || is_complete(entry.value)) names.push_back(entry.key);
    } else if (!entry.value.entries.empty() && !is_complete(entry.value)) {
      others.push_back(&entry);
    }
  for (const Entry* entry : std::views::take(others, kMostCompared)) {
    const auto gone = std::ranges::find_if(disabled, [&](const std::string& name) {
      return ('-' + entry->key + '-').contains('-' + name + '-');
    });
    const std::vector<std::string> near = near_names(entry->key, names);
    if (gone == disabled.end() && (near.empty() || !could_extend(entry->value, *of_modules.at(near.front()))))
      continue;
    diags
        .warning(
            "stray-exception", entry->place(),
            fmt::format("no module defines [{}.{}], so this table is a new object", block.key, entry->key))
        .help =
        gone != disabled.end()
            ? fmt::format("remove it, because instance `{}` is disabled", *gone)
            : fmt::format(
                  "correct the name, which resembles `{}`, or remove the table if its instance is gone",
                  near.front());
  }
}

}  // namespace

void warn_about_stray_exceptions(const Value& root, const Ranges& ranges,
                                 const std::vector<std::string>& disabled, Diags& diags) {
  if (const Entry* switches = root.find("switches"))
    for (const Entry& on : switches->value.entries) warn_about_ports(on, ranges, diags);
  if (ranges.instances == 0) return;
  for (const char* const key : {"switches", "routers", "load-balancers"})
    if (const Entry* block = root.find(key)) warn_about_names(*block, disabled, diags);
}

}  // namespace kiln::config
