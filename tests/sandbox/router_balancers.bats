#!/usr/bin/env bats
# A router applies its load balancers only on the gateway chassis.
# shellcheck disable=SC2154 # sandbox.bash sets $file and $root

load sandbox
load two_subnets

setup() { own_directory; }

# balance VIP BACKEND
balance() {
  two_subnets > "$file"
  add "$uplink" 'routers.r.load-balancers = ["l"]' "load-balancers.l.vips.'$1:443' = '$2:443'"
}
check() { add "checks = [{ from = '$1', to = '$2', tcp = 443, expect = '$3' }]"; }

@test "a denial fails if the request of another node comes back to the gateway" {
  for vip in 203.0.113.2 198.18.0.80; do
    balance "$vip" 10.0.2.11
    acl b x to-lport 100 'ip4.src == 10.0.1.0/24' drop
    check 'a/*' b/b1 deny
    run -1 kiln test
    shows "via $vip*partly allowed: it is denied with both ends on the gateway node sandbox, but allowed with the source on another node"
    add 'switches.a.load-balancers = ["l"]'
    run -0 kiln test
  done
}

@test "a denial fails if a port has the address of the VIP" {
  balance 10.0.2.11 10.0.2.12
  add 'switches.b.ports.b2.ip = "10.0.2.12"'
  check a/a1 b/b1 deny
  run -1 kiln test
  shows "partly allowed: it is denied with*but allowed with the source on another node"
}

@test "the uplink decides for an outside host, although the router has another physical network" {
  balance 203.0.113.80 10.0.2.11
  add 'switches.v = { subnet = "10.0.3.0/24", router = "r", physnet = "tenants", vlan = 30, ports.v1 = {} }'
  check 198.51.100.7 203.0.113.80 allow
  run -0 kiln test
}

@test "a denial is decided if that request does not come back, or a rule drops it in every form" {
  for vip in 203.0.113.80 10.9.9.9; do
    balance "$vip" 10.0.2.11
    add 'switches.apart = { subnet = "203.0.113.0/24", ports.p.ip = "203.0.113.80" }'
    check a/a1 b/b1 deny
    acl b x to-lport 100 'ip4.src == 10.0.1.0/24' drop
    run -0 kiln test
  done
  balance 203.0.113.2 10.0.2.11
  acl b x to-lport 100 'tcp.dst == 443' drop
  check '*' b/b1 deny
  run -0 kiln test
}

@test "a connection whose later segments leave without SNAT is partly allowed" {
  two_subnets > "$file"
  add "$uplink" 'load-balancers.l = { router = "r", vips = { "10.9.9.9:443" = "198.51.100.9:443" } }'
  check a/a1 10.9.9.9 allow
  run -1 kiln test --ovn 25.03
  shows "partly allowed: the SYN came from 203.0.113.2 port*a later segment from 10.0.1.11"
  sed -i 's/tcp = /udp = /; s/^load-balancers.l = {/& protocol = "udp",/' "$file"
  run -1 kiln test --ovn 25.03
  shows "partly allowed: the first request came from 203.0.113.2 port*the next one from 10.0.1.11"
}

@test "a connection that works only from the gateway is partly allowed, unless it comes from outside" {
  balance 203.0.113.80 198.51.100.9
  add 'load-balancers.l.protocol = "udp"' 'checks = [{ from = "a/a1", to = "203.0.113.80", udp = 443 }]'
  run -1 kiln test
  shows "it works with the source on the gateway node sandbox, but not with the source on a node without a gateway"
  balance 203.0.113.80 10.0.2.11
  check 198.51.100.7 203.0.113.80 allow
  run -0 kiln test
}

@test "a trace ends although the request would loop without its translation" {
  cp "$root/examples/bgp.toml" "$file"
  run -0 kiln trace ls1/vm1 203.0.113.80 tcp/80
  shows "load balancer web*selects a backend*ls1/vm2"
}
