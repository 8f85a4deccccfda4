#!/usr/bin/env bats
# Checks that one ordinary probe would get wrong: overlapping ACLs, and rules about fields that the sender chooses.
# shellcheck disable=SC2016,SC2154 # matches contain `$`; sandbox.bash sets $file and $root

load sandbox

setup() {
  own_directory
  sed '/^\[\[checks/,$d' "$root/examples/checks.toml" > "$file"
}

check() { printf '[[checks]]\nfrom = "%s"\nto = "%s"\n%s\nexpect = "%s"\n' "$1" "$2" "$3" "${4:-allow}" >> "$file"; }
acl() { printf '[port-groups.%s.acls.%s]\ndirection = "%s"\npriority = %s\nmatch = "%s"\naction = "%s"\n' "$@" >> "$file"; }
# policy ROUTER NAME PRIORITY MATCH ACTION [LINE]
policy() { printf '[routers.%s.policies.%s]\npriority = %s\nmatch = "%s"\naction = "%s"\n%s\n' "$@" >> "$file"; }
named() { echo "ACL $1/$2 (kiln.toml:$(grep -nF "[port-groups.$1.acls.$2]" "$file" | cut -d: -f1))"; }

# bats test_tags=each-release,smoke
@test "a request that matches an allow and a drop of one priority is undecided on each release" {
  acl db ssh to-lport 1000 'outport == @db && (ip4.src == $web_ip4 || ip6.src == $web_ip6) && tcp.dst == 22' allow-related
  check web/web1 db/db1 'tcp = 22'
  check web/web1 db/db1 'tcp = 22' deny
  check db/backup db/db1 'tcp = 22' deny
  check web/web1 db/db1 'tcp = 23' deny
  for release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$release"
    run -1 kiln test --ovn "$release"
    shows "2 of 2 probes*cannot decide between $(named db ssh) and $(named db default): both match the request at priority 1000"
    shows "2 of 2 probes*2 of 2 probes*2 checks passed, 2 failed, 2 of them undecided"
  done
  run -1 kiln trace web/web1 db/db1 tcp/22
  shows "cannot decide between $(named db ssh) and $(named db default)"
}

@test "an overlap counts for a reply only if ACLs see that reply" {
  acl web yes from-lport 10 'inport == @web && udp.src == 53' allow
  acl web no from-lport 10 'inport == @web && ip4.dst == 10.0.2.99' drop
  check db/backup web/web1 'udp = 53'
  acl web stateless to-lport 10 'outport == @web && udp.dst == 53' allow-stateless
  run -1 kiln test
  shows "cannot decide between $(named web yes) and $(named web no): both match the reply"
  sed -i 's/allow-stateless/allow-related/' "$file"
  run -0 kiln test
}

@test "ACLs do not overlap below a higher priority, across directions or tiers, or across a translation" {
  acl db shadowed to-lport 1000 'outport == @db && tcp.dst == 5432' allow-related
  acl web out from-lport 1000 'inport == @web && ip' allow-related
  acl web later from-lport 1000 'inport == @web && tcp' drop
  echo 'tier = 1' >> "$file"
  acl web backend to-lport 10 'outport == @web && tcp.dst == 8443' allow-related
  acl web vip to-lport 10 'outport == @web && (tcp.dst == 443 || ip4.dst == 203.0.113.80)' drop
  check @web db/db1 'tcp = 5432'
  check 198.51.100.7 203.0.113.80 'tcp = 443'
  run -0 kiln test --ovn 25.03
  shows "2 checks passed"
}

@test "an overlap at one backend of a VIP is found" {
  acl web all to-lport 10 'outport == @web && tcp.dst == 8443' allow-related
  acl web second to-lport 10 'outport == \"web-web2\"' drop
  check 198.51.100.7 203.0.113.80 'tcp = 443'
  run -1 kiln test
  shows "cannot decide between $(named web all) and $(named web second)"
}

