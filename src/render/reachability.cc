#include "render/reachability.h"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/picture.h"

namespace kiln::render {
namespace {

struct FlowList {
  const char* heading;
  const char* sign;
  Tone tone;
  const char* css;
  const std::vector<checks::Flow>& flows;
};

/// Newly allowed traffic comes first, because it is the change that nobody complains about.
std::array<FlowList, 3> flow_lists(const checks::Reachability& reachability) {
  return {{{"Traffic newly allowed", "+", Tone::warn, "warn", reachability.newly_allowed},
           {"Traffic newly denied", "-", Tone::bad, "bad", reachability.newly_denied},
           {"Traffic whose change kiln cannot decide", "?", Tone::bad, "bad", reachability.undecided}}};
}

/// The lists that follow the flows.
std::array<std::pair<const char*, const std::vector<std::string>*>, 2> text_lists(
    const checks::Reachability& reachability) {
  return {{{"Checks whose result has changed", &reachability.changed_checks},
           {"Changes that are not compared", &reachability.not_compared}}};
}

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

std::string matrix_html(const checks::Matrix& matrix) {
  if (matrix.names.empty()) return "<p>There are no two endpoints with IP addresses.</p>\n";
  std::string html =
      "<p>The connections that each row can open to each column. “(some)” means that only some members "
      "can.</p>\n<div class=\"scroll\" tabindex=\"0\">\n<table class=\"matrix\">\n<tr><th>from ↓ to →</th>";
  for (const std::string& name : matrix.names) html += "<th scope=\"col\">" + markup_text(name) + "</th>";
  for (std::size_t row = 0; row < matrix.names.size(); ++row) {
    html += "</tr>\n<tr><th scope=\"row\">" + markup_text(matrix.names[row]) + "</th>";
    for (const checks::MatrixCell& cell : matrix.cells[row]) html += cell_html(cell);
  }
  return html + "</tr>\n</table>\n</div>\n";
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

std::string reachability_text(const checks::Reachability& reachability, const std::string& when,
                              const Style& style, bool verbose) {
  constexpr std::size_t kShownFlows = 40;
  std::vector<std::string> sections;
  for (const FlowList& list : flow_lists(reachability)) {
    if (list.flows.empty()) continue;
    std::string& text = sections.emplace_back(fmt::format("{} {}:\n", list.heading, one_line(when)));
    for (std::size_t at = 0; at < list.flows.size() && (verbose || at < kShownFlows); ++at)
      text += hanging(fmt::format("  {} ", list.sign),
                      one_line(flow_text(list.flows[at], style.arrow(), verbose)), style, list.tone);
    if (!verbose && list.flows.size() > kShownFlows)
      text += fmt::format("  and {} more; -v lists all\n", list.flows.size() - kShownFlows);
  }
  if (sections.empty()) sections.push_back(one_line(no_change_text(reachability, when)) + '\n');
  for (const auto& [heading, lines] : text_lists(reachability)) {
    if (!lines->empty()) sections.push_back(std::string(heading) + ":\n");
    for (const std::string& line : *lines)
      sections.back() += hanging("  ! ", one_line(line), style, Tone::warn);
  }
  return join(sections, "\n");
}

void add_reachability(const checks::Reachability& reachability, const std::string& when, Comment& comment) {
  bool is_empty = true;
  for (const FlowList& list : flow_lists(reachability)) {
    if (list.flows.empty()) continue;
    is_empty = false;
    comment.add(fmt::format("**{} {}**\n\n", list.heading, plain(when)));
    for (const checks::Flow& flow : list.flows) comment.add("- " + plain(flow_text(flow, "→")) + '\n');
    comment.add("\n");
  }
  if (is_empty) comment.add(plain(no_change_text(reachability, when)) + "\n\n");
  for (const auto& [heading, lines] : text_lists(reachability)) {
    if (!lines->empty()) comment.add(fmt::format("**{}**\n\n", heading));
    for (const std::string& line : *lines) comment.add("- " + plain(line) + '\n');
    if (!lines->empty()) comment.add("\n");
  }
}

std::string reachability_html(const checks::Reachability& reachability, const std::string& when) {
  std::string lists;
  for (const FlowList& list : flow_lists(reachability)) {
    if (list.flows.empty()) continue;
    lists += fmt::format("<h3 class=\"{}\">{} {}</h3>\n<ul>\n", list.css, list.heading, markup_text(when));
    for (const checks::Flow& flow : list.flows)
      lists += "<li>" + markup_text(flow_text(flow, "→", true)) + "</li>\n";
    lists += "</ul>\n";
  }
  if (lists.empty() && !when.empty())
    lists = "<p>" + markup_text(no_change_text(reachability, when)) + "</p>\n";
  for (const auto& [heading, lines] : text_lists(reachability)) {
    if (!lines->empty()) lists += fmt::format("<h3 class=\"warn\">{}</h3>\n<ul>\n", heading);
    for (const std::string& line : *lines) lists += "<li>" + markup_text(line) + "</li>\n";
    if (!lines->empty()) lists += "</ul>\n";
  }
  return matrix_html(reachability.matrix) + lists;
}

}  // namespace kiln::render
