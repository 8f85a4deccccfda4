#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include "base/address.h"
#include "base/ip.h"
#include "base/text.h"
#include "doctor/trials/guests.h"
#include "doctor/trials/trials.h"
#include "doctor/trials/tunnel_groups.h"
#include "health/tunnel_summary.h"
#include "health/works.h"
#include "health/works_parts.h"
#include "model/silence.h"
#include "network/host_settings.h"
#include "network/row.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"

// The check `tunnels`, and the probes of `mtu`. Each probe has its own Ethernet type, which the receiver then
// finds among its datapath flows. This needs no port, flow or listener.

namespace kiln::doctor {
namespace {

/// The sizes of probes: the least, the guests' MTU, and the most that both network interfaces allow.
enum ProbeSize : std::size_t { kSmallProbe, kGuestProbe, kLinkProbe, kProbeSizes };
constexpr std::array<int, kProbeSizes> kTunnelCopies{16, 2, 2};
constexpr int kTunnelRounds = 3;  // the userspace datapath drops packets while it resolves a neighbour
constexpr int kGeneveOptionBytes = 8;
constexpr unsigned kFirstProbeType = 0xa000;
constexpr unsigned kProbeTypes = 0x5000;

/// One direction of a tunnel.
struct TunnelPath {
  const NodeSpec* from;
  const NodeSpec* to;
  std::string port;
  std::string remote_ip;
  std::array<int, kProbeSizes> bytes;
  std::array<int, kProbeSizes> arrived = {};  ///< in the best round
  std::array<std::vector<std::string>, kProbeSizes> types = {};
  bool is_unknown = false;

  /// kProbeSizes if none was lost.
  ProbeSize smallest_lost() const {
    if (is_unknown) return kProbeSizes;
    if (arrived[kSmallProbe] < kTunnelCopies[kSmallProbe]) return kSmallProbe;
    return arrived[kGuestProbe] == 0 ? kGuestProbe : arrived[kLinkProbe] == 0 ? kLinkProbe : kProbeSizes;
  }
  bool is_geneve() const {
    return std::ranges::count(from->encap.types, "geneve") > 0 &&
           std::ranges::count(to->encap.types, "geneve") > 0;
  }
};

class TunnelTrial {
 public:
  explicit TunnelTrial(const TrialInput& input) : input_(input), facts_(input.patient.facts()) {}

  std::vector<Examination> run() && {
    const std::vector<const NodeSpec*> chassis = input_.ready_chassis(tunnels_);
    if (chassis.size() < 2) return {};
    next_type_ = static_cast<unsigned>(from_bytes(input_.random.bytes(2)));
    for (const Guest& guest : guests_on(input_.patient.context, chassis))
      if (resources::live_model(input_.patient.context).localnets_of(*guest.port->parent).empty())
        guest_mtu_[guest.node] = std::max(guest_mtu_[guest.node], guest.mtu);
    for (const auto& [zone, members] : by_transport_zone(chassis))
      for (const std::vector<std::size_t>& group : tunnel_groups(members.size())) {
        std::vector<const NodeSpec*> nodes;
        for (const std::size_t member : group) nodes.push_back(members[member]);
        try_group(nodes);
      }
    for (const ProbeSize size : {kSmallProbe, kGuestProbe, kLinkProbe})
      if (size == kSmallProbe || !input_.has_findings("mtu")) report(size);
    if (tunnels_.verdict() == Health::fail) report_shared_macs(chassis);
    report_other_tunnels(chassis);
    summarise(chassis);
    return {tunnels_, mtu_};
  }

 private:
  std::map<std::string, std::vector<const NodeSpec*>> by_transport_zone(
      const std::vector<const NodeSpec*>& chassis) const {
    std::map<std::string, std::vector<const NodeSpec*>> zones;
    for (const NodeSpec* node : chassis) {
      const ovsdb::Value* ids = resources::switch_external_ids(facts_, node->name);
      const std::string names = ids == nullptr ? "" : ids->at("ovn-transport-zones").value_or("");
      for (const std::string& zone : names.empty() ? std::vector{names} : split(names, ','))
        zones[zone].push_back(node);
    }
    return zones;
  }

