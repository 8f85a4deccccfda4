#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "match/expression.h"
#include "match/fields.h"
#include "match/parse.h"
#include "model/row.h"
#include "model/traffic.h"

// Tables that OVN needs as several rows: an address set with both IP versions, and a load balancer with
// several protocols. The row for IPv4, or for the first of TCP, UDP and SCTP, keeps the name of the table.

namespace kiln::config {
namespace {

bool is_ip6_entry(const std::string& entry) {
  return valid_prefix(entry).address.v6;
}

bool has_both_versions(const RowSpec& set) {
  const std::vector<std::string> entries = network::address_entries(set);
  return std::ranges::any_of(entries, is_ip6_entry) && !std::ranges::all_of(entries, is_ip6_entry) &&
         std::ranges::all_of(entries,
                             [](const std::string& entry) { return Prefix::parse(entry).has_value(); });
}

bool has_protocols(const RowSpec& balancer) {
  return balancer.text("protocol").contains(',');
}

/// Copies a row and its children to a name with `suffix`. Returns null if that name is taken.
RowSpec* add_twin(Expansion& to, const RowSpec& row, const std::string& suffix, const char* key) {
  to.at(row.places.at(key));
  RowSpec* twin = to.add(*row.kind, row.name + suffix);
  if (twin == nullptr) return nullptr;
  *twin = row;
  twin->name += suffix;
  twin->protect = false;  // or the list could not shrink; the planner keeps it with the first row
  if (!twin->moved.empty()) twin->moved += suffix;
  for (const RowKind* kind : catalog::kinds_in(*row.kind))
    for (const RowSpec* child : to.desired().rows_in(row, *kind)) {
      RowSpec copy = *child;
      copy.parent = twin->name;
      copy.protect = false;
      if (!copy.moved.empty()) copy.moved.insert(std::min(copy.moved.find('/'), copy.moved.size()), suffix);
      to.rows(*kind).emplace(copy.key(), copy);
    }
  return twin;
}

/// Makes the tests of IPv6 fields use the IPv6 rows of `sets`.
std::string with_ip6_sets(std::string text, const std::set<std::string>& sets) {
  constexpr int kIp6Width = 128;
  const match::Parsed parsed = match::parse(text);
  if (!parsed.expression) return text;
  std::set<std::size_t> ends;
  for (const match::Leaf& leaf : match::leaves(*parsed.expression))
    if (const match::Field* field = match::find_field(leaf.field);
        field != nullptr && field->width == kIp6Width)
      for (const match::Constant& constant : leaf.constants)
        if (constant.kind == match::Constant::Kind::address_set && sets.contains(constant.name))
          ends.insert(constant.range.end);
  for (const std::size_t end : std::views::reverse(ends)) text.insert(end, kIp6SetSuffix);
  return text;
}

void split_address_sets(Expansion& to) {
  std::set<std::string> sets;
  for (auto& [name, set] : to.rows(catalog::address_set())) {
    RowSpec* twin = has_both_versions(set) ? add_twin(to, set, kIp6SetSuffix, "addresses") : nullptr;
    if (twin == nullptr) continue;
    twin->generated = true;
    std::erase_if(std::get<std::vector<std::string>>(set["addresses"]), is_ip6_entry);
    std::erase_if(std::get<std::vector<std::string>>((*twin)["addresses"]), std::not_fn(is_ip6_entry));
    sets.insert(name);
  }
  if (sets.empty()) return;
  for (const RowKind* kind : catalog::kinds_with_match())
    for (auto& [key, row] : to.rows(*kind)) row["match"] = with_ip6_sets(row.text("match"), sets);
  for (auto& [key, rule] : to.rows(catalog::nat())) {
    if (rule.places.has("match")) rule["match"] = with_ip6_sets(rule.text("match"), sets);
    for (const char* const name : {"allowed-ext-ips", "exempted-ext-ips"})
      if (sets.contains(rule.text(name)) && is_ip6_entry(rule.text("external-ip")))
        rule[name] = rule.text(name) + kIp6SetSuffix;
  }
}

void split_load_balancers(Expansion& to) {
  std::map<std::string, std::vector<std::string>> twins;
  for (auto& [name, balancer] : to.rows(catalog::load_balancer())) {
    if (!has_protocols(balancer)) continue;
    // The order in the file must not matter.
    const std::string written = balancer.text("protocol");
    std::vector<std::string> protocols;
    for (const char* const protocol : {"tcp", "udp", "sctp"})
      if (written.contains(protocol)) protocols.emplace_back(protocol);
    balancer["protocol"] = protocols.front();
    for (const std::string& protocol : std::views::drop(protocols, 1))
      if (RowSpec* twin = add_twin(to, balancer, kProtocolSeparator + protocol, "protocol")) {
        (*twin)["protocol"] = protocol;
        (*twin)["dns-name"] = std::vector<std::string>();
        twins[name].push_back(twin->name);
      }
  }
  if (twins.empty()) return;
  for (const RowKind* kind :
       {&catalog::logical_switch(), &catalog::logical_router(), &catalog::load_balancer_group()})
    for (auto& [key, row] : to.rows(*kind))
      for (const std::string& name : std::vector(row.texts("load-balancers")))
        for (const std::string& twin : twins[name]) to.append(row, "load-balancers", twin);
}

}  // namespace

bool has_rows_to_split(const Desired& desired) {
  return std::ranges::any_of(std::views::values(desired.rows_of(catalog::address_set())),
                             has_both_versions) ||
         std::ranges::any_of(std::views::values(desired.rows_of(catalog::load_balancer())), has_protocols);
}

void split_rows(Expansion& to) {
  split_address_sets(to);
  split_load_balancers(to);
}

}  // namespace kiln::config
