#!/usr/bin/env bats
# A check covers every way of its request and its reply, and only those.
# shellcheck disable=SC2154 # sandbox.bash sets $file

load sandbox
load two_subnets

setup() {
  own_directory
  two_subnets > "$file"
}

route() { add "routers.$1.routes.$2 = { ip-prefix = '$3', nexthop = '$4'${5:+, $5} }"; } # ROUTER NAME PREFIX NEXTHOP [KEYS]
verdicts() { jq -r '[.checks[].probes[].verdict] | unique | join(" ")' result.json; }
# The gateway router q is on the physical network.
edge() {
  add 'switches.up.physnet = "public"' 'routers.q.options.chassis = "sandbox"' \
    "routers.q.ports.up = { switch = 'up', networks = ['203.0.113.2/24']${1:+, $1} }"
  route q default 0.0.0.0/0 203.0.113.1
}
# r sends everything else to q.
behind_edge() {
  edge "$@"
  add 'switches.t = {}' 'routers.r.ports.t = { switch = "t", networks = ["10.0.9.1/24"] }' \
    'routers.q.ports.t = { switch = "t", networks = ["10.0.9.2/24"] }'
  route r default 0.0.0.0/0 10.0.9.2
}
guest_outside() { add 'switches.up.subnet = "203.0.113.0/24"' 'switches.up.gateway = "203.0.113.1"' 'switches.up.ports.p1.ip = "203.0.113.11"'; }

@test "a switch's VIP is tried with each of its backends on the physical network" {
  add 'switches.up.physnet = "public"' 'switches.up.load-balancers = ["l"]' \
    'load-balancers.l.vips = { "192.0.2.1:80" = "198.51.100.1:80,198.51.100.2:80" }' \
    'checks = [{ from = "up/p1", to = "load-balancer/l", tcp = 80 }]'
  guest_outside
  run -0 kiln test
  commit
  for backend in 1 2; do
    git checkout -q "$file"
    acl up no to-lport 9 "ip4.dst == 198.51.100.$backend" drop
    run -1 kiln test --since HEAD
    shows "not with every backend*dropped by ACL up/no*up/p1 → *192.0.2.1"
  done
}

@test "the physical router may send a request back to the switch that it came from" {
  behind_edge
  guest_outside
  route q inner 10.0.0.0/16 10.0.9.1
  add 'routers.q.nat.in = { type = "dnat_and_snat", external-ip = "192.0.2.5", logical-ip = "10.0.2.11" }' \
    'checks = [{ from = "up/p1", to = "192.0.2.5", tcp = 80, expect = "deny" }]'
  run -1 kiln test --json-into result.json
  [ "$(verdicts)" = allow ]
}

@test "a reply from the outside takes each route to the SNAT address of an inner router" {
  behind_edge
  add 'routers.r.options.chassis = "sandbox"' \
    'routers.r.nat.out = { type = "snat", external-ip = "192.0.2.9", logical-ip = "10.0.1.0/24" }' \
    'checks = [{ from = "a/a1", to = "198.51.100.7", tcp = 80 }, { from = "a/a1", to = "198.51.100.7", icmp = true }]'
  route q good 192.0.2.9/32 10.0.9.1
  run -0 kiln test
  route q bad 192.0.2.9/32 10.0.9.77
  run -1 kiln test --json-into result.json
  [ "$(verdicts)" = partial ]
}

@test "a reply from the outside takes each route of the uplink's route table" {
  behind_edge "options.route_table = 'in'"
  add 'routers.q.nat.out = { type = "snat", external-ip = "203.0.113.2", logical-ip = "10.0.1.0/24" }' \
    'checks = [{ from = "a/a1", to = "198.51.100.7", tcp = 80 }]'
  route q good 10.0.1.0/24 10.0.9.1 "route-table = 'in'"
  route q bad 10.0.1.0/24 10.0.9.77 "route-table = 'in'"
  run -1 kiln test --json-into result.json
  [ "$(verdicts)" = partial ]
}

# bats test_tags=each-release
@test "a router's echo reply takes each of its routes" {
  behind_edge
  add 'checks = [{ from = "a/a1", to = "10.0.9.2", icmp = true }]'
  route q good 10.0.1.0/24 10.0.9.1
  run -0 kiln test
  route q bad 10.0.1.0/24 10.0.9.77
  for release in "${releases[@]}"; do
    run -1 kiln test --ovn "$release" --json-into result.json
    [ "$(verdicts)" = partial ]
  done
}

@test "a router's echo reply with several routes is undecided if a QoS rule sets its DSCP" {
  behind_edge
  add 'checks = [{ from = "a/a1", to = "10.0.9.2", icmp = true }]' \
    'switches.a.qos.mark = { direction = "from-lport", priority = 9, match = "ip4", action = { dscp = 46 } }'
  route q good 10.0.1.0/24 10.0.9.1
  run -0 kiln test
  route q bad 10.0.1.0/24 10.0.9.77
  run -1 kiln test --json-into result.json
  [ "$(verdicts)" = unknown ]
  shows "a QoS rule sets the DSCP*ping a port instead"
}

