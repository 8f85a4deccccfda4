#!/usr/bin/env bats
# docs/guides/plans.md: the plan names what it takes away, and `on-loss` refuses it.
# shellcheck disable=SC2016,SC2154 # messages contain backticks; sandbox.bash sets $file

load losses

@test "a bound port loses its binding, addresses, gateway, DHCP, name or filtering" {
  in_use 'switches.b.ports.b1.security-groups = "db"' 'security-groups.db.ingress = [{ tcp = 5432 }]' \
    'switches.a.ports.a2.allowed-addresses = ["10.0.1.99"]'
  edit /ports.a1/d
  loses 'a/a1: its binding'
  edit s/ports.a1/ports.new/ 'switches.a.ports.new.moved = "a/a1"'
  loses 'a/a1: its binding'
  edit '' 'switches.a.ports.a1.enabled = false'
  loses 'a/a1: its binding'
  edit '' 'switches.a.ports.a1.options.requested-chassis = "n9"'
  loses 'a/a1: its binding'
  edit s/10.0.1.11/10.0.1.21/
  loses 'a/a1: its address 10.0.1.11'
  edit /allowed-addresses/d
  loses 'a/a2: its address 10.0.1.99'
  edit /switches.b.router/d
  loses 'b/b1: its gateway 10.0.2.1'
  edit '' 'switches.b.dhcp-options.classless_static_route = ["172.30.0.0/24, 10.0.2.12"]'
  loses 'b/b1: its gateway 10.0.2.1'
  edit '' 'switches.b.dhcp = false'
  loses 'b/b1: DHCP' 'b/b1: its resolver'
  edit '' 'switches.b.ports.b1.dns-name = "other"'
  loses 'b/b1: its DNS name b1.b.internal'
  edit /b1.security-groups/d
  loses 'b/b1: all filtering of inbound traffic'
  edit '' 'security-groups.db.mode = "audit"'
  loses 'b/b1: all filtering of inbound traffic'
}

@test "a router loses its gateway, physical network, next hop or SNAT" {
  in_use
  edit '/uplink/d' 'routers.r = {}'
  loses 'router/r: its last working gateway'
  edit 's/"public"/"pubilc"/'
  loses 'router/r: its last working gateway'
  edit 's/physnet = "public"/&, vlan = 7/'
  loses 'router/r: its physical network public'
  edit 's/gateway = "203.0.113.1"/gateway = "203.0.113.9"/'
  loses 'router/r: its next hop 203.0.113.1'
  edit 's/, snat = "auto"//'
  loses 'router/r: SNAT for 10.0.1.0/24' 'router/r: SNAT for 10.0.2.0/24'
  edit '' 'routers.r.routes.x = { ip-prefix = "10.0.2.8/29", nexthop = "10.0.1.77" }'
  loses 'router/r: its route to b/b1'
  local host
  for host in 1 2; do
    edit '' "routers.r.routes.x = { ip-prefix = '10.0.1.1$host/32', nexthop = '203.0.113.1' }"
    loses "router/r: its route to a/a$host"
  done
  edit '' 'routers.r.routes.x = { ip-prefix = "0.0.0.0/0", nexthop = "10.0.2.77" }'
  loses 'router/r: its next hop 203.0.113.1'
  edit '' 'routers.r.policies.x = { priority = 100, match = "ip4.src == 10.0.1.0/24", action = "reroute", nexthops = ["10.0.2.77"] }'
  loses 'router/r: its next hop for the packets of policy `r/x`'
}

@test "a floating IP or VIP loses its last target, or sole use of its address" {
  in_use 'routers.r.floating-ips."203.0.113.11" = "b/b1"' \
    'load-balancers.l = { router = "r", vips = { "10.0.9.80:80" = "a/a1:80,a/a2:80" } }'
  edit /floating-ips/d
  loses '203.0.113.11: its last target'
  edit 's|= "b/b1"|= "a/idle"|'
  loses '203.0.113.11: its last target'
  edit 's|= "b/b1"|= "a/a1"|; s|,a/a2:80||'
  loses
  edit 's|a/a1:80,a/a2:80|10.0.1.77:80|'
  loses '10.0.9.80: its last target for tcp/80'
  edit '' 'switches.v = { physnet = "public", subnet = "203.0.113.0/24", dns = false, ports.v1.ip = "203.0.113.11" }'
  loses '203.0.113.11: sole use of its address'
}

