# shellcheck shell=bash disable=SC2016,SC2154
# bats file_tags=often
#
# docs/guides/watch.md: two watchers, `one` and `two`, each with a clone.

# shellcheck source=common.bash
load common
load git

setup_file() {
  lab_deployed
  "$root/tests/lab/webhook.py" > hooked 2> /dev/null 3>&- &
  echo $! > hook.pid
  eventually 60 test -s hooked
  printf '\n[notify]\nurl = "http://127.0.0.1:%s/"\n[watch]\napply = ["drift", "renew"]\nmetrics-file = "kiln.prom"\n' "$(< hooked)" >> "$file"
  in_git
  deployed
  for clone in one two; do git clone -q site.git "$clone"; done
}
teardown_file() { kill "$(< "$BATS_FILE_TMPDIR/hook.pid")"; lab_teardown; }
setup() { the_file; }

pass() { no_proxy='*' XDG_STATE_HOME=$PWD/$1.state kiln watch "$1/kiln.toml"; }
hooked() { [ "$(tail -n +2 hooked | xargs)" = "$1" ]; }
drift() { on "$1" ovs-vsctl set open . external_ids:ovn-remote-probe-interval=7000; }
has_drifted() { [ "$(on "$1" ovs-vsctl get open . external_ids:ovn-remote-probe-interval)" = '"7000"' ]; }

@test "a state is told once, and metrics are written" {
  run -0 pass one
  run -0 pass one
  hooked ok
  run -0 cat one/kiln.prom
  shows 'result="ok"} 1*kiln_plan_timestamp_seconds{cluster="lab"} *class="drift"} 0*name="ovn-northbound",node="n2"} 36*kiln_raft_lag_entries{'
  [ "$(grep -c '^kiln_raft_leader.* 1$' one/kiln.prom)" = 2 ]
}

@test "the one in charge mends drift, to the commit that was applied and no newer one" {
  echo '[switches.newer]' >> "$file"
  push "Not approved yet"
  drift n2
  on n1 ovn-nbctl lsp-del ls1-vm1
  run -2 pass two
  shows "one/kiln.toml is the active watcher"
  has_drifted n2
  run -0 pass one
  shows "applied: update chassis/n2*note: commit $(now) is waiting to be applied*lab: ok at commit $(now HEAD~)"
  run ! has_switch newer
  run -0 kiln plan --rev HEAD~ --detailed-exitcode
  hooked "ok ok"
}

@test "the third time it is not fought, and who wrote it is told" {
  drift n2
  run -0 pass one
  drift n2
  drift n3
  run -2 pass one
  shows "applied: update chassis/n3 not applied: chassis/n2 (drift): it drifted for the third time*the last command that touched it: ovs-vsctl*=7000"
  has_drifted n2
  hooked "ok ok ok attention"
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

@test "the other takes over; with everything it applies what is signed, and nothing else" {
  on n1 ovn-nbctl set NB_Global . 'external_ids:kiln-watch="2020-01-01T00:00:00Z one"'
  sed -i 's/^apply = .*/apply = ["everything"]/' "$file"
  push "Trust the branch"
  git -C two pull -q
  echo junk >> "$file"
  push Broken
  run -1 pass two
  sed -i 's/^junk/[switches.signed]/' "$file"
  echo | tee -a pki/ca.pem >> two/pki/ca.pem # as after a renewal there
  push Signed
  run -0 pass two
  has_switch signed
  assert_converged
  echo '[switches.evil]' >> "$file"
  echo "mallory $(< mallory.pub)" >> allowed_signers
  push Evil mallory
  run -1 pass two
  shows "error: commit $(now) is refused: *not signed*lab: failed at commit $(now HEAD~)"
  on n1 ovn-nbctl set NB_Global . "external_ids:kiln-commit=\"$(now)\""
  run -1 pass two
  run ! has_switch evil
  [ "$(on n1 ovn-nbctl get NB_Global . external_ids:kiln-watch)" = '""' ] # it has resigned
}

@test "a clone that cannot follow a force-push says so, and does not go by its old signers" {
  git reset -q --hard HEAD~3
  git push -q -f
  push Rewritten
  run -0 apply --allow-older
  run -1 pass two
  shows "history was rewritten: clone the repository again"
  assert_converged
}
