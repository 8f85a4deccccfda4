#include <algorithm>
#include <map>
#include <string>
#include <tuple>

#include "base/option_flag.h"
#include "catalog/catalog.h"
#include "checks/paths/dns_responder.h"
#include "checks/paths/forwarding.h"
#include "match/fields.h"
#include "network/gateways.h"
#include "network/ports.h"
#include "network/translations.h"

// Follows a request and its reply from one first hop.

namespace kiln::checks {
namespace {

constexpr std::size_t kMostWalkSteps = 20'000;

/// All numbers of choices above the limit count as the same.
std::size_t combined(std::size_t one, std::size_t other) {
  return std::min(one * other, kMostChoices + 1);
}

/// The fields of a request that stay the same on its way.
Packet first_packet(const Probe& probe, Packets packets) {
  using namespace match::protocols;
  Packet packet = plain_packet(probe, true);
  for (const char* const field : {"ct.est", "ct.rel", "ct.rpl"}) packet.values[field] = {0};
  if (probe.header.source_port != 0)
    packet.values[std::string(to_string(probe.service.protocol)) + ".src"] = {
        static_cast<Number>(probe.header.source_port)};
  if (packets == Packets::with_any_header) allow_any_header(packet);
  if (packets == Packets::of_other_protocol) {
    constexpr Number kExperimental = 253;  // RFC 3692
    packet.protocols = (probe.from.ip.v6 ? kIp6 : kIp4) & ~(kTcp | kUdp | kSctp | kIcmp4 | kIcmp6 | kIgmp);
    packet.values["ip.proto"] = {kExperimental};
  }
  return packet;
}

}  // namespace

/// A depth-first search from one first hop.
class Forwarding::Walk {
 public:
  Walk(const Forwarding& forwarding, const Probe& probe, Packets packets, Course& course)
      : forwarding_(forwarding),
        network_(forwarding.network()),
        model_(network_.model()),
        probe_(probe),
        packets_(packets),
        course_(course) {}

  void run() {
    enter(course_.hop, {probe_.destination(), {probe_.from.ip}});
    if (course_.open.empty()) return;
    const std::size_t request_choices = std::exchange(course_.choices, 1);
    follow_replies();
    course_.chooses_only_backend =
        translations_.size() == 1 && !course_.has_multipath && course_.choices == 1;
    course_.choices = combined(course_.choices, request_choices);
  }

 private:
  using Sources = SmallVector<Ip, 3>;
  using Place = std::tuple<const network::Row*, const network::Row*, Via, bool>;
  struct State {
    Via destination;
    Sources sources;
    bool is_dropped = false;
    std::size_t choices = 1;
    Uuid route = {};

    State one_of(std::size_t count) const {
      State chosen = *this;
      chosen.choices = combined(choices, count);
      return chosen;
    }
    void add_source(const Ip& ip) {
      if (ip.v6 == destination.ip.v6 && std::ranges::count(sources, ip) == 0) sources.push_back(ip);
    }
  };
  /// The neighbour that a frame is for.
  struct Next {
    Ip ip;
    std::optional<Mac> mac = {};
  };
  /// Equal routes, or the next hops of a policy.
  struct Fork {
    const void* origin;  ///< the first route, or the policy
    std::size_t ways;
  };
  struct Passage {
    const void* fork;
    Via destination;
    std::size_t choices;  ///< of the way after the fork
    auto operator<=>(const Passage&) const = default;
  };
  /// A place at which a reply may enter a router, with the addresses that the request had there.
  struct Return {
    const network::Row* router;
    const network::Row* port;
    Ip client;
    Ip server;
    bool operator==(const Return&) const = default;
  };

