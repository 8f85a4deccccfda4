#!/usr/bin/env bats
# Where Open vSwitch cannot carry out what OVN asks for, that is never taken for a denial.
# shellcheck disable=SC2154 # sandbox.bash sets $file and $root

load sandbox

setup() { own_directory; }

@test "a drop by the recirculation limit is not a denial, and other probes keep their verdicts" {
  cp "$root/examples/checks.toml" "$file"
  cat >> "$file" << 'TOML'
[port-groups.web.acls.stateful]
direction = "to-lport"
priority = 1000
match = "outport == @web && ip"
action = "allow-related"
[[checks]]
from = "web/web1"
to = "203.0.113.11"
tcp = 443
expect = "deny"
TOML
  run -1 kiln test --ovn 25.03
  shows "203.0.113.11 tcp/443 allowed by ACL web/stateful*4 checks passed, 1 failed"
}

# bats test_tags=extended
@test "a flow that Open vSwitch refuses ends the test with the reason" {
  cp "$root/examples/checks.toml" "$file"
  cat >> "$file" << 'TOML'
[port-groups.web.acls.invalid]
direction = "to-lport"
priority = 10
match = "outport == @web && udp && ct.inv"
action = "drop"
TOML
  kiln sandbox fetch --ovn 26.03
  run -1 timeout 120 "$KILN" test --ovn 26.03
  shows "Open vSwitch refuses a flow of this network (OFPBAC_MATCH_INCONSISTENT)"
}
