#!/usr/bin/env bats
# A check holds only if it holds wherever its guests run.
# shellcheck disable=SC2016,SC2154 # matches contain `$`; sandbox.bash sets $file and $releases

load sandbox
load two_subnets

setup() {
  own_directory
  two_subnets > "$file"
  add 'switches.a.ports.a2.ip = "10.0.1.12"'
}

# check FROM TO EXPECT [KEYS]
check() { add "checks = [{ from = '$1', to = '$2', tcp = 22, expect = '$3'${4:+, $4} }]"; }
nodes() {
  add 'ca.passphrase.env = "UNUSED"'
  for number; do add "nodes.n$number.address = '192.0.2.1$number'"; done
}
underlay() { add "nodes.n$1.encap.ip = '10.9.0.$1'" "nodes.n$1.bridges.br-phys = { port = 'eth1', address = '10.9.0.$1/24', mtu = 1500 }"; }
gateway() { add "${uplink/sandbox/n1}"; }
# verdicts: those of the first probe in result.json, each with whether the ends were on one node.
verdicts() { jq -r '[.checks[0].probes[0].placements[] | "\(.source_node == .target_node):\(.verdict)"] | unique | join(" ")' result.json; }
drop_by_group() {
  add 'port-groups.one.ports = ["a/a1"]' 'port-groups.two.ports = ["a/a2"]' \
    "port-groups.one.acls.no = { direction = 'to-lport', priority = 100, match = '$1 && outport == @two', action = 'drop' }"
}
vlan() { add "switches.v = { physnet = 'trunk', vlan = 20, subnet = '172.20.0.0/24', ports.'v[1-2]' = {}${1:+, $1} }"; }

# bats test_tags=smoke,each-release
@test "a drop that holds only within one node fails its check, and the message names the placement" {
  drop_by_group 'inport == @one && ip'
  check @one @two deny
  for release in "${releases[@]}"; do
    run -1 kiln test --ovn "$release" --json-into result.json
    shows "depends-on-node*it is denied with both ends on one node, but allowed with the ends on different nodes"
    [ "$(verdicts)" = "false:allow true:deny" ]
  done
  run -0 kiln trace a/a1 a/a2 tcp/22
  shows "partly allowed: it works with the ends on different nodes*dropped by ACL one/no*Other connections*allowed with the ends on"
  sed -i 's/inport == @one && ip/ip4.src == $one_ip4/' "$file"
  run -0 kiln test --json-into result.json
  [ "$(jq .chassis result.json)" = 1 ]
}

@test "ports with a fixed node stay there, and one node has one placement" {
  drop_by_group 'inport == @one && ip'
  check @one @two deny
  cp "$file" plain
  nodes 1
  run -0 kiln test
  add 'firewall = { manage = "nftables", chassis = ["192.0.2.0/24"] }'
  run -1 kiln test
  shows "depends-on-node"
  cp plain "$file"
  nodes 1 2
  add 'nodes.n2.state = "maintenance"'
  run -1 kiln test
  kiln sandbox up
  apply --sandbox
  run -1 kiln verify --sandbox
  shows "partly allowed"
  for node in n1 n2; do
    cp plain "$file"
    nodes 1 2 3
    add 'switches.a.ports.a1.options.requested-chassis = "n1"' "switches.a.ports.a2.options.requested-chassis = '$node'"
    run kiln test
    [[ $status$node == 0n1 || $status$node == 1n2 ]]
  done
  shows "allowed with the source on node n1 and the target on node n2"
}

@test "a packet from another node meets the from-lport ACLs of a VLAN again" {
  vlan 'acls.apart = { direction = "from-lport", priority = 500, match = "ip4.dst == 172.20.0.0/24", action = "drop" }'
  add 'port-groups.g.ports = ["v/v[1-2]"]' \
    'port-groups.g.acls.out = { direction = "from-lport", priority = 2000, match = "inport == @g && ip", action = "allow-related" }'
  check v/v1 v/v2 allow
  run -1 kiln test --json-into result.json
  shows "dropped by ACL v/apart"
  [ "$(verdicts)" = "false:deny true:allow" ]
  # Guests of the VLAN run only where it is.
  nodes 1 2 3
  add 'nodes.n1.bridges.br-trunk = { physnet = "trunk", port = "eth1" }'
  run -0 kiln test
  run -1 kiln test --down n1
  shows "no node that is up has the physical network of v/v1"
  sed -i "s/ports.'v\[1-2\]' = {}/ports = { v1 = {}, v2.options.requested-chassis = 'n3' }/" "$file"
  run -1 kiln test
  shows "n3 has no bridge for the physical network trunk"
}