# bats test_tags=each-release
@test "a denial is tested with each field that an allow depends on" {
  acl db port to-lport 1001 'outport == @db && udp.src == 53 && udp.dst == 53' allow-related
  acl db dscp to-lport 1001 'outport == @db && ip.dscp == 46 && tcp.dst == 1' allow-related
  acl db ecn to-lport 1001 'outport == @db && ip.ecn == 2 && tcp.dst == 2' allow-related
  acl db ttl to-lport 1001 'outport == @db && ip.ttl == 9 && tcp.dst == 3' allow-related
  acl db label to-lport 1001 'outport == @db && ip6.label == 77 && tcp.dst == 4' allow-related
  acl db flags to-lport 1001 'outport == @db && tcp.flags == 0xc2 && tcp.dst == 5' allow-related
  check web/web1 db/db1 'udp = 53' deny
  for port in 1 2 3 4 5 6; do check web/web1 db/db1 "tcp = $port" deny; done
  for release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$release"
    run -1 kiln test --ovn "$release" --json-into result.json
    shows "udp/53 with udp.src 53 allowed by $(named db port)*fd00:2::21) udp/53 with udp.src 53 allowed by $(named db port)"
    shows "tcp/1 allowed by $(named db dscp)" # OVN ignores the values of these two fields
    shows "tcp/2 allowed by $(named db ecn)"
    shows "tcp/3 with ip.ttl 10 allowed by $(named db ttl)"
    shows "tcp/4 with ip6.label 77 allowed by $(named db label)"
    shows "tcp/5 with tcp.flags 194 partly allowed: db/db1 answered the SYN"
    shows "1 check passed, 6 failed"
    grep -q '"udp.src": *53' result.json
  done
}

@test "a denial is tested with the source ports that a drop spares" {
  acl web high to-lport 10 'outport == @web && tcp.src >= 1024' drop
  check db/backup web/web3 'tcp = 22' deny
  run -1 kiln test
  shows "tcp/22 with tcp.src 1 allowed by"
}

@test "an allowed connection must work from every ephemeral port" {
  acl db high to-lport 1002 'outport == @db && tcp.src >= 60000' drop
  check web/web1 db/db1 'tcp = 5432'
  run -1 kiln test
  shows "tcp/5432 with tcp.src 60000*dropped by $(named db high)"
}

@test "a denial is undecided beside an allow for fragments, and fails for a source port behind a VIP" {
  acl db fragments to-lport 1001 'outport == @db && ip.is_frag' allow
  acl web closed to-lport 10 'outport == @web && ip' drop
  acl web port to-lport 11 'outport == @web && tcp.src == 20' allow-related
  check db/backup db/db1 'udp = 53' deny
  check 198.51.100.7 203.0.113.80 'tcp = 443' deny
  check db/backup web/web3 'udp = 53' deny
  run -1 kiln test
  shows "cannot decide: $(named db fragments) may let a fragmented request pass"
  shows "tcp/443 with tcp.src 20 allowed by $(named web port)*1 check passed, 2 failed"
}

@test "ordinary rules about other fields do not fail a check" {
  cp "$root/examples/checks.toml" "$file"
  acl db low to-lport 1003 'outport == @db && tcp.src < 1024' drop
  acl db fragments to-lport 1003 'outport == @db && ip.is_frag' drop
  acl db later to-lport 1002 'outport == @db && ip.later_frag' allow
  acl db dhcp to-lport 1002 'outport == @db && udp.src == 67 && udp.dst == 68' allow-related
  acl db established to-lport 1002 'outport == @db && ct.est && !ct.new' allow
  acl db acknowledged to-lport 1002 'outport == @db && tcp.flags == 0x10/0x10' allow
  acl db sctp to-lport 1002 'outport == @db && sctp' allow-related
  acl web voice from-lport 10 'inport == @web && ip.dscp == 46' allow-related
  acl db answers from-lport 10 'inport == @db && udp.src == 53' allow
  check @web @db 'tcp = 22' deny
  run -0 kiln test -v
  shows "tcp/22 with ip.dscp 46 denied"
  shows "note: $(named db sctp) may allow another protocol*5 checks passed"
}

