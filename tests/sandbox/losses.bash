# shellcheck shell=bash disable=SC2154 # sandbox.bash sets $file
# A network with bound ports and an active gateway, and the losses of its edits.

load sandbox
load two_subnets

# in_use [LINE…]: applies the network with these further lines, and binds a1, a2 and b1.
in_use() {
  existing_ovn
  map_physnet public
  cat > "$file" << TOML
cluster.name = "nw"
northbound.remote = "$OVN_NB_DB"
southbound.remote = "$OVN_SB_DB"
safety.max-delete = 99
switches.a.subnet = "10.0.1.0/24"
switches.a.router = "r"
switches.a.ports.a1.ip = "10.0.1.11"
switches.a.ports.a2.ip = "10.0.1.12"
switches.a.ports.idle.ip = "10.0.1.13"
switches.b.subnet = "10.0.2.0/24"
switches.b.router = "r"
switches.b.ports.b1.ip = "10.0.2.11"
routers.r.uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["sandbox"], snat = "auto" }]
TOML
  add "$@"
  apply > /dev/null
  plug a-a1 a-a2 b-b1
  cp "$file" base.toml
}

plug() {
  local port
  for port in "$@"; do
    ovs-vsctl add-port br-int "tap-$port" -- set Interface "tap-$port" type=dummy "external_ids:iface-id=$port"
    ovn-nbctl --timeout=60 wait-until Logical_Switch_Port "$port" up=true
  done
}

# edit SCRIPT [LINE…]: the applied configuration, changed by sed and with more lines.
edit() {
  sed "$1" base.toml > "$file"
  [ $# = 1 ] || add "${@:2}"
}

# loses [TEXT…]: the plan has exactly these losses, as "SUBJECT: WHAT".
loses() {
  kiln plan --json > plan.json
  diff <([ $# = 0 ] || printf '%s\n' "$@" | sort) <(jq -r '.losses[] | "\(.subject): \(.loses)"' plan.json | sort)
}

rows() {
  local table
  for table in Logical_Switch Logical_Switch_Port Logical_Router Logical_Router_Port ACL Port_Group DHCP_Options DNS NAT \
    HA_Chassis Load_Balancer Load_Balancer_Group Logical_Router_Policy Logical_Router_Static_Route; do
    ovsdb-client dump --no-headings --format=csv "$OVN_NB_DB" OVN_Northbound "$table" | sort
  done
}
