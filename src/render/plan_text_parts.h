#pragma once

#include <string>

#include "model/plan.h"
#include "render/plan_summary.h"
#include "render/style.h"

/// The parts of plan_text, each whole lines; for render/ only.

namespace kiln::render {

/// What differs, by host: a symbol (+ ~ > - !), the resource, the line of the file, its attributes; of what
/// is new what tells most of it. Several of a kind have a heading, and of many the first are shown unless
/// `full`. `verbose` shows every attribute of all; else what hosts that did not answer put off is one
/// line.
std::string changes_text(const std::vector<Change>& changes, const Answers& answers, const Style& style,
                         bool verbose, bool full);

/// The order in short: by wave and reason to wait; steps that do the same on several hosts are one entry.
/// Below it, as below steps_text, it says what the tags mean that occur.
std::string waves_text(const Plan& plan, const Style& style);

/// Every step with its needs, actions and gates.
std::string steps_text(const Plan& plan, const Style& style);

/// "[quorum, irreversible]", or "".
std::string tags_of(const Step& step);

/// "from drift", "from what changed since 9c0ffee12345"; "" without Plan::since.
std::string origin_text(const Plan& plan, const Step& step);

/// "3 changes, 1 put off"
std::string verdict_text(const Plan& plan);

}  // namespace kiln::render
