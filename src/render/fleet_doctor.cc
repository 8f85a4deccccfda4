#include "render/fleet_doctor.h"

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "doctor/doctor.h"
#include "model/id.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/problem_list.h"
#include "render/style.h"

namespace kiln::render {
namespace {

std::string verdict_label(const char* verdict) {
  constexpr std::size_t kWidth = 9;
  return pad(verdict, kWidth);
}

ProblemList findings_of_fleet(const doctor::Checkup& checkup) {
  ProblemList list;
  for (const Health health : {Health::fail, Health::unknown, Health::warn})
    for (const doctor::Examination& check : checkup.checks)
      for (const Finding& finding : check.findings) {
        if (finding.severity != health) continue;
        // One cause often stops several checks. Without the check's name, their findings are merged.
        list.add({.label = verdict_label(to_string(health)),
                  .tone = health == Health::warn ? Tone::warn : Tone::bad,
                  .topic = check.check,
                  .subject = finding.subject,
                  .text = finding.text() + (health == Health::unknown ? "" : " [" + check.check + ']'),
                  .fix = finding.fix});
      }
  for (const doctor::Examination& check : checkup.checks)
    for (const std::string& note : check.notes)
      list.add({.label = verdict_label("NOTE"),
                .tone = Tone::plain,
                .topic = "notes",
                .subject = "",
                .text = note});
  return list;
}

}  // namespace

std::string fleet_doctor_text(const doctor::Checkup& checkup, const Style& style) {
  std::string text = findings_of_fleet(checkup).text(style);
  if (!text.empty()) text += '\n';
  std::vector<std::string> passed;
  std::set<HostName> unseen;
  for (const doctor::Examination& check : checkup.checks) {
    if (check.verdict() != Health::pass) continue;
    passed.push_back(check.check);
    unseen.insert(check.unseen.begin(), check.unseen.end());
  }
  if (!passed.empty())
    text += hanging_at_most(6, verdict_label("PASS"), join(passed, ", "), style, Tone::good);
  if (!unseen.empty())
    text += hanging_at_most(
        1, verdict_label("") + "not inspected: ", name_ranges({unseen.begin(), unseen.end()}, 4), style);
  return text + (passed.empty() ? "" : "\n") + style.paint(Tone::dim, "`kiln doctor -v` lists everything.") +
         '\n';
}

}  // namespace kiln::render
