#include "resources/placement.h"

#include <algorithm>

#include "model/silence.h"
#include "resources/central/membership.h"
#include "resources/context.h"

namespace kiln::resources {
namespace {

enum class Holds { yes, no, unknown };

struct ListedMembers {
  Servers servers;
  std::set<std::string> clusters;
};

/// Does the node hold a member of either database?
Holds holds_database(const std::string& node, const std::map<Database, ListedMembers>& listed,
                     const Facts& facts) {
  Holds holds = Holds::no;
  for (const auto& [database, of] : listed) {
    const auto* file = facts.seen<DatabaseFileSeen>(node, DatabaseFileLook{database});
    // A package makes a standalone database for itself: one without rows is nobody's.
    if (file && !file->clustered && !file->used) continue;
    if (file && !was_let_go(*file, of.servers, of.clusters)) return Holds::yes;
    if (facts.unknown(node, DatabaseFileLook{database})) holds = Holds::unknown;
  }
  return holds;
}

/// The cluster counts on a server at the node's address, though its disk has no file of it: it was rebuilt.
bool is_listed(const NodeSpec& node, const std::map<Database, ListedMembers>& listed) {
  return std::ranges::any_of(listed, [&](const auto& of) {
    return of.second.servers.contains(ssl_address(node.address, raft_port(of.first)));
  });
}

/// The free place goes to the candidate whose zone has fewest centrals; among equals the first of the file.
/// Who is in maintenance comes last.
const NodeSpec* next_central(const std::vector<const NodeSpec*>& candidates,
                             const std::vector<const NodeSpec*>& chosen) {
  const auto centrals_in = [&](const std::string& zone) {
    return std::ranges::count_if(chosen, [&](const NodeSpec* node) { return node->zone == zone; });
  };
  const auto best = std::ranges::min_element(candidates, {}, [&](const NodeSpec* node) {
    return std::pair(node->drained(), centrals_in(node->zone));
  });
  return best == candidates.end() ? nullptr : *best;
}

bool holds_standalone(const std::string& node, const Facts& facts) {
  return std::ranges::any_of(kClustered, [&](Database database) {
    const auto* file = facts.seen<DatabaseFileSeen>(node, DatabaseFileLook{database});
    return file && !file->clustered;
  });
}

/// Of those that came by themselves none goes by itself: its rows may be the only ones.
std::string more_than_asked(std::size_t centrals, int count) {
  return std::to_string(centrals) + " nodes are central nodes, but [central] `count` is " +
         std::to_string(count) +
         ": kiln keeps them all; to remove one, set `services = [\"chassis\", \"switch\"]` on it";
}

std::string standalone_of_no_central(const std::string& node) {
  return node +
         " has a standalone database but is not configured as a central node; kiln leaves the database "
         "unchanged";
}

std::string unused_database(const std::string& node) {
  return node +
         " has an OVN database that is unused while [cluster] central-ips is set; kiln leaves the database "
         "unchanged";
}

}  // namespace

bool Placement::has(const std::string& node, const std::string& service) const {
  const auto found = services.find(node);
  return found != services.end() && found->second.contains(service);
}

Placement place(const Desired& desired, const Facts& facts, std::vector<std::string>& problems) {
  Placement placement;
  std::map<Database, ListedMembers> listed;
  for (const Database database : {Database::northbound, Database::southbound})
    listed[database] = {listed_servers(desired, facts, database), known_clusters(desired, facts, database)};
  for (const auto& [database, of] : listed)
    for (const std::string& stranger : strangers(desired, facts, database, of.servers))
      problems.push_back(stranger + " is a member of " + std::string(schema_name(database)) +
                         " but is not a configured node: add it as a node with `state = \"absent\"`, or with "
                         "\"dead\" if it will never come back");
  std::vector<const NodeSpec*> chosen;
  std::vector<const NodeSpec*> candidates;
  std::vector<const NodeSpec*> silent;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    const Holds holds = holds_database(node->name, listed, facts);
    if (!node->auto_services) {
      placement.services[node->name] = {node->services.begin(), node->services.end()};
      if (node->has("central")) chosen.push_back(node);
      if (!node->has("central") && holds == Holds::yes && desired.has_external_databases())
        problems.push_back(unused_database(node->name));
      else if (!node->has("central") && holds_standalone(node->name, facts))
        problems.push_back(standalone_of_no_central(node->name));
      continue;
    }
    placement.services[node->name] = {"chassis", "switch"};
    if (desired.has_external_databases()) {
      if (holds == Holds::yes) problems.push_back(unused_database(node->name));
      continue;
    }
    // Whoever is central stays; a node that does not answer keeps the place that it may have.
    (holds == Holds::yes || (holds == Holds::no && is_listed(*node, listed)) ? chosen
     : holds == Holds::unknown                                               ? silent
                                                                             : candidates)
        .push_back(node);
  }
  const auto free_places = [&] { return chosen.size() < static_cast<std::size_t>(desired.central.count); };
  std::vector<HostName> kept;
  for (const NodeSpec* node : silent) {
    if (!free_places()) break;
    chosen.push_back(node);
    kept.push_back(node->name);
  }
  if (!kept.empty())
    problems.push_back("kiln cannot check for a database on " + hosts_in_short(kept) + ", so for now " +
                       (kept.size() == 1 ? "that node counts" : "those nodes count") + " among the " +
                       std::to_string(desired.central.count) + " central nodes");
  const bool by_themselves = std::ranges::any_of(chosen, &NodeSpec::auto_services);
  if (by_themselves && chosen.size() > static_cast<std::size_t>(desired.central.count))
    problems.push_back(more_than_asked(chosen.size(), desired.central.count));
  while (free_places() && !candidates.empty()) {
    const NodeSpec* next = next_central(candidates, chosen);
    std::erase(candidates, next);
    chosen.push_back(next);
  }
  for (const NodeSpec* node : candidates)
    if (holds_standalone(node->name, facts)) problems.push_back(standalone_of_no_central(node->name));
  // Who is in maintenance does not create a database, as it would lead it.
  std::ranges::stable_sort(chosen, {},
                           [](const NodeSpec* node) { return std::pair(node->drained(), node->order); });
  std::ranges::stable_partition(
      chosen, [&](const NodeSpec* node) { return holds_database(node->name, listed, facts) == Holds::yes; });
  for (const NodeSpec* node : chosen) {
    placement.services[node->name].insert("central");
    placement.centrals.push_back(node->name);
  }
  return placement;
}

}  // namespace kiln::resources