  /// Connection tracking reverses the translations, so a reply goes to each form of the request's source.
  void follow_replies() {
    is_reply_ = true;
    seen_.clear();
    const auto sources = course_.sources;
    for (const Arrival& arrival : course_.open) {
      if (arrival.port == nullptr) continue;
      for (const Ip& source : sources) {
        const std::vector<FirstHop> hops =
            first_hops({arrival.port->label, arrival.destination.ip}, source, network_, probe_.uses_gateways);
        for (const FirstHop& hop : hops)
          enter(hop, {{source}, {arrival.destination.ip}, false, hop.is_arbitrary ? hops.size() : 1});
      }
    }
    for (const auto& [router, port, client, server] : returns_) {
      const auto found = return_routers_.find(router);
      if (found == return_routers_.end()) continue;
      State reply{{client}, {server}, false, found->second};
      reply.add_source(probe_.destination().ip);
      enter_router(*router, port, reply);
    }
  }

  void note_return(const network::Row& router, const network::Row* port, const State& state) {
    if (is_reply_ || state.is_dropped) return;
    for (const Ip& source : state.sources)
      if (const Return one{&router, port, source, state.destination.ip};
          std::ranges::count(returns_, one) == 0)
        returns_.push_back(one);
  }

  void follow_reply_from(const network::Row& router) {
    if (!is_reply_) return_routers_.emplace(&router, 1);
  }

  void note(const network::Row* row, const State& state) {
    if (row != nullptr && !state.is_dropped) course_.rows.insert(row);
  }
  void note(const Port& port, const State& state) {
    note(model_.find(catalog::logical_switch_port(), port.uuid), state);
  }

  void note_inport(const network::Row* port, const State& state) {
    note(port, state);
    if (port != nullptr && !is_reply_ && std::ranges::count(course_.inports, port) == 0)
      course_.inports.push_back(port);
  }

  void end_at(const Ending& ending, const State& state) {
    if (is_reply_ || state.is_dropped) return;
    ++ended_ways_;
    if (std::ranges::count(course_.endings, ending) == 0) course_.endings.push_back(ending);
  }

  void drop_if_disabled(const Port& port, State& state) {
    if (port.is_enabled) return;
    end_at({port.on, {}, port.uuid}, state);
    state.is_dropped = true;
  }

  std::vector<const Translation*> translations_for(const State& state) const {
    const auto& [ip, port] = state.destination;
    return packets_ == Packets::of_any_service
               ? network_.translations_of(ip)
               : network_.translations_of(ip, {probe_.service.protocol, port});
  }

  bool may_continue(const State& state) {
    course_.is_cut_short = course_.is_cut_short || ++steps_ > kMostWalkSteps || depth_ > 100;
    if (!state.is_dropped) course_.choices = std::max(course_.choices, state.choices);
    if (!is_reply_) {
      for (const Ip& source : state.sources) course_.sources.insert(source);
      course_.destinations.insert(state.destination);
    }
    return !course_.is_cut_short;
  }

  const Packet& packet_of(const State& state, const Port* inport, const Port* outport) {
    if (packet_.values.empty()) packet_ = first_packet(probe_, packets_);
    const std::string family = state.destination.ip.v6 ? "ip6" : "ip4";
    packet_.values[family + ".src"].clear();
    set_addresses(packet_, ".src", state.sources);
    packet_.values[family + ".dst"] = {state.destination.ip.value};
    if (probe_.service.protocol != Protocol::icmp)
      packet_.values[std::string(to_string(probe_.service.protocol)) + ".dst"] = {
          static_cast<Number>(state.destination.port)};
    if (receiver_macs_.empty())
      packet_.values.erase("eth.dst");
    else
      packet_.values["eth.dst"] = receiver_macs_;
    packet_.inport = inport == nullptr ? PortChoice{{}, true} : PortChoice{{inport}};
    packet_.outport = outport == nullptr ? PortChoice{{}, true} : PortChoice{{outport}};
    return packet_;
  }

  bool is_like_dns_answer(const State& state) const {
    return may_pass_as_dns_answer(probe_) && state.destination.port == kDnsPort;
  }