@test "sound additions, unused objects, rules and repairs are no loss" {
  in_use 'switches.b.ports.b1.security-groups = "db"' 'security-groups.db.ingress = [{ tcp = 5432 }]' \
    'switches.c = { subnet = "10.0.3.0/24", router = "r", ports.c1 = {} }' 'routers.r.floating-ips."203.0.113.13" = "c/c1"'
  edit '/ports.idle/d; /switches.c/d; /floating-ips/d; s/5432/5433/'
  loses
  edit 's/\["sandbox"\]/["sandbox", "n2"]/' 'switches.d = { subnet = "10.0.4.0/24", router = "r", ports.d1 = {} }' \
    'switches.a.ports.a1.security-groups = "db"' 'routers.r.floating-ips."203.0.113.12" = "a/a2"'
  loses
  edit '' 'routers.q.peers = "r"' 'switches.d = { subnet = "10.0.4.0/24", router = "q", ports.d1 = {} }'
  loses
  edit s/ports.a1/ports.new/ 'switches.a.ports.new.moved = "a/a1"' 'switches.a.ports.new.name = "a-a1"'
  loses
  run -0 kiln plan
  shows 'stop resolving: a1.a.internal'
  edit 's/"sandbox"/"n9"/'
  run -7 apply --allow-loss router/r
  edit ''
  loses
}

@test "a router loses its routes only if packets cross it" {
  in_use 'routers.q.peers = "r"' 'switches.d = { subnet = "10.0.4.0/24", router = "q", ports.d1 = {} }'
  edit 's/^routers.q.*/routers.q = {}/'
  loses
  plug d-d1
  loses 'router/q: its route to a/a1' 'router/q: its route to b/b1' 'router/r: its route to d/d1'
}

@test "a new next hop outside OVN is a loss if it takes packets from the default route" {
  in_use
  edit '' 'routers.r.routes.second = { ip-prefix = "0.0.0.0/0", nexthop = "203.0.113.9" }'
  loses 'router/r: its next hop 203.0.113.1'
  edit '' 'routers.r.routes.partner = { ip-prefix = "192.0.2.0/24", nexthop = "203.0.113.9" }'
  loses
  local policy='routers.r.policies.p = { priority = 5, action = "reroute", match = "ip4.src == 10.0.1.0/24'
  edit '' "$policy"'", nexthops = ["203.0.113.9"] }'
  loses "router/r: its next hop for the packets of policy \`r/p\`"
  edit '' "$policy"'", nexthops = ["203.0.113.1"] }'
  loses
  edit '' "$policy"' && ip4.dst == 192.0.2.0/24", nexthops = ["203.0.113.9"] }'
  loses
}

@test "a dynamic address, SNAT of one guest and the mapping of a health check can be lost" {
  in_use 'switches.d = { other-config.subnet = "10.0.5.0/24", ports.d1.addresses = ["02:00:00:00:05:02 dynamic"] }' \
    'load-balancers.l.router = "r"' 'load-balancers.l.health-check = true' 'load-balancers.l.vips."10.0.9.80:80" = "b/b1:80"'
  plug d-d1
  edit s/10.0.5.0/10.0.6.0/
  loses 'd/d1: its address 10.0.5.2'
  edit 's/other-config.subnet/other-config.exclude_ips = "10.0.5.2..10.0.5.9", &/'
  loses 'd/d1: its address 10.0.5.2'
  edit s/05:02/05:22/
  loses 'd/d1: its MAC address 02:00:00:00:05:02'
  edit '' 'load-balancers.l.ip-port-mappings."10.0.2.11" = "b-b9:10.0.2.254"'
  loses '10.0.9.80: its last target for tcp/80'
  local host
  for host in 1 2; do
    edit 's/, snat = "auto"//' "routers.r.nat.n = { type = 'snat', external-ip = '203.0.113.2', logical-ip = '10.0.1.1$host' }"
    loses 'router/r: SNAT for 10.0.1.0/24' 'router/r: SNAT for 10.0.2.0/24'
  done
}

