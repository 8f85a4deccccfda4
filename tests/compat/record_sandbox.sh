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

start_sandbox() {
  kiln sandbox fetch --ovn 25.03
  fetched=$(echo "$work"/home/.cache/kiln/ovn/25.03*)
  cp -r "$fetched"/{format,bin/ovn-northd} "$samples/fetched"
  (cd "$fetched" && find bin loader root/usr/share/{ovn,openvswitch}/*.ovsschema ! -type d | sort) > "$samples/fetched/files"
  kiln sandbox up --ovn 25.03
  trap 'kiln sandbox down' EXIT
  eval "$(kiln sandbox env)"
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
  git init --quiet --initial-branch main
  git add kiln.toml
  git -c user.name=sample -c user.email=sample@example.net commit --quiet --message 'Add a switch'
  kiln apply --auto-approve
  kiln backup
  cp -r backups/* "$samples/external/backup"
  rm "$samples/external/backup/.gitignore"
  cp kiln.toml "$samples/external"
}

record_provider() {
  "${as_control[@]}" serve --listen "$PROVIDER" 2> serve.log &
  server=$!
  trap 'kill "$server"; kiln sandbox down' EXIT
  timeout 60 sh -c 'until grep -q ^serving serve.log; do sleep 0.1; done'
  "$here/provider_sample.py" create "$samples/external"
  "$fetched/bin/ovsdb-client" backup "$OVN_NB_DB" > "$samples/external/OVN_Northbound.db"
  "$here/provider_sample.py" record-routes "$samples/external"
}

start_sandbox
record_plans
apply_configuration
record_provider
