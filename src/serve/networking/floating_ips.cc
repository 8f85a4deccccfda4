#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "config/sugar/uplink_rows.h"
#include "resources/nb/rows.h"
#include "serve/networking/addresses.h"
#include "serve/networking/handlers.h"
#include "serve/networking/pools.h"
#include "serve/networking/routers.h"

// A floating IP is a disabled port that holds its address on the external network, and a NAT rule while it is
// associated.

namespace kiln::serve {
namespace {

Outcome<> allocate_floating_ip(Call& call, Revision& floating) {
  Json& doc = floating.doc;
  KILN_TRY_ASSIGN(const Object* const network, call.visible(Type::network, text(doc, "floating_network_id")));
  if (!flag(network->doc, "router:external"))
    return bad_input("floating_network_id", "the network is not an external network");
  Allocator allocator(call, *network, floating.id());
  Json fixed{{"subnet_id", doc["subnet_id"]}, {"ip_address", doc["floating_ip_address"]}};
  if (doc["subnet_id"].is_null() && doc["floating_ip_address"].is_null()) {
    KILN_TRY_ASSIGN(fixed, allocator.next_of_version(false));
    if (fixed.is_null()) return bad_input("floating_network_id", "the network has no IPv4 subnet");
  } else {
    KILN_TRY_ASSIGN(const Object* const subnet, allocator.subnet_for(fixed, "floating_ip_address"));
    std::optional<Ip> ip = Ip::parse(text(doc, "floating_ip_address"));
    if (number(subnet->doc, "ip_version") != 4)
      return bad_input("subnet_id", "a floating IP must be an IPv4 address");
    if (ip && ip == gateway_of(subnet->doc))
      return bad_input("floating_ip_address", "it is the gateway of the subnet");
    if (ip) {
      KILN_TRY(allocator.take(*ip, subnet->doc));
    } else {
      KILN_TRY_ASSIGN(ip, allocator.next(subnet->doc, ""));
    }
    fixed = fixed_ip(subnet->doc, *ip);
  }
  doc["subnet_id"] = fixed["subnet_id"];
  doc["floating_ip_address"] = fixed["ip_address"];
  return {};
}

/// The element of the port's `fixed_ips` that the floating IP leads to.
Outcome<Json> floating_target(const Object& port, const std::string& address) {
  std::vector<Json> candidates;
  for (const Json& fixed : port.doc.at("fixed_ips"))
    if (!ip_in(fixed, "ip_address").v6 && (address.empty() || text(fixed, "ip_address") == address))
      candidates.push_back(fixed);
  if (candidates.size() == 1) return candidates.front();
  if (candidates.empty() && address.empty()) return bad_input("port_id", "the port has no IPv4 address");
  return bad_input("fixed_ip_address", candidates.empty()
                                           ? "the port has no such IPv4 address"
                                           : "it is needed for a port with several IPv4 addresses");
}

Outcome<std::string> router_between(Call& call, const Object& port, const std::string& subnet,
                                    const std::string& external) {
  for (const Object* gateway : call.draft.find(Type::router)) {
    if (text(gateway->doc.at("external_gateway_info"), "network_id") != external || !gateway->is_writable())
      continue;
    const auto is_on_subnet = [&](const Object* interface) {
      return address_in(interface->doc, subnet).has_value();
    };
    if (std::ranges::any_of(ports_of_router(call, gateway->id(), kInterfaceOwner), is_on_subnet))
      return gateway->id();
  }
  return refuse(404, "ExternalGatewayForFloatingIPNotFound",
                fmt::format("External network {} is not reachable from subnet {}, so port {} cannot have a "
                            "floating IP. Add the subnet to a router whose gateway is on that network.",
                            external, subnet, port.id()));
}

Outcome<> associate_floating_ip(Call& call, Revision& floating) {
  Json& doc = floating.doc;
  if (doc["port_id"].is_null()) {
    if (!member(floating.given, "fixed_ip_address").is_null())
      return bad_input("fixed_ip_address", "it needs a port_id");
    doc["fixed_ip_address"] = doc["router_id"] = nullptr;
    return {};
  }
  if (!floating.changes("port_id") && !floating.changes("fixed_ip_address")) return {};
  KILN_TRY_ASSIGN(const Object* const port, call.writable(Type::port, text(doc, "port_id")));
  if (is_router_port(port->doc)) return bad_input("port_id", "it is the port of a router");
  if (!call.caller.is_admin() && text(port->doc, "project_id") != floating.project())
    return bad_input("port_id", "the port belongs to another project");
  KILN_TRY_ASSIGN(const Json target, floating_target(*port, text(floating.given, "fixed_ip_address")));
  doc["fixed_ip_address"] = target.at("ip_address");
  const std::string external = text(doc, "floating_network_id");
  KILN_TRY_ASSIGN(doc["router_id"], router_between(call, *port, text(target, "subnet_id"), external));
  for (const Object* other : call.draft.find(Type::floating_ip, "port_id", port->id()))
    if (other->id() != floating.id() && other->doc.at("fixed_ip_address") == doc["fixed_ip_address"] &&
        other->doc.at("router_id") == doc["router_id"])
      return conflict("FloatingIPPortAlreadyAssociated",
                      fmt::format("Port {} already has floating IP {}.", port->id(), other->id()));
  const Object* network = call.draft.get(Type::network, external);
  if (network == nullptr || call.settings.is_ovirt ||
      call.settings.gateways.candidates(text(network->doc, "provider:physical_network")).empty())
    return conflict("NoGatewayChassis", "A floating IP needs a router with a gateway chassis.");
  return {};
}

Outcome<> check_floating_ip(Call& call, Revision& floating) {
  if (floating.is_new()) KILN_TRY(allocate_floating_ip(call, floating));
  return associate_floating_ip(call, floating);
}

void present_floating_ip(Call& /*call*/, const Object& floating, Json& shown) {
  shown["status"] = floating.doc.at("port_id").is_null() ? "DOWN" : "ACTIVE";
}

void add_floating_ip_rows(Call& call, const Object* /*before*/, const Object* after, RowSet& rows) {
  if (after == nullptr) return;
  const Json& doc = after->doc;
  const Object* network = call.draft.get(Type::network, text(doc, "floating_network_id"));
  if (network == nullptr) return rows.keep_rows("its network is missing");
  rows.add_main(*after, {{"name", after->id()}, {"enabled", false}}, {}, network->row);
  rows.set_keys(after->row, "external_ids", {{resources::kAllocatedKey, text(doc, "floating_ip_address")}});
  if (!network->is_writable()) rows.guard_ports(network->row);
  if (const Object* router = call.draft.get(Type::router, text(doc, "router_id")))
    rows.add(catalog::nat(), rows.uuid_for("nat " + router->id()),
             config::floating_ip_rule(ip_in(doc, "floating_ip_address"), ip_in(doc, "fixed_ip_address")), {},
             router->row);
  else if (!doc.at("router_id").is_null())
    rows.keep_rows("its router is missing");
}

}  // namespace

Handlers floating_ip_handlers() {
  return {.check = check_floating_ip, .present = present_floating_ip, .add_rows = add_floating_ip_rows};
}

}  // namespace kiln::serve
