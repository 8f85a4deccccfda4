#include "checks/probes/closed_pairs.h"

#include <algorithm>

#include "catalog/catalog.h"
#include "network/translations.h"

namespace kiln::checks {
namespace {

bool tests_neighbour(const Rule* rule) {
  return std::ranges::any_of(rule->leaves, [](const match::Leaf& leaf) {
    return leaf.field == "inport" || leaf.field.starts_with("eth.");
  });
}

}  // namespace

/// It has a gateway only if that router treats its packets like those from its other switches.
ClosedPairs::Host& ClosedPairs::host_of(const End& end) const {
  const auto [known, is_new] = hosts_.try_emplace(end);
  Host& host = known->second;
  const Network& network = analysis_.network;
  const RouterLink* const gateway = is_new && !end.port.empty() ? only_gateway(end, network) : nullptr;
  if (gateway == nullptr) return host;
  const RouterLink& link = *gateway;
  const Port& port = network.ports().at(end.port);
  const network::Model& model = network.model();
  Course start{.hop = {}, .datapaths = {port.on, link.router}};
  start.rows = {model.find(catalog::logical_switch_port(), port.uuid),
                model.find(catalog::logical_switch(), port.on),
                model.find(catalog::logical_switch_port(), link.port.uuid), link.row};
  if (link.row->option("route_table").empty() && !analysis_.anywhere.passes_other_row(start) &&
      !analysis_.unsupported.may_be_on(start, {end, end, {}}) &&
      std::ranges::none_of(analysis_.rules.on(link.router), tests_neighbour))
    host = {&port, &link, port.address(end.ip).value_or(HostAddress{}).subnet.value_or(Prefix{})};
  return host;
}

/// Which of its source routes and SNAT rules apply. Empty for a switch.
const std::string& ClosedPairs::treatment_by_router(const Uuid& router, const Ip& source) {
  static const std::string kNone;
  const network::Model& model = analysis_.network.model();
  const network::Row* const row = model.find(catalog::logical_router(), router);
  if (row == nullptr) return kNone;
  const auto [known, is_new] = treatments_.try_emplace({router, source});
  if (!is_new) return known->second;
  for (const network::RoutingTable::Entry& entry : analysis_.forwarding.routing_table(*row).entries())
    if (entry.is_by_source && entry.prefix.contains(source)) known->second += entry.row->uuid.text();
  std::set<Ip> externals;
  for (const auto& [external, rule] : model.nat_of(*row))
    if (const auto nat = read_nat(*rule); nat && nat->is_outbound && nat->internal.contains(source)) {
      externals.insert(external);
      if (rule->is_set("external-port-range")) known->second += rule->uuid.text();
    }
  for (const Ip& external : externals) known->second += external.text() + ' ';
  return known->second;
}

/// Nothing if the way, or a translation on it, leads to the source's own switch.
std::optional<std::string> ClosedPairs::key_of_source(const End& from, const Witnesses::key_type& way) {
  const auto& [datapaths, destinations] = way;
  const Host& host = host_of(from);
  if (datapaths.contains(host.port->on)) return std::nullopt;
  std::string key;
  for (const Ip& destination : destinations) {
    if (host.subnet.contains(destination)) return std::nullopt;
    for (const Translation* const translation : analysis_.network.translations_of(destination)) {
      const auto is_near = [&](const Via& backend) { return host.subnet.contains(backend.ip); };
      if (std::ranges::any_of(translation->inner, is_near)) return std::nullopt;
      key += translation->datapaths().contains(host.port->on) ? 't' : '-';
    }
  }
  for (const Uuid& datapath : datapaths)
    key += analysis_.rules.address_results(datapath, from.ip) + treatment_by_router(datapath, from.ip) + ',';
  return key;
}

/// Nothing if the address has a meaning of its own on the way.
std::optional<std::string> ClosedPairs::key_of_target(const End& from, const End& to,
                                                      const std::set<Uuid>& datapaths) const {
  const Network& network = analysis_.network;
  if (to.port.empty() || host_of(from).subnet.contains(to.ip) || network.is_translated(to.ip) ||
      !network.translations_to(to.ip).empty() || datapaths.contains(network.ports().at(to.port).on))
    return std::nullopt;
  std::string key;
  for (const Uuid& datapath : datapaths) {
    key += analysis_.rules.address_results(datapath, to.ip) + ',';
    const network::Row* const router = network.model().find(catalog::logical_router(), datapath);
    if (router == nullptr && !network.switches().at(datapath).localnets.empty() &&
        !analysis_.forwarding.hops_of_physical_router(to.ip).empty())
      return std::nullopt;
    if (router == nullptr) continue;
    const std::optional<std::string> routes = analysis_.forwarding.routes_to(*router, to.ip);
    if (!routes) return std::nullopt;
    key += *routes;
  }
  return key;
}

const ClosedPairs::Witness* ClosedPairs::find(const End& from, const End& to, const std::string& services) {
  Host& host = host_of(from);
  if (host.gateway == nullptr || !host.followed.contains(services)) return nullptr;
  const auto find_in = [&](const Witnesses& witnesses, const auto& key_of) -> const Witness* {
    for (const auto& [way, by_key] : witnesses)
      if (const std::optional<std::string> key = key_of(way); key && by_key.contains(*key))
        return *used_.insert(&by_key.at(*key)).first;
    return nullptr;
  };
  if (const auto others = from_others_.find({host.gateway->router, to, services});
      others != from_others_.end())
    if (const Witness* const found =
            find_in(others->second, [&](const auto& way) { return key_of_source(from, way); }))
      return found;
  return find_in(host.to_others[services],
                 [&](const auto& way) { return key_of_target(from, to, way.first); });
}

void ClosedPairs::add(const Probe& pair, const std::string& services, const std::vector<Ip>& destinations,
                      const Sampler::Closure& closure, const Witness& witness) {
  Host& host = host_of(pair.from);
  if (host.gateway == nullptr) return;
  host.followed.insert(services);
  if (!closure.is_closed || witness.first_probe == witness.end_of_probes) return;
  if (!closure.reaches_host)
    if (const std::optional<std::string> key = key_of_target(pair.from, pair.to, closure.datapaths))
      host.to_others[services][{closure.datapaths, {}}].try_emplace(*key, witness);
  if (closure.ends.contains(host.port->on) || closure.datapaths.size() < 2) return;
  Witnesses::key_type way{closure.datapaths, destinations};
  way.first.erase(host.port->on);
  if (const std::optional<std::string> key = key_of_source(pair.from, way))
    from_others_[{host.gateway->router, pair.to, services}][way].try_emplace(*key, witness);
}

bool ClosedPairs::are_confirmed(const Sampler& sampler) const {
  return std::ranges::all_of(used_, [&](const Witness* witness) {
    for (std::size_t at = witness->first_probe; at < witness->end_of_probes; ++at)
      if (!sampler.is_confirmed(at)) return false;
    return true;
  });
}

}  // namespace kiln::checks
