#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/seams.h"
#include "base/uuid.h"
#include "model/look.h"
#include "model/spec.h"
#include "network/translations.h"
#include "resources/context.h"

/// The virtual addresses of the managed load balancers, and the state of their backends.

namespace kiln::health {

struct LiveBackend {
  enum class State {
    online,    ///< it passes its health check
    offline,   ///< it fails its health check, so it gets no connections
    untested,  ///< there is no result of a health check, and no sign of a fault
    down,      ///< nothing runs on its port, but it gets connections
    doubtful,  ///< its host may be dead, and it gets connections
  };

  std::string address;  ///< as it is written in `vips`
  State state = State::untested;
  std::string cause = {};            ///< of `down` and `doubtful`
  std::optional<Uuid> monitor = {};  ///< its row in Service_Monitor
};

/// It points into the live model of its context.
struct LiveVip : network::Translation {
  bool has_health_check = false;
  std::vector<LiveBackend> backends = {};
};

/// The queries for live_vips(), besides those of a plan.
std::vector<Probe> live_vip_probes(const Desired& desired);

/// Sorted by load balancer and address.
std::vector<LiveVip> live_vips(const resources::Context& context, TimePoint now);

/// A sentence that names the VIPs whose health checks could not be read, or "".
std::string unchecked_vips(const resources::Context& context, const std::vector<LiveVip>& vips);

}  // namespace kiln::health
