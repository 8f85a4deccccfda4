#include "serve/networking/floating_ips.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "network/recipes/uplink_rows.h"
#include "resources/nb/rows.h"
#include "serve/networking/addresses.h"
#include "serve/networking/dns.h"
#include "serve/networking/handlers.h"
#include "serve/networking/pools.h"
#include "serve/networking/routers.h"
#include "serve/networking/zones.h"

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
Outcome<Json> floating_target(const Object& port, const std::string& address, const char* port_attribute,
                              const char* address_attribute) {
  std::vector<Json> candidates;
  for (const Json& fixed : port.doc.at("fixed_ips"))
    if (!ip_in(fixed, "ip_address").v6 && (address.empty() || text(fixed, "ip_address") == address))
      candidates.push_back(fixed);
  if (candidates.size() == 1) return candidates.front();
  if (candidates.empty() && address.empty()) return bad_input(port_attribute, "the port has no IPv4 address");
  return bad_input(address_attribute, candidates.empty()
                                          ? "the port has no such IPv4 address"
                                          : "it is needed for a port with several IPv4 addresses");
}

/// A guest replies through the `gateway_ip` of its subnet, so the router with that address comes first.
Outcome<std::string> router_between(Call& call, const Object& port, const std::string& subnet,
                                    const std::string& external, const std::string& required) {
  const Object* const inner = call.draft.get(Type::subnet, subnet);
  const std::string next_hop = inner == nullptr ? "" : text(inner->doc, "gateway_ip");
  std::string other;
  for (const Object* gateway : call.draft.find(Type::router)) {
    if (text(gateway->doc.at("external_gateway_info"), "network_id") != external || !gateway->is_writable() ||
        (!required.empty() && gateway->id() != required))
      continue;
    for (const Object* interface : ports_of_router(call, gateway->id(), kInterfaceOwner)) {
      if (!address_in(interface->doc, subnet)) continue;
      if (std::ranges::count(ip_texts_in(interface->doc.at("fixed_ips")), next_hop) > 0) return gateway->id();
      if (other.empty()) other = gateway->id();
    }
  }
  if (!other.empty()) return other;
  return refuse(404, "ExternalGatewayForFloatingIPNotFound",
                fmt::format("External network {} is not reachable from subnet {}, so port {} cannot have a "
                            "floating IP. Add the subnet to a router whose gateway is on that network.",
                            external, subnet, port.id()));
}

Outcome<> associate_floating_ip(Call& call, Revision& floating) {
  Json& doc = floating.doc;
  const bool forwards = call.draft.has(Type::port_forwarding, "floatingip_id", floating.id());
  // Old clients disassociate with an empty update.
  if (floating.given.empty()) doc["port_id"] = nullptr;
  if (doc["port_id"].is_null()) {
    if (!member(floating.given, "fixed_ip_address").is_null())
      return bad_input("fixed_ip_address", "it needs a port_id");
    doc["fixed_ip_address"] = nullptr;
    if (!forwards) doc["router_id"] = nullptr;
    return {};
  }
  if (!floating.changes("port_id") && !floating.changes("fixed_ip_address")) return {};
  if (forwards || (call.visible(Type::port, text(doc, "port_id")) &&
                   call.draft.has(Type::port_forwarding, "internal_port_id", text(doc, "port_id"))))
    return conflict("PortHasPortForwarding", "The floating IP or the port has port forwardings.");
  KILN_TRY_ASSIGN(const FloatingTarget target, find_floating_target(call, doc, text(doc, "port_id"),
                                                                    text(floating.given, "fixed_ip_address"),
                                                                    "port_id", "fixed_ip_address"));
  doc.update({{"fixed_ip_address", target.address}, {"router_id", target.router}});
  for (const Object* other : call.draft.find(Type::floating_ip, "port_id", text(doc, "port_id")))
    if (other->id() != floating.id() && other->doc.at("fixed_ip_address") == doc["fixed_ip_address"] &&
        other->doc.at("router_id") == doc["router_id"])
      return conflict("FloatingIPPortAlreadyAssociated",
                      fmt::format("Port {} already has floating IP {}.", text(doc, "port_id"), other->id()));
  return {};
}

Outcome<> check_floating_ip(Call& call, Revision& floating) {
  if (floating.is_new()) KILN_TRY(allocate_floating_ip(call, floating));
  KILN_TRY(check_dns_domain(floating));
  for (const char* name : {"dns_name", "dns_domain"})
    if (!text(floating.doc, name).empty())
      warn_of_no_effect(call, floating, name, "there is no external DNS service");
  return associate_floating_ip(call, floating);
}

Outcome<> release_floating_ip(Call& call, const Json& floating) {
  if (!call.draft.has(Type::port_forwarding, "floatingip_id", text(floating, "id"))) return {};
  return conflict("FipInUseByPortForwarding",
                  "Floating IP " + text(floating, "id") + " still has port forwardings.");
}

