# shellcheck shell=bash disable=SC2016,SC2154
#
# OVN 26.03, with its role: one gateway node, and what it comes back from by itself.

# shellcheck source=common.bash
load common
load bgp

setup_file() {
  lab_setup --nodes 1 --release sid
  lab up --nodes 2 --release sid --kernel
  example
  without_safety
  sed -i 's/"n2", "n3"/"n2"/' "$file"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

bfd_is_up() { [ "$(kiln status "$file" --json | field bgp.0.bfd)" = Up ]; }

@test "one link to a peer that is named, with BFD" {
  key n2 'bgp = { interfaces = ["eth2"], peers.eth2 = "fe80::91", bfd = true, ttl-security = true, vrf = 10, asn = 65001 }'
  enable_bfd n91
  at_peer n91 'neighbor hosts ttl-security hops 1'
  printf '[central]\nrbac = "auto"\n' >> "$file"
  run -0 apply
  carries
  [[ $(on n1 ovn-sbctl get-connection) == *ovn-controller* ]]
  eventually 60 bfd_is_up
  assert_converged
}

@test "it comes back from restarts and a reboot without kiln" {
  for unit in ovn-controller openvswitch-switch bird; do costs "restart of $unit" on n2 systemctl restart "$unit"; done
  costs "kill -9 of ovn-controller" on n2 pkill -9 -x ovn-controller
  costs reboot lab reboot n2
  eventually 60 all_well
}

@test "a wrong password is drift, and the peer refuses it" {
  on n2 sh -ec 'sed -i s/canary/wrong/ /etc/bird/bird.conf; birdc configure; birdc restart kiln_eth2'
  eventually 60 on n91 awk '/^TcpExt/ { for (i = 1; i <= NF; i++) if ($i == "TCPMD5Failure") at = i; n = $at } END { exit !n }' /proc/net/netstat
  [ "$(changes)" = "bgp-daemon/n2/bird password another one the file's" ]
  on n2 cat /etc/bird/bird.conf | sed 's/wrong/canary/; 1d' > theirs.conf
  run -0 apply
  carries
}

@test "FRR takes the place of BIRD, and then somebody's own daemon" {
  sed -i 's/asn = 65001/&, daemon = "frr"/' "$file"
  # As on a busy host, the daemons answer long before they get their configuration.
  on n2 sh -c 'cat >> /etc/frr/daemons' <<< 'VTYSH="sleep 20; $VTYSH"'
  run -0 apply
  on n2 sed -i '/^VTYSH=/d' /etc/frr/daemons
  carries
  assert_converged
  on n2 sed -i '1i garbage ((' /etc/frr/daemons
  on n2 sh -c 'systemctl restart frr; vtysh -c "show running-config" > /etc/kiln/frr.running'
  run -1 kiln status "$file"
  shows "frr is running but has no BGP sessions"
  on n2 sed -i 1d /etc/frr/daemons
  sed -i 's/"frr"/"none"/' "$file"
  run -0 apply
  on n2 sh -c 'cat > /etc/bird/bird.conf; systemctl start bird' < theirs.conf
  carries
  assert_converged
  sed -i 's/"none"/"bird"/' "$file"
  run -7 apply
  shows "/etc/bird/bird.conf on n2 is not managed by kiln"
}

@test "where kiln's way back is a route of that daemon, the host takes its adoption back" {
  here=$(address n2)
  here=${here%.*}.126
  printf 'router id 10.0.0.1; protocol device {}\nprotocol kernel { ipv4 { export all; }; }
    protocol static { ipv4; route %s/32 via "eth0"; }\n' "$here" > theirs.conf
  on n2 sh -c 'cat > /etc/bird/bird.conf; systemctl restart bird' < theirs.conf
  eventually 30 on n2 sh -c 'ip route show proto bird | grep .'
  on n2 ip route add blackhole "$here" metric 100
  sed -i 's/^\[cluster\]/&\nadopt = true/' "$file"
  run -8 apply
  shows "n2 rolled the step back and is reachable"
  on n2 cat /etc/bird/bird.conf | cmp - theirs.conf
  on n2 ip route delete blackhole "$here" metric 100
  run -0 apply
  carries
  assert_converged
}
