#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Addresses as numbers, for masks and frames.

namespace kiln {

__extension__ using Number = unsigned __int128;

/// An Ethernet address in the low 48 bits.
using Mac = std::uint64_t;
std::optional<Mac> parse_mac(std::string_view text);
std::string mac_text(Mac mac);

struct Ip {
  bool v6 = false;
  Number value = 0;

  static std::optional<Ip> parse(std::string_view text);
  std::string text() const;
  int width() const { return v6 ? 128 : 32; }
  /// False for addresses that no host can use across a router: loopback, link-local, multicast and reserved.
  bool is_unicast() const;
  /// True for the ranges of RFC 1918, RFC 6598 and RFC 4193.
  bool is_private() const;
  /// True for fe80::/10.
  bool is_link_local() const { return v6 && value >> 118 == 0x3fa; }
  auto operator<=>(const Ip&) const = default;
};

/// An address with the length of its network. The host bits are kept.
struct Prefix {
  Ip address;
  int length = 0;

  /// An address without a length is a network of one.
  static std::optional<Prefix> parse(std::string_view text);
  static Prefix of(const Ip& ip) { return {ip, ip.width()}; }
  Number mask() const;
  Prefix network() const { return {{address.v6, address.value & mask()}, length}; }
  bool contains(const Ip& ip) const {
    return ip.v6 == address.v6 && ((ip.value ^ address.value) & mask()) == 0;
  }
  bool includes(const Prefix& other) const { return length <= other.length && contains(other.address); }
  std::string text() const;
  auto operator<=>(const Prefix&) const = default;
};

/// A number with its `count` lowest bits set.
Number low_bits(int count);
/// The `size` lowest bytes of a number in network order, and the inverse.
std::string to_bytes(Number value, int size);
Number from_bytes(std::string_view bytes);

/// The prefix with its length, also if it is a single address.
inline std::string cidr_text(const Prefix& prefix) {
  return prefix.address.text() + '/' + std::to_string(prefix.length);
}

}  // namespace kiln
