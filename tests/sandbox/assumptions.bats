#!/usr/bin/env bats
# What a sandbox does differently from real guests and services is probed, undecided or stated.
# shellcheck disable=SC2016,SC2154 # a script contains `$`; sandbox.bash sets $file and $releases

load sandbox
load two_subnets

setup() {
  own_directory
  two_subnets > "$file"
}

check() { add "checks = [{ $1 }]"; }
balancer() { add "load-balancers.l = { router = 'r', vips = { '10.0.9.80:80' = 'b/b1:80' }, $1 }"; }
# after_balancing NAME PRIORITY MATCH: a drop on switch b. In the earlier stage, OVN exempts health checks.
after_balancing() { add "switches.b.acls.$1 = { direction = 'from-lport', priority = $2, match = '$3', action = 'drop', options.apply-after-lb = 'true' }"; }

# bats test_tags=smoke,each-release
@test "a VIP does not pass if the answers to its health checks are dropped" {
  balancer 'health-check = true'
  check 'from = "a/a1", to = "load-balancer/l", tcp = 80'
  cp "$file" plain
  for release in "${releases[@]}"; do
    cp plain "$file"
    run -0 kiln test --ovn "$release"
    after_balancing no 400 'inport == "b-b1" && tcp && ip4.dst == 10.0.2.0/24'
    run -1 kiln test --ovn "$release"
    shows "health check"
  done
}

@test "a backend whose health check names no port gets no connection" {
  for protocol in tcp udp; do
    two_subnets > "$file"
    balancer "protocol = '$protocol', health-check = true, ip-port-mappings = { '10.0.2.11' = 'b/b1:10.0.2.254' }"
    check "from = 'a/a1', to = 'load-balancer/l', $protocol = 80"
    add "load-balancers.other = { router = 'r', protocol = '$protocol', health-check = true, vips = { '10.0.9.81:80' = 'b/b1:80' } }"
    run -1 kiln test
    shows "OVN leaves out the backend 10.0.2.11:80"
    # A monitor on another port is never sent, and stays online.
    sed -i 's|b/b1:10|a-a1:10|' "$file"
    run -0 kiln test
  done
}

@test "each IP version and protocol has its own health check" {
  sed -i 's|"10.0.\(.\).0/24"|["10.0.\1.0/24", "fd00:\1::/64"]|; /ports/s/\.ip = .*/ = {}/' "$file"
  add "load-balancers.l = { router = 'r', health-check = true, vips = { '10.0.9.1:53' = 'b/b1:53', '[fd00:9::1]:53' = 'b/b1:53' } }" \
    "load-balancers.u = { router = 'r', protocol = 'udp', health-check = true, vips = { '10.0.9.2:53' = 'b/b1:53' } }" \
    "checks = [{ from = 'a/a1', to = '10.0.9.1', tcp = 53 }, { from = 'a/a1', to = 'fd00:9::1', tcp = 53 }, { from = 'a/a1', to = '10.0.9.2', udp = 53 }]"
  run -0 kiln test
  after_balancing no 400 'tcp && ip4.dst == 10.0.2.254'
  [ "$(kiln test --json | jq -c '[.checks[].passed]')" = "[false,true,true]" ]
}

@test "a comparison lists a VIP whose health checks are now dropped" {
  balancer 'health-check = true'
  after_balancing other 300 'tcp.dst == 25'
  commit
  after_balancing no 400 'tcp && ip4.dst == 10.0.2.254'
  run -0 kiln test --since HEAD
  shows "newly denied*10.0.9.80*tcp/80"
}

@test "a health check may use the router's address on a release that supports it" {
  balancer 'health-check = true, ip-port-mappings = { "10.0.2.11" = "b-b1:10.0.2.1" }'
  check 'from = "a/a1", to = "load-balancer/l", tcp = 80'
  kiln sandbox fetch --ovn 26.03
  run -0 kiln test --ovn 26.03
  run -1 kiln test --ovn 25.03
}

@test "a VIP that would reject without backends is no witness for a denial" {
  balancer 'health-check = true, options.reject = "true"'
  check 'from = "a/a1", to = "load-balancer/l", tcp = 80, expect = "deny"'
  "$BATS_TEST_DIRNAME/offline_monitors.py" "$TMPDIR" 3>&- &
  imitator=$!
  run -1 kiln test --ovn 25.03
  wait "$imitator"
  shows "a/a1 (10.0.1.11) → 10.0.9.80 tcp/80 allowed"
}

@test "verify fails for a VIP without a live backend" {
  existing_ovn
  two_subnets > "$file"
  add "northbound.remote = '$OVN_NB_DB'" "southbound.remote = '$OVN_SB_DB'"
  balancer 'health-check = true, health-check-options = { interval = "1", timeout = "1" }'
  check 'from = "a/a1", to = "load-balancer/l", tcp = 80'
  run -0 apply
  for port in a-a1 b-b1; do ovs-vsctl add-port br-int "$port" -- set Interface "$port" type=dummy "external_ids:iface-id=$port"; done
  is_offline() { [ "$(ovn-sbctl --bare --columns=status list Service_Monitor)" = offline ]; }
  eventually 60 is_offline
  run -1 kiln verify
  shows "VIP 10.0.9.80:80 has no live backend"
}

