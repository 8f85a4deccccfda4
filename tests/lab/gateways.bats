#!/usr/bin/env bats
# Two gateways behind a learning switch. tests/lab/operations.bats measures their traffic during operations.
# shellcheck disable=SC2016,SC2154 # programs for the hosts contain `$`; common.bash sets $file

load common

# The outside is a namespace on n3 that has its eth2.
setup_file() {
  local node
  lab_deployed
  lab wire eth2 n1 n2 n3 > switch
  on n3 sh -ec 'ip netns add outside; ip link set eth2 netns outside; ip -n outside link set eth2 up
    for address in 203.0.113.1 10.9.1.1 10.9.2.1; do ip -n outside address add "$address/24" dev eth2; done'
  for node in n1 n2; do printf '[nodes.%s.bridges.br-ex]\ndatapath = "netdev"\nport = "eth2"\nphysnet = "public"\n\n' "$node"; done >> "$file"
  cat >> "$file" <<'TOML'
[switches.web]
subnet = "10.0.1.0/24"
router = "edge"
dns-servers = "203.0.113.1"
ports = { a = {}, c = {}, idle = {} }

[[routers.edge.uplink]]
physnet = "public"
address = "203.0.113.2/24"
gateway = "203.0.113.1"
nodes = ["n1", "n2"]
snat = "auto"

[routers.edge.floating-ips]
"203.0.113.13" = "web/c"
"203.0.113.14" = "web/idle"

[workloads.a]
node = "n1"
port = "web/a"

[workloads.c]
node = "n3"
port = "web/c"

TOML
  deployed
  cp "$file" sound.toml
}
teardown_file() { lab_teardown; }
setup() {
  the_file
  port n1 up master eth2
  port n2 up master eth2
  cp sound.toml "$file"
  mended
  eventually 60 gateway_is n1
  eventually 60 bfd_is_up
}

port() { ip -n "$(< switch)" link set "$1-eth2" "${@:2}"; }
gateway_is() { [ "$(on n3 ovn-nbctl get Logical_Router_Port edge-uplink status:hosting-chassis)" = "$1" ]; }
bfd_is_up() {
  local node
  for node in n1 n2; do [ "$(on "$node" ovs-appctl bfd/show | grep -c 'Local Session State: up')" = 2 ] || return; done
}
floating_ip_answers() { ping_works n3 outside 203.0.113.13; }
flows() { on "$1" ovs-ofctl dump-aggregate br-int | sed 's/.*flow_count=//'; }
drain() { key "$1" 'state = "maintenance"'; }

@test "a node that an earlier release drained is reported, and an apply deletes its flows" {
  run -0 kiln doctor
  shows "floating IPs whose port is down: 203.0.113.14 (web/idle)"
  drain n1
  run -0 apply
  [ "$(flows n1)" = 0 ]
  cp sound.toml "$file"
  run -0 apply
  eventually 60 gateway_is n1
  eventually 60 floating_ip_answers
  on n1 sh -ec 'ovs-ofctl -O OpenFlow15 --no-stats dump-flows br-int > /root/flows'
  drain n1
  run -0 apply
  on n1 ovs-ofctl -O OpenFlow15 add-flows br-int /root/flows

  run -2 kiln doctor
  shows "FAIL chassis/n1*its old flows still answer for 203.0.113.2"
  run -2 kiln plan --detailed-exitcode
  shows "node/n1 loses*ls1/vm1, web/a*delete the flows that are left in br-int"
  run -0 apply
  [ "$(flows n1)" = 0 ]
  run -0 kiln doctor
  assert_converged
}

@test "the active gateway stays while the standby cannot reach the next hop, unless the loss is accepted" {
  port n2 nomaster
  run -4 kiln reboot --node n1 --auto-approve
  shows "router/edge loses its last working gateway: n2 cannot reach the next hop 203.0.113.1"
  sed -i 's/^nodes = \["n1", "n2"\]/nodes = ["n2", "n1"]/' "$file"
  run -7 apply
  gateway_is n1
  sed '/^physnet = "public"$/{x;s/^/x/;/^x$/{x;s/$/\nmtu = 1600/;b};x}' sound.toml > "$file"
  run -7 apply
  shows "the plan may interrupt n1, and n2 cannot reach the next hop 203.0.113.1"
  cp sound.toml "$file"
  drain n1
  run -7 apply
  shows "--allow-loss router/edge"
  floating_ip_answers
  run apply --allow-loss router/edge
  eventually 60 gateway_is n2
}

