#!/usr/bin/env bats
# `kiln test`, `kiln trace`, and checks on a copy of a live northbound.
# shellcheck disable=SC2016,SC2154 # matches contain `$`; sandbox.bash sets $file and $root

load sandbox

setup() {
  own_directory
  cp "$root/examples/checks.toml" "$file"
}

check() { printf '[[checks]]\nfrom = "%s"\nto = "%s"\n%s\nexpect = "%s"\n' "$1" "$2" "$3" "${4:-allow}" >> "$file"; }
acl() { printf '[port-groups.%s.acls.%s]\ndirection = "%s"\npriority = %s\nmatch = "%s"\naction = "%s"\n' "$@" >> "$file"; }
line_of() { grep -nF "$1" "$file" | cut -d: -f1; }
commit() { git init -q && git add "$file" && git -c user.name=t -c user.email=t@example.org commit -qm networks; }

# bats test_tags=each-release,sanitizer,smoke
@test "the example passes on each release, and nothing is left behind" {
  for release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$release"
    run -0 kiln test --ovn "$release"
    shows "nothing else reaches the database (* probes stand for * connections)*4 checks passed"
  done
  [ -z "$(ls "$TMPDIR")" ]
}

# bats test_tags=extended
@test "the example with every key passes on the newest release" {
  kiln sandbox fetch --ovn 26.03
  run -0 kiln test --ovn 26.03 "$root/examples/everything.toml"
  [ -z "$(ls "$TMPDIR")" ]
}

