# The veth pairs of containers. These functions need vif.sh, tools.sh and `set -eu`.
#
# /run/kiln/containers/LINK holds the container's network namespace, and the number of sweeps after which the link is
# removed if no process is in that namespace.

refuse() {
  printf '%s\n' "$*" >&2
  exit 1
}

lock_containers() {
  (umask 022 && mkdir -p /run/kiln/containers)
  exec 9>>/run/kiln/containers.lock
  flock -w 120 9 || refuse 'another container has been changing its network for two minutes: try again'
}

# remove_link LINK   the veth goes even if Open vSwitch is down; a later sweep then deletes the port
remove_link() {
  unplugged=0
  unplug_interface "$1" || unplugged=$?
  ip link delete "$1" 2>/dev/null || [ ! -e "/sys/class/net/$1" ] || return 1
  rm -f "/run/kiln/containers/$1"
  return "$unplugged"
}

# remove_ports_without_link   a reboot leaves such ports, and so does a teardown that was killed
remove_ports_without_link() {
  ports=$(vsctl --bare --columns=name find Interface 'external_ids:kiln-container!=""')
  for stale in $ports; do
    [ ! -e "/sys/class/net/$stale" ] || continue
    remove_link "$stale"
    echo "removed $stale, whose container is gone" >&3
  done
}

# The host's uptime is the clock, because the time of day may still be corrected after a boot.
read_uptime() { IFS=. read -r uptime _ </proc/uptime; }
seconds_left() { read_uptime && echo $((deadline > uptime ? deadline - uptime : 0)); }

# patiently COMMAND…   repeats it until it succeeds. Only the attempt after the deadline says why it fails.
patiently() {
  while [ "$(seconds_left)" != 0 ]; do
    if ("$@") 2>/dev/null; then return 0; fi
    sleep 1
  done
  "$@"
}

# find_own_chassis   prints its UUID. After a boot, podman may start containers before Open vSwitch runs, before the
# southbound database answers, and before ovn-controller has registered. podman does not try again.
find_own_chassis() {
  { system_id=$(vsctl get Open_vSwitch . external_ids:system-id) && count_flows >/dev/null; } ||
    refuse "Open vSwitch or br-int is not ready on this node: run \`kiln status\`"
  chassis=$(query_southbound --columns=_uuid find Chassis "name=$system_id") || exit
  [ -n "$chassis" ] || refuse "this node is not a chassis of the southbound database: run \`kiln status\`"
  echo "$chassis"
}

# read_binding   sets $binding to "CHASSIS,ADDRESSES" of the port, or to nothing if it has no Port_Binding
read_binding() {
  binding=$(patiently query_southbound --columns=chassis,mac find Port_Binding "logical_port=$quoted_port")
}

query_southbound() {
  run_tool ovn-sbctl --timeout=15 --format=csv --data=bare --no-headings "$@" ||
    refuse "cannot read the southbound database, so port $port may be in use: run \`kiln status\`"
}

is_bound_elsewhere() { [ -n "${binding%%,*}" ] && [ "${binding%%,*}" != "$own_chassis" ]; }

refuse_bound_port() {
  holder=$(query_southbound --if-exists get Chassis "${binding%%,*}" name | tr -d '"')
  refuse "port $port is in use on node $holder: stop its guest there, or use another port"
}

check_port_is_free() {
  remove_ports_without_link 3>/dev/null
  others=$(vsctl --bare --columns=name find Interface "external_ids:iface-id=$quoted_port")
  for other in $others; do
    holder=$(vsctl --if-exists get Interface "$other" external_ids:kiln-container | tr -d '"' | cut -c 1-12)
    refuse "port $port is in use on this node, by ${holder:+container $holder with }interface $other: stop that guest, or use another port"
  done
  read_binding
  [ -n "$binding" ] || refuse "port $port is not in the southbound database: run \`kiln apply\`"
  # A container that has just stopped on another node releases its port a moment later.
  for _ in 1 2 3; do
    is_bound_elsewhere || return 0
    sleep 1
    read_binding
  done
  ! is_bound_elsewhere || refuse_bound_port
}

# check_addresses ADDRESS…   the node's list of ports is outdated if the last apply skipped the node
check_addresses() {
  listed=" $(printf %s "${binding#*,}" | tr '"/A-F' '  a-f') "
  for address; do
    case $listed in
      *" ${address%/*} "*) ;;
      *) refuse "port $port does not have the address ${address%/*} in OVN: run \`kiln apply\`" ;;
    esac
  done
}

inside() { nsenter "--net=$netns" "$@"; }

create_link() {
  # The userspace datapath leaves the frames to the host's kernel too, which must not answer them.
  ip link add "$link" mtu "$outer_mtu" arp off type veth peer name "$inner" address "$mac" mtu "$mtu" netns "$netns"
  ip link set dev "$link" addrgenmode none 2>/dev/null || true # a host without IPv6
  ip link set dev "$link" up
  printf '%s\n' "$commands" | inside ip -batch -
}

