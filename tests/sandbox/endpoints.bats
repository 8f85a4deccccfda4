#!/usr/bin/env bats
# Checks name the same endpoints and protocols as rules.
# shellcheck disable=SC2016,SC2154 # `$` starts an address set; sandbox.bash sets $file

load sandbox
load two_subnets # for `add`

setup() {
  own_directory
  add 'cluster.name = "lab"' 'defaults.switch = { router = "r", dns-servers = "192.0.2.53" }' \
    'address-sets.offices.addresses = ["198.51.100.0/24", "192.0.2.7", "2001:db8:a::/48"]' \
    'switches.a = { subnet = ["10.0.1.0/24", "2001:db8:1::/64"], ports."pc[1-2]" = {} }' \
    'switches.b = { subnet = ["10.0.2.0/24", "2001:db8:2::/64"], ports.db.security-groups = "db" }' \
    'security-groups.db.ingress = [{ from = "$offices", tcp = 22 }, { from = "outside", tcp = 443 }, { from = "a/*", icmp = 8 }, { except = "a/pc1", tcp = 53, udp = 53 }]' \
    'load-balancers.ns = { router = "r", protocol = ["tcp", "udp"], vips."10.0.9.53:53" = "b/db", dns-name = "ns" }' \
    '[[routers.r.uplink]]' 'physnet = "public"' 'address = ["203.0.113.2/24", "2001:db8:f::2/64"]' 'gateway = ["203.0.113.1", "2001:db8:f::1"]' \
    'nodes = "n1"' 'snat = "auto"' 'inbound = ["10.0.2.0/24", "2001:db8:2::/64"]' 'outbound = "2001:db8:1::/64"'
}

# only VERDICT CHECK...: of the two expectations, each check meets this one and fails the other.
only() {
  local keys expect
  for keys in "${@:2}"; do
    for expect in allow deny; do add '[[checks]]' "name = '$expect $keys'" "${keys//; /$'\n'}" "expect = '$expect'"; done
  done
  run -1 --separate-stderr kiln test --ovn 25.03 --json
  diff <(jq -r '.checks[] | select(.passed) | .name' <<< "$output") <(for keys in "${@:2}"; do echo "$1 $keys"; done)
}

@test "traffic that the new endpoints and protocols allow" {
  only allow 'from = "$offices"; to = "b/db"; tcp = 22' 'from = "outside"; except = ["10.0.0.0/8", "2001:db8::/46"]; to = "b/db"; tcp = 443' \
    'from = "a/*"; to = "b/db"; icmp = 8' 'from = "a/pc2"; to = "load-balancer/ns"; tcp = 53; udp = 53' \
    'from = "a/pc1"; to = "$offices"; tcp = 80; udp = 123; icmp = "echo-request"' 'from = "a/pc1"; resolve = "ns.b.internal"'
}

@test "traffic that they deny" {
  only deny 'from = "*"; except = "$offices"; to = "b/db"; tcp = 22' 'from = "*"; except = "outside"; to = "b/db"; tcp = 443' \
    'from = "a/*"; to = "b/db"; icmp = 128' 'from = "a/pc1"; to = ["b/db", "load-balancer/ns"]; tcp = 53' \
    'from = "outside"; to = "a/*"; tcp = "1-65535"; udp = "1-65535"; icmp = true'
}

@test "a private VIP in an outbound network stays private" {
  sed -i 's/vips."10.0.9.53:53"/vips."[2001:db8:1::53]:53"/' "$file"
  only deny 'from = "outside"; to = "load-balancer/ns"; tcp = 53'
}

@test "a protected table can lose one of its rows, and keeps all when it is removed" {
  sed -i 's/dns-name = "ns"/protect = true/; 1a address-sets.offices.protect = true' "$file"
  cp "$file" both.toml
  kiln sandbox up --ovn 25.03
  rows() { kiln plan --sandbox --json | jq -r --arg verb "$1" '.changes[] | select(.verb == $verb) | .resource' | grep -E '^(address-set/offices|load-balancer/)' | sort | xargs; }
  kiln apply --sandbox --auto-approve
  sed -i 's/"198.51.100.0.24", "192.0.2.7", //; s/\["tcp", "udp"\]/"udp"/' "$file"
  [ "$(rows remove)" = "address-set/offices.ip6 load-balancer/ns+udp" ]
  [ -z "$(rows defer)" ]
  sed '/^address-sets/d; /^load-balancers/d; s/{ from = "$offices", tcp = 22 }, //' both.toml > "$file"
  [ "$(rows defer)" = "address-set/offices address-set/offices.ip6 load-balancer/ns load-balancer/ns+udp" ]
}

@test "a trace can start outside" {
  run -0 kiln trace --ovn 25.03 outside b/db tcp/443
  shows "allowed by ACL db/ingress.tcp:443.from:outside"
}
