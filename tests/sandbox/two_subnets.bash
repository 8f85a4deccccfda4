# shellcheck shell=bash disable=SC2034,SC2154 # scenarios use $uplink; sandbox.bash sets $file
# A small network in dotted keys, so that a scenario can add any line to it.

two_subnets() {
  cat << 'TOML'
cluster.name = "lab"
switches.a.subnet = "10.0.1.0/24"
switches.a.router = "r"
switches.a.ports.a1.ip = "10.0.1.11"
switches.b.subnet = "10.0.2.0/24"
switches.b.router = "r"
switches.b.ports.b1.ip = "10.0.2.11"
routers.r.enabled = true
TOML
}

uplink='routers.r.uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["sandbox"], snat = "auto" }]'

commit() { git init -q && git add "$file" && git -c user.name=t -c user.email=t@example.org commit -qm before; }
add() { printf '%s\n' "$@" >> "$file"; }
# acl SWITCH NAME DIRECTION PRIORITY MATCH ACTION
acl() { printf "switches.%s.acls.%s = { direction = '%s', priority = %s, match = '%s', action = '%s' }\n" "$@" >> "$file"; }
