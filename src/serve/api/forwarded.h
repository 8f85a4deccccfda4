#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/ip.h"

namespace kiln::serve {

/// The reverse proxies whose headers say where a request comes from.
class TrustedProxies {
 public:
  explicit TrustedProxies(const std::vector<std::string>& networks);

  bool contains(const std::string& address) const;
  /// The last address on the way to `peer` that is not a trusted proxy. The headers are `Forwarded` (RFC
  /// 7239) and `X-Forwarded-For`. A proxy usually writes one and passes on what the client sent as the other,
  /// so neither counts if they disagree.
  std::string client_of(const std::string& peer, std::string_view forwarded,
                        std::string_view forwarded_for) const;

 private:
  std::string follow(std::string peer, const std::vector<std::string>& hops) const;

  std::vector<Prefix> networks_;
};

}  // namespace kiln::serve
