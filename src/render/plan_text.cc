#include "render/plan_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/text.h"
#include "model/silence.h"
#include "render/line.h"
#include "render/plan_text_parts.h"

namespace kiln::render {
namespace {

std::string header_text(const Plan& plan, const Answers& answers, const Style& style) {
  std::vector<std::string> facts;
  if (!plan.revision.empty()) facts.push_back("revision " + plan.revision);
  facts.push_back(answers_text(answers));
  // Its claims on hosts and in the northbound are no steps (docs/decisions/0020-the-lease.md).
  if (std::ranges::any_of(plan.steps, [](const Step& step) { return step.host != kController; }))
    facts.emplace_back("applied under a lease");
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
  part(sum.remove, "remove");
  if (sum.defer > 0) parts.push_back(fmt::format("{} deferred", sum.defer));
  if (sum.unchanged > 0) parts.push_back(fmt::format("{} unchanged", sum.unchanged));
  if (plan.left_out > 0) parts.push_back(fmt::format("{} left out", plan.left_out));
  const std::string steps = fmt::format("{}, {}, {} irreversible.", count_of(sum.steps, "step", "steps"),
                                        count_of(sum.restarts, "restart", "restarts"), sum.irreversible);
  return hanging("", join(parts, ", ") + ". " + steps, style, Tone::strong);
}

std::string later_text(const LaterRounds& later, const Style& style) {
  std::string text;
  for (const Step& step : later.steps) {
    const std::string tags = tags_of(step);
    text += hanging("  " + step.host + "  ", one_line(step.title) + (tags.empty() ? "" : ' ' + tags), style);
  }
  if (!text.empty()) text = hanging("", std::string(kLaterHeading) + ':', style, Tone::strong) + text + '\n';
  return later.incomplete ? text + hanging("", kTotalsAreMinimum, style) : text;
}

std::string no_changes_text(const Plan& plan, const Answers& answers, const Style& style) {
  const std::size_t broken = plan.troubles.size();
  const std::string sentence =
      fmt::format("no changes: {} as {}, {}{}", count_of(plan.unchanged, "resource is", "resources are"),
                  broken == 0 ? "wanted" : "written", answers_text(answers),
                  broken == 0 ? "" : "; NOT ALL OF IT WORKS: see above");
  const std::string part = plan.part.empty() ? ""
                                             : fmt::format("; PARTIAL ({}): {} left out", plan.part,
                                                           count_of(plan.left_out, "change", "changes"));
  return hanging("", sentence + part, style);
}

std::string warnings_text(const Plan& plan, const Style& style) {
  std::string text;
  for (const std::string& warning : plan.warnings)
    text += hanging("  warning: ", one_line(warning), style, Tone::warn);
  return text.empty() ? text : text + '\n';
}

std::string origins_text(const Plan& plan, const Style& style) {
  std::map<std::string, std::string> steps;  // by origin
  for (const Step& step : plan.steps)
    if (plan.origins.contains(step.id))
      steps[origin_text(plan, step)] += hanging("  " + step.host + "  ", one_line(step.title), style);
  std::string text;
  for (const auto& [origin, lines] : steps)
    text += style.paint(Tone::strong, "Steps " + origin + ':') + '\n' + lines + '\n';
  return text;
}

std::string plural_of(const std::string& word) {
  const bool hisses = word.ends_with("ch") || word.ends_with("sh") || word.ends_with("s");
  if (word.ends_with("cy")) return word.substr(0, word.size() - 1) + "ies";
  return word + (hisses ? "es" : "s");
}

}  // namespace

std::string troubles_text(const std::vector<Trouble>& troubles, const Style& style) {
  if (troubles.empty()) return {};
  std::string text = style.paint(Tone::bad, "As written, and does not work:") + '\n';
  for (const Trouble& trouble : troubles) {
    text += hanging("  ! ", one_line(to_text(trouble)), style, Tone::bad);
    text += hanging("      mend: ", one_line(trouble.mend), style);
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
  std::string text =
      hanging("beside kiln's: ", join(parts, ", ") + (verbose ? "" : " (-v lists them)"), style);
  std::size_t shown = 0;
  std::size_t left = 0;
  for (const Beside& one : beside) {
    if (!verbose && !one.on_ours) continue;
    if (!verbose && shown == kMostSet) {
      ++left;
      continue;
    }
    ++shown;
    text += hanging(one.on_ours ? "  on kiln's own: " : "  ", one_line(one.kind + ' ' + one.text), style);
  }
  if (left > 0) text += hanging("  ", fmt::format("and {} more on kiln's own", left), style);
  return text + '\n';
}

std::string release_notes_text(const std::vector<ReleaseNote>& notes, const Style& style, bool verbose) {
  constexpr std::size_t kMostNamed = 3;
  if (notes.empty()) return {};
  const auto touching = static_cast<std::size_t>(
      std::ranges::count_if(notes, [](const ReleaseNote& note) { return !note.touches.empty(); }));
  std::string text = hanging("release notes: ",
                             fmt::format("{} of {} on this way touch what is here{}", touching, notes.size(),
                                         verbose || touching == notes.size() ? "" : " (-v lists the others)"),
                             style);
  for (const ReleaseNote& note : notes) {
    if (!verbose && note.touches.empty()) continue;
    std::vector<std::string> named = note.touches;
    if (!verbose && named.size() > kMostNamed) {
      named.resize(kMostNamed);
      named.push_back(fmt::format("{} more", note.touches.size() - kMostNamed));
    }
    const std::string here = named.empty() ? "" : " (here: " + join(named, ", ") + ')';
    text += hanging(named.empty() ? "  " : "  ! ",
                    one_line(fmt::format("{}, {}: {}{}", note.release, note.kind, note.text, here)), style,
                    named.empty() ? Tone::plain : Tone::warn);
  }
  return text + '\n';
}

std::string verdict_text(const Plan& plan) {
  const std::size_t broken = plan.troubles.size();
  const std::string works =
      broken == 0 ? "" : fmt::format(", and {} not work", count_of(broken, "thing does", "things do"));
  if (plan.empty()) return "nothing to change" + works;
  const std::size_t deferred = plan.deferred();
  const std::size_t made = plan.changes.size() - deferred;
  return count_of(made, "change", "changes") + (deferred == 0 ? "" : fmt::format(", {} put off", deferred)) +
         works;
}

std::string origin_text(const Plan& plan, const Step& step) {
  const auto found = plan.origins.find(step.id);
  if (found == plan.origins.end()) return "";
  if (found->second == Origin::drift) return "from drift";
  return "from what changed since " + plan.since + (found->second == Origin::both ? ", and from drift" : "");
}

std::string answers_text(const Answers& answers) {
  std::string text =
      fmt::format("{} of {} answered", answers.answered(), count_of(answers.total, "host", "hosts"));
  if (!answers.silent.empty()) text += fmt::format(" ({} did not)", hosts_in_short(answers.silent));
  return text;
}

std::string plan_text(const Plan& plan, const Answers& answers, const Style& style, bool verbose, bool full) {
  if (plan.empty())
    return warnings_text(plan, style) + troubles_text(plan.troubles, style) +
           beside_text(plan.beside, style, verbose) + no_changes_text(plan, answers, style);
  std::string text = header_text(plan, answers, style) + '\n' + warnings_text(plan, style);
  text += troubles_text(plan.troubles, style) + release_notes_text(plan.release_notes, style, verbose) +
          beside_text(plan.beside, style, verbose);
  if (!plan.changes.empty()) text += changes_text(plan.changes, answers, style, verbose, full) + '\n';
  if (!plan.steps.empty()) text += (verbose ? steps_text(plan, style) : waves_text(plan, style)) + '\n';
  return text + origins_text(plan, style) + later_text(plan.later, style) + summary_text(plan, style);
}

}  // namespace kiln::render
