# shellcheck shell=bash disable=SC2016,SC2154
#
# Port groups, address sets and ACLs. tests/lab/filter.bats checks their effect on packets.

load network

setup() {
  network_configured
  cat >> "$file" << 'TOML'
[address-sets.clients]
addresses = ["172.16.255.99"]

[port-groups.db]
ports = ["ls1/vm2"]

[port-groups.db.acls.clients]
direction = "to-lport"
priority = 1000
match = "outport == @db && ip4.src == $clients"
action = "allow-related"

[port-groups.db.acls.nobody-else]
direction = "to-lport"
priority = 900
match = "outport == @db && ip"
action = "drop"
TOML
  apply
}

@test "a deleted port is recreated and added to its port group again" {
  before=$(ovn-nbctl --bare --columns=_uuid list Port_Group db)
  ovn-nbctl lsp-del ls1-vm2
  run -0 apply
  [ "$(ovn-nbctl --bare --columns=ports list Port_Group db)" = "$(ovn-nbctl --bare --columns=_uuid list Logical_Switch_Port ls1-vm2)" ]
  [ "$before" = "$(ovn-nbctl --bare --columns=_uuid list Port_Group db)" ]
  assert_converged
}

@test "import writes the address sets, port groups and ACLs as they were configured" {
  policy() { sed -n '/^\[address-sets/,$p' "$1" | grep . | sort; }
  run -0 kiln import --northbound "$OVN_NB_DB" imported.toml
  diff <(policy "$file") <(policy imported.toml)
}
