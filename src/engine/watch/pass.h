#pragma once

#include <functional>
#include <memory>
#include <string>

#include "engine/observer.h"
#include "engine/session.h"
#include "engine/watch.h"
#include "model/run_input.h"

namespace kiln::engine {

/// What a pass of `kiln watch` needs from the program that runs it.
struct Watcher {
  std::string file;             ///< the main configuration file, in the watcher's clone
  std::string allowed_signers;  ///< a file of further keys that each commit must satisfy, or ""
  std::function<std::unique_ptr<Session>(const Desired&)> open_session;
  /// The validated configuration of a commit.
  std::function<Result<RunInput>(const std::string& commit, int defaults_version)> load;
  /// The first error that the observer has shown since the last call, or "".
  std::function<std::string()> take_error;
  /// Stops the run after its running steps, because another one waits. Called from another thread.
  std::function<void()> give_way;
  std::function<std::string(const Report&)> summarise;
  std::function<std::string(const std::string&)> remove_secrets;
  std::function<std::string(const Watched&)> to_json;
  std::function<Result<>(const RunInput&, const Watched&, const WatchMemory&)> write_metrics;
};

/// One pass: elects a watcher, fetches, plans, applies what [watch] permits, and notifies. `display` sees the
/// plans and their progress, and is never asked a question.
Watched watch_once(const RunInput& checkout, const Watcher& watcher, Observer& display);

}  // namespace kiln::engine
