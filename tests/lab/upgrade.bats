# shellcheck shell=bash disable=SC2016,SC2154
#
# Three centrals and a chassis go from Debian 13's OVN 25.03 to sid's 26.03 while workloads talk.

# shellcheck source=common.bash
load common
load upgrade

setup_file() {
  four_nodes
  comes_up n4 vm4 44
  comes_up n3 vm5 55
  deployed
  lab offer sid
  printf '\n[packages]\novn = "26.03"\n' >> base.toml
}
teardown_file() { lab_teardown; }
setup() {
  the_file
  cp base.toml "$file"
}

# What the members have, each once.
both() { for member in n1 n2 n3; do schemas "$member"; done | sort -u; }
# at LINE: when the last line like this was in $output, in seconds.
at() { date +%s -d "$(grep -E "^[0-9T:-]+Z .*$1" <<< "$output" | tail -n 1 | cut -d' ' -f1 | grep . || echo never)"; }
is_masked() { [ "$(on "$1" systemctl is-enabled ovn-northd)" = masked ]; }

# comes_up NODE NAME: a new port with a workload works.
comes_up() {
  cat >> base.toml <<TOML
[switches.ls1.ports.$2]
addresses = ["02:ac:10:ff:01:$3 172.16.255.$3"]
[workloads.$2]
node = "$1"
port = "ls1/$2"
ip = "172.16.255.$3/24"
TOML
  cp base.toml "$file"
}

@test "a chassis is upgraded alone, and the databases wait for the others" {
  before=$(both)
  on n4 apt-mark hold ovn-host
  ping_begins n1 vm1 172.16.255.44 0.02
  run -4 apply --node n4
  shows "Upgrade or attention required*n3 25.03.0 7.11.0 20.41.0 lacks OVN 26.03 n4 26.03.? - 21.8.0 ready"
  shows "OVN 25.03.0 to 26.03"
  [ "$(on n4 apt-mark showhold)" = ovn-host ]
  [[ $(on n4 dpkg-query -W -f '${Version}' ovn-host) == 26.03* ]]
  [ "$(both)" = "$before" ]
  ping_ends n1
}

@test "one central more: its old ovn-northd goes on, and lives through no reboot" {
  before=$(both)
  ping_begins n2 vm2 172.16.255.11 0.02
  run -4 apply --node n1
  shows "must first be installed on"
  ping_ends n2
  run -1 kiln doctor "$file"
  shows "NOTE waiting: "
  [[ $output != *UNKNOWN* ]]
  is_masked n1
  on n1 ovn-appctl -t ovn-northd version | grep -q 25.03
  lab reboot n1
  all_have() { [ "$(both)" = "$1" ]; }
  eventually 60 all_have "$before"
  comes_up n1 vm3 33
  run kiln apply "$file" --auto-approve --node n1
  eventually 60 ping_works n1 vm3 172.16.255.22
}

@test "a chassis that is silent keeps the last central and the databases as they are" {
  before=$(both)
  lab cut n4
  run -4 apply
  shows "n4 did not report its version"
  [ "$(both)" = "$before" ]
  [[ $(on n2 dpkg-query -W -f '${Version}' ovn-central) == 26.03* ]]
  [[ $(on n3 dpkg-query -W -f '${Version}' ovn-central) == 25.03* ]]
  run -1 kiln status "$file"
  shows "n4 - - - unreachable*--convert-without n4"
  lab heal n4
}

@test "then all of it, and no packet is lost" {
  ping_begins n1 vm1 172.16.255.55 0.02
  eventually 120 reachable "$(address n4)"
  run -0 apply
  ping_ends n1
  converted=$(at "did convert")
  ready=$(at "did start ovn-controller")
  [ $((converted - ready)) -le 30 ]
  [ "$(both)" = "7.18.0 21.8.0" ]
  for node in n1 n2 n3; do run ! is_masked "$node"; done
  run -0 kiln doctor "$file"
  shows "OVN 26.03*installed and running on all nodes"
  assert_converged
}

@test "a reboot of every node changes nothing" {
  run -0 kiln reboot "$file" --auto-approve
  assert_converged
  ping_works n1 vm1 172.16.255.22
}
