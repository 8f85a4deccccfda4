#pragma once

#include <string>

#include "base/text.h"
#include "model/fact.h"

/// What the daemons of a node report about themselves.

namespace kiln::resources {

/// The unit runs.
inline bool is_active(const Facts& facts, const HostName& host, const std::string& unit) {
  const auto* seen = facts.seen<UnitSeen>(host, UnitLook{unit});
  return seen && seen->active_state == "active";
}

/// `ovn-northd status`: "active", "standby" or "paused" of "Status: active" (ovn-northd(8)).
inline AppctlLook northd_status_look() {
  return {"ovn-northd", "status"};
}

inline std::string northd_status(const TextSeen& seen) {
  const std::string status(trim(seen.text));
  return status.substr(status.rfind(' ') + 1);
}

/// `ovn-controller connection-status`: "connected" (ovn-controller(8)).
inline AppctlLook connection_status_look() {
  return {"ovn-controller", "connection-status"};
}

}  // namespace kiln::resources
