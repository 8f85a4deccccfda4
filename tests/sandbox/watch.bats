# shellcheck shell=bash disable=SC2016,SC2154
#
# docs/guides/pipelines.md, with two watchers in the clones `one` and `two`. `one` is the active watcher.

load network

setup() {
  network_configured
  "$BATS_TEST_DIRNAME/webhook.py" > hooked 2> /dev/null 3>&- &
  webhook=$!
  eventually 60 test -s hooked
  printf '[notify]\nurl = "http://127.0.0.1:%s/"\n[watch]\napply = ["drift", "renew"]\nmetrics-file = "kiln.prom"\n' "$(< hooked)" >> "$file"
  mkdir pki
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=lab -keyout /dev/null -out pki/ca.pem 2> /dev/null
  in_git
  apply
  for clone in one two; do git clone -q site.git "$clone"; done
  run -0 pass one
}
teardown() {
  [ -z "${webhook:-}" ] || kill "$webhook"
  end_sandboxes
}

pass() { no_proxy='*' XDG_STATE_HOME=$PWD/$1.state kiln watch "$1/kiln.toml"; }
# notified RESULTS: the webhook has received exactly these results.
notified() { [ "$(tail -n +2 hooked | xargs)" = "$1" ]; }
drift() { ovn-nbctl lsp-set-addresses "ls1-$1" unknown; }
has_drifted() { [ "$(ovn-nbctl lsp-get-addresses "ls1-$1")" = unknown ]; }

# Ends the term of `one`, and lets `two` apply every signed commit.
two_applies_everything() {
  set_record watch "2020-01-01T00:00:00Z one"
  sed -i 's/^apply = .*/apply = ["everything"]/' "$file"
  push "Trust the branch"
  git -C two pull -q
}

# bats test_tags=smoke
@test "an unchanged state is notified once, and metrics are written" {
  run -0 pass one
  notified ok
  run -0 cat one/kiln.prom
  shows 'result="ok"} 1*kiln_plan_timestamp_seconds{cluster="lab"} *class="drift"} 0'
}

@test "the defaults of a newer kiln are not drift, and wait for an apply" {
  printf '[routers.r]\n[switches.web]\nsubnet = "10.0.1.0/24"\nrouter = "r"\n' >> "$file"
  push "Add a subnet"
  apply
  # The rows and the run records, as c8faa6a0 wrote them.
  for row in "Logical_Router r" "DNS $(ovn-nbctl --bare --columns=_uuid list DNS)"; do
    # shellcheck disable=SC2086 # a table and a row
    ovn-nbctl clear $row options -- remove $row external_ids kiln-keys
  done
  set_record runs "$(record runs | sed -E 's/ [0-9]+(\\n|$)/\1/g')"
  for round in 1 2; do
    drift "vm$round"
    run -0 pass one
    shows "new defaults for the logical networks"
    run ! has_drifted "vm$round"
    grep -q 'class="drift"} 0' one/kiln.prom
    [ "$(ovn-nbctl get Logical_Router r options)" = '{}' ]
  done
  apply
  ovn-nbctl clear Logical_Router r options
  run -0 pass one
  [[ $output != *"new defaults"* ]]
  [ "$(ovn-nbctl get Logical_Router r options:mac_binding_age_threshold)" = '"300"' ]
}

@test "only the active watcher reverts drift, and it does not apply a newer commit" {
  echo '[switches.newer]' >> "$file"
  push "Not approved yet"
  drift vm2
  ovn-nbctl lsp-del ls1-vm1
  run -2 pass two
  shows "one/kiln.toml is the active watcher"
  has_drifted vm2
  run -0 pass one
  shows "applied: update logical-switch-port/ls1/vm2*note: commit $(now) is waiting to be applied*lab: ok at commit $(now HEAD~)"
  run ! has_switch newer
  run -0 kiln plan --rev HEAD~ --detailed-exitcode
  notified "ok ok"
}

@test "the third drift of a setting is notified and not reverted" {
  for _ in 1 2; do
    drift vm2
    run -0 pass one
  done
  drift vm2
  drift vm1
  run -2 pass one
  shows "applied: update logical-switch-port/ls1/vm1 not applied: logical-switch-port/ls1/vm2 (drift): it drifted for the third time"
  has_drifted vm2
  notified "ok ok ok attention"
}

@test "another watcher takes over, and with \"everything\" it applies only signed commits" {
  two_applies_everything
  echo junk >> "$file"
  push Broken
  run -1 pass two
  sed -i 's/^junk/[switches.signed]/' "$file"
  echo | tee -a pki/ca.pem >> two/pki/ca.pem # as after a renewal in that clone
  push Signed
  run -0 pass two
  has_switch signed
  assert_converged
  echo '[switches.evil]' >> "$file"
  echo "mallory $(< mallory.pub)" >> allowed_signers
  push Evil mallory
  run -1 pass two
  shows "error: commit $(now) is refused: *not signed*lab: failed at commit $(now HEAD~)"
  set_record commit "$(now)"
  run -1 pass two
  run ! has_switch evil
  run -0 ovn-nbctl get NB_Global . external_ids:kiln.lab.watch
  [ "$output" = '""' ] # no watcher is active
}

@test "after a force-push, a watcher asks for a new clone and does not use its old signers" {
  two_applies_everything
  echo '[switches.signed]' >> "$file"
  push Signed
  run -0 pass two
  git reset -q --hard HEAD~
  git push -q -f
  push Rewritten
  run -0 apply --allow-older
  run -1 pass two
  shows "history was rewritten: clone the repository again"
  assert_converged
}
