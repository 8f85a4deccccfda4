#include "resources/resource_for_test.h"

// Port groups and their ACLs where others work in the same northbound.

namespace kiln::resources::port_group_test {
namespace {

const ResourceId kId{"port-group", "web"};
const ResourceId kAcl{"acl", "web/http"};

ovsdb::Row named(const std::string& name, const std::string& mark) {
  return {{"name", name}, {"external_ids", mark.empty() ? ovsdb::Value() : ids({{kOwnerKey, mark}})}};
}

/// Ports #1 and #2 are kiln's, #3 is somebody's. The file has the first of them in its group.
Bench with_group(const std::vector<int>& ports, ovsdb::Table others = {}) {
  Bench bench;
  port_of(bench.desired, "ls1/a");
  port_of(bench.desired, "ls1/b");
  bench.desired.row(catalog::port_group(), "web")["ports"] = Texts{"ls1/a"};
  bench.see_rows(kCluster, Database::northbound, "Logical_Switch_Port",
                 {{row(1), named("ls1-a", "edge:logical-switch-port/ls1/a")},
                  {row(2), named("ls1-b", "edge:logical-switch-port/ls1/b")},
                  {row(3), named("theirs", "")}});
  ovsdb::Row group = named("web", "edge:port-group/web");
  std::vector<ovsdb::Atom> held;
  for (const int port : ports) held.emplace_back(row(port));
  group["ports"] = ovsdb::Value::set(std::move(held));
  others.emplace(row(5), std::move(group));
  bench.see_rows(kCluster, Database::northbound, "Port_Group", std::move(others));
  bench.see_rows(kCluster, Database::northbound, "ACL", {});
  bench.see_rows(kCluster, Database::northbound, "Logical_Switch", {});
  return bench;
}

TEST(PortGroup, ports_that_others_have_put_into_it_are_theirs) {
  EXPECT_EQ(with_group({1, 3}).verdict(kId), "as wanted");
}

TEST(PortGroup, of_its_ports_only_those_that_differ_are_written) {
  Bench bench = with_group({2, 3});
  EXPECT_EQ(bench.verdict(kId), "ports: {ls1-b} -> {ls1/a}\n");
  EXPECT_EQ(bench.steps(kId),
            "port-group/web:row (risk data-plane, pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate Port_Group #5: ports delete #2\n"
            "    mutate Port_Group #5: ports insert #1\n");
}

TEST(PortGroup, does_not_take_the_name_of_somebody_elses) {
  Bench bench = with_group({1}, {{row(6), named("www", "")}});
  bench.desired.rows[kId.kind].change().clear();
  RowSpec& renamed = bench.desired.row(catalog::port_group(), "www");
  renamed["ports"] = Texts{"ls1/a"};
  renamed.moved = "web";
  EXPECT_EQ(bench.verdict({"port-group", "www"}),
            "foreign: a port group www already exists and is not managed by kiln");
}

/// The group has an ACL of kiln's; the file has neither.
Bench with_acl(const std::map<std::string, std::string>& marks_of_group) {
  Bench bench = with_group({1});
  bench.desired.rows[kId.kind].change().clear();
  bench.see_rows(kCluster, Database::northbound, "Port_Group",
                 {{row(5), {{"name", "web"}, {"external_ids", ids(marks_of_group)}, {"acls", row(7)}}}});
  bench.see_rows(kCluster, Database::northbound, "ACL",
                 {{row(7), {{"action", "drop"}, {"external_ids", ids({{kOwnerKey, "edge:acl/web/http"}})}}}});
  return bench;
}

TEST(PortGroup, what_was_in_the_block_of_a_protected_one_stays_with_it) {
  EXPECT_EQ(with_acl({{kOwnerKey, "edge:port-group/web"}, {kProtectKey, "true"}}).verdict(kAcl),
            "foreign: its port group web is protected from deletion");
  EXPECT_EQ(with_acl({{kOwnerKey, "edge:port-group/web"}}).verdict(kAcl), "not wanted");
}

TEST(PortGroup, with_an_acl_of_somebody_elses_stays) {
  Bench bench = with_acl({{kOwnerKey, "edge:port-group/web"}});
  bench.see_rows(kCluster, Database::northbound, "ACL", {{row(7), {{"action", "drop"}}}});
  EXPECT_EQ(bench.steps(kId), "refused: deleting it would also delete 1 unmanaged ACL");
}

}  // namespace
}  // namespace kiln::resources::port_group_test
