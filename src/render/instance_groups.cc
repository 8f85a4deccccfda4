#include "render/instance_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/text.h"
#include "planner/access/address_owners.h"
#include "render/name_ranges.h"

namespace kiln::render {
namespace {

using AddressOwners = std::map<std::string, AddressOwner>;

/// A change in these words changes the meaning of a rule, so they are never an instance.
constexpr std::string_view kRuleWords[] = {
    "all",     "allow", "any",    "arp",   "audit", "dns",     "drop",   "dst",  "egress", "enforce",
    "false",   "from",  "icmp",   "icmp4", "icmp6", "ingress", "inport", "ip",   "ip4",    "ip6",
    "outport", "pass",  "reject", "sctp",  "src",   "tcp",     "to",     "true", "udp"};

/// A guess at the instance of a change.
struct InstanceGuess {
  std::string instance;  ///< "" if the change is compared as it is
  std::size_t name = 0;  ///< in Comparable::names
  std::size_t words = 0;
  bool is_prefix = false;  ///< letters may follow it, as in "acmeapp"
  std::string key = {};    ///< equal for the changes of a group
};

bool is_name_letter(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0;
}

/// The position of the instance as whole words. OVN's names have `_` for `-`.
std::size_t find_instance(std::string_view text, const InstanceGuess& guess, std::size_t from = 0) {
  const std::string_view instance = guess.instance;
  const auto folded = [](char letter) { return letter == '_' ? '-' : letter; };
  for (std::size_t at = from; at + instance.size() <= text.size(); ++at) {
    const std::size_t end = at + instance.size();
    if ((at == 0 || !is_name_letter(text[at - 1])) &&
        (end == text.size() || !is_name_letter(text[end]) ||
         (guess.is_prefix && std::isalpha(static_cast<unsigned char>(text[end])) != 0)) &&
        std::ranges::equal(text.substr(at, instance.size()), instance, {}, folded, folded))
      return at;
  }
  return std::string_view::npos;
}

std::string without_instance(const std::string& text, const InstanceGuess& guess,
                             const AddressOwners& owners) {
  const auto has_instance = [&](const std::string& name) {
    return find_instance(name, guess) != std::string::npos;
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
  for (std::size_t at = 0; (at = find_instance(named, guess, at)) != std::string::npos; ++at)
    named.replace(at, guess.instance.size(), 1, '\2');
  return named;
}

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

/// The instances of modules that a name has; otherwise each run of a few words, the shortest first.
std::vector<InstanceGuess> instance_guesses(const Comparable& change) {
  constexpr std::size_t kMostWords = 3;
  std::vector<InstanceGuess> guesses;
  for (const std::string& instance : split(change.instance, '/'))
    for (std::size_t name = 0; name < change.names.size(); ++name) {
      const std::string& text = change.names[name];
      const bool is_word = find_instance(text, {.instance = instance}) != std::string::npos;
      if (std::ranges::count(kRuleWords, instance) == 0 && (is_word || text.starts_with(instance)))
        guesses.push_back({.instance = instance, .name = name, .words = 1, .is_prefix = !is_word});
    }
  if (!guesses.empty()) return guesses;
  for (std::size_t name = 0; name < change.names.size(); ++name) {
    const auto words = word_bounds(change.names[name]);
    for (std::size_t first = 0; first < words.size(); ++first)
      for (std::size_t last = first; last < std::min(words.size(), first + kMostWords); ++last) {
        std::string run =
            change.names[name].substr(words[first].first, words[last].second - words[first].first);
        if (std::ranges::count(kRuleWords, run) > 0) continue;
        guesses.push_back({.instance = std::move(run), .name = name, .words = last - first + 1});
      }
  }
  std::ranges::stable_sort(guesses, {}, &InstanceGuess::words);
  if (guesses.empty()) guesses.emplace_back();
  return guesses;
}

std::string key_without_instance(const Comparable& change, const InstanceGuess& guess,
                                 const AddressOwners& owners) {
  std::string key;
  for (std::vector<std::string> field : change.fields) {
    if (!guess.instance.empty())
      for (std::string& text : field) text = without_instance(text, guess, owners);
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

/// The change without its names, numbers and addresses. The words of rules and the lengths of prefixes stay.
std::string outline_of(const Comparable& change) {
  const auto is_in_value = [](char letter) {
    return is_name_letter(letter) || letter == '.' || letter == ':' || letter == '-' || letter == '_';
  };
  std::string outline;
  for (const std::vector<std::string>& field : change.fields) {
    for (const std::string& text : field)
      for (auto at = text.begin(); at != text.end();) {
        const auto start = std::find_if(at, text.end(), is_in_value);
        outline.append(at, start);
        at = std::find_if_not(start, text.end(), is_in_value);
        const std::string_view word(start, at);
        const bool is_length =
            outline.ends_with('/') && word.find_first_not_of("0123456789") == std::string::npos;
        outline += is_length || std::ranges::count(kRuleWords, word) > 0 ? word : "_";
      }
    outline += ';';
  }
  return outline;
}

/// The line of the module or, without one, what the first two fields have apart from the instance.
std::string origin_of(const Comparable& change, const InstanceGuess& guess) {
  if (!change.source.empty()) return change.source;
  Comparable head = change;
  head.fields.resize(std::min<std::size_t>(head.fields.size(), 2));
  return key_without_instance(head, guess, {});
}

constexpr std::size_t kMostOfOrigin = 3;
constexpr std::size_t kMostOfOutline = 2;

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
      guess.key = key_without_instance(change, guess, owners);
      ++counts[guess.key];
    }
  struct Found {
    std::vector<std::pair<std::string, std::size_t>> members;  // with their names
    std::string shape;
    std::string outline;
    std::string origin;
    bool is_repeat = false;
  };
  std::vector<Found> found;
  KeyCounts positions;
  KeyCounts shapes;
  for (std::size_t at = 0; at < changes.size(); ++at) {
    const InstanceGuess& guess = best_guess(guesses[at], counts);
    const auto [position, is_new] = positions.try_emplace(guess.key, found.size());
    if (is_new)
      found.push_back({.members = {},
                       .shape = without_digits(guess.key),
                       .outline = outline_of(changes[at]),
                       .origin = origin_of(changes[at], guess)});
    Found& group = found[position->second];
    group.members.emplace_back(changes[at].names.empty() ? "" : changes[at].names[guess.name], at);
    ++shapes[group.shape];
  }
  // Many groups with one origin, or with one outline, are one common change whose values differ between the
  // instances. After its first few groups, such a change waits for all others.
  using Counts = std::map<std::pair<std::string, std::size_t>, std::size_t>;
  Counts origins;
  Counts outlines;
  for (const Found& group : found) {
    ++origins[{group.origin, group.members.size()}];
    ++outlines[{group.outline, group.members.size()}];
  }
  std::ranges::stable_sort(found, {}, [&](const Found& group) {
    const std::size_t size = group.members.size();
    const std::size_t of_origin = origins.at({group.origin, size});
    return std::tuple(size, of_origin > kMostOfOrigin ? of_origin : 0, outlines.at({group.outline, size}),
                      shapes.at(group.shape));
  });
  origins.clear();
  outlines.clear();
  for (Found& group : found) {
    const std::size_t size = group.members.size();
    const std::size_t of_origin = ++origins[{group.origin, size}];
    const std::size_t of_outline = ++outlines[{group.outline, size}];
    group.is_repeat = of_origin > kMostOfOrigin || of_outline > kMostOfOutline;
  }
  std::ranges::stable_sort(found, {}, &Found::is_repeat);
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

std::string other_instances_text(const std::vector<std::string>& names, bool are_identical) {
  if (names.size() < 2) return "";
  return fmt::format("{} in {} ({} in all)",
                     are_identical ? "the same" : "likewise, with their own names and addresses,",
                     name_ranges({names.begin() + 1, names.end()}), names.size());
}

}  // namespace kiln::render
