#include <gmock/gmock.h>

#include <functional>
#include <set>

#include "config/decoding/file.h"
#include "fault/story.h"
#include "support/example_row.h"

// A key that leaves the file takes with it what it had made: with it and then without it, hosts and databases
// end as if it had never been there.

namespace kiln::test::taken_away_test {
namespace {

using ::testing::IsEmpty;

using Edit = std::function<void(RunInput&)>;

NodeSpec& n2(RunInput& desired) {
  return desired.nodes.at("n2");
}
BridgeSpec& bridge(RunInput& desired) {
  return n2(desired).bridges.at("br-phys");
}
RowSpec& port(RunInput& desired) {
  return port_of(desired, "ls1/vm2");
}
RowSpec& rule(RunInput& desired) {
  return desired.row(catalog::acl(), "web/http");
}
RowSpec& dhcp(RunInput& desired) {
  return desired.row(catalog::dhcp_options(), "office");
}
WorkloadSpec& workload(RunInput& desired) {
  return desired.workloads.at("vm2");
}
Edit levels(DaemonLoggingSpec LoggingSpec::* daemon) {
  return [daemon](RunInput& desired) { (desired.logging.*daemon).levels = {"any:file:dbg"}; };
}
Edit levels_of_n2(DaemonLoggingSpec LoggingSpec::* daemon) {
  return [daemon](RunInput& desired) { (n2(desired).logging.*daemon).levels = {"any:file:dbg"}; };
}

/// Three nodes, one of them with a bridge that has nothing but its name.
RunInput without_keys() {
  RunInput desired = deployment(3);
  n2(desired).bridges["br-phys"].name = "br-phys";
  n2(desired).bridges["br-phys"].datapath = "netdev";
  workload(desired).ip.clear();
  desired.checks.clear();
  port_of(desired, "ls1/idle");
  desired.row(catalog::address_set(), "offices");
  dhcp(desired)["cidr"] = "172.16.255.0/24";
  desired.row(catalog::port_group(), "web");
  RowSpec& http = rule(desired);
  http["action"] = "allow-related";
  http["direction"] = "to-lport";
  http["match"] = "outport == @web && tcp.dst == 80";
  http["priority"] = 1000;
  return desired;
}

/// By the key's place in the file: what the file says with the key that it does not say without it.
const std::map<std::string, Edit>& edits() {
  static const std::map<std::string, Edit> kEdits = {
      {"central.election-timer-ms", [](RunInput& desired) { desired.central.election_timer_ms = 4000; }},
      {"central.inactivity-probe-ms", [](RunInput& desired) { desired.central.inactivity_probe_ms = 7000; }},
      {"central.tls.ciphers",
       [](RunInput& desired) { desired.central.tls.ciphers = {"ECDHE-ECDSA-AES256-GCM-SHA384"}; }},
      {"central.tls.min-version", [](RunInput& desired) { desired.central.tls.min_version = "1.3"; }},
      {"global.options", [](RunInput& desired) { desired.global.options = {{"default_acl_drop", "true"}}; }},
      {"switches.ports.allowed-addresses",
       [](RunInput& desired) { port(desired)["allowed-addresses"] = Texts{"172.16.255.100"}; }},
      {"switches.ports.parent-name",
       [](RunInput& desired) { port_of(desired, "ls1/idle")["parent-name"] = "ls1-vm1"; }},
      {"port-groups.acls.log-name", [](RunInput& desired) { rule(desired)["log-name"] = ""; }},
      {"clients.node",
       [](RunInput& desired) {
         desired.clients["cms"].name = "cms";
         desired.clients["cms"].node = "n2";
       }},
      {"central.northd-threads", [](RunInput& desired) { desired.central.northd_threads = 4; }},
      {"logging.nb.levels", levels(&LoggingSpec::nb)},
      {"logging.sb.levels", levels(&LoggingSpec::sb)},
      {"logging.ovn-northd.levels", levels(&LoggingSpec::ovn_northd)},
      {"logging.ovn-controller.levels", levels(&LoggingSpec::ovn_controller)},
      {"logging.ovsdb-server.levels", levels(&LoggingSpec::ovsdb_server)},
      {"logging.ovs-vswitchd.levels", levels(&LoggingSpec::ovs_vswitchd)},
      {"nodes.bridges",
       [](RunInput& desired) {
         n2(desired).bridges["br-more"] = {
             .name = "br-more", .datapath = "netdev", .port = "eth8", .address = "10.0.8.2/24", .places = {}};
       }},
      {"nodes.bridges.address", [](RunInput& desired) { bridge(desired).address = "10.0.9.2/24"; }},
      {"nodes.bridges.bond.interfaces",
       [](RunInput& desired) { bridge(desired).bond.interfaces = {"eth8", "eth9"}; }},
      {"nodes.bridges.mtu", [](RunInput& desired) { bridge(desired).mtu = 9000; }},
      {"nodes.bridges.physnet", [](RunInput& desired) { bridge(desired).physnet = "public"; }},
      {"nodes.controller-options",
       [](RunInput& desired) {
         n2(desired).controller_options = {{"ovn-monitor-all", "true"},
                                           {"ovn-cms-options", "enable-chassis-as-gw"}};
       }},
      {"nodes.bridges.datapath",
       [](RunInput& desired) {
         bridge(desired).datapath = "system";
         n2(desired).datapath = "netdev";
       }},
      {"nodes.bridges.port", [](RunInput& desired) { bridge(desired).port = "eth9"; }},
      {"nodes.client", [](RunInput& desired) { n2(desired).client = "operator"; }},
      {"nodes.datapath", [](RunInput& desired) { n2(desired).datapath = "system"; }},
      {"nodes.encap.ip", [](RunInput& desired) { n2(desired).encap.ip = "192.0.2.12"; }},
      {"nodes.encap.ips", [](RunInput& desired) { n2(desired).encap.ips = {"10.0.1.12", "192.0.2.12"}; }},
      {"nodes.logging.nb.levels", levels_of_n2(&LoggingSpec::nb)},
      {"nodes.logging.sb.levels", levels_of_n2(&LoggingSpec::sb)},
      {"nodes.logging.ovn-northd.levels", levels_of_n2(&LoggingSpec::ovn_northd)},
      {"nodes.logging.ovn-controller.levels", levels_of_n2(&LoggingSpec::ovn_controller)},
      {"nodes.logging.ovsdb-server.levels", levels_of_n2(&LoggingSpec::ovsdb_server)},
      {"nodes.logging.ovs-vswitchd.levels", levels_of_n2(&LoggingSpec::ovs_vswitchd)},
      {"nodes.podman.networks", [](RunInput& desired) { n2(desired).podman.networks = {"ls1"}; }},
      {"nodes.state", [](RunInput& desired) { n2(desired).state = "maintenance"; }},
      {"address-sets.addresses",
       [](RunInput& desired) {
         desired.row(catalog::address_set(), "offices")["addresses"] = Texts{"198.51.100.0/24"};
       }},
      {"address-sets.protect",
       [](RunInput& desired) { desired.row(catalog::address_set(), "offices").protect = true; }},
      {"dhcp-options.cidr", [](RunInput& desired) { dhcp(desired)["cidr"] = "172.16.0.0/16"; }},
      {"dhcp-options.options",
       [](RunInput& desired) { dhcp(desired)["options"] = TextMap{{"lease_time", "3600"}}; }},
      {"dhcp-options.protect", [](RunInput& desired) { dhcp(desired).protect = true; }},
      {"port-groups.ports",
       [](RunInput& desired) { desired.row(catalog::port_group(), "web")["ports"] = Texts{"ls1/vm2"}; }},
      {"port-groups.protect",
       [](RunInput& desired) { desired.row(catalog::port_group(), "web").protect = true; }},
      {"port-groups.acls.action", [](RunInput& desired) { rule(desired)["action"] = "drop"; }},
      {"port-groups.acls.direction", [](RunInput& desired) { rule(desired)["direction"] = "from-lport"; }},
      {"port-groups.acls.match", [](RunInput& desired) { rule(desired)["match"] = "ip4"; }},
      {"port-groups.acls.priority", [](RunInput& desired) { rule(desired)["priority"] = 7; }},
      {"port-groups.acls.tier", [](RunInput& desired) { rule(desired)["tier"] = 1; }},
      {"port-groups.acls.log", [](RunInput& desired) { rule(desired)["log"] = true; }},
      {"port-groups.acls.severity", [](RunInput& desired) { rule(desired)["severity"] = "notice"; }},
      {"port-groups.acls.protect", [](RunInput& desired) { rule(desired).protect = true; }},
      {"switches.ports.addresses",
       [](RunInput& desired) {
         Texts addresses = port(desired).texts("addresses");
         addresses.emplace_back("unknown");
         port(desired)["addresses"] = addresses;
       }},
      {"switches.ports.dhcpv4-options",
       [](RunInput& desired) { port(desired)["dhcpv4-options"] = "office"; }},
      {"switches.ports.options",
       [](RunInput& desired) { port(desired)["options"] = TextMap{{"hostname", "vm2"}}; }},
      {"switches.ports.enabled", [](RunInput& desired) { port(desired)["enabled"] = false; }},
      {"switches.ports.name", [](RunInput& desired) { port(desired)["name"] = "other"; }},
      {"switches.ports.port-security", [](RunInput& desired) { port(desired)["port-security"] = false; }},
      {"switches.ports.protect", [](RunInput& desired) { port(desired).protect = true; }},
      {"switches.other-config",
       [](RunInput& desired) {
         switch_of(desired, "ls1")["other-config"] = TextMap{{"mcast_snoop", "true"}};
       }},
      {"switches.protect", [](RunInput& desired) { switch_of(desired, "ls1").protect = true; }},
      {"workloads.ip", [](RunInput& desired) { workload(desired).ip = "172.16.255.12/24"; }},
      {"workloads.attach", [](RunInput& desired) { workload(desired).attach = "eth9"; }},
      {"workloads.dhcp", [](RunInput& desired) { workload(desired).dhcp = true; }},
      {"workloads.type", [](RunInput& desired) { workload(desired).type = "internal"; }},
      {"workloads.mtu", [](RunInput& desired) { workload(desired).mtu = 1300; }},
      {"workloads.protect", [](RunInput& desired) { workload(desired).protect = true; }}};
  return kEdits;
}

/// Keys that leave nothing on hosts, or that are no part of a deployment that goes on, and why.
const std::map<std::string, std::string>& excused() {
  static const std::string kHow = "says how kiln works";
  static const std::string kRows = "a shorthand for rows whose keys are tried";
  static const std::string kWhich =
      "another deployment, or members of it: centrals.bats, leaving.bats, adopt.bats";
  static const std::map<std::string, std::string> kExcused = {
      {"include", kHow},
      {"git.allowed-signers", kHow},
      {"git.gpg-keyring", kHow},
      {"northbound.ca-cert", kHow},
      {"northbound.certificate", kHow},
      {"northbound.private-key", kHow},
      {"northbound.remote", kHow},
      {"southbound.ca-cert", kHow},
      {"southbound.certificate", kHow},
      {"southbound.private-key", kHow},
      {"southbound.remote", kHow},
      {"notify.secret-url", kHow},
      {"notify.url", kHow},
      {"pause.until", kHow},
      {"pause.who", kHow},
      {"pause.why", kHow},
      {"watch.apply", kHow},
      {"watch.branch", kHow},
      {"watch.hours", kHow},
      {"watch.metrics-file", kHow},
      {"watch.take-over-after", kHow},
      {"ca.sign.environment", kHow},
      {"firewall.zone", "firewalld.bats"},
      {"clients.user", "clients.bats"},
      {"clients.common-name", "clients.bats"},
      {"clients.lifetime-days", "clients.bats"},
      {"nodes.certs.key", "clients.bats"},
      {"nodes.certs.certificate", "clients.bats"},
      {"nodes.certs.ca-cert", "ovirt.bats"},

      {"cluster.name", "required"},
      {"cluster.central-ips", kWhich},
      {"cluster.adopt", "what was adopted stays"},
      {"cluster.adopt-api", "what was adopted stays"},
      {"ssh.user", kHow},
      {"ssh.become", kHow},
      {"ssh.identity-file", kHow},
      {"ssh.known-hosts", kHow},
      {"ssh.port", kHow},
      {"ssh.jump", kHow},
      {"nodes.encap.types", "the fake's tunnels keep the type that they were made with"},
      {"nodes.zone", "decides where centrals come, and no central goes for it"},
      {"packages.ovn", "what is installed stays"},
      {"packages.ovs", "what is installed stays"},
      {"packages.updates", "what is installed stays"},
      {"packages.source", kHow},
      {"packages.files", "what is in it: every_kind_test.cc"},
      {"packages.allow-dependencies", kHow},
      {"rollout.allow-unsupported-path", kHow},
      {"rollout.batch", kHow},
      {"rollout.canary", kHow},
      {"rollout.soak", kHow},
      {"rollout.max-failed", kHow},
      {"rollout.max-unavailable", kHow},
      {"clients.nodes", "clients_test.cc"},
      {"clients.type", "clients_test.cc"},
      {"clients.restart", "clients_test.cc"},
      {"central.rbac", "membership_test.cc and confined.bats"},
      {"firewall.manage", "membership_test.cc and confined.bats"},
      {"firewall.chassis", "of a file that is written whole"},
      {"firewall.clients", "of a file that is written whole"},
      {"ca.trust", "of a file that is written whole"},
      {"ca.renew-before", kHow},
      {"ca.shared-root", kHow},
      {"ca.sign.command", kHow},
      {"central.count", kWhich},
      {"safety.max-delete", kHow},
      {"safety.allow-last-central-removal", kHow},
      {"safety.left-databases", kHow},
      {"safety.strict", kHow},
      {"safety.on-failed-check", kHow},
      {"safety.on-loss", kHow},
      {"audit.enabled", kHow},
      {"ca.mode", "another authority"},
      {"ca.dir", "another authority"},
      {"ca.passphrase", "of a file on kiln's machine"},
      {"ca.lifetime-days", "of an authority that is made"},
      {"ca.leaf-lifetime-days", "of certificates that are made"},
      {"nodes.address", "required"},
      {"nodes.services", kWhich},
      {"nodes.ssh.identity-file", kHow},
      {"nodes.ssh.known-hosts", kHow},
      {"nodes.ssh.host-key", kHow},
      {"nodes.ssh.local", kHow},
      {"nodes.ssh.host", kHow},
      {"nodes.ssh.jump", kHow},
      {"nodes.ssh.port", kHow},
      {"nodes.ssh.user", kHow},
      {"nodes.ssh.become", kHow},
      {"switches.exclusive", "no column; the ACLs that it removed stay removed: network_health.bats"},
      {"port-groups.exclusive", "no column; the ACLs that it removed stay removed: network_health.bats"},
      {"routers.partly-managed", "no column; it changes only validation: network_health.bats"},
      {"meters.bands.action", "it has only one value"},
      {"routers.ports.switch", "no column, but a port of that switch: bgp.bats"},
      {"workloads.node", "required"},
      {"workloads.port", "required"},
      {"workloads.iface-id", "required instead of `port`: host_network_test.cc"},
      {"workloads.mac", "required with `iface-id`"},
      {"nodes.bridges.bond.mode", "always written with the bond: host_network_test.cc"},
      {"nodes.bridges.bond.lacp", "always written with the bond: host_network_test.cc"},
      {"security-groups.allow-dns", kRows},
      {"security-groups.moved", kRows},
      {"security-groups.protect", kRows},
      {"security-groups.log", kRows},
      {"security-groups.mode", kRows},
      {"security-groups.exclusive", kRows},
      {"security-groups.ingress.from", kRows},
      {"security-groups.ingress.tcp", kRows},
      {"security-groups.ingress.except", kRows},
      {"security-groups.ingress.udp", kRows},
      {"security-groups.ingress.sctp", kRows},
      {"security-groups.ingress.icmp", kRows},
      {"security-groups.ingress.protocol", kRows},
      {"security-groups.ingress.log", kRows},
      {"security-groups.egress.to", kRows},
      {"security-groups.egress.tcp", kRows},
      {"security-groups.egress.except", kRows},
      {"security-groups.egress.udp", kRows},
      {"security-groups.egress.sctp", kRows},
      {"security-groups.egress.icmp", kRows},
      {"security-groups.egress.protocol", kRows},
      {"security-groups.egress.log", kRows},
      {"checks.name", kHow},
      {"checks.from", kHow},
      {"checks.to", kHow},
      {"checks.except", kHow},
      {"checks.tcp", kHow},
      {"checks.udp", kHow},
      {"checks.icmp", kHow},
      {"checks.size", kHow},
      {"checks.dhcp", kHow},
      {"checks.resolve", kHow},
      {"checks.expect", kHow},
      {"checks.ping.from", kHow},
      {"checks.ping.to", kHow}};
  return kExcused;
}

std::string place_of(const RowKind& kind) {
  return (kind.parent ? place_of(kind.parent()) : "") + std::string(kind.block.name) + '.';
}

/// Keys of rows without an edit of their own are tried with their examples.
std::map<std::string, std::pair<const RowKind*, std::string>> by_example() {
  std::map<std::string, std::pair<const RowKind*, std::string>> keys;
  for (const RowKind* kind : catalog::row_kinds())
    for (const RowKey& key : kind->keys) {
      const std::string name(key.field.name);
      if (!key.field.required && !key.field.own && !edits().contains(place_of(*kind) + name) &&
          !excused().contains(place_of(*kind) + name))
        keys[place_of(*kind) + name] = {kind, name};
    }
  return keys;
}

/// Every key that a file may have, "nodes.bridges.port".
class Keys {
 public:
  std::set<std::string> keys;

