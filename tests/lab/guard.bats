# shellcheck shell=bash disable=SC2016,SC2154
#
# An address that could cut its host off comes under a guard on that host.
# An edit that would lose its databases is refused. tests/sandbox/safety.bats covers the deletion limit and protected rows.

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 1
  the_file
  { printf '[cluster]\nname = "lab"\n[ca]\npassphrase = { env = "KILN_CA_PASSPHRASE" }\n'; lab toml; } > base.toml
  printf '\n[switches.ls1.ports.p1]\naddresses = ["unknown"]\n' >> base.toml
  bridge_at 10.99.0.1/24
  deployed
}
teardown_file() { lab_teardown; }
setup() {
  the_file
  node=$(address n1)
  network=${node%.*} # kiln is at .126
}

bridge_at() { { cat base.toml; printf '\n[nodes.n1.bridges.br-more]\ndatapath = "netdev"\naddress = "%s"\n' "$1"; } > "$file"; }
has() { [ "$(on n1 ip -4 -br address show dev br-more | awk '{ $1 = $2 = ""; print }' | xargs)" = "$1" ]; }
no_guard() { on n1 test ! -e /var/lib/kiln/guard -a ! -e /etc/systemd/system/kiln-guard.service; }

@test "one that takes kiln's way back is taken back by the host" {
  bridge_at "$network.125/30"
  run -8 apply
  shows "n1 rolled the step back and is reachable"
  has 10.99.0.1/24
  no_guard
  bridge_at 10.99.0.1/24
  assert_converged
}

@test "also where kiln is killed, and the host loses its power" {
  bridge_at "$network.125/30"
  "$KILN" apply "$file" --auto-approve > log 2>&1 &
  eventually 120 has "$network.125/30"
  kill -KILL $!
  lab kill n1
  lab start n1
  eventually 60 on n1 grep -x restored /var/lib/kiln/guard/state
  has 10.99.0.1/24
  bridge_at 10.99.0.1/24
  on n1 ip address add 10.98.0.1/24 dev br-more
  run -0 apply
  shows "remove the rollback timer that an interrupted run left on the host"
  on n1 ip address delete 10.98.0.1/24 dev br-more
  no_guard
  assert_converged
}

@test "one that does not stays" {
  bridge_at "$network.97/30"
  run -0 apply
  shows "did cancel the rollback timer"
  has "$network.97/30"
  no_guard
  assert_converged
}

ports() { on n1 ovn-nbctl --bare --columns=name find Logical_Switch_Port | xargs -n1 | sort | xargs; }

@test "the only central keeps its name: every row would be gone" {
  sed -i 's/^\[nodes\.n1/[nodes.m1/' "$file"
  run -4 apply
  shows 'it is the last central node, and all rows would be lost*nothing was changed'
  [ "$(ports)" = "ls1-p1" ]
}
