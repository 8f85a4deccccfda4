#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "network/translations.h"

/// The Ethernet frames that simulated hosts and probes send and understand.

namespace kiln::network {

inline constexpr Mac kBroadcast = 0xffffffffffff;

inline constexpr int kTcpSyn = 0x02, kTcpPush = 0x08, kTcpAck = 0x10;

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

struct Frame {
  enum class Kind {
    solicitation,   ///< An ARP request or a neighbour solicitation for `destination`.
    advertisement,  ///< The answer of `source` to a solicitation.
    request,        ///< A TCP SYN, a UDP datagram, an echo request or a router solicitation.
    reply,          ///< A TCP SYN-ACK, a UDP datagram, an echo reply or a router advertisement.
    data,        ///< The client's TCP segment with data, which completes the handshake, or its next request.
    data_reply,  ///< The server's.
    acknowledgement,  ///< The client's TCP segment without data.
    refusal,          ///< A TCP RST or an ICMP error. It is only received.
  };

  Kind kind = Kind::solicitation;
  Mac source_mac = 0;
  Mac destination_mac = 0;  ///< ignored in a solicitation, which has its own
  int vlan = 0;
  Ip source = {};
  Ip destination = {};
  Protocol protocol = Protocol::icmp;
  int source_port = 0;  ///< For ICMP, both ports are the identifier.
  int destination_port = 0;
  std::uint16_t id = 0;  ///< Identifies the packets of one attempt. NAT does not change it.
  Header header = {};    ///< It is only sent, and its source port is ignored.
  int size = 0;          ///< of the IP packet; a smaller number gives the least size
  /// A message of DHCP or DNS, which holds `id` itself, or the body of a router solicitation or
  /// advertisement.
  std::string payload = {};
  int mtu = 0;                  ///< in an ICMP error for a packet that is too large
  Ip refused_destination = {};  ///< in an ICMP error: that of the packet it is about
  std::string bytes = {};       ///< of a frame that was received
  /// The sequence number of a SYN that no simulated host has sent. A segment with it acknowledges that SYN.
  std::optional<std::uint32_t> foreign_sequence = {};

  /// True for the packets that the end which started the conversation sends.
  bool is_from_client() const {
    return kind == Kind::request || kind == Kind::data || kind == Kind::acknowledgement;
  }
};

std::string encode(const Frame& frame);
/// A received frame as a router forwards it. Its TTL stays.
std::string with_link_header(const Frame& received, Mac source, Mac destination, int vlan);
/// Returns nothing for a frame of any other kind, and for a truncated one.
std::optional<Frame> decode(std::string_view bytes);

}  // namespace kiln::network