@test "a port that returns to a chassis has the flows of its placement, whatever came before" {
  vlan "gateway = '172.20.0.1', acls.no = { direction = 'to-lport', priority = 5, action = 'drop', match = 'inport == \"v-v2\" && outport == \"v-v1\" && tcp' }"
  add "${uplink/public/trunk}" 'routers.r.floating-ips."203.0.113.11" = "a/a1"' \
    'checks = [{ from = "v/*", to = "203.0.113.11", udp = 22 }, { from = "v/v2", to = "v/v1", tcp = 22, expect = "deny" }]'
  "$KILN" test --ovn 25.03 --json > result.json &
  tester=$! deadline=$((SECONDS + 120))
  # ovn-controller forgets a switch without ports when it next computes all flows. That happens at any time.
  until log=$(compgen -G "$TMPDIR/kiln-sandbox-*/ovn-controller.log"); do
    kill -0 "$tester"
    [ "$SECONDS" -lt "$deadline" ]
    sleep 0.02
  done
  tail -f -s 0.02 -n +1 --pid "$tester" "$log" | grep --line-buffered "Releasing lport v-" | tee released |
    while read -r; do ovs-appctl -t "${log%.log}".*.ctl inc-engine/recompute || true; done
  [ "$(wc -l < released)" -ge 2 ]
  [ "$(jq -c '.checks[1].probes[0].placements | map(.verdict) | unique' result.json)" = '["allow","deny"]' ]
}

@test "VXLAN loses the sender's port" {
  acl a no to-lport 100 'inport == "a-a1" && ip' drop
  check a/a1 a/a2 deny
  nodes 1 2 3
  run -0 kiln test
  add 'defaults.node.encap.types = ["vxlan"]'
  run -1 kiln test
  shows "VXLAN does not carry*allowed with the source on node n1 and the target on node n2"
  # A sandbox has one chassis, but its checks are about the nodes.
  kiln sandbox up
  run -0 apply --sandbox
  run -1 kiln verify --sandbox
  shows "allowed with the source on node n1 and the target on node n2"
}

@test "VXLAN takes less of a packet than Geneve" {
  nodes 1 2 3
  for number in 1 2 3; do underlay "$number"; done
  add 'switches.a.mtu = 1450'
  check a/a1 a/a2 allow 'size = 1450'
  run -1 kiln test
  add 'defaults.node.encap.types = ["vxlan"]'
  run -0 kiln test
}

@test "a load balancer on a VLAN drops the connections that two nodes route, so a router leaves it out" {
  gateway
  vlan 'router = "r", mtu = 1400'
  check v/v1 a/a1 allow
  add 'load-balancers.l = { router = "r", vips = { "10.0.9.1:80" = "b/b1:80" } }'
  run -0 kiln test
  [[ $output != *depends-on-node* ]]
  sed -i 's/mtu = 1400/&, load-balancers = ["l"]/' "$file"
  run -1 kiln test
  shows "switch ?v? has ACLs and load balancer ?l?, so it drops the TCP connections*partly allowed"
  sed -i "s|from = 'v/v1', to = 'a/a1'|from = 'a/a1', to = 'v/v1'|" "$file"
  run -1 kiln test
  shows "undecided*the kernel datapath drops it"
  nodes 1 2 3
  add 'defaults.node.datapath = "netdev"'
  run -0 kiln test
}

@test "the outside reaches a routed VLAN through the uplink" {
  printf '%s\n' 'cluster.name = "lab"' "${uplink/sandbox/n1}" \
    'switches.a = { subnet = "10.0.1.0/24", router = "r", ports.a1 = {} }' \
    'routers.q.uplink = [{ physnet = "public", vlan = 30, address = "198.18.30.3/24", gateway = "198.18.30.1", nodes = ["n1"], inbound = ["198.19.0.0/24"] }]' \
    'switches.v = { physnet = "public", vlan = 110, subnet = "198.19.0.0/24", mtu = 1400, router = "q", ports.v1 = {} }' \
    'load-balancers.l = { router = "q", vips = { "10.8.1.80:22" = "v/v1:22" } }' > "$file"
  add 'checks = [{ from = ["a/a1", "198.51.100.7"], to = "v/v1", tcp = 22 }]'
  run -0 kiln test
  sed -i 's/, inbound = .*\] }/ }/' "$file"
  run -1 kiln test
  shows "2 of 2 probes*it works only if a physical router is on the network of switch v*inbound"
}

@test "a routed VLAN is no way in from the outside, because no physical router is on it" {
  add "${uplink/sandbox/n1}" 'switches.v = { physnet = "public", vlan = 110, subnet = "198.19.0.0/24", mtu = 1400, router = "q", ports.v1 = {} }' \
    'routers.q.peers = ["r"]' 'switches.w = { physnet = "public", vlan = 20, subnet = "198.18.20.0/24", gateway = "198.18.20.254", ports.w1 = {} }'
  add 'checks = [{ from = "198.51.100.7", to = "a/a1", icmp = true }, { from = "w/w1", to = "a/a1", icmp = true },' \
    '  { from = "v/v1", to = "a/a1", icmp = true }]'
  run -1 kiln test --json-into result.json
  [ "$(jq -c '[.checks[].passed]' result.json)" = "[false,false,true]" ]
  shows "it works only if a physical router is on the network of switch v"
}

