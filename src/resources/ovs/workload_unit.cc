#include "resources/ovs/workload_unit.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/number.h"
#include "base/text.h"
#include "model/spec.h"
#include "model/veth.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/paths.h"

namespace kiln::resources {
namespace {

constexpr const char* kIpCommand = "/usr/sbin/ip ";
constexpr const char* kSetInterface = "/usr/bin/ovs-vsctl --timeout=10 ";
constexpr const char* kDhcpClient = "/usr/lib/systemd/systemd-networkd";
/// Duplicate address detection would keep an IPv6 address unusable for a second or two after a move.
constexpr std::string_view kNoDad = " nodad";

using Commands = std::vector<std::string>;

std::string ip_inside(const WorkloadSpec& spec) {
  return kIpCommand + ("-n " + spec.name + ' ');
}

Commands create_veth(const WorkloadSpec& spec, const std::string& mac) {
  return {kIpCommand + ("link add " + spec.link() + " type veth peer name " + inner_link(spec) + " netns " +
                        spec.name + " address " + mac)};
}

/// Open vSwitch recreates an interface, in the host's namespace, when its type changes. After a restart of
/// the userspace datapath, the namespace still holds the previous tap.
Commands fetch_internal_port(const WorkloadSpec& spec, const std::string& mac) {
  const std::string set = kSetInterface + ("set Interface " + spec.link());
  return {'-' + ip_inside(spec) + "link delete " + spec.link(), set + " type=none",
          set + " type=internal mtu_request=" + std::to_string(spec.mtu),
          kIpCommand + ("link set dev " + spec.link() + " netns " + spec.name),
          ip_inside(spec) + "link set dev " + spec.link() + " address " + mac};
}

/// The addresses, and one default route for each IP version.
void add_addresses(const WorkloadSpec& spec, bool skips_dad, Commands& commands) {
  for (const std::string& ip : spec.ips())
    commands.push_back(ip_inside(spec) + "address replace " + ip + " dev " + inner_link(spec) +
                       std::string(skips_dad && ip.contains(':') ? kNoDad : ""));
  std::vector<std::string> gateways = spec.other_gateways;
  gateways.insert(gateways.begin(), spec.gateway);
  std::set<bool> versions;
  for (const std::string& gateway : gateways)
    if (!gateway.empty() && versions.insert(gateway.contains(':')).second)
      commands.push_back(ip_inside(spec) + "route add default via " + gateway);
}

Commands setup_commands(const WorkloadUnit& unit) {
  const WorkloadSpec& spec = unit.spec;
  Commands commands{'-' + (kIpCommand + ("link delete " + spec.link())),
                    '-' + (kIpCommand + ("netns add " + spec.name))};
  const Commands link =
      spec.is_internal() ? fetch_internal_port(spec, unit.mac) : create_veth(spec, unit.mac);
  commands.insert(commands.end(), link.begin(), link.end());
  commands.push_back(ip_inside(spec) + "link set dev lo up");
  commands.push_back(ip_inside(spec) + "link set dev " + inner_link(spec) + " mtu " +
                     std::to_string(spec.mtu) + " up");
  if (!spec.dhcp) add_addresses(spec, unit.skips_dad, commands);
  // The userspace datapath reads raw frames: a checksum left to hardware would never be filled in, and TCP
  // would hang while ping works.
  if (unit.userspace)
    commands.push_back(kIpCommand +
                       ("netns exec " + spec.name + " /usr/sbin/ethtool -K " + inner_link(spec) + " tx off"));
  if (!spec.is_internal())
    commands.push_back(kIpCommand + ("link set dev " + spec.link()) +
                       (!unit.sets_outer_mtu || outer_mtu(spec) == kDefaultVethMtu
                            ? ""
                            : " mtu " + std::to_string(outer_mtu(spec))) +
                       " up");
  return commands;
}

/// systemd-networkd is part of systemd, so no package is needed. `ip netns exec` gives it its own mounts. An
/// empty /run separates it from the host's instance, D-Bus and the host name, and with a read-only /sys it
/// does not wait for udev. If it started as root, it would ask for capabilities that containers lack.
std::string dhcp_client(const WorkloadSpec& spec) {
  const std::string capabilities = "+net_admin,+net_raw,+net_bind_service";
  const Commands script{
      "mount -t tmpfs -o mode=755 tmpfs /run",
      "mount -o remount,bind,ro /sys",
      "if [ -d /etc/systemd/network ]; then mount -t tmpfs -o mode=755 tmpfs /etc/systemd/network; fi",
      "mkdir -p /run/systemd/network /run/systemd/netif",
      "chown systemd-network: /run/systemd/netif",
      R"(printf "%%s\\n" "[Match]" Name=)" + inner_link(spec) +
          R"( "[Network]" DHCP=yes IPv6AcceptRA=yes "[DHCPv4]" ClientIdentifier=mac SendHostname=no )"
          R"(UseHostname=no SendRelease=no "[DHCPv6]" UseHostname=no >/run/systemd/network/00-kiln.network)",
      "SYSTEMD_LOG_TARGET=console exec setpriv --reuid systemd-network --regid systemd-network "
      "--clear-groups "
      "--inh-caps " +
          capabilities + " --ambient-caps " + capabilities + ' ' + kDhcpClient};
  return kIpCommand + ("netns exec " + spec.name) + " /bin/sh -ec '" + join(script, "; ") + '\'';
}

/// The unit of an internal port stops with ovs-vswitchd. Its namespace, in which programs may run, is deleted
/// only when the workload is: kiln disables the unit first.
Commands stop_commands(const WorkloadSpec& spec, bool asks_systemd) {
  const std::string delete_namespace = kIpCommand + ("netns delete " + spec.name);
  const std::string is_enabled =
      asks_systemd ? "systemctl -q is-enabled " : "test -L " + unit_path(kSwitchUnit) + ".wants/";
  if (spec.is_internal())
    return {"/bin/sh -c '" + is_enabled + workload_unit(spec.name) + " || " + delete_namespace + '\''};
  return {kIpCommand + ("link delete " + spec.link()), delete_namespace};
}

constexpr const char* kFollowsPort = "# The configuration gives this workload no address.\n";

}  // namespace

std::string inner_link(const WorkloadSpec& workload) {
  return workload.is_internal() ? workload.link() : "eth0";
}

int outer_mtu(const WorkloadSpec& workload) {
  return std::max(workload.mtu, kDefaultVethMtu);
}

std::string expected_lease(const WorkloadSpec& workload, const RowSpec* port) {
  if (!workload.dhcp || port == nullptr || port->text("dhcpv4-options").empty() || !port->flag("enabled"))
    return {};
  for (const std::string& ip : workload.ips())
    if (!ip.contains(':')) return ip.substr(0, ip.find('/'));
  return {};
}

Gate lease_gate(const WorkloadSpec& workload, const std::string& lease) {
  // A client that started long before its port was bound retries only once a minute.
  return {workload.node, AddressLeased{workload.name, lease}, Duration{90000}};
}

std::string WorkloadUnit::text() const {
  std::string lines = header + "[Unit]\nDescription=kiln: workload " + spec.name +
                      "\nAfter=network-pre.target " + kSwitchUnit + '\n';
  if (follows_port && !spec.dhcp && spec.ips().empty()) lines += kFollowsPort;
  if (spec.is_internal()) lines += std::string("BindsTo=") + kSwitchUnit + '\n';
  lines += spec.dhcp ? "\n[Service]\nType=exec\n" : "\n[Service]\nType=oneshot\nRemainAfterExit=yes\n";
  for (const std::string& command : setup_commands(*this))
    lines += (spec.dhcp ? "ExecStartPre=" : "ExecStart=") + command + '\n';
  if (spec.dhcp) lines += "ExecStart=" + dhcp_client(spec) + '\n';
  // The userspace datapath keeps its socket to the previous veth. It reopens a link when its type changes.
  if (userspace && !spec.is_internal())
    for (const char* type : {"none", "system"})
      lines += "ExecStartPost=-" + (kSetInterface + ("--if-exists set Interface " + spec.link())) +
               " type=" + type + '\n';
  // If it had opened the link while that was down, closing it can set the link down again.
  if (userspace && !spec.is_internal() && raises_link_last)
    lines += "ExecStartPost=" + (kIpCommand + ("link set dev " + spec.link())) + " up\n";
  for (const std::string& command : stop_commands(spec, asks_systemd))
    lines += (spec.dhcp ? "ExecStopPost=-" : "ExecStop=-") + command + '\n';
  return lines + "\n[Install]\nWantedBy=" + (spec.is_internal() ? kSwitchUnit : "multi-user.target") + '\n';
}

void WorkloadUnit::keep_defaults_of(const std::string& existing) {
  follows_port = !predates_default_addresses(existing);
  if (spec.has_default_ips && !spec.dhcp && !follows_port) {
    spec.set_ips({});
    spec.gateway.clear();
    spec.other_gateways.clear();
  }
  WorkloadUnit earlier = *this;
  // c310742 gave a workload with the address of its router a default route through itself.
  if (const std::string own = spec.ip.substr(0, spec.ip.find('/'));
      existing.contains("route add default via " + own + '\n'))
    earlier.spec.gateway = own;
  earlier.raises_link_last = false;
  earlier.asks_systemd = true;
  if (existing != earlier.text()) earlier.skips_dad = earlier.sets_outer_mtu = false;
  if (existing != text() && existing == earlier.text()) *this = earlier;
}

bool predates_default_addresses(const std::string& text) {
  const UnitSettings settings = read_workload_unit(text);
  return !settings.mac.empty() && !settings.dhcp && settings.ips.empty() && !text.contains(kFollowsPort);
}

UnitSettings read_workload_unit(const std::string& text) {
  UnitSettings settings;
  settings.dhcp = text.contains(kDhcpClient);
  for (const std::string& line : split(text, '\n')) {
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() < 7 || !words.front().ends_with("=/usr/sbin/ip")) continue;
    const std::size_t last = words.size() - 1;
    const bool is_inside = words[1] == "-n";
    if (is_inside && words[3] == "address" && words[4] == "replace")
      settings.ips.push_back(words[5]);
    else if (words[last - 1] == "address" && words[last] != "up")
      settings.mac = words[last];
    else if (is_inside && words[last - 2] == "mtu")
      settings.mtu = number_in<int>(words[last - 1]).value_or(settings.mtu);
  }
  return settings;
}

}  // namespace kiln::resources