@test "a broken gateway is drained at once, and does not return before it is repaired" {
  port n1 down
  port n2 down
  drain n1
  run kiln plan
  [[ $output != *router/edge\ loses* ]]
  port n2 up
  run -0 apply
  eventually 60 floating_ip_answers
  cp sound.toml "$file"
  run -7 apply
  shows "link eth2 on n1 has no carrier"
  gateway_is n2
}

@test "a rebooted gateway whose uplink has died does not take the router back" {
  local pid code=0
  kiln reboot --node n1 --auto-approve > reboot.log 2>&1 &
  pid=$!
  eventually 60 grep -q "did stop ovn-controller" reboot.log
  while kill -0 "$pid" 2> /dev/null; do # the lab plugs the NIC in again at boot
    port n1 nomaster 2> /dev/null || true
    sleep 0.2
  done
  wait "$pid" || code=$?
  cat reboot.log
  [ "$code" = 7 ]
  grep -q "n1 cannot reach the next hop 203.0.113.1" reboot.log
  gateway_is n2
  floating_ip_answers
  port n1 master eth2
  run -0 apply
  eventually 60 gateway_is n1
}

@test "both gateways cannot be drained, unless the loss is accepted" {
  drain n1
  drain n2
  run -7 apply
  [[ $output != *✗* ]]
  eventually 60 floating_ip_answers
  run -0 apply --allow-loss router/edge
  run -1 kiln doctor
  shows "WARN router/edge*all its gateway nodes are in maintenance"
  run -0 kiln status
}

@test "an edit that cuts off the standby does not reach the active gateway, whatever the batch is" {
  for node in n1 n2; do on "$node" ip link add eth9 type veth peer name nowhere; on "$node" ip link set nowhere up; done
  printf '[rollout]\nbatch = 2\n' >> "$file"
  sed -i 's/^port = "eth2"/port = "eth9"/' "$file"
  kiln plan -o edit.plan
  run -7 kiln apply edit.plan
  shows "n2 cannot reach the next hop 203.0.113.1"
  on n1 ovs-vsctl port-to-br eth2
  floating_ip_answers
  cp sound.toml "$file"
  run -0 apply
}

with_bfd() {
  local n
  for n in 1 2; do
    cat <<TOML
[switches.out$n.ports.wire]
type = "localnet"
addresses = ["unknown"]
options = { network_name = "public" }
[routers.two.ports.up$n]
switch = "out$n"
networks = ["10.9.$n.2/24"]
gateway-chassis.only = { chassis-name = "n$n", priority = 10 }
[bfd-sessions.up$n]
logical-port = "two-up$n"
dst-ip = "10.9.$n.1"
detect-mult = 3
[routers.two.routes.up$n]
ip-prefix = "0.0.0.0/0"
nexthop = "10.9.$n.1"
output-port = "two-up$n"
bfd = "up$n"
TOML
  done
}
sessions_are() { [ "$(for n in 1 2; do on n3 ovn-nbctl --bare --columns=status find BFD "logical_port=two-up$n"; done | xargs)" = "$1" ]; }

@test "BFD sessions are reported, and withdrawn before a drain" {
  on n3 sh -ec 'echo "router id 10.9.1.1; protocol device {}; protocol bfd { neighbor 10.9.1.2; neighbor 10.9.2.2; }" > /root/bfd.conf
    systemd-run -q -u peer ip netns exec outside bird -f -c /root/bfd.conf -s /run/peer.ctl'
  with_bfd >> "$file"
  cp "$file" bfd.toml
  run -0 apply
  eventually 60 sessions_are "up up"
  eventually 30 kiln doctor

  on n2 systemctl stop ovn-controller
  sessions_are "up up"
  run -1 kiln status
  shows "the BFD session of two-up2 with 10.9.2.1 is still up and its routes are in use, although no chassis runs it*ovn-sbctl set BFD ????????-* status=down"
  run -0 apply

  drain n2
  run -0 apply
  shows "withdraw the routes that BFD watches on n2"
  sessions_are "up down"
  run -0 kiln doctor
  shows "the BFD session of two-up2 with 10.9.2.1 is down during the maintenance of n2"
  cp bfd.toml "$file"
  run -0 apply
  eventually 60 sessions_are "up up"

  on n3 systemctl stop peer
  eventually 60 sessions_are "down down"
  run -2 kiln doctor
  shows "no next hop for 0.0.0.0/0 has a BFD session that is up"
  shows "WARN router/two*the BFD session of two-up1 with 10.9.1.1 is down"
  run -1 kiln status
  run kiln doctor --format=prometheus
  shows 'check="gateways"*verdict="warn"} 2'
}