# bats test_tags=smoke
@test "a failed check names its ACL in every format" {
  check web/web1 db/db1 'tcp = 22'
  line=$(line_of '[port-groups.db.acls.default]')
  run -1 kiln test --junit junit.xml --json-into result.json --diagnostics github
  shows "dropped by ACL db/default (kiln.toml:$line)"
  shows "::error file=kiln.toml,line=*check-failed"
  [ "$(field checks.4.probes.0.decided_by.resource < result.json)" = acl/db/default ]
  [ "$(field checks.4.probes.0.decided_by.line < result.json)" = "$line" ]
  [ "$(python3 -c 'import xml.etree.ElementTree as x; print(len(x.parse("junit.xml").findall(".//failure")))')" = 1 ]
  run -1 kiln test --format markdown
  shows "failed*dropped by ACL db/default"
}

@test "a wildcard finds a hole for one outside network on one port" {
  acl db hole to-lport 1002 'outport == @db && ip4.src == 192.0.2.64/28 && udp.dst == 4711' allow-related
  run -1 kiln test
  shows "192.0.2.6* db/db1 (10.0.2.21) udp/4711 allowed by ACL db/hole"
}

# bats test_tags=smoke
@test "a denial covers the way through a VIP" {
  check 198.51.100.7 web/web2 'tcp = 8443' deny
  run -1 kiln test
  shows "tcp/8443 via 203.0.113.80 port 443 allowed by load balancer shop"
}

@test "one blocked backend fails the check of a VIP" {
  acl web second to-lport 10 'outport == @web && ip4.dst == 10.0.1.12 && tcp.dst == 8443' drop
  run -1 kiln test
  shows "partly allowed: it works with web/web1*dropped by ACL web/second"
}

# bats test_tags=smoke
@test "a reply or an ARP request that is dropped is a denial" {
  check web/web1 web/web2 'udp = 53'
  cp "$file" base.toml
  acl web out to-lport 20 'outport == @web && udp.dst == 53' allow-stateless
  acl web back from-lport 10 'inport == @web && udp.src == 53' drop
  run -1 kiln test
  shows "the request arrived at web/web2, but the reply did not come back dropped by ACL web/back"
  cp base.toml "$file"
  acl web arp from-lport 10 'inport == @web && arp' drop
  run -1 kiln test
  shows "web/web1 got no answer to its ARP request for 10.0.1.12 dropped by ACL web/arp"
}

@test "what kiln cannot decide fails, also where a denial is expected" {
  check web/web1 10.0.2.77 'tcp = 22' deny
  check db/backup 198.51.100.7 'tcp = 443'
  check db/db1 db/db1 'icmp = true' deny
  run -1 kiln test
  shows "cannot decide: 10.0.2.77 is in the subnet of a switch, but no port has that address"
  shows "undecided: the request left OVN with a private source address"
  shows "cannot decide: it covers no traffic"
}

# bats test_tags=each-release
@test "a row that OVN rejects fails the test without any check" {
  sed -i '/^\[\[checks/,$d' "$file"
  run -0 kiln test
  acl web unknown to-lport 10 'outport == @web && ip4.src == $elsewhere' drop
  acl db unknown to-lport 10 'outport == @db && ip4.src == $nowhere' drop
  for release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$release"
    run -1 kiln test --ovn "$release"
    shows "Rows that OVN rejects:*acl/web/unknown (kiln.toml:*OVN rejected 2 rows"
  done
}

@test "invalid checks are refused with a suggestion" {
  check db1 @wbe 'tcp = "90-80"'
  run -3 kiln test
  shows 'did you mean `db/db1`?'
  shows 'a port from 1 to 65535'
}

@test "the gateway survives one node, but not both" {
  run -0 kiln test --down n1
  run -1 kiln test --down n1 --down n2
  shows "2 checks passed, 2 failed; down: n1, n2"
  run -1 kiln test --down n3
  shows 'no node or chassis `n3`'
}

@test "--since lists the changes, and the matrix marks them" {
  commit
  run -0 kiln test --since HEAD
  shows "No traffic is newly allowed or denied since HEAD."
  sed -i 's/tcp.dst == 5432/tcp.dst == 22/' "$file"
  run -1 kiln test --since HEAD
  shows "newly allowed since HEAD: + @web * @db: tcp/22 (IPv4 and IPv6) Traffic newly denied since HEAD: - @web * @db: tcp/5432"
  run -1 kiln test --since HEAD --format html
  shows '<td class="changed">tcp/22<br><ins*newly allowed: tcp/22</ins>*newly denied: tcp/5432'
}

@test "--since reports the traffic that a global option opens" {
  printf '%s\n' '[cluster]' 'name = "lab"' '[global.options]' 'default_acl_drop = "true"' '[switches.web.ports]' \
    'a.addresses = ["02:00:00:00:00:01 10.0.0.1"]' 'b.addresses = ["02:00:00:00:00:02 10.0.0.2"]' \
    '[switches.web.acls.arp]' 'direction = "from-lport"' 'priority = 1' 'match = "arp"' 'action = "allow"' > "$file"
  commit
  sed -i 's/"true"/"false"/' "$file"
  run -0 kiln test --since HEAD
  shows "newly allowed since HEAD: + web/"
}

@test "--since names the host that a VIP newly leads to" {
  commit
  sed -i 's/10.0.1.11:8443,10.0.1.12:8443/10.0.2.99:22/' "$file"
  run -0 kiln test --since HEAD -q
  shows "newly allowed*db/backup via 203.0.113.80 port 443: tcp/22*newly denied*web/web1 via 203.0.113.80 port 443"
}

@test "a network includes its VIPs" {
  check web/web3 203.0.113.64/26 'tcp = 443' deny
  run -1 kiln test
  shows "203.0.113.80 tcp/443 allowed by"
}

@test "a denial that rests on an unknown chassis is undecided" {
  printf '[ca]\npassphrase = { env = "P" }\n[nodes.n7]\naddress = "192.0.2.7"\n' >> "$file"
  run -1 kiln test
  shows 'cannot decide: the gateway chassis `n*` is not a node'
}

# bats test_tags=smoke
@test "trace lists the hops by their names in the configuration" {
  run -0 kiln trace web/web2 198.51.100.7 tcp/443
  shows "switch web *router edge *route edge/default *NAT rule edge/web *switch public *Reply:*allowed"
  run -64 kiln trace @web db/db1 icmp
  shows "names several ports"
}

# bats test_tags=smoke
@test "the BGP example reaches the outside through its uplink" {
  cp "$root/examples/bgp.toml" "$file"
  run -0 kiln trace ls1/vm1 198.51.100.7 tcp/443 --ovn 25.03
  shows "arrives at physical network kiln-bgp-*allowed by"
}

@test "apply, verify, trace, plan and report use the live northbound, with its unmanaged rows" {
  sed -i 's/"n1"/"sandbox"/' "$file"
  kiln sandbox up --ovn 25.03
  eval "$(kiln sandbox env)"
  sed -i '/^\[\[checks/,$d; /^\[switches.public.ports.wire/,/^$/d' "$file"
  { echo '[switches.public]'; northbound "$OVN_NB_DB"; } >> "$file"
  check @web db/db1 'tcp = 5432'
  run -0 apply
  shows "on a sandbox copy of the northbound database*1 check passed"
  ovn-nbctl --name=theirs --type=switch acl-add db to-lport 2000 'tcp.dst == 5432' drop
  run -1 kiln verify
  shows "dropped by unmanaged ACL theirs"
  run -0 kiln trace web/web1 db/db1 tcp/5432 --live
  shows "denied*unmanaged ACL theirs"
  sed -i 's/tcp.dst == 5432/tcp.dst == 22/' "$file"
  run -0 kiln plan --reachability --format markdown
  shows 'newly allowed by this plan*web → *db: tcp/22'
  [[ $output != *'newly denied'* ]]
  run -0 kiln report
  shows 'class="matrix"*newly allowed: tcp/22'
}
