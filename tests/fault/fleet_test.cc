#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "engine/engine.h"
#include "engine/safety/lease.h"
#include "health/in_the_way.h"
#include "health/tunnel_summary.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/lease.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "planner/planner.h"
#include "planner/whole_plan_for_test.h"
#include "resources/ovs/rows.h"
#include "resources/resources.h"
#include "support/lab.h"
#include "transport/connection_pool.h"

// Behaviour that only large fleets have.

namespace kiln::test::fleet_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class TunnelSummary : public testing::Test {
 protected:
  TunnelSummary() { lab_.apply(); }

  /// Edits the interface of n1's tunnel to n2.
  void edit_tunnel(ovsdb::Row columns) {
    lab_.cluster.edit(Database::open_vswitch,
                      {ovsdb::Update{"Interface", {{"name", "==", "ovn-n2@10.0.1.12"}}, std::move(columns)}},
                      "n1");
  }

  /// The problems of a plan from summarised facts, which must equal those of a plan from all rows.
  std::vector<std::string> problems() {
    planned_ = lab_.plan();
    for (const auto& [name, node] : lab_.desired.nodes) health::summarise_tunnels(planned_.facts, name, 0);
    Result<Plan> plan = planner::make_plan(planned_.desired, planned_.facts, lab_.cluster.random());
    if (!plan) return {plan.error().text()};
    planner::add_what_is_not_done(*plan, planned_.desired, planned_.facts);
    EXPECT_EQ(changes_of(*plan), changes_of(planned_.plan));
    EXPECT_EQ(plan->troubles, planned_.plan.troubles);
    EXPECT_EQ(plan->beside, planned_.plan.beside);
    std::vector<std::string> texts;
    for (const Finding& trouble : plan->troubles) texts.push_back(trouble.evidence);
    return texts;
  }

  [[nodiscard]] std::size_t summarised() const {
    return health::summarised_tunnels(planned_.facts, "n1").size();
  }

  Lab lab_{deployment(3)};
  engine::Planned planned_;
};

TEST_F(TunnelSummary, replaces_the_rows_of_working_tunnels) {
  const Facts whole = lab_.plan().facts;
  EXPECT_THAT(health::summarised_tunnels(whole, "n1"), IsEmpty()) << "a small cluster keeps its rows";
  EXPECT_THAT(problems(), IsEmpty());
  EXPECT_EQ(summarised(), 2U);
  for (const RowsLook& look : {resources::ports_look(), resources::interfaces_look()})
    EXPECT_EQ(planned_.facts.seen<RowsSeen>("n1", look)->rows().size(),
              whole.seen<RowsSeen>("n1", look)->rows().size() - 2);

  std::vector<std::string> unplaced;
  const resources::Placement placement = resources::place(planned_.desired, planned_.facts, unplaced);
  EXPECT_THAT(health::in_the_way(resources::Context(planned_.desired, placement, planned_.facts),
                                 lab_.desired.checks.front()),
              IsEmpty());
}

TEST_F(TunnelSummary, is_made_while_a_host_with_many_ports_is_inspected) {
  ovsdb::Transaction ports;
  for (std::size_t i = 0; i < health::kFewestPortsToSummarise; ++i) {
    const std::string name = "tap" + std::to_string(i);
    ports.emplace_back(ovsdb::Insert{"Interface", {{"name", name}}, {}, name + "i"});
    ports.emplace_back(
        ovsdb::Insert{"Port", {{"name", name}, {"interfaces", ovsdb::NamedUuid{name + "i"}}}, {}, name});
    ports.emplace_back(
        ovsdb::Mutate{"Bridge", {{"name", "==", "br-int"}}, {{"ports", "insert", ovsdb::NamedUuid{name}}}});
  }
  lab_.cluster.edit(Database::open_vswitch, ports, "n1");
  planned_ = lab_.plan();
  EXPECT_EQ(summarised(), 2U);
  EXPECT_THAT(changes_of(planned_.plan), IsEmpty());
  EXPECT_THAT(planned_.plan.troubles, IsEmpty());
}

TEST_F(TunnelSummary, still_shows_a_wrong_endpoint) {
  edit_tunnel({{"options", ovsdb::Value::string_map({{"remote_ip", "10.9.9.9"}})}});
  EXPECT_THAT(problems(), ElementsAre(HasSubstr("tunnel ovn-n2@10.0.1.12 to n2 points to 10.9.9.9")));
  EXPECT_EQ(summarised(), 2U);
}

