# shellcheck shell=bash disable=SC2016,SC2154
#
# Three centrals with Debian 12 and its OVN 23.03 get the 25.03 of Debian 13, and libc6 and OpenSSH with it.

# shellcheck source=common.bash
load common
load trust

setup_file() {
  lab_setup --nodes 3 --release bookworm
  lab offer trixie
  deployment
  deployed
  printf '\n[packages]\novn = "25.03"\n' >> "$file"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "the servers of Open vSwitch 3.1 take no weak cipher either" {
  only_strong n1
}

@test "they heed a role that comes while they run" {
  sed -i '/^\[central\]/a rbac = true' "$file"
  sed '/^\[packages\]/,$d' "$file" > before.toml
  run -0 kiln apply before.toml --auto-approve
  run ! as_chassis n3 6642 ovn-sbctl chassis-del n2
  shows "RBAC rules"
}

@test "packages of others change only where the file lets them" {
  run ! apply
  shows "allow-dependencies = true"
  [[ $(on n1 dpkg-query -W -f '${Version}' ovn-central) == 23.03* ]]
  echo 'allow-dependencies = true' >> "$file"
}

@test "no sshd comes that would let nobody in" {
  on n1 sh -c 'echo "PubkeyAcceptedAlgorithms +ssh-dss" > /etc/ssh/sshd_config.d/old.conf'
  run -7 apply
  shows "rejects the host's configuration*ssh-dss"
  for node in n1 n2; do [[ $(on "$node" dpkg-query -W -f '${Version}' ovn-central) == 23.03* ]]; done
  on n1 rm /etc/ssh/sshd_config.d/old.conf
}

@test "all go to 25.03, and the databases with them" {
  run -0 apply
  for node in n1 n2 n3; do
    [ "$(on "$node" ovsdb-client get-schema-version unix:/run/ovn/ovnnb_db.sock OVN_Northbound)" = 7.11.0 ]
    [ "$(on "$node" ovsdb-client get-schema-version unix:/run/ovn/ovnsb_db.sock OVN_Southbound)" = 20.41.0 ]
  done
  assert_converged
}

@test "a reboot of every node changes nothing" {
  run -0 kiln reboot "$file" --auto-approve
  assert_converged
  ping_works n1 vm1 172.16.255.22
}