  void filter(const Uuid& datapath, const char* pipeline, const Port* inport, const Port* outport,
              State& state) {
    const Rules& rules = forwarding_.rules();
    if (is_reply_ || state.is_dropped || packets_ == Packets::of_any_service ||
        !rules.pipelines_of(datapath).contains(pipeline) ||
        (outport != nullptr && packets_ != Packets::without_dns_exemption && is_like_dns_answer(state) &&
         has_dns_records(datapath, network_)))
      return;
    if (const Rule* const rule = rules.certain_drop(datapath, pipeline, packet_of(state, inport, outport))) {
      const Port* const port = outport == nullptr ? inport : outport;
      end_at({datapath, rule->uuid, port == nullptr ? Uuid() : port->uuid}, state);
      state.is_dropped = true;
      course_.drop = rule;
    }
  }

  /// The ACLs for UDP from port 53 test the receiver's MAC address.
  void filter_from(const Port& inport, const char* pipeline, const Next& next, State& state) {
    for (const Port* const host :
         is_like_dns_answer(state) ? hosts_for(inport.on, next) : std::vector<const Port*>())
      receiver_macs_.push_back(host->address(next.ip).value_or(HostAddress{}).mac);
    filter(inport.on, pipeline, &inport, nullptr, state);
    receiver_macs_.clear();
  }

  void enter(const FirstHop& hop, const State& state) {
    const Next next{hop.neighbour, hop.mac};
    if (hop.source_mac != kOutsideMac) return enter_switch(network_.ports().at(hop.interface), next, state);
    for (const Localnet& localnet : network_.switches().at(hop.on).localnets) {
      if (localnet.interface != hop.interface || localnet.vlan != hop.vlan) continue;
      if (hop.mac)
        enter_switch(localnet.port, next, state);
      else
        enter_owners(localnet, next, state, nullptr);
    }
  }

  /// Enters the switches that answer for the neighbour on this physical network.
  void enter_owners(const Localnet& from, const Next& next, const State& state, const Uuid* except) {
    for (const Uuid& on : network_.physical_owners(next.ip))
      for (const Localnet& localnet : network_.switches().at(on).localnets)
        if (localnet.interface == from.interface && localnet.vlan == from.vlan &&
            (except == nullptr || on != *except))
          enter_switch(localnet.port, next, state);
  }

  /// Calls `visit` with the packet after each translation that the datapath may apply.
  template <typename Visit>
  void translate(const Uuid& datapath, const State& state, const Visit& visit) {
    if (is_reply_) return;
    for (const Translation* const translation : translations_for(state)) {
      if (!translation->datapaths().contains(datapath)) continue;
      note(translation->row, state);
      translations_.insert(translation);
      for (const Via& inner : translation->inner) {
        State translated = state.one_of(translation->inner.size());
        translated.destination = {inner.ip, inner.port == 0 ? state.destination.port : inner.port};
        visit(*translation, std::move(translated));
      }
    }
  }

  void enter_switch(const Port& inport, const Next& next, State state) {
    if (!may_continue(state)) return;
    const network::Row& on = *model_.find(catalog::logical_switch(), inport.on);
    course_.datapaths.insert(on.uuid);
    if (std::ranges::count(course_.neighbours, next.ip) == 0) course_.neighbours.push_back(next.ip);
    note(&on, state);
    note_inport(model_.find(catalog::logical_switch_port(), inport.uuid), state);
    for (const network::Row& group : model_.children(on, catalog::forwarding_group()))
      if (Ip::parse(group.text("vip")) == next.ip) note(&group, state);
    const std::size_t ended_before = ended_ways_;
    drop_if_disabled(inport, state);
    filter_from(inport, "from-lport", next, state);
    ++depth_;
    translate(on.uuid, state, [&](const Translation& translation, State translated) {
      if (!inport.address(translated.destination.ip) || inport.label.empty())
        return switch_frame(inport, next, translated);
      State hairpin = translated;
      hairpin.add_source(translation.hairpin_source());
      deliver(inport, inport, hairpin);
      if (!inport.is_assigned(translated.destination.ip)) switch_frame(inport, next, translated);
    });
    switch_frame(inport, next, state);
    --depth_;
    if (ended_ways_ == ended_before) end_at({on.uuid, state.route}, state);
  }

