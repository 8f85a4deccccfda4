#include "render/plan_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/plural.h"
#include "base/text.h"
#include "model/silence.h"
#include "render/line.h"
#include "render/plan_access.h"
#include "render/plan_risks.h"
#include "render/plan_text_parts.h"
#include "render/plan_words.h"

namespace kiln::render {
namespace {

/// Changes and steps may take this many lines before a more compact layout is used.
constexpr std::size_t kMostBodyLines = 38;
constexpr std::size_t kMostDeferredLines = 12;

std::size_t count_lines(const std::string& text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

/// A heading, the lines and an empty line; "" if there are no lines.
std::string plan_section(const std::string& heading, const std::string& lines, const Style& style) {
  return lines.empty() ? "" : hanging("", heading + ':', style, Tone::strong) + lines + '\n';
}

std::string header_text(const Plan& plan, const Answers& answers, const Style& style) {
  std::vector<std::string> facts;
  if (!plan.revision.empty()) facts.push_back("revision " + plan.revision);
  facts.push_back(answers_text(answers));
  // Its claims on hosts and in the northbound are no steps (docs/concepts/ownership.md).
  if (std::ranges::any_of(plan.steps, [](const Step& step) { return step.host != kController; }))
    facts.emplace_back("apply will take the lock");
  const std::string first = fmt::format("Plan {} for {}", plan.id, plan.cluster);
  const std::string part = plan.part.empty() ? "" : style.paint(Tone::warn, ", PARTIAL: " + plan.part);
  return style.paint(Tone::strong, first) + part + '\n' + hanging("  ", join(facts, ", "), style);
}

std::string summary_text(const Plan& plan, const Style& style) {
  const PlanSummary sum = summarize(plan);
  std::vector<std::string> parts;
  const auto part = [&](std::size_t count, const char* what) {
    if (count > 0) parts.push_back(fmt::format("{} to {}", count, what));
  };
  part(sum.create, "create");
  part(sum.update, "update");
  part(sum.replace, "replace");
  part(sum.remove, "delete");
  if (sum.defer > 0) parts.push_back(fmt::format("{} deferred", sum.defer));
  if (sum.unchanged > 0) parts.push_back(fmt::format("{} unchanged", sum.unchanged));
  if (plan.left_out > 0) parts.push_back(fmt::format("{} excluded", plan.left_out));
  const std::string steps = fmt::format("{}, {}, {} irreversible.", count_of(sum.steps, "step", "steps"),
                                        count_of(sum.restarts, "restart", "restarts"), sum.irreversible);
  return hanging("", join(parts, ", ") + ". " + steps, style, Tone::strong);
}

std::string later_text(const LaterRounds& later, const Answers& answers, const Style& style) {
  const std::string text =
      plan_section(kLaterHeading, grouped_steps_text(later.steps, answers, style), style);
  return later.incomplete ? text + hanging("", kTotalsAreMinimum, style) : text;
}

std::string no_changes_text(const Plan& plan, const Answers& answers, const Style& style) {
  const bool healthy = plan.troubles.empty();
  const std::string sentence =
      fmt::format("no changes: {} {}, {}{}", count_of(plan.unchanged, "resource is", "resources are"),
                  healthy ? "up to date" : "as configured", answers_text(answers),
                  healthy ? "" : "; UNHEALTHY: see the problems above");
  const std::string part = plan.part.empty() ? ""
                                             : fmt::format("; PARTIAL ({}): {} excluded", plan.part,
                                                           count_of(plan.left_out, "change", "changes"));
  return hanging("", sentence + part, style);
}

std::string warnings_text(const Plan& plan, const Style& style) {
  std::string text;
  for (const std::string& warning : plan.warnings)
    text += hanging("  warning: ", one_line(warning), style, Tone::warn);
  return text.empty() ? text : text + '\n';
}

std::string step_origins_text(const Plan& plan, const Style& style) {
  std::map<std::string, std::string> steps;  // by origin
  for (const Step& step : plan.steps)
    if (plan.origins.contains(step.id))
      steps[origin_text(plan, step)] +=
          hanging("  " + host_text(step.host) + "  ", one_line(step.title), style);
  std::string text;
  for (const auto& [origin, lines] : steps) text += plan_section("Steps " + origin, lines, style);
  return text;
}

std::string origin_words(const Plan& plan, Origin origin) {
  if (origin == Origin::drift) return "from drift";
  return "from commits since " + plan.since + (origin == Origin::both ? " and from drift" : "");
}

std::string deferred_section(const ChangeList& deferred, const Answers& answers, const Style& style,
                             bool verbose, bool full) {
  std::string lines = listed_changes_text(deferred, answers, style, verbose, full);
  if (!verbose && !full && count_lines(lines) > kMostDeferredLines)
    lines = grouped_deferred_text(deferred, answers, style);
  return plan_section("Deferred", lines, style);
}

/// One section for each origin. `lines_of` lays out the changes of a section.
template <typename LinesOf>
std::string change_sections(const std::vector<ChangesOfOrigin>& origins, const std::string& note,
                            const Style& style, LinesOf lines_of) {
  std::string text;
  for (const auto& [origin, changes] : origins)
    text += plan_section("Changes" + (origin.empty() ? "" : ' ' + origin) + note, lines_of(changes), style);
  return text;
}

/// The changes and the steps, in the most detailed layout that fits in `room` lines.
std::string changes_and_steps(const Plan& plan, const ChangeList& changes, const Answers& answers,
                              const Style& style, bool verbose, bool full, std::size_t room) {
  const auto fits = [&](const std::string& first, const std::string& second) {
    return count_lines(first) + count_lines(second) <= room;
  };
  const std::vector<ChangesOfOrigin> origins = changes_by_origin(plan, changes);
  const std::string listed = change_sections(origins, "", style, [&](const ChangeList& part) {
    return listed_changes_text(part, answers, style, verbose, full);
  });
  const std::string ordered =
      plan_section("Steps (those with the same number can run in parallel)", waves_text(plan, style), style);
  if (verbose)
    return listed + ordered + plan_section("Steps in detail", steps_text(plan, style), style) +
           step_origins_text(plan, style);
  // A list that ends in "and 50 more" could hide the one update that differs.
  const bool is_whole = !listing_cuts_updates(changes);
  if (full || (is_whole && fits(listed, ordered))) return listed + ordered;

  const std::string titles =
      plan_section("Steps (-v shows their order)", grouped_steps_text(plan.steps, answers, style), style);
  if (is_whole && fits(listed, titles)) return listed + titles;
  const auto group = [&](bool compact) {
    return change_sections(
        origins, " (grouped; -v lists every resource and step)", style,
        [&](const ChangeList& part) { return grouped_changes_text(plan, part, answers, style, compact); });
  };
  std::string grouped = group(false);
  if (!plan.access.empty() && !fits(grouped, "")) grouped = group(true);
  return grouped.empty() || fits(grouped, titles) ? grouped + titles : grouped;
}

std::string access_section(const Plan& plan, AccessChange::Effect effect, const Style& style, bool all) {
  std::string lines;
  const AccessRow* above = nullptr;
  for (const AccessRow& row : access_rows(plan, effect, !all)) {
    lines += access_row_text(row, above, style);
    above = &row;
  }
  return plan_section(access_heading(effect), lines, style);
}

}  // namespace

std::string troubles_text(const std::vector<Finding>& troubles, const Style& style) {
  if (troubles.empty()) return {};
  std::string text = style.paint(Tone::bad, "Health problems (configured, but not working):") + '\n';
  for (const Finding& trouble : troubles) {
    text += hanging("  ! ", one_line(to_text(trouble)), style, Tone::bad);
    text += hanging("      fix: ", one_line(trouble.fix), style);
  }
  return text + '\n';
}

std::string beside_text(const std::vector<Beside>& beside, const Style& style, bool verbose) {
  constexpr std::size_t kMostSet = 8;
  if (beside.empty()) return {};
  std::map<std::string, std::size_t> counts;
  for (const Beside& one : beside) ++counts[one.kind];
  std::vector<std::string> parts;
  for (const auto& [kind, count] : counts) parts.push_back(count_of(count, kind, plural_of(kind)));
  std::string text = hanging("unmanaged: ", join(parts, ", ") + (verbose ? "" : " (-v lists them)"), style);
  std::size_t shown = 0;
  std::size_t left = 0;
  for (const Beside& one : beside) {
    if (!verbose && !one.on_ours) continue;
    if (!verbose && shown == kMostSet) {
      ++left;
      continue;
    }
    ++shown;
    text +=
        hanging(one.on_ours ? "  on a managed object: " : "  ", one_line(one.kind + ' ' + one.text), style);
  }
  if (left > 0) text += hanging("  ", fmt::format("and {} more on managed objects", left), style);
  return text + '\n';
}

std::string release_notes_text(const std::vector<ReleaseNote>& notes, const Style& style, bool verbose) {
  constexpr std::size_t kMostNamed = 3;
  if (notes.empty()) return {};
  const auto touching = static_cast<std::size_t>(
      std::ranges::count_if(notes, [](const ReleaseNote& note) { return !note.touches.empty(); }));
  std::string text = hanging("release notes: ",
                             fmt::format("{} of {} {} this deployment{}", touching, notes.size(),
                                         touching == 1 ? "affects" : "affect",
                                         verbose || touching == notes.size() ? "" : " (-v lists the others)"),
                             style);
  for (const ReleaseNote& note : notes) {
    if (!verbose && note.touches.empty()) continue;
    std::vector<std::string> named = note.touches;
    if (!verbose && named.size() > kMostNamed) {
      named.resize(kMostNamed);
      named.push_back(fmt::format("{} more", note.touches.size() - kMostNamed));
    }
    const std::string here = named.empty() ? "" : " (affects: " + join(named, ", ") + ')';
    text += hanging(named.empty() ? "  " : "  ! ",
                    one_line(fmt::format("{}, {}: {}{}", note.release, note.kind, note.text, here)), style,
                    named.empty() ? Tone::plain : Tone::warn);
  }
  return text + '\n';
}

std::string verdict_text(const Plan& plan) {
  const std::size_t problems = plan.troubles.size();
  const std::string health =
      problems == 0 ? "" : ", " + count_of(problems, "health problem", "health problems");
  if (plan.empty()) return "nothing to change" + health;
  const std::size_t deferred = plan.deferred();
  const std::size_t made = plan.changes.size() - deferred;
  return count_of(made, "change", "changes") + (deferred == 0 ? "" : fmt::format(", {} deferred", deferred)) +
         health;
}

std::string origin_text(const Plan& plan, const Step& step) {
  const auto found = plan.origins.find(step.id);
  return found == plan.origins.end() ? "" : origin_words(plan, found->second);
}

std::string origin_text(const Plan& plan, const Change& change) {
  const auto found = plan.change_origins.find(change.id);
  return found == plan.change_origins.end() ? "" : origin_words(plan, found->second);
}

std::vector<ChangesOfOrigin> changes_by_origin(const Plan& plan, const ChangeList& changes) {
  std::map<std::string, ChangeList> by_origin;
  for (const Change* change : changes) by_origin[origin_text(plan, *change)].push_back(change);
  std::vector<ChangesOfOrigin> groups;
  for (auto& [origin, same] : by_origin) groups.push_back({origin, std::move(same)});
  return groups;
}

std::string answers_text(const Answers& answers) {
  if (answers.total == 0) return "northbound database reachable";
  std::string text =
      fmt::format("{} of {} reachable", answers.answered(), count_of(answers.total, "host", "hosts"));
  if (!answers.silent.empty()) text += fmt::format(" (unreachable: {})", hosts_in_short(answers.silent));
  return text;
}

std::string plan_text(const Plan& plan, const Answers& answers, const Style& style, bool verbose, bool full) {
  if (plan.empty())
    return warnings_text(plan, style) + troubles_text(plan.troubles, style) +
           beside_text(plan.beside, style, verbose) + no_changes_text(plan, answers, style);
  ChangeList changes;
  ChangeList deferred;
  for (const Change& change : plan.changes)
    (change.verb == Verb::defer ? deferred : changes).push_back(&change);
  const bool all = verbose || full;
  if (!all && !plan.access.empty()) changes = undescribed_changes(plan);
  const std::string above =
      header_text(plan, answers, style) + '\n' +
      access_section(plan, AccessChange::Effect::opens, style, all) + warnings_text(plan, style) +
      troubles_text(plan.troubles, style) + risks_text(plan, answers, style) +
      access_section(plan, AccessChange::Effect::closes, style, all) +
      deferred_section(deferred, answers, style, verbose, full) +
      release_notes_text(plan.release_notes, style, verbose) + beside_text(plan.beside, style, verbose);
  // Access changes take the place of other changes on the screen.
  const std::size_t room =
      kMostBodyLines - (plan.access.empty() ? 0 : std::min(count_lines(above), kMostBodyLines));
  return above + changes_and_steps(plan, changes, answers, style, verbose, full, room) +
         later_text(plan.later, answers, style) + summary_text(plan, style);
}

}  // namespace kiln::render
