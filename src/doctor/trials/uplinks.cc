#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <utility>

#include "base/text.h"
#include "catalog/catalog.h"
#include "doctor/trials/exchange.h"
#include "doctor/trials/return_paths.h"
#include "doctor/trials/segments.h"
#include "doctor/trials/trials.h"
#include "health/live_network.h"
#include "model/bgp.h"
#include "model/silence.h"
#include "network/ports.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/shared_list.h"

// The check `uplinks`: each chassis that uses a physical network, standby gateways included, resolves its
// next hops there. Only the active gateway sends from a router's MAC address, because switches learn it.

namespace kiln::doctor {
namespace {

constexpr int kUplinkCopies = 4;
constexpr int kLargestProbe = 9216;
constexpr std::size_t kMostOwnAddresses = 16;  // of one segment: each takes a broadcast

RowsLook learned_neighbours_look() {
  return {Database::southbound, "MAC_Binding", {"ip", "logical_port", "mac"}};
}

struct HopProbe {
  Injection at;
  bool is_active;
  int large_bytes;
  const Answers* small;
  const Answers* large;
};

struct SegmentProbes {
  const Segment* segment;
  std::map<Ip, std::vector<HopProbe>> hops = {};
  std::map<Ip, const Answers*> own = {};
  std::map<Ip, const Answers*> as_router = {};  ///< for the hops that answer no probe
};

class UplinkTrial {
 public:
  explicit UplinkTrial(const TrialInput& input) : input_(input), context_(input.patient.context) {}

  std::vector<Examination> run() && {
    const std::vector<const NodeSpec*> chassis = input_.ready_chassis(found_);
    for (const NodeSpec* node : chassis) ready_.insert(node->name);
    const std::vector<Segment> segments = segments_in_use(context_, guests_on(context_, chassis));
    std::vector<SegmentProbes> all;
    std::size_t hops = 0;
    std::size_t addresses = 0;
    for (const Segment& segment : segments) {
      all.push_back(add_probes(segment));
      hops += all.back().hops.size();
      addresses += all.back().own.size();
    }
    if (hops + addresses == 0 && found_.notes.empty()) return {};
    exchanges_.run(input_.observe, found_);
    read_neighbours();
    read_bindings();
    for (SegmentProbes& probes : all) {
      ask_as_router(probes);
      add_return_paths(probes);
    }
    router_exchanges_.run(input_.observe, found_);
    std::vector<std::string> without_hops;
    for (const SegmentProbes& probes : all) {
      if (probes.hops.empty() && !probes.segment->physnet.starts_with(kBgpPrefix))
        without_hops.push_back(probes.segment->text());
      for (const auto& [ip, senders] : probes.hops)
        judge_hop(*probes.segment, ip, senders,
                  probes.as_router.contains(ip) ? probes.as_router.at(ip) : nullptr);
      for (const auto& [ip, answers] : probes.own) judge_own_address(*probes.segment, ip, *answers);
    }
    return_paths_.judge(input_, found_);
    if (!without_hops.empty())
      found_.notes.push_back("no next hop of a static route was tested on " + names_in_short(without_hops));
    std::vector<std::string> passed;
    if (hops > 0) passed.push_back(count_of(hops, "next hop answers", "next hops answer"));
    if (addresses > 0)
      passed.push_back("no other host claims " + count_of(addresses, "address", "addresses") + " of routers");
    found_.passed = join(passed, "; ");
    return {found_};
  }

 private:
  /// Nothing if the node cannot send there. The check `works` reports a missing mapping.
  std::optional<Injection> injection(const Segment& segment, const HostName& host,
                                     const Segment::User& user) {
    if (!ready_.contains(host)) return std::nullopt;
    const auto* interfaces = context_.facts.seen<RowsSeen>(host, resources::interfaces_look());
    for (const auto& [uuid, row] : interfaces->rows())
      if (const std::string& type = text_in(row, "type"); type == "dpdk" || type.starts_with("afxdp")) {
        found_.notes.push_back(segment.text() + " was not tested from " + host +
                               ", whose ports bypass the kernel");
        return std::nullopt;
      }
    Injection at{host, resources::mapped_bridge(context_.facts, host, segment.physnet)};
    if (at.bridge.empty()) return std::nullopt;
    if (const auto patch = interfaces->names().find("patch-" + user.localnet + "-to-br-int");
        patch != interfaces->names().end())
      if (const auto ofport = column(interfaces->rows().at(patch->second), "ofport").as_integer(); ofport > 0)
        at.in_port = std::to_string(*ofport);
    return at;
  }

