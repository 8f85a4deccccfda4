#include "network/filters.h"

#include <gtest/gtest.h>

#include "network/recipes/security_acls.h"
#include "network/rows_for_test.h"
#include "network/rules.h"

namespace kiln::network::filters_test {
namespace {

using Texts = TestNetwork::Texts;
using enum Stage;

class FiltersTest : public testing::Test {
 protected:
  FiltersTest() {
    network_.add(catalog::logical_switch(), "s");
    network_.add(catalog::logical_switch_port(), "s/a",
                 {{"addresses", Texts{"02:00:00:00:00:11 10.0.1.11"}}});
  }

  /// An ACL whose name starts with "hand" is unmanaged.
  void acl(const std::string& name, Rank rank, const char* action, const char* match = "ip") {
    network_.add(
        catalog::switch_acl(), "s/" + name,
        {{"direction", rank.stage == to_port ? "to-lport" : "from-lport"},
         {"tier", std::optional(static_cast<int>(rank.tier))},
         {"priority", std::optional(static_cast<int>(rank.priority))},
         {"action", action},
         {"match", match},
         {"options", rank.stage == from_port_after_lb ? TextMap{{"apply-after-lb", "true"}} : TextMap()}});
  }

  /// The problems of the live rows, each as "ROW: TEXT" up to the description of the ACL.
  Texts problems(const TextMap& global_options = {}) {
    ovsdb::Tables tables = tables_of(network_.desired, true);
    tables["NB_Global"][Uuid()]["options"] = ovsdb::Value::string_map(global_options);
    for (auto& [uuid, row] : tables["ACL"])
      if (column(row, "external_ids").at(kOwnerKey).value_or("").contains("/hand")) row.erase("external_ids");
    const Model model(rows::Overlay(tables), &network_.desired);
    const Environment environment;
    Report report(model, &environment);
    check_unmanaged_acls(report);
    Texts texts;
    for (const RowFinding& finding : report.findings)
      texts.push_back(finding.row->label() + ": " + finding.problem.substr(0, finding.problem.rfind(": ")));
    return texts;
  }

  Texts warnings() {
    Report report(network_.model(false));
    check_acl_order(report);
    Texts texts;
    for (const RowFinding& finding : report.findings)
      texts.push_back(finding.slug + ' ' + finding.row->label() + ' ' + finding.other->label());
    return texts;
  }

