#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/state.h"
#include "resources/context.h"
#include "resources/resource.h"

/// Moving a workload without interrupting its port. While `options:requested-chassis` of a port lists two
/// chassis, both bind it and OVN delivers its packets to both (ovn-nb(5)).
///
///     step        where      does
///     namespace   new host   creates the namespace
///     request     northbound requested-chassis = "old,new"
///     port        new host   sets the iface-id, and waits for the additional binding
///     hand-over   northbound requested-chassis = "new,old", and waits for the main binding
///     release     old host   stops the workload
///     remove      old host   deletes its rows
///     finish      northbound deletes requested-chassis
///
/// Each state in between carries traffic, and the next plan continues from it.

namespace kiln::resources {

/// What the ids of those steps end with.
inline constexpr const char* kMakeStep = "namespace";
inline constexpr const char* kPlugStep = "port";
inline constexpr const char* kHandOverStep = "hand-over";
inline constexpr const char* kLeaseStep = "lease";  ///< after hand-over, for a workload with DHCP
inline constexpr const char* kReleaseStep = "release";
inline constexpr const char* kRemoveStep = "remove";
inline constexpr const char* kFinishStep = "finish";

inline constexpr const char* kRequestedChassis = "requested-chassis";
/// In external_ids of a port whose `requested-chassis` kiln has set for a move: the name of the workload.
inline constexpr const char* kMoveKey = "kiln-move";

/// The move of one workload's port, which may be planned, unfinished, or neither.
class PortMove {
 public:
  PortMove() = default;
  /// `holder` is the only other host on which this workload has the port, or "" if there is none. It is
  /// unset if the port cannot be bound on two hosts, because further ones are involved.
  PortMove(const Context& context, const WorkloadSpec& workload, const RowSpec& port,
           const std::optional<HostName>& holder);

  /// True if the port is bound on the new host before the old one releases it.
  bool overlaps() const { return !from_.empty(); }
  /// True if an earlier run has left its `requested-chassis` on the port.
  bool is_unfinished() const { return is_unfinished_; }
  /// The chassis in that request.
  const std::vector<std::string>& requested() const { return requested_; }

  /// `is_plugged`: the new host has the iface-id already.
  Step request_step(const Change& change, bool is_plugged) const;
  Step hand_over_step(const Change& change) const;
  Step finish_step(const Change& change) const;

 private:
  Step requesting(const Change& change, const char* suffix, std::string title,
                  const std::string& chassis) const;

  std::string workload_;
  std::string port_;
  HostName from_;
  HostName to_;
  Uuid row_;
  bool is_unfinished_ = false;
  bool has_own_request_ = false;  ///< the configuration sets `requested-chassis` itself
  std::vector<std::string> requested_;
};

/// Adds a resource that ends each unfinished move of a port that no workload has any more.
void make_abandoned_moves(const Context& context, Resources& resources);

}  // namespace kiln::resources