  const HostSeen& host_of(const NodeSpec& node) const {
    return *facts_.seen<HostSeen>(node.name, HostLook{});
  }

  /// The largest packet that the tunnels of the node can carry. A loopback does not show that.
  int link_limit(const NodeSpec& node) const {
    constexpr int kJumboMtu = 9216;
    int least = kJumboMtu;
    for (const std::string& ip : node.encap_ips()) {
      const LinkSeen* link = health::underlay(node, ip, host_of(node));
      const int mtu = link == nullptr || link->mtu > kJumboMtu ? network::kEthernetMtu : link->mtu;
      least = std::min(least, mtu - health::tunnel_overhead(node, ip));
    }
    constexpr int kMostEspBytes = 42;
    return least - (has_ipsec_flag(facts_) ? kMostEspBytes : 0);
  }

  void try_group(const std::vector<const NodeSpec*>& nodes) {
    constexpr int kSmallBytes = 64;
    const std::size_t first = paths_.size();
    std::map<std::string, const NodeSpec*> by_ip;
    for (const NodeSpec* node : nodes)
      for (const std::string& ip : node->encap_ips()) by_ip[ip] = node;
    for (const NodeSpec* from : nodes)
      for (const health::TunnelSeen& tunnel : health::all_tunnels(facts_, from->name)) {
        const auto to = by_ip.find(normal_words(std::string(tunnel.remote_ip)));
        if (to == by_ip.end()) continue;
        const int limit = std::max(kSmallBytes, std::min(link_limit(*from), link_limit(*to->second)));
        const auto [lesser, greater] = std::minmax(guest_mtu_[from], guest_mtu_[to->second]);
        // Only guests at both ends can need more than the links allow.
        const int guests =
            greater == 0 ? std::min(WorkloadSpec().mtu, limit) : std::max(lesser, std::min(greater, limit));
        paths_.push_back(
            {from, to->second, std::string(tunnel.port), to->first, {kSmallBytes, guests, limit}});
      }
    for (int round = 0; round < kTunnelRounds; ++round) {
      std::vector<TunnelPath*> open;
      for (std::size_t at = first; at < paths_.size(); ++at)
        if (paths_[at].smallest_lost() != kProbeSizes) open.push_back(&paths_[at]);
      if (open.empty()) return;
      send(open);
      receive(open, round + 1 == kTunnelRounds ? "1" : "0");
    }
  }

  void send(const std::vector<TunnelPath*>& open) {
    std::map<HostName, TrialLook> looks;
    for (TunnelPath* path : open) {
      TrialLook& look = looks.try_emplace(path->from->name, TrialLook{"tunnel_send"}).first->second;
      path->types = {};
      for (std::size_t size = 0; size < kProbeSizes; ++size)
        for (int copy = 0; copy < kTunnelCopies[size] && path->arrived[size] < kTunnelCopies[size]; ++copy) {
          path->types[size].push_back(fmt::format("{:x}", kFirstProbeType + next_type_++ % kProbeTypes));
          // A probe lacks OVN's option, so its payload is that much longer.
          look.arguments.push_back(
              fmt::format("{}:{}:{}", path->port, path->types[size].back(),
                          path->bytes[size] + (path->is_geneve() ? kGeneveOptionBytes : 0)));
        }
    }
    const auto sent = ask(looks);
    for (TunnelPath* path : open) path->is_unknown = !sent.contains(path->from->name);
  }

