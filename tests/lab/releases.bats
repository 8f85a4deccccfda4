# shellcheck shell=bash disable=SC2016,SC2154
#
# Hosts of other releases than the one that all other files have: Debian 12 with OVN 23.03, Ubuntu 24.04 with 24.03.

# shellcheck source=common.bash
load common

setup_file() { lab_named; }
teardown_file() { lab_teardown; }
setup() { the_file; }

works_there() {
  deployment
  run -0 apply
  shows '1 check passed'
  ping_works n1 vm1 172.16.255.22
  assert_converged
  run -0 kiln doctor "$file"
  shows "OVN $1*installed and running on all nodes"
  lab down
  rm -r pki
}

@test "Debian 12" {
  lab up --nodes 2 --release bookworm
  works_there 23.03
}

@test "Ubuntu 24.04" {
  needs_ubuntu
  lab up --nodes 2 --release noble
  works_there 24.03
}
