#include "render/test/test_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "base/text.h"
#include "checks/probes/probe.h"
#include "model/finding.h"
#include "render/line.h"
#include "render/test/reachability.h"

namespace kiln::render {
namespace {

constexpr std::size_t kShownProbes = 5;

std::string probe_text(const checks::ProbeResult& result, Tone tone, const Style& style) {
  std::string text = hanging("      ", one_line(result.probe.text(style.arrow())), style, tone);
  const std::string cause = checks::cause_text(result.outcome);
  if (cause.empty() || !result.outcome.reason.empty())
    text += hanging("        ", one_line(checks::verdict_text(result.outcome)), style);
  return cause.empty() ? text : text + hanging("        ", one_line(cause), style);
}

std::string check_result_text(const checks::CheckResult& check, const Style& style, bool verbose) {
  const std::size_t failures = check.failures();
  std::string about = coverage_text(check);
  if (failures > 0)
    about =
        std::to_string(failures) + (check.connections > check.probes.size() ? " failed; " : " of ") + about;
  if (!check.passed()) about += ", " + check.place.text();
  std::string text = fmt::format(
      "  {} {} {}\n",
      style.paint(check.passed() ? Tone::good : Tone::bad, check.passed() ? style.tick() : style.cross()),
      one_line(check.traffic.title()), style.paint(Tone::dim, '(' + one_line(about) + ')'));
  for (const std::string& problem : check.problems)
    text += hanging("      cannot decide: ", one_line(problem), style);
  std::size_t shown = 0;
  for (const checks::ProbeResult& result : check.probes)
    if (verbose || (!check.is_expected(result) && shown++ < kShownProbes))
      text += probe_text(result, check.is_expected(result) ? Tone::plain : Tone::bad, style);
  if (shown > kShownProbes) text += fmt::format("      and {} more; -v lists all\n", shown - kShownProbes);
  for (const std::string& note : check.notes) text += hanging("      note: ", one_line(note), style);
  return text;
}

std::string hops_text(const char* heading, const std::vector<checks::Hop>& hops, const Style& style) {
  if (hops.empty()) return "";
  std::string text = std::string(heading) + ":\n";
  for (const checks::Hop& hop : hops) {
    text += hanging(hop.detail.empty() ? "  " : "    ",
                    one_line(hop.title_with_place() + (hop.detail.empty() ? "" : ": " + hop.detail)), style,
                    hop.drops ? Tone::bad : Tone::plain);
  }
  return text;
}

}  // namespace

std::string coverage_text(const checks::CheckResult& check) {
  return count_of(check.probes.size(), "probe", "probes") +
         (check.connections > check.probes.size()
              ? fmt::format(" {} for {} connections", check.probes.size() == 1 ? "stands" : "stand",
                            check.connections)
              : "");
}

std::string rejection_text(const health::RejectedRow& row) {
  const std::string place = row.place.text();
  if (row.resource.kind.empty()) return (place.empty() ? "" : place + ": ") + row.reason;
  return row.resource.text() + place_suffix(row.place) + ": " + row.reason;
}

std::vector<std::string> failure_lines(const checks::CheckResult& check) {
  std::vector<std::string> lines;
  for (const std::string& problem : check.problems) lines.push_back("cannot decide: " + problem);
  std::size_t shown = 0;
  for (const checks::ProbeResult& result : check.probes) {
    if (check.is_expected(result) || shown++ >= kShownProbes) continue;
    lines.push_back(checks::result_line(result));
  }
  if (shown > kShownProbes) lines.push_back(fmt::format("and {} more", shown - kShownProbes));
  return lines;
}

std::string failover_title(const checks::Failover& failover) {
  return failover.took
             ? fmt::format("Failover ({:.1f} s)", static_cast<double>(failover.took->count()) / 1000)
             : "Failover";
}

std::vector<std::string> failover_lines(const checks::Failover& failover) {
  std::vector<std::string> lines;
  for (const checks::GatewayChange& gateway : failover.gateways) lines.push_back(gateway.text());
  if (lines.empty()) lines.emplace_back("no gateway had to move");
  return lines;
}

std::string test_summary(const checks::TestRun& run) {
  const auto passed =
      static_cast<std::size_t>(std::ranges::count_if(run.checks, &checks::CheckResult::passed));
  std::string text = run.checks.empty() ? "the configuration has no [[checks]]"
                                        : count_of(passed, "check", "checks") + " passed";
  if (passed < run.checks.size()) text += fmt::format(", {} failed", run.checks.size() - passed);
  if (const auto undecided = std::ranges::count_if(run.checks, &checks::CheckResult::is_undecided);
      undecided > 0)
    text += fmt::format(", {} of them undecided", undecided);
  if (!run.rejected.empty()) text += "; OVN rejected " + count_of(run.rejected.size(), "row", "rows");
  if (run.rejected.empty() && run.checks.empty()) text += "; OVN accepted all rows";
  if (run.reachability && !run.reachability->undecided.empty())
    text += "; some changes of traffic are undecided";
  if (!run.down.empty()) text += "; down: " + join({run.down.begin(), run.down.end()}, ", ");
  return text;
}

std::string test_text(const checks::TestRun& run, const Style& style, bool verbose) {
  std::vector<std::string> sections;
  if (!run.rejected.empty()) sections.emplace_back("Rows that OVN rejects:\n");
  for (const health::RejectedRow& row : run.rejected) {
    sections.back() +=
        hanging("  " + std::string(style.cross()) + ' ', one_line(rejection_text(row)), style, Tone::bad);
    if (!row.fix.empty()) sections.back() += hanging("      fix: ", one_line(row.fix), style);
  }
  if (!run.down.empty()) {
    sections.push_back(failover_title(run.failover) + ":\n");
    for (const std::string& line : failover_lines(run.failover))
      sections.back() += hanging("  ", one_line(line), style);
  }
  if (!run.checks.empty()) sections.emplace_back("Checks:\n");
  std::size_t probes = 0;
  for (const checks::CheckResult& check : run.checks) {
    sections.back() += check_result_text(check, style, verbose);
    probes += check.probes.size();
  }
  if (!run.since.empty())
    sections.push_back(reachability_text(*run.reachability, "since " + run.since, style, verbose));
  sections.push_back(
      hanging("",
              fmt::format("{} ({} on OVN {}, {})", one_line(test_summary(run)),
                          count_of(probes, "probe", "probes"), run.version, duration_text(run.took)),
              style, run.passed() ? Tone::good : Tone::bad));
  return join(sections, "\n");
}

std::string trace_text(const checks::ProbeResult& result, const std::string& about, const Style& style) {
  const checks::Outcome& outcome = result.outcome;
  const checks::Path path = outcome.path.value_or(checks::Path{});
  std::string text = hanging("", one_line(result.probe.text(style.arrow())), style, Tone::strong) +
                     hanging("", about, style, Tone::dim) + '\n';
  text += hops_text("Request", path.request, style);
  if (!outcome.receiver.empty()) text += hanging("  arrives at ", one_line(outcome.receiver), style);
  text += hops_text("Reply", path.reply, style);
  if (!path.request.empty()) text += '\n';
  // The details of the cause are repeated only if they add to those of the listed hop.
  const auto is_listed = [&](const std::vector<checks::Hop>& hops) {
    return std::ranges::find(hops, path.decided_by) != hops.end();
  };
  const std::string cause = is_listed(path.request) || is_listed(path.reply)
                                ? checks::short_cause_text(outcome)
                                : checks::cause_text(outcome);
  const std::string verdict = checks::verdict_text(outcome);
  const std::string last = cause.empty() ? verdict : outcome.reason.empty() ? cause : verdict + "; " + cause;
  return text + hanging("", one_line(last), style,
                        outcome.verdict == checks::Verdict::allow ? Tone::good : Tone::bad);
}

}  // namespace kiln::render
