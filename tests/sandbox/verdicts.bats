#!/usr/bin/env bats
# Claims that one plain probe would get wrong. Each scenario asserts the claim and its opposite.
# shellcheck disable=SC2016,SC2154 # matches contain `$`; sandbox.bash sets $file

load sandbox
load two_subnets

setup() {
  own_directory
  two_subnets > "$file"
}

# verdict_is allow|deny|partial|undecided FROM TO KEYS: on each release, that check passes and its opposite fails.
verdict_is() {
  local release expect expected
  case $1 in
    allow) expected='passed failed' ;;
    deny) expected='failed passed' ;;
    partial) expected='failed failed' ;;
    undecided) expected='undecided undecided' ;;
  esac
  cp "$file" checked.toml
  for expect in allow deny; do printf '[[checks]]\nfrom = "%s"\nto = "%s"\n%s\nexpect = "%s"\n' "${@:2}" "$expect"; done >> checked.toml
  for release in "${releases[@]}"; do
    run -1 kiln test checked.toml --ovn "$release" --json-into result.json
    [ "$(field checks.0.result < result.json) $(field checks.1.result < result.json)" = "$expected" ]
  done
}

# bats test_tags=each-release
@test "a host uses the further addresses that port security allows" {
  add "$uplink" 'switches.a.ports.a1.allowed-addresses = ["10.0.1.100"]' 'routers.r.floating-ips = { "203.0.113.11" = "10.0.1.100" }'
  verdict_is allow 198.51.100.7 203.0.113.11 'tcp = 22'
  verdict_is allow 198.51.100.7 a/a1 'tcp = 22'
}

# bats test_tags=each-release,smoke
@test "a denial covers link-local addresses" {
  add 'switches.c.subnet = "fd00:1::/64"' 'switches.c.ports."c[1-2]" = {}'
  acl c apart to-lport 9 'ip6.src == fd00:1::/64' drop
  verdict_is partial c/c1 c/c2 'tcp = 22'
  shows "c/c1 (fe80::"
}

@test "a denial covers a network that a default route sends to the port" {
  add 'switches.a.ports.a1.allowed-addresses = ["10.7.0.0/24", "10.0.1.100"]' 'routers.r.routes.all = { ip-prefix = "0.0.0.0/0", nexthop = "10.0.1.100" }'
  acl b no to-lport 9 'ip4.src == 10.0.1.0/24' drop
  verdict_is partial a/a1 b/b1 'tcp = 22'
  shows "a/a1 (10.7.0."
}

@test "a denial covers the addresses that a host forms from each of its MAC addresses" {
  add 'switches.c = { subnet = ["10.0.3.0/24", "fd00:3::/64"], router = "r", ipv6-mode = "slaac", ports.c1 = { addresses = ["02:00:00:00:00:01 10.0.3.11"], port-security = false } }' \
    'switches.d.subnet = ["10.0.4.0/24", "fd00:4::/64"]' 'switches.d.router = "r"' 'switches.d.ports.d1 = {}' \
    'switches.e.ports.e1.addresses = ["02:00:00:00:00:01 fd00::1", "02:00:00:00:00:02 fd00::2"]' 'switches.e.ports.e2.addresses = ["02:00:00:00:00:03 fd00::3"]'
  acl d no to-lport 9 ip4 drop
  acl e no to-lport 9 'tcp && (ip6.src == fd00::/64 || eth.src == 02:00:00:00:00:01)' drop
  verdict_is partial c/c1 d/d1 'tcp = 22'
  shows "c/c1 (fd00:3::ff:fe00:1)"
  verdict_is partial e/e1 e/e2 'tcp = 22'
  shows "e/e1 (fe80::ff:fe00:2)"
}

@test "a virtual port and a container port need their parents" {
  add 'switches.b.ports.v = { ip = "10.0.2.23", type = "virtual", options = { virtual-ip = "10.0.2.23", virtual-parents = "b-typo" } }' \
    'switches.b.ports.c = { ip = "10.0.2.21", parent-name = "b-b1", tag-request = 5 }' 'switches.b.ports.b1.options.requested-chassis = "n1"'
  verdict_is deny a/a1 b/v 'tcp = 22'
  verdict_is allow a/a1 b/c 'tcp = 22'
  run -1 kiln test checked.toml --down n1
  shows "b/b1 can be bound only by chassis n1"
}

