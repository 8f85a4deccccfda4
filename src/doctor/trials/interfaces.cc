#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/text.h"
#include "doctor/trials/exchange.h"
#include "doctor/trials/guests.h"
#include "doctor/trials/namespaces.h"
#include "doctor/trials/trials.h"
#include "network/ports.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"

// The check `interfaces`: each guest is asked for its address, and its router and DHCP server are asked in
// its name. The guest gets their answers, which tell it nothing new.

namespace kiln::doctor {
namespace {

constexpr int kGuestCopies = 8;
/// 169.254.0.254, which RFC 3927 reserves. A booting guest would take an ARP probe, which has no source
/// address, for an address conflict.
constexpr Ip kGuestProbeSource{false, 0xa9fe00fe};

struct ServiceProbe {
  std::string service;
  const Answers* answers;
  bool is_ping = false;  ///< a policy may reroute it
};

struct GuestProbes {
  const Guest* guest;
  Mac mac;
  Ip ip;
  const Answers* small = nullptr;
  const Answers* large = nullptr;
  std::vector<ServiceProbe> services = {};
};

class InterfaceTrial {
 public:
  explicit InterfaceTrial(const TrialInput& input)
      : input_(input), context_(input.patient.context), model_(resources::live_model(context_)) {}

  std::vector<Examination> run() && {
    const std::vector<Guest> guests = guests_on(context_, input_.ready_chassis(found_));
    if (guests.empty()) return {};
    namespaces_ = read_namespaces(input_, guests, found_);
    for (const Guest& guest : guests)
      if (is_connected(guest) && input_.patient.sends_packets) add_probes(guest);
    exchanges_.run(input_.observe, found_);
    for (const GuestProbes& probes : probes_)
      if (judge_services(probes)) judge_guest(probes);
    judge_namespaces(context_, namespaces_, found_);
    for (auto& [note, places] : notes_) {
      places.erase(std::unique(places.begin(), places.end()), places.end());
      found_.notes.push_back(note + ": " + names_in_short(std::move(places)));
    }
    if (answering_guests_ + answered_requests_ > 0)
      found_.passed = fmt::format("{} of {} answered; routers and DHCP servers answered {}",
                                  answering_guests_, count_of(guests.size(), "guest", "guests"),
                                  count_of(answered_requests_, "request", "requests"));
    return {found_};
  }

 private:
  /// The link of an internal port is in its workload's namespace. That of any other guest is in the host's.
  static std::string namespace_of_link(const Guest& guest) {
    return guest.is_namespace() && guest.workload->is_internal() ? guest.workload->name : "";
  }

  const LinkSeen* link_of(const Guest& guest) const {
    const std::string name = namespace_of_link(guest);
    if (name.empty())
      return context_.facts.seen<HostSeen>(guest.node->name, HostLook{})->find_link(guest.interface);
    const auto* inside = context_.facts.seen<NamespaceSeen>(guest.node->name, NamespaceLook{name});
    if (inside == nullptr) return nullptr;
    const auto link = std::ranges::find(inside->links, guest.interface, &LinkSeen::name);
    return link == inside->links.end() ? nullptr : &*link;
  }

  /// Otherwise reports why not. Other checks report the same for workloads.
  bool is_connected(const Guest& guest) {
    const LinkSeen* link = link_of(guest);
    const bool has_port = column(*guest.row, "ofport").as_integer().value_or(0) > 0;
    const bool is_bound = guest.port->column("up").as_bool().value_or(false) &&
                          column(*guest.row, "external_ids").at("ovn-installed") == "true";
    const bool is_down = link != nullptr && (!link->up || !link->carrier);
    if (has_port && is_bound && !is_down) {
      if (link == nullptr) notes_["not tested, because the host has no such link"].push_back(guest.place());
      return link != nullptr && has_room(guest, *link);
    }
    if (guest.workload != nullptr && (input_.has_findings("guests") || input_.has_findings("units")))
      return false;
    if (!has_port)
      found_.warn(
          guest.subject(),
          "Open vSwitch has no port for its interface " + guest.place() + ": " + text_in(*guest.row, "error"),
          "start the guest, or run `ovs-vsctl del-port " + guest.interface + "` on that node");
    else if (is_down)
      found_.warn(guest.subject(),
                  "its interface " + guest.place() + (link->up ? " has no carrier" : " is down"),
                  link->up ? "start the guest, and bring its link up"
                           : "run `ip link set dev " + guest.interface + " up` on that node");
    else
      found_.fail(guest.subject(),
                  "ovn-controller has not bound its interface " + guest.place() + why_unbound(guest),
                  "correct the port or the interface; `kiln logs " + guest.node->name +
                      " ovn-controller` may show more");
    return false;
  }

  std::string why_unbound(const Guest& guest) const {
    if (interfaces_of_other_bridges(context_.facts, guest.node->name).contains(guest.interface))
      return ", which is not on br-int";
    std::string options;
    for (const char* key : {"requested-chassis", "iface-id-ver"})
      if (!guest.port->option(key).empty())
        options += fmt::format("; the port has {}={}", key, guest.port->option(key));
    return options;
  }

