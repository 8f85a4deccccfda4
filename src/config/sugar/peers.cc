#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/address_pool.h"
#include "base/assert.h"
#include "base/diag.h"
#include "base/ip.h"
#include "base/prefix_set.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/bgp.h"
#include "model/row.h"
#include "model/spec.h"

// `peers` of a router: a direct link to another router, and routes to its networks. Peering is not
// transitive.

namespace kiln::config {
namespace {

/// Each link takes two addresses of 169.254.64.0/18, and the two with the same number in an IPv6 network.
constexpr Number kPeerLinks = 8192;

std::string peer_link_address(Number link, int side, bool v6) {
  const Ip base = valid_ip(v6 ? "fd6b:696c:6e02::" : "169.254.64.0");
  // The IPv6 links are /126 networks without their first address, which is an anycast address.
  return Ip{v6, base.value + (v6 ? (4 * link) + 1 : 2 * link) + static_cast<Number>(side)}.text();
}

class Peering {
 public:
  explicit Peering(Expansion& to) : to_(to) {}

  void connect(const RowSpec& one, const RowSpec& other, const Span& place) {
    to_.at(place, fmt::format("peering of routers {} and {}", one.name, other.name));
    if (!add_destinations(one, other, place) || !add_destinations(other, one, place)) return;
    const std::optional<Ip> link =
        links_.allocate({{false, 0}, {false, kPeerLinks - 1}}, stable_number(one.name + '/' + other.name));
    KILN_ASSERT(link.has_value());
    add_side(one, other, link->value, 0);
    add_side(other, one, link->value, 1);
  }

 private:
  /// The networks that a router reaches.
  struct Destinations {
    std::vector<std::pair<Prefix, std::string>> owners;  ///< each with the router that has it
    PrefixSet all;

    void add(const std::set<Prefix>& networks, const std::string& owner) {
      for (const Prefix& network : networks) {
        owners.emplace_back(network, owner);
        all.insert(network);
      }
    }
  };

  /// Returns false if `router` already reaches one of the peer's networks in another way.
  bool add_destinations(const RowSpec& router, const RowSpec& peer, const Span& place) {
    const auto [known, is_new] = destinations_.try_emplace(router.name);
    if (is_new) known->second.add(networks_behind(to_.model(), to_.model().at(router)), router.name);
    const std::set<Prefix> networks = networks_behind(to_.model(), to_.model().at(peer));
    for (const Prefix& network : networks) {
      if (!known->second.all.overlaps(network)) continue;
      for (const auto& [other, owner] : known->second.owners)
        if (other.contains(network.address) || network.contains(other.address)) {
          to_.diags()
              .error("bad-address", place,
                     fmt::format("router `{}` cannot peer with `{}`: {} of `{}` overlaps {} of `{}`",
                                 router.name, peer.name, network.text(), peer.name, other.text(), owner))
              .help = "give the routers networks that do not overlap";
          return false;
        }
    }
    known->second.add(networks, peer.name);
    return true;
  }

  void add_side(const RowSpec& router, const RowSpec& peer, Number link, int side) {
    const std::string key = router.name + "/peer." + peer.name;
    to_.add(catalog::logical_router_port(), key,
            {{"networks", std::vector{peer_link_address(link, side, false) + "/31",
                                      peer_link_address(link, side, true) + "/126"}},
             {"peer", peer.name + "-peer." + router.name}});
    for (const Prefix& network : networks_behind(to_.model(), to_.model().at(peer)))
      to_.add(catalog::static_route(), key + '.' + as_key_part(network.text()),
              {{"ip-prefix", network.text()},
               {"nexthop", peer_link_address(link, 1 - side, network.address.v6)}});
  }

  Expansion& to_;
  AddressPool links_;
  std::map<std::string, Destinations> destinations_;  ///< by router
};

/// Either router, or both, may name the other.
std::map<std::pair<std::string, std::string>, Span> peerings_of(const Rows& routers) {
  std::map<std::pair<std::string, std::string>, Span> pairs;
  for (const auto& [name, router] : routers)
    for (const std::string& peer : router.texts("peers"))
      if (peer != name) pairs.emplace(std::minmax(name, peer), router.places.at("peers"));
  return pairs;
}

}  // namespace

bool check_peering_limit(const Desired& desired, Diags& diags) {
  Number count = 0;
  for (const auto& [names, place] : peerings_of(desired.rows_of(catalog::logical_router()))) {
    ++count;
    if (count > kPeerLinks)
      diags.error("expansion-too-large", place, "a configuration can have at most 8192 peerings").help =
          "connect the routers through a shared switch";
  }
  return count <= kPeerLinks;
}

void expand_peers(Expansion& to) {
  const Rows& routers = to.rows(catalog::logical_router());
  for (const auto& [name, router] : routers)
    for (const std::string& peer : router.texts("peers"))
      if (peer == name)
        to.diags()
            .error("bad-value", router.places.at("peers"), "router `" + name + "` names itself in `peers`")
            .help = "name another router";
  Peering peering(to);
  for (const auto& [names, place] : peerings_of(routers))
    peering.connect(routers.at(names.first), routers.at(names.second), place);
}

}  // namespace kiln::config
