# shellcheck shell=bash disable=SC2016,SC2154
#
# RAFT clusters that somebody has made by hand without TLS, of three members, two and one, with a ping between two chassis.

# shellcheck source=common.bash
load common

setup_file() { lab_setup --nodes 3; }
teardown_file() { lab_teardown; }
setup() { the_file; }

member() { on "$1" ovn-appctl -t "/run/ovn/ovn$2_db.ctl" cluster/status "$3" | grep -q '^Status: cluster member'; }
rows() { dumped n1 nb OVN_Northbound Logical_Switch_Port _uuid name; dumped n1 sb OVN_Southbound Chassis _uuid name; }

# by_hand CENTRAL...
by_hand() {
  local node db options remotes='' n
  for node; do remotes+=${remotes:+,}tcp:$(address "$node"):6642; done
  for node; do
    options="--ovn-northd-sb-db=$remotes --ovn-northd-nb-db=${remotes//6642/6641}"
    for db in nb sb; do
      options+=" --db-$db-cluster-local-addr=$(address "$node") --db-$db-election-timer=4000"
      [ "$node" = n1 ] || options+=" --db-$db-cluster-remote-addr=$(address n1)"
    done
    on "$node" sh -c 'echo "OVN_CTL_OPTS=\"$0\"" > /etc/default/ovn-central; systemctl start ovn-central' "$options"
    eventually 60 member "$node" nb OVN_Northbound
    eventually 60 member "$node" sb OVN_Southbound
  done
  on n1 ovn-sbctl --no-leader-only set-connection ptcp:6642
  on n1 ovn-nbctl --no-leader-only set-connection ptcp:6641 -- ls-add theirs
  for n in 1 2; do
    on n1 ovn-nbctl --no-leader-only lsp-add theirs "p$n" -- lsp-set-addresses "p$n" "02:00:00:00:00:0$n 172.16.0.$n"
    on "n$n" sh -ec 'echo "n$0" > /etc/openvswitch/system-id.conf; systemctl start openvswitch-switch
      ovs-vsctl add-br br-phys -- set bridge br-phys datapath_type=netdev -- add-port br-phys eth1
      ip link set eth1 up; ip link set br-phys up; ip address add "10.0.1.1$0/25" dev br-phys
      ip netns add p; ip link add p type veth peer eth0 address "02:00:00:00:00:0$0" netns p; ip link set p up
      ip -n p address add "172.16.0.$0/24" dev eth0; ip -n p link set eth0 up
      ovs-vsctl add-br br-int -- set bridge br-int datapath_type=netdev fail_mode=secure -- add-port br-int p \
        -- set interface p "external_ids:iface-id=p$0" -- set open . "external_ids:ovn-remote=\"$1\"" external_ids:ovn-encap-type=geneve \
        "external_ids:ovn-encap-ip=10.0.1.1$0" external_ids:ovn-bridge-datapath-type=netdev
      systemctl start ovn-host' "$n" "$remotes"
  done
  deployment
  sed -i "/^\[switches/,/^ping = /d; /^\[cluster\]/a adopt = true
    /^\[central\]/a count = $#" "$file"
  sed -Ei 's/"[0-9.]+\.139/"10.0.1.11/; s/"[0-9.]+\.140/"10.0.1.12/; s/"[0-9.]+\.141/"10.0.1.13/' "$file"
  ping_begins n1 p 172.16.0.2
  before=$(rows)
}

with_tls() {
  # One packet was lost at each restart of an ovn-controller, whenever this was measured.
  ping_ends n1 > /dev/null || awk '/transmitted/ { print; few = $1 - $4 <= 4 } END { exit !few }' ping.log
  [ "$(rows | grep -v ',n3$')" = "$before" ]
  run -0 on n1 sh -c 'ovn-appctl -t /run/ovn/ovnnb_db.ctl cluster/status OVN_Northbound; ovn-nbctl get-connection
    ovn-appctl -t /run/ovn/ovnsb_db.ctl cluster/status OVN_Southbound; ovn-sbctl get-connection; ovs-vsctl get open . external_ids'
  [[ $output == *ssl:* && $output != *tcp:* ]]
  assert_converged
}

anew() {
  lab down
  rm -rf pki state
  lab up --nodes 2
}

@test "three members leave and join anew, though one is stopped and kiln is killed between" {
  by_hand n1 n2 n3
  on n3 systemctl stop ovn-ovsdb-server-nb
  "$KILN" apply "$file" -y > killed.log 2>&1 &
  eventually 240 grep -q 'n2 *did leave OVN_' killed.log || { cat killed.log; false; }
  kill -9 $!
  run -0 apply
  with_tls
}

@test "two do so in one plan" {
  anew
  by_hand n1 n2
  run -0 apply
  with_tls
}

@test "the only one is made anew from its rows" {
  anew
  by_hand n1
  run -0 apply
  shows "from its rows with TLS (the cluster id changes"
  with_tls
}