  bool has_room(const Guest& guest, const LinkSeen& link) {
    if (link.mtu >= guest.mtu) return true;
    found_.fail(
        guest.subject(),
        fmt::format("its interface {} has an MTU of {}, but the guest's is {}, so large packets are lost",
                    guest.place(), link.mtu, guest.mtu),
        fmt::format("run `ip link set dev {} mtu {}` on that node", guest.interface, guest.mtu));
    return false;
  }

  void add_probes(const Guest& guest) {
    std::vector<network::PortAddress> addresses = network::addresses_of(*guest.port);
    std::erase_if(addresses, [](const network::PortAddress& one) { return !one.mac || one.ips.empty(); });
    if (addresses.empty())
      return notes_["not tested, because the port has no IP address"].push_back(guest.place());
    const bool is_physical = !model_.localnets_of(*guest.port->parent).empty();
    // Its advertisements would leave through the localnet port in a burst.
    if (is_physical && std::ranges::min(addresses.front().ips).address.v6)
      return notes_["not tested, because the port is on a physical network and has only IPv6"].push_back(
          guest.place());
    GuestProbes probes{&guest, *addresses.front().mac, std::ranges::min(addresses.front().ips).address};
    const std::string ofport = std::to_string(*column(*guest.row, "ofport").as_integer());
    ask_guest({guest.node->name, resources::kIntegrationBridge, "controller", "output:" + ofport,
               guest.interface, namespace_of_link(guest)},
              is_physical, probes);
    const Injection from_guest{guest.node->name, resources::kIntegrationBridge, ofport, "table",
                               guest.interface,  namespace_of_link(guest)};
    if (!is_physical) ask_router(from_guest, probes);
    if (const network::Row* dhcp = model_.reference(*guest.port, "dhcpv4-options"))
      if (const auto subnet = Prefix::parse(dhcp->text("cidr"));
          subnet && subnet->contains(probes.ip) && asked_once_.emplace(guest.node, dhcp).second)
        probes.services.emplace_back("DHCP", &exchanges_.discover_dhcp(from_guest, probes.mac));
    probes_.push_back(std::move(probes));
  }

  void ask_guest(const Injection& at, bool is_physical, GuestProbes& probes) {
    const Guest& guest = *probes.guest;
    NeighbourRequest request{.target = probes.ip, .source_mac = small_mac_, .copies = kGuestCopies};
    if (!probes.ip.v6 && !must_answer(probes)) request.source = kGuestProbeSource;
    if (is_physical) {
      // ARP replies to an unknown address would leave in a burst. OVN drops those to the guest's own.
      request.frame_source = std::exchange(request.source_mac, probes.mac);
      probes.small = &exchanges_.resolve(at, request);
      return;
    }
    probes.small = &exchanges_.resolve(at, request);
    // Another guest may ignore the MTU that DHCP offers.
    constexpr int kLeastIpv6Mtu = 1280;
    request.size = guest.is_namespace() ? guest.mtu : std::min(guest.mtu, kLeastIpv6Mtu);
    request.source_mac = large_mac_;
    request.copies = 2;
    probes.large = &exchanges_.resolve(at, request);
  }

  /// The switch answers for the router's address, so only a ping shows that the router works on this node.
  void ask_router(const Injection& from_guest, GuestProbes& probes) {
    for (const network::Link& link : model_.links_of(*probes.guest->port->parent))
      for (const Prefix& network : network::networks_of(*link.router_port)) {
        const Ip& router = network.address;
        if (!link.is_enabled() || !network.contains(probes.ip) || router == probes.ip) continue;
        const bool is_first = asked_once_.emplace(probes.guest->node, link.router_port).second;
        const std::string name = "the router " + router.text();
        if (is_first || !router.v6)
          probes.services.emplace_back(
              name, &exchanges_.resolve(from_guest,
                                        {.target = router, .source_mac = probes.mac, .source = probes.ip}));
        if (const auto mac = parse_mac(network::mac_of(*link.router_port)); mac && is_first)
          probes.services.emplace_back(
              name, &exchanges_.ping(from_guest, {probes.ip, router, probes.mac, *mac}), true);
        return;
      }
  }

  /// Each search takes a round trip, so only the first losses get one.
  std::string causes(const Guest& guest) const {
    constexpr std::size_t kMostSearches = 10;
    if (found_.findings.size() >= kMostSearches) return "";
    return input_.possible_causes(
        {{guest.node->name, obstacles_look({"link=" + guest.interface, "ovs_port=" + guest.interface})}});
  }

