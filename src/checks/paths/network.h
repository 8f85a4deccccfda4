#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "checks/probes/host.h"
#include "checks/probes/probe.h"
#include "model/spec.h"
#include "network/model.h"
#include "ovsdb/value.h"

namespace kiln::checks {

/// A router's port, as the hosts on its switch see it.
struct RouterLink {
  Uuid router;
  Mac mac = 0;
  std::vector<Prefix> networks = {};
  const network::Row* row = nullptr;  ///< the router port
  Port port = {};                     ///< the switch port that leads to it, with the router's addresses
  bool is_distributed = false;        ///< see network::is_distributed()

  bool has_in_subnet(const Ip& ip) const {
    return std::ranges::any_of(networks, [&](const Prefix& own) { return own.contains(ip); });
  }
  /// True if this is a default route by that router port.
  bool takes_default(const HostRoute& route) const {
    return route.prefix.length == 0 && route.gateway &&
           (port.is_assigned(*route.gateway) || route.gateway == link_local_of(mac));
  }
};

/// A port that leads to hosts outside OVN: a localnet port, or an `l2gateway` or `vtep` port for unknown
/// addresses.
struct Localnet {
  std::string physnet;  ///< "" unless it is a localnet port
  int vlan = 0;
  std::string interface = {};  ///< where the hosts are simulated: outside_interface(), or a port's label
  Port port = {};
};

/// The name of a physical network's interface. No port's label contains a space.
inline std::string outside_interface(const std::string& physnet) {
  return "physical network " + physnet;
}

/// The MAC address of every host on a physical network.
inline constexpr Mac kOutsideMac = 0x026b696c6e01;

struct Switch {
  std::string label;
  std::vector<RouterLink> routers = {};
  std::vector<Localnet> localnets = {};
  std::vector<const Port*> hosts = {};
  std::vector<const Port*> sharing = {};  ///< the ports that have Port::allowed
  const Port* unsecured = nullptr;        ///< one of those without port security
};

using network::Translation;

/// A static route, or a policy that reroutes.
struct Route {
  Prefix prefix;
  Ip next_hop;
};

/// The logical networks of a northbound database, indexed for probes, and named as in the configuration.
class Network {
 public:
  /// `desired` supplies workloads and source locations.
  Network(ovsdb::Tables tables, Desired desired);
  Network(const Network&) = delete;
  Network& operator=(const Network&) = delete;

  const Desired& desired() const { return desired_; }
  const ovsdb::Tables& tables() const { return tables_; }
  const network::Model& model() const { return model_; }
  /// Empty if there is no such table.
  const ovsdb::Table& table(const std::string& name) const;

  /// By label.
  const std::map<std::string, Port>& ports() const { return ports_; }
  const std::map<Uuid, Switch>& switches() const { return switches_; }
  /// The switches that have a way to the outside.
  const std::vector<std::pair<Uuid, const Switch*>>& physical_switches() const { return physical_switches_; }
  /// Without the VIPs of SCTP, which no probe uses.
  const std::vector<Translation>& translations() const { return translations_.all(); }
  const std::vector<Route>& routes() const { return routes_; }
  /// The subnets of the switches that have no localnet port, and of the links that kiln generates between
  /// routers.
  const std::set<Prefix>& inner_subnets() const { return inner_subnets_; }
  /// The addresses of ports, router ports, NAT rules and load balancers.
  const std::set<Ip>& own_addresses() const { return own_addresses_; }

