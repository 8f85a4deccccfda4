#include <fmt/format.h>

#include <string>

#include "render/html.h"
#include "render/html_page.h"
#include "render/reachability.h"
#include "render/test_text.h"

namespace kiln::render {

std::string test_html(const checks::TestRun& run, const std::string& made_at) {
  HtmlProblems problems;
  for (const health::RejectedRow& row : run.rejected) problems.problem(rejection_text(row));
  std::string rows;
  for (const checks::CheckResult& check : run.checks) {
    for (const std::string& line : failure_lines(check))
      problems.problem(check.traffic.title() + ": " + line);
    rows += table_row({check.traffic.title(), check.passed() ? "passed" : "failed", coverage_text(check)},
                      check.passed());
  }
  Page page;
  page.add("Problems", problems.html());
  page.add("Checks", html_table({"check", "result", "coverage"}, rows));
  if (run.reachability)
    page.add("Reachability",
             reachability_html(*run.reachability, run.since.empty() ? "" : "since " + run.since));
  return page.text(run.cluster, run.passed() ? "test passed" : "test failed", run.passed() ? "good" : "bad",
                   fmt::format("Tested {} on OVN {}: {}.", made_at, run.version, test_summary(run)));
}

}  // namespace kiln::render
