# shellcheck shell=bash disable=SC2154
#
# Values that kiln converts for OVN have the intended effect: typed DHCP options, and the removal of a VLAN.

load sandbox
load three_ways

setup() {
  existing_ovn
  printf '[cluster]\nname = "shop"\n' > "$file"
}

hex() { printf %s "$1" | od -An -v -tx1 | tr -d ' \n'; }
offered() { grep -qx "$1" <<< "$output"; }
offer() { "$root/tests/sandbox/dhcp_discover.py" "$TMPDIR/vm" 02:00:00:00:01:01; }

# dhcp_network HOSTNAME: the remaining options of the set come from stdin.
dhcp_network() {
  cat - > options
  cat - options > "$file" << TOML
[cluster]
name = "shop"

[switches.web.ports.vm]
addresses = ["02:00:00:00:01:01 10.0.1.11"]
dhcpv4-options = "web"
options = { hostname = $1 }

[dhcp-options.web]
cidr = "10.0.1.0/24"

[dhcp-options.web.options]
server_id = "10.0.1.1"
server_mac = "02:00:00:00:01:fe"
TOML
}

@test "typed DHCP values reach the client, and equal the same values in OVN's syntax" {
  dhcp_network '"vm1"' << 'TOML'
lease_time = 4294967295
T2 = 3000
mtu = 1400
ip_forward_enable = false
router = "10.0.1.1"
dns_server = ["10.0.1.2", "10.0.1.3"]
ntp_server = "10.0.1.4, 10.0.1.5"
domain_name = "example.org"
domain_search_list = ["a.test", "b.org"]
classless_static_route = ["10.9.0.0/16, 10.0.1.9", "0.0.0.0/0, 10.0.1.1"]
tftp_server = "boot.test"
path_prefix = 'a\b "c"'
TOML
  run -0 apply --sandbox
  ovs-vsctl add-port br-int vm -- set Interface vm type=dummy external_ids:iface-id=web-vm "options:pstream=punix:$TMPDIR/vm"
  ovn-nbctl --timeout=30 wait-until Logical_Switch_Port web-vm up=true
  ovn-nbctl --timeout=30 --wait=hv sync
  eventually 20 offer
  run -0 offer
  for option in 51=ffffffff 59=00000bb8 26=0578 19=00 3=0a000101 6=0a0001020a000103 42=0a0001040a000105 \
    "12=$(hex vm1)" "15=$(hex example.org)" "66=$(hex boot.test)" "210=$(hex 'a\b "c"')" \
    "119=016104$(hex test)00016203$(hex org)00" 121=100a090a000109000a000101; do
    offered "$option"
  done
  run -0 kiln plan --sandbox --detailed-exitcode

  dhcp_network "'\"vm1\"'" << 'TOML'
lease_time = "4294967295"
T2 = "3000"
mtu = "1400"
ip_forward_enable = "0"
router = "10.0.1.1"
dns_server = "{10.0.1.2, 10.0.1.3}"
ntp_server = "{10.0.1.4, 10.0.1.5}"
domain_name = '"example.org"'
domain_search_list = '"a.test,b.org"'
classless_static_route = "{10.9.0.0/16, 10.0.1.9, 0.0.0.0/0, 10.0.1.1}"
tftp_server = '"boot.test"'
path_prefix = '"a\\b \"c\""'
TOML
  run -0 kiln plan --sandbox --detailed-exitcode

  run -0 kiln import --northbound "$OVN_NB_DB" --name shop imported.toml
  grep -q example.org imported.toml
  run -0 kiln plan --detailed-exitcode imported.toml
}

@test "a VIP without backends is applied and imported" {
  cat >> "$file" << 'TOML'
[switches.web]
load-balancers = ["web"]
[load-balancers.web]
vips = { "10.8.0.1:80" = "10.0.1.5:80, 10.0.1.6:80", "[fd00::1]:80" = "" }
selection-fields = ["ip_src", "ipv6_src"]
TOML
  run -0 apply --sandbox
  ovn-nbctl --timeout=30 --wait=sb sync
  run -0 ovn-sbctl lflow-list web
  shows "backends=10.0.1.5:80,10.0.1.6:80"
  run -0 kiln import --northbound "$OVN_NB_DB" --name shop imported.toml
  run -0 kiln plan --detailed-exitcode imported.toml
}

@test "import leaves out a port whose port security OVN does not enforce" {
  ovn-nbctl ls-add web -- lsp-add web vm -- lsp-set-addresses vm dynamic -- set Logical_Switch_Port vm port_security=dynamic
  run -0 kiln import --northbound "$OVN_NB_DB" --name shop imported.toml
  grep -q 'stays unmanaged.*vm' imported.toml
}

@test "removing tag-request takes the port out of its VLAN" {
  cat >> "$file" << 'TOML'
[switches.lan.ports.wire]
type = "localnet"
addresses = ["unknown"]
options = { network_name = "lan" }
tag-request = 100
TOML
  run -0 apply --sandbox
  ovn-nbctl --timeout=30 --wait=sb sync
  [ "$(ovn-sbctl get Port_Binding lan-wire tag)" = 100 ]
  sed -i /tag-request/d "$file"
  run -0 apply --sandbox
  ovn-nbctl --timeout=30 --wait=sb sync
  [ "$(ovn-sbctl get Port_Binding lan-wire tag)" = "[]" ]
  run -0 kiln plan --sandbox --detailed-exitcode
}