  void switch_frame(const Port& inport, const Next& next, State state) {
    const Switch& on = network_.switches().at(inport.on);
    filter_from(inport, "from-lport after-lb", next, state);
    bool is_answered = false;
    for (const RouterLink& link : on.routers) {
      if (next.mac ? *next.mac != link.mac : !answers_for(link, next.ip, network_)) continue;
      is_answered = is_answered || next.mac || link.port.is_assigned(next.ip);
      State routed = state;
      note(link.port, state);
      filter(inport.on, "to-lport", &inport, &link.port, routed);
      enter_router(*link.row->parent, link.row, routed);
    }
    for (const Port* const port : hosts_for(inport.on, next)) {
      is_answered = true;
      deliver(inport, *port, state);
    }
    course_.stays_inside =
        course_.stays_inside || (on.localnets.empty() && !next.mac && next.ip == state.destination.ip);
    if (is_answered) return;
    if (on.localnets.empty() && on.unsecured != nullptr && !next.mac && !state.is_dropped && !is_reply_ &&
        !network_.own_addresses().contains(next.ip) && !network_.translations_to(next.ip).empty())
      course_.unassigned = Claim{inport.on, next.ip, on.unsecured->label};
    for (const Localnet& localnet : on.localnets)
      if (localnet.port.uuid != inport.uuid) leave(inport, localnet, next, state);
  }

  std::vector<const Port*> hosts_for(const Uuid& on, const Next& next) {
    std::vector<const Port*> hosts;
    if (next.mac && *next.mac != kOutsideMac && !network_.is_router_mac(*next.mac))
      for (const Port* const port : network_.switches().at(on).hosts)
        if (port->macs.contains(*next.mac)) hosts.push_back(port);
    if (next.mac) return hosts;
    hosts = network_.holders(on, next.ip);
    if (!hosts.empty()) course_.shared.emplace(on, next.ip);
    for (const Port* const port : network_.owners(next.ip))
      if (port->on == on) hosts.push_back(port);
    for (const End* const end : {&probe_.from, &probe_.to}) {
      if (end->ip != next.ip) continue;
      if (const auto port = network_.ports().find(end->port);
          port != network_.ports().end() && port->second.on == on)
        hosts.push_back(&port->second);
    }
    return hosts;
  }

  void deliver(const Port& inport, const Port& port, State state) {
    if (!may_continue(state)) return;
    course_.hosts.insert(&port);
    note(port, state);
    drop_if_disabled(port, state);
    filter(port.on, "to-lport", &inport, &port, state);
    arrive({&port, state.destination}, port, state);
  }

  /// `outport` is the port of the host, or the one that leads to the outside.
  void arrive(const Arrival& arrival, const Port& outport, const State& state) {
    const bool may_forward = arrival.port != nullptr &&
                             (!arrival.port->address(arrival.destination.ip) || arrival.port->is_remote);
    course_.leaves = course_.leaves || (!is_reply_ && (arrival.port == nullptr || may_forward));
    if (!is_reply_ && state.is_dropped && probe_.from.is_outside && forwarding_.is_target(probe_, arrival))
      course_.drops_way_to_target = true;
    if (is_reply_ || state.is_dropped) return;
    // Which backends are behind a further translation depends on the service.
    const bool may_be_backend =
        packets_ == Packets::of_any_service && probe_.via && probe_.to.port.empty() && !probe_.to.is_outside;
    if (!may_forward && !may_be_backend && !forwarding_.is_target(probe_, arrival))
      return end_at({outport.on, state.route, outport.uuid}, state);
    course_.open.insert(arrival);
    ++ended_ways_;
  }

