#include "survey/trials/ipsec.h"

#include <algorithm>
#include <set>
#include <string>

#include "base/ip.h"
#include "base/text.h"
#include "health/tunnel_summary.h"
#include "resources/ids.h"

namespace kiln::survey {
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

IpsecState inspect_ipsec(const resources::Context& context, const Observe& observe) {
  if (!has_ipsec_flag(context.facts)) return {};
  IpsecState state;
  const auto add_clear_text = [&](const HostName& host, const std::string& why, const std::string& fix) {
    state.clear_text.push_back(
        {resources::chassis_id(host), host, "NB_Global has ipsec=true, but tunnels carry clear text: " + why,
         fix + "; if you need no encryption, run `ovn-nbctl set NB_Global . ipsec=false`", Passing::by_hand});
  };
  std::vector<Probe> probes;
  for (const NodeSpec* node : context.nodes_with("chassis")) {
    if (health::all_tunnels(context.facts, node->name).empty()) continue;
    if (node->integration_datapath() == "netdev")
      add_clear_text(node->name, "the userspace datapath bypasses IPsec", "use the kernel datapath");
    else
      probes.push_back({node->name, TrialLook{"ipsec"}});
  }
  const Facts facts = observe(probes);
  for (const Probe& probe : probes)
    if (const auto* policies = facts.seen<TextSeen>(probe.host, probe.look))
      if (const auto peers =
              unprotected_peers(health::all_tunnels(context.facts, probe.host), policies->text);
          !peers.empty())
        add_clear_text(probe.host, "the kernel has no IPsec policy for " + names_in_short(peers),
                       "set up openvswitch-ipsec on that node");
  if (state.clear_text.empty())
    state.unverified.push_back(
        {resources::deployment_id(context.desired.cluster.name), kCluster,
         "NB_Global has ipsec=true; kiln does not manage IPsec, so encryption is unverified",
         "on each chassis, check that the counters of `ip -s xfrm state` grow with the traffic",
         Passing::by_hand});
  return state;
}

std::vector<Examination> try_ipsec(const TrialInput& input) {
  const IpsecState state = inspect_ipsec(input.patient.context, input.observe);
  Examination found{"ipsec", {}, {}};
  for (const Trouble& trouble : state.clear_text) found.fail(trouble.host, trouble.seen, trouble.mend);
  for (const Trouble& trouble : state.unverified)
    found.findings.push_back({Health::unknown, "deployment", trouble.seen, trouble.mend});
  return found.findings.empty() ? std::vector<Examination>() : std::vector{found};
}

}  // namespace kiln::survey
