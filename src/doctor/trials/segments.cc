#include "doctor/trials/segments.h"

#include <algorithm>
#include <utility>

#include "base/number.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "network/address_owners.h"
#include "network/host_settings.h"
#include "network/ports.h"
#include "network/routing_table.h"
#include "network/translations.h"
#include "resources/nb/rows.h"

namespace kiln::doctor {
namespace {

class SegmentFinder {
 public:
  explicit SegmentFinder(const resources::Context& context) : model_(resources::live_model(context)) {}

  void add_guest(const Guest& guest) {
    node_of_port_[guest.port->name()] = guest.node->name;
    Segment* const segment = segment_of(*guest.port->parent);
    const network::Row* dhcp = model_.reference(*guest.port, "dhcpv4-options");
    if (segment == nullptr || dhcp == nullptr) return;
    if (const std::optional<Ip> router = dhcp_offer(*dhcp).router)
      add_user(*segment, *guest.port->parent, guest.node->name, true, {*router}, guest.mtu);
  }

  /// Call it after add_guest().
  void add_gateway(const health::LiveGateway& gateway) {
    const network::Row* port = model_.named(catalog::logical_router_port(), gateway.port);
    const network::Row* router =
        port != nullptr ? port->parent : model_.named(catalog::logical_router(), gateway.router);
    if (router == nullptr) return;
    const network::RoutingTable routes(model_, *router);
    for (const network::Link& link : model_.links_of(*router)) {
      Segment* const segment = segment_of(*link.on);
      if (segment == nullptr || !link.is_enabled() || (port != nullptr && port != link.router_port)) continue;
      segment->router_ports.insert(link.router_port->name());
      const int mtu = number_in<int>(link.router_port->option("gateway_mtu")).value_or(0);
      const std::set<Ip> hops = routes.next_hops_of(*link.router_port);
      for (const std::string& chassis : gateway.candidates)
        add_user(*segment, *link.on, chassis, gateway.active.value_or(chassis) == chassis, hops, mtu);
      if (const auto active = segment->users.find(gateway.active.value_or(""));
          active != segment->users.end())
        for (const Ip& hop : hops) active->second.active_ports[hop] = link.router_port;
      for (const auto& [ip, nat] : model_.nat_of(*router))
        if (const auto node = node_of_port_.find(nat->text("logical-port"));
            node != node_of_port_.end() && !nat->text("external-mac").empty() &&
            routes.port_for(ip) == link.router_port)
          add_user(*segment, *link.on, node->second, true, hops, mtu);
      add_addresses(link, gateway.active.value_or(""), hops, *segment);
    }
  }

  std::vector<Segment> take() && {
    std::vector<Segment> used;
    for (auto& [key, segment] : segments_)
      if (!segment.users.empty()) used.push_back(std::move(segment));
    return used;
  }

 private:
  /// Null for an overlay switch, and for one with several segments.
  Segment* segment_of(const network::Row& on) {
    const std::vector<const network::Row*>& localnets = model_.localnets_of(on);
    if (localnets.size() != 1) return nullptr;
    const std::pair key(network::physnet_of(*localnets.front()), network::vlan_of(*localnets.front()));
    const auto [at, is_new] = segments_.try_emplace(key, Segment{key.first, key.second});
    if (!is_new) return &at->second;
    for (const network::AddressUse& use : network::address_owners(model_, on)) {
      if (use.is_mac())
        at->second.macs.insert(static_cast<Mac>(use.value));
      else
        inside_.emplace(&at->second, use.ip());
    }
    return &at->second;
  }

  void add_user(Segment& segment, const network::Row& on, const HostName& host, bool is_active,
                const std::set<Ip>& hops, int mtu) {
    Segment::User& user = segment.users[host];
    if (!user.is_active) user.localnet = model_.localnets_of(on).front()->name();
    user.is_active = user.is_active || is_active;
    for (const Ip& hop : hops)
      if (!inside_.contains({&segment, hop})) user.next_hops[hop] = std::max(user.next_hops[hop], mtu);
  }

  void add_addresses(const network::Link& link, const HostName& active, const std::set<Ip>& hops,
                     Segment& segment) const {
    const std::vector<Prefix> networks = network::networks_of(*link.router_port);
    const auto add = [&](const Ip& ip, const network::Row* row) {
      const auto network =
          std::ranges::find_if(networks, [&](const Prefix& one) { return one.contains(ip); });
      if (network == networks.end()) return;
      Segment::Address address{row, link.router_port->name(),
                               parse_mac(network::mac_of(*link.router_port)).value_or(0),
                               row->column("external_mac").empty() ? active : "", hops};
      std::erase_if(address.next_hops, [&](const Ip& hop) { return !network->contains(hop); });
      // This option turns off the ARP replies for a VIP.
      if (row->option("neighbor_responder") != "none") segment.addresses.emplace(ip, std::move(address));
    };
    for (const Ip& ip : network::ips_of(*link.router_port)) add(ip, link.router_port);
    for (const auto& [ip, nat] : model_.nat_of(link.router())) add(ip, nat);
    for (const network::Translation& vip : vips_on(model_, link.router())) add(vip.outer.ip, vip.row);
  }

  const network::Model& model_;
  std::map<std::pair<std::string, int>, Segment> segments_;
  std::set<std::pair<const Segment*, Ip>> inside_;
  std::map<std::string, HostName> node_of_port_;
};

}  // namespace

std::vector<Segment> segments_in_use(const resources::Context& context, const std::vector<Guest>& guests) {
  SegmentFinder finder(context);
  for (const Guest& guest : guests) finder.add_guest(guest);
  for (const health::LiveGateway& gateway : health::live_gateways(context)) finder.add_gateway(gateway);
  return std::move(finder).take();
}

}  // namespace kiln::doctor
