#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/address.h"
#include "base/text.h"
#include "config/checks/check.h"
#include "config/checks/check_encap.h"
#include "config/checks/first_use.h"
#include "network/network_index.h"

// Can the nodes reach each other, and can one host have all that the file gives it?

namespace kiln::config {
namespace {

bool is_chassis(const NodeSpec& node) {
  return node.auto_services || node.has("chassis");
}

/// Why other hosts cannot use it; "" if they can.
std::string unreachable(const std::string& text, bool alone) {
  const auto address = Ip::parse(text);
  if (!address) return {};
  const bool loopback = address->v6 ? address->value == 1 : address->value >> 24U == 127;
  if (loopback && !alone) return "a loopback address, which no other node can reach";
  // fe80::/10; without the interface, which differs from host to host, it leads nowhere.
  return address->is_link_local() ? "a link-local address, which cannot be used without an interface name"
                                  : "";
}

void check_reachable(const NodeSpec& node, bool alone, Diags& diags) {
  std::vector<std::pair<std::string, std::string>> addresses{{"address", node.address}};
  if (const std::string key = node.encap_key(); key != "address")
    for (const std::string& ip : node.encap_ips()) addresses.emplace_back(key, ip);
  for (const auto& [key, address] : addresses)
    if (const std::string why = unreachable(address, alone); !why.empty())
      diags
          .error("unreachable-address", node.places.at(key),
                 fmt::format("`{}` of node `{}` is {}, {}", key, node.name, address, why))
          .help = "use an address that the other nodes can reach";
}

/// What a chassis offers for tunnels.
struct Tunnels {
  std::vector<std::string> families;  // sorted, as types are
  std::vector<std::string> types;
  auto operator<=>(const Tunnels&) const = default;
};

std::vector<std::string> families(const NodeSpec& node) {
  std::set<std::string> families;
  for (const std::string& ip : node.encap_ips())
    if (const auto endpoint = IpAddress::parse(ip)) families.insert(endpoint->v6 ? "IPv6" : "IPv4");
  return {families.begin(), families.end()};
}

/// "geneve over IPv4"
std::string text_of(const Tunnels& tunnels) {
  return fmt::format("{} over {}", join(tunnels.types, ", "), join(tunnels.families, ", "));
}

/// ovn-controller makes a tunnel of the types that both ends have, to the other's address.
bool fit(const Tunnels& one, const Tunnels& other) {
  const auto share = [](const std::vector<std::string>& ours, const std::vector<std::string>& theirs) {
    return std::ranges::find_first_of(ours, theirs) != ours.end();
  };
  return share(one.families, other.families) && share(one.types, other.types);
}

/// Of chassis that offer the same the first speaks for all.
void check_tunnels(const Desired& desired, Diags& diags) {
  std::map<Tunnels, const NodeSpec*> first;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    Tunnels tunnels{families(*node), node->encap.types};
    std::ranges::sort(tunnels.types);
    if (!is_chassis(*node) || tunnels.families.empty()) continue;
    if (!first.emplace(tunnels, node).second) continue;
    const auto place = [&](const NodeSpec& of) -> const Span& {
      return of.places.at(of.places.has("encap.types") ? "encap.types" : of.encap_key());
    };
    for (const auto& [others, other] : first) {
      if (fit(tunnels, others)) continue;
      diags
          .error("encap-mismatch", place(*node),
                 fmt::format("no tunnel is possible between node `{}` ({}) and node `{}` ({})", node->name,
                             text_of(tunnels), other->name, text_of(others)))
          .notes.push_back(
              {.text = fmt::format("node `{}` is configured here", other->name), .span = place(*other)});
      break;
    }
  }
}

void check_networks(const NodeSpec& node, Diags& diags) {
  const auto own = Ip::parse(node.address);
  std::vector<const BridgeSpec*> bridges;
  std::vector<Prefix> addresses;
  for (const BridgeSpec* bridge : in_file_order(node.bridges))
    if (const auto address = Prefix::parse(bridge->address)) {
      bridges.push_back(bridge);
      addresses.push_back(*address);
    }
  network::NetworkIndex networks(std::move(addresses));
  for (std::size_t at = 0; at < bridges.size(); ++at) {
    const BridgeSpec* bridge = bridges[at];
    const Prefix* address = &networks.at(at);
    const Span& place = bridge->places.at("address");
    // Both searches find at least this bridge. The same address twice is reported as that.
    const std::size_t first =
        std::min(networks.inside(*address).front(), networks.first_containing(address->address).value_or(at));
    if (const Prefix& other = networks.at(first); other.address != address->address)
      diags
          .error("bridge-networks-overlap", place,
                 fmt::format("bridges `{}` ({}) and `{}` ({}) of node `{}` have overlapping networks",
                             bridges[first]->name, cidr_text(other), bridge->name, cidr_text(*address),
                             node.name))
          .notes.push_back({.text = "the other bridge's address is set here",
                            .span = bridges[first]->places.at("address")});
    if (!own || !address->contains(*own) || address->address == *own) continue;
    Diag& diag =
        diags.warning("address-in-bridge-network", place,
                      fmt::format("bridge `{}` of node `{}` is in the same network as the node's address {}",
                                  bridge->name, node.name, node.address));
    diag.notes.push_back({.text = "the node's address is set here", .span = node.places.at("address")});
    diag.help = "give the bridge an address in a different network";
  }
}

/// A bridge must not take the address by which another node is reached.
void check_bridge_addresses(const Desired& desired, Diags& diags) {
  std::map<std::string, const NodeSpec*> nodes;
  for (const auto& [name, node] : desired.nodes)
    if (!node.address.empty()) nodes.emplace(node.address, &node);
  for (const NodeSpec* node : desired.nodes_in_file_order())
    for (const BridgeSpec* bridge : in_file_order(node->bridges)) {
      const auto other = nodes.find(bridge->address.substr(0, bridge->address.find('/')));
      if (other == nodes.end() || other->second == node) continue;
      const FirstUse::Use first{.by = other->second->name, .span = other->second->places.at("address")};
      report_twice(diags, "duplicate-bridge-address", bridge->places.at("address"),
                   fmt::format("bridge `{}/{}` has the address of node `{}`", node->name, bridge->name,
                               other->second->name),
                   first);
    }
}

struct LinkUse {
  std::string what;  ///< "bridge `br-a`"
  Span span;
};

/// Names of interfaces are unique on a host. Ports of two bridges are checked with the bridges.
void check_link_names(const Desired& desired, Diags& diags) {
  std::map<std::string, std::map<std::string, LinkUse>> links;  // by node, by name
  const auto claim = [&](const std::string& node, const std::string& link, const LinkUse& use) {
    const auto [first, is_new] = links[node].emplace(link, use);
    if (is_new) return;
    Diag& diag = diags.error("duplicate-link-name", use.span,
                             fmt::format("{} and {} would both be the interface `{}` of node `{}`",
                                         first->second.what, use.what, link, node));
    diag.notes.push_back({.text = first->second.what + " is defined here", .span = first->second.span});
  };
  for (const auto& [node_name, node] : desired.nodes) {
    for (const auto& [name, bridge] : node.bridges)
      claim(node_name, name, {fmt::format("bridge `{}`", name), bridge.places.self});
    for (const auto& [name, bridge] : node.bridges)
      for (const std::string& port : bridge.interfaces()) {
        const LinkUse use{fmt::format("the port of bridge `{}`", name),
                          bridge.places.at(bridge.interfaces_key())};
        if (node.bridges.contains(port))
          claim(node_name, port, use);
        else
          links[node_name].emplace(port, use);
      }
    for (const std::string& interface : node.bgp.interfaces)
      links[node_name].emplace(interface, LinkUse{"a BGP interface", node.bgp.places.at("interfaces")});
  }
  for (const WorkloadSpec* workload : in_file_order(desired.workloads))
    claim(workload->node, workload->link(),
          {fmt::format("workload `{}`", workload->name), workload->places.at("attach")});
}

}  // namespace

void check_underlay(const Desired& desired, Diags& diags) {
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    check_reachable(*node, desired.nodes.size() == 1, diags);
    check_networks(*node, diags);
  }
  check_tunnels(desired, diags);
  check_default_endpoints(desired, diags);
  check_bridge_addresses(desired, diags);
  check_link_names(desired, diags);
}

}  // namespace kiln::config
