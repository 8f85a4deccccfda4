#include <fmt/format.h>

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "render/host_rows.h"
#include "render/html.h"
#include "render/html_page.h"
#include "render/instance_groups.h"
#include "render/name_ranges.h"
#include "render/picture.h"
#include "render/picture_html.h"
#include "render/plan_access.h"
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
  for (const std::string& warning : plan.warnings) list.warning("warning:", warning);
  return list.html();
}

std::string access_html(const Plan& plan, AccessChange::Effect effect) {
  std::string rows;
  for (const AccessRow& row : access_rows(plan, effect)) {
    const auto cell = [](const std::string& value) {
      return element("td", value.empty() ? "" : verbatim_html(value));
    };
    std::string title = element("b", markup_text(row.subject)) + markup_text(row.key);
    for (const std::string* note : {&row.place, &row.others})
      if (!note->empty()) title += "<br>" + element("small", markup_text(*note));
    rows += element("tr", element("td", title) + cell(row.before) + cell(row.after));
  }
  if (rows.empty()) return "";
  return "<table class=\"diff\"><tr><th>change</th><th>before</th><th>after</th></tr>\n" + rows +
         "</table>\n";
}

std::string risks_html(const Plan& plan, const Answers& answers) {
  std::string groups;
  for (const RiskGroup& group : risk_groups(plan, kAllNames)) {
    std::string rows;
    for (const HostRow& row : group.rows)
      rows +=
          element("li", element("b", markup_text(hosts_label(row.hosts, answers))) + message_html(row.text));
    groups += element("li", toned("warn", group.heading) + element("ul", rows));
  }
  return groups.empty() ? "" : element("ul", groups);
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

/// `shown` has the values. `others` names the changes that it stands for too.
std::string change_html(const Plan& plan, const Change& change, const Change& shown,
                        const std::string& others, bool open) {
  std::vector<std::string> notes;
  if (change.span.known()) notes.push_back(change.span.text());
  if (!change.shorthand.empty()) notes.push_back(change.shorthand);
  if (std::string origin = origin_text(plan, change); !origin.empty()) notes.push_back(std::move(origin));
  std::string title =
      change_title_html(change.verb, change.id) + ' ' + element("small", markup_text(join(notes, ", ")));
  const std::string body = message_html(change.why) + diff_html(shown) +
                           (others.empty() ? "" : element("p", element("small", markup_text(others))));
  if (body.empty()) return "<div class=\"change\">" + title + "</div>\n";
  return fmt::format("<details{}>{}{}</details>\n", open ? " open" : "", element("summary", title), body);
}

std::string updates_html(const Plan& plan, const ChangeList& changes) {
  std::string html;
  for (const auto& [origin, same] : changes_by_origin(plan, changes))
    for (const EqualChanges& equal : equal_changes(plan, same)) {
      std::vector<std::string> names;
      for (const Change* change : equal.changes) names.push_back(change->id.name);
      html += change_html(plan, *equal.changes.front(), shared_change(equal),
                          other_instances_text(names, equal.are_identical), true);
    }
  return html;
}

/// A few changes are open. Many are closed, in one entry for each kind.
std::string listed_html(const Plan& plan, const ChangeList& changes, const char* tone) {
  constexpr std::size_t kMostOpen = 10;
  const bool are_few = changes.size() <= kMostOpen;
  std::map<std::string, ChangeList> by_kind;
  for (const Change* change : changes) by_kind[are_few ? "" : change->id.kind].push_back(change);
  std::string html;
  for (const auto& [kind, same] : by_kind) {
    std::string entries;
    std::vector<std::string> names;
    for (const Change* change : same) {
      entries += change_html(plan, *change, *change, "", are_few);
      names.push_back(change->id.name);
    }
    const std::string title = toned(tone, std::string(verb_text(same.front()->verb))) +
                              markup_text(fmt::format(" {} {} ", same.size(), kind)) +
                              element("small", markup_text(name_ranges(std::move(names), kMostOpen)));
    html +=
        are_few || same.size() == 1
            ? entries
            : element("details", element("summary", title) + "<div class=\"change\">" + entries + "</div>");
  }
  return html;
}

/// The changes that can destroy something come first. Deferred changes are closed, because the list of
/// problems has their causes.
std::string changes_html(const Plan& plan) {
  std::map<Verb, ChangeList> by_verb;
  for (const Change* change : undescribed_changes(plan)) by_verb[change->verb].push_back(change);
  std::string html = listed_html(plan, by_verb[Verb::remove], "bad") +
                     updates_html(plan, by_verb[Verb::replace]) + updates_html(plan, by_verb[Verb::update]) +
                     listed_html(plan, by_verb[Verb::create], "good");
  for (const Change& change : plan.changes)
    if (change.verb == Verb::defer) html += change_html(plan, change, change, "", false);
  return html;
}

}  // namespace

std::string plan_html(const Plan& plan, const Answers& answers, const Desired& desired,
                      const survey::Status* status, const std::string& made_at,
                      const std::string& reachability, const std::string& broken_checks,
                      const Graphviz& graphviz) {
  Page page;
  page.add(access_heading(AccessChange::Effect::opens), access_html(plan, AccessChange::Effect::opens));
  page.add("Checks", broken_checks);
  page.add("Problems", plan_problems_html(plan));
  page.add("Risks", risks_html(plan, answers));
  page.add(access_heading(AccessChange::Effect::closes), access_html(plan, AccessChange::Effect::closes));
  page.add("Changes", changes_html(plan));
  page.add("Reachability", reachability);
  page.add("Picture", picture_html(make_picture(desired, status, &plan), graphviz));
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
