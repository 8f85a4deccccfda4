#pragma once

#include <vector>

#include "base/diag.h"
#include "model/fact.h"
#include "model/run_input.h"

namespace kiln::health {

/// What check_against_hosts() looks at besides what the kinds do.
std::vector<Probe> probes_of_host_checks(const Desired& desired);

/// What only the hosts can tell is wrong with the file: an address that the node does not have, an
/// interface that is missing or carries kiln's own SSH, a disk that is full, another OVN in charge. Of all
/// hosts; one that does not answer is not judged. Spans point into the file.
void check_against_hosts(const RunInput& desired, const Facts& facts, Diags& diags);

}  // namespace kiln::health
