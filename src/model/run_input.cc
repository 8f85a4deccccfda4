#include "model/run_input.h"

#include <algorithm>

#include "base/date_time.h"

namespace kiln {

bool Scope::excludes(const std::string& node) const {
  return std::ranges::find(but, node) != but.end();
}

bool Scope::has(const std::string& node) const {
  return (only.empty() || std::ranges::find(only, node) != only.end()) && !excludes(node);
}

void RunInput::heed_pauses(TimePoint now) {
  std::erase_if(pauses, [&](const auto& pause) { return pause.second.until <= format_utc(now); });
  const std::set<std::string> excluded(options.scope.but.begin(), options.scope.but.end());
  for (const auto& [name, pause] : pauses)
    if (!excluded.contains(name)) options.scope.but.push_back(name);
}

std::set<std::string> History::members_of(Database database) const {
  const auto found = members.find(database);
  return found == members.end() ? std::set<std::string>() : found->second;
}

Descent History::descent_from(const std::string& applied) const {
  const auto found = descent.find(applied);
  return found == descent.end() ? Descent::unknown : found->second;
}

}  // namespace kiln
