#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/time_span.h"
#include "catalog/catalog.h"
#include "cli/world_for_test.h"
#include "compat/samples.h"
#include "config/load.h"
#include "engine/checking/check_record.h"
#include "engine/checking/rollback.h"
#include "engine/observation/global_keys.h"
#include "engine/watch.h"
#include "guests/netavark.h"
#include "health/probes.h"
#include "model/lease.h"
#include "model/run_record.h"
#include "ovsdb/standalone.h"
#include "pki/digest.h"
#include "planner/planner.h"
#include "planner/rolled_out.h"
#include "planner/undo/record.h"
#include "resources/bgp/bgp.h"
#include "resources/clients/clients.h"
#include "resources/context.h"
#include "resources/host/mark.h"
#include "resources/kinds.h"
#include "resources/nb/deployment.h"
#include "resources/nb/roster.h"
#include "resources/ovs/port_move.h"
#include "resources/ovs/workload_unit.h"
#include "resources/podman/network_files.h"
#include "resources/provider/published_settings.h"
#include "resources/resources.h"

// The marks and records that each release left in the northbound database and on its node are understood. The
// northbound rows are those of the sample backup.

namespace kiln::compat::deployment_records_test {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::Pair;
using ::testing::UnorderedElementsAre;

const resources::Placement kOneCentral{{{"n1", {"central", "chassis", "switch"}}}, {"n1"}};

RunInput configuration_of(const std::string& release) {
  return RunInput(config::load(sample_path(release, "kiln.toml"), SystemFileIo()).desired.value());
}

/// The rows as a server would return them, with the columns that hold their default.
RowsSeen rows_in(const std::string& database, const RowsLook& look) {
  ovsdb::Standalone file = ovsdb::read_standalone(database).value();
  ovsdb::Table rows = file.rows[look.table];
  for (auto& [uuid, row] : rows)
    for (const auto& [column, value] : file.defaults[look.table]) row.emplace(column, value);
  return RowsSeen(std::move(rows));
}

RowsSeen northbound_rows(const std::string& release, const RowsLook& look) {
  return rows_in(sample_text(release, "backup/OVN_Northbound.db"), look);
}

/// Everything that a plan reads from the northbound database. Hosts are unknown.
Facts northbound_of(const std::string& release) {
  Facts facts;
  for (const Probe& probe : health::all_probes(configuration_of(release)))
    if (const auto* look = std::get_if<RowsLook>(&probe.look); look && look->database == Database::northbound)
      facts.set(probe, Seen(northbound_rows(release, *look)));
  return facts;
}

/// What a plan would do with each switch and port, and with the roster.
std::map<std::string, Verb> verbs_of(const RunInput& desired, const Facts& facts) {
  std::map<std::string, Verb> verbs;
  for (const Change& change : planner::diff(resources::make_resources(desired, kOneCentral, facts), facts))
    if (change.id.kind.starts_with("logical-switch") || change.id.kind == kNodeKind)
      verbs[change.id.text()] = change.verb;
  return verbs;
}

std::string global_key(const std::string& release, const char* key) {
  const Facts facts = northbound_of(release);
  const ovsdb::Value* keys = resources::global_ids(facts);
  return keys ? keys->at(key).value_or("") : "";
}

class NorthboundMarks : public ::testing::TestWithParam<std::string> {};

TEST_P(NorthboundMarks, the_rows_are_up_to_date) {
  EXPECT_THAT(verbs_of(configuration_of(GetParam()), northbound_of(GetParam())),
              ElementsAre(Pair("logical-switch-port/ls1/a", Verb::none),
                          Pair("logical-switch-port/ls1/b", Verb::none),
                          Pair("logical-switch/ls1", Verb::none), Pair("node/n1", Verb::none)));
}

TEST_P(NorthboundMarks, a_managed_port_is_deleted_unless_it_is_protected) {
  RunInput desired = configuration_of(GetParam());
  desired.workloads.clear();
  desired.rows.erase("logical-switch-port");
  const std::map<std::string, Verb> verbs = verbs_of(desired, northbound_of(GetParam()));
  EXPECT_EQ(verbs.at("logical-switch-port/ls1/a"), Verb::defer);
  EXPECT_EQ(verbs.at("logical-switch-port/ls1/b"), Verb::remove);
}

TEST_P(NorthboundMarks, the_roster_has_the_node) {
  const auto roster = resources::roster(northbound_of(GetParam()));
  ASSERT_EQ(roster.size(), 1U);
  EXPECT_EQ(roster.at("n1").address, configuration_of(GetParam()).nodes.at("n1").address);
}

INSTANTIATE_TEST_SUITE_P(Releases, NorthboundMarks, ::testing::ValuesIn(releases()));

// The first release wrote none of the following.

TEST(ManagedKeys, an_option_that_leaves_the_configuration_is_removed) {
  RunInput desired = configuration_of("c310742");
  desired.rows.at("logical-switch-port").change().at("ls1/b")["options"] = TextMap();
  EXPECT_EQ(verbs_of(desired, northbound_of("c310742")).at("logical-switch-port/ls1/b"), Verb::update);
}

TEST(DeploymentRecords, have_the_commit_the_ca_the_includes_and_the_as_number) {
  const Facts facts = northbound_of("c310742");
  EXPECT_EQ(resources::commit_record(facts), "2d68a3af1b27");
  EXPECT_EQ(resources::authority_record(facts), "control:/srv/site/pki");
  EXPECT_THAT(resources::include_record(facts), ElementsAre(Pair("networks/*.toml", 1U)));
  EXPECT_THAT(resources::recorded_asns(facts), ElementsAre(Pair("n1", 4210000000)));
}

TEST(DeploymentRecords, node_and_northbound_have_the_same_id) {
  Facts facts = northbound_of("c310742");
  FileSeen mark;
  mark.content = sample_text("c310742", std::string("host") + resources::kMarkPath);
  facts.set({"n1", FileLook{resources::kMarkPath}}, Seen(mark));
  EXPECT_THAT(resources::identity(configuration_of("c310742"), facts).found,
              ElementsAre(Pair("8d6ec2bd-05c6-8160-915b-1ad8c4d7a5d1", ElementsAre("n1", kCluster))));
}

TEST(RunRecords, of_the_northbound_are_read_newest_first) {
  std::vector<std::string> runs;
  for (const RunRecord& run : read_run_records(global_key("c310742", kRunsKey)))
    runs.push_back(run.command + ' ' + run.commit + ' ' + run.result);
  EXPECT_THAT(runs, ElementsAre("apply 2d68a3af1b27 complete", "apply 2d68a3af1b27-dirty failed",
                                "watch 2d68a3af1b27 complete", "apply 2d68a3af1b27 complete"));
}

TEST(RunRecords, of_the_node_is_read_whole) {
  EXPECT_THAT(read_run_records(sample_text("c310742", std::string("host") + kAppliedPath)),
              ElementsAre(RunRecord{"2026-12-25T20:45:37Z", "apply", "root@control",
                                    "0.1.0+git20261225121200.c310742", "0d31e0fa1d5d", "2d68a3af1b27-dirty",
                                    "complete"}));
}

TEST(LeaseFormat1, of_a_killed_run_is_held) {
  const Result<Lease> lease = read_lease(sample_text("c310742", std::string("host") + kLeasePath));
  ASSERT_TRUE(lease) << lease.error().text();
  EXPECT_TRUE(lease->held);
  EXPECT_EQ(lease->fence, (Fence{6, "e9af99b0-9db8-4e43-bd6f-f2d1bfa566e2"}));
  EXPECT_EQ(lease->command, "apply");
  EXPECT_EQ(lease->user + '@' + lease->host, "root@control");
  EXPECT_EQ(lease->pid, 1068);
  EXPECT_EQ(lease->started, "107320");
  EXPECT_EQ(lease->plan, "769d79144f7f");
  EXPECT_EQ(lease->commit, "2d68a3af1b27-dirty");
  EXPECT_EQ(lease->since, "2026-12-25T20:45:38Z");
}

TEST(LeaseFormat1, of_a_finished_run_is_free_and_matches_the_fence) {
  const Result<Lease> lease = read_lease(global_key("c310742", kLeaseKey));
  ASSERT_TRUE(lease) << lease.error().text();
  EXPECT_FALSE(lease->held);
  EXPECT_EQ(lease->fence.token, 4);
  EXPECT_EQ(lease->fence, read_fence(global_key("c310742", kFenceKey)).value());
}

/// n1 serves the sample's northbound database. Any attempt to change it fails the test.
class SampleServer : public cli::TaciturnTransport {
 public:
  explicit SampleServer(const Fact& on_controller) : TaciturnTransport(on_controller, {}) {}
  Facts look(const HostName& host, const std::vector<Look>& looks, Duration /*timeout*/) override {
    Facts facts;
    for (const Look& look : looks) {
      if (const auto* rows = std::get_if<RowsLook>(&look))
        facts.set({host, look}, Seen(northbound_rows("c310742", *rows)));
      if (std::holds_alternative<DatabaseLook>(look)) {
        DatabaseSeen database;
        database.connected = database.leader = true;
        facts.set({host, look}, Seen(database));
      }
    }
    return facts;
  }
};

TEST(WatcherKey, keeps_its_watcher_in_charge_during_the_term) {
  const RunInput desired = configuration_of("c310742");
  const Fact nothing = Absent{};
  SampleServer server(nothing);
  engine::GlobalKeys keys(desired, server, Duration{1});
  const Result<std::string> in_charge =
      engine::elect_watcher(keys, "root@other:/srv/site/kiln.toml", std::chrono::minutes(15),
                            read_utc("2026-12-25T20:50:00Z").value());
  ASSERT_TRUE(in_charge) << in_charge.error().text();
  EXPECT_EQ(*in_charge, "root@control:/srv/site/kiln.toml");
}

// c8faa6a0 wrote none of the following records.

/// A key of NB_Global in the sample of an external database.
std::string external_key(const std::string& database, const char* key) {
  ovsdb::Standalone file = ovsdb::read_standalone(sample_text("be525148", database)).value();
  const ovsdb::Row& global = file.rows.at("NB_Global").begin()->second;
  return ovsdb::column(global, "external_ids")
      .at(configuration_of("be525148/checks").key_scope().stored(key))
      .value_or("");
}

TEST(RunRecords, have_the_results_of_checks_and_the_version_of_the_defaults) {
  const std::vector<RunRecord> runs = read_run_records(external_key("checks/rolled-back.db", kRunsKey));
  std::vector<std::string> results;
  results.reserve(runs.size());
  for (const RunRecord& run : runs)
    results.push_back(run.result + (run.applied_everything() ? " in full" : ""));
  EXPECT_THAT(results, ElementsAre("rolled-back", "check-failed in full", "complete in full"));
  EXPECT_EQ(applied_defaults(runs), 2);
}

TEST(CheckRecordFormat1, has_the_result_of_each_configured_check) {
  using State = engine::CheckRecord::Entry::State;
  const RunInput desired = configuration_of("be525148/checks");
  const auto record = engine::CheckRecord::read(external_key("checks/failed.db", kChecksKey));
  ASSERT_EQ(record.checks.size(), 2U);
  EXPECT_EQ(record.checks.at(engine::digest_of_check(desired.checks.at(1))).state, State::passed);
  const auto& failed = record.checks.at(engine::digest_of_check(desired.checks.at(0)));
  EXPECT_EQ(failed.state, State::failed);
  EXPECT_TRUE(read_utc(failed.since));
  EXPECT_THAT(failed.title, HasSubstr("a/web reaches a/db on tcp/5432"));
  EXPECT_THAT(failed.why, HasSubstr("dropped by unmanaged ACL"));
}

TEST(CheckRecordFormat1, knows_a_ping_between_workloads) {
  EXPECT_THAT(engine::CheckRecord::read(global_key("be525148", kChecksKey)).checks,
              ElementsAre(Pair(engine::digest_of_check(configuration_of("be525148").checks.at(0)),
                               engine::CheckRecord::Entry{engine::CheckRecord::Entry::State::passed})));
}

/// tests/sandbox/compat.bats carries out the rollback.
TEST(UndoRecordFormat1, is_read_whole) {
  const auto record = planner::UndoRecord::read(external_key("checks/unverified.db", kUndoKey));
  ASSERT_TRUE(record) << record.error().text();
  EXPECT_TRUE(read_utc(record->at));
  EXPECT_EQ(record->defaults_version, 2);
  EXPECT_EQ(record->passed.size(), 2U);
  ASSERT_EQ(record->runs.size(), 1U);
  std::vector<std::string> edits;
  for (const planner::RowEdit& edit : record->runs.front())
    edits.push_back(edit.table + (edit.before ? " before" : "") + (edit.after ? " after" : ""));
  EXPECT_THAT(edits, UnorderedElementsAre("DNS before after", "Logical_Switch before after",
                                          "Logical_Switch_Port before", "Logical_Switch_Port before after",
                                          "Logical_Switch_Port after", "NB_Global before after"));
}

TEST(RolledBackFormat1, names_the_commit_that_was_applied_before_the_rollback) {
  const std::string commit = external_key("checks/unverified.db", resources::kCommitKey);
  ASSERT_EQ(commit.size(), 12U);
  EXPECT_EQ(engine::rolled_back_commit(external_key("checks/rolled-back.db", kRolledBackKey)), commit);
}

/// The digests of today's configuration reader must be the stored ones.
TEST(RolledOutFormat2, tells_a_repair_from_a_rollout) {
  const Facts facts = northbound_of("be525148");
  const auto is_repair = [&](const std::string& added) {
    FakeFiles files;
    files.files["kiln.toml"] = sample_text("be525148", "kiln.toml") + added;
    files.files["kiln.toml"].erase(0, files.files["kiln.toml"].find('\n'));  // the include
    files.files["kiln.toml"] += sample_text("be525148", "networks/ls1.toml");
    const RunInput desired(config::load("kiln.toml", files).desired.value());
    Change change;
    change.host = "n1";
    return planner::restores_applied_values(change, Plan(), resources::Context(desired, kOneCentral, facts));
  };
  EXPECT_TRUE(is_repair(""));
  EXPECT_TRUE(is_repair("[nodes.n2]\naddress = \"192.0.2.12\"\nservices = []\n"));  // by the digest of n1
  EXPECT_FALSE(is_repair("[central]\ninactivity-probe-ms = 45000\n"));
}

TEST(ProviderSettingsFormat1, are_read_whole) {
  const ovsdb::Standalone file =
      ovsdb::read_standalone(sample_text("be525148", "external/OVN_Northbound.db")).value();
  const ovsdb::Row& row = file.rows.at("DNS").at(resources::PublishedSettings::row_uuid());
  const auto stored =
      nlohmann::json::parse(ovsdb::column(row, "external_ids").at("kiln-api-settings").value_or(""));
  const auto settings = resources::PublishedSettings::read(&row).value_or(resources::PublishedSettings());
  ASSERT_NE(settings.text, "");
  EXPECT_EQ(nlohmann::json::parse(settings.text), stored.at("settings"));
  EXPECT_EQ(settings.compat(), "neutron");
  EXPECT_TRUE(settings.is_from_server);
}

/// The samples in marks/, which a release left on n1 while workload b was moving there.
class HostMarks : public ::testing::TestWithParam<std::string> {
 protected:
  HostMarks() {
    for (const Probe& probe : health::all_probes(desired_)) {
      const auto* rows = std::get_if<RowsLook>(&probe.look);
      if (rows != nullptr && rows->database != Database::southbound && probe.host != "n2")
        facts_.set(probe, Seen(rows_in(text_of(std::string(schema_name(rows->database)) + ".db"), *rows)));
      else
        facts_.set(probe, Absent{});
    }
    add_file("/etc/kiln/provider-user");
  }

