#!/usr/bin/env bats
# Ports keep their addresses through renames and reverts, and the plan names the guests that it would cut off.
# shellcheck disable=SC2016,SC2154 # messages contain backticks; sandbox.bash sets $file and $root

load sandbox
load three_ways

setup() { existing_ovn; }

configure() {
  printf '[cluster]\nname = "shop"\n%s\n[southbound]\nremote = "%s"\n%s\n' "$(northbound "$OVN_NB_DB")" "$OVN_SB_DB" "$(cat)" > "$file"
}

# cloud ROUTER SWITCH GROUP [ROUTER-KEY SWITCH-KEY GROUP-KEY]
cloud() {
  configure << TOML
[routers.$1]
${4:-}
uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["sandbox"], snat = "auto" }]
floating-ips = { "203.0.113.11" = "$2/a" }
[switches.$2]
${5:-}
subnet = ["10.0.1.0/24", "fd00:1::/64"]
ipv6-mode = "dhcpv6-stateless"
router = "$1"
ports.a.security-groups = "$3"
ports.b = { ip = "10.0.1.5", security-groups = "$3" }
[security-groups.$3]
${6:-}
ingress = [{ from = "@$3", tcp = 22 }, { tcp = 443 }]
TOML
}

# Each address that a guest or a neighbour holds, with the UUID of its row.
held() {
  ovn-nbctl --bare --format=csv --columns=_uuid,addresses,port_security list Logical_Switch_Port \
    -- --columns=_uuid,mac,networks list Logical_Router_Port | sort
  ovn-nbctl --bare --columns=options list DHCP_Options | tr ' ' '\n' | grep ^server_ | sort
}
mac_of() { ovn-nbctl lsp-get-addresses "$1" | cut -d' ' -f1; }
ip_of() { ovn-nbctl lsp-get-addresses "$1" | cut -d' ' -f2; }

plug() {
  ovs-vsctl add-port br-int "tap-$1" -- set Interface "tap-$1" type=dummy "external_ids:iface-id=$1"
  ovn-nbctl --timeout=60 wait-until Logical_Switch_Port "$1" up=true
}
impacts() { kiln plan --json | jq -r '.impacts[]? | "\(.effect): \(.names | join(", "))"'; }

# applied_unchanged: nothing is created or deleted, and every address stays.
applied_unchanged() {
  kiln plan --json > plan.json
  run -1 grep -v ^update <(jq -r '.changes[] | "\(.verb) \(.resource)"' plan.json)
  run -0 apply
  held | diff first -
  assert_converged
}

@test "renames and their reverts keep every row and address" {
  map_physnet public
  cloud edge web web-servers
  run -0 apply
  held > first
  cloud edge front web-servers '' 'moved = "web"'
  applied_unchanged
  cloud core front all-servers 'moved = "edge"' 'moved = "web"' 'moved = "web-servers"'
  applied_unchanged
  cloud core front all-servers
  run -0 kiln plan --detailed-exitcode
  run -0 kiln import --northbound "$OVN_NB_DB" imported.toml
  run -0 kiln plan --detailed-exitcode imported.toml
  cloud edge front web-servers
  applied_unchanged
  cloud edge web web-servers
  applied_unchanged
  run -1 grep kiln-kept-mac <(ovn-nbctl list Logical_Switch_Port -- list Logical_Router_Port)
}

# bats test_tags=smoke
@test "without allocated addresses, a rename keeps the MAC addresses of ports, gateways and DHCP servers" {
  configure <<< $'[switches.s]\nsubnet = "10.0.1.0/24"\nports.a.ip = "10.0.1.5"'
  run -0 apply
  held > first
  configure <<< $'[switches.t]\nmoved = "s"\nsubnet = "10.0.1.0/24"\nports.b = { ip = "10.0.1.5", moved = "s/a" }'
  applied_unchanged
  ovn-nbctl lsp-set-addresses t-b "02:00:00:00:00:99 10.0.1.5"
  applied_unchanged
  run -0 kiln destroy --name shop
  configure <<< $'[switches.s]\n[routers.r.ports.p]\nswitch = "s"\nnetworks = ["10.0.1.1/24"]'
  run -0 apply
  held > first
  configure <<< $'[switches.s]\n[routers.q]\nmoved = "r"\nports.p = { switch = "s", networks = ["10.0.1.1/24"] }'
  applied_unchanged
}

@test "a new port with the former name of another gets other addresses, and keeps them" {
  configure <<< $'[switches.s]\nsubnet = "10.0.1.0/24"\nports.a = {}'
  run -0 apply
  sed -i 's|ports.a = {}|ports.b.moved = "s/a"|' "$file"
  run -0 apply
  sed -i 's|ports.b.*|ports.b = {}\nports.a = {}|' "$file"
  run -0 apply
  [ "$(mac_of s-a)" != "$(mac_of s-b)" ]
  before=$(ovn-nbctl lsp-get-addresses s-a)
  sed -i '/ports.b/d' "$file"
  run -0 apply
  [ "$(ovn-nbctl lsp-get-addresses s-a)" = "$before" ]
}

@test "a new switch with a former name does not get the pins of the renamed one" {
  network() { printf '[switches.%s]\nsubnet = "10.0.%s.0/24"\nrouter = "r"\nports.a = {}\n' "$@"; }
  configure <<< "[routers.r]"$'\n'"$(network s 1)"
  run -0 apply
  run -0 kiln ports --pin
  sed -i 's|^\[switches.s\]|[switches.t]\nmoved = "s"|' "$file"
  run -0 apply
  configure <<< "[routers.r]"$'\n'"$(network t 1; network s 2)"
  run -3 kiln plan
  shows 'kiln.pins:*has kept it since a rename*duplicate-mac'
  run -0 kiln ports --pin
  run -0 apply
  [ "$(mac_of s-a)" != "$(mac_of t-a)" ]
  [ "$(ovn-nbctl get Logical_Router_Port r-s mac)" != "$(ovn-nbctl get Logical_Router_Port r-t mac)" ]
  assert_converged
}

