#include "network/host_settings.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/number.h"
#include "catalog/catalog.h"
#include "model/spec.h"
#include "network/ports.h"

namespace kiln::network {
namespace {

constexpr const char* kDhcpOptionKeys[] = {"dhcpv4-options", "dhcpv6-options"};

/// The elements of a list or a string in OVN's syntax.
std::vector<std::string> words_in_option(std::string value) {
  std::ranges::replace_if(value, [](char letter) { return std::string_view("{},\"").contains(letter); }, ' ');
  std::vector<std::string> words;
  for_each_word(value, [&](std::string_view word) { words.emplace_back(word); });
  return words;
}

void append_ips_in_option(const std::string& value, std::vector<std::string>& ips) {
  for (const Prefix& prefix : addresses_in_option(value)) ips.push_back(prefix.address.text());
}

void append_domains_in_option(const std::string& value, std::vector<std::string>& domains) {
  for (const std::string& domain : words_in_option(value))
    if (std::ranges::count(domains, domain) == 0) domains.push_back(domain);
}

std::vector<IpInterface> parse_networks(const std::vector<std::string>& texts) {
  std::vector<IpInterface> networks;
  for (const std::string& text : texts)
    if (const auto network = IpInterface::parse(text))
      networks.push_back(*network);
    else if (const auto host = IpAddress::parse(text))
      networks.push_back({.address = *host, .prefix_length = host->v6 ? 128 : 32});
  return networks;
}

NetworkIndex gateways_on(const Model& model, const RowSpec& on) {
  const std::vector<Link>& links = model.links_of(model.at(on));
  if (links.empty()) return NetworkIndex(parse_networks(on.texts("gateway")));
  std::vector<Prefix> networks;
  for (const Link& link : links)
    std::ranges::copy(networks_of(*link.router_port), std::back_inserter(networks));
  return NetworkIndex(networks);
}

std::vector<HostRoute> classless_routes(const Row& dhcp) {
  std::vector<HostRoute> routes;
  for (const char* const option : {"classless_static_route", "ms_classless_static_route"}) {
    const std::vector<Prefix> words = addresses_in_option(dhcp.option(option));
    for (std::size_t at = 0; at + 1 < words.size(); at += 2)
      routes.push_back({.prefix = words[at].network(),
                        .gateway = words[at + 1].address.value == 0 ? std::nullopt
                                                                    : std::optional(words[at + 1].address)});
    if (!routes.empty()) break;
  }
  return routes;
}

}  // namespace

std::vector<Prefix> addresses_in_option(const std::string& value) {
  std::string words = value;
  std::ranges::replace_if(
      words, [](char letter) { return letter == '{' || letter == '}' || letter == ','; }, ' ');
  std::vector<Prefix> addresses;
  for_each_word(words, [&](std::string_view word) {
    if (const auto prefix = Prefix::parse(word)) addresses.push_back(*prefix);
  });
  return addresses;
}

/// A client that gets classless routes ignores the option `router` (RFC 3442).
std::vector<HostRoute> routes_from_dhcp(const Row& dhcp) {
  std::vector<HostRoute> routes = classless_routes(dhcp);
  if (const std::vector<Prefix> routers = addresses_in_option(dhcp.option("router"));
      routes.empty() && !routers.empty())
    routes.push_back(default_route_by(routers.front().address));
  return routes;
}

SwitchHosts::SwitchHosts(const Model& model, const RowSpec& on)
    : model_(&model),
      on_(&on),
      subnets_(parse_networks(on.texts("subnet"))),
      routers_(gateways_on(model, on)) {}

std::optional<int> SwitchHosts::find_prefix_length(const IpAddress& address,
                                                   const RowSpec* dhcp_options) const {
  for (const NetworkIndex* index : {&subnets_, &routers_})
    if (const auto found = index->first_containing(address)) return index->at(*found).prefix_length;
  const auto cidr = dhcp_options == nullptr ? std::nullopt : IpInterface::parse(dhcp_options->text("cidr"));
  return cidr && cidr->contains(address) ? std::optional(cidr->prefix_length) : std::nullopt;
}

std::vector<std::string> SwitchHosts::default_ips(const RowSpec& port, int mtu) const {
  constexpr int kLeastMtuForIpv6 = 1280;
  const RowSpec* dhcp_options = model_->desired()->find(catalog::dhcp_options(), port.text("dhcpv4-options"));
  const std::optional<Mac> mac = parse_mac(mac_of(port));
  std::vector<std::string> ips;
  for (const PortAddress& entry : addresses_of(port)) {
    if (!mac || entry.mac != mac) continue;
    for (const Prefix& ip : entry.ips) {
      const IpAddress address{ip.address.text(), ip.address.v6};
      if (address.v6 && mtu < kLeastMtuForIpv6) continue;
      if (const auto length = find_prefix_length(address, dhcp_options))
        ips.push_back(IpInterface{.address = address, .prefix_length = *length}.text());
    }
  }
  return ips;
}

std::string SwitchHosts::gateway_of(const std::string& ip) {
  const auto own = IpInterface::parse(ip);
  if (!own) return {};
  const auto& inside = routers_.inside(*own);
  // The host may be the gateway itself.
  return inside.empty() || routers_.at(inside.front()).address == own->address
             ? ""
             : routers_.at(inside.front()).address.text;
}

void SwitchHosts::add_routes(const Row& port, HostSettings& settings) {
  std::vector<std::string> gateways;
  for (const char* const key : kDhcpOptionKeys)
    if (const Row* dhcp = model_->reference(port, key))
      append_ips_in_option(dhcp->option("router"), gateways);
  for (const std::string& address : settings.addresses) gateways.push_back(gateway_of(address));
  if (const Row* dhcp = model_->reference(port, "dhcpv4-options")) settings.routes = classless_routes(*dhcp);
  const bool has_classless_routes = !settings.routes.empty();
  const std::vector<Ip> own = ips_of(port);
  for (const bool v6 : {false, true})
    for (const std::string& text : gateways) {
      const std::optional<Ip> gateway = Ip::parse(text);
      if (!gateway || gateway->v6 != v6 || std::ranges::count(own, *gateway) > 0) continue;
      settings.gateways.push_back(text);
      if (v6 || !has_classless_routes) settings.routes.push_back(default_route_by(*gateway));
      break;
    }
  std::erase_if(settings.routes, [&](const HostRoute& route) {
    return route.gateway && std::ranges::count(own, *route.gateway) > 0;
  });
}

void SwitchHosts::add_resolver(const Row& port, HostSettings& settings) const {
  for (const char* const key : kDhcpOptionKeys) {
    const Row* dhcp = model_->reference(port, key);
    if (dhcp == nullptr) continue;
    append_ips_in_option(dhcp->option("dns_server"), settings.dns_servers);
    for (const char* const option : {"domain_search_list", "domain_name", "domain_search"})
      append_domains_in_option(dhcp->option(option), settings.search_domains);
  }
  for (const Link& link : model_->links_of(*port.parent)) {
    append_ips_in_option(link.router_port->entry("ipv6-ra-configs", "rdnss"),
                         settings.advertised_dns_servers);
    append_domains_in_option(link.router_port->entry("ipv6-ra-configs", "dnssl"), settings.search_domains);
  }
  if (settings.dns_servers.empty()) settings.dns_servers = on_->texts("dns-servers");
  if (settings.search_domains.empty())
    append_domains_in_option(on_->text("dns-domain"), settings.search_domains);
}

HostSettings SwitchHosts::settings_of(const Row& port) {
  const int mtu = std::get<std::optional<int>>(on_->at("mtu")).value_or(WorkloadSpec{}.mtu);
  HostSettings settings;
  settings.addresses = default_ips(*port.spec(), mtu);
  if (on_->places.has("mtu") || model_->localnets_of(*port.parent).empty()) settings.mtu = mtu;
  for (const char* const key : kDhcpOptionKeys)
    if (const Row* dhcp = model_->reference(port, key))
      if (const auto announced = number_in<int>(dhcp->option("mtu"))) settings.mtu = announced;
  add_routes(port, settings);
  add_resolver(port, settings);
  return settings;
}

}  // namespace kiln::network
