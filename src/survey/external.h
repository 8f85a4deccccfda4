#pragma once

#include <vector>

#include "survey/doctor_parts.h"
#include "survey/status.h"

/// Status and checks of the databases in [northbound] and [southbound].

namespace kiln::survey {

/// Asks every remote for its role, and reads the client certificate. Empty without [northbound].
std::vector<Probe> external_probes(const Desired& desired);

std::vector<DatabaseClusterStatus> external_databases(const Desired& desired, const Facts& facts);

/// The doctor checks `remotes` and `northd`.
std::vector<Examination> examine_external(const Patient& patient);

}  // namespace kiln::survey