@test "a new appliance may take new networks, but not the default route" {
  in_use
  local appliance='switches.n = { subnet = "10.0.4.0/24", router = "r", ports.fw.ip = "10.0.4.5", ports.n1.ip = "10.0.4.6" }'
  edit '' "$appliance" 'routers.r.routes.x = { ip-prefix = "10.8.0.0/16", nexthop = "10.0.4.5" }' \
    'routers.r.policies.x = { priority = 100, match = "ip4.src == 10.0.4.6", action = "reroute", nexthops = ["10.0.4.5"] }'
  loses
  edit '' "$appliance" 'routers.r.routes.x = { ip-prefix = "0.0.0.0/1", nexthop = "10.0.4.5" }'
  loses 'router/r: its next hop 203.0.113.1'
}

@test "the repair of a manual edit that broke a port is no loss" {
  in_use
  ovn-nbctl lsp-set-addresses a-a1 '02:00:00:00:00:99 10.0.1.99' -- lsp-set-port-security a-a2 '02:00:00:00:00:98 10.0.1.98' \
    -- set DHCP_Options "$(ovn-nbctl get Logical_Switch_Port b-b1 dhcpv4_options)" options:router=10.0.2.99
  loses
}

@test "the backend of a VIP is created again without a loss" {
  in_use 'load-balancers.l = { router = "r", vips = { "10.0.9.80:80" = "10.0.3.11:80" } }'
  edit '' 'switches.c = { subnet = "10.0.3.0/24", router = "r", ports.c1.ip = "10.0.3.11" }'
  loses
}

@test "on-loss refuses until each subject is accepted, also in a saved plan" {
  in_use 'safety.on-loss = "refuse"'
  rows > before
  edit '/ports.a[12]/d'
  kiln plan -o saved.plan | sed -n 4p | grep ^Losses
  run -4 apply
  shows 'a/a1 loses its binding'
  shows 'kiln apply --auto-approve --allow-loss a/a1 --allow-loss a/a2 kiln.toml'
  run -4 apply --allow-loss a/a1 --allow-loss a/a3
  shows "--allow-loss 'a/a3' accepts nothing"
  shows 'a/a2 loses'
  run -4 kiln apply saved.plan
  rows | diff before -
  run -0 kiln apply saved.plan --allow-loss 'a/*'
  assert_converged
}

@test "a saved plan is judged by the ports that are bound when it is applied" {
  in_use 'safety.on-loss = "refuse"'
  edit /ports.idle/d
  kiln plan -o saved.plan
  plug a-idle
  run -4 kiln apply saved.plan
  shows 'a/idle loses its binding'
}

@test "an active gateway does not move to a chassis with a known fault" {
  in_use
  edit 's/"sandbox"/"n9"/' 'switches.a.ports.more = {}'
  run -7 apply
  shows 'there is no chassis n9'
  shows '--allow-loss router/r'
  [ "$(ovn-nbctl --bare --columns=chassis_name list HA_Chassis)" = sandbox ]
  ovn-nbctl get Logical_Switch_Port a-more name
  rows > before
  edit 's/"sandbox"/"n9"/; s/"r"/"q"/; s/routers.r/routers.q/' 'routers.q.moved = "r"'
  run -7 apply
  rows | diff before -
  run -7 apply --allow-loss router/r
  [ "$(ovn-nbctl --bare --columns=chassis_name list HA_Chassis)" = n9 ]
}

