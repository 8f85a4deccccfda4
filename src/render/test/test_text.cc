#include "render/test/test_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "checks/probes/probe.h"
#include "model/finding.h"
#include "render/document/document.h"
#include "render/document/draw.h"
#include "render/line.h"
#include "render/table.h"
#include "render/test/reachability.h"

namespace kiln::render {
namespace {

constexpr std::size_t kShownProbes = 5;

std::string probe_text(const checks::ProbeResult& result, Tone tone, const Style& style,
                       const std::string& indent = "      ") {
  std::string text = hanging(indent, one_line(result.probe.text(style.arrow())), style, tone);
  const std::string cause = checks::cause_text(result.outcome);
  if (cause.empty() || !result.outcome.reason.empty() ||
      (tone == Tone::bad && result.outcome.placements.size() == 1))
    text += hanging(indent + "  ", one_line(checks::verdict_text(result.outcome)), style);
  return cause.empty() ? text : text + hanging(indent + "  ", one_line(cause), style);
}

/// "6 probes", or "14 probes stand for 312 connections".
std::string coverage_text(const checks::CheckResult& check) {
  return count_of(check.probes.size(), "probe", "probes") +
         (check.connections > check.probes.size()
              ? fmt::format(" {} for {} connections", check.probes.size() == 1 ? "stands" : "stand",
                            check.connections)
              : "");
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

/// "2 checks passed, 1 failed; OVN rejected 1 row".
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

Section failover_section(const checks::Failover& failover) {
  List moves;
  for (const checks::GatewayChange& gateway : failover.gateways)
    moves.items.push_back({.text = gateway.text()});
  if (moves.items.empty()) moves.items.push_back({.text = "no gateway had to move"});
  const std::string took =
      failover.took ? fmt::format(" ({:.1f} s)", static_cast<double>(failover.took->count()) / 1000) : "";
  return {.title = "Failover" + took, .blocks = {std::move(moves)}, .tone = Tone::plain};
}

List failed_checks(const checks::TestRun& run) {
  List failed;
  for (const checks::CheckResult& check : run.checks) {
    if (check.passed()) continue;
    failed.items.push_back({.label = "failed:", .text = check.traffic.title(), .tone = Tone::bad});
    for (const std::string& line : failure_lines(check)) failed.items.back().below.push_back({.text = line});
  }
  return failed;
}

/// `results` are those of the checks, in as much detail as the format has room for.
Document test_document(const checks::TestRun& run, std::vector<SectionBlock> results, const Style& style,
                       bool whole) {
  List rejected;
  for (const health::RejectedRow& row : run.rejected) {
    rejected.items.push_back(
        {.label = std::string(style.cross()) + ' ', .text = rejection_text(row), .tone = Tone::bad});
    if (!row.fix.empty()) rejected.items.back().below = {{.label = "fix: ", .text = row.fix, .indent = 6}};
  }
  std::vector<Section> sections{
      {.title = "Rows that OVN rejects", .blocks = {std::move(rejected)}, .tone = Tone::plain}};
  if (!run.down.empty()) sections.push_back(failover_section(run.failover));
  sections.push_back({.title = "Checks", .blocks = std::move(results), .tone = Tone::plain});
  const std::string when = run.since.empty() ? "" : "since " + run.since;
  if (run.reachability)
    std::ranges::move(reachability_sections(*run.reachability, when, style, whole),
                      std::back_inserter(sections));
  return {.command = "test",
          .cluster = run.cluster,
          .verdict = run.passed() ? "passed" : "failed",
          .tone = run.passed() ? Tone::good : Tone::bad,
          .about = fmt::format("{} (OVN {}).", test_summary(run), run.version),
          .sections = std::move(sections)};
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

std::string test_text(const checks::TestRun& run, const Style& style, bool verbose) {
  Listing results;
  std::size_t probes = run.reachability ? run.reachability->probes : 0;
  for (const checks::CheckResult& check : run.checks) {
    results.lines += check_result_text(check, style, verbose);
    probes += check.probes.size();
  }
  Document document = test_document(run, {std::move(results)}, style, verbose);
  const std::string totals =
      fmt::format("{} ({} on OVN {}, {})", test_summary(run), count_of(probes, "probe", "probes"),
                  run.version, duration_text(run.took));
  document.sections.push_back({.title = "", .blocks = {Paragraph{totals, document.tone}}, .ends_text = true});
  return draw_text(document, style);
}

std::string test_markdown(const checks::TestRun& run, std::size_t most) {
  return draw_markdown(test_document(run, {failed_checks(run)}, kMarkdownStyle, false), most);
}

std::string test_html(const checks::TestRun& run, const std::string& made_at) {
  Table table({"check", "result", "coverage"});
  for (const checks::CheckResult& check : run.checks)
    table.row({check.traffic.title(), check.passed() ? "passed" : Table::Cell("failed", Tone::bad),
               coverage_text(check)});
  Document document = test_document(run, {failed_checks(run), std::move(table)}, kMarkdownStyle, true);
  document.verdict = "test " + document.verdict;
  document.about += " Tested " + made_at + '.';
  return draw_html(document);
}

std::string trace_text(const checks::Trace& result, const std::string& about, const Style& style) {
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
  text +=
      hanging("", one_line(last), style, outcome.verdict == checks::Verdict::allow ? Tone::good : Tone::bad);
  for (const std::string& note : outcome.assumptions) text += hanging("note: ", one_line(note), style);
  if (!result.others.empty()) text += "\nOther connections between these ends differ:\n";
  for (const checks::ProbeResult& other : result.others) text += probe_text(other, Tone::strong, style, "  ");
  return text;
}

}  // namespace kiln::render