@test "a denial fails if only the absence of a physical router on a routed VLAN would make it hold" {
  gateway
  vlan 'router = "r", mtu = 1400'
  add 'checks = [{ from = "198.51.100.7", to = "a/a1", icmp = true }, { from = "198.51.100.7", to = "a/a1", icmp = true, expect = "deny" },' \
    '  { from = "198.51.100.7", to = "a/a1", tcp = 22 }]'
  run -1 kiln test --json-into result.json
  [ "$(jq -c '[.checks[].result]' result.json)" = '["undecided","failed","failed"]' ]
  local proviso="it works only if a physical router is on the network of switch v"
  shows "undecided: $proviso*allowed: $proviso*partly allowed: *the data came from 203.0.113.2*$proviso"
}

@test "a routed VLAN without guests is no way in from the outside either" {
  gateway
  add "switches.v = { physnet = 'trunk', vlan = 20, subnet = '172.20.0.0/24', router = 'r' }" \
    'checks = [{ from = "198.51.100.7", to = "a/a1", icmp = true }, { from = "172.20.0.99", to = "a/a1", icmp = true },' \
    '  { from = "a/a1", to = "198.51.100.7", icmp = true }]'
  run -1 kiln test --json-into result.json
  [ "$(jq -c '[.checks[].result]' result.json)" = '["undecided","passed","passed"]' ]
  shows "only if a physical router is on the network of switch v"
}

@test "a VLAN of a gateway router is a way in from the outside only if a route or a NAT address shows that" {
  add 'routers.r.options.chassis = "n1"' 'switches.up.physnet = "public"' 'switches.v = { physnet = "trunk", vlan = 20 }' \
    'routers.r.ports.up = { switch = "up", networks = ["203.0.113.2/24"] }' 'routers.r.ports.v = { switch = "v", networks = ["172.20.0.1/24"] }' \
    'routers.r.routes.default = { ip-prefix = "0.0.0.0/0", nexthop = "203.0.113.1" }'
  check 198.51.100.7 a/a1 allow
  run -0 kiln test
  add "routers.r.policies.closed = { priority = 10, action = 'drop', match = 'inport == \"r-up\"' }"
  run -1 kiln test
  shows "undecided: it works only if a physical router is on the network of switch v"
  add 'routers.r.nat.in = { type = "dnat", external-ip = "172.20.0.9", logical-ip = "10.0.1.11" }'
  run -0 kiln test
}

@test "a route with a link-local next hop shows a physical router" {
  add 'switches.six = { subnet = "2001:db8:1::/64", router = "q", ports.p.ip = "2001:db8:1::11" }' 'switches.up.physnet = "public"' \
    'routers.q.ports.up = { switch = "up", networks = ["2001:db8:ffff::2/64"] }' \
    'routers.q.routes.default = { ip-prefix = "::/0", nexthop = "fe80::1", output-port = "q-up" }'
  check 2001:db8:aaaa::7 six/p allow
  run -0 kiln test
}

@test "a source port that gets through only by a physical router on a routed VLAN leaves an allowance undecided" {
  add "${uplink/sandbox/n1}" 'switches.v = { physnet = "public", vlan = 110, subnet = "198.19.0.0/24", mtu = 1400, router = "q", ports.v1 = {} }' \
    'routers.q.uplink = [{ physnet = "public", vlan = 30, address = "198.18.30.3/24", gateway = "198.18.30.1", nodes = ["n1"], inbound = ["198.19.0.0/24"] }]'
  check 198.51.100.7 v/v1 allow
  run -0 kiln test
  add 'routers.q.policies.some = { priority = 500, action = "drop", match = "ip4.src == 198.51.100.7 && tcp.src == 50000" }'
  run -1 kiln test
  shows "50000*undecided*only if a physical router is on the network of switch v"
}

# bats test_tags=each-release
@test "a host on a routed VLAN may enter the router at every node, also where the configuration has no guest" {
  gateway
  vlan 'router = "r", mtu = 1400'
  add 'routers.r.forwards."203.0.113.2:8443" = "v/v1:22"' \
    'checks = [{ from = "172.20.0.99", to = "203.0.113.2", tcp = 8443, expect = "deny" }, { from = "172.20.0.99", to = "a/a1", tcp = 22 }]'
  for release in "${releases[@]}"; do
    run -1 kiln test --ovn "$release" --json-into result.json
    shows "partly allowed: with the request entering at a node without a gateway"
    shows "the router runs on every node of the source's physical network"
    [ "$(jq -c '[.checks[].result]' result.json)" = '["failed","passed"]' ]
    [ "$(jq -r '[.checks[0].probes[0].placements[] | "\(.entry_node):\(.verdict)"] | unique | join(", ")' result.json)" = \
      "n1:deny, other node 1:partial" ]
  done
  nodes 1 2 3 4
  sed -i "s/ports.'v\[1-2\]' = {}/ports.v1.options.requested-chassis = 'n1'/" "$file"
  for port in a.ports.a1 a.ports.a2 b.ports.b1; do add "switches.$port.options.requested-chassis = 'n1'"; done
  run -1 kiln test
  shows "partly allowed: with the request entering at node n2 and the target on the gateway node n1"
  add 'nodes.n1.bridges.br-trunk = { physnet = "trunk", port = "eth1" }'
  run -0 kiln test
}

