#!/usr/bin/env bats
# What OVN's DNS responder does to UDP that is no query of a guest.
# shellcheck disable=SC2154 # sandbox.bash sets $file and $releases

load sandbox
load two_subnets

setup() {
  own_directory
  two_subnets > "$file"
  add 'switches.b.ports.b1.security-groups = "db"'
}

deny() { add "checks = [{ from = '$1', to = '$2', udp = '$3', expect = 'deny' }]"; }

# bats test_tags=each-release
@test "security groups drop datagrams from port 53, and a denial fails on a release where they cannot" {
  add 'security-groups.db.ingress = []' 'switches.b.ports.b2.ip = "10.0.2.12"' "$uplink" 'routers.r.floating-ips."203.0.113.11" = "b/b1"'
  add 'defaults.switch.dns-servers = []'
  cp "$file" plain
  for release in "${releases[@]}"; do
    cp plain "$file"
    deny '*' b/b1 1-65535
    if [[ $release == 23.03 ]]; then
      run -1 kiln test --ovn "$release"
      shows "with udp.src 53*allowed: OVN 23.03*CVE-2025-0650); use OVN 24.03.5, 24.09.2 or later, or set dns = false"
      add 'switches.b.dns = false' 'switches.a.dns = false'
    fi
    run -0 kiln test --ovn "$release" -v
    [[ $output != *note:* ]]
    [[ $release == 23.03 ]] || shows "udp/53 with udp.src 53*dropped by ACL b/dns-bypass.drop"
  done
}

@test "the drop spares what a group admits, and names still resolve" {
  add 'security-groups.db.ingress = [{ from = "b/b2", udp = 53 }]' 'switches.b.ports."b[2-3]".ip = "10.0.2.{n+10}"'
  add 'checks = [{ from = "b/b2", to = "b/b1", udp = 53, expect = "deny" }, { from = "b/b3", to = "b/b1", udp = 53, expect = "deny" },' \
    '  { from = "b/b1", resolve = "b2.b.internal" }]'
  # With this rule, only the datagrams from port 53 can fail a denial.
  acl b other to-lport 5000 'udp.src != 53 && udp.dst == 53 && outport == "b-b1"' drop
  run -1 kiln test --json-into result.json
  [ "$(jq -c '[.checks[].passed]' result.json)" = "[false,true,true]" ]
  shows "b/b2 (10.0.2.12) → b/b1 (10.0.2.11) udp/53 with udp.src 53"
}

@test "a large check finds the hole in a plain ACL wherever a small one does, and names the cure" {
  sed -i '/security-groups/d' "$file"
  add 'switches.b.ports.b2.ip = "10.0.2.12"'
  acl b closed to-lport 5 'outport == "b-b1" && ip' drop
  cp "$file" plain
  for claim in "b/b2 53" "* 1-65535"; do
    cp plain "$file"
    deny "${claim% *}" b/b1 "${claim#* }"
    run -1 kiln test
    shows "b/b2 (10.0.2.12) → b/b1 (10.0.2.11) udp/53 with udp.src 53*drop it in a ?from-lport? ACL"
  done
  run -0 kiln trace b/b2 b/b1 udp/53
  shows "denied*with udp.src 53*drop it in a ?from-lport? ACL"
}

# bats test_tags=extended
@test "a comparison lists the datagrams from port 53 that a change lets pass" {
  add 'security-groups.db.ingress = [{ from = "b/b3", udp = 53 }]' 'switches.b.ports."b[2-3]".ip = "10.0.2.{n+10}"'
  commit
  acl b out from-lport 100 ip allow-related
  run -0 kiln test --since HEAD
  shows "newly allowed*b/b2*udp/53*udp.src"
  git checkout -q "$file"
  add 'switches.b.dns = false' 'switches.a.dns = false'
  commit
  sed -i '/dns = false/d' "$file"
  kiln sandbox fetch --ovn 23.03
  run -0 kiln test --since HEAD --ovn 23.03
  shows "UDP from port 53, which now passes the ingress rules*of switch b"
}

@test "the hole is found where a load balancer changes the port from or to 53" {
  sed -i '/security-groups/d; /^switches.a/d' "$file"
  add "$uplink" switches.v.{'physnet = "public"','vlan = 20','subnet = "172.20.0.0/24"','gateway = "172.20.0.1"','ports.v1 = {}'}
  cp "$file" plain
  for case in "v 53 5000" "b 5000 53"; do
    read -r switch outer inner <<< "$case"
    cp plain "$file"
    add "load-balancers.l = { router = 'r', protocol = 'udp', vips = { '203.0.113.80:$outer' = '10.0.2.11:$inner' } }"
    acl "$switch" closed to-lport 5 'udp.dst == 53' drop
    cp "$file" open
    acl "$switch" first from-lport 5 'udp.src == 53' drop
    commit
    cp open "$file"
    run -0 kiln test --since HEAD
    shows "newly allowed*v/v1*203.0.113.80*udp.src"
    deny v/v1 b/b1 "$inner"
    run -1 kiln test
    shows "udp/$inner via 203.0.113.80 port $outer with udp.src 53*drop it in a ?from-lport? ACL"
  done
}

@test "a drop for another source port costs no probes" {
  add 'security-groups.db.ingress = []'
  for n in {3..8}; do add "switches.s$n = { subnet = '10.0.$n.0/24', router = 'r', ports.p.security-groups = 'db' }"; done
  deny '*' @db 1-65535
  without=$(kiln test --json | jq '.checks[0].probes | length')
  for n in {3..8}; do acl "s$n" rogue from-lport 2000 'udp.src == 67' drop; done
  with=$(kiln test --json | jq '.checks[0].probes | length')
  ((without > 0 && with <= without + 6))
}

@test "a loss behind the lookup is explained" {
  add 'security-groups.db.ingress = [{}]' 'routers.r.floating-ips."203.0.113.11" = "b/b1"' "${uplink/, snat = \"auto\"/}"
  deny a/a1 203.0.113.11 53
  run -0 kiln test
  shows "only the reply fails"
  acl a other from-lport 5 'udp.dst == 54' drop
  run -0 kiln test
}

# bats test_tags=each-release
@test "a trace goes on behind the lookup, and finds overlapping rules there" {
  add 'security-groups.db.ingress = []'
  acl b closed to-lport 5000 'udp.dst == 53' drop
  cp "$file" plain
  for release in "${releases[@]}"; do
    cp plain "$file"
    run -0 kiln trace a/a1 b/b1 udp/53 --ovn "$release"
    shows "router r*ACL b/closed"
    acl b open to-lport 5000 'ip4.src == 10.0.1.0/24' allow
    add 'checks = [{ from = "a/a1", to = "b/b1", udp = 53 }, { from = "a/a1", to = "b/b1", udp = 53, expect = "deny" }]'
    run -1 kiln test --ovn "$release"
    shows "cannot decide between*b/open*b/closed*2 of them undecided"
  done
}

@test "an old release beside security groups is a warning" {
  add 'security-groups.db.ingress = []' 'packages.ovn = "23.03"'
  run -0 kiln validate
  shows "OVN 23.03 lets UDP from source port 53 pass all security groups"
}
