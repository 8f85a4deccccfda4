#pragma once

#include <memory>
#include <optional>

#include "cli/session.h"

namespace kiln::cli {

/// Inspects the hosts and reads the databases while a large configuration is still being parsed. For that it
/// first loads the configuration without its logical networks. It must outlive the session.
class Prefetch {
 public:
  Prefetch(const Arguments& arguments, World& world);
  Prefetch(const Prefetch&) = delete;
  Prefetch& operator=(const Prefetch&) = delete;
  Prefetch(Prefetch&&) = delete;
  Prefetch& operator=(Prefetch&&) = delete;
  ~Prefetch();

  /// load_wanted(), which starts the inspection as soon as the configuration turns out to be large.
  std::optional<Wanted> load(Screen& screen);
  /// The world for the session. Its first transport has the results of the inspection, if there was one.
  World& world();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace kiln::cli
