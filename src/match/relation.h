#pragma once

#include "match/expression.h"

/// How the packets of two matches relate. Both functions answer true only if that follows from the texts
/// alone, whatever the address sets and port groups hold.

namespace kiln::match {

/// True if every packet that satisfies `narrow` also satisfies `wide`.
bool implies(const Expression& narrow, const Expression& wide);
/// True if some packet satisfies both.
bool overlap(const Expression& one, const Expression& other);

}  // namespace kiln::match
