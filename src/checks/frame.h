#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ip.h"
#include "checks/probe.h"

/// The Ethernet frames that simulated hosts send and understand.

namespace kiln::checks {

/// IEEE 802 reserves this EtherType for local experiments.
inline constexpr int kMarkerType = 0x88b5;
inline constexpr Mac kBroadcast = 0xffffffffffff;

struct Frame {
  enum class Kind {
    marker,         ///< The switch sends it straight back.
    solicitation,   ///< An ARP request or a neighbour solicitation for `destination`.
    advertisement,  ///< The answer of `source` to a solicitation.
    request,        ///< A TCP SYN, a UDP datagram or an echo request.
    reply,          ///< A TCP SYN-ACK, a UDP datagram or an echo reply.
    reset,          ///< A TCP RST. It is only received.
  };

  Kind kind = Kind::marker;
  Mac source_mac = 0;
  Mac destination_mac = 0;  ///< ignored in a solicitation, which has its own
  int vlan = 0;
  Ip source = {};
  Ip destination = {};
  Protocol protocol = Protocol::icmp;
  int source_port = 0;  ///< For ICMP, both ports are the identifier.
  int destination_port = 0;
  std::uint32_t id = 0;  ///< Identifies a request and its reply. NAT does not change it.
  Header header = {};    ///< It is only sent, and its source port is ignored.

  bool operator==(const Frame&) const = default;
};

std::string encode(const Frame& frame);
/// Returns nothing for a frame of any other kind, and for a truncated one.
std::optional<Frame> decode(std::string_view bytes);

}  // namespace kiln::checks
