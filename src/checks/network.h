#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "checks/probe.h"
#include "model/spec.h"
#include "network/model.h"
#include "ovsdb/value.h"

namespace kiln::checks {

/// An IP address of a port, with the settings that a host on that port would have.
struct HostAddress {
  Ip ip;
  Mac mac = 0;
  std::optional<Prefix> subnet = {};  ///< from its workload, its DHCP options, a router port or the switch
  std::optional<Ip> gateway = {};     ///< from its workload or its DHCP options
  bool operator==(const HostAddress&) const = default;
};

/// A switch port that a host can be attached to.
struct Port {
  Uuid uuid;
  std::string name;   ///< in the northbound
  std::string label;  ///< "web/web1"; for an unmanaged port its alias if that is unique, or else its name
  Uuid on;            ///< its switch
  bool managed = false;
  std::vector<HostAddress> addresses = {};
  std::set<Mac> macs = {};
  std::set<std::string> groups = {};
  std::string workload = {};
  std::string node = {};  ///< of its workload
};

/// A router's port, as the hosts on its switch see it.
struct RouterLink {
  Uuid router;
  Mac mac = 0;
  std::vector<Prefix> networks = {};
};

struct Localnet {
  std::string physnet;
  int vlan = 0;
};

struct Switch {
  std::string label;
  std::vector<RouterLink> routers = {};
  std::vector<Localnet> localnets = {};
};

/// An address that OVN translates for incoming connections: of a DNAT rule, or a load balancer's VIP.
struct Translation {
  Via outer;  ///< port 0 means all ports and protocols
  Protocol protocol = Protocol::tcp;
  std::vector<Via> inner = {};
  std::optional<Uuid> router = {};  ///< set for NAT

  bool covers(const Service& service) const {
    return outer.port == 0 || (protocol == service.protocol && outer.port == service.port);
  }
};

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

  const Desired& desired() const { return desired_; }
  const ovsdb::Tables& tables() const { return tables_; }
  const network::Model& model() const { return model_; }
  /// Empty if there is no such table.
  const ovsdb::Table& table(const std::string& name) const;

  /// By label.
  const std::map<std::string, Port>& ports() const { return ports_; }
  const std::map<Uuid, Switch>& switches() const { return switches_; }
  const std::vector<Translation>& translations() const { return translations_; }
  const std::vector<Route>& routes() const { return routes_; }
  /// The subnets of the switches that have no localnet port.
  const std::set<Prefix>& inner_subnets() const { return inner_subnets_; }
  /// The addresses of ports, router ports, NAT rules and load balancers.
  const std::set<Ip>& own_addresses() const { return own_addresses_; }

  /// The ports that an endpoint names, if the configuration does not define that name.
  const std::set<Uuid>& unmanaged_ports(const Selector& selector) const;
  std::vector<const Port*> owners(const Ip& ip) const;
  /// The translations of connections to this address and service.
  std::vector<const Translation*> translations_of(const Ip& ip, const Service& service) const;
  /// The translations that can lead to this address.
  std::vector<const Translation*> translations_to(const Ip& ip) const;
  /// True if the address belongs to no row and to no inner subnet.
  bool is_outside(const Ip& ip) const;
  /// True if a localnet port, or a route through a port, can lead to outside addresses.
  bool has_outside() const;
  bool is_router_mac(Mac mac) const { return router_macs_.contains(mac); }
  /// True if the router port with this MAC address reaches `destination` through a gateway that does not
  /// learn routes from OVN.
  bool needs_route_back(Mac router_mac, const Ip& destination) const;

  /// Names a row of any table. `detail` is left empty.
  Hop name_of(const std::string& table_name, const Uuid& uuid) const;

 private:
  void read_routers();
  void read_switch(const network::Row& row);
  void read_port(const network::Row& row);
  void read_load_balancers();
  void read_workloads();
  void read_groups();
  void index_addresses();
  const ovsdb::Row& row_of(const std::string& table_name, const Uuid& uuid) const;

  ovsdb::Tables tables_;
  Desired desired_;
  network::Model model_;
  std::map<std::string, Port> ports_;
  std::map<Uuid, Switch> switches_;
  std::vector<Translation> translations_;
  std::vector<Route> routes_;
  std::set<Prefix> inner_subnets_;
  std::set<Ip> own_addresses_;
  std::set<Mac> router_macs_;
  std::set<std::string> protocol_ports_;        ///< ports of routing daemons, which are not endpoints
  std::map<std::string, std::size_t> aliases_;  ///< how many ports have each alias
  mutable std::map<std::pair<Selector::Kind, std::string>, std::set<Uuid>> selected_;
  std::multimap<Ip, std::string> owners_;
  std::multimap<Ip, std::size_t> by_outer_;
  std::multimap<Ip, std::size_t> by_inner_;
};

/// The value of a key in `options`, or "".
std::string option_in(const ovsdb::Row& row, const char* key);
/// The table of this name, or an empty one.
const ovsdb::Table& table_in(const ovsdb::Tables& tables, const std::string& name);

}  // namespace kiln::checks