  void leave(const Port& inport, const Localnet& localnet, const Next& next, State state) {
    if (!may_continue(state)) return;
    note(localnet.port, state);
    if (localnet.physnet.empty() && network_.ports().contains(localnet.interface))
      course_.hosts.insert(&network_.ports().at(localnet.interface));
    filter(inport.on, "to-lport", &inport, &localnet.port, state);
    if (!next.mac && !state.is_dropped && !is_reply_)
      course_.physical_neighbours.emplace_back(inport.on, next.ip);
    if (!next.mac) enter_owners(localnet, next, state, &inport.on);
    if (next.mac ? !network_.is_outside_mac(*next.mac)
                 : !network_.outside_answers(localnet.interface, localnet.vlan, next.ip))
      return;
    const End& receiver = is_reply_ ? probe_.from : probe_.to;
    const std::vector<FirstHop>& hops = forwarding_.hops_of_physical_router(state.destination.ip);
    if (hops.empty() || (receiver.is_outside && receiver.ip == state.destination.ip)) {
      for (const RouterLink& link : network_.switches().at(inport.on).routers)
        if (link.port.uuid == inport.uuid) follow_reply_from(*link.row->parent);
      return arrive({nullptr, state.destination}, localnet.port, state);
    }
    for (const FirstHop& hop : hops) enter(hop, state);
  }

  /// Ways that meet again stay apart only while their choices count. A mesh of equal routes has too many.
  bool is_first_visit(const Place& place, const State& state) {
    if (state.is_dropped || course_.choices > kMostChoices)
      return seen_.insert({place, state.sources, 0, {}}).second;
    return seen_.emplace(place, state.sources, state.choices, passed_).second;
  }

  void enter_router(const network::Row& router, const network::Row* inport, const State& state) {
    const Place place(&router, inport, state.destination, state.is_dropped);
    if (!router.flag("enabled") || !may_continue(state) || std::ranges::count(active_, place) > 0) return;
    active_.push_back(place);
    if (is_first_visit(place, state)) {
      if (const auto found = return_routers_.find(&router); is_reply_ && found != return_routers_.end())
        found->second = std::max(found->second, state.choices);
      course_.datapaths.insert(router.uuid);
      note(&router, state);
      note_inport(inport, state);
      const std::size_t ended_before = ended_ways_;
      ++depth_;
      translate(router.uuid, state, [&](const Translation& translation, State translated) {
        follow_reply_from(router);
        add_forced_sources(router, translation.is_nat() ? "dnat_force_snat_ip" : "lb_force_snat_ip",
                           translated);
        route(router, inport, translated);
      });
      pass_gateway_balancer(router, inport, state);
      if (forwarding_.port_addresses_.contains({&router, state.destination.ip}))
        answer_for_router(router, inport, state);
      else if (!reverses_snat(router, inport, state))
        route(router, inport, state);
      follow_added_routes(router, state);
      --depth_;
      if (ended_ways_ == ended_before) end_at({router.uuid}, state);
    }
    active_.pop_back();
  }

  /// True if the router gives the reply its client's address back. One of `returns_` continues from there.
  bool reverses_snat(const network::Row& router, const network::Row* inport, const State& state) const {
    if (!is_reply_ || state.destination.ip == probe_.from.ip ||
        std::ranges::count(returns_, inport, &Return::port) == 0)
      return false;
    const auto [first, last] = forwarding_.source_nat_.equal_range(&router);
    return std::any_of(first, last,
                       [&](const auto& nat) { return nat.second.external == state.destination.ip; });
  }

