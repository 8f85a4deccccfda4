#include "render/report_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/text.h"
#include "render/document/draw.h"
#include "render/line.h"
#include "render/plan/notices.h"
#include "render/plan/plan_text.h"
#include "render/plan/words.h"
#include "render/plan_text_parts.h"
#include "render/readiness.h"

namespace kiln::render {
namespace {

constexpr std::size_t kShownRemaining = 20;

std::size_t count(const std::vector<StepReport>& steps, StepStatus status) {
  return static_cast<std::size_t>(std::ranges::count(steps, status, &StepReport::status));
}

std::string step_text(const StepReport& step, const Style& style) {
  std::string line = fmt::format("  {} {}{}{}", mark_of(step.status, style), host_text(step.host),
                                 step.host.empty() ? "" : "  ", one_line(step.title));
  if (step.status == StepStatus::done) line += fmt::format(" ({})", duration_text(step.took));
  line += '\n';
  for (const std::string& part : split(step.text, '\n')) line += hanging("      ", one_line(part), style);
  return line;
}

/// What remains, but for changes and troubles.
std::span<const std::string> others_of(const Report& report) {
  return std::span(report.remaining).subspan(report.changes.size() + report.troubles.size());
}

std::size_t deferred_in(const Report& report) {
  return static_cast<std::size_t>(std::ranges::count(report.changes, Verb::defer, &Change::verb));
}

/// The same as the next plan would show.
std::string remaining_text(const Report& report, const Style& style, bool verbose) {
  const std::span<const std::string> others = others_of(report);
  // If no step ran, the plan just above lists the deferred changes.
  const bool is_in_plan = report.steps.empty() && deferred_in(report) == report.changes.size();
  if ((report.changes.empty() || is_in_plan) && others.empty()) return "";
  std::string text = "Differences that remain after the apply:\n";
  text += listed_changes_text(change_list(report.changes), {report.silent.size(), report.silent}, style,
                              verbose, false);
  const std::size_t shown = std::min(others.size(), kShownRemaining);
  for (const std::string& line : others.first(shown)) text += hanging("  - ", one_line(line), style);
  if (shown < others.size()) text += fmt::format("  and {} more\n", others.size() - shown);
  return text;
}

std::string list_of_checks(const std::vector<StepReport>& checks, const Style& style) {
  std::string text;
  for (const StepReport& check : checks) text += step_text(check, style);
  return text;
}

/// The figures that `kiln history` shows too, then the time of the verification, which the journal lacks.
std::string counts_text(const Report& report, const Style& style) {
  if (report.steps.empty()) return "";
  Duration in_steps = report.rounds.empty() ? report.took : Duration{0};
  for (const ReportedRound& round : report.rounds) in_steps += round.took;
  std::string text = hanging("",
                             run_counts_text({.steps = report.steps.size(),
                                              .done = count(report.steps, StepStatus::done),
                                              .failed = count(report.steps, StepStatus::failed),
                                              .skipped = count(report.steps, StepStatus::skipped),
                                              .not_started = count(report.steps, StepStatus::not_started),
                                              .mutations = report.mutations,
                                              .took = in_steps}),
                             style);
  if (report.rounds.size() > 1) {
    text += hanging(
        "", fmt::format("in {} rounds, which `kiln history` lists as separate runs:", report.rounds.size()),
        style);
    for (const ReportedRound& round : report.rounds)
      text += hanging(
          "  plan " + round.plan_id + "  ",
          run_counts_text(
              {.steps = round.steps, .done = round.done, .mutations = round.mutations, .took = round.took}),
          style);
  }
  const std::string waited = duration_text(report.waited_for_hosts);
  if (report.took <= in_steps) return text + hanging("", "kiln waited " + waited + " for hosts", style);
  return text + hanging("",
                        fmt::format("verification took {} more; kiln waited {} for hosts in total",
                                    duration_text(report.took - in_steps), waited),
                        style);
}

/// "steps 1-40 of 83 are done", where what is done comes first; else "40 of 83 steps are done".
std::string in_place(const std::vector<StepReport>& steps) {
  const std::size_t done = count(steps, StepStatus::done);
  if (done == 1 && steps.front().status == StepStatus::done)
    return fmt::format("step 1 of {} is done", steps.size());
  const auto first =
      std::ranges::find_if(steps, [](const auto& step) { return step.status != StepStatus::done; });
  const bool in_order = static_cast<std::size_t>(first - steps.begin()) == done;
  if (in_order) return fmt::format("steps 1-{} of {} are done", done, steps.size());
  return fmt::format("{} of {} steps {} done", done, steps.size(), done == 1 ? "is" : "are");
}

/// "2 resources still differ, 1 health problem remains"
std::string remains(const Report& report) {
  std::vector<std::string> parts;
  const auto add = [&](std::size_t number, const char* one, const char* several) {
    if (number > 0) parts.push_back(count_of(number, one, several));
  };
  const std::size_t put_off = deferred_in(report);
  add(report.changes.size() - put_off, "resource still differs", "resources still differ");
  add(put_off, "change is deferred", "changes are deferred");
  add(report.troubles.size(), "health problem remains", "health problems remain");
  if (parts.empty())
    add(others_of(report).size(), "problem remains", "problems remain");
  else
    add(others_of(report).size(), "other problem remains", "other problems remain");
  return join(parts, ", ");
}

/// Where the checks passed, if some did so only in a sandbox.
std::string evidence_text(const std::vector<StepReport>& checks) {
  const auto passed_on = [&](Evidence evidence) {
    return std::ranges::count_if(checks, [&](const StepReport& check) {
      return check.status == StepStatus::done && check.evidence == evidence;
    });
  };
  if (passed_on(Evidence::sandbox) == 0) return "";
  return fmt::format(" ({} passed on the hosts, {} on a sandbox copy)", passed_on(Evidence::hosts),
                     passed_on(Evidence::sandbox));
}

std::string checks_sentence(const std::vector<StepReport>& checks) {
  const std::size_t failed = count(checks, StepStatus::failed);
  const std::size_t skipped = count(checks, StepStatus::skipped);
  return (failed == 0 ? count_of(checks.size() - skipped, "check", "checks") + " passed"
                      : fmt::format("{} of {} failed", failed, count_of(checks.size(), "check", "checks"))) +
         (skipped == 0 ? "" : fmt::format(", {} skipped", skipped)) + evidence_text(checks);
}

std::string rollback_text(const Rollback& rollback, const Style& style) {
  std::string text;
  for (const std::string& line : rollback.kept)
    text += hanging("not restored: ", one_line(line), style, Tone::warn);
  return rollback.checks.empty()
             ? text
             : text + "Checks after the rollback:\n" + list_of_checks(rollback.checks, style);
}

std::string rollback_sentence(const Rollback& rollback) {
  if (!rollback.restored)
    return "a check broke, and the rollback failed: " + one_line(rollback.error) +
           "; run the same command again to retry";
  if (!rollback.error.empty())
    return "a check broke, and the rows were rolled back, but " + one_line(rollback.error) +
           "; hosts are not rolled back";
  return "a check broke, so the rows were rolled back, and it passes again";
}

}  // namespace

std::string run_counts_text(const RunCounts& counts) {
  std::string text = fmt::format("{}: {} done", count_of(counts.steps, "step", "steps"), counts.done);
  const auto part = [&](std::size_t number, const char* word) {
    if (number > 0) text += fmt::format(", {} {}", number, word);
  };
  part(counts.failed, "failed");
  part(counts.skipped, "skipped");
  part(counts.not_started, "not started");
  return text + fmt::format("; {} sent to hosts; took {}", count_of(counts.mutations, "action", "actions"),
                            duration_text(counts.took));
}

std::string mark_of(StepStatus status, const Style& style) {
  switch (status) {
    case StepStatus::done:
      return style.paint(Tone::good, style.tick());
    case StepStatus::failed:
      return style.paint(Tone::bad, style.cross());
    case StepStatus::skipped:
      return style.paint(Tone::warn, "skipped");
    case StepStatus::not_started:
      return style.paint(Tone::dim, "not started");
  }
  return "";
}

std::string last_sentence(const Report& report) {
  if (report.rollback) return rollback_sentence(*report.rollback);
  const std::string again = "run the same command again to resume";
  const std::size_t done = count(report.steps, StepStatus::done);
  if (done < report.steps.size()) {
    if (report.mutations == 0) return "nothing was changed";
    if (report.taken_back() == TakenBack::yes)
      return "the failed step was rolled back; fix the cause before you try again";
    if (report.taken_back() == TakenBack::failed)
      return "the rollback of the failed step is not confirmed; run `journalctl -u kiln-guard` on the "
             "console of that host";
    if (done == 0) return "no step is complete, but hosts may have been changed; " + again;
    return in_place(report.steps) + "; " + again;
  }
  const std::string all = done == 0   ? "there was nothing to do"
                          : done == 1 ? "1 step done"
                                      : fmt::format("all {} steps done", done);
  if (report.interrupted) return all + ", but the result was not verified; " + again;
  const bool passed = count(report.checks, StepStatus::failed) == 0;
  if (done == 0 && !report.remaining.empty())
    return "nothing was changed; " + remains(report) + (passed ? "" : ", " + checks_sentence(report.checks));
  if (!report.remaining.empty()) {
    const std::string next = report.by_hand == report.remaining.size() ? "this needs a manual fix, see above"
                             : deferred_in(report) > 0
                                 ? "resolve the cause shown above, then run the same command again"
                                 : again;
    return fmt::format("{}, but {}{}; {}", all, remains(report),
                       passed ? "" : ", " + checks_sentence(report.checks), next);
  }
  if (report.checks.empty()) return all + ", no differences remain";
  return fmt::format("{}, no differences remain, {}{}", all, passed ? "" : "but ",
                     checks_sentence(report.checks));
}

std::string report_text(const Report& report, const Style& style, bool verbose,
                        const std::vector<Finding>& told) {
  std::string steps;
  for (const StepReport& step : report.steps) {
    const bool shown = step.status == StepStatus::failed || step.status == StepStatus::skipped;
    if (verbose || shown) steps += step_text(step, style);
  }
  std::vector<std::string> sections{steps, counts_text(report, style),
                                    remaining_text(report, style, verbose)};
  if (report.troubles != told) sections.push_back(draw_text(troubles_section(report.troubles), style));
  sections.push_back(draw_text(readiness_section(report.readiness), style));
  if (!report.checks.empty()) sections.push_back("Checks:\n" + list_of_checks(report.checks, style));
  if (report.rollback) sections.push_back(rollback_text(*report.rollback, style));
  sections.emplace_back();
  for (const std::string& line : report.advice) sections.back() += one_line(line) + '\n';
  if (report.interrupted)
    sections.emplace_back("interrupted: kiln waited for the running steps and started no new ones\n");
  sections.push_back(hanging("", last_sentence(report), style, report.succeeded() ? Tone::good : Tone::bad));
  std::erase(sections, "");
  return join(sections, "\n");
}

std::string checks_text(const std::vector<StepReport>& checks, const Style& style) {
  if (checks.empty()) return "the configuration has no [[checks]], so nothing was verified\n";
  const bool passed = count(checks, StepStatus::done) == checks.size();
  return list_of_checks(checks, style) + '\n' +
         hanging("", checks_sentence(checks), style, passed ? Tone::good : Tone::bad);
}

}  // namespace kiln::render
