#include "doctor/trials/trials.h"

#include <algorithm>
#include <set>
#include <string>

#include "base/ip.h"
#include "base/text.h"
#include "health/tunnel_summary.h"
#include "resources/ids.h"

// kiln does not manage IPsec, and OVN sends clear text if the hosts are not set up for it.

namespace kiln::doctor {
namespace {

/// The remote addresses of the tunnels that no policy covers.
std::vector<std::string> unprotected_peers(const std::vector<health::TunnelSeen>& tunnels,
                                           const std::string& policies) {
  std::set<Ip> hosts;  // ovs-monitor-ipsec adds policies for each peer
  std::vector<Prefix> covered;
  for (const std::string& line : split(policies, '\n'))
    if (const auto prefix = Prefix::parse(line); prefix && prefix->length == prefix->address.width())
      hosts.insert(prefix->address);
    else if (prefix)
      covered.push_back(*prefix);
  std::vector<std::string> peers;
  for (const health::TunnelSeen& tunnel : tunnels)
    if (const auto ip = Ip::parse(tunnel.remote_ip);
        ip && !hosts.contains(*ip) &&
        std::ranges::none_of(covered, [&](const Prefix& prefix) { return prefix.contains(*ip); }))
      peers.emplace_back(tunnel.remote_ip);
  return peers;
}

}  // namespace

RowsLook ipsec_flag_look() {
  return {Database::northbound, "NB_Global", {"ipsec"}};
}

bool has_ipsec_flag(const Facts& facts) {
  const auto* global = facts.seen<RowsSeen>(kCluster, ipsec_flag_look());
  return global != nullptr && !global->rows().empty() &&
         column(global->rows().begin()->second, "ipsec").as_bool() == true;
}

std::vector<Examination> try_ipsec(const TrialInput& input) {
  const resources::Context& context = input.patient.context;
  if (!has_ipsec_flag(context.facts)) return {};
  Examination found{"ipsec", {}, {}};
  const auto add_clear_text = [&](const HostName& host, const std::string& why, const std::string& fix) {
    found.add(
        Health::fail, host,
        {resources::chassis_id(host), host, "NB_Global has ipsec=true, but tunnels carry clear text: " + why,
         fix + "; if you need no encryption, run `ovn-nbctl set NB_Global . ipsec=false`"});
  };
  std::vector<Probe> probes;
  for (const NodeSpec* node : context.nodes_with("chassis")) {
    if (health::all_tunnels(context.facts, node->name).empty()) continue;
    if (node->integration_datapath() == "netdev")
      add_clear_text(node->name, "the userspace datapath bypasses IPsec", "use the kernel datapath");
    else
      probes.push_back({node->name, TrialLook{"ipsec"}});
  }
  const Facts facts = input.observe(probes);
  for (const Probe& probe : probes)
    if (const auto* policies = facts.seen<TextSeen>(probe.host, probe.look))
      if (const auto peers =
              unprotected_peers(health::all_tunnels(context.facts, probe.host), policies->text);
          !peers.empty())
        add_clear_text(probe.host, "the kernel has no IPsec policy for " + names_in_short(peers),
                       "set up openvswitch-ipsec on that node");
  if (found.findings.empty())
    found.add(Health::unknown, kSubject,
              {resources::deployment_id(context.desired.cluster.name), kCluster,
               "NB_Global has ipsec=true; kiln does not manage IPsec, so encryption is unverified",
               "on each chassis, check that the counters of `ip -s xfrm state` grow with the traffic"});
  return {found};
}

}  // namespace kiln::doctor