  /// Other chassis route a request for a router's VIP as it is. It comes back to the gateway if the VIP is a
  /// NAT address, and may do so through a next hop. On a link, only a port with that address answers the ARP.
  void pass_gateway_balancer(const network::Row& router, const network::Row* inport, const State& state) {
    if (is_reply_ || state.is_dropped || inport == nullptr) return;
    const std::vector<const Translation*> vips = translations_for(state);
    const auto is_translated_by_switch = [&](const Translation* vip) {
      return state.destination == probe_.destination() &&
             std::ranges::any_of(vips, [&](const Translation* same) {
               return same->datapaths().contains(course_.hop.on) &&
                      same->covers(vip->protocol, vip->outer.port);
             });
    };
    const auto vip = std::ranges::find_if(vips, [&](const Translation* each) {
      return !each->is_nat() && each->datapaths().contains(router.uuid) && !is_translated_by_switch(each);
    });
    if (vip == vips.end() || !is_distributed(model_, *inport) || gateways_of(model_, router).empty()) return;
    const Ip& ip = state.destination.ip;
    const network::Row* const port = forwarding_.routing_table(router).port_for(ip);
    const auto link = forwarding_.links_.find(port);
    const auto is_on_link = [&](const Port* user) {
      return link != forwarding_.links_.end() && network_.share_link(link->second->port.on, user->on);
    };
    if (port == nullptr || model_.nat_of(router).contains(ip) ||
        std::ranges::any_of(network_.users(ip), is_on_link))
      route(router, inport, state);
  }

  void answer_for_router(const network::Row& router, const network::Row* inport, const State& state) {
    if (is_reply_ || state.is_dropped || probe_.service.protocol != Protocol::icmp ||
        !probe_.to.port.empty() || probe_.via)
      return;
    course_.open.insert({nullptr, state.destination});
    follow_reply_from(router);
    note_return(router, inport, state);
  }

  /// `add_route` gives the neighbours of a router a route to its translated address.
  void follow_added_routes(const network::Row& router, const State& state) {
    for (const Translation* const translation : translations_for(state))
      for (const Uuid& datapath :
           turns_on(translation->row->option("add_route")) ? translation->datapaths() : std::set<Uuid>())
        if (const network::Row* other = model_.find(catalog::logical_router(), datapath);
            other != nullptr && other != &router)
          enter_router(*other, nullptr, state);
  }

  void add_forced_sources(const network::Row& router, const char* option, State& state) const {
    for (const Prefix& source : addresses_in_option(router.option(option))) state.add_source(source.address);
    if (router.option(option) != "router_ip") return;
    for (const network::Row& port : model_.children(router, catalog::logical_router_port()))
      for (const Ip& ip : ips_of(port)) state.add_source(ip);
  }

  void add_translated_sources(const network::Row& router, State& state) {
    const Sources sources = state.sources;
    for (auto [at, last] = forwarding_.source_nat_.equal_range(&router); at != last; ++at) {
      const SourceNat& nat = at->second;
      if (std::ranges::none_of(sources, [&](const Ip& ip) { return nat.inner.contains(ip); })) continue;
      note(nat.rule, state);
      follow_reply_from(router);
      state.add_source(nat.external);
    }
  }

