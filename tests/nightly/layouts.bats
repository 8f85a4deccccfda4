#!/usr/bin/env bats
# Hosts that have a network setup of their own. Each layout carries an uplink and the tunnels after the apply, after a power
# cut and after a reboot. Layouts that can share a host do so, because boots are expensive.
# shellcheck disable=SC2154 # layouts.bash sets the addresses

load ../lab/common
load layouts

setup_file() {
  lab_named
  site_setup
}
teardown_file() { lab_teardown; }
setup() { site_reset; }

# eth2 and eth3 are the bond, on network 3. VLAN 100 of the SSH NIC is network 4.
assert_bond_and_vlan_work() {
  boot_with 'n2 eth0 mgmt 100:eth4'
  key n2 'encap = { ip = "198.18.3.2" }'
  network 3 br-bond 'port = "bond0", address = "198.18.3.2/24"'
  network 4 br-vlan 'port = "eth0.100", address = "198.18.4.2/24"'
  assert_layout_works
  remove_layout
}

@test "ifupdown: a spare NIC, a Linux bond, and a VLAN of the SSH NIC" {
  manage_with ifupdown <<EOF
--- site
auto eth0
iface eth0 inet static
    address $ssh_address/25
    gateway $router
auto eth0.100
iface eth0.100 inet manual
auto bond0
iface bond0 inet manual
    bond-slaves eth2 eth3
    bond-mode active-backup
    bond-miimon 100
EOF
  network 2 br-spare 'port = "eth1"'
  assert_bond_and_vlan_work
}

@test "systemd-networkd: a Linux bond, and a VLAN of the SSH NIC" {
  manage_with networkd <<EOF
--- eth0.network
[Match]
Name=eth0
[Network]
Address=$ssh_address/25
Gateway=$router
VLAN=eth0.100
--- vlan.netdev
[NetDev]
Name=eth0.100
Kind=vlan
[VLAN]
Id=100
--- bond.netdev
[NetDev]
Name=bond0
Kind=bond
[Bond]
Mode=active-backup
MIIMonitorSec=0.1
--- members.network
[Match]
Name=eth2 eth3
[Network]
Bond=bond0
--- ports.network
[Match]
Name=bond0 eth0.100
[Network]
LinkLocalAddressing=no
[Link]
RequiredForOnline=carrier
EOF
  assert_bond_and_vlan_work
}

@test "NetworkManager: a Linux bond, and a VLAN of the SSH NIC" {
  no_addresses=$'[ipv4]\nmethod=disabled\n[ipv6]\nmethod=disabled'
  manage_with NetworkManager <<EOF
--- eth0.nmconnection
[connection]
id=eth0
type=ethernet
interface-name=eth0
[ipv4]
method=manual
address1=$ssh_address/25,$router
[ipv6]
method=link-local
--- eth1.nmconnection
[connection]
id=eth1
type=ethernet
interface-name=eth1
autoconnect=false
--- vlan.nmconnection
[connection]
id=vlan
type=vlan
interface-name=eth0.100
[vlan]
parent=eth0
id=100
$no_addresses
--- bond.nmconnection
[connection]
id=bond
type=bond
interface-name=bond0
[bond]
mode=active-backup
miimon=100
$no_addresses
$(for card in eth2 eth3; do
    printf '%s\n' "--- $card.nmconnection" '[connection]' "id=$card" type=ethernet "interface-name=$card" controller=bond0 port-type=bond
  done)
EOF
  assert_bond_and_vlan_work
}

@test "ifupdown: a trunk, with SSH on a management VLAN" {
  manage_with ifupdown <<EOF
--- site
auto eth0.200
iface eth0.200 inet static
    address $ssh_address/25
    gateway $router
EOF
  boot_with 'n2 eth0 200:mgmt 100:eth2'
  network 2 br-ex 'port = "eth0"' 'vlan = 100'
  assert_layout_works
  remove_layout
}

@test "ifupdown: a Linux bridge with the SSH address" {
  linux_bridge_host
  boot_with 'n3 eth2 mgmt'
  network 2 br-ex 'port = "vmbr0"'
  assert_layout_works
  remove_layout
}

# The bridge belongs to the host, so it is not removed at the end.
@test "ifupdown: an adopted Open vSwitch bridge with the SSH address" {
  manage_with ifupdown <<EOF
--- site
auto br0
iface br0 inet static
    address $ssh_address/25
    gateway $router
    ovs_type OVSBridge
    ovs_ports eth0
allow-br0 eth0
iface eth0 inet manual
    ovs_bridge br0
    ovs_type OVSPort
EOF
  boot_with 'n3 eth2 mgmt'
  sed -i 's/^\[cluster\]$/&\nadopt = true/' "$file"
  network 2 br0 'port = "eth0"'
  assert_layout_works
}
