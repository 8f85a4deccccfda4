#include "render/network_status.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "render/table.h"
#include "survey/status.h"

namespace kiln::render {

std::vector<NetworkTable> network_tables(const survey::NetworkStatus& networks, bool all) {
  constexpr std::size_t kMostLines = 20;
  const auto listed = [all](const std::vector<std::string>& names) {
    return or_dash(all ? join(names, ", ") : names_in_short(names));
  };
  NetworkTable routers{"Routers", {"router", "gateway port", "active gateway", "candidates"}, {}};
  for (const survey::RouterStatus& router : networks.routers) {
    const std::string active = router.chassis.empty() ? "none (" + router.state + ')' : router.chassis;
    routers.lines.push_back({{router.name, or_dash(router.port),
                              router.state == "unknown" ? "unknown" : active, listed(router.candidates)},
                             router.state != "unbound"});
  }
  NetworkTable vips{"Virtual IPs", {"VIP", "protocol", "load balancer", "backends", "attached to"}, {}};
  NetworkTable backends{"Health of backends", {"backend", "VIP", "health"}, {}};
  for (const survey::VipStatus& vip : networks.vips) {
    vips.lines.push_back(
        {{vip.vip, vip.protocol, vip.load_balancer, listed(vip.backends), listed(vip.attached_to)}, true});
    for (const auto& [backend, health] : vip.health)
      backends.lines.push_back({{backend, vip.vip, health}, health != "offline"});
  }
  // A shortened table still shows those that are not online.
  std::ranges::stable_partition(backends.lines,
                                [](const auto& line) { return line.cells.back() != "online"; });
  NetworkTable ports{"Ports that are down", {"port", "workload", "defined at"}, {}};
  for (const survey::DownPort& port : networks.down_ports)
    ports.lines.push_back({{port.name, port.workload.empty() ? "-" : port.workload + " on " + port.node,
                            port.place.known() ? port.place.text() : "-"},
                           port.workload.empty()});
  std::vector<NetworkTable> tables{std::move(routers), std::move(vips), std::move(backends),
                                   std::move(ports)};
  for (NetworkTable& table : tables) {
    if (all || table.lines.size() <= kMostLines) continue;
    table.heading += " (" + std::to_string(kMostLines) + " of " + std::to_string(table.lines.size()) +
                     "; `kiln status -v` lists all)";
    table.lines.resize(kMostLines);
  }
  return tables;
}

}  // namespace kiln::render
