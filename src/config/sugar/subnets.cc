#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/address_pool.h"
#include "base/diag.h"
#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "catalog/shorthand_keys.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "network/host_settings.h"
#include "network/recipes/subnet_options.h"
#include "network/recipes/uplink_rows.h"

// `subnet` of a switch: its gateway, DHCP option sets and router advertisements. Also its `physnet`.

namespace kiln::config {
namespace {

class SubnetExpansion {
 public:
  SubnetExpansion(Expansion& to, const KeptAddresses& kept, RowSpec& on) : to_(to), kept_(kept), on_(on) {
    for (const network::Link& link : to.model().links_of(to.model().at(on)))
      if (!router_port_ && (on.text("router").empty() || link.router().label() == on.text("router")))
        router_port_ = &to.desired().row(catalog::logical_router_port(), link.router_port->label());
  }

  std::vector<Subnet> expand() && {
    add_localnet_port();
    if (on_.texts("subnet").empty()) {
      refuse_keys_that_need_a_subnet();
      return {};
    }
    for (const std::string& text : on_.texts("subnet")) read_subnet(valid_prefix(text));
    read_gateways();
    connect_router();
    record_gateways();
    to_.at(on_.places.at("subnet"), "subnet of switch " + on_.name);
    if (on_.flag("dhcp"))
      for (Subnet& subnet : subnets_) add_dhcp(subnet);
    return std::move(subnets_);
  }

 private:
  Diag& refuse(const char* slug, const char* key, std::string message) {
    return to_.diags().error(slug, on_.places.at(key), std::move(message));
  }

  void refuse_keys_that_need_a_subnet() {
    for (const char* const key : catalog::kKeysOfSubnets)
      if (on_.places.has(key))
        refuse("missing-key", key, fmt::format("switch `{}` has `{}`, but no `subnet`", on_.name, key)).help =
            "add subnet = \"10.0.1.0/24\"";
  }

  void add_localnet_port() {
    const auto& vlan = std::get<std::optional<int>>(on_.at("vlan"));
    if (on_.text("physnet").empty()) {
      if (vlan)
        refuse("missing-key", "vlan", "switch `" + on_.name + "` has `vlan`, but no `physnet`").help =
            "add physnet = \"public\"";
      return;
    }
    to_.at(on_.places.at("physnet"), "physical network of switch " + on_.name);
    add_localnet(to_, on_.name, on_.text("physnet"), vlan);
  }

  void read_subnet(const Prefix& network) {
    const int longest = network.address.width() - 2;
    const IpRange hosts = IpRange::hosts_of(network);
    if (network.length > longest || !hosts.first.is_unicast())
      refuse("bad-address", "subnet", "subnet " + network.text() + " has no room for a gateway and a host")
          .help = fmt::format("use a unicast network with a prefix length of at most {}", longest);
    else if (network.address.v6 && uses_slaac(on_) && network.length != 64)
      refuse("bad-address", "subnet",
             "SLAAC needs a subnet of length 64, but the subnet is " + network.text())
          .help = "use a /64, or remove `ipv6-mode`";
    for (const Subnet& other : subnets_)
      if (other.network.contains(network.address) || network.contains(other.network.address))
        refuse("bad-address", "subnet",
               fmt::format("subnets {} and {} overlap", other.network.text(), network.text()))
            .help = "remove one of them";
    subnets_.push_back({.network = network, .gateway = hosts.first, .dhcp = ""});
  }

  void read_gateways() {
    if (router_port_)
      for (const Ip& ip : ips_of(*router_port_))
        if (Subnet* subnet = subnet_with(subnets_, ip)) subnet->gateway = ip;
    std::set<Prefix> seen;
    for (const std::string& text : on_.texts("gateway")) {
      Subnet* subnet = subnet_with(subnets_, valid_ip(text));
      if (subnet && seen.insert(subnet->network).second)
        subnet->gateway = valid_ip(text);
      else
        refuse("bad-address", "gateway",
               fmt::format("gateway {} is {} of switch `{}`", text,
                           subnet ? "the second gateway in a subnet" : "not a host address in a subnet",
                           on_.name))
            .help = "give at most one gateway for each of " + join(on_.texts("subnet"), ", ");
    }
  }

