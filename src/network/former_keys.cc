#include "network/former_keys.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "model/id.h"
#include "model/row.h"

namespace kiln::network {
namespace {

/// The characters that separate the names in a generated key, such as `web/to.edge.web`.
constexpr std::string_view kKeySeparators = "/.:,@_";
/// Each renamed name in a key doubles the number of candidates.
constexpr std::size_t kMostCandidates = 64;

std::string own_name_in(const RowKind& kind, const std::string& key) {
  return kind.parent == nullptr ? key : std::string(ResourceId{.kind = kind.name, .name = key}.own_name());
}

/// The port group of a security group has `_` for each `-` of its name, but the keys of its rules do not.
/// Likewise, the address set of a switch has `_` where the switch has `-`.
std::vector<std::string> spellings_of(const RowKind& kind, const std::string& name) {
  std::string other = name;
  if (&kind == &catalog::port_group()) std::ranges::replace(other, '_', '-');
  if (&kind == &catalog::logical_switch()) std::ranges::replace(other, '-', '_');
  return other == name ? std::vector{name} : std::vector{name, other};
}

bool is_name_at(const std::string& key, std::size_t start, std::size_t end) {
  return (start == 0 || kKeySeparators.contains(key[start - 1])) &&
         (end == key.size() || kKeySeparators.contains(key[end]));
}

}  // namespace

std::vector<std::string> FormerKeys::of(const RowSpec& spec) const {
  return find(spec, spec.generated ? with_former_names(spec.key()) : std::vector{spec.key()});
}

std::string FormerKeys::successor(const RowKind& kind, const std::string& former) const {
  for (const auto& [key, spec] : desired_.rows_of(kind))
    if (std::ranges::count(of(spec), former) > 0) return key;
  return "";
}

std::vector<std::string> FormerKeys::find(const RowSpec& spec, std::vector<std::string> keys) const {
  if (!spec.moved.empty()) keys.insert(keys.begin(), spec.moved);
  for (const std::string& parent : of_parent(spec)) {
    if (spec.moved.starts_with(spec.parent + '/'))
      keys.push_back(parent + spec.moved.substr(spec.parent.size()));
    keys.push_back(parent + '/' + spec.name);
  }
  for (std::size_t at = 0, count = recorded_ ? keys.size() : 0; at < count; ++at)
    for (auto [alias, end] = recorded_(*spec.kind).equal_range(keys[at]); alias != end; ++alias)
      keys.push_back(alias->second);
  std::vector<std::string> former;
  for (std::string& key : keys)
    if (desired_.find(*spec.kind, key) == nullptr && std::ranges::count(former, key) == 0)
      former.push_back(std::move(key));
  return former;
}

const std::vector<std::string>& FormerKeys::of_parent(const RowSpec& spec) const {
  const RowSpec* parent =
      spec.kind->parent == nullptr ? nullptr : desired_.find(spec.kind->parent(), spec.parent);
  const auto [known, is_new] = parents_.try_emplace(parent);
  if (is_new && parent != nullptr) known->second = of(*parent);
  return known->second;
}

/// The key itself, and the keys with any of its renamed names replaced.
std::vector<std::string> FormerKeys::with_former_names(const std::string& key) const {
  if (former_names().empty()) return {key};
  // By position in the key: what the text before it may have been.
  std::vector<std::vector<std::string>> heads(key.size() + 1);
  heads.front() = {""};
  const auto extend = [&](std::size_t start, std::size_t end, const std::string& text) {
    for (const std::string& head : heads[start])
      if (heads[end].size() < kMostCandidates) heads[end].push_back(head + text);
  };
  for (std::size_t end = 1; end <= key.size(); ++end) {
    extend(end - 1, end, key.substr(end - 1, 1));
    for (std::size_t start = 0; start < end; ++start)
      if (is_name_at(key, start, end))
        for (auto [name, last] = former_names().equal_range(key.substr(start, end - start)); name != last;
             ++name)
          extend(start, end, name->second);
  }
  return std::move(heads.back());
}

const KeyAliases& FormerKeys::former_names() const {
  if (former_names_) return *former_names_;
  KeyAliases& names = former_names_.emplace();
  std::set<std::pair<std::string, std::string>> known;
  const auto add = [&](const RowSpec& spec, const std::string& former_name) {
    if (former_name == spec.name) return;
    for (const std::string& name : spellings_of(*spec.kind, spec.name))
      for (const std::string& former : spellings_of(*spec.kind, former_name))
        if (known.emplace(name, former).second) names.emplace(name, former);
  };
  for (const RowKind* kind : catalog::row_kinds()) {
    const bool has_records = recorded_ && !recorded_(*kind).empty();
    for (const auto& [key, spec] : desired_.rows_of(*kind)) {
      const bool has_chosen_name = !spec.generated || kind == &catalog::port_group();
      if (!has_chosen_name || (spec.moved.empty() && !has_records)) continue;
      for (const std::string& former : find(spec, {key})) add(spec, own_name_in(*kind, former));
    }
  }
  return names;
}

}  // namespace kiln::network
