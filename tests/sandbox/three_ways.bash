# shellcheck shell=bash disable=SC2154 # sandbox.bash sets $file and $root
# A file that loads this runs each of its applies in all three ways first: directly, as a saved plan, and by `kiln watch`.
# A scenario that observes single transactions or the lock sets $one_way.

apply() {
  [ -n "${one_way:-}" ] || "$root/tests/sandbox/three_ways.py" "$file" "$@" || { touch "$BATS_TEST_TMPDIR/ways-differ"; return 99; }
  kiln apply "$file" --auto-approve "$@"
}

# A scenario may expect an apply to fail, so a difference is also reported here.
teardown() {
  end_sandboxes
  [ ! -e "$BATS_TEST_TMPDIR/ways-differ" ]
}
