#pragma once

#include <cstddef>
#include <string>

#include "render/plan/plan_text.h"

namespace kiln::render {

/// What GitHub takes as one comment is 65,536 characters.
inline constexpr std::size_t kMarkdownBytes = 60000;

/// plan_document() as a comment on a merge request, of at most `most` bytes.
std::string plan_markdown(const Plan& plan, const Answers& answers, std::size_t most = kMarkdownBytes,
                          const PlanOptions& options = {});

}  // namespace kiln::render
