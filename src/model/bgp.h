#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/spec.h"

/// Names and numbers of BGP: docs/guides/bgp.md draws what they are of.

namespace kiln {

inline constexpr const char* kVrf = "kilnvrf";
/// What kiln's elements of ovn-bridge-mappings and dynamic-routing-port-mapping begin with.
inline constexpr const char* kBgpPrefix = "kiln-bgp-";
/// dynamic-routing-port-name of a router port that is to learn nothing: on OVN 25.03 one without learns all.
inline constexpr const char* kNoBgpLink = "kiln-bgp-none";

/// All that there is for one of `bgp.interfaces`.
struct BgpLink {
  std::string interface;
  std::string word;  ///< the same in at most 10 letters and digits, which every daemon takes
  std::string bridge;
  std::string veth;            ///< in the VRF
  std::string veth_peer;       ///< in the integration bridge
  std::string logical_switch;  ///< and the router port's name
  std::string physnet;         ///< and its dynamic-routing-port-name
  std::string mac;             ///< of router port and veth, which so have one link-local address
  std::string peer;            ///< its link-local address, or ""

  std::vector<std::string> addresses;  ///< of both the router port and the veth
  std::vector<BgpPeerSpec> numbered_peers;

  bool is_numbered() const { return !addresses.empty(); }
  std::string daemon_port() const { return logical_switch + "-daemon"; }
};
std::vector<BgpLink> bgp_links(const std::string& cluster, const NodeSpec& node);
/// The gateway router of the node. No node has a dot in its name.
std::string bgp_router(const std::string& node);
/// The node of a row that belongs to such a router or to its links, by the key of the row; or "".
std::string bgp_node_of(const std::string& key);
/// The router, and its HA chassis group, that carries the egress of `router` from `node` to the next node of
/// the uplink when `node` has no route for it.
std::string fallback_router(const std::string& router, const std::string& node);

/// The same for the same text, for ever.
std::uint32_t stable_number(const std::string& seed);
/// Likewise; locally administered.
std::string stable_mac(const std::string& cluster, const std::string& port);

struct AsnRange {
  std::int64_t first = 0;
  std::int64_t last = 0;
};
std::optional<AsnRange> read_asn_range(const std::string& text);
/// RFC 6793 and RFC 7300 keep the others.
bool is_usable_asn(std::int64_t asn);

}  // namespace kiln