  void route(const network::Row& router, const network::Row* inport, State state) {
    if (!may_continue(state)) return;
    const network::RoutingTable& table = forwarding_.routing_table(router);
    const Port named{.uuid = {}, .name = inport == nullptr ? "" : inport->name(), .label = {}, .on = {}};
    filter(router.uuid, kPolicyPipeline, inport == nullptr ? nullptr : &named, nullptr, state);
    const auto groups = table.lookup(state.destination.ip, {state.sources.data(), state.sources.size()},
                                     inport == nullptr ? "" : inport->option("route_table"));
    std::vector<const Rule*> reroutes;
    const Rules& rules = forwarding_.rules();
    for (const auto& [name, policies] : rules.pipelines_of(router.uuid))
      for (const Rule* const policy : policies) {
        if (policy->next_hops.empty()) continue;
        if (is_reply_ || packets_ == Packets::of_any_service ||
            rules.matcher().may_match(policy->match,
                                      packet_of(state, inport == nullptr ? nullptr : &named, nullptr)))
          reroutes.push_back(policy);
      }
    for (const std::vector<const network::RoutingTable::Entry*>& group : groups)
      for (const network::RoutingTable::Entry* const entry : group) {
        note(entry->row, state);
        state.route = entry->row == nullptr ? Uuid() : entry->row->uuid;
        if (entry->port == nullptr) end_at({router.uuid, state.route}, state);
        send(entry->port, entry->next_hop.value_or(state.destination.ip), state,
             {group.front(), group.size()});
      }
    for (const Rule* const policy : reroutes) {
      const network::Row* const named_port =
          model_.reference(*model_.find(catalog::router_policy(), policy->uuid), "output-port");
      for (const Ip& hop : policy->next_hops)
        if (hop.v6 == state.destination.ip.v6)
          send(named_port != nullptr ? named_port : table.port_for(hop), hop, state,
               {policy, policy->next_hops.size()});
    }
  }

  void send(const network::Row* port, const Ip& neighbour, State state, const Fork& fork) {
    // A way that comes back to the same equal routes only gets the same choices again.
    const auto earlier = std::ranges::find_if(passed_, [&](const Passage& each) {
      return each.fork == fork.origin && each.destination == state.destination;
    });
    state.choices = earlier == passed_.end() ? combined(state.choices, fork.ways) : earlier->choices;
    course_.has_multipath = course_.has_multipath || (fork.ways > 1 && !state.is_dropped);
    if (!may_continue(state) || port == nullptr) return;
    if (fork.ways > 1) passed_.push_back({fork.origin, state.destination, state.choices});
    leave_router(port, neighbour, state);
    if (fork.ways > 1) passed_.pop_back();
    note_return(*port->parent, port, state);
  }

  void leave_router(const network::Row* port, const Ip& neighbour, State state) {
    note(port, state);
    // A distributed router translates sources only on its gateway ports.
    if (belongs_to_gateway(model_, *port)) add_translated_sources(*port->parent, state);
    if (const network::Row* peer = model_.named(catalog::logical_router_port(), peer_of(*port)))
      return enter_router(*peer->parent, peer, state);
    const auto link = forwarding_.links_.find(port);
    if (link == forwarding_.links_.end()) return;
    for (const network::Row& binding : model_.all(catalog::static_mac_binding()))
      if (binding.text("logical-port") == port->name() && Ip::parse(binding.text("ip")) == neighbour)
        enter_switch(link->second->port, {neighbour, parse_mac(binding.text("mac"))}, state);
    enter_switch(link->second->port, {neighbour}, state);
  }

  const Forwarding& forwarding_;
  const Network& network_;
  const network::Model& model_;
  const Probe& probe_;
  Packets packets_;
  Packet packet_;
  std::vector<Number> receiver_macs_;  ///< empty if they are left open
  Course& course_;
  std::size_t ended_ways_ = 0;
  bool is_reply_ = false;
  std::size_t steps_ = 0;
  int depth_ = 0;
  std::set<const Translation*> translations_;
  SmallVector<Place, 4> active_;    ///< on the present way, which ends where it loops
  SmallVector<Passage, 4> passed_;  ///< the forks of the present way
  std::set<std::tuple<Place, Sources, std::size_t, SmallVector<Passage, 4>>> seen_;
  /// The routers that may translate or answer the request, or send it outside. A reply that gets there has
  /// had so many choices.
  std::map<const network::Row*, std::size_t> return_routers_;
  SmallVector<Return, 4> returns_;  ///< in the order in which a reply gets to them
};

Course Forwarding::follow(const Probe& probe, const FirstHop& hop, Packets packets) const {
  Course course{hop};
  Walk(*this, probe, packets, course).run();
  return course;
}

}  // namespace kiln::checks
