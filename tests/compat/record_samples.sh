#!/bin/bash
# record_samples.sh ROOT KILN RELEASE WORK: deploys a new one-node lab with the binary of the released tree ROOT, and
# copies what it stored to samples/RELEASE. Its JSON outputs stay in WORK/outputs. See README.md.
set -euo pipefail
[ $# = 4 ] || { echo "usage: record_samples.sh ROOT KILN RELEASE WORK" >&2; exit 64; }
here=$(dirname "$(realpath "$0")")
tree=$(realpath "$1")
binary=$(realpath "$2")
samples=$here/samples/$3
mkdir "$4"
work=$(realpath "$4")
# shellcheck source=control.bash
. "$here/control.bash"
control_machine "$binary" "$work"

lab() { "$here/../../lab/lab" "$@"; }
on_node() { lab exec n1 -- "$@"; }
# shellcheck disable=SC2154 # control_machine sets it
kiln() { "${as_control[@]}" "$@"; }

# exits_with CODE COMMAND...
exits_with() {
  local code=0
  "${@:2}" || code=$?
  [ "$code" = "$1" ] || { echo "exit code $code, not $1: ${*:2}" >&2; exit 1; }
}

commit() {
  git add kiln.toml networks
  git -c user.name=sample -c user.email=sample@example.net commit --quiet --message "$1"
}

# The first release has no watcher, lease, guard or BGP.
is_first_release() { [[ $(kiln --help) != *'  watch '* ]]; }

write_configuration() {
  cp "$(lab path)"/{key,known_hosts} .
  mkdir networks
  cat > kiln.toml <<'TOML'
include = ["networks/*.toml"]

[cluster]
name = "sample"

[ca]
passphrase = { env = "KILN_CA_PASSPHRASE" }

[workloads.a]
node = "n1"
port = "ls1/a"
ip = "10.1.0.10/24"

[workloads.b]
node = "n1"
port = "ls1/b"
ip = "10.1.0.11/24"

[[checks]]
ping = { from = "a", to = "b" }

TOML
  lab toml | sed "s|$(lab path)/||" >> kiln.toml
  cat > networks/ls1.toml <<'TOML'
[switches.ls1.ports.a]
addresses = ["02:00:00:00:01:0a 10.1.0.10"]
protect = true

[switches.ls1.ports.b]
addresses = ["02:00:00:00:01:0b 10.1.0.11"]
TOML
  if ! is_first_release; then
    echo 'options = { hostname = "b" }' >> networks/ls1.toml
    printf '\n[watch]\nbranch = "main"\napply = ["drift"]\nmetrics-file = "metrics.prom"\n' >> kiln.toml
  fi
  git init --quiet --initial-branch main
  git remote add origin .
  commit 'Deploy one node'
}

deploy() {
  kiln plan -o ../plans/first.plan
  kiln apply --auto-approve --json > ../outputs/apply.json
  kiln status --json > ../outputs/status.json
  kiln verify --json > ../outputs/verify.json
  kiln doctor --json > ../outputs/doctor.json || [ -s ../outputs/doctor.json ]
  kiln history --json --verbose > ../outputs/history.json
  kiln logs --json --lines 3 > ../outputs/logs.json
}

# A saved plan with an update and a deferred change.
plan_changes() {
  on_node ovn-nbctl ls-add taken
  cp networks/ls1.toml ../ls1.toml
  sed -i 's/01:0b/01:0c/' networks/ls1.toml
  echo '[switches.taken]' >> networks/ls1.toml
  kiln plan -o ../plans/second.plan
  kiln show ../plans/second.plan --json > ../outputs/plan.json
  cp ../ls1.toml networks/ls1.toml
}

watch_once() {
  on_node ovn-nbctl lsp-set-addresses ls1-b '02:00:00:00:01:0d 10.1.0.11'
  kiln watch --json > ../outputs/watch.json
  kiln certs --json > ../outputs/certs.json
  kiln ca show --json > ../outputs/ca-show.json
  cp metrics.prom ../outputs
  cp ../home/.local/state/kiln/sample/journal.jsonl.watch "$samples"
}

# The lab's node has no VRFs. With a stand-in for modprobe, kiln assigns an AS number before it fails to create one.
assign_asn() {
  on_node ln -sf /bin/true /usr/sbin/modprobe
  on_node ip link add eth2 type veth peer name eth2-peer
  cp kiln.toml ../kiln.toml
  sed -i 's/^\[nodes.n1\]$/&\nbgp = { interfaces = ["eth2"] }/' kiln.toml
  exits_with 7 kiln apply --auto-approve
  cp ../kiln.toml kiln.toml
  kiln apply --auto-approve --allow-delete 20
}

# The new address cuts the node off. Killing kiln then leaves an armed guard, a held lease and a run without an end.
kill_under_guard() {
  local network pid
  network=$(sed -n 's/^address = "\(.*\)\.[0-9]*"$/\1/p' kiln.toml)
  printf '\n[nodes.n1.bridges.br-more]\ndatapath = "netdev"\naddress = "10.99.0.1/24"\n' >> kiln.toml
  kiln apply --auto-approve
  sed -i "s|10.99.0.1/24|$network.125/30|" kiln.toml
  "${as_control[@]}" apply --auto-approve &
  pid=$!
  on_node timeout 60 sh -c "until ip address show br-more | grep -q $network.125/30; do sleep 0.1; done"
  kill -KILL "$pid"
  on_node tar -cC / var/lib/kiln/{guard,lease,applied} etc/kiln/deployment | tar -xC "$samples/host"
  git checkout --quiet kiln.toml
}

mkdir -p "$work"/{outputs,plans} "$samples"
cd "$work/site"
write_configuration
deploy
plan_changes
if ! is_first_release; then
  watch_once
  assign_asn
fi
kiln backup --json > ../outputs/backup.json
cp -r backups/* "$samples/backup"
rm -f "$samples/backup/.gitignore"
if ! is_first_release; then
  mkdir "$samples/host"
  kill_under_guard
fi
cp "$tree/examples/everything.toml" "$samples"
mkdir "$samples/examples"
find "$tree/examples" -maxdepth 1 -name '*.toml' ! -name everything.toml -exec cp -t "$samples/examples" {} +
[ ! -d "$tree/examples/company" ] || cp -r "$tree/examples/company" "$samples/examples"
cp -r kiln.toml networks pki ../plans/* ../home/.local/state/kiln/sample/journal.jsonl "$samples"
