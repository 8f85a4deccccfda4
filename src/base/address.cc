#include "base/address.h"

#include <arpa/inet.h>

#include <charconv>

#include "base/ip.h"
#include "base/number.h"
#include "base/text.h"

namespace kiln {
std::optional<IpAddress> IpAddress::parse(std::string_view text) {
  const std::optional<Ip> ip = Ip::parse(text);
  if (!ip) return std::nullopt;
  // IPv4 is accepted only in its normal form.
  return IpAddress{.text = ip->v6 ? ip->text() : std::string(text.substr(0, text.find('\0'))), .v6 = ip->v6};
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
  const std::optional<Prefix> prefix = text.contains('/') ? Prefix::parse(text) : std::nullopt;
  if (!prefix) return std::nullopt;
  return IpInterface{.address = {prefix->address.text(), prefix->address.v6},
                     .prefix_length = prefix->length};
}

IpAddress IpInterface::network() const {
  return {Prefix::parse(text()).value_or(Prefix()).network().address.text(), address.v6};
}

bool IpInterface::contains(const IpAddress& other) const {
  const std::optional<Ip> own = Ip::parse(address.text);
  const std::optional<Ip> ip = Ip::parse(other.text);
  return own && ip && Prefix{*own, prefix_length}.contains(*ip);
}

std::optional<std::string> normal_mac(std::string_view text) {
  const std::optional<Mac> mac = parse_mac(text);
  return mac ? std::optional(mac_text(*mac)) : std::nullopt;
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
