#include "health/gateway_state.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "health/exchange.h"
#include "health/tunnel_summary.h"
#include "health/works.h"
#include "resources/bgp/seen.h"
#include "resources/daemon_status.h"
#include "resources/ovs/bridge_ports.h"
#include "resources/ovs/rows.h"
#include "resources/resource.h"

namespace kiln::health {
namespace {

TrialLook next_hop_look(const HostName& host, const GatewayPath& path, const std::string& next_hop) {
  return {kExchangeTrial,
          {neighbour_request({host, path.bridge},
                             {.target = Ip::parse(next_hop).value_or(Ip()),
                              .source_mac = probe_mac(fmt::format("gateway {} {}", host, path.vlan)),
                              .vlan = path.vlan})}};
}

/// A bond works while one member does. A NIC that the kernel does not have, as with DPDK, counts as working.
std::string why_bridge_is_cut_off(const HostName& host, const std::string& name, const Facts& facts) {
  if (facts.seen(host, resources::ports_look()) == nullptr || facts.seen(host, HostLook{}) == nullptr)
    return "";
  if (resources::row_named(facts, host, resources::bridges_look(), name) == nullptr)
    return host + " has no bridge " + name;
  std::string why;
  for (const auto& [nic, row] : nics_of_bridge(host, name, facts)) {
    const LinkSeen* link = facts.seen<HostSeen>(host, HostLook{})->find_link(nic);
    if (link == nullptr ? column(*row, "ofport").as_integer() != -1 : link->up && link->carrier) return "";
    why = fmt::format("link {} on {} {}", nic, host,
                      link == nullptr ? "does not exist"
                      : link->up      ? "has no carrier"
                                      : "is down");
  }
  return why;
}

std::string why_no_way_out(const HostName& host, const GatewayWorks& needed, const Facts& facts) {
  for (const GatewayPath& path : needed.paths) {
    if (std::string why = why_bridge_is_cut_off(host, path.bridge, facts); !why.empty()) return why;
    for (const std::string& next_hop : path.next_hops)
      if (next_hop_answers(host, path, next_hop, facts) == false)
        return fmt::format("{} cannot reach the next hop {}", host, next_hop);
  }
  if (needed.runs && !needed.bgp_daemon.empty() && !facts.unknown(host, BgpLook{needed.bgp_daemon}) &&
      !resources::has_session(facts, host, needed.bgp_daemon))
    return host + " has no BGP session";
  return "";
}

}  // namespace

std::map<std::string, const ovsdb::Row*> nics_of_bridge(const HostName& host, const std::string& name,
                                                        const Facts& facts) {
  std::map<std::string, const ovsdb::Row*> nics;
  const ovsdb::Row* bridge = resources::row_named(facts, host, resources::bridges_look(), name);
  const auto* ports = facts.seen<RowsSeen>(host, resources::ports_look());
  if (bridge == nullptr || ports == nullptr) return nics;
  for (const Uuid& port : column(*bridge, "ports").as_uuids()) {
    if (!ports->rows().contains(port)) continue;
    for (const auto& [nic, uuid] : resources::interfaces_of_port(facts, host, ports->rows().at(port)))
      if (const ovsdb::Row& row = facts.seen<RowsSeen>(host, resources::interfaces_look())->rows().at(uuid);
          nic != name && text_in(row, "type") != "patch")
        nics.emplace(nic, &row);
  }
  return nics;
}

std::vector<Probe> gateway_probes(const HostName& host, const GatewayWorks& needed) {
  std::vector<Probe> probes{{host, HostLook{}},
                            {host, resources::bridges_look()},
                            {host, resources::ports_look()},
                            {host, resources::interfaces_look()}};
  if (needed.runs)
    probes.insert(probes.end(),
                  {{host, resources::connection_status_look()}, {host, controller_debug_look()}});
  if (needed.runs && !needed.bgp_daemon.empty()) probes.push_back({host, BgpLook{needed.bgp_daemon}});
  for (const GatewayPath& path : needed.paths)
    for (const std::string& next_hop : path.next_hops)
      probes.push_back({host, next_hop_look(host, path, next_hop)});
  return probes;
}

std::string why_cut_off(const HostName& host, const GatewayWorks& needed, const Facts& facts) {
  const std::map<std::string, bool> peers = bfd_peers_of(host, facts);
  if (!peers.empty() && peers.size() >= all_tunnels(facts, host).size() &&
      std::ranges::none_of(peers, [](const auto& peer) { return peer.second; }))
    return "BFD is down on all tunnels of " + host;
  return why_no_way_out(host, needed, facts);
}

std::string why_gateway_fails(const HostName& host, const GatewayWorks& needed, const Facts& facts) {
  if (facts.unknown(host, HostLook{})) return host + " is unreachable";
  if (std::string why = why_no_way_out(host, needed, facts); !why.empty()) return why;
  const auto says = [&](const AppctlLook& look, const char* word) {
    const auto* seen = facts.seen<TextSeen>(host, look);
    return seen != nullptr && trim(seen->text) == word;
  };
  if (needed.runs && !says(resources::connection_status_look(), "connected"))
    return "ovn-controller on " + host + " is not connected";
  if (needed.runs && says(controller_debug_look(), "paused"))
    return "ovn-controller on " + host + " is paused";
  for (const auto& [peer, is_up] : bfd_peers_of(host, facts))
    if (needed.runs && !is_up && std::ranges::count(needed.peers, peer) > 0)
      return fmt::format("BFD is not up on the tunnel from {} to {}", host, peer);
  const auto unknown = resources::why_unknown(facts, gateway_probes(host, needed));
  return unknown ? "kiln cannot test " + host + ": " + *unknown : "";
}

std::optional<bool> next_hop_answers(const HostName& host, const GatewayPath& path,
                                     const std::string& next_hop, const Facts& facts) {
  const auto* seen = facts.seen<TextSeen>(host, next_hop_look(host, path, next_hop));
  const std::vector<Answers> answers =
      seen == nullptr ? std::vector<Answers>() : read_answers(split(seen->text, '\n'));
  return answers.empty() ? std::nullopt : std::optional(answers.front().count > 0);
}

std::map<std::string, bool> bfd_peers_of(const HostName& host, const Facts& facts) {
  std::map<std::string, bool> peers;
  if (const auto* interfaces = facts.seen<RowsSeen>(host, resources::interfaces_look()))
    for (const auto& [uuid, row] : interfaces->rows())
      if (const auto peer = column(row, "options").at("remote_ip"),
          state = column(row, "bfd_status").at("state");
          peer && state)
        peers[*peer] = state == "up";
  return peers;
}

}  // namespace kiln::health
