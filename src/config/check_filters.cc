#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/check.h"
#include "config/first_use.h"

// ACLs, and what their matches name. ovn-northd and ovn-controller take most of what is wrong here without a
// word to anybody, and the rule does nothing.

namespace kiln::config {
namespace {

/// ovn-nb(5), Port_Group: northd makes these address sets of a group's addresses.
constexpr const char* kMadeOfGroups[] = {"_ip4", "_ip6"};

std::string type_of(const std::string& address) {
  if (normal_mac(address)) return "MACs";
  return address.find(':') == std::string::npos ? "IPv4" : "IPv6";
}

/// ovn-nb(5), Address_Set: "must contain addresses of the same type".
void check_types(const RowSpec& set, Diags& diags) {
  std::set<std::string> types;
  for (const std::string& address : set.texts("addresses")) types.insert(type_of(address));
  if (types.size() < 2) return;
  diags
      .error("bad-address", set.places.at("addresses"),
             fmt::format("address set `{}` has {}; a match takes one of them at a time", set.name,
                         join({types.begin(), types.end()}, " and ")))
      .help = "make a set of each";
}

void check_name(const RowSpec& set, const Rows& groups, Diags& diags) {
  for (const std::string ending : kMadeOfGroups) {
    if (!set.name.ends_with(ending)) continue;
    const auto group = groups.find(set.name.substr(0, set.name.size() - ending.size()));
    if (group == groups.end()) continue;
    Diag& diag = diags.error(
        "bad-name", set.places.self,
        fmt::format("address set `{}` is what OVN itself makes of port group `{}`", set.name, group->first));
    diag.notes.push_back({.text = "the port group is here", .span = group->second.places.self});
    diag.help = "give the set another name";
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
                                 fmt::format("the match of ACL `{}` has {} `{}`, which this file does not; "
                                             "where OVN has none either, the ACL does nothing",
                                             acl->key(), kind, name));
      const auto near = ++searches <= most_searches ? near_names(name, known) : std::vector<std::string>();
      diag.help = near.empty() ? fmt::format("begin one with [{}.{}]",
                                             is_group ? "port-groups" : "address-sets", name.substr(1))
                               : fmt::format("write `{}`", near.front());
    }
}

}  // namespace kiln::config
