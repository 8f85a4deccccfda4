#pragma once

#include <algorithm>
#include <string>

#include "model/row.h"

/// The options that kiln sets on routers and their ports. The shorthands and the network provider share them.
///
/// They follow Neutron, Incus, Kube-OVN and ovn-kubernetes. These options of theirs are left out:
///
/// - `dynamic_neigh_routers`: ovn-kubernetes turns it off on gateways. It costs an ARP exchange for each
/// first
///   packet between routers, and saves flows only where many routers share a switch.
/// - `redirect-type=bridged` (Neutron): it is for distributed floating IPs, and kiln's are on the gateway.
/// - `mcast_snoop` and the other multicast options: all four set them only on request.
/// - `localnet_learn_fdb`, `fdb_age_threshold`, `broadcast-arps-to-all-routers`: only Neutron has them, and
/// by
///   default it leaves OVN's behaviour as it is.
/// - `max_interval` and `min_interval` of router advertisements: their values range from 30 to 900 seconds.
///   OVN answers a solicitation at once, and its default of 600 is that of RFC 4861.
/// - `reject` and `ct_flush` of load balancers, and a control plane policy: each has one user. With `reject`,
/// a
///   client fails at once, instead of getting through when a backend returns.
/// - `requested-chassis` and `iface-id-ver`: they need the platform that starts the guest.
/// - `arp_proxy`: each uses it for a special case, such as routed addresses without a router.
/// - Ports of type `virtual` (Neutron, Kube-OVN): see shared_addresses.cc.

namespace kiln::network {

/// Learned neighbours expire, so a next hop that changes its MAC address is found again. ARP requests between
/// other hosts create no MAC bindings.
inline TextMap router_options() {
  return {{"always_learn_from_arp_request", "false"}, {"mac_binding_age_threshold", "300"}};
}

/// OVN does not fragment, so the sender of a larger packet must learn the MTU. There is no check for 0.
inline TextMap mtu_options(int mtu) {
  return mtu == 0 ? TextMap() : TextMap{{"gateway_mtu", std::to_string(mtu)}};
}

/// The limit for a gateway to networks with this least MTU. IPv6 needs 1280, which its own networks have.
inline int gateway_mtu_for(int least, bool has_ipv6) {
  return least == 0 || !has_ipv6 ? least : std::max(least, 1280);
}

/// For a router port on a physical network. If every chassis sent with the router's MAC address, that address
/// would flap between the ports of the physical switches. All inner networks of the router must be physical:
/// OVN routes from an overlay on the sender's chassis, which would then get no replies.
inline TextMap physical_network_options() {
  return {{"reside-on-redirect-chassis", "true"}};
}

/// For the switch port of a gateway. It announces its addresses, so that a floating IP works at once on
/// another router. OVN can announce only all virtual IPs or none, and private ones must not leak.
inline TextMap announcement_options(bool has_private_vips) {
  TextMap options{{"nat-addresses", "router"}};
  if (has_private_vips) options["exclude-lb-vips-from-garp"] = "true";
  return options;
}

}  // namespace kiln::network
