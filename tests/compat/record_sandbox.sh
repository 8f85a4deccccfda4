#!/bin/bash
# record_sandbox.sh ROOT KILN RELEASE WORK: records what a released binary stores without hosts, in samples/RELEASE.
# See README.md.
set -euo pipefail
[ $# = 4 ] || { echo "usage: record_sandbox.sh ROOT KILN RELEASE WORK" >&2; exit 64; }
here=$(dirname "$(realpath "$0")")
tree=$(realpath "$1")
samples=$here/samples/$3
mkdir "$4" "$samples"/{external,fetched,sandbox}
work=$(realpath "$4")
# shellcheck source=control.bash
. "$here/control.bash"
control_machine "$(realpath "$2")" "$work"
cd "$work/site"
unset XDG_CACHE_HOME
export PROVIDER=127.0.96.96 TMPDIR=/tmp

# shellcheck disable=SC2154 # control_machine sets it
kiln() { "${as_control[@]}" "$@"; }

# c8faa6a0 has no pins, modules, rollbacks or availability zones.
has_pins() { [[ $(kiln --help) == *'  ports '* ]]; }

commit() { # MESSAGE
  git add kiln.toml
  git -c user.name=sample -c user.email=sample@example.net commit --quiet --message "$1"
}

copy_northbound() { ovsdb-client backup "$OVN_NB_DB" > "$samples/$1"; }

# Stops the servers and relays of this script.
stop_jobs() {
  local pid
  for pid in $(jobs -p); do kill "$pid" || true; done
  wait
}

new_sandbox() {
  stop_jobs
  kiln sandbox down
  kiln sandbox up --ovn 25.03
  load_sandbox_variables
}

# The programs are below /srv only on the machine `control`.
load_sandbox_variables() {
  eval "$(kiln sandbox env)"
  PATH=$fetched/bin:$PATH
}

start_sandbox() {
  kiln sandbox fetch --ovn 25.03
  fetched=$(echo "$work"/home/.cache/kiln/ovn/25.03*)
  cp -r "$fetched"/{format,bin/ovn-northd} "$samples/fetched"
  (cd "$fetched" && find bin loader root/usr/share/{ovn,openvswitch}/*.ovsschema ! -type d | sort) > "$samples/fetched/files"
  kiln sandbox up --ovn 25.03
  trap 'stop_jobs; kiln sandbox down' EXIT
  load_sandbox_variables
  install -m 644 "$OVN_RUNDIR/manifest" "$samples/sandbox"
  (cd "$OVN_RUNDIR" && printf '%s\n' *.log *.sock) > "$samples/sandbox/files"
}

record_plans() {
  cp "$tree/examples/cloud.toml" .
  kiln plan --sandbox -o 1-shorthands.plan cloud.toml
  {
    printf '[cluster]\nname = "rows"\n'
    printf '[switches.ls1.ports.vm%s]\naddresses = ["02:ac:10:ff:00:%s 172.16.255.%s"]\n' 1 11 11 2 22 22
    awk '!/# since [0-9.]+$/ || $NF <= 25.03' "$tree/tests/sandbox/drift_rows.toml"
  } > rows.toml
  kiln plan --sandbox -o 2-every-kind.plan rows.toml
  if has_pins; then
    cat > tenant.toml <<'TOML'
variables.net.type = "string"
switches."${name}" = { subnet = "${net}.1.0/24", ports.web.security-groups = ["${name}"] }
security-groups."${name}".ingress = [{ from = "${net}.1.0/25", tcp = 80 }]
TOML
    printf 'cluster.name = "tenants"\nmodules."t[1-2]" = { source = "tenant.toml", vars.net = "10.{n}" }\n' > tenants.toml
    kiln ports --pin tenants.toml
    kiln plan --sandbox -o 3-modules.plan tenants.toml
  fi
  install -m 644 ./*.plan "$samples/sandbox"
}

# Port b gets the first address. Only its mark keeps that address from a port that sorts before it.
apply_configuration() {
  cat > kiln.toml <<TOML
[cluster]
name = "sample"

[northbound]
remote = "$OVN_NB_DB"

[global]
options = { mac_binding_removal_limit = "100" }

[provider]
physnets = ["public"]
gateway-nodes = ["sandbox"]
token-lifetime = "36500d"
users.admin = { role = "admin", password = { env = "PROVIDER_PASSWORD" } }

[switches.web]
subnet = "10.1.0.0/29"

[switches.web.ports.b]
TOML
  if has_pins; then sed -i 's/^token-lifetime/availability-zones.east.nodes = ["sandbox"]\n&/' kiln.toml; fi
  git init --quiet --initial-branch main
  commit 'Add a switch'
  kiln apply --auto-approve
  kiln backup
  cp -r backups/* "$samples/external/backup"
  rm "$samples/external/backup/.gitignore"
  cp kiln.toml "$samples/external"
}

serve() {
  : > serve.log
  "${as_control[@]}" serve --listen "$PROVIDER" "$@" 2> serve.log &
  timeout 60 sh -c 'until grep -q ^serving serve.log; do sleep 0.1; done'
}

record_provider() {
  serve
  "$here/provider_sample.py" create "$samples/external"
  copy_northbound external/OVN_Northbound.db
  "$here/provider_sample.py" record-routes "$samples/external"
}

record_ovirt() {
  new_sandbox
  mkdir "$samples/ovirt"
  printf 'cluster.name = "sample"\nnorthbound.remote = "%s"\nprovider.compat = "ovirt"\n' "$OVN_NB_DB" > kiln.toml
  serve --auth none
  curl --silent --fail --noproxy '*' --data '{"network": {"name": "engine"}}' "http://$PROVIDER:9696/v2.0/networks"
  copy_northbound ovirt/OVN_Northbound.db
  cp kiln.toml "$samples/ovirt"
}

# After the rename, no MAC address is the one that its row's name would give. Ports a and b were allocated in separate runs.
record_addresses() {
  new_sandbox
  mkdir "$samples/addresses"
  cat > kiln.toml <<TOML
cluster.name = "sample"
northbound.remote = "$OVN_NB_DB"
routers.edge.enabled = true
switches.old.subnet = "10.1.0.0/29"
switches.old.router = "edge"
switches.old.ports.b = {}
switches.old-island.subnet = "10.2.0.0/29"
switches.old-island.ports.c = {}
TOML
  kiln apply --auto-approve
  echo 'switches.old.ports.a = {}' >> kiln.toml
  kiln apply --auto-approve
  cp kiln.toml "$samples/addresses/before.toml"
  sed -i 's/^switches.old/switches.new/' kiln.toml
  cp kiln.toml "$samples/addresses"
  printf 'switches.new.moved = "old"\nswitches.new-island.moved = "old-island"\n' >> kiln.toml
  kiln apply --auto-approve
  cp "$samples/addresses/kiln.toml" .
  kiln ports --pin --json > "$samples/addresses/ports.json"
  mv kiln.pins "$samples/addresses"
  copy_northbound addresses/OVN_Northbound.db
  kiln backup --sandbox
  cp -r backups/sample.sandbox-* "$samples/addresses/backup"
  rm "$samples/addresses/backup/.gitignore"
}

# relay SOCKET TARGET TEXT COMMAND...: runs the command before the first transaction with that text reaches the database.
relay() {
  OVN_NB_DB=$2 "$here/../sandbox/overtake.py" "$1" "${@:3}" &
  timeout 60 sh -c "until test -S $1; do sleep 0.1; done"
}

# The watcher refuses one commit. The next one breaks a check because of another writer's ACL, and is rolled back.
# unverified.db is the database just before that rollback, as a killed run leaves it. In failed.db, the commit is applied anyway.
record_checks() {
  local code=0
  new_sandbox
  mkdir "$samples/checks"
  rm -r .git ../home/.local/state/kiln/sample
  cat > kiln.toml <<TOML
cluster.name = "sample"
northbound.remote = "unix:/srv/site/relay.sock"
safety.on-failed-check = "rollback"
watch = { branch = "main", apply = ["everything"] }
switches.a.subnet = "10.0.1.0/24"
switches.a.ports.web.ip = "10.0.1.11"
switches.a.ports.db = { ip = "10.0.1.21", security-groups = "db" }
switches.a.ports.spare = {}
security-groups.db.ingress = [{ from = "10.0.1.0/28", tcp = 5432 }]
checks = [{ from = "a/web", to = "a/db", tcp = 5432 }, { from = "a/web", to = "a/db", tcp = 22, expect = "deny" }]
TOML
  ln -s "${OVN_NB_DB#unix:}" relay.sock
  git init --quiet --initial-branch main
  git remote add origin .
  commit 'Add a database'
  kiln apply --auto-approve
  cp kiln.toml "$samples/checks/before.toml"
  sed -i '/^security-groups/s/5432/5423/' kiln.toml
  commit 'Mistype the port'
  if kiln watch; then exit 1; fi
  sed -i 's/5423/5432/; s/10.0.1.11/10.0.1.12/; s/ports.spare/ports.added/' kiln.toml
  commit 'Change an address'
  rm relay.sock
  relay inner.sock "$OVN_NB_DB" kiln.sample.rolled-back sh -c "ovsdb-client backup $OVN_NB_DB > '$samples/checks/unverified.db'"
  relay relay.sock unix:inner.sock kiln.sample.undo ovn-nbctl --db "$OVN_NB_DB" acl-add a to-lport 3000 'ip4.src == 10.0.1.12' drop
  kiln apply --auto-approve || code=$?
  [ "$code" = 11 ]
  copy_northbound checks/rolled-back.db
  if kiln apply --auto-approve --on-failed-check report; then exit 1; fi
  copy_northbound checks/failed.db
  install -m 644 kiln.toml ../home/.local/state/kiln/sample/journal.jsonl{,.watch} "$samples/checks"
}

start_sandbox
record_plans
apply_configuration
record_provider
if has_pins; then
  record_ovirt
  record_addresses
  record_checks
fi