TEST_F(TunnelSummary, still_shows_a_missing_tunnel) {
  const auto port =
      lab_.cluster.rows(Database::open_vswitch, "n1").uuid_of("Port", "name", "ovn-n2@10.0.1.12");
  ASSERT_TRUE(port);
  lab_.cluster.edit(Database::open_vswitch, {ovsdb::Mutate{"Bridge", {}, {{"ports", "delete", *port}}}},
                    "n1");
  EXPECT_THAT(problems(), ElementsAre("br-int has no tunnel to n2 at 10.0.1.12"));
}

TEST_F(TunnelSummary, keeps_the_rows_of_a_broken_tunnel) {
  const std::vector<std::pair<std::string, ovsdb::Value>> faults = {
      {"error", "no such device"},
      {"ofport", std::int64_t{-1}},
      {"bfd_status", ovsdb::Value::string_map({{"state", "down"}})}};
  for (const auto& [name, value] : faults) {
    edit_tunnel({{name, value}});
    EXPECT_THAT(problems(), ElementsAre(HasSubstr("tunnel ovn-n2@10.0.1.12 to n2"))) << name;
    EXPECT_EQ(summarised(), 1U) << name;
    edit_tunnel({{name, ovsdb::Value()}});
  }
  edit_tunnel({{"external_ids", ovsdb::Value::string_map({{"iface-id", "other"}})}});
  EXPECT_THAT(problems(), IsEmpty());
  EXPECT_EQ(summarised(), 1U) << "other checks read the keys of an interface";
}

class FleetLease : public testing::Test {
 protected:
  static RunInput nodes(std::size_t count) {
    RunInput desired = deployment(1);
    NodeSpec node = desired.nodes.at("n1");
    for (std::size_t i = 2; i <= count; ++i) {
      node.name = "n" + std::to_string(i);
      node.address = "198.18." + std::to_string(i / 200) + '.' + std::to_string(i % 200);
      desired.nodes[node.name] = node;
    }
    return desired;
  }
  static engine::HeldLease lease_of(const std::string& run, Lab& lab) {
    engine::LeaseSelf self;
    self.run = self.lease.user = self.lease.host = run;
    self.lease.kiln = "1";
    return {self, lab.desired, {lab.cluster, lab.cluster.time(), lab.cluster.time(), 1}};
  }
  static std::size_t renewed_hosts(engine::HeldLease& lease, Lab& lab) {
    std::size_t swaps = 0;
    lab.cluster.on_swap = [&] { ++swaps; };
    lease.renew();
    lab.cluster.on_swap = nullptr;
    return swaps;
  }

  const std::atomic<bool> never_ = false;
};

TEST_F(FleetLease, is_renewed_everywhere_while_all_hosts_stay_connected) {
  Lab lab(nodes(transport::kMostConnectedHosts));
  engine::HeldLease lease = lease_of("a", lab);
  ASSERT_FALSE(lease.take({}, never_));
  EXPECT_EQ(renewed_hosts(lease, lab), transport::kMostConnectedHosts);
}

TEST_F(FleetLease, of_a_larger_fleet_is_renewed_on_a_few_hosts_and_holds_on_all) {
  Lab lab(nodes(transport::kMostConnectedHosts + 1));
  engine::HeldLease lease = lease_of("a", lab);
  ASSERT_FALSE(lease.take({}, never_));
  EXPECT_EQ(renewed_hosts(lease, lab), 32U);

  // Another run waits for longer than it takes to take over a lease that is not renewed.
  lab.cluster.time().on_sleep = [&] { lease.renew(); };
  const auto refusal = lease_of("b", lab).take(engine::HeldLease::kTakeOver + Duration{4000}, never_);
  lab.cluster.time().on_sleep = nullptr;
  ASSERT_TRUE(refusal);
  EXPECT_EQ(refusal->why, engine::LeaseRefusal::Why::held);
  for (const auto& [name, node] : lab.desired.nodes) EXPECT_TRUE(lease.check(name)) << name;

  lease.give_back();
  for (const auto& [name, node] : lab.desired.nodes)
    EXPECT_EQ(lab.cluster.host(name).content(kLeasePath), "") << name;
}

}  // namespace
}  // namespace kiln::test::fleet_test
