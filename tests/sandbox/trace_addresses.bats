#!/usr/bin/env bats
# A trace between names covers the addresses that a check covers.
# shellcheck disable=SC2154 # sandbox.bash sets $file

load sandbox
load two_subnets # for `add`

setup() {
  own_directory
  add 'cluster.name = "lab"' 'routers.r = {}' \
    'switches.a = { subnet = ["10.0.1.0/24", "fd00:1::/64"], router = "r", ports.pc = {} }' \
    'switches.b = { subnet = ["10.0.2.0/24", "fd00:2::/64"], router = "r", ports.db = { ip = ["10.0.2.5", "fd00:2::5"], security-groups = "db" } }' \
    'security-groups.db.ingress = [{ from = "::/0", tcp = 22 }, { from = "0.0.0.0/0", tcp = 80 }, { tcp = 443 }]'
}

# verdicts ARGUMENTS...: the target and the verdict of the first connection, and of the others.
verdicts() { kiln trace --json "$@" | jq -r '[., .others[] | "\(.to_address) \(.verdict)"] | join(", ")'; }

@test "a trace shows the other IP version where its verdict differs" {
  run -0 kiln trace a/pc b/db tcp/22
  shows "denied*Other connections between these ends differ:*fd00:2::5*allowed by ACL db/"
  [ "$(verdicts a/pc b/db tcp/80)" = "10.0.2.5 allow, fd00:2::5 deny" ]
  [ "$(verdicts a/pc b/db tcp/443)" = "10.0.2.5 allow" ]
  [ "$(verdicts -6 a/pc b/db tcp/22)" = "fd00:2::5 allow" ]
  [ "$(verdicts a/pc b/db tcp/22 --ipv4)" = "10.0.2.5 deny" ]
  run -64 kiln trace -6 a/pc 10.0.2.5 tcp/22
  shows "10.0.2.5? has no IPv6 address"
}

@test "a trace covers each VIP of a load balancer" {
  add 'load-balancers.l = { router = "r", vips = { "10.0.9.1:80" = "10.0.2.5:80", "[fd00:9::1]:80" = "[fd00:2::5]:80" } }'
  [ "$(verdicts a/pc load-balancer/l tcp/80)" = "10.0.9.1 allow, fd00:9::1 deny" ]
}

@test "a trace shows that link-local addresses get around a rule for IPv4" {
  add 'switches.s = { subnet = "10.0.3.0/24", ports."s[1-2]" = { ip = "10.0.3.{n+10}", port-security = false } }'
  sed -i 's/^switches.s = {/& acls.no = { direction = "to-lport", priority = 9, match = "ip4 \&\& tcp.dst == 22", action = "drop" },/' "$file"
  [[ $(verdicts s/s1 s/s2 tcp/22) == "10.0.3.12 deny, fe80::"*" allow" ]]
}
