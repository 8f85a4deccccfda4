#pragma once

#include <algorithm>
#include <map>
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
  /// The routes by destination that cover the address, in all route tables.
  std::vector<const Entry*> containing(const Ip& destination) const;
  /// The groups of equal routes that may win for a packet. `table` is the route table of its inport.
  std::vector<std::vector<const Entry*>> lookup(const Ip& destination, std::span<const Ip> sources,
                                                const std::string& table) const;
  bool has_source_routes() const { return !by_source_.empty(); }
  /// True if a source route has no next hop, so that any destination may be on its link.
  bool has_source_route_to_link() const {
    return std::ranges::any_of(
        by_source_, [&](std::size_t at) { return entries_[at].port != nullptr && !entries_[at].next_hop; });
  }
  /// The port whose network has this address, or null.
  const Row* port_for(const Ip& neighbour) const;
  /// Of the static routes that leave by this port. The routes that BGP learns have only a placeholder here.
  std::set<Ip> next_hops_of(const Row& port) const;

 private:
  std::vector<const Entry*> longest_matches(const Ip& destination, const std::string& table) const;

  std::vector<Entry> entries_;
  std::map<int, std::multimap<Ip, std::size_t>> by_length_;  ///< positions in `entries_`, then by network
  std::vector<std::size_t> by_source_;
};

}  // namespace kiln::network
