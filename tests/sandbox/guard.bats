#!/usr/bin/env bats
# docs/guides/checks.md: a change that breaks a check is refused or rolled back.
# shellcheck disable=SC2016,SC2154 # sandbox.bash sets $file

load network
load two_subnets

setup() {
  existing_ovn
  before_writing true
  two_subnets > "$file"
  add "northbound.remote = \"unix:$TMPDIR/relay.sock\"" 'safety.on-failed-check = "rollback"' 'switches.b.ports.spare = {}' \
    'switches.b.ports.b1.security-groups = "db"' 'security-groups.db.ingress = [{ from = "a/*", tcp = 5432 }]' \
    'checks = [{ from = "a/a1", to = "b/b1", tcp = 5432 }]'
  apply
}
teardown() {
  kill "$relay" ${killer:+"$killer"} 2> /dev/null || true
  end_sandboxes
}

# before_writing COMMAND: all runs pass a relay, which runs this just before the next run stores its record for a rollback.
before_writing() {
  [ -z "${relay:-}" ] || kill "$relay"
  rm -f "$TMPDIR/relay.sock"
  "$BATS_TEST_DIRNAME/overtake.py" "$TMPDIR/relay.sock" kiln.lab.undo bash -c "$1" > relay.log 2>&1 3>&- &
  relay=$!
  eventually 60 test -S "$TMPDIR/relay.sock"
}
their_rule="ovn-nbctl acl-add b to-lport 3000 'ip4.src == 10.0.1.12' drop"

typo() { sed -i '/^security-groups/s/5432/5423/' "$file"; }
rows() {
  local table
  for table in Logical_Switch Logical_Switch_Port Logical_Router Logical_Router_Port ACL Port_Group Address_Set DHCP_Options DNS; do
    ovsdb-client dump --no-headings --format=csv "$OVN_NB_DB" OVN_Northbound "$table" | grep -v '^[A-Za-z_]* table$' | sort
  done
}


# A change that passes the guard, and fails only with a rule that another writer adds once the guard has run.
risky_change() {
  sed -i 's/10.0.1.11/10.0.1.12/; /ports.spare/d' "$file"
  sed -i '1a switches.c = { subnet = "10.0.3.0/24", router = "r", ports.c1 = {} }' "$file"
  before_writing "$their_rule"
}
# rows_are TEXT: apart from the other writer's rule, which must exist.
rows_are() {
  ovn-nbctl acl-list b | grep 'ip4.src == 10.0.1.12'
  ovn-nbctl --wait=sb acl-del b to-lport 3000 'ip4.src == 10.0.1.12'
  diff <(echo "$1") <(rows)
}

@test "a typo is shown by the plan, and refused by a direct apply and a saved plan" {
  before=$(rows)
  typo
  for format in text markdown html json; do
    run -0 kiln plan --format "$format"
    shows "a/a1 reaches b/b1 on tcp/5432"
    shows "dropped by ACL db/ingress.drop"
  done
  run -4 apply
  shows "would break 1 check*dropped by ACL db/ingress.drop*--on-failed-check report"
  kiln plan -o typo.plan
  run -4 kiln apply typo.plan
  run -4 apply --on-failed-check refuse
  [ "$(rows)" = "$before" ]
}

@test "without the key the change goes live, and history, status and doctor show the failure until it is mended" {
  sed -i /^safety/d "$file"
  typo
  run -0 kiln plan
  [[ $output != *"would break"* ]]
  run -1 apply
  shows 'dropped by ACL db/ingress.drop*to go back*on-failed-check = "rollback"'
  run -0 kiln history
  shows "check-failed"
  for command in status doctor; do
    run ! kiln "$command"
    shows "a/a1 reaches b/b1 on tcp/5432*db/ingress.drop"
  done
  sed -i 's/5423/5432/' "$file"
  run -0 apply
  run -0 kiln status
  run -0 kiln doctor
}

@test "a check that already fails blocks nothing, but a new one that fails does" {
  typo
  run -1 apply --on-failed-check report
  add 'switches.a.ports.a2 = {}'
  run -1 apply
  shows "cannot guard the change: a/a1 reaches b/b1"
  ovn-nbctl get Logical_Switch_Port a-a2 name
  sed -i 's/^checks = \[/&{ from = "a\/a2", to = "b\/b1", tcp = 22 }, /' "$file"
  run -4 apply
  shows "would break 1 check*a/a2 reaches b/b1 on tcp/22"
}

@test "a check that another writer has made undecided still refuses a change that makes it false" {
  add 'switches.c = { subnet = "10.0.3.0/24", router = "r", ports.c1 = {} }'
  sed -i 's/^checks = \[/&{ from = "*", to = "b\/b1", tcp = 22, expect = "deny" }, /' "$file"
  apply
  ovn-nbctl set Logical_Switch c other_config:from-the-future=true
  sed -i '/^security-groups/s/5432/[22, 5432]/' "$file"
  run -4 apply
  shows "does not reach b/b1 on tcp/22"
}

