#include "model/silence.h"

#include <algorithm>

#include "base/text.h"
#include "model/fact.h"
#include "model/plan.h"
#include "model/spec.h"

namespace kiln {

std::string why_silent(const Facts& facts, const HostName& host) {
  std::string first;
  std::string of_part;
  bool any = false;
  const auto& all = facts.all();
  for (auto at = all.lower_bound({host, Look{}}); at != all.end() && at->first.host == host; ++at) {
    const Look& look = at->first.look;
    const auto* unknown = std::get_if<Unknown>(&at->second);
    any = any || !unknown;
    if (!unknown) continue;
    if (first.empty()) first = unknown->why.empty() ? "no response" : unknown->why;
    const bool bears_others =
        std::holds_alternative<HostLook>(look) || std::holds_alternative<UnitLook>(look);
    if (of_part.empty() && bears_others) of_part = describe(look) + ": " + unknown->why;
  }
  return any ? of_part : first;
}

std::map<HostName, std::string> silent_nodes(const Desired& desired, const Facts& facts) {
  std::map<HostName, std::string> silent;
  for (const auto& [name, node] : desired.nodes)
    if (std::string why = why_silent(facts, name); !why.empty()) silent.emplace(name, std::move(why));
  return silent;
}

std::string hosts_in_short(const std::vector<HostName>& hosts) {
  constexpr std::size_t kMost = 5;
  if (hosts.size() < 2) return join(hosts, "");
  const std::size_t shown = hosts.size() > kMost ? kMost - 1 : hosts.size() - 1;
  const std::string last =
      hosts.size() > kMost ? std::to_string(hosts.size() - shown) + " more" : hosts.back();
  return join({hosts.begin(), hosts.begin() + static_cast<std::ptrdiff_t>(shown)}, ", ") + " and " + last;
}

std::vector<std::string> told_together(const std::map<HostName, std::string>& silent) {
  std::vector<std::pair<std::string, std::vector<HostName>>> causes;
  for (const auto& [host, why] : silent) {
    auto cause = std::ranges::find(causes, why, [](const auto& one) { return one.first; });
    if (cause == causes.end()) cause = causes.insert(causes.end(), {why, {}});
    cause->second.push_back(host);
  }
  std::vector<std::string> texts;
  for (const auto& [why, hosts] : causes)
    texts.push_back(hosts_in_short(hosts) + " cannot be inspected: " + why);
  return texts;
}

std::string why_not_looked_at(const std::map<HostName, std::string>& silent, const HostName& host) {
  const auto found = silent.find(host);
  return found == silent.end() ? "" : told_together({*found}).front();
}

bool rests_on(const std::map<HostName, std::string>& silent, const Change& change) {
  return silent.contains(change.node()) || change.reason == Reason::silent_host;
}

}  // namespace kiln
