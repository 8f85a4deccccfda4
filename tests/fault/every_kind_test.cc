#include <gmock/gmock.h>

#include <algorithm>
#include <functional>

#include "fault/story.h"
#include "resources/kind.h"
#include "support/example_row.h"

// Of every kind of resource one is made and then dropped from the file: it is removed, and the deployment
// ends as if it had never been there.

namespace kiln::test::every_kind_test {
namespace {

using ::testing::Contains;
using ::testing::IsEmpty;

using Edit = std::function<void(RunInput&)>;

void add_provider(RunInput& desired) {
  desired.provider.nodes = {"n2", "n4"};
  desired.provider.files.networks = "{}";
}

/// What brings one of the kinds that are written by hand.
const std::map<std::string, Edit>& edits() {
  static const std::map<std::string, Edit> kEdits = {
      {"attach-hook",
       [](RunInput& desired) {
         add_workload(desired, "guest", "n2");
         desired.workloads.at("guest").attach = "tap0";
       }},
      {"bridge",
       [](RunInput& desired) {
         desired.nodes.at("n2").bridges["br-more"] = {
             .name = "br-more", .datapath = "netdev", .port = "eth8", .address = "10.0.8.2/24", .places = {}};
       }},
      {"chassis-options",
       [](RunInput& desired) { desired.nodes.at("n2").bridges.at("br-phys").physnet = "public"; }},
      {"client", [](RunInput& desired) { desired.nodes.at("n4").client = "admin"; }},
      {"global-options", [](RunInput& desired) { desired.global.options = {{"default_acl_drop", "true"}}; }},
      {"logging", [](RunInput& desired) { desired.logging.ovn_northd.levels = {"any:file:dbg"}; }},
      {"package-files",
       [](RunInput& desired) {
         desired.packages.source = "files";
         desired.packages.brought = {{"ovn-common_25.03.0-1_amd64.deb", "/debs/a", std::string(64, 'a')}};
       }},
      {"podman", [](RunInput& desired) { desired.nodes.at("n4").podman.networks = {"ls1"}; }},
      {"provider", add_provider},
      {"provider-objects", add_provider},
      {"provider-user", add_provider},
      {"relay", [](RunInput& desired) { desired.nodes.at("n4").services.emplace_back("relay"); }},
      {"workload", [](RunInput& desired) { add_workload(desired, "more", "n2"); }}};
  return kEdits;
}

/// Kinds of which one goes only with its node, or with the deployment: leaving.bats and destroy.bats take
/// those; and guard.bats the one that no file asks for. What the fake does not play is in confined.bats,
/// firewalld.bats and bgp.bats. provider_test.cc has the gateways of the provider.
const std::set<std::string> kNeverAlone = {"provider-gateways",
                                           "client-service",  // these two need Incus: clients_test.cc
                                           "incus",
                                           "authority",
                                           "certificate",
                                           "chassis",
                                           "client-reset",  // these two: lost_database_test.cc
                                           "contents",
                                           "database",
                                           "deployment",
                                           "election-timer",
                                           "firewall",
                                           "firewalld",
                                           "modes",
                                           "guard",
                                           "listener",
                                           "mark",
                                           "node",
                                           "northd",
                                           "openvswitch",
                                           "openvswitch-package",
                                           "packages",
                                           "rbac",
                                           "reach",
                                           "schema",
                                           "trust",
                                           "asn",
                                           "vrf",
                                           "bgp-ports",
                                           "bgp-daemon"};

class EveryKind : public ::testing::TestWithParam<std::string> {};

TEST_P(EveryKind, OfWhichOneLeavesTheFileIsRemoved) {
  const std::string& kind = GetParam();
  RunInput never = deployment(4);
  set_centrals(never, {"n1", "n2", "n3"});
  add_userspace_bridge(never);  // what such a one needs on its host stays there after it
  RunInput with = never;
  if (const RowKind* row = catalog::find_row_kind(kind))
    add_example(*row, with);
  else
    edits().at(kind)(with);

  const FakeCluster fresh(with, 1);
  Lab without_it(never, fresh);
  without_it.apply();
  ASSERT_THAT(without_it.remaining(), IsEmpty());
  without_it.cluster.settle();

  Lab had(with, fresh);
  had.apply();
  ASSERT_THAT(had.remaining(), IsEmpty());
  had.cluster.settle();

  Lab lost(never, had.cluster);
  EXPECT_THAT(lost.plan().plan.changes,
              Contains(::testing::ResultOf(
                  [&](const Change& change) { return change.id.kind == kind && change.verb == Verb::remove; },
                  true)));
  EXPECT_THAT(run_again(lost, end_state(without_it.cluster)), IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Kinds, EveryKind, ::testing::ValuesIn([] {
                           std::vector<std::string> names;
                           for (const resources::Kind& kind : resources::kinds())
                             if (!kNeverAlone.contains(kind.name)) names.push_back(kind.name);
                           return names;
                         }()),
                         [](const auto& param) {
                           std::string name = param.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace kiln::test::every_kind_test
