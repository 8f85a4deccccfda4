#pragma once

#include <string>

#include "render/plan_summary.h"
#include "render/style.h"

namespace kiln::render {

/// The plan for people. Changes that admit more traffic come first, then warnings, health problems, risks and
/// deferred changes, then the other changes, the steps and the totals. Contents of files are never shown.
///
/// A small plan lists each resource, and the steps in order. A larger one groups identical changes across
/// nodes and may show only the risky steps. `full` lists everything regardless of size, and `verbose` adds
/// every attribute and action.
std::string plan_text(const Plan& plan, const Answers& answers, const Style& style, bool verbose,
                      bool full = false);

/// What is as the file has it and does not work, each with what would mend it; "" if there is nothing.
std::string troubles_text(const std::vector<Finding>& troubles, const Style& style);

/// "unmanaged: 2 ACLs, 1 logical switch": what others have, counted; then what they have set on kiln's
/// own, or all of it. "" if there is nothing.
std::string beside_text(const std::vector<Beside>& beside, const Style& style, bool verbose);

/// "release notes: 2 of 9 affect this deployment", and these, with what they touch; `verbose`: all of
/// them. "" if there are none.
std::string release_notes_text(const std::vector<ReleaseNote>& notes, const Style& style, bool verbose);

/// "4 of 5 hosts reachable (unreachable: n3)"
std::string answers_text(const Answers& answers);

}  // namespace kiln::render
