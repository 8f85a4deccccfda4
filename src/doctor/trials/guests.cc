#include "doctor/trials/guests.h"

#include <map>
#include <set>
#include <utility>

#include "catalog/catalog.h"
#include "model/bgp.h"
#include "network/host_settings.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"

namespace kiln::doctor {

std::vector<Guest> guests_on(const resources::Context& context, const std::vector<const NodeSpec*>& nodes) {
  const network::Model& model = resources::live_model(context);
  std::map<std::pair<HostName, std::string>, const WorkloadSpec*> workloads;
  for (const auto& [name, workload] : context.desired.workloads)
    workloads[{workload.node, workload.link()}] = &workload;
  std::vector<Guest> guests;
  std::map<const network::Row*, int> interfaces_of;
  for (const NodeSpec* node : nodes) {
    const auto* interfaces = context.facts.seen<RowsSeen>(node->name, resources::interfaces_look());
    std::set<std::string> bgp_veths;
    for (const BgpLink& link : bgp_links(context.desired.cluster.name, *node))
      bgp_veths.insert(link.veth_peer);
    for (const auto& [name, uuid] : interfaces->names()) {
      const ovsdb::Row& row = interfaces->rows().at(uuid);
      const auto id = column(row, "external_ids").at("iface-id");
      const network::Row* port = id ? model.named(catalog::logical_switch_port(), *id) : nullptr;
      if (bgp_veths.contains(std::string(name))) continue;
      if (port == nullptr || !port->flag("enabled") || !port->text("type").empty()) continue;
      Guest guest{node, name, &row, port, workloads[{node->name, name}]};
      if (guest.is_namespace())
        guest.mtu = guest.workload->mtu;
      else if (const network::Row* dhcp = model.reference(*port, "dhcpv4-options"))
        guest.mtu = dhcp_offer(*dhcp).mtu.value_or(0);
      guests.push_back(std::move(guest));
      ++interfaces_of[port];
    }
  }
  std::erase_if(guests, [&](const Guest& guest) { return interfaces_of[guest.port] > 1; });
  return guests;
}

}  // namespace kiln::doctor
