#include "config/sugar/endpoints.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "base/prefix_set.h"
#include "catalog/catalog.h"
#include "config/sugar/wiring.h"
#include "model/traffic.h"
#include "network/former_keys.h"
#include "network/ports.h"

namespace kiln::config {

std::optional<std::vector<const RowSpec*>> find_ports(const Desired& desired, const std::string& text) {
  const RowKind& kind = catalog::logical_switch_port();
  const Selector selector = Selector::parse(text);
  std::vector<const RowSpec*> ports;
  if (selector.kind == Selector::Kind::group) {
    if (const RowSpec* group = desired.find(catalog::port_group(), port_group_name(selector.name))) {
      // Most members of a group follow each other.
      const Rows& all = desired.rows_of(kind);
      auto at = all.end();
      for (const std::string& key : group->texts("ports")) {
        if (at != all.end()) ++at;
        if (at == all.end() || at->first != key) at = all.find(key);
        ports.push_back(at == all.end() ? nullptr : &at->second);
      }
      return ports;
    }
  } else if (selector.kind == Selector::Kind::whole_switch) {
    if (const RowSpec* on = desired.find(catalog::logical_switch(), selector.name)) {
      ports = desired.rows_in(*on, kind);
      std::erase_if(ports, [](const RowSpec* port) { return !port->text("type").empty(); });
      return ports;
    }
  } else {
    const auto workload = desired.workloads.find(text);
    if (const RowSpec* port =
            desired.find(kind, workload == desired.workloads.end() ? text : workload->second.port))
      return std::vector{port};
  }
  return std::nullopt;
}

bool names_outside(const Desired& desired, const std::string& text) {
  return text == kOutsideEndpoint && !desired.workloads.contains(text);
}

std::string renamed_endpoint(const Desired& desired, const std::string& text) {
  for (const auto& [name, group] : desired.security_groups)
    if (!group.moved.empty() && text == '@' + group.moved) return '@' + name;
  struct Form {
    std::string before;
    const RowKind& kind;
    std::string after = {};
  };
  const network::FormerKeys former(desired);
  for (const auto& [before, kind, after] :
       {Form{"", catalog::logical_switch_port()}, Form{"", catalog::logical_switch(), "/*"},
        Form{"@", catalog::port_group()}, Form{"$", catalog::address_set()},
        Form{"load-balancer/", catalog::load_balancer()}}) {
    if (!text.starts_with(before) || !text.ends_with(after)) continue;
    const std::string key =
        former.successor(kind, text.substr(before.size(), text.size() - before.size() - after.size()));
    if (!key.empty()) return fmt::format("{}{}{}", before, key, after);
  }
  return "";
}

std::vector<const RowSpec*> find_sets(const Desired& desired, const std::string& text) {
  const RowSpec* set = text.starts_with('$') ? desired.find(catalog::address_set(), text.substr(1)) : nullptr;
  if (set == nullptr) return {};
  const RowSpec* ip6 = desired.find(catalog::address_set(), set->name + kIp6SetSuffix);
  return ip6 != nullptr && ip6->generated ? std::vector{set, ip6} : std::vector{set};
}

PrefixSet networks_in(const std::vector<const RowSpec*>& sets) {
  PrefixSet networks;
  for (const RowSpec* set : sets)
    for (const std::string& entry : network::address_entries(*set))
      if (const std::optional<Prefix> network = Prefix::parse(entry)) networks.insert(*network);
  return networks;
}

const PrefixSet& EndpointNetworks::of(const std::string& text) {
  const auto [known, is_new] = known_.try_emplace(text);
  if (is_new) known->second = find(text);
  return known->second;
}

bool EndpointNetworks::is_peer_of(const SecurityRule& rule, const Ip& ip) {
  const auto has_it = [&](const std::string& text) { return of(text).contains(ip); };
  return (rule.peers.empty() || std::ranges::any_of(rule.peers, has_it)) &&
         std::ranges::none_of(rule.except, has_it);
}

PrefixSet EndpointNetworks::find(const std::string& text) const {
  if (text == "*") return PrefixSet::everything();
  if (text.starts_with('$')) return networks_in(find_sets(desired_, text));
  if (names_outside(desired_, text)) return outside();
  PrefixSet networks;
  const Selector selector = Selector::parse(text);
  if (const std::optional<Prefix> network = Prefix::parse(text)) networks.insert(*network);
  if (selector.kind == Selector::Kind::whole_switch)
    if (const RowSpec* on = desired_.find(catalog::logical_switch(), selector.name))
      for (const Prefix& subnet : subnets_of(model_, *on)) networks.insert(subnet);
  if (!networks.empty()) return networks;
  for (const RowSpec* port : find_ports(desired_, text).value_or(std::vector<const RowSpec*>()))
    for (const Ip& ip : ips_of(*port)) networks.insert(Prefix::of(ip));
  return networks;
}

PrefixSet EndpointNetworks::outside() const {
  PrefixSet networks = PrefixSet::everything();
  // Multicast, broadcast and link-local packets stay on the sender's switch.
  for (const char* const local : {"224.0.0.0/3", "fe80::/10", "ff00::/8"})
    networks.erase(valid_prefix(local));
  for (const network::Row& on : model_.all(catalog::logical_switch()))
    if (model_.localnets_of(on).empty()) {
      for (const Prefix& subnet : subnets_of(model_, *on.spec())) networks.erase(subnet);
      // ovn-northd takes dynamic addresses from these.
      if (const auto subnet = Prefix::parse(on.entry("other-config", "subnet"))) networks.erase(*subnet);
      if (const auto prefix = Prefix::parse(on.entry("other-config", "ipv6_prefix"));
          prefix && prefix->address.v6)
        networks.erase({prefix->address, 64});
    }
  for (const auto& [key, port] : desired_.rows_of(catalog::logical_switch_port()))
    for (const Ip& ip : ips_of(port))
      if (networks.contains(ip)) networks.erase(Prefix::of(ip));
  return networks;
}

}  // namespace kiln::config
