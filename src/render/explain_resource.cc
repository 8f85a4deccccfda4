#include "render/explain_resource.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>

#include "base/text.h"
#include "model/finding.h"
#include "render/line.h"
#include "render/plan/words.h"

namespace kiln::render {
namespace {

std::string labelled_line(std::string_view label, const std::string& text) {
  return fmt::format("  {:<8} {}\n", label, one_line(text));
}

/// As in a plan, the contents of a file are not shown.
std::string shown_value(const ResourceId& id, const std::string& path,
                        const std::optional<AttributeValue>& value) {
  if (!value) return "(none)";
  const std::string text = to_text(*value);
  if (text.contains('\n')) return '(' + count_of(text.size(), "byte", "bytes") + ')';
  return attribute_value_text(id.kind, path, *value);
}

std::string attribute_lines(std::string_view label, const Change& change) {
  std::string text;
  for (const AttributeChange& attribute : change.attributes)
    text += labelled_line(
        label,
        fmt::format("{}: {} -> {}{}", attribute_name_text(change.id.kind, attribute.path),
                    shown_value(change.id, attribute.path, attribute.from),
                    shown_value(change.id, attribute.path, attribute.to), place_suffix(attribute.span)));
  return text;
}

std::string with_reason(const std::string& step, const StepNeed& need) {
  const std::string reason = reason_text(need);
  return reason.empty() ? step : step + ": " + reason;
}

std::string causes_of(const Plan& plan, const Step& step) {
  std::string text;
  for (const ResourceId& id : step.resources) {
    const auto change = std::ranges::find(plan.changes, id, &Change::id);
    if (change == plan.changes.end()) continue;
    text += labelled_line(
        "for", fmt::format("{} {}{}", verb_text(change->verb), id.text(), place_suffix(change->span)));
    text += attribute_lines("because", *change);
  }
  return text;
}

bool is_step_of(const Step& step, const ResourceId& id) {
  return std::ranges::find(step.resources, id) != step.resources.end();
}

}  // namespace

std::string resource_explained(const Plan& plan, const ResourceId& id) {
  std::string problems;
  for (const Finding& trouble : plan.troubles)
    if (trouble.resource == id)
      problems += labelled_line("problem", trouble.host + ": " + trouble.evidence) +
                  labelled_line("fix", trouble.fix);
  const auto change = std::ranges::find(plan.changes, id, &Change::id);
  if (change == plan.changes.end()) {
    const bool has_steps =
        std::ranges::any_of(plan.steps, [&](const Step& step) { return is_step_of(step, id); });
    return problems.empty() && !has_steps ? "" : one_line(id.text()) + ": no change\n" + problems;
  }
  const std::string verb = change->verb == Verb::defer ? "deferred" : std::string(verb_text(change->verb));
  return one_line(fmt::format("{}: {}{}", id.text(), verb, place_suffix(change->span))) + '\n' +
         labelled_line("on", host_text(change->host)) +
         (change->why.empty() ? "" : labelled_line("because", change->why)) +
         attribute_lines("changes", *change) + problems;
}

std::string step_explained(const Plan& plan, const std::string& id) {
  const auto found = std::ranges::find(plan.steps, id, &Step::id);
  if (found == plan.steps.end()) return {};
  const Step& step = *found;
  std::string text = one_line(fmt::format("{}: {}", step.id, step.title)) + '\n';
  text += labelled_line("on", host_text(step.host));
  text += labelled_line("risk",
                        fmt::format("{}{}", to_string(step.risk), step.irreversible ? ", irreversible" : ""));
  text += causes_of(plan, step);
  for (const StepNeed& need : step.needs) text += labelled_line("after", with_reason(need.step, need));
  if (step.pool_limits.depth > 1)
    text += labelled_line(
        "pool", fmt::format("{}: at most {} steps run at a time", step.pool, step.pool_limits.depth));
  else if (!step.pool.empty())
    text += labelled_line("pool", step.pool + ": one step runs at a time");
  for (const Gate& guard : step.guards) text += labelled_line("only if", describe(guard.condition));
  for (const Action& action : step.actions) text += labelled_line("action", describe(action));
  for (const Gate& gate : step.gates)
    text += labelled_line(
        "until", fmt::format("{}{}, within {} s", describe(gate.condition),
                             gate.host == step.host || gate.host == kCluster ? "" : " on " + gate.host,
                             gate.deadline.count() / 1000));
  for (const Step& other : plan.steps)
    for (const StepNeed& need : other.needs)
      if (need.step == step.id) text += labelled_line("before", with_reason(other.id, need));
  return text;
}

std::string steps_explained(const Plan& plan, const ResourceId& id, bool verbose) {
  std::string text;
  for (const Step& step : plan.steps) {
    if (!is_step_of(step, id)) continue;
    text += verbose ? '\n' + step_explained(plan, step.id)
                    : labelled_line(
                          "step", step.id + ": " + step.title + (step.irreversible ? " [irreversible]" : ""));
  }
  for (const Step& step : plan.later.steps)
    if (is_step_of(step, id))
      text += labelled_line("later", step.title + " (expected in a later round of the apply)");
  return text;
}

std::vector<std::string> similar_ids(const Plan& plan, const std::string& id) {
  constexpr std::size_t kMostSuggested = 10;
  std::vector<std::string> known;
  for (const Change& change : plan.changes) known.push_back(change.id.text());
  for (const Finding& trouble : plan.troubles) known.push_back(trouble.resource.text());
  for (const Step& step : plan.steps) known.push_back(step.id);
  std::vector<std::string> similar;
  const auto add = [&](const std::string& candidate) {
    if (similar.size() < kMostSuggested && std::ranges::find(similar, candidate) == similar.end())
      similar.push_back(candidate);
  };
  for (const std::string& candidate : known)
    if (candidate.contains(id)) add(candidate);
  for (const std::string& candidate : near_names(id, known)) add(candidate);
  if (!similar.empty()) return similar;
  // A plan may print a group of ids as one, such as chassis/n1..n47.
  const std::string kind = id.substr(0, id.find('/')) + '/';
  for (const std::string& candidate : known)
    if (candidate.starts_with(kind)) add(candidate);
  return similar;
}

}  // namespace kiln::render