@test "the plan lists a bound port that moves to a switch with another gateway, or loses its subnet" {
  configure <<< $'[routers.r]\n[switches.s]\nsubnet = "10.0.1.0/24"\nrouter = "r"\nports.a = {}'
  run -0 apply
  plug s-a
  configure <<< $'[routers.r]\n[switches.n]\nsubnet = "10.0.1.0/24"\nrouter = "r"\nports.a.name = "s-a"'
  run -0 impacts
  shows 'gateway of 1 bound port: s-a on sandbox (to keep it, set moved = "s" in switch n)'
  configure <<< $'[routers.r]\n[switches.s]\nports.a = {}'
  run -0 impacts
  shows "IP address of 1 bound port: s-a on sandbox (to keep it, set ip = \"$(ip_of s-a)\" in port s/a)"
}

@test "a new port with its former name does not take a protected row" {
  configure <<< $'[switches.s]\nsubnet = "10.0.1.0/24"\nports.db.protect = true'
  run -0 apply
  sed -i 's|ports.db.*|ports.old = { moved = "s/db", name = "s-db", protect = true }|' "$file"
  run -0 apply
  sed -i 's|ports.old.*|ports.db.name = "db-new"|' "$file"
  run ! apply
  [ "$(mac_of s-db)" != "$(mac_of db-new)" ]
  ovn-nbctl get Logical_Switch_Port s-db name
}

@test "a switch keeps its gateway's MAC address when it gets another router" {
  configure <<< $'[routers.r]\n[routers.q]\n[switches.s]\nsubnet = "10.0.1.0/24"\nrouter = "r"\nports.a = {}'
  run -0 apply
  plug s-a
  before=$(ovn-nbctl get Logical_Router_Port r-s mac)
  sed -i 's/router = "r"/router = "q"/' "$file"
  [ -z "$(impacts)" ]
  run -0 apply
  [ "$(ovn-nbctl get Logical_Router_Port q-s mac)" = "$before" ]
  assert_converged
}

# bats test_tags=smoke
@test "the plan lists the bound ports that lose a value, with the key that keeps it" {
  network() { configure <<< $'[routers.r]\n[switches.s]\nrouter = "r"\nports.idle = {}\n'"subnet = \"$1\""$'\n'"$2"; }
  network 10.0.1.0/24 'ports.a = {}'
  run -0 apply
  plug s-a
  network 10.0.1.0/24 'ports.b.moved = "s/a"'
  run -0 kiln plan
  shows 'Losses*s/a loses its binding*to keep it, set name = "s-a" in port s/b'
  run -0 impacts
  shows 'disconnects, 1 bound port: s-a on sandbox (to keep it, set name = "s-a" in port s/b)'
  network 10.0.1.0/24 'ports.b = { moved = "s/a", name = "s-a" }'
  [ -z "$(impacts)" ]
  network 10.0.1.0/24 'ports.a = { mac = "02:00:00:00:00:01", ip = "10.0.1.2" }'
  run -0 impacts
  shows "MAC address of 1 bound port: s-a on sandbox (to keep it, set mac = \"$(mac_of s-a)\" in port s/a)"
  shows "IP address of 1 bound port: s-a on sandbox (to keep it, set ip = \"$(ip_of s-a)\" in port s/a)"
  network 10.0.0.0/23 'ports.a = {}'
  [ "$(impacts)" = 'the plan changes the gateway of 1 bound port: s-a on sandbox (to keep it, set gateway = "10.0.1.1" in switch s)' ]
  network 10.0.0.0/23 $'ports.a = {}\ngateway = "10.0.1.1"'
  [ -z "$(impacts)" ]
  network 10.0.1.0/24 $'ports.a = {}\n[routers.r.ports.s]\nswitch = "s"\nmac = "02:00:00:00:00:01"'
  run -0 impacts
  shows 'gateway of 1 bound port: s-a on sandbox (to keep it, set mac = "02:*" in router port r/s)'
}

@test "a protected security group stays with its rules" {
  configure <<< $'[security-groups.db]\nprotect = true\ningress = [{ tcp = 22 }]'
  run -0 apply
  before=$(ovn-nbctl acl-list db)
  configure <<< ''
  one_way=1 run apply
  shows protected
  [ "$(ovn-nbctl acl-list db)" = "$before" ]
}

@test "a live trace uses the live address of a workload" {
  deployment() {
    cat << TOML
[cluster]
name = "shop"
central-ips = ["127.0.0.1"]
$(northbound "$OVN_NB_DB")
[switches.s]
subnet = "10.0.1.0/24"
ports.server.security-groups = "server"
$1
[security-groups.server]
ingress = [{ from = "s/*", tcp = $2 }]
[security-groups.client]
TOML
  }
  deployment 'ports.a.security-groups = "client"' 22 | grep -v central-ips > "$file"
  run -0 apply
  deployment 'ports.b = { moved = "s/a", security-groups = "client" }' 22 | grep -v central-ips > "$file"
  run -0 apply
  # The node is never contacted.
  deployment 'ports.b.security-groups = "client"' 22 > "$file"
  printf '[ca]\npassphrase = { env = "P" }\n[nodes.n1]\naddress = "127.0.0.2"\n' >> "$file"
  printf '[workloads.vm]\nnode = "n1"\nport = "s/b"\nattach = "tap0"\n' >> "$file"
  run -0 kiln trace --live s/b s/server tcp/22 --json
  shows "$(ip_of s-b)"
  shows '"verdict": "allow'
}
