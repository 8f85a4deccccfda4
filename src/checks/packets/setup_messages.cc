#include "checks/packets/setup_messages.h"

#include <cstddef>
#include <cstdint>

#include "base/text.h"
#include "checks/probes/host.h"
#include "network/field_reader.h"

namespace kiln::checks {
namespace {

constexpr std::uint32_t kDhcpCookie = 0x63825363;
constexpr Number kDhcpOffer = 2, kDhcpAck = 5;
constexpr int kDnsA = 1, kDnsAaaa = 28;

/// RFC 2131. It asks for the mask, the routers, the resolvers, the MTU and the classless routes. It is a
/// DHCPDISCOVER, or with the address of a lease a DHCPREQUEST.
std::string dhcp_request(Mac mac, std::uint16_t id, const Ip& leased) {
  return to_bytes(0x01010600, 4) + to_bytes(id, 4) + to_bytes(0, 4) + to_bytes(leased.value, 4) +
         std::string(12, '\0') + to_bytes(mac, 6) + std::string(202, '\0') + to_bytes(kDhcpCookie, 4) +
         to_bytes(leased == Ip{} ? 0x350101 : 0x350103, 3) + to_bytes(0x37050103061a79, 7) +
         to_bytes(0xff, 1);
}

/// RFC 8415: a client id from the MAC address, and one association for an address.
std::string dhcpv6_solicit(Mac mac, std::uint16_t id) {
  return to_bytes(1, 1) + to_bytes(id, 3) + to_bytes(0x0001000a00030001, 8) + to_bytes(mac, 6) +
         to_bytes(0x0003000c00000001, 8) + to_bytes(0, 8);
}

/// RFC 1035, without EDNS, as glibc sends it by default.
std::string dns_query(const std::string& name, int type, std::uint16_t id) {
  std::string query = to_bytes(id, 2) + to_bytes(0x01000001, 4) + to_bytes(0, 6);
  for (const std::string& label : split(name, '.')) query += to_bytes(label.size(), 1) + label;
  return query + to_bytes(0, 1) + to_bytes(static_cast<Number>(type), 2) + to_bytes(1, 2);
}

std::optional<Ip> default_gateway_in(std::string_view classless_routes) {
  for (network::FieldReader in(classless_routes); !in.rest().empty();) {
    const std::uint32_t length = in.number(1);
    in.take((length + 7) / 8);
    const Ip gateway = in.ip(false);
    if (length == 0) return gateway;
  }
  return std::nullopt;
}

std::optional<Offer> read_dhcp_offer(network::FieldReader& in, Number type) {
  in.take(16);
  Offer offer{.address = in.ip(false)};
  in.take(216);
  if (in.number(4) != kDhcpCookie) return std::nullopt;
  std::map<std::uint32_t, std::string_view> options;
  for (std::uint32_t code = in.number(1); code != 255 && in.whole(); code = in.number(1))
    if (code != 0) options[code] = in.take(in.number(1));
  if (from_bytes(options[53]) != type) return std::nullopt;
  if (options[3].size() >= 4) offer.gateway = network::FieldReader(options[3]).ip(false);
  // Classless routes replace the routers (RFC 3442).
  if (!options[121].empty()) offer.gateway = default_gateway_in(options[121]);
  if (options[26].size() == 2) offer.mtu = network::FieldReader(options[26]).port();
  return offer;
}

std::optional<Offer> read_dhcpv6_advertisement(network::FieldReader& in) {
  if (in.number(1) != 2) return std::nullopt;
  in.take(3);
  Offer offer;
  while (in.whole() && !in.rest().empty()) {
    const std::uint32_t code = in.number(2);
    network::FieldReader option(in.take(in.number(2)));
    option.take(12);
    if (code == 3 && option.number(4) >> 16U == 5) offer.address = option.ip(true);
  }
  return offer;
}

/// RFC 4861.
std::optional<Offer> read_router_advertisement(network::FieldReader& in) {
  Offer offer;
  offer.asks_for_dhcpv6 = (in.number(2) & 0x80U) != 0;
  offer.is_default_router = in.number(2) != 0;
  in.take(8);
  while (in.whole() && !in.rest().empty()) {
    const std::uint32_t type = in.number(1);
    const std::size_t size = std::size_t{in.number(1)} * 8;
    if (size == 0) return std::nullopt;
    network::FieldReader option(in.take(size - 2));
    const std::uint32_t head = option.number(2);
    const std::uint32_t number = option.number(4);
    option.take(8);
    if (type == 5) offer.mtu = static_cast<int>(number);
    if (type == 3 && (head & 0x40U) != 0)
      offer.autonomous.push_back({option.ip(true), static_cast<int>(head >> 8U)});
  }
  return offer;
}

void skip_dns_name(network::FieldReader& in) {
  for (std::uint32_t size = in.number(1); size != 0; size = in.number(1)) {
    in.take(size >= 0xc0 ? 1 : size);
    if (size >= 0xc0) return;
  }
}

}  // namespace

void write_setup_message(const Probe& probe, Mac mac, Frame& frame) {
  if (!probe.name.empty()) {
    frame.payload = dns_query(probe.name, probe.exchange == Exchange::dns_a ? kDnsA : kDnsAaaa, frame.id);
    return;
  }
  if (probe.exchange != Exchange::dhcp_renewal) frame.source = probe.to.ip.v6 ? link_local_of(mac) : Ip{};
  if (probe.exchange == Exchange::router_solicitation) {
    frame.header.ttl = 255;
    frame.payload = to_bytes(0x0101, 6) + to_bytes(mac, 6);
    return;
  }
  frame.source_port = probe.fixed_source_port();
  frame.payload = probe.to.ip.v6 ? dhcpv6_solicit(mac, frame.id) : dhcp_request(mac, frame.id, frame.source);
}

std::optional<Offer> read_offer(Exchange exchange, std::string_view payload) {
  network::FieldReader in(payload);
  const std::optional<Offer> offer = exchange == Exchange::dhcp           ? read_dhcp_offer(in, kDhcpOffer)
                                     : exchange == Exchange::dhcp_renewal ? read_dhcp_offer(in, kDhcpAck)
                                     : exchange == Exchange::dhcpv6       ? read_dhcpv6_advertisement(in)
                                                                          : read_router_advertisement(in);
  return in.whole() ? offer : std::nullopt;
}

std::vector<Ip> read_dns_answer(std::string_view payload) {
  network::FieldReader in(payload);
  in.take(6);
  const std::uint32_t count = in.number(2);
  in.take(4);
  skip_dns_name(in);
  in.take(4);
  std::vector<Ip> addresses;
  for (std::uint32_t at = 0; at < count && in.whole(); ++at) {
    skip_dns_name(in);
    const int type = in.port();
    in.take(6);
    network::FieldReader data(in.take(in.number(2)));
    const Ip address = data.ip(type == kDnsAaaa);
    if ((type == kDnsA || type == kDnsAaaa) && data.whole()) addresses.push_back(address);
  }
  return addresses;
}

std::string empty_dns_answer(std::string query) {
  query.at(2) = static_cast<char>(query.at(2) | 0x80);
  return query;
}

}  // namespace kiln::checks