# own_macs NODE…
own_macs() {
  for number; do add "nodes.n$number.controller-options.ovn-chassis-mac-mappings = 'public:02:00:00:00:00:0$number'"; done
}

bridged_gateway() {
  add 'switches.up.physnet = "public"' 'routers.r.routes.default = { ip-prefix = "0.0.0.0/0", nexthop = "203.0.113.1" }' \
    'routers.r.nat.out = { type = "snat", external-ip = "203.0.113.2", logical-ip = "10.0.0.0/8" }' \
    'routers.r.ports.up = { switch = "up", networks = ["203.0.113.2/24"], options.redirect-type = "bridged", gateway-chassis.n1 = { chassis-name = "n1", priority = 1 } }'
}

@test "nodes that kiln does not know are assumed to have the MAC addresses that redirection needs" {
  local note="it assumes that each node has its own address for the physical network public in ?ovn-chassis-mac-mappings"
  commit
  bridged_gateway
  run -0 kiln test --since HEAD
  shows "newly allowed*$note*redirect-type"
  [[ $output != *"(0 probes"* ]]
  run -0 kiln test --format=html
  shows "Assumptions*it assumes that each node has its own address"
  run -0 kiln trace a/a1 198.51.100.7 tcp/22
  shows "allowed*$note"
  check a/a1 198.51.100.7 allow
  run -0 kiln test
  shows "$note"
  nodes 1 2
  add 'nodes.n2.state = "maintenance"'
  run -1 kiln test
  shows "undecided*each node needs its own address"
}

@test "redirection over the physical network is undecided until each node has its own MAC address" {
  bridged_gateway
  add 'switches.a.ports.a1.options.requested-chassis = "n1"'
  check a/a1 198.51.100.7 allow
  run -0 kiln test
  nodes 1
  run -0 kiln test
  [[ $output != *"it assumes"* ]]
  add 'nodes.n2.address = "192.0.2.12"' 'nodes.n3.address = "192.0.2.13"'
  run -1 kiln test
  shows "undecided*router port r/up*each node needs its own address for the physical network public in ?ovn-chassis-mac-mappings"
  own_macs 1 2 3
  run -0 kiln test
}

@test "a host on a routed VLAN answers the router, and not the node that has asked with its own MAC address" {
  nodes 1 2
  for number in 1 2; do add "nodes.n$number.controller-options.ovn-chassis-mac-mappings = 'trunk:02:00:00:00:00:0$number'"; done
  add 'switches.v = { physnet = "trunk", vlan = 20, subnet = ["172.20.0.0/24", "2001:db8:20::/64"], router = "r", mtu = 1400, ports.v1 = {} }' \
    'switches.c = { subnet = ["10.0.3.0/24", "2001:db8:3::/64"], router = "r", mtu = 1400, ports.c1 = {} }'
  check c/c1 2001:db8:20::99 allow
  run -0 kiln test
}

@test "each of two routed VLANs with the same subnet has its own gateway" {
  add 'switches.v = { physnet = "public", vlan = 110, subnet = "198.19.0.0/24", mtu = 1400, router = "p", ports.v1.ip = "198.19.0.9" }' \
    'switches.w = { physnet = "public", vlan = 120, subnet = "198.19.0.0/24", mtu = 1400, router = "q", ports.w1.ip = "198.19.0.9" }' \
    'routers.p.uplink = [{ physnet = "public", vlan = 30, address = "198.18.30.3/24", gateway = "198.18.30.1", nodes = ["n1"] }]' \
    'routers.q.uplink = [{ physnet = "public", vlan = 31, address = "198.18.31.3/24", gateway = "198.18.31.1", nodes = ["n1"] }]' \
    'checks = [{ from = "198.51.100.7", to = "v/v1", tcp = [22, 80] }, { from = "198.51.100.7", to = "w/w1", icmp = true }]'
  run -1 kiln test
  shows "only if a physical router is on the network of switch v*tcp/80*only if a physical router is on the network of switch w"
}

@test "a stateless reply passes only within one node" {
  acl a request from-lport 1 'tcp.dst == 22' allow-stateless
  acl a reply to-lport 2 'tcp.src == 22' allow-stateless
  acl a closed to-lport 3 'ip4 && outport == "a-a1"' drop
  acl a ssh to-lport 4 'tcp.dst == 22' allow-related
  check a/a1 a/a2 allow
  run -1 kiln test --json-into result.json
  [ "$(verdicts)" = "false:deny true:allow" ]
}

