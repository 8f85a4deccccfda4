#!/usr/bin/env bats
# Subnets, security groups, uplinks, load balancers and peering, with real packets.
# shellcheck disable=SC2016,SC2154 # rules contain `$`; sandbox.bash sets $file and $root

load sandbox

setup() { own_directory; }

teardown() {
  [ -z "${server:-}" ] || kill "$server"
  end_sandboxes
}

check() { printf '[[checks]]\nfrom = "%s"\nto = "%s"\n%s\nexpect = "%s"\n' "$1" "$2" "$3" "${4:-allow}" >> "$file"; }
on_each_release() {
  for release in "${releases[@]}"; do
    kiln sandbox fetch --ovn "$release"
    "$@" "$release"
  done
}
# An example passes on the release that it names and on later ones. On an earlier one, it fails and names the cure.
passes() {
  local needed
  needed=$(sed -n 's/^ovn = "\([0-9.]*\)".*/\1/p' "$file")
  [[ $1 < $needed ]] || { kiln test --ovn "$1"; return; }
  run -1 kiln test --ovn "$1"
  shows "CVE-2025-0650); use OVN 24.03.5, 24.09.2 or later, or set dns = false*, 1 failed"
}

# deploy [RELEASE]: applies the file to a new sandbox.
deploy() {
  kiln sandbox down > /dev/null 2>&1 || true
  kiln sandbox up --ovn "${1:-25.03}"
  eval "$(kiln sandbox env)"
  apply --sandbox
}
plug() {
  local port
  for port; do
    ovs-vsctl add-port br-int "$port" -- set Interface "$port" type=dummy "external_ids:iface-id=$port" "options:pstream=punix:$TMPDIR/$port"
    ovn-nbctl --timeout=60 wait-until Logical_Switch_Port "$port" up=true
  done
  ovn-nbctl --timeout=60 --wait=hv sync
}
word_of() { ovn-nbctl lsp-get-addresses "$1" | cut -d' ' -f"$2"; } # PORT 1 is the MAC address, 2 the first IP address
host() { "$root/tests/sandbox/host.py" "$TMPDIR/$1" "$(word_of "$1" 1)" "${@:2}"; }
hexadecimal() { python3 -c 'import ipaddress, sys; print(ipaddress.ip_address(sys.argv[1]).packed.hex())' "$1"; }
prints() { "${@:2}" | grep -x "$1"; }

@test "a peer does not lead to the physical network, however its gateway is written" {
  for gateway in 'ports.out.ha-chassis-group = "g"' 'ports.out.gateway-chassis.first.chassis-name = "n1"' 'options.chassis = "n1"'; do
    printf '%s\n' '[cluster]' 'name = "lab"' '[ha-chassis-groups.g.members.first]' 'chassis-name = "n1"' \
      '[switches.outside]' 'physnet = "public"' '[routers.edge]' "$gateway" 'ports.out.switch = "outside"' 'ports.out.networks = ["203.0.113.2/24"]' \
      '[switches.web]' 'subnet = "10.0.1.0/24"' 'router = "edge"' 'ports.web1 = {}' \
      '[routers.private]' 'peers = ["edge"]' '[switches.db]' 'subnet = "10.0.2.0/24"' 'router = "private"' 'ports.db1 = {}' > "$file"
    # Through a router with `options.chassis`, only the guests on its node are certain to reach each other.
    [[ $gateway != options.* ]] || sed -i -E 's/^(ports.(web|db)1) = \{\}/\1.options.requested-chassis = "n1"/' "$file"
    check db/db1 web/web1 'icmp = true'
    check db/db1 203.0.113.9 'icmp = true' deny
    check 203.0.113.9 db/db1 'icmp = true' deny
    kiln test
  done
}

# bats test_tags=each-release
@test "the examples pass on each release" {
  for example in cloud dual-stack vlan; do
    cp "$root/examples/$example.toml" "$file"
    run -0 kiln validate
    [[ $output != *warning* ]]
    on_each_release passes
  done
}

@test "the cloud survives its active gateway, and a failed check names the rule as it is written" {
  cp "$root/examples/cloud.toml" "$file"
  run -0 kiln test --down n1
  shows "moved from n1 to n2"
  run -0 kiln trace web/web1 db/db1 tcp/22
  shows "db/ingress.drop*security group db*kiln.toml:$(grep -n 'tcp = 5432 }' "$file" | cut -d: -f1)"
}

