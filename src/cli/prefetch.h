#pragma once

#include <optional>

#include "cli/session.h"

namespace kiln::cli {

/// load_wanted() with engine::prefetch(), where the options allow it. It must outlive the session.
class Prefetch {
 public:
  Prefetch(const Arguments& arguments, const World& world) : arguments_(arguments), world_(world) {}

  std::optional<Wanted> load(Screen& screen);
  /// The world for the session.
  World& world() { return world_; }

 private:
  const Arguments& arguments_;
  World world_;
};

}  // namespace kiln::cli
