#pragma once

#include <string>
#include <string_view>

#include "model/plan.h"
#include "model/plan_summary.h"

/// The wording that people see for names and values that are fixed in JSON and in saved plans.

namespace kiln::render {

/// The name of a node, "cluster", or "local machine" for kController.
std::string host_text(const HostName& host);

/// "create", "update", "replace", "delete" or "defer".
std::string_view verb_text(Verb verb);

/// "from drift", "from commits since 9c0ffee12345"; "" without Plan::since.
std::string origin_text(const Plan& plan, const Step& step);
std::string origin_text(const Plan& plan, const ResourceId& change);

/// Why a step waits for another one. Empty if it merely follows an earlier step of the same resource.
std::string reason_text(const StepNeed& need);

/// The kind, or a short description if its name alone does not say what the resource is.
std::string kind_text(std::string_view kind);

/// What a deletion removes, if that is less than the resource's name suggests; otherwise "".
std::string deletion_note(std::string_view kind, Verb verb);

/// The name of the attribute `path` of a resource of this kind.
std::string attribute_name_text(std::string_view kind, std::string_view path);

/// The value of that attribute. Values that come from the configuration are returned unchanged.
std::string attribute_value_text(std::string_view kind, std::string_view path, const AttributeValue& value);

/// One of `step.why`. In "PATH: FROM -> TO", the name and the values are worded as above.
std::string why_text(const Step& step, const std::string& why);

/// The question that `kiln apply` asks before it changes anything, with the totals.
std::string approval_question(const Plan& plan);

/// Introduces the steps of later rounds.
inline constexpr const char* kLaterHeading = "Later in the same apply (not part of a saved plan)";
/// Follows the totals where LaterRounds::incomplete is set.
inline constexpr const char* kTotalsAreMinimum =
    "The totals are a minimum: apply plans again after these steps and may add more.";

}  // namespace kiln::render
