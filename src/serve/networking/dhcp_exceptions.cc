#include "serve/networking/dhcp_exceptions.h"

#include <algorithm>
#include <optional>
#include <set>

#include "catalog/catalog.h"
#include "config/sugar/security_acls.h"
#include "config/sugar/wiring.h"
#include "serve/networking/dhcp.h"
#include "serve/store/other_rows.h"

namespace kiln::serve {
namespace {

std::string exceptions_id(const std::string& network) {
  return "dhcp." + network;
}

bool has_exceptions(const Call& call, const std::string& network) {
  return !call.draft.store()
              .marked(catalog::switch_acl(), mark_for(Type::security_group, exceptions_id(network)))
              .empty();
}

bool has_secured_ports(Call& call, const std::string& network) {
  return std::ranges::any_of(call.draft.find(Type::port, "network_id", network), [](const Object* port) {
    return port->is_writable() && flag(port->doc, "port_security_enabled");
  });
}

std::string localnet_name(const Store& store, const Object& network) {
  const ovsdb::Row* on = store.row(catalog::logical_switch(), network.row);
  const std::optional<Uuid> port = on == nullptr ? std::nullopt : localnet_of(store, *on);
  return port ? ovsdb::column(*store.row(catalog::logical_switch_port(), *port), "name")
                    .as_string()
                    .value_or("")
              : "localnet-" + network.id();
}

/// Another manager may rename a port or move the gateway without telling the provider, so the exceptions of
/// its network depend only on the subnets.
void add_exceptions(Call& call, const Object& network, RowSet& rows) {
  const auto allow = [&](bool is_ingress, const std::string& match) {
    rows.add(catalog::switch_acl(), rows.uuid_for(is_ingress ? "ingress" : "egress"),
             config::filter_acl(is_ingress, config::kInfrastructurePriority, match, "allow"), {},
             network.row);
  };
  std::set<std::string> servers;
  config::PeerAddresses external;
  for (const Object* subnet : call.draft.find(Type::subnet, "network_id", network.id())) {
    if (number(subnet->doc, "ip_version") != 4) continue;
    if (!flag(subnet->doc, "enable_dhcp"))
      external.add(false, text(subnet->doc, "cidr"));
    else
      servers.insert(network.is_writable() ? announcements_of(call, subnet->doc).server.text()
                                           : text(subnet->doc, "cidr"));
  }
  if (servers.empty() && external.empty()) external.add(false, "0.0.0.0/0");
  if (!external.empty() && !member(network.doc, "provider:physical_network").is_null()) {
    servers.insert(external.by_version[0].begin(), external.by_version[0].end());
    const std::string replies = config::dhcp_replies(external.term("src"));
    allow(true, network.is_writable()
                    ? "inport == " + config::match_string(localnet_name(call.draft.store(), network)) +
                          " && " + replies
                    : replies);
  }
  if (!servers.empty()) allow(false, config::dhcp_requests(servers));
}

}  // namespace

void update_dhcp_exceptions(Call& call, const std::string& network, RowSet& rows) {
  rows.begin(Type::security_group, exceptions_id(network));
  // With `default_acl_drop`, an ACL would close a switch that has no other.
  if (const Object* object = call.draft.get(Type::network, network);
      object != nullptr && has_secured_ports(call, network))
    add_exceptions(call, *object, rows);
}

void keep_dhcp_exceptions(Call& call, const std::string& network, bool is_port_deleted, RowSet& rows) {
  const Object* object = call.draft.get(Type::network, network);
  if (object == nullptr) return;
  if (is_port_deleted) {
    if (!object->is_writable()) update_dhcp_exceptions(call, network, rows);
  } else if (!object->is_writable() || !has_exceptions(call, network)) {
    rows.begin(Type::security_group, exceptions_id(network));
    add_exceptions(call, *object, rows);
  }
}

void add_missing_dhcp_exceptions(Call& call, RowSet& rows) {
  for (const Object* network : call.draft.find(Type::network))
    if (!has_exceptions(call, network->id())) update_dhcp_exceptions(call, network->id(), rows);
}

}  // namespace kiln::serve
