#include "render/plan/risks.h"

#include <map>
#include <set>
#include <utility>

#include "base/text.h"
#include "model/plan_summary.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/plan/host_rows.h"
#include "render/plan_text_parts.h"

namespace kiln::render {
namespace {

/// One kind of risk, and the resources or steps that have it.
struct RiskGroup {
  std::string heading;  ///< "Cannot be undone [irreversible]"
  std::vector<HostRow> rows;
};

bool has_risk_tag(Risk risk) {
  return risk == Risk::quorum || risk == Risk::data_plane;
}

std::string risk_heading(const Step& step) {
  if (!has_risk_tag(step.risk))
    return step.irreversible ? "Cannot be undone " + tags_of(step) : "Restarts a service";
  const std::string effect =
      step.risk == Risk::quorum ? "Affects the quorum of a database" : "May interrupt traffic";
  return effect + (step.irreversible ? " and cannot be undone " : " ") + tags_of(step);
}

void add_lost_resources(const Plan& plan, Verb verb, const char* heading, std::size_t most_names,
                        std::vector<RiskGroup>& groups) {
  ChangeList changes = undescribed_changes(plan);
  std::set<ResourceId> kept;  // they stay on the host, unmanaged
  for (const Step& step : plan.steps)
    if (step.id.ends_with(":keep")) kept.insert(step.resources.begin(), step.resources.end());
  std::erase_if(changes,
                [&](const Change* change) { return change->verb != verb || kept.contains(change->id); });
  if (!changes.empty()) groups.push_back({heading, resource_rows(changes, most_names)});
}

void add_risky_steps(const Plan& plan, std::vector<RiskGroup>& groups) {
  std::map<std::pair<bool, Risk>, RiskGroup> by_severity;  // the worst is last
  for (const std::vector<Step>* steps : {&plan.steps, &plan.later.steps})
    for (const Step& step : *steps) {
      const std::vector<std::string> services = restarted_services(step);
      if (!step.irreversible && !has_risk_tag(step.risk) && services.empty()) continue;
      std::string title = step.title;
      if (!services.empty() && !title.contains("restart"))
        title += " (restarts " + join(services, ", ") + ')';
      if (steps == &plan.later.steps) title += " (later in the same apply)";
      RiskGroup& group = by_severity[{step.irreversible, has_risk_tag(step.risk) ? step.risk : Risk::none}];
      group.heading = risk_heading(step);
      group.rows.push_back({{step.host}, one_line(title)});
    }
  for (auto at = by_severity.rbegin(); at != by_severity.rend(); ++at)
    groups.push_back({at->second.heading, merge_rows(at->second.rows)});
}

std::string few_names(std::vector<std::string> names, std::size_t most) {
  if (const std::size_t total = names.size(); total > most) {
    names.resize(most);
    names.push_back("and " + std::to_string(total - most) + " more");
  }
  return join(names, ", ");
}

}  // namespace

Section losses_section(const std::vector<Loss>& losses, std::size_t most_names) {
  std::map<std::string, std::size_t> positions;
  std::vector<std::pair<const Loss*, std::vector<std::string>>>
      groups;  // of losses that differ only in the subject
  std::vector<std::string> refused;
  for (const Loss& loss : losses) {
    const std::string key =
        join({loss.loses, loss.cause, loss.fix, std::string(to_string(loss.status))}, "\n");
    const auto [at, is_new] = positions.try_emplace(key, groups.size());
    if (is_new) groups.emplace_back().first = &loss;
    groups[at->second].second.push_back(loss.subject);
    if (loss.status == Loss::Status::refused) refused.push_back(loss.subject);
  }
  List list;
  for (const auto& [loss, subjects] : groups) {
    ListItem& item = list.items.emplace_back(ListItem{
        .label = "! ",
        .text =
            one_line(name_ranges(subjects, most_names) +
                     (subjects.size() == 1 ? " loses " : ": each loses ") + loss->loses + ": " + loss->cause),
        .tone = Tone::bad});
    if (loss->status == Loss::Status::accepted) item.text += " (accepted)";
    if (loss->status == Loss::Status::deferred) item.text += " (avoided: the change is deferred)";
    if (!loss->fix.empty()) item.below.push_back({.text = one_line(loss->fix), .indent = 6});
  }
  if (!refused.empty())
    list.items.push_back({.text = one_line("kiln refuses this plan. To accept the losses, apply it with" +
                                           options_to_accept(refused))});
  return {.title = "Losses (in use now, and taken away)", .blocks = {std::move(list)}, .tone = Tone::bad};
}

Section risks_section(const Plan& plan, const Answers& answers, std::size_t most_names) {
  std::vector<RiskGroup> groups;
  if (!plan.impacts.empty() && plan.losses.empty()) {
    groups.push_back({"Interrupts ports and gateways that are in use", {}});
    for (const Impact& impact : plan.impacts)
      groups.back().rows.push_back(
          {{kCluster}, one_line(impact.effect + ": " + few_names(impact.names, most_names))});
  }
  add_lost_resources(plan, Verb::remove, "Deletes", most_names, groups);
  add_lost_resources(plan, Verb::replace, "Replaces", most_names, groups);
  add_risky_steps(plan, groups);
  List list;
  for (const RiskGroup& group : groups)
    list.items.push_back(
        {.text = group.heading + ':', .tone = Tone::warn, .below = host_items(group.rows, answers, 4)});
  return {.title = "Risks", .blocks = {std::move(list)}};
}

}  // namespace kiln::render
