#pragma once

#include <functional>
#include <vector>

#include "match/expression.h"
#include "match/problem.h"

/// Valid matches whose OpenFlow flows are not what the text suggests.

namespace kiln::match {

/// The tests that Open vSwitch drops, so that they are true for every value of the field.
std::vector<Problem> lost_tests(const Expression& expression);

/// The tests that ovn-controller expands into very many flows. `entries` returns those of an address set.
std::vector<Problem> costly_tests(const Expression& expression,
                                  const std::function<std::vector<std::string>(const std::string&)>& entries);

}  // namespace kiln::match
