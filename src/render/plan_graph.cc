#include "render/plan_graph.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "render/line.h"
#include "render/plan/words.h"

namespace kiln::render {
namespace {

/// DOT escapes with a backslash and reads HTML entities. Mermaid has entities of its own, and reads HTML.
std::string label_of(const Step& step, GraphFormat format) {
  std::string label;
  for (const char c : one_line(host_text(step.host) + ": " + step.title)) {
    if (format == GraphFormat::mermaid && std::string_view("\"#&<>`\\").contains(c))
      label += fmt::format("#{};", int{c});
    else if (c == '"' || c == '\\')
      label += {'\\', c};
    else if (c == '&')
      label += "&amp;";
    else
      label += c;
  }
  return label;
}

/// Direct needs that no other need of the step leads to.
std::vector<std::size_t> shown_needs(const std::vector<std::set<std::size_t>>& before,
                                     const std::vector<std::size_t>& direct) {
  std::vector<std::size_t> shown;
  for (const std::size_t need : direct)
    if (std::ranges::none_of(direct, [&](std::size_t other) { return before[other].contains(need); }))
      shown.push_back(need);
  return shown;
}

std::vector<std::vector<std::size_t>> edges_of(const Plan& plan) {
  std::map<std::string, std::size_t> index;
  std::vector<std::set<std::size_t>> before(plan.steps.size());
  std::vector<std::vector<std::size_t>> edges;
  for (std::size_t at = 0; at < plan.steps.size(); ++at) {
    std::vector<std::size_t> direct;
    for (const StepNeed& need : plan.steps[at].needs)
      if (const auto found = index.find(need.step); found != index.end()) direct.push_back(found->second);
    for (const std::size_t need : direct) {
      before[at].insert(need);
      before[at].insert(before[need].begin(), before[need].end());
    }
    edges.push_back(shown_needs(before, direct));
    index.emplace(plan.steps[at].id, at);
  }
  return edges;
}

}  // namespace

std::string plan_graph(const Plan& plan, GraphFormat format) {
  const auto edges = edges_of(plan);
  const bool dot = format == GraphFormat::dot;
  std::string text = dot ? "digraph plan {\n  rankdir=LR;\n  node [shape=box];\n" : "flowchart LR\n";
  for (std::size_t at = 0; at < plan.steps.size(); ++at)
    text += fmt::format(fmt::runtime(dot ? "  s{} [label=\"{}\"{}];\n" : "  s{}[\"{}\"]{}\n"), at,
                        label_of(plan.steps[at], format),
                        dot && plan.steps[at].irreversible ? ", penwidth=3" : "");
  for (std::size_t at = 0; at < plan.steps.size(); ++at)
    for (const std::size_t need : edges[at])
      text += fmt::format(fmt::runtime(dot ? "  s{} -> s{};\n" : "  s{} --> s{}\n"), need, at);
  return dot ? text + "}\n" : text;
}

}  // namespace kiln::render
