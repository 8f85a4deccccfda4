#pragma once

#include <string>
#include <vector>

#include "checks/forwarding.h"

/// A subnet is inside only for the hosts whose routers reach it. For all others, an outside host can have
/// its addresses.

namespace kiln::checks {

/// Stands for the link-local addresses of the hosts on a physical network.
inline constexpr Ip kOutsideLinkLocal{true, Number{0xfe80} << 112 | 0x77};

class OutsideHosts {
 public:
  /// `forwarding` must outlive this object.
  explicit OutsideHosts(const Forwarding& forwarding) : forwarding_(forwarding) {}

  /// False if `end`, or every host behind it, reaches this address within OVN.
  bool may_have(const Ip& ip, const End& end) const;
  /// Equal for two outside addresses that the rows between `end` and the outside treat alike.
  std::string signature(const Ip& ip, const End& end) const;

 private:
  std::vector<End> hosts_behind(const End& end) const;

  const Forwarding& forwarding_;
};

}  // namespace kiln::checks