@test "a policy of priority 0 is undecided, unless another rule settles the result" {
  policy edge block 0 'tcp.dst == {22, 5432} || udp.src == 53' drop
  policy edge first 1 'ip4.src == 10.0.1.12' allow
  cp "$file" plain
  check 10.0.1.12 10.0.2.21 'tcp = 5432'
  check web/web1 db/db1 'tcp = 22' deny
  check web/web1 db/backup 'tcp = 80'
  run -0 kiln test
  shows "zero-priority*3 checks passed"
  cp plain "$file"
  check web/web1 db/db1 'tcp = 5432'
  check web/web1 db/db1 'tcp = 5432' deny
  check '*' db/backup 'tcp = 22' deny
  check web/web1 db/backup 'udp = 53'
  run -1 kiln test
  request="edge/block (kiln.toml:*) may match the request at priority 0"
  shows "$request*$request*$request*may match the reply at priority 0*0 checks passed, 4 failed"
}

@test "a policy of priority 0 counts wherever OVN gets as far as that priority" {
  policy edge rest 0 'tcp.flags == 0x8/0x8' drop
  policy edge first 1 'ip4.src == 10.0.1.0/24 || ip4.dst == 10.0.1.0/24' allow
  check web/web2 198.51.100.7 'tcp = 443'
  run -0 kiln test
  sed -i 's/^action = "allow"$/action = "jump"\njump-chain = "none"/' "$file"
  run -1 kiln test --ovn 25.03
  shows "jumps to chain \`none\`, which has no policies*edge/rest (kiln.toml:*) may match the request at priority 0"
}

@test "a policy of priority 0 counts for later segments and a router's reply, and only in its chain" {
  policy edge syn 1 'tcp.flags == 0x2/0x2' allow
  policy edge rest 0 'tcp.dst == 22 || (icmp4 && ip4.src == 10.0.2.1)' drop
  policy edge enter 2 'tcp.dst == 25' jump 'jump-chain = "mail"'
  policy edge mail 0 ip4 drop 'chain = "mail"'
  check web/web1 db/backup 'tcp = 22'
  check web/web1 10.0.2.1 'icmp = true'
  check web/web1 db/backup 'udp = 80'
  run -1 kiln test --ovn 25.03
  shows "edge/rest*at priority 0*edge/rest*at priority 0*1 check passed, 2 failed, 2 of them undecided"
}

@test "a jump to the chain of another router is undecided" {
  policy edge enter 10 tcp jump 'jump-chain = "guests"'
  policy edge block 5 ip4 drop
  git init -q
  git add "$file"
  git -c user.name=t -c user.email=t@example.org commit -qm 'No chain'
  policy other guests 5 udp drop 'chain = "guests"'
  run -1 kiln test --ovn 25.03 --since HEAD
  shows "[?] *only another router has its chain"
  check web/web1 db/backup 'tcp = 22'
  check web/web1 db/backup 'tcp = 22' deny
  check web/web1 db/backup 'udp = 22' deny
  run -1 kiln test --ovn 25.03
  shows "edge/enter*only another router has its chain*1 check passed, 2 failed, 2 of them undecided"
}

@test "policies of one priority overlap only at the port that the route has chosen" {
  policy edge open 10 'outport == \"edge-db\" && ip4.dst == 10.0.2.99' allow
  policy edge closed 10 'outport == \"edge-public\" && ip4' drop
  check web/web1 db/backup 'tcp = 22'
  run -0 kiln test
  sed -i 's/edge-public/edge-db/' "$file"
  check web/web1 db/backup 'tcp = 22' deny
  run -1 kiln test
  shows "cannot decide between*edge/open*edge/closed*0 checks passed, 2 failed, 2 of them undecided"
}

