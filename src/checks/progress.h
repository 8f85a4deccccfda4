#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/seams.h"

namespace kiln::checks {

/// The current stage of a long run.
struct Stage {
  /// A stage with a `total` begins when `done` is 0.
  Stage(std::string what, std::size_t so_far = 0, std::size_t all = 0)
      : text(std::move(what)), done(so_far), total(all) {}
  Stage(const char* what) : text(what) {}

  std::string text;
  std::size_t done = 0;
  std::size_t total = 0;
};

/// In whole seconds, if the stage goes on as it has for `elapsed`. Nothing if that is not known.
inline std::optional<Duration> time_left(const Stage& stage, Duration elapsed) {
  if (stage.done == 0 || stage.done >= stage.total || elapsed == Duration{0}) return std::nullopt;
  const auto done = static_cast<Duration::rep>(stage.done);
  return std::chrono::ceil<std::chrono::seconds>(elapsed * (static_cast<Duration::rep>(stage.total) - done) /
                                                 done);
}

using Progress = std::function<void(const Stage&)>;

}  // namespace kiln::checks