@test "TCP with tracked requests and stateless replies passes only on the userspace datapath" {
  acl a ssh to-lport 4 'tcp.dst == 22' allow-related
  acl a reply from-lport 2 'tcp.src == 22' allow-stateless
  check a/a1 a/a2 allow
  nodes 1
  cp "$file" one-sided
  run -1 kiln test
  shows "the kernel datapath drops it after the handshake*make both directions stateless"
  add 'nodes.n1.datapath = "netdev"'
  run -0 kiln test
  cp one-sided "$file"
  acl a request to-lport 5 'tcp.dst == 22' allow-stateless
  run -0 kiln test
}

@test "an unanswered SYN does not make another connection from its source port one-sided" {
  acl a stateless to-lport 1 'udp.dst == 514' allow-stateless
  acl a out from-lport 2 tcp allow-related
  acl a some to-lport 3 'tcp.src == 40000' allow-related
  acl a closed to-lport 4 'tcp.src == 40000 && tcp.dst == 23' drop
  add 'checks = [{ from = "a/a1", to = "a/a2", tcp = 22 }, { from = "a/a1", to = "a/a2", tcp = 23 }]'
  run -1 kiln test --json-into result.json
  [ "$(jq -c '[.checks[].result]' result.json)" = '["passed","failed"]' ]
}

@test "a large packet must fit the tunnel to the gateway" {
  printf '%s\n' 'cluster.name = "lab"' > "$file"
  gateway
  check v/v1 198.51.100.7 allow 'size = 1500'
  cp "$file" plain
  vlan 'router = "r"'
  run -1 kiln test
  shows "set mtu = 1400*a packet of 1500 bytes does not fit a tunnel over an underlay of 1500"
  cp plain "$file"
  vlan 'router = "r", mtu = 1400'
  run -0 kiln test
}

@test "an overlay with a large MTU states the underlay that it needs, unless the nodes give it" {
  add 'switches.a.mtu = 1500'
  check a/a1 a/a2 allow 'size = 1500'
  run -0 kiln test
  shows "note: it assumes an underlay with an MTU of at least 1558"
  nodes 1 2 3
  for number in 1 2 3; do underlay "$number"; done
  run -1 kiln test
  shows "does not fit a tunnel over an underlay of 1500"
  sed -i '/br-phys/s/1500/9000/' "$file"
  run -0 kiln test
  [[ $output != *"it assumes an underlay"* ]]
}

@test "a path that is too long for the userspace datapath passes only on the kernel's" {
  gateway
  add 'routers.r.floating-ips = { "203.0.113.11" = "a/a1" }' 'switches.a.security-groups = "g"' 'security-groups.g.ingress = [{ tcp = 22 }]'
  check 'a/*' 203.0.113.11 allow
  run -0 kiln test --ovn 25.03
  shows "note: it assumes the kernel datapath"
  nodes 1 2 3
  run -0 kiln test --ovn 25.03
  [[ $output != *"kernel datapath"* ]]
  add 'defaults.node.datapath = "netdev"'
  run -1 kiln test --ovn 25.03
  shows "undecided*more passes through connection tracking than the userspace datapath allows"
}

@test "a path through the gateways of two nodes is tried, also after a failover" {
  add "${uplink/\"sandbox\"/\"n1\", \"n3\"}" 'switches.c = { subnet = "10.0.3.0/24", router = "q", ports.c1 = {} }' \
    'routers.q.uplink = [{ physnet = "public", address = "203.0.113.3/24", gateway = "203.0.113.1", nodes = ["n2"], snat = "auto" }]' \
    'routers.q.floating-ips = { "203.0.113.13" = "c/c1" }'
  check a/a1 203.0.113.13 allow
  run -0 kiln test --json-into result.json
  (($(jq .chassis result.json) >= 3))
  run -0 kiln test --down n1
  run -1 kiln test --down n2
}

@test "a peering with a router that is bound to another node is undecided, although the sandbox forwards through it" {
  add 'routers.bound = { peers = ["r"], options.chassis = "n1" }' \
    'switches.c = { subnet = "10.0.3.0/24", router = "bound", ports.c1.options.requested-chassis = "n1" }'
  cp "$file" plain
  check a/a1 c/c1 allow
  run -1 kiln test
  shows "undecided: it passes a peering with a router that ?options.chassis? binds to one node"
  add 'switches.a.ports.a1.options.requested-chassis = "n1"'
  run -0 kiln test
  cp plain "$file"
  check a/a1 c/c1 deny
  run -1 kiln test --json-into result.json
  [[ $output != *undecided* ]]
  allowed='.checks[0].probes[0].placements[] | select(.verdict == "allow")'
  [ "$(jq -c "$allowed | [.source_node, .target_node]" result.json)" = '["n1","n1"]' ]
}

