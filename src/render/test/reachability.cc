#include "render/test/reachability.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "render/document/document.h"
#include "render/document/draw.h"
#include "render/name_ranges.h"
#include "render/picture.h"

namespace kiln::render {
namespace {

std::string no_change_text(const checks::Reachability& reachability, const std::string& when) {
  const bool is_all = reachability.changed_checks.empty() && reachability.not_compared.empty();
  return (is_all ? "No traffic" : "No compared connection") + (" is newly allowed or denied " + when + '.');
}

std::string cell_html(const checks::MatrixCell& cell) {
  if (!cell.tested) return "<td><small>not tested</small></td>";
  std::vector<std::string> lines;
  for (const std::string& service : cell.allowed) lines.push_back(markup_text(service));
  if (lines.empty()) lines.emplace_back("<small>none</small>");
  for (const std::string& service : cell.newly_allowed)
    lines.push_back("<ins class=\"warn\">newly allowed: " + markup_text(service) + "</ins>");
  for (const std::string& service : cell.newly_denied)
    lines.push_back("<del class=\"bad\">newly denied: " + markup_text(service) + "</del>");
  const bool changed = !cell.newly_allowed.empty() || !cell.newly_denied.empty();
  return (changed ? "<td class=\"changed\">" : "<td>") + join(lines, "<br>") + "</td>";
}

/// A long list is folded.
std::string targets_html(const std::vector<std::string>& names) {
  constexpr std::size_t kMostUnfolded = 6;
  std::string all = markup_text(join(names, ", "));
  if (names.size() <= kMostUnfolded) return all;
  return fmt::format("<details><summary>{}</summary>{}</details>", markup_text(names_in_short(names)), all);
}

std::string grid_rows(const checks::Matrix& matrix) {
  std::string html = "<tr><th>from ↓ to →</th>";
  for (const std::string& name : matrix.names) html += "<th scope=\"col\">" + markup_text(name) + "</th>";
  for (std::size_t row = 0; row < matrix.cells.size(); ++row) {
    html += "</tr>\n<tr><th scope=\"row\">" + markup_text(matrix.names[row]) + "</th>";
    for (const checks::MatrixCell& cell : matrix.cells[row]) html += cell_html(cell);
  }
  return html + "</tr>\n";
}

/// For each source, one row for all targets with the same result. Targets that stay unreachable are left out.
std::string listed_rows(const checks::Matrix& matrix) {
  const std::string unreachable = cell_html({});
  std::string html = "<tr><th>from</th><th>connections</th><th>to</th></tr>\n";
  for (std::size_t row = 0; row < matrix.cells.size(); ++row) {
    std::map<std::string, std::vector<std::string>> targets;  // by cell
    for (std::size_t column = 0; column < matrix.names.size(); ++column)
      targets[cell_html(matrix.cells[row][column])].push_back(matrix.names[column]);
    if (targets.size() > 1) targets.erase(unreachable);
    for (auto& [cell, names] : targets) {
      std::ranges::sort(names, natural_less);
      html += fmt::format("<tr><th scope=\"row\">{}</th>{}<td>{}</td></tr>\n", markup_text(matrix.names[row]),
                          cell, names.size() == matrix.names.size() ? "all" : targets_html(names));
    }
  }
  return html;
}

std::string matrix_html(const checks::Matrix& matrix) {
  constexpr std::size_t kMostColumns = 16;
  if (matrix.names.empty()) return "<p>There are no two endpoints with IP addresses.</p>\n";
  const bool is_grid = matrix.names.size() <= kMostColumns;
  return fmt::format(
      "<p>{} “(some)” means that only some members can.</p>\n<div class=\"scroll\" tabindex=\"0\">\n"
      "<table class=\"matrix\">\n{}</table>\n</div>\n",
      is_grid ? "The connections that each row can open to each column."
              : "The connections that each source can open. It cannot reach the targets that are not listed.",
      is_grid ? grid_rows(matrix) : listed_rows(matrix));
}

}  // namespace

std::string endpoints_text(const checks::EndpointSet& endpoints, bool whole) {
  constexpr std::size_t kShownNames = 6;
  return name_ranges(endpoints.parts, whole ? kAllNames : kShownNames);
}

std::string flow_text(const checks::Flow& flow, std::string_view arrow, bool whole) {
  return fmt::format("{} {} {}: {}{}{}", endpoints_text(flow.from, whole), arrow,
                     endpoints_text(flow.to, whole), flow.service(),
                     flow.families == std::vector{6} ? " (IPv6)"
                     : flow.families.size() > 1      ? " (IPv4 and IPv6)"
                                                     : "",
                     flow.condition.empty() ? "" : ", " + flow.condition);
}

std::vector<Section> reachability_sections(const checks::Reachability& reachability, const std::string& when,
                                           const Style& style, bool whole) {
  constexpr std::size_t kShownFlows = 40;
  std::vector<Section> sections{
      {.title = "Reachability", .blocks = {Figure{matrix_html(reachability.matrix)}}}};
  const auto add = [&](const std::string& title, List list) {
    if (!list.items.empty())
      sections.push_back(
          {.title = title, .blocks = {std::move(list)}, .tone = Tone::plain, .ends_text = true});
  };
  const auto add_flows = [&](const char* title, const char* sign, Tone tone,
                             const std::vector<checks::Flow>& flows) {
    List list{.items = {}, .most_in_text = whole ? flows.size() : kShownFlows};
    for (const checks::Flow& flow : flows)
      list.items.push_back({.label = sign, .text = flow_text(flow, style.arrow(), whole), .tone = tone});
    add(title + when, std::move(list));
  };
  const auto add_lines = [&](const char* title, const std::vector<std::string>& lines) {
    List list;
    for (const std::string& line : lines)
      list.items.push_back({.label = "! ", .text = line, .tone = Tone::warn});
    add(title, std::move(list));
  };
  // Newly allowed traffic comes first, because it is the change that nobody complains about.
  add_flows("Traffic newly allowed ", "+ ", Tone::warn, reachability.newly_allowed);
  add_flows("Traffic newly denied ", "- ", Tone::bad, reachability.newly_denied);
  add_flows("Traffic whose change kiln cannot decide ", "? ", Tone::bad, reachability.undecided);
  if (sections.size() == 1 && !when.empty())
    sections.push_back(
        {.title = "", .blocks = {Paragraph{no_change_text(reachability, when)}}, .ends_text = true});
  add_lines("Checks whose result has changed", reachability.changed_checks);
  add_lines("Changes that are not compared", reachability.not_compared);
  add_lines("Assumptions", {reachability.assumptions.begin(), reachability.assumptions.end()});
  return sections;
}

std::string reachability_html(const checks::Reachability& reachability, const std::string& when) {
  std::string html;
  for (const Section& section : reachability_sections(reachability, when, kMarkdownStyle, true))
    html += (html.empty() || section.title.empty() ? "" : element("h3", markup_text(section.title))) +
            draw_html(section);
  return html;
}

}  // namespace kiln::render