  TestNetwork network_;
  const Texts blocked_{"s: an unmanaged ACL on s drops traffic, and no allow rule comes before it"};
};

TEST(Rank, the_stage_counts_first_then_the_tier_then_the_priority) {
  EXPECT_TRUE((Rank{to_port, 0, 2}).precedes({to_port, 0, 1}));
  EXPECT_TRUE((Rank{to_port, 0, 1}).precedes({to_port, 1, 2000}));
  EXPECT_FALSE((Rank{to_port, 0, 1}).precedes({to_port, 0, 1}));
  EXPECT_FALSE((Rank{from_port, 0, 2000}).precedes({from_port_after_lb, 0, 1}));
  EXPECT_FALSE((Rank{from_port_after_lb, 0, 2000}).precedes({from_port, 0, 1}));
}

TEST_F(FiltersTest, an_allow_excuses_an_unmanaged_drop_only_in_its_own_stage) {
  acl("ok", {from_port_after_lb, 0, 1002}, "allow-related");
  acl("hand", {from_port, 0, 500}, "drop");
  EXPECT_EQ(problems(), blocked_);
  acl("hand", {from_port_after_lb, 0, 500}, "drop");
  EXPECT_EQ(problems(), Texts{});
}

TEST_F(FiltersTest, an_allow_excuses_an_unmanaged_drop_only_from_an_earlier_or_the_same_tier) {
  acl("ok", {to_port, 1, 2000}, "allow");
  acl("hand", {to_port, 0, 1000}, "drop");
  EXPECT_EQ(problems(), blocked_);
  acl("hand", {to_port, 2, 3000}, "drop");
  EXPECT_EQ(problems(), Texts{});
}

TEST_F(FiltersTest, a_pass_excuses_an_unmanaged_drop_only_in_its_own_tier) {
  acl("next", {to_port, 0, 2000}, "pass");
  acl("hand", {to_port, 0, 1000}, "drop");
  EXPECT_EQ(problems(), Texts{});
  acl("hand", {to_port, 1, 1000}, "drop");
  EXPECT_EQ(problems(), blocked_);
}

TEST_F(FiltersTest, an_unmanaged_allow_opens_only_the_drops_after_it_in_its_stage) {
  const Texts opened{"s/closed: an unmanaged ACL on switch s allows traffic that this ACL would drop"};
  acl("closed", {from_port_after_lb, 1, 1000}, "drop");
  for (const auto& [rank, action, opens] : {std::tuple(Rank{from_port, 0, 2000}, "allow", false),
                                            {{from_port_after_lb, 1, 1000}, "allow", true},
                                            {{from_port_after_lb, 1, 999}, "allow", false},
                                            {{from_port_after_lb, 0, 1}, "allow", true},
                                            {{from_port_after_lb, 0, 2000}, "pass", false},
                                            {{from_port_after_lb, 1, 2000}, "pass", true}}) {
    acl("hand", rank, action);
    EXPECT_EQ(problems(), opens ? opened : Texts{}) << action << ' ' << rank.tier << ' ' << rank.priority;
  }
}

TEST_F(FiltersTest, an_unmanaged_stateless_allow_breaks_replies_in_any_stage) {
  acl("hand", {from_port, 0, 2000}, "allow-stateless");
  acl("closed", {to_port, 0, 1000}, "drop");
  EXPECT_EQ(problems(), Texts{}) << "no managed ACL relies on connection tracking";
  acl("out", {from_port_after_lb, 0, 1002}, "allow-related");
  EXPECT_EQ(problems(), Texts{"s/closed: an unmanaged ACL on switch s turns off connection tracking, so this "
                              "ACL can drop replies"});
}

TEST_F(FiltersTest, a_default_drop_is_a_problem_only_if_the_configuration_does_not_set_it) {
  const TextMap options{{kDefaultDropOption, "true"}};
  acl("ssh", {to_port, 0, 1000}, "allow-related");
  EXPECT_EQ(problems(options), Texts{"s: options:default_acl_drop of NB_Global is true, and s has ACLs"});
  network_.desired.global.options = options;
  EXPECT_EQ(problems(options), Texts{});
}

TEST_F(FiltersTest, a_configured_acl_is_reported_if_an_earlier_one_does_the_opposite) {
  acl("ssh", {to_port, 0, 1000}, "drop", "tcp.dst == 22");
  for (const auto& [rank, action, found] :
       {std::tuple(Rank{to_port, 0, 2000}, "allow", Texts{"shadowed-acl s/ssh s/all"}),
        {{to_port, 0, 1000}, "allow", {"conflicting-acls s/all s/ssh"}},
        {{to_port, 0, 2000}, "drop", {}},
        {{to_port, 1, 2000}, "allow", {}},
        {{from_port, 0, 2000}, "allow", {}}}) {
    acl("all", rank, action, "tcp");
    EXPECT_EQ(warnings(), found) << action << ' ' << rank.tier << ' ' << rank.priority;
  }
}

TEST_F(FiltersTest, an_earlier_tier_hides_an_acl_unless_it_passes_the_packet_on) {
  acl("ssh", {to_port, 1, 2000}, "drop", "tcp.dst == 22");
  acl("all", {to_port, 0, 1}, "allow", "tcp");
  EXPECT_EQ(warnings(), Texts{"shadowed-acl s/ssh s/all"});
  acl("on", {to_port, 0, 2}, "pass", "tcp.dst == 22");
  EXPECT_EQ(warnings(), Texts{});
}

TEST(SecurityRule, admits_a_port_only_for_its_protocol) {
  SecurityRule rule;
  EXPECT_TRUE(admits_service(rule, Protocol::udp, 53));
  rule.tcp = {{53, 53}};
  EXPECT_TRUE(admits_service(rule, Protocol::tcp, 53));
  EXPECT_FALSE(admits_service(rule, Protocol::udp, 53));
  rule.protocol = 17;
  EXPECT_TRUE(admits_service(rule, Protocol::udp, 53));
}

}  // namespace
}  // namespace kiln::network::filters_test