@test "a peering of two bound routers is undecided either way, unless both are on one node" {
  add 'routers.east = { peers = ["west"], options.chassis = "n1" }' 'routers.west.options.chassis = "n2"' \
    'switches.e = { subnet = "10.0.3.0/24", router = "east", ports.e1.options.requested-chassis = "n1" }' \
    'switches.w = { subnet = "10.0.4.0/24", router = "west", ports.w1.options.requested-chassis = "n2" }' \
    'checks = [{ from = "e/e1", to = "w/w1", icmp = true }, { from = "e/e1", to = "w/w1", icmp = true, expect = "deny" }]'
  run -1 kiln test --ovn 25.03 --json-into result.json # this release forwards in the sandbox, but not on nodes
  shows "router ?east? peers directly with router ?west?"
  [ "$(jq -c '[.checks[].result]' result.json)" = '["undecided","undecided"]' ]
  sed -i 's/^routers.west.options.chassis = .*/routers.west.options.chassis = "n1"/' "$file"
  run -1 kiln test --ovn 25.03 --json-into result.json
  [[ $output != *"peers directly"* ]]
  [ "$(jq -c '[.checks[].result]' result.json)" = '["passed","failed"]' ]
}

@test "a comparison is undecided where a physical router on a routed VLAN may hide a change of the uplink" {
  add "${uplink/sandbox/n1}"
  sed -i 's/, snat = "auto"//' "$file"
  vlan 'router = "r", mtu = 1400'
  acl a ssh to-lport 200 'tcp.dst == 22 && tcp.src != 50000' allow-related
  acl a rest to-lport 100 ip drop
  commit
  sed -i '/uplink/s/ }/, inbound = ["10.0.1.0\/24"] }/' "$file"
  run -1 kiln test --since HEAD --json-into result.json
  jq -e 'any(.undecided[]; (.targets | index("a/a1")) and (.condition | contains("only if a physical router")))' result.json
}

@test "undecided traffic has changed if the cause of the doubt has, or the result in another placement" {
  drop_by_group 'inport == @one && tcp.dst == 22'
  acl a open to-lport 50 'tcp.dst == 22' allow
  acl a closed to-lport 50 'tcp.dst == 22' drop
  commit
  for edit in 's/acls.open/acls.other/' '/acls.no/d' '/acls.no/s/drop/allow/'; do
    git checkout -q "$file"
    sed -i "$edit" "$file"
    run -1 kiln test --since HEAD --json-into result.json
    jq -e 'any(.undecided[]; (.sources | index("a/a1")) and (.targets | index("a/a2")))' result.json
  done
}

@test "a doubt about some source ports does not hide that all others are newly allowed" {
  cp "$file" plain
  for ports in '== 50000' '>= 32768'; do
    cp plain "$file"
    acl a open to-lport 50 "tcp.dst == 22 && tcp.src $ports" allow
    acl a closed to-lport 50 "tcp.dst == 22 && tcp.src $ports" drop
    acl a ssh to-lport 10 'tcp.dst == 22' drop
    commit
    sed -i '/acls.ssh/d' "$file"
    run -1 kiln test --since HEAD
    shows "whose change kiln cannot decide*b/b1*tcp/22"
  done
}

@test "undecided traffic has not changed if a rule only makes kiln try its placement" {
  nodes 1
  acl a open to-lport 50 'tcp.dst == 22 && tcp.src == 50000' allow
  acl a closed to-lport 50 'tcp.dst == 22 && tcp.src == 50000' drop
  commit
  drop_by_group 'inport == @one'
  sed -i '/acls.no/s/100/10/; /acls.no/s/drop/allow/' "$file"
  run -0 kiln test --since HEAD
  shows "undecided in both versions"
}

@test "undecided traffic has not changed if its source moves to a node of the same kind" {
  nodes 1 2
  drop_by_group 'inport == @one && tcp.dst == 22'
  acl a open to-lport 50 'tcp.dst == 22' allow
  acl a closed to-lport 50 'tcp.dst == 22' drop
  add 'switches.a.ports.a1.options.requested-chassis = "n1"'
  commit
  sed -i 's/requested-chassis = "n1"/requested-chassis = "n2"/' "$file"
  run -0 kiln test --since HEAD
  shows "requests from a/a1 to a/a2 on tcp/22 are undecided in both versions: with the source on node n2"
}

@test "undecided traffic has not changed if one version has too many such probes to trace them all" {
  acl a open to-lport 500 'outport == @two && tcp' allow
  acl a closed to-lport 500 'outport == @two && tcp' drop
  for port in {1..12}; do acl a "p$port" to-lport "$port" "tcp.dst == $port" allow; done
  add 'port-groups.one.ports = ["a/a1"]' 'port-groups.two.ports = ["a/a2"]'
  commit
  acl a placed to-lport 1 'inport == @one && tcp' allow
  run -0 kiln test --since HEAD
  shows "undecided in both versions"
}

