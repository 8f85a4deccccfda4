#include "model/bgp.h"

#include <algorithm>

#include "base/number.h"
#include "base/text.h"
#include "pki/digest.h"

namespace kiln {

std::vector<BgpLink> bgp_links(const std::string& cluster, const NodeSpec& node) {
  std::vector<BgpLink> links;
  for (const std::string& interface : node.bgp.interfaces) {
    const bool is_plain =
        interface.size() <= 10 && interface != "int" && interface.find_first_of("._-") == std::string::npos;
    const std::string word = is_plain ? interface : pki::sha256(interface).substr(0, 8);
    const std::string name = bgp_router(node.name) + '.' + word;
    const auto peer = node.bgp.peers.find(interface);
    const BgpLinkSpec numbered =
        node.bgp.links.contains(interface) ? node.bgp.links.at(interface) : BgpLinkSpec{};
    links.push_back({.interface = interface,
                     .word = word,
                     .bridge = "br-" + word,
                     .veth = 'v' + word + "-bgp",
                     .veth_peer = 'v' + word + "-brg",
                     .logical_switch = name,
                     .physnet = kBgpPrefix + node.name + '.' + word,
                     .mac = stable_mac(cluster, name),
                     .peer = peer == node.bgp.peers.end() ? "" : peer->second,
                     .addresses = numbered.addresses,
                     .numbered_peers = numbered.peers});
  }
  return links;
}

std::string bgp_router(const std::string& node) {
  return "bgp." + node;
}

std::string bgp_node_of(const std::string& key) {
  const std::string prefix = bgp_router("");
  return key.starts_with(prefix)
             ? key.substr(prefix.size(), key.find_first_of("./", prefix.size()) - prefix.size())
             : "";
}

std::string fallback_router(const std::string& router, const std::string& node) {
  return "fallback." + router + '.' + node;
}

std::uint32_t stable_number(const std::string& seed) {
  return static_cast<std::uint32_t>(std::stoul(pki::sha256(seed).substr(0, 8), nullptr, 16));
}

std::string stable_mac(const std::string& cluster, const std::string& port) {
  const std::string digits = pki::sha256(cluster + ':' + port);
  std::string mac = "02:00:00:00:00:00";
  for (std::size_t at = 0; at < 10; ++at) mac[3 + at + (at / 2)] = digits[at];
  return mac;
}

std::optional<AsnRange> read_asn_range(const std::string& text) {
  const std::vector<std::string> ends = split(text, '-');
  if (ends.size() != 2) return std::nullopt;
  const AsnRange range{number_in<std::int64_t>(ends[0]).value_or(0),
                       number_in<std::int64_t>(ends[1]).value_or(0)};
  return is_usable_asn(range.first) && is_usable_asn(range.last) && range.first <= range.last
             ? std::optional(range)
             : std::nullopt;
}

bool is_usable_asn(std::int64_t asn) {
  return asn >= 1 && asn <= 4294967294 && asn != 23456 && asn != 65535;
}

}  // namespace kiln
