#include "network/frame.h"

#include <net/ethernet.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ip.h"
#include "network/field_reader.h"
#include "network/translations.h"

namespace kiln::network {
namespace {

constexpr unsigned kProtocolIcmp4 = IPPROTO_ICMP, kProtocolIcmp6 = IPPROTO_ICMPV6;
constexpr unsigned kSyn = kTcpSyn, kReset = 0x04, kAck = kTcpAck;
constexpr unsigned kEcho4 = 8, kEchoReply4 = 0, kEcho6 = 128, kEchoReply6 = 129;
constexpr unsigned kRouterSolicitation = 133, kRouterAdvertisement = 134;
constexpr unsigned kNeighbourSolicitation = 135, kNeighbourAdvertisement = 136;
constexpr unsigned kWindow = 64240;
constexpr std::string_view kAsking = "kiln?", kAnswering = "kiln!";

std::string bytes_of(const Ip& ip) {
  return to_bytes(ip.value, ip.width() / 8);
}

std::string two_bytes(std::size_t number) {
  return to_bytes(number, 2);
}
std::string port_bytes(int port) {
  return two_bytes(static_cast<std::size_t>(port));
}

/// RFC 1071.
std::string checksum(std::string_view bytes) {
  std::size_t sum = 0;
  for (std::size_t at = 0; at < bytes.size(); ++at)
    sum += std::size_t{static_cast<unsigned char>(bytes[at])} << (at % 2 == 0 ? 8 : 0);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
  return two_bytes(sum == 0xffff ? sum : ~sum & 0xffff);  // UDP reserves 0
}

/// The EtherType and the IP packet around a segment, whose checksum is filled in at `checksum_at`.
std::string ip_packet(const Ip& source, const Ip& destination, unsigned protocol, const Header& fields,
                      std::string segment, std::size_t checksum_at) {
  const std::string addresses = bytes_of(source) + bytes_of(destination);
  const std::string pseudo_header =
      protocol == kProtocolIcmp4 ? "" : addresses + two_bytes(protocol) + two_bytes(segment.size());
  segment.replace(checksum_at, 2, checksum(pseudo_header + segment));
  const auto hop_limit = static_cast<unsigned>(fields.ttl);
  const auto traffic_class = static_cast<unsigned>(fields.dscp << 2 | fields.ecn);
  if (source.v6)
    return two_bytes(ETHERTYPE_IPV6) +
           to_bytes(0x60000000 | traffic_class << 20 | static_cast<unsigned>(fields.flow_label), 4) +
           two_bytes(segment.size()) + two_bytes(protocol << 8 | hop_limit) + addresses + segment;
  std::string header = two_bytes(0x4500 | traffic_class) + two_bytes(20 + segment.size()) +
                       to_bytes(0x4000, 4) + two_bytes(hop_limit << 8 | protocol) + two_bytes(0) + addresses;
  header.replace(10, 2, checksum(header));
  return two_bytes(ETHERTYPE_IP) + header + segment;
}

/// Both ends number their bytes from the attempt's id in the upper half of the sequence number.
std::string tcp_header(const Frame& frame) {
  const std::uint32_t start = std::uint32_t{frame.id} << 16U;
  const bool opens = frame.kind == Frame::Kind::request || frame.kind == Frame::Kind::reply;
  const unsigned flags = opens ? static_cast<unsigned>(frame.header.tcp_flags)
                         : frame.kind == Frame::Kind::acknowledgement ? 0
                                                                      : kTcpPush;
  return to_bytes(start + (opens ? 0 : 1), 4) +
         to_bytes(frame.foreign_sequence               ? *frame.foreign_sequence + 1U
                  : frame.kind == Frame::Kind::request ? 0
                                                       : start + 1,
                  4) +
         two_bytes(0x5000 | flags | (frame.kind == Frame::Kind::request ? 0 : kAck)) + two_bytes(kWindow) +
         to_bytes(0, 4);
}

std::string data_packet(const Frame& frame) {
  const bool asks = frame.is_from_client();
  const std::string ports = port_bytes(frame.source_port) + port_bytes(frame.destination_port);
  const auto packet = [&](unsigned protocol, const std::string& segment, std::size_t checksum_at) {
    return ip_packet(frame.source, frame.destination, protocol, frame.header, segment, checksum_at);
  };
  const int headers = (frame.source.v6 ? 40 : 20) + (frame.protocol == Protocol::tcp ? 20 : 8);
  std::string payload = std::string(asks ? kAsking : kAnswering) + two_bytes(frame.id);
  payload.resize(std::max(payload.size(), static_cast<std::size_t>(std::max(frame.size - headers, 0))));
  if (!frame.payload.empty()) payload = frame.payload;
  if (frame.protocol == Protocol::tcp)
    return packet(
        IPPROTO_TCP,
        ports + tcp_header(frame) +
            (frame.kind == Frame::Kind::data || frame.kind == Frame::Kind::data_reply ? payload : ""),
        16);
  if (frame.protocol == Protocol::udp)
    return packet(IPPROTO_UDP, ports + two_bytes(8 + payload.size()) + two_bytes(0) + payload, 6);
  if (!frame.payload.empty())
    return packet(kProtocolIcmp6, two_bytes(kRouterSolicitation << 8) + two_bytes(0) + payload, 2);
  const unsigned type = frame.source.v6 ? (asks ? kEcho6 : kEchoReply6) : (asks ? kEcho4 : kEchoReply4);
  return packet(frame.source.v6 ? kProtocolIcmp6 : kProtocolIcmp4,
                two_bytes(type << 8) + two_bytes(0) + port_bytes(frame.source_port) + two_bytes(1) + payload,
                2);
}

std::string neighbour_packet(const Frame& frame) {
  const bool asks = frame.kind == Frame::Kind::solicitation;
  const std::string own_mac = to_bytes(frame.source_mac, 6);
  if (!frame.source.v6)
    return two_bytes(ETHERTYPE_ARP) + to_bytes(0x000108000604, 6) + two_bytes(asks ? 1 : 2) + own_mac +
           bytes_of(frame.source) + to_bytes(asks ? 0 : frame.destination_mac, 6) +
           bytes_of(frame.destination);
  const Ip solicited_node{true, Number{0xff02} << 112 | 0x1ff000000 | (frame.destination.value & 0xffffff)};
  const std::string message = two_bytes((asks ? kNeighbourSolicitation : kNeighbourAdvertisement) << 8) +
                              two_bytes(0) + to_bytes(asks ? 0 : 0x60000000, 4) +
                              bytes_of(asks ? frame.destination : frame.source) +
                              two_bytes(asks ? 0x0101 : 0x0201) + own_mac;
  return ip_packet(frame.source, asks ? solicited_node : frame.destination, kProtocolIcmp6, {.ttl = 255},
                   message, 2);
}

bool read_arp(FieldReader& in, Frame& frame) {
  in.take(6);
  frame.kind = in.number(2) == 1 ? Frame::Kind::solicitation : Frame::Kind::advertisement;
  frame.source_mac = in.mac();
  frame.source = in.ip(false);
  in.take(6);
  frame.destination = in.ip(false);
  return true;
}

bool read_tcp(FieldReader& in, Frame& frame) {
  const std::uint16_t id = in.id();
  const std::uint32_t offset = in.number(2);
  const std::uint16_t acknowledged = in.id();
  in.take(2);
  const unsigned flags = in.number(2);
  const unsigned window = in.number(2);
  in.take(4);
  const bool is_reset = (flags & kReset) != 0;
  frame.id = is_reset && (flags & kAck) != 0 ? acknowledged : id;
  if (is_reset)
    frame.kind = Frame::Kind::refusal;
  else if ((flags & kSyn) != 0)
    frame.kind = (flags & kAck) != 0 ? Frame::Kind::reply : Frame::Kind::request;
  else if ((flags & kTcpPush) != 0)
    frame.kind = in.take(kAsking.size()) == kAsking ? Frame::Kind::data : Frame::Kind::data_reply;
  else
    frame.kind = Frame::Kind::acknowledgement;
  if (is_reset || (offset <= 1 && window == kWindow)) return true;
  // The health checks of OVN send segments too.
  frame.foreign_sequence = std::uint32_t{std::exchange(frame.id, 0)} << 16U | offset;
  return frame.kind == Frame::Kind::request;
}

bool read_udp(FieldReader& in, Frame& frame) {
  in.take(4);
  const std::string_view payload = in.rest();
  if (payload.starts_with(kAsking) || payload.starts_with(kAnswering)) {
    frame.kind = in.take(kAsking.size()) == kAsking ? Frame::Kind::request : Frame::Kind::reply;
    frame.id = in.id();
    return true;
  }
  frame.payload = payload;
  const bool is_dhcp = frame.destination_port == 68;
  const bool is_dhcpv6 = frame.destination_port == 546;
  in.take(is_dhcp ? 6 : is_dhcpv6 ? 2 : 0);
  frame.id = in.id();
  frame.kind = is_dhcp || is_dhcpv6 || (in.number(1) & 0x80) != 0 ? Frame::Kind::reply : Frame::Kind::request;
  return frame.destination_port != 67 && frame.destination_port != 547;
}

bool read_ip(FieldReader& in, bool v6, Frame& frame);

/// The quoted packet says which attempt the error is about.
bool read_icmp_error(FieldReader& in, bool is_too_big, Frame& frame) {
  const std::uint32_t word = in.number(4);
  frame.kind = Frame::Kind::refusal;
  frame.mtu = is_too_big ? static_cast<int>(word & 0xffff) : 0;
  Frame quoted;
  if (!read_ip(in, frame.source.v6, quoted)) return false;
  frame.id = quoted.id;
  frame.refused_destination = quoted.destination;
  return true;
}

bool read_icmp(FieldReader& in, Frame& frame) {
  const unsigned type = in.number(1);
  const unsigned code = in.number(1);
  in.take(2);
  const bool v6 = frame.source.v6;
  if (v6 ? type >= 1 && type <= 3 : type == 3 || type == 11)
    return read_icmp_error(in, v6 ? type == 2 : type == 3 && code == 4, frame);
  if (v6 && (type == kNeighbourSolicitation || type == kNeighbourAdvertisement)) {
    in.take(4);
    frame.kind = type == kNeighbourSolicitation ? Frame::Kind::solicitation : Frame::Kind::advertisement;
    (type == kNeighbourSolicitation ? frame.destination : frame.source) = in.ip(true);
    return true;
  }
  frame.kind = type == (v6 ? kEcho6 : kEcho4) ? Frame::Kind::request : Frame::Kind::reply;
  if (v6 && type == kRouterAdvertisement) {
    frame.payload = in.rest();
    return true;
  }
  frame.source_port = frame.destination_port = in.port();
  in.take(2 + kAsking.size());  // a router's own reply repeats the request's payload
  frame.id = in.id();
  return frame.kind == Frame::Kind::request || type == (v6 ? kEchoReply6 : kEchoReply4);
}

bool read_ip(FieldReader& in, bool v6, Frame& frame) {
  const std::size_t header_words = in.number(1) & 0xf;
  in.take(v6 ? 3 : 1);
  frame.size = in.port() + (v6 ? 40 : 0);
  in.take(v6 ? 0 : 5);
  const unsigned protocol = in.number(1);
  in.take(v6 ? 1 : 2);
  frame.source = in.ip(v6);
  frame.destination = in.ip(v6);
  if (!v6 && header_words != 5) return false;
  if (protocol == (v6 ? kProtocolIcmp6 : kProtocolIcmp4)) return read_icmp(in, frame);
  if (protocol != IPPROTO_TCP && protocol != IPPROTO_UDP) return false;
  frame.protocol = protocol == IPPROTO_TCP ? Protocol::tcp : Protocol::udp;
  frame.source_port = in.port();
  frame.destination_port = in.port();
  return protocol == IPPROTO_TCP ? read_tcp(in, frame) : read_udp(in, frame);
}

std::string link_header(Mac source, Mac destination, int vlan) {
  return to_bytes(destination, 6) + to_bytes(source, 6) +
         (vlan == 0 ? "" : two_bytes(ETHERTYPE_VLAN) + port_bytes(vlan));
}

}  // namespace

std::vector<std::pair<std::string, int>> Header::unusual(Protocol protocol) const {
  std::vector<std::pair<std::string, int>> fields;
  for (const auto& [name, member] :
       {std::pair(protocol == Protocol::udp ? "udp.src" : "tcp.src", &Header::source_port),
        std::pair("ip.dscp", &Header::dscp), std::pair("ip.ecn", &Header::ecn),
        std::pair("ip.ttl", &Header::ttl), std::pair("ip6.label", &Header::flow_label),
        std::pair("tcp.flags", &Header::tcp_flags)})
    if (this->*member != Header().*member) fields.emplace_back(name, this->*member);
  return fields;
}

std::string encode(const Frame& frame) {
  Mac destination = frame.destination_mac;
  if (frame.kind == Frame::Kind::solicitation)
    destination =
        frame.source.v6 ? 0x3333ff000000 | static_cast<Mac>(frame.destination.value & 0xffffff) : kBroadcast;
  const std::string bytes = link_header(frame.source_mac, destination, frame.vlan);
  const bool resolves = frame.kind == Frame::Kind::solicitation || frame.kind == Frame::Kind::advertisement;
  return bytes + (resolves ? neighbour_packet(frame) : data_packet(frame));
}

std::string with_link_header(const Frame& received, Mac source, Mac destination, int vlan) {
  const bool is_tagged = received.bytes.substr(12, 2) == two_bytes(ETHERTYPE_VLAN);
  return link_header(source, destination, vlan) + received.bytes.substr(is_tagged ? 16 : 12);
}

std::optional<Frame> decode(std::string_view bytes) {
  FieldReader in(bytes);
  Frame frame;
  frame.destination_mac = in.mac();
  frame.source_mac = in.mac();
  std::uint32_t type = in.number(2);
  if (type == ETHERTYPE_VLAN) {
    frame.vlan = in.port() & 0xfff;
    type = in.number(2);
  }
  frame.bytes = bytes;
  const bool known =
      (type == ETHERTYPE_ARP && read_arp(in, frame)) ||
      ((type == ETHERTYPE_IP || type == ETHERTYPE_IPV6) && read_ip(in, type == ETHERTYPE_IPV6, frame));
  return known && in.whole() ? std::optional(frame) : std::nullopt;
}

}  // namespace kiln::network
