#include "checks/outside_hosts.h"

#include <algorithm>
#include <set>

#include "catalog/catalog.h"
#include "network/ports.h"

namespace kiln::checks {

std::vector<End> OutsideHosts::hosts_behind(const End& end) const {
  if (!end.port.empty()) return {end};
  if (end.is_outside) return {};
  const Network& network = forwarding_.network();
  std::set<End> hosts;
  for (const Translation& translation : network.translations())
    if (translation.outer.ip == end.ip)
      for (const Via& inner : network.translated_from(translation.outer, translation.protocol))
        for (const Port* const port : network.users(inner.ip)) hosts.insert({port->label, inner.ip});
  return {hosts.begin(), hosts.end()};
}

bool OutsideHosts::may_have(const Ip& ip, const End& end) const {
  const std::vector<End> hosts = hosts_behind(end);
  return hosts.empty() ||
         !std::ranges::all_of(hosts, [&](const End& host) { return forwarding_.is_inside_for(host, ip); });
}

const std::vector<match::Leaf>& OutsideHosts::address_tests(const Uuid& datapath) const {
  const auto [known, is_new] = tests_.try_emplace(datapath);
  if (!is_new) return known->second;
  for (const auto& [uuid, rule] : forwarding_.rules().all())
    for (match::Leaf& leaf : rule.is_on(datapath) ? match::leaves(rule.match) : std::vector<match::Leaf>())
      if (leaf.field == "ip4.src" || leaf.field == "ip4.dst" || leaf.field == "ip6.src" ||
          leaf.field == "ip6.dst")
        known->second.push_back(std::move(leaf));
  const network::Model& model = forwarding_.network().model();
  if (const network::Row* router = model.find(catalog::logical_router(), datapath))
    for (const network::Row& rule : model.children(*router, catalog::nat()))
      for (const char* const key : {"allowed-ext-ips", "exempted-ext-ips"})
        if (const network::Row* set = model.reference(rule, key)) {
          match::Leaf& leaf = known->second.emplace_back();
          leaf.op = match::Operator::equal;
          leaf.constants.push_back({.kind = match::Constant::Kind::address_set, .name = set->name()});
        }
  return known->second;
}

std::string OutsideHosts::signature(const Ip& ip, const End& end) const {
  std::set<Uuid> datapaths;
  std::set<Uuid> rows;
  for (const End& host : hosts_behind(end))
    for (const Course& course : forwarding_.follow({host, End::outside(ip), {}})) {
      datapaths.insert(course.datapaths.begin(), course.datapaths.end());
      for (const network::Row* row : course.rows) rows.insert(row->uuid);
      for (const Translation* const translation : forwarding_.network().translations_to(host.ip))
        datapaths.insert(translation->datapaths.begin(), translation->datapaths.end());
    }
  std::string text = ip.v6 ? "6" : "4";
  for (const Uuid& row : rows) text += row.text();
  for (const Uuid& datapath : datapaths)
    for (const match::Leaf& leaf : address_tests(datapath))
      if (!leaf.field.starts_with(ip.v6 ? "ip4" : "ip6"))
        text += forwarding_.rules().matcher().holds(leaf, ip.value) ? '1' : '0';
  // A translation to an outside address is a way of its own.
  return forwarding_.network().translations_to(ip).empty() ? text : ip.text();
}

}  // namespace kiln::checks
