# shellcheck shell=sh disable=SC2154 # begin_looks sets patience
# The tests of `kiln doctor` that concern the way of a packet.

# try_tunnel_send PORT:ETHERTYPE:BYTES…   sends one frame for each argument. Its tunnel key is 0, which no logical network
# has, so the receiver drops it.
try_tunnel_send() {
  for probe; do
    rest=${probe#*:}
    printf "packet-out in_port=controller packet=020000000000020000000001%s%0$((2 * ${rest#*:}))d actions=output:\"%s\"\n" \
      "${rest%:*}" 0 "${probe%%:*}"
  done | ovs-ofctl -t 10 -O OpenFlow14,OpenFlow15 bundle br-int -
}

# try_tunnel_receive DATAPATH SECONDS   waits, and prints the Ethernet types of the frames that have come from tunnels. The
# datapath keeps a flow for each type, for about ten seconds.
try_tunnel_receive() {
  [ "$2" = 0 ] || sleep "$2"
  { ovs-appctl -T 10 dpctl/dump-flows "$1@ovs-$1" || echo failed; } | awk '
    $0 == "failed" { exit 1 }
    /^[^ ]*tunnel[(]/ && match($0, /eth_type[(]0x[a-f]...[)]/) { print substr($0, RSTART + 11, 4) }'
}

# try_arp_answers ADDRESS,FRAME,PORT…   prints each address whose ARP request br-int would answer. Nothing is sent.
try_arp_answers() {
  for request; do
    rest=${request#*,}
    trace=$(ovs-appctl -T 5 ofproto/trace br-int "in_port=$(ovs-vsctl -t 2 get Interface "${rest#*,}" ofport)" "${rest%%,*}") || return
    case $trace in *'set_field:2->arp_op'* | *'0x2->NXM_OF_ARP_OP'*) echo "${request%%,*}" ;; esac
  done
}

# try_obstacles WHAT…   prints the settings of this host that may explain a loss, one a line. WHAT is link=NAME,
# ovs_port=NAME, fdb=BRIDGE, bridge=NAME, filter=PATTERN, port=NUMBER,UNIT,
# path=ADDRESS,SOURCE or peer=ADDRESS,MAC,LINK.
try_obstacles() {
  for what; do "obstacles_of_${what%%=*}" "${what#*=}" 2>/dev/null; done | cut -c 1-200
}

obstacles_of_link() {
  tc qdisc show dev "$1" | awk -v link="$1" '/^qdisc (netem|tbf|blackhole|plug|htb|[pb]fifo) / { print link " has the " $0 }'
  for direction in ingress egress root; do
    tc filter show dev "$1" "$direction" | grep -qE 'drop|police|mirred|bpf' && echo "$1 has a tc filter ($direction)"
  done
  case $(ip link show dev "$1") in
    *' master ovs-'*) ;;
    *' master '*) echo "$1 is a member of $(basename "$(readlink "/sys/class/net/$1/master")")" ;;
  esac
  case $(ip link show dev "$1") in
    *xdp*) echo "$1 has an XDP program" ;;
    *NOARP*) echo "$1 has ARP turned off" ;;
  esac
  nft list chains netdev | awk -v link="$1" '
    $1 == "table" { table = $3 }
    / hook / { gsub(/[",]/, ""); if (index($0, " " link " ")) print "the nftables table `netdev " table "` filters " link }'
}

obstacles_of_ovs_port() {
  port=$(ovs-vsctl -t 2 get Port "$1" _uuid) || return
  [ -z "$(ovs-vsctl -t 2 find Mirror "output_port=$port")" ] || echo "$1 is the output port of a mirror"
  [ "$(ovs-vsctl -t 2 get Port "$1" qos)" = '[]' ] || echo "port $1 has a QoS row"
  for column in ingress_policing_rate ingress_policing_kpkts_rate; do
    case $(ovs-vsctl -t 2 get Interface "$1" "$column") in '' | 0) ;; *) echo "interface $1 has $column set" ;; esac
  done
}

obstacles_of_fdb() {
  ovs-appctl -T 2 fdb/show "$1" | awk -v bridge="$1" '$4 == "static" { print bridge " has a static MAC entry for " $3 }'
}

obstacles_of_bridge() {
  for column in stp_enable rstp_enable mirrors flood_vlans; do
    case $(ovs-vsctl -t 2 get Bridge "$1" "$column") in '' | false | '[]') ;; *) echo "bridge $1 has $column set" ;; esac
  done
  obstacles_of_fdb "$1"
  ovs-appctl -T 2 bond/show | awk -v ports=" $(ovs-vsctl -t 2 list-ports "$1" | paste -sd ' ') " '
    /^---- / { bond = $2 }
    !index(ports, " " bond " ") { next }
    /^lacp_status: configured/ { print "bond " bond " has no LACP partner" }
    /^(member|slave) .*: disabled/ { print "bond " bond " has the disabled member " substr($2, 1, length($2) - 1) }'
  ovs-vsctl -t 2 list-ifaces "$1" | head -n 16 | while read -r port; do
    case $port in patch-*) columns='protected tag trunks' ;; *) columns='protected trunks' && obstacles_of_link "$port" ;; esac
    obstacles_of_ovs_port "$port"
    for column in $columns; do
      value=$(ovs-vsctl -t 2 get Port "$port" "$column")
      case $value in '' | false | '[]') ;; *) echo "port $port has $column=$value" ;; esac
    done
  done
}