@test "a working drop is not replaced with a match that OVN ignores" {
  in_use 'switches.b.acls.ssh = { direction = "to-lport", priority = 1000, match = "tcp.dst == 22", action = "reject" }' \
    'routers.r.policies.no = { priority = 900, match = "ip4.src == $bad && udp.dst == 69", action = "drop" }' \
    'address-sets.bad.addresses = ["10.0.1.12"]'
  rows > before
  local script
  for script in s/tcp.dst/tcp.dport/ 's/acls.ssh/acls.new/; s/== 22/= 22/' s/udp.dst/udp.dport/ /^address-sets/d; do
    edit "$script"
    run -7 apply
    shows 'drops traffic now'
    rows | diff before -
  done
  edit s/tcp.dst/tcp.dport/ 'switches.b.ports.more = {}'
  run -7 apply --allow-loss '*'
  ovn-nbctl get Logical_Switch_Port b-more name
  ovn-nbctl acl-list b | grep -F 'tcp.dst == 22'
  edit /acls.ssh/d
  run -0 apply
}

@test "a check breaks if it needs something that is lost and not accepted" {
  in_use 'safety.on-failed-check = "rollback"' 'checks = [{ from = "a/a1", to = ["b/*", "198.51.100.7"], tcp = 443 }]'
  rows > before
  edit 's/"sandbox"/"n9"/'
  run -4 apply
  shows 'router/r loses its last working gateway'
  edit 's/gateway = "203.0.113.1"/gateway = "203.0.113.9"/'
  run -4 apply
  edit '' 'switches.a.ports.a1.options.requested-chassis = "n9"'
  run -4 apply
  edit s/ports.b1/ports.b9/ 'switches.b.ports.b9.moved = "b/b1"'
  run -4 apply
  shows 'b/b1 loses its binding'
  rows | diff before -
  edit /ports.a2/d
  run -0 apply
  edit '/ports.a2/d; s/ports.b1/ports.b9/' 'switches.b.ports.b9.moved = "b/b1"'
  run -0 apply --allow-loss b/b1
}

@test "a port that leaves the group of a check stays guarded" {
  in_use 'safety.on-failed-check = "refuse"' 'safety.on-loss = "refuse"' \
    'switches.b.ports.b1.security-groups = "db"' 'switches.b.ports.b2.security-groups = "db"' \
    'security-groups.db.ingress = [{ from = "a/a1", tcp = 5432 }]' 'security-groups.ssh.ingress = [{ tcp = 22 }]' \
    'security-groups.none.ingress = []' 'checks = [{ from = "*", to = "@db", tcp = "1-1024", expect = "deny" }]'
  edit '/b1.security/s/db/none/'
  [ "$(kiln plan --json | jq -c .broken_checks)" = '[]' ]
  edit '/b1.security/s/db/ssh/'
  loses
  run -4 apply
  shows 'b/b1*tcp/22'
  shows '--allow-loss b/b1'
  run -0 apply --allow-loss b/b1
}

@test "a check that fails for one port still guards the others" {
  in_use 'safety.on-loss = "refuse"' 'switches.b.ports.b1.security-groups = "db"' \
    'security-groups.db.ingress = [{ from = "a/a1", tcp = 5432 }]'
  edit '' 'checks = [{ from = "a/*", to = "b/b1", tcp = 5432 }]'
  run -1 apply
  add 'safety.on-failed-check = "rollback"'
  sed -i 's|from = "a/a1", tcp = 5432|from = "a/*", tcp = 5433|' "$file"
  run -4 apply
  shows 'a/a1*tcp/5432'
  sed -i s/5433/5432/ "$file"
  run -0 apply
}

protected=('switches.b.ports.b1.security-groups = "db"' 'security-groups.db.ingress = [{ from = "a/*", tcp = 5432 }]'
  'switches.a.ports.a1.security-groups = "web"' 'security-groups.web.ingress = [{ from = "b/b1", tcp = 80 }]'
  'routers.r.floating-ips."203.0.113.11" = "b/b1"' 'load-balancers.l = { router = "r", vips = { "10.0.9.80:80" = "a/a1:80" } }')

# keeps_all SCRIPT: the edit takes protected objects from the configuration, and no row changes.
keeps_all() {
  rows > before
  edit "$1"
  loses
  run -7 apply
  shows protected
  rows | diff before -
}