@test "partly allowed traffic has not changed if another node stands for its kind" {
  nodes 1 2
  drop_by_group 'inport == @one && tcp.dst == 22'
  commit
  add 'nodes.n0.address = "192.0.2.10"'
  run -0 kiln test --since HEAD --json-into result.json
  jq -e '.newly_allowed + .newly_denied == []' result.json
  acl a rest to-lport 1 'tcp.dst == 22' drop
  sed -i '/acls.no/s/drop/allow/' "$file"
  run -0 kiln test --since HEAD
  shows "newly allowed*a/a1 → a/a2: tcp/22, depending on the nodes*newly denied*a/a1 → a/a2: tcp/22, depending on the nodes"
}

@test "partly allowed traffic has changed if the node on which it fails is another" {
  nodes 1 2
  drop_by_group 'inport == @one && tcp.dst == 22'
  add 'switches.a.ports.a1.options.requested-chassis = "n1"'
  commit
  sed -i 's/requested-chassis = "n1"/requested-chassis = "n2"/' "$file"
  run -0 kiln test --since HEAD
  shows "newly denied*a/a1 → a/a2: tcp/22, depending on the nodes"
}

@test "a comparison lists a placement that loses or gains one of its paths" {
  bridged_gateway
  nodes 1 2
  own_macs 1 2
  acl up redirected from-lport 1 'ip4.src == 10.0.2.0/24' drop
  commit
  add 'routers.r.routes.dead = { ip-prefix = "0.0.0.0/0", nexthop = "10.0.1.77" }'
  changes() { jq -c '[.newly_allowed, .newly_denied | any(.sources | index("b/b1"))]' result.json; }
  run -0 kiln test --since HEAD --json-into result.json
  [ "$(changes)" = '[false,true]' ]
  commit
  git checkout -q HEAD~ -- "$file"
  run -0 kiln test --since HEAD --json-into result.json
  [ "$(changes)" = '[true,false]' ]
}

# VXLAN does not carry the sender's port, so `local` allows only within a node.
balancer_over_vxlan() {
  nodes 1 2
  add 'defaults.node.encap.types = ["vxlan"]' 'switches.b.ports."b[2-4]" = {}' \
    'load-balancers.l = { router = "r", vips = { "10.0.9.1:80" = "b/b1:80,b/b2:80,b/b3:80,b/b4:80" } }'
  acl b local to-lport 90 'inport == "b-to.r.b" && ip' allow
}
lose_everywhere() { acl b dead to-lport 100 'outport == "b-b4" && ip' drop; }
lose_between_nodes() { acl b remote to-lport 80 "outport == {$1} && ip" drop; }
# changes_to TARGET: whether traffic from a1 to it is newly allowed, and whether some is newly denied.
changes_to() {
  jq -c --arg to "$1" '[.newly_allowed, .newly_denied | any(.sources[0] == "a/a1" and .targets == [$to])]' result.json
}

@test "a comparison lists a backend that only one placement loses or gains" {
  balancer_over_vxlan
  lose_everywhere
  cp "$file" base
  compare() { # LOST_BEFORE LOST_AFTER
    cp base "$file"
    lose_between_nodes "$1"
    commit
    cp base "$file"
    lose_between_nodes "$2"
    run -0 kiln test --since HEAD --json-into result.json
  }
  compare '"b-b4"' '"b-b1"'
  [ "$(changes_to 10.0.9.1)" = '[false,true]' ]
  compare '"b-b1", "b-b2"' '"b-b1"'
  [ "$(changes_to 10.0.9.1)" = '[true,false]' ]
  compare '"b-b4"' '"b-b1", "b-b2", "b-b3"'
  [ "$(changes_to 10.0.9.1)" = '[false,true]' ]
}

@test "a comparison lists the loss of a placement for traffic that depends on its source port" {
  balancer_over_vxlan
  acl a port from-lport 100 'tcp.src == 40000' drop
  commit
  lose_everywhere
  lose_between_nodes '"b-b1"'
  run -0 kiln test --since HEAD --json-into result.json
  [ "$(jq -c .newly_allowed result.json)" = '[]' ]
  jq -e '.newly_denied | any(.targets[0] == "b/b1" and .condition == "depending on tcp.src")' result.json
}

@test "a comparison names the rules that a port's other groups bring to partly allowed traffic" {
  drop_by_group 'inport == @one && tcp.dst == 22'
  add 'switches.a.ports.a3 = {}' 'port-groups.low.ports = ["a/a3"]' \
    'port-groups.low.acls.high = { direction = "from-lport", priority = 100, match = "inport == @low && tcp.src >= 50000", action = "drop" }'
  commit
  sed -i 's|one.ports = .*|one.ports = ["a/a3"]|; s|low.ports = .*|low.ports = ["a/a1"]|' "$file"
  run -0 kiln test --since HEAD
  shows "partly allowed in both versions*ACL low/high, ACL one/no"
}

