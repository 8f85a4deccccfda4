#pragma once

#include <vector>

#include "base/ip.h"
#include "config/sugar/expand.h"
#include "model/row.h"

/// Addresses that a port may use besides its own: `shared-addresses`, and single hosts of its own overlay
/// subnet in `allowed-addresses`.

namespace kiln::config {

struct SharedAddress {
  Ip ip;
  std::vector<const RowSpec*> users;       ///< the ports that may send from it, or have it
  std::vector<const RowSpec*> vrrp_peers;  ///< those that have it in `shared-addresses`
};

/// Adds `shared-addresses` to `allowed-addresses`, so that they are not allocated.
void allow_shared_addresses(Expansion& to);
/// Lists them for each switch, and reports those that cannot work. Ports must have their addresses.
std::vector<SharedAddress> check_shared_addresses(Expansion& to);

}  // namespace kiln::config
