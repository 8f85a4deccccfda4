# shellcheck shell=bash disable=SC2154 # the globals are those of open_lab in state.sh
# Two routers with FRR, n91 and n92 of AS 65000, which tell every host with a kernel a default route by unnumbered BGP.
#
#   n4 eth2 ── eth14 n91 eth2 198.51.100.1 ──┬── 198.51.100.100, 2001:db8::100: namespace `outside` of n91
#   n4 eth3 ── eth14 n92 eth2 198.51.100.2 ──┘
#
# Towards the hosts they are fe80::91 and fe80::92. nodes/<node>/wires has a line "CARD BRIDGE" for each card beyond eth1.

is_peer() { [ -e "$dir/nodes/$1/peer" ]; }

# In the folder of a host that is being made.
peer_create() { # NODE RELEASE
  local k=${1#n9} other cards=() card
  layer_path "$2" > layer
  : > peer
  printf '%s\n' 'eth2 outside' 'eth3 outside' > wires
  for other in $(nodes); do
    has_kernel "$other" && ! is_peer "$other" || continue
    cards+=("eth$((10 + ${other#n}))")
    echo "${cards[-1]} $other-to-$k" >> wires
  done
  cat >> up/etc/lab-net <<NET
sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
for card in ${cards[*]}; do
  ip link set \$card addrgenmode none; ip link set \$card up; ip address add fe80::9$k/64 dev \$card nodad
  ethtool -K \$card tx off
done
ip link set eth2 up; ip address add 198.51.100.$k/24 dev eth2; ip address add 2001:db8::$k/64 dev eth2 nodad
ip route add 203.0.113.0/24 via 198.51.100.$((3 - k)) metric 4278190080
[ $k = 1 ] || exit 0
ip netns add outside; ip link set eth3 netns outside up
ip -n outside address add 198.51.100.100/24 dev eth3; ip -n outside address add 2001:db8::100/64 dev eth3 nodad
ip -n outside route add default via 198.51.100.1; ip -n outside route add default via 2001:db8::1
NET
  mkdir -p up/etc/frr up/etc/systemd/system/multi-user.target.wants
  ln -s /usr/lib/systemd/system/frr.service up/etc/systemd/system/multi-user.target.wants/
  printf '%s\n' bgpd=yes bfdd=yes vtysh_enable=yes > up/etc/frr/daemons
  {
    printf '%s\n' 'frr defaults datacenter' 'log syslog informational' 'router bgp 65000' " bgp router-id 198.51.100.$k" \
      ' bgp bestpath as-path multipath-relax' ' no bgp network import-check' ' neighbor hosts peer-group' \
      ' neighbor hosts remote-as external' ' neighbor hosts timers connect 1'
    for card in "${cards[@]}"; do echo " neighbor $card interface peer-group hosts"; done
    printf ' address-family %s unicast\n  neighbor hosts activate\n  neighbor hosts default-originate\n exit-address-family\n' ipv4 ipv6
  } > up/etc/frr/frr.conf
}

lab_peer() {
  local n release=''
  [ $# = 0 ] || misuse "peer takes no arguments"
  require_lab
  begin_lab
  for n in $(nodes); do ! has_kernel "$n" || release=$(<"$dir/nodes/$n/release"); done
  [ -n "$release" ] || die "no host has its own kernel: run lab/lab up --kernel"
  for n in n91 n92; do [ -d "$dir/nodes/$n" ] || node_create "$n" "$(base_path "$release" '')" "$release" peer_create; done
  write_known_hosts
  boot_all n91 n92
}
