# shellcheck shell=bash disable=SC2016,SC2154
#
# The lab of the OVN primer from start to clean-up, and the other ways to connect hosts and workloads.

# bats file_tags=timed
# shellcheck source=common.bash
load common

setup_file() {
  local node
  lab_setup --nodes 3
  the_file
  cat > "$file" <<'TOML'
[cluster]
name = "primer"

[ca]
passphrase = { env = "KILN_CA_PASSPHRASE" }

TOML
  lab toml >> "$file"
  key n1 'services = ["central"]'
  for node in n2 n3; do key "$node" 'services = ["chassis", "switch"]'; done
  sed -i '/^\[nodes\.n1\.bridges\./,/^$/d; /^\[nodes\.n1\]$/,/^$/{/^encap/d}' "$file"
  cp "$file" hosts.toml
  { printf '\n[switches.ls1]\n'; vm 1 n2; vm 2 n3; } >> "$file"
  deployed
}
teardown_file() { lab_teardown; }
setup() { the_file; }

# vm NUMBER NODE: as in the primer, an internal port in a namespace, and port security.
vm() {
  cat <<TOML

[switches.ls1.ports.vm$1]
addresses = ["02:ac:10:ff:00:$1$1 172.16.255.$1$1"]
port-security = true

[workloads.vm$1]
node = "$2"
port = "ls1/vm$1"
type = "internal"
ip = "172.16.255.$1$1/24"
TOML
}

move() { sed -i "/^\[workloads\.$1\]/,/^\$/s/^node = .*/node = \"$2\"/" "$file"; }
bound_on() { on n1 ovn-sbctl get Chassis "$(on n1 ovn-sbctl get Port_Binding "$1" chassis)" name; }
request() { on n1 ovn-nbctl --if-exists get Logical_Switch_Port "$1" options:requested-chassis; }
echo_requests() { on "$1" ip netns exec "$2" nstat -asz IcmpInEchos | awk '/IcmpInEchos/ { print $2 }' | grep .; }
has_address() { on "$1" ip -n "$2" address show scope global | grep -F " $3 "; }

# pings_begin NODE WORKLOAD ADDRESS: one ping each 16 ms.
pings_begin() {
  eventually 60 ping_works "$@"
  : > ping.log # so that no reply of an earlier ping matches
  on "$1" ip netns exec "$2" ping -n -i 0.016 "$3" > ping.log &
  pinging=$!
  eventually 30 grep -q ' time=' ping.log
}
last_reply() { sed -nE 's/.*icmp_seq=([0-9]+) .* time=.*/\1/p' ping.log | tail -n 1; } # both hosts may answer during a move
replies_reach() { [ "$(last_reply)" -ge "$1" ]; }
# pings_end NODE: after at least 600 pings, at most one is lost. Those at the end may still be on their way.
pings_end() {
  local sent lost
  sent=$(last_reply)
  eventually 60 replies_reach "$((sent < 560 ? 600 : sent + 40))"
  on "$1" pkill -INT -x ping
  wait "$pinging" || true
  read -r sent lost < <(awk 'match($0, /icmp_seq=[0-9]+/) && / time=/ {
    n = substr($0, RSTART + 9, RLENGTH - 9) + 0; if (!seen[n]++) back++; if (n > last) last = n }
    END { print last, last - back }' ping.log)
  echo "# $lost of $sent pings lost" >&3
  ((lost <= 1))
}

@test "two VMs on internal ports reach each other, and port security drops another MAC" {
  eventually 60 ping_works n2 vm1 172.16.255.22
  [ "$(on n2 ovs-vsctl get Interface w-vm1 type)" = internal ]
  on n2 ip -n vm1 link set dev w-vm1 address 02:ac:10:ff:00:99
  before=$(echo_requests n3 vm2)
  ping_fails n2 vm1 172.16.255.22
  [ "$(echo_requests n3 vm2)" = "$before" ]
  vm 3 n2 >> "$file"
  run -0 apply
  eventually 60 ping_works n2 vm1 172.16.255.22
  eventually 60 ping_works n2 vm3 172.16.255.22
  assert_converged
}

@test "a VM migrates, and at most 1 of 600 pings is lost" {
  move vm3 n3
  pings_begin n2 vm1 172.16.255.33
  run -0 apply
  pings_end n2
  [ "$(bound_on ls1-vm3)" = n3 ]
  [ "$(request ls1-vm3)" = "" ]
  run ! on n2 ip netns exec vm3 true
  eventually 60 ping_works n3 vm3 172.16.255.11
}

@test "a migration that is killed twice loses no more, and the next apply finishes it" {
  local at pid
  move vm3 n2
  # Keeps kiln from ending before the second kill.
  on n3 sh -ec 'mkdir /run/systemd/system/kiln-workload-vm3.service.d
    printf "[Service]\nExecStopPost=/bin/sleep 3\n" > /run/systemd/system/kiln-workload-vm3.service.d/slow.conf; systemctl daemon-reload'
  pings_begin n2 vm1 172.16.255.33
  for at in 'start step .*: connect vm3' 'start step .*: stop workload vm3'; do
    "$KILN" apply "$file" --auto-approve > killed.log 2>&1 3>&- &
    pid=$!
    eventually 120 grep -q "$at" killed.log
    kill -KILL "$pid"
    wait "$pid" || true
    rm killed.log
    [ -n "$(request ls1-vm3)" ]
  done
  run -0 apply
  pings_end n2
  [ "$(bound_on ls1-vm3)" = n2 ]
  [ "$(request ls1-vm3)" = "" ]
  run ! on n3 ip netns exec vm3 true
}

