# shellcheck shell=bash disable=SC2016,SC2154
#
# Hosts whose firewalld lets nothing in but ssh.

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 2
  lab offer firewalld
  for node in n1 n2; do on "$node" apt-get -qq install --no-install-recommends firewalld; done
  deployment
  key n1 'services = ["central", "chassis", "switch"]'
  key n2 'services = ["chassis", "switch"]'
  printf '\n[firewall]\nmanage = "firewalld"\n' >> "$file"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

reaches() { on n2 timeout 2 bash -c 'exec 3<> "/dev/tcp/$1/$2"' - "$(address n1)" "$1"; }

@test "one that does not run is not started" {
  run -0 kiln plan "$file"
  shows "firewalld is not running on n1"
}

@test "a deployment comes up behind it, and its zone opens nothing of OVN" {
  for node in n1 n2; do on "$node" systemctl start firewalld; done
  run -0 apply
  on n1 firewall-cmd --add-port 6644/tcp
  reaches 6642
  run ! reaches 6644
  assert_converged
}

@test "a rule by hand is drift, and the policy goes with its line" {
  on n1 firewall-cmd --policy kiln --add-rich-rule 'rule port port=6641 protocol=tcp accept'
  reaches 6641
  run -0 apply
  run ! reaches 6641
  on n1 firewall-cmd --set-default-zone trusted
  sed -i '/^manage = /d' "$file"
  run -0 apply
  reaches 6641
  assert_converged
}
