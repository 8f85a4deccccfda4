#pragma once

#include <string_view>
#include <vector>

#include "base/diag.h"
#include "resources/context.h"

namespace kiln::health {

/// True for the warnings of `kiln validate` about a name that may belong to an unmanaged object.
bool may_be_confirmed(std::string_view slug);

/// The places of the values whose sets, groups, ports, chassis, physnets, gateways and next hops were all
/// found in the configuration or the running deployment. Such a warning within one of these places no longer
/// applies.
std::vector<Span> confirmed_references(const resources::Context& context);

}  // namespace kiln::health
