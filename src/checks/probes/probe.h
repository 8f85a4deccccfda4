#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/uuid.h"
#include "network/frame.h"
#include "network/translations.h"

/// A probe is one connection whose request and reply are sent as real packets.

namespace kiln::checks {

using network::Frame, network::Header, network::Protocol;
using network::kBroadcast, network::kTcpAck, network::kTcpPush, network::kTcpSyn;

struct Service {
  Protocol protocol = Protocol::icmp;
  int port = 0;  ///< 0 for ICMP

  /// "tcp/443", "443/tcp" or "icmp", in any case.
  static std::optional<Service> parse(std::string_view text);
  std::string text() const;
  auto operator<=>(const Service&) const = default;
};

/// One end of a probe.
struct End {
  std::string port;  ///< Port::label, or "" if the end is only an address
  Ip ip;
  /// A host outside OVN. An end that is neither this nor a port is an address of a router or load balancer.
  bool is_outside = false;
  std::optional<Uuid> translator = {};  ///< the load balancer or NAT rule that a check names

  static End outside(const Ip& ip) { return {"", ip, true}; }
  std::string name() const { return port.empty() ? ip.text() : port; }
  auto operator<=>(const End&) const = default;
};

/// An address and port that NAT or a load balancer translates to the target.
using Via = network::ServiceAddress;

/// The conversation of a probe. All but the first are those by which a host configures itself.
enum class Exchange { connection, dhcp, dhcp_renewal, router_solicitation, dhcpv6, dns_a, dns_aaaa };

struct Probe {
  End from;
  End to;
  Service service;
  std::optional<Via> via = {};  ///< The request is addressed to this instead of `to`.
  Header header = {};
  int size = 0;  ///< of the IP packets that carry data; 0 for the least
  Exchange exchange = Exchange::connection;
  std::string name = {};  ///< in a DNS query
  /// The positions of the first hops that it is sent through. Empty for all.
  std::vector<std::size_t> first_hops = {};
  /// The ends use Port::unused_gateway, as guests with static addresses do.
  bool uses_gateways = false;
  std::optional<std::uint32_t> answered_syn = {};  ///< of a health check; see Frame::foreign_sequence
  /// The chassis to which the physical network delivers the first frame for a distributed router.
  std::optional<std::size_t> entry = {};

  /// The address and port that the request is sent to.
  Via destination() const { return via.value_or(Via{to.ip, service.port}); }
  /// False for the multicast by which a host finds its DHCP server or its routers.
  bool is_unicast() const {
    return exchange == Exchange::connection || exchange == Exchange::dhcp_renewal || !name.empty();
  }
  /// The source port that its protocol or its header prescribes, or 0 if any ephemeral port will do.
  int fixed_source_port() const;
  /// "web/web1 (10.0.1.11) -> db/db1 (10.0.2.21) tcp/5432".
  std::string text(std::string_view arrow) const;
  auto operator<=>(const Probe&) const = default;
};

enum class Verdict {
  allow,    ///< The request arrived and the reply came back; for TCP, data too.
  deny,     ///< The connection fails.
  partial,  ///< It works with some backends, paths or packets, such as those of the handshake, and not
            ///< others.
  unknown,  ///< kiln cannot decide.
};
std::string_view to_string(Verdict verdict);

/// A northbound row that a packet passed.
struct Hop {
  std::string kind;      ///< "switch", "ACL", "NAT rule"
  std::string name;      ///< as in the configuration; for an unmanaged row its own name or UUID
  std::string resource;  ///< "acl/db/postgres"; for an unmanaged row "ACL/UUID"
  std::string detail;    ///< what it does
  Span place;            ///< unknown for an unmanaged row
  bool drops = false;
  std::string origin = {};  ///< the shorthand that generated the row, or ""