@test "workloads with default addresses, DHCP, an attached interface and an unmanaged port" {
  on n3 sh -ec 'ip netns add box; ip link add box0 type veth peer name eth0 netns box address 02:00:00:00:01:03
    ip link set box0 up; ip -n box link set eth0 up; ip -n box address add 10.0.1.13/24 dev eth0'
  on n1 ovn-nbctl ls-add theirs -- lsp-add theirs their-port -- lsp-set-addresses their-port '02:00:00:00:09:01 10.9.0.1'
  cat >> "$file" <<'TOML'

[routers.r.ports.a]
switch = "a"
networks = ["10.0.1.1/24", "fd00:1::1/64"]

[routers.r.ports.b]
switch = "b"
networks = ["10.0.2.1/24", "fd00:2::1/64"]
ipv6-ra-configs = { address_mode = "slaac" }

[dhcp-options.b]
cidr = "10.0.2.0/24"
options = { server_id = "10.0.2.1", server_mac = "02:00:00:00:02:fe", router = "10.0.2.1", lease_time = 3600 }

[switches.a.ports.static]
addresses = ["02:00:00:00:01:01 10.0.1.11 fd00:1::11"]

[switches.a.ports.box]
addresses = ["02:00:00:00:01:03 10.0.1.13"]

[switches.b.ports.leased]
addresses = ["02:00:00:00:02:02 10.0.2.12 fd00:2::ff:fe00:202"]
dhcpv4-options = "b"

[workloads.static]
node = "n2"
port = "a/static"

[workloads.box]
node = "n3"
port = "a/box"
attach = "box0"

[workloads.leased]
node = "n3"
port = "b/leased"
dhcp = true

[workloads.guest]
node = "n2"
iface-id = "their-port"
mac = "02:00:00:00:09:01"
ip = "10.9.0.1/24"

[[checks]]
ping = { from = "static", to = "leased" }

[[checks]]
ping = { from = "static", to = "box" }
TOML
  run -0 apply
  shows "2 checks passed"
  has_address n3 leased 10.0.2.12/24 | grep dynamic
  eventually 60 ping_works n2 static fd00:2::ff:fe00:202
  [ "$(bound_on their-port)" = n2 ]
  assert_converged
}

@test "a bond leads to a physnet and survives the loss of a member; unmanaged mappings stay" {
  on n2 sh -ec 'ip netns add wire; ip -n wire link add br0 up type bridge; ip -n wire address add 192.0.2.1/24 dev br0
    for i in 0 1; do
      ip link add up$i type veth peer name to$i netns wire; ip -n wire link set to$i master br0 up
    done
    ovs-vsctl set open . external_ids:ovn-bridge-mappings=byhand:br-phys'
  key n2 'controller-options = { ovn-monitor-all = "true" }'
  cat >> "$file" <<'TOML'

[nodes.n2.bridges.br-ex]
datapath = "netdev"
bond.interfaces = ["up0", "up1"]
physnet = "public"
mtu = 1600

[switches.outside.ports.wire]
type = "localnet"
addresses = ["unknown"]
options.network_name = "public"

[switches.outside.ports.edge]
addresses = ["02:00:00:00:03:01 192.0.2.11"]

[workloads.edge]
node = "n2"
port = "outside/edge"
ip = "192.0.2.11/24"
TOML
  run -0 apply
  eventually 60 ping_works n2 edge 192.0.2.1
  [ "$(on n2 ovs-vsctl get open . external_ids:ovn-bridge-mappings)" = '"byhand:br-phys,public:br-ex"' ]
  [ "$(on n2 cat /sys/class/net/{br-ex,up0,up1}/mtu | xargs)" = "1600 1600 1600" ]
  on n2 ip -n wire link set to0 down
  eventually 60 ping_works n2 edge 192.0.2.1
  on n2 sh -ec 'ip -n wire link set to0 up; ip -n wire link set to1 down'
  eventually 60 ping_works n2 edge 192.0.2.1
  on n2 ip -n wire link set to1 up
}

@test "internal ports come back after a restart of ovs-vswitchd" {
  on n3 systemctl restart ovs-vswitchd
  eventually 90 ping_works n2 vm1 172.16.255.22
  eventually 60 kiln plan "$file" --detailed-exitcode
}

@test "the clean-up leaves only what kiln did not create" {
  cp hosts.toml "$file"
  run -0 apply --allow-delete 100
  [ "$(on n1 ovn-sbctl --bare --columns=logical_port list Port_Binding)" = their-port ]
  [ "$(on n2 ls /run/netns)" = wire ]
  [ "$(on n3 ls /run/netns)" = box ]
  on n3 ip link show box0
  [ "$(on n2 ovs-vsctl list-ports br-int; on n3 ovs-vsctl list-ports br-int)" = $'ovn-n3-0\novn-n2-0' ]
  [ "$(on n2 ovs-vsctl get open . external_ids:ovn-bridge-mappings)" = '"byhand:br-phys"' ]
  [[ $(on n2 ovs-vsctl get open . external_ids) != @(*kiln-*|*ovn-monitor-all*) ]]
  assert_converged
}
