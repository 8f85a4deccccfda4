#include "cli/interrupt.h"

#include <gtest/gtest.h>

#include <csignal>

#include "cli/exit_code.h"

namespace kiln::cli::interrupt_test {
namespace {

constexpr auto kPartly = static_cast<int>(ExitCode::partly);

TEST(InterruptsDeathTest, the_second_signal_ends_the_process_at_once) {
  const auto ask = [](int first, int second) {
    const Interrupts interrupts(false);
    std::raise(first);
    if (!interrupts.asked()) std::_Exit(1);
    std::raise(second);
    std::_Exit(0);
  };
  EXPECT_EXIT(
      ask(SIGINT, SIGINT), testing::ExitedWithCode(kPartly),
      "interrupt again to stop immediately(.|\n)*stopped immediately; run the command again to resume");
  EXPECT_EXIT(ask(SIGTERM, SIGINT), testing::ExitedWithCode(kPartly), "stopped immediately");
}

TEST(InterruptsDeathTest, a_signal_that_is_ignored_stays_so) {
  EXPECT_EXIT(
      {
        std::signal(SIGHUP, SIG_IGN);  // as nohup(1) does
        const Interrupts interrupts(false);
        std::raise(SIGHUP);
        std::_Exit(interrupts.asked() ? 1 : 0);
      },
      testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace kiln::cli::interrupt_test