@test "a protected port keeps its group, name, floating IP and the rules that name it" {
  in_use "${protected[@]}" 'switches.b.ports.b1.protect = true'
  keeps_all '/ports.b1/d; /floating/d; s|{ from = "b/b1".*}||'
  keeps_all '/^switches.b/d; /groups.db/d; /floating/d; s|{ from = "b/b1".*}||'
  add 'switches.a.ports.more = {}'
  run -7 apply
  run -0 ovn-nbctl --bare --columns=records list DNS
  shows b1.b.internal
  shows more.a.internal
}

@test "a protected port keeps its filter and address, and blocks no other tenant and no rule for its subnet" {
  in_use 'switches.b.ports.b1.protect = true' 'switches.b.ports.b1.security-groups = "db"' 'security-groups.db.ingress = []' \
    'switches.a.ports.a1.security-groups = "web"' 'security-groups.web.ingress = [{ from = "10.0.2.0/24", tcp = 22 }]' \
    'routers.o = {}' 'switches.o = { subnet = "10.0.2.0/24", router = "o", ports.o1.ip = "10.0.2.11" }'
  rows > before
  local line
  for line in 'security-groups.db.mode = "audit"' 'switches.b.ports.new.ip = "10.0.2.11"'; do
    edit /ports.b1/d "$line"
    run -7 apply
    rows | diff before -
  done
  edit '/ports.b1/d; /\.o =/d; s/tcp = 22/tcp = 23/'
  [ "$(kiln plan --json | jq -r '.changes[] | select(.verb == "defer").resource' | sort | xargs)" = \
    "address-set/dns_bypass.b logical-switch-port/b/b1 switch-acl/b/dns-bypass.drop" ]
}

@test "a protected switch keeps its gateway, DHCP, names and groups" {
  in_use "${protected[@]}" 'switches.b.protect = true'
  keeps_all '/^switches.b/d; /floating/d; s|{ from = "b/b1".*}||'
  add 'switches.c = { subnet = "10.0.2.0/24", router = "r", ports.c1.name = "b-b1" }'
  run -7 apply
  rows | diff before -
}

@test "a protected router or load balancer stays connected" {
  in_use 'routers.r.protect = true' 'load-balancers.l = { router = "r", protect = true, vips = { "10.0.9.80:80" = "a/a1:80" } }'
  keeps_all /^load-balancers.l/d
  ovn-nbctl --bare --columns=options list Logical_Switch_Port | grep exclude-lb-vips-from-garp
  edit '/^load-balancers/d; /^routers/d; /\.router =/d'
  loses
  run -7 apply
  rows | diff before - | grep '^[<>]' > changed
  run -1 grep -v 'nw:dns/switch\.' changed
  edit /^load-balancers/d 'switches.c = { subnet = "10.0.3.0/24", router = "r" }'
  run -7 apply
  ovn-nbctl get Logical_Router_Port r-c name
}

@test "a protected router holds no rule of a group, and gets no twin" {
  in_use 'routers.r.protect = true' 'switches.b.ports.b1.security-groups = "db"' \
    'security-groups.db.ingress = [{ from = "a/*", tcp = 5432 }]'
  rows > before
  edit '/^routers/d; s/router = "r"/router = "q"/' 'routers.q = {}'
  run -7 apply
  shows 'for a rename, set `moved`'
  rows | diff before -
  edit '/^routers/d; /\.router =/d; s/5432/5433/'
  run -7 apply
  run -0 ovn-nbctl acl-list db
  [[ $output == *5433* && $output != *5432* ]]
}

@test "a router still answers ARP for an address that one of two load balancers gives up" {
  in_use 'load-balancers.t = { router = "r", vips = { "203.0.113.80:53" = "a/a1:53" } }' \
    'load-balancers.u = { router = "r", protocol = "udp", vips = { "203.0.113.80:53" = "a/a1:53", "203.0.113.81:53" = "a/a2:53" } }'
  edit '/^load-balancers.u/s|"203.0.113.80:53" = "a/a1:53", ||'
  loses '203.0.113.80: its last target for udp/53'
  run -0 apply
  ovn-nbctl --wait=sb sync
  ovn-sbctl --bare --columns=addresses list Address_Set | grep -F 203.0.113.80
  assert_converged
}
