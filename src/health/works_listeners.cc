#include <algorithm>
#include <string>
#include <vector>

#include "health/works_parts.h"
#include "resources/bgp/bgp.h"
#include "resources/central/central.h"
#include "resources/central/rbac.h"

// An ovsdb-server that cannot bind a port only logs it and keeps running. The cluster then looks healthy
// until that member is needed.

namespace kiln::health {

using namespace resources;

namespace {

struct ServerPort {
  int number;
  bool on_all_addresses;
  bool configured;  ///< the running server has been told to listen on it
};

std::vector<ServerPort> ports_of_server(const Context& context, const NodeSpec& node, Database database) {
  const auto* raft = context.facts.seen<RaftSeen>(node.name, RaftLook{database});
  const bool is_member = raft && raft->works();
  const auto* rows = context.facts.seen<RowsSeen>(kCluster, connections_look(database));
  const bool has_row = rows && !rows->owned(context.mark(listener_id(database))).empty();
  std::vector<ServerPort> ports{{raft_port(database), false, is_member},
                                {client_port(database), true, is_member && has_row}};
  if (database != Database::southbound || !uses_rbac(context)) return ports;
  const auto* unit = context.facts.seen<UnitSeen>(node.name, UnitLook{std::string(server_unit(database))});
  ports.push_back(
      {kUnrestrictedPort, false,
       is_member && unit && std::ranges::count(unit->command_line, unrestricted_remote(node)) > 0});
  return ports;
}

bool blocks_port(const PortOccupantSeen& occupant, const ServerPort& port, const NodeSpec& node) {
  if (occupant.port != port.number) return false;
  const std::string address = occupant.address.substr(0, occupant.address.find('%'));
  return port.on_all_addresses || address == "*" || address == "0.0.0.0" || address == "[::]" ||
         address == bracketed(node.address) || address == "[::ffff:" + node.address + ']';
}

void add_port_troubles(const Context& context, const NodeSpec& node, Database database,
                       const ListenersSeen& seen, std::vector<Finding>& troubles) {
  const std::string name(schema_name(database));
  const auto is_of_server = [&](const ListenerSeen& socket) { return socket.daemon == short_name(database); };
  for (const ServerPort& port : ports_of_server(context, node, database)) {
    if (std::ranges::any_of(seen.sockets, [&](const ListenerSeen& socket) {
          return is_of_server(socket) && socket.port == port.number;
        }))
      continue;
    const std::string number = std::to_string(port.number);
    const auto occupant = std::ranges::find_if(
        seen.occupants, [&](const PortOccupantSeen& other) { return blocks_port(other, port, node); });
    if (occupant != seen.occupants.end())
      troubles.push_back({listener_id(database), node.name,
                          name + " cannot listen on port " + number + ": " + occupant->process + " (pid " +
                              std::to_string(occupant->pid) + ") uses it",
                          "stop that process or move it to another port", Passing::by_hand});
    else if (port.configured && std::ranges::any_of(seen.sockets, is_of_server))
      troubles.push_back(
          {listener_id(database), node.name, name + " does not listen on port " + number,
           "run `journalctl -u " + std::string(server_unit(database)) + "` on that node to see why",
           Passing::soon});
  }
}

}  // namespace

void add_listener_troubles(const Context& context, std::vector<Finding>& troubles) {
  for (const NodeSpec* node : context.nodes_with("central"))
    if (const auto* seen = context.facts.seen<ListenersSeen>(node->name, ListenersLook{}))
      for (const Database database : kClustered) add_port_troubles(context, *node, database, *seen, troubles);
}

}  // namespace kiln::health
