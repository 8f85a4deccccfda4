#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "network/address_owners.h"
#include "network/rules.h"

// Routes of managed routers whose next hop is on an overlay switch, where nothing can answer for it.

namespace kiln::network {
namespace {

/// Nothing if a port may use an address that it does not list.
std::optional<std::set<Ip>> all_addresses_on(const Model& model, const Row& on) {
  const auto lacks_ip = [](const PortAddress& address) { return address.ips.empty(); };
  std::set<Ip> addresses;
  for (const Row& port : model.children(on, catalog::logical_switch_port())) {
    const std::vector<std::string> entries = address_entries(port);
    const std::string& type = port.text("type");
    if (std::ranges::count(entries, "unknown") > 0 || !port.option("arp_proxy").empty() ||
        (!type.empty() && type != "router" && type != "localport") ||
        (type.empty() && port.flag("enabled") &&
         (port.texts("port-security") != entries || std::ranges::any_of(addresses_of(port), lacks_ip))))
      return std::nullopt;
  }
  for (const AddressUse& use : address_owners(model, on))
    if (!use.is_mac()) addresses.insert(use.ip());
  return addresses;
}

}  // namespace

void check_next_hops(Report& report) {
  const Model& model = report.model;
  std::map<const Row*, std::optional<std::set<Ip>>> addresses;  // by switch
  for (const Row& route : model.all(catalog::static_route())) {
    const std::optional<Ip> hop = Ip::parse(route.text("nexthop"));
    if (!hop || route.parent->manager() == Manager::other || route.is_meant()) continue;
    for (const Link& link : model.links_of(*route.parent)) {
      const auto has_hop = [&](const Prefix& network) { return network.contains(*hop); };
      if (std::ranges::none_of(networks_of(*link.router_port), has_hop)) continue;
      const auto [entry, is_new] = addresses.try_emplace(link.on);
      std::optional<std::set<Ip>>& known = entry->second;
      if (is_new) known = all_addresses_on(model, *link.on);
      if (known && !known->contains(*hop))
        report
            .problem("unanswered-next-hop", *route.parent, "",
                     "its route to " + route.text("ip-prefix") + " has the next hop " + hop->text() +
                         ", which is the address of no port",
                     "correct or remove the route, or create that port" + or_meant(route.record()))
            .other = &route;
    }
  }
}

}  // namespace kiln::network
