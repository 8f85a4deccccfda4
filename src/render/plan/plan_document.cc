#include "render/plan/plan_document.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/plan_summary.h"
#include "model/state.h"
#include "render/document/document.h"
#include "render/document/draw.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/plan/access.h"
#include "render/plan/broken_checks.h"
#include "render/plan/host_rows.h"
#include "render/plan/notices.h"
#include "render/plan/plan_text.h"
#include "render/plan/port_names.h"
#include "render/plan/risks.h"
#include "render/plan/words.h"
#include "render/plan_text_parts.h"
#include "render/style.h"
#include "render/test/reachability.h"

namespace kiln::render {
namespace {

using Sections = std::vector<Section>;

/// Changes and steps may take this many lines before a more compact layout is used.
constexpr std::size_t kMostScreenLines = 38;
constexpr std::size_t kMostCommentLines = 400;
constexpr std::size_t kMostDeferredLines = 12;
/// A comment omits whole rows, so a row of deletions must not be too long for it.
constexpr std::size_t kMostNamesInComment = 50;

std::size_t count_lines(const std::string& text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

Sections operator+(Sections first, Sections second) {
  std::ranges::move(second, std::back_inserter(first));
  return first;
}

Sections detail_section(std::string title, SectionBlock block) {
  return {{.title = std::move(title), .blocks = {std::move(block)}, .is_detail = true}};
}

class PlanBuilder {
 public:
  PlanBuilder(const Plan& plan, const Answers& answers, const PlanOptions& options, PlanRoom room,
              const Style& style)
      : plan_(plan), answers_(answers), options_(options), room_(room), style_(style) {}

  /// The sections of every format, in their order.
  [[nodiscard]] Document build(const Figure& picture) const {
    Document document = frame();
    Sections& sections = document.sections;
    const std::size_t most_names = room_ == PlanRoom::comment ? kMostNamesInComment : kAllNames;
    sections.push_back(losses_section(plan_.losses, most_names));
    sections.push_back(totals());
    sections.push_back(access("Admits more traffic", AccessChange::Effect::opens));
    if (options_.broken != nullptr) sections.push_back(broken_checks_section(*options_.broken, style_));
    sections.push_back(warnings_section(plan_.warnings));
    sections.push_back(troubles_section(plan_.troubles));
    sections.push_back(risks_section(plan_, answers_, most_names));
    sections.push_back(access("Admits less traffic", AccessChange::Effect::closes));
    sections = std::move(sections) + reachability();
    sections.push_back({.title = "Deferred", .blocks = {deferred()}});
    sections.push_back(release_notes_section(plan_.release_notes, options_.verbose));
    sections.push_back(beside_section(plan_.beside, options_.verbose));
    auto [changes, steps] = changes_and_steps(lines_left(document));
    sections = std::move(sections) + std::move(changes);
    sections.push_back({.title = "Picture", .blocks = {picture}});
    sections = std::move(sections) + std::move(steps) +
               detail_section(kLaterHeading, grouped_steps(plan_.later.steps, answers_));
    if (plan_.empty()) sections.push_back({.title = "", .blocks = {Paragraph{no_changes()}}});
    return document;
  }

 private:
  [[nodiscard]] bool lists_all() const { return options_.verbose || options_.full; }

  [[nodiscard]] Document frame() const {
    std::vector<std::string> facts;
    if (!plan_.revision.empty()) facts.push_back("revision " + plan_.revision);
    facts.push_back(answers_text(answers_));
    // Its claims on hosts and in the northbound are no steps (docs/guarantees.md).
    if (std::ranges::any_of(plan_.steps, [](const Step& step) { return step.host != kController; }))
      facts.emplace_back("apply will take the lock");
    const std::string part = plan_.part.empty() ? "" : ", PARTIAL: " + plan_.part;
    const std::string header =
        style_.paint(Tone::strong, fmt::format("Plan {} for {}", plan_.id, plan_.cluster)) +
        style_.paint(Tone::warn, part) + '\n' + hanging("  ", join(facts, ", "), style_);
    const Tone working = plan_.empty() ? Tone::good : Tone::warn;
    return {.command = "plan",
            .cluster = plan_.cluster,
            .verdict = verdict(),
            .tone = plan_.troubles.empty() ? working : Tone::bad,
            .about = fmt::format("Plan {}{}, {}.", plan_.id, part, join(facts, ", ")),
            .text_header = {plan_.empty() ? "" : header}};
  }

  /// "3 changes, 1 deferred"
  [[nodiscard]] std::string verdict() const {
    const std::size_t deferred = plan_.deferred();
    std::string text =
        plan_.empty() ? "nothing to change" : count_of(plan_.changes.size() - deferred, "change", "changes");
    if (deferred > 0) text += fmt::format(", {} deferred", deferred);
    if (!plan_.losses.empty()) text += ", " + count_of(plan_.losses.size(), "loss", "losses");
    if (!plan_.troubles.empty())
      text += ", " + count_of(plan_.troubles.size(), "health problem", "health problems");
    return text;
  }

  [[nodiscard]] Section totals() const {
    if (plan_.empty()) return {};
    const PlanSummary sum = summarize(plan_);
    std::vector<std::string> parts;
    for (const auto& [count, what] :
         {std::pair(sum.create, "to create"), std::pair(sum.update, "to update"),
          std::pair(sum.replace, "to replace"), std::pair(sum.remove, "to delete"),
          std::pair(sum.defer, "deferred"), std::pair(sum.unchanged, "unchanged"),
          std::pair(plan_.left_out, "excluded")})
      if (count > 0) parts.push_back(fmt::format("{} {}", count, what));
    const std::string text =
        fmt::format("{}. {}, {}, {} irreversible.", join(parts, ", "), count_of(sum.steps, "step", "steps"),
                    count_of(sum.restarts, "restart", "restarts"), sum.irreversible);
    return {
        .title = "",
        .blocks = {Paragraph{plan_.later.incomplete ? kTotalsAreMinimum : ""}, Paragraph{text, Tone::strong}},
        .ends_text = true};
  }

  [[nodiscard]] std::string no_changes() const {
    const bool healthy = plan_.troubles.empty();
    std::string sentence =
        fmt::format("no changes: {} {}, {}{}", count_of(plan_.unchanged, "resource is", "resources are"),
                    healthy ? "up to date" : "as configured", answers_text(answers_),
                    healthy ? "" : "; UNHEALTHY: see the problems above");
    if (plan_.part.empty()) return sentence;
    return fmt::format("{}; PARTIAL ({}): {} excluded", sentence, plan_.part,
                       count_of(plan_.left_out, "change", "changes"));
  }

  [[nodiscard]] Section access(const char* title, AccessChange::Effect effect) const {
    return {.title = title, .blocks = {access_rows(plan_, effect, !lists_all())}};
  }

  [[nodiscard]] Sections reachability() const {
    if (options_.reachability == nullptr) return {};
    return reachability_sections(*options_.reachability, kAfterApply, style_,
                                 options_.verbose || room_ == PlanRoom::page);
  }

  [[nodiscard]] SectionBlock deferred() const {
    ChangeList changes = change_list(plan_.changes);
    std::erase_if(changes, [](const Change* change) { return change->verb != Verb::defer; });
    if (room_ == PlanRoom::page) return folded_deferrals(changes);
    const std::string lines = listed_changes_text(changes, answers_, style_, options_.verbose, options_.full);
    const bool fits = lists_all() || count_lines(lines) <= kMostDeferredLines;
    return Listing{fits ? lines : grouped_deferred_text(changes, answers_, style_)};
  }

  [[nodiscard]] std::size_t lines_of(const Sections& sections) const {
    std::size_t lines = 0;
    for (const Section& section : sections)
      if (const std::string text = section.ends_text ? "" : draw_text(section, style_); !text.empty())
        lines += count_lines(text) + 1;
    return lines;
  }

  /// Access changes take the place of other changes on the screen.
  [[nodiscard]] std::size_t lines_left(const Document& above) const {
    if (room_ != PlanRoom::screen) return kMostCommentLines;
    if (plan_.access.empty() || lists_all()) return kMostScreenLines;
    const std::size_t taken = count_lines(above.text_header.lines) + 1 + lines_of(above.sections);
    return kMostScreenLines - std::min(taken, kMostScreenLines);
  }

  [[nodiscard]] Sections step_origins() const {
    std::map<std::string, List> by_origin;
    for (const Step& step : plan_.steps)
      if (plan_.origins.contains(step.id))
        by_origin[origin_text(plan_, step)].items.push_back(
            {.label = host_text(step.host) + "  ", .text = step.title});
    Sections sections;
    for (auto& [origin, steps] : by_origin)
      sections = std::move(sections) + detail_section("Steps " + origin, std::move(steps));
    return sections;
  }

  /// Both in the most detailed layout that fits in `most` lines.
  [[nodiscard]] std::pair<Sections, Sections> changes_and_steps(std::size_t most) const {
    ChangeList changes = lists_all() ? change_list(plan_.changes) : undescribed_changes(plan_);
    std::erase_if(changes, [](const Change* change) { return change->verb == Verb::defer; });
    const std::deque<Change> copies = name_ports(changes, plan_.address_owners);
    std::map<std::string, ChangeList> by_origin;
    for (const Change* change : changes) by_origin[origin_text(plan_, change->id)].push_back(change);
    const auto lay_out = [&](const std::string& note, auto block_of) {
      Sections sections;
      for (const auto& [origin, part] : by_origin)
        sections = std::move(sections) +
                   detail_section("Changes" + (origin.empty() ? "" : ' ' + origin) + note, block_of(part));
      return sections;
    };
    if (room_ == PlanRoom::page)
      return {lay_out("", [&](const ChangeList& part) { return folded_changes(plan_, part); }),
              {steps_in_detail(plan_, "Steps")}};

    const Sections listed = lay_out("", [&](const ChangeList& part) {
      return Listing{listed_changes_text(part, answers_, style_, options_.verbose, options_.full)};
    });
    const Sections ordered = detail_section("Steps (those with the same number can run in parallel)",
                                            Listing{waves_text(plan_, style_)});
    if (options_.verbose)
      return {listed, ordered + Sections{steps_in_detail(plan_, "Steps in detail")} + step_origins()};
    // A list that ends in "and 50 more" could hide the one update that differs.
    const bool is_whole = !listing_cuts_updates(changes);
    if (options_.full || (is_whole && lines_of(listed) + lines_of(ordered) <= most)) return {listed, ordered};

    const Sections titles =
        detail_section("Steps (-v shows their order)", grouped_steps(plan_.steps, answers_));
    if (is_whole && lines_of(listed) + lines_of(titles) <= most) return {listed, titles};
    const auto group = [&](bool compact) {
      return lay_out(" (grouped; -v lists every resource and step)", [&](const ChangeList& part) {
        return Listing{grouped_changes_text(plan_, part, answers_, style_, compact)};
      });
    };
    Sections grouped = group(false);
    if (!plan_.access.empty() && lines_of(grouped) > most) grouped = group(true);
    const bool has_steps =
        room_ == PlanRoom::comment || grouped.empty() || lines_of(grouped) + lines_of(titles) <= most;
    return {grouped, has_steps ? titles : Sections()};
  }

  const Plan& plan_;
  const Answers& answers_;
  const PlanOptions& options_;
  PlanRoom room_;
  Style style_;
};

}  // namespace

Document plan_document(const Plan& plan, const Answers& answers, const PlanOptions& options, PlanRoom room,
                       const Style& style, const Figure& picture) {
  return PlanBuilder(plan, answers, options, room, style).build(picture);
}

}  // namespace kiln::render
