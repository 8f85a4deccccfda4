#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/network_index.h"

// NAT rules and load balancers of a router work only on a gateway: a router that is bound to one chassis, or
// a router port with an HA chassis group.

namespace kiln::config {
namespace {

constexpr const char* kWaysToGetAGateway =
    "set `ha-chassis-group` on the router's external port, set options.chassis on the router, or add an "
    "`uplink`";

void report_no_gateway(const Desired& desired, const RowSpec& router,
                       const std::vector<const RowSpec*>& rules, Diags& diags) {
  const bool may_be_unmanaged = may_have_unmanaged_parts(desired, router);
  // A load balancer with `router` is also on the router's switches, where it needs no gateway.
  const auto needs_gateway = [&](const std::string& name) {
    const RowSpec& balancer = *desired.find(catalog::load_balancer(), name);
    return balancer.text("router") != router.name || !balancer.origin.empty();
  };
  if (std::ranges::any_of(router.texts("load-balancers"), needs_gateway)) {
    const Span& place = router.places.at("load-balancers");
    const std::string message = fmt::format(
        "router `{}` has no gateway in the configuration; without one, its load balancers have no effect",
        router.name);
    (may_be_unmanaged ? diags.warning("needs-unmanaged-part", place, message)
                      : diags.warning("ignored-setting", place, message))
        .help = kWaysToGetAGateway;
  }
  if (rules.empty()) return;
  const Span& place = rules.front()->places.self;
  const std::string message = fmt::format(
      "router `{}` has no gateway in the configuration; without one, its NAT rules translate nothing",
      router.name);
  if (may_be_unmanaged)
    diags.warning("needs-unmanaged-part", place, message).help = kWaysToGetAGateway;
  else
    diags.error("nat-without-gateway", place, message).help =
        std::string(kWaysToGetAGateway) +
        "; if the gateway is unmanaged, set partly-managed = true on the router";
}

void check_gateway_port(const Desired& desired, const RowSpec& router, const RowSpec& port, Diags& diags) {
  if (!port.places.has("ha-chassis-group")) return;
  const RowSpec& group = *desired.find(catalog::ha_chassis_group(), port.text("ha-chassis-group"));
  const Span& place = port.places.at("ha-chassis-group");
  if (!map_entry(router, "options", "chassis").empty()) {
    Diag& diag = diags.warning(
        "ignored-setting", place,
        fmt::format("OVN ignores `ha-chassis-group` of port `{}`, because its router is bound to one chassis",
                    port.key()));
    diag.notes.push_back(
        {.text = "the router's chassis is set here", .span = router.places.at("options.chassis")});
    diag.help = "remove one of the two settings";
  } else if (desired.rows_in(group, catalog::ha_chassis()).empty()) {
    diags
        .warning("ignored-setting", place,
                 fmt::format(
                     "HA chassis group `{}` has no members in the configuration, so port `{}` has no gateway",
                     group.name, port.key()))
        .help = fmt::format("add [ha-chassis-groups.{}.members.<name>] with a `chassis-name`", group.name);
  }
}

void check_gateway_chassis(const RowSpec& router, const RowSpec& port, const RowSpec& first, Diags& diags) {
  const bool is_bound = !map_entry(router, "options", "chassis").empty();
  if (!is_bound && port.text("ha-chassis-group").empty()) return;
  diags
      .warning(
          "ignored-setting", first.places.self,
          fmt::format("OVN ignores `gateway-chassis` of port `{}`, because {}", port.key(),
                      is_bound ? "its router is bound to one chassis" : "the port has an `ha-chassis-group`"))
      .help = "remove one of the two settings";
}

/// With several gateway ports, OVN picks the one whose network contains the external address.
void check_gateway_choice(const std::vector<const RowSpec*>& gateways,
                          const std::vector<const RowSpec*>& rules, Diags& diags) {
  std::vector<IpInterface> networks;
  for (const RowSpec* port : gateways)
    for (const IpInterface& network : networks_of(*port)) networks.push_back(network);
  const network::NetworkIndex index(std::move(networks));
  for (const RowSpec* rule : rules)
    if (rule->text("gateway-port").empty() &&
        !index.first_containing(*IpAddress::parse(rule->text("external-ip"))))
      diags
          .warning("ignored-setting", rule->places.at("external-ip"),
                   fmt::format("router `{}` has several gateway ports, and {} is in the network of none; OVN "
                               "ignores NAT rule `{}`",
                               rule->parent, rule->text("external-ip"), rule->name))
          .help = "use an address in the network of one gateway port, or set `gateway-port`";
}

}  // namespace

void check_gateways(const Desired& desired, Diags& diags) {
  for (const auto& [name, router] : desired.rows_of(catalog::logical_router())) {
    std::vector<const RowSpec*> gateways;
    for (const RowSpec* port : desired.rows_in(router, catalog::logical_router_port())) {
      check_gateway_port(desired, router, *port, diags);
      const std::vector<const RowSpec*> chassis = desired.rows_in(*port, catalog::gateway_chassis());
      if (!chassis.empty()) check_gateway_chassis(router, *port, *chassis.front(), diags);
      if (!port->text("ha-chassis-group").empty() || !chassis.empty()) gateways.push_back(port);
    }
    if (!map_entry(router, "options", "chassis").empty()) continue;
    const std::vector<const RowSpec*> rules = desired.rows_in(router, catalog::nat());
    if (gateways.empty()) report_no_gateway(desired, router, rules, diags);
    if (gateways.size() > 1) check_gateway_choice(gateways, rules, diags);
  }
}

}  // namespace kiln::config
