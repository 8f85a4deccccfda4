# shellcheck shell=bash disable=SC2154
#
# docs/guides/acls.md on real hosts: what an ACL drops does not come through, and what one allows does.
# bats file_tags=often

# shellcheck source=common.bash
load common

setup_file() {
  lab_deployed
  sed -i '/^\[\[checks\]\]/,/^$/d' "$file"
  cp "$file" base.toml
}
teardown_file() { lab_teardown; }
setup() { the_file; }

pings() { on n1 ip netns exec vm1 ping -c 1 -W 1 172.16.255.22; }
pings_not() { ! pings; }

# policy CLIENT: vm2 hears nobody but the addresses of the set.
policy() {
  cp base.toml "$file"
  cat >> "$file" <<TOML

[address-sets.clients]
addresses = ["$1"]

[port-groups.db]
ports = ["ls1/vm2"]

[port-groups.db.acls.clients]
direction = "to-lport"
priority = 1000
match = "outport == @db && ip4.src == \$clients"
action = "allow-related"

[port-groups.db.acls.nobody-else]
direction = "to-lport"
priority = 900
match = "outport == @db && ip"
action = "drop"
TOML
}

@test "what no ACL allows does not come through" {
  pings
  policy 172.16.255.99
  run -0 apply
  eventually 30 pings_not
  assert_converged
  run -0 kiln status "$file"
  shows ": healthy"
}

@test "an address that comes into the set is let through, and nothing else is written" {
  policy 172.16.255.11
  run -0 kiln plan "$file"
  shows "1 to update"
  run -0 apply
  eventually 30 pings
  assert_converged
}

@test "a ping that an ACL of the file stops says so" {
  policy 172.16.255.99
  printf '\n[[checks]]\nping = { from = "vm1", to = "vm2" }\n' >> "$file"
  run ! apply
  shows "possibly the configured ACL db/nobody-else: drop, outport == @db && ip"
}

@test "without its blocks nothing of it is left" {
  cp base.toml "$file"
  run -0 apply --allow-delete=4
  eventually 30 pings
  for table in ACL Port_Group Address_Set; do [ -z "$(on n1 ovn-nbctl --bare --columns=_uuid list $table)" ]; done
  assert_converged
}
