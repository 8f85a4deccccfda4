#include "serve/networking/dhcp_exceptions.h"

#include <optional>
#include <set>
#include <string_view>

#include "catalog/catalog.h"
#include "network/recipes/match_text.h"
#include "network/recipes/security_acls.h"
#include "serve/networking/dhcp.h"
#include "serve/networking/security_groups.h"
#include "serve/store/other_rows.h"

namespace kiln::serve {
namespace {

constexpr std::string_view kExceptionsPrefix = "dhcp.";

bool is_secured_by_api(const Object& port) {
  return port.origin == Origin::api && flag(port.doc, "port_security_enabled");
}

std::string localnet_name(const Store& store, const Object& network) {
  const std::optional<Uuid> port =
      localnet_of(store, store.columns_of(catalog::logical_switch(), network.row));
  return port ? text_in(*store.row(catalog::logical_switch_port(), *port), "name")
              : "localnet-" + network.id();
}

std::string dhcp_server_of(Call& call, const Json& subnet) {
  return Ip::parse(dhcp_options_of(call, subnet).at("server_id"))
      .value_or(prefix_in(subnet, "cidr").address)
      .text();
}

/// Another manager may rename a port or move the gateway without telling the provider, so the exceptions of
/// its network depend only on the subnets.
void add_exceptions(Call& call, const Object& network, RowSet& rows) {
  const auto allow = [&](bool is_ingress, const std::string& match) {
    rows.add(catalog::switch_acl(), rows.uuid_for(is_ingress ? "ingress" : "egress"),
             in_stage_of(call.settings.is_ovirt,
                         network::filter_acl(is_ingress, network::kInfrastructurePriority, match, "allow")),
             {}, network.row);
  };
  std::set<std::string> servers;
  network::PeerAddresses external;
  for (const Object* subnet : call.draft.find(Type::subnet, "network_id", network.id())) {
    if (number(subnet->doc, "ip_version") != 4) continue;
    if (!flag(subnet->doc, "enable_dhcp"))
      external.add(false, text(subnet->doc, "cidr"));
    else
      servers.insert(network.is_writable() ? dhcp_server_of(call, subnet->doc) : text(subnet->doc, "cidr"));
  }
  // oVirt's provider admits nothing from the physical network.
  if (call.settings.is_ovirt) return allow(false, network::dhcp_requests(servers));
  if (servers.empty() && external.empty()) external.add(false, "0.0.0.0/0");
  if (!external.empty() && !member(network.doc, "provider:physical_network").is_null()) {
    servers.insert(external.by_version[0].begin(), external.by_version[0].end());
    const std::string replies = network::dhcp_replies(external.term("src"));
    allow(true, network.is_writable()
                    ? "inport == " + network::match_string(localnet_name(call.draft.store(), network)) +
                          " && " + replies
                    : replies);
  }
  if (!servers.empty()) allow(false, network::dhcp_requests(servers));
}

}  // namespace

Draft::Id dhcp_exceptions_owner(const std::string& network) {
  return {Type::security_group, std::string(kExceptionsPrefix) + network};
}

std::optional<std::string> network_of_dhcp_exceptions(const Draft::Id& owner) {
  if (owner.first != Type::security_group || !owner.second.starts_with(kExceptionsPrefix))
    return std::nullopt;
  return owner.second.substr(kExceptionsPrefix.size());
}

bool has_dhcp_exceptions(const Store& store, const std::string& network) {
  const auto [type, id] = dhcp_exceptions_owner(network);
  return !store.marked(catalog::switch_acl(), mark_for(type, id)).empty();
}

void add_dhcp_exception_rows(Call& call, const std::string& network, RowSet& rows) {
  // With `default_acl_drop`, an ACL would close a switch that has no other.
  const Object* const object = call.draft.get(Type::network, network);
  const Object* const port =
      object == nullptr ? nullptr : call.draft.first(Type::port, "network_id", network, is_secured_by_api);
  if (port == nullptr || call.settings.defaults == kFirstDefaults) return;
  for (const Json& fixed : port->doc.at("fixed_ips"))
    if (call.draft.get(Type::subnet, text(fixed, "subnet_id")) == nullptr)
      return rows.keep_rows("a subnet of it is missing");
  add_exceptions(call, *object, rows);
}

}  // namespace kiln::serve
