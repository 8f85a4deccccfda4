#pragma once

#include <optional>
#include <vector>

#include "model/trouble.h"
#include "survey/doctor.h"

namespace kiln::survey {

/// The differences between the provider's rows and its objects as problems, and as the check `provider-rows`.
std::vector<Trouble> provider_row_troubles(const Desired& desired, const Facts& facts);
std::optional<Examination> examine_provider_rows(const Desired& desired, const Facts& facts);

}  // namespace kiln::survey