  /// The ports that an endpoint names, if the configuration does not define that name.
  const std::set<Uuid>& unmanaged_ports(const Selector& selector) const;
  /// The ports of the group or switch that an endpoint names, by their labels.
  const std::vector<const Port*>& members_of(const Selector& selector) const;
  /// The addresses in the sets that OVN derives from a port group. They lack those that only a host knows.
  std::vector<Ip> group_addresses(const std::string& group) const;
  std::vector<const Port*> owners(const Ip& ip) const;
  /// The ports of a switch that can answer for an address which none of them is assigned.
  std::vector<const Port*> holders(const Uuid& on, const Ip& ip) const;
  /// The owners of an address, and its holders on every switch.
  std::vector<const Port*> users(const Ip& ip) const;
  /// The switches with a way to the outside on which a port or a router answers for this address.
  std::vector<Uuid> physical_owners(const Ip& ip) const;
  /// True if the router has this address on a port, in a NAT rule or in a load balancer.
  bool is_address_of_router(const Uuid& router, const Ip& ip) const {
    return router_addresses_.contains({router, ip});
  }
  bool is_translated(const Ip& ip) const { return !translations_.from(ip).empty(); }
  /// True if the switches are one broadcast domain.
  bool share_link(const Uuid& one, const Uuid& other) const;
  /// True if a host on this interface and VLAN answers ARP and neighbour discovery for the address.
  bool outside_answers(const std::string& interface, int vlan, const Ip& ip) const;
  /// True for the MAC address of the outside, and for those that static bindings give outside addresses.
  bool is_outside_mac(Mac mac) const { return outside_macs_.contains(mac); }
  /// The translations of connections to this address and service.
  std::vector<const Translation*> translations_of(const Ip& ip, const Service& service) const;
  /// The same for all services.
  std::vector<const Translation*> translations_of(const Ip& ip) const { return translations_.from(ip); }
  /// The translations that can lead to this address.
  std::vector<const Translation*> translations_to(const Ip& ip) const { return translations_.to(ip); }
  /// Every address and port that NAT or load balancers lead to from this one, in any number of steps.
  std::vector<Via> translated_from(const Via& outer, Protocol protocol) const;
  /// True if the address belongs to no row and to no inner subnet.
  bool is_outside(const Ip& ip) const;
  /// True if a localnet port, or a route through a port, can lead to outside addresses.
  bool has_outside() const;
  bool is_router_mac(Mac mac) const { return router_macs_.contains(mac); }
  /// True if the router port with this MAC address reaches `destination` through a gateway that does not
  /// learn routes from OVN, and `source` is not in that gateway's network.
  bool needs_route_back(Mac router_mac, const Ip& source, const Ip& destination) const;

  /// Names a row of any table. `detail` is left empty.
  Hop name_of(const std::string& table_name, const Uuid& uuid) const;
  std::string title_of(const network::Row& row) const {
    return name_of(row.kind->table, row.uuid).title_with_place();
  }

 private:
  void read_routers();

  void read_port(network::SwitchHosts& hosts, const network::Row& row, const WorkloadSpec* workload);
  void read_links(const network::Row& row, const std::map<Uuid, std::set<std::string>>& groups);

  void read_ports();
  void index_physical_owners();
  void index_addresses();
  const ovsdb::Row& row_of(const std::string& table_name, const Uuid& uuid) const;

  ovsdb::Tables tables_;
  Desired desired_;
  network::Model model_;
  network::Translations translations_;
  std::map<std::string, Port> ports_;
  std::map<Uuid, Switch> switches_;
  std::vector<std::pair<Uuid, const Switch*>> physical_switches_;
  std::vector<Uuid> sharing_switches_;

  std::vector<Route> routes_;
  std::set<Prefix> inner_subnets_;
  std::set<int> inner_lengths_;
  std::set<Ip> own_addresses_;
  std::set<Mac> router_macs_;
  std::set<Mac> outside_macs_;
  std::set<std::pair<Uuid, Ip>> router_addresses_;
  std::set<std::pair<Ip, Uuid>> physical_owners_;
  std::set<std::string> protocol_ports_;        ///< ports of routing daemons, which are not endpoints
  std::map<std::string, std::size_t> aliases_;  ///< how many ports have each alias
  mutable std::map<std::pair<Selector::Kind, std::string>, std::set<Uuid>> selected_;
  std::map<std::pair<Selector::Kind, std::string>, std::vector<const Port*>> members_;
  std::multimap<Ip, const Port*> owners_;
};

/// The value of a key in `options`, or "".
std::string option_in(const ovsdb::Row& row, const char* key);
/// The options of NB_Global without those that ovn-northd writes, which differ between any two databases.
TextMap global_options(const ovsdb::Tables& tables);
/// The table of this name, or an empty one.
const ovsdb::Table& table_in(const ovsdb::Tables& tables, const std::string& name);

}  // namespace kiln::checks
