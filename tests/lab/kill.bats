# shellcheck shell=bash disable=SC2016,SC2154
#
# kiln is killed during a bring-up. Each next apply continues it, and the end state is that of an undisturbed bring-up.
# Each scenario interrupts one bring-up three times: while kiln prepares the hosts, the databases and the network.
# tests/fault/kill_sweep_test.cc kills kiln at every action, on fake hosts.

# shellcheck source=common.bash
load common

setup_file() {
  lab_named
  deployed_once
}
setup() {
  lab_setup --nodes 3
  deployment
  log=$BATS_TEST_TMPDIR/log
}
teardown() {
  lab_collect_if_failed
  lab down
}

logged() { grep -qE "$1" "$log"; }

# killed_at PATTERN: starts an apply, and kills it when the log has such a line. All applies of a scenario append to one
# log, because a late signal can let one of them pass the next point too.
killed_at() {
  "$KILN" apply "$file" --auto-approve >> "$log" 2>&1 &
  local pid=$!
  eventually 300 logged "$1" || { cat "$log"; return 1; }
  kill -KILL "$pid" 2> /dev/null || true # it may have ended
  wait "$pid" || true
}

# No step of the interrupted applies has failed, and one more apply completes the deployment.
completes() {
  run -1 grep -E '✗|FAILED' "$log"
  run -0 apply
  [[ $output == *"1 check passed"* ]]
  assert_converged
  end_state > end
  diff "$(deployed_files)/end_state" end
}

@test "killed while files are written, while the first member is created, and while rows are written" {
  killed_at 'n2 .*did write'
  killed_at 'start step .*create the OVN_Northbound cluster'
  killed_at 'start step .*create switch ls1'
  completes
}

@test "killed while certificates are issued, while it waits for a member, and while a workload is connected" {
  killed_at 'did issue'
  killed_at 'n3 start step .*start the OVN_Northbound server'
  killed_at 'start step .*connect vm. to port'
  completes
}

@test "killed while bridges are created, while a member joins, and while ovn-northd is started" {
  killed_at 'did transact .* in Open_vSwitch'
  killed_at 'did join OVN_Southbound'
  killed_at 'start step .*: start ovn-northd'
  completes
}

@test "Ctrl-C ends the running steps, reports, and exits 7; then killed while the first member and ovn-controller are started" {
  # Early in a bring-up: of what takes longer than the signal, on any machine.
  setsid "$KILN" apply "$file" --auto-approve > "$log" 2>&1 &
  pid=$!
  eventually 120 logged ' did issue '
  kill -INT "$pid"
  code=0
  wait "$pid" || code=$?
  [ "$code" = 7 ] || { cat "$log" >&2; false; }
  grep -q interrupted "$log"
  run ! on n1 systemctl is-active ovn-northd
  # Its turn is over: nobody has to wait for it.
  [[ $(kiln lock status "$file") != *"held by"* ]]
  sed -i -E '/✗|FAILED/d' "$log" # the signal may have cancelled a step
  killed_at 'did create OVN_Southbound'
  killed_at 'start step .*: start ovn-controller'
  completes
}
