#include "config/sugar/security_exceptions.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/ip.h"
#include "catalog/catalog.h"
#include "config/sugar/wiring.h"
#include "network/host_settings.h"
#include "network/recipes/security_acls.h"

namespace kiln::config {
namespace {

constexpr int kDnsPort = 53;

const RowSpec& switch_of(Expansion& to, const RowSpec& port) {
  return *to.desired().find(catalog::logical_switch(), port.parent);
}

/// What the DHCP option sets of these ports offer.
std::vector<network::Offer> offers_to(Expansion& to, const Members& members) {
  std::set<std::string> names;
  for (const RowSpec* port : members)
    names.insert({port->text("dhcpv4-options"), port->text("dhcpv6-options")});
  std::vector<network::Offer> offers;
  for (const std::string& name : names)
    if (const RowSpec* set = to.desired().find(catalog::dhcp_options(), name))
      offers.push_back(network::dhcp_offer(*set));
  return offers;
}

/// The members that another DHCP server than OVN may serve, by switch.
std::map<std::string, Members> externally_served(Expansion& to, const Members& members) {
  std::map<std::string, Members> served;
  for (const RowSpec* port : members) {
    if (!port->text("dhcpv4-options").empty()) continue;
    const RowSpec& on = switch_of(to, *port);
    if (on.places.has("dhcp-servers") ||
        (port->text("dhcpv6-options").empty() && (!on.flag("dhcp") || ips_of(*port).empty())))
      served[on.name].push_back(port);
  }
  return served;
}

std::set<std::string> ip4_subnets_of(Expansion& to, const RowSpec& on) {
  std::set<std::string> subnets;
  for (const Prefix& subnet : subnets_of(to.model(), on))
    if (!subnet.address.v6) subnets.insert(subnet.text());
  return subnets;
}

/// The IPv4 servers and relays of a switch. On a switch with no known subnet, they can have any address.
std::set<std::string> external_servers(Expansion& to, const RowSpec& on) {
  if (on.places.has("dhcp-servers")) {
    return {on.texts("dhcp-servers").begin(), on.texts("dhcp-servers").end()};
  }
  std::set<std::string> servers = ip4_subnets_of(to, on);
  if (servers.empty()) return {"0.0.0.0/0"};
  for (const network::Link& link : to.model().links_of(to.model().at(on)))
    if (const network::Row* relay = to.model().reference(*link.router_port, "dhcp-relay"))
      servers.insert(relay->text("servers"));
  return servers;
}

}  // namespace

std::string dhcp_request_match(Expansion& to, const Members& members) {
  if (!to.has_defaults(2))
    return "((ip4 && udp.src == 68 && udp.dst == 67) || (ip6 && udp.src == 546 && udp.dst == 547))";
  std::set<std::string> servers;
  for (const network::Offer& offer : offers_to(to, members))
    if (offer.server && !offer.server->v6) servers.insert(offer.server->text());
  std::vector<std::string> others;
  for (const auto& [name, ports] : externally_served(to, members)) {
    const std::set<std::string> own = external_servers(to, switch_of(to, *ports.front()));
    if (!own.empty()) others.push_back(port_term("inport", ports) + " && " + network::dhcp_requests(own));
  }
  others.insert(others.begin(), network::dhcp_requests(std::move(servers)));
  return network::any_of_terms(others);
}

std::string dhcp_reply_match(Expansion& to, const Members& members) {
  const std::map<std::string, Members> served = externally_served(to, members);
  if (served.empty()) return "";
  if (!to.has_defaults(2))
    return "((ip4 && udp.src == 67 && udp.dst == 68) || (ip6 && udp.src == 547 && udp.dst == 546))";
  std::vector<std::string> terms;
  for (const auto& [name, ports] : served) {
    network::PeerAddresses servers;
    for (const std::string& server : external_servers(to, switch_of(to, *ports.front())))
      servers.add(false, server);
    if (!servers.empty())
      terms.push_back(port_term("outport", ports) + " && " + network::dhcp_replies(servers.term("src")));
  }
  return terms.empty() ? "" : network::any_of_terms(terms);
}

std::string resolver_match(Expansion& to, const Members& members) {
  std::set<Ip> resolvers;
  for (const network::Offer& offer : offers_to(to, members))
    resolvers.insert(offer.dns_servers.begin(), offer.dns_servers.end());
  std::set<const network::Row*> switches;
  for (const RowSpec* port : members) switches.insert(&to.model().at(switch_of(to, *port)));
  for (const network::Row* on : switches) {
    for (const std::string& text : on->texts("dns-servers")) resolvers.insert(valid_ip(text));
    for (const Ip& ip : network::advertised_offer(to.model(), *on).dns_servers) resolvers.insert(ip);
  }
  std::map<int, network::PeerAddresses> by_port;
  for (const Ip& ip : resolvers) by_port[kDnsPort].add(ip.v6, ip.text());
  // Egress rules see the backend of a load balancer.
  for (const Ip& resolver : resolvers)
    for (const network::Translation* vip : to.model().translations().vips_in(Prefix::of(resolver), switches))
      if (vip->outer.port == 0 || vip->outer.port == kDnsPort)
        for (const auto& [ip, port] : vip->inner) by_port[port == 0 ? kDnsPort : port].add(ip.v6, ip.text());
  std::vector<std::string> terms;
  terms.reserve(by_port.size());
  for (const auto& [port, servers] : by_port)
    terms.push_back(fmt::format("{0} && (udp.dst == {1} || tcp.dst == {1})", servers.term("dst"), port));
  return terms.empty() ? "" : network::any_of_terms(terms);
}

std::string vrrp_match(const std::vector<SharedAddress>& shared, const Members& members, bool is_ingress) {
  if (shared.empty()) return "";
  const std::set<const RowSpec*> own(members.begin(), members.end());
  std::set<std::string> terms;
  for (const SharedAddress& address : shared) {
    const Members& peers = address.vrrp_peers;
    if (std::ranges::none_of(peers, [&](const RowSpec* port) { return own.contains(port); })) continue;
    network::PeerAddresses destinations;
    destinations.add(false, "224.0.0.18");
    destinations.add(true, "ff02::12");
    for (const RowSpec* port : peers)
      for (const Ip& ip : ips_of(*port)) destinations.add(ip.v6, ip.text());
    terms.insert(port_term("inport", peers) + " && " +
                 (is_ingress ? port_term("outport", peers) : destinations.term("dst")));
  }
  return terms.empty() ? "" : "ip.proto == 112 && " + network::any_of_terms({terms.begin(), terms.end()});
}

}  // namespace kiln::config
