#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "base/text.h"
#include "doctor/doctor.h"
#include "model/event.h"
#include "model/plan.h"
#include "render/doctor_text.h"
#include "render/golden_for_test.h"
#include "render/line.h"
#include "render/progress.h"
#include "render/samples_for_test.h"
#include "render/status/status_document.h"
#include "render/status_json.h"
#include "render/style.h"
#include "survey/status.h"

namespace kiln::render::fleet_test {
namespace {

constexpr Style kScreen{.color = false, .utf8 = true, .width = 80};

std::string node(std::size_t number) {
  return "n" + std::to_string(number);
}

std::size_t lines_of(const std::string& text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

void expect_one_screen(const std::string& text) {
  EXPECT_LE(lines_of(text), 32U) << text;
  for (const std::string& line : split(text, '\n')) EXPECT_LE(width_of(line), kScreen.width) << line;
  EXPECT_FALSE(text.contains('\x1b')) << text;
}

survey::Status fleet(std::size_t nodes) {
  survey::Status status = samples::healthy_status();
  for (std::size_t i = 4; i <= nodes; ++i) {
    survey::NodeStatus one = status.nodes.front();
    one.name = node(i);
    one.services.erase(one.services.begin());
    status.nodes.push_back(std::move(one));
    status.chassis.push_back({node(i), node(i), node(i), {"geneve 10.0.1.1"}, 100});
    status.certificates.push_back({node(i), "ovn-controller", "CN=" + node(i), 300, ""});
  }
  return status;
}

void make_unreachable(survey::NodeStatus& one, const std::string& why) {
  one = {one.name, one.address, false, false, why, "", "", {}};
}

TEST(FleetStatus, of_a_healthy_fleet_has_totals) {
  expect_golden("cli/status/fleet.txt", status_text(fleet(1000), kScreen));
}

TEST(FleetStatus, shows_problems_first_and_merges_those_of_several_nodes) {
  survey::Status status = fleet(1000);
  for (std::size_t i = 100; i < 140; ++i) make_unreachable(status.nodes[i], "no route to host");
  status.nodes[6].services[0].state = "stopped";
  status.nodes[7].maintenance = true;
  status.nodes[8].ovn_version = "26.03.0";
  status.databases[1].members[1].role = "candidate";
  status.databases[1].members[1].works = false;
  status.certificates.back().days_left = 9;
  status.findings.push_back({.resource = {"certificate", "n1000/ovn-controller"},
                             .host = "n1000",
                             .evidence = "it expires in 9 days",
                             .severity = Health::warn,
                             .subject = "n1000",
                             .slug = "certificates"});
  for (std::size_t i = 500; i <= 600; ++i)
    status.findings.push_back({{"chassis", node(i)},
                               node(i),
                               "ovn-controller is not connected to OVN_Southbound",
                               "run `journalctl -u ovn-controller` on that node to see why"});
  add_own_findings(status);
  expect_golden("cli/status/fleet-troubled.txt", status_text(status, kScreen));
}

TEST(FleetStatus, names_every_cause_of_an_unhealthy_verdict) {
  using Change = std::function<void(survey::Status&)>;
  const std::vector<std::pair<std::string, Change>> causes = {
      {"n20: cannot be inspected: off", [](auto& s) { make_unreachable(s.nodes[19], "off"); }},
      {"n20: not registered", [](auto& s) { s.nodes[19].problem = "not registered"; }},
      {"n20: no longer configured", [](auto& s) { s.nodes[19].former = true; }},
      {"n20: service chassis is unknown", [](auto& s) { s.nodes[19].services[0].state = "unknown"; }},
      {"OVN_Northbound: no leader", [](auto& s) { s.databases[0].leader = ""; }},
      {"OVN_Northbound: split", [](auto& s) { s.databases[0].problem = "split"; }},
      {"n2: its member of OVN_Northbound", [](auto& s) { s.databases[0].members[1].works = false; }},
      {"chassis n20: it matches no", [](auto& s) { s.chassis.back().node = ""; }},
      {"n20: certificate ovn-controller has expired", [](auto& s) { s.certificates.back().days_left = -1; }},
      {"n20: certificate ovn-controller: bad", [](auto& s) { s.certificates.back().problem = "bad"; }},
      {"workload/vm1 on n4: down",
       [](auto& s) { s.findings = {{{"workload", "vm1"}, "n4", "down", "start it"}}; }},
      {"1 change", [](auto& s) { s.pending.changes = {"update chassis/n4"}; }},
      {"unknown: why", [](auto& s) { s.pending.unknown = {"why"}; }},
      {"waiting: why", [](auto& s) { s.pending.waiting = {"why"}; }},
      {"error: an error", [](auto& s) { s.pending.errors = {"an error"}; }},
      {"n4: cannot be inspected", [](auto& s) { s.pending.unseen = {"n4"}; }}};
  for (const auto& [shown, change] : causes) {
    survey::Status status = fleet(20);
    change(status);
    add_own_findings(status);
    const std::string text = status_text(status, kScreen);
    EXPECT_TRUE(text.starts_with("problem: " + shown)) << text;
    EXPECT_TRUE(
        text.ends_with("edge: unhealthy; see the problems above; sent no packets (`kiln doctor` does)\n"))
        << text;
  }
}

TEST(FleetStatus, fits_one_screen_when_every_node_has_a_different_problem) {
  survey::Status status = fleet(1000);
  for (std::size_t i = 3; i < 503; ++i)
    make_unreachable(status.nodes[i], "\x1b[2J\n" + std::to_string(i) + std::string(400, 'x'));
  for (std::size_t i = 600; i < 900; ++i)
    status.findings.push_back({{"chassis", node(i)},
                               node(i),
                               "fault " + std::to_string(i),
                               "repair it",
                               Passing::soon,
                               {},
                               Health::fail,
                               node(i),
                               "works"});
  add_own_findings(status);
  const std::string text = status_text(status, kScreen);
  expect_one_screen(text);
  EXPECT_TRUE(text.contains("n600: fault 600")) << "one topic does not displace the others\n" << text;
  EXPECT_TRUE(text.contains("and 794 more: hosts (497), works (297)\n")) << text;

  for (survey::NodeStatus& one : status.nodes) make_unreachable(one, "no route to host");
  status.findings.clear();
  add_own_findings(status);
  EXPECT_EQ(status_text(status, kScreen),
            "problem: n1..n1000: cannot be inspected: no route to host\n\n"
            "Nodes           1000: 1000 unreachable\n\n`kiln status -v` lists everything.\n"
            "edge: no host is reachable, so the status is unknown\n");
}

TEST(FleetStatus, is_complete_with_verbose_in_json_and_for_twelve_nodes) {
  EXPECT_TRUE(status_text(fleet(12), kScreen).contains("\n  n12 "));
  EXPECT_FALSE(status_text(fleet(13), kScreen).contains("n12"));
  EXPECT_GT(lines_of(status_text(fleet(100), kScreen, true)), 300U);
  EXPECT_EQ(status_json(fleet(100)).at("nodes").size(), 100U);
}

TEST(FleetDoctor, shows_the_worst_findings_and_counts_the_rest) {
  doctor::Checkup checkup = samples::healthy_checkup();
  expect_golden("cli/doctor/fleet.txt", doctor_text(checkup, kScreen, true));
  checkup.checks[0].unseen = {"n7", "n8", "n9"};
  doctor::Examination hosts{.check = "hosts", .passed = "", .findings = {}};
  for (std::size_t i = 7; i <= 9; ++i) hosts.unknown(node(i), "no route to host");
  for (std::size_t i = 10; i < 300; ++i) {
    checkup.checks[3].warn(node(i), "ovn-controller expires in " + std::to_string(i) + " hours",
                           "run `kiln apply`");
    checkup.checks[2].fail(node(i), "ovn-controller.service has failed", "run `kiln apply`");
  }
  checkup.checks.push_back(std::move(hosts));
  const std::string text = doctor_text(checkup, kScreen, true);
  expect_one_screen(text);
  expect_golden("cli/doctor/fleet-troubled.txt", text);
  EXPECT_GT(lines_of(doctor_text(checkup, kScreen)), 2 * 290U);
}

Plan two_steps_on_each(std::size_t hosts) {
  Plan plan;
  for (std::size_t i = 0; i < 2 * hosts; ++i) {
    Step& step = plan.steps.emplace_back();
    step.id = std::to_string(i);
    step.host = node((i / 2) + 1);
    step.title = i % 2 == 0 ? "install ovn-host" : "start ovn-controller";
  }
  return plan;
}

/// On every tenth host, the first step fails and the second is skipped.
std::string progress_of(std::size_t hosts, ProgressMode mode, bool verbose = false) {
  const Plan plan = two_steps_on_each(hosts);
  std::ostringstream out;
  Progress progress(out, kScreen, mode, verbose);
  progress.expect(plan);
  const TimePoint now(std::chrono::seconds(1795233146));
  progress.announce({now, "", RunStarted{plan.steps.size()}});
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    const Step& step = plan.steps[i];
    progress.announce({now, step.host, StepStarted{step.id}});
    if (i % 20 == 18)
      progress.announce({now, step.host, StepFailed{step.id, "no space left on device"}});
    else if (i % 20 == 19)
      progress.announce({now, step.host, StepSkipped{step.id, "the previous step failed"}});
    else
      progress.announce({now, step.host, StepDone{step.id, Duration{500}}});
  }
  progress.announce({now, "", RunEnded{}});
  return out.str();
}

TEST(FleetProgress, logs_the_first_failures_and_totals_for_each_tenth) {
  expect_golden("apply/progress/fleet.txt", progress_of(1000, ProgressMode::lines));
}

TEST(FleetProgress, logs_the_totals_of_a_slow_run_every_half_minute) {
  std::ostringstream out;
  Progress progress(out, kScreen, ProgressMode::lines, false);
  progress.expect(two_steps_on_each(100));
  const auto at = [](int second) { return TimePoint(std::chrono::seconds(second)); };
  progress.announce({at(0), "", RunStarted{200}});
  for (int i = 0; i < 7; ++i) {
    const HostName host = node((static_cast<std::size_t>(i) / 2) + 1);
    progress.announce({at(10 * i), host, StepStarted{std::to_string(i)}});
    progress.tick(at((10 * i) + 1));
    progress.announce({at((10 * i) + 9), host, StepDone{std::to_string(i), Duration{9000}}});
  }
  EXPECT_EQ(
      out.str(),
      "1970-01-01T00:00:31Z [3/200] 1 of 100 hosts done\n1970-01-01T00:01:01Z [6/200] 3 of 100 hosts done\n");
}

TEST(FleetProgress, leaves_only_failures_and_totals_on_a_terminal) {
  const std::string text = progress_of(100, ProgressMode::live);
  EXPECT_FALSE(text.contains("✓"));
  EXPECT_TRUE(text.contains("✗ n50 [99/200] install ovn-host: no space left on device\n"));
  EXPECT_FALSE(text.contains("✗ n60"));
  EXPECT_TRUE(text.contains("\n  6 failed, 6 skipped, 54 of 100 hosts done\n"));
  EXPECT_TRUE(text.ends_with("[200/200] 10 failed, 10 skipped, 90 of 100 hosts done\n"));
}

TEST(FleetProgress, has_every_step_if_asked_for_and_for_twelve_hosts) {
  EXPECT_EQ(lines_of(progress_of(12, ProgressMode::lines)), 24U);
  EXPECT_EQ(lines_of(progress_of(100, ProgressMode::quiet)), 10U);
  for (const std::string& text :
       {progress_of(100, ProgressMode::lines, true), progress_of(100, ProgressMode::actions),
        progress_of(100, ProgressMode::json)})
    EXPECT_EQ(lines_of(text), 402U);
}

TEST(FleetProgress, counts_inspected_hosts) {
  for (const ProgressMode mode : {ProgressMode::live, ProgressMode::lines}) {
    std::ostringstream out;
    Progress progress(out, kScreen, mode, false);
    for (std::size_t i = 1; i <= 101; ++i) {
      progress.announce({{}, node(i), Looking{node(i), false, ""}});
      if (i <= 100)
        progress.announce({{}, node(i), Looking{node(i), true, i > 60 ? "no route to host" : ""}});
    }
    if (mode == ProgressMode::live)
      EXPECT_TRUE(out.str().ends_with("  n101  inspecting\n  40 unreachable, 100 hosts inspected\n"));
    else
      EXPECT_EQ(lines_of(out.str()), 12U);
    progress.clear();
    EXPECT_TRUE(out.str().ends_with("and 36 more cannot be inspected: no route to host\n")) << out.str();
  }
}

}  // namespace
}  // namespace kiln::render::fleet_test