obstacles_of_routing() {
  ip rule | grep -vE 'lookup (local|main|default|.l3mdev-table.) *$' | head -n 2 | sed 's/^[0-9]*:./the host has the routing rule /'
  ip neighbour show nud permanent | awk 'NR <= 2 { print "the host has the permanent neighbour entry", $5, "for", $1 }'
}

obstacles_of_filter() {
  ip route show table all | grep -E '^(blackhole|prohibit|unreachable) ' | grep -E "$1" | sed 's/^/the host has the route /'
  nft -s list ruleset | awk -v pattern="$1" '
    $1 == "table" { table = $2 " " $3; set = "" }
    $1 == "set" { set = $2 }
    $1 == "chain" { set = "" }
    table != "inet kiln" && set && $0 ~ pattern && count++ < 3 { print "the nftables table `" table "` has it in the set `" set "`" }
    table != "inet kiln" && (/policy drop/ || /drop|reject|nat |redirect| set |queue|tproxy/ && !/ hook |^table|[{]$/) {
      $1 = $1
      rule = "the nftables table `" table "` has `" $0 "`"
      if (/policy drop/ || $0 ~ pattern) { if (count++ < 3) print rule }
      else if (!broad && /drop|reject|redirect|dnat|queue|tproxy/ && !/(port|addr) [{@0-9]|icmp|invalid/) broad = rule
    }
    END { if (broad && !count) print broad }'
  obstacles_of_routing
  obstacles_of_kernel
  tc qdisc show | grep -E '^qdisc (netem|tbf|blackhole) ' | head -n 2 | sed 's/^/the host has the /'
}

obstacles_of_port() {
  ss -Hltnp "sport = :${1%,*}" | grep -v "pid=$(systemctl show -P MainPID "${1#*,}")," |
    sed -n 's/.*(("\([^"]*\)",pid=\([0-9]*\).*/\1 (pid \2) listens on that port/p'
  read -r first </proc/sys/net/ipv4/ip_unprivileged_port_start || return
  [ "$first" -le "${1%,*}" ] || echo "net.ipv4.ip_unprivileged_port_start is $first"
}

obstacles_of_path() {
  route=$(ip -o route get "${1%,*}" 2>&1) || { echo "no usable route leads to ${1%,*} (${route#*: })" && return; }
  case $route in local* | *" src ${1#*,} "*) ;; *) echo "the route is ${route%% uid *}" ;; esac
  link=${route#* dev }
  link=${link%% *}
  obstacles_of_link "$link"
  read -r mtu <"/sys/class/net/$link/mtu" || return
  case $1 in *:*) size=$((mtu - 48)) ;; *) size=$((mtu - 28)) ;; esac
  if [ "$link" != lo ] && ping -n -c 1 -W 1 "${1%,*}" && ! ping -n -c 2 -i 0.2 -W 1 -M 'do' -s "$size" "${1%,*}"; then
    echo "${1%,*} answers small pings, but none of $mtu bytes, so an MTU on the way is too small" >&3
  fi 3>&1 >/dev/null
}

