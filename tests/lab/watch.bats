# shellcheck shell=bash disable=SC2016,SC2154
#
# docs/guides/pipelines.md: the parts that need hosts. The watcher runs in the clone `one`.
# tests/sandbox/watch.bats has the rest.

# shellcheck source=common.bash
load common
load git

setup_file() {
  lab_deployed
  printf '\n[watch]\napply = ["drift", "renew"]\nmetrics-file = "kiln.prom"\n' >> "$file"
  in_git
  deployed
  git clone -q site.git one
}
teardown_file() { lab_teardown; }
setup() { the_file; }

pass() { XDG_STATE_HOME=$PWD/$1.state kiln watch "$1/kiln.toml"; }
drift() { on "$1" ovs-vsctl set open . external_ids:ovn-remote-probe-interval=7000; }
has_drifted() { [ "$(on "$1" ovs-vsctl get open . external_ids:ovn-remote-probe-interval)" = '"7000"' ]; }

@test "metrics cover certificates and RAFT" {
  run -0 pass one
  run -0 cat one/kiln.prom
  shows 'result="ok"} 1*kiln_plan_timestamp_seconds{cluster="lab"} *class="drift"} 0*name="ovn-northbound",node="n2"} 36*kiln_raft_lag_entries{'
  [ "$(grep -c '^kiln_raft_leader.* 1$' one/kiln.prom)" = 2 ]
}

@test "the third time it is not fought, and who wrote it is told" {
  echo '[switches.newer]' >> "$file"
  push "Not approved yet"
  drift n2
  run -0 pass one
  shows "applied: update chassis/n2"
  drift n2
  run -0 pass one
  drift n2
  drift n3
  run -2 pass one
  shows "applied: update chassis/n3 not applied: chassis/n2 (drift): it drifted for the third time*the last command that touched it: ovs-vsctl*=7000"
  has_drifted n2
}

@test "what a partial apply has left is no drift" {
  run -0 apply --node n2
  run -2 pass one
  shows "logical-switch/newer (other): commit $(now) was never fully applied"
}

@test "what is paused is left, until its time" {
  printf '[pause.%s]\nwho = "ann"\nwhy = "a capture runs"\nuntil = "%s-01-01T00:00:00Z"\n' n1 2020 n2 2099 '"chassis/n3"' 2099 \
    '"logical-switch/ls1"' 2099 >> "$file"
  push Pause
  run -0 apply
  for node in n1 n2 n3; do drift "$node"; done
  on n1 ovn-nbctl lsp-set-port-security ls1-vm1
  run -0 pass one
  run ! has_drifted n1
  for command in plan status; do
    run -0 kiln "$command"
    shows "n2 is paused by ann until 2099-01-01T00:00:00Z: a capture runs"
  done
  has_drifted n2
  has_drifted n3
  [ -z "$(on n1 ovn-nbctl lsp-get-port-security ls1-vm1)" ]
  sed -i '/^\[pause/,$d' "$file"
  push "Go on"
  run -0 apply
}

@test "it gives way to a person who waits" {
  drift n1
  # Its first step waits for the host's lock until the person has asked.
  on n1 systemd-run -q -u busy flock /run/kiln/action.lock sleep infinity
  pass one > watch.log 2>&1 3>&- &
  watcher=$!
  eventually 120 grep -q 'n1 start' watch.log
  apply --lock-timeout 5m > person.log 2>&1 3>&- &
  eventually 120 grep -q 'stopping after the running steps' watch.log
  on n1 systemctl stop busy
  wait $!
  wait "$watcher" || [ $? = 2 ]
  grep 'gave way to another run' watch.log
  assert_converged
}

@test "an apply for one node records its commit, which makes an earlier plan stale" {
  on n1 ovn-nbctl ls-del newer
  run -0 kiln plan "$file" -o before.plan
  push Later
  run -0 apply --node n1
  [ "$(on n1 ovn-nbctl get NB_Global . external_ids:kiln-commit | tr -d '"')" = "$(now)" ]
  run -5 kiln apply before.plan
  shows "last applied commit"
  run -0 apply
  assert_converged
}
