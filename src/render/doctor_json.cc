#include "render/doctor_json.h"

#include <nlohmann/json.hpp>

namespace kiln::render {

using nlohmann::json;

namespace {

json finding_json(const Finding& finding) {
  return {{"verdict", to_string(finding.severity)},
          {"subject", finding.subject},
          {"evidence", finding.text()},
          {"mend", finding.fix}};
}

json check_json(const doctor::Examination& check) {
  json findings = json::array();
  for (const Finding& finding : check.findings) findings.push_back(finding_json(finding));
  const bool passed = check.verdict() == Health::pass;
  json result{{"check", check.check},
              {"verdict", to_string(check.verdict())},
              {"evidence", passed ? check.passed : ""},
              {"findings", std::move(findings)},
              {"not_seen", check.unseen}};
  if (!check.notes.empty()) result["notes"] = check.notes;
  return result;
}

}  // namespace

json doctor_json(const doctor::Checkup& checkup) {
  json checks = json::array();
  for (const doctor::Examination& check : checkup.checks) checks.push_back(check_json(check));
  return {{"format_version", "1.0"},
          {"cluster", checkup.cluster},
          {"verdict", to_string(checkup.verdict())},
          {"checks", std::move(checks)}};
}

}  // namespace kiln::render
