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

bool has_ports_of_api(Call& call, const std::string& network) {
  return std::ranges::any_of(call.draft.find(Type::port, "network_id", network), &Object::is_writable);
}

std::string localnet_name(const Store& store, const Object& network) {
  const ovsdb::Row* on = store.row(catalog::logical_switch(), network.row);
  const std::optional<Uuid> port = on == nullptr ? std::nullopt : localnet_of(store, *on);
  return port ? ovsdb::column(*store.row(catalog::logical_switch_port(), *port), "name")
                    .as_string()
                    .value_or("")
              : "localnet-" + network.id();
}

}  // namespace

void update_dhcp_exceptions(Call& call, const std::string& network, RowSet& rows) {
  rows.begin(Type::security_group, exceptions_id(network));
  const Object* object = call.draft.get(Type::network, network);
  if (object == nullptr || (!object->is_writable() && !has_ports_of_api(call, network))) return;
  const auto allow = [&](bool is_ingress, const std::string& match) {
    rows.add(catalog::switch_acl(), rows.uuid_for(is_ingress ? "ingress" : "egress"),
             config::filter_acl(is_ingress, config::kInfrastructurePriority, match, "allow"), {},
             object->row);
  };
  std::set<std::string> servers;
  config::PeerAddresses hosts;
  for (const Object* subnet : call.draft.find(Type::subnet, "network_id", network)) {
    if (number(subnet->doc, "ip_version") != 4) continue;
    if (flag(subnet->doc, "enable_dhcp")) servers.insert(announcements_of(call, subnet->doc).server.text());
    hosts.add(false, text(subnet->doc, "cidr"));
  }
  if (servers.empty() && !member(object->doc, "provider:physical_network").is_null()) {
    if (hosts.empty()) hosts.add(false, "0.0.0.0/0");
    servers = hosts.by_version[0];
    allow(true, "inport == " + config::match_string(localnet_name(call.draft.store(), *object)) + " && " +
                    config::dhcp_replies(hosts.term("src")));
  }
  if (!servers.empty()) allow(false, config::dhcp_requests(servers));
}

void keep_dhcp_exceptions(Call& call, const std::string& network, bool is_port_deleted, RowSet& rows) {
  const Object* object = call.draft.get(Type::network, network);
  if (object != nullptr && (is_port_deleted ? !object->is_writable() : !has_exceptions(call, network)))
    update_dhcp_exceptions(call, network, rows);
}

void add_missing_dhcp_exceptions(Call& call, RowSet& rows) {
  for (const Object* network : call.draft.find(Type::network))
    if (!has_exceptions(call, network->id())) update_dhcp_exceptions(call, network->id(), rows);
}

}  // namespace kiln::serve
