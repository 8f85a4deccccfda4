#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/places.h"
#include "model/traffic.h"

/// `[security-groups]`: stateful firewalls that config/sugar/security_groups.cc expands to ACLs.

namespace kiln {

/// Allows traffic. Without a protocol it allows all of IP.
struct SecurityRule {
  std::vector<std::string> peers;   ///< the sources of ingress, or the destinations of egress; empty: all
  std::vector<std::string> except;  ///< left out of `peers`
  std::vector<PortRange> tcp;
  std::vector<PortRange> udp;
  std::vector<PortRange> sctp;
  bool icmp = false;
  std::vector<IcmpType> icmp_types;  ///< empty: all
  std::optional<int> protocol;       ///< an IP protocol number
  bool log = false;
  int order = 0;
  Places places;
};

/// The two directions have different keys for `peers`.
struct IngressRule : SecurityRule {};
struct EgressRule : SecurityRule {};

struct SecurityGroupSpec {
  std::string name;
  std::vector<IngressRule> ingress;
  std::vector<EgressRule> egress;
  bool log = false;
  std::string mode = "enforce";   ///< or "audit"
  std::string allow_dns = "any";  ///< or "dns-servers", "none"
  bool exclusive = false;
  bool protect = false;
  std::string moved;  ///< its previous name, or ""
  Places places;

  /// An empty list of egress rules denies everything, but a missing one allows everything.
  bool filters_egress() const { return places.has("egress"); }
};

}  // namespace kiln
