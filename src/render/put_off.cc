#include "render/put_off.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "base/text.h"
#include "model/silence.h"
#include "render/line.h"
#include "render/plan/words.h"

namespace kiln::render {

std::string put_off_text(const Plan& plan, const Style& style) {
  std::map<HostName, std::vector<const Change*>> by_host;
  for (const Change& change : plan.changes)
    if (change.verb == Verb::defer) by_host[change.host].push_back(&change);
  struct PutOff {
    std::vector<HostName> hosts;
    std::size_t changes = 0;
    const Change* first = nullptr;
  };
  std::vector<PutOff> together;
  for (const auto& [host, changes] : by_host) {
    // What waits for another says nothing that is not said of that one.
    const auto cause = std::ranges::find_if(changes, [](const Change* change) { return !change->waits; });
    const Change* const first = cause == changes.end() ? changes.front() : *cause;
    auto same = std::ranges::find(together, first->why, [](const PutOff& other) { return other.first->why; });
    if (same == together.end()) same = together.insert(same, {{}, 0, first});
    same->hosts.push_back(host_text(host));
    same->changes += changes.size();
  }
  std::string text = count_of(plan.deferred(), "change was", "changes were") + " deferred:\n";
  for (const PutOff& one : together) {
    const std::string more = one.changes == 1 ? "" : fmt::format(" and {} more", one.changes - 1);
    text += hanging("  ! ",
                    fmt::format("{}: {}{}: {}", hosts_in_short(one.hosts), one.first->id.text(), more,
                                one_line(one.first->why)),
                    style);
  }
  return text;
}

}  // namespace kiln::render
