# shellcheck shell=bash disable=SC2016,SC2154
#
# A gateway node goes from OVN 25.03 to 26.03.

# shellcheck source=common.bash
load common
load bgp

setup_file() {
  lab_setup --nodes 1
  lab up --nodes 2 --kernel
  example
  without_safety
  sed -i 's/"n2", "n3"/"n2"/' "$file"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

kept() { on n2 sh -c 'ip -o -d link show kilnvrf | grep -Eo "^[0-9]+|table [0-9]+"; grep "local as" /etc/bird/bird.conf'; }

@test "it keeps its VRF, its number and its sessions" {
  run -0 apply
  before=$(kept)
  lab offer sid n1 n2
  printf '[packages]\novn = "26.03"\nallow-dependencies = true\n' >> "$file"
  costs upgrade apply
  [ "$(kept)" = "$before" ]
  [ "$(on n91 vtysh -c 'show bgp ipv4 unicast summary json' | field peers.eth12.connectionsDropped)" = 0 ]
  carries
  assert_converged
}
