#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "serve/networking/addresses.h"
#include "serve/networking/dns.h"
#include "serve/networking/extra_dhcp_options.h"
#include "serve/networking/handlers.h"
#include "serve/networking/pools.h"
#include "serve/networking/port_forwardings.h"
#include "serve/networking/port_rows.h"
#include "serve/networking/router_port_rows.h"
#include "serve/networking/routers.h"
#include "serve/networking/security_groups.h"
#include "serve/networking/virtual_ports.h"
#include "serve/store/port_text.h"

// A port is a logical switch port that is named after its id. port_rows.cc has its rows.

namespace kiln::serve {
namespace {

/// On another project's network, these attributes would let a port take the traffic of other ports.
Outcome<> check_guest(const Call& call, const Object& network, const Revision& port) {
  if (call.caller.owns(network)) return {};
  if (port.is_new() && !flag(network.doc, "shared"))
    return forbidden("Network " + network.id() + " is not shared.");
  const auto sets = [&](const char* attribute) {
    return port.given.contains(attribute) && port.changes(attribute);
  };
  const auto is_new_address = [&](const Json& wish) {
    return wish.contains("ip_address") &&
           (port.is_new() || std::ranges::count(port.before->at("fixed_ips"), wish) == 0);
  };
  const char* attribute = nullptr;
  if (sets("mac_address")) attribute = "mac_address";
  if (sets("allowed_address_pairs") && !port.doc.at("allowed_address_pairs").empty())
    attribute = "allowed_address_pairs";
  if (sets("port_security_enabled") && !flag(port.doc, "port_security_enabled"))
    attribute = "port_security_enabled";
  if (std::ranges::any_of(member(port.given, "fixed_ips"), is_new_address)) attribute = "ip_address";
  if (attribute == nullptr) return {};
  return forbidden(fmt::format("Only the owner of network {} can set {}.", network.id(), attribute));
}

Outcome<> check_device(const Revision& port) {
  if (!is_router_port(port.doc) && (port.is_new() || !is_router_port(*port.before))) return {};
  for (const char* attribute : {"device_owner", "device_id"})
    if (port.changes(attribute))
      return bad_input(attribute, "only the router API attaches and detaches the ports of routers");
  return {};
}

Outcome<> check_port_groups(Call& call, Revision& port) {
  const Json groups = port.doc.at("security_groups");
  for (const Json& group : groups) {
    if (!port.is_new() && std::ranges::count(port.before->at("security_groups"), group) > 0) continue;
    // Clients of oVirt's provider expect this status.
    if (call.settings.is_ovirt && call.draft.get(Type::security_group, text(group)) == nullptr)
      return refuse(500, "SecurityGroupNotFound", "Port group " + text(group) + " does not exist");
    KILN_TRY(call.writable(Type::security_group, text(group)));
  }
  return {};
}

Outcome<> check_port_security(Call& call, const Object& network, Revision& port) {
  Json& doc = port.doc;
  const bool has_groups = port.given.contains("security_groups");
  if (port.is_new() && !port.given.contains("port_security_enabled"))
    doc["port_security_enabled"] = flag(network.doc, "port_security_enabled") ||
                                   (call.settings.is_ovirt && !doc["security_groups"].empty());
  const bool is_secured = flag(doc, "port_security_enabled");
  // oVirt's provider changes the groups together with port security.
  if (!has_groups && port.changes("port_security_enabled") && (port.is_new() || call.settings.is_ovirt))
    doc["security_groups"] =
        is_secured ? Json::array({ensure_default_group(call, port.project())}) : Json::array();
  // It then also lists the default group, so that a later list can take the port out of that.
  if (call.settings.is_ovirt && !has_groups && flag(port.given, "port_security_enabled") &&
      joins_default_group(doc) && doc["security_groups"].empty())
    doc["security_groups"].push_back(ensure_default_group(call, port.project()));
  if (call.settings.is_ovirt && port.is_new() && joins_default_group(doc))
    ensure_default_group(call, port.project());
  if (is_secured) return {};
  if (!doc["security_groups"].empty() && !call.settings.is_ovirt)
    return refuse(has_groups ? 400 : 409, "PortSecurityPortHasSecurityGroup",
                  "security_groups need port_security_enabled.");
  if (!doc["allowed_address_pairs"].empty())
    return conflict("AddressPairAndPortSecurityRequired",
                    "allowed_address_pairs need port_security_enabled.");
  return {};
}

/// An update changes only the options that it names, and null removes one.
Outcome<> merge_dhcp_options(Revision& port) {
  if (!port.given.contains("extra_dhcp_opts")) return {};
  Json::array_t merged =
      port.is_new() ? Json::array_t() : port.before->at("extra_dhcp_opts").get<Json::array_t>();
  for (Json option : port.given.at("extra_dhcp_opts")) {
    option.emplace("ip_version", 4);
    if (option["ip_version"] == 5) return bad_input("extra_dhcp_opts", "ip_version must be 4 or 6");
    std::erase_if(merged, [&](const Json& old) {
      return old.at("opt_name") == option["opt_name"] && member(old, "ip_version") == option["ip_version"];
    });
    if (!option["opt_value"].is_null()) merged.push_back(std::move(option));
  }
  port.doc["extra_dhcp_opts"] = std::move(merged);
  return {};
}

void complete_address_pairs(Json& port) {
  Json pairs = Json::array();
  for (Json pair : port["allowed_address_pairs"]) {
    pair.emplace("mac_address", port["mac_address"]);
    if (std::ranges::count(pairs, pair) == 0) pairs.push_back(std::move(pair));
  }
  port["allowed_address_pairs"] = std::move(pairs);
}

/// Refuses to take away an address that traffic depends on.
Outcome<> check_remaining_addresses(Call& call, const Revision& port) {
  const std::vector<std::string> addresses = ip_texts_in(port.doc.at("fixed_ips"));
  if (addresses.empty() && is_router_port(port.doc) && !call.settings.is_ovirt)
    return conflict("ServicePortInUse",
                    "Port " + port.id() + " belongs to a router, so it needs a fixed IP.");
  for (const Object* floating : call.draft.find(Type::floating_ip, "port_id", port.id()))
    if (const std::string& target = text(floating->doc, "fixed_ip_address");
        std::ranges::count(addresses, target) == 0)
      return bad_request(fmt::format("Floating IP {} leads to {} in fixed_ips. Disassociate it first.",
                                     floating->id(), target));
  return {};
}

void drop_floating_ips(Call& call, const std::string& port) {
  drop_port_forwardings(call, port, Json::array());
  for (const Object* floating : call.draft.find(Type::floating_ip, "port_id", port)) {
    Json doc = floating->doc;
    doc["port_id"] = doc["fixed_ip_address"] = doc["router_id"] = nullptr;
    call.revise(Type::floating_ip, std::move(doc));
  }
}

void warn_of_port_attributes(Call& call, const Revision& port) {
  if (!port.doc.at("binding:profile").empty())
    warn_of_no_effect(call, port, "binding:profile", "it is only stored");
  if (text(port.doc, "device_owner").starts_with("network:") && !is_router_port(port.doc))
    warn_of_no_effect(call, port, "device_owner", "the port is filtered and served like any other");
  if (!call.settings.provider.requested_chassis && !call.settings.is_ovirt &&
      !text(port.doc, "binding:host_id").empty())
    warn_of_no_effect(call, port, "binding:host_id", "`requested-chassis` is false");
  if (port.doc.at("extra_dhcp_opts").empty()) return;
  for (const bool v6 : {false, true}) {
    const ExtraDhcpOptions extra = ExtraDhcpOptions::of(port.doc, v6, call.settings.defaults);
    const auto is_served = [&](const Json& fixed) {
      const Object* const subnet = call.draft.get(Type::subnet, text(fixed, "subnet_id"));
      return subnet != nullptr && ip_in(fixed, "ip_address").v6 == v6 && has_dhcp(subnet->doc);
    };
    if (!extra.ignored.empty())
      warn_of_no_effect(call, port, "extra_dhcp_opts",
                        "OVN cannot send the name or value of " + join(extra.ignored, ", ").substr(0, 200));
    if (!extra.empty() && std::ranges::none_of(port.doc.at("fixed_ips"), is_served))
      warn_of_no_effect(call, port, "extra_dhcp_opts",
                        "the port has no subnet of their IP version with DHCP");
  }
}

Outcome<> check_port(Call& call, Revision& port) {
  const std::string network_id = text(port.doc, "network_id");
  const Object* network = call.draft.get(Type::network, network_id);
  if (network == nullptr || port.is_new()) KILN_TRY(call.visible(Type::network, network_id));
  KILN_TRY(check_guest(call, *network, port));
  KILN_TRY(check_device(port));
  KILN_TRY(check_port_groups(call, port));
  KILN_TRY(check_port_security(call, *network, port));
  KILN_TRY(merge_dhcp_options(port));

  if (text(port.doc, "binding:host_id").contains(','))
    return bad_input("binding:host_id", "it must name one host");
  KILN_TRY(assign_addresses(call, *network, port));
  complete_address_pairs(port.doc);
  KILN_TRY(check_dns_name(call, *network, port));
  warn_of_port_attributes(call, port);
  warn_if_no_longer_virtual(call, port);
  if (port.is_new() || !port.changes("fixed_ips")) return {};
  KILN_TRY(check_remaining_addresses(call, port));
  drop_port_forwardings(call, port.id(), port.doc["fixed_ips"]);
  if (!is_router_port(port.doc)) return {};
  call.draft.put(Type::port, port.doc);
  return check_router_links(call, text(port.doc, "device_id"));
}

Outcome<> release_port(Call& call, const Json& port) {
  if (is_router_port(port) && call.draft.get(Type::router, text(port, "device_id")) != nullptr)
    return conflict("ServicePortInUse",
                    fmt::format("Port {} cannot be deleted directly via the port API: has device owner {}",
                                text(port, "id"), text(port, "device_owner")));
  drop_floating_ips(call, text(port, "id"));
  return {};
}

void present_port(Call& call, const Object& port, Json& shown) {
  const Object* const network = call.draft.get(Type::network, text(port.doc, "network_id"));
  add_port_state(call.draft.store().columns_of(catalog::logical_switch_port(), port.row),
                 network == nullptr ? "" : text(network->doc, "dns_domain"), shown);
  if (text(port.doc, "device_owner") == kFloatingIpOwner) shown["status"] = "N/A";
  if (text(port.doc, "device_owner") == kGatewayOwner && gateway_state(call, port) != GatewayState::up)
    shown["status"] = "DOWN";
}

}  // namespace

Handlers port_handlers() {
  return {.check = check_port, .release = release_port, .present = present_port, .add_rows = add_port_rows};
}

}  // namespace kiln::serve
