#pragma once

#include <string>

#include "base/error.h"
#include "checks/compare/reachability.h"
#include "checks/testbed/testbed.h"
#include "cli/arguments.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "cli/world.h"
#include "sandbox/installation.h"

/// What the commands that send probes have in common.

namespace kiln::cli {

/// The OVN of --ovn. Without that option it prefers `release`, and warns if it has to use another.
Result<sandbox::Installation> choose_installation(const std::string& release, const Arguments& arguments,
                                                  const World& world, Screen& screen);

/// Options for a testbed with that OVN. A run that takes more than a few seconds reports its progress.
Result<checks::TestbedOptions> testbed_options(const std::string& release, const Arguments& arguments,
                                               const World& world, Screen& screen);

/// Compares a copy of the live northbound with the same copy after the configuration is applied to it.
Result<checks::Reachability> reachability_of_plan(const Desired& desired, Session& session, bool with_matrix,
                                                  const Arguments& arguments, const World& world,
                                                  Screen& screen);

/// The matrix of the configuration alone. It contacts no host.
Result<checks::Reachability> reachability_of_configuration(const Desired& desired, const Arguments& arguments,
                                                           const World& world, Screen& screen);

/// Fails if --down names neither a node nor a chassis in the rows.
Result<> check_down(const Arguments& arguments, const checks::Network& network);

}  // namespace kiln::cli
