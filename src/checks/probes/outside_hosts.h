#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/paths/forwarding.h"

/// A subnet is inside only for the hosts whose routers reach it. For all others, an outside host can have
/// its addresses.

namespace kiln::checks {

/// Stands for the link-local addresses of the hosts on a physical network.
inline constexpr Ip kOutsideLinkLocal{true, Number{0xfe80} << 112 | 0x77};

class OutsideHosts {
 public:
  /// `forwarding` must outlive this object.
  /// With `is_exhaustive`, no address stands for another on its way through the rows.
  explicit OutsideHosts(const Forwarding& forwarding, bool is_exhaustive = false)
      : forwarding_(forwarding), is_exhaustive_(is_exhaustive) {}

  /// False if `end`, or every host behind it, reaches this address within OVN.
  bool may_have(const Ip& ip, const End& end) const;
  /// Equal for two outside addresses that the rows between `end` and the outside treat alike.
  std::string signature(const Ip& ip, const End& end) const;

 private:
  /// The signatures of the addresses that have been followed from one host, by the datapaths that they have
  /// passed, and then by what those make of them.
  using Followed = std::map<std::set<Uuid>, std::map<std::string, std::string>>;

  std::vector<End> hosts_behind(const End& end) const;
  std::optional<std::string> treatment(const Ip& ip, const End& host, const std::set<Uuid>& datapaths) const;
  std::string signature_for_host(const Ip& ip, const End& host) const;

  const Forwarding& forwarding_;
  bool is_exhaustive_;
  mutable std::map<End, Followed> followed_;
};

}  // namespace kiln::checks
