#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "network/recipes/uplink_rows.h"
#include "serve/networking/dns.h"
#include "serve/networking/handlers.h"
#include "serve/networking/zones.h"
#include "serve/store/other_rows.h"

// A network is a logical switch. One on a physical network also has a port of type `localnet`.

namespace kiln::serve {
namespace {

constexpr const char* kNetworkType = "provider:network_type";
constexpr const char* kPhysnet = "provider:physical_network";
constexpr const char* kSegment = "provider:segmentation_id";

Outcome<> check_segment(Call& call, Revision& network) {
  Json& doc = network.doc;
  const std::string type = text(doc, kNetworkType);
  // A new type drops the settings of the old one.
  if (type != "vlan" && !network.given.contains(kSegment)) doc[kSegment] = nullptr;
  if (type == "geneve" && !network.given.contains(kPhysnet)) doc[kPhysnet] = nullptr;
  for (const auto& [key, is_needed] :
       {std::pair(kPhysnet, type != "geneve"), std::pair(kSegment, type == "vlan")})
    if (doc[key].is_null() == is_needed)
      return bad_input(
          key, fmt::format("it is {} for network type {}", is_needed ? "mandatory" : "not allowed", type));
  if (type == "geneve" || !(network.changes(kPhysnet) || network.changes(kSegment))) return {};
  const std::string physnet = text(doc, kPhysnet);
  const std::vector<std::string>& allowed = call.settings.provider.physnets;
  // oVirt's engine makes up the names of physical networks.
  const bool allows_all = call.settings.is_ovirt && allowed.empty() && !physnet.empty();
  if (!allows_all && std::ranges::count(allowed, physnet) == 0)
    return bad_input(kPhysnet, "'" + physnet + "' is not in `physnets` of [provider]");
  for (const Object* other : call.draft.find(Type::network, kPhysnet, physnet))
    if (!call.settings.is_ovirt && other->id() != network.id() && other->doc.at(kSegment) == doc[kSegment])
      return conflict(
          type == "vlan" ? "VlanIdInUse" : "FlatNetworkInUse",
          fmt::format("Network {} already uses this segment of physical network {}.", other->id(), physnet));
  return {};
}

Outcome<> check_other_projects(Call& call, const Revision& network) {
  const bool unshares = network.changes("shared") && !flag(network.doc, "shared");
  const bool closes = network.changes("router:external") && !flag(network.doc, "router:external");
  if (network.is_new() || (!unshares && !closes)) return {};
  if (closes && call.draft.has(Type::floating_ip, "floating_network_id", network.id()))
    return conflict("ExternalNetworkInUse",
                    "The network cannot be made internal, since it has floating IPs.");
  for (const Object* port : call.draft.find(Type::port, "network_id", network.id())) {
    const bool is_gateway = text(port->doc, "device_owner") == kGatewayOwner;
    if (is_gateway ? closes : unshares && text(port->doc, "project_id") != network.project())
      return conflict(is_gateway ? "ExternalNetworkInUse" : "InvalidSharedSetting",
                      fmt::format("Port {} needs the network to stay {}.", port->id(),
                                  is_gateway ? "external" : "shared"));
  }
  return {};
}

Outcome<> check_network(Call& call, Revision& network) {
  Json& doc = network.doc;
  const ProviderSpec& provider = call.settings.provider;
  if (call.settings.is_ovirt && network.is_new() && !network.given.contains("name"))
    return bad_request("Network name is a required parameter");
  KILN_TRY(check_dns_domain(network));
  KILN_TRY(check_zone_hints(call, network));
  if (!flag(doc, "admin_state_up"))
    warn_of_no_effect(call, network, "admin_state_up", "disable the ports instead");
  if (!doc["availability_zone_hints"].empty())
    warn_of_no_effect(call, network, "availability_zone_hints", "every chassis serves DHCP to its own ports");
  KILN_TRY(check_segment(call, network));
  if (network.is_new() && !network.given.contains("mtu"))
    doc["mtu"] = call.settings.default_mtu(doc[kNetworkType] != "geneve");
  if (network.is_new() && !network.given.contains("port_security_enabled"))
    doc["port_security_enabled"] = provider.defaults.port_security;
  if (network.changes("mtu") && number(doc, "mtu") > call.settings.max_mtu())
    return bad_input("mtu", fmt::format("Requested MTU is too big, maximum is {}", call.settings.max_mtu()));
  KILN_TRY(check_other_projects(call, network));
  if (network.changes("mtu") && number(doc, "mtu") < 1280)
    for (const Object* subnet : call.draft.find(Type::subnet, "network_id", network.id()))
      if (number(subnet->doc, "ip_version") == 6)
        return conflict("NetworkMTUSubnetConflict",
                        "A network with an IPv6 subnet needs an mtu of at least 1280.");
  return {};
}

Outcome<> release_network(Call& call, const Json& network) {
  const std::string& id = text(network, "id");
  if (call.draft.has(Type::port, "network_id", id))
    return call.in_use("NetworkInUse", "Unable to complete operation on network " + id +
                                           ". There are one or more ports still in use on the network.");
  for (const auto& [type, attribute] :
       {std::pair(Type::floating_ip, "floating_network_id"), std::pair(Type::subnet, "network_id")})
    for (const Object* object : call.draft.find(type, attribute, id)) call.draft.erase(type, object->id());
  return {};
}

void present_network(Call& call, const Object& network, Json& shown) {
  shown["status"] = "ACTIVE";
  shown["availability_zones"] = Json::array();
  shown["subnets"] = Json::array();
  for (const Object* subnet : call.draft.find(Type::subnet, "network_id", network.id()))
    shown["subnets"].push_back(subnet->id());
  if (!call.settings.is_ovirt) return;
  if (shown[kNetworkType] == "geneve") shown.erase(kNetworkType);
  for (const char* key : {kPhysnet, kSegment})
    if (shown[key].is_null()) shown.erase(key);
}

void add_network_rows(Call& call, const Object* before, const Object* after, RowSet& rows) {
  const RowKind& ports = catalog::logical_switch_port();
  const Store& store = call.draft.store();
  Uuid localnet = rows.uuid_for("localnet");
  // That of a network of oVirt's provider keeps its UUID.
  if (before != nullptr && !before->doc.at(kPhysnet).is_null())
    if (const std::optional<Uuid> found =
            localnet_of(store, *store.row(catalog::logical_switch(), before->row))) {
      localnet = *found;
      rows.adopt(ports, localnet);
    }
  if (after == nullptr) return;
  rows.add_main(*after, {}, {{"name", "network-" + after->id()}});
  if (after->doc.at(kPhysnet).is_null()) return;
  const int vlan = number(after->doc, kSegment);
  // Older releases of OVN keep `tag` when `tag_request` is cleared.
  RowValues values =
      network::localnet_port(text(after->doc, kPhysnet), vlan == 0 ? std::nullopt : std::optional(vlan));
  std::erase_if(values, [](const auto& value) { return std::string_view(value.first) == "options"; });
  rows.add(ports, localnet, values,
           {{"name", "localnet-" + after->id()}, {"tag", vlan == 0 ? ovsdb::Value() : ovsdb::Value(vlan)}},
           after->row);
  rows.set_keys(localnet, "options", {{"network_name", text(after->doc, kPhysnet)}});
  if (call.settings.writes_like_ovirt())
    rows.set_keys(localnet, "external_ids", {{"ovirt_nic_name", "localnet_port"}});
}

}  // namespace

Handlers network_handlers() {
  return {.check = check_network,
          .release = release_network,
          .present = present_network,
          .add_rows = add_network_rows};
}

}  // namespace kiln::serve
