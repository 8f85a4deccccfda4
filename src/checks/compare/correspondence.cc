#include "checks/compare/correspondence.h"

#include <algorithm>
#include <functional>
#include <set>

#include "catalog/catalog.h"
#include "network/former_keys.h"

namespace kiln::checks {
namespace {

/// The labels that a port may have had before.
std::vector<std::string> former_labels(const Port& port, const Network& network,
                                       const network::FormerKeys& keys) {
  const RowSpec* const spec = network.desired().find(catalog::logical_switch_port(), port.label);
  return spec == nullptr ? std::vector<std::string>() : keys.of(*spec);
}

}  // namespace

std::vector<PortVersions> match_ports(const Versions<const Network*>& networks) {
  std::map<std::string, const Port*> unmatched;
  std::map<Uuid, std::string> by_row;
  std::map<std::string, std::string> by_name;
  std::map<std::string, std::string> by_former_label;  // for the revert of a rename
  const network::FormerKeys old_keys(networks.before->desired());
  for (const auto& [label, port] : networks.before->ports()) {
    unmatched[label] = &port;
    by_row[port.uuid] = by_name[port.name] = label;
    for (const std::string& former : former_labels(port, *networks.before, old_keys))
      by_former_label[former] = label;
  }
  std::vector<PortVersions> ports;
  for (const auto& [label, port] : networks.after->ports()) ports.push_back({nullptr, &port});
  const network::FormerKeys new_keys(networks.after->desired());
  using Labels = std::vector<std::string>;
  const std::vector<std::function<Labels(const Port&)>> passes{
      [&](const Port& port) { return Labels{by_row[port.uuid]}; },
      [&](const Port& port) { return Labels{port.label}; },
      [&](const Port& port) { return former_labels(port, *networks.after, new_keys); },
      [&](const Port& port) { return Labels{by_name[port.name], by_former_label[port.label]}; }};
  for (const auto& labels_of : passes)
    for (PortVersions& port : ports)
      for (const std::string& label : port.before == nullptr ? labels_of(*port.after) : Labels())
        if (port.before == nullptr && unmatched.contains(label))
          port.before = unmatched.extract(label).mapped();
  for (const auto& [label, port] : unmatched) ports.push_back({port, nullptr});
  return ports;
}

std::vector<EndVersions> match_addresses(const PortVersions& port, const Versions<const Network*>& networks,
                                         const Distinctions& distinctions) {
  const auto ends_of = [&](const Port* one, const Network& network) {
    std::vector<End> ends;
    if (one == nullptr || !one->parents.empty()) return ends;
    for (const HostAddress& address : one->addresses) ends.push_back({one->label, address.ip});
    for (const Ip& ip : distinctions.further_addresses(*one, network)) ends.push_back({one->label, ip});
    return ends;
  };
  std::vector<End> unmatched = ends_of(port.before, *networks.before);
  std::vector<EndVersions> matched;
  for (const End& end : ends_of(port.after, *networks.after)) matched.push_back({std::nullopt, end});
  for (const bool needs_same_address : {true, false})
    for (EndVersions& end : matched) {
      const auto is_same = [&](const End& old) {
        const Ip ip = end.after.value_or(End{}).ip;
        if (needs_same_address) return old.ip == ip;
        return old.ip.v6 == ip.v6 && ((port.before->is_assigned(old.ip) && port.after->is_assigned(ip)) ||
                                      (old.ip.is_link_local() && ip.is_link_local()));
      };
      const auto old = end.before ? unmatched.end() : std::ranges::find_if(unmatched, is_same);
      if (old == unmatched.end()) continue;
      end.before = *old;
      unmatched.erase(old);
    }
  for (const End& end : unmatched) matched.push_back({end, std::nullopt});
  return matched;
}

}  // namespace kiln::checks