  void receive(const std::vector<TunnelPath*>& open, const char* wait_s) {
    std::map<HostName, TrialLook> looks;
    for (const TunnelPath* path : open)
      looks[path->to->name] = {"tunnel_receive", {path->to->integration_datapath(), wait_s}};
    const auto received = ask(looks);
    for (TunnelPath* path : open) {
      const auto types = received.find(path->to->name);
      path->is_unknown = path->is_unknown || types == received.end();
      for (std::size_t size = 0; size < kProbeSizes && !path->is_unknown; ++size) {
        const auto count = std::ranges::count_if(
            path->types[size], [&](const std::string& type) { return types->second.contains(type); });
        path->arrived[size] = std::max(path->arrived[size], static_cast<int>(count));
      }
    }
  }

  /// The lines of each host that answers.
  std::map<HostName, std::set<std::string>> ask(const std::map<HostName, TrialLook>& looks) {
    std::vector<Probe> probes;
    for (const auto& [host, look] : looks) probes.push_back({host, look});
    const Facts facts = input_.observe(probes);
    std::map<HostName, std::set<std::string>> answers;
    for (const Probe& probe : probes)
      if (const auto lines = answer_lines(facts, probe, tunnels_))
        answers[probe.host].insert(lines->begin(), lines->end());
    return answers;
  }

  /// Attributes each loss to the end that has more of them.
  void report(ProbeSize size) {
    std::map<const NodeSpec*, int> losses;
    for (const TunnelPath& path : paths_)
      if (path.smallest_lost() == size) {
        ++losses[path.from];
        ++losses[path.to];
      }
    std::map<HostName, std::vector<const TunnelPath*>> by_host;
    const auto rank = [&](const NodeSpec* node) { return std::pair(losses[node], node->order); };
    for (const TunnelPath& path : paths_)
      if (path.smallest_lost() == size)
        by_host[std::ranges::max(path.from, path.to, {}, rank)->name].push_back(&path);
    for (const auto& [host, paths] : by_host) report_host(host, paths, size);
  }

  void report_host(const HostName& host, const std::vector<const TunnelPath*>& paths, ProbeSize size) {
    std::set<HostName> targets;
    std::set<HostName> sources;
    for (const TunnelPath* path : paths)
      path->from->name == host ? targets.insert(path->to->name) : sources.insert(path->from->name);
    std::vector<std::string> ways;
    if (!targets.empty())
      ways.push_back("from " + host + " to " + hosts_in_short({targets.begin(), targets.end()}));
    if (!sources.empty())
      ways.push_back("from " + hosts_in_short({sources.begin(), sources.end()}) + " to " + host);
    const TunnelPath& one = *paths.front();
    const int udp_port = one.is_geneve() ? 6081 : 4789;
    const std::string causes = input_.possible_causes(
        {obstacles(*one.from, *one.to, udp_port), obstacles(*one.to, *one.from, udp_port)});
    if (size == kSmallProbe)
      return tunnels_.fail(
          host,
          fmt::format("tunnel packets are lost {} ({} of {} probes arrived at {}){}", join(ways, " and "),
                      one.arrived[size], kTunnelCopies[size], one.remote_ip, causes),
          fmt::format("check the switch ports and routes, and that firewalls pass UDP port {} between these "
                      "tunnel endpoints",
                      udp_port));
    mtu_.add(
        size == kGuestProbe ? Health::fail : Health::warn, host,
        fmt::format("packets of {} bytes are lost in the tunnels {}, but packets of {} bytes arrive{}",
                    one.bytes[size], join(ways, " and "), one.bytes[size - 1], causes),
        fmt::format("set an MTU of at least {} on every link of the underlay network between them, or lower "
                    "the MTU of {}",
                    one.bytes[size] + health::tunnel_overhead(*one.to, one.remote_ip),
                    size == kGuestProbe ? "the guests" : "the nodes"));
  }

