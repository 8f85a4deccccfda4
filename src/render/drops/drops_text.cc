#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "config/writing/toml_values.h"
#include "drops/summary.h"
#include "model/silence.h"
#include "planner/access/rule_text.h"
#include "render/drops/drops.h"
#include "render/line.h"
#include "render/logs.h"
#include "render/style.h"
#include "render/table.h"

namespace kiln::render {
namespace drop_text {
namespace {

namespace drops = drops;

constexpr std::size_t kMostRows = 20;

std::string packets(std::uint64_t count) {
  return count_of(count, "packet", "packets");
}

/// In whole seconds.
std::string time_text(std::int64_t time_ms) {
  std::string text = log_time(time_ms * 1000);
  return text.erase(text.size() - 5, 4);
}

std::string source_text(const drops::Rule& rule) {
  if (rule.status == drops::RuleStatus::configured)
    return rule.sources.empty() ? "-" : rule.sources.front().text();
  if (rule.status == drops::RuleStatus::removed) return "removed from the configuration";
  if (rule.status != drops::RuleStatus::ambiguous) return std::string(to_string(rule.status));
  std::vector<std::string> places;
  for (const Span& source : rule.sources) places.push_back(source.text());
  return "one of " + names_in_short(places.size() == rule.acls.size() ? places : rule.acls);
}

std::string endpoint_text(const drops::Endpoint& end) {
  if (end.port.empty()) return or_dash(end.address);
  return end.owns_address ? end.port : end.port + " (" + end.address + ')';
}

std::string nodes_text(const std::set<std::string>& nodes) {
  return nodes.size() > 2 ? std::to_string(nodes.size()) + " nodes" : join({nodes.begin(), nodes.end()}, " ");
}

std::string comment(const std::string& text) {
  return "# " + one_line(text) + '\n';
}

std::string rule_list(const std::vector<drops::SuggestedRule>& rules, const std::string& side) {
  if (rules.empty()) return "";
  std::string text = side + " = [\n";
  for (const drops::SuggestedRule& suggested : rules) {
    for (const std::string& way : suggested.wider) text += "  " + comment("Wider than seen: " + way + '.');
    text += "  " + planner::rule_text(side, suggested.rule, planner::Quotes::basic) + ", " +
            comment(packets(suggested.packets));
  }
  return text + "]\n";
}

/// The end of a sentence for each rate limit that the rules have.
std::vector<std::string> log_limits(const drops::Summary& summary, bool only_audit) {
  std::map<std::string, std::vector<std::string>> by_limit;
  for (const drops::RuleDrops& row : summary.rules)
    if (!row.rule.log_limit.empty() && (!only_audit || row.rule.is_audit()))
      by_limit[row.rule.log_limit].push_back(row.rule.label);
  std::vector<std::string> texts;
  texts.reserve(by_limit.size());
  for (const auto& [limit, rules] : by_limit)
    texts.push_back(fmt::format("each node logs at most {} for {}.", limit, names_in_short(rules)));
  return texts;
}

class Page {
 public:
  Page(const drops::Summary& summary, const Style& style, bool full)
      : summary_(summary), style_(style), full_(full) {}

  std::string text() const {
    std::string text = headline();
    text += table("By rule", {"PACKETS", "ACTION", "RULE", "SOURCE", "NODES", "LAST"}, summary_.rules,
                  [](const drops::RuleDrops& row) -> std::vector<std::string> {
                    return {std::to_string(row.tally.packets),
                            row.rule.action,
                            row.rule.label,
                            source_text(row.rule),
                            nodes_text(row.nodes),
                            time_text(row.tally.last_ms)};
                  });
    // The first table has the lines too, unless several rules share one.
    if (std::ranges::any_of(summary_.lines, [](const drops::Total& line) {
          return !line.name.empty() && line.rules.size() > 1;
        }))
      text += totals("By line", "LINE", summary_.lines);
    text += totals("By port", "PORT", summary_.ports);
    text +=
        table("By flow", {"PACKETS", "FROM", "TO", "SERVICE", "RULE"}, summary_.flows,
              [&](const drops::Flow& flow) -> std::vector<std::string> {
                const bool hides_ip6 = flow.from.owns_address && flow.to.owns_address &&
                                       Ip::parse(flow.from.address).value_or(Ip{}).v6;
                return {std::to_string(flow.tally.packets), endpoint_text(flow.from), endpoint_text(flow.to),
                        flow.service + (hides_ip6 ? " (IPv6)" : ""), summary_.rules[flow.rule].rule.label};
              });
    if (const std::string notes = limits() + logging() + problems(); !notes.empty()) text += '\n' + notes;
    return summary_.suggestions.empty() ? text : text + '\n' + drops_toml(summary_);
  }

