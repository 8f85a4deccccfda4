#pragma once

#include <string>

#include "engine/watch.h"
#include "render/style.h"
#include "survey/certificates.h"
#include "survey/status.h"

namespace kiln::render {

/// A line for each thing, of many the first; the last one is the verdict.
std::string watched_text(const engine::Watched& watched, const Style& style);
std::string watched_json(const engine::Watched& watched, TimePoint now);

/// Prometheus' text format. What is not known has no sample.
std::string watched_metrics(const engine::Watched& watched, const engine::WatchMemory& memory,
                            const survey::Status& status, const survey::Trust& trust, TimePoint now);

}  // namespace kiln::render
