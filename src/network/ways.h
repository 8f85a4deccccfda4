#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "network/model.h"
#include "network/routing_table.h"

/// Where the routers deliver a packet, whatever the filters admit.

namespace kiln::network {

/// The one who answers ARP or neighbour discovery for an address.
struct Neighbour {
  enum class Kind : std::uint8_t {
    nobody,
    guest,
    router,
    outside,  ///< no row has the address, and the switch has a physical network
    unknown,  ///< the rows cannot tell: a port may use any address, or a policy or BGP decides
  };
  Kind kind = Kind::nobody;
  const Row* port = nullptr;  ///< the switch port of a guest, or the port of a router
};

/// One way of a packet.
struct Way {
  Neighbour end;
  /// The route that each router chose. If one had no route, it is `stuck_at`.
  std::vector<const RoutingTable::Entry*> routes = {};
  const Row* stuck_at = nullptr;
  std::string why = {};  ///< if it ends at nobody

  bool is_dead() const { return end.kind == Neighbour::Kind::nobody; }
  bool is_discarded() const { return !routes.empty() && routes.back()->port == nullptr; }
};

/// A switch or router, and all those that are connected to it.
std::vector<const Row*> connected_to(const Model& model, const Row& start);

/// The model must outlive it.
class Ways {
 public:
  explicit Ways(const Model& model) : model_(model) {}

  const Model& model() const { return model_; }
  const RoutingTable& table(const Row& router);
  /// The switch of a router port, or null.
  const Link* link_of(const Row& router_port);
  /// On the segment of a switch. `asking` is a router, which does not answer itself.
  Neighbour neighbour(const Row& on, const Ip& ip, const Row* asking = nullptr);
  /// On the other side of a router port.
  Neighbour beyond(const Row& router_port, const Ip& ip);
  /// All ways of a packet that a router forwards, or that is sent on a switch. There is at least one.
  std::vector<Way> from(const Row& start, const Ip& destination);
  /// The next hops of a route or of a policy that reroutes, each with the port that leads to it.
  std::vector<std::pair<const Row*, Ip>> next_hops(const Row& rule);

 private:
  /// The ports of a switch that may use addresses which they do not list.
  struct Unlisted {
    std::vector<std::pair<Prefix, const Row*>> allowed;
    const Row* unrestricted = nullptr;
  };
  const Unlisted& unlisted(const Row& on);
  bool translates(const Row& router, const Ip& ip) const;
  void arrive(const Row& router_port, const Ip& destination, Way way, std::vector<Way>& ways);
  void route(const Row& router, const Ip& destination, const Way& way, std::vector<Way>& ways);

  const Model& model_;
  std::map<const Row*, RoutingTable> tables_;
  std::map<const Row*, const Link*> links_;  ///< by router port
  std::map<const Row*, Unlisted> unlisted_;
  /// By switch: the router ports with each address.
  std::map<const Row*, std::multimap<Ip, const Row*>> routers_;
};

}  // namespace kiln::network