@test "a rule for a packet's mark is undecided only if a row may set one" {
  add 'routers.r.policies.marked = { priority = 9, match = "pkt.mark == 7", action = "drop" }' \
    'routers.r.policies.mark = { priority = 8, match = "udp.dst == 5060", action = "allow", options.pkt_mark = "7" }'
  verdict_is allow a/a1 b/b1 'tcp = 22'
  verdict_is undecided a/a1 b/b1 'udp = 5060'
}

@test "a host follows the routes of DHCP" {
  add 'switches.c = { subnet = "10.0.3.0/24", router = "q", ports.c1.ip = "10.0.3.11" }' \
    'routers.q.ports.second = { switch = "a", networks = ["10.0.1.2/24"] }'
  verdict_is deny a/a1 c/c1 'tcp = 22'
  add 'switches.a.dhcp-options.classless_static_route = ["10.0.3.0/24", "10.0.1.2"]'
  verdict_is allow a/a1 c/c1 'tcp = 22'
  verdict_is partial a/a1 b/b1 'tcp = 22' # these routes replace the default gateway, but a guest can set it
}

# bats test_tags=each-release
@test "a lost first connection is no denial" {
  add 'switches.b.ports.b2.ip = "10.0.2.12"' \
    'load-balancers.l = { router = "r", vips = { "10.0.9.80:443" = "b/b1:443,b/b2:443" }, options = { affinity_timeout = "60" } }'
  verdict_is allow a/a1 10.0.9.80 'tcp = 443'
}

# bats test_tags=each-release
@test "a handshake without data is neither allowed nor denied" {
  acl b rest to-lport 1 'outport == "b-b1" && ip' drop
  acl b syn to-lport 2 'tcp.flags == 0x002/0x012' allow
  verdict_is partial a/a1 b/b1 'tcp = 22'
  shows "answered the SYN*dropped by ACL b/rest"
}

# bats test_tags=extended
@test "a handshake counts although the data comes back from another address" {
  add 'load-balancers.l = { router = "r", vips = { "10.0.9.80:8443" = "a/a1:443" } }'
  acl a later to-lport 9 'tcp.flags == 0x010/0x012' allow-stateless
  releases=(23.03)
  kiln sandbox fetch --ovn 23.03
  verdict_is partial a/a1 10.0.9.80 'tcp = 8443'
}

# bats test_tags=each-release
@test "only a ping accepts a reply from another address" {
  add 'switches.up.physnet = "public"' 'routers.r.floating-ips."203.0.113.20" = "10.0.2.11"' \
    'routers.r.ports.up = { switch = "up", networks = ["203.0.113.2/24"], gateway-chassis.n1 = { chassis-name = "n1", priority = 1 } }'
  verdict_is allow a/a1 203.0.113.20 'icmp = true'
  verdict_is deny a/a1 203.0.113.20 'udp = 5000'
}

# bats test_tags=each-release
@test "each of two equal routes is tried" {
  add 'switches.c = { subnet = "10.0.3.0/24", router = "q", ports.c1 = {} }' \
    'routers.r.ports = { x = { networks = ["10.9.1.1/30"], peer = "q-x" }, y = { networks = ["10.9.2.1/30"], peer = "q-y" } }' \
    'routers.q.ports = { x = { networks = ["10.9.1.2/30"], peer = "r-x" }, y = { networks = ["10.9.2.2/30"], peer = "r-y" } }' \
    'routers.r.routes = { x = { ip-prefix = "10.0.3.0/24", nexthop = "10.9.1.2" }, y = { ip-prefix = "10.0.3.0/24", nexthop = "10.9.2.2" } }' \
    'routers.q.routes.back = { ip-prefix = "10.0.1.0/24", nexthop = "10.9.1.1" }' \
    "routers.q.policies.no = { priority = 9, match = 'inport == \"q-x\" && (tcp.dst == 22 || icmp4)', action = \"drop\" }"
  verdict_is partial a/a1 c/c1 'tcp = 22'
  verdict_is partial a/a1 c/c1 'icmp = true'
  verdict_is allow a/a1 c/c1 'tcp = 23'
  sed -i 's/inport == "q-x"/inport == "q-y"/' "$file"
  verdict_is partial a/a1 c/c1 'tcp = 22'
  shows "dropped by policy q/no"
}

@test "a wildcard covers a mask with gaps, and a subnet that only another network has" {
  add "$uplink" 'routers.r.floating-ips = { "203.0.113.11" = "b/b1" }' 'switches.t = { subnet = "192.168.5.0/24", ports.t1 = {} }'
  acl b rest to-lport 1 'outport == "b-b1" && ip' drop
  acl b odd to-lport 2 'ip4.src == 0.0.0.5/0.0.0.255 && tcp.dst == 22' allow-related
  acl b far to-lport 2 'ip4.src == 192.168.5.0/24 && tcp.dst == 23' allow-related
  verdict_is partial '*' b/b1 'tcp = 22'
  shows ".5 → b/b1*allowed by ACL b/odd"
  verdict_is partial '*' b/b1 'tcp = 23'
  shows "192.168.5.* → b/b1*allowed by ACL b/far"
  verdict_is deny '*' b/b1 'tcp = 24'
}

