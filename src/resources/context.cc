#include "resources/context.h"

#include <algorithm>

#include "base/address.h"
#include "base/text.h"

namespace kiln::resources {

Context::Context(const RunInput& the_desired, const Placement& the_placement, const Facts& the_facts)
    : input(the_desired),
      desired(the_desired),
      options(the_desired.options),
      history(the_desired.history),
      placement(the_placement),
      facts(the_facts) {
  for (const NodeSpec* node : desired.nodes_in_file_order())
    for (const char* service : {"central", "chassis", "switch"})
      if (placement.has(node->name, service)) nodes_[service].push_back(node);
  for (const auto* nodes : {&desired.nodes, &desired.dead})
    for (const auto& [name, node] : *nodes) addresses_.insert(node.address);
  for (const Database database : {Database::northbound, Database::southbound})
    memberships.emplace(database, membership(*this, database));
  for (const Database database : {Database::northbound, Database::southbound})
    endpoints_[database] = endpoints_of(database);
}

const std::vector<const NodeSpec*>& Context::nodes_with(const std::string& service) const {
  static const std::vector<const NodeSpec*> kNone;
  const auto found = nodes_.find(service);
  return found == nodes_.end() ? kNone : found->second;
}

bool Context::lingers(const std::string& node) const {
  return std::ranges::any_of(memberships, [&](const auto& of) { return of.second.lingering.contains(node); });
}

bool Context::is_at_a_node(const std::string& endpoints) const {
  return std::ranges::any_of(addresses_in(endpoints),
                             [&](const std::string& address) { return addresses_.contains(address); });
}

std::string Context::endpoints_of(Database database) const {
  std::vector<std::string> endpoints;
  for (const std::string& ip : desired.cluster.central_ips)
    endpoints.push_back(ssl_address(ip, client_port(database)));
  if (!endpoints.empty()) return join(endpoints, ",");
  const Membership& members = memberships.at(database);
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    const bool serves = !members.put_off.contains(node->name) || members.has(*node, database);
    if ((placement.has(node->name, "central") && serves) || lingers(node->name))
      endpoints.push_back(ssl_address(node->address, client_port(database)));
  }
  return join(endpoints, ",");
}

std::vector<Need> Context::needs_of_members(Database database, const std::string& reason) const {
  const Membership& members = memberships.at(database);
  std::vector<Need> needs;
  for (const NodeSpec* central : nodes_with("central")) {
    if (members.put_off.contains(central->name)) continue;
    // A killed run can leave the file of a server that has not joined yet.
    const auto file = members.addresses.find(central->name);
    const bool is_joining = file != members.addresses.end() && !members.servers.empty() &&
                            !members.servers.contains(file->second);
    needs.push_back(
        {database_id(central->name, database), reason, members.has(*central, database) && !is_joining});
  }
  return needs;
}

std::string why_not_dead(const Facts& facts, const HostName& node) {
  if (facts.unknown(node, HostLook{})) return "";
  return node + " is marked dead but is reachable: set `state = \"absent\"` to remove it";
}

const Span& place_of_services(const NodeSpec& node) {
  return node.places.at(node.stays() ? "services" : "state");
}

std::string bracketed(const std::string& address) {
  const auto parsed = IpAddress::parse(address);
  return parsed ? parsed->bracketed() : address;
}

std::string ssl_address(const std::string& address, int port) {
  return "ssl:" + bracketed(address) + ':' + std::to_string(port);
}

}  // namespace kiln::resources
