#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "doctor/trials/guests.h"
#include "doctor/trials/trials.h"

/// The settings inside the namespaces of guests, which a probe from outside does not show.

namespace kiln::doctor {

struct GuestNamespace {
  const Guest* guest;
  std::string name;
  std::string link;
  std::set<std::string> plugged_links = {};  ///< all links of the namespace that lead to a logical port
  std::vector<std::string> lines = {};       ///< of try_namespace in transport/shell/trials_packets.sh

  [[nodiscard]] bool has_address(const Ip& address) const;
  /// True if its link is a port of a Linux bridge.
  [[nodiscard]] bool is_bridged() const;
  /// "workload vm1", or "the guest at tap3 on n1"
  [[nodiscard]] std::string text() const;
};

using GuestNamespaces = std::map<const Guest*, GuestNamespace>;

/// Those of workloads, and of other guests whose veth leads into a named namespace.
GuestNamespaces read_namespaces(const TrialInput& input, const std::vector<Guest>& guests,
                                Examination& found);

/// Adds findings on routes, permanent neighbours and checksum offload.
void judge_namespaces(const resources::Context& context, const GuestNamespaces& namespaces,
                      Examination& found);

}  // namespace kiln::doctor
