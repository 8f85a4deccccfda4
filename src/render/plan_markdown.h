#pragma once

#include <cstddef>
#include <string>

#include "render/plan_summary.h"

namespace kiln::checks {
struct Reachability;
}

namespace kiln::render {

/// What GitHub takes as one comment is 65,536 characters.
inline constexpr std::size_t kMarkdownBytes = 60000;

/// The plan as a comment on a merge request (GitHub's and GitLab's Markdown): the verdict and the sums first,
/// then the changes that admit more traffic, what is wrong, what may hurt, and what each node gets, folded.
/// Its first line is a hidden mark with the cluster's name, by which the comment of the run before is found
/// and edited. Of more than `most` bytes whole steps are left out at the end, and it says how many.
std::string plan_markdown(const Plan& plan, const Answers& answers, std::size_t most = kMarkdownBytes,
                          const checks::Reachability* reachability = nullptr,
                          const std::string& broken_checks = "");

}  // namespace kiln::render
