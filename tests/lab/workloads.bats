# shellcheck shell=bash disable=SC2016,SC2154
#
# Ports and workloads come, move to another host, and leave.

# shellcheck source=common.bash
load common

setup_file() {
  lab_deployed
}
teardown_file() { lab_teardown; }
setup() { the_file; }

no_workload() { # NODE NAME
  run ! on "$1" ip netns exec "$2" true
  run ! on "$1" test -e "/etc/systemd/system/kiln-workload-$2.service"
  run ! on "$1" ovs-vsctl port-to-br "w-$2"
}

@test "a third workload on n3 comes by an edit of the file" {
  cat >> "$file" <<'TOML'

[switches.ls1.ports.vm3]
addresses = ["02:ac:10:ff:00:33 172.16.255.33"]
port-security = true

[workloads.vm3]
node = "n3"
port = "ls1/vm3"
ip = "172.16.255.33/24"
TOML
  run -0 apply
  eventually 120 ping_works n1 vm1 172.16.255.33
  eventually 120 ping_works n3 vm3 172.16.255.22
  assert_converged
}

@test "enabling another unit causes only a reload" {
  started=$(on n1 systemctl show -p InvocationID kiln-workload-vm1 kiln-bridge-br-phys ovn-controller)
  on n1 systemctl --no-reload enable fstrim.timer
  on n1 systemctl --no-reload disable fstrim.timer
  [ "$(on n1 systemctl show -P NeedDaemonReload kiln-workload-vm1)" = yes ]
  run -0 apply
  [ "$(on n1 systemctl show -P NeedDaemonReload kiln-workload-vm1)" = no ]
  [ "$(on n1 systemctl show -p InvocationID kiln-workload-vm1 kiln-bridge-br-phys ovn-controller)" = "$started" ]
  assert_converged
}

@test "a unit that was rewritten and loaded, but not restarted, is restarted by the next apply" {
  on n1 sh -c 'echo "# by hand" >> /etc/systemd/system/kiln-workload-vm1.service &&
    printf "[Unit]\nRefuseManualStop=yes\n" > /tmp/refuse.conf &&
    install -D /tmp/refuse.conf /run/systemd/system/kiln-workload-vm1.service.d/refuse.conf'
  started=$(on n1 systemctl show -P InvocationID kiln-workload-vm1)
  run ! apply
  on n1 sh -c 'rm -r /run/systemd/system/kiln-workload-vm1.service.d && systemctl daemon-reload'
  run -0 changes
  [ "$output" = "workload/vm1 /etc/systemd/system/kiln-workload-vm1.service not started current" ]
  run -0 apply
  [ "$(on n1 systemctl show -P InvocationID kiln-workload-vm1)" != "$started" ]
  assert_converged
}

@test "what runs on a host that kiln cannot ask keeps its port, whoever is to have it by the file" {
  on n3 systemctl stop ssh.socket ssh
  sed '/^\[workloads.vm3\]/,$d; s#^port = "ls1/vm1"#port = "ls1/vm3"#; s#^ip = "172.16.255.11/#ip = "172.16.255.33/#' "$file" > taken.toml
  run -7 kiln apply taken.toml --auto-approve
  shows "ls1-vm3 is up, and n3 did not report whether the port is bound there: two hosts would compete for the port"
  sed '/^\[switches.ls1.ports.vm3\]/,$d' "$file" > gone.toml
  run -7 kiln apply gone.toml --auto-approve
  shows "ls1-vm3 is up, and n3 did not report whether the port is bound there: deleting the port would disconnect it"
  ping_works n1 vm1 172.16.255.33
  on n3 systemctl start ssh
  eventually 60 kiln plan "$file" --detailed-exitcode
}

