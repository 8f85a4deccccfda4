#include "network/host_settings.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <string_view>
#include <utility>

#include "base/address_pool.h"
#include "base/number.h"
#include "base/text.h"
#include "network/ports.h"

namespace kiln::network {
namespace {

/// The elements of a list or a string in OVN's syntax.
std::vector<std::string> words_in_option(std::string value) {
  std::ranges::replace_if(value, [](char letter) { return std::string_view("{},\"").contains(letter); }, ' ');
  std::vector<std::string> words;
  for_each_word(value, [&](std::string_view word) { words.emplace_back(word); });
  return words;
}

void append_ips(const std::string& option, std::vector<Ip>& ips) {
  for (const Prefix& prefix : addresses_in_option(option)) ips.push_back(prefix.address);
}

void append_domains(const std::vector<std::string>& more, std::vector<std::string>& domains) {
  for (const std::string& domain : more)
    if (std::ranges::count(domains, domain) == 0) domains.push_back(domain);
}

std::vector<Prefix> prefixes_in(const RowSpec* on, const char* key) {
  return addresses_in_option(on == nullptr ? "" : join(on->texts(key), " "));
}

std::vector<Prefix> gateways_on(const Model& model, const Row& on) {
  if (model.links_of(on).empty()) return prefixes_in(on.spec(), "gateway");
  std::vector<Prefix> networks;
  for (const Link& link : model.links_of(on))
    std::ranges::copy(networks_of(*link.router_port), std::back_inserter(networks));
  return networks;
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

int preference_in(const std::string& word) {
  return word.starts_with("HIGH") ? 2 : word.starts_with("LOW") ? 0 : 1;
}

}  // namespace

std::optional<int> announced_mtu(const Row& on) {
  if (const auto given = on.number("mtu")) return static_cast<int>(*given);
  return on.text("physnet").empty() ? std::optional(kOverlayMtu) : std::nullopt;
}

std::optional<int> mtu_of_switch(const Row& on) {
  const std::optional<int> offered = number_in<int>(on.entry("dhcp-options", "mtu"));
  return offered ? offered : announced_mtu(on);
}

bool has_resolver_option(const Row& on) {
  return !on.entry("dhcp-options", "dns_server").empty() || !on.entry("dhcpv6-options", "dns_server").empty();
}

Ip link_local_of(Mac mac) {
  return eui64_address({{true, Number{0xfe80} << 112U}, 64}, mac);
}

std::vector<Prefix> addresses_in_option(const std::string& value) {
  std::vector<Prefix> addresses;
  for (const std::string& word : words_in_option(value))
    if (const auto prefix = Prefix::parse(word)) addresses.push_back(*prefix);
  return addresses;
}

Offer dhcp_offer(const Row& options) {
  Offer offer;
  offer.subnet = Prefix::parse(options.text("cidr"));
  offer.server = Ip::parse(options.option("server_id"));
  if (const std::vector<Prefix> routers = addresses_in_option(options.option("router")); !routers.empty())
    offer.router = routers.front().address;
  offer.routes = classless_routes(options);
  offer.has_classless_routes = !offer.routes.empty();
  // A client that gets classless routes ignores the option `router` (RFC 3442).
  if (offer.routes.empty() && offer.router) offer.routes.push_back(default_route_by(*offer.router));
  append_ips(options.option("dns_server"), offer.dns_servers);
  for (const char* const name : {"domain_search_list", "domain_name", "domain_search"})
    append_domains(words_in_option(options.option(name)), offer.search_domains);
  offer.mtu = number_in<int>(options.option("mtu"));
  return offer;
}

bool advertises_slaac(const Row& router_port) {
  const std::string& mode = router_port.entry("ipv6-ra-configs", "address_mode");
  return mode == "slaac" || mode == "dhcpv6_stateless";
}

Offer advertised_offer(const Model& model, const Row& on) {
  Offer offer;
  std::vector<std::pair<int, HostRoute>> routes;  // each with its preference
  for (const Link& link : model.links_of(on)) {
    const auto setting = [&](const char* key) { return link.router_port->entry("ipv6-ra-configs", key); };
    append_ips(setting("rdnss"), offer.dns_servers);
    append_domains(words_in_option(setting("dnssl")), offer.search_domains);
    const auto mac = parse_mac(link.router_port->text("mac"));
    if (setting("address_mode").empty() || !link.is_enabled() || !mac) continue;
    routes.emplace_back(preference_in(setting("router_preference")), default_route_by(link_local_of(*mac)));
    for (const std::string& entry : split(setting("route_info"), ','))
      if (const auto prefix = Prefix::parse(entry.substr(entry.find('-') + 1)))
        routes.push_back({preference_in(entry), {prefix->network(), link_local_of(*mac)}});
    if (const auto mtu = number_in<int>(setting("mtu"))) offer.mtu = mtu;
  }
  // A host prefers the routers with the highest preference for each prefix (RFC 4191).
  std::map<Prefix, int> best;
  for (const auto& [preference, route] : routes)
    best[route.prefix] = std::max(best[route.prefix], preference);
  for (const auto& [preference, route] : routes)
    if (preference == best.at(route.prefix)) offer.routes.push_back(route);
  return offer;
}

SwitchHosts::SwitchHosts(const Model& model, const Row& on)
    : model_(&model),
      on_(&on),
      spec_(on.spec()),
      subnets_(prefixes_in(spec_, "subnet")),
      routers_(gateways_on(model, on)),
      advertised_(advertised_offer(model, on)) {}

const Offer& SwitchHosts::offer_to(const Row& port, bool v6) {
  const Row* options = model_->reference(port, v6 ? "dhcpv6-options" : "dhcpv4-options");
  const auto [offer, is_new] = offers_.try_emplace(options);
  if (is_new && options != nullptr) offer->second = dhcp_offer(*options);
  return offer->second;
}

std::optional<Prefix> SwitchHosts::configured_subnet(const Ip& ip) const {
  for (const NetworkIndex* index : {&subnets_, &routers_})
    if (const auto found = index->first_containing(ip)) return index->at(*found).network();
  return std::nullopt;
}

/// OVN answers only a port that has an address in `cidr`.
std::optional<int> SwitchHosts::link_mtu(const Row& port) {
  const Offer& offer = offer_to(port, false);
  const auto is_served = [&](const Ip& ip) { return offer.subnet && offer.subnet->contains(ip); };
  if (offer.mtu && (is_dynamic(port) || std::ranges::any_of(ips_of(port), is_served))) return offer.mtu;
  return spec_ == nullptr || spec_->texts("subnet").empty() ? std::nullopt : mtu_of_switch(*spec_);
}

HostAddress SwitchHosts::learned_address(const Row& port, const Ip& ip, Mac mac) {
  HostAddress address{.ip = ip, .mac = mac, .subnet = configured_subnet(ip), .mtu = link_mtu(port)};
  if (const Offer& offer = offer_to(port, false); offer.subnet && offer.subnet->contains(ip)) {
    address.subnet = offer.subnet->network();
    address.routes = offer.routes;
  } else if (ip.v6 && !advertised_.routes.empty()) {
    address.routes = advertised_.routes;
    // Linux ignores an advertised MTU that exceeds that of the interface.
    if (advertised_.mtu) address.mtu = std::min(*advertised_.mtu, address.mtu.value_or(*advertised_.mtu));
  }
  if (const auto ipam = address.subnet ? std::nullopt : Prefix::parse(on_->entry("other-config", "subnet"));
      ipam && ipam->contains(ip))
    address.subnet = ipam->network();
  if (!address.mtu && !model_->localnets_of(*on_).empty()) address.mtu = kEthernetMtu;
  return address;
}

std::vector<HostAddress> SwitchHosts::learned_addresses(const Row& port) {
  std::vector<HostAddress> addresses;
  for (const auto& [mac, ips] : addresses_of(port))
    for (const Prefix& own : ips)
      if (mac && own.address.is_unicast() &&
          std::ranges::count(addresses, own.address, &HostAddress::ip) == 0)
        addresses.push_back(learned_address(port, own.address, *mac));
  return addresses;
}

std::optional<Ip> SwitchHosts::learned_resolver(const Row& port) {
  for (const Offer* offer : {&offer_to(port, false), &offer_to(port, true), &std::as_const(advertised_)})
    if (!offer->dns_servers.empty()) return offer->dns_servers.front();
  return std::nullopt;
}

std::vector<Prefix> SwitchHosts::static_addresses(const Row& port, int mtu) {
  constexpr int kLeastMtuForIpv6 = 1280;
  const std::optional<Mac> mac = parse_mac(mac_of(port));
  std::vector<Prefix> addresses;
  for (const PortAddress& entry : addresses_of(port))
    for (const auto& [ip, length] : entry.ips) {
      if (!mac || entry.mac != mac || (ip.v6 && mtu < kLeastMtuForIpv6)) continue;
      std::optional<Prefix> subnet = configured_subnet(ip);
      if (!subnet) subnet = offer_to(port, false).subnet;
      if (subnet && subnet->contains(ip)) addresses.push_back({ip, subnet->length});
    }
  return addresses;
}

std::vector<std::string> SwitchHosts::default_ips(const Row& port, int mtu) {
  std::vector<std::string> texts;
  std::ranges::transform(static_addresses(port, mtu), std::back_inserter(texts), cidr_text);
  return texts;
}

/// The host may be the gateway itself.
std::optional<Ip> SwitchHosts::router_in(const Prefix& own) {
  const std::vector<std::size_t>& inside = routers_.inside(own);
  if (inside.empty() || routers_.at(inside.front()).address == own.address) return std::nullopt;
  return routers_.at(inside.front()).address;
}

std::string SwitchHosts::gateway_of(const std::string& ip) {
  const std::optional<Prefix> own = Prefix::parse(ip);
  const std::optional<Ip> router = own ? router_in(*own) : std::nullopt;
  return router ? router->text() : "";
}

void SwitchHosts::add_routes(const Row& port, HostSettings& settings) {
  const Offer& offer = offer_to(port, false);
  std::vector<std::optional<Ip>> gateways{offer.router, offer_to(port, true).router};
  for (const Prefix& address : settings.addresses) gateways.push_back(router_in(address));
  if (offer.has_classless_routes) settings.routes = offer.routes;
  const std::vector<Ip> own = ips_of(port);
  for (const bool v6 : {false, true})
    for (const std::optional<Ip>& gateway : gateways) {
      if (!gateway || gateway->v6 != v6 || std::ranges::count(own, *gateway) > 0) continue;
      settings.gateways.push_back(*gateway);
      if (v6 || !offer.has_classless_routes) settings.routes.push_back(default_route_by(*gateway));
      break;
    }
  std::erase_if(settings.routes, [&](const HostRoute& route) {
    return route.gateway && std::ranges::count(own, *route.gateway) > 0;
  });
}

void SwitchHosts::add_resolvers(const Row& port, HostSettings& settings) {
  for (const bool v6 : {false, true}) {
    std::ranges::copy(offer_to(port, v6).dns_servers, std::back_inserter(settings.dns_servers));
    append_domains(offer_to(port, v6).search_domains, settings.search_domains);
  }
  settings.advertised_dns_servers = advertised_.dns_servers;
  append_domains(advertised_.search_domains, settings.search_domains);
  if (spec_ == nullptr) return;
  if (settings.dns_servers.empty()) append_ips(join(spec_->texts("dns-servers"), " "), settings.dns_servers);
  if (settings.search_domains.empty()) settings.search_domains = words_in_option(spec_->text("dns-domain"));
}

HostSettings SwitchHosts::settings_of(const Row& port) {
  HostSettings settings;
  settings.mtu = link_mtu(port);
  if (!settings.mtu && model_->localnets_of(*on_).empty()) settings.mtu = kOverlayMtu;
  settings.addresses = static_addresses(port, settings.mtu.value_or(kEthernetMtu));
  add_routes(port, settings);
  add_resolvers(port, settings);
  return settings;
}

}  // namespace kiln::network
