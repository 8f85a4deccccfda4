#include "health/rejected_rows.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "model/row.h"
#include "model/spec.h"

// The log lines were written by OVN 23.03.1 and 26.03.1.

namespace kiln::health::rejected_rows_test {
namespace {

using Texts = std::vector<std::string>;

class RejectedRowsTest : public testing::Test {
 protected:
  void SetUp() override {
    add(catalog::logical_switch(), "a");
    add(catalog::logical_switch_port(), "a/a1");
    add(catalog::port_group(), "g", {{"ports", Texts{"a/a1"}}});
    add(catalog::logical_router(), "r");
    add(catalog::logical_router_port(), "r/pa",
        {{"mac", "02:00:00:00:00:01"}, {"networks", Texts{"10.1.0.1/24"}}});
  }

  void add(const RowKind& kind, const std::string& key,
           const std::vector<std::pair<const char*, RowValue>>& values = {}) {
    RowSpec& row = desired_.row(kind, key);
    for (const auto& [name, value] : values) row[name] = value;
  }

  std::vector<RejectedRow> rejected(const Texts& messages) const {
    Texts lines;
    for (const std::string& message : messages)
      for (const std::string& line : split("2026-12-26T13:54:58.120Z|00017|" + message, '\n'))
        lines.push_back(line);
    return rejected_rows(desired_, lines);
  }
  std::string names(const Texts& messages) const {
    Texts found;
    for (const RejectedRow& row : rejected(messages)) found.push_back(row.resource.text());
    return join(found, " ");
  }

  Desired desired_;
};

TEST_F(RejectedRowsTest, a_bad_match_is_reported_once_at_its_line) {
  add(catalog::acl(), "g/block", {{"match", "outport == @g && ipv4"}});
  add(catalog::acl(), "g/fine", {{"match", "outport == @g && ip"}});
  const Span place{.file = "kiln.toml", .line = 12};
  desired_.row(catalog::acl(), "g/block").places.keys["match"] = place;
  const auto found = rejected(
      {R"log(lflow|WARN|error parsing match "reg0[10] == 1 && (outport == @g && ipv4)": Syntax error at `ipv4' expecting field name.)log",
       R"log(lflow|WARN|error parsing match "reg0[9] == 1 && (outport == @g && ipv4)": Syntax error at `ipv4' expecting field name.)log"});
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].resource.text(), "acl/g/block");
  EXPECT_EQ(found[0].place, place);
  EXPECT_EQ(found[0].reason,
            "ovn-controller cannot parse the match, so the ACL has no effect: Syntax error at `ipv4' "
            "expecting field name.");
  EXPECT_TRUE(found[0].self_contained);
}

TEST_F(RejectedRowsTest, a_match_may_have_quotes_and_newlines) {
  add(catalog::acl(), "g/web", {{"match", "outport == \"a-a1\" &&\n tcp.dport == 1"}});
  EXPECT_EQ(names({"lflow|WARN|error parsing match \"reg0[8] == 1 && (outport == \"a-a1\" &&\n tcp.dport == "
                   "1)\": Syntax error at `tcp.dport' expecting field name."}),
            "acl/g/web");
}

TEST_F(RejectedRowsTest, a_match_that_is_only_part_of_the_bad_one_is_not_blamed) {
  add(catalog::acl(), "g/fine", {{"match", "ip4"}});
  EXPECT_EQ(names({"lflow|WARN|error parsing match \"bogus && (ip4)\": Syntax error at `bogus'"}), "");
}

TEST_F(RejectedRowsTest, an_unknown_set_counts_only_while_the_configuration_lacks_it) {
  add(catalog::acl(), "g/x", {{"match", "outport == @g && ip4.src == $nope"}});
  const Texts log = {
      R"log(lflow|WARN|error parsing match "(reg0[9] == 1) && outport == @g && ip4.src == $nope": Syntax error at `$nope' expecting address set name.)log"};
  ASSERT_EQ(names(log), "acl/g/x");
  EXPECT_FALSE(rejected(log)[0].self_contained);
  add(catalog::address_set(), "nope");
  EXPECT_EQ(names(log), "");
}

TEST_F(RejectedRowsTest, a_group_needs_a_port_on_every_switch_of_the_acl) {
  add(catalog::acl(), "g/x", {{"match", "inport == @web"}});
  add(catalog::port_group(), "web", {{"ports", Texts{"b/b1"}}});
  const Texts log = {
      R"log(lflow|WARN|error parsing match "inport == @web": Syntax error at `@web' expecting port group name.)log"};
  ASSERT_EQ(names(log), "acl/g/x");
  EXPECT_TRUE(rejected(log)[0].fix.contains("$web_ip4"));
  add(catalog::port_group(), "web", {{"ports", Texts{"a/a1", "b/b1"}}});
  EXPECT_EQ(names(log), "");
}

