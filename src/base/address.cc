#include "base/address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "base/ip.h"
#include "base/number.h"
#include "base/text.h"

namespace kiln {
namespace {

using Octets = std::array<unsigned char, 16>;

Octets octets_of(const IpAddress& address) {
  Octets octets{};
  inet_pton(address.v6 ? AF_INET6 : AF_INET, address.text.c_str(), octets.data());
  return octets;
}

}  // namespace

std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  // IPv4 is accepted only in its normal form.
  if (const std::string_view start = text.substr(0, text.find('\0')); !start.contains(':'))
    return Ip::parse(start) ? std::optional(IpAddress{.text = std::string(start), .v6 = false})
                            : std::nullopt;
  const std::string copy(text);
  Octets octets{};
  if (inet_pton(AF_INET6, copy.c_str(), octets.data()) != 1) return std::nullopt;
  return from_octets({reinterpret_cast<const char*>(octets.data()), octets.size()});
}

std::optional<IpAddress> IpAddress::from_octets(std::string_view octets) {
  if (octets.size() != 4 && octets.size() != 16) return std::nullopt;
  char normal[INET6_ADDRSTRLEN];
  if (octets.size() == 16)
    return IpAddress{.text = inet_ntop(AF_INET6, octets.data(), normal, sizeof normal), .v6 = true};
  // inet_ntop(3) uses sprintf(3), which takes ten times as long.
  char* end = normal;
  for (const char octet : octets) {
    end = std::to_chars(end, end + 3, static_cast<unsigned char>(octet)).ptr;
    *end++ = '.';
  }
  return IpAddress{.text = std::string(normal, end - 1), .v6 = false};
}

std::optional<IpInterface> IpInterface::parse(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const auto address = IpAddress::parse(text.substr(0, slash));
  const std::string_view length = text.substr(slash + 1);
  int prefix_length = -1;
  const auto [end, error] = std::from_chars(length.data(), length.data() + length.size(), prefix_length);
  if (!address || error != std::errc{} || end != length.data() + length.size()) return std::nullopt;
  if (prefix_length < 0 || prefix_length > (address->v6 ? 128 : 32)) return std::nullopt;
  return IpInterface{.address = *address, .prefix_length = prefix_length};
}

IpAddress IpInterface::network() const {
  Octets octets = octets_of(address);
  const std::size_t size = address.v6 ? 16 : 4;
  for (std::size_t bit = static_cast<std::size_t>(prefix_length); bit < size * 8; ++bit)
    octets[bit / 8] = static_cast<unsigned char>(octets[bit / 8] & ~(0x80 >> (bit % 8)));
  return *IpAddress::from_octets({reinterpret_cast<const char*>(octets.data()), size});
}

bool IpInterface::contains(const IpAddress& other) const {
  if (other.v6 != address.v6) return false;
  const Octets ours = octets_of(address);
  const Octets theirs = octets_of(other);
  for (int bit = 0; bit < prefix_length; ++bit) {
    const auto octet = static_cast<std::size_t>(bit / 8);
    const int mask = 0x80 >> (bit % 8);
    if ((ours[octet] & mask) != (theirs[octet] & mask)) return false;
  }
  return true;
}

std::optional<std::string> normal_mac(std::string_view text) {
  if (text.size() != 17) return std::nullopt;
  std::string mac(text);
  for (std::size_t at = 0; at < mac.size(); ++at) {
    char& letter = mac[at];
    if (letter >= 'A' && letter <= 'F') letter = static_cast<char>(letter - 'A' + 'a');
    const bool is_digit = (letter >= '0' && letter <= '9') || (letter >= 'a' && letter <= 'f');
    if (at % 3 == 2 ? letter != ':' : !is_digit) return std::nullopt;
  }
  return mac;
}

std::string normal_words(std::string_view text) {
  std::string words;
  words.reserve(text.size());
  for (std::size_t start = 0; start < text.size();) {
    const std::string_view word = text.substr(start, text.find(' ', start) - start);
    start += word.size() + 1;
    if (word.empty()) continue;
    if (!words.empty()) words += ' ';
    if (const auto mac = normal_mac(word))
      words += *mac;
    else if (const auto address = IpAddress::parse(word))
      words += address->text;
    else
      words += word;
  }
  return words;
}

std::vector<std::string> addresses_in(std::string_view endpoints) {
  std::vector<std::string> addresses;
  for (const std::string& endpoint : split(endpoints, ',')) {
    const std::size_t first = endpoint.find(':');
    const std::size_t last = endpoint.rfind(':');
    if (first >= last) continue;
    std::string_view host = std::string_view(endpoint).substr(first + 1, last - first - 1);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    if (const auto address = IpAddress::parse(host)) addresses.push_back(address->text);
  }
  return addresses;
}

std::optional<Endpoint> Endpoint::parse(std::string_view text) {
  if (const auto alone = IpAddress::parse(text)) return Endpoint{*alone};
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const std::string_view host = text.substr(0, colon);
  const bool v6 = host.starts_with('[') && host.ends_with(']');
  const auto address = IpAddress::parse(v6 ? host.substr(1, host.size() - 2) : host);
  const int port = number_in<int>(text.substr(colon + 1)).value_or(0);
  if (!address || address->v6 != v6 || port < 1 || port > 65535) return std::nullopt;
  return Endpoint{*address, port};
}

}  // namespace kiln