# A VM is a namespace behind the veth tap0 on n3.
vm_starts() {
  on n3 sh -ec 'ip netns add guest; ip link add tap0 up type veth peer name eth0 netns guest address 02:ac:10:ff:00:44
    ip -n guest link set eth0 up; ip -n guest address add 172.16.255.44/24 dev eth0'
}
vm_stops() { on n3 sh -ec 'ip link delete tap0; ip netns delete guest'; }
vm_is_down() { # WHY
  run -0 apply
  shows "skipped n1 ping vm1 to guest workload guest is down: interface tap0 $1 on n3*1 check passed, 1 skipped"
  run -0 kiln plan "$file" --detailed-exitcode
}

@test "a stopped VM does not delay or fail an apply, and is connected when it returns" {
  cp "$file" guest.toml
  local file=guest.toml
  printf '%s\n' '[switches.ls1.ports.guest]' 'addresses = ["02:ac:10:ff:00:44 172.16.255.44"]' '[workloads.guest]' 'node = "n3"' \
    'port = "ls1/guest"' 'attach = "tap0"' 'ip = "172.16.255.44/24"' '[[checks]]' 'ping = { from = "vm1", to = "guest" }' >> "$file"
  vm_is_down "does not exist"
  vm_starts
  eventually 60 ping_works n1 vm1 172.16.255.44
  run -0 kiln verify "$file"

  # The port stays in Open vSwitch, and a plan from before gives it a new iface-id.
  sed -i 's/^\[switches.ls1.ports.guest\]$/&\nname = "guest"/' "$file"
  run -0 kiln plan "$file" -o rename.plan
  vm_stops
  run -0 kiln apply rename.plan --auto-approve
  on n3 ovs-vsctl --timeout=60 wait-until Interface tap0 ofport=-1
  vm_is_down "does not exist"
  run -0 kiln status "$file"
  shows "warning: workload/guest on n?: workload guest is down"
  run -1 kiln doctor "$file"
  shows "WARN workload/guest*workload guest is down"
  run -1 kiln verify "$file"
  shows "workload guest is down*1 of 2 checks failed"
  vm_starts
  eventually 60 ping_works n1 vm1 172.16.255.44

  # The userspace datapath notices a restart only through the hook.
  on n3 systemctl stop kiln-attach.socket
  vm_stops
  vm_starts
  ping_fails n1 vm1 172.16.255.44
  run -0 apply
  shows "hook that reopens*2 checks passed"
  [ "$(on n3 ip netns exec guest ethtool -k eth0 | grep ^tx-checksumming)" = "tx-checksumming: off" ]

  # The link is recreated faster than the hook runs, and is down at first.
  on n3 sh -ec 'for _ in $(seq 20); do
    ip link delete tap0; ip link add tap0 type veth peer name eth0 netns guest address 02:ac:10:ff:00:44; done
    ip -n guest link set eth0 up; ip -n guest address add 172.16.255.44/24 dev eth0'
  on n3 ovs-vsctl --timeout=60 wait-until Interface tap0 ofport=-1
  vm_is_down "is down"
  on n3 ip link set tap0 up
  eventually 60 ping_works n1 vm1 172.16.255.44
  on n3 ip -n guest link set eth0 down
  vm_is_down "has no carrier"

  # libvirt deletes the port, and adds its own.
  vm_stops
  on n3 ovs-vsctl del-port tap0
  assert_converged
  vm_starts
  on n3 ovs-vsctl add-port br-int tap0 -- set Interface tap0 external_ids:iface-id=guest
  assert_converged
  run -0 kiln verify "$file"
  vm_stops
  on n3 ovs-vsctl del-port tap0
  run -0 kiln apply kiln.toml --auto-approve
  run ! on n3 systemctl cat kiln-attach.socket
}

# pinging_fast: 50 times a second from vm1 to vm2, until `lost` says how many had no answer.
pinging_fast() {
  on n1 ip netns exec vm1 ping -n -i 0.02 172.16.255.22 > ping.log &
  pinging=$!
  eventually 10 grep -q ' time=' ping.log
}
lost() {
  on n1 pkill -INT -x ping
  wait "$pinging" || true
  awk '/ packets transmitted/ { print $1 - $4 }' ping.log
}

