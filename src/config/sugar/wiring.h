#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/prefix_set.h"
#include "config/sugar/expand.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/gateways.h"
#include "network/ports.h"
#include "network/recipes/match_text.h"
#include "network/recipes/security_acls.h"
#include "network/translations.h"

/// Queries and text that several shorthands need.

namespace kiln::config {

using network::first_ip;
using network::ips_of;
using network::match_set;
using network::match_string;

/// The `subnet` of a switch, or else the networks of its router ports.
std::set<Prefix> subnets_of(const network::Model& model, const RowSpec& on);

/// The networks that the router reaches through `peers`.
std::set<Prefix> networks_of_peers(const Desired& desired, const RowSpec& router);

/// A policy or route that sends packets elsewhere than their destination alone would, or null.
const RowSpec* steering_row(const Desired& desired, const RowSpec& router);

/// The addresses that routers lead to. It reads the ports and routes of a router once, on first use.
class RouterReach {
 public:
  explicit RouterReach(Expansion& to) : to_(to) {}

  /// Reports an error at `place` unless a port or a route of the router, other than a default route, leads to
  /// `ip`. A peer does not count for traffic from outside, because it has no route for the replies.
  void check(const RowSpec& router, const Ip& ip, const Span& place, bool from_outside);

 private:
  struct Networks {
    PrefixSet own;
    PrefixSet of_peers;
  };
  const Networks& networks_of(const RowSpec& router);

  Expansion& to_;
  std::map<const RowSpec*, Networks> networks_;
};

/// The external addresses of NAT rules, floating IPs and uplinks.
std::set<Ip> nat_addresses(const Desired& desired);

/// Like find_ports(), but reports an endpoint that is not defined at `place`.
std::optional<std::vector<const RowSpec*>> ports_of(Expansion& to, const std::string& text,
                                                    const Span& place);

/// The name of the port group of a security group. OVN allows no hyphen in it.
std::string port_group_name(std::string security_group);

/// Ends the name of the row with the IPv6 addresses of an address set that has both IP versions.
inline constexpr const char* kIp6SetSuffix = ".ip6";
/// What the further rows of an address set or a load balancer add to its name.
inline constexpr std::array kSuffixesOfFurtherRows{kIp6SetSuffix, "+udp", "+sctp"};
/// Starts the name of the address set for `outside` in rules.
inline constexpr std::string_view kOutsideSet = "outside.";
/// An unused name for the address set that belongs to `label`. OVN allows only letters, digits, `_` and `.`.
std::string set_name_for(std::string_view prefix, const std::string& label, const Desired& desired);
network::PeerAddresses as_peers(const PrefixSet& networks);
/// Adds an address set for each IP version of the networks, and returns their names as peers.
network::PeerAddresses add_address_sets(Expansion& to, const std::string& name, const PrefixSet& networks);

/// Text as part of a row's key, which cannot contain a slash.
std::string as_key_part(std::string text);
/// `field == {…}` with the names of these ports in OVN.
std::string port_term(const char* field, const std::vector<const RowSpec*>& ports);

/// Parses text that the decoder has validated.
Ip valid_ip(const std::string& text);
Prefix valid_prefix(const std::string& text);

}  // namespace kiln::config
