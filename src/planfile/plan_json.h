#pragma once

#include <nlohmann/json_fwd.hpp>

#include "model/plan_summary.h"

namespace kiln::planfile {

/// Grows by new keys within a major version; a new major version is for readers to refuse.
inline constexpr const char* kPlanFormat = "2.0";

/// The whole plan, as schemas/plan.schema.json describes it. It holds no secret, as plans hold none.
nlohmann::json plan_json(const Plan& plan, const Answers& answers);

/// It in parts, for who writes plans of many rows: all without `changes` and `steps`, and one of each.
nlohmann::json frame_json(const Plan& plan, const Answers& answers);
nlohmann::json to_json(const Change& change);
nlohmann::json to_json(const Step& step);

/// [{"resource", "host", "seen", "mend"}, …]
nlohmann::json beside_json(const std::vector<Beside>& beside);
nlohmann::json troubles_json(const std::vector<Finding>& troubles);

/// {"type": "write-file", "text": describe(action), …} with everything that the action is.
nlohmann::json to_json(const Action& action);
/// {"type": "database-connected", "text": describe(condition), …}
nlohmann::json to_json(const Condition& condition);

}  // namespace kiln::planfile
