#!/usr/bin/env bats
# The data that releases stored without hosts still works, and so do their REST routes. See tests/compat/README.md.
# shellcheck disable=SC2154 # sandbox.bash sets $file and $root

load provider
load ../compat/control

samples=$root/tests/compat/samples/c8faa6a0
use_release() { samples=$root/tests/compat/samples/$1; }

# Starts a sandbox whose northbound database is a copy of the file.
sample_database() { # FILE [CONFIGURATION]
  existing_ovn
  load_database "$1"
  ovn-nbctl --timeout 60 --wait=hv sync
  sample_configuration "${2:-external/kiln.toml}"
}

load_database() { # FILE
  ovs-appctl -t "$OVN_RUNDIR/ovnnb_db.ctl" ovsdb-server/remove-db OVN_Northbound
  cp "$samples/$1" nb.db
  ovs-appctl -t "$OVN_RUNDIR/ovnnb_db.ctl" ovsdb-server/add-db "$PWD/nb.db"
}

sample_configuration() { sed "s|remote = .*|remote = \"$OVN_NB_DB\"|" "$samples/$1" > "$file"; }

# Writes the files that the plan contains, and prints the name of the main one.
unpack_sources() { # PLAN
  python3 -c 'import json, pathlib, sys
saved = json.load(sys.stdin)["saved"]
for name, text in saved["sources"].items():
    pathlib.Path(name).write_text(text)
print(saved["file"])' < "$1"
}

# Prints the UUIDs and addresses of all ports and DHCP servers.
addresses() {
  {
    ovn-nbctl --format=csv --columns=_uuid,addresses list Logical_Switch_Port
    ovn-nbctl --format=csv --columns=_uuid,mac list Logical_Router_Port
    ovn-nbctl list DHCP_Options | grep -o 'server_mac="[^"]*"'
  } | sort
}

# The rows are those of the earlier release. The current defaults only add options, and ACLs with their sets.
lacks_only_defaults() { # [ARGUMENT…]
  kiln plan --json "$@" | python3 -c 'import json, sys
for change in json.load(sys.stdin)["changes"]:
    if change["resource"].startswith("provider-objects/"):
        assert any(each["path"] == "defaults" for each in change["attributes"]), change
        continue
    options = all(each["path"].startswith("options:") and each["from"] is None for each in change["attributes"])
    parts = ("/no-resolver.", "/inbound.spoofed", "/ingress.router-replies", "/dns-bypass.", "address-set/dns_bypass.")
    acl = any(part in change["resource"] for part in parts)
    assert change["verb"] == "update" and options or change["verb"] == "create" and acl, change'
}

provider_sample() { "$root/tests/compat/provider_sample.py" "$1" "$samples/external"; }

