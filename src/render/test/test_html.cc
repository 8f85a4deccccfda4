#include <fmt/format.h>

#include <string>

#include "render/document/draw.h"
#include "render/html.h"
#include "render/test/reachability.h"
#include "render/test/test_text.h"

namespace kiln::render {

std::string test_html(const checks::TestRun& run, const std::string& made_at) {
  List problems;
  const auto problem = [&](std::string text) {
    problems.items.push_back({.label = "problem: ", .text = std::move(text), .tone = Tone::bad});
  };
  for (const health::RejectedRow& row : run.rejected) problem(rejection_text(row));
  Table table({"check", "result", "coverage"});
  for (const checks::CheckResult& check : run.checks) {
    for (const std::string& line : failure_lines(check)) problem(check.traffic.title() + ": " + line);
    table.row({check.traffic.title(), check.passed() ? "passed" : Table::Cell("failed", Tone::bad),
               coverage_text(check)});
  }
  const std::string reachability =
      run.reachability ? reachability_html(*run.reachability, run.since.empty() ? "" : "since " + run.since)
                       : "";
  return draw_html(
      {.command = "test",
       .cluster = run.cluster,
       .verdict = run.passed() ? "test passed" : "test failed",
       .tone = run.passed() ? Tone::good : Tone::bad,
       .about = fmt::format("Tested {} on OVN {}: {}.", made_at, run.version, test_summary(run)),
       .sections = {
           {"Problems", {problems}}, {"Checks", {table}}, {"Reachability", {Figure{reachability}}}}});
}

}  // namespace kiln::render
