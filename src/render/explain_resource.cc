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
#include "render/plan_graph.h"

namespace kiln::render {
namespace {

/// One line in the layout of step_explained().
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

std::string change_lines(const Change& change) {
  std::string text = labelled_line("on", host_text(change.host));
  if (!change.why.empty()) text += labelled_line("because", change.why);
  for (const AttributeChange& attribute : change.attributes)
    text += labelled_line(
        "changes",
        fmt::format("{}: {} -> {}{}", attribute_name_text(change.id.kind, attribute.path),
                    shown_value(change.id, attribute.path, attribute.from),
                    shown_value(change.id, attribute.path, attribute.to), place_suffix(attribute.span)));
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
         change_lines(*change) + problems;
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
