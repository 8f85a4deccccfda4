#include "serve/networking/ovirt_keys.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "serve/networking/addresses.h"
#include "serve/networking/pools.h"
#include "serve/networking/routers.h"
#include "serve/networking/security_groups.h"
#include "serve/store/other_rows.h"

namespace kiln::serve {
namespace {

/// Nothing for null and "".
std::optional<std::string> key_value(const Json& doc, const char* attribute) {
  const Json& value = member(doc, attribute);
  if (value.is_number()) return to_text(value);
  return text(value).empty() ? std::nullopt : std::optional(text(value));
}

/// The addresses of gateways, and those that someone has added.
std::optional<std::string> excluded_addresses(Call& call, const Object& network) {
  const Store& store = call.draft.store();
  std::vector<std::string> words = exclude_ips_of(store, network);
  const auto gateway_addresses = [&](const Object& port) {
    const bool is_gateway =
        text(port.doc, "device_owner") == kGatewayOwner && text(port.doc, "network_id") == network.id();
    return is_gateway ? ip_texts_in(port.doc.at("fixed_ips")) : std::vector<std::string>();
  };
  for (const auto& [type, id] : call.draft.changed())
    if (const std::optional<Object> before = type == Type::port ? store.load(type, id) : std::nullopt)
      for (const std::string& address : gateway_addresses(*before)) std::erase(words, address);
  for (const Object* router : call.draft.find(Type::router))
    if (text(router->doc.at("external_gateway_info"), "network_id") == network.id())
      for (const Object* port : ports_of_router(call, router->id(), kGatewayOwner))
        for (std::string& address : gateway_addresses(*port))
          if (std::ranges::count(words, address) == 0)
            words.insert(std::ranges::upper_bound(words, address), std::move(address));
  return words.empty() ? std::nullopt : std::optional(join(words, " "));
}

OwnKeys ovirt_network_keys(Call& call, const Object& network, RowSet& rows) {
  // OVN allocates the addresses of the ports that oVirt's provider creates.
  OwnKeys config{{"subnet", {}}, {"ipv6_prefix", {}}, {"exclude_ips", excluded_addresses(call, network)}};
  for (const Object* subnet : call.draft.find(Type::subnet, "network_id", network.id()))
    if (const Prefix cidr = prefix_in(subnet->doc, "cidr"); cidr.address.v6)
      config["ipv6_prefix"] = cidr.address.text();
    else
      config["subnet"] = cidr_text(cidr);
  rows.set_keys(network.row, "other_config", config);
  return {{"ovirt_network_name", text(network.doc, "name")},
          {"ovirt_port_security", flag(network.doc, "port_security_enabled") ? "True" : "False"},
          {"mtu", key_value(network.doc, "mtu")}};
}

OwnKeys ovirt_subnet_keys(Call& call, const Json& subnet) {
  OwnKeys keys{{"ovirt_network_id", text(subnet, "network_id")},
               {"ovirt_name", key_value(subnet, "name")},
               {"ip_version", key_value(subnet, "ip_version")},
               {"gateway_router", {}}};
  if (!subnet.at("gateway_ip").is_null())
    for (const Object* port : call.draft.find(Type::port, "fixed_ips", text(subnet, "gateway_ip")))
      if (text(port->doc, "device_owner") == kInterfaceOwner && address_in(port->doc, text(subnet, "id")))
        keys["gateway_router"] = text(port->doc, "device_id");
  if (number(subnet, "ip_version") == 4) return keys;
  // oVirt's provider knows only these two.
  keys["ovirt_ipv6_address_mode"] = uses_slaac(subnet) ? "dhcpv6_stateless" : "dhcpv6_stateful";
  keys["router"] = key_value(subnet, "gateway_ip");
  keys["mtu"] = key_value(call.draft.get(Type::network, text(subnet, "network_id"))->doc, "mtu");
  return keys;
}

OwnKeys ovirt_router_keys(Call& call, const Object& router, RowSet& rows) {
  rows.set_name(router.row, text(router.doc, "name"));
  const std::vector<const Object*> gateway = ports_of_router(call, router.id(), kGatewayOwner);
  // Without the key, a port that was deleted by hand would look like a gateway that oVirt's provider removed.
  if (gateway.empty() && !router.doc.at("external_gateway_info").is_null()) return {{kOvirtKeysKey, "1"}};
  return {{"ovirt_gateway_port", gateway.empty() ? std::nullopt : std::optional(gateway.front()->id())}};
}

OwnKeys ovirt_rule_keys(Call& call, const Json& rule) {
  const auto group_name = [&](const char* attribute) -> std::optional<std::string> {
    const Object* const group = call.draft.get(Type::security_group, text(rule, attribute));
    return group == nullptr ? std::nullopt : std::optional(port_group_name(call, *group));
  };
  return {{"ovirt_port_group_id", group_name("security_group_id")},
          {"ovirt_remote_group_id", group_name("remote_group_id")},
          {"ovirt_ethertype", key_value(rule, "ethertype")},
          {"ovirt_protocol", key_value(rule, "protocol")},
          {"ovirt_min_port", key_value(rule, "port_range_min")},
          {"ovirt_max_port", key_value(rule, "port_range_max")},
          {"ovirt_ip_prefix", key_value(rule, "remote_ip_prefix")},
          {"ovirt_rule_description", key_value(rule, "description")}};
}

OwnKeys ovirt_keys_of(Call& call, Type type, const Object& object, RowSet& rows) {
  const Json& doc = object.doc;
  switch (type) {
    case Type::network:
      return ovirt_network_keys(call, object, rows);
    case Type::subnet:
      return ovirt_subnet_keys(call, doc);
    case Type::port:
      return {{"ovirt_nic_name", text(doc, "name")},
              {"ovirt_device_id", key_value(doc, "device_id")},
              {"ovirt_device_owner", key_value(doc, "device_owner")},
              {"ovirt_security_groups", join(texts_in(doc.at("security_groups")), " ")}};
    case Type::router:
      return ovirt_router_keys(call, object, rows);
    case Type::security_group:
      return {{"ovirt_sec_group_name", text(doc, "name")},
              {"ovirt_description", key_value(doc, "description")},
              {"ovirt_created_at", key_value(doc, "created_at")},
              {"ovirt_updated_at", key_value(doc, "updated_at")},
              {"ovirt_revision_number", key_value(doc, "revision_number")}};
    case Type::security_group_rule:
      return ovirt_rule_keys(call, doc);
    default:
      return {};
  }
}

}  // namespace

std::vector<std::string> exclude_ips_of(const Store& store, const Object& network) {
  const ovsdb::Row& row = store.columns_of(catalog::logical_switch(), network.row);
  return words_of(ovsdb::column(row, "other_config").at("exclude_ips").value_or(""));
}

void add_ovirt_keys(Call& call, Type type, const Object& object, RowSet& rows) {
  OwnKeys keys = call.settings.writes_like_ovirt() ? ovirt_keys_of(call, type, object, rows) : OwnKeys();
  const bool are_current = !keys.empty();
  keys[kOvirtKeysKey] = are_current ? std::optional<std::string>("1") : std::nullopt;
  rows.set_keys(object.row, "external_ids", keys);
}

}  // namespace kiln::serve