bool is_reachable(Call& call, const Object& floating) {
  const Object* const router = call.draft.get(Type::router, text(floating.doc, "router_id"));
  if (router == nullptr || !flag(router->doc, "admin_state_up") ||
      !carries_floating_ip(call, *router, floating) ||
      std::string_view(router_status(call, router->id())) != "ACTIVE")
    return false;
  if (floating.doc.at("port_id").is_null() ||
      call.draft.changed().contains({Type::floating_ip, floating.id()}))
    return true;
  return call.draft.get(Type::port, text(floating.doc, "port_id")) != nullptr &&
         !call.draft.store().marked(catalog::nat(), mark_for(Type::floating_ip, floating.id())).empty();
}

Json only_attributes(const Json& object, std::initializer_list<const char*> names) {
  Json part;
  for (const char* name : names) part[name] = member(object, name);
  return part;
}

void present_floating_ip(Call& call, const Object& floating, Json& shown) {
  shown["status"] = is_reachable(call, floating) ? "ACTIVE" : "DOWN";
  const Object* const port = call.draft.get(Type::port, text(floating.doc, "port_id"));
  shown["port_details"] = port == nullptr
                              ? Json()
                              : only_attributes(present(call, Type::port, *port),
                                                {"name", "network_id", "mac_address", "admin_state_up",
                                                 "status", "device_id", "device_owner"});
  Json& forwardings = shown["port_forwardings"] = Json::array();
  for (const Object* forwarding : call.draft.find(Type::port_forwarding, "floatingip_id", floating.id()))
    forwardings.push_back(only_attributes(
        forwarding->doc, {"protocol", "external_port", "internal_ip_address", "internal_port"}));
}

void add_floating_ip_rows(Call& call, const Object* /*before*/, const Object* after, RowSet& rows) {
  if (after == nullptr) return;
  const Json& doc = after->doc;
  const Object* network = call.draft.get(Type::network, text(doc, "floating_network_id"));
  if (network == nullptr) return rows.keep_rows("its network is missing");
  rows.add_main(*after, {{"name", after->id()}, {"enabled", false}}, {}, network->row);
  rows.set_keys(after->row, "external_ids", {{resources::kAllocatedKey, text(doc, "floating_ip_address")}});
  if (!network->is_writable()) rows.guard_ports(network->row);
  if (doc.at("port_id").is_null() || is_port_gone(call, text(doc, "port_id"))) return;
  if (const Object* router = call.draft.get(Type::router, text(doc, "router_id")))
    rows.add(catalog::nat(), rows.uuid_for("nat " + router->id()),
             network::floating_ip_rule(ip_in(doc, "floating_ip_address"), ip_in(doc, "fixed_ip_address")), {},
             router->row);
  else if (!doc.at("router_id").is_null())
    rows.keep_rows("its router is missing");
}

}  // namespace

Outcome<FloatingTarget> find_floating_target(Call& call, const Json& floating, const std::string& port_id,
                                             const std::string& address, const char* port_attribute,
                                             const char* address_attribute) {
  // The owner of a network knows its ports.
  const Object* port = call.draft.get(Type::port, port_id);
  const Object* const inner =
      port == nullptr ? nullptr : call.draft.get(Type::network, text(port->doc, "network_id"));
  if (inner != nullptr && !call.caller.is_admin() && call.caller.owns(*inner) &&
      port->doc.at("project_id") != floating.at("project_id"))
    return bad_input(port_attribute, "the port belongs to another project");
  KILN_TRY_ASSIGN(port, call.writable(Type::port, port_id));
  if (is_router_port(port->doc)) return bad_input(port_attribute, "it is the port of a router");
  KILN_TRY_ASSIGN(const Json fixed, floating_target(*port, address, port_attribute, address_attribute));
  const std::string& external = text(floating, "floating_network_id");
  KILN_TRY_ASSIGN(std::string router,
                  router_between(call, *port, text(fixed, "subnet_id"), external,
                                 call.draft.has(Type::port_forwarding, "floatingip_id", text(floating, "id"))
                                     ? text(floating, "router_id")
                                     : ""));
  const Object* const outer = call.draft.get(Type::network, external);
  if (outer == nullptr || call.settings.is_ovirt ||
      gateway_chassis_of(call, call.draft.get(Type::router, router)->doc, *outer).empty())
    return conflict("NoGatewayChassis", "A floating IP needs a router with a gateway chassis.");
  return FloatingTarget{.address = text(fixed, "ip_address"), .router = std::move(router)};
}

bool is_port_gone(Call& call, const std::string& port) {
  return call.draft.get(Type::port, port) == nullptr &&
         call.draft.store().named(catalog::logical_switch_port(), port).empty();
}

Handlers floating_ip_handlers() {
  return {.check = check_floating_ip,
          .release = release_floating_ip,
          .present = present_floating_ip,
          .add_rows = add_floating_ip_rows};
}

}  // namespace kiln::serve