  bool judge_services(const GuestProbes& probes) {
    const Guest& guest = *probes.guest;
    for (const auto& [service, answers, is_ping] : probes.services) {
      if (answers->count > 0) ++answered_requests_;
      if (!answers->is_lost()) continue;
      const std::string& flow = answers->dropping_flow;
      const bool is_logical = flow.contains("cookie 0x") && !flow.starts_with("table 0:");
      if (is_logical && !answers->output_table) {
        notes_["br-int drops requests to " + service + " in " + flow +
               ", and its output table was not found, so that may be no logical flow"]
            .push_back(guest.place());
        continue;
      }
      if (flow == "?" ||
          (is_logical && !flow.starts_with(fmt::format("table {}:", *answers->output_table)))) {
        // The trace of a ping includes the router's reply, which has no connection state in the kernel.
        const std::string lost =
            is_ping ? "pings to " + service + " or their replies" : "requests to " + service;
        notes_["a logical flow, such as an ACL, drops " + lost].push_back(guest.place());
        continue;
      }
      if (flow.empty() && is_ping) {
        notes_[service + " answers no ping, although br-int forwards it"].push_back(guest.place());
        continue;
      }
      const bool has_link = probes.small->count > 0;
      found_.fail(guest.subject(),
                  fmt::format("no answer from {} reaches its interface {}{}{}", service, guest.place(),
                              flow.empty() ? "" : "; br-int drops the packet in " + flow, causes(guest)),
                  !has_link ? "remove the filter from the interface, or plug it again"
                  : flow.empty() && service == "DHCP"
                      ? "check the port's DHCP options, the switch's `copp`, and `kiln logs " +
                            guest.node->name + " ovn-controller`"
                      : "check the router's port, and the findings of the `datapath` check");
      return false;
    }
    return true;
  }

  /// kiln does not know whether any other guest has booted.
  bool must_answer(const GuestProbes& probes) const {
    const Guest& guest = *probes.guest;
    const auto inside = namespaces_.find(&guest);
    return (guest.is_namespace() && guest.workload->dhcp) ||
           (inside != namespaces_.end() && inside->second.has_address(probes.ip));
  }

  /// The plan reports a workload's missing address. A bridge in the namespace may lead to a virtual machine.
  void judge_silent_guest(const GuestProbes& probes) {
    const Guest& guest = *probes.guest;
    const auto inside = namespaces_.find(&guest);
    const auto has_it = [&](const Ip& ip) { return inside->second.has_address(ip); };
    if (inside == namespaces_.end() || guest.is_namespace() || inside->second.is_bridged() ||
        std::ranges::any_of(network::ips_of(*guest.port), has_it))
      notes_["guests that do not answer for the address of their port"].push_back(guest.place() + " (" +
                                                                                  probes.ip.text() + ')');
    else
      found_.warn(guest.subject(),
                  inside->second.text() + " does not have the address " + probes.ip.text() + " of its port",
                  "configure that address or a DHCP client in the namespace " + inside->second.name);
  }

  void judge_guest(const GuestProbes& probes) {
    const Guest& guest = *probes.guest;
    const Answers& answers = *probes.small;
    if (!answers.is_known) return;
    const std::string who = "the guest at " + guest.place();
    const char* const fix = "check the address, the MTU and the filters on both sides of that interface";
    const std::vector<std::string> entries = network::address_entries(*guest.port);
    if (answers.count == 0 && !must_answer(probes))
      judge_silent_guest(probes);
    else if (answers.count == 0)
      found_.fail(guest.subject(),
                  who + " does not answer for its address " + probes.ip.text() + causes(guest), fix);
    else if (!answers.macs.contains(probes.mac) && std::ranges::count(entries, "unknown") == 0)
      found_.fail(guest.subject(),
                  fmt::format("{} uses the MAC address {}, but its port has {}", who,
                              mac_text(*answers.macs.begin()), mac_text(probes.mac)),
                  "give the guest the MAC address of its port");
    else if (answers.count < kGuestCopies)
      found_.warn(
          guest.subject(),
          fmt::format("{} answers only {} of {} probes{}", who, answers.count, kGuestCopies, causes(guest)),
          fix);
    else if (probes.large != nullptr && probes.large->count < 2)
      found_.warn(guest.subject(), who + " answers small probes, but not large ones" + causes(guest), fix);
    else
      ++answering_guests_;
  }

  const TrialInput& input_;
  const resources::Context& context_;
  const network::Model& model_;
  const Mac small_mac_ = probe_mac("small");
  const Mac large_mac_ = probe_mac("large");
  Examination found_{"interfaces", {}, {}};
  GuestNamespaces namespaces_;
  Exchanges exchanges_;
  std::vector<GuestProbes> probes_;
  /// ovn-controller answers DHCP and IPv6 itself, perhaps with a rate limit, so one request stands for a
  /// subnet on a node.
  std::set<std::pair<const NodeSpec*, const network::Row*>> asked_once_;
  std::map<std::string, std::vector<std::string>> notes_;  ///< the interfaces that each applies to
  std::size_t answering_guests_ = 0;
  std::size_t answered_requests_ = 0;
};

}  // namespace

std::vector<Examination> try_interfaces(const TrialInput& input) {
  return InterfaceTrial(input).run();
}

}  // namespace kiln::doctor
