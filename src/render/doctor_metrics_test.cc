#include "render/doctor_metrics.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "doctor/doctor.h"
#include "render/gauges.h"

namespace kiln::render::doctor_metrics_test {
namespace {

std::string metrics_of(const doctor::Checkup& checkup) {
  return doctor_metrics({.config = "/k.toml", .started = {}, .ended = {}}, checkup);
}

doctor::Checkup checkup_with(const std::string& check) {
  return {.cluster = "edge", .checks = {{.check = check, .passed = "", .findings = {}}}};
}

std::string sample(const std::string& name, const std::string& labels, int value) {
  return "kiln_doctor_" + name + R"({cluster="edge",config="/k.toml",)" + labels + "} " +
         std::to_string(value) + '\n';
}

TEST(Gauges, any_bytes_are_one_valid_label_value) {
  Gauges gauges("kiln_", {{"config", "a\"b\\c"}});
  gauges.begin("x", "Help.");
  gauges.add(1, {{"node", "line\nnext \xff é"}});
  EXPECT_EQ(gauges.text(), R"(# HELP kiln_x Help.
# TYPE kiln_x gauge
kiln_x{config="a\"b\\c",node="line\\nnext \\xff é"} 1
)");
}

TEST(DoctorMetrics, an_unlisted_check_has_a_verdict) {
  doctor::Checkup checkup = checkup_with("hosts");
  checkup.unlisted = checkup_with("overrides").checks;
  EXPECT_TRUE(metrics_of(checkup).contains(sample("check_verdict", R"(check="hosts",verdict="pass")", 1)));
  EXPECT_TRUE(
      metrics_of(checkup).contains(sample("check_verdict", R"(check="overrides",verdict="pass")", 1)));
}

TEST(DoctorMetrics, a_node_in_maintenance_counts_for_the_verdict_but_not_as_a_finding) {
  doctor::Checkup checkup = checkup_with("hosts");
  checkup.checks.back().unknown("n1", "no route to host");
  checkup.checks.back().unknown("n2", "no route to host");
  checkup.measurements.nodes["n1"].in_maintenance = true;
  checkup.measurements.nodes["n2"].in_maintenance = false;
  const std::string text = metrics_of(checkup);
  EXPECT_TRUE(text.contains(sample("check_verdict", R"(check="hosts",verdict="pass")", 0)));
  EXPECT_TRUE(text.contains(sample("check_verdict", R"(check="hosts",verdict="unknown")", 1)));
  EXPECT_TRUE(text.contains(sample("check_findings", R"(check="hosts",verdict="unknown")", 1)));
}

TEST(DoctorMetrics, findings_about_ports_add_no_series) {
  doctor::Checkup checkup = checkup_with("works");
  const auto lines = std::ranges::count(metrics_of(checkup), '\n');
  for (int port = 0; port < 800; ++port) checkup.checks.back().fail("port" + std::to_string(port), "", "");
  EXPECT_EQ(std::ranges::count(metrics_of(checkup), '\n'), lines);
  EXPECT_TRUE(metrics_of(checkup).contains(sample("check_findings", R"(check="works",verdict="fail")", 800)));
}

TEST(DoctorMetrics, an_unknown_figure_has_no_sample) {
  doctor::Checkup checkup = checkup_with("hosts");
  checkup.measurements.nodes["n1"].reachable = false;
  EXPECT_TRUE(metrics_of(checkup).contains(sample("node_up", R"(node="n1")", 0)));
  EXPECT_FALSE(metrics_of(checkup).contains("_lag{"));
}

}  // namespace
}  // namespace kiln::render::doctor_metrics_test
