#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>

#include "serve/networking/addresses.h"
#include "serve/networking/pools.h"
#include "serve/networking/routers.h"

// add_router_interface and remove_router_interface.

namespace kiln::serve {
namespace {

Outcome<Json> decode_interface(const Json& body) {
  Json given = Json::object();
  for (const char* name : {"subnet_id", "port_id"}) {
    if (member(body, name).is_null() || member(body, name) == Json("")) continue;
    KILN_TRY_ASSIGN(given[name], decode_value({.name = name, .kind = Kind::id}, body.at(name)));
  }
  if (given.empty()) return bad_request("Either subnet_id or port_id must be specified.");
  return given;
}

Json interface_info(const Object& router, const Json& port) {
  Json subnets = Json::array();
  for (const Json& fixed : port.at("fixed_ips")) subnets.push_back(member(fixed, "subnet_id"));
  return {{"id", router.id()},
          {"project_id", router.doc.at("project_id")},
          {"tenant_id", router.doc.at("project_id")},
          {"port_id", port.at("id")},
          {"network_id", port.at("network_id")},
          {"subnet_id", element(subnets, 0)},
          {"subnet_ids", subnets}};
}

Outcome<const Object*> attach_subnet(Call& call, const Object& router, const std::string& id) {
  KILN_TRY_ASSIGN(const Object* const subnet, call.owned(Type::subnet, id));
  KILN_TRY_ASSIGN(const Object* const network, call.visible(Type::network, text(subnet->doc, "network_id")));
  const std::optional<Ip> gateway = gateway_of(subnet->doc);
  if (!gateway)
    return refuse(call.settings.is_ovirt ? 404 : 400, "BadRequest",
                  "The subnet of a router interface must have a gateway_ip.");
  for (const Object* port : ports_of_router(call, router.id(), kInterfaceOwner))
    if (address_in(port->doc, id)) return bad_request("The router already has a port on subnet " + id + '.');
  return create_router_port(
      call, router.doc, *network,
      {{"device_owner", kInterfaceOwner}, {"fixed_ips", Json::array({fixed_ip(subnet->doc, *gateway)})}});
}

Outcome<const Object*> attach_port(Call& call, const Object& router, const std::string& id) {
  KILN_TRY_ASSIGN(const Object* const port, call.writable(Type::port, id));
  // A router port has no port security, so it could forge the addresses of other projects.
  KILN_TRY(call.owned(Type::network, text(port->doc, "network_id")));
  if (is_router_port(port->doc) || (!call.settings.is_ovirt && !text(port->doc, "device_id").empty()) ||
      call.draft.has(Type::floating_ip, "port_id", id) ||
      call.draft.has(Type::port_forwarding, "internal_port_id", id))
    return call.in_use("PortInUse", "Port " + id + " already has a device or a floating IP.");
  if (port->doc.at("fixed_ips").empty())
    return refuse(call.settings.is_ovirt ? 404 : 400, "BadRequest", "A router port must have a fixed IP.");
  Json doc = port->doc;
  doc.update({{"device_id", router.id()},
              {"device_owner", kInterfaceOwner},
              {"port_security_enabled", false},
              {"security_groups", Json::array()},
              {"allowed_address_pairs", Json::array()}});
  return &call.revise(Type::port, std::move(doc));
}

}  // namespace

Outcome<Json> add_router_interface(Call& call, const std::string& id, const Json& body) {
  KILN_TRY_ASSIGN(const Object* const router, call.writable(Type::router, id));
  KILN_TRY_ASSIGN(const Json given, decode_interface(body));
  if (given.size() > 1) return bad_request("Cannot specify both subnet_id and port_id.");
  KILN_TRY_ASSIGN(const Object* const port, given.contains("port_id")
                                                ? attach_port(call, *router, text(given, "port_id"))
                                                : attach_subnet(call, *router, text(given, "subnet_id")));
  KILN_TRY(check_router_links(call, id));
  Json info = interface_info(*router, port->doc);
  call.touch(Type::router, id);
  return info;
}

Outcome<Json> remove_router_interface(Call& call, const std::string& id, const Json& body) {
  KILN_TRY_ASSIGN(const Object* const router, call.writable(Type::router, id));
  KILN_TRY_ASSIGN(const Json given, decode_interface(body));
  const std::string& subnet = text(given, "subnet_id");
  for (const Object* port : ports_of_router(call, id, kInterfaceOwner)) {
    const bool has_subnet = address_in(port->doc, subnet).has_value();
    if (given.contains("port_id") ? port->id() != text(given, "port_id") : !has_subnet) continue;
    if (!subnet.empty() && !has_subnet)
      return refuse(call.settings.is_ovirt ? 409 : 400, "SubnetMismatchForPort",
                    fmt::format("Port {} does not belong to subnet {}.", port->id(), subnet));
    Json info = interface_info(*router, port->doc);
    Json doc = port->doc;
    std::erase_if(doc["fixed_ips"].get_ref<Json::array_t&>(),
                  [&](const Json& fixed) { return text(fixed, "subnet_id") == subnet; });
    if (!subnet.empty()) info.update({{"subnet_id", subnet}, {"subnet_ids", Json::array({subnet})}});
    // A port that also serves other subnets stays.
    if (given.contains("port_id") || doc["fixed_ips"].empty())
      call.draft.erase(Type::port, port->id());
    else
      call.revise(Type::port, std::move(doc));
    KILN_TRY(check_router_links(call, id));
    call.touch(Type::router, id);
    return info;
  }
  return refuse(call.settings.is_ovirt ? 400 : 404, "RouterInterfaceNotFound",
                "Router " + id + " has no such interface.");
}

}  // namespace kiln::serve
