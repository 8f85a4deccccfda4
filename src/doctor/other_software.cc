#include "doctor/checks.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "doctor/checks.h"
#include "doctor/doctor.h"
#include "doctor/nft_ruleset.h"
#include "model/fact.h"
#include "model/look.h"
#include "model/service.h"
#include "model/spec.h"
#include "resources/bgp/bgp.h"
#include "resources/central/admitted.h"
#include "resources/provider/provider.h"

namespace kiln::doctor {
namespace {

void warn_of_needrestart(const NodeSpec& node, const std::vector<std::string>& units, Examination& found) {
  if (units.empty()) return;
  found.warn(node.name,
             "needrestart restarts " + join(units, ", ") +
                 " after a library update, even if their packages are held; this can interrupt traffic",
             "write `$nrconf{override_rc}{qr(^(ovn-|ovs|kiln-))} = 0;` to /etc/needrestart/conf.d/ovn.conf "
             "on the host, and run `kiln reboot` after updates");
}

void warn_of_networkd(const NodeSpec& node, Examination& found) {
  if (node.bgp.daemon != "frr" || !node.bgp.has_unnumbered_link()) return;
  found.warn(node.name,
             "systemd-networkd deletes FRR's next-hop groups when it configures an interface, and with them "
             "the routes that use several peers",
             "set `ManageForeignNextHops=no` in networkd.conf (systemd 256 or later) and restart "
             "systemd-networkd, or use numbered links or daemon = \"bird\"");
}

/// kiln's table also has ports on which nothing listens for other hosts.
bool is_used_from_outside(const Patient& patient, const NodeSpec& node, int port) {
  if (port == kUnrestrictedPort) return uses_rbac(patient.context);
  const ProviderSpec& provider = patient.desired().provider;
  if (port != provider.port && port != provider.identity_port) return true;
  const auto address = Ip::parse(resources::provider_look(provider, node).address);
  return !address || address->is_unicast();
}

void warn_of_other_firewalls(const NodeSpec& node, const Patient& patient, const NftRuleset& ruleset,
                             Examination& found) {
  std::map<std::string, std::vector<std::string>> dropped;  // by chain
  for (const auto& [port, peers] : resources::admitted_on(patient.facts(), node.name)) {
    if (!is_used_from_outside(patient, node, port)) continue;
    const std::string protocol = resources::protocol_of(port);
    const bool is_tunnel = protocol == "udp";
    const std::string own = is_tunnel ? node.encap_ips().front() : node.address;
    // The tunnels of the userspace datapath do not pass through the kernel.
    if (peers == std::set{own} || (is_tunnel && node.integration_datapath() == "netdev")) continue;
    for (const std::string& chain : ruleset.chains_dropping({protocol, port, own.contains(':')}))
      if (!chain.starts_with("inet kiln ")) dropped[chain].push_back(fmt::format("{}/{}", protocol, port));
  }
  for (const auto& [chain, ports] : dropped)
    found.warn(
        node.name,
        fmt::format("the nftables chain `{}` drops new connections to {}, although kiln's table accepts them",
                    chain, join(ports, ", ")),
        "allow these ports in the firewall that owns this chain, such as ufw; kiln's table still limits the "
        "sources");
}

}  // namespace

std::vector<Probe> other_software_probes(const Desired& desired) {
  std::vector<Probe> probes;
  for (const auto& [name, node] : desired.nodes)
    if (node.stays()) probes.push_back({name, OtherSoftwareLook{}});
  return probes;
}

void judge_other_software(const Patient& patient, Examination& found) {
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    // Other checks report unreachable and foreign hosts.
    if (!node->stays() || patient.facts().unknown(node->name, HostLook{}) ||
        patient.foreign.contains(node->name))
      continue;
    note_unknown(patient, node->name, OtherSoftwareLook{}, found);
    const auto* seen = patient.facts().seen<TextSeen>(node->name, OtherSoftwareLook{});
    if (seen == nullptr) continue;
    std::map<std::string, std::vector<std::string>> lines;  // by their first word
    for (const std::string& line : split(seen->text, '\n'))
      lines[line.substr(0, line.find(' '))].push_back(line.substr(line.find(' ') + 1));
    warn_of_needrestart(*node, lines["needrestart"], found);
    if (lines.contains("networkd")) warn_of_networkd(*node, found);
    warn_of_other_firewalls(*node, patient, NftRuleset(lines["nft"]), found);
  }
}

}  // namespace kiln::doctor
