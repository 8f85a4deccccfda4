#include <fmt/format.h>

#include <algorithm>

#include "base/address.h"
#include "base/number.h"
#include "base/text.h"
#include "base/version.h"
#include "resources/bgp/bgp.h"

// bird.conf and frr.conf. tests/golden/bgp/ has them whole.

namespace kiln::resources {
namespace {

constexpr const char* kBirdNoHelper = "  graceful restart off;\n";
constexpr const char* kFrrNoHelper = " bgp graceful-restart-disable\n";

struct AddressFamily {
  int number;
  const char* everything;
  int bits;
};
constexpr AddressFamily kAddressFamilies[] = {{4, "0.0.0.0/0", 32}, {6, "::/0", 128}};

std::vector<std::string> imported(const BgpSpec& bgp, const AddressFamily& family) {
  std::vector<std::string> networks = bgp.import;
  std::erase_if(networks,
                [&](const std::string& network) { return network.contains(':') != (family.number == 6); });
  return networks;
}

/// Any number but 0 (RFC 6286).
std::string router_id(const NodeSpec& node) {
  if (!node.address.contains(':')) return node.address;
  const std::uint32_t number = stable_number(node.name);
  return fmt::format("10.{}.{}.{}", number >> 16 & 255, number >> 8 & 255, number & 255);
}

constexpr std::string_view kBirdScan = "scan time 2; ";

/// Only what OVN has put into the table leaves: the node is no way from one peer to another. OVN's routes
/// (RTPROT_OVN, 84) get a preference above BGP's 100. Otherwise the same prefix from another gateway would
/// replace them, and the node would stop advertising it.
std::string bird_family(const BgpSpec& bgp, const AddressFamily& family) {
  // After a quick change of sessions, BIRD 3.1 may leave a route in the kernel until its next scan, which is
  // every 60 s by default.
  std::string text = fmt::format(
      "protocol kernel kernel{0} {{ vrf \"{1}\"; kernel table {2}; {4}learn; merge paths yes; ipv{0} {{ "
      "import "
      "filter {{ if krt_source = 84 then preference = 200; accept; }}; export "
      "where source = RTS_BGP; }}; }}\n"
      "filter export{0} {{ if source = RTS_INHERIT{3} then accept; reject; }}\n",
      family.number, kVrf, *bgp.vrf, bgp.advertises("default") ? "" : " && net.len > 0", kBirdScan);
  std::vector<std::string> networks = imported(bgp, family);
  for (std::string& network : networks)
    if (network != family.everything) network += '+';
  const std::string rule = bgp.import.empty() ? "accept;"
                           : networks.empty()
                               ? "reject;"
                               : "if net ~ [ " + join(networks, ", ") + " ] then accept; reject;";
  return text + fmt::format("filter import{} {{ {} }}\n", family.number, rule);
}

const AddressFamily& family_of_peer(const BgpPeerSpec& peer) {
  return kAddressFamilies[peer.address.contains(':') ? 1 : 0];
}

std::string bird_channel(const BgpSpec& bgp, const AddressFamily& family, const char* next_hop) {
  return fmt::format(
      "ipv{0} {{ {1}import filter import{0}; export filter export{0}; import limit {2} action disable; }};",
      family.number, next_hop, bgp.max_prefixes);
}

std::vector<std::string> bird_unnumbered_channels(const BgpSpec& bgp) {
  return {bird_channel(bgp, kAddressFamilies[0], "next hop self ebgp; extended next hop on; "),
          bird_channel(bgp, kAddressFamilies[1], "")};
}

/// A protocol is named after its peer, so that adding another peer does not restart it.
std::string bird_sessions(const BgpSpec& bgp, const BgpLink& link) {
  const auto protocol = [&](std::string name, const std::string& neighbour) {
    std::ranges::replace_if(name, [](char c) { return c == '.' || c == ':'; }, '_');
    return fmt::format("protocol bgp kiln_{} from session_of_kiln {{ interface \"{}\"; neighbor {} }}\n",
                       name, link.veth, neighbour);
  };
  if (!link.is_numbered())
    return protocol(link.word,
                    (link.peer.empty() ? "range fe80::/10 external; dynamic name \"kiln_" + link.word + "_\";"
                                       : link.peer + " external;") +
                        (bgp.links.empty() ? "" : ' ' + join(bird_unnumbered_channels(bgp), " ")));
  std::string text;
  for (const BgpPeerSpec& peer : link.numbered_peers)
    text += protocol(link.word + '_' + peer.address,
                     fmt::format("{} as {}; {}", peer.address, *peer.asn,
                                 bird_channel(bgp, family_of_peer(peer), "next hop self; ")));
  return text;
}

std::string bird_text(const NodeSpec& node, const std::vector<BgpLink>& links, std::int64_t asn,
                      const std::string& version) {
  const BgpSpec& bgp = node.bgp;
  std::string text =
      "log syslog all;\nrouter id " + router_id(node) + ";\nprotocol device { scan time 10; }\n";
  if (bgp.bfd)
    text += "protocol bfd { strict bind yes; interface \"*\" { interval 300 ms; multiplier 3; }; }\n";
  for (const AddressFamily& family : kAddressFamilies) text += bird_family(bgp, family);
  text += fmt::format("template bgp session_of_kiln {{\n  vrf \"{}\";\n  local as {};\n  hold time {};\n",
                      kVrf, asn, bgp.hold_time_s);
  // Or a second of silence keeps a session down for a minute.
  text += "  connect delay time 1; connect retry time 2; error wait time 1, 5; error forget time 5;\n";
  if (!bgp.password.text().empty())
    text += fmt::format("  {}password \"{}\";\n",
                        version_numbers(version) < std::vector{2, 17} ? "" : "authentication md5; ",
                        kPasswordMark);
  if (bgp.ttl_security) text += "  ttl security on;\n";
  if (bgp.bfd) text += "  bfd on;\n";
  // By default both daemons act as helpers, and keep the routes of a lost peer for its restart time (120 s).
  text += bgp.graceful_restart ? "  graceful restart on;\n" : kBirdNoHelper;
  // A protocol cannot drop a channel of its template, and a numbered session has only one.
  if (bgp.links.empty()) text += "  " + join(bird_unnumbered_channels(bgp), "\n  ") + '\n';
  text += "}\n";
  for (const BgpLink& link : links) text += bird_sessions(bgp, link);
  return text;
}

std::string frr_filters(const BgpSpec& bgp, const AddressFamily& family) {
  const char* const ip = family.number == 4 ? "ip" : "ipv6";
  std::string text;
  for (const std::string& network : imported(bgp, family))
    text += fmt::format("{} prefix-list import permit {}{}\n", ip, network,
                        network == family.everything ? "" : fmt::format(" le {}", family.bits));
  text += fmt::format("{} prefix-list import {} any\n", ip, bgp.import.empty() ? "permit" : "deny");
  if (!bgp.advertises("default"))
    text += fmt::format("{} prefix-list export deny {}\n", ip, family.everything);
  return text + fmt::format("{} prefix-list export permit any\n", ip);
}

/// On a node with a numbered link, the peer group has neither an AS number nor extended next hops.
std::string frr_neighbours(const BgpSpec& bgp, const BgpLink& link) {
  std::string text;
  const auto add = [&](const std::string& neighbour, std::initializer_list<std::string> lines) {
    for (const std::string& line : lines) text += " neighbor " + neighbour + ' ' + line + '\n';
  };
  for (const BgpPeerSpec& peer : link.numbered_peers) {
    add(peer.address,
        {fmt::format("remote-as {}", *peer.asn), "peer-group peers", "description " + link.veth});
    for (const std::string& own : link.addresses)
      if (own.contains(':') == peer.address.contains(':'))
        add(peer.address, {"update-source " + own.substr(0, own.find('/'))});
  }
  if (link.is_numbered()) return text;
  if (link.peer.empty()) {
    add(link.veth, {"interface peer-group peers"});
    if (!bgp.links.empty()) add(link.veth, {"remote-as external"});
    return text;
  }
  if (!bgp.links.empty()) add(link.peer, {"remote-as external", "capability extended-nexthop"});
  add(link.peer, {"peer-group peers", "interface " + link.veth, "description " + link.veth});
  return text;
}

std::string frr_text(const NodeSpec& node, const std::vector<BgpLink>& links, std::int64_t asn) {
  const BgpSpec& bgp = node.bgp;
  // An empty path is of no peer's route.
  std::string text =
      "frr defaults datacenter\nlog syslog informational\nbgp as-path "
      "access-list own permit ^$\n";
  // systemd-networkd deletes the kernel's next-hop groups. Unnumbered links need them all the same: without
  // them, FRR gives IPv4 routes the placeholder next hop 169.254.0.1, which OVN cannot reach.
  if (!bgp.has_unnumbered_link()) text += "no zebra nexthop kernel enable\n";
  for (const AddressFamily& family : kAddressFamilies) text += frr_filters(bgp, family);
  // As BIRD tells them, so that a peer takes the ways through both.
  text += "route-map own permit 10\n set origin igp\n set metric 0\nexit\n";
  text += fmt::format("router bgp {} vrf {}\n bgp router-id {}\n bgp bestpath as-path multipath-relax\n", asn,
                      kVrf, router_id(node));
  text += bgp.graceful_restart ? " bgp graceful-restart\n" : kFrrNoHelper;
  std::vector<std::string> of_all{"peer-group", "timers connect 2",
                                  fmt::format("timers {} {}", bgp.hold_time_s / 3, bgp.hold_time_s)};
  if (bgp.links.empty())
    of_all.insert(of_all.begin() + 1, {"remote-as external", "capability extended-nexthop"});
  if (!bgp.password.text().empty()) of_all.push_back(std::string("password ") + kPasswordMark);
  if (bgp.ttl_security) of_all.emplace_back("ttl-security hops 1");
  if (bgp.bfd) of_all.emplace_back("bfd");
  for (const std::string& line : of_all) text += " neighbor peers " + line + '\n';
  for (const BgpLink& link : links) text += frr_neighbours(bgp, link);
  for (const AddressFamily& family : kAddressFamilies) {
    text +=
        fmt::format(" address-family ipv{} unicast\n  redistribute kernel route-map own\n", family.number);
    for (const char* line :
         {"activate", "prefix-list import in", "prefix-list export out", "filter-list own out"})
      text += fmt::format("  neighbor peers {}\n", line);
    for (const BgpLink& link : links)
      for (const BgpPeerSpec& peer : link.numbered_peers)
        if (&family_of_peer(peer) != &family) text += "  no neighbor " + peer.address + " activate\n";
    text += fmt::format("  neighbor peers maximum-prefix {}\n exit-address-family\n", bgp.max_prefixes);
  }
  return text;
}

void add_numbered_peer(const IpAddress& peer, std::int64_t asn, BgpSpec& bgp) {
  for (auto& [interface, link] : bgp.links)
    for (const std::string& text : link.addresses)
      if (const auto own = IpInterface::parse(text); own && own->contains(peer))
        link.peers.push_back({.address = peer.text, .asn = asn});
}

/// Each key in the words of BIRD, and of FRR.
void read_configured(const std::string& line, const std::vector<BgpLink>& links, BgpSpec& bgp) {
  std::vector<std::string> words = split(line, ' ');
  for (std::string& word : words)
    std::erase_if(word, [](char c) { return std::string_view(";,+\"").contains(c); });
  const auto after = [&](const char* word) {
    const auto at = std::ranges::find(words, word);
    return words.end() - at > 1 ? at[1] : "";
  };
  for (const char* word : {"as", "remote-as", "bgp"}) {
    const auto number = number_in<std::int64_t>(after(word));
    if (!number) continue;
    if (const auto peer = IpAddress::parse(after("neighbor")))
      add_numbered_peer(*peer, *number, bgp);
    else
      bgp.asn = number;
  }
  for (const char* word : {"limit", "maximum-prefix"})
    bgp.max_prefixes = number_in<int>(after(word)).value_or(bgp.max_prefixes);
  if (line.contains("hold time ") || number_in<int>(after("timers")))
    bgp.hold_time_s = number_in<int>(words.back()).value_or(bgp.hold_time_s);
  if (line.contains(kPasswordMark)) bgp.password = SecretReference::parse("env:KILN_BGP_PASSWORD");
  if (line.ends_with(" bfd on;") || line.ends_with(" bfd")) bgp.bfd = true;
  if (line.contains(" ttl")) bgp.ttl_security = true;
  if (line.ends_with(" graceful restart on;") || line.ends_with(" graceful-restart"))
    bgp.graceful_restart = true;
  if (line.starts_with("filter import") || line.contains("prefix-list import permit"))
    for (const std::string& word : words)
      if (word.contains('/')) bgp.import.push_back(word);
  for (const BgpLink& link : links)
    if (after("interface") == link.veth && after("neighbor").starts_with("fe80:"))
      bgp.peers[link.interface] = after("neighbor");
}

}  // namespace

std::string keep_deployed_text(std::string text, const BgpSpec& bgp, const std::string& last_loaded) {
  if (last_loaded.empty()) return text;
  const std::string_view line = bgp.daemon == "frr" ? kFrrNoHelper : kBirdNoHelper;
  if (const std::size_t at = text.find(line); at != std::string::npos && !last_loaded.contains(" graceful"))
    text.erase(at, line.size());
  std::string without_scan = text;
  for (auto at = without_scan.find(kBirdScan); at != std::string::npos; at = without_scan.find(kBirdScan))
    without_scan.erase(at, kBirdScan.size());
  return last_loaded.contains(without_scan) ? without_scan : text;
}

void read_bgp_configuration(const std::string& text, NodeSpec& node) {
  const std::vector<BgpLink> links = bgp_links("", node);
  for (const std::string& line : split(text, '\n'))
    if (!line.starts_with('#')) read_configured(line, links, node.bgp);
  if (!text.contains("net.len > 0") && !text.contains("export deny"))
    node.bgp.advertise.emplace_back("default");
}

std::string bgp_configuration(const std::string& cluster, const NodeSpec& node, std::int64_t asn,
                              const std::string& version) {
  const std::vector<BgpLink> links = bgp_links(cluster, node);
  return node.bgp.daemon == "bird" ? bird_text(node, links, asn, version) : frr_text(node, links, asn);
}

}  // namespace kiln::resources
