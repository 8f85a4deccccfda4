#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checks/paths/analysis.h"
#include "checks/probes/probe.h"
#include "checks/testbed/testbed.h"

/// The ways in which the ends of a probe can be spread over the nodes. The ends are together or apart, and
/// each is on a gateway's node or not. Nodes that are equipped alike count as one kind.
///
/// An outside source has no node. But every node sends with the MAC address of a distributed router port, so
/// the physical switches may deliver the frames for it to any node with that physical network. That node is
/// the entry. It need not have a guest of the check, or of the configuration.

namespace kiln::checks {

/// Everything whose node can matter for a probe.
struct Participants {
  const Port* source = nullptr;
  std::vector<const Port*> targets = {};  ///< the other ports that it can get to
  std::set<std::string> gateways = {};    ///< the nodes of those that it passes
  std::set<std::string> physnets = {};
  std::set<std::string> redirections = {};  ///< see physnets_of_redirection()
  std::set<const Switch*> entrances = {};   ///< from which an outside source enters a distributed router port
  bool has_bound_peer = false;              ///< see network::bound_peer_of()
  auto operator<=>(const Participants&) const = default;
};

/// A placement, as the chassis of a sandbox can imitate it.
struct Layout {
  Placement placement;
  std::vector<Equipment> nodes = {};                ///< each needs a chassis of its own
  std::map<std::string, std::size_t> node_of = {};  ///< a position in `nodes`, by the names of Seats
  std::string obstacle = {};                        ///< a physical network that the node of an end lacks
  std::optional<std::size_t> entry = {};            ///< a position in `nodes`
};

class Placements {
 public:
  using Entry = std::pair<const Participants, std::vector<Layout>>;

  /// Both must outlive this object.
  Placements(const Testbed& testbed, const Analysis& analysis) : testbed_(testbed), analysis_(analysis) {}

  /// Null if the result is the same everywhere. The entry lives as long as this object.
  const Entry* of(const Probe& probe);
  /// True if the port can run on every node.
  bool is_free(const Port& port) const;

 private:
  void add_course(const Probe& probe, const Course& course, bool with_gateways, Participants& found) const;
  std::vector<std::string> fixed_nodes(const Port& port) const;
  bool can_run_on(const Port& port, const std::string& node) const;
  std::vector<std::string> fixed_nodes(const Participants& participants) const;
  std::string kind_of(const Placement& placement, const Participants& participants,
                      const std::vector<std::string>& fixed) const;
  std::vector<std::string> candidates(const Participants& participants) const;
  Layout layout_of(const Participants& participants, const std::string& source, const std::string& target,
                   const std::vector<std::string>& nodes) const;
  std::vector<Layout> layouts_of(const Participants& participants) const;

  const Testbed& testbed_;
  const Analysis& analysis_;
  std::map<Participants, std::vector<Layout>> known_;
};

}  // namespace kiln::checks
