#!/usr/bin/env bats
# Faults around `kiln serve`: refusals, signals, a defect of ovn-northd, and servers and database members that die.
# shellcheck disable=SC2154 # provider.bash and cluster.bash set their own

load provider
load cluster

teardown() {
  local pidfile
  end_servers
  for pidfile in "$TMPDIR"/*.pid; do [ ! -e "$pidfile" ] || kill -KILL "$(cat "$pidfile")" || true; done
  end_sandboxes
}

changes_reach() { [ "$(wc -l < progress)" -ge "$1" ] || ! kill -0 "$stream"; }
await_changes() { eventually 120 changes_reach "$(($(wc -l < progress) + 150))"; }
has_status() { [ "$(curl --silent --output /dev/null --write-out '%{http_code}' "$api$2")" = "$1" ]; }

# bats test_tags=sanitizer
@test "killing a server or the leader leaves no half-made object and no duplicate address" {
  tls_cluster
  OVN_NB_DB=$remotes provider_configuration > "$file"
  serve
  first=$address
  serve
  touch progress
  "$root/tests/sandbox/provider/stream.py" 1 "$first" "$address" > stream.log 2>&1 3>&- &
  stream=$!
  servers+=("$stream")
  for _ in 1 2; do
    await_changes
    kill -KILL "$server"
    wait "$server" || true
    at=$address serve
    await_changes
    eventually 60 leader
    killed=$(leader)
    kill_server "$killed"
    await_changes
    start_member "$killed"
    eventually 60 has_joined "$killed"
  done
  touch stop
  wait "$stream" || { cat stream.log; false; }
  kiln provider sync --check
  grep -Ev '^kiln_provider_retries_total 0$' <(curl --silent "https://$first:9696/metrics") | grep ^kiln_provider_retries_total
}

# bats test_tags=sanitizer,smoke
@test "without its database the server answers 503, and then recovers" {
  tls_cluster
  OVN_NB_DB=$remotes provider_configuration 'auth = "none"' > "$file"
  serve
  has_status 200 /v2.0/networks
  for member in 1 2 3; do kill_server "$member"; done
  eventually 30 has_status 503 /healthz
  has_status 503 /v2.0/networks
  grep '^lost the connection to the northbound' "$log"
  [ "$(curl --silent --max-time 5 --output /dev/null --write-out '%{http_code}' "$api/v2.0/networks" --json '{"network": {}}')" = 503 ]
  for member in 1 2 3; do start_member "$member"; done
  eventually 90 has_status 200 /v2.0/networks
}

@test "the server follows a cluster that was recreated from one member, and an older copy of it" {
  tls_cluster
  OVN_NB_DB=$remotes provider_configuration 'auth = "none"' > "$file"
  serve
  create() { curl --silent --fail "$api/v2.0/networks" --json "{\"network\": {\"name\": \"$1\"}}"; }
  has_only_first() { [ "$(curl --silent "$api/v2.0/networks?fields=name")" = '{"networks":[{"name":"first"}]}' ]; }
  create first
  survivor=$(leader)
  for member in 1 2 3; do kill_server "$member"; done
  ovsdb-tool cluster-to-standalone standalone.db "$survivor.db"
  rm "$survivor.db"
  ovsdb-tool create-cluster "$survivor.db" standalone.db "unix:$TMPDIR/$survivor.raft"
  cp "$survivor.db" older.db
  start_member "$survivor"
  eventually 60 has_only_first
  for _ in 1 2 3 4; do create second; done
  kill_server "$survivor"
  cp older.db "$survivor.db"
  start_member "$survivor"
  eventually 60 has_only_first
}

# bats test_tags=sanitizer,smoke
@test "each refusal is answered, in both modes" {
  existing_ovn
  for compat in neutron ovirt; do
    provider_configuration "compat = \"$compat\"" 'limits = { body-bytes = 2000, failed-logins = 1 }' > "$file"
    serve
    COMPAT=$compat cases refusals
    end_servers
  done
}

@test "in a terminal, SIGHUP reloads, and the server ends with the terminal" {
  existing_ovn
  plain_http=yes provider_configuration 'auth = "none"' > "$file"
  KILN=$KILN PROVIDER=$loopback.1 cases terminal
}

@test "in oVirt mode, sync, status and the log name a lost physical network, and their advice restores it" {
  provider 'auth = "none"' 'compat = "ovirt"'
  id=$(curl --silent --fail "$api/v2.0/networks" \
    --json '{"network": {"name": "flat", "provider:network_type": "flat", "provider:physical_network": "public"}}' | field network.id)
  end_servers
  ovn-nbctl lsp-del "localnet-$id"
  named='attribute provider:physical_network "public" -> null*restore it with PUT /v2.0/networks/'
  run -2 kiln provider sync --check
  shows "$named"
  run -1 kiln status
  shows "$named"
  serve
  eventually 60 grep -q '^cannot correct' "$log"
  run -2 kiln provider sync --check
  kiln provider sync --auto-approve
  run -0 cat "$log"
  shows "$named"
  read -r path body < <(sed -n 's/.*restore it with PUT //p' "$log")
  curl --silent --fail --request PUT "$api$path" --json "$body"
  [ "$(ovn-nbctl lsp-get-options "localnet-$id")" = network_name=public ]
  kiln provider sync --check
  # The same request helps before any repair.
  ovn-nbctl lsp-del "localnet-$id"
  curl --silent --fail --request PUT "$api$path" --json "$body"
  [ "$(ovn-nbctl lsp-get-options "localnet-$id")" = network_name=public ]
  kiln provider sync --check
}

# OVN 26.03.1, whose ovn-northd aborts if one of its runs finds a deleted and a new switch or router.
fragile_ovn() {
  kiln sandbox fetch --ovn 26.03
  ovn_release=26.03 existing_ovn
  northd_is_in_step
  version=$(northd_version)
  [[ $version == '"26.03.1-'* ]]
}
northd_version() { ovn-nbctl get NB_Global . options:northd_internal_version; }
northd_is_in_step() { ovn-nbctl --timeout 20 --wait=sb sync; }
has_its_version() { [ "$(northd_version)" = "$version" ]; }
# in_one_run COMMAND…: ovn-northd sees all transactions of the command together.
in_one_run() {
  local northd
  northd_is_in_step
  northd=$(cat "$TMPDIR"/kiln-sandbox-*/ovn-northd.pid)
  kill -STOP "$northd"
  "$@" || { kill -CONT "$northd"; return 1; }
  kill -CONT "$northd"
  northd_is_in_step
}

