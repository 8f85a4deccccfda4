#pragma once

#include <string>

#include "model/run_input.h"
#include "support/lab.h"

/// Random files, and what may happen to hosts between two runs of kiln.

namespace kiln::test {

RunInput random_desired(SeededRandom& random);

/// The same file, or one that somebody has worked on: workloads come, go and move, ports change.
RunInput another_file(const RunInput& desired, SeededRandom& random);

/// Something happens on one of the hosts, or in a database; says what.
std::string drift(FakeCluster& cluster, SeededRandom& random);

}  // namespace kiln::test
