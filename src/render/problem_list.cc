#include "render/problem_list.h"

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/style.h"

namespace kiln::render {
namespace {

constexpr std::size_t kRangesOfAProblem = 4;
constexpr std::size_t kLinesOfAProblem = 3;
constexpr std::size_t kLinesOfAFix = 2;
constexpr std::size_t kLinesOfTheRest = 2;

std::string problem_lines(const ProblemList::Problem& problem, const std::vector<std::string>& subjects,
                          const Style& style) {
  const std::string names = subjects.empty() ? "" : name_ranges(subjects, kRangesOfAProblem) + ": ";
  std::string text =
      hanging_at_most(kLinesOfAProblem, problem.label, names + problem.text, style, problem.tone);
  if (!problem.fix.empty())
    text += hanging_at_most(kLinesOfAFix, std::string(width_of(problem.label), ' ') + "fix: ", problem.fix,
                            style);
  return text;
}

}  // namespace

std::string hanging_at_most(std::size_t most, const std::string& first, const std::string& text,
                            const Style& style, Tone tone) {
  const std::size_t indent = width_of(first);
  const std::size_t width = std::max<std::size_t>(style.width, indent + 20) - indent;
  std::vector<std::string> lines = wrap(one_line(text), width);
  if (lines.size() > most) {
    lines[most - 1] = cut(lines[most - 1] + ' ' + lines[most] + std::string(width, ' '), width, style);
    lines.resize(most);
  }
  std::string shown;
  for (const std::string& line : lines)
    shown += style.paint(tone, (shown.empty() ? first : std::string(indent, ' ')) + line) + '\n';
  return shown;
}

void ProblemList::add(const Problem& problem) {
  const auto [known, is_new] = index_.try_emplace({problem.label, problem.text, problem.fix}, groups_.size());
  if (is_new)
    groups_.push_back(
        {.problem = problem, .subjects = {}, .rank = groups_of_topic_[problem.label + problem.topic]++});
  if (!problem.subject.empty()) groups_[known->second].subjects.push_back(problem.subject);
}

std::string ProblemList::text(const Style& style) const {
  std::vector<std::size_t> order(groups_.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, {}, [&](std::size_t at) { return std::pair(groups_[at].rank, at); });
  std::vector<std::string> shown(groups_.size());
  std::size_t lines = 0;
  for (const std::size_t at : order) {
    std::string text = problem_lines(groups_[at].problem, groups_[at].subjects, style);
    lines += static_cast<std::size_t>(std::ranges::count(text, '\n'));
    if (lines > kMostLines - kLinesOfTheRest) break;
    shown[at] = std::move(text);
  }

  std::vector<std::pair<std::string, std::size_t>> rest;  // by topic
  std::size_t total = 0;
  for (std::size_t at = 0; at < groups_.size(); ++at) {
    if (!shown[at].empty()) continue;
    const std::string& topic = groups_[at].problem.topic;
    auto found = std::ranges::find(rest, topic, [](const auto& counted) { return counted.first; });
    if (found == rest.end()) found = rest.insert(found, {topic, 0});
    const std::size_t count = std::max<std::size_t>(1, groups_[at].subjects.size());
    found->second += count;
    total += count;
  }
  if (rest.empty()) return join(shown, "");
  std::vector<std::string> counts;
  for (const auto& [topic, count] : rest) counts.push_back(topic + " (" + std::to_string(count) + ')');
  return join(shown, "") + hanging_at_most(kLinesOfTheRest,
                                           "and " + std::to_string(total) + " more: ", join(counts, ", "),
                                           style, Tone::warn);
}

}  // namespace kiln::render
