#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <typeindex>
#include <utility>
#include <vector>

#include "model/fact.h"
#include "model/run_input.h"
#include "resources/central/membership.h"
#include "resources/ids.h"
#include "resources/placement.h"
#include "resources/resource.h"

namespace kiln::resources {

class UnchangedRows;

/// What a kind makes its resources from. They keep nothing of it by reference.
struct Context {
  Context(const RunInput& input, const Placement& placement, const Facts& facts);

  const RunInput& input;
  const Desired& desired;
  const RunOptions& options;
  const History& history;
  const Placement& placement;
  const Facts& facts;
  std::map<Database, Membership> memberships;  ///< of both clustered databases
  /// If it is set, rows that are up to date are listed here instead of becoming resources.
  UnchangedRows* unchanged_rows = nullptr;

  std::string mark(const ResourceId& id) const { return owner_mark(desired.cluster.name, id); }
  const NodeSpec& node(const std::string& name) const { return desired.nodes.at(name); }
  /// Nodes that run the service, in file order.
  const std::vector<const NodeSpec*>& nodes_with(const std::string& service) const;
  /// "ssl:10.0.0.1:6641,ssl:…" of every central that serves the database once this run is over, and of those
  /// that linger, in file order; of [cluster] central-ips where that is set.
  const std::string& endpoints(Database database) const { return endpoints_.at(database); }
  /// A member of the node cannot leave now, although the file no longer makes it a central.
  bool lingers(const std::string& node) const;
  /// One of the endpoints, "ssl:192.0.2.11:6642,…", is at a node of the file.
  bool is_at_a_node(const std::string& endpoints) const;
  /// Needs of every central that the endpoints name. Of one that is a member already only the order matters:
  /// while it is down the others' clients are mended all the same. One that is to join has to be there.
  std::vector<Need> needs_of_members(Database database, const std::string& reason) const;

  /// The result of `compute()`, kept from the first call with the same type and key. A kind uses this for
  /// what all its resources need, so that Context need not know the kind.
  template <typename T, typename Compute>
  std::shared_ptr<const T> cached(const Compute& compute, std::string_view key = {}) const {
    std::shared_ptr<const void>& value = cache_[{typeid(T), key}];
    if (!value) value = std::make_shared<const T>(compute());
    return std::static_pointer_cast<const T>(value);
  }

 private:
  std::string endpoints_of(Database database) const;

  // Every resource asks: what is of all nodes is found once.
  std::map<std::string, std::vector<const NodeSpec*>> nodes_;  ///< by service
  std::set<std::string> addresses_;                            ///< of all of them
  std::map<Database, std::string> endpoints_;
  mutable std::map<std::pair<std::type_index, std::string_view>, std::shared_ptr<const void>> cache_;
};

/// What tells of anything of kiln's on a node, whatever the file says of it.
std::vector<Probe> probes_of_marks_on(const HostName& node);

/// Why a node that the file calls dead is left alone, or "".
std::string why_not_dead(const Facts& facts, const HostName& node);

/// Where the file says that a service of the node is not wanted.
const Span& place_of_services(const NodeSpec& node);

/// The address as it stands before a port: brackets around IPv6.
std::string bracketed(const std::string& address);
/// "ssl:10.0.0.1:6643"
std::string ssl_address(const std::string& address, int port);

}  // namespace kiln::resources
