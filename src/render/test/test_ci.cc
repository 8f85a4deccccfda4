#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "checks/run.h"
#include "checks/test_run.h"
#include "render/picture.h"
#include "render/test/reachability.h"
#include "render/test/test_text.h"

// The forms of a test's result that pipelines read.

namespace kiln::render {
namespace {

std::string junit_case(const std::string& group, const std::string& name, const Span& place,
                       const std::vector<std::string>& failures) {
  std::string element =
      fmt::format(R"(    <testcase classname="{}" name="{}")", markup_text(group), markup_text(name));
  if (place.known())
    element += fmt::format(R"( file="{}" line="{}")", markup_text(std::string(place.file)), place.line);
  if (failures.empty()) return element + "/>\n";
  std::vector<std::string> lines;
  for (const std::string& failure : failures) lines.push_back(markup_text(failure));
  return element + fmt::format(">\n      <failure message=\"{}\">{}</failure>\n    </testcase>\n",
                               lines.front(), join(lines, "\n"));
}

}  // namespace

std::string test_junit(const checks::TestRun& run) {
  std::string cases;
  std::size_t count = 0;
  std::size_t failed = 0;
  const auto add = [&](const char* group, const std::string& name, const Span& place,
                       const std::vector<std::string>& failures) {
    cases += junit_case(run.cluster + '.' + group, name, place, failures);
    ++count;
    failed += failures.empty() ? 0 : 1;
  };
  std::vector<std::string> rejections;
  for (const health::RejectedRow& row : run.rejected) rejections.push_back(rejection_text(row));
  // Without checks, the report still needs one case.
  if (!rejections.empty() || run.checks.empty()) add("rows", "OVN accepts all rows", {}, rejections);
  for (const checks::CheckResult& check : run.checks)
    add("checks", check.traffic.title(), check.place, failure_lines(check));
  if (run.reachability && !run.reachability->undecided.empty())
    add("changes", "changes of traffic are decided", {},
        {"cannot decide: " + flow_text(run.reachability->undecided.front(), "->")});
  const std::string totals = fmt::format(R"(tests="{}" failures="{}" errors="0" time="{:.3f}")", count,
                                         failed, static_cast<double>(run.took.count()) / 1000);
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites {0}>\n  <testsuite name=\"kiln test {1}\" "
      "{0}>\n{2}  "
      "</testsuite>\n</testsuites>\n",
      totals, markup_text(run.cluster), cases);
}

Diags test_findings(const checks::TestRun& run) {
  Diags findings;
  for (const health::RejectedRow& row : run.rejected)
    findings.error("row-rejected", row.place, row.reason).help = row.fix;
  for (const checks::CheckResult& check : run.checks) {
    if (check.passed()) continue;
    Diag& diag =
        findings.error("check-failed", check.place,
                       "check \"" + check.traffic.title() + "\" failed: " + failure_lines(check).front());
    for (const checks::ProbeResult& result : check.probes) {
      if (check.is_expected(result) || !result.outcome.path || !result.outcome.path->decided_by) continue;
      const checks::Hop& hop = *result.outcome.path->decided_by;
      if (hop.place.known() && std::ranges::find(diag.notes, hop.place, &Note::span) == diag.notes.end())
        diag.notes.push_back({"decided by " + hop.title(), hop.place});
    }
  }
  return findings;
}

}  // namespace kiln::render
