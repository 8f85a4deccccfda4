#!/usr/bin/env bats
# One probe stands for others. That must keep large networks small, and must never hide traffic.
# shellcheck disable=SC2016,SC2154 # matches contain `$`; sandbox.bash sets $file

load sandbox
load two_subnets

setup() { own_directory; }

commit() { git init -q && git add "$file" && git -c user.name=test -c user.email=test@example.org commit -qm "Before"; }

# shape NAME TENANTS: a network of bench/shapes.py, with its checks.
shape() {
  PYTHONPATH=$root/bench python3 -B -c 'import shapes, sys
shape = shapes.SHAPES[sys.argv[1]](int(sys.argv[2]))
print(shape.network + shape.checks)' "$@" > "$file"
}

probes() { kiln test --json | jq '[.checks[].probes[]] | length'; }

@test "the probes of isolation checks grow with the tenants, not with their pairs" {
  for name in tiers hub; do
    shape "$name" 8
    few=$(probes)
    shape "$name" 24
    many=$(probes)
    echo "$name: $few and $many probes"
    ((few > 0 && many <= 3 * few + 10))
  done
}

# bats test_tags=smoke
@test "one tenant among many that reaches another's database fails the check" {
  shape hub 12
  sed -i 's|{ from = "@t5app", tcp = 5432 }|&, { from = "@t9web", tcp = 6000 }|' "$file"
  run -1 kiln test
  shows "t9web/web1*t5db/db1*tcp/6000*35 checks passed, 1 failed"
}

