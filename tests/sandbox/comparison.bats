#!/usr/bin/env bats
# `kiln test --since` lists each change that it sees, and each that it did not compare.
# shellcheck disable=SC2016,SC2154 # matches contain `$`; sandbox.bash sets $file

load sandbox
load two_subnets

setup() {
  own_directory
  two_subnets > "$file"
  add "$uplink" 'switches.b.ports.b1.security-groups = "g"' 'security-groups.g.ingress = [{ from = "a/*", tcp = 22 }]'
}

commit() { git init -q && git add "$file" && git -c user.name=test -c user.email=test@example.org commit -qm "Before"; }

# bats test_tags=smoke
@test "a network that loses its SNAT loses the internet" {
  add 'checks = [{ from = "b/b1", to = "198.51.100.7", tcp = 443 }]'
  commit
  sed -i 's|snat = "auto"|&, inbound = ["10.0.2.0/24"]|' "$file"
  run -1 kiln test --since HEAD
  shows "no longer passes: b/b1 reaches 198.51.100.7"
  [[ $output != *"No traffic is newly"* ]]
}

@test "a check that already failed on an unchanged path has not changed its result" {
  add 'switches.c.subnet = "10.0.3.0/24"' 'switches.c.router = "r"' 'switches.c.ports.c1 = {}' \
    'checks = [{ name = "both", from = "a/a1", to = ["b/b1", "c/c1"], tcp = 80 }, { name = "one", from = "a/a1", to = "c/c1", tcp = 80 }]'
  commit
  acl c web to-lport 10 'tcp.dst == 80' drop
  run -1 kiln test --since HEAD
  shows "no longer passes: one"
  [[ $output != *"passes: both"* ]]
}

@test "a change that no probe shows is listed as not compared, also in Markdown" {
  commit
  while IFS='|' read -r edit shown; do
    git checkout -q "$file"
    sed -i "$edit" "$file"
    run -0 kiln test --since HEAD --format markdown
    shows "$shown"
    [[ $output != *"No traffic is newly"* ]]
  done << 'EDITS'
s/tcp = 22 }/&, { sctp = "1-65535" }/|ot compared*sctp
s/tcp = 22 }/&, { protocol = 47 }/|ot compared*47
$ a switches.a.dhcp = false|ot compared*dhcpv4
$ a switches.b.acls.ftp = { direction = "to-lport", priority = 2000, match = "tcp.src == 20", action = "allow-related" }|depending on tcp.src
$ a load-balancers.s = { router = "r", protocol = "sctp", vips = { "10.0.9.80:443" = "b/b1:443" } }|ot compared*load balancer s
$ a routers.r.routes.far = { ip-prefix = "192.0.2.0/24", nexthop = "203.0.113.7" }|ot compared*route r/far
s/physnet = "public"/&, vlan = 20/|ot compared*port uplink.r/localnet
$ a switches.a.ports.a1.port-security = false|ot compared*forged sources
$ a switches.a.ports.a1.mac = "02:00:00:00:00:77"|ot compared*MAC address of port
EDITS
}

@test "a rule that admits more source ports than before is listed" {
  acl b ftp to-lport 2000 'tcp.src == 20' allow-related
  commit
  sed -i 's/tcp.src == 20/tcp.src <= 30000/' "$file"
  run -0 kiln test --since HEAD
  shows "partly allowed in both versions*ACL b/ftp"
}

@test "a security group that opens a service for some source ports only is named" {
  add 'security-groups.web.ingress = [{ tcp = 80 }]'
  acl b admin to-lport 30001 'tcp.dst == 80 && tcp.src == 1000' allow-related
  acl b low to-lport 30000 'tcp.dst == 80 && tcp.src < 50000' drop
  commit
  sed -i 's/security-groups = "g"/security-groups = ["g", "web"]/' "$file"
  run -0 kiln test --since HEAD
  shows "to b/b1 on tcp/80 are partly allowed in both versions*ACL web/"
}

@test "a rule of which another branch applies to partly allowed traffic is named" {
  add 'address-sets.one.addresses = ["10.0.1.11"]' 'address-sets.two.addresses = ["10.0.1.12"]'
  acl a no from-lport 100 'tcp.dst == 22 && ((ip4.src == $one && tcp.src >= 50000) || (ip4.src == $two && tcp.src >= 60000))' drop
  commit
  sed -i 's/sets.one/sets.was/; s/sets.two/sets.one/; s/sets.was/sets.two/' "$file"
  run -0 kiln test --since HEAD
  shows "partly allowed in both versions*ACL a/no"
}

