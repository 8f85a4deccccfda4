# shellcheck shell=bash disable=SC2016,SC2154
#
# Hosts whose coreutils and sudo are the Rust implementations, as on Ubuntu 26.04. The packages are Debian's.

# shellcheck source=common.bash
load common

use_rust_tools() {
  lab offer rust-coreutils "$1"
  on "$1" apt-get -qq install --no-install-recommends rust-coreutils
  lab offer sudo-rs "$1"
  on "$1" apt-get -qq install --no-install-recommends sudo-rs
  on "$1" sh -ec 'for tool in /usr/lib/cargo/bin/coreutils/* /usr/lib/cargo/bin/sudo; do
    [ "${tool##*/}" = kill ] || [ ! -e "/usr/bin/${tool##*/}" ] || ln -sf "$tool" "/usr/bin/${tool##*/}"
  done'
  [[ $(on "$1" readlink --version) == *uutils* ]]
  [[ $(on "$1" sudo --version 2>&1) == sudo-rs* ]]
}

setup_file() {
  lab_setup --nodes 2 --release sid
  deployment --become
  sed -i 's/^\[workloads.vm2\]/&\ntype = "internal"/' "$file"
  key n2 'podman.networks = ["ls1"]'
  printf '%s\n' '[firewall]' 'manage = "nftables"' '[provider]' 'nodes = ["n1"]' \
    'users.admin = { role = "admin", password = { env = "KILN_CA_PASSPHRASE" } }' >> "$file"
  for node in n1 n2; do
    use_rust_tools "$node"
    kiln sudoers "$file" | on "$node" tee /etc/sudoers.d/kiln
  done
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "a deployment converges" {
  run -0 apply
  shows '1 check passed'
  assert_converged
}

@test "doctor passes, and probes both a veth and an internal port" {
  run -0 kiln doctor "$file" --verbose
  shows '2 of 2 guests answered'
  [[ $output != *'not tested'* ]]
}

@test "doctor sees flows that were changed, and a guest that does not answer" {
  on n1 ovs-ofctl del-flows br-int table=65
  on n2 ip -n vm2 link set dev w-vm2 arp off
  run ! kiln doctor "$file"
  on n2 ip -n vm2 link set dev w-vm2 arp on
  on n1 sh -c 'ovn-appctl -t ovn-controller exit --restart; systemctl restart ovn-controller'
  shows 'another program changed the flows of br-int'
  shows 'w-vm2 on n2 does not answer for its address'
  eventually 120 kiln doctor "$file"
}

@test "the commands that read the hosts work" {
  run -0 kiln status "$file"
  run -0 kiln backup "$file"
  run -0 kiln logs "$file" n1 ovn-controller
  shows 'OVN internal version'
  run -0 kiln drops "$file"
  run -0 kiln support "$file"
}

@test "a zombie process does not cost a container its link" {
  # The zombie's pid sorts before that of the guest, unless it has fewer digits.
  on n2 systemd-run --quiet --unit zombies perl -e 'fork or exit; sleep'
  eventually 30 on n2 pgrep --runstates Z
  on n2 systemd-run --quiet --unit guest --service-type exec --property PrivateNetwork=yes sleep infinity
  on n2 sh -ec 'guest=$(systemctl show -P MainPID guest)
    ip link add kc-test type veth peer name eth0 netns "$guest"
    echo "$(readlink "/proc/$guest/ns/net") 3" > /run/kiln/containers/kc-test'
  for _ in 1 2 3 4; do on n2 /usr/local/libexec/netavark/kiln sweep; done
  on n2 ip link show kc-test
  # A mount keeps the namespace, and so the link, after its last process.
  on n2 sh -ec 'ip netns attach guest "$(systemctl show -P MainPID guest)"; systemctl stop guest'
  for _ in 1 2 3; do on n2 /usr/local/libexec/netavark/kiln sweep; done
  run ! on n2 ip link show kc-test
  on n2 sh -c 'ip netns delete guest; systemctl stop zombies'
}

@test "a step that cuts the host off is rolled back" {
  network=$(address n2)
  cp "$file" before.toml
  printf '[nodes.n2.bridges.br-more]\ndatapath = "netdev"\naddress = "%s"\n' "${network%.*}.125/30" >> "$file"
  run -8 apply
  shows 'n2 rolled the step back and is reachable'
  mv before.toml "$file"
  run -0 apply
  assert_converged
}

@test "certificates are replaced, and the deployment is removed" {
  run -0 kiln ca rotate "$file" -y
  run -0 kiln destroy "$file" --name lab --purge
  for node in n1 n2; do
    run -0 on "$node" find /etc /usr/local /var/lib/ovn -name '*kiln*' ! -path '/etc/sudoers.d/*' ! -path '/etc/ssh/*'
    [ -z "$output" ]
  done
}
