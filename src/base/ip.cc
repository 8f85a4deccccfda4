#include "base/ip.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/address.h"
#include "base/number.h"

namespace kiln {

Number low_bits(int count) {
  return count >= 128 ? ~Number{0} : (Number{1} << count) - 1;
}

std::string to_bytes(Number value, int size) {
  std::string bytes;
  for (int at = size - 1; at >= 0; --at) bytes += static_cast<char>(value >> (8 * at));
  return bytes;
}

Number from_bytes(std::string_view bytes) {
  Number value = 0;
  for (const char byte : bytes) value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

std::optional<Mac> parse_mac(std::string_view text) {
  if (text.size() != 17) return std::nullopt;
  Mac mac = 0;
  for (std::size_t at = 0; at < text.size(); at += 3) {
    const auto octet = number_in<Mac>(text.substr(at, 2), 16);
    if (!octet || (at > 0 && text[at - 1] != ':')) return std::nullopt;
    mac = mac << 8 | *octet;
  }
  return mac;
}

std::string mac_text(Mac mac) {
  std::string text;
  for (const char byte : to_bytes(mac, 6)) text += fmt::format(":{:02x}", static_cast<unsigned char>(byte));
  return text.substr(1);
}

std::optional<Ip> Ip::parse(std::string_view text) {
  const bool is_v6 = text.contains(':');
  std::array<char, 16> bytes{};
  if (::inet_pton(is_v6 ? AF_INET6 : AF_INET, std::string(text).c_str(), bytes.data()) != 1)
    return std::nullopt;
  return Ip{is_v6, from_bytes({bytes.data(), is_v6 ? std::size_t{16} : 4})};
}

std::string Ip::text() const {
  return IpAddress::from_octets(to_bytes(value, width() / 8))->text;
}

bool Ip::is_unicast() const {
  if (v6) return value >> 120 != 0 && value >> 120 < 0xfe;
  const Number first = value >> 24;
  return first != 0 && first != 127 && first < 224 && value >> 16 != 0xa9fe;
}

bool Ip::is_private() const {
  static const std::array kPrivate{*Prefix::parse("10.0.0.0/8"), *Prefix::parse("172.16.0.0/12"),
                                   *Prefix::parse("192.168.0.0/16"), *Prefix::parse("100.64.0.0/10"),
                                   *Prefix::parse("fc00::/7")};
  return std::ranges::any_of(kPrivate, [&](const Prefix& range) { return range.contains(*this); });
}

std::optional<Prefix> Prefix::parse(std::string_view text) {
  const std::size_t slash = text.find('/');
  const std::optional<Ip> ip = Ip::parse(text.substr(0, slash));
  if (!ip) return std::nullopt;
  if (slash == std::string_view::npos) return of(*ip);
  const int bits = number_in<int>(text.substr(slash + 1)).value_or(-1);
  return bits < 0 || bits > ip->width() ? std::nullopt : std::optional(Prefix{*ip, bits});
}

Number Prefix::mask() const {
  return low_bits(address.width()) & ~low_bits(address.width() - length);
}

std::string Prefix::text() const {
  return address.text() + (length == address.width() ? "" : '/' + std::to_string(length));
}

}  // namespace kiln
