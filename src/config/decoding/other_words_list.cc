#include "config/decoding/other_words.h"

namespace kiln::config {
namespace {

constexpr std::string_view kNode = "[nodes.n1]\naddress = \"192.0.2.11\"";
constexpr std::string_view kPort =
    "[switches.ls1.ports.vm1]\naddresses = [\"02:ac:10:ff:00:11 172.16.255.11\"]";
constexpr std::string_view kWorkload = "[workloads.vm1]\nnode = \"n1\"\nport = \"ls1/vm1\"";
constexpr std::string_view kBridge = "[nodes.n1.bridges.br-phys]\nport = \"eth1\"";
constexpr std::string_view kRelease = "[packages]\novn = \"25.03\"";

/// Things that are elsewhere, or that kiln does not do yet, wherever they are written.
void add_what_is_not_there(std::vector<OtherWords>& list) {
  static const std::string kRouters =
      "define a router as [routers.r1], with its `ports`, `routes` and `uplink`";
  static const std::string kAcls =
      "define a firewall as [security-groups.web] and list it in a port's `security-groups`, or write an ACL "
      "as [port-groups.web.acls.http]";
  static const std::string kNat =
      "NAT belongs to a router: `snat` of its uplink, [routers.r1.floating-ips] or [routers.r1.nat.NAME]";
  static const std::string kBalancers =
      "define a load balancer as [load-balancers.web], and list it in the `load-balancers` of a router or "
      "switch";
  static const std::string kDhcp =
      "a switch with a `subnet` answers DHCP requests; its `dhcp-options` add to the replies";
  static const std::string kDns =
      "a switch with a `subnet` has `dns-domain` and `dns-servers`; define other records as [dns.NAME]";
  static const std::string kQos =
      "set `rate-limit` on a port, or define [switches.ls1.qos.NAME] or [meters.NAME]";
  const std::vector<OtherWords> things = {
      {.table = "*",
       .words =
           "router routers logical-router logical-routers lr lrp route routes static-routes gateway gateways "
           "gateway-chassis distributed-gateway",
       .why = kRouters},
      {.table = "*",
       .words = "acl acls security-group firewall network-policy policies port-group "
                "port-groups address-set address-sets",
       .why = kAcls},
      {.table = "*", .words = "nat snat dnat masquerade floating-ip floating-ips external-ip", .why = kNat},
      {.table = "*", .words = "load-balancer load-balancers lb lbs vip vips", .why = kBalancers},
      {.table = "*", .words = "dhcp dhcp4 dhcp6 dhcp-options", .why = kDhcp},
      {.table = "*", .words = "dns dns-servers nameservers dns-nameservers", .why = kDns},
      {.table = "*", .words = "qos bandwidth meter meters", .why = kQos},
      {.table = "*",
       .words = "bgp ext-connection asn-range asn vrf frr",
       .why = "BGP settings belong in a node's `bgp` table, such as bgp = { interfaces = [\"eth2\"] }, or in "
              "[bgp] for all nodes"},
      {.table = "*",
       .words = "tls ssl https certificates",
       .why = "TLS is always on, with a certificate for each daemon; [ca] configures the CA that signs them"},
      {.table = "*",
       .words = "upgrade upgrades auto-upgrade refresh channel",
       .write = kRelease,
       .why = "kiln installs or upgrades to the release in [packages]"},
      {.table = "*",
       .words = "ipsec encryption",
       .why = "kiln does not encrypt tunnels; connections between the daemons always use TLS"},
  };
  list.insert(list.end(), things.begin(), things.end());
}

/// Of the languages that people come from.
void add_ways_of_others(std::vector<OtherWords>& list) {
  const std::vector<OtherWords> ways = {
      {.table = "*",
       .words = "depends-on requires after before order",
       .why = "remove it: kiln determines the order of the steps itself"},
      {.table = "*",
       .words = "for-each foreach loop with-items",
       .write = "[nodes.\"n[1-3]\"]\naddress = \"192.0.2.{n}\"",
       .why = "use a range instead of a loop"},
      {.table = "*",
       .words = "vars variables variable locals var group-vars host-vars",
       .write = "[defaults.node]\nclient = \"admin\"",
       .why = "shared settings belong in [defaults]; only a module has [variables], which `vars` of "
              "[modules.NAME] sets"},
      {.table = "*",
       .words = "external-ids other-config",
       .why = "kiln manages only its documented keys; set other columns and keys with the OVN tools, and "
              "kiln keeps them"},
      {.table = "",
       .words = "terraform resource resources data output backend",
       .write = kNode,
       .why = "kiln has no state file; define nodes directly"},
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
       .why = "kiln creates network namespaces (workloads), not virtual machines"},
      {.table = "", .words = "bridge bridges ovs openvswitch ethernets bonds vlans", .write = kBridge},
      {.table = "", .words = "deployment project", .write = "[cluster]\nname = \"edge\""},
      {.table = "", .words = "version release ovn-version", .write = kRelease},
      {.table = "",
       .words = "ovn",
       .why = "set the OVN release as `ovn` in [packages], and external central nodes as `central-ips` in "
              "[cluster]"},
      {.table = "",
       .words = "ovn.central-ips central-ips ovn-central-ips ovn-remote",
       .write = "[cluster]\ncentral-ips = [\"192.0.2.101\"]",
       .why = "to use external central nodes"},
      {.table = "",
       .words = "ovn-central ovn-northd northd",
       .write = "[nodes.n1]\nservices = [\"central\", \"chassis\", \"switch\"]"},
      {.table = "",
       .words = "vlan localnet physical-network provider-network",
       .why = "set `physnet` and `vlan` on a switch, or on a router's uplink"},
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
       .why = "to use external central nodes"},
      {.table = "cluster", .words = "nodes members hosts servers", .write = kNode},
      {.table = "cluster", .words = "count size replicas", .write = "[central]\ncount = 3"},
      {.table = "cluster", .words = "version release ovn-version", .write = kRelease},
      {.table = "cluster", .words = "id uuid", .why = "remove it: kiln generates the UUID of the deployment"},
      {.table = "central", .words = "replicas size nodes members number instances", .write = "count = 3"},
      {.table = "packages", .words = "version release ovn-version", .write = "ovn = \"25.03\""},
      {.table = "packages",
       .words = "repository repositories repo repos ppa mirror url uca",
       .why = "remove it: kiln uses the apt sources that are configured on each host"},
      {.table = "ca",
       .words = "cert certificate ca-cert cacert key ca-key pem",
       .write = "mode = \"provided\"",
       .why = "to use your own CA, put ca.pem and ca.key in `dir`"},
      {.table = "ca",
       .words = "password pass secret",
       .write = "passphrase = { env = \"KILN_CA_PASSPHRASE\" }"},
      {.table = "ca", .words = "path directory folder", .write = "dir = \"pki\""},
      {.table = "ca", .words = "days validity validity-days expiry", .write = "lifetime-days = 3650"},
      {.table = "safety",
       .words = "prevent-destroy protect lifecycle",
       .why = "write protect = true on each switch, port or workload that must not be deleted"},
      {.table = "checks",
       .words = "http https url command port protocol sctp",
       .write = "tcp = 443",
       .why = "a check is for TCP ports, UDP ports or ICMP"},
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
         .why = "kiln logs in with an SSH key or agent, never a password"},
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
       .why = "`address` is the IP address, and `ssh.host` is an optional host name for SSH"},
      {.table = "nodes",
       .words =
           "ip ips ip-address ipaddress ip-addresses addresses addr host-ip management-ip mgmt-ip public-ip "
           "private-ip",
       .write = "address = \"192.0.2.11\""},
      {.table = "nodes",
       .words = "hostname host-name host fqdn name node-name system-id",
       .write = "ssh = { host = \"n1.example.net\" }",
       .why = "the node name is in the table header, such as [nodes.n1], and `ssh.host` is the host name for "
              "SSH"},
      {.table = "nodes",
       .words = "role roles group groups type central ovn-central",
       .write = "services = [\"central\", \"chassis\", \"switch\"]"},
      {.table = "nodes", .words = "chassis", .write = "services = [\"chassis\", \"switch\"]"},
      {.table = "nodes", .words = "switch", .write = "services = [\"switch\"]"},
      {.table = "nodes",
       .words = "tags labels",
       .why = "nodes have no tags or labels; use `services` for the role and `zone` for the location"},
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
       .why = "kiln logs in with an SSH key or agent, never a password"},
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
       .why = "kiln sets ovn-remote on every chassis; to use external central nodes"},
      {.table = "nodes",
       .words = "ovn-bridge-mappings bridge-mappings physnet physnets physical-network provider-network",
       .write = "[nodes.n1.bridges.br-ex]\nport = \"eth1\"\nphysnet = \"public\""},
      {.table = "nodes",
       .words = "external-ids options controller ovn-monitor-all ovn-cms-options ovn-transport-zones",
       .write = "controller-options = { ovn-monitor-all = \"true\" }"},
      {.table = "nodes",
       .words =
           "interface interfaces nic nics ethernets bonds vlans bridge uplink network networks mtu gateway "
           "gateway4 gateway6 netmask prefix subnet",
       .write = kBridge,
       .why = "kiln does not replace netplan; to add an Open vSwitch bridge"},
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
       .why = "nodes cannot be protected individually; to require confirmation of every deletion"},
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
       .words = "vlan vlan-id tag gateway gateway4 stp fail-mode",
       .why = "remove it: kiln manages only the `port`, `bond`, `address`, `physnet`, `mtu` and `datapath` "
              "of a bridge"},
  };
  list.insert(list.end(), words.begin(), words.end());
}

