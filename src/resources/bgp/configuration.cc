#include <fmt/format.h>

#include <algorithm>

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

/// Only what OVN has put into the table leaves: the node is no way from one peer to another. OVN's routes
/// (RTPROT_OVN, 84) get a preference above BGP's 100. Otherwise the same prefix from another gateway would
/// replace them, and the node would stop advertising it.
std::string bird_family(const BgpSpec& bgp, const AddressFamily& family) {
  std::string text = fmt::format(
      "protocol kernel kernel{0} {{ vrf \"{1}\"; kernel table {2}; learn; merge paths yes; ipv{0} {{ import "
      "filter {{ if krt_source = 84 then preference = 200; accept; }}; export "
      "where source = RTS_BGP; }}; }}\n"
      "filter export{0} {{ if source = RTS_INHERIT{3} then accept; reject; }}\n",
      family.number, kVrf, *bgp.vrf, bgp.advertises("default") ? "" : " && net.len > 0");
  std::vector<std::string> networks = imported(bgp, family);
  for (std::string& network : networks)
    if (network != family.everything) network += '+';
  const std::string rule = bgp.import.empty() ? "accept;"
                           : networks.empty()
                               ? "reject;"
                               : "if net ~ [ " + join(networks, ", ") + " ] then accept; reject;";
  return text + fmt::format("filter import{} {{ {} }}\n", family.number, rule);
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
  for (const AddressFamily& family : kAddressFamilies)
    text += fmt::format(
        "  ipv{0} {{ {1}import filter import{0}; export filter export{0}; import limit {2} action disable; "
        "}};\n",
        family.number, family.number == 4 ? "next hop self ebgp; extended next hop on; " : "",
        bgp.max_prefixes);
  text += "}\n";
  for (const BgpLink& link : links)
    text +=
        fmt::format("protocol bgp kiln_{} from session_of_kiln {{ interface \"{}\"; neighbor {}; }}\n",
                    link.word, link.veth,
                    link.peer.empty() ? "range fe80::/10 external; dynamic name \"kiln_" + link.word + "_\""
                                      : link.peer + " external");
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

std::string frr_text(const NodeSpec& node, const std::vector<BgpLink>& links, std::int64_t asn) {
  const BgpSpec& bgp = node.bgp;
  // An empty path is of no peer's route.
  std::string text =
      "frr defaults datacenter\nlog syslog informational\nbgp as-path "
      "access-list own permit ^$\n";
  for (const AddressFamily& family : kAddressFamilies) text += frr_filters(bgp, family);
  // As BIRD tells them, so that a peer takes the ways through both.
  text += "route-map own permit 10\n set origin igp\n set metric 0\nexit\n";
  text += fmt::format("router bgp {} vrf {}\n bgp router-id {}\n bgp bestpath as-path multipath-relax\n", asn,
                      kVrf, router_id(node));
  text += bgp.graceful_restart ? " bgp graceful-restart\n" : kFrrNoHelper;
  std::vector<std::string> of_all{"peer-group", "remote-as external", "capability extended-nexthop",
                                  "timers connect 2",
                                  fmt::format("timers {} {}", bgp.hold_time_s / 3, bgp.hold_time_s)};
  if (!bgp.password.text().empty()) of_all.push_back(std::string("password ") + kPasswordMark);
  if (bgp.ttl_security) of_all.emplace_back("ttl-security hops 1");
  if (bgp.bfd) of_all.emplace_back("bfd");
  for (const std::string& line : of_all) text += " neighbor peers " + line + '\n';
  for (const BgpLink& link : links)
    text += link.peer.empty() ? " neighbor " + link.veth + " interface peer-group peers\n"
                              : fmt::format(
                                    " neighbor {0} peer-group peers\n neighbor {0} interface {1}\n neighbor "
                                    "{0} description {1}\n",
                                    link.peer, link.veth);
  for (const AddressFamily& family : kAddressFamilies) {
    text +=
        fmt::format(" address-family ipv{} unicast\n  redistribute kernel route-map own\n", family.number);
    for (const char* line :
         {"activate", "prefix-list import in", "prefix-list export out", "filter-list own out"})
      text += fmt::format("  neighbor peers {}\n", line);
    text += fmt::format("  neighbor peers maximum-prefix {}\n exit-address-family\n", bgp.max_prefixes);
  }
  return text;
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
  for (const char* word : {"as", "bgp"})
    if (const auto number = number_in<std::int64_t>(after(word))) bgp.asn = number;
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
    if (after("interface") == link.veth && after("neighbor").contains(':'))
      bgp.peers[link.interface] = after("neighbor");
}

}  // namespace

std::string keep_helper_mode(std::string text, const BgpSpec& bgp, const std::string& last_loaded) {
  if (last_loaded.empty() || last_loaded.contains(" graceful")) return text;
  const std::string_view line = bgp.daemon == "frr" ? kFrrNoHelper : kBirdNoHelper;
  if (const std::size_t at = text.find(line); at != std::string::npos) text.erase(at, line.size());
  return text;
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