# bats test_tags=each-release
@test "a denial follows each chain of translations, also to the outside" {
  add "$uplink" 'routers.r.floating-ips = { "203.0.113.11" = "b/b1" }' \
    'load-balancers.out = { router = "r", protocol = "udp", vips = { "10.0.9.80:443" = "198.51.100.7:443" } }' \
    'load-balancers.in = { router = "r", vips = { "10.0.9.81:80" = "203.0.113.11:22" } }'
  acl a no from-lport 9 'ip4.dst == {198.51.100.0/24, 10.0.2.0/24}' drop
  verdict_is partial a/a1 198.51.100.7 'udp = 443'
  shows "via 10.0.9.80"
  verdict_is partial a/a1 b/b1 'tcp = 22'
  shows "via 10.0.9.81"
}

@test "a load balancer and a floating IP can be named, and the outside says when it answers" {
  add "$uplink" 'routers.r.floating-ips = { "203.0.113.11" = "b/b1" }' 'load-balancers.l = { router = "r", vips = { "10.0.9.80:443" = "b/b1:443" } }'
  verdict_is allow a/a1 load-balancer/l 'tcp = 443'
  verdict_is allow 198.51.100.7 floating-ip/203.0.113.11 'tcp = 443'
  sed -i '/^load-balancers/d' "$file"
  verdict_is allow a/a1 10.0.9.80 'tcp = 443'
  shows "the simulated outside answered for 10.0.9.80"
  add 'checks = [{ from = "a/a1", to = "load-balancer/l", tcp = 443 }]'
  run ! kiln test
  shows "load-balancer/l"
}

@test "the outside must reach a port through each of its NAT addresses" {
  add "$uplink" 'switches.b.ports.b2.ip = "10.0.2.12"'
  for host in 11 12; do
    add "routers.r.nat.to$host = { type = 'dnat', external-ip = '203.0.113.$host', logical-ip = '10.0.2.11' }"
  done
  verdict_is allow 198.51.100.7 b/b1 'tcp = 22'
  cp "$file" whole.toml
  for host in 11 12; do
    cp whole.toml "$file"
    add "routers.r.nat.taken = { type = 'dnat', external-ip = '203.0.113.$host', logical-ip = '10.0.2.12', match = 'tcp.dst == 22', priority = 9 }"
    verdict_is partial 198.51.100.7 b/b1 'tcp = 22'
    shows "via 203.0.113.$host"
  done
}

@test "a NAT address for other senders does not fail a check" {
  add "$uplink" 'address-sets.partners.addresses = ["192.0.2.0/24"]' \
    'routers.r.nat.all = { type = "dnat", external-ip = "203.0.113.12", logical-ip = "10.0.2.11" }' \
    'routers.r.nat.few = { type = "dnat", external-ip = "203.0.113.11", logical-ip = "10.0.2.11", allowed-ext-ips = "partners" }' \
    'routers.r.nat.inner = { type = "dnat", external-ip = "10.0.9.11", logical-ip = "10.0.2.11" }'
  verdict_is allow 198.51.100.7 b/b1 'tcp = 22'
}

@test "a network in except does not hide the floating IPs in it" {
  add "$uplink" 'routers.r.floating-ips = { "203.0.113.11" = "b/b1" }' \
    'checks = [{ from = "*", except = ["a/*", "203.0.113.0/24"], to = "b/b1", tcp = 22, expect = "deny" }]'
  run -1 kiln test
  shows "via 203.0.113.11 allowed by"
}

@test "a load balancer in except does not hide another one on its address" {
  add "$uplink" 'load-balancers.shop = { router = "r", vips = { "203.0.113.80:443" = "b/b1:443" } }' \
    'checks = [{ from = "198.51.100.7", to = "203.0.113.0/24", except = "load-balancer/shop", tcp = "1-65535", expect = "deny" }]'
  add 'load-balancers.admin = { router = "r", vips = { "203.0.113.80:22" = "b/b1:22" } }'
  run -1 kiln test
  shows "203.0.113.80 tcp/22 allowed"
  acl b ssh to-lport 9 'tcp.dst == 22' drop
  run -0 kiln test
}