@test "policies of one priority overlap only at the port by which the packet has entered" {
  policy edge open 10 'ip4.dst == 10.0.2.99' allow
  policy edge closed 10 'inport == \"edge-public\" && ip4' drop
  check web/web1 db/backup 'tcp = 22'
  run -0 kiln test
  sed -i 's/edge-public/edge-web/' "$file"
  run -1 kiln test
  shows "cannot decide between*edge/open*edge/closed"
}

@test "two jumps of one priority to different chains overlap" {
  policy edge by-source 10 'ip4.src == 10.0.1.0/24' jump 'jump-chain = "open"'
  policy edge by-target 10 'ip4.dst == 10.0.2.0/24' jump 'jump-chain = "closed"'
  policy edge open 5 ip4 allow 'chain = "open"'
  policy edge closed 5 ip4 drop 'chain = "closed"'
  check web/web1 db/backup 'tcp = 22'
  check web/web1 db/backup 'tcp = 22' deny
  run -1 kiln test --ovn 25.03
  shows "cannot decide between*edge/by-*edge/by-*2 of them undecided"
}

@test "an overlap is found on a router's echo reply, and on a later segment" {
  policy edge closed 10 'ip4.src == 10.0.2.1 || (tcp.src == 22 && tcp.flags == 0x8/0x8)' drop
  policy edge open 10 'ip4.dst == 10.0.1.0/24' allow
  for expected in allow deny; do
    check web/web1 10.0.2.1 'icmp = true' "$expected"
    check web/web1 10.0.2.99 'tcp = 22' "$expected"
  done
  check web/web1 10.0.1.1 'icmp = true'
  check web/web1 10.0.2.99 'tcp = 80'
  run -1 kiln test
  shows "both match the reply*2 checks passed, 4 failed, 4 of them undecided"
}

@test "a size check is decided beside a policy of priority 0 for other addresses" {
  policy edge block 0 'ip4.dst == 192.0.2.0/24' drop
  check web/web1 db/backup $'tcp = 22\nsize = 1300'
  run -0 kiln test
  policy edge rest 0 ip4 drop
  run -1 kiln test
  policy edge inside 1 'ip4.dst == 10.0.0.0/8' allow
  run -0 kiln test
}

@test "an overlap at a host that forwards packets is found" {
  cat >> "$file" << 'TOML'
[routers.edge.routes.vpn]
ip-prefix = "192.168.50.0/24"
nexthop = "10.0.2.22"
[routers.edge.policies.divert]
priority = 10
match = "ip4.dst == 10.0.1.13"
action = "reroute"
nexthops = ["10.0.2.22"]
TOML
  acl db ssh to-lport 1000 'outport == @db && tcp.dst == 22' allow-related
  acl db out from-lport 5 'inport == @db && tcp.dst == 23' allow-related
  acl db closed from-lport 5 'inport == @db && ip' drop
  for expect in allow deny; do
    check web/web1 192.168.50.5 'tcp = 22' "$expect"
    check 192.168.50.5 web/web1 'tcp = 23' "$expect"
  done
  check db/backup 10.0.1.13 'tcp = 22' deny
  run -1 kiln test
  to="cannot decide between $(named db ssh) and $(named db default)"
  from="cannot decide between $(named db out) and $(named db closed)"
  shows "$to*$from*$to*$from*$to*0 checks passed, 5 failed"
}

@test "an allowed VIP fails if a backend tells ephemeral ports apart" {
  check 198.51.100.7 203.0.113.80 'tcp = 443'
  acl web low to-lport 11 'outport == @web && tcp.src < 1024' drop
  run -0 kiln test
  acl web high to-lport 10 'outport == \"web-web1\" && tcp.src >= 60000' drop
  for backend in web1 web2; do
    sed -i "s/web-web1/web-$backend/" "$file"
    run -1 kiln test
    shows "with tcp.src 60000 partly allowed*dropped by $(named web high)"
  done
}