@test "session affinity is stated as untested, and does not pass on the userspace datapath" {
  balancer 'options.affinity_timeout = "60"'
  check 'from = "a/a1", to = "load-balancer/l", tcp = 80'
  run -0 kiln test
  shows "note: the session affinity of load balancer l*was not tested"
  add 'nodes.n1 = { address = "192.0.2.11", datapath = "netdev" }' 'ca.passphrase.env = "UNUSED"'
  run -1 kiln test
  shows "depends-on-node*undecided*loses the first connection of each client"
}

@test "a denial also tries the gateway that DHCP leaves out" {
  add 'switches.a.dhcp-options.classless_static_route = ["172.30.0.0/24, 10.0.1.12"]'
  check 'from = "a/a1", to = "b/b1", tcp = 22, expect = "deny"'
  run -1 kiln test --json-into result.json
  [ "$(jq -c '[.checks[0].probes[] | [.static_gateways, .verdict]]' result.json)" = '[[false,"deny"],[true,"allow"]]' ]
}

@test "IPv6 without advertisements needs static addresses" {
  add 'switches.s = { subnet = ["10.0.5.0/24", "fd00:5::/64"], ports."s[1-2]" = {} }'
  check 'from = "s/s1", to = "s/s2", tcp = 22'
  run -0 kiln test
  shows "no-advertisements*note: it assumes static IPv6 addresses on switch s"
  sed -i 's/^switches.s = {/& router = "r",/' "$file"
  run -0 kiln test
  [[ $output != *static* ]]
}

@test "DHCP must also answer a renewal" {
  acl a boot from-lport 500 'ip4.dst == 255.255.255.255 && udp.dst == 67' allow
  acl a ssh from-lport 500 'tcp.dst == 22' allow-related
  acl a no from-lport 400 ip drop
  check 'from = "a/a1", dhcp = true'
  run -1 kiln test
  shows "renew"
  sed -i 's/ip4.dst == 255.255.255.255 && //' "$file"
  run -0 kiln test
}

# With many ports, the first offers arrive before the renewals are sent.
@test "a renewal does not pass as the reply to an offer" {
  add 'switches.a.ports."guest[1-60]" = {}'
  acl a boot from-lport 500 'ip4.dst == 255.255.255.255 && udp.dst == 67' allow-related
  acl a no from-lport 400 ip drop
  check 'from = "a/*", dhcp = true'
  run -1 kiln test --json-into result.json
  [ "$(jq -r '[.checks[0].probes[] | "\(.to) \(.verdict)"] | unique | join(", ")' result.json)" = "10.0.1.1 deny, 255.255.255.255 allow" ]
}

@test "a request does not pass as the reply to another probe" {
  add 'switches.a.ports.a2.ip = "10.0.1.12"'
  acl a out from-lport 500 'ip4.src == 10.0.1.11' allow-related
  acl a no from-lport 400 ip drop
  # These are the first two source ports of probes.
  add 'checks = [{ from = "a/a1", to = "a/a2", udp = 32769 }, { from = "a/a2", to = "a/a1", udp = 32768 }]'
  run -1 kiln test --json-into result.json
  [ "$(jq -c '[.checks[].result]' result.json)" = '["passed","failed"]' ]
}

@test "a VIP outside the uplink's network states the route that it needs" {
  add "$uplink" 'load-balancers.l = { router = "r", vips = { "192.0.2.1:80" = "b/b1:80" } }'
  check 'from = "198.51.100.7", to = "load-balancer/l", tcp = 80'
  run -0 kiln test
  shows "note: *route*192.0.2.1"
}

@test "the outside also tries a NAT rule whose match admits the connection" {
  add "$uplink" 'routers.r.floating-ips."203.0.113.12" = "b/b1"' \
    'routers.r.nat.n = { type = "dnat", external-ip = "203.0.113.11", logical-ip = "10.0.2.11", match = "tcp.dst == 8443" }'
  check 'from = "198.51.100.7", to = "b/b1", tcp = [22, 8443]'
  kiln test --ovn 25.03 --json-into result.json
  [ "$(jq -r '[.checks[0].probes[] | "\(.via.address)/\(.port)"] | sort | join(" ")' result.json)" = "203.0.113.11/8443 203.0.113.12/22 203.0.113.12/8443" ]
}

@test "a resolver that nothing has is named, and no router is blamed" {
  add 'switches.a.dns-servers = "10.0.1.53"'
  check 'from = "a/a1", resolve = "b1.b.internal"'
  run -1 kiln test
  shows "nothing on switch a has 10.0.1.53"
  [[ $output != *"its own address"* ]]
}

@test "a release that is newer than the tested ones gets a warning" {
  kiln sandbox fetch --ovn 26.03
  run -0 kiln test --ovn 26.03
  [[ $output != *"not tested"* ]]
  # The same programs, of which ovn-northd gives another version.
  real=$(kiln sandbox run --ovn 26.03 -- sh -c 'command -v ovn-northd')
  newer=$PWD/cache/kiln/ovn/99.03.0
  mkdir -p "$newer"
  cp -r "${real%/*}" "${real%/bin/*}/format" "$newer"
  ln -s "${real%/bin/*}"/{root,loader} "$newer"
  sed -i '1a [ "$1" != --version ] || exec echo ovn-northd 99.03.0' "$newer/bin/ovn-northd"
  XDG_CACHE_HOME=$PWD/cache run -0 kiln test --ovn 99.03
  shows "warning: kiln was not tested with OVN 99.03.0; the newest tested release is OVN 26.03"
}
