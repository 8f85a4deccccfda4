#include "base/ip.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/address.h"
#include "base/hex_digit.h"
#include "base/number.h"

namespace kiln {
namespace {

constexpr std::string_view kHexadecimal = "0123456789abcdef";

/// Four decimal octets without leading zeros, as inet_pton(3) reads them.
std::optional<Ip> parse_ip4(std::string_view text) {
  unsigned value = 0;
  std::size_t at = 0;
  for (int part = 0; part < 4; ++part) {
    if (part > 0) {
      if (at == text.size() || text[at] != '.') return std::nullopt;
      ++at;
    }
    const std::size_t start = at;
    unsigned octet = 0;
    for (; at < text.size() && at < start + 3 && text[at] >= '0' && text[at] <= '9'; ++at)
      octet = octet * 10 + static_cast<unsigned>(text[at] - '0');
    if (at == start || octet > 255 || (text[start] == '0' && at > start + 1)) return std::nullopt;
    value = value << 8U | octet;
  }
  return at == text.size() || text[at] == '\0' ? std::optional(Ip{false, value}) : std::nullopt;
}

}  // namespace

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
    const int high = hex_digit(text[at]);
    const int low = hex_digit(text[at + 1]);
    if (high < 0 || low < 0 || (at > 0 && text[at - 1] != ':')) return std::nullopt;
    mac = mac << 8 | static_cast<Mac>((high * 16) + low);
  }
  return mac;
}

std::string mac_text(Mac mac) {
  std::string text(17, ':');
  for (std::size_t octet = 0; octet < 6; ++octet) {
    text[3 * octet] = kHexadecimal[mac >> (44 - 8 * octet) & 15U];
    text[(3 * octet) + 1] = kHexadecimal[mac >> (40 - 8 * octet) & 15U];
  }
  return text;
}

std::optional<Ip> Ip::parse(std::string_view text) {
  if (!text.contains(':')) return parse_ip4(text);
  std::array<char, 16> bytes{};
  if (::inet_pton(AF_INET6, std::string(text).c_str(), bytes.data()) != 1) return std::nullopt;
  return Ip{true, from_bytes({bytes.data(), bytes.size()})};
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
