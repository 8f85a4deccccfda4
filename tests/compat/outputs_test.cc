#include <gtest/gtest.h>

#include <cstdint>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "base/json_text.h"
#include "cli/world_for_test.h"
#include "planfile/plan_json.h"
#include "render/backup_text.h"
#include "render/certificates.h"
#include "render/doctor_json.h"
#include "render/doctor_metrics.h"
#include "render/event_json.h"
#include "render/golden_for_test.h"
#include "render/history_json.h"
#include "render/logs.h"
#include "render/ports/port_list.h"
#include "render/report_json.h"
#include "render/stale.h"
#include "render/status_json.h"
#include "render/test/test_json.h"
#include "render/watch.h"

// Renders every output for programs that needs hosts into tests/golden/outputs, where interface.py reads its
// fields. Each list has an element, and each field has every type and fixed word that it can have. Other
// values do not matter, and are mostly empty.

namespace kiln::outputs_test {
namespace {

using nlohmann::json;

const Span kSpan{"kiln.toml", 1, 1, 1, 2};
const ResourceId kId{"chassis", "n1"};
const Finding kTrouble{kId, "n1", "", ""};

/// The name is OUTPUT or OUTPUT.CASE.
void expect_output(const std::string& name, const std::vector<json>& documents) {
  std::string text;
  for (const json& document : documents) text += json_text(document);
  render::expect_golden("outputs/" + name + ".json", text);
}

Plan full_plan() {
  Plan plan;
  Change& change = plan.changes.emplace_back();
  change.id = kId;
  change.verb = Verb::defer;
  plan.changes.push_back(change);
  plan.changes.back().span = kSpan;
  plan.changes.back().attributes = {{"", std::nullopt, std::nullopt, {}}};
  for (const AttributeValue& value :
       std::vector<AttributeValue>{true, std::int64_t{1}, std::string(), std::set<std::string>{""}})
    plan.changes.back().attributes.push_back({"", value, value, kSpan});
  Step& step = plan.steps.emplace_back();
  step.resources = {kId};
  step.why = {""};
  step.guards = step.gates = {{"n1", NorthdRunning{}, Duration{1}}};
  step.actions = {DaemonReload{}};
  step.needs.emplace_back();
  step.pool_limits = {2, 1};
  plan.warnings = {""};
  plan.hindrances.emplace_back(Reason::unknown, "");
  plan.troubles = {kTrouble};
  plan.troubles.push_back(kTrouble);
  plan.troubles.back().place = {"kiln.toml", 1, 1, 1, 2};
  plan.impacts = {{"", {""}}};
  plan.losses = {{"a/vm1", "its binding", "it is renamed", "set `name`"}};
  plan.beside.emplace_back();
  plan.release_notes.emplace_back().touches = {""};
  plan.digests = {{"kiln.toml", ""}};
  plan.since = "0123456789ab";
  plan.origins = {{"chassis/n1:keys", Origin::drift}};
  plan.change_origins = {{kId, Origin::drift}};
  return plan;
}

survey::Status full_status() {
  survey::Status status;
  status.pauses = {""};
  status.applied["n1"].result = "complete";
  survey::NodeStatus& node = status.nodes.emplace_back();
  node.name = "n1";
  node.services.emplace_back();
  survey::DatabaseClusterStatus& database = status.databases.emplace_back();
  database.members.resize(2);
  database.members.back().node = "n1";
  database.members.back().lag = 0;
  status.readiness.emplace_back();
  status.chassis.emplace_back().encaps = {""};
  status.bgp.resize(2);
  status.bgp.back().vrf = resources::VrfSeen();
  status.bgp.back().vrf->advertised = {""};
  status.certificates.emplace_back();
  status.findings = {kTrouble, kTrouble};
  status.findings.back().severity = Health::unknown;
  status.networks.routers.emplace_back().candidates = {""};
  status.networks.vips = {{"", "", "", {""}, {""}}};
  status.networks.down_ports = {{"", "", "", {"kiln.toml", 1, 1, 1, 2}}};
  status.beside.emplace_back();
  status.pending.changes = status.pending.unknown = status.pending.errors = {""};
  return status;
}

survey::Trust full_trust() {
  using enum survey::CertificateInUse::Served;
  survey::Trust trust;
  for (const auto served : {file, other, nobody, unknown, nowhere})
    trust.certificates.emplace_back().served = served;
  return trust;
}

engine::Watched full_pass() {
  engine::Watched watched;
  watched.applied = watched.notes = {""};
  watched.troubles = {kTrouble};
  watched.left = std::vector<engine::Judged>();
  for (const engine::ChangeClass of : engine::kChangeClasses) watched.left->emplace_back().of = of;
  return watched;
}

StepReport step_that_is(StepStatus status) {
  StepReport step;
  step.status = status;
  return step;
}

TEST(Outputs, plan) {
  expect_output("plan", {planfile::plan_json(full_plan(), {1, {"n1"}})});
}

/// A check with each kind of evidence.
std::vector<StepReport> failed_checks() {
  std::vector<StepReport> checks;
  for (const Evidence evidence : {Evidence::none, Evidence::hosts, Evidence::sandbox}) {
    checks.push_back(step_that_is(StepStatus::failed));
    checks.back().evidence = evidence;
  }
  return checks;
}

TEST(Outputs, plan_with_access_and_broken_checks) {
  Plan plan;
  const Span in_module{SourceFile("tenant.toml", "t01", nullptr), 1, 1, 1, 2};
  plan.access = {{AccessChange::Effect::opens, "", "", {""}, {""}, in_module, {kId}},
                 {AccessChange::Effect::closes, "", "", {}, {}, {}, {}}};
  plan.address_owners["10.0.1.0/24"] = {{""}, ""};
  expect_output("plan.checks",
                {planfile::plan_json(plan, {1, {}}), render::broken_checks_json(failed_checks()),
                 render::broken_checks_json(fail(ErrorCode::failed, "no OVN"))});
}

TEST(Outputs, apply_with_rollback) {
  Report restored;
  restored.checks = failed_checks();
  restored.rollback = {.restored = true, .error = "", .kept = {""}, .checks = failed_checks()};
  Report failed;
  failed.rollback = {.restored = false, .error = "no route to host", .kept = {}, .checks = {}};
  expect_output("apply.rollback",
                {render::report_json(restored, Duration{}), render::report_json(failed, Duration{})});
}

TEST(Outputs, verify_with_evidence) {
  expect_output("verify.evidence", {render::checks_json(failed_checks())});
}

TEST(Outputs, history_with_rollback) {
  render::History history;
  history.runs.resize(2);
  for (engine::PastRun& run : history.runs) run.end = engine::PastEnd();
  history.runs[0].failed_checks.emplace_back();
  history.runs[1].command = "apply" + std::string(engine::kRollbackSuffix);
  expect_output("history.rollback", {render::history_json(history)});
}

TEST(Outputs, status_with_warnings) {
  survey::Status status;
  status.findings = {kTrouble};
  status.findings.back().severity = Health::warn;
  expect_output("status.warnings", {json{{"warnings", render::status_json(status).at("warnings")}}});
}

TEST(Outputs, ports) {
  using enum survey::PortState;
  std::vector<survey::ListedPort> ports;
  for (const auto state : {unknown, pending, disabled, down, up}) ports.emplace_back().state = state;
  survey::ListedPort& full = ports.back();
  full.mac = full.dns_name = full.node = "x";
  full.ips = full.groups = full.floating_ips = {""};
  expect_output("ports", {json::parse(render::ports_json("", ports))});
}

TEST(Outputs, trace) {
  using enum checks::Verdict;
  std::vector<json> documents;
  for (const auto verdict : {deny, partial, unknown}) {
    checks::Trace result;
    result.outcome.verdict = verdict;
    if (verdict == partial) result.probe.via = checks::Via();
    documents.push_back(render::trace_json(result));
  }
  const checks::Hop unmanaged;
  checks::Hop managed;
  managed.place = {SourceFile("tenant.toml", "t01", nullptr), 1, 1, 1, 2};
  for (const auto protocol : {checks::Protocol::tcp, checks::Protocol::udp}) {
    checks::Trace result;
    result.probe.service.protocol = protocol;
    result.probe.via = checks::Via();
    result.outcome.verdict = allow;
    result.outcome.receiver = "x";
    result.outcome.assumptions = {"x"};
    result.outcome.path = {.request = {managed, unmanaged},
                           .reply = {managed, unmanaged},
                           .decided_by = protocol == checks::Protocol::tcp ? managed : unmanaged};
    documents.push_back(render::trace_json(result));
  }
  expect_output("trace", documents);
}

TEST(Outputs, stale_plan) {
  expect_output("stale", {render::stale_json("", {{kId, "", "", "", "", {""}}})});
}

TEST(Outputs, apply) {
  const Report nothing;
  Report applied;
  applied.steps = {step_that_is(StepStatus::done)};
  applied.rounds.emplace_back();
  Report check_failed;
  check_failed.checks = {step_that_is(StepStatus::failed)};
  Report unchanged;
  unchanged.remaining = {""};
  Report partly = unchanged;
  partly.mutations = 1;
  std::vector<json> documents;
  for (const Report& report : {nothing, applied, check_failed, unchanged, partly})
    documents.push_back(render::report_json(report, Duration{}));
  expect_output("apply", documents);
}

TEST(Outputs, progress) {
  std::vector<json> lines{json::parse(render::heartbeat_line({})), json::parse(render::message_line({}, ""))};
  for_each_type<LargeVariant<EventBody>>([&](const auto& body) {
    lines.push_back(json::parse(render::event_line({{}, "n1", body}, [](const std::string&) { return ""; })));
  });
  expect_output("progress", lines);
}

TEST(Outputs, verify) {
  expect_output("verify", {render::checks_json({}), render::checks_json({step_that_is(StepStatus::done)}),
                           render::checks_json({step_that_is(StepStatus::failed)})});
}

TEST(Outputs, status) {
  expect_output("status", {render::status_json(full_status())});
}

TEST(Outputs, doctor) {
  using enum Health;
  std::vector<json> documents;
  for (const Health verdict : {pass, warn, unknown, fail}) {
    doctor::Checkup checkup;
    doctor::Examination& check = checkup.checks.emplace_back();
    check.unseen = {"n1"};
    if (verdict == pass) check.notes = {""};
    if (verdict != pass) check.findings.emplace_back().severity = verdict;
    documents.push_back(render::doctor_json(checkup));
  }
  const json real = json::parse(cli::run_with({"doctor", "--json"}, {{"kiln.toml", cli::kOneNode}}).out);
  json& names = documents.emplace_back()["checks"];
  for (const json& check : real.at("checks")) names.push_back(json::object({{"check", check.at("check")}}));
  expect_output("doctor", documents);
}

TEST(Outputs, history) {
  using enum engine::PastAction::Outcome;
  render::History history;
  history.detailed = true;
  history.runs.resize(4);
  history.runs[0].steps.resize(2);
  history.runs[0].steps[0].status = StepStatus::done;
  for (const auto outcome : {unknown, unchanged, changed, failed})
    history.runs[0].steps[0].actions.emplace_back().outcome = outcome;
  engine::PastEnd end;
  history.runs[1].end = end;
  end.failed = 1;
  history.runs[2].end = end;
  end.interrupted = true;
  history.runs[3].end = end;
  history.unread.emplace_back();
  history.elsewhere.emplace_back();
  render::History unreachable;
  unreachable.why_not_elsewhere = "no route to host";
  expect_output("history", {render::history_json(history), render::history_json(unreachable)});
}

TEST(Outputs, backup) {
  engine::Backup backup;
  backup.databases.emplace_back();
  expect_output("backup", {render::backup_json(backup)});
}

TEST(Outputs, restore_drill) {
  expect_output("restore-drill", {json::parse(render::drill_json({}, {{"OVN_Northbound", 1}}))});
}

TEST(Outputs, logs) {
  expect_output("logs", {json::parse(render::log_json({}))});
}

TEST(Outputs, certs) {
  expect_output("certs", {render::certificates_json(full_trust().certificates)});
}

TEST(Outputs, ca_show) {
  json document = json::parse(cli::run_with({"ca", "show", "--json"}, {{"kiln.toml", cli::kOneNode}}).out);
  for (json& value : document)
    if (value.is_string()) value = "";  // a message names the working directory
  expect_output("ca-show", {document});
}

TEST(Outputs, ca_init) {
  const cli::Ran ran = cli::run_with({"ca", "init", "--json"}, {{"kiln.toml", cli::file_with_passphrase()},
                                                                {"/passphrase", "correct horse\n"}});
  json document = json::parse(ran.out);
  document.at("dir").get_ref<std::string&>().clear();  // it is below the working directory
  expect_output("ca-init", {document});
}

TEST(Outputs, watch) {
  engine::Watched ok;
  ok.left = std::vector<engine::Judged>();
  engine::Watched failed;
  failed.errors = {""};
  std::vector<json> documents;
  for (const engine::Watched& watched : {ok, full_pass(), failed})
    documents.push_back(json::parse(render::watched_json(watched, {})));
  expect_output("watch", documents);
}

TEST(Outputs, metrics) {
  engine::WatchMemory memory;
  memory.planned_at = "2026-11-21T03:52:26Z";
  render::expect_golden("outputs/metrics.prom",
                        render::watched_metrics(full_pass(), memory, full_status(), full_trust(), {}));
}

/// tests/sandbox/metrics.bats also runs the dashboard on this output, so it has a sample of every metric.
TEST(Outputs, doctor_metrics) {
  doctor::Checkup checkup{"edge", {{"quorum", "", {}}}};
  checkup.checks.back().fail("n1", "", "");
  doctor::Measurements& all = checkup.measurements;
  all.nodes["n1"] = {.reachable = true,
                     .in_maintenance = false,
                     .services_up = {{"central", true}},
                     .northd_up = true,
                     .northd_active = true,
                     .controller_connected = true,
                     .controller_lag = 1,
                     .active_gateways = 2,
                     .bgp_sessions_up = {{{"eth2", "192.0.2.1"}, true}},
                     .advertised_routes = 3,
                     .learned_routes = 4};
  all.databases["OVN_Northbound"] = {true, 5, {{"n1", {true, true, 6}}}};
  all.northd_lag = 7;
  all.certificate_expiry = {{{"n1", "ovn-northbound", false}, TimePoint(std::chrono::days(2))},
                            {{"n1", "ovn-northbound", true}, TimePoint(std::chrono::days(1))}};
  all.gateways = {{"active", 2}, {"maintenance", 0}, {"unbound", 0}, {"unknown", 0}};
  all.vips = {{"down", 0}, {"unknown", 0}, {"up", 1}};
  all.backends = {{"down", 0}, {"offline", 1}, {"online", 2}, {"unchecked", 0}, {"unknown", 0}};
  render::expect_golden(
      "outputs/doctor-metrics.prom",
      render::doctor_metrics({"/srv/kiln/edge/kiln.toml", {}, TimePoint(Duration(1500))}, checkup));
}

}  // namespace
}  // namespace kiln::outputs_test