@test "a workload moves: it is made on the other host before it leaves its own, and few packets are lost" {
  sed -i '/^\[workloads.vm2\]/,/^$/s/node = "n2"/node = "n3"/' "$file"
  pinging_fast
  run -0 apply
  gone=$(lost)
  echo "# $gone packets lost, one each 20 ms" >&3
  ((gone <= 250)) # 5 s, where all hosts share few processors; what it takes is mostly theirs
  [[ $output == *"1 check passed"* ]]
  no_workload n2 vm2
  [ "$(on n1 ovn-sbctl --bare --columns=name list Chassis "$(on n1 ovn-sbctl --bare --columns=chassis find Port_Binding logical_port=ls1-vm2)")" = n3 ]
  ping_works n1 vm1 172.16.255.22
  assert_converged
}

@test "workloads and ports that leave the file leave the hosts, and nothing else does" {
  python3 - "$file" <<'PY'
import re, sys
text = open(sys.argv[1]).read()
for name in (r"switches\.ls1\.ports\.vm3", r"workloads\.vm3"):
    text = re.sub(r"\[" + name + r"\]\n(?:(?!\[).*\n)*", "", text)
open(sys.argv[1], "w").write(text)
PY
  run -0 apply
  no_workload n3 vm3
  run -0 on n1 ovn-nbctl lsp-list ls1
  [[ $output == *ls1-vm1* && $output == *ls1-vm2* && $output != *ls1-vm3* ]]
  ping_works n1 vm1 172.16.255.22
  assert_converged
}

ports_of() { on n1 ovn-nbctl --bare --columns=ports list Logical_Switch "$1" | xargs -n 1 | sort; }

@test "a switch gets another name and moved says so: its rows stay, and its ports get their new names" {
  local before
  before=$(ports_of ls1)
  sed -i 's/^\[switches\.ls1\./[switches.net1./; s#"ls1/#"net1/#' "$file"
  printf '\n[switches.net1]\nmoved = "ls1"\n' >> "$file"
  run -0 kiln plan "$file"
  shows 'name ls1 → net1'
  run -0 apply
  [ "$(ports_of net1)" = "$before" ]
  run -0 on n1 ovn-nbctl lsp-list net1
  [[ $output == *net1-vm1* && $output == *net1-vm2* ]]
  ping_works n1 vm1 172.16.255.22
  assert_converged
}

@test "ports that keep their names move to another switch by a saved plan, and the ping goes on" {
  local before
  before=$(ports_of net1)
  sed -i '/^moved = /d; s/^\[switches\.net1\(.*\)/[switches.net2\1/; s#"net1/#"net2/#' "$file"
  sed -i 's/^\[switches\.net2\.ports\.\(.*\)\]$/&\nname = "net1-\1"/' "$file"
  pinging_fast
  run -0 kiln plan "$file" -o move.plan
  shows 'move 2 ports'
  run -0 kiln apply move.plan --auto-approve
  eventually 30 ping_works n1 vm1 172.16.255.22
  gone=$(lost)
  echo "# $gone packets lost, one each 20 ms" >&3
  ((gone <= 250))
  [ "$(ports_of net2)" = "$before" ]
  run ! on n1 ovn-nbctl get Logical_Switch net1 name
  assert_converged
}

@test "an IPv6 address in a workload" {
  sed -i 's/02:ac:10:ff:00:11 172.16.255.11/02:ac:10:ff:00:11 fd00:ac10::11/; s/02:ac:10:ff:00:22 172.16.255.22/02:ac:10:ff:00:22 fd00:AC10::0022/; s#172.16.255.11/24#fd00:ac10::11/64#; s#172.16.255.22/24#fd00:ac10:0::22/64#' "$file"
  run -0 apply
  [[ $output == *"1 check passed"* ]]
  ping_works n1 vm1 fd00:ac10::22
  assert_converged
}
