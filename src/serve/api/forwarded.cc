#include "serve/api/forwarded.h"

#include <algorithm>
#include <optional>
#include <ranges>

#include "base/text.h"
#include "base/url.h"

namespace kiln::serve {
namespace {

/// The address of a node identifier such as `192.0.2.1:80` or `"[2001:db8::1]"`.
std::optional<Ip> address_of_hop(std::string_view hop) {
  hop = trim(hop);
  if (hop.size() >= 2 && hop.starts_with('"') && hop.ends_with('"')) hop = hop.substr(1, hop.size() - 2);
  if (const std::optional<Ip> ip = Ip::parse(hop)) return ip;
  return Ip::parse(host_of_authority(hop).value_or(""));
}

/// Quotes are not followed, so that one from the client cannot hide the elements of the proxies.
std::vector<std::string> hops_in_forwarded(std::string_view header) {
  std::vector<std::string> hops;
  for (const std::string& element : split(header, ',')) {
    hops.emplace_back();
    for (const std::string& pair : split(element, ';'))
      if (const std::string_view text = trim(pair); with_hyphens(std::string(text.substr(0, 4))) == "for=")
        hops.back() = text.substr(4);
  }
  return hops;
}

}  // namespace

TrustedProxies::TrustedProxies(const std::vector<std::string>& networks) {
  for (const std::string& text : networks)
    if (const std::optional<Prefix> network = Prefix::parse(text)) networks_.push_back(*network);
}

bool TrustedProxies::contains(const std::string& address) const {
  const std::optional<Ip> ip = networks_.empty() ? std::nullopt : Ip::parse(address);
  return ip && std::ranges::any_of(networks_, [&](const Prefix& network) { return network.contains(*ip); });
}

std::string TrustedProxies::follow(std::string peer, const std::vector<std::string>& hops) const {
  for (const std::string& hop : std::views::reverse(hops)) {
    const std::optional<Ip> ip = address_of_hop(hop);
    if (!ip || !contains(peer)) break;
    peer = ip->text();
  }
  return peer;
}

std::string TrustedProxies::client_of(const std::string& peer, std::string_view forwarded,
                                      std::string_view forwarded_for) const {
  if (!contains(peer)) return peer;
  const std::string standard = follow(peer, hops_in_forwarded(forwarded));
  const std::string customary = follow(peer, split(forwarded_for, ','));
  if (forwarded.empty() || forwarded_for.empty()) return forwarded.empty() ? customary : standard;
  return standard == customary ? standard : peer;
}

}  // namespace kiln::serve
