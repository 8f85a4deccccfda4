#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/spec.h"
#include "network/row.h"
#include "resources/context.h"

namespace kiln::doctor {

/// An interface on a node that names a logical port. It may be managed or unmanaged.
struct Guest {
  const NodeSpec* node = nullptr;
  std::string interface;
  const ovsdb::Row* row = nullptr;  ///< of the Interface table
  const network::Row* port = nullptr;
  const WorkloadSpec* workload = nullptr;  ///< null unless the configuration has one
  int mtu = 0;                             ///< of its namespace or its DHCP options; 0 if unknown

  bool is_namespace() const { return workload != nullptr && workload->has_namespace(); }
  std::string subject() const { return "port " + port->name(); }
  /// "tap3 on n1"
  std::string place() const { return interface + " on " + node->name; }
};

/// Leaves out the veths of BGP daemons, disabled ports, and ports with several interfaces, which the check
/// `iface-ids` reports.
std::vector<Guest> guests_on(const resources::Context& context, const std::vector<const NodeSpec*>& nodes);

}  // namespace kiln::doctor
