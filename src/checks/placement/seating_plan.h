#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checks/probes/probe.h"

namespace kiln::checks {

/// Finds seats that fulfil as many wishes as possible at one time. It decides greedily, and keeps each seat
/// that a wish has used.
class SeatingPlan {
 public:
  /// One of some ports, or the gateways of a node, must be on the chassis of a node.
  struct Need {
    std::vector<std::string> names;
    std::size_t node = 0;
    bool is_gateway = false;
  };
  /// For each node, the chassis that can stand for it. No chassis stands for two.
  using Choices = std::vector<std::vector<std::size_t>>;

  struct Seated {
    std::vector<std::size_t> names;    ///< for each need, the position of the name that meets it
    std::vector<std::size_t> chassis;  ///< for each node
  };

  /// `current` must outlive this object. Without `may_move`, only the ports that it lacks get a new seat.
  SeatingPlan(const Seats& current, bool may_move) : current_(current), may_move_(may_move) {}

  /// Returns nothing if the plan has no room.
  std::optional<Seated> add(const std::vector<Need>& needs, const Choices& choices);
  const Seats& seats() const { return seats_; }

 private:
  std::optional<int> cost_of(const std::string& name, std::size_t chassis, const Need& need) const;
  std::optional<Seated> add_on(const std::vector<Need>& needs, const std::vector<std::size_t>& chassis);
  std::optional<Seated> search(const std::vector<Need>& needs, const Choices& choices,
                               std::vector<std::size_t>& chassis);

  const Seats& current_;
  bool may_move_;
  Seats seats_;
};

}  // namespace kiln::checks
