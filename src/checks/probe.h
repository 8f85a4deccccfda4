#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"

/// A probe is one connection whose request and reply are sent as real packets.

namespace kiln::checks {

enum class Protocol { tcp, udp, icmp };
std::string_view to_string(Protocol protocol);

struct Service {
  Protocol protocol = Protocol::icmp;
  int port = 0;  ///< 0 for ICMP

  /// "tcp/443", "udp/53" or "icmp".
  static std::optional<Service> parse(std::string_view text);
  std::string text() const;
  auto operator<=>(const Service&) const = default;
};

/// One end of a probe.
struct End {
  std::string port;  ///< Port::label, or "" if the end is only an address
  Ip ip;

  std::string name() const { return port.empty() ? ip.text() : port; }
  auto operator<=>(const End&) const = default;
};

/// An address and port that NAT or a load balancer translates to the target.
struct Via {
  Ip ip;
  int port = 0;
  auto operator<=>(const Via&) const = default;
};

inline constexpr int kTcpSyn = 0x02, kTcpAck = 0x10;

/// The header fields that a sender is free to choose. The reply uses the same values.
struct Header {
  int source_port = 0;  ///< 0: a new ephemeral port for each attempt
  int dscp = 0;
  int ecn = 0;
  int ttl = 64;
  int flow_label = 0;
  int tcp_flags = kTcpSyn;

  /// The fields that differ from these defaults, by their names in a match.
  std::vector<std::pair<std::string, int>> unusual(Protocol protocol) const;
  auto operator<=>(const Header&) const = default;
};

struct Probe {
  End from;
  End to;
  Service service;
  std::optional<Via> via = {};  ///< The request is addressed to this instead of `to`.
  Header header = {};

  /// "web/web1 (10.0.1.11) -> db/db1 (10.0.2.21) tcp/5432".
  std::string text(std::string_view arrow) const;
  auto operator<=>(const Probe&) const = default;
};

enum class Verdict {
  allow,    ///< The request arrived and the reply came back.
  deny,     ///< The connection fails.
  partial,  ///< It works with some backends of a load balancer and fails with others.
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
  nothing,        ///< No packet could be sent.
  source,         ///< The source could not resolve its next hop.
  network,        ///< The request was sent and did not arrive.
  target,         ///< The request arrived, and the target could not send a reply.
  network_back,   ///< The reply was sent and did not arrive.
  wrong_address,  ///< The reply arrived from or for another address.
  source_again,   ///< The reply arrived.
};

/// One attempt of a probe.
struct Sent {
  std::size_t first_hop = 0;
  int source_port = 0;
  std::string receiver = {};
};

struct Outcome {
  Verdict verdict = Verdict::unknown;
  std::string reason = {};  ///< what was seen; "" for a plain `allow`
  Reached reached = Reached::nothing;
  /// It left for a public address with a private source, so only routes outside OVN can bring the reply.
  bool untranslated = false;
  std::string receiver = {};  ///< the port or physical network at which the request arrived
  /// The attempt that settled the verdict. Prober::replay() repeats it.
  std::size_t first_hop = 0;
  int source_port = 0;
  std::optional<Path> path = {};    ///< set if it was asked for
  std::vector<Sent> attempts = {};  ///< that the verdict depends on, except repeated arrivals at one receiver
};

}  // namespace kiln::checks
