#!/usr/bin/env bats
# The data that release c8faa6a0 stored without hosts still works, and so do its REST routes. See tests/compat/README.md.
# shellcheck disable=SC2154 # sandbox.bash sets $file and $root

load provider
load ../compat/control

samples=$root/tests/compat/samples/c8faa6a0

# Starts a sandbox whose northbound database is a copy of the file.
sample_database() { # FILE
  existing_ovn
  cp "$samples/$1" nb.db
  ovs-appctl -t "$OVN_RUNDIR/ovnnb_db.ctl" ovsdb-server/remove-db OVN_Northbound
  ovs-appctl -t "$OVN_RUNDIR/ovnnb_db.ctl" ovsdb-server/add-db "$PWD/nb.db"
  ovn-nbctl --timeout 60 --wait=hv sync
  sed "s|^remote = .*|remote = \"$OVN_NB_DB\"|" "$samples/external/kiln.toml" > "$file"
}

# The rows are those of the earlier release. The current defaults only add options and ACLs to them.
lacks_only_defaults() { # [ARGUMENT…]
  kiln plan --json "$@" | python3 -c 'import json, sys
for change in json.load(sys.stdin)["changes"]:
    options = all(each["path"].startswith("options:") and each["from"] is None for each in change["attributes"])
    acl = "/no-resolver." in change["resource"] or change["resource"].endswith("/inbound.spoofed")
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

@test "the provider corrects the rows of an earlier release when it starts" {
  sample_database external/OVN_Northbound.db
  dhcp_acls() { ovn-nbctl --bare --columns=match list ACL | grep "$1" | grep -c 'udp.dst == 67'; }
  run -1 dhcp_acls '^(('
  run -2 kiln provider sync --check
  serve --auth none
  [ "$(dhcp_acls '^inport.*255.255.255.255')" = "$(ovn-nbctl --bare --columns=name list Port_Group | grep -c .)" ]
  dhcp_acls '^(('
  kiln provider sync --check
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

@test "a running sandbox is found and stopped" {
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

@test "a fetched release is used without another download" {
  own_directory
  top=cache/kiln/ovn/25.03.0
  while read -r name; do install -D "$samples/fetched/ovn-northd" "$top/$name"; done < "$samples/fetched/files"
  cp "$samples/fetched/format" "$top"
  printf '#!/bin/sh\necho ovn-northd 25.03.0\n' > "$top/loader/ovn-northd" # the sample has no binaries
  XDG_CACHE_HOME=$PWD/cache KILN_DEBIAN_MIRROR=file:$PWD/none run -0 kiln sandbox fetch --ovn 25.03
  shows 25.03.0
}
