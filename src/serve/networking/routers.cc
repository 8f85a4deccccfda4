#include "serve/networking/routers.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "catalog/catalog.h"
#include "network/recipes/default_options.h"
#include "network/recipes/uplink_rows.h"
#include "serve/networking/addresses.h"
#include "serve/networking/pools.h"
#include "serve/networking/router_port_rows.h"
#include "serve/networking/zones.h"
#include "serve/store/other_rows.h"

// A router is a logical router with routes and SNAT rules. Its ports and floating IPs own their rows in it.

namespace kiln::serve {
namespace {

constexpr const char* kGatewayInfo = "external_gateway_info";

/// An address of a router.
struct RouterAddress {
  const Object* port;
  const Object* subnet;
  Ip ip;

  Prefix network() const { return prefix_in(subnet->doc, "cidr"); }
  bool is_external() const { return text(port->doc, "device_owner") == kGatewayOwner; }
};

std::vector<RouterAddress> addresses_of_router(Call& call, const std::string& router) {
  std::vector<RouterAddress> addresses;
  for (const Object* port : call.draft.find(Type::port, "device_id", router))
    for (const Json& fixed : port->doc.at("fixed_ips"))
      if (const Object* subnet = call.draft.get(Type::subnet, text(fixed, "subnet_id"));
          subnet != nullptr && is_router_port(port->doc))
        addresses.push_back({.port = port, .subnet = subnet, .ip = ip_in(fixed, "ip_address")});
  return addresses;
}

bool reaches_all(const Object& router, const std::vector<RouterAddress>& addresses, const Object& floating,
                 const std::vector<Ip>& targets) {
  return member(router.doc.at(kGatewayInfo), "network_id") == floating.doc.at("floating_network_id") &&
         std::ranges::all_of(targets, [&](const Ip& target) {
           return std::ranges::any_of(addresses, [&](const RouterAddress& own) {
             return !own.is_external() && own.network().contains(target);
           });
         });
}

Outcome<> check_routes(const Call& call, const Json& router, const std::vector<RouterAddress>& addresses,
                       int status) {
  for (const Json& route : router.at("routes")) {
    const Ip hop = ip_in(route, "nexthop");
    const Prefix destination = prefix_in(route, "destination");
    if (hop.v6 != destination.address.v6)
      return bad_input("routes", "destination and nexthop have different IP versions");

    const auto leads_there = [&](const RouterAddress& own) {
      return own.network().contains(hop) && own.ip != hop;
    };
    // oVirt's provider takes routes before the interfaces that they need.
    if (!call.settings.is_ovirt && std::ranges::none_of(addresses, leads_there))
      return refuse(
          status, status == 400 ? "InvalidRoutes" : "RouterInterfaceInUseByRoute",
          status == 400
              ? fmt::format("The nexthop {} in routes must be another host in a subnet of the router.",
                            hop.text())
              : fmt::format(
                    "The route to {} needs the subnet of its nexthop {}. Remove it from routes first.",
                    cidr_text(destination), hop.text()));
  }
  return {};
}

Outcome<> check_gateway_network(Call& call, const Json& router, const Object& network, const Json& info,
                                const Json& old) {
  const bool is_ovirt = call.settings.is_ovirt;
  if (!is_ovirt && !flag(network.doc, "router:external"))
    return bad_input(kGatewayInfo, "network " + network.id() + " is not an external network");
  const bool chooses_address = std::ranges::any_of(member(info, "external_fixed_ips"), [&](const Json& wish) {
    return wish.contains("ip_address") && std::ranges::count(member(old, "external_fixed_ips"), wish) == 0;
  });
  if (!call.caller.is_admin() &&
      (chooses_address || (!flag(info, "enable_snat") && member(old, "enable_snat") != false)))
    return forbidden("Only an admin can choose the external address or turn off enable_snat.");
  if (flag(info, "enable_snat") && gateway_chassis_of(call, router, network).empty())
    return conflict("NoGatewayChassis",
                    router.at("availability_zone_hints").empty()
                        ? "SNAT needs a gateway chassis. Set `gateway-nodes` in [provider]."
                        : "No gateway chassis for this network is in the availability zones of the router.");
  return {};
}

Json gateway_info_of(Call& call, const Json& router) {
  Json info = router.at(kGatewayInfo);
  if (info.is_null()) return info;
  info["external_fixed_ips"] = Json::array();
  for (const Object* port : ports_of_router(call, text(router, "id"), kGatewayOwner))
    info["external_fixed_ips"] = port->doc.at("fixed_ips");
  return info;
}

Outcome<> set_gateway(Call& call, Revision& router) {
  const Json old = router.is_new() ? Json() : gateway_info_of(call, *router.before);
  Json info = router.doc[kGatewayInfo];
  const Object* kept = nullptr;
  for (const Object* port : ports_of_router(call, router.id(), kGatewayOwner))
    if (port->doc.at("network_id") == member(info, "network_id"))
      kept = port;
    else
      call.draft.erase(Type::port, port->id());
  if (info.is_null()) return {};
  info.emplace("enable_snat", kept != nullptr && !call.caller.is_admin() ? flag(old, "enable_snat") : true);
  if (call.settings.is_ovirt && flag(info, "enable_snat"))
    return refuse(501, "NotImplemented", "enable_snat must be false");
  KILN_TRY_ASSIGN(const Object* const network, call.visible(Type::network, text(info, "network_id")));
  KILN_TRY(check_gateway_network(call, router.doc, *network, info, old));
  router.doc[kGatewayInfo] = {{"network_id", network->id()}, {"enable_snat", info["enable_snat"]}};
  Json wish = Json::object();
  if (!member(info, "external_fixed_ips").empty()) wish["fixed_ips"] = info["external_fixed_ips"];
  if (kept == nullptr) {
    wish["device_owner"] = kGatewayOwner;
    KILN_TRY(create_router_port(call, router.doc, *network, wish));
    return {};
  }
  const Json before = kept->doc;
  Revision port{.doc = before, .given = wish, .before = &before};
  port.doc.update(wish);
  KILN_TRY(assign_addresses(call, *network, port));
  call.revise(Type::port, std::move(port.doc));
  return {};
}

Outcome<> check_router(Call& call, Revision& router) {
  KILN_TRY(check_zone_hints(call, router));
  const auto is_default = [](const Json& route) { return prefix_in(route, "destination").length == 0; };
  if (call.settings.is_ovirt && !member(router.given, kGatewayInfo).is_null() &&
      std::ranges::any_of(member(router.given, "routes"), is_default))
    return bad_input("routes", "a default route cannot be added together with an external gateway");
  if (router.given.contains(kGatewayInfo)) KILN_TRY(set_gateway(call, router));
  if (router.changes("routes"))
    KILN_TRY(check_routes(call, router.doc, addresses_of_router(call, router.id()), 400));
  call.draft.put(Type::router, router.doc);
  return router.given.contains(kGatewayInfo) ? check_router_links(call, router.id()) : Outcome<>();
}

Outcome<> release_router(Call& call, const Json& router) {
  const std::string& id = text(router, "id");
  if (!ports_of_router(call, id, kInterfaceOwner).empty())
    return conflict("RouterInUse", "Router " + id + " still has ports");
  for (const Object* port : ports_of_router(call, id, kGatewayOwner))
    call.draft.erase(Type::port, port->id());
  return {};
}

void present_router(Call& call, const Object& router, Json& shown) {
  shown["status"] = router_status(call, router.id());
  shown["availability_zones"] = zones_of_router(call, router.doc);
  shown[kGatewayInfo] = gateway_info_of(call, router.doc);
}

/// The sources that SNAT covers. A network behind the router needs a route for its replies.
std::set<Prefix> translated_networks(const Call& call, const Json& router,
                                     const std::vector<RouterAddress>& addresses) {
  std::set<Prefix> networks;
  for (const RouterAddress& inner : addresses) {
    if (inner.is_external() || inner.ip.v6) continue;
    networks.insert(inner.network());
    for (const Json& route : router.at("routes"))
      if (call.settings.provider.indirect_snat && inner.network().contains(ip_in(route, "nexthop")))
        networks.insert(prefix_in(route, "destination"));
  }
  return networks;
}

void add_gateway_rows(Call& call, const Object& router, RowSet& rows) {
  const std::vector<RouterAddress> addresses = addresses_of_router(call, router.id());
  std::size_t stated = 0;
  for (const Object* port : call.draft.find(Type::port, "device_id", router.id()))
    if (is_router_port(port->doc)) stated += port->doc.at("fixed_ips").size();
  if (stated > addresses.size()) rows.keep_rows("the subnet of one of its ports is missing");
  for (const bool v6 : {false, true}) {
    const auto outer = std::ranges::find_if(
        addresses, [&](const RouterAddress& own) { return own.is_external() && own.ip.v6 == v6; });
    if (outer == addresses.end()) continue;
    // OVN would spread the traffic over two default routes, so that of the user replaces this one.
    const bool is_replaced = call.settings.defaults > kFirstDefaults &&
                             std::ranges::any_of(router.doc.at("routes"), [&](const Json& route) {
                               return prefix_in(route, "destination") == Prefix{{v6, 0}, 0};
                             });
    if (const std::optional<Ip> gateway = gateway_of(outer->subnet->doc); gateway && !is_replaced)
      rows.add(catalog::static_route(), rows.uuid_for(default_route_role(gateway->text())),
               network::default_route(*gateway, router_port_name(outer->port->id())),
               outer->network().contains(*gateway)
                   ? ovsdb::Row()
                   : ovsdb::Row{{"output_port", router_port_name(outer->port->id())}},
               router.row);
    // As in Neutron, IPv6 is routed.
    if (v6 || !flag(router.doc.at(kGatewayInfo), "enable_snat")) continue;
    for (const Prefix& inner : translated_networks(call, router.doc, addresses))
      rows.add(catalog::nat(), rows.uuid_for("snat " + inner.text()), network::snat_rule(outer->ip, inner),
               {}, router.row);
  }
}

void add_router_rows(Call& call, const Object* before, const Object* after, RowSet& rows) {
  if (before != nullptr &&
      (before->origin == Origin::ovirt ||
       has_ovirt_keys(call.draft.store(), *call.draft.store().row(catalog::logical_router(), before->row))))
    for (const auto& [uuid, route] :
         plain_routes_of(call.draft.store(), *call.draft.store().row(catalog::logical_router(), before->row)))
      rows.adopt(catalog::static_route(), uuid);
  if (after == nullptr) return;
  rows.add_main(*after, {{"enabled", flag(after->doc, "admin_state_up")}},
                {{"name", "router-" + after->id()}});
  TextMap options = call.settings.provider.defaults.router_options;
  options.merge(network::router_options());
  rows.set_default_options(after->row, options);
  for (const Json& route : after->doc.at("routes"))
    rows.add(catalog::static_route(), rows.uuid_for(to_text(route)),
             {{"ip-prefix", text(route, "destination")}, {"nexthop", text(route, "nexthop")}}, {},
             after->row);
  add_gateway_rows(call, *after, rows);
}

}  // namespace

std::vector<Ip> targets_of(Call& call, const Object& floating) {
  if (!floating.doc.at("port_id").is_null()) return {ip_in(floating.doc, "fixed_ip_address")};
  std::vector<Ip> targets;
  for (const Object* forwarding : call.draft.find(Type::port_forwarding, "floatingip_id", floating.id()))
    targets.push_back(ip_in(forwarding->doc, "internal_ip_address"));
  return targets;
}

std::vector<const Object*> ports_of_router(Call& call, const std::string& router, std::string_view owner) {
  std::vector<const Object*> ports = call.draft.find(Type::port, "device_id", router);
  std::erase_if(ports, [&](const Object* port) { return text(port->doc, "device_owner") != owner; });
  return ports;
}

Outcome<> check_router_links(Call& call, const std::string& id) {
  const Object* router = call.draft.get(Type::router, id);
  if (router == nullptr) return {};
  const std::vector<RouterAddress> addresses = addresses_of_router(call, id);
  for (const RouterAddress& one : addresses)
    for (const RouterAddress& other : addresses)
      if (one.port != other.port && overlap(one.network(), other.network()))
        return bad_request(fmt::format(
            "Cidr {} of subnet {} overlaps with cidr {} of subnet {} on the same router.",
            cidr_text(one.network()), one.subnet->id(), cidr_text(other.network()), other.subnet->id()));
  KILN_TRY(check_routes(call, router->doc, addresses, 409));
  for (const Object* floating : call.draft.find(Type::floating_ip, "router_id", id))
    if (const std::vector<Ip> targets = targets_of(call, *floating);
        !targets.empty() && !reaches_all(*router, addresses, *floating, targets))
      return conflict(
          "RouterInUseByFloatingIP",
          "Floating IP " + floating->id() +
              " needs the router's gateway, and its interface to the port. Disassociate it first.");
  return {};
}

bool carries_floating_ip(Call& call, const Object& router, const Object& floating) {
  const std::vector<Ip> targets = targets_of(call, floating);
  return !targets.empty() && !ports_of_router(call, router.id(), kGatewayOwner).empty() &&
         reaches_all(router, addresses_of_router(call, router.id()), floating, targets);
}

const char* router_status(Call& call, const std::string& router) {
  for (const Object* port : ports_of_router(call, router, kGatewayOwner))
    if (const GatewayState state = gateway_state(call, *port); state != GatewayState::up)
      return state == GatewayState::starting ? "BUILD" : "ERROR";
  return "ACTIVE";
}

Outcome<Json> change_extra_routes(Call& call, const std::string& id, const Json& body, bool adds) {
  KILN_TRY_ASSIGN(const Object* const router, call.writable(Type::router, id));
  if (!member(body, "router").contains("routes"))
    return bad_request("Unable to find 'routes' of 'router' in request body");
  KILN_TRY_ASSIGN(const Json given,
                  decode_value(*find_attribute(resource_of(Type::router).attributes, "routes"),
                               body.at("router").at("routes")));
  Json doc = router->doc;
  auto& routes = doc["routes"].get_ref<Json::array_t&>();
  for (const Json& route : given)
    if (!adds)
      std::erase(routes, route);
    else if (std::ranges::count(routes, route) == 0)
      routes.push_back(route);
  if (adds) KILN_TRY(check_routes(call, doc, addresses_of_router(call, id), 400));
  if (doc != router->doc) call.revise(Type::router, std::move(doc));
  return Json{{"router", present(call, Type::router, *call.draft.get(Type::router, id))}};
}

Outcome<const Object*> create_router_port(Call& call, const Json& router, const Object& network, Json given) {
  Revision port{.doc = call.fresh(Type::port, text(router, "project_id")), .given = given};
  port.doc.update(given);
  port.doc.update(
      {{"network_id", network.id()}, {"device_id", router.at("id")}, {"port_security_enabled", false}});
  KILN_TRY(assign_addresses(call, network, port));
  return &call.draft.put(Type::port, std::move(port.doc));
}

Handlers router_handlers() {
  return {.check = check_router,
          .release = release_router,
          .present = present_router,
          .add_rows = add_router_rows};
}

}  // namespace kiln::serve