@test "the matrix of tenants on one router is that of all probes" {
  shape hub 4
  sampled=$(kiln test --format=html | grep 'scope="row"')
  [[ $sampled == *tcp/*none* ]]
  [ "$(kiln test --format=html --exhaustive | grep 'scope="row"')" = "$sampled" ]
}

@test "the cloud and a router with learned routes have the verdicts and the matrix of all probes" {
  {
    cat "$root/examples/cloud.toml"
    sed -n '/^\[nodes/q; s/203\.0\.113\./198.18.0./; /^\[bgp\]/,$p' "$root/examples/bgp.toml"
    printf '[nodes.%s]\nbgp.interfaces = ["eth2"]\n' n2 n3
    printf '[[checks]]\nfrom = "*"\nto = "*"\ntcp = 22\nexpect = "deny"\n'
  } > "$file"
  for option in '' --exhaustive; do
    run -1 kiln test --format=html --json-into result.json ${option:+"$option"}
    { grep 'scope="row"' <<< "$output"; jq -c '[.checks[].result]' result.json; } > "verdicts$option"
  done
  [ "$(tail -n 1 verdicts)" = '["passed","passed","passed","passed","passed","passed","passed","failed"]' ]
  diff verdicts verdicts--exhaustive
}

@test "a floating IP among 50 subnets with ports of their own is compared" {
  add 'cluster.name = "lab"' "$uplink"
  for n in {1..50}; do
    add "switches.s$n = { subnet = '10.0.$n.0/24', router = 'r', ports.'p[1-5]' = { security-groups = 'g$n' } }" \
      "security-groups.g$n.ingress = [{ tcp = $((8000 + n)) }]"
  done
  commit
  add 'routers.r.floating-ips."203.0.113.11" = "s7/p1"'
  run -0 kiln test --since HEAD
  shows "outside*203.0.113.11: tcp/8007"
}

@test "a run past a limit is refused before a sandbox is needed, and 300 tenants are within the limits" {
  # No sandbox can start without its directory.
  shape tiers 300
  TMPDIR=/nonexistent run -1 kiln test
  shows "cannot create"
  shape tiers 900
  TMPDIR=/nonexistent run -1 kiln test
  shows "the checks need more than 2000000 pairs of endpoints*--check"
  TMPDIR=/nonexistent run -1 kiln test --check t7db --format=html
  shows "classes of endpoints need more than 2000000 pairs"
}

@test "--check selects checks by a part of their name, or by a pattern" {
  shape tiers 3
  run -0 kiln test --check "@t2db on" --check '@t?web reaches * on tcp/8003'
  shows "3 checks passed"
  run -64 kiln test --check t2db --check t4db
  shows 'no check has a name that contains or matches `t4db`'
  sed -i 's/t2web/t2-web/g' "$file"
  run -0 kiln test --check @t2-web
  shows "1 check passed"
}

@test "a rule that OVN does not apply stands for no probe, although another rule drops the first" {
  two_subnets > "$file"
  add 'switches.a.ports.a2.ip = "10.0.1.12"' 'switches.b.ports.b2.ip = "10.0.2.12"'
  acl b untracked to-lport 100 'outport == "b-b2" && ip4 && !ct.est' drop
  acl b other to-lport 91 'outport == "b-b1" && ip4' drop
  acl b some to-lport 90 'ip4.src == {10.0.1.11, 10.0.1.12, 10.0.2.11}' drop
  commit
  sed -i 's/10.0.1.12, //' "$file"
  add 'checks = [{ from = "*", to = "b/*", tcp = 22, expect = "deny" }]'
  run -1 kiln test --since HEAD
  shows "a/a2 (10.0.1.12)*b/b2 (10.0.2.12) tcp/22*+ a/a2*b/b2: all tcp"
}

@test "the address set of a group lacks an address that only a workload has" {
  add 'cluster.name = "lab"' 'ca.passphrase = { env = "KILN_CA_PASSPHRASE" }' 'nodes.n1.address = "192.0.2.11"' \
    'switches.s.ports.vm.addresses = ["02:00:00:00:00:02"]' 'switches.s.ports.db.addresses = ["02:00:00:00:00:04 10.0.1.14"]' \
    'switches.s.ports.other.addresses = ["02:00:00:00:00:03 10.0.1.13"]' \
    'workloads.vm = { node = "n1", port = "s/vm", ip = "10.0.1.12/24" }' 'port-groups.guests.ports = ["s/vm", "s/other"]' \
    'checks = [{ from = "s/vm", to = "s/db", tcp = "1-65535", expect = "deny" }]'
  acl s ssh to-lport 100 'ip4.src != $guests_ip4 && tcp.dst == 22' allow-related
  acl s rest to-lport 90 ip drop
  run -1 kiln test
  shows "tcp/22*allowed by ACL s/ssh"
}

@test "a container is probed and compared apart from other ports, with the chassis of its parent" {
  add 'cluster.name = "lab"' 'ca.passphrase = { env = "KILN_CA_PASSPHRASE" }' 'nodes.n1.address = "192.0.2.11"' \
    'nodes.n2.address = "192.0.2.12"' 'switches.a = { subnet = "10.0.1.0/24", ports.vm.options.requested-chassis = "n2" }' \
    'switches.b.subnet = "10.0.2.0/24"' 'switches.b.ports."p[1-20]" = {}' \
    'switches.b.ports.z = { parent-name = "a-vm", tag-request = 5 }' 'checks = [{ from = "b/*", to = "b/*", tcp = 22 }]'
  commit
  sed -i 's/chassis = "n2"/chassis = "n1"/' "$file"
  run -1 kiln test --since HEAD --down n1
  shows "Traffic newly denied*b/z*no longer passes: b/"
}

@test "a connection in one direction does not stand for the other in the matrix" {
  add 'cluster.name = "lab"' 'global.options.default_acl_drop = "true"'
  for n in 1 2 3; do add "switches.s.ports.p$n.addresses = ['02:00:00:00:00:0$n 10.0.1.$n']" "port-groups.g$n.ports = ['s/p$n']"; done
  acl s out from-lport 100 'ip || arp' allow-related
  add 'switches.s.acls.late = { direction = "from-lport", priority = 100, match = "ip || arp", action = "allow-related", options.apply-after-lb = "true" }'
  acl s arp to-lport 90 arp allow
  acl s first to-lport 100 'inport == "s-p1" && ip4' allow-related
  acl s second to-lport 101 'inport == "s-p2" && outport == @g3 && ip4' allow-related
  acl s third to-lport 102 'inport == "s-p3" && outport == @g1 && ip4' allow-related
  run -0 kiln test --format=html
  shows '@g3</th><td>all</td><td><small>none</small></td>'
}

@test "a check that passes because an unreachable VIP is gone is listed as changed" {
  two_subnets > "$file"
  add 'routers.q.options.chassis = "sandbox"' 'switches.t = {}' 'routers.r.ports.t = { networks = ["10.0.9.1/24"], switch = "t" }' \
    'routers.q.ports.t = { networks = ["10.0.9.2/24"], switch = "t" }' \
    'routers.r.routes.b = { ip-prefix = "10.0.2.0/24", nexthop = "10.0.9.2" }' \
    'routers.q.routes.a = { ip-prefix = "10.0.1.0/24", nexthop = "10.0.9.1" }' \
    'load-balancers.shop = { router = "q", vips = { "10.9.9.9:80" = "10.0.2.11:80", "10.0.2.100:80" = "10.0.2.11:80" } }' \
    'checks = [{ from = "a/a1", to = "load-balancer/shop", tcp = 80 }]'
  sed -i 's/b.router = "r"/b.router = "q"/' "$file"
  commit
  sed -i 's/"10.9.9.9:80" = "10.0.2.11:80", //' "$file"
  run -0 kiln test --since HEAD
  shows "now passes: a/a1 reaches load-balancer/shop"
}

@test "each of 70 uplinks on one physical network answers ARP for its floating IP" {
  add 'cluster.name = "lab"'
  for n in {1..70}; do
    add "switches.s$n = { subnet = '10.0.$n.0/24', router = 'r$n', ports.p = {} }" "routers.r$n.floating-ips.'198.18.2.$n' = 's$n/p'" \
      "routers.r$n.uplink = [{ physnet = 'public', address = '198.18.1.$n/16', gateway = '198.18.0.1', nodes = ['sandbox'] }]"
  done
  add "checks = [{ from = '198.18.0.9', to = [$(printf '"198.18.2.%s", ' {1..70})], icmp = true }]"
  run -0 kiln test
  shows "70 probes"
}

@test "the first connection to a backend does not stand for its other ways back" {
  add 'cluster.name = "lab"' 'switches.a = { subnet = "10.0.1.0/24", router = "r", ports."a[1-4]" = {} }' \
    'switches.f = { subnet = "10.0.3.0/24", router = "r", ports.fw.ip = "10.0.3.11" }' \
    'routers.q.ports.b = { networks = ["10.0.2.2/24"], switch = "b" }' \
    'routers.r = { options.chassis = "sandbox", routes.default = { ip-prefix = "0.0.0.0/0", nexthop = "10.0.3.11" } }' \
    'load-balancers.l = { router = "r", vips = { "10.9.9.9:80" = "10.0.2.11:80" } }' \
    'checks = [{ from = "a/a1", to = "10.9.9.9", tcp = 80 }, { from = "a/a2", to = "10.9.9.9", tcp = 80 },' \
    '  { from = "a/a3", to = "10.9.9.9", tcp = 80 }, { from = "a/a4", to = "10.9.9.9", tcp = 80 }]' \
    '[switches.b]' 'subnet = "10.0.2.0/24"' 'router = "r"' 'ports.b1.ip = "10.0.2.11"' \
    'dhcp-options.classless_static_route = ["0.0.0.0/0, 10.0.2.1", "0.0.0.0/0, 10.0.2.2"]'
  run -1 --separate-stderr kiln test --json
  jq -e '[.checks[].probes[].verdict] == [range(4) | "partial"]' <<< "$output"
}

@test "a rule that OVN begins or ceases to accept changes all traffic of its switch" {
  two_subnets > "$file"
  add 'switches.b.ports.b2.ip = "10.0.2.12"' 'port-groups.g.ports = ["a/a1"]' 'address-sets.bad.addresses = ["10.0.9.9"]'
  acl b group to-lport 10 '(outport == @g && ip4) || tcp.dst == 22' drop
  acl a set to-lport 10 'ip4.src == $bad || tcp.dst == 23' drop
  commit
  sed -i 's|g.ports = \["a/a1"|&, "b/b2"|' "$file"
  run kiln test --since HEAD
  shows "- a/a1 → b/b1: tcp/22"
  git checkout -q "$file"
  sed -i 's/10.0.9.9/fd00::9/' "$file"
  run kiln test --since HEAD
  shows "+ b/\\* → a/a1: tcp/23"
}

@test "a new source address of a health check takes the traffic of the port that has it" {
  two_subnets > "$file"
  add 'switches.b.ports.b2.ip = "10.0.2.12"' 'switches.b.ports.b3.ip = "10.0.2.13"' 'routers.r.options.chassis = "sandbox"' \
    '[load-balancers.l]' 'router = "r"' 'vips = { "10.9.9.9:80" = "10.0.2.11:80" }' 'health-checks.h.vip = "10.9.9.9:80"' \
    'ip-port-mappings = { "10.0.2.11" = "b-b1:10.0.2.250" }'
  commit
  sed -i 's/10.0.2.250/10.0.2.13/' "$file"
  run kiln test --since HEAD
  shows "newly denied*- b/b2*→*b/b3: *udp"
}

@test "a rule that excludes an empty set of IPv4 addresses also matches IPv6" {
  add 'cluster.name = "lab"' 'switches.b.subnet = "fd00:1::/64"' 'switches.b.ports."b[1-20]" = {}' \
    'switches.c = { subnet = "10.0.3.0/24", ports.c1 = {} }' 'port-groups.g.ports = ["b/b1"]' \
    'checks = [{ from = "b/*", to = "b/*", tcp = 80, expect = "deny" }]'
  acl b rest to-lport 10 'ip6 && tcp' drop
  acl b pair to-lport 20 'ip4.src != $g_ip4 && inport == {"b-b7", "b-b15"} && outport == {"b-b7", "b-b15"}' allow
  run -1 kiln test
  shows "b/b7*b/b15*allowed by ACL b/pair"
  commit
  sed -i 's|g.ports = \["b/b1"|&, "c/c1"|' "$file"
  run -0 kiln test --since HEAD
  shows "- *b/b7*b/b15*: all tcp"
}

@test "an outside backend may have an address that two other routers use for their link" {
  two_subnets > "$file"
  add 'routers.r.uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]' \
    'load-balancers.l = { router = "r", protocol = "udp", vips = { "10.9.9.9:80" = "172.16.0.50:80" } }' \
    'routers.p.ports.pq = { networks = ["172.16.0.1/24"], peer = "q/qp" }' \
    'routers.q.ports.qp = { networks = ["172.16.0.2/24"], peer = "p/pq" }' \
    'checks = [{ from = "a/a1", to = "10.9.9.9", udp = 80, expect = "deny" }]'
  run -1 kiln test
  shows "partly allowed: the first request came from 203.0.113.2"
}

# A VIP of router r with this backend, and a network that r does not reach.
backend_beside_unrelated_network() {
  two_subnets > "$file"
  add 'routers.r.uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]' \
    "load-balancers.l = { router = 'r', vips = { '10.9.9.9:80' = '$1' } }" \
    'switches.z = { subnet = "172.16.0.0/24", router = "q", ports.z1.ip = "172.16.0.11" }' 'routers.q.enabled = true' \
    'load-balancers.m = { router = "q", vips = { "192.168.5.5:80" = "172.16.0.11:80" } }' \
    'checks = [{ from = "a/a1", to = "10.9.9.9", tcp = 80, expect = "deny" }]'
}

@test "a backend that leaves OVN with an address of an unrelated network is undecided, if its reply would arrive" {
  for backend in 172.16.0.50 172.16.0.1 172.16.0.11 192.168.5.5; do
    backend_beside_unrelated_network "$backend:80"
    run -1 kiln test
    shows "$backend left through physical network public*whether an outside host has it"
  done
  add 'routers.r.policies.x = { priority = 100, match = "ip4.dst == 10.0.1.0/24", action = "drop" }'
  run -0 kiln test
  shows "only the reply fails"
}

@test "another load balancer with the same VIP does not make that backend an inner one" {
  backend_beside_unrelated_network 172.16.0.11:80
  sed -i 's/192.168.5.5:80/10.9.9.9:8080/' "$file"
  run -1 kiln test
  shows "whether an outside host has it"
}

@test "a comparison shows a new backend that may be an outside host" {
  backend_beside_unrelated_network 10.0.2.11:80
  commit
  backend_beside_unrelated_network 10.0.2.11:80,172.16.0.11:80
  run -1 kiln test --since HEAD
  shows "[?] *a/a1* → 10.9.9.9: tcp/80"
}

@test "a connection to a backend's address does not pass because others have passed its router" {
  two_subnets > "$file"
  add "$uplink" 'routers.r.floating-ips."203.0.113.11" = "b/b1"' \
    'load-balancers.l = { router = "r", vips = { "10.9.9.9:443" = "203.0.113.11:22" } }'
  run -0 kiln test --format=html
  shows "other ports of a</th>*tcp/22 (some)*other ports of b</th>"
}

@test "a VIP of two isolated networks is denied in the one that lacks its backend" {
  backend_beside_unrelated_network 172.16.0.11:80
  sed -i "s/{ router = 'r', vips/{ vips/; s/^routers.q.enabled.*/routers.q.load-balancers = ['l']/" "$file"
  add "routers.r.load-balancers = ['l']"
  run -0 kiln test -v
  shows "did not arrive, but went to physical network public"
}

@test "a backend reaches its own VIP although a policy keeps all other sources from it" {
  cat > "$file" << 'TOML'
cluster.name = "lab"
switches.a = { subnet = "10.0.1.0/24", router = "r", ports.a1 = {} }
switches.a0 = { subnet = "10.0.0.0/24", router = "r", ports.x = {} }
switches.b = { subnet = "10.0.2.0/24", router = "r", ports.b1.ip = "10.0.2.11" }
routers.r.policies.apart = { priority = 100, match = "ip4.src == 10.0.0.0/8 && ip4.dst == 10.0.0.0/8", action = "drop" }
load-balancers.l = { router = "r", vips = { "10.0.9.80:80" = "b/b1:80", "10.0.9.70:80" = "a/a1:80" } }
checks = [{ from = "*", except = "a/a1", to = ["10.0.9.70", "10.0.9.80"], tcp = 80, expect = "deny" }]
TOML
  run -1 kiln test
  shows "b/b1 (10.0.2.11) → 10.0.9.80"
}
