#include "render/plan_markdown.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/text.h"
#include "render/line.h"
#include "render/markdown.h"
#include "render/plan_access.h"
#include "render/plan_risks.h"
#include "render/plan_text.h"
#include "render/plan_text_parts.h"
#include "render/plan_words.h"
#include "render/reachability.h"

namespace kiln::render {
namespace {

constexpr Style kStyle{.color = false, .utf8 = true, .width = 110};

/// Lines as they are; the fence is longer than any in them. `+` and `-` in front are coloured.
std::string fenced(const std::string& text) {
  std::string fence = "```";
  while (text.find(fence) != std::string::npos) fence += '`';
  std::string block = fence + "diff\n";
  for (const std::string& line : split(text, '\n'))
    if (!line.empty()) block += (line.starts_with("  ") ? line.substr(2) : line) + '\n';
  return block + fence + "\n\n";
}

std::string step_line(const Step& step) {
  const std::string tags = tags_of(step);
  return "- " + plain(step.title) + (tags.empty() ? "" : " **" + plain(tags) + "**") +
         (step.why.empty() ? ""
                           : ": " + plain(step.resources.size() > 1 ? join(step.why, ", ")
                                                                    : why_text(step, step.why.front()))) +
         '\n';
}

/// Shows as many rows as fit in `room` bytes, and starts with the number of the changes that do not.
void add_access(const Plan& plan, AccessChange::Effect effect, std::size_t room, Comment& comment) {
  constexpr std::size_t kFrameBytes = 250;  // the heading, the notice and the fences
  const std::vector<AccessRow> rows = access_rows(plan, effect);
  if (rows.empty()) return;
  std::string lines;
  std::size_t backticks = 0;  // Both fences may grow by as many.
  std::size_t left_out = 0;
  const AccessRow* above = nullptr;
  for (const AccessRow& row : rows) {
    const std::string text = access_row_text(row, above, kStyle);
    const std::size_t with_row = backticks + static_cast<std::size_t>(std::ranges::count(text, '`'));
    if (kFrameBytes + lines.size() + text.size() + (2 * with_row) > room) {
      left_out += row.count;
      continue;
    }
    lines += text;
    above = &row;
    backticks = with_row;
  }
  std::string text = fmt::format("#### {}\n\n", access_heading(effect));
  if (left_out > 0)
    text += fmt::format("**NOT SHOWN: {} did not fit in this comment. Run `kiln plan` to review them.**\n\n",
                        count_of(left_out, "change", "changes"));
  if (!lines.empty()) text += fenced(lines);
  if (!comment.add(text) && effect == AccessChange::Effect::opens) comment.end(text);
}

void add_risks(const Plan& plan, const Answers& answers, Comment& comment) {
  constexpr std::size_t kMostNames = 50;  // Longer rows of deletions could push the other risks out.
  const std::vector<RiskGroup> groups = risk_groups(plan, kMostNames);
  if (groups.empty()) return;
  comment.add("#### Risks\n\n");
  for (const RiskGroup& group : groups) {
    comment.add("- **" + plain(group.heading) + "**\n");
    for (const HostRow& one : group.rows)
      comment.add("  - " + plain(hosts_label(one.hosts, answers)) + ": " + plain(one.text) + '\n');
  }
  comment.end("\n");
}

void add_later_steps(const Plan& plan, Comment& comment) {
  std::string text;
  for (const Step& step : plan.later.steps)
    text += "- " + plain(host_text(step.host)) + ':' + step_line(step).substr(1);
  if (!text.empty())
    comment.add(fmt::format("#### {}\n\n{}\n", kLaterHeading, text), plan.later.steps.size());
}

std::string changes_in_comment(const Plan& plan, ChangeList changes, const Answers& answers) {
  if (!listing_cuts_updates(changes)) return listed_changes_text(changes, answers, kStyle, false, false);
  const auto deferred = std::ranges::stable_partition(
      changes, [](const Change* change) { return change->verb != Verb::defer; });
  return grouped_changes_text(plan, {changes.begin(), deferred.begin()}, answers, kStyle) +
         listed_changes_text({deferred.begin(), deferred.end()}, answers, kStyle, false, false);
}

/// One node's part: what changes there, and the steps in their order.
void add_node(const HostName& host, const Plan& plan, const std::set<ResourceId>& described,
              const Answers& answers, Comment& comment) {
  ChangeList changes;
  for (const Change& change : plan.changes)
    if (change.host == host) changes.push_back(&change);
  const auto steps = static_cast<std::size_t>(std::ranges::count(plan.steps, host, &Step::host));
  std::string begin =
      fmt::format("<details><summary>{}: {}, {}</summary>\n\n",
                  plain(host == kCluster ? "the databases" : host_text(host)),
                  count_of(changes.size(), "change", "changes"), count_of(steps, "step", "steps"));
  std::erase_if(changes, [&](const Change* change) { return described.contains(change->id); });
  for (const auto& [origin, same] : changes_by_origin(plan, changes))
    begin += (origin.empty() ? "" : "Changes " + plain(origin) + ":\n\n") +
             fenced(changes_in_comment(plan, same, answers));
  if (!comment.add(begin, steps)) return;
  for (const Step& step : plan.steps)
    if (step.host == host) comment.add(step_line(step), 1);
  comment.end(steps == 0 ? "</details>\n\n" : "\n</details>\n\n");
}

std::vector<HostName> hosts_of(const Plan& plan) {
  std::vector<HostName> hosts;
  for (const Change& change : plan.changes) hosts.push_back(change.host);
  for (const Step& step : plan.steps) hosts.push_back(step.host);
  std::ranges::sort(hosts, natural_less);
  const auto twice = std::ranges::unique(hosts);
  hosts.erase(twice.begin(), twice.end());
  return hosts;
}

}  // namespace

std::string plan_markdown(const Plan& plan, const Answers& answers, std::size_t most,
                          const checks::Reachability* reachability, const std::string& broken_checks) {
  Comment comment(most);
  std::string head = "<!-- kiln plan " + plain(plan.cluster) + " -->\n### kiln plan for " +
                     plain(plan.cluster) + ": " + verdict_text(plan) + "\n\n";
  if (!plan.empty()) {
    const PlanSummary sum = summarize(plan);
    head += fmt::format("{} to create, {} to update, {} to replace, {} to delete; {}, {}, {} irreversible.\n",
                        sum.create, sum.update, sum.replace, sum.remove, count_of(sum.steps, "step", "steps"),
                        count_of(sum.restarts, "restart", "restarts"), sum.irreversible);
    if (plan.later.incomplete) head += std::string(kTotalsAreMinimum) + '\n';
  }
  head += "Plan `" + plan.id + '`' + (plan.revision.empty() ? "" : " of commit `" + plan.revision + '`') +
          ", " + plain(answers_text(answers)) +
          (plan.part.empty() ? "" : ", **PARTIAL**: " + plain(plan.part)) + ".\n\n";
  comment.add(head);
  add_access(plan, AccessChange::Effect::opens,
             comment.room() - std::min(broken_checks.size(), comment.room() / 2), comment);
  if (!broken_checks.empty()) comment.add(broken_checks);
  for (const Finding& trouble : plan.troubles)
    comment.add("- **health problem:** " + plain(to_text(trouble)) + ". Fix: " + plain(trouble.fix) + '\n');
  for (const std::string& warning : plan.warnings) comment.add("- **warning:** " + plain(warning) + '\n');
  if (!plan.troubles.empty() || !plan.warnings.empty()) comment.add("\n");
  add_risks(plan, answers, comment);
  add_access(plan, AccessChange::Effect::closes, comment.room() / 2, comment);
  if (reachability) add_reachability(*reachability, kAfterApply, comment);
  add_later_steps(plan, comment);
  const std::set<ResourceId> described = described_resources(plan);
  for (const HostName& host : hosts_of(plan)) add_node(host, plan, described, answers, comment);
  if (comment.is_cut())
    comment.end(fmt::format(
        "**Truncated:** {} did not fit in this comment. Run `kiln plan -v` to see the whole plan.\n",
        count_of(comment.left_out(), "more step", "more steps")));
  return std::move(comment).text();
}

}  // namespace kiln::render
