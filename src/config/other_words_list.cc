#include "config/other_words.h"

namespace kiln::config {
namespace {

constexpr std::string_view kNode = "[nodes.n1]\naddress = \"192.0.2.11\"";
constexpr std::string_view kPort =
    "[switches.ls1.ports.vm1]\naddresses = [\"02:ac:10:ff:00:11 172.16.255.11\"]";
constexpr std::string_view kWorkload = "[workloads.vm1]\nnode = \"n1\"\nport = \"ls1/vm1\"";
constexpr std::string_view kBridge = "[nodes.n1.bridges.br-phys]\nport = \"eth1\"";
constexpr std::string_view kRelease = "[packages]\novn = \"25.03\"";
constexpr std::string_view kLeftAlone = "; what `ovn-nbctl` makes beside kiln's rows is left alone";

/// Things that are elsewhere, or that kiln does not do yet, wherever they are written.
void add_what_is_not_there(std::vector<OtherWords>& list) {
  static const std::string kRouters =
      "a router is [routers.r1], with `ports`, `routes` and an `uplink` in it";
  static const std::string kAcls = "ACLs are of a port group: [port-groups.web.acls.http]";
  static const std::string kNat = "NAT is of a router: [routers.r1.nat.NAME]";
  static const std::string kBalancers =
      "a load balancer is [load-balancers.web], which routers and switches name in `load-balancers`";
  static const std::string kDhcp =
      "OVN answers the DHCPv4 requests of a port that names a set: [dhcp-options.office], and in the port "
      "dhcpv4-options = \"office\"";
  static const std::string kNoDns =
      "kiln sets up no DNS yet; `options` of [dhcp-options.NAME] tell a port's `dns_server`";
  static const std::string kNoQos = "kiln sets no QoS yet" + std::string(kLeftAlone);
  const std::vector<OtherWords> things = {
      {.table = "*",
       .words =
           "router routers logical-router logical-routers lr lrp route routes static-routes gateway gateways "
           "gateway-chassis distributed-gateway",
       .why = kRouters},
      {.table = "*",
       .words = "acl acls security-group security-groups firewall network-policy policies port-group "
                "port-groups address-set address-sets",
       .why = kAcls},
      {.table = "*", .words = "nat snat dnat masquerade floating-ip floating-ips external-ip", .why = kNat},
      {.table = "*", .words = "load-balancer load-balancers lb lbs vip vips", .why = kBalancers},
      {.table = "*", .words = "dhcp dhcp4 dhcp6 dhcp-options dhcpv6-options", .why = kDhcp},
      {.table = "*", .words = "dns dns-servers nameservers dns-nameservers", .why = kNoDns},
      {.table = "*", .words = "qos bandwidth rate-limit meter meters", .why = kNoQos},
      {.table = "*",
       .words = "bgp ext-connection asn-range asn vrf frr",
       .why = "BGP is of a node, bgp = { interfaces = [\"eth2\"] }, over what [bgp] says for all"},
      {.table = "*",
       .words = "tls ssl https certificates",
       .why = "TLS is always on, with a certificate for each daemon; whose authority signs them is in [ca]"},
      {.table = "*",
       .words = "upgrade upgrades auto-upgrade refresh channel",
       .write = kRelease,
       .why = "kiln changes no release that is installed yet; for a new host"},
      {.table = "*",
       .words = "ipsec encryption",
       .why = "kiln does not encrypt tunnels yet; what connects the daemons is TLS"},
  };
  list.insert(list.end(), things.begin(), things.end());
}

/// Of the languages that people come from.
void add_ways_of_others(std::vector<OtherWords>& list) {
  const std::vector<OtherWords> ways = {
      {.table = "*",
       .words = "depends-on requires after before order",
       .why = "leave it out: kiln finds the order itself, and `kiln plan` shows it"},
      {.table = "*",
       .words = "for-each foreach loop with-items",
       .write = "[nodes.\"n[1-3]\"]\naddress = \"192.0.2.{n}\"",
       .why = "a name can be a range"},
      {.table = "*",
       .words = "vars variables variable locals var group-vars host-vars",
       .write = "[defaults.node]\nclient = \"admin\"",
       .why = "what nodes or ports have in common is in [defaults]"},
      {.table = "*",
       .words = "external-ids other-config",
       .why = "kiln sets what its keys say; other columns and keys are yours to set, and are left alone"},
      {.table = "",
       .words = "terraform provider providers resource resources module modules data output backend",
       .write = kNode,
       .why = "this file is all there is, without providers and state"},
      {.table = "", .words = "includes import imports source", .write = "include = [\"nodes/*.toml\"]"},
  };
  list.insert(list.end(), ways.begin(), ways.end());
}

void add_words_of_the_top(std::vector<OtherWords>& list) {
  const std::vector<OtherWords> words = {
      {.table = "",
       .words =
           "node host hosts server servers machine machines member members hypervisor hypervisors chassis "
           "compute computes all inventory",
       .write = kNode},
      {.table = "",
       .words = "switch logical-switch logical-switches ls network networks subnet subnets vswitch",
       .write = kPort},
      {.table = "",
       .words = "port ports logical-switch-port logical-switch-ports lsp interface interfaces",
       .write = kPort},
      {.table = "",
       .words =
           "workload vm vms virtual-machine virtual-machines instance instances container containers guest "
           "guests",
       .write = kWorkload,
       .why = "kiln makes network namespaces, and no virtual machines"},
      {.table = "", .words = "bridge bridges ovs openvswitch ethernets bonds vlans", .write = kBridge},
      {.table = "", .words = "deployment project", .write = "[cluster]\nname = \"edge\""},
      {.table = "", .words = "version release ovn-version", .write = kRelease},
      {.table = "",
       .words = "ovn",
       .why = "its release is `ovn` in [packages]; where somebody else runs the centrals, `central-ips` in "
              "[cluster]"},
      {.table = "",
       .words = "ovn.central-ips central-ips ovn-central-ips ovn-remote",
       .write = "[cluster]\ncentral-ips = [\"192.0.2.101\"]",
       .why = "where somebody else runs the centrals"},
      {.table = "",
       .words = "ovn-central ovn-northd northd",
       .write = "[nodes.n1]\nservices = [\"central\", \"chassis\", \"switch\"]"},
      {.table = "",
       .words = "vlan localnet physical-network provider-network",
       .why = "kiln makes no localnet ports yet; what you make with `ovn-nbctl` stays as it is"},
      {.table = "", .words = "user username login ansible-user", .write = "[ssh]\nuser = \"root\""},
      {.table = "", .words = "centrals database databases raft", .write = "[central]\ncount = 3"},
      {.table = "",
       .words = "services service roles",
       .write = "[defaults.node]\nservices = [\"chassis\", \"switch\"]"},
      {.table = "", .words = "pki certificate-authority", .write = "[ca]\ndir = \"pki\""},
      {.table = "", .words = "log logs", .write = "[logging.ovn-northd]\nlevels = [\"any:syslog:info\"]"},
      {.table = "",
       .words = "check test tests ping verify",
       .write = "[[checks]]\nping = { from = \"vm1\", to = \"vm2\" }"},
      {.table = "cluster",
       .words = "ovn ovn.central-ips central-ip centrals ovn-central-ips remote ovn-remote",
       .write = "central-ips = [\"192.0.2.101\"]",
       .why = "where somebody else runs the centrals"},
      {.table = "cluster", .words = "nodes members hosts servers", .write = kNode},
      {.table = "cluster", .words = "count size replicas", .write = "[central]\ncount = 3"},
      {.table = "cluster", .words = "version release ovn-version", .write = kRelease},
      {.table = "cluster", .words = "id uuid", .why = "leave it out: kiln makes the deployment's uuid"},
      {.table = "central", .words = "replicas size nodes members number instances", .write = "count = 3"},
      {.table = "packages", .words = "version release ovn-version", .write = "ovn = \"25.03\""},
      {.table = "packages",
       .words = "repository repositories repo repos ppa mirror url uca",
       .why = "leave it out: packages come from the apt sources that a host has"},
      {.table = "ca",
       .words = "cert certificate ca-cert cacert key ca-key pem",
       .write = "mode = \"provided\"",
       .why = "ca.pem and ca.key are files in `dir`"},
      {.table = "ca",
       .words = "password pass secret",
       .write = "passphrase = { env = \"KILN_CA_PASSPHRASE\" }"},
      {.table = "ca", .words = "path directory folder", .write = "dir = \"pki\""},
      {.table = "ca", .words = "days validity validity-days expiry", .write = "lifetime-days = 3650"},
      {.table = "safety",
       .words = "prevent-destroy protect lifecycle",
       .why = "write protect = true in the table of each switch, port or workload that is to stay"},
      {.table = "checks",
       .words = "http https tcp udp url command",
       .write = "ping = { from = \"vm1\", to = \"vm2\" }",
       .why = "there are no other checks than pings yet"},
  };
  list.insert(list.end(), words.begin(), words.end());
}

void add_words_of_ssh(std::vector<OtherWords>& list) {
  for (const std::string_view table : {"ssh", "nodes.ssh"}) {
    const std::vector<OtherWords> words = {
        {.table = table,
         .words = "key key-file private-key private-key-file private-key-path ssh-key identity "
                  "ansible-ssh-private-key-file",
         .write = "identity-file = \"~/.ssh/id_ed25519\""},
        {.table = table,
         .words = "username login remote-user ansible-user ansible-ssh-user",
         .write = "user = \"root\""},
        {.table = table,
         .words = "password pass passwd ansible-password ansible-ssh-pass",
         .write = "identity-file = \"~/.ssh/id_ed25519\"",
         .why = "kiln takes no passwords, but a key or an agent"},
        {.table = table,
         .words = "sudo become-method ansible-become ansible-become-method",
         .write = "become = \"sudo\""},
        {.table = table,
         .words = "bastion bastion-host proxy proxyjump proxy-jump jump-host jumphost proxy-command",
         .write = "jump = \"admin@bastion:2222\""},
        {.table = table, .words = "ansible-port ssh-port", .write = "port = 22"},
        {.table = table,
         .words = "strict-host-key-checking stricthostkeychecking host-key-checking insecure",
         .write = "known-hosts = \"known_hosts\"",
         .why = "host keys are always checked"},
    };
    list.insert(list.end(), words.begin(), words.end());
  }
  list.push_back({.table = "nodes.ssh",
                  .words = "address ip hostname name ansible-host",
                  .write = "host = \"n1.example.net\""});
  list.push_back({.table = "nodes.ssh", .words = "connection ansible-connection", .write = "local = true"});
}

void add_words_of_nodes(std::vector<OtherWords>& list) {
  const std::vector<OtherWords> words = {
      {.table = "nodes",
       .words = "ansible-host",
       .write = "address = \"192.0.2.11\"\nssh = { host = \"n1.example.net\" }",
       .why = "an IP address, and where kiln logs in by name that too"},
      {.table = "nodes",
       .words =
           "ip ips ip-address ipaddress ip-addresses addresses addr host-ip management-ip mgmt-ip public-ip "
           "private-ip",
       .write = "address = \"192.0.2.11\""},
      {.table = "nodes",
       .words = "hostname host-name host fqdn name node-name system-id",
       .write = "ssh = { host = \"n1.example.net\" }",
       .why = "the node's name is in its header, such as [nodes.n1]; where kiln logs in by another one"},
      {.table = "nodes",
       .words = "role roles group groups type central ovn-central",
       .write = "services = [\"central\", \"chassis\", \"switch\"]"},
      {.table = "nodes", .words = "chassis", .write = "services = [\"chassis\", \"switch\"]"},
      {.table = "nodes", .words = "switch", .write = "services = [\"switch\"]"},
      {.table = "nodes",
       .words = "tags labels",
       .why = "of a node the file says what it runs (`services`) and where it stands (`zone`)"},
      {.table = "nodes",
       .words = "user username login remote-user ansible-user ansible-ssh-user",
       .write = "ssh = { user = \"root\" }"},
      {.table = "nodes", .words = "port ansible-port", .write = "ssh = { port = 22 }"},
      {.table = "nodes",
       .words =
           "key key-file identity identity-file private-key private-key-file ansible-ssh-private-key-file",
       .write = "ssh = { identity-file = \"~/.ssh/id_ed25519\" }"},
      {.table = "nodes",
       .words = "password pass ansible-password ansible-ssh-pass ansible-become-pass ansible-become-password",
       .write = "ssh = { identity-file = \"~/.ssh/id_ed25519\" }",
       .why = "kiln takes no passwords, but a key or an agent"},
      {.table = "nodes",
       .words = "become sudo ansible-become ansible-become-method",
       .write = "ssh = { become = \"sudo\" }"},
      {.table = "nodes",
       .words = "bastion proxy-jump proxyjump jump jump-host",
       .write = "ssh = { jump = \"admin@bastion:2222\" }"},
      {.table = "nodes",
       .words = "local localhost connection ansible-connection",
       .write = "ssh = { local = true }"},
      {.table = "nodes",
       .words = "ovn-encap-ip tunnel-ip tunnel-address vtep vtep-ip tep underlay-ip overlay-ip local-ip",
       .write = "encap = { ip = \"10.0.1.11\" }"},
      {.table = "nodes",
       .words = "ovn-encap-type encap-type tunnel-type tunnel-types",
       .write = "encap = { types = [\"geneve\"] }"},
      {.table = "nodes",
       .words = "ovn-remote remote",
       .write = "[cluster]\ncentral-ips = [\"192.0.2.101\"]",
       .why = "kiln tells every chassis where the databases are; where somebody else runs them"},
      {.table = "nodes",
       .words = "ovn-bridge-mappings bridge-mappings physnet physnets physical-network provider-network",
       .write = kBridge,
       .why = "kiln sets no bridge mappings yet, and those of the host stay; a bridge for them"},
      {.table = "nodes",
       .words =
           "interface interfaces nic nics ethernets bonds vlans bridge uplink network networks mtu gateway "
           "gateway4 gateway6 netmask prefix subnet",
       .write = kBridge,
       .why = "the host's own network stays what others make it; kiln adds bridges"},
      {.table = "nodes",
       .words = "rack room az availability-zone failure-domain region datacenter location",
       .write = "zone = \"rack1\""},
      {.table = "nodes",
       .words = "maintenance drain drained cordon cordoned evacuate disabled",
       .write = "state = \"maintenance\""},
      {.table = "nodes", .words = "ensure status absent", .write = "state = \"absent\""},
      {.table = "nodes", .words = "version release ovn-version", .write = kRelease},
      {.table = "nodes",
       .words = "protect prevent-destroy lifecycle",
       .write = "[safety]\nmax-delete = 0",
       .why = "nodes are not protected one by one; for an apply that deletes nothing unasked"},
      {.table = "nodes.encap", .words = "address addresses local-ip", .write = "ip = \"10.0.1.11\""},
      {.table = "nodes.encap", .words = "type protocol protocols", .write = "types = [\"geneve\"]"},
      {.table = "nodes.bridges",
       .words = "interface interfaces nic nics uplink member members ports slaves",
       .write = "port = \"eth1\""},
      {.table = "nodes.bridges",
       .words = "ip ips addresses ip-address cidr",
       .write = "address = \"10.0.1.11/24\""},
      {.table = "nodes.bridges", .words = "type datapath-type", .write = "datapath = \"system\""},
      {.table = "nodes.bridges",
       .words = "mtu vlan vlan-id tag gateway gateway4 stp fail-mode",
       .why = "leave it out: of a bridge kiln sets `port`, `address` and `datapath`"},
  };
  list.insert(list.end(), words.begin(), words.end());
}

void add_words_of_networks(std::vector<OtherWords>& list) {
  const std::vector<OtherWords> words = {
      {.table = "switches",
       .words =
           "subnet subnets cidr network prefix gateway gateway-ip allocation-pool allocation-pools ip-range",
       .write = kPort,
       .why = "a switch has no subnet here; addresses are those of its ports"},
      {.table = "switches",
       .words = "vlan vlan-id tag localnet physical-network provider-network network-type",
       .why = "kiln connects no switch to a physical network yet; a localnet port that `ovn-nbctl` makes is "
              "left alone"},
      {.table = "switches",
       .words = "name",
       .why = "leave it out: the name is in the header, [switches.ls1]"},
      {.table = "switches", .words = "mtu", .write = "[workloads.vm1]\nmtu = 1400"},
      {.table = "switches.ports",
       .words = "ip ips ip-address fixed-ip fixed-ips mac mac-address macs address",
       .write = "addresses = [\"02:ac:10:ff:00:11 172.16.255.11\"]"},
      {.table = "switches.ports",
       .words = "security port-security-enabled spoof-check anti-spoofing",
       .write = "port-security = true"},
      {.table = "switches.ports", .words = "up admin-state-up enable", .write = "enabled = true"},
      {.table = "switches.ports",
       .words = "admin-state status down disabled disable",
       .why = "a port is enabled unless the file says enabled = false"},
      {.table = "switches.ports",
       .words = "state ensure absent",
       .why = "what the file has is there: a port that is to go leaves the file with its table"},
      {.table = "switches.ports", .words = "id iface-id interface-id", .write = "name = \"ls1-vm1\""},
      {.table = "switches.ports",
       .words = "tag vlan vlan-id",
       .why = "a port has `type`, `tag-request` and `options`; that of a router names its `switch`"},
      {.table = "switches.ports",
       .words = "node host chassis requested-chassis binding-host-id",
       .write = kWorkload,
       .why = "where a port is bound follows from its workload"},
      {.table = "workloads", .words = "host hypervisor chassis server machine", .write = "node = \"n1\""},
      {.table = "workloads",
       .words = "address addresses ips ip-address fixed-ip",
       .write = "ip = \"172.16.255.11/24\""},
      {.table = "workloads", .words = "mac mac-address", .write = kPort, .why = "its port has it"},
      {.table = "workloads",
       .words = "nic nics interface interfaces iface-id",
       .write = "port = \"ls1/vm1\""},
      {.table = "workloads",
       .words = "switch network networks subnet",
       .why = "leave it out: `port` names the switch too, as in port = \"ls1/vm1\""},
      {.table = "workloads",
       .words = "image cpu cpus vcpus memory ram disk disks flavor command",
       .why = "leave it out: a workload is a network namespace, and no machine"},
      {.table = "workloads",
       .words = "moved",
       .why = "leave it out: a workload with a new name is made anew, with a short interruption"},
      {.table = "workloads",
       .words = "gateway gateway-ip",
       .why = "leave it out: its gateway is the router port that names its `switch`"},
  };
  list.insert(list.end(), words.begin(), words.end());
  for (const std::string_view table : {"switches", "switches.ports", "workloads"})
    list.push_back({.table = table, .words = "prevent-destroy lifecycle", .write = "protect = true"});
}

/// Of keys that take one of a few texts.
void add_values(std::vector<OtherWords>& list) {
  const std::vector<OtherWords> values = {
      {.table = "nodes.services",
       .words = "ovn-central control control-plane master northd ovn-northd nb sb database",
       .write = "services = [\"central\"]"},
      {.table = "nodes.services",
       .words = "controller",
       .why = "write \"chassis\" for ovn-controller, \"central\" for ovn-northd and the databases"},
      {.table = "nodes.services",
       .words = "ovn-host host compute hypervisor worker ovn-controller",
       .write = "services = [\"chassis\", \"switch\"]"},
      {.table = "nodes.services",
       .words = "ovs openvswitch openvswitch-switch vswitch vswitchd ovs-vswitchd",
       .write = "services = [\"switch\"]"},
      {.table = "nodes.services",
       .words = "bgp gateway frr",
       .why = "BGP is a key of the node: bgp = { interfaces = [\"eth2\"] }"},
      {.table = "nodes.state",
       .words = "drain drained cordoned disabled stopped offline",
       .write = "state = \"maintenance\""},
      {.table = "nodes.state", .words = "removed deleted destroyed gone", .write = "state = \"absent\""},
      {.table = "nodes.state",
       .words = "lost failed broken down",
       .why = "write \"maintenance\" if it comes back; \"dead\" only of a machine that never will"},
      {.table = "nodes.state", .words = "active enabled up started running", .write = "state = \"present\""},
      {.table = "nodes.encap.types", .words = "gre stt ipsec gretap", .write = "types = [\"geneve\"]"},
      {.table = "nodes.datapath", .words = "dpdk userspace", .write = "datapath = \"netdev\""},
      {.table = "nodes.datapath", .words = "kernel", .write = "datapath = \"system\""},
      {.table = "packages.source", .words = "deb dpkg apt-get distro", .write = "source = \"apt\""},
      {.table = "packages.source",
       .words = "snap microovn",
       .write = "source = \"apt\"",
       .why = "kiln works with the packages of Debian and Ubuntu, and not with a snap"},
      {.table = "ca.mode",
       .words = "auto automatic internal generated selfsigned",
       .write = "mode = \"self-signed\""},
      {.table = "ca.mode", .words = "existing own custom file", .write = "mode = \"provided\""},
  };
  list.insert(list.end(), values.begin(), values.end());
  for (const std::string_view table : {"ssh.become", "nodes.ssh.become"})
    list.push_back({.table = table, .words = "true yes root su doas", .write = "become = \"sudo\""});
}

std::vector<OtherWords> make_list() {
  std::vector<OtherWords> list;
  add_words_of_the_top(list);
  add_words_of_ssh(list);
  add_words_of_nodes(list);
  add_words_of_networks(list);
  add_ways_of_others(list);
  add_what_is_not_there(list);
  add_values(list);
  return list;
}

}  // namespace

const std::vector<OtherWords>& other_words() {
  static const std::vector<OtherWords> list = make_list();
  return list;
}

}  // namespace kiln::config