 private:
  std::string headline() const {
    std::string counts =
        summary_.dropped + summary_.would_drop == 0 ? "No drops" : packets(summary_.dropped) + " dropped";
    if (summary_.would_drop > 0) counts += fmt::format(" (audit mode admitted {} more)", summary_.would_drop);
    return one_line(fmt::format("{} in the logs of {} since {}{}{}.", counts,
                                summary_.nodes.empty() ? "no chassis" : hosts_in_short(summary_.nodes),
                                time_text(summary_.since_ms), summary_.is_filtered ? " (filtered)" : "",
                                summary_.is_complete() ? "" : " (incomplete)")) +
           '\n';
  }

  template <typename Row, typename Cells>
  std::string table(const char* title, std::vector<std::string> headings, const std::vector<Row>& rows,
                    const Cells& cells_of) const {
    if (rows.empty()) return "";
    Table table(std::move(headings));
    const std::size_t shown = full_ ? rows.size() : std::min(rows.size(), kMostRows);
    for (std::size_t at = 0; at < shown; ++at) {
      std::vector<Table::Cell> cells;
      for (const std::string& cell : cells_of(rows[at])) cells.emplace_back(one_line(cell));
      table.row(std::move(cells));
    }
    return '\n' + style_.paint(Tone::strong, title) + '\n' + table.text(style_, 2) +
           (shown < rows.size() ? fmt::format("  and {} more; --full lists them\n", rows.size() - shown)
                                : "");
  }

  std::string totals(const char* title, const char* heading, const std::vector<drops::Total>& rows) const {
    return table(title, {"DROPPED", "WOULD DROP", heading, "RULES"}, rows,
                 [&](const drops::Total& total) -> std::vector<std::string> {
                   std::string rules = summary_.rules[*total.rules.begin()].rule.label;
                   if (total.rules.size() > 1) rules += fmt::format(" and {} more", total.rules.size() - 1);
                   return {std::to_string(total.dropped), std::to_string(total.would_drop),
                           total.name.empty() ? "(unknown)" : total.name, rules};
                 });
  }

  std::string limits() const {
    std::string text;
    for (const std::string& limit : log_limits(summary_, false))
      text += one_line("Counts are lower bounds: " + limit) + '\n';
    return text;
  }

  std::string logging() const {
    if (!summary_.unlogged_rules.empty())
      return one_line(fmt::format("The drops of {} are not logged. Set `log = true` on the security group, "
                                  "uplink or ACL, and apply.",
                                  names_in_short(summary_.unlogged_rules))) +
             '\n';
    return summary_.logging_rules == 0 && summary_.rules.empty()
               ? "No rule logs drops. Set `log = true` on a security group, or on an ACL that drops, and "
                 "apply.\n"
               : "";
  }

  std::string problems() const {
    std::map<std::string, std::vector<std::string>> by_problem;
    for (const auto& [node, problems] : summary_.problems)
      for (const std::string& problem : problems) by_problem[problem].push_back(node);
    std::string text;
    for (const auto& [problem, nodes] : by_problem)
      text += style_.paint(Tone::warn, "Incomplete:") + ' ' +
              one_line((nodes.front().empty() ? "" : hosts_in_short(nodes) + ": ") + problem) + '\n';
    return text;
  }

  const drops::Summary& summary_;
  const Style& style_;
  bool full_;
};

}  // namespace
}  // namespace drop_text

std::string drops_toml(const drops::Summary& summary) {
  using drop_text::comment;
  std::string text = summary.suggestions.empty()
                         ? comment("No security group in audit mode logged any traffic.")
                         : comment(
                               "Merge these rules into the groups in audit mode to admit the logged traffic. "
                               "Review them first.") +
                               comment(
                                   "A name admits IPv4 and IPv6, and a group also its future ports. A rule "
                                   "admits each of its") +
                               comment("peers and services at every port of the group.");
  if (!summary.suggestions.empty()) {
    for (const std::string& limit : drop_text::log_limits(summary, true))
      text += comment("Busy traffic can hide rare connections: " + limit);
    text += comment("Stay in audit mode after you apply the rules, and repeat until no new rule appears.");
  }
  if (summary.is_filtered) text += comment("The filter may hide traffic that also needs a rule.");
  for (const auto& [node, problems] : summary.problems)
    for (const std::string& problem : problems)
      text += comment("Incomplete: " + (node.empty() ? "" : node + ": ") + problem);
  for (const drops::Suggestion& suggestion : summary.suggestions) {
    text +=
        "\n[security-groups." + config::toml_key(suggestion.group) + "] " + comment(suggestion.source.text());
    for (const std::string& note : suggestion.notes) text += comment(note);
    text += drop_text::rule_list(suggestion.ingress, "ingress") +
            drop_text::rule_list(suggestion.egress, "egress");
  }
  return text;
}

std::string drops_text(const drops::Summary& summary, Style style, bool full) {
  // Names are for copying into filters, so none is shortened.
  style.width = std::numeric_limits<std::size_t>::max();
  return drop_text::Page(summary, style, full).text();
}

}  // namespace kiln::render
