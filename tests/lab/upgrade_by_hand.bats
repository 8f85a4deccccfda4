# shellcheck shell=bash disable=SC2016,SC2154
#
# Of three centrals with Debian 12 one has got Open vSwitch 3.5 by hand: the others' servers would die of its conversion.

# shellcheck source=common.bash
load common
load upgrade

setup_file() {
  lab_setup --nodes 3 --release bookworm
  lab offer trixie
  the_file
  {
    printf '[cluster]\nname = "lab"\n[central]\nelection-timer-ms = 4000\n[ca]\npassphrase = { env = "KILN_CA_PASSPHRASE" }\n'
    lab toml
    printf '\n[switches.ls1]\n'
  } > "$file"
  deployed
  on n2 sh -c 'DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends install openvswitch-switch &&
    systemctl restart ovn-ovsdb-server-nb' > apt.log
  printf '\n[packages]\novn = "25.03"\nallow-dependencies = true\n' >> "$file"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "nothing is converted while the servers differ" {
  run -4 apply
  shows "crashes on data that a newer one writes: n1 has 3.1.0, n2 still runs 3.1.0, n3 has 3.1.0; n2 has 3.5.0"
  [ "$(schemas n1)" = "7.0.0 20.27.0" ]
  [[ $(on n3 dpkg-query -W -f '${Version}' ovn-central) == 23.03* ]] # its ovn-northd lives through a reboot
}

@test "all get it, and then the databases are converted" {
  echo 'ovs = "3.5"' >> "$file"
  run -0 apply
  for node in n1 n2 n3; do [ "$(schemas "$node")" = "7.11.0 20.41.0" ]; done
  assert_converged
}