# bats test_tags=each-release
@test "security groups hold across routers and through load balancers" {
  cat > "$file" << 'TOML'
[cluster]
name = "shop"
[routers]
front.peers = "back"
back = {}
[switches.web]
subnet = ["10.0.1.0/24", "fd00:1::/64"]
router = "front"
ports."web[1-2]".security-groups = "web-tier"
ports.both.security-groups = ["web-tier", "ssh", "trial"]
ports.api.security-groups = "api"
ports.plain = {}
[switches.db]
subnet = ["10.0.2.0/24", "fd00:2::/64"]
router = "back"
ports.db1.security-groups = "db"
ports.admin.ip = "10.0.2.7"
ports.watched.security-groups = "watched"
[address-sets.admins]
addresses = ["10.0.2.7"]
[security-groups]
web-tier = { ingress = [{ from = "@web-tier", tcp = 80 }], egress = [{ to = "@db", tcp = "5432-5433" }, { to = ["@api", "@web-tier"], tcp = [80, 8080] }] }
api.ingress = [{ from = "web/*", tcp = 8080 }]
ssh = { ingress = [{ from = "$admins", tcp = 22 }], egress = [] }
db = { ingress = [{ from = "@web-tier", tcp = 5432 }], log = true }
watched = { mode = "audit", egress = [] }
trial = { mode = "audit", ingress = [{ tcp = 81 }] }
[load-balancers.inside]
router = "front"
vips = { "10.0.9.1:80" = "@api:8080", "10.0.9.2:80" = "@web-tier", "10.0.9.3:80" = "web/plain:8080" }
TOML
  check @web-tier @db 'tcp = 5432'
  check @web-tier @db 'tcp = [22, 5433]' deny
  check web/plain @db 'tcp = "1-65535"' deny
  check @web-tier 10.0.9.1 'tcp = 80'
  check @web-tier 10.0.9.2 'tcp = 80'
  check @web-tier 10.0.9.3 'tcp = 80' deny
  check web/plain 10.0.9.2 'tcp = 80' deny
  check 10.0.2.7 web/both 'tcp = 22'
  check db/admin 'web/web[1-2]' 'tcp = 22' deny
  check web/plain web/both 'tcp = 81' deny
  check web/both web/plain 'tcp = 25' deny
  check db/admin 10.0.9.3 'tcp = 80'
  check db/watched db/admin 'icmp = true'
  check web/plain db/watched 'udp = 9'
  on_each_release passes
}

# bats test_tags=each-release
@test "a port forward admits no other host through SNAT, and the uplink admits a grouped load balancer" {
  sed '/^\[\[checks/,$d; s/^ingress = \[{ from = "0.0.0.0\/0".*/ingress = [{ from = "@web", tcp = [22, 443] }, { tcp = 80 }]/' \
    "$root/examples/cloud.toml" > "$file"
  cat >> "$file" << 'TOML'
[routers.edge]
load-balancer-groups = ["more"]
[load-balancer-groups.more]
load-balancers = ["plain"]
[load-balancers.plain]
vips."203.0.113.81:80" = "web/web3"
TOML
  check db/db1 203.0.113.11 'tcp = 22' deny
  check web/web2 203.0.113.2 'tcp = 8443'
  check 198.51.100.7 203.0.113.81 'tcp = 80'
  on_each_release passes
}

services() {
  deploy "$1"
  plug web-a desk-c
  eventually 60 prints "6=0a000101" "$root/tests/sandbox/dhcp_discover.py" "$TMPDIR/web-a" "$(word_of web-a 1)"
  eventually 60 prints "$(word_of web-a 3)" host web-a dhcpv6
  eventually 60 prints flags=80 host web-a router
  eventually 60 prints "3=40c0.*fd000002000000000000000000000000" host desk-c router
  eventually 60 prints "$(hexadecimal "$(word_of desk-c 2)")" host web-a dns "$(word_of web-a 2)" 10.0.1.1 C.desk.internal 1
  eventually 60 prints "$(hexadecimal "$(word_of web-a 3)")" host desk-c dns "$(word_of desk-c 2)" 192.0.2.53 a.shop.example 28
}

