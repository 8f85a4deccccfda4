#include "render/report_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "render/report_text.h"

namespace kiln::render {

using nlohmann::json;

namespace {

std::string_view to_string(RunResult result) {
  switch (result) {
    case RunResult::applied:
      return "applied";
    case RunResult::nothing:
      return "nothing-to-do";
    case RunResult::partly:
      return "partly-applied";
    case RunResult::unchanged:
      return "unchanged";
    case RunResult::check_failed:
      return "check-failed";
    case RunResult::rolled_back:
      return "rolled-back";
    case RunResult::rollback_failed:
      return "rollback-failed";
  }
  return "unknown";
}

json steps_json(const std::vector<StepReport>& steps) {
  json list = json::array();
  for (const StepReport& step : steps)
    list.push_back({{"step", step.step},
                    {"host", step.host},
                    {"title", step.title},
                    {"status", kiln::to_string(step.status)},
                    {"text", step.text},
                    {"took_ms", step.took.count()}});
  return list;
}

json check_list_json(const std::vector<StepReport>& checks) {
  json list = steps_json(checks);
  for (std::size_t at = 0; at < checks.size(); ++at) {
    const Evidence evidence = checks[at].evidence;
    list[at]["ran_on"] =
        evidence == Evidence::none ? json() : json(evidence == Evidence::hosts ? "hosts" : "sandbox");
    list[at]["undecided"] = checks[at].status == StepStatus::failed && !checks[at].is_disproved();
  }
  return list;
}

json rollback_json(const std::optional<Rollback>& rollback) {
  if (!rollback) return nullptr;
  return {{"restored", rollback->restored},
          {"error", rollback->error},
          {"kept", rollback->kept},
          {"checks", check_list_json(rollback->checks)}};
}

}  // namespace

RunResult result_of(const Report& report) {
  if (report.rollback)
    return report.rollback->error.empty() ? RunResult::rolled_back : RunResult::rollback_failed;
  const bool done = all_done(report.steps) && report.remaining.empty();
  if (!done) return report.mutations == 0 ? RunResult::unchanged : RunResult::partly;
  if (report.interrupted) return RunResult::partly;
  if (!report.succeeded()) return RunResult::check_failed;
  return report.steps.empty() ? RunResult::nothing : RunResult::applied;
}

json report_json(const Report& report, Duration own_cpu) {
  json rounds = json::array();
  for (const ReportedRound& round : report.rounds)
    rounds.push_back({{"plan_id", round.plan_id},
                      {"steps", round.steps},
                      {"done", round.done},
                      {"mutations", round.mutations},
                      {"took_ms", round.took.count()}});
  return {{"format_version", "1.0"},
          {"rounds", std::move(rounds)},
          {"plan_id", report.plan_id},
          {"result", to_string(result_of(report))},
          {"interrupted", report.interrupted},
          {"mutations", report.mutations},
          {"steps", steps_json(report.steps)},
          {"remaining", report.remaining},
          {"checks", check_list_json(report.checks)},
          {"rollback", rollback_json(report.rollback)},
          {"advice", report.advice},
          {"took_ms", report.took.count()},
          {"waited_for_hosts_ms", report.waited_for_hosts.count()},
          {"own_cpu_ms", own_cpu.count()},
          {"state", last_sentence(report)}};
}

json checks_json(const std::vector<StepReport>& checks) {
  return {{"format_version", "1.0"},
          {"result", checks.empty()     ? "no-checks"
                     : all_done(checks) ? "passed"
                                        : "failed"},
          {"checks", check_list_json(checks)}};
}

json broken_checks_json(const BrokenChecks& broken) {
  return {{"broken_checks", broken ? check_list_json(*broken) : json()},
          {"broken_checks_error", broken ? json() : json(broken.error().text())}};
}

}  // namespace kiln::render
