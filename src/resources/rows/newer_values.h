#pragma once

#include <string>

#include "model/row.h"

namespace kiln::resources {

struct Context;

/// The first of the row's values that the live schema does not accept (RowKey::newer_values), in a sentence;
/// or an empty string. A schema counts as older than a release if it lacks a column of that release.
std::string newer_value_in(const Context& context, const RowSpec& spec);

}  // namespace kiln::resources
