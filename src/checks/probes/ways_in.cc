#include "checks/probes/ways_in.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace kiln::checks {
namespace {

/// True unless `allowed-ext-ips` or `exempted-ext-ips` of the NAT rule leaves out the sender.
bool applies_to(const network::Row& rule, const Ip& sender, const Forwarding& forwarding) {
  const auto contains_sender = [&](const char* key) -> std::optional<bool> {
    const network::Row* const set = forwarding.network().model().reference(rule, key);
    if (set == nullptr) return std::nullopt;
    return forwarding.rules().matcher().holds(is_in_set(set->name()), sender.value);
  };
  return contains_sender("allowed-ext-ips").value_or(true) &&
         !contains_sender("exempted-ext-ips").value_or(false);
}

/// True unless the `match` of the NAT rule may leave out the request.
bool is_admitted_by(const network::Row& rule, const Probe& probe, const Forwarding& forwarding) {
  const auto found = forwarding.rules().all().find(rule.uuid);
  if (found == forwarding.rules().all().end()) return !rule.is_set("match");
  Packet packet = plain_packet(probe, true);
  set_addresses(packet, ".src", std::array{probe.from.ip});
  set_addresses(packet, ".dst", std::array{probe.destination().ip});
  packet.values[std::string(to_string(probe.service.protocol)) + ".dst"] = {
      static_cast<Number>(probe.service.port)};
  return forwarding.rules().matcher().must_match(found->second.match, packet);
}

/// Of the NAT addresses of a port, an outside host would use those with the highest rank. The others are for
/// inner networks, for other senders, or for some of its traffic.
std::array<bool, 4> rank_for(const Probe& probe, const Translation& nat, const Forwarding& forwarding) {
  const Ip& sender = probe.from.ip;
  const Ip& outer = nat.outer.ip;
  return {!outer.is_private() || !forwarding.network().physical_owners(outer).empty(),
          applies_to(*nat.row, sender, forwarding), is_admitted_by(*nat.row, probe, forwarding),
          outer.is_private() == sender.is_private()};
}

}  // namespace

std::vector<Probe> through_floating_addresses(const Probe& probe, const Forwarding& forwarding) {
  if (!probe.from.is_outside || probe.to.port.empty()) return {probe};
  const Network& network = forwarding.network();
  const Port& port = network.ports().at(probe.to.port);
  std::vector<Ip> addresses{probe.to.ip};
  for (const AllowedAddresses& entry : port.allowed)
    if (entry.prefix.address.v6 == probe.to.ip.v6 && forwarding.hops_of_physical_router(probe.to.ip).empty())
      addresses.push_back(entry.prefix.address);
  for (const Ip& ip : addresses) {
    std::map<std::array<bool, 4>, std::set<Probe>> ranked;
    for (const Translation* const translation : network.translations_to(ip)) {
      Probe translated = probe;
      translated.to.ip = ip;
      translated.via = Via{translation->outer.ip, probe.service.port};
      // The address may be that of another tenant's port.
      const std::vector<const Port*> users = network.users(ip);
      const auto reaches_port = [&](const Course& course) { return course.hosts.contains(&port); };
      if (!translation->is_nat() || (std::ranges::count(users, port.on, &Port::on) != std::ssize(users) &&
                                     std::ranges::none_of(forwarding.follow(translated), reaches_port)))
        continue;
      ranked[rank_for(translated, *translation, forwarding)].insert(translated);
    }
    if (!ranked.empty()) return {ranked.rbegin()->second.begin(), ranked.rbegin()->second.end()};
  }
  return {probe};
}

bool is_excepted(const Translation* translation, const std::vector<Selector>& except,
                 const Network& network) {
  return std::ranges::any_of(except, [&](const Selector& selector) {
    return (selector.kind == Selector::Kind::address && Ip::parse(selector.name) == translation->outer.ip) ||
           std::ranges::count(translations_named_by(selector, network), translation) > 0;
  });
}

std::vector<Via> ways_to(const Probe& probe, const Network& network, const std::vector<Selector>& except) {
  std::vector<Via> ways{{probe.to.ip, probe.service.port}};
  for (std::size_t at = 0; at < ways.size() && !probe.from.ip.is_link_local(); ++at)
    for (const Translation* const translation : network.translations_to(ways[at].ip)) {
      const Via outer{translation->outer.ip,
                      translation->outer.port == 0 ? ways[at].port : translation->outer.port};
      const bool leads_here =
          translation->outer.port == 0 || (translation->protocol == probe.service.protocol &&
                                           std::ranges::count(translation->inner, ways[at]) > 0);
      if (leads_here && !is_excepted(translation, except, network) && std::ranges::count(ways, outer) == 0)
        ways.push_back(outer);
    }
  ways.erase(ways.begin());
  std::ranges::sort(ways);
  return ways;
}

}  // namespace kiln::checks
