#include "checks/compare/end_classes.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "checks/probes/outside_hosts.h"

namespace kiln::checks {
namespace {

EndClass class_of_one(const End& end, std::string name) {
  return {{{end, end}}, {std::move(name)}};
}

/// A translated address can stay reachable and lead to another host. Each backend that only one version has
/// is therefore a target of its own.
void add_changed_backends(const Versions<const Network*>& networks, const std::vector<EndVersions>& ends,
                          std::vector<EndClass>& classes) {
  // Where tenants overlap, the routers of a translation decide which of their ports is its backend.
  using Backend = std::tuple<Via, Protocol, int, EndVersions, std::set<std::string>>;
  const auto backends_in = [&](const Network& network, std::optional<End> EndVersions::* version) {
    std::multimap<Ip, const EndVersions*> by_address;
    for (const EndVersions& end : ends)
      if (const std::optional<End>& one = end.*version) by_address.emplace(one->ip, &end);
    std::set<Backend> found;
    for (const Translation& translation : network.translations())
      for (const Via& inner : network.translated_from(translation.outer, translation.protocol)) {
        std::set<std::string> routers;
        for (const Uuid& uuid :
             network.owners(inner.ip).size() > 1 ? translation.datapaths() : std::set<Uuid>())
          if (network.table("Logical_Router").contains(uuid))
            routers.insert(network.name_of("Logical_Router", uuid).name);
        for (auto [at, last] = by_address.equal_range(inner.ip); at != last; ++at)
          found.emplace(translation.outer, translation.protocol, inner.port, *at->second, routers);
        if (const End outside = End::outside(inner.ip); network.is_outside(inner.ip))
          found.emplace(translation.outer, translation.protocol, inner.port, EndVersions{outside, outside},
                        routers);
      }
    return found;
  };
  std::vector<Backend> changed;
  std::ranges::set_symmetric_difference(backends_in(*networks.before, &EndVersions::before),
                                        backends_in(*networks.after, &EndVersions::after),
                                        std::back_inserter(changed));
  std::set<std::tuple<Via, Protocol, int, EndVersions>> seen;
  for (const auto& [outer, protocol, port, end, routers] : changed) {
    if (!seen.emplace(outer, protocol, port, end).second) continue;
    EndClass& added = classes.emplace_back(EndClass{{end}, {}, outer, protocol, {{port, port}}});
    added.names = {added.sample().name() + " via " + outer.ip.text() +
                   (outer.port == 0 ? "" : " port " + std::to_string(outer.port))};
  }
}

}  // namespace

EndClasses end_classes(const Versions<const Network*>& networks, const std::vector<PortVersions>& ports,
                       const Distinctions& distinctions) {
  EndClasses classes;
  std::vector<EndClass>& all = classes.all;
  std::vector<EndVersions> ends;
  std::map<std::pair<std::optional<std::size_t>, std::optional<std::size_t>>, std::size_t> positions;
  for (const PortVersions& port : ports)
    for (const EndVersions& end : match_addresses(port, networks, distinctions)) {
      const Port& latest = port.after == nullptr ? *port.before : *port.after;
      const bool is_further = !(end.before && port.before->is_assigned(end.before->ip)) &&
                              !(end.after && port.after->is_assigned(end.after->ip));
      const auto class_in = [&](const std::optional<End>& one, const Network* network) {
        return one ? std::optional(distinctions.class_of(*one, *network)) : std::nullopt;
      };
      const std::pair signature(class_in(end.before, networks.before), class_in(end.after, networks.after));
      const auto [found, is_new] = positions.try_emplace(signature, all.size());
      if (is_new) all.emplace_back().is_further = is_further;
      EndClass& each = all[found->second];
      each.members.push_back(ends.emplace_back(end));
      if (each.names.empty() || each.names.back() != latest.label) each.names.push_back(latest.label);
    }
  const bool has_outside = networks.before->has_outside() || networks.after->has_outside();
  const auto add_outside = [&](const std::vector<Ip>& addresses) {
    for (const Ip& ip : has_outside ? addresses : std::vector<Ip>())
      all.push_back(class_of_one(End::outside(ip), distinctions.describe_outside(ip)));
  };
  add_outside(distinctions.outside_addresses());
  if (has_outside)
    all.emplace_back(class_of_one(End::outside(kOutsideLinkLocal), "outside")).is_further = true;
  classes.first_overlapping = all.size();
  add_outside(distinctions.overlapping_addresses());
  classes.sources = all.size();
  std::set<Ip> translated;
  for (const Network* const network : {networks.before, networks.after})
    for (const Translation& translation : network->translations()) translated.insert(translation.outer.ip);
  for (const Ip& ip : translated) {
    // For a version without the translation, the reply of an outside host is not the same connection.
    EndVersions& end = all.emplace_back(class_of_one({"", ip}, ip.text())).members.front();
    if (networks.before->is_outside(ip)) end.before.reset();
    if (networks.after->is_outside(ip)) end.after.reset();
  }
  add_changed_backends(networks, ends, all);
  return classes;
}

}  // namespace kiln::checks