  /// A router port that the user attached to the switch is used instead of a new one.
  void connect_router() {
    to_.at(on_.places.at(on_.places.has("router") ? "router" : "subnet"), "gateway of switch " + on_.name);
    if (!router_port_ && !on_.text("router").empty())
      router_port_ = to_.add(catalog::logical_router_port(), on_.text("router") + '/' + on_.name,
                             {{"switch", on_.name}});
    if (!router_port_) return;
    std::vector<std::string> networks;
    for (const Subnet& subnet : subnets_)
      networks.push_back(cidr_text({subnet.gateway, subnet.network.length}));
    to_.set_default(*router_port_, "networks", std::move(networks));
    const auto v6 = std::ranges::find(subnets_, true, [](const Subnet& subnet) { return subnet.gateway.v6; });
    if (v6 != subnets_.end()) advertise(*v6);
  }

  bool has_gateway() const { return router_port_ || on_.places.has("gateway") || on_.places.has("physnet"); }

  /// Workloads on a switch without a router read them from `gateway`.
  void record_gateways() {
    if (router_port_ || !has_gateway()) return;
    std::vector<std::string> gateways;
    gateways.reserve(subnets_.size());
    for (const Subnet& subnet : subnets_) gateways.push_back(subnet.gateway.text());
    on_["gateway"] = std::move(gateways);
  }

  void advertise(const Subnet& subnet) {
    constexpr int kLeastMtu = 1280;
    if (mtu().value_or(kLeastMtu) < kLeastMtu)
      refuse(
          "out-of-range", "mtu",
          fmt::format("switch `{}` has an IPv6 subnet, so `mtu` must be at least {}", on_.name, kLeastMtu));
    network::SubnetOptions options = options_of(subnet);
    // Without DHCP, only `ipv6-mode` makes hosts configure an address, which their port then has too.
    if (!on_.flag("dhcp") && uses_slaac(on_)) options.ipv6_mode = "slaac";
    std::get<TextMap>((*router_port_)["ipv6-ra-configs"]).merge(options.router_advertisements());
  }

  std::optional<int> mtu() const { return network::announced_mtu(on_); }

  /// OVN answers queries to any address, but a host sends none unless the address resolves to a MAC address.
  std::vector<std::string> dns_servers(const Subnet& subnet) const {
    std::vector<std::string> servers = on_.texts("dns-servers");
    if (servers.empty() && router_port_ && on_.flag("dns")) return {subnet.gateway.text()};
    std::erase_if(servers, [&](const std::string& text) { return valid_ip(text).v6 != subnet.gateway.v6; });
    return servers;
  }

  std::string server_mac() const {
    if (!router_port_) return kept_.assign_mac(on_);
    return router_port_->text("mac").empty() ? kept_.mac_for(*router_port_) : router_port_->text("mac");
  }

  network::SubnetOptions options_of(const Subnet& subnet) const {
    return {.server = subnet.gateway,
            .server_mac = server_mac(),
            .gateway = has_gateway() ? std::optional(subnet.gateway) : std::nullopt,
            .dns_servers = dns_servers(subnet),
            .domain = dns_domain_of(to_, on_),
            .mtu = mtu(),
            .ipv6_mode = on_.text("ipv6-mode")};
  }

  void add_dhcp(Subnet& subnet) {
    if (subnet.gateway.v6 && on_.text("ipv6-mode") == "slaac") return;
    const std::string overrides = subnet.gateway.v6 ? "dhcpv6-options" : "dhcp-options";
    TextMap options = std::get<TextMap>(on_.at(overrides));
    options.merge(options_of(subnet).dhcp());
    subnet.dhcp = on_.name + '.' + as_key_part(subnet.network.text());
    RowSpec* set = to_.add(catalog::dhcp_options(), subnet.dhcp,
                           {{"cidr", subnet.network.text()}, {"options", std::move(options)}});
    if (!set) return;
    for (const auto& [name, value] : std::get<TextMap>(on_.at(overrides)))
      set->places.keys["options." + name] = on_.places.at(fmt::format("{}.{}", overrides, name));
  }

  Expansion& to_;
  const KeptAddresses& kept_;
  RowSpec& on_;
  RowSpec* router_port_ = nullptr;
  std::vector<Subnet> subnets_;
};

}  // namespace

void add_localnet(Expansion& to, const std::string& on, const std::string& physnet, std::optional<int> vlan) {
  to.add(catalog::logical_switch_port(), on + "/localnet", network::localnet_port(physnet, vlan));
}

Subnets expand_subnets(Expansion& to, const KeptAddresses& kept) {
  Subnets subnets;
  for (auto& [name, on] : to.rows(catalog::logical_switch()))
    if (std::vector<Subnet> own = SubnetExpansion(to, kept, on).expand(); !own.empty())
      subnets[name] = std::move(own);
  return subnets;
}

}  // namespace kiln::config