prepare_userspace_datapath() {
  # It reads raw frames, so nothing would fill in a checksum that is left to the hardware.
  inside ethtool -K "$inner" tx off >/dev/null
  # It drops a packet while it resolves the next hop of a tunnel. This frame, which the other chassis discard, is that packet.
  outputs=$(for type in geneve vxlan; do vsctl --bare --columns=ofport find Interface "type=$type" 'options:key=flow'; done |
    sed -n 's/^[1-9].*/output:&/p' | paste -sd ,)
  [ -z "$outputs" ] ||
    ovs-ofctl -O OpenFlow15 packet-out br-int "in_port=controller packet=02000000000002000000000088b5 actions=$outputs" 2>/dev/null || true
}

count_flows() { totals=$(ovs-ofctl -t 10 -O OpenFlow15 dump-aggregate br-int) && echo "${totals##*flow_count=}"; }

wait_for_flows() {
  ovs-vsctl --timeout=$(($(seconds_left) + 10)) wait-until Interface "$link" external_ids:ovn-installed=true 2>/dev/null ||
    refuse "ovn-controller has not bound port $port within two minutes: check the port's \`requested-chassis\`, and run \`kiln doctor\`"
  # The first port of a switch on a chassis is `installed` before ovn-controller has fetched the routers and switches behind
  # it. Each round gives the database and ovn-controller a turn, so the wait grows with their load. A chassis whose flows
  # never settle is not an error.
  flows=$(count_flows)
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    read_binding
    ! is_bound_elsewhere || refuse_bound_port
    ovn-appctl --timeout=10 -t ovn-controller connection-status >/dev/null
    sleep 0.1
    before=$flows
    flows=$(count_flows)
    [ "$flows" != "$before" ] || break
  done
}

# connect_container LINK NETNS INNER PORT QUOTED-PORT MAC ADDRESSES MTU OUTER-MTU COMMANDS SETTING…
#
# QUOTED-PORT is PORT as a string of OVSDB. COMMANDS are lines for `ip -batch` in the namespace.
connect_container() {
  link=$1 netns=$2 inner=$3 port=$4 quoted_port=$5 mac=$6 addresses=$7 mtu=$8 outer_mtu=$9
  shift 9
  commands=$1
  shift
  read_uptime
  deadline=$((uptime + 110))
  own_chassis=$(patiently find_own_chassis)
  lock_containers
  remove_link "$link" # of an earlier run of this container
  check_port_is_free
  # shellcheck disable=SC2086 # one word for each address
  check_addresses "$mac" $addresses
  trap 'disconnect_container "$link"' EXIT
  # podman may need minutes to prepare the container's files, before it starts the first process.
  inode=$(stat -L -c %i -- "$netns")
  echo "net:[$inode] 60" >"/run/kiln/containers/$link"
  create_link
  datapath=$(vsctl get Bridge br-int datapath_type)
  [ "$datapath" != netdev ] || prepare_userspace_datapath
  plug_interface "$link" "$@"
  exec 9>&- # other containers need not wait for this port
  wait_for_flows
  trap - EXIT
}

# disconnect_container LINK
disconnect_container() {
  lock_containers
  remove_link "$1"
}

# is_empty NAMESPACE   true only if each process has ended or was seen in another network namespace. Its first thread may
# have ended before the others.
is_empty() {
  for process in /proc/[0-9]*; do
    for thread in "$process"/task/*; do
      if other=$(readlink "$thread/ns/net"); then
        [ "$other" != "$1" ] || return 1
        break
      fi
      status=
      read -r status <"$thread/stat" || [ ! -e "$thread" ] || return 1
      case ${status##*) } in '' | Z* | X*) ;; *) return 1 ;; esac
    done
  done 2>/dev/null
}

# sweep_containers   removes the links for which podman has not called the plug-in, as when conmon was killed
sweep_containers() {
  [ -S /run/openvswitch/db.sock ] || return 0
  lock_containers
  remove_ports_without_link 3>&1
  set -- /run/kiln/containers/*
  [ -e "$1" ] || return 0
  # This is quick, but may be incomplete: some versions of readlink stop at the first process that has ended.
  in_use=$(printf '%s\n' /proc/[0-9]*/ns/net | xargs readlink 2>/dev/null | sort -u)
  [ -n "$in_use" ] || refuse 'cannot list the network namespaces of the processes'
  for record; do
    # A record is complete before its link is created.
    if ! read -r namespace sweeps <"$record"; then
      [ -e "/sys/class/net/${record##*/}" ] || rm -f -- "$record"
      continue
    fi
    case $in_use in
      # A restart policy leaves the namespace empty for a moment, so one sweep is not enough.
      *"$namespace"*) sweeps=3 ;;
      *) if is_empty "$namespace"; then sweeps=$((sweeps - 1)); elif [ "$sweeps" -lt 3 ]; then sweeps=3; fi ;;
    esac
    if [ "$sweeps" -gt 0 ]; then
      echo "$namespace $sweeps" >/run/kiln/containers.new
      mv /run/kiln/containers.new "$record"
    else
      remove_link "${record##*/}"
      echo "removed ${record##*/}, whose container has no process"
    fi
  done
}
