#!/usr/bin/env bats
# Replies whose fate depends on the target's node, or on the connections that it has made before.
# shellcheck disable=SC2154 # sandbox.bash sets $file and $releases

load sandbox
load two_subnets

setup() {
  own_directory
  two_subnets > "$file"
  add "$uplink"
}

commit() { git init -q && git add "$file" && git -c user.name=test -c user.email=test@example.org commit -qm "Before"; }

floating='routers.r.floating-ips."203.0.113.11" = "b/b1"'
forward='routers.r.forwards."203.0.113.2:8443" = "10.0.2.11:443"'
through_floating_ip='checks = [{ from = "a/a1", to = "203.0.113.11", tcp = 443 }]'
policy() { add "routers.r.policies.p = { priority = 100, match = '$1', action = '${2:-drop}' }"; }

@test "a policy on the source of a reply to a VIP's address applies only off the gateway" {
  add "$floating" "$through_floating_ip"
  policy 'ip4.src == 10.0.2.11 && tcp'
  run -1 kiln test
  shows "dropped by policy r/p"
  commit
  add "$forward"
  run -1 kiln test --since HEAD
  shows "it works with both ends on the gateway node*but not with*the target on another node*dropped by policy r/p"
  shows "+ a/a1 → 203.0.113.11: all tcp, depending on the nodes of the ends"
  run -1 kiln test --format=html
  shows "<td>all udp<br>icmp<br>all tcp (some)</td>"
}

@test "a policy that treats both forms of that reply alike is decided" {
  add "$floating" "$forward" "$through_floating_ip"
  cp "$file" plain
  for match in 'ip4.src == 10.0.2.11 && udp' 'ip4.src == 10.0.2.11 && ip4.dst == 10.0.9.0/24' 'tcp.src == 22'; do
    cp plain "$file"
    policy "$match"
    run -0 kiln test
  done
  cp plain "$file"
  policy 'ip4.src == 10.0.2.11' allow
  run -0 kiln test
}

@test "a policy below one that decides both forms of that reply does not count" {
  add "$floating" "$forward" "$through_floating_ip" \
    'routers.r.policies.q = { priority = 300, match = "ip4.dst == 203.0.113.0/24", action = "allow" }'
  policy 'ip4.src == 10.0.2.11'
  run -0 kiln test
}

@test "a policy does not see the reply of a hairpin" {
  add 'load-balancers.l = { router = "r", vips = { "10.9.9.9:80" = "10.0.2.11:80" } }' \
    'checks = [{ from = "b/b1", to = "10.9.9.9", tcp = 80 }]'
  policy 'ip4.src == 10.0.2.11'
  run -0 kiln test
}

@test "a source route takes that reply off the gateway only if it is the longest match" {
  add "$floating" "$forward" "$through_floating_ip" \
    'routers.r.routes.s = { ip-prefix = "10.0.2.0/24", nexthop = "203.0.113.9", policy = "src-ip" }'
  run -0 kiln test
  sed -i 's|ip-prefix = "10.0.2.0/24"|ip-prefix = "10.0.2.0/28"|' "$file"
  run -1 kiln test
  shows "it works with both ends on the gateway node*but not with*the target on another node*the reply did not come back"
}

@test "a source that a backend's hairpin also has is undecided, whatever else is probed" {
  add "$floating" 'load-balancers.l.vips."203.0.113.2:8443" = "10.0.2.11:443"' 'switches.b.load-balancers = ["l"]'
  cp "$file" plain
  for other in "" '{ from = "b/b1", to = "203.0.113.2", tcp = 8443 }'; do
    cp plain "$file"
    add "checks = [{ from = 'a/a1', to = '203.0.113.11', tcp = 443 }, { from = 'a/a1', to = '203.0.113.11', tcp = 22 }, $other]"
    run -1 kiln test
    shows "once b/b1 has reached itself through load balancer l*hairpin_snat_ip* passed, 1 failed, 1 of them undecided"
  done
  add 'load-balancers.l.options.hairpin_snat_ip = "192.0.0.8"'
  run -0 kiln test
}

@test "a backend of load balancers with and without skip_snat is undecided, but only through the gateway port" {
  results() { kiln test --json 2> /dev/null | jq -r '[.checks[].result] | join(" ")'; }
  add 'routers.r.load-balancers = ["plain", "skips"]' 'load-balancers.skips.options.skip_snat = "true"' \
    'load-balancers.plain.vips = { "203.0.113.80:443" = "10.0.2.11:443", "203.0.113.80:22" = "10.0.2.11:22" }' \
    'checks = [{ from = "198.51.100.7", to = "203.0.113.80", tcp = 443 },' \
    '  { from = "198.51.100.7", to = "203.0.113.81", tcp = 443, expect = "deny" },' \
    '  { from = "198.51.100.7", to = "203.0.113.80", tcp = 22 }, { from = "a/a1", to = "b/b1", tcp = 443 }]'
  cp "$file" plain
  add 'load-balancers.skips.vips."203.0.113.81:443" = "10.0.2.11:443"'
  [ "$(results)" = "undecided undecided passed passed" ]
  run -1 kiln test
  shows "with ?skip_snat?, replies of*share the backend 10.0.2.11:443, but only the first has ?skip_snat?"
  cp plain "$file"
  add 'load-balancers.skips.vips."203.0.113.81" = "10.0.2.11"'
  [ "$(results)" = "undecided undecided undecided passed" ]
  cp plain "$file"
  add 'load-balancers.skips.vips."203.0.113.81:443" = "10.0.2.11:8443"'
  [ "$(results)" = "passed passed passed passed" ]
}

# bats test_tags=each-release
@test "a security group admits the source of a hairpin only from its own ports" {
  add "$forward" 'switches.b.ports.b1.security-groups = "web"' 'security-groups.web.ingress = [{ from = "@web", tcp = 443 }]'
  add 'checks = [{ from = "b/b1", to = "203.0.113.2", tcp = 8443 },' \
    '  { from = "192.0.0.8", to = "203.0.113.2", tcp = 8443, expect = "deny" }]'
  for release in "${releases[@]}"; do
    run -0 kiln test -v --ovn "$release"
    shows "192.0.0.8 → *dropped by ACL web/ingress.drop"
  done
}

@test "no outside host stands for the source of a hairpin" {
  add "$forward" 'switches.b.ports.b1.security-groups = "web"' \
    'security-groups.web.ingress = [{ from = "@web", tcp = 7946 }, { tcp = 443 }]' \
    'checks = [{ from = "192.0.0.0/24", to = "203.0.113.2", tcp = 8443 }, { from = "b/b1", to = "203.0.113.2", tcp = 8443 }]'
  run -0 kiln test
}
