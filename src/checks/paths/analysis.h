#pragma once

#include "checks/paths/forwarding.h"
#include "checks/paths/network.h"
#include "checks/paths/rules.h"
#include "checks/placement/anywhere.h"
#include "checks/probes/columns.h"
#include "checks/probes/overlaps.h"
#include "checks/probes/variants.h"

namespace kiln::checks {

/// All that the rows of a network say about probes. None of it needs a sandbox.
struct Analysis {
  /// The network must outlive this object.
  explicit Analysis(const Network& analysed) : network(analysed), rules(analysed) {}
  Analysis(const Analysis&) = delete;
  Analysis& operator=(const Analysis&) = delete;
  ~Analysis() = default;

  const Network& network;
  Rules rules;
  Forwarding forwarding{rules};
  Variants variants{forwarding};
  Overlaps overlaps{forwarding};
  UnsupportedSettings unsupported{forwarding};
  Anywhere anywhere{forwarding};
};

}  // namespace kiln::checks
