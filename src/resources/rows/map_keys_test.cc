#include "resources/nb/rows.h"
#include "resources/resource_for_test.h"

// Columns of which not all is kiln's: maps into which others write, references that others set, and those
// that an older schema does not have.

namespace kiln::resources::map_keys_test {
namespace {

const ResourceId kId = logical_switch_id("ls1");
const ResourceId kPort{"logical-switch-port", "ls1/vm1"};
const ResourceId kAcl{"acl", "web/http"};

/// The switch of the file, and what its row holds and notes.
Bench with_switch(const TextMap& wanted, const TextMap& there, const std::string& note) {
  Bench bench;
  switch_of(bench.desired, "ls1")["other-config"] = wanted;
  TextMap external{{kOwnerKey, "edge:" + kId.text()}, {"neutron:id", "7"}};
  if (!note.empty()) external.emplace(kKeysKey, note);
  bench.see_rows(
      kCluster, Database::northbound, "Logical_Switch",
      {{row(1), {{"name", "ls1"}, {"other_config", ids(there)}, {"external_ids", ids(external)}}}});
  bench.see_rows(kCluster, Database::northbound, "Logical_Switch_Port", {});
  return bench;
}

TEST(MapKeys, of_others_are_theirs) {
  EXPECT_EQ(with_switch({}, {{"subnet", "10.0.0.0/24"}}, "").verdict(kId), "as wanted");
}

TEST(MapKeys, that_have_changed_are_written_alone) {
  Bench bench = with_switch({{"mcast_snoop", "true"}, {"mcast_querier", "false"}},
                            {{"mcast_snoop", "false"}, {"mcast_querier", "false"}, {"theirs", "1"}},
                            "other_config:mcast_querier other_config:mcast_snoop");
  EXPECT_EQ(bench.verdict(kId), "other_config:mcast_snoop: false -> true\n");
  EXPECT_EQ(bench.steps(kId),
            "logical-switch/ls1:row (pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate Logical_Switch #1: other_config delete mcast_snoop other_config insert "
            "{mcast_snoop=true} external_ids delete kiln-keys external_ids insert "
            "{kiln-keys=other_config:mcast_querier other_config:mcast_snoop}\n");
}

TEST(MapKeys, that_leave_the_file_leave_the_row_and_the_note) {
  Bench bench = with_switch({}, {{"mcast_snoop", "true"}, {"theirs", "1"}}, "other_config:mcast_snoop");
  EXPECT_EQ(bench.verdict(kId), "other_config:mcast_snoop: true -> not wanted\n");
  EXPECT_EQ(bench.steps(kId),
            "logical-switch/ls1:row (pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate Logical_Switch #1: other_config delete mcast_snoop external_ids delete kiln-keys\n");
}

TEST(MapKeys, that_somebody_had_set_to_what_the_file_says_are_noted) {
  Bench bench = with_switch({{"mcast_snoop", "true"}}, {{"mcast_snoop", "true"}}, "");
  EXPECT_EQ(bench.verdict(kId), "kiln-keys:  -> other_config:mcast_snoop\n");
  EXPECT_EQ(bench.steps(kId),
            "logical-switch/ls1:row (pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate Logical_Switch #1: external_ids delete kiln-keys external_ids insert "
            "{kiln-keys=other_config:mcast_snoop}\n");
}

/// The port is answered by the set #5 of somebody's, or by #6 of kiln's.
Bench with_dhcp(const std::string& wanted, const Uuid& there) {
  Bench bench = with_switch({}, {}, "");
  port_of(bench.desired, "ls1/vm1")["dhcpv4-options"] = wanted;
  bench.desired.row(catalog::dhcp_options(), "office")["cidr"] = "172.16.255.0/24";
  bench.see_rows(
      kCluster, Database::northbound, "DHCP_Options",
      {{row(5), {{"cidr", "10.0.0.0/24"}}},
       {row(6),
        {{"cidr", "172.16.255.0/24"}, {"external_ids", ids({{kOwnerKey, "edge:dhcp-options/office"}})}}}});
  bench.see_rows(kCluster, Database::northbound, "Logical_Switch_Port",
                 {{row(2),
                   {{"name", "ls1-vm1"},
                    {"dhcpv4_options", there},
                    {"external_ids", ids({{kOwnerKey, "edge:" + kPort.text()}})}}}});
  return bench;
}

TEST(SingleReference, to_a_row_of_somebodys_stays_where_the_file_names_none) {
  EXPECT_EQ(with_dhcp("", row(5)).verdict(kPort), "as wanted");
  EXPECT_EQ(with_dhcp("", row(6)).verdict(kPort), "dhcpv4_options: edge:dhcp-options/office -> not wanted\n");
}

TEST(SingleReference, that_the_file_names_takes_the_place_of_another) {
  EXPECT_EQ(with_dhcp("office", row(6)).verdict(kPort), "as wanted");
  Bench bench = with_dhcp("office", row(5));
  EXPECT_EQ(bench.verdict(kPort), "dhcpv4_options: " + row(5).text() + " -> office\n");
  EXPECT_EQ(bench.steps(kPort),
            "logical-switch-port/ls1/vm1:row (risk data-plane, pool rows)\n"
            "  in OVN_Northbound\n"
            "    mutate Logical_Switch_Port #2: dhcpv4_options delete #5\n"
            "    mutate Logical_Switch_Port #2: dhcpv4_options insert #6\n");
}

/// The file has an ACL, and the northbound is of OVN 23.03.
Bench with_old_schema(std::optional<int> tier) {
  Bench bench = with_switch({}, {}, "");
  bench.desired.row(catalog::port_group(), "web");
  bench.see_rows(kCluster, Database::northbound, "Port_Group", {});
  RowSpec& http = bench.desired.row(catalog::acl(), "web/http");
  http["action"] = "drop";
  http["tier"] = tier;
  bench.see(kCluster, look_of(catalog::acl()), RowsSeen({}, {{"tier"}, "7.0.0"}));
  return bench;
}

TEST(MissingColumn, that_the_file_uses_puts_the_row_off) {
  EXPECT_EQ(with_old_schema(1).verdict(kAcl),
            "foreign: ACL.tier is not in schema 7.0.0 of OVN_Northbound; it was added in OVN 23.06");
}

TEST(MissingColumn, that_the_file_does_not_use_is_not_written) {
  Bench bench = with_old_schema(0);
  EXPECT_EQ(bench.verdict(kAcl), "absent");
  EXPECT_EQ(bench.steps(kAcl).find("tier"), std::string::npos);
}

}  // namespace
}  // namespace kiln::resources::map_keys_test
