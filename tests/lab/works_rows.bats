# shellcheck shell=bash disable=SC2016,SC2154
#
# Rows, links and bridges are as it was written, and do not work, or are what the file no longer says: plan, apply, status
# and doctor say so, and what to do.

# shellcheck source=works.bash
load works

@test "a key for this chassis alone takes the place of kiln's" {
  on n2 ovs-vsctl set open . external_ids:ovn-encap-ip-n2=10.9.9.9
  told "external_ids:ovn-encap-ip-n2 = 10.9.9.9 overrides the configured ovn-encap-ip"
  on n2 ovs-vsctl remove open . external_ids ovn-encap-ip-n2
  eventually 60 well
  assert_converged
}

@test "ovn-controller works on another bridge, or the switch waits for somebody's flows" {
  on n2 ovs-vsctl set open . external_ids:ovn-bridge=br-x
  told "external_ids:ovn-bridge = br-x: ovn-controller uses that bridge"
  on n2 ovs-vsctl remove open . external_ids ovn-bridge -- --if-exists del-br br-x
  on n1 ovs-vsctl set open . other_config:flow-restore-wait=true
  told "other_config:flow-restore-wait = true"
  on n1 ovs-vsctl remove open . other_config flow-restore-wait
  eventually 60 well
  assert_converged
}

@test "links that carry packets are down" {
  on n2 ip link set eth1 down
  on n1 ip link set w-vm1 down # which is a change: kiln puts it up
  run -2 kiln plan "$file" --detailed-exitcode
  shows "link eth1 is down*workload/vm1*link*down → up"
  [[ $output != *"link w-vm1 is down"* ]]
  run -7 apply
  told "link eth1 is down"
  on n2 ip link set eth1 up
  eventually 60 well
  assert_converged
}

@test "a chassis has no tunnel to another, and one does nothing of what it is told" {
  on n2 ovs-vsctl set open . external_ids:ovn-transport-zones=elsewhere
  on n3 ovn-appctl -t ovn-controller debug/pause
  told "a configured check needs a tunnel to n2"
  shows "ovn-controller is paused"
  on n3 ovn-appctl -t ovn-controller debug/resume
  on n2 ovs-vsctl remove open . external_ids ovn-transport-zones
  eventually 60 well
  assert_converged
}

# tests/sandbox/drift.bats has the reports of plan, apply, status and doctor about this ACL.
@test "an unmanaged ACL that drops packets is reported as the cause of a failed check" {
  on n1 ovn-nbctl acl-add ls1 to-lport 2000 'icmp4' drop
  eventually 60 ping_fails n1 vm1 172.16.255.22
  on n1 ovn-nbctl lsp-set-enabled ls1-vm2 disabled
  run -1 kiln verify "$file"
  shows "possible cause: port ls1-vm2 is disabled; logical-switch/ls1 on cluster: an unmanaged ACL on ls1 drops"
  on n1 ovn-nbctl acl-del ls1 -- lsp-set-enabled ls1-vm2 enabled
  eventually 60 ping_works n1 vm1 172.16.255.22
  # Status and doctor report a failed check until it passes in a later run.
  run -1 kiln status "$file"
  shows 'it has failed since*run `kiln verify`'
  run -2 kiln doctor "$file"
  shows 'it has failed since*run `kiln verify`'
  run -0 kiln verify "$file"
  eventually 60 well
  assert_converged
}

@test "somebody decides where the packets of a bridge go: its ports are put back, flows are told" {
  on n1 ovs-vsctl set Port w-vm1 tag=42
  on n1 ovs-vsctl set Bridge br-phys fail_mode=secure
  run -2 kiln plan "$file" --detailed-exitcode
  shows "port tag 42"
  shows "fail_mode secure"
  run -0 apply
  ping_works n1 vm1 172.16.255.22
  on n1 ovs-ofctl add-flow br-phys priority=10,ip,actions=drop
  on n1 ovs-ofctl mod-port br-phys br-phys no-forward
  on n1 ovs-ofctl mod-port br-phys eth1 no-flood
  on n1 ovs-ofctl -O OpenFlow15 mod-port br-int w-vm1 no-receive
  told "br-phys has 1 unmanaged flow that can redirect packets: reset_counts priority=10,ip actions=drop"
  shows "port br-phys on br-phys is set to NO_FWD"
  shows "port eth1 on br-phys is set to NO_FLOOD"
  shows "port w-vm1 on br-int is set to NO_RECV"
  on n1 ovs-ofctl mod-port br-phys br-phys forward
  on n1 ovs-ofctl mod-port br-phys eth1 flood
  on n1 ovs-ofctl -O OpenFlow15 mod-port br-int w-vm1 receive
  advice='echo priority=0,actions=NORMAL | ovs-ofctl --bundle replace-flows br-phys -'
  shows "$advice"
  on n1 sh -c "$advice"
  [ "$(on n1 ovs-ofctl --no-stats dump-flows br-phys | xargs)" = "priority=0 actions=NORMAL" ]
  on n1 ovs-ofctl del-flows br-phys
  told 'br-phys has no flow `priority=0 actions=NORMAL`, so it forwards no packets'
  on n1 ovs-ofctl add-flow br-phys priority=0,actions=NORMAL
  eventually 60 well
  assert_converged
}