# bats test_tags=each-release
@test "DHCP, router advertisements and DNS pass a group that allows nothing" {
  cat > "$file" << 'TOML'
[cluster]
name = "shop"
[routers.r]
[defaults.port]
security-groups = "closed"
[security-groups.closed]
egress = []
[switches.web]
subnet = ["10.0.1.0/24", "fd00:1::/64"]
router = "r"
dns-domain = "shop.example"
ports.a = {}
[switches.desk]
subnet = ["10.0.2.0/24", "fd00:2::/64"]
ipv6-mode = "slaac"
router = "r"
ports.c = {}
TOML
  on_each_release services
}

@test "a default yields to an option that another writer set before it" {
  existing_ovn
  printf 'cluster.name = "shop"\n%s\n[routers.r]\n' "$(northbound "$OVN_NB_DB")" > "$file"
  apply
  ovn-nbctl set Logical_Router r options:mac_binding_age_threshold=900
  printf '[switches.web]\nsubnet = "10.0.1.0/24"\nrouter = "r"\n' >> "$file"
  apply
  [ "$(ovn-nbctl get Logical_Router r options)" = '{always_learn_from_arp_request="false", mac_binding_age_threshold="900"}' ]
  assert_converged
  ovn-nbctl set Logical_Router r options:always_learn_from_arp_request=true
  run -2 kiln plan --detailed-exitcode
}

@test "no default ACL closes a switch where another writer drops by default" {
  existing_ovn
  cat > "$file" << TOML
cluster.name = "shop"
switches.web = { subnet = "10.0.1.0/24", router = "r" }
routers.r.uplink = [{ physnet = "public", address = "203.0.113.2/24", nodes = "sandbox", snat = "auto" }]
$(northbound "$OVN_NB_DB")
TOML
  run -0 kiln plan -v
  shows "web/no-resolver"
  ovn-nbctl set NB_Global . options:default_acl_drop=true
  run -0 kiln plan -v
  [[ $output != *no-resolver* ]]
  ovn-nbctl remove NB_Global . options default_acl_drop
  sed -i '1a global.options.default_acl_drop = "true"' "$file"
  run -0 apply
  run -0 ovn-nbctl acl-list web
  [ "$output" = "" ]
  sed -i /default_acl_drop/d "$file"
  run -0 apply
  shows "1 step done"
  run -0 ovn-nbctl acl-list web
  shows "udp.dst == 53"
}

# received FROM TO: how many of 200 large packets arrive.
received() {
  host "$2" count > total 2> listening &
  eventually 60 grep -q listening listening
  host "$1" flood "$(word_of "$1" 2)" "$(word_of "$2" 2)" "$(word_of "$2" 1)"
  wait "$!"
  rm listening
  cat total
}

@test "a rate limit drops the excess in its direction, and audit mode logs" {
  cat > "$file" << 'TOML'
[cluster]
name = "shop"
[switches.s]
subnet = "10.0.1.0/24"
ports.slow.egress-rate-limit = "10 kbit/s"
ports.other.security-groups = "watched"
[security-groups.watched]
mode = "audit"
TOML
  deploy
  plug s-slow s-other
  [ "$(received s-slow s-other)" -lt 50 ]
  [ "$(received s-other s-slow)" -gt 100 ]
  eventually 30 grep 'name="watched/ingress.would-drop", verdict=allow' "$OVN_RUNDIR/ovn-controller.log"
}

backend_health() { kiln status --sandbox --json | field vips.0.health; }

@test "status shows the health of each backend" {
  cat > "$file" << 'TOML'
[cluster]
name = "shop"
[routers.r]
[switches.s]
subnet = "10.0.1.0/24"
router = "r"
ports."web[1-3]" = { ip = "10.0.1.{n+10}", security-groups = "web" }
[security-groups.web]
egress = []
[load-balancers.shop]
router = "r"
vips."10.0.9.1:443" = "@web"
health-check = true
health-check-options = { interval = "1", timeout = "1" }
TOML
  deploy
  plug s-web1 s-web2
  "$root/tests/sandbox/host.py" "$TMPDIR/s-web1" "$(word_of s-web1 1)" serve 3>&- &
  server=$!
  eventually 90 prints '{"10.0.1.11:443": "online", "10.0.1.12:443": "offline", "10.0.1.13:443": "[a-z]*"}' backend_health
  run kiln status --sandbox
  shows "10.0.1.12:443 10.0.9.1:443 offline"
  [ "$(kiln status --sandbox --json | field vips.0.attached_to)" = '["r", "s"]' ]
}
