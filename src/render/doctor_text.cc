#include "render/doctor_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/text.h"
#include "model/silence.h"
#include "render/fleet_doctor.h"
#include "render/line.h"

namespace kiln::render {
namespace {

using doctor::Examination;

constexpr std::size_t kVerdictWidth = 9;  ///< "UNKNOWN" and two spaces

Tone tone_of_health(Health health) {
  switch (health) {
    case Health::pass:
      return Tone::good;
    case Health::warn:
      return Tone::warn;
    case Health::unknown:
    case Health::fail:
      return Tone::bad;
  }
  return Tone::plain;
}

/// A finding, of whom it is, and the checks that made it: several cannot look at a host that does not answer,
/// and several hosts may be silent for one cause.
struct Block {
  const Finding* finding;
  std::vector<std::string> subjects;
  std::vector<std::string> checks;
};

void add_once(std::vector<std::string>& words, const std::string& word) {
  if (std::ranges::find(words, word) == words.end()) words.push_back(word);
}

std::vector<Block> blocks_of(const std::vector<Examination>& checks, Health health) {
  std::vector<Block> blocks;
  for (const Examination& check : checks)
    for (const Finding& finding : check.findings) {
      if (finding.severity != health) continue;
      const auto same = std::ranges::find(blocks, finding.evidence,
                                          [](const Block& block) { return block.finding->evidence; });
      if (same != blocks.end() && health == Health::unknown) {
        add_once(same->subjects, finding.subject);
        add_once(same->checks, check.check);
      } else {
        blocks.push_back({&finding, {finding.subject}, {check.check}});
      }
    }
  return blocks;
}

std::string block_text(const Block& block, const Style& style) {
  const Finding& finding = *block.finding;
  const std::string indent(kVerdictWidth, ' ');
  return style.paint(tone_of_health(finding.severity), pad(to_string(finding.severity), kVerdictWidth)) +
         style.paint(Tone::strong, one_line(hosts_in_short(block.subjects))) + '\n' +
         hanging(indent, one_line(finding.text()), style) +
         hanging(indent + "fix: ", one_line(finding.fix), style) +
         hanging(indent + (block.checks.size() == 1 ? "check: " : "not checked: "), join(block.checks, ", "),
                 style, Tone::dim) +
         '\n';
}

std::string notes_text(const std::vector<Examination>& checks, const Style& style) {
  const std::string indent(kVerdictWidth, ' ');
  std::string text;
  for (const Examination& check : checks)
    for (const std::string& note : check.notes)
      text += style.paint(Tone::strong, pad("NOTE", kVerdictWidth)) +
              hanging(indent, one_line(note), style).substr(kVerdictWidth) +
              hanging(indent + "check: ", check.check, style, Tone::dim) + '\n';
  return text;
}

std::string passed_text(const std::vector<Examination>& checks, const Style& style) {
  std::size_t width = 0;
  for (const Examination& check : checks)
    if (check.verdict() == Health::pass) width = std::max(width, width_of(check.check));
  std::string text;
  for (const Examination& check : checks) {
    if (check.verdict() != Health::pass) continue;
    const std::string unseen = check.unseen.empty() ? "" : "; not inspected: " + join(check.unseen, ", ");
    const std::string line = hanging(std::string(kVerdictWidth, ' ') + pad(check.check, width) + "  ",
                                     one_line(check.passed) + unseen, style);
    text += style.paint(Tone::good, pad("PASS", kVerdictWidth)) + line.substr(kVerdictWidth);
  }
  return text;
}

std::string numbers(const std::vector<Examination>& checks) {
  std::vector<std::string> parts;
  for (const Health health : {Health::fail, Health::unknown, Health::warn, Health::pass}) {
    const auto count = std::ranges::count(checks, health, &Examination::verdict);
    if (count > 0) parts.push_back(fmt::format("{} {}", count, to_string(health)));
  }
  return count_of(checks.size(), "check", "checks") + ": " + join(parts, ", ");
}

}  // namespace

std::string doctor_text(const doctor::Checkup& checkup, const Style& style, bool summary) {
  const std::string verdict =
      style.paint(tone_of_health(checkup.verdict()), checkup.cluster + ": " + numbers(checkup.checks)) + '\n';
  if (summary) return fleet_doctor_text(checkup, style) + verdict;
  std::string text;
  for (const Health health : {Health::fail, Health::unknown, Health::warn})
    for (const Block& block : blocks_of(checkup.checks, health)) text += block_text(block, style);
  text += notes_text(checkup.checks, style);
  const std::string passed = passed_text(checkup.checks, style);
  text += passed + (passed.empty() ? "" : "\n");
  return text + verdict;
}

}  // namespace kiln::render