  template <typename Member>
  void operator()(const Field& field, Member&&) {
    keys.insert(place_ + std::string(field.name));
  }
  template <typename Spec>
  void table(const Field& field, Spec&& spec) {
    below(field, spec);
  }
  template <typename Spec>
  void map(const Field& field, std::map<std::string, Spec>&, const Spec& fresh) {
    Spec spec = fresh;
    below(field, spec);
  }
  template <typename Spec>
  void array(const Field& field, std::vector<Spec>&) {
    Spec spec;
    below(field, spec);
  }
  template <typename Spec>
  void defaults(const Field&, Spec&) {}  // keys of what has them

 private:
  template <typename Spec>
  void below(const Field& field, Spec& spec) {
    const std::string before = place_;
    place_ += std::string(field.name) + '.';
    describe(*this, spec);
    place_ = before;
  }
  std::string place_;
};

TEST(TakenAway, EveryKeyIsTriedOrExcused) {
  Keys described;
  RunInput desired;
  describe(described, desired);
  // What all rows have is tried with some.
  for (const RowKind* kind : catalog::row_kinds())
    std::erase_if(described.keys, [&](const std::string& key) { return key.starts_with(place_of(*kind)); });
  std::erase_if(described.keys, [](const std::string& key) { return key.contains("bgp."); });  // bgp.bats
  // These stand for other tables, or for nothing.
  std::erase_if(described.keys, [](const std::string& key) {
    return key.starts_with("modules.") || key.starts_with("variables.") || key.ends_with(".description");
  });
  std::vector<std::string> wrong;
  for (const std::string& key : described.keys)
    // Only `kiln serve` reads [provider].
    if (!edits().contains(key) && !excused().contains(key) && !key.starts_with("provider."))
      wrong.push_back(key);
  EXPECT_THAT(wrong, IsEmpty());
}

class TakenAway : public ::testing::TestWithParam<std::string> {};

TEST_P(TakenAway, LeavesNothingBehind) {
  RunInput never = without_keys();
  RunInput with = never;
  if (edits().contains(GetParam())) {
    edits().at(GetParam())(with);
  } else {
    const auto [kind, key] = by_example().at(GetParam());
    const std::string row = key_of_example(*kind);
    add_example(*kind, with);
    never = with;
    never.row(*kind, row)[key] = RunInput().row(*kind, row)[key];
  }
  // One machine, whatever the file says of it: NICs are there or not.
  RunInput hosts = with;
  hosts.nodes.at("n2").bridges["spare"].port = "eth8";
  hosts.nodes.at("n2").bridges["more"].port = "eth9";
  const FakeCluster fresh(hosts, 1);

  Lab without_it(never, fresh);
  without_it.apply();
  ASSERT_THAT(without_it.remaining(), IsEmpty());
  without_it.cluster.settle();
  // An interface that was brought up stays so: others may use it by now.
  if (GetParam() == "nodes.bridges.address" || GetParam() == "nodes.bridges.port")
    without_it.cluster.host("n2").links.at("br-phys").seen.up = true;

  if (GetParam() == "nodes.bridges.bond.interfaces")
    for (const char* link : {"br-phys", "eth8", "eth9"})
      without_it.cluster.host("n2").links.at(link).seen.up = true;

  Lab had(with, fresh);
  had.apply();
  ASSERT_THAT(had.remaining(), IsEmpty());
  had.cluster.settle();
  EXPECT_NE(end_state(had.cluster), end_state(without_it.cluster)) << "the key makes no difference";

  Lab lost(never, had.cluster);
  EXPECT_THAT(run_again(lost, end_state(without_it.cluster)), IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Keys, TakenAway, ::testing::ValuesIn([] {
                           std::vector<std::string> keys;
                           for (const auto& [key, edit] : edits()) keys.push_back(key);
                           for (const auto& [key, of] : by_example()) keys.push_back(key);
                           return keys;
                         }()),
                         [](const auto& param) {
                           std::string name = param.param;
                           for (char& c : name)
                             if (c == '.' || c == '-') c = '_';
                           return name;
                         });

}  // namespace
}  // namespace kiln::test::taken_away_test
