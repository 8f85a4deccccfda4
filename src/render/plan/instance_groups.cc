#include "render/plan/instance_groups.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/text.h"
#include "model/finding.h"
#include "planner/access/address_owners.h"
#include "render/name_ranges.h"

namespace kiln::render {
namespace {

using AddressOwners = std::map<std::string, AddressOwner>;

/// A change in these words changes the meaning of a rule, even in an instance that has such a name.
constexpr std::string_view kRuleWords[] = {
    "all",  "allow",  "any",       "arp",   "audit",   "auto", "discard", "dnat",    "dns",     "drop",
    "dst",  "egress", "enforce",   "false", "from",    "icmp", "icmp4",   "icmp6",   "ingress", "inport",
    "ip",   "ip4",    "ip6",       "none",  "outport", "pass", "reject",  "related", "reroute", "sctp",
    "snat", "src",    "stateless", "tcp",   "to",      "true", "udp"};

bool is_name_letter(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0;
}

/// OVN's names have `_` for `-`.
std::string hyphenated(std::string name) {
  std::ranges::replace(name, '_', '-');
  return name;
}

/// Writes the values of a change as they would be in any instance of its module.
class InstanceEraser {
 public:
  /// `instances` has the hyphenated names of all instances that the plan knows.
  InstanceEraser(const Comparable& change, const std::set<std::string>& instances,
                 const AddressOwners& owners)
      : instances_(instances), owners_(owners) {
    const std::vector<std::string> path = split(hyphenated(change.span.file.instance()), '/');
    for (std::size_t depth = 0; depth < path.size(); ++depth)
      add(path[depth], '\2' + std::to_string(depth) + '\2');
    // "${name}app" has the instance within a word. Only the object's own name is known to be made so.
    std::string own = hyphenated(change.name.substr(0, change.name.find_first_of("/.")));
    if (const std::size_t at = own.find(path.back()); at != std::string::npos && erase_names(own) == own)
      add(own, own.substr(0, at) + '\2' + own.substr(at + path.back().size()));
  }

  /// An address that only the instance's objects have becomes its relation to them.
  [[nodiscard]] std::string erase(const std::string& text) const {
    const auto is_own = [&](const std::string& name) { return erase_names(name) != name; };
    std::string erased;
    std::size_t done = 0;
    for (const std::string_view address : planner::addresses_in(text)) {
      const auto at = static_cast<std::size_t>(address.data() - text.data());
      erased += erase_names(text.substr(done, at - done));
      done = at + address.size();
      const auto owner = owners_.find(std::string(address));
      if (owner != owners_.end() && std::ranges::all_of(owner->second.names, is_own))
        erased += fmt::format("\1{} {} {}\1", address.contains(':') ? "IPv6" : "IPv4", owner->second.relation,
                              erase_names(join(owner->second.names, " ")));
      else
        erased += address;
    }
    return erased + erase_names(text.substr(done));
  }

 private:
  /// A number or a word of a rule could mean something else.
  void add(const std::string& name, std::string placeholder) {
    if (name.find_first_not_of("0123456789-") != std::string::npos &&
        std::ranges::count(kRuleWords, name) == 0)
      placeholders_[name] = std::move(placeholder);
  }

  /// The longest name counts, so "shop-eu-web" has no placeholder for `shop` if `shop-eu` is an instance too.
  [[nodiscard]] std::string erase_names(const std::string& text) const {
    const std::string words = hyphenated(text) + ' ';
    std::string erased;
    for (std::size_t at = 0; at < text.size();) {
      std::size_t length = 0;
      for (std::size_t end = at; is_name_letter(words[end]) || (end > at && words[end] == '-');) {
        if (is_name_letter(words[++end])) continue;
        const std::string name = words.substr(at, end - at);
        if (length == 0 || instances_.contains(name) || placeholders_.contains(name)) length = end - at;
      }
      length = std::max<std::size_t>(length, 1);
      const auto found = placeholders_.find(words.substr(at, length));
      erased += found == placeholders_.end() ? text.substr(at, length) : found->second;
      at += length;
    }
    return erased;
  }