@test "an address that changes or leaves the file leaves its bridge, and its unit the host" {
  with_address 10.0.7.1/24
  run -0 kiln apply other.toml --auto-approve
  with_address 10.0.7.2/24
  run -2 kiln plan other.toml --detailed-exitcode
  [[ $output == *"address"*"10.0.7.1/24"*"10.0.7.2/24"* ]]
  run -0 kiln apply other.toml --auto-approve
  [ "$(on n3 ip -br -4 address show br-spare | awk '{ print $3, $4 }')" = "10.0.7.2/24 " ]
  with_address ""
  run -0 kiln apply other.toml --auto-approve
  run -0 on n3 ip -br -4 address show br-spare
  [[ $output != *10.0.7* ]]
  run ! on n3 test -e /etc/systemd/system/kiln-bridge-br-spare.service
  run -0 kiln plan other.toml --detailed-exitcode
  run -0 apply
  run ! on n3 ip link show br-spare
  assert_converged
}
# with_address ADDRESS: n3 has one more bridge with it, or without one, in other.toml.
with_address() {
  { cat "$file"; printf '\n[nodes.n3.bridges.br-spare]\ndatapath = "netdev"\n'; [ -z "$1" ] || printf 'address = "%s"\n' "$1"; } > other.toml
}

@test "a bridge with a port and no address brings its port up, and again when Open vSwitch starts" {
  on n3 sh -c "ip link add d2 type veth peer name d2p; ip link set d2p up" # a cable with somebody at its other end
  { cat "$file"; printf '\n[nodes.n3.bridges.br-spare]\nport = "d2"\ndatapath = "netdev"\n'; } > other.toml
  run -0 kiln apply other.toml --auto-approve
  up() { on n3 ip -br link show d2 | grep -q '[<,]UP[,>]'; }
  up
  on n3 sh -c 'ip link set d2 down; systemctl restart ovs-vswitchd'
  eventually 30 up
  run -0 apply
  run ! on n3 test -e /etc/systemd/system/kiln-bridge-br-spare.service
  on n3 ip link delete d2
  assert_converged
}

# Its final `well` also finds anything that the two scenarios above have left behind.
@test "a port that leaves the file leaves its bridge, and the deleted link of a workload is recreated" {
  on n1 ip link delete w-vm1
  on n1 ip link add d1 type veth peer name d1p
  on n1 ovs-vsctl add-port br-phys d1 -- set Port d1 "external_ids:kiln-owner=\"lab:bridge/n1/br-phys\""
  run -2 kiln plan "$file" --detailed-exitcode
  [[ $output == *"port"*"d1"* ]]
  [[ $output == *"workload/vm1"* ]]
  run -0 apply
  run -0 on n1 ovs-vsctl list-ports br-phys
  [[ $output != *d1* ]]
  on n1 ip link delete d1
  eventually 60 well
  assert_converged
}

@test "an edit that would take the address that tunnels begin at is refused before anything is done" {
  cp "$file" whole.toml
  sed -i '/^\[nodes\.n3\.bridges\.br-phys\]/,/^$/{/^address = /d}' "$file"
  run -3 kiln plan "$file"
  shows "n3 would lose the encap address *it is on br-phys, and the configuration no longer gives that bridge this address"
  run -3 apply
  cp whole.toml "$file"
  assert_converged
}

@test "an interface that is somebody's port, or below the one that carries ssh, is no bridge's" {
  on n1 sh -c 'ip link add br9 type bridge; ip link add d9 type veth peer name d9p; ip link set d9 master br9'
  with_port d9
  run -3 kiln apply other.toml --auto-approve
  shows "d9\` on n1 is already a port of \`br9"
  with_port eth0
  run -3 kiln apply other.toml --auto-approve
  shows "eth0\` carries kiln*s SSH connection to n1"
  on n1 sh -c 'ip link delete br9; ip link delete d9'
  assert_converged
}
# with_port NAME: n1's bridge has it for its port, in other.toml.
with_port() {
  sed "/^\[nodes\.n1\.bridges/,/^\$/s/^port = .*/port = \"$1\"/" "$file" > other.toml
  run ! diff -q "$file" other.toml
}

@test "a kernel without the module, and a bridge of its datapath: nothing is begun" {
  sed '/^\[nodes\.n1\.bridges/,/^$/s/"netdev"/"system"/' "$file" > system.toml
  run ! diff -q "$file" system.toml
  run kiln apply system.toml --auto-approve
  [ "$status" != 0 ]
  shows "n1 has no openvswitch kernel module, so it cannot create br-int, br-phys"
  shows 'datapath = "netdev"'
  assert_converged
}