@test "a NAT rule that translates more source ports than before is named" {
  add 'routers.r.nat.in = { type = "dnat", external-ip = "203.0.113.5", logical-ip = "10.0.1.11", match = "tcp.dst == 22 && tcp.src <= 1023" }'
  commit
  sed -i 's/tcp.src <= 1023/tcp.src <= 30000/' "$file"
  run -0 kiln test --since HEAD --ovn 25.03
  shows "on tcp/22 are partly allowed in both versions*NAT rule r/in"
}

# The rules that test the source port stay the same in these scenarios.
lists_only() { # KEY PORT
  run -0 kiln test --since HEAD --json-into result.json
  jq -e --arg key "$1" --arg port "$2" '(.newly_allowed + .newly_denied) == .[$key] and .not_compared == [] and
    any(.[$key][]; (.sources | index($port)) and .ports == [{ first: 22, last: 22 }] and .condition == "depending on tcp.src")' result.json
}

@test "source ports are newly allowed if their switch begins to track connections" {
  add 'switches.a.ports.a2.ip = "10.0.1.12"'
  acl a request to-lport 100 'tcp.dst == 22 && tcp.src >= 60000' drop
  acl a reply from-lport 100 'tcp.src == 22 && tcp.dst >= 55000' drop
  commit
  acl a other to-lport 100 'udp.dst == 5000' allow-related
  lists_only newly_allowed a/a1
}

@test "source ports are newly denied if their host enters a set of MAC addresses" {
  add 'switches.a.ports.a1.mac = "02:00:00:00:00:11"' 'address-sets.macs.addresses = ["02:00:00:00:00:99"]'
  acl a all from-lport 100 'tcp.dst == 22 && tcp.src >= 60000' drop
  acl a some from-lport 101 'eth.src == $macs && tcp.dst == 22 && tcp.src >= 55000' drop
  commit
  sed -i 's/00:99/00:11/' "$file"
  lists_only newly_denied a/a1
}

@test "source ports are newly allowed if a set has the translated address in place of their host's" {
  add 'address-sets.s.addresses = ["10.0.1.11"]'
  acl a all from-lport 100 'tcp.dst == 22 && tcp.src >= 60000' drop
  acl a some from-lport 101 'ip4.src == $s && ip4.dst != 10.0.0.0/8 && tcp.dst == 22 && tcp.src >= 55000' drop
  commit
  sed -i '/address-sets.s/s/10.0.1.11/203.0.113.2/' "$file"
  lists_only newly_allowed a/a1
}

@test "rules for source ports are named if only some backends work in both versions" {
  add 'switches.b.ports.b9.ip = "10.0.2.19"' 'address-sets.macs.addresses = ["02:00:00:00:00:99"]' \
    'switches.a.ports.a1.mac = "02:00:00:00:00:11"' \
    'load-balancers.l = { router = "r", vips = { "10.0.9.80:80" = "b/b1:80,b/b9:80" } }'
  acl a some from-lport 101 'eth.src == $macs && tcp.dst == 80 && tcp.src >= 55000' drop
  commit
  sed -i 's/00:99/00:11/' "$file"
  run -0 kiln test --since HEAD
  shows "to 10.0.9.80* on tcp/80 are partly allowed in both versions, and depend on ACL a/some"
}

@test "a rule that moves along the path of partly allowed traffic is named" {
  acl a admin from-lport 200 'tcp.dst == 22 && tcp.src >= 60000' allow-related
  acl a no from-lport 100 'tcp.dst == 22 && tcp.src >= 50000' drop
  commit
  sed -i 's/switches.a.acls.no/switches.b.acls.no/' "$file"
  run -0 kiln test --since HEAD
  shows "partly allowed in both versions*ACL a/no, ACL b/no"
}

@test "an address set that begins to block DHCP or the gateway is listed" {
  add 'address-sets.blocked.addresses = ["192.0.2.1"]'
  acl a bogons from-lport 32000 'ip4.dst == $blocked' drop
  commit
  sed -i 's|"192.0.2.1"|&, "224.0.0.0/3", "10.0.1.1"|' "$file"
  run -0 kiln test --since HEAD
  shows "echo requests to the addresses of routers from a/a1*the DHCP requests of a/a1"
}

