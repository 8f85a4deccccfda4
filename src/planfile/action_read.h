#pragma once

#include "model/plan.h"
#include "planfile/json_fields.h"

namespace kiln::planfile {

/// The inverses of to_json() for actions and conditions (planfile/plan_json.h). Throw Malformed.
Action read_action(const Fields& fields);
Condition read_condition(const Fields& fields);

}  // namespace kiln::planfile