  const std::set<std::string>& instances_;
  const AddressOwners& owners_;
  std::map<std::string, std::string> placeholders_;
};

std::string key_without_instance(const Comparable& change, const std::set<std::string>& instances,
                                 const AddressOwners& owners) {
  std::vector<std::vector<std::string>> fields = change.fields;
  if (!change.span.file.instance().empty()) {
    const InstanceEraser eraser(change, instances, owners);
    for (std::vector<std::string>& field : fields)
      for (std::string& text : field) text = eraser.erase(text);
  }
  std::string key;
  for (std::vector<std::string>& field : fields) {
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

/// The line of the module or, without one, the first two fields without their numbers.
std::string origin_of(const Comparable& change) {
  if (!change.span.file.instance().empty())
    return fmt::format("{}:{}", change.span.file.text(), change.span.line);
  std::string head;
  for (const std::vector<std::string>& field : change.fields | std::views::take(2))
    head += join(field, " ") + ';';
  return without_digits(head);
}

struct RankedGroup {
  InstanceGroup members;
  std::string shape;
  std::string outline;
  std::string origin;
  bool is_repeat = false;
};

/// Many groups with one origin, or with one outline, are one common change whose values differ between the
/// instances. After its first few groups, such a change waits for all others. This only sets the order.
void put_odd_groups_first(std::vector<RankedGroup>& groups) {
  constexpr std::size_t kMostOfOrigin = 3;
  constexpr std::size_t kMostOfOutline = 2;
  using Counts = std::map<std::pair<std::string, std::size_t>, std::size_t>;
  Counts origins;
  Counts outlines;
  std::unordered_map<std::string, std::size_t> shapes;
  for (const RankedGroup& group : groups) {
    ++origins[{group.origin, group.members.size()}];
    ++outlines[{group.outline, group.members.size()}];
    shapes[group.shape] += group.members.size();
  }
  std::ranges::stable_sort(groups, {}, [&](const RankedGroup& group) {
    const std::size_t size = group.members.size();
    const std::size_t of_origin = origins.at({group.origin, size});
    return std::tuple(size, of_origin > kMostOfOrigin ? of_origin : 0, outlines.at({group.outline, size}),
                      shapes.at(group.shape));
  });
  origins.clear();
  outlines.clear();
  for (RankedGroup& group : groups) {
    const std::size_t size = group.members.size();
    const std::size_t of_origin = ++origins[{group.origin, size}];
    const std::size_t of_outline = ++outlines[{group.outline, size}];
    group.is_repeat = of_origin > kMostOfOrigin || of_outline > kMostOfOutline;
  }
  std::ranges::stable_sort(groups, {}, &RankedGroup::is_repeat);
}

}  // namespace

std::vector<InstanceGroup> group_by_instance(const std::vector<Comparable>& changes,
                                             const AddressOwners& owners) {
  std::set<std::string> instances;
  for (const Comparable& change : changes)
    for (const std::string& name : split(change.span.file.instance(), '/'))
      instances.insert(hyphenated(name));
  std::vector<RankedGroup> ranked;
  std::unordered_map<std::string, std::size_t> positions;
  std::unordered_map<std::string, std::size_t> repeats;  // within one instance
  for (std::size_t at = 0; at < changes.size(); ++at) {
    const std::string& instance = changes[at].span.file.instance();
    const std::string origin = origin_of(changes[at]);
    const std::string key = key_without_instance(changes[at], instances, owners);
    const std::string group =
        instance.empty() ? std::to_string(at)
                         : fmt::format("{} {} {}", origin, ++repeats[instance + ' ' + origin + key], key);
    const auto [position, is_new] = positions.try_emplace(group, ranked.size());
    if (is_new)
      ranked.push_back({.members = {},
                        .shape = without_digits(key),
                        .outline = outline_of(changes[at]),
                        .origin = origin});
    ranked[position->second].members.push_back(at);
  }
  put_odd_groups_first(ranked);
  std::vector<InstanceGroup> groups;
  for (RankedGroup& group : ranked) {
    std::ranges::stable_sort(group.members, natural_less,
                             [&](std::size_t at) { return changes[at].span.file.instance(); });
    groups.push_back(std::move(group.members));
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
