#include "resources/ovs/host_links.h"

#include <gtest/gtest.h>

#include "base/text.h"

namespace kiln::resources::host_links_test {
namespace {

constexpr const char* kSsh = "192.0.2.11";
const std::vector<std::string> kOwn = {"192.0.2.11/24"};

LinkSeen nic(const std::string& name, std::vector<std::string> addresses = {},
             const std::string& master = "") {
  return {.name = name,
          .mac = name == "wg0" ? "" : "02:00:00:00:00:01",
          .addresses = std::move(addresses),
          .master = master};
}
LinkSeen of_kind(LinkKind kind, LinkSeen link, const std::string& lower = "", int vlan = 0) {
  link.kind = kind;
  link.lower = lower;
  link.vlan = vlan;
  return link;
}
LinkSeen vlan_link(const std::string& lower, int id, std::vector<std::string> addresses = {}) {
  return of_kind(LinkKind::vlan, nic(lower + '.' + std::to_string(id), std::move(addresses)), lower, id);
}

HostLinks links_of(std::vector<LinkSeen> links, const std::string& peer = "192.0.2.99") {
  HostSeen host;
  host.ssh_peer = peer;
  host.links = std::move(links);
  host.ssh_address = kSsh;
  Facts facts;
  facts.set({"n1", HostLook{}}, host);
  return {facts, "n1"};
}

BridgeSpec bridge_on(const std::string& port, const std::string& address = "") {
  return {.name = "br-ex", .port = port, .address = address, .places = {}};
}

std::string cut(const HostLinks& now, const HostLinks& later) {
  std::vector<std::string> texts;
  for (const HeldAddress& one : now.cut_by(later)) texts.push_back(one.address + " on " + one.link);
  return join(texts, ", ");
}

TEST(HostLinks, a_port_loses_its_addresses_and_those_of_its_macvlans) {
  const HostLinks now = links_of({nic("eth0", kOwn), nic("eth1"), vlan_link("eth0", 5, {"10.5.0.1/24"}),
                                  of_kind(LinkKind::other, nic("mv0", {"10.6.0.1/24"}), "eth0")});
  EXPECT_EQ(cut(now, now.with(bridge_on("eth0"))), "192.0.2.11/24 on eth0, 10.6.0.1/24 on mv0");
  EXPECT_EQ(cut(now, now.with(bridge_on("eth1"))), "");
  EXPECT_FALSE(now.may_carry_ssh(bridge_on("eth1")));
}

TEST(HostLinks, ssh_through_a_router_or_a_tunnel_may_leave_by_any_link_with_an_address) {
  const LinkSeen other = nic("eth1", {"10.1.0.1/24"});
  EXPECT_FALSE(links_of({nic("eth0", kOwn), other}).may_carry_ssh(bridge_on("eth1")));
  EXPECT_TRUE(links_of({nic("wg0", kOwn), other}).may_carry_ssh(bridge_on("eth1")));
  EXPECT_TRUE(links_of({nic("lo", kOwn), nic("eth1")}).may_carry_ssh(bridge_on("eth1")));
  EXPECT_TRUE(links_of({nic("dummy0", {"192.0.2.11/32"}), nic("eth1")}).may_carry_ssh(bridge_on("eth1")));
  const HostLinks routed = links_of({nic("eth0", kOwn), other, nic("eth2")}, "198.51.100.9");
  EXPECT_TRUE(routed.may_carry_ssh(bridge_on("eth1")));
  EXPECT_FALSE(routed.may_carry_ssh(bridge_on("eth2")));
}

TEST(HostLinks, a_trunk_keeps_its_management_vlan_and_the_bridge_misses_it) {
  const HostLinks now = links_of({nic("eth0"), vlan_link("eth0", 200, kOwn)});
  BridgeSpec bridge = bridge_on("eth0");
  EXPECT_EQ(cut(now, now.with(bridge)), "");
  EXPECT_TRUE(now.may_carry_ssh(bridge));
  EXPECT_EQ(now.with(bridge).diverted_vlans("br-ex"), (std::map<int, std::string>{{200, "eth0.200"}}));
  bridge.datapath = "netdev";
  EXPECT_TRUE(now.with(bridge).diverted_vlans("br-ex").empty());
}

TEST(HostLinks, a_vlan_link_as_port_leaves_its_parent_alone) {
  const HostLinks now = links_of({nic("eth0", kOwn), vlan_link("eth0", 100), vlan_link("eth0", 7)});
  const HostLinks later = now.with(bridge_on("eth0.100"));
  EXPECT_EQ(cut(now, later), "");
  EXPECT_FALSE(now.may_carry_ssh(bridge_on("eth0.100")));
  EXPECT_TRUE(later.diverted_vlans("br-ex").empty());
}

TEST(HostLinks, a_vlan_link_on_a_member_of_a_bond_diverts_too) {
  const HostLinks now = links_of({nic("eth1", {}, "bond0"), nic("eth2", {}, "bond0"),
                                  of_kind(LinkKind::bond, nic("bond0")), vlan_link("eth2", 30)});
  EXPECT_EQ(now.with(bridge_on("bond0")).diverted_vlans("br-ex"),
            (std::map<int, std::string>{{30, "eth2.30"}}));
}

TEST(HostLinks, a_linux_bridge_is_joined_only_if_the_host_uses_it) {
  const auto host = [](std::vector<std::string> own, std::vector<std::string> tagged) {
    return links_of({nic("eth0", {}, "vmbr0"), of_kind(LinkKind::bridge, nic("vmbr0", std::move(own))),
                     vlan_link("vmbr0", 10, std::move(tagged)), vlan_link("eth0", 20)});
  };
  const BridgeSpec bridge = bridge_on("vmbr0");
  EXPECT_EQ(host({}, {}).plugged(bridge).port, "vmbr0");
  EXPECT_EQ(host({}, kOwn).plugged(bridge).port, "kiln-vmbr0");
  const HostLinks now = host(kOwn, {});
  const HostLinks later = now.with(bridge);
  EXPECT_EQ(cut(now, later), "");
  EXPECT_TRUE(now.may_carry_ssh(bridge));
  EXPECT_EQ(later.joined_by("kiln-vmbr0"), "vmbr0");
  EXPECT_EQ(later.diverted_vlans("br-ex"), (std::map<int, std::string>{{20, "eth0.20"}}));
  EXPECT_TRUE(now.ssh_cut_by(now.with(bridge_on("vmbr0", kOwn.front()))).has_value());
}

TEST(HostLinks, the_names_of_a_pair_fit_a_link) {
  const JoinLinks pair("fifteen-letters");
  EXPECT_LE(pair.member.size(), 15U);
  EXPECT_TRUE(JoinLinks::are(pair.port, pair.member));
  EXPECT_NE(pair.port, JoinLinks("fifteen-letterz").port);
  EXPECT_FALSE(JoinLinks::are("up1", "up0"));
}

TEST(HostLinks, a_veth_into_the_linux_bridge_takes_nothing_but_is_below_ssh) {
  const HostLinks now = links_of({nic("eth0", {}, "vmbr0"), of_kind(LinkKind::bridge, nic("vmbr0", kOwn)),
                                  of_kind(LinkKind::other, nic("up0", {}, "vmbr0"), "up1"),
                                  of_kind(LinkKind::other, nic("up1"), "up0")});
  EXPECT_EQ(cut(now, now.with(bridge_on("up1"))), "");
  EXPECT_TRUE(now.may_carry_ssh(bridge_on("up1")));
}

TEST(HostLinks, an_address_on_a_bridge_needs_its_port_and_its_link) {
  const HostLinks now = links_of({nic("eth0"), nic("br-ex", kOwn), vlan_link("br-ex", 9, {"10.9.0.1/24"})})
                            .with(bridge_on("eth0"));
  const std::string both = "192.0.2.11/24 on br-ex, 10.9.0.1/24 on br-ex.9";
  EXPECT_TRUE(now.below(kSsh).contains("eth0"));
  BridgeSpec other = bridge_on("eth0");
  other.name = "br-new";
  EXPECT_EQ(cut(now, now.with(other)), both);
  EXPECT_EQ(cut(now, now.without("br-ex")), both);
  BridgeSpec userspace = bridge_on("eth0", kOwn.front());
  userspace.datapath = "netdev";
  EXPECT_EQ(cut(now, now.with(userspace)), "10.9.0.1/24 on br-ex.9");
}

}  // namespace
}  // namespace kiln::resources::host_links_test
