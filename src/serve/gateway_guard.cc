#include "serve/gateway_guard.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "model/database.h"
#include "model/loss.h"
#include "network/provider_gateways.h"
#include "ovsdb/leader.h"
#include "resources/ovs/shared_list.h"
#include "serve/networking/router_port_rows.h"
#include "transport/remote_transport.h"

namespace kiln::serve {
namespace {

/// The bridge mappings of each chassis, as PHYSNET:BRIDGE.
using Mappings = Result<std::map<std::string, std::vector<std::string>>>;
using Priorities = std::map<std::string, int>;

Mappings read_mappings(const RemoteSpec& southbound) {
  constexpr Duration kTimeout{3000};
  if (southbound.remotes.empty()) return fail(ErrorCode::precondition, "there is no [southbound]");
  const std::string name(schema_name(Database::southbound));
  ovsdb::LeaderFinder finder(transport::parsed_remotes(southbound), transport::tls_files_of(southbound),
                             name);
  KILN_TRY_ASSIGN(const std::unique_ptr<ovsdb::Client> client, finder.connect(kTimeout));
  KILN_TRY_ASSIGN(ovsdb::Snapshot read,
                  client->read(name, {{"Chassis", {"name", "other_config"}}}, kTimeout));
  Mappings::value_type mappings;
  for (const auto& [uuid, row] : read.tables["Chassis"])
    mappings[text_in(row, "name")] =
        resources::list_elements(ovsdb::column(row, "other_config").at(resources::kBridgeMappings));
  return mappings;
}

/// The chassis that OVN prefers among those that exist, or "".
std::string first_existing(const Priorities& members, const Mappings& mappings) {
  std::pair<int, std::string> best;
  for (const auto& [chassis, priority] : members)
    if (!mappings || mappings->contains(chassis)) best = std::max(best, {priority, chassis});
  return best.second;
}

/// False if the router's inner networks have only its own ports, and those of guests that are down.
bool may_have_guests(const Store& store, const Object& router) {
  for (const Uuid& own : store.rows_with(Type::port, "device_id", router.id()))
    if (const std::optional<Object> port = store.load(Type::port, own);
        port && text(port->doc, "device_owner") == kInterfaceOwner)
      for (const Uuid& on : store.parents_of(catalog::logical_switch_port(), own))
        for (const Uuid& other :
             ovsdb::column(store.columns_of(catalog::logical_switch(), on), "ports").as_uuids())
          if (const ovsdb::Row& row = store.columns_of(catalog::logical_switch_port(), other);
              other != own && (!text_in(row, "type").empty() || ovsdb::column(row, "up").as_bool() != false))
            return true;
  return false;
}

/// Why the gateway that is this port would stop working, or "".
std::string why_gateway_stops(const Store& store, const Object& port, const Object& router,
                              const std::function<const Mappings&()>& mappings) {
  const std::optional<Object> network = store.load(Type::network, text(port.doc, "network_id"));
  const std::string physnet = network ? text(network->doc, "provider:physical_network") : "";
  Priorities members;
  for (const Uuid& uuid : store.marked(catalog::ha_chassis(), mark_for(Type::port, port.id()))) {
    const ovsdb::Row& row = store.columns_of(catalog::ha_chassis(), uuid);
    members[text_in(row, "chassis_name")] =
        static_cast<int>(ovsdb::column(row, "priority").as_integer().value_or(0));
  }
  Priorities next = network::gateway_priorities(
      router.id(),
      store.own_settings().gateways.candidates(physnet, texts_in(router.doc.at("availability_zone_hints"))),
      members);
  const auto stays = [&](const auto& member) { return next.contains(member.first); };
  if (next.empty() || std::ranges::all_of(members, stays)) return "";
  // OVN reports the chassis since 23.09.
  const RowKind& kind = catalog::logical_router_port();
  std::string active = store.has_column(kind.table, "status") ? "" : first_existing(members, mappings());
  for (const Uuid& uuid : store.named(kind, router_port_name(port.id())))
    active = ovsdb::column(store.columns_of(kind, uuid), "status").at("hosting-chassis").value_or(active);
  if (!members.contains(active) || next.contains(active)) return "";
  const auto lacks_physnet = [&](const std::string& chassis) {
    return !physnet.empty() && std::ranges::none_of(mappings()->at(chassis), [&](const std::string& one) {
      return one.starts_with(physnet + ':');
    });
  };
  if (!mappings() && !may_have_guests(store, router)) return "";
  if (!mappings())
    return fmt::format("works on {}, and kiln cannot see whether another chassis can hold it: {}", active,
                       mappings().error().text());
  if (mappings()->contains(active) && lacks_physnet(active)) return "";
  // A member that outranks the active one is down.
  std::erase_if(next, [&](const auto& one) {
    return members.contains(one.first) && members.at(one.first) > members.at(active);
  });
  const std::string successor = first_existing(next, mappings());
  if (successor.empty()) return fmt::format("works on {}, and none of its new chassis runs", active);
  return lacks_physnet(successor)
             ? fmt::format("works on {}, and {} lacks physical network {}", active, successor, physnet)
             : "";
}

}  // namespace

std::string why_gateways_stay(const Store& store, const RemoteSpec& southbound) {
  std::optional<Mappings> read;
  const auto mappings = [&]() -> const Mappings& {
    return read ? *read : read.emplace(read_mappings(southbound));
  };
  std::string first;
  std::vector<std::string> subjects;
  for (const Uuid& uuid : store.rows_with(Type::router))
    if (const std::optional<Object> router = store.load(Type::router, uuid))
      for (const Uuid& row : store.rows_with(Type::port, "device_id", router->id())) {
        const std::optional<Object> port = store.load(Type::port, row);
        const std::string why = port ? why_gateway_stops(store, *port, *router, mappings) : "";
        if (why.empty()) continue;
        const std::string& name = text(router->doc, "name");
        subjects.push_back("router/" + (name.empty() ? "router-" + router->id() : name));
        if (first.empty()) first = "the gateway of " + subjects.back() + ' ' + why;
      }
  return first.empty()
             ? ""
             : first + "; to move it anyway, run `kiln provider sync" + options_to_accept(subjects) + '`';
}

}  // namespace kiln::serve
