#include "resources/ovs/bridge_unit.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "base/address.h"
#include "base/text.h"
#include "pki/digest.h"
#include "resources/ovs/host_links.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/paths.h"

namespace kiln::resources {
namespace {

constexpr std::string_view kSetsAddress = "ExecStart=/usr/sbin/ip address replace ";

/// {0} is the Linux bridge, {1} and {2} are the ends of the pair. A Linux bridge takes the lowest MAC address
/// and MTU of its ports, so the new port must change neither. With VLAN filtering, it gets all VLANs.
constexpr const char* kCreatePair =
    R"(ExecStart=-/bin/sh -ec 'cd /sys/class/net; read -r mtu <{0}/mtu; [ -e {1} ] || \
  ip link add name {1} mtu $$mtu type veth peer name {2} mtu $$mtu address {3}'
)";
constexpr const char* kJoinPair =
    R"(ExecStart=-/bin/sh -ec 'cd /sys/class/net/{0}; [ -e brif/{1} ] || ip link set dev {1} master {0}; \
  grep -qsx 1 bridge/vlan_filtering || exit 0; read -r own <bridge/default_pvid; \
  [ $$own = 0 ] || bridge vlan add dev {1} vid $$own pvid untagged; \
  seq 4094 | grep -vx $$own | sed "s/^/vlan add dev {1} vid /" | bridge -batch -'
)";

std::string link_up_line(const std::string& link, bool may_fail) {
  return fmt::format("ExecStart={}/usr/sbin/ip link set dev {} up\n", may_fail ? "-" : "", link);
}

std::string sysctl_line(const std::string& commands) {
  return "ExecStart=-/bin/sh -c 'cd /proc/sys/net; " + commands + "'\n";
}

std::string own_arp_line(const std::string& link) {
  return sysctl_line("echo 1 >ipv4/conf/" + link + "/arp_ignore");
}

/// On a link without an IPv4 address, any rp_filter drops all packets.
std::string isolation_line(const std::string& link) {
  return sysctl_line(fmt::format(
      "echo 1 >ipv4/conf/{0}/arp_ignore; echo 2 >ipv4/conf/{0}/rp_filter; echo 1 >ipv6/conf/{0}/disable_ipv6",
      link));
}

/// Neighbours that knew the address at another MAC would keep sending there: Open vSwitch, for its tunnels,
/// for 15 minutes. The kernel tells them when the MAC of a link is set, even to what it was (ip-sysctl:
/// arp_notify, ndisc_notify). With tunnels over IPv6, Open vSwitch ignores the announcement.
std::string announcement_line(const BridgeSpec& bridge) {
  const bool is_v6 = bridge.address.contains(':');
  return fmt::format(
      "ExecStart=-/bin/sh -c 'echo 1 >/proc/sys/net/{1}/conf/{0}/{2}_notify; "
      "ip link set dev {0} address \"$$(cat /sys/class/net/{0}/address)\"'\n",
      bridge.name, is_v6 ? "ipv6" : "ipv4", is_v6 ? "ndisc" : "arp");
}

std::string set_address_line(const BridgeSpec& bridge) {
  return fmt::format("{}{} dev {}\n", kSetsAddress, bridge.address, bridge.name);
}

/// The unit is bound to ovs-vswitchd, because a userspace bridge's link goes and comes with that daemon. It
/// has no ExecStop=, so a kernel bridge keeps its address while ovs-vswitchd restarts. `systemctl reload
/// openvswitch-switch` leaves the unit stopped with its address in place, and the next apply starts it.
std::string bridge_unit_text(const BridgeUnit& unit, const std::string& settings,
                             const std::string& commands) {
  return fmt::format(
      "{0}[Unit]\nDescription=kiln: {1} of bridge {2}\nAfter={3}\nBindsTo={3}\n{4}\n"
      "[Service]\nType=oneshot\nRemainAfterExit=yes\n{5}\n[Install]\nWantedBy={3}\n",
      unit.header, unit.bridge.address.empty() ? "port" : "address", unit.bridge.name, kSwitchUnit, settings,
      commands);
}

/// The order of a bond's members has no meaning.
std::set<std::string> sorted_interfaces(const BridgeSpec& bridge) {
  const std::vector<std::string> interfaces = bridge.interfaces();
  return {interfaces.begin(), interfaces.end()};
}

std::string join_lines(const BridgeUnit& unit) {
  const BridgeSpec& bridge = unit.bridge;
  const JoinLinks pair(bridge.port);
  const std::string digest = pki::sha256(unit.header);
  std::string mac = "fe:ff";
  for (std::size_t at = 0; at < 8; at += 2) mac += ':' + digest.substr(at, 2);
  std::string lines = fmt::format(fmt::runtime(kCreatePair), bridge.port, pair.port, pair.member, mac) +
                      isolation_line(pair.port) + isolation_line(pair.member) +
                      fmt::format(fmt::runtime(kJoinPair), bridge.port, pair.member);
  // The userspace datapath would forward the host's packets without their checksums.
  if (bridge.datapath == "netdev") lines += "ExecStart=-/usr/sbin/ethtool -K " + pair.member + " tx off\n";
  // The bridge shares a network with the host's other addresses, and must not answer ARP for them.
  if (!unit.isolates) lines += own_arp_line(bridge.name);
  // Tunnels of the userspace datapath end only at the bridge's own MAC address.
  if (bridge.datapath == "netdev" && !bridge.address.empty()) lines += own_arp_line(bridge.port);
  return lines + link_up_line(pair.member, true) + link_up_line(pair.port, true);
}