@test "the marks and records in an external database are understood" {
  sample_database external/OVN_Northbound.db
  lacks_only_defaults
  run -0 kiln history
  shows "apply*root@control"
  sed -i '/^options = /d; s/^\[switches.web.ports.b\]/[switches.web.ports.a]\n&/' "$file"
  run -0 apply
  [[ $(ovn-nbctl lsp-get-addresses web-b) == *" 10.1.0.2" ]]
  [[ $(ovn-nbctl lsp-get-addresses web-a) == *" 10.1.0.3" ]]
  run -1 ovn-nbctl get NB_Global . options:mac_binding_removal_limit
  [[ $(ovn-nbctl get NB_Global . external_ids:kiln.sample.lease) == *fence=2/* ]]
  assert_converged
}

@test "the backup of an external database is restored" {
  sample_database external/OVN_Northbound.db
  ovn-nbctl ls-del web
  run -0 kiln restore "$samples/external/backup" --db nb --name sample
  lacks_only_defaults
}

@test "the provider accepts the tokens, shows the objects and serves every route" {
  sample_database external/OVN_Northbound.db
  # A server that is killed while it waits for its turn leaves this key.
  sequence=$(ovn-nbctl --bare --columns=_uuid find DNS 'external_ids:kiln-owner="@api:sequence/1"')
  ovn-nbctl set DNS "$sequence" 'external_ids:kiln-api-waiting="another-server 50"'
  serve
  provider_sample check-objects
  provider_sample check-routes
  run -1 ovn-nbctl get DNS "$sequence" external_ids:kiln-api-waiting
}

# The rows of the sample are no problem, and stay until COMMAND brings them up to date.
is_upgraded_by() { # COMMAND…
  map_physnet public
  ovn-nbctl --timeout 60 --wait=hv sync
  api_rows() { ovn-nbctl list ACL -- --columns=options list Logical_Router -- --columns=options list Logical_Router_Port; }
  before=$(api_rows)
  serve --auth none
  [ "$(api_rows)" = "$before" ]
  run -0 kiln status
  shows "new settings or rows for the network provider"
  run -0 kiln provider sync --check
  shows "icmp4.type == {0, 3, 11}"
  # Damage is a problem all the same, and a server repairs only that.
  ovn-nbctl clear Logical_Router "$(ovn-nbctl --bare --columns=_uuid find Logical_Router 'nat!=[]' | head -n 1)" nat
  run -1 kiln status
  run -2 kiln provider sync --check
  end_servers
  serve --auth none
  grep -q '^corrected router .*create NAT' "$log"
  [ "$(api_rows)" = "$before" ]
  run -0 kiln "$@" --auto-approve
  shows "security_group web*icmp4.type == {0, 3, 11}"
  run -0 kiln provider sync
  shows "No changes"
}

@test "the provider's rows of an earlier release wait for a sync" {
  sample_database external/OVN_Northbound.db
  is_upgraded_by provider sync
  [ "$(ovn-nbctl --bare --columns=match list ACL | grep -c '^inport.*255.255.255.255')" = 2 ]
}

@test "be525148: the provider's rows wait for an apply" {
  use_release be525148
  sample_database external/OVN_Northbound.db
  is_upgraded_by apply
  assert_converged
}

@test "the provider reads the deployed list of networks" {
  sample_database marks/OVN_Northbound.db
  serve --auth none --networks "$samples/marks/etc/kiln/provider/networks.json"
  curl --silent --fail "$api/v2.0/networks" > networks.json
  [ "$(field networks.0.name < networks.json)" = ls1 ]
  [ "$(field networks.0.mtu < networks.json)" = 1400 ]
}

@test "saved plans with shorthands and with every kind of row are applied" {
  own_directory
  for plan in "$samples"/sandbox/*.plan; do
    python3 -c 'import json, sys; print(*json.load(sys.stdin)["saved"]["sources"].values())' < "$plan" > "$file"
    kiln sandbox up --ovn 25.03
    run -0 kiln apply --sandbox "$plan"
    lacks_only_defaults --sandbox
    run -0 kiln apply --sandbox --auto-approve
    run -0 kiln plan --sandbox --detailed-exitcode
    kiln sandbox down
  done
}

@test "be525148: saved plans are applied, also one with modules and pins" {
  use_release be525148
  own_directory
  for plan in "$samples"/sandbox/*.plan; do
    file=$(unpack_sources "$plan")
    kiln sandbox up --ovn 25.03
    run -0 kiln apply --sandbox "$plan"
    kiln plan --sandbox --json "$file" | python3 -c 'import json, sys
for change in json.load(sys.stdin)["changes"]:
    parts = ("/ingress.router-replies", "/dns-bypass.", "address-set/dns_bypass.")
    assert change["verb"] == "create" and any(part in change["resource"] for part in parts), change'
    kiln sandbox down
  done
}

@test "be525148: an external database is understood, and the provider serves its objects and routes" {
  use_release be525148
  sample_database external/OVN_Northbound.db
  lacks_only_defaults
  # The rows depend on the notes about zones and bound ports.
  run -0 kiln provider sync --check
  serve
  provider_sample check-objects
  provider_sample check-routes
  end_servers
  ovn-nbctl ls-del web
  run -0 kiln restore "$samples/external/backup" --db nb --name sample
  lacks_only_defaults
}

@test "be525148: the provider follows a change by oVirt's provider in a row that has its keys" {
  use_release be525148
  sample_database ovirt/OVN_Northbound.db ovirt/kiln.toml
  ovn-nbctl set Logical_Switch "$(ovn-nbctl --bare --columns=_uuid list Logical_Switch)" external_ids:ovirt_network_name=renamed
  serve --auth none
  [ "$(curl --silent --fail "$api/v2.0/networks" | field networks.0.name)" = renamed ]
}

@test "be525148: renamed rows keep their addresses, through a restore, with their pins and through a revert" {
  use_release be525148
  sample_database addresses/OVN_Northbound.db addresses/kiln.toml
  stored=$(addresses)
  [ "$(grep -c 02: <<< "$stored")" = 6 ]
  run -0 kiln plan --detailed-exitcode
  ovn-nbctl ls-del new -- ls-del new-island -- lr-del edge
  run -0 kiln restore --sandbox "$samples/addresses/backup" --db nb --name sample
  [ "$(addresses)" = "$stored" ]
  cp "$samples/addresses/kiln.pins" .
  run -0 kiln ports --pin
  shows "kiln.pins is up to date"
  rm kiln.pins
  sample_configuration addresses/before.toml
  run -0 apply
  [ "$(ports)" = "old-a old-b old-island-c old-to.edge.old" ]
  [ "$(addresses)" = "$stored" ]
}

@test "be525148: the rollback of a killed run is finished" {
  use_release be525148
  sample_database checks/unverified.db checks/kiln.toml
  run -0 kiln lock break --reason "the run was killed"
  run -11 apply
  [ "$(ports)" = "a-db a-spare a-web" ]
  restored=$(addresses)
  [[ $restored == *" 10.0.1.11"* ]]
  load_database checks/rolled-back.db
  [ "$(addresses)" = "$restored" ]
}

@test "a plan of an earlier release also quotes the DHCP strings that it does not change" {
  existing_ovn
  cat > "$file" << TOML
cluster.name = "old"
$(northbound "$OVN_NB_DB")
[dhcp-options.office]
cidr = "10.2.0.0/24"
options = { server_id = "10.2.0.1", server_mac = "02:00:00:00:02:01", lease_time = "3600", domain_name = "a.test" }
TOML
  apply
  sed -i 's/"3600"/"600"/' "$file"
  kiln plan -o old.plan
  sed -i -E 's/("kiln_version": ?")/&old-/' old.plan
  row=$(ovn-nbctl dhcp-options-list)
  ovn-nbctl set DHCP_Options "$row" options:domain_name=other.test
  run -5 kiln apply old.plan
  ovn-nbctl set DHCP_Options "$row" options:domain_name=a.test # as c310742 stored it
  run -0 kiln apply old.plan
  assert_converged
}

@test "a saved plan is refused if its steps or its configuration were edited" {
  existing_ovn
  sed 's/"title":"/&just /' "$samples/sandbox/1-shorthands.plan" > edited.plan
  run -5 kiln apply --sandbox edited.plan
  shows "the plan file was edited"
  sed 's/tcp = 5432/tcp = 22/' "$samples/sandbox/1-shorthands.plan" > edited.plan
  run -5 kiln apply --sandbox edited.plan
  [ -z "$(ports)" ]
}

finds_sandbox_of() { # RELEASE
  use_release "$1"
  existing_ovn
  env -C "$OVN_RUNDIR" xargs ls < "$samples/sandbox/files"
  group=$(ps -o pgid= -p "$(< "$OVN_RUNDIR/ovn-northd.pid")")
  sed "s/^group=.*/group=$((group))/; s/^pid-namespace=.*/pid-namespace=$(readlink /proc/self/ns/pid)/" \
    "$samples/sandbox/manifest" > "$OVN_RUNDIR/manifest"
  run -0 kiln sandbox env
  shows "/srv/home/.cache/kiln/ovn/25.03.0/bin"
  run -0 kiln sandbox status
  shows 25.03.0
  run -0 kiln sandbox down
  run -1 pgrep -f "$OVN_RUNDIR"
}

@test "a running sandbox is found and stopped" { finds_sandbox_of c8faa6a0; }
@test "be525148: a running sandbox is found and stopped" { finds_sandbox_of be525148; }

uses_fetched_of() { # RELEASE
  use_release "$1"
  own_directory
  top=cache/kiln/ovn/25.03.0
  while read -r name; do install -D "$samples/fetched/ovn-northd" "$top/$name"; done < "$samples/fetched/files"
  cp "$samples/fetched/format" "$top"
  printf '#!/bin/sh\necho ovn-northd 25.03.0\n' > "$top/loader/ovn-northd" # the sample has no binaries
  XDG_CACHE_HOME=$PWD/cache KILN_DEBIAN_MIRROR=file:$PWD/none run -0 kiln sandbox fetch --ovn 25.03
  shows 25.03.0
}

@test "a fetched release is used without another download" { uses_fetched_of c8faa6a0; }
@test "be525148: a fetched release is used without another download" { uses_fetched_of be525148; }