# Each has its own hash, so some would miss a way if kiln counted too few.
many_checks() { add 'checks = [' "$(printf "{ from = 'a/a1', to = '172.16.0.1', tcp = %s },\n" {80..179})" ']'; }

@test "the equal routes before a service chain combine with the backends behind it" {
  local here="options.requested-chassis = 'sandbox'" link number
  add "switches.a.ports.a1.$here" 'routers.q.options.chassis = "sandbox"' 'routers.q.load-balancers = ["l"]' \
    "switches.c = { subnet = '10.0.3.0/24', router = 'q', ports.c1 = { ip = '10.0.3.11', $here }, ports.c2 = { ip = '10.0.3.12', $here } }" \
    'load-balancers.l.vips = { "172.16.0.1" = "10.0.3.11,10.0.3.12" }'
  for link in f7 f8 q9; do
    number=${link:1}
    add "switches.t$number = {}" "routers.r.ports.t$number.switch = 't$number'" "routers.r.ports.t$number.networks = ['10.0.$number.1/24']" \
      "routers.${link:0:1}.ports.t$number = { switch = 't$number', networks = ['10.0.$number.2/24'] }"
  done
  add 'routers.r.ports.t8.options.route_table = "inspected"'
  route r firewall 172.16.0.0/16 10.0.7.2
  route f back 0.0.0.0/0 10.0.8.1
  route r onward 172.16.0.0/24 10.0.9.2 'route-table = "inspected"'
  route q back 0.0.0.0/0 10.0.9.1
  many_checks
  run -0 kiln test
  route r dead 172.16.0.0/16 10.0.7.77
  run -1 kiln test --json-into result.json
  [ "$(verdicts)" = partial ]
}

@test "the equal routes before a service chain combine with those behind it, which could lead back" {
  local here="options.requested-chassis = 'sandbox'" number
  sed -i '/^switches.a.router/d' "$file"
  add "switches.a.ports.a1.$here" 'switches.a.gateway = "10.0.1.1"' 'switches.t = {}' \
    'routers.r.ports.a = { switch = "a", networks = ["10.0.1.1/24"], options.route_table = "inspect" }' \
    'routers.r.ports.t = { switch = "t", networks = ["10.0.9.1/24"] }' 'routers.f.ports.t = { switch = "t", networks = ["10.0.9.2/24"] }'
  route r firewall 172.16.0.0/24 10.0.9.2 'route-table = "inspect"'
  route f back 0.0.0.0/0 10.0.9.1
  for number in 3 4; do
    add "routers.x$number.options.chassis = 'sandbox'" "routers.x$number.load-balancers = ['l$number']" \
      "routers.x$number.ports.t = { switch = 't', networks = ['10.0.9.$number/24'] }" \
      "switches.c$number = { subnet = '10.0.$number.0/24', router = 'x$number', ports.p = { ip = '10.0.$number.11', $here } }" \
      "load-balancers.l$number.vips = { '172.16.0.1' = '10.0.$number.11' }"
    route "x$number" back 0.0.0.0/0 10.0.9.1
    route r "to$number" 172.16.0.0/16 "10.0.9.$number"
  done
  many_checks
  run -0 kiln test
  route r dead 172.16.0.0/24 10.0.9.77 'route-table = "inspect"'
  run -1 kiln test --json-into result.json
  [ "$(verdicts)" = partial ]
}

@test "a mesh of equal routes is closed if a rule drops each of its ways" {
  local core gateway
  add 'switches.t = {}' 'checks = [{ from = "a/a1", to = "172.16.0.1", tcp = 80, expect = "deny" }]'
  for core in r:1 r2:2 r3:3; do
    add "routers.${core%:*}.ports.t = { switch = 't', networks = ['10.0.9.${core#*:}/24'] }"
    for gateway in {11..15}; do
      route "${core%:*}" "x$gateway" 172.16.0.1/32 "10.0.9.$gateway"
      route "x$gateway" "${core%:*}" 0.0.0.0/0 "10.0.9.${core#*:}"
    done
  done
  for gateway in {11..15}; do
    add "routers.x$gateway.options.chassis = 'sandbox'" "routers.x$gateway.load-balancers = ['l$gateway']" \
      "routers.x$gateway.ports.t = { switch = 't', networks = ['10.0.9.$gateway/24'] }" \
      "switches.c$gateway.subnet = '10.0.$gateway.0/24'" "switches.c$gateway.router = 'x$gateway'" \
      "switches.c$gateway.ports.p.ip = '10.0.$gateway.11'" "load-balancers.l$gateway.vips = { '172.16.0.1' = '10.0.$gateway.11' }"
    acl "c$gateway" no to-lport 9 tcp drop
  done
  run -0 kiln test
  sed -i '/^switches.c15.acls/d' "$file"
  run -1 kiln test
  shows "at most 256 combinations"
  acl a no from-lport 9 tcp drop
  run -0 kiln test
}

