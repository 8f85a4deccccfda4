#pragma once

#include <string_view>
#include <vector>

#include "match/expression.h"
#include "match/problem.h"

namespace kiln::match {

/// Finds conditions that no packet can satisfy together, such as `tcp && udp`, `ip4 && ip6.src == ::1` and
/// `tcp.dst == 80 && tcp.dst == 443`. Each result is a real contradiction, but not every contradiction is
/// found.
std::vector<Problem> contradictions(const Expression& expression, std::string_view text);

}  // namespace kiln::match
