#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "render/html.h"
#include "render/html_page.h"
#include "render/picture.h"
#include "render/plan_risks.h"
#include "render/plan_text.h"
#include "render/plan_text_parts.h"
#include "render/plan_words.h"

namespace kiln::render {
namespace {

/// Lists each cause of a deferral once. Changes that only wait for another deferred change are left out.
std::string plan_problems_html(const Plan& plan) {
  HtmlProblems list;
  list.add(plan.troubles);
  std::map<std::string, std::vector<std::string>> deferred;  // resource ids by cause
  for (const Change& change : plan.changes)
    if (change.verb == Verb::defer && !change.waits) deferred[change.why].push_back(change.id.text());
  for (const auto& [why, ids] : deferred)
    list.warning("deferred:",
                 fmt::format("{}{}: {}", ids.front(),
                             ids.size() > 1 ? fmt::format(" and {} more", ids.size() - 1) : "", why));
  for (const Impact& impact : plan.impacts) list.warning("in use:", impact_text(impact, impact.names.size()));
  for (const std::string& warning : plan.warnings) list.warning("warning:", warning);
  return list.html();
}

std::string steps_html(const Plan& plan) {
  std::map<std::string, std::size_t> numbers;
  std::string items;
  for (const Step& step : plan.steps) {
    const std::size_t number = numbers.emplace(step.id, numbers.size() + 1).first->second;
    std::string lines;
    const auto add = [&](const std::string& word, const std::string& text) {
      lines += element("li", word + ' ' + message_html(text));
    };
    for (const std::string& why : step.why) add("reason:", why_text(step, why));
    for (const StepNeed& need : step.needs) {
      if (!numbers.contains(need.step)) continue;
      const std::string reason = reason_text(need);
      add(fmt::format("after <a href=\"#step{0}\">step {0}</a>", numbers.at(need.step)),
          reason.empty() ? "" : "because " + reason);
    }
    for (const Gate& guard : step.guards) add("only if", describe(guard.condition));
    for (const Action& action : step.actions) add("action:", describe(action));
    for (const Gate& gate : step.gates) add("wait until", describe(gate.condition));
    const std::string summary = element("b", markup_text(host_text(step.host))) + message_html(step.title) +
                                ' ' + toned("warn", tags_of(step));
    items += fmt::format("<li id=\"step{}\">{}</li>\n", number,
                         element("details", element("summary", summary) + element("ul", lines)));
  }
  return items.empty() ? "" : element("ol", items);
}

std::string diff_html(const Change& change) {
  std::string rows;
  for (const AttributeChange& attribute : change.attributes) {
    const auto cell = [&](const std::optional<AttributeValue>& value) {
      return element("td", value ? verbatim_html(attribute_value_text(change.id.kind, attribute.path, *value))
                                 : element("small", "not set"));
    };
    rows += element("tr", element("td", markup_text(attribute_name_text(change.id.kind, attribute.path))) +
                              cell(attribute.from) + cell(attribute.to));
  }
  if (rows.empty()) return "";
  return "<table class=\"diff\"><tr><th>attribute</th><th>before</th><th>after</th></tr>\n" + rows +
         "</table>\n";
}

/// Diffs are open, except those of the many resources that a large plan creates. Deferred changes are closed,
/// because the list of problems has their causes.
std::string changes_html(const Plan& plan) {
  constexpr std::ptrdiff_t kMostOpenCreations = 10;
  const bool few_creations =
      std::ranges::count(plan.changes, Verb::create, &Change::verb) <= kMostOpenCreations;
  std::map<int, std::string> by_risk;
  for (const Change& change : plan.changes) {
    std::vector<std::string> notes;
    if (change.span.known()) notes.push_back(change.span.text());
    if (!change.shorthand.empty()) notes.push_back(change.shorthand);
    if (std::string origin = origin_text(plan, change); !origin.empty()) notes.push_back(std::move(origin));
    const std::string title =
        change_title_html(change.verb, change.id) + ' ' + element("small", markup_text(join(notes, ", ")));
    const std::string body = message_html(change.why) + diff_html(change);
    const bool open = change.verb == Verb::create ? few_creations : change.verb != Verb::defer;
    by_risk[risk_rank(change.verb)] += body.empty()
                                           ? "<div class=\"change\">" + title + "</div>\n"
                                           : fmt::format("<details{}>{}{}</details>\n", open ? " open" : "",
                                                         element("summary", title), body);
  }
  std::string html;
  for (const auto& [rank, changes] : by_risk) html += changes;
  return html;
}

}  // namespace

std::string plan_html(const Plan& plan, const Answers& answers, const Desired& desired,
                      const survey::Status* status, const std::string& made_at,
                      const std::string& reachability, const std::string& broken_checks) {
  Page page;
  page.add("Checks", broken_checks);
  page.add("Problems", plan_problems_html(plan));
  page.add("Changes", changes_html(plan));
  page.add("Reachability", reachability);
  page.add("Picture", picture_html(make_picture(desired, status, &plan)));
  page.add("Steps", steps_html(plan));
  std::string later;
  for (const Step& step : plan.later.steps)
    later += table_row({host_text(step.host), step.title, tags_of(step)}, !step.irreversible);
  page.add(kLaterHeading, html_table({"node", "step", "risk"}, later));
  if (status) add_status(*status, page);
  const PlanSummary sum = summarize(plan);
  return page.text(
      plan.cluster, verdict_text(plan),
      plan.well()             ? "good"
      : plan.troubles.empty() ? "warn"
                              : "bad",
      fmt::format("Plan {}{}, created {}; {}. {}, {}, {} irreversible.{}{}", plan.id,
                  plan.revision.empty() ? "" : " of commit " + plan.revision, made_at, answers_text(answers),
                  count_of(sum.steps, "step", "steps"), count_of(sum.restarts, "restart", "restarts"),
                  sum.irreversible, plan.later.incomplete ? std::string(" ") + kTotalsAreMinimum : "",
                  plan.part.empty() ? "" : " Partial plan: " + plan.part + '.'));
}

}  // namespace kiln::render
