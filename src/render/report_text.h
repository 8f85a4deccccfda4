#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "model/event.h"
#include "render/style.h"

namespace kiln::render {

/// The end of an apply for people: what failed and why, what was left undone, what remains, the
/// checks, and as the last sentence the state that things are in now. `verbose` lists every step. Troubles
/// that were `told` just before are not shown again.
std::string report_text(const Report& report, const Style& style, bool verbose,
                        const std::vector<Finding>& told = {});

/// The figures of a run. `kiln apply` and `kiln history` show them in the same words.
struct RunCounts {
  std::size_t steps = 0;
  std::size_t done = 0;
  std::size_t failed = 0;
  std::size_t skipped = 0;
  std::size_t not_started = 0;
  std::size_t mutations = 0;
  Duration took{};  ///< without the verification
};
/// "5 steps: 4 done, 1 failed; 9 actions sent to hosts; took 14.9 s"
std::string run_counts_text(const RunCounts& counts);

/// A tick, a cross, or the status in a word.
std::string mark_of(StepStatus status, const Style& style);

/// The last sentence: "all 83 steps done, no differences remain, 1 check passed".
std::string last_sentence(const Report& report);

/// The end of a verify: each check, and a sentence.
std::string checks_text(const std::vector<StepReport>& checks, const Style& style);

}  // namespace kiln::render