TEST_F(RejectedRowsTest, dhcp_options_count_until_they_change) {
  TextMap options{{"server_id", "10.1.0.1"},
                  {"server_mac", "02:00:00:00:01:fe"},
                  {"lease_time", "3600"},
                  {"colour", "1"}};
  add(catalog::dhcp_options(), "d", {{"cidr", "10.1.0.0/24"}, {"options", options}});
  add(catalog::dhcp_options(), "elsewhere", {{"cidr", "10.2.0.0/24"}, {"options", options}});
  const Texts log = {
      R"log(lflow|WARN|error parsing actions "reg0[3] = put_dhcp_opts(offerip = 10.1.0.11, colour = 1, lease_time = 3600, netmask = 255.255.255.0, server_id = 10.1.0.1); next;": Syntax error at `colour' expecting DHCPv4 option name.)log"};
  EXPECT_EQ(names(log), "dhcp-options/d");
  options.erase("colour");
  add(catalog::dhcp_options(), "d", {{"options", options}});
  EXPECT_EQ(names(log), "");
}

TEST_F(RejectedRowsTest, options_of_router_advertisements_count_until_they_change) {
  const Texts log = {
      R"log(lflow|WARN|error parsing actions "reg0[5] = put_nd_ra_opts(addr_mode = "slaac", slla = 02:00:00:00:00:01, rdnss = bad, prefix = fd00:1::/64); next;": Syntax error at `bad' expecting constant.)log"};
  add(catalog::logical_router_port(), "r/pa",
      {{"ipv6-ra-configs", TextMap{{"address_mode", "slaac"}, {"rdnss", "bad"}}}});
  EXPECT_EQ(names(log), "logical-router-port/r/pa");
  add(catalog::logical_router_port(), "r/pa",
      {{"ipv6-ra-configs", TextMap{{"address_mode", "slaac"}, {"rdnss", "fd00::53"}}}});
  EXPECT_EQ(names(log), "");
}

TEST_F(RejectedRowsTest, values_that_ovn_northd_quotes_lead_to_their_rows) {
  add(catalog::logical_switch(), "a",
      {{"other-config", TextMap{{"subnet", "10.1.0.1/32"}, {"ipv6_prefix", "fd00::/48"}}}});
  add(catalog::load_balancer(), "l", {{"vips", TextMap{{"10.8.0.1:80", "10.1.0.11"}}}});
  add(catalog::nat(), "r/f",
      {{"type", "dnat"}, {"external-ip", "10.2.0.100"}, {"logical-ip", "10.1.0.0/24"}});
  EXPECT_EQ(names({"ipam|WARN|36c3955c-b0bd-473e-8d7e-138a756ef3a7: bad 'subnet' 10.1.0.1/32"}),
            "logical-switch/a");
  EXPECT_EQ(
      names({"ipam|WARN|36c3955c-b0bd-473e-8d7e-138a756ef3a7: bad 'ipv6_prefix' fd00::/48: must be /64"}),
      "logical-switch/a");
  EXPECT_EQ(
      names({"lb|WARN|Failed to initialize LB VIP: 10.1.0.11: should be an IP address and a port number "
             "with : as a separator."}),
      "load-balancer/l");
  EXPECT_EQ(names({"northd|WARN|bad ip 10.1.0.0/24 for dnat in router 27bc7ccf-46ad-4209-8738-eadf170f8ff1"}),
            "nat/r/f");
}

TEST_F(RejectedRowsTest, bad_port_security_is_found_at_both_log_levels) {
  add(catalog::logical_switch_port(), "a/a2", {{"addresses", Texts{"unknown"}}, {"port-security", true}});
  add(catalog::logical_switch_port(), "a/open", {{"addresses", Texts{"unknown"}}});
  EXPECT_EQ(names({"lflow|INFO|invalid syntax 'unknown' in port security. No MAC address found"}),
            "logical-switch-port/a/a2");
  EXPECT_EQ(
      names({"lflow|WARN|invalid syntax 'unknown' in port security for LSP a-a2: No MAC address found"}),
      "logical-switch-port/a/a2");
}

TEST_F(RejectedRowsTest, harmless_warnings_are_ignored) {
  add(catalog::logical_switch_port(), "a/a1", {{"options", TextMap{{"requested-chassis", "n1"}}}});
  EXPECT_EQ(names({"vif_plug_provider|WARN|failed to initialize representor VIF plug provider class",
                   "northd|WARN|Unknown chassis 'n1' set in options:requested-chassis on LSP 'a-a1'.",
                   "lflow|WARN|Dropped 3 log messages in last 1 seconds", "|WARN|", ""}),
            "");
}

}  // namespace
}  // namespace kiln::health::rejected_rows_test
