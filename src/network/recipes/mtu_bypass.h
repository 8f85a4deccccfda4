#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "base/ip.h"
#include "model/row.h"
#include "network/recipes/match_text.h"
#include "network/recipes/security_acls.h"

namespace kiln::network {

/// The default MTU limit of a gateway is for the router's smallest networks. Packets that may be for a larger
/// network bypass it, also if their address is shared with a small one.
class MtuBypass {
 public:
  /// A guest with larger frames than the outside takes still needs the error for what it sends.
  void add_network(const Prefix& network, bool fits_outside) {
    larger_.push_back(network);
    targets_.add(network.address.v6, network.text());
    if (fits_outside) sources_.add(network.address.v6, network.text());
  }
  /// Add the networks first.
  void add_translation(const Ip& outer, const Prefix& inner) {
    if (std::ranges::any_of(larger_,
                            [&](const Prefix& one) { return one.includes(inner) || inner.includes(one); }))
      targets_.add(outer.v6, outer.text());
  }
  bool empty() const { return larger_.empty(); }

  /// For the router port with this name. From another chassis, packets reach the gateway through a tunnel,
  /// which has the limit of the overlay.
  TextMap options(const std::string& port) const {
    const std::string outgoing =
        " || (" + sources_.term("src") + " && is_chassis_resident(" + match_string("cr-" + port) + "))";
    return {{"gateway_mtu_bypass", targets_.term("dst") + (sources_.empty() ? "" : outgoing)}};
  }

 private:
  std::vector<Prefix> larger_;
  PeerAddresses sources_;
  PeerAddresses targets_;
};

}  // namespace kiln::network