# bats test_tags=extended
@test "ovn-northd 26.03.1 survives an apply, a restore and a rollback that replace a switch and a router" {
  fragile_ovn
  empty() { printf '[cluster]\nname = "lab"\n%s\n[switches.%s]\n[routers.r%s]\n' "$(northbound "$OVN_NB_DB")" "$1" "$1" > "$file"; }
  empty a
  apply
  kiln backup --out first
  empty b
  apply
  assert_converged
  kiln restore first/* --db nb --name lab
  northd_is_in_step
  [ "$(ovn-nbctl --bare --columns=name list Logical_Switch)" = a ]
  # Another writer breaks a check after the guard has run.
  "$BATS_TEST_DIRNAME/overtake.py" "$TMPDIR/relay.sock" kiln.lab.undo ovn-nbctl acl-add s to-lport 1 tcp drop > relay.log 2>&1 3>&- &
  servers+=("$!")
  eventually 60 test -S "$TMPDIR/relay.sock"
  guarded() {
    printf '[switches.s]\nsubnet = "10.0.0.0/24"\nports = { p = {}, q = {} }\n[[checks]]\nfrom = "s/p"\nto = "s/q"\ntcp = 80\n' >> "$file"
  }
  empty a
  guarded
  apply
  OVN_NB_DB=unix:$TMPDIR/relay.sock empty c
  guarded
  printf '[safety]\non-failed-check = "rollback"\n' >> "$file"
  run -12 apply
  [ "$(ovn-nbctl --bare --columns=name list Logical_Router)" = ra ]
  northd_is_in_step
  eventually 60 has_its_version
  empty a
  run kiln doctor
  shows "OVN 26.03.2 fixes"
}

# bats test_tags=extended
@test "ovn-northd 26.03.1 survives requests to two servers, and a sync, that replace networks and routers" {
  fragile_ovn
  provider_configuration 'auth = "none"' > "$file"
  serve
  other=$api
  serve
  create() { curl --silent --fail "$1/v2.0/$2s" --json "{\"$2\": {}}" | field "$2.id"; }
  replace() {
    curl --silent --fail --request DELETE "$api/v2.0/$1s/$id" || return
    id=$(create "$other" "$1")
  }
  for kind in network router; do
    id=$(create "$api" "$kind")
    in_one_run replace "$kind"
    for _ in {1..30}; do replace "$kind"; done
    northd_is_in_step
  done
  disable_and_create() {
    curl --silent --fail --request PUT "$api/v2.0/routers/$id" --json '{"router": {"admin_state_up": false}}' && create "$other" router
  }
  in_one_run disable_and_create
  # Sync deletes a switch that has the mark of an object which does not exist.
  ovn-nbctl ls-add stray -- set Logical_Switch stray 'external_ids:kiln-owner="@api:network/11111111-1111-4111-8111-111111111111"'
  sync_and_create() { kiln provider sync --auto-approve && curl --silent --fail "$api/v2.0/networks" --json '{"networks": [{}, {}]}'; }
  in_one_run sync_and_create
  run -1 ovn-nbctl get Logical_Switch stray name
  eventually 60 has_its_version
}