@test "traffic that depends on the nodes does not change if a port gets one of several equal nodes" {
  balancer_over_vxlan
  lose_everywhere
  lose_between_nodes '"b-b1"'
  commit
  for port in a.ports.a1 b.ports.b4; do
    git checkout -q "$file"
    add "switches.$port.options.requested-chassis = 'n2'"
    run -0 kiln test --since HEAD --json-into result.json
    [ "$(changes_to 10.0.9.1)" = '[false,false]' ]
  done
}

@test "a placement that becomes undecided is not newly allowed" {
  bridged_gateway
  nodes 1 2 3
  own_macs 1 2 3
  for number in 1 2 3; do add "nodes.n$number.bridges.br-ex = { physnet = 'public', port = 'eth1' }"; done
  acl up redirected from-lport 1 'ip4.src == 10.0.2.0/24' drop
  commit
  sed -i '/nodes.n3.bridges/d' "$file"
  run -1 kiln test --since HEAD --json-into result.json
  jq -e '.newly_allowed == []' result.json
  jq -e 'any(.undecided[]; .sources == ["b/b1"] and (.condition | contains("source on node n3")))' result.json
  shows "it is now undecided with*source on node n3*n3 has no bridge for the physical network public"
  commit
  git checkout -q HEAD~ -- "$file"
  run -1 kiln test --since HEAD
  shows "it was undecided with*source on node n3*n3 has no bridge for the physical network public"
}

@test "an unexplained loss is no change if only its report differs, but is one if it spreads to another node" {
  bridged_gateway
  nodes 1 2 3
  own_macs 1 2 3
  for number in 1 2; do add "nodes.n$number.bridges.br-ex = { physnet = 'public', port = 'eth1' }"; done
  commit
  sed -i 's/ports.a1.ip/ports.first.ip/' "$file"
  add 'switches.a.ports.first.moved = "a/a1"' 'switches.up.acls.none = { direction = "to-lport", priority = 1, match = "sctp", action = "drop" }'
  run -0 kiln test --since HEAD
  shows "in both versions: *the request arrived at a/*n3 has no bridge for the physical network public"
  git checkout -q "$file"
  grep nodes.n2 "$file" | sed 's/n2/n0/; s/\.12/.10/; s/:02\(.\)$/:09\1/' > twin
  cat twin >> "$file"
  run -0 kiln test --since HEAD
  git checkout -q "$file"
  sed -i '/nodes.n2.bridges/d' "$file"
  run -1 kiln test --since HEAD
  shows "whose change kiln cannot decide*n2 has no bridge"
}

@test "a comparison lists the traffic that SNAT lets through in part, without the doubt of the old version" {
  gateway
  acl a some from-lport 200 'tcp.dst == 22 && tcp.src == 50000' drop
  cp "$file" translated.toml
  sed -i 's|snat = "auto"|outbound = ["10.0.0.0/16"]|' "$file"
  commit
  cp translated.toml "$file"
  run -0 kiln test --since HEAD --json-into result.json
  [ "$(jq -c '[.newly_allowed[] | select(.protocol == "tcp" and (.sources | index("a/a1"))) | .condition] | unique' result.json)" = \
    '[null,"depending on tcp.src"]' ]
  commit
  sed -i 's|snat = "auto"|outbound = ["10.0.0.0/16"]|' "$file"
  run -0 kiln test --since HEAD --json-into result.json
  jq -e 'any(.newly_denied[]; (.sources | index("a/a1")) and (.condition // "" | contains("without SNAT")) and any(.ports[]; .first <= 22 and .last >= 22))' result.json
}

@test "a comparison does not call a connection closed that stays open between nodes" {
  commit
  drop_by_group 'inport == @one && tcp.dst == 22'
  run -0 kiln test --since HEAD
  shows "newly denied*tcp/22, depending on the nodes of the ends"
}

@test "verify and the guard try each placement" {
  existing_ovn
  two_subnets > "$file"
  add 'switches.a.ports.a2.ip = "10.0.1.12"' 'safety.on-failed-check = "refuse"' "northbound.remote = '$OVN_NB_DB'"
  drop_by_group 'ip4.src == $one_ip4'
  check @one @two deny
  run -0 apply
  sed -i 's/ip4.src == $one_ip4/inport == @one \&\& ip/' "$file"
  run -4 apply
  shows "allowed with the ends on different nodes"
  run -1 apply --on-failed-check report
  run -1 kiln verify
  shows "allowed with the ends on different nodes"
}

@test "on generated networks of listed rows, one chassis gives the results of several" {
  kiln sandbox fetch --ovn 26.03
  KILN=$KILN PYTHONDONTWRITEBYTECODE=1 "$BATS_TEST_DIRNAME/one_chassis.py" 26.03 1 4
}
