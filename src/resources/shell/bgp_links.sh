# The VRF and its veths: what kiln's units for BGP run. A veth of kiln's has the alias kiln-bgp.

# links_up TABLE VETH/PEER/MAC…   leaves what is right as it is
links_up() {
  vrf=$([ ! -e /sys/class/net/kilnvrf ] || ip -d link show kilnvrf)
  [ "${vrf#*"vrf table $1 "}" != "$vrf" ] || {
    links_down
    ip link add kilnvrf type vrf table "$1"
  }
  shift
  ip link set kilnvrf up
  for family in 4 6; do ip "-$family" rule | grep -q l3mdev || ip "-$family" rule add l3mdev priority 1000; done
  for veth in $(own_veths); do
    case " $*" in *" $veth/"*) ;; *) ip link delete "$veth" ;; esac
  done
  for link; do
    rest=${link#*/}
    veth_up "${link%%/*}" "${rest%/*}" "${link##*/}"
  done
}

# veth_up VETH PEER MAC
veth_up() {
  mac=$([ ! -e "/sys/class/net/$1" ] || cat "/sys/class/net/$1/address")
  if [ "$mac" != "$3" ]; then
    [ ! -e "/sys/class/net/$1" ] || ip link delete "$1"
    ip link add "$1" address "$3" type veth peer name "$2"
    # The userspace datapath keeps the socket of the link that was; it opens a link again when its type changes.
    for type in none '""'; do
      [ ! -S /run/openvswitch/db.sock ] || ovs-vsctl --timeout=10 --if-exists set Interface "$2" "type=$type" || true
    done
  fi
  ip link set "$1" alias kiln-bgp
  # Routes come by BGP alone, past its filter. The router port has the same address.
  for key in accept_ra accept_dad addr_gen_mode disable_ipv6; do echo 0 >"/proc/sys/net/ipv6/conf/$1/$key"; done
  echo 1 >"/proc/sys/net/ipv6/conf/$2/disable_ipv6"
  # The userspace datapath fills in no checksum: a session would stay in Connect.
  ethtool -K "$1" tx off >/dev/null
  # Unnumbered FRR would take the router port's advertisements for a peer's. BIRD does without, where the kernel cannot.
  tc filter show dev "$1" ingress | grep -q drop || {
    tc qdisc replace dev "$1" ingress && tc filter add dev "$1" ingress protocol ipv6 u32 match ether src "$3" action drop
  } || true
  ip link set "$2" up
  ip link set "$1" master kilnvrf
  ip link set "$1" up
}

links_down() {
  for veth in $(own_veths); do ip link delete "$veth"; done
  [ -e /sys/class/net/kilnvrf ] || return 0
  for family in 4 6; do ip "-$family" route flush vrf kilnvrf 2>/dev/null || true; done
  ip link delete kilnvrf
}

own_veths() { cd /sys/class/net && for one in */; do ! read -r name <"$one/ifalias" || [ "$name" != kiln-bgp ] || echo "${one%/}"; done; }

# OVN asks for a link-local next hop of an IPv4 packet at a multicast address that nobody listens to, and learns from what
# a peer answers to the kernel: so that asks whenever a route with a next hop changes, and twice a minute.
ask_neighbours() {
  {
    ip -o monitor route &
    while echo; do sleep 30; done
  } | while read -r route; do
    case $route in '' | *' fe80:'*-bgp*) ;; *) continue ;; esac
    hops=$(for family in 4 6; do ip "-$family" route show vrf kilnvrf; done 2>/dev/null | grep -o 'fe80:[0-9a-f:]* dev [^ ]*' | sort -u)
    [ -z "$route" ] || [ "$hops" != "${asked-}" ] || continue
    asked=$hops
    printf '%s\n' "$hops" | sed -n 's/..*/neighbour delete &\nneighbour replace & use/p' | ip -force -batch - 2>/dev/null || true
  done
}
