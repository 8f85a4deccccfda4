#include "base/text.h"

#include <algorithm>
#include <numeric>

namespace kiln {
namespace {

/// Levenshtein distance where a swap of neighbours counts one (optimal string alignment).
std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::vector<std::size_t>> cost(a.size() + 1, std::vector<std::size_t>(b.size() + 1));
  for (std::size_t i = 0; i <= a.size(); ++i) cost[i][0] = i;
  std::iota(cost[0].begin(), cost[0].end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i)
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t change = a[i - 1] == b[j - 1] ? 0 : 1;
      cost[i][j] = std::min({cost[i - 1][j] + 1, cost[i][j - 1] + 1, cost[i - 1][j - 1] + change});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        cost[i][j] = std::min(cost[i][j], cost[i - 2][j - 2] + 1);
    }
  return cost[a.size()][b.size()];
}

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

/// The run of digits at `at`, or one other character.
std::string_view part_at(std::string_view text, std::size_t at) {
  std::size_t end = at;
  while (end < text.size() && is_digit(text[end])) ++end;
  return text.substr(at, std::max<std::size_t>(1, end - at));
}

}  // namespace

std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> parts;
  if (text.empty()) return parts;
  parts.reserve(static_cast<std::size_t>(std::ranges::count(text, separator)) + 1);
  for (std::size_t start = 0;;) {
    const std::size_t end = text.find(separator, start);
    parts.emplace_back(text.substr(start, end - start));
    if (end == std::string_view::npos) return parts;
    start = end + 1;
  }
}

std::vector<std::string> words_of(std::string_view text) {
  std::vector<std::string> words = split(text, ' ');
  std::erase(words, "");
  return words;
}

std::string join(const std::vector<std::string>& parts, std::string_view separator) {
  std::string text;
  for (const std::string& part : parts) {
    if (&part != parts.data()) text += separator;
    text += part;
  }
  return text;
}

std::string_view without_bom(std::string_view text) {
  constexpr std::string_view kMark = "\xef\xbb\xbf";
  return text.starts_with(kMark) ? text.substr(kMark.size()) : text;
}

std::string_view trim(std::string_view text) {
  constexpr std::string_view kBlank = " \t\r\n";
  const std::size_t first = text.find_first_not_of(kBlank);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kBlank) - first + 1);
}

std::string with_hyphens(std::string_view word) {
  std::string text(word);
  std::ranges::transform(text, text.begin(),
                         [](unsigned char c) { return c == '_' ? '-' : static_cast<char>(std::tolower(c)); });
  return text;
}

std::vector<std::string> near_names(std::string_view name, const std::vector<std::string>& names) {
  std::vector<std::pair<std::size_t, std::string>> near;
  const std::size_t limit = std::max<std::size_t>(1, name.size() / 3);
  if (name.size() > 64) return {};
  for (const std::string& candidate : names) {
    if (candidate.size() > name.size() + limit || candidate.size() + limit < name.size()) continue;
    const std::size_t distance = edit_distance(name, candidate);
    if (distance <= limit) near.emplace_back(distance, candidate);
  }
  std::ranges::sort(near);
  std::vector<std::string> result;
  for (auto& [distance, candidate] : near) result.push_back(std::move(candidate));
  return result;
}

std::string names_in_short(std::vector<std::string> names) {
  constexpr std::size_t kMostNamed = 10;
  if (names.size() <= kMostNamed) return join(names, ", ");
  const std::size_t others = names.size() - kMostNamed;
  names.resize(kMostNamed);
  return join(names, ", ") + " and " + std::to_string(others) + " more";
}

std::string count_of(std::size_t count, std::string_view singular, std::string_view plural) {
  return std::to_string(count) + ' ' + std::string(count == 1 ? singular : plural);
}

bool natural_less(std::string_view left, std::string_view right) {
  // The parts before the one with the first difference are equal.
  auto at = static_cast<std::size_t>(std::ranges::mismatch(left, right).in1 - left.begin());
  while (at > 0 && is_digit(left[at - 1])) --at;
  while (at < left.size() && at < right.size()) {
    const std::string_view one = part_at(left, at);
    const std::string_view other = part_at(right, at);
    const bool numbers = is_digit(one.front()) && is_digit(other.front());
    if (numbers && one.size() != other.size()) return one.size() < other.size();
    if (one != other) return one < other;
    at += one.size();
  }
  return left.size() < right.size();
}

std::string hexadecimal(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text(2 * bytes.size(), '0');
  auto at = text.begin();
  for (const char c : bytes) {
    *at++ = kDigits[(static_cast<unsigned char>(c) >> 4) & 15];
    *at++ = kDigits[static_cast<unsigned char>(c) & 15];
  }
  return text;
}

}  // namespace kiln
