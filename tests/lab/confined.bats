# shellcheck shell=bash disable=SC2016,SC2154
#
# What somebody can do who has taken a chassis, n4: with a role in the southbound, and behind kiln's firewall.

# shellcheck source=common.bash
load common
load trust

setup_file() { four_nodes; }
teardown_file() { lab_teardown; }
setup() { the_file; }

rows() { on n1 ovn-sbctl --bare --columns=_uuid list Chassis | sort; }

@test "a deployment that runs gets the role, and loses neither a packet nor a row" {
  as_chassis n4 6642 ovn-sbctl set Chassis n2 external_ids:by=n4
  before=$(rows)
  sed -i '/^\[central\]/a rbac = true' "$file"
  ping_begins n1 vm1 172.16.255.22
  run -0 apply
  ping_ends n1
  [ "$(rows)" = "$before" ]
  run -0 kiln doctor "$file"
  assert_converged
}

@test "a chassis changes no other's row, but any port's binding, as the page says" {
  run ! as_chassis n4 6642 ovn-sbctl chassis-del n2
  shows "RBAC rules"
  run ! as_chassis n4 6642 ovn-sbctl set Chassis_Private n2 external_ids:by=n4
  shows "RBAC rules"
  as_chassis n4 6642 ovn-sbctl set Chassis n4 external_ids:by=n4
  as_chassis n4 6642 ovn-sbctl clear Port_Binding ls1-vm2 chassis
  eventually 60 ping_works n1 vm1 172.16.255.22
}