std::string unit_content(const Facts& facts, const HostName& host, const std::string& bridge) {
  const auto* file = facts.seen<FileSeen>(host, FileLook{unit_path(bridge_unit(bridge))});
  return file == nullptr ? "" : file->content;
}

}  // namespace

std::string BridgeUnit::text() const {
  std::string commands = isolates ? isolation_line(bridge.name) : "";
  // The peer's router advertisements are not for the host.
  if (bridge.of_bgp)
    commands += sysctl_line("echo 1 >ipv6/conf/" + bridge.name + "/disable_ipv6; echo 0 >ipv6/conf/" +
                            bridge.port + "/accept_ra");
  if (bridge.address.contains(':'))
    commands += sysctl_line("echo 0 >ipv6/conf/" + bridge.name + "/disable_ipv6");
  // An interface may not exist yet, and must not keep the address or the other interfaces down.
  for (const std::string& interface : joins ? std::set<std::string>() : sorted_interfaces(bridge)) {
    // With the userspace datapath, the host still receives the frames of the interface. It would answer ARP
    // for the bridge's address with the wrong MAC address.
    if (bridge.datapath == "netdev" && !bridge.of_bgp && adopted_with.empty())
      commands += isolates ? isolation_line(interface) : own_arp_line(interface);
    commands += link_up_line(interface, true);
  }
  if (joins) commands += join_lines(*this);
  if (!bridge.address.empty() || !rule().empty()) commands += link_up_line(bridge.name, false);
  if (!bridge.address.empty()) commands += set_address_line(bridge) + announcement_line(bridge);
  // The host's network setup may create an adopted bridge again at each boot, as ifupdown does.
  if (!adopted_with.empty())
    commands += fmt::format("ExecStart=/usr/bin/ovs-vsctl --no-wait -t 10 br-set-external-id {} {} {}\n",
                            bridge.name, kOwnerKey, adopted_with);
  std::string settings = joins || !adopted_with.empty() ? "After=network.target\n" : "";
  if (!rule().empty()) settings += "StartLimitIntervalSec=0\n";
  return bridge_unit_text(*this, settings, commands);
}

// The pause lets the creator of a link finish it: a bond takes its mode only while it is down.
std::string BridgeUnit::rule() const {
  const std::set<std::string> interfaces = sorted_interfaces(bridge);
  if (interfaces.empty()) return "";
  return fmt::format(
      "{}ACTION==\"add|move\", SUBSYSTEM==\"net\", KERNEL==\"{}\", RUN+=\"/usr/bin/systemd-run --no-block "
      "--collect -p After=network.target /bin/sh -c 'sleep 1; systemctl try-restart {}'\"\n",
      header, join(std::vector(interfaces.begin(), interfaces.end()), "|"), bridge_unit(bridge.name));
}

bool BridgeUnit::is_earlier_text(const std::string& content) const {
  std::string commands;
  if (bridge.of_bgp)
    commands += "ExecStart=/bin/sh -c 'cd /proc/sys/net/ipv6/conf && echo 1 >" + bridge.name +
                "/disable_ipv6 && echo 0 >" + bridge.port + "/accept_ra'\n";
  for (const std::string& interface : sorted_interfaces(bridge))
    commands += link_up_line(interface, bridge.has_bond());
  commands += link_up_line(bridge.name, false);
  if (!bridge.address.empty()) commands += set_address_line(bridge);
  return !joins && !isolates && content != text() &&
         (content == bridge_unit_text(*this, "", commands) ||
          content == bridge_unit_text(*this, "", commands + announcement_line(bridge)));
}

FileLook bridge_rule_look(const std::string& bridge) {
  return {"/etc/udev/rules.d/99-kiln-bridge-" + bridge + ".rules"};
}

std::string address_in_unit(const Facts& facts, const HostName& host, const std::string& bridge) {
  const std::string end = " dev " + bridge;
  for (const std::string& line : split(unit_content(facts, host, bridge), '\n')) {
    if (!line.starts_with(kSetsAddress) || !line.ends_with(end)) continue;
    const std::size_t length = line.size() - kSetsAddress.size() - end.size();
    if (const auto address = IpInterface::parse(line.substr(kSetsAddress.size(), length)))
      return address->text();
  }
  return {};
}

bool unit_isolates(const Facts& facts, const HostName& host, const std::string& bridge) {
  return unit_content(facts, host, bridge).contains(isolation_line(bridge));
}

bool exposes_host(const Context& context, const HostName& host, const BridgeSpec& bridge) {
  const HostLinks links(context.facts, host);
  const LinkSeen* link = links.find(bridge.name);
  // The host is meant to be there if it has an address other than one from a router's advertisement.
  const auto is_meant = [&](const std::string& address) {
    return !address.contains("ff:fe") || address.starts_with(links.ssh_address() + '/');
  };
  return link != nullptr && std::ranges::none_of(link->addresses, is_meant) && bridge.address.empty() &&
         !bridge.of_bgp && !is_adopted(context, host, bridge.name) &&
         !unit_content(context.facts, host, bridge.name).empty() &&
         !unit_isolates(context.facts, host, bridge.name);
}

bool only_updates_files(const Change& change) {
  return change.verb == Verb::update && !change.attributes.empty() &&
         std::ranges::all_of(change.attributes, [](const AttributeChange& one) {
           return one.to && one.from && to_text(*one.from) == kFromEarlierRelease;
         });
}

}  // namespace kiln::resources