@test "the live rows are not judged by what the new configuration expects" {
  sed -i 's/^checks = \[/&{ from = "a\/a1", dhcp = true }, /' "$file"
  apply
  add 'switches.a.dhcp-options.router = "10.0.1.254"' 'switches.a.mtu = 1442'
  run -4 apply
  shows "offered gateway 10.0.1.254"
}

@test "a check that already failed under an earlier release blocks nothing" {
  typo
  run -1 apply --on-failed-check report
  ovn-nbctl remove NB_Global . external_ids kiln.lab.checks
  set_record runs "$(record runs | sed -E 's/ [0-9](\\n|$)/\1/g')"
  add 'switches.a.ports.a2 = {}'
  run -1 apply
  ovn-nbctl get Logical_Switch_Port a-a2 name
}

# bats test_tags=smoke
@test "the guard also works with --sandbox" {
  typo
  sed -i /^safety/d "$file"
  run -4 apply --sandbox --on-failed-check refuse
  shows "would break 1 check"
}

@test "an undecided check is refused, and so is a run without OVN" {
  add 'switches.b.other-config.from-the-future = "true"'
  run -4 apply
  shows "undecided*from-the-future"
  sed -i '$d' "$file"
  add 'switches.a.ports.a2 = {}'
  run -4 env XDG_CACHE_HOME="$PWD/empty" PATH="$PWD/empty" "$KILN" apply --auto-approve
  shows "kiln sandbox fetch"
}

# bats test_tags=sanitizer,smoke
@test "a rollback restores exactly the rows of the run, and keeps another writer's" {
  before=$(rows)
  risky_change
  run -11 apply --allow-delete 100 --json-into report.json
  [ "$(field result < report.json)" = rolled-back ]
  rows_are "$before"
  [ -z "$(record undo)" ]
  run -0 kiln history
  shows rolled-back
}

@test "a saved plan is rolled back, with maps of numbers and columns that had their default values" {
  acl a other to-lport 5 udp drop
  add 'switches.b.qos.limit = { direction = "from-lport", priority = 1, match = "udp", bandwidth.rate = 4000 }'
  apply
  before=$(rows)
  sed -i "/acls.other/s/ }\$/, tier = 1, log = true, label = 7 }/; s/rate = 4000/rate = 5000/; s/routers.r.enabled = true/routers.r.options.ct-commit-all = 'false'/" "$file"
  risky_change
  kiln plan -o risky.plan
  run -11 kiln apply risky.plan --allow-delete 100
  rows_are "$before"
}

@test "a rollback that does not help has its own exit code" {
  add 'switches.a.ports.a2 = {}'
  before_writing "ovn-nbctl acl-add b to-lport 3000 tcp drop"
  run -12 apply
  shows "still fails"
  run ! ovn-nbctl get Logical_Switch_Port a-a2 name
}

@test "after SIGKILL before or after each write of a run, the next run ends with the earlier rows" {
  before=$(rows)
  risky_change
  for write in kiln.lab.undo '"c-c1"' kiln.lab.runs kiln.lab.rolled-back; do
    for is_written in true false; do
      rm -f "$TMPDIR/killer.sock"
      "$BATS_TEST_DIRNAME/overtake.py" "$TMPDIR/killer.sock" "$write" bash -c "kill -KILL \$(< pid); $is_written" > killer.log 2>&1 3>&- &
      killer=$!
      eventually 60 test -S "$TMPDIR/killer.sock"
      OVN_NB_DB=unix:$TMPDIR/killer.sock before_writing "$their_rule"
      run -137 bash -c 'echo $$ > pid && exec "$0" apply --auto-approve --allow-delete 100' "$KILN"
      run apply --allow-delete 100
      [[ $status == 4 || $status == 11 ]]
      rows_are "$before"
      kill "$killer"
    done
  done
}

watch_everything() {
  add 'watch.apply = ["everything"]'
  in_git
  apply
  git clone -q site.git watcher
}
pass() { XDG_STATE_HOME=$PWD/watcher.state kiln watch watcher/kiln.toml; }

@test "the watcher does not try a refused commit again, and applies its correction" {
  watch_everything
  before=$(rows)
  typo
  push Typo
  run ! pass
  shows "would break 1 check"
  run ! pass
  shows "commit $(now) is not applied again"
  [ "$(rows)" = "$before" ]
  sed -i 's/tcp = 5423/tcp = [5423, 5432]/' "$file"
  push Correction
  run -0 pass
  [ "$(record commit)" = "$(now)" ]
}

@test "no watcher applies a commit again that was rolled back" {
  watch_everything
  before=$(rows) good=$(now)
  risky_change
  sed -i '/^safety/a safety.max-delete = 100' "$file"
  push Risky
  run ! pass
  shows "rolled back"
  rows_are "$before"
  [ "$(record commit)" = "$good" ]
  rm -r watcher.state
  run ! pass
  shows "commit $(now) is not applied again"
  [ "$(rows)" = "$before" ]
}
