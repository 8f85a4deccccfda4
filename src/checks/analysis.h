#pragma once

#include "checks/columns.h"
#include "checks/forwarding.h"
#include "checks/network.h"
#include "checks/overlaps.h"
#include "checks/rules.h"
#include "checks/variants.h"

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
};

}  // namespace kiln::checks