obstacles_of_kernel() {
  ip -o xfrm policy list | tr -s '\\\t ' ' ' | awk '/ action block | tmpl / && count++ < 2 { print "the host has the IPsec policy", $0 }'
  # Listing the rules would otherwise load the modules.
  [ -z "$(cat /proc/net/ip_tables_names)" ] || iptables-legacy-save |
    awk '/ (DROP|REJECT)/ && count++ < 2 { print "iptables-legacy has `" $0 "`" }'
  cat /proc/sys/net/ipv4/ip_local_port_range /proc/sys/net/ipv4/ip_local_reserved_ports | awk -F '[\t,]' '
    NR == 1 { first = $1; last = $2; free = last - first + 1 }
    NR == 2 { for (i = 1; i <= NF; i++) { to = split($i, range, "-"); for (port = range[1]; port <= range[to]; port++) free -= port >= first && port <= last } }
    END { if (free < 100) print "net.ipv4.ip_local_port_range and ip_local_reserved_ports leave " free " ports for connections" }'
  grep -H '^8' /proc/sys/net/ipv4/conf/*/arp_ignore | sed -n '1s/:/ is /p'
}

obstacles_of_peer() {
  peer=${1%%,*} link=${1##*,} mac=${1#*,}
  mac=${mac%,*}
  route=$(ip -o route get "$peer" 2>&1) || echo "no usable route leads to $peer (${route#*: })"
  case $route in "$peer dev $link "* | "$peer from :: dev $link "*) ;; *' dev '*) echo "the route is ${route%% src *}" ;; esac
  if [ -e /sys/class/net/ovs-netdev ]; then
    ovs-appctl -T 2 tnl/neigh/show
  else
    ip neighbour show to "$peer" | cut -d ' ' -f 1,5
  fi | awk -v peer="$peer" -v mac="$mac" '
    $1 == peer && $2 ~ /:/ && $2 != mac { print "the neighbour cache has " $2 " for " peer ", whose MAC address is " mac; exit }'
  if [ -e /sys/class/net/ovs-netdev ] && [ "${route#* via }" = "$route" ] && ! ovs-appctl -T 2 tnl/neigh/show | grep -q "^$peer "; then
    echo "Open vSwitch has not resolved $peer (if the host can ping it, run \`ovs-appctl revalidator/purge\`)"
  fi
  ovs-appctl -T 2 ovs/route/show | sed -n 's/^User: /Open vSwitch has the manual route /p'
}

# try_veth_peers   prints `LINK NAMESPACE PEER` for each veth that leads into a named namespace
try_veth_peers() {
  links=$(ip -o link show type veth 2>/dev/null) || return
  printf '%s\n' "$links" | sed -n 's/^[0-9]*: \([^@]*\)@if\([0-9]*\):.* link-netns \([^ \\]*\).*/\1 \2 \3/p' | while read -r link index name; do
    peer=$(ip -n "$name" -o link show 2>/dev/null | sed -n "s/^$index: \([^@:]*\).*/\1/p")
    [ -z "$peer" ] || echo "$link $name $peer"
  done
}

# try_namespace NAME LINK   the settings of a guest's namespace that its packets depend on:
#
#     address ADDRESS          on any link
#     gateway ADDRESS          of a default route
#     neighbour ADDRESS MAC    a permanent entry
#     blocked TEXT             a route or a filter that drops packets
#     route PREFIX VIA LINK    any other IPv4 route; VIA is an address or `link`
#     filter RULE              the first nftables rule that drops
#     listens PORT             a TCP server that is not on the loopback
#     bridged                  the link is a port of a bridge
#     upper LINK               a bridge, bond, VLAN or macvlan on the link
#     offload                  the link leaves checksums to hardware
try_namespace() {
  [ -e "/run/netns/$1" ] || return 44
  # shellcheck disable=SC2016 # for the shell in the namespace
  settings=$(ip netns exec "$1" sh -c 'ip route show table all && ip neighbour show dev "$0" nud permanent || exit
    { ethtool -k "$0"; tc qdisc show dev "$0"; ip -o link show dev "$0"; ip rule; nft -s list ruleset; ss -Hltn
      ls "/sys/class/net/$0"; tc filter show dev "$0" ingress; tc filter show dev "$0" egress
      cd /proc/sys/net/ipv4/conf && grep -H "^8" all/arp_ignore "$0/arp_ignore"; } 2>/dev/null; true' "$2") || return
  printf '%s\n' "$settings" | awk '
    $1 == "local" && / table local / { print "address", $2 }
    /^default|^\tnexthop/ { for (i = 1; i < NF; i++) if ($i == "via") print "gateway", $(i + 1) }
    /^(blackhole|prohibit|unreachable) / && !/ proto (kernel|dhcp|ra)/ { print "blocked the route `" $1, $2 "`" }
    /^[0-9][0-9./]* (via|dev) / && !/ table | proto dhcp/ { print "route", $1, $2 == "via" ? $3 : "link", $2 == "via" ? $5 : $3 }
    $0 == "brport" { print "bridged" }
    /^upper_/ { print "upper", substr($0, 7) }
    /^[0-9]+: .*NOARP/ { print "blocked ARP turned off" }
    /^[0-9]+:\t.*(blackhole|prohibit|unreachable)/ { $1 = $1; print "blocked the routing rule `" $0 "`" }
    /^\t\t.*(drop|reject)/ && !filters++ { $1 = $1; print "filter", $0 }
    /^qdisc (netem|blackhole|tbf) / { print "blocked the " $0 }
    /action order.* drop/ && !tc++ { print "blocked a tc filter that drops" }
    /arp_ignore:/ { print "blocked arp_ignore=" substr($0, length($0)) }
    $1 == "LISTEN" && $4 !~ /^(127[.]|.::1.)/ { sub(/.*:/, "", $4); print "listens", $4 }
    / PERMANENT/ { print "neighbour", $1, $3 }
    /^tx-checksumming: on/ { print "offload" }'
}

# try_ipsec   prints the destination of each policy that encrypts outgoing packets
try_ipsec() {
  policies=$(ip -o xfrm policy list dir out) || return
  printf '%s\n' "$policies" | awk '/proto esp/ { print $4 }'
}
