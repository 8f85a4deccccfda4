#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "config/checks/first_use.h"

// ACLs, and what their matches name. ovn-northd and ovn-controller take most of what is wrong here without a
// word to anybody, and the rule does nothing.

namespace kiln::config {
namespace {

/// ovn-nb(5), Port_Group: northd makes these address sets of a group's addresses.
constexpr const char* kMadeOfGroups[] = {"_ip4", "_ip6"};

std::string type_of(const std::string& address) {
  if (normal_mac(address)) return "MAC";
  return address.find(':') == std::string::npos ? "IPv4" : "IPv6";
}

/// ovn-nb(5), Address_Set: "must contain addresses of the same type".
void check_types(const RowSpec& set, Diags& diags) {
  std::set<std::string> types;
  for (const std::string& address : set.texts("addresses")) types.insert(type_of(address));
  if (types.size() < 2) return;
  diags
      .error("bad-address", set.places.at("addresses"),
             fmt::format("address set `{}` mixes {} addresses; all addresses in a set must be of one type",
                         set.name, join({types.begin(), types.end()}, " and ")))
      .help = "define one address set for each type";
}

void check_name(const RowSpec& set, const Rows& groups, Diags& diags) {
  for (const std::string ending : kMadeOfGroups) {
    if (!set.name.ends_with(ending)) continue;
    const auto group = groups.find(set.name.substr(0, set.name.size() - ending.size()));
    if (group == groups.end()) continue;
    Diag& diag = diags.error(
        "bad-name", set.places.self,
        fmt::format("address set `{}` has the name of a set that OVN generates for port group `{}`", set.name,
                    group->first));
    diag.notes.push_back({.text = "the port group is defined here", .span = group->second.places.self});
    diag.help = "rename the address set";
  }
}

/// "$offices", "@web": what a match names, but in quotes.
std::vector<std::string> named_in(const std::string& match) {
  const auto is_part = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '.';
  };
  std::vector<std::string> names;
  bool quoted = false;
  for (std::size_t at = 0; at < match.size(); ++at) {
    if (match[at] == '"') quoted = !quoted;
    if (quoted || (match[at] != '$' && match[at] != '@')) continue;
    std::size_t end = at + 1;
    while (end < match.size() && is_part(match[end])) ++end;
    if (end > at + 1) names.push_back(match.substr(at, end - at));
  }
  return names;
}

}  // namespace

void check_filters(const Desired& desired, Diags& diags) {
  const Rows& sets = desired.rows_of(catalog::address_set());
  const Rows& groups = desired.rows_of(catalog::port_group());
  std::vector<std::string> known;
  for (const auto& [name, set] : sets) known.push_back('$' + name);
  for (const auto& [name, group] : groups) {
    known.push_back('@' + name);
    for (const char* ending : kMadeOfGroups) known.push_back('$' + name + ending);
  }
  std::ranges::sort(known);
  for (const RowSpec* set : in_file_order(sets)) {
    check_types(*set, diags);
    check_name(*set, groups, diags);
  }
  // A search for similar names reads all names, and only the first findings are shown.
  const std::size_t most_searches = 20 + 10'000 / (known.size() + 1);
  std::size_t searches = 0;
  for (const RowSpec* acl : in_file_order(desired.rows_of(catalog::acl())))
    for (const std::string& name : named_in(acl->text("match"))) {
      if (std::ranges::binary_search(known, name)) continue;
      const bool is_group = name.front() == '@';
      const char* kind = is_group ? "port group" : "address set";
      Diag& diag = diags.warning("unknown-in-match", acl->places.at("match"),
                                 fmt::format("the match of ACL `{}` uses {} `{}`, which is not in the "
                                             "configuration; unless it exists in OVN, the ACL has no effect",
                                             acl->key(), kind, name));
      const auto near = ++searches <= most_searches ? near_names(name, known) : std::vector<std::string>();
      diag.help = near.empty() ? fmt::format("define it as [{}.{}]",
                                             is_group ? "port-groups" : "address-sets", name.substr(1))
                               : fmt::format("did you mean `{}`?", near.front());
    }
}

}  // namespace kiln::config
