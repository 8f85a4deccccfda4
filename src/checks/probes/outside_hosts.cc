#include "checks/probes/outside_hosts.h"

#include <algorithm>
#include <set>

#include "catalog/catalog.h"

namespace kiln::checks {

std::vector<End> OutsideHosts::hosts_behind(const End& end) const {
  if (!end.port.empty()) return {end};
  if (end.is_outside) return {};
  const Network& network = forwarding_.network();
  std::set<End> hosts;
  for (const Translation* const translation : network.translations_of(end.ip))
    for (const Via& inner : network.translated_from(translation->outer, translation->protocol))
      for (const Port* const port : network.users(inner.ip)) hosts.insert({port->label, inner.ip});
  return {hosts.begin(), hosts.end()};
}

bool OutsideHosts::may_have(const Ip& ip, const End& end) const {
  const std::vector<End> hosts = hosts_behind(end);
  return hosts.empty() ||
         !std::ranges::all_of(hosts, [&](const End& host) { return forwarding_.is_inside_for(host, ip); });
}

/// Equal for two addresses if a packet to either takes the same way through these datapaths, and meets the
/// same rules. Nothing if the address has a meaning of its own there.
std::optional<std::string> OutsideHosts::treatment(const Ip& ip, const End& host,
                                                   const std::set<Uuid>& datapaths) const {
  const Network& network = forwarding_.network();
  if (is_exhaustive_ || network.is_outside(ip) || network.is_translated(ip) ||
      !forwarding_.hops_of_physical_router(ip).empty())
    return std::nullopt;
  std::string text;
  for (const FirstHop& hop : first_hops(host, ip, network)) {
    if (hop.neighbour == ip) return std::nullopt;
    text += hop.neighbour.text() + ' ';
  }
  for (const Uuid& datapath : datapaths) {
    if (const network::Row* const router = network.model().find(catalog::logical_router(), datapath)) {
      const std::optional<std::string> routes = forwarding_.routes_to(*router, ip);
      if (!routes) return std::nullopt;
      text += *routes;
    }
    text += forwarding_.rules().address_results(datapath, ip);
  }
  return text;
}

std::string OutsideHosts::signature_for_host(const Ip& ip, const End& host) const {
  Followed& followed = followed_[host];
  for (const auto& [datapaths, signatures] : followed)
    if (const auto known = signatures.find(treatment(ip, host, datapaths).value_or("own"));
        known != signatures.end())
      return known->second;
  std::set<Uuid> datapaths;
  std::set<Uuid> rows;
  for (const Course& course : forwarding_.follow({host, End::outside(ip), {}})) {
    datapaths.insert(course.datapaths.begin(), course.datapaths.end());
    for (const network::Row* row : course.rows) rows.insert(row->uuid);
    for (const Translation* const translation : forwarding_.network().translations_to(host.ip))
      datapaths.insert(translation->datapaths().begin(), translation->datapaths().end());
  }
  std::string text;
  for (const Uuid& row : rows) text.append(row.bytes.begin(), row.bytes.end());
  for (const Uuid& datapath : datapaths) text += forwarding_.rules().address_results(datapath, ip);
  if (const std::optional<std::string> key = treatment(ip, host, datapaths)) followed[datapaths][*key] = text;
  return text;
}

std::string OutsideHosts::signature(const Ip& ip, const End& end) const {
  // A translation to an outside address is a way of its own.
  if (forwarding_.may_translate_to_outside(ip)) return ip.text();
  std::string text = ip.v6 ? "6" : "4";
  for (const End& host : hosts_behind(end)) text += signature_for_host(ip, host) + ' ';
  return text;
}

}  // namespace kiln::checks