  /// "ACL db/default", or "ACL db/ingress.drop [security group db]".
  std::string title() const { return kind + ' ' + name + (origin.empty() ? "" : " [" + origin + ']'); }
  /// "ACL db/default (kiln.toml:12)".
  std::string title_with_place() const;
  bool operator==(const Hop&) const = default;
};

/// The rows that a probe's packets passed.
struct Path {
  std::vector<Hop> request;
  std::vector<Hop> reply;
  std::optional<Hop> decided_by;
};

/// How far a connection got.
enum class Reached {
  nothing,          ///< No packet could be sent.
  source,           ///< The source could not resolve its next hop.
  network,          ///< The request was sent and did not arrive.
  target,           ///< The request arrived, and the target could not send a reply.
  network_back,     ///< The reply was sent and did not arrive.
  wrong_address,    ///< The reply arrived from or for another address.
  data,             ///< The handshake was answered, and the source's data did not arrive.
  data_back,        ///< The target's data did not arrive.
  acknowledgement,  ///< Data passed both ways, and a segment without data did not.
  source_again,     ///< Everything arrived.
};

/// A port's use of an address that other ports of its switch may use instead.
struct Claim {
  Uuid on;  ///< the switch
  Ip ip;
  std::string port;
  auto operator<=>(const Claim&) const = default;
};

/// The position of a sandbox chassis for each port, by its label, and for each gateway_seat(). Whatever is
/// missing is not plugged yet, or for gateways on the first chassis.
using Seats = std::map<std::string, std::size_t>;
/// Stands for all gateways that are active on a node. No port's label contains a space.
inline std::string gateway_seat(const std::string& node) {
  return "gateways of " + node;
}
inline std::size_t seat_of(const std::string& name, const Seats& seats) {
  const auto found = seats.find(name);
  return found == seats.end() ? 0 : found->second;
}

/// The nodes on which the ends of a probe may be, and the verdict there.
struct Placement {
  std::string source_node;  ///< "" unless the source is a port
  std::string target_node;  ///< "" unless the request can get to a port
  std::string text;         ///< "the source on the gateway node n1 and the target on another node"
  Verdict verdict = Verdict::unknown;
  std::string entry_node = {};  ///< "" unless an outside source sends to a router that runs on every node
  std::string kind = {};  ///< the same for placements whose ends are on other nodes that are equipped alike
  std::string unfixed_kind = {};         ///< its kind if no port had a fixed node
  std::string doubt = {};                ///< why the verdict is `unknown`
  std::set<std::string> receivers = {};  ///< see Outcome::receivers(); only if the placements differ
};

/// One attempt of a probe. Prober::replay() repeats it.
struct Sent {
  std::size_t first_hop = 0;
  int source_port = 0;
  int ttl = 0;
  std::vector<Claim> claims = {};
  std::optional<std::size_t> entry = {};  ///< see Probe::entry
  Reached reached = Reached::nothing;
  std::string receiver = {};  ///< the port or physical network at which the request arrived
  int mtu = 0;                ///< the least that a sender had to keep to, if that is below the probe's size
  bool lacks_neighbour = false;  ///< a host asked for an address that nothing on its switch has
};

/// Why a connection that works in the sandbox may not work on the nodes. Neither `allow` nor `deny` passes.
struct Proviso {
  std::string reason;
  std::string_view in_short = {};  ///< for a comparison
  bool hides_other_ways = false;   ///< so a comparison is undecided

  bool operator==(const Proviso&) const = default;
};

/// The base is the attempt that settled the verdict.
struct Outcome : Sent {
  Verdict verdict = Verdict::unknown;
  std::string reason = {};  ///< what was seen; "" for a plain `allow`
  std::optional<Proviso> proviso = {};
  std::string answer = {};          ///< the payload of the reply, unless the probe is a connection
  std::optional<Path> path = {};    ///< set if it was asked for
  std::vector<Sent> attempts = {};  ///< that the verdict depends on, except repeated arrivals at one receiver
  std::vector<Sent> unexplained = {};       ///< one of each kind of lost attempt that the rows do not explain
  std::set<std::string> assumptions = {};   ///< about the hosts, without which an `allow` may not hold
  std::shared_ptr<const Seats> seats = {};  ///< when it was sent; null if the result cannot depend on them
  /// Set if their verdicts differ, or if the nodes of the ends are fixed.
  std::vector<Placement> placements = {};
  /// If it is denied in one placement, and works in another: the outcome there, whose reason names both.
  std::shared_ptr<const Outcome> working = {};
  /// Why it is undecided, if `reason` also has what can differ between runs: a placement, or how far it got.
  std::string cause_of_doubt = {};

  bool is_allowed_outright() const { return verdict == Verdict::allow && !proviso; }
  /// The hosts with which a connection works, in any placement.
  std::set<std::string> receivers() const;
  void leave_undecided(std::string why) {
    verdict = Verdict::unknown;
    reason = cause_of_doubt = std::move(why);
  }
};

inline Outcome without_packets(Verdict verdict, std::string reason) {
  return {{}, verdict, std::move(reason)};
}

}  // namespace kiln::checks
