#!/usr/bin/env bats
# Mistakes and mishaps of bridges that need the kernel datapath, VLAN links or udev. The site is that of layouts.bash.
# shellcheck disable=SC2016,SC2154 # layouts.bash sets the addresses; commands in single quotes run on a host

load ../lab/common
load layouts

setup_file() {
  export KILN_LAYOUT_KERNEL=${KILN_LAYOUT_KERNEL:-built}
  [ "$KILN_LAYOUT_KERNEL" != built ] || lab base --vm --kernel=built
  lab_named
  site_setup
}
teardown_file() { lab_teardown; }
setup() { site_reset; }

plain_host() {
  manage_with ifupdown <<EOF
--- site
auto eth0
iface eth0 inet static
    address $ssh_address/25
    gateway $router
EOF
}

doctor_finds_diversion() { [[ $(kiln doctor "$file" 2>&1) == *"Open vSwitch does not get the answers"* ]]; }

@test "a VLAN link that takes the uplink's frames is named by plan, status and doctor" {
  plain_host
  boot_with 'n2 eth1 100:eth2'
  network 2 br-ex 'port = "eth1"' 'vlan = 100'
  on n2 ip link add eth1.100 link eth1 type vlan id 100
  run -0 kiln plan "$file"
  shows "the VLAN link eth1.100 on n2 receives the frames of VLAN 100"
  on n2 ip link delete eth1.100
  apply
  eventually 120 uplink_works 2

  on n2 ip link add eth1.100 link eth1 up type vlan id 100
  run ! uplink_works 2
  run -1 kiln status "$file"
  shows "the VLAN link eth1.100 on n2"
  # For 12 s, the bridge's MAC table still counts as evidence that answers arrive.
  eventually 30 doctor_finds_diversion
  run -2 kiln doctor "$file"
  shows "answers, but Open vSwitch does not get the answers"
  on n2 ip link delete eth1.100

  on n2 ip link add eth1.101 link eth1 up type vlan id 101
  eventually 60 uplink_works 2
  run -0 kiln doctor "$file"
  sed -i 's/^vlan = 100/vlan = 101/' "$file"
  run -0 kiln plan "$file"
  shows "router/r2 loses its last working gateway: the VLAN link eth1.101 on n2"
  remove_layout
}

is_up() { on n2 ip link show dev "$1" up | grep .; }

@test "a port comes up when it appears" {
  plain_host
  boot_with 'n2 eth0 mgmt 100:eth4'
  on n2 ip link add eth0.100 link eth0 type vlan id 100
  network 4 br-vlan 'port = "eth0.100", address = "198.18.4.2/24"'
  apply
  lab reboot n2
  eventually 120 on n2 sh -c 'ip address show dev br-vlan up | grep 198.18.4.2/24'
  on n2 ip link add eth0.100 link eth0 type vlan id 100
  eventually 60 is_up eth0.100
  eventually 120 uplink_works 4
  eventually 60 assert_converged
  remove_layout
}

@test "a Linux bridge with VLAN filtering carries the uplink after each boot, and apply restores its VLANs" {
  linux_bridge_host 'post-up ip link set vmbr0 type bridge vlan_filtering 1' 'post-up bridge vlan add dev eth0 vid 2-4094'
  boot_with 'n2 eth0 mgmt 100:eth2'
  network 2 br-ex 'port = "vmbr0"' 'vlan = 100'
  assert_layout_works
  for edit in 'delete vid 100' 'delete vid 1' 'add vid 100 pvid untagged' 'add vid 100 untagged'; do
    on n2 sh -c "bridge vlan $edit dev vethk-vmbr0"
    run -2 nothing_to_do
    apply
    eventually 60 uplink_works 2
    assert_converged
  done
  remove_layout
}

mtus() { on n2 sh -c 'cd /sys/class/net; grep . eth*/mtu'; }

@test "the plan names each link whose MTU it lowers, and warns of an MTU that the port cannot have" {
  plain_host
  boot_with 'n2 eth1 100:eth2'
  on n2 sh -ec 'ip link set eth1 up; ip link add eth1.7 link eth1 up type vlan id 7; ip address add 192.0.2.7/24 dev eth1.7'
  network 2 br-ex 'port = "eth1"' 'vlan = 100'
  apply
  before=$(mtus)
  sed -i '/^\[nodes.n2.bridges.br-ex\]/a mtu = 1450' "$file"
  run -0 apply --allow-loss '*'
  lowered=$(grep -vxFf <(echo "$before") <(mtus) | cut -d/ -f1 | sort | paste -sd ' ')
  [ "$lowered" = 'eth1 eth1.7' ]
  shows "node/n2 loses the packets above 1450 bytes on eth1, *eth1.7"

  on n2 ip link add eth0.100 link eth0 type vlan id 100
  network 4 br-vlan 'port = "eth0.100", mtu = 9000'
  run -0 kiln plan "$file"
  shows "eth0.100? on n2 carries only 1500 bytes, not 9000"
  # The NICs of User-Mode Linux have a hardware limit of 1500 bytes.
  if [ "$KILN_LAYOUT_KERNEL" = built ]; then
    sed -i 's/^mtu = 1450/mtu = 9000/' "$file"
    apply
    run -0 kiln plan "$file"
    shows "eth1? on n2 carries only 1450 bytes, not 9000"
  fi
  remove_layout
}

@test "another datapath for the bridge with the SSH address is a loss, and is rolled back with its routes" {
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
  apply
  eventually 120 uplink_works 2
  cp "$file" working.toml
  routes=$(on n2 ip -4 route)

  sed -i '/^\[nodes.n2.bridges.br0\]/a datapath = "netdev"' "$file"
  run -8 apply --allow-loss '*'
  shows "node/n2 loses its tunnel endpoint $ssh_address/25 on br0*n2 rolled the step back and is reachable"
  [ "$(on n2 ip -4 route)" = "$routes" ]

  sed 's/^port = "eth0"/bond = { interfaces = ["eth0", "eth1"], mode = "balance-tcp", lacp = "active" }/' working.toml > "$file"
  run -8 apply
  shows "n2 rolled the step back and is reachable"
  cp working.toml "$file"
  eventually 120 uplink_works 2
  eventually 60 assert_converged

  # This test is the last one, because it ends the deployment.
  run -0 kiln destroy "$file" --name layouts
  shows "stop managing bridge br0"
  [ "$(on n2 ovs-vsctl list-ports br0)" = eth0 ]
  on n2 test ! -e /etc/kiln
  lab ssh n2 true
}
