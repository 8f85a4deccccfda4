#pragma once

#include <atomic>
#include <string_view>

#include "engine/stop.h"

namespace kiln::cli {

/// While one of these lives, the first SIGINT, SIGTERM or SIGHUP asks the run to stop after what is running,
/// and the second ends the process at once with ExitCode::partly. One within another is the same one: what
/// was asked stays asked. On the main thread alone.
class Interrupts : public engine::Stop {
 public:
  /// `live`: the cursor stands below live lines, so the notice is written without a line end.
  explicit Interrupts(bool live);
  /// Without a notice: for what only waits for a person and ends at once, and where a program reads stderr.
  Interrupts();
  ~Interrupts() override;
  Interrupts(const Interrupts&) = delete;
  Interrupts& operator=(const Interrupts&) = delete;

  const std::atomic<bool>& asked() const override;
};

/// As the first signal does, without its notice. Any thread.
void ask_to_stop();

/// The notice, for lines that are drawn again and again; "" if nobody has asked to stop.
std::string_view stop_notice();

/// Waits until standard input can be read. False: the run was asked to stop meanwhile.
bool wait_for_input();

}  // namespace kiln::cli
