#include "render/progress.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "base/text.h"
#include "render/golden_for_test.h"
#include "render/schema_for_test.h"

namespace kiln::render::progress_test {
namespace {

Plan two_steps() {
  Plan plan;
  plan.steps.resize(2);
  plan.steps[0].id = "database/n1/nb:create";
  plan.steps[0].title = "create OVN_Northbound";
  plan.steps[1].id = "database/n2/nb:create";
  plan.steps[1].title = "join OVN_Northbound";
  return plan;
}

TimePoint time(int seconds) {
  return TimePoint(std::chrono::seconds(1795233146 + seconds));
}

Event at(int seconds, HostName host, EventBody body) {
  return {time(seconds), std::move(host), std::move(body)};
}

/// Two hosts are looked at, one fails; two steps, one of which waits for 65 s and then fails.
std::vector<Event> run() {
  const std::string first = "database/n1/nb:create";
  const std::string second = "database/n2/nb:create";
  const auto waiting = [&](int ms) {
    return GateWaiting{second, "OVN_Northbound is connected", "joining", Duration{ms}};
  };
  return {at(0, "n1", Looking{"n1", false, ""}),
          at(0, "n3", Looking{"n3", false, ""}),
          at(1, "n1", Looking{"n1", true, ""}),
          at(2, "n3", Looking{"n3", true, "connection refused"}),
          at(3, "", RunStarted{2}),
          at(3, "n1", StepStarted{first}),
          at(4, "n1", ActionDone{first, "create OVN_Northbound at ssl:10.0.0.1:6643", true, Duration{120}}),
          at(5, "n1", StepDone{first, Duration{2000}}),
          at(5, "n2", StepStarted{second}),
          at(5, "n2", ActionDone{second, "start ovn-ovsdb-server-nb.service", false, Duration{15}}),
          at(6, "n2", waiting(200)),
          at(7, "n2", waiting(1000)),
          at(36, "n2", waiting(30200)),
          at(67, "n2", waiting(60400)),
          at(71, "n2", StepFailed{second, "not connected after 65 s"}),
          at(71, "n2", StepSkipped{"listener/n2/nb:create", "because database/n2/nb:create failed"}),
          at(71, "", RunEnded{1, 1, 1})};
}

std::string shown(const Style& style, ProgressMode mode, bool verbose = false) {
  std::ostringstream out;
  Progress progress(out, style, mode, verbose);
  progress.expect(two_steps());
  for (const Event& event : run()) progress.announce(event);
  return out.str();
}

}  // namespace

TEST(Progress, one_line_per_finished_step_and_long_waits_elsewhere) {
  expect_golden("apply/progress/lines.txt", shown({}, ProgressMode::lines));
}

TEST(Progress, verbose_adds_each_start_action_and_wait) {
  expect_golden("apply/progress/verbose.txt", shown({}, ProgressMode::lines, true));
}

TEST(Progress, the_counter_counts_steps_in_the_order_in_which_they_end) {
  std::ostringstream out;
  Progress progress(out, {}, ProgressMode::lines, false);
  for (int round = 0; round < 2; ++round) {
    out.str("");
    progress.expect(two_steps());
    progress.announce(at(0, "", RunStarted{2}));
    progress.announce(at(0, "n2", StepStarted{"database/n2/nb:create"}));
    progress.announce(at(1, "n2", StepFailed{"database/n2/nb:create", "n2 rolled the step back"}));
    progress.announce(at(1, "n1", StepSkipped{"database/n1/nb:create", "because it failed"}));
    progress.announce(at(1, "", RunEnded{0, 1, 1}));
    progress.announce(at(2, "n1", StepDone{"check/1", Duration{5}}));
    EXPECT_EQ(out.str(),
              "2026-11-21T03:52:27Z n2 FAILED [1/2] join OVN_Northbound: n2 rolled the step back\n"
              "2026-11-21T03:52:27Z n1 skip [2/2] create OVN_Northbound: because it failed\n"
              "2026-11-21T03:52:28Z n1 ok check/1 (5 ms)\n");
  }
}

TEST(Progress, a_wait_on_another_host_ends_with_its_step) {
  std::ostringstream out;
  Progress progress(out, {}, ProgressMode::live, false);
  progress.announce(at(0, "n1", StepStarted{"step"}));
  progress.announce(at(1, kCluster, GateWaiting{"step", "the chassis is registered", "", Duration{1000}}));
  progress.announce(at(2, "n1", StepDone{"step", Duration{2000}}));
  EXPECT_TRUE(out.str().ends_with("ok n1 step (2 s)\n")) << out.str();
}

TEST(Progress, calls_the_controller_the_local_machine) {
  std::ostringstream out;
  Progress progress(out, {}, ProgressMode::quiet, false);
  progress.announce(at(0, kController, Looking{kController, true, "permission denied"}));
  progress.clear();
  EXPECT_EQ(out.str(), "FAILED local machine cannot be inspected: permission denied\n");
}

TEST(Progress, one_live_line_per_host_on_a_terminal) {
  expect_golden("apply/progress/live.txt", shown({true, true, 80}, ProgressMode::live));
}

TEST(Progress, quiet_tells_only_failures) {
  EXPECT_EQ(shown({false, true, 80}, ProgressMode::quiet),
            "✗ n2 [2/2] join OVN_Northbound: not connected after 65 s\n");
}

TEST(Progress, live_lines_fit_the_terminal_and_are_wiped_at_the_end) {
  std::ostringstream out;
  {
    Progress progress(out, {false, true, 24}, ProgressMode::live, false, 1);
    progress.announce(at(0, "n1", Looking{"n1", false, ""}));
    progress.announce(at(0, "n1", StepStarted{"a-step-with-a-name-that-is-long"}));
    progress.announce(at(0, "n2", Looking{"n2", false, ""}));
  }
  EXPECT_EQ(out.str(),
            "  n1  inspecting\n"
            "\x1b[1A\r\x1b[K\x1b[B\x1b[J\x1b[A  n1  inspecting (+1)\n"
            "\x1b[1A\r\x1b[K\x1b[B\x1b[J\x1b[A  n1  inspecting (+1)\n  … 1 more host\n"
            "\x1b[2A\r\x1b[K\x1b[B\x1b[J\x1b[A");
}

TEST(Progress, a_tick_shows_for_how_long_something_runs) {
  std::ostringstream out;
  Progress progress(out, {false, true, 40}, ProgressMode::live, false);
  progress.announce(at(0, "n1", StepStarted{"install-what-has-a-name-that-is-long"}));
  progress.tick(time(75));
  progress.tick(time(76), "stopping");
  progress.clear();
  const std::string before = out.str();
  progress.tick(time(77));  // somebody else writes now
  EXPECT_EQ(out.str(), before);
  EXPECT_EQ(before,
            "  n1  install-what-has-a-name-that-is-…\n"
            "\x1b[1A\r\x1b[K\x1b[B\x1b[J\x1b[A  n1  install-what-has-a-… (1 min 15 s)\n"
            "\x1b[1A\r\x1b[K\x1b[B\x1b[J\x1b[A  n1  install-what-has-a-… (1 min 16 s)\nstopping\n"
            "\x1b[2A\r\x1b[K\x1b[B\x1b[J\x1b[A");
}

TEST(Progress, elsewhere_what_says_nothing_is_told_every_half_minute) {
  std::ostringstream out;
  Progress progress(out, {}, ProgressMode::actions, false);
  progress.expect(two_steps());
  progress.announce(at(0, "n1", StepStarted{"database/n1/nb:create"}));
  for (int second = 1; second < 70; ++second) {
    if (second == 20)
      progress.announce(at(20, "n1", ActionDone{"database/n1/nb:create", "wait", true, Duration{20000}}));
    progress.tick(time(second));
  }
  progress.announce(at(70, "n1", StepDone{"database/n1/nb:create", Duration{70000}}));
  progress.tick(time(200));
  EXPECT_EQ(out.str(),
            "2026-11-21T03:52:26Z n1 start step 1: create OVN_Northbound\n"
            "2026-11-21T03:52:46Z n1 did wait (20 s)\n"
            "2026-11-21T03:53:16Z n1 still running: create OVN_Northbound (50 s so far)\n"
            "2026-11-21T03:53:36Z n1 ok [1/2] create OVN_Northbound (1 min 10 s)\n");
}

TEST(Progress, programs_get_each_event_as_the_schema_has_it) {
  const std::vector<std::string> lines = split(trim(shown({}, ProgressMode::json)), '\n');
  EXPECT_EQ(lines.size(), run().size());
  for (const std::string& line : lines)
    EXPECT_EQ(schema_problems("schemas/event.schema.json", nlohmann::json::parse(line)), "");
}

TEST(Progress, an_estimate_that_has_passed_is_none) {
  std::ostringstream out;
  Progress progress(out, {false, false, 80}, ProgressMode::live, false);
  progress.expect(two_steps(), Duration{60000});
  progress.announce(at(0, "", RunStarted{2}));
  progress.announce(at(1, "n1", StepDone{"database/n1/nb:create", {}}));
  progress.announce(at(20, "n2", StepStarted{"database/n2/nb:create"}));
  EXPECT_TRUE(out.str().ends_with("  ########........ 1 of 2 steps, 20 s, about 40 s left\n")) << out.str();
  progress.tick(time(61));
  EXPECT_TRUE(out.str().ends_with("1 min 1 s, longer than last time\n")) << out.str();
}

}  // namespace kiln::render::progress_test