@test "an overlap on the ARP request of the source is found, unless a higher priority overrides it" {
  acl web arp from-lport 1000 'inport == @web && arp' allow
  acl web rest from-lport 1000 'inport == @web' drop
  acl web ip from-lport 1001 'inport == @web && ip' allow-related
  check web/web1 10.0.2.21 'tcp = 5432'
  check web/web1 10.0.2.21 'tcp = 5432' deny
  run -1 kiln test
  shows "cannot decide between $(named web arp) and $(named web rest): both match the ARP request*0 checks passed, 2 failed"
  run -1 kiln trace web/web1 db/db1 tcp/5432
  shows "both match the ARP request"
  acl web gateway from-lport 1002 'inport == @web && arp.tpa == 10.0.1.1' drop
  run -1 kiln test
  shows "dropped by $(named web gateway)*1 check passed, 1 failed"
}

@test "an overlap on the ARP of a target or a router is found" {
  acl db arp to-lport 5 'outport == @db && arp.op == 2' drop
  acl db rest to-lport 5 'outport == @db' allow
  printf '[port-groups.uplink]\nports = ["public/wire"]\n' >> "$file"
  acl uplink arp to-lport 5 'outport == @uplink && arp.tpa == 203.0.113.1' allow
  acl uplink rest to-lport 5 'outport == @uplink && eth.bcast' drop
  check web/web1 10.0.2.21 'tcp = 5432'
  check web/web1 198.51.100.7 'tcp = 443'
  check web/web1 web/web2 'tcp = 22'
  run -1 kiln test
  shows "cannot decide between $(named db rest) and $(named db arp): both match the ARP reply"
  shows "cannot decide between $(named uplink arp) and $(named uplink rest): both match the ARP request*1 check passed, 2 failed"
}

@test "an overlap on ICMPv6 counts for an echo request, but not for neighbour discovery" {
  acl web yes from-lport 10 'inport == @web && icmp6' allow
  acl web no from-lport 10 'inport == @web && icmp6' drop
  check web/web1 web/web2 'tcp = 22'
  check web/web1 web/web2 'icmp = true'
  run -1 kiln test
  shows "cannot decide between $(named web yes) and $(named web no): both match the request*1 check passed, 1 failed"
}

@test "a DHCP port does not stand for other ports" {
  acl db server to-lport 1001 'outport == @db && udp.src == 67 && udp.dst >= 68' allow-related
  acl db range to-lport 1001 'outport == @db && 545 < udp.src < 600 && udp.dst == 546' allow-related
  check db/backup db/db1 'udp = "68-500"' deny
  check db/backup db/db1 'udp = 546' deny
  check db/backup db/db1 'udp = "1-68"' deny
  run -1 kiln test
  shows "udp/69 with udp.src 67 allowed by $(named db server)"
  shows "udp/546 with udp.src 548 allowed by $(named db range)*1 check passed, 2 failed"
}

@test "a rule about fragments is found beside terms that kiln cannot evaluate" {
  acl db fragments to-lport 1001 'outport == @db && (ip.is_frag || ct.est)' allow
  acl web whole from-lport 10 'inport == @web && udp && (!ip.is_frag || ip.ttl == 1)' drop
  acl web stateless to-lport 10 'outport == @web && udp.dst == 53' allow-stateless
  check db/backup db/db1 'udp = 53' deny
  check web/web1 web/web3 'udp = 53' deny
  check db/backup web/web3 'udp = 53' deny
  run -1 kiln test
  shows "cannot decide: $(named db fragments) may let a fragmented request pass"
  shows "$(named web whole) may let a fragmented request pass*$(named web whole) may let a fragmented reply pass"
}