  static std::string text_of(const std::string& name) { return sample_text(GetParam(), "marks/" + name); }

  /// n1 has the sample with this path.
  void add_file(const std::string& path) {
    FileSeen file;
    file.content = text_of(path.substr(1));
    facts_.set({"n1", FileLook{path}}, Seen(file));
  }

  /// "RESOURCE VERB" for each resource, and "RESOURCE ATTRIBUTE was VALUE" for each value that would change.
  std::vector<std::string> changes() const {
    std::vector<std::string> problems;
    const resources::Placement placement = resources::place(desired_, facts_, problems);
    std::vector<std::string> lines;
    for (const Change& change :
         planner::diff(resources::make_resources(desired_, placement, facts_), facts_)) {
      lines.push_back(change.id.text() + ' ' + std::string(to_string(change.verb)));
      for (const AttributeChange& one : change.attributes)
        if (one.from) lines.push_back(change.id.text() + ' ' + one.path + " was " + to_text(*one.from));
    }
    return lines;
  }

  RunInput desired_{configuration_of(GetParam() + "/marks")};
  Facts facts_;
};

TEST_P(HostMarks, options_and_mappings_that_leave_the_configuration_are_removed) {
  EXPECT_THAT(changes(), Contains("chassis-options/n1 " + std::string(to_string(Verb::none))));
  desired_.nodes.at("n1").controller_options.clear();
  desired_.nodes.at("n1").bridges.at("br-phys").physnet.clear();
  EXPECT_THAT(changes(),
              IsSupersetOf({"chassis-options/n1 external_ids:ovn-bridge-mappings was {public:br-phys}",
                            "chassis-options/n1 external_ids:ovn-cms-options was {enable-chassis-as-gw}",
                            "chassis-options/n1 external_ids:ovn-monitor-all was true"}));
}

TEST_P(HostMarks, a_workload_keeps_its_link_type) {
  desired_.workloads.at("a").type = desired_.workloads.at("b").type;
  EXPECT_THAT(changes(), Contains("workload/a type was internal"));
}

TEST_P(HostMarks, an_interrupted_move_is_recognised) {
  const resources::Context context(desired_, kOneCentral, facts_);
  const resources::PortMove move(context, desired_.workloads.at("b"),
                                 *desired_.find(catalog::logical_switch_port(), "ls1/b"), "");
  EXPECT_TRUE(move.is_unfinished());
  EXPECT_THAT(move.requested(), UnorderedElementsAre("n1", "n2"));
}

TEST_P(HostMarks, the_user_is_deleted_with_the_provider) {
  desired_.provider = {};
  EXPECT_THAT(changes(), Contains("provider-user/n1 " + std::string(to_string(Verb::remove))));
}

TEST_P(HostMarks, the_configuration_of_the_provider_is_valid) {
  const cli::Ran ran = cli::run_with({"validate"}, {{"kiln.toml", text_of("etc/kiln/provider/kiln.toml")}});
  EXPECT_EQ(ran.code, cli::ExitCode::done) << ran.err;
}

INSTANTIATE_TEST_SUITE_P(Releases, HostMarks, ::testing::Values("c8faa6a0", "be525148"));

/// The files of clients, containers and workloads without an address, which c8faa6a0 lacks.
class GuestMarks : public HostMarks {
 protected:
  /// What the plug-in answers to the recorded request, followed by the script that it runs.
  static std::pair<std::string, std::string> call_plugin(const char* verb) {
    FakeFiles files;
    files.files["/etc/kiln/podman/pods.json"] = text_of("etc/kiln/podman/pods.json");
    std::string script;
    const Result<std::string> answer = guests::answer_netavark(
        {verb, "/run/netns/container"}, {.files = &files,
                                         .is_root = true,
                                         .read_input = [] { return text_of("netavark-request.json"); },
                                         .run =
                                             [&](const std::string& text) {
                                               script = text;
                                               return Result<std::string>("");
                                             },
                                         .warn = [](const std::string& text) { ADD_FAILURE() << text; }});
    EXPECT_TRUE(answer) << answer.error().text();
    return {answer.value_or(""), script};
  }
};

TEST_P(GuestMarks, a_client_has_loaded_its_certificate_and_addresses) {
  add_file("/etc/kiln/pki/client-incus/cert.pem");
  EXPECT_TRUE(resources::has_outdated_client(desired_, facts_, "n1"));
  add_file("/etc/kiln/pki/client-incus/loaded");
  EXPECT_FALSE(resources::has_outdated_client(desired_, facts_, "n1"));
  EXPECT_THAT(resources::loaded_by_client(facts_, "n1", "incus"),
              IsSupersetOf(std::map<std::string, std::string>{
                  {"northbound", "ssl:10.252.0.11:6641"},
                  {"southbound", "ssl:10.252.0.11:6642"},
                  {"trusted-ca", pki::sha256(text_of("etc/kiln/pki/ca.pem"))},
                  {"type", "incus"},
                  {"units", "incus.service"}}));
}

TEST_P(GuestMarks, the_links_of_incus_are_deleted_with_its_client) {
  add_file("/etc/kiln/incus");
  desired_.clients.clear();
  EXPECT_THAT(changes(), Contains("incus/n1 " + std::string(to_string(Verb::remove))));
}

TEST_P(GuestMarks, a_workload_without_an_address_follows_its_port) {
  resources::WorkloadUnit unit;
  unit.spec = desired_.workloads.at("bare");
  unit.spec.has_default_ips = true;
  unit.spec.set_ips({"10.1.0.14/24"});
  const std::string stored = text_of("etc/systemd/system/kiln-workload-bare.service");
  EXPECT_EQ(resources::read_workload_unit(stored).mac, "02:00:00:00:01:0e");
  unit.keep_defaults_of(stored);
  EXPECT_THAT(unit.spec.ips(), ElementsAre("10.1.0.14/24"));
}

TEST_P(GuestMarks, the_plugin_reads_the_ports_of_a_podman_network) {
  const auto ports = resources::read_ports_file(text_of("etc/kiln/podman/pods.json"));
  ASSERT_TRUE(ports) << ports.error().text();
  EXPECT_THAT(ports->at("off").refusal, HasSubstr("enabled = false"));
  const auto [answer, script] = call_plugin("setup");
  for (const auto& difference : nlohmann::json::diff(nlohmann::json::parse(text_of("netavark-answer.json")),
                                                     nlohmann::json::parse(answer)))
    EXPECT_EQ(difference.at("op"), "add") << difference;
  for (const char* part : {"pods-web", "0.0.0.0/0 via 10.6.0.1", "::/0 via fd00:6::1"})
    EXPECT_THAT(script, HasSubstr(part));
  EXPECT_EQ(ports->at("web").mtu, 1400);
}

TEST_P(GuestMarks, the_plugin_disconnects_a_running_container) {
  const std::string record = sample_names(GetParam(), "marks/run/kiln/containers/*").at(0);
  EXPECT_THAT(call_plugin("teardown").second, HasSubstr(record.substr(record.rfind('/') + 1)));
}

TEST_P(GuestMarks, a_podman_network_stays_while_a_container_uses_it) {
  const TextSeen files{"digest 644 no /etc/kiln/podman/pods.json"};
  for (const Probe& probe : resources::marks_of_podman("n1"))
    if (std::holds_alternative<DigestsLook>(probe.look)) facts_.set(probe, Seen(files));
  desired_.nodes.at("n1").podman.networks.clear();
  resources::Resources podman;
  resources::make_podman(resources::Context(desired_, kOneCentral, facts_), podman);
  ASSERT_EQ(podman.size(), 1U);
  cli::FixedRandom random;
  const auto steps = podman.front()->steps(Change(), facts_, random);
  ASSERT_FALSE(steps);
  EXPECT_THAT(steps.error().why, HasSubstr("uses port pods-web of network pods"));
}

INSTANTIATE_TEST_SUITE_P(Releases, GuestMarks, ::testing::Values("be525148"));

}  // namespace
}  // namespace kiln::compat::deployment_records_test