  SegmentProbes add_probes(const Segment& segment) {
    SegmentProbes probes{&segment};
    for (const auto& [host, user] : segment.users) {
      const std::optional<Injection> at = injection(segment, host, user);
      if (!at) continue;
      const auto resolve = [&](const Ip& ip, int size, int copies) {
        return &exchanges_.resolve(*at, {.target = ip,
                                         .source_mac = sender_mac(segment, at->host, size),
                                         .vlan = segment.vlan,
                                         .size = size,
                                         .copies = copies});
      };
      for (const auto& [hop, mtu] : user.next_hops) {
        const int bytes = mtu > 0 ? std::min(mtu, kLargestProbe) : WorkloadSpec().mtu;
        probes.hops[hop].push_back(
            {*at, user.is_active, bytes, resolve(hop, 0, kUplinkCopies), resolve(hop, bytes, 1)});
      }
      if (user.is_active && probes.own.empty())
        for (const Ip& ip : sample_of_addresses(segment)) probes.own[ip] = resolve(ip, 0, 0);
    }
    if (segment.addresses.size() > kMostOwnAddresses)
      found_.notes.push_back(fmt::format("on {}, {} of {} addresses were tested for duplicates",
                                         segment.text(), kMostOwnAddresses, segment.addresses.size()));
    return probes;
  }

  /// The sample changes every hour.
  std::vector<Ip> sample_of_addresses(const Segment& segment) const {
    const auto hour = std::chrono::floor<std::chrono::hours>(input_.patient.now.time_since_epoch()).count();
    std::size_t position = static_cast<std::size_t>(hour) * kMostOwnAddresses;
    std::vector<Ip> sample;
    for (const auto& [ip, row] : segment.addresses)
      if (position++ % segment.addresses.size() < kMostOwnAddresses) sample.push_back(ip);
    return sample;
  }

  /// Some routers answer only a sender in their subnet. The answer goes to the active gateway.
  void ask_as_router(SegmentProbes& probes) {
    for (const auto& [ip, senders] : probes.hops) {
      const auto ports_of = [&](const HopProbe& probe) {
        return &probes.segment->users.at(probe.at.host).active_ports;
      };
      const auto active = std::ranges::find_if(
          senders, [&, hop = ip](const HopProbe& probe) { return ports_of(probe)->contains(hop); });
      if (active == senders.end() || !std::ranges::all_of(senders, &Answers::is_lost, &HopProbe::small))
        continue;
      const network::Row& port = *ports_of(*active)->at(ip);
      for (const Prefix& own : network::networks_of(port))
        if (const auto mac = parse_mac(network::mac_of(port)); mac && own.contains(ip))
          probes.as_router[ip] = &router_exchanges_.resolve(
              active->at, {.target = ip,
                           .source_mac = *mac,
                           .source = own.address,
                           .vlan = probes.segment->vlan,
                           .frame_source = sender_mac(*probes.segment, active->at.host, 0)});
    }
  }

  /// A ping has its router's MAC address, because some fabrics learn addresses from IP packets. The bridge
  /// learns nothing from the port `controller`.
  void add_return_paths(const SegmentProbes& probes) {
    const Segment& segment = *probes.segment;
    for (const auto& [hop, senders] : probes.hops)
      for (const HopProbe& sender : senders)
        for (const auto& [ip, answers] : probes.own)
          if (const Segment::Address& own = segment.addresses.at(ip);
              !ip.v6 && own.host == sender.at.host && is_still_active(own) && own.next_hops.contains(hop) &&
              sender.small->macs.size() == 1)
            return_paths_.add(router_exchanges_, segment, {own.host, sender.at.bridge},
                              {ip, hop, own.mac, *sender.small->macs.begin(), segment.vlan});
  }

  Mac sender_mac(const Segment& segment, const HostName& host, int size) const {
    return probe_mac(fmt::format("{} {} {}", context_.node(host).address, segment.text(), size > 0));
  }

  /// A gateway may have moved since doctor began.
  void read_bindings() {
    const Facts facts = input_.observe(health::binding_probes());
    const resources::Context now(context_.input, context_.placement, facts);
    if (const health::Bindings& bindings = health::live_bindings(now))
      bindings_ = *bindings;
    else
      found_.notes.emplace_back("no next hop was pinged, because the southbound database was not read");
  }

  bool is_still_active(const Segment::Address& own) {
    return bindings_["cr-" + own.router_port] == own.host || bindings_[own.router_port] == own.host;
  }

  void read_neighbours() {
    for (const network::Row& row : resources::live_model(context_).all(catalog::static_mac_binding()))
      add_neighbour(*row.columns, "static",
                    "correct the static MAC binding, or run `ovn-nbctl destroy Static_MAC_Binding " +
                        row.uuid.text() + '`');
    const Facts facts = input_.observe({{kCluster, learned_neighbours_look()}});
    const auto* rows = facts.seen<RowsSeen>(kCluster, learned_neighbours_look());
    if (rows == nullptr)
      return found_.notes.push_back(
          "the routers' neighbour entries were not compared, because the southbound database was not read");
    for (const auto& [uuid, row] : rows->rows())
      add_neighbour(row, "learned", "run `ovn-sbctl destroy MAC_Binding " + uuid.text() + '`');
  }

  void add_neighbour(const ovsdb::Row& row, const char* kind, std::string fix) {
    if (const auto ip = Ip::parse(text_in(row, "ip")))
      neighbours_[*ip].push_back(
          {text_in(row, "logical_port"), parse_mac(text_in(row, "mac")).value_or(0), kind, std::move(fix)});
  }

