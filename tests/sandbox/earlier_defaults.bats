# shellcheck shell=bash disable=SC2016,SC2154
#
# Rows with the defaults of an earlier release are healthy until a person's apply corrects them.

load network

options() { ovn-nbctl get Logical_Router_Port r-uplink options; }

# An uplink for an overlay and a VLAN, with its rows and its rows and run records as be525148 wrote them.
earlier_uplink() {
  network_configured
  map_physnet public
  cat >> "$file" << TOML
[southbound]
remote = "$OVN_SB_DB"

[watch]
apply = ["drift"]

[switches]
overlay = { subnet = "10.0.1.0/24", router = "r", ports.vm = {} }
vlan = { subnet = "10.0.2.0/24", router = "r", physnet = "public", vlan = 20, ports.server = {} }

[routers.r]
uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["sandbox"], snat = "auto" }]
TOML
  in_git
  eventually 60 apply
  ovn-nbctl remove Logical_Router_Port r-uplink options gateway_mtu_bypass \
    -- set Logical_Router_Port r-uplink 'external_ids:kiln-keys="options:gateway_mtu"'
  set_record runs "$(record runs | sed -E 's/ [0-9]+(\\n|$)/ 2\1/g')"
}

is_healthy_with_a_note() {
  for command in status doctor; do
    run -0 kiln "$command"
    shows "new defaults for * row*kiln apply"
  done
}

@test "status, doctor and the watcher accept an earlier uplink, and apply corrects it" {
  earlier_uplink
  is_healthy_with_a_note
  run -0 kiln watch
  shows "new defaults for the logical networks"
  [ "$(options)" = '{gateway_mtu="1400"}' ]
  run -2 kiln plan --detailed-exitcode
  run -0 apply
  [[ $(options) == *gateway_mtu_bypass* ]]
  run -0 kiln status
  [[ $output != *"new defaults"* ]]
  assert_converged
  ovn-nbctl remove Logical_Router_Port r-uplink options gateway_mtu_bypass
  run -1 kiln status
}

@test "a manual edit of such a row is still drift, and the watcher restores the earlier row" {
  earlier_uplink
  ovn-nbctl set Logical_Router_Port r-uplink options:gateway_mtu=1300
  run -1 kiln status
  shows "update logical-router-port/r/uplink"
  run -0 kiln watch
  [ "$(options)" = '{gateway_mtu="1400"}' ]
  is_healthy_with_a_note
}

# CHECK   A security group with this check, and run records as be525148 wrote them.
earlier_group() {
  network_configured
  cat >> "$file" << TOML
[watch]
apply = ["drift"]

[safety]
on-failed-check = "rollback"

[routers.r]

[switches.db]
subnet = "10.0.2.0/24"
router = "r"
ports."db[1-2]" = { security-groups = "db" }

[security-groups.db]

[[checks]]
from = "db/*"
$1
TOML
  in_git
  eventually 60 apply
  set_record runs "$(record runs | sed -E 's/ [0-9]+(\\n|$)/ 2\1/g')"
  ovn-nbctl --type=switch acl-del db -- destroy Address_Set "$(owned Address_Set dns_bypass)" \
    -- remove Port_Group db acls "$(owned ACL router-replies)"
}

owned() { ovn-nbctl --format=csv --data=bare --columns=_uuid,external_ids list "$1" | grep "$2" | cut -d, -f1; }

@test "the gap for port 53 in earlier rows does not stop a repair, and no watcher clears its failure" {
  earlier_group $'to = "@db"\nudp = "1-65535"\nexpect = "deny"'
  ovn-nbctl lsp-del db-db2
  run -0 kiln watch
  ovn-nbctl get Logical_Switch_Port db-db2 name
  [ -z "$(ovn-nbctl --type=switch acl-list db)" ]
  run -1 kiln verify
  shows "udp.src 53"
  run kiln watch
  shows "UDP from port 53 was not tried"
  run -1 kiln status
  shows "it has failed since"
  run -0 apply
  run -0 kiln verify
}

@test "a watcher accepts earlier rows that may drop the replies of a router, and says so" {
  earlier_group $'to = "10.0.2.1"\nicmp = true'
  run -0 kiln watch
  shows "echo reply was not tested"
  run -0 kiln status
  run -1 kiln verify
  shows "depends on the datapath"
  run -0 apply
  run -0 kiln verify
}

@test "the configured rows in a database of c8faa6a0 are healthy" {
  local sample=$root/tests/compat/samples/c8faa6a0/external
  existing_ovn
  map_physnet public
  ovs-appctl -t "$OVN_RUNDIR/ovnnb_db.ctl" ovsdb-server/remove-db OVN_Northbound
  cp "$sample/OVN_Northbound.db" nb.db
  ovs-appctl -t "$OVN_RUNDIR/ovnnb_db.ctl" ovsdb-server/add-db "$PWD/nb.db"
  ovn-nbctl --timeout 60 --wait=hv sync
  { sed "s|remote = .*|remote = \"$OVN_NB_DB\"|" "$sample/kiln.toml"; printf '[southbound]\nremote = "%s"\n' "$OVN_SB_DB"; } > "$file"
  kiln provider sync --auto-approve
  run -2 kiln plan --detailed-exitcode
  is_healthy_with_a_note
}
