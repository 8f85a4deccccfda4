#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/text.h"
#include "config/checks/check.h"
#include "config/checks/first_use.h"
#include "config/decoding/format.h"
#include "model/bgp.h"
#include "model/field.h"
#include "model/spec.h"

// The addresses and peers of numbered BGP links.

namespace kiln::config {
namespace {

/// Checks the links of one node, which are all ports of one router.
class NumberedLinks {
 public:
  NumberedLinks(const NodeSpec& node, Diags& diags) : node_(node), diags_(diags) {}

  void check(const std::string& interface, const BgpLinkSpec& link) {
    check_interface(interface, link);
    for (const std::string& text : link.addresses)
      if (const auto own = IpInterface::parse(text);
          !own || !take({*own, interface, link.places.at("addresses")}))
        return;
    FirstUse peers;
    for (const BgpPeerSpec& peer : link.peers) {
      const Span& place = peer.places.at("address");
      if (const auto* first = peers.claim(peer.address, interface, place))
        report_twice(diags_, "bad-address", place, "peer " + peer.address + " is listed twice", *first).help =
            "remove one of the entries";
      check_peer_address(interface, peer);
      check_peer_asn(peer);
    }
  }

 private:
  struct Address {
    IpInterface own;
    std::string interface;
    Span place;
  };

  static bool overlap(const IpInterface& left, const IpInterface& right) {
    return left.contains(right.address) || right.contains(left.address);
  }
  static bool overlap(const IpInterface& own, std::string_view network) {
    const auto other = IpInterface::parse(network);
    return other && overlap(own, *other);
  }

  void check_interface(const std::string& interface, const BgpLinkSpec& link) {
    const BgpSpec& bgp = node_.bgp;
    if (std::ranges::count(bgp.interfaces, interface) == 0)
      diags_
          .error("bad-value", link.places.self,
                 fmt::format("`{}` is not a BGP interface of {}", interface, node_.name))
          .help = "add it to `interfaces`, which has " + join(bgp.interfaces, ", ");
    if (bgp.peers.contains(interface))
      diags_
          .error("bad-value", bgp.places.at("peers." + interface),
                 fmt::format("`{}` is a numbered link, so it cannot have a link-local peer", interface))
          .help = "remove the interface from either `peers` or `links`";
    if (link.peers.empty() && bgp.daemon != "none")
      diags_
          .error("bad-value", link.places.at("peers"),
                 fmt::format("link `{}` of {} has no peer", interface, node_.name))
          .help = R"(add peers = [{ address = "PEER-ADDRESS", asn = NUMBER }])";
  }

  /// Records the address, or reports why the link cannot have it and returns false.
  bool take(const Address& address) {
    const IpInterface& own = address.own;
    const auto refuse = [&](const std::string& why, const char* help) {
      diags_.error("bad-address", address.place, own.text() + ' ' + why).help = help;
      return false;
    };
    if (own.prefix_length == (own.address.v6 ? 128 : 32))
      return refuse("leaves no address for a peer", "use the prefix length of the link's network");
    if (overlap(own, "fe80::/10"))
      return refuse("overlaps the link-local network",
                    "for a link-local peer, use the node's `bgp.peers` instead of `links`");
    for (const char* reserved : {"127.0.0.0/8", "::/80", "169.254.0.0/24", "fd6b:696c:6e00::/47"})
      if (overlap(own, reserved))
        return refuse(fmt::format("overlaps {}, which is reserved for the host or for uplinks", reserved),
                      "use another network for the link");
    if (own.address.text == node_.address || std::ranges::count(node_.encap_ips(), own.address.text) > 0)
      return refuse("is already an address of the host " + node_.name, "give the link its own address");
    for (const Address& other : taken_) {
      if (other.interface == address.interface && other.own.address.v6 == own.address.v6)
        return refuse("is the link's second address of this family",
                      "keep at most one IPv4 and one IPv6 address");
      if (overlap(own, other.own))
        return refuse(fmt::format("overlaps {} on `{}`", other.own.text(), other.interface),
                      "give each link of a node its own network");
    }
    taken_.push_back(address);
    return true;
  }

