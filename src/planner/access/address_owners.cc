#include "planner/access/address_owners.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "catalog/catalog.h"
#include "model/id.h"
#include "model/state.h"
#include "network/ports.h"
#include "network/row.h"
#include "network/translations.h"

namespace kiln::planner {

std::vector<std::string_view> addresses_in(std::string_view text) {
  const auto is_in_word = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == ':' || c == '/';
  };
  std::vector<std::string_view> addresses;
  for (auto at = text.begin(); at != text.end();) {
    const auto start = std::find_if(at, text.end(), is_in_word);
    at = std::find_if_not(start, text.end(), is_in_word);
    std::string_view word(start, at);
    if (word.find('.') < word.find(':')) word = word.substr(0, word.find(':'));
    if (word.find_first_of(".:") != std::string_view::npos && Prefix::parse(word)) addresses.push_back(word);
  }
  return addresses;
}

std::vector<std::string> referenced_addresses(const Change& change) {
  std::vector<std::string> addresses;
  if (change.id.kind == catalog::logical_switch_port().name || change.id.kind == catalog::dns().name ||
      catalog::find_row_kind(change.id.kind) == nullptr)
    return addresses;
  for (const AttributeChange& attribute : change.attributes)
    for (const auto* value : {&attribute.from, &attribute.to}) {
      const std::string text = *value ? kiln::to_text(**value) : "";
      for (const std::string_view address : addresses_in(text)) addresses.emplace_back(address);
    }
  return addresses;
}

std::map<std::string, AddressOwner> address_owners(const Plan& plan, const Desired& desired) {
  std::set<std::string> addresses;
  const auto collect = [&](const std::string& text) {
    for (const std::string_view address : addresses_in(text)) addresses.emplace(address);
  };
  for (const AccessChange& change : plan.access) {
    collect(change.key);
    std::ranges::for_each(change.before, collect);
    std::ranges::for_each(change.after, collect);
  }
  const auto updates =
      static_cast<std::size_t>(std::ranges::count(plan.changes, Verb::update, &Change::verb));
  if (updates > 1 && updates <= kMostComparedUpdates)
    for (const Change& change : plan.changes) {
      if (change.verb != Verb::update || change.host != kCluster) continue;
      for (const AttributeChange& attribute : change.attributes)
        for (const auto* value : {&attribute.from, &attribute.to})
          if (const auto* text = *value ? std::get_if<std::string>(&**value) : nullptr) collect(*text);
    }
  std::vector<std::string> referenced;  // Only their ports are shown.
  if (plan.changes.size() <= kMostComparedUpdates)
    for (const Change& change : plan.changes)
      std::ranges::move(referenced_addresses(change), std::back_inserter(referenced));
  std::map<std::string, AddressOwner> owners;
  if (addresses.empty() && referenced.empty()) return owners;
  OwnerIndex index(desired);
  for (const std::string& address : referenced)
    if (auto owner = index.owner_of(*Prefix::parse(address)); owner && owner->relation == kPortRelation)
      owners.emplace(address, *std::move(owner));
  for (const std::string& address : addresses)
    if (std::optional<AddressOwner> owner = index.owner_of(*Prefix::parse(address)))
      owners.emplace(address, *std::move(owner));
  return owners;
}

OwnerIndex::OwnerIndex(const Desired& desired) : model_(std::make_unique<network::Model>(desired)) {
  const auto add_subnet = [&](const Prefix& network, const RowSpec& row) {
    const auto [known, is_new] = subnets_.emplace(network.network(), &row);
    if (!is_new && known->second != nullptr && known->second->kind == row.kind) known->second = nullptr;
  };
  std::map<std::string, int> counts;
  const auto add_host = [&](std::string_view text, const std::string& name, const std::string& role) {
    const std::optional<Prefix> host = Prefix::parse(text);
    if (host && !hosts_.contains(host->address))
      hosts_[host->address] = {.names = {name},
                               .relation = role + ' ' + std::to_string(++counts[role + name])};
  };
  for (const auto& [name, on] : desired.rows_of(catalog::logical_switch()))
    for (const std::string& text : on.texts("subnet"))
      if (const std::optional<Prefix> network = Prefix::parse(text)) add_subnet(*network, on);
  for (const auto& [key, port] : desired.rows_of(catalog::logical_router_port()))
    for (const Prefix& network : network::networks_of(port)) {
      add_subnet(network, port);
      add_host(network.address.text(), key, "router address");
    }
  for (const auto& [name, balancer] : desired.rows_of(catalog::load_balancer()))
    for (const network::Translation& vip : network::vips_of(balancer))
      add_host(vip.outer.ip.text(), name, "virtual address");
  for (const auto& [key, rule] : desired.rows_of(catalog::nat()))
    add_host(rule.text("external-ip"), rule.parent, "NAT address");
}

std::optional<AddressOwner> OwnerIndex::owner_of(const Prefix& prefix) {
  constexpr std::size_t kMostSubnets = 32;
  const std::string length = '/' + std::to_string(prefix.length);
  const bool is_host = prefix.length == prefix.address.width() || prefix != prefix.network();
  if (const auto host = hosts_.find(prefix.address); is_host && host != hosts_.end())
    return AddressOwner{.names = host->second.names, .relation = length + " of " + host->second.relation};
  if (const RowSpec* port = port_with(prefix))
    return AddressOwner{.names = {port->key()}, .relation = kPortRelation};
  if (const Subnets::value_type* around = subnet_around(prefix)) {
    if (around->second == nullptr) return std::nullopt;
    const Ip offset{.v6 = prefix.address.v6, .value = prefix.address.value - around->first.address.value};
    return AddressOwner{
        .names = {around->second->key()},
        .relation = length + " at " + offset.text() + " of a /" + std::to_string(around->first.length)};
  }
  AddressOwner owner{.names = {}, .relation = length + " that contains the subnets"};
  for (auto at = subnets_.lower_bound(prefix); at != subnets_.end() && prefix.includes(at->first); ++at) {
    if (at->second == nullptr || owner.names.size() == kMostSubnets) return std::nullopt;
    owner.names.push_back(at->second->key());
  }
  return owner.names.empty() ? std::nullopt : std::optional(owner);
}

std::string OwnerIndex::selector_of(const Prefix& prefix) {
  if (const RowSpec* port = port_with(prefix)) return port->key();
  const auto subnet = subnets_.find(prefix);
  return subnet == subnets_.end() || subnet->second == nullptr ? "" : subnet->second->key() + "/*";
}

const OwnerIndex::Subnets::value_type* OwnerIndex::subnet_around(const Prefix& prefix) const {
  for (Prefix wider = prefix; wider.length > 0; --wider.length)
    if (const auto found = subnets_.find(wider.network()); found != subnets_.end()) return &*found;
  return nullptr;
}

const RowSpec* OwnerIndex::port_with(const Prefix& prefix) {
  const Subnets::value_type* around = subnet_around(prefix);
  if (prefix.length != prefix.address.width() || (around != nullptr && around->second == nullptr))
    return nullptr;
  const std::vector<const network::Row*> ports = model_->ports_with(prefix.address);
  return ports.size() == 1 ? ports.front()->spec() : nullptr;
}

}  // namespace kiln::planner