@test "an address that two tenants have is no exception, and hides no floating IP" {
  add "$uplink" 'routers.r.floating-ips = { "203.0.113.11" = "a/a1" }' 'switches.t = { subnet = "10.0.1.0/24", ports.t1.ip = "10.0.1.11" }'
  verdict_is allow 198.51.100.7 a/a1 'tcp = 22'
  verdict_is deny 198.51.100.7 t/t1 'tcp = 22'
  add 'checks = [{ from = "*", except = "10.0.1.11", to = "b/b1", tcp = 22, expect = "deny" }]'
  run -1 kiln test
  shows "several ports have the address 10.0.1.11"
}

@test "a range of source ports for NAT is undecided if a rule splits it" {
  add "$uplink" 'routers.r.nat.s = { type = "snat", external-ip = "203.0.113.50", logical-ip = "10.0.1.11", external-port-range = "1000-1999" }' \
    'switches.p.physnet = "public"' 'switches.p.ports.p1.addresses = ["02:00:00:00:00:99 203.0.113.99"]'
  acl p low to-lport 9 'tcp.src < 1900 && tcp.dst == 22' drop
  verdict_is undecided a/a1 p/p1 'tcp = 22'
  shows external_port_range
  verdict_is allow a/a1 p/p1 'tcp = 23'
}

@test "a denial of DNS is decided beside a rule for its source port" {
  acl b rest to-lport 1 'outport == "b-b1" && ip' drop
  acl b answers to-lport 2 'udp.src == 53' allow-related
  verdict_is partial a/a1 b/b1 'udp = 53'
}

# switches_in_a_row COUNT: routers connect the switches s1 to sCOUNT. Each has a port p, and so DNS records.
switches_in_a_row() {
  local n
  for ((n = 1; n <= $1; n++)); do add "switches.s$n."{"subnet = '10.1.$n.0/24'","router = 'r$n'",'ports.p = {}'}; done
  for ((n = 2; n <= $1; n++)); do
    add "routers.r$((n - 1)).ports.next = { switch = 's$n', networks = ['10.1.$n.254/24'] }" \
      "routers.r$((n - 1)).routes.on = { ip-prefix = '10.1.0.0/16', nexthop = '10.1.$n.1' }" \
      "routers.r$n.routes.back = { ip-prefix = '10.1.1.0/24', nexthop = '10.1.$n.254' }"
  done
}

# bats test_tags=each-release
@test "a request is not lost while each switch on its way does a DNS lookup" {
  switches_in_a_row 8
  verdict_is allow s1/p s8/p 'udp = 53'
  add 'load-balancers.dns = { router = "r1", protocol = "udp", vips = { "10.9.0.1:5353" = "s8/p:53" } }'
  verdict_is allow s1/p 10.9.0.1 'udp = 5353'
}

@test "a reply is not lost while each switch on its way does a DNS lookup" {
  switches_in_a_row 8
  acl s8 rest to-lport 1 'outport == "s8-p" && ip' drop
  acl s8 answers to-lport 2 'udp.src == 53' allow-related
  verdict_is partial s1/p s8/p 'udp = 53'
  verdict_is partial s1/p s8/p 'udp = 9'
}

@test "a request that OVN exempts from a drop is followed through all lookups, and so is its reply" {
  switches_in_a_row 12
  acl s1 answers from-lport 2 'udp.src == 53' allow
  acl s12 rest to-lport 1 'outport == "s12-p" && ip' drop
  verdict_is partial s1/p s12/p 'udp = 53'
  add routers.r{1..12}'.options.dynamic_neigh_routers = "true"'
  verdict_is partial s1/p s12/p 'udp = 53'
  add 'routers.r1.ports.shortcut = { switch = "s12", networks = ["10.1.12.253/24"] }'
  verdict_is partial s1/p s12/p 'udp = 53'
}

# bats test_tags=each-release
@test "every router on a path resolves the next one before a loss counts" {
  switches_in_a_row 10
  add routers.r{1..10}'.options.dynamic_neigh_routers = "true"'
  verdict_is allow s1/p s10/p 'tcp = 22'
  sed -i "s/nexthop = '10.1.6.1'/nexthop = '10.1.6.2'/" "$file"
  verdict_is deny s1/p s10/p 'tcp = 22'
  shows "router r5 *gets no answer from the next hop"
}

@test "size gives the MTU of the path, and fails if the ICMP error is lost" {
  add 'switches.a.mtu = 8000' 'checks = [{ from = "a/a1", to = "b/b1", udp = 9, size = 8000 }]'
  run -0 kiln test
  shows "limited to an MTU of 1400"
  acl a errors to-lport 9 icmp4 drop
  run -1 kiln test --json-into result.json
  shows "no ICMP error reaches its sender"
  [ "$(field checks.0.result < result.json)" = failed ]
}

