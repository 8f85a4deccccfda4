#include "checks/packets/host_setup.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/address_pool.h"
#include "catalog/catalog.h"
#include "checks/packets/setup_messages.h"

namespace kiln::checks {
namespace {

const network::Row& row_of_port(const Port& port, const Network& network) {
  return *network.model().find(catalog::logical_switch_port(), port.uuid);
}

Probe setup_probe(const End& from, const End& to, Service service, Exchange exchange, std::string name = {}) {
  return {from, to, service, {}, {}, 0, exchange, std::move(name)};
}

bool follows_from_mac(const HostAddress& address) {
  return eui64_address({address.ip, 64}, address.mac) == address.ip;
}

void add_dhcp_probes(const Port& port, std::vector<Probe>& probes) {
  const auto group = [](Number low) { return End{"", {true, Number{0xff02} << 112 | low}}; };
  for (const bool v6 : {false, true}) {
    const auto address =
        std::ranges::find_if(port.addresses, [&](const HostAddress& one) { return one.ip.v6 == v6; });
    if (address == port.addresses.end()) continue;
    const End host{port.label, address->ip};
    if (!v6)
      probes.push_back(setup_probe(host, {"", {false, 0xffffffff}}, {Protocol::udp, 67}, Exchange::dhcp));
    if (v6) probes.push_back(setup_probe(host, group(2), {}, Exchange::router_solicitation));
    if (v6 && !follows_from_mac(*address))
      probes.push_back(setup_probe(host, group(0x10002), {Protocol::udp, 547}, Exchange::dhcpv6));
  }
}

/// A client renews its lease by unicast. If nothing has the server's address, it later does so by broadcast.
void add_renewal(const Port& port, const Forwarding& forwarding, std::vector<Probe>& probes) {
  const Network& network = forwarding.network();
  const network::Row* const dhcp = network.model().reference(row_of_port(port, network), "dhcpv4-options");
  const std::optional<Ip> server = dhcp == nullptr ? std::nullopt : network::dhcp_offer(*dhcp).server;
  const auto address =
      std::ranges::find_if(port.addresses, [](const HostAddress& one) { return !one.ip.v6; });
  if (server && address != port.addresses.end() && forwarding.is_answered(port.on, *server))
    probes.push_back(
        setup_probe({port.label, address->ip}, {"", *server}, {Protocol::udp, 67}, Exchange::dhcp_renewal));
}

void judge_renewal(Outcome& outcome) {
  if (outcome.verdict == Verdict::deny && outcome.reached >= Reached::network)
    outcome.reason = "the guest cannot renew its lease, because its request gets no answer";
  if (outcome.verdict != Verdict::allow || read_offer(Exchange::dhcp_renewal, outcome.answer)) return;
  outcome.verdict = Verdict::partial;
  outcome.reason = "the server refuses to renew the lease";
  outcome.path.emplace();
}

/// A host that DHCP does not configure is taken to use the resolvers of its switch, or else its gateway.
std::optional<Ip> resolver_of(const Port& port, const Network& network) {
  const network::Row& row = row_of_port(port, network);
  if (const std::optional<Ip> offered =
          network::SwitchHosts(network.model(), *row.parent).learned_resolver(row);
      offered || row.is_set("dhcpv4-options"))
    return offered;
  if (const RowSpec* on = row.parent->spec(); on != nullptr && !on->texts("dns-servers").empty())
    return Ip::parse(on->texts("dns-servers").front());
  for (const RouterLink& link : network.switches().at(port.on).routers)
    for (const Prefix& own : link.networks)
      if (own.contains(port.addresses.front().ip)) return own.address;
  return std::nullopt;
}

/// The DHCP options in the configuration, which the live rows may have lost.
network::Offer configured_offer(const Port& port, const Network& network) {
  const RowSpec* const spec = row_of_port(port, network).spec();
  const RowSpec* const dhcp =
      spec == nullptr ? nullptr
                      : network.desired().find(catalog::dhcp_options(), spec->text("dhcpv4-options"));
  return dhcp == nullptr ? network::Offer() : network::dhcp_offer(*dhcp);
}

std::string flaw_of_gateway(const Offer& offer, const Port& port, const Ip& address,
                            const Forwarding& forwarding) {
  const Network& network = forwarding.network();
  const std::vector<RouterLink>& routers = network.switches().at(port.on).routers;
  const bool has_router =
      std::ranges::any_of(routers, [&](const RouterLink& link) { return link.has_in_subnet(address); });
  const bool has_configured = configured_offer(port, network).router.has_value();
  if (!offer.gateway) return has_router || has_configured ? "the offer has no default gateway" : "";
  // A subnet without a router offers no working gateway, and needs none.
  if (routers.empty() || forwarding.is_answered(port.on, *offer.gateway)) return "";
  return "nothing answers for the offered gateway " + offer.gateway->text();
}

/// What is wrong with an offer, or "".
std::string flaw_of_offer(const Offer& offer, const Probe& probe, const Forwarding& forwarding) {
  const Network& network = forwarding.network();
  const Port& port = network.ports().at(probe.from.port);
  if (probe.exchange == Exchange::router_solicitation) {
    const HostAddress address = port.address(probe.from.ip).value_or(HostAddress{});
    const bool is_derived =
        follows_from_mac(address) &&
        std::ranges::any_of(offer.autonomous, [&](const Prefix& one) { return one.contains(address.ip); });
    if (!is_derived && !offer.asks_for_dhcpv6)
      return "the router advertisement neither leads to " + address.ip.text() +
             " nor tells the host to use DHCPv6";
    if (!offer.is_default_router) return "the router advertisement has no default route";
  } else if (!offer.address || !port.is_assigned(*offer.address)) {
    return offer.address ? "it is offered " + offer.address->text() + ", which is not its address"
                         : "the answer has no address";
  }
  if (probe.exchange == Exchange::dhcpv6) return "";
  const std::optional<int> mtu =
      probe.exchange == Exchange::dhcp ? configured_offer(port, network).mtu : std::nullopt;
  if (mtu && offer.mtu != mtu)
    return offer.mtu ? fmt::format("it is offered the MTU {}, not {}", *offer.mtu, *mtu)
                     : "the offer has no MTU";
  return probe.exchange == Exchange::dhcp ? flaw_of_gateway(offer, port, probe.from.ip, forwarding) : "";
}

void judge_offer(ProbeResult& result, const Forwarding& forwarding, std::vector<std::string>& notes) {
  auto& [probe, outcome] = result;
  const Network& network = forwarding.network();
  const Port& port = network.ports().at(probe.from.port);
  const network::Row& row = row_of_port(port, network);
  const bool has_outside = !network.switches().at(port.on).localnets.empty();
  if (outcome.verdict == Verdict::deny && outcome.reached != Reached::nothing) {
    const bool is_advertisement = probe.exchange == Exchange::router_solicitation;
    const bool is_served =
        is_advertisement ? port.address(probe.from.ip).value_or(HostAddress{}).routes.has_value()
                         : row.is_set(probe.exchange == Exchange::dhcp ? "dhcpv4-options" : "dhcpv6-options");
    outcome.reason = is_advertisement ? "no router advertisement arrived" : "no offer arrived";
    if (is_served) return;
    outcome.path.emplace();
    outcome.reason += is_advertisement ? ", because no router on its switch sends any"
                                       : ", because the port has no DHCP options";
    if (!has_outside && row.parent->entry("other-config", "dhcp_relay_port").empty()) return;
    outcome.leave_undecided("OVN does not answer, and kiln cannot know whether a server outside of OVN does");
  }
  if (outcome.verdict != Verdict::allow) return;
  const std::optional<Offer> offer = read_offer(probe.exchange, outcome.answer);
  outcome.reason = offer ? flaw_of_offer(*offer, probe, forwarding) : "the answer is not an offer";
  if (!outcome.reason.empty()) {
    outcome.verdict = Verdict::partial;
    outcome.path.emplace();
  }
  const std::string note = "switch " + network.switches().at(port.on).label +
                           " offers no MTU, so its guests send packets of 1500 bytes into the tunnels";
  if (offer && !offer->mtu && !has_outside && probe.exchange != Exchange::dhcpv6 &&
      std::ranges::count(notes, note) == 0)
    notes.push_back(note);
}

/// OVN answers for the names in its records, and passes other queries on.
void judge_lookup(Outcome& ip4, Outcome& ip6) {
  const auto has_address = [](const Outcome* outcome) {
    return outcome->verdict == Verdict::allow && !read_dns_answer(outcome->answer).empty();
  };
  const bool is_known = has_address(&ip4) || has_address(&ip6);
  for (Outcome* const outcome : {&ip4, &ip6}) {
    if (outcome->verdict == Verdict::deny && outcome->reached >= Reached::network)
      outcome->reason = std::string(is_known ? "this query gets no answer, so a lookup waits for it: "
                                             : "OVN has no such record, and ") +
                        outcome->reason;
    if (is_known || outcome->verdict != Verdict::allow) continue;
    const bool is_from_ovn = outcome->receiver.empty();
    outcome->verdict = is_from_ovn ? Verdict::deny : Verdict::unknown;
    outcome->reason = is_from_ovn ? "OVN answers that it has no address for the name"
                                  : "OVN has no such record, and kiln cannot know the answer of the resolver "
                                    "that the query reached";
    outcome->path.emplace();
  }
}

}  // namespace

void add_setup_probes(const TrafficSpec& traffic, const Port& port, const Forwarding& forwarding,
                      std::vector<Probe>& probes, Expansion& expansion) {
  const Network& network = forwarding.network();
  if (traffic.dhcp) add_dhcp_probes(port, probes);
  if (traffic.dhcp && traffic.expects_allow()) add_renewal(port, forwarding, probes);
  if (traffic.resolve.empty()) return;
  const std::optional<Ip> server = resolver_of(port, network);
  const auto address = std::ranges::find_if(
      port.addresses, [&](const HostAddress& one) { return server && one.ip.v6 == server->v6; });
  if (!server || address == port.addresses.end()) {
    expansion.problems.push_back("nothing tells `" + port.label + "` a DNS server that it can use");
    return;
  }
  for (const std::string& name : traffic.resolve)
    for (const Exchange type : {Exchange::dns_a, Exchange::dns_aaaa})
      probes.push_back(setup_probe({port.label, address->ip}, {"", *server, network.is_outside(*server)},
                                   {Protocol::udp, 53}, type, name));
}

void judge_setup(std::span<ProbeResult> results, const Forwarding& forwarding,
                 std::vector<std::string>& notes) {
  for (std::size_t at = 0; at < results.size(); ++at) {
    if (!results[at].probe.is_unicast()) judge_offer(results[at], forwarding, notes);
    if (results[at].probe.exchange == Exchange::dhcp_renewal) judge_renewal(results[at].outcome);
    if (results[at].probe.exchange == Exchange::dns_a)
      judge_lookup(results[at].outcome, results[at + 1].outcome);
  }
}

}  // namespace kiln::checks