@test "a policy that begins to block pings of another router is listed" {
  add 'switches.t = { subnet = "10.0.3.0/24", router = "q", ports.t1 = {} }' "$(sed 's/routers.r/routers.q/; s/113.2/113.3/' <<< "$uplink")" \
    'switches.u = { subnet = "10.0.4.0/24", router = "p", ports.u1 = {} }' 'routers.p.peers = ["r"]'
  commit
  for match in ip4.{dst,src}' == '{203.0.113.3,10.0.4.1}; do
    git checkout -q "$file"
    add "routers.r.policies.quiet = { priority = 10, action = 'drop', match = 'icmp4 && $match' }"
    run -0 kiln test --since HEAD
    shows "echo requests to the addresses of routers from a/a1"
  done
}

@test "a router's echo reply is listed only if its drop comes first" {
  add 'routers.r.policies.inside = { priority = 100, action = "allow", match = "ip4.dst == 10.0.0.0/8" }'
  commit
  add 'routers.r.policies.quiet = { priority = 10, action = "drop", match = "ip4.src == 10.0.2.1" }'
  run -0 kiln test --since HEAD
  [[ $output != *"echo requests"* ]]
  commit
  for edit in /policies.inside/d 's/priority = 10,/priority = 200,/'; do
    git checkout -q "$file"
    sed -i "$edit" "$file"
    run -0 kiln test --since HEAD
    shows "echo requests to the addresses of routers from a/a1"
  done
}

@test "a ping of a router is listed only for the hosts whose packets enter the chain with the drop" {
  add 'routers.r.policies.open = { priority = 5, chain = "open", action = "allow", match = "ip4" }' \
    'routers.r.policies.closed = { priority = 5, chain = "closed", action = "drop", match = "ip4.src == 10.0.2.1" }' \
    'routers.r.policies.enter = { priority = 5, action = "jump", jump-chain = "open", match = "inport == \"r-b\" && icmp4" }'
  commit
  sed -i 's/jump-chain = "open"/jump-chain = "closed"/' "$file"
  run -0 kiln test --ovn 25.03 --since HEAD
  grep -q 'echo requests to the addresses of routers from b/b1$' <<< "$output"
}

# bats test_tags=smoke
@test "a floating IP that moves to another tenant with the same addresses is listed" {
  add 'switches.t = { subnet = "10.0.1.0/24", router = "q", ports.t1.ip = "10.0.1.11" }' 'routers.r.floating-ips = { "203.0.113.11" = "a/a1" }' \
    "$(sed 's/routers.r/routers.q/; s/113.2/113.3/' <<< "$uplink")"
  commit
  sed -i '/floating-ips/ { s/routers.r/routers.q/; s,a/a1,t/t1, }' "$file"
  run -0 kiln test --since HEAD
  shows "newly allowed*t/t1 via 203.0.113.11*newly denied*a/a1 via 203.0.113.11"
}

@test "a datagram that no longer arrives is listed, although it never had a reply" {
  acl a silent from-lport 9 'udp.src == 514' drop
  acl a stateless to-lport 9 'udp.dst == 514' allow-stateless
  commit
  acl a lost to-lport 10 'udp.dst == 514' drop
  run -0 kiln test --since HEAD
  shows "udp/514"
}

@test "a port or a switch that is renamed has the same traffic" {
  commit
  sed -i 's/ports\.a1\./ports.first./' "$file"
  add 'switches.a.ports.first.moved = "a/a1"'
  run -0 kiln test --since HEAD
  shows "No traffic is newly allowed or denied"
  git checkout -q "$file"
  sed -i 's/switches\.a\./switches.front./; s|"a/\*"|"front/*"|' "$file"
  add 'switches.front.moved = "a"'
  run -0 kiln test --since HEAD
  shows "No compared connection is newly allowed or denied*dhcpv4_options" # its domain name has changed
}

@test "an outside network is compared, although an unconnected switch has its addresses" {
  add 'switches.t = { subnet = "192.168.5.0/24", ports.t1 = {} }' 'routers.r.floating-ips = { "203.0.113.11" = "b/b1" }'
  commit
  sed -i 's|tcp = 22 }|&, { from = "192.168.5.0/24", tcp = 23 }|' "$file"
  run -0 kiln test --since HEAD
  shows "192.168.5.0/24*tcp/23"
}
