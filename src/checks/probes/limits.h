#pragma once

#include <cstddef>
#include <expected>
#include <string>

#include "base/error.h"

/// The limits for the checks of one run, and for one comparison of two networks.

namespace kiln::checks {

/// Of classes of endpoints. kiln follows each pair through the rows.
inline constexpr std::size_t kMostPairs = 2'000'000;
/// Of such a pair and a class of services.
inline constexpr std::size_t kMostCandidates = 10'000'000;
/// Those that are sent.
inline constexpr std::size_t kMostProbes = 250'000;
inline constexpr std::size_t kMostProbedPorts = 5'000;
inline constexpr std::size_t kMostChassis = 6;

inline std::unexpected<Error> past_limit(const std::string& what, std::size_t limit) {
  return fail(ErrorCode::failed, "more than " + std::to_string(limit) + ' ' + what + ", which is the limit");
}

}  // namespace kiln::checks
