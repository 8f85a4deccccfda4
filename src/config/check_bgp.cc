#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/address.h"
#include "config/check.h"
#include "config/first_use.h"
#include "model/bgp.h"

// BGP: what can be told of it without a host.

namespace kiln::config {
namespace {

void check_peers(const NodeSpec& node, Diags& diags) {
  const BgpSpec& bgp = node.bgp;
  const std::set<std::string> interfaces(bgp.interfaces.begin(), bgp.interfaces.end());
  for (const auto& [interface, text] : bgp.peers) {
    const auto address = IpAddress::parse(text);
    if (!interfaces.contains(interface) || !address || !address->text.starts_with("fe80:"))
      diags
          .error("bad-value", bgp.places.at("peers." + interface),
                 "`peers` has link-local IPv6 addresses, by the names in `interfaces`")
          .help = fmt::format("write peers = {{ {} = \"fe80::1\" }}", bgp.interfaces.front());
  }
  if (bgp.daemon == "none" || bgp.peers.size() >= bgp.interfaces.size()) return;
  if (bgp.bfd)
    diags
        .error("bad-value", bgp.places.at("bfd"),
               "BFD with a peer of " + node.name +
                   " that has no address: it and BGP would wait for each other for ever")
        .help = "name each in `peers`";
  if (bgp.password.source == SecretReference::Source::none)
    diags
        .warning("open-peering", bgp.places.at("interfaces"),
                 "whoever is on these links can be a peer of " + node.name + ", and tell it routes")
        .help = "add a `password` to [bgp]";
}

/// FRR identifies a neighbour by its address alone; BIRD by address and interface.
void check_frr_peers(const NodeSpec& node, Diags& diags) {
  FirstUse addresses;
  for (const auto& [interface, text] : node.bgp.peers) {
    const auto address = IpAddress::parse(text);
    if (!address) continue;
    const Span& place = node.bgp.places.at("peers." + interface);
    if (const auto* first = addresses.claim(address->text, interface, place))
      report_twice(
          diags, "bad-value", place,
          fmt::format("the peers of {} on {} and {} both have the address {}; FRR would treat them as "
                      "one peer",
                      node.name, first->by, interface, address->text),
          *first)
          .help = "give each peer its own address, remove them from `peers`, or use daemon = \"bird\"";
  }
}

void check_speaker(const NodeSpec& node, const Desired& desired, Diags& diags) {
  const BgpSpec& bgp = node.bgp;
  const Span& place = bgp.places.at("interfaces");
  if (!desired.cluster.central_ips.empty())
    diags
        .error("bad-value", place,
               "BGP takes rows in the northbound, which with `central-ips` is somebody else's")
        .help = "take `bgp` out";
  if (!node.auto_services && !node.has("chassis"))
    diags.error("bad-value", place, node.name + " has `bgp`, and is no chassis").help =
        "add `chassis` to its `services`";
  if (bgp.vrf >= 252 && bgp.vrf <= 255)
    diags.error("out-of-range", bgp.places.at("vrf"), "routing tables 252 to 255 are the kernel's").help =
        "leave `vrf` out";
  if (bgp.asn && !is_usable_asn(*bgp.asn))
    diags.error("out-of-range", bgp.places.at("asn"), fmt::format("AS {} is reserved", *bgp.asn)).help =
        "leave `asn` out";
  const std::set<std::string> interfaces(bgp.interfaces.begin(), bgp.interfaces.end());
  for (const auto& [name, bridge] : node.bridges)
    if (interfaces.contains(bridge.port))
      report_twice(diags, "bad-value", place, '`' + bridge.port + "` is the port of a bridge already",
                   {name, bridge.places.at("port")})
          .help = "BGP needs an interface of its own";
  if (bgp.password.source == SecretReference::Source::command)
    diags
        .error("bad-value", bgp.places.at("password"),
               "every plan compares the password of BGP, and a plan runs no `command`")
        .help = "write `env` or `file`";
  check_peers(node, diags);
  if (bgp.daemon == "frr") check_frr_peers(node, diags);
}

}  // namespace

void check_bgp(const Desired& desired, Diags& diags) {
  FirstUse numbers;
  std::int64_t drawn = 0;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    const BgpSpec& bgp = node->bgp;
    if (!bgp.is_on()) continue;
    check_speaker(*node, desired, diags);
    if (!bgp.asn)
      drawn += bgp.daemon != "none";
    else if (const auto* first = numbers.claim(std::to_string(*bgp.asn), node->name, bgp.places.at("asn")))
      diags
          .warning("shared-asn", bgp.places.at("asn"),
                   fmt::format("{} and {} are both AS {}: neither takes what the other advertises", first->by,
                               node->name, *bgp.asn))
          .help = "leave `asn` out, unless that is meant";
  }
  const Span& place = desired.bgp.places.at("asn-range");
  if (const auto range = read_asn_range(desired.bgp.asn_range); !range)
    diags.error("bad-value", place, "`asn-range` is not FIRST-LAST, from 1 to 4294967294").help =
        "write asn-range = \"4210000000-4210000999\"";
  else if (range->last - range->first + 1 < drawn)
    diags
        .error("out-of-range", place,
               fmt::format("`asn-range` has fewer numbers than the {} nodes that need one", drawn))
        .help = "widen it";
}

}  // namespace kiln::config
