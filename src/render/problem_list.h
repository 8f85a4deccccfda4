#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "render/style.h"

namespace kiln::render {

/// Whether status, doctor and progress summarise a deployment of this many nodes unless `-v` is given.
constexpr bool is_large_fleet(std::size_t nodes) {
  return nodes > 12;
}

/// The problems of a fleet in a fixed number of lines. Problems that differ only in their subjects are
/// merged. If they still do not fit, each topic shows one before any topic shows a second, and the last lines
/// count the rest.
class ProblemList {
 public:
  struct Problem {
    std::string label;  ///< the start of the line, such as "problem: "
    Tone tone = Tone::bad;
    std::string topic;    ///< names the problems that are left out, such as "certificates"
    std::string subject;  ///< a node or another object; may be empty
    std::string text;
    std::string fix = {};
  };

  static constexpr std::size_t kMostLines = 18;

  /// Add the most severe problems first. They are shown in the order in which they were added.
  void add(const Problem& problem);
  /// At most kMostLines lines. Empty if there is no problem.
  [[nodiscard]] std::string text(const Style& style) const;

 private:
  struct Group {
    Problem problem;
    std::vector<std::string> subjects;
    std::size_t rank = 0;  ///< the number of earlier groups with the same label and topic
  };

  std::vector<Group> groups_;
  std::map<std::tuple<std::string, std::string, std::string>, std::size_t>
      index_;  ///< by label, text and fix
  std::map<std::string, std::size_t> groups_of_topic_;
};

/// Like hanging(), but cuts the text after `most` lines and escapes its control characters.
std::string hanging_at_most(std::size_t most, const std::string& first, const std::string& text,
                            const Style& style, Tone tone = Tone::plain);

}  // namespace kiln::render