@test "equal default routes count once, although the physical router could send a request back" {
  behind_edge
  route q inner 10.0.0.0/16 10.0.9.1
  for hop in 252 253 254; do route q "to$hop" 0.0.0.0/0 "203.0.113.$hop"; done
  add 'routers.q.nat.out = { type = "snat", external-ip = "192.0.2.9", logical-ip = "10.0.0.0/16" }' \
    'routers.q.nat.in = { type = "dnat_and_snat", external-ip = "192.0.2.5", logical-ip = "10.0.2.11" }' \
    'checks = [{ from = "a/a1", to = "192.0.2.5", icmp = true }]'
  run -0 kiln test
}

@test "a reply ends at the router that reverses its SNAT, so three links each way are nine paths" {
  edge
  add 'routers.r.options.chassis = "sandbox"' \
    'routers.r.nat.out = { type = "snat", external-ip = "192.0.2.9", logical-ip = "10.0.1.0/24" }' \
    'checks = [{ from = "a/a1", to = "198.51.100.7", icmp = true }]'
  for link in 7 8 9; do
    add "switches.t$link = {}" "routers.r.ports.t$link = { switch = 't$link', networks = ['10.0.$link.1/24'] }" \
      "routers.q.ports.t$link = { switch = 't$link', networks = ['10.0.$link.2/24'] }"
    route r "t$link" 0.0.0.0/0 "10.0.$link.2"
    route q "t$link" 192.0.2.9/32 "10.0.$link.1"
  done
  run -0 kiln test
}

@test "a denial from the outside is explained by a way that leads to its target" {
  add "$uplink" 'switches.other.physnet = "other"' 'switches.t = {}' 'routers.q.options.chassis = "sandbox"' \
    'routers.q.ports.up = { switch = "other", networks = ["192.0.2.2/24"] }' 'routers.q.ports.t = { switch = "t", networks = ["10.9.9.2/24"] }'
  route q dead 0.0.0.0/0 10.9.9.77
  run -0 kiln trace 198.51.100.7 a/a1 tcp/80
  shows "dropped by ACL uplink.r/inbound.drop"
}

@test "a frame for one router does not pass the uplink of another" {
  add "$uplink" 'routers.r.floating-ips."203.0.113.12" = "10.0.1.11"' \
    'routers.q.uplink = [{ physnet = "public", address = "203.0.113.3/24", gateway = "203.0.113.1", nodes = ["sandbox"], snat = "auto" }]' \
    'switches.c = { subnet = "10.0.3.0/24", router = "q", ports.c1.ip = "10.0.3.11", acls.no = { direction = "to-lport", priority = 9, match = "tcp", action = "drop" } }' \
    'load-balancers.l = { router = "q", vips = { "192.0.2.5:80" = "c/c1:80" } }'
  for source in 198.51.100.7 a/a1; do
    run -0 kiln trace "$source" 192.0.2.5 tcp/80
    shows "dropped by ACL c/no"
    [[ $output != *inbound.drop* ]]
  done
}

@test "a request does not pass as the reply to one whose source port SNAT has changed" {
  behind_edge
  route q inner 10.0.0.0/16 10.0.9.1
  acl up time from-lport 3 'udp.src == 123' allow
  acl a some from-lport 3 'udp.src == 40000' allow
  add 'routers.q.nat.out = { type = "snat", external-ip = "203.0.113.9", logical-ip = "10.0.1.0/24", external-port-range = "5000-5001" }' \
    'checks = [{ from = "a/a1", to = "198.51.100.7", udp = 123 }, { from = "198.51.100.7", to = "203.0.113.9", udp = [5000, 5001], expect = "deny" }]'
  run -0 kiln test
}

@test "a one-sided connection is found behind an SNAT rule that changes its source port" {
  behind_edge
  guest_outside
  route q inner 10.0.0.0/16 10.0.9.1
  acl up request to-lport 3 'tcp.dst == 80' allow-related
  acl up reply from-lport 3 'tcp.src == 80' allow-stateless
  add 'routers.q.nat.out = { type = "snat", external-ip = "203.0.113.2", logical-ip = "10.0.1.0/24", external-port-range = "1024-30000" }' \
    'checks = [{ from = "a/a1", to = "up/p1", tcp = 80 }]'
  run -1 kiln test
  shows "the kernel datapath drops it after the handshake"
}

# bats test_tags=each-release
@test "a request is denied if a router resolves its next hop to its own MAC address" {
  # A router can learn such a binding for its own VIP, at a time that no test can choose.
  edge 'mac = "02:00:00:00:00:02"'
  add 'switches.c = { subnet = "10.0.3.0/24", router = "q", ports.c1.ip = "10.0.3.11" }' \
    'checks = [{ from = "c/c1", to = "203.0.113.7", tcp = 80, expect = "deny" }]' \
    'static-mac-bindings.own = { logical-port = "q-up", ip = "203.0.113.7", mac = "02:00:00:00:00:02" }'
  for release in "${releases[@]}"; do
    run -0 kiln test --ovn "$release"
    run -0 kiln trace --ovn "$release" c/c1 203.0.113.7 tcp/80
    shows "only on the port that sent the frame*dropped by switch up"
  done
}
