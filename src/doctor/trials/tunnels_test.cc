#include <fmt/format.h>
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <set>
#include <string>

#include "base/text.h"
#include "doctor/doctor_for_test.h"
#include "doctor/trials/trials.h"
#include "doctor/trials/tunnel_groups.h"

namespace kiln::doctor::tunnels_test {
namespace {

/// Three chassis with tunnels, each of which has the name of its peer.
struct Underlay {
  Ward ward;
  std::function<bool(const HostName& from, const HostName& to, int bytes)> loses = [](auto&&...) {
    return false;
  };
  HostName broken_receiver;
  std::string ipsec_policies;
  std::map<HostName, std::string> arrived;

  Underlay() {
    for (const auto& [name, node] : ward.desired.nodes) {
      ovsdb::Table ports;
      ovsdb::Table interfaces;
      for (const auto& [peer, far] : ward.desired.nodes) {
        if (peer == name) continue;
        const Uuid uuid = numbered(static_cast<int>(ports.size()) + 1);
        ports[uuid] = {{"name", peer},
                       {"external_ids", ovsdb::Value::string_map({{"ovn-chassis-id", peer + '@'}})}};
        interfaces[uuid] = {{"name", peer},
                            {"ofport", 1},
                            {"options", ovsdb::Value::string_map({{"remote_ip", far.address}})}};
      }
      ward.see_rows(name, Database::open_vswitch, "Port", ports);
      ward.see_rows(name, Database::open_vswitch, "Interface", interfaces);
    }
  }

  Fact answer(const HostName& host, const TrialLook& look) {
    if (look.name == "ipsec") return TextSeen{ipsec_policies};
    if (look.name == "tunnel_receive")
      return host == broken_receiver ? Fact(Unknown{"timed out"}) : Fact(TextSeen{arrived[host]});
    if (look.name == "tunnel_send")
      for (const std::string& probe : look.arguments)
        if (const auto parts = split(probe, ':'); !loses(host, parts[0], std::stoi(parts[2])))
          arrived[parts[0]] += parts[1] + '\n';
    return TextSeen{};
  }

  std::string findings(Trial trial = try_tunnels) {
    std::vector<std::string> unplaced;
    const resources::Placement placement = resources::place(ward.desired, ward.facts, unplaced);
    const resources::Context context(ward.desired, placement, ward.facts);
    const Observe observe = [&](const std::vector<Probe>& probes) {
      Facts facts;
      for (const Probe& probe : probes) facts.set(probe, answer(probe.host, std::get<TrialLook>(probe.look)));
      return facts;
    };
    SystemRandom random;
    std::string text;
    for (const Examination& check : trial({{context, ward.now}, {}, observe, random}))
      for (const Finding& found : check.findings)
        text += fmt::format("{} {} {}: {}\n", check.check, to_string(found.severity), found.subject,
                            found.evidence);
    return text;
  }
};

TEST(TunnelTrial, a_loss_in_the_first_round_is_no_finding) {
  Underlay underlay;
  int sent = 0;
  underlay.loses = [&](auto&&...) { return ++sent <= 6 * 20; };
  EXPECT_EQ(underlay.findings(), "");
  EXPECT_EQ(sent, 2 * 6 * 20);
}

TEST(TunnelTrial, names_the_node_that_all_losses_have_in_common) {
  Underlay underlay;
  underlay.loses = [](const HostName&, const HostName& to, int) { return to == "n1"; };
  EXPECT_EQ(underlay.findings(),
            "tunnels FAIL n1: tunnel packets are lost from n2 and n3 to n1 (0 of 16 probes arrived at "
            "192.0.2.11)\n");
}

TEST(TunnelTrial, a_small_mtu_fails_only_if_guests_need_more) {
  for (const auto& [most, start] :
       {std::pair{1407, "mtu FAIL n2: packets of 1400 bytes are lost in the tunnels from n1 to n2"},
        {1408, "mtu WARN n2: packets of 1442 bytes are lost in the tunnels from n1 to n2"}}) {
    Underlay underlay;
    underlay.loses = [limit = most](const HostName& from, const HostName& to, int bytes) {
      return from == "n1" && to == "n2" && bytes > limit;
    };
    const std::string text = underlay.findings();
    EXPECT_EQ(text.substr(0, text.find(", but")), start);
  }
}

TEST(TunnelTrial, a_receiver_that_cannot_be_read_is_unknown) {
  Underlay underlay;
  underlay.broken_receiver = "n3";
  EXPECT_EQ(underlay.findings(), "tunnels UNKNOWN n3: the test `tunnel_receive`: timed out\n");
}

TEST(TunnelTrial, an_unmanaged_port_with_a_fixed_key_is_a_warning) {
  Underlay underlay;
  underlay.ward.edit_rows("n2", Database::open_vswitch, "Interface", [](ovsdb::Table& rows) {
    rows[numbered(9)] = {{"name", "test0"},
                         {"type", "geneve"},
                         {"options", ovsdb::Value::string_map({{"remote_ip", "192.0.2.11"}, {"key", "3"}})}};
  });
  EXPECT_EQ(underlay.findings(),
            "tunnels WARN n2: the unmanaged tunnel test0 takes the packets from n1 of a logical network with "
            "the key 3\n");
}

TEST(TunnelGroups, connect_all_nodes_with_a_linear_number_of_pairs) {
  for (std::size_t count = 1; count <= 2000; count += 1 + count / 10) {
    std::set<std::size_t> connected{0};
    std::size_t pairs = 0;
    for (const std::vector<std::size_t>& group : tunnel_groups(count)) {
      EXPECT_TRUE(connected.contains(group.front())) << count;
      connected.insert(group.begin(), group.end());
      pairs += group.size() * (group.size() - 1);
    }
    EXPECT_EQ(connected.size(), count);
    EXPECT_LE(pairs, 9 * count);
  }
}

TEST(Ipsec, is_unverified_with_policies_and_fails_without) {
  Underlay underlay;
  EXPECT_EQ(underlay.findings(try_ipsec), "");
  underlay.ward.see_rows(kCluster, Database::northbound, "NB_Global",
                         {{numbered(1), {{"ipsec", ovsdb::Value(true)}}}});
  underlay.ipsec_policies = "192.0.2.11/32\n192.0.2.12/31";
  EXPECT_EQ(underlay.findings(try_ipsec),
            "ipsec UNKNOWN deployment: NB_Global has ipsec=true; kiln does not manage IPsec, so encryption "
            "is unverified\n");
  underlay.ipsec_policies = "192.0.2.12/31";
  const std::string clear =
      ": NB_Global has ipsec=true, but tunnels carry clear text: the kernel has no IPsec policy for "
      "192.0.2.11\n";
  EXPECT_EQ(underlay.findings(try_ipsec), "ipsec FAIL n2" + clear + "ipsec FAIL n3" + clear);
}

}  // namespace
}  // namespace kiln::doctor::tunnels_test