  void judge_hop(const Segment& segment, const Ip& ip, const std::vector<HopProbe>& senders,
                 const Answers* as_router) {
    const std::string hop = "the next hop " + ip.text();
    std::map<std::string, std::vector<const HopProbe*>> by_symptom;
    std::vector<HostName> answered;
    std::set<Mac> macs;
    bool is_diverted = false;
    for (const HopProbe& probe : senders) {
      if (!probe.small->is_known) continue;
      macs.insert(probe.small->macs.begin(), probe.small->macs.end());
      is_diverted = is_diverted || probe.small->is_diverted;
      if (probe.small->is_diverted)
        by_symptom["answers, but Open vSwitch does not get the answers to probes"].push_back(&probe);
      else if (probe.small->count == 0)
        by_symptom[ip.v6 ? "does not answer neighbour solicitations" : "does not answer ARP probes"]
            .push_back(&probe);
      else if (probe.small->count < kUplinkCopies)
        by_symptom["answers only some probes"].push_back(&probe);
      else if (probe.large->is_lost())
        by_symptom[fmt::format("answers small probes, but none that needs an MTU of {},", probe.large_bytes)]
            .push_back(&probe);
      else
        answered.push_back(probe.at.host);
    }
    if (as_router != nullptr && as_router->count > 0) {
      found_.notes.push_back(hop +
                             " answers its router but ignores probes, so only the active gateway was tested");
      by_symptom.clear();
      macs = as_router->macs;
    }
    // Without an answer to anyone, and without a request in a router's name, it may just ignore probes.
    const Health worst = as_router == nullptr && macs.empty() && !is_diverted ? Health::warn : Health::fail;
    for (const auto& [symptom, probes] : by_symptom)
      report_loss(segment, hop + ' ' + symptom, probes, answered, worst);
    if (macs.size() > 1)
      found_.warn(segment.text(),
                  fmt::format("several hosts answer for {}: {} and {}", hop, mac_text(*macs.begin()),
                              mac_text(*macs.rbegin())),
                  "remove the duplicate address from the wrong host");
    for (const Neighbour& known : neighbours_[ip])
      if (segment.router_ports.contains(known.port) && !macs.empty() && !macs.contains(known.mac))
        found_.fail(segment.text(),
                    fmt::format("router port {} has the {} MAC binding {} for {}, which answers with {}",
                                known.port, known.kind, mac_text(known.mac), hop, mac_text(*macs.begin())),
                    known.fix);
  }

  void report_loss(const Segment& segment, const std::string& symptom,
                   const std::vector<const HopProbe*>& probes, const std::vector<HostName>& answered,
                   Health worst) {
    std::vector<HostName> hosts;
    for (const HopProbe* probe : probes) hosts.push_back(probe->at.host);
    const bool is_active = std::ranges::any_of(probes, &HopProbe::is_active);
    const HopProbe& first = *probes.front();
    found_.add(
        is_active && first.small->is_lost() ? worst : Health::warn, segment.text(),
        symptom + " from " + (is_active ? "" : "the standby gateway ") + hosts_in_short(hosts) +
            (answered.empty() ? "" : ", but it answers " + hosts_in_short(answered)) +
            input_.possible_causes({{first.at.host, obstacles_look({"bridge=" + first.at.bridge})}}),
        first.small->is_diverted ? "remove the VLAN link or ingress filter on that host that takes the frames"
        : first.small->count == kUplinkCopies && answered.empty() && !segment.router_ports.empty()
            ? "raise the MTU on the way to that router, or lower `mtu` of "
              "the uplink (`gateway-mtu` for the provider)"
        : answered.empty() ? "check that router, and the VLAN and MTU of the switch ports on the way to it"
                           : "check the VLAN and MTU of the switch port that " + first.at.bridge + " on " +
                                 first.at.host + " is connected to");
  }

  void judge_own_address(const Segment& segment, const Ip& ip, const Answers& answers) {
    for (const Mac mac : answers.macs)
      if (!segment.macs.contains(mac))
        found_.fail(
            segment.text(),
            fmt::format("a host outside OVN ({}) also answers for {}, the address of {}", mac_text(mac),
                        ip.text(), health::provider_subject(*segment.addresses.at(ip).row)),
            "remove the duplicate address from that host");
  }

  struct Neighbour {
    std::string port;
    Mac mac;
    const char* kind;
    std::string fix;
  };

  const TrialInput& input_;
  const resources::Context& context_;
  Examination found_{"uplinks", {}, {}};
  Exchanges exchanges_;
  Exchanges router_exchanges_;
  ReturnPaths return_paths_;
  std::set<HostName> ready_;
  std::map<std::string, HostName> bindings_;
  std::map<Ip, std::vector<Neighbour>> neighbours_;
};

}  // namespace

std::vector<Examination> try_uplinks(const TrialInput& input) {
  return UplinkTrial(input).run();
}

}  // namespace kiln::doctor
