#include "render/instance_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/text.h"
#include "planner/address_owners.h"
#include "render/name_ranges.h"

namespace kiln::render {
namespace {

using AddressOwners = std::map<std::string, AddressOwner>;

/// A change in these words changes the meaning of a rule, so they are never an instance.
constexpr std::string_view kRuleWords[] = {
    "all",     "allow", "any",    "arp",   "audit", "dns",     "drop",   "dst",  "egress", "enforce",
    "false",   "from",  "icmp",   "icmp4", "icmp6", "ingress", "inport", "ip",   "ip4",    "ip6",
    "outport", "pass",  "reject", "sctp",  "src",   "tcp",     "to",     "true", "udp"};

bool is_name_letter(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0;
}

/// The position of the instance as whole words. OVN's names have `_` for `-`.
std::size_t find_instance(std::string_view text, std::string_view instance, std::size_t from = 0) {
  const auto folded = [](char letter) { return letter == '_' ? '-' : letter; };
  for (std::size_t at = from; at + instance.size() <= text.size(); ++at) {
    const std::size_t end = at + instance.size();
    if ((at == 0 || !is_name_letter(text[at - 1])) && (end == text.size() || !is_name_letter(text[end])) &&
        std::ranges::equal(text.substr(at, instance.size()), instance, {}, folded, folded))
      return at;
  }
  return std::string_view::npos;
}

std::string without_instance(const std::string& text, const std::string& instance,
                             const AddressOwners& owners) {
  const auto has_instance = [&](const std::string& name) {
    return find_instance(name, instance) != std::string::npos;
  };
  std::string named;
  std::size_t done = 0;
  for (const std::string_view address :
       owners.empty() ? std::vector<std::string_view>() : planner::addresses_in(text)) {
    const auto owner = owners.find(std::string(address));
    if (owner == owners.end() || !std::ranges::all_of(owner->second.names, has_instance)) continue;
    const auto at = static_cast<std::size_t>(address.data() - text.data());
    named += text.substr(done, at - done) + '\1' + owner->second.relation + ' ' +
             join(owner->second.names, " ") + '\1';
    done = at + address.size();
  }
  named += text.substr(done);
  for (std::size_t at = 0; (at = find_instance(named, instance, at)) != std::string::npos; ++at)
    named.replace(at, instance.size(), 1, '\2');
  return named;
}

/// A guess at the instance of a change.
struct InstanceGuess {
  std::string instance;  ///< "" if the change is compared as it is
  std::size_t name = 0;  ///< in Comparable::names
  std::size_t words = 0;
  std::string key = {};  ///< equal for the changes of a group
};

/// The words of a name. A number belongs to the word before it: "tenant-07".
std::vector<std::pair<std::size_t, std::size_t>> word_bounds(const std::string& name) {
  std::vector<std::pair<std::size_t, std::size_t>> words;
  for (std::size_t at = 0; at < name.size(); ++at) {
    if (!is_name_letter(name[at])) continue;
    const bool starts = at == 0 || !is_name_letter(name[at - 1]);
    if (starts && std::isalpha(static_cast<unsigned char>(name[at])) != 0)
      words.emplace_back(at, at + 1);
    else if (!words.empty())
      words.back().second = at + 1;
  }
  return words;
}

/// The instance of the module if a name has it; otherwise each run of a few words, the shortest first.
std::vector<InstanceGuess> instance_guesses(const Comparable& change) {
  constexpr std::size_t kMostWords = 3;
  const std::string outer = change.instance.substr(0, change.instance.find('/'));
  std::vector<InstanceGuess> guesses;
  for (std::size_t name = 0; name < change.names.size(); ++name) {
    const auto words = word_bounds(change.names[name]);
    for (std::size_t first = 0; first < words.size(); ++first)
      for (std::size_t last = first; last < std::min(words.size(), first + kMostWords); ++last) {
        std::string run =
            change.names[name].substr(words[first].first, words[last].second - words[first].first);
        if (std::ranges::count(kRuleWords, run) > 0) continue;
        guesses.push_back({.instance = std::move(run), .name = name, .words = last - first + 1});
        if (guesses.back().instance == outer) return {guesses.back()};
      }
  }
  std::ranges::stable_sort(guesses, {}, &InstanceGuess::words);
  if (guesses.empty()) guesses.emplace_back();
  return guesses;
}

std::string key_without_instance(const Comparable& change, const std::string& instance,
                                 const AddressOwners& owners) {
  std::string key;
  for (std::vector<std::string> field : change.fields) {
    if (!instance.empty())
      for (std::string& text : field) text = without_instance(text, instance, owners);
    std::ranges::sort(field);
    for (const std::string& text : field) key += std::to_string(text.size()) + ':' + text;
    key += ';';
  }
  return key;
}

std::string without_digits(std::string key) {
  std::erase_if(key, [](char letter) { return letter >= '0' && letter <= '9'; });
  return key;
}

using KeyCounts = std::unordered_map<std::string, std::size_t>;

/// The guess that most changes share, among the shortest that any other change shares. A longer one would
/// let a rule for t17-db pass as one of the same rules for every t*-web.
const InstanceGuess& best_guess(const std::vector<InstanceGuess>& guesses, const KeyCounts& counts) {
  const InstanceGuess* best = &guesses.front();
  for (const InstanceGuess& guess : guesses) {
    if (guess.words > best->words && counts.at(best->key) > 1) break;
    if (counts.at(guess.key) > counts.at(best->key)) best = &guess;
  }
  return *best;
}

}  // namespace

std::vector<InstanceGroup> group_by_instance(const std::vector<Comparable>& changes,
                                             const AddressOwners& owners) {
  std::vector<std::vector<InstanceGuess>> guesses;
  KeyCounts counts;
  for (const Comparable& change : changes)
    for (InstanceGuess& guess : guesses.emplace_back(instance_guesses(change))) {
      guess.key = key_without_instance(change, guess.instance, owners);
      ++counts[guess.key];
    }
  struct Found {
    std::vector<std::pair<std::string, std::size_t>> members;  // with their names
    std::string shape;
  };
  std::vector<Found> found;
  KeyCounts positions;
  KeyCounts shapes;
  for (std::size_t at = 0; at < changes.size(); ++at) {
    const InstanceGuess& guess = best_guess(guesses[at], counts);
    const auto [position, is_new] = positions.try_emplace(guess.key, found.size());
    if (is_new) found.push_back({.members = {}, .shape = without_digits(guess.key)});
    Found& group = found[position->second];
    group.members.emplace_back(changes[at].names.empty() ? "" : changes[at].names[guess.name], at);
    ++shapes[group.shape];
  }
  std::ranges::stable_sort(
      found, {}, [&](const Found& group) { return std::pair(group.members.size(), shapes.at(group.shape)); });
  std::vector<InstanceGroup> groups;
  for (Found& one : found) {
    std::ranges::stable_sort(one.members, natural_less, &std::pair<std::string, std::size_t>::first);
    InstanceGroup& group = groups.emplace_back();
    for (auto& [name, at] : one.members) {
      group.members.push_back(at);
      group.names.push_back(std::move(name));
    }
  }
  return groups;
}

std::string other_instances_text(const std::vector<std::string>& names) {
  if (names.size() < 2) return "";
  return fmt::format("the same in {} ({} in all)", name_ranges({names.begin() + 1, names.end()}),
                     names.size());
}

}  // namespace kiln::render