  /// A port with a fixed key takes those packets from OVN's. The probes have another key.
  void report_other_tunnels(const std::vector<const NodeSpec*>& chassis) {
    std::map<std::string, const NodeSpec*> by_ip;
    for (const NodeSpec* node : chassis)
      for (const std::string& ip : node->encap_ips()) by_ip[ip] = node;
    for (const NodeSpec* node : chassis)
      for (const auto& [uuid, row] :
           facts_.seen<RowsSeen>(node->name, resources::interfaces_look())->rows()) {
        const ovsdb::Value& options = column(row, "options");
        const auto peer = by_ip.find(options.at("remote_ip").value_or(""));
        const std::string key = options.at("in_key").value_or(options.at("key").value_or("flow"));
        if (peer != by_ip.end() && key != "flow" && options.at("dst_port").value_or("6081") == "6081" &&
            std::ranges::count(node->encap.types, "geneve") > 0 && text_in(row, "type") == "geneve" &&
            !network::has_meant_mark(row))
          tunnels_.warn(
              node->name,
              fmt::format(
                  "the unmanaged tunnel {} takes the packets from {} of a logical network with the key {}",
                  text_in(row, "name"), peer->second->name, key),
              "remove that port or give it another `dst_port`; if OVN never uses the key, set "
              "`external_ids:kiln-meant=true` on its interface");
      }
  }

  /// Nodes in different networks may share one, so only a loss leads here.
  void report_shared_macs(const std::vector<const NodeSpec*>& chassis) {
    std::map<std::string, const NodeSpec*> owners;
    for (const NodeSpec* node : chassis) {
      const LinkSeen* link = host_of(*node).link_of(node->encap_ips().front());
      if (link == nullptr || parse_mac(link->mac).value_or(0) == 0) continue;
      if (const auto [first, is_new] = owners.try_emplace(link->mac, node); !is_new)
        tunnels_.warn(node->name,
                      fmt::format("its tunnel endpoint {} has the MAC address {}, as does that of {}",
                                  link->name, link->mac, first->second->name),
                      "give each its own address; a bridge may have it in `other_config:hwaddr`");
    }
  }

  Probe obstacles(const NodeSpec& node, const NodeSpec& peer, int udp_port) const {
    const std::string ip = peer.encap_ips().front();
    const LinkSeen* near = host_of(node).link_of(node.encap_ips().front());
    const LinkSeen* far = host_of(peer).link_of(ip);
    std::vector<std::string> places;
    // The userspace datapath bypasses the host's firewall.
    if (node.integration_datapath() == "system") places.push_back(fmt::format("filter={}|{}", udp_port, ip));
    if (near != nullptr && far != nullptr)
      places.insert(places.end(), {fmt::format("peer={},{},{}", ip, far->mac, near->name),
                                   "link=" + near->name, "bridge=" + near->name});
    return {node.name, obstacles_look(places)};
  }

  void summarise(const std::vector<const NodeSpec*>& chassis) {
    std::set<const NodeSpec*> tested;
    for (const TunnelPath& path : paths_) tested.insert(path.from);
    std::vector<HostName> untested;
    for (const NodeSpec* node : chassis)
      if (!tested.contains(node)) untested.push_back(node->name);
    if (!untested.empty())
      tunnels_.notes.push_back("not tested, for lack of a tunnel port to another node: " +
                               hosts_in_short(untested));
    if (!paths_.empty())
      tunnels_.passed = fmt::format("probes arrived through {} of {} chassis",
                                    count_of(paths_.size(), "tunnel", "tunnels"), tested.size());
    mtu_.passed = !paths_.empty() && tunnels_.findings.empty() ? "full-size probes arrived"
                                                               : "not every tunnel was tested";
  }

  const TrialInput& input_;
  const Facts& facts_;
  Examination tunnels_{"tunnels", {}, {}};
  Examination mtu_{"mtu", {}, {}};
  std::map<const NodeSpec*, int> guest_mtu_;  ///< the largest on each node
  std::vector<TunnelPath> paths_;
  unsigned next_type_ = 0;  ///< starts at random, because the flows of an earlier run may still exist
};

}  // namespace

std::vector<Examination> try_tunnels(const TrialInput& input) {
  return TunnelTrial(input).run();
}

}  // namespace kiln::doctor