  void check_peer_address(const std::string& interface, const BgpPeerSpec& peer) {
    const auto address = IpAddress::parse(peer.address);
    if (!address) return;
    const auto refuse = [&](const std::string& why, const char* help) {
      diags_.error("bad-address", peer.places.at("address"), "peer " + peer.address + ' ' + why).help = help;
    };
    const auto link = std::ranges::find_if(taken_, [&](const Address& one) {
      return one.interface == interface && one.own.address.v6 == address->v6;
    });
    if (address->v6 && overlap({*address, 128}, "fe80::/10"))
      refuse("is link-local", "for a link-local peer, use the node's `bgp.peers` instead of `links`");
    else if (link == taken_.end())
      refuse(fmt::format("needs an IPv{} address on link `{}`", address->v6 ? 6 : 4, interface),
             "add the node's address to `addresses`");
    else if (!link->own.contains(*address))
      refuse(fmt::format("is outside {}/{}, the network of link `{}`", link->own.network().text,
                         link->own.prefix_length, interface),
             "use the peer's address on this link; multihop sessions are not supported");
    else if (link->own.address == *address)
      refuse("is the node's own address on the link", "use the address of the router at the other end");
    else if (!is_normal(Format::interface, IpInterface{*address, link->own.prefix_length}.text()))
      refuse("is the network or broadcast address of the link",
             "use the address of the router at the other end");
    else if (address->v6 && link->own.prefix_length < 127 && link->own.network() == *address)
      diags_
          .warning("bgp-link-mismatch", peer.places.at("address"),
                   "peer " + peer.address + " is the subnet-router anycast address of the link (RFC 4291)")
          .help = "use the router's own address on the link";
  }

  void check_peer_asn(const BgpPeerSpec& peer) {
    if (!peer.asn) return;
    const Span& place = peer.places.at("asn");
    if (!is_usable_asn(*peer.asn))
      diags_.error("out-of-range", place, fmt::format("AS {} is reserved", *peer.asn)).help =
          "use the AS number that is configured on the peer";
    else if (peer.asn == node_.bgp.asn)
      diags_
          .error("bad-value", place,
                 fmt::format("{} and its peer {} are both in AS {}, but kiln supports only external BGP",
                             node_.name, peer.address, *peer.asn))
          .help = "give the node its own `asn`";
  }

  const NodeSpec& node_;
  Diags& diags_;
  std::vector<Address> taken_;
};

void check_peers_that_are_nodes(const Desired& desired, Diags& diags) {
  std::map<std::string, const NodeSpec*> owners;
  for (const auto& [name, node] : desired.nodes)
    for (const auto& [interface, link] : node.bgp.links)
      for (const std::string& own : link.addresses) owners.emplace(own.substr(0, own.find('/')), &node);
  for (const NodeSpec* node : desired.nodes_in_file_order())
    for (const auto& [interface, link] : node->bgp.links)
      for (const BgpPeerSpec& peer : link.peers)
        if (const auto owner = owners.find(peer.address);
            owner != owners.end() && owner->second != node && owner->second->bgp.asn != peer.asn)
          diags
              .warning("bgp-link-mismatch", peer.places.at("address"),
                       fmt::format("peer {} is also the address of {} on a BGP link", peer.address,
                                   owner->second->name))
              .help = "use the router's address, unless the links lead to different routers";
}

}  // namespace

void check_bgp_links(const Desired& desired, Diags& diags) {
  FirstUse addresses;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    if (!node->bgp.is_on()) continue;
    NumberedLinks links(*node, diags);
    for (const auto& [interface, link] : node->bgp.links) {
      links.check(interface, link);
      const Span& place = link.places.at("addresses");
      // Only a warning, because links to different routers can reuse a network.
      for (const std::string& own : link.addresses)
        if (const auto* first = addresses.claim(own.substr(0, own.find('/')), node->name, place);
            first != nullptr && first->by != node->name)
          diags
              .warning("bgp-link-mismatch", place,
                       fmt::format("{} and {} both have {} on a BGP link", first->by, node->name, own))
              .help = "give each node its own address, unless the links lead to different routers";
    }
  }
  check_peers_that_are_nodes(desired, diags);
}

}  // namespace kiln::config
