#include "render/plan/port_names.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "model/finding.h"
#include "model/state.h"
#include "planner/access/address_owners.h"
#include "render/plan/host_rows.h"

namespace kiln::render {
namespace {

/// The backends of a VIP become a set, of which a long change shows only the differences.
void name_ports_in(AttributeValue& value, bool are_backends,
                   const std::map<std::string, AddressOwner>& owners) {
  if (auto* text = std::get_if<std::string>(&value)) {
    std::string named = name_ports(*text, owners);
    const std::vector<std::string> backends = split(named, ',');
    if (are_backends && named != *text && backends.size() > 1)
      value = std::set<std::string>(backends.begin(), backends.end());
    else
      *text = std::move(named);
  } else if (auto* set = std::get_if<std::set<std::string>>(&value)) {
    for (const std::string& each : std::exchange(*set, {})) set->insert(name_ports(each, owners));
  }
}

}  // namespace

std::string name_ports(const std::string& text, const std::map<std::string, AddressOwner>& owners,
                       std::string_view own) {
  std::string named;
  std::size_t done = 0;
  for (const std::string_view address : planner::addresses_in(text)) {
    const auto owner = owners.find(std::string(address));
    if (owner == owners.end() || owner->second.relation != planner::kPortRelation) continue;
    const std::string port = join(owner->second.names, ", ");
    if (port == own) continue;
    const auto at = static_cast<std::size_t>(address.data() - text.data());
    // The parentheses replace the brackets of "[fd00::5]:443".
    const std::size_t bracket =
        at > 0 && text[at - 1] == '[' && text.compare(at + address.size(), 2, "]:") == 0 ? 1 : 0;
    named += text.substr(done, at - bracket - done) + port + " (" + std::string(address) + ')';
    done = at + address.size() + bracket;
  }
  return named + text.substr(done);
}

std::deque<Change> name_ports(ChangeList& changes, const std::map<std::string, AddressOwner>& owners) {
  std::deque<Change> copies;
  const auto is_of_port = [&](const std::string& address) { return name_ports(address, owners) != address; };
  if (std::ranges::none_of(owners | std::views::keys, is_of_port)) return copies;
  for (const Change*& change : changes) {
    if (!std::ranges::any_of(planner::referenced_addresses(*change), is_of_port)) continue;
    change = &copies.emplace_back(*change);
    for (AttributeChange& attribute : copies.back().attributes)
      for (std::optional<AttributeValue>* value : {&attribute.from, &attribute.to})
        if (*value) name_ports_in(**value, attribute.path.starts_with("vips:"), owners);
  }
  return copies;
}

}  // namespace kiln::render
