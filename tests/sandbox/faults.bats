# shellcheck shell=bash disable=SC2016,SC2154
#
# Killed leaders, killed runs and competing runs, on a cluster that holds another manager's rows.

load sandbox
load cluster

setup() {
  tls_cluster
  other_manager
  before=$(their_rows)
}

# many_ports COUNT [FIRST]: one transaction writes up to 500 of them.
many_ports() {
  { networks shop && northbound "$remotes" && printf '[switches.big.ports."p[%d-%d]"]\n' "${2:-1}" $((${2:-1} + $1 - 1)); } > "$file"
}
port_count() { ovn-nbctl --bare --columns=ports list Logical_Switch big | wc -w; }
# Starts an apply, and returns once it has done this many actions or has ended.
apply_until() {
  rm -f progress
  mkfifo progress
  "$KILN" apply --auto-approve --allow-delete 10000 > apply.log 2> progress 3>&- &
  pid=$!
  exec 5< progress
  local line left=$1
  while ((left > 0)) && read -r line <&5; do [[ $line != *" did "* ]] || left=$((left - 1)); done
}
rest_of_apply() { cat <&5 >> apply.log; }

@test "an apply of 5,000 ports survives the leader being killed" {
  many_ports 5000
  victim=$(leader)
  apply_until 2
  kill_server "$victim"
  [ "$(ovn-nbctl --no-leader-only --bare --columns=name list Logical_Switch_Port | grep -c .)" -lt 5000 ]
  rest_of_apply
  wait "$pid" || { cat apply.log; false; }
  [ "$(port_count)" = 5000 ]
  assert_converged
  [ "$(their_rows)" = "$before" ]
}

@test "kiln is killed after each action in turn, and the next run finishes the work" {
  for actions in 0 1 2 3 4 5; do
    many_ports 1200 $((actions * 1000 + 1))
    apply_until "$actions"
    kill -KILL "$pid" 2> /dev/null || true
    wait "$pid" || true
    run -0 apply --allow-delete 10000
    [ "$(port_count)" = 1200 ]
    assert_converged
    run -0 kiln lock status
    shows "northbound free"
  done
  [ "$(their_rows)" = "$before" ]
}

# bats test_tags=smoke
@test "of two runs that start together, each succeeds or changes nothing" {
  for round in 1 2 3 4 5 6; do
    many_ports 600 $((round * 1000))
    for run in 1 2; do
      (code=0 && XDG_STATE_HOME=$PWD/$run apply --allow-delete 10000 --json > "$run.json" 2> "$run.log" || code=$?; echo "$code" > "$run.code") 3>&- &
      sleep "0.0$((round - 1))"
    done
    wait
    cat ./?.log
    [[ $(sort ./?.code | xargs) == 0\ [056] ]]
    [ "$(port_count)" = 600 ]
    assert_converged
  done
  [ "$(their_rows)" = "$before" ]
}

@test "a run whose lock was broken writes nothing more" {
  many_ports 5000
  apply_until 2
  kill -STOP "$pid"
  run -6 apply
  run -0 kiln lock break --reason "it hangs"
  written=$(port_count)
  [ "$written" -lt 5000 ]
  kill -CONT "$pid"
  rest_of_apply
  code=0
  wait "$pid" || code=$?
  [ "$code" = 7 ]
  grep -q 'broke the lock: it hangs' apply.log
  [ "$(port_count)" = "$written" ]
  run -0 apply
  [ "$(port_count)" = 5000 ]
}
