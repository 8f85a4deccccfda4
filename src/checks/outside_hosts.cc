#include "checks/outside_hosts.h"

#include <algorithm>
#include <set>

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
  for (const Uuid& row : rows) text.append(row.bytes.begin(), row.bytes.end());
  for (const Uuid& datapath : datapaths)
    for (const match::Leaf& leaf : forwarding_.rules().address_tests(datapath))
      if (!leaf.field.starts_with(ip.v6 ? "ip4" : "ip6"))
        text += forwarding_.rules().matcher().holds(leaf, ip.value) ? '1' : '0';
  // A translation to an outside address is a way of its own.
  return forwarding_.may_translate_to_outside(ip) ? ip.text() : text;
}

}  // namespace kiln::checks
