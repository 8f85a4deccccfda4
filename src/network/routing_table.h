#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/ip.h"
#include "network/model.h"

namespace kiln::network {

/// The routes of one logical router.
class RoutingTable {
 public:
  struct Entry {
    Prefix prefix;
    const Row* port = nullptr;        ///< null for a route that discards
    std::optional<Ip> next_hop = {};  ///< nothing for a network on the link
    const Row* row = nullptr;         ///< the static route, if there is one
    bool is_by_source = false;
    std::string table = {};
  };

  /// The model must outlive it.
  RoutingTable(const Model& model, const Row& router);

  const std::vector<Entry>& entries() const { return entries_; }
  /// The groups of equal routes that may win for a packet. `table` is the route table of its inport.
  std::vector<std::vector<const Entry*>> lookup(const Ip& destination, std::span<const Ip> sources,
                                                const std::string& table) const;
  /// The port whose network has this address, or null.
  const Row* port_for(const Ip& neighbour) const;
  /// Of the static routes that leave by this port. The routes that BGP learns have only a placeholder here.
  std::set<Ip> next_hops_of(const Row& port) const;

 private:
  std::vector<const Entry*> longest_matches(const Ip& destination, const std::string& table) const;

  std::vector<Entry> entries_;
};

}  // namespace kiln::network
