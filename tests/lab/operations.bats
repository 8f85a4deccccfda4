#!/usr/bin/env bats
# Operations on hosts whose guests send all the time. tests/soak/README.md has the requirements.
# shellcheck disable=SC2154 # common.bash sets $root

# bats file_tags=timed
load common

setup() { lab_named; }
teardown() { :; } # each run removes its own lab

@test "a seed of random operations interrupts nothing that its plans do not name" {
  KILN=$KILN "$root/tests/soak/run-operations" -v --operations 4 1
}

@test "traffic survives the loss of each database, also if kiln is killed" {
  KILN=$KILN "$root/tests/soak/run-operations" -v --do lose-southbound@7 --do lose-northbound --do drain-active-gateway 1
}
