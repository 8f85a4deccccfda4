#!/usr/bin/env bats
# What `kiln test` and `kiln trace` print.
# shellcheck disable=SC2016,SC2154 # matches contain `$`; sandbox.bash sets $file and $root

load sandbox

setup() {
  own_directory
  cp "$root/examples/checks.toml" "$file"
}

@test "the JSON of a run with failures, rejected rows and changes fits the schema" {
  git init -q
  git add "$file"
  git -c user.name=t -c user.email=t@example.org commit -qm networks
  sed -i 's/tcp.dst == 5432/tcp.dst == 22/' "$file"
  cat >> "$file" << 'TOML'
[[checks]]
from = "198.51.100.7"
to = ["web/web1", "10.0.2.77"]
icmp = true

[port-groups.db.acls]
unknown = { direction = "to-lport", priority = 9, match = "ip4.src == $nowhere", action = "drop" }
port = { direction = "to-lport", priority = 1001, match = "outport == @db && udp.src == 53", action = "allow" }
TOML
  run -1 kiln test --since HEAD --down n2 --json-into result.json
  python3 - "$root/schemas/test.schema.json" << 'PYTHON'
import json, sys, jsonschema
result = json.load(open("result.json"))
jsonschema.validate(result, json.load(open(sys.argv[1])))
probes = [probe for check in result["checks"] for probe in check["probes"]]
assert all(result[key] for key in ("down", "rejected", "newly_allowed", "newly_denied")), result
assert all(any(probe[key] for probe in probes) for key in ("via", "fields", "decided_by")), probes
PYTHON
}

@test "a trace ends with its cause, without repeating the details" {
  run -0 kiln trace web/web1 db/db1 tcp/22
  [ "${lines[-1]}" = "denied: the request did not arrive; dropped by ACL db/default" ]
}

@test "a path names only the NAT rules that translate its connection" {
  cp "$root/examples/cloud.toml" "$file"
  nat_rules() { kiln trace "$@" | awk '$1 == "NAT" { print $3 }' | xargs; }
  # Both subnets and the port forward share the uplink's address.
  [ "$(nat_rules web/web2 198.51.100.7 tcp/443 -4)" = "edge/uplink.10.0.1.0_24 edge/uplink.10.0.1.0_24" ]
  [ "$(nat_rules db/db1 198.51.100.7 tcp/443)" = "edge/uplink.10.0.2.0_24 edge/uplink.10.0.2.0_24" ]
  run -0 kiln trace 198.51.100.7 203.0.113.2 tcp/8443
  [[ $output != *"NAT rule"* ]]
  run -0 kiln trace 198.51.100.7 203.0.113.11 tcp/443
  shows "Request:*NAT rule*external 203.0.113.11*arrives at web/web1"
}

@test "the load balancer is the cause, not an SNAT rule on the same path" {
  # On the router, it would keep SNAT from the later datagrams.
  sed -i 's/10.0.1.11:8443,10.0.1.12:8443/198.51.100.9:8443/; /^\[routers.edge\]/{n;d}' "$file"
  printf '[load-balancers.shop]\nprotocol = "udp"\n' >> "$file"
  run -0 kiln trace web/web2 203.0.113.80 udp/443
  shows "NAT rule edge/web*allowed by load balancer shop"
}

@test "the matrix tells untested traffic from denied traffic" {
  run -0 kiln test --format html
  [[ $(grep '<th scope="row">outside' <<< "$output") == *'<small>none</small>'*'<td><small>not tested</small></td>'* ]]
}

@test "the matrix names the address through which a group is reachable, and has no row for that address" {
  cat > "$file" << 'TOML'
cluster.name = "shop"
security-groups.web.ingress = [{ tcp = 443 }]
switches.web = { subnet = "10.0.1.0/24", router = "edge", ports.web1.security-groups = "web" }
[routers.edge]
uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]
floating-ips = { "203.0.113.80" = "web/web1" }
TOML
  run -0 kiln test --format html
  shows '<th scope="col">203.0.113.80<*<th scope="row">outside</th>*<td>only via 203.0.113.80</td>'
  [[ $output != *'<th scope="row">203.0.113.80'* ]]
}

@test "a ping between ports is refused with the form that takes ports" {
  printf '[[checks]]\nping = { from = "web/web1", to = "@db" }\n' >> "$file"
  run -3 kiln test
  shows 'not a workload*replace it with `from`, `to` and icmp = true'
}
