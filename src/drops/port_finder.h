#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "drops/acl_log.h"
#include "network/model.h"
#include "network/routing_table.h"

namespace kiln::drops {

/// The sender or the receiver of a flow.
struct Endpoint {
  std::string address;        ///< the IP address, else the MAC address, else ""
  std::string port = {};      ///< the label of its switch port, or ""
  bool owns_address = false;  ///< the address is assigned to that port
  auto operator<=>(const Endpoint&) const = default;
};

/// Finds the switch ports behind the addresses in a log line. The line names neither port nor switch, and
/// tenants may use the same addresses, so an address is always looked up from a known switch.
class PortFinder {
 public:
  /// The model must outlive it.
  explicit PortFinder(const network::Model& model);

  /// The ports with this MAC address. Of several, those that also have the IP address are preferred.
  std::vector<const network::Row*> ports_with_mac(const PacketEnd& end) const;
  /// Names one side of a packet that was logged on the switch `on`, which is null if it is unknown.
  Endpoint endpoint(const PacketEnd& end, const network::Row* on);

 private:
  using Rows = std::set<const network::Row*>;

  const network::Row* owner(const network::Row& on, const Ip& ip);
  void add_owners(const network::Row& on, const Ip& ip, Rows& owners) const;
  void follow_routes(const network::Row& router, const Ip& ip, Rows& visited, Rows& owners);

  const network::Model& model_;
  std::multimap<Mac, const network::Row*> by_mac_;
  std::map<const network::Row*, network::RoutingTable> tables_;  ///< by router
};

}  // namespace kiln::drops
