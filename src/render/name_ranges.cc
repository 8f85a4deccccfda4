#include "render/name_ranges.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"

namespace kiln::render {
namespace {

constexpr std::size_t kShortestRange = 3;

/// The name with its last number increased by one: "n09" gives "n10". Empty if the name has no number.
std::string next_name(std::string name) {
  const std::size_t last = name.find_last_of("0123456789");
  if (last == std::string::npos) return {};
  std::size_t end = last + 1;
  for (; end > 0 && name[end - 1] == '9'; --end) name[end - 1] = '0';
  if (end > 0 && name[end - 1] >= '0' && name[end - 1] < '9')
    ++name[end - 1];
  else
    name.insert(end, 1, '1');
  return name;
}

}  // namespace

std::string name_ranges(std::vector<std::string> names, std::size_t most) {
  std::ranges::sort(names, natural_less);
  names.erase(std::ranges::unique(names).begin(), names.end());
  std::vector<std::string> parts;
  std::size_t first = 0;
  while (first < names.size() && parts.size() < most) {
    std::size_t end = first + 1;
    while (end < names.size() && names[end] == next_name(names[end - 1])) ++end;
    if (end - first < kShortestRange) end = first + 1;
    parts.push_back(end == first + 1 ? names[first] : names[first] + ".." + names[end - 1]);
    first = end;
  }
  return join(parts, ", ") + (first < names.size() ? fmt::format(" and {} more", names.size() - first) : "");
}

}  // namespace kiln::render
