#pragma once

#include <vector>

#include "checks/packets/hosts.h"

namespace kiln::checks {

/// Attempts that are sent at the same time.
using Round = std::vector<Attempt*>;

/// Divides attempts into rounds in which none can disturb another. Rounds with equal claims are adjacent.
std::vector<Round> rounds_of(std::vector<Attempt*> attempts);

}  // namespace kiln::checks
