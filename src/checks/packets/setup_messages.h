#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip.h"
#include "checks/probes/probe.h"
#include "network/frame.h"

/// The messages of DHCP, router discovery and DNS, as far as a host needs them.

namespace kiln::checks {

/// Turns the request of a probe that is not a connection into the message of its exchange.
void write_setup_message(const Probe& probe, Mac mac, Frame& frame);

/// What DHCP, DHCPv6 or a router advertisement tells a host.
struct Offer {
  std::optional<Ip> address = {};
  std::optional<Ip> gateway = {};  ///< of DHCP
  std::optional<int> mtu = {};
  bool is_default_router = false;
  bool asks_for_dhcpv6 = false;
  std::vector<Prefix> autonomous = {};  ///< the prefixes for SLAAC
};
/// Returns nothing for a message that is truncated, or of another type.
std::optional<Offer> read_offer(Exchange exchange, std::string_view payload);

/// The addresses in the answer to a query for A or AAAA records.
std::vector<Ip> read_dns_answer(std::string_view payload);
/// The answer of a simulated resolver.
std::string empty_dns_answer(std::string query);

}  // namespace kiln::checks