void add_words_of_networks(std::vector<OtherWords>& list) {
  const std::vector<OtherWords> words = {
      {.table = "switches", .words = "subnets cidr network prefix", .write = "subnet = \"10.0.1.0/24\""},
      {.table = "switches", .words = "gateway-ip", .write = "gateway = \"10.0.1.1\""},
      {.table = "switches",
       .words = "allocation-pool allocation-pools ip-range",
       .write = "pool = \"10.0.1.100-10.0.1.199\""},
      {.table = "switches", .words = "vlan-id tag", .write = "vlan = 100"},
      {.table = "switches",
       .words = "localnet physical-network provider-network network-type",
       .write = "physnet = \"public\""},
      {.table = "switches",
       .words = "name",
       .why = "remove it: the name is in the table header, such as [switches.ls1]"},
      {.table = "switches.ports",
       .words = "ips ip-address fixed-ip fixed-ips address",
       .write = "ip = \"172.16.255.11\""},
      {.table = "switches.ports", .words = "mac-address macs", .write = "mac = \"02:ac:10:ff:00:11\""},
      {.table = "switches.ports",
       .words = "security port-security-enabled spoof-check anti-spoofing",
       .write = "port-security = true"},
      {.table = "switches.ports", .words = "up admin-state-up enable", .write = "enabled = true"},
      {.table = "switches.ports",
       .words = "admin-state status down disabled disable",
       .why = "a port is enabled unless it has enabled = false"},
      {.table = "switches.ports",
       .words = "state ensure absent",
       .why = "ports have no state; to delete a port, remove its table from the configuration"},
      {.table = "switches.ports", .words = "id iface-id interface-id", .write = "name = \"ls1-vm1\""},
      {.table = "switches.ports",
       .words = "tag vlan vlan-id",
       .why = "the VLAN of a localnet port is set with `tag-request`"},
      {.table = "switches.ports",
       .words = "node host chassis requested-chassis binding-host-id",
       .write = kWorkload,
       .why = "a port is bound to the node of its workload"},
      {.table = "workloads", .words = "host hypervisor chassis server machine", .write = "node = \"n1\""},
      {.table = "workloads",
       .words = "address addresses ips ip-address fixed-ip",
       .write = "ip = \"172.16.255.11/24\""},
      {.table = "workloads",
       .words = "mac-address",
       .write = kPort,
       .why = "the MAC address belongs to the port"},
      {.table = "workloads", .words = "nic nics interface interfaces", .write = "port = \"ls1/vm1\""},
      {.table = "workloads",
       .words = "switch network networks subnet",
       .why = "remove it: `port` includes the switch, as in port = \"ls1/vm1\""},
      {.table = "workloads",
       .words = "image cpu cpus vcpus memory ram disk disks flavor command",
       .why = "remove it: a workload is a network namespace, not a virtual machine"},
      {.table = "workloads",
       .words = "moved",
       .why = "remove it: a renamed workload is recreated, with a short interruption"},
      {.table = "workloads",
       .words = "gateway gateway-ip",
       .why = "remove it: the gateway is the router port that is attached to the workload's switch"},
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
       .why = "BGP is not a service; configure it on the node: bgp = { interfaces = [\"eth2\"] }"},
      {.table = "nodes.state",
       .words = "drain drained cordoned disabled stopped offline",
       .write = "state = \"maintenance\""},
      {.table = "nodes.state", .words = "removed deleted destroyed gone", .write = "state = \"absent\""},
      {.table = "nodes.state",
       .words = "lost failed broken down",
       .why = "write \"maintenance\" if the host will return, and \"dead\" only if it never will"},
      {.table = "nodes.state", .words = "active enabled up started running", .write = "state = \"present\""},
      {.table = "nodes.encap.types", .words = "gre stt ipsec gretap", .write = "types = [\"geneve\"]"},
      {.table = "nodes.datapath", .words = "dpdk userspace", .write = "datapath = \"netdev\""},
      {.table = "nodes.datapath", .words = "kernel", .write = "datapath = \"system\""},
      {.table = "packages.source", .words = "deb dpkg apt-get distro", .write = "source = \"apt\""},
      {.table = "packages.source",
       .words = "snap microovn",
       .write = "source = \"apt\"",
       .why = "kiln uses Debian and Ubuntu packages, not snaps"},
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
