#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checks/compare/correspondence.h"
#include "checks/compare/reachability.h"
#include "checks/paths/network.h"
#include "checks/probes/classes.h"
#include "checks/probes/probe.h"
#include "model/traffic.h"

/// Groups the results of many probes for reading.

namespace kiln::checks {

/// Endpoints that are treated alike.
struct EndClass {
  std::vector<EndVersions> members;
  std::vector<std::string> names;     ///< for people, without duplicates
  std::optional<Via> via = {};        ///< set for a backend, as it is reached through one translation
  Protocol protocol = Protocol::tcp;  ///< of a `via` with a port
  std::vector<PortRange> ports = {};  ///< the backend's port, for a `via` with a port
  bool is_further = false;            ///< they are addresses of ports, but not assigned ones

  /// The first member, preferably in the later version.
  End sample() const { return members.front().after.value_or(members.front().before.value_or(End{})); }
};

/// How many of the connections that a probe stands for work.
enum class Access : std::uint8_t { none, some, all, unknown };

/// The traffic that one probe stands for.
struct Cell {
  std::size_t from = 0;  ///< positions in a list of EndClass
  std::size_t to = 0;
  const std::vector<PortRange>* ports = nullptr;
  Protocol protocol = Protocol::icmp;
  bool may_differ = false;  ///< between the versions
  Versions<Access> access = {Access::none, Access::none};
};

/// Merges cells that differ only in their ports, their sources, their targets or their IP family.
std::vector<Flow> group_cells(const std::vector<const Cell*>& cells, const std::vector<EndClass>& classes,
                              const std::vector<const Network*>& networks);

/// The groups are those of `network`. Translated addresses start no connection, so they are the last names
/// and have no rows.
Matrix make_matrix(const std::vector<Cell>& cells, const std::vector<EndClass>& classes,
                   const Network& network);

}  // namespace kiln::checks