@test "an uplink may have a private address" {
  add "${uplink//203.0.113/192.168.1}"
  verdict_is allow a/a1 198.51.100.7 'tcp = 443'
}

# bats test_tags=each-release
@test "a path may be longer than the userspace datapath follows at once" {
  add "$uplink" 'routers.r.floating-ips = { "203.0.113.11" = "b/b1", "203.0.113.12" = "a/a1" }' \
    'routers.r.forwards = { "203.0.113.2:2222" = "b/b1:22" }'
  verdict_is allow a/a1 203.0.113.11 'tcp = 22'
}

# bats test_tags=each-release
@test "two routers find each other on a physical network before a loss counts" {
  add "$uplink" 'routers.r.floating-ips = { "203.0.113.11" = "b/b1" }' 'switches.t = { subnet = "10.0.1.0/24", router = "q", ports.t1 = {} }' \
    "$(sed 's/routers.r/routers.q/; s/113.2/113.3/' <<< "$uplink")"
  verdict_is allow t/t1 203.0.113.11 'tcp = 22'
}

@test "a setting that kiln does not know makes only the checks on its path undecided" {
  add 'switches.a.ports.a2 = {}' 'switches.b.other-config.from-the-future = "true"'
  verdict_is undecided a/a1 b/b1 'tcp = 22'
  shows 'kiln cannot simulate `other_config:from-the-future` of switch b'
  verdict_is allow a/a1 a/a2 'tcp = 22'
}

@test "an address with host bits makes its check undecided" {
  add 'checks = [{ from = "*", except = "10.0.1.11/24", to = "b/b1", tcp = 22, expect = "deny" }]'
  run -1 kiln test --json-into result.json
  shows "ambiguous-network"
  [ "$(field checks.0.result < result.json)" = undecided ]
}

@test "a trace says that a packet leaves through a remote port, and a host behind an l2gateway can be named" {
  existing_ovn
  two_subnets > "$file"
  northbound "$OVN_NB_DB" >> "$file"
  apply
  ovn-nbctl ls-add transit -- lrp-add r r-transit 02:00:00:00:09:01 100.88.0.1/16 \
    -- lsp-add transit transit-r -- lsp-set-type transit-r router -- lsp-set-addresses transit-r router -- lsp-set-options transit-r router-port=r-transit \
    -- lsp-add transit far -- lsp-set-type far remote -- lsp-set-addresses far '02:00:00:00:09:02 100.88.0.2/16' \
    -- lr-route-add r 10.244.2.0/24 100.88.0.2 \
    -- lsp-add b bridge -- lsp-set-type bridge l2gateway -- lsp-set-addresses bridge unknown -- lsp-set-options bridge network_name=lan l2gateway-chassis=elsewhere
  run kiln trace --live a/a1 10.244.2.5 TCP/22
  shows "leaves through port far"
  [[ $output != *denied* ]]
  run -0 kiln trace --live a/a1 10.0.2.77 22/tcp
  shows bridge
}

# bats test_tags=each-release,smoke
@test "dhcp, resolve and size pass only if a guest would get its answer" {
  add "$uplink" 'routers.r.floating-ips = { "203.0.113.11" = "b/b1" }' 'switches.a.dns-servers = "198.51.100.53"' \
    'switches.d = { subnet = ["10.0.4.0/24", "fd00:4::/64"], router = "r", ports.d1 = {} }' \
    'checks = [{ from = ["a/a1", "d/d1"], dhcp = true }, { from = "a/a1", resolve = "b1.b.internal" },' \
    '  { from = "198.51.100.7", to = "b/b1", tcp = 443, size = 1500 }]'
  for release in "${releases[@]}"; do run -0 kiln test --ovn "$release"; done
  add 'switches.a.dhcp = false'
  sed -i 's/resolve = "b1/resolve = "nobody/' "$file"
  acl b errors to-lport 9 'tcp.flags == 0x008/0x008' drop
  run -1 kiln test
  shows "no offer arrived*0 checks passed, 3 failed"
}

@test "every column of the newest schema is classified" {
  kiln sandbox fetch --ovn 26.03
  run -0 "$BATS_TEST_DIRNAME/unclassified_columns.py" "$root/src/checks/probes/columns.txt" "$(find "$XDG_CACHE_HOME" -path '*26.03*' -name ovn-nb.ovsschema | head -1)"
}
