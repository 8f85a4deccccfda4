# shellcheck shell=bash disable=SC2016,SC2154
#
# Open vSwitch goes from 3.5 to sid's release while workloads talk, on hosts whose apt knows none but what kiln brings.

# shellcheck source=common.bash
load common
load upgrade

setup_file() {
  lab_deployed
  lab offer sid n1
  mkdir debs
  on n1 sh -c 'cd /srv/lab-offer && tar -c openvswitch-*.deb' | tar -C debs -x
  on n1 sh -c 'rm -r /srv/lab-offer /etc/apt/sources.list.d/offer.list && apt-get -qq update'
  offered=$(dpkg-deb --field debs/openvswitch-switch_*.deb Version)
  export offered=${offered%%[!0-9.]*}
  dpkg --compare-versions "$offered" ge 4.0.0
  printf '\n[packages]\nsource = "files"\nfiles = "debs"\novs = "%s"\n' "${offered%.*}" >> "$file"
  cp "$file" base.toml
}
teardown_file() { lab_teardown; }
setup() {
  the_file
  cp base.toml "$file"
}

@test "each node gets it in turn, and its daemons keep their flows, though kiln dies between two servers" {
  run -0 kiln plan "$file"
  shows "openvswitch-common_$offered"
  on n1 ip netns exec vm1 ping -n -i 0.1 172.16.255.22 > ping.log &
  dies 'did restart ovn-ovsdb-server-nb'
  run -0 apply
  on n1 pkill -INT -x ping
  for node in n1 n2 n3; do
    [ "$(on "$node" ovs-vsctl get open . ovs_version)" = "\"$offered\"" ]
    on "$node" ovn-appctl -t /run/ovn/ovnsb_db.ctl version | grep -qF "$offered"
  done
  # The userspace datapath is away while its daemon starts: on two nodes of the three, some 0.6 s each on an idle machine.
  lost=$(sed -n 's/^\([0-9]*\) packets transmitted, \([0-9]*\) received.*/\1 - \2/p' ping.log)
  echo "lost: $lost, ten a second" >&3
  [ $((lost)) -lt 150 ]
  assert_converged
}

@test "what kiln has brought goes with its lines in the file" {
  sed -i '/^source = /d; /^files = /d' "$file"
  run -0 apply
  on n1 test ! -e /var/cache/kiln
  assert_converged
}
