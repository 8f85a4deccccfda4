#include <fmt/format.h>

#include <set>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "config/checks/first_use.h"
#include "match/expression.h"
#include "network/ports.h"

// Address sets. network/rules/matches.cc checks the matches that use them.

namespace kiln::config {
namespace {

std::string type_of(const std::string& address) {
  if (normal_mac(address)) return "MAC";
  return address.find(':') == std::string::npos ? "IPv4" : "IPv6";
}

/// ovn-nb(5), Address_Set: "must contain addresses of the same type".
void check_types(const RowSpec& set, Diags& diags) {
  std::set<std::string> types;
  for (const std::string& address : network::address_entries(set)) types.insert(type_of(address));
  if (types.size() < 2) return;
  diags
      .error(
          "bad-address", set.places.at("addresses"),
          fmt::format("address set `{}` mixes {} addresses; a set has either IP addresses or MAC addresses",
                      set.name, join({types.begin(), types.end()}, " and ")))
      .help = "define one address set for each type";
}

void check_name(const RowSpec& set, const Rows& groups, Diags& diags) {
  // ovn-nb(5), Port_Group: northd makes address sets of a group's addresses.
  const auto generated = match::group_set_named(set.name);
  const auto group = generated ? groups.find(generated->group) : groups.end();
  if (group == groups.end()) return;
  Diag& diag =
      diags.error("bad-name", set.places.self,
                  fmt::format("address set `{}` has the name of a set that OVN generates for port group `{}`",
                              set.name, group->first));
  diag.notes.push_back({.text = "the port group is defined here", .span = group->second.places.self});
  diag.help = "rename the address set";
}

}  // namespace

void check_filters(const Desired& desired, Diags& diags) {
  const Rows& sets = desired.rows_of(catalog::address_set());
  const Rows& groups = desired.rows_of(catalog::port_group());
  for (const RowSpec* set : in_file_order(sets)) {
    check_types(*set, diags);
    check_name(*set, groups, diags);
  }
}

}  // namespace kiln::config
