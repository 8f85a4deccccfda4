# What kiln-attach.service runs after a link of the host has changed. It needs the userspace datapath, which keeps its socket
# to a deleted link, and opens a link again only when the type of the Interface row changes.

vsctl() { ovs-vsctl --timeout=10 "$@"; }

# in_peer_namespace DESCRIPTION COMMAND…   DESCRIPTION is the line that `ip -o link` prints for a veth
in_peer_namespace() {
  space=${1##* link-netns}
  shift
  case $space in
    'id '*) space=/proc/$(lsns --type net --noheadings --raw --output NETNSID,PID | sed -n "s/^${space#id } //p")/ns/net ;;
    *) space=/run/netns/${space# } ;;
  esac
  nsenter "--net=$space" "$@"
}

# stop_checksum_offload LINK   The datapath reads raw frames, so nothing would fill in a checksum that a container leaves to
# the hardware: ping would work, and TCP would hang.
stop_checksum_offload() {
  veth=$(ip -o link show dev "$1" type veth) || return
  case $veth in *' link-netns'*) ;; *) return 0 ;; esac
  index=${veth%%:*}
  [ "$(cat "/run/kiln/attach/$1" 2>/dev/null)" != "$index" ] || return 0
  peer=$(in_peer_namespace "$veth" ip -o link show type veth | sed -n "s/^[0-9]*: \([^@]*\)@if$index: .*/\1/p")
  in_peer_namespace "$veth" ethtool -K "$peer" tx off >/dev/null && echo "$index" >"/run/kiln/attach/$1"
}

# follow_link LINK   The datapath makes each link that it reads promiscuous. A link stays closed, with the unknown type `none`,
# until it is up: Open vSwitch writes all flags of a link that it opens, and could undo the owner's `ip link set up`.
follow_link() {
  flags=$(ip -o link show dev "$1" 2>/dev/null) || flags=
  flags=,${flags#*<}
  flags=${flags%%>*},
  case $flags in *,UP,*) [ "$has_offload" = '"true"' ] || stop_checksum_offload "$1" ;; esac
  case "$closed" in
    *" $1 "*) ;;
    *)
      case $flags in *,PROMISC,*) return 0 ;; esac
      vsctl --if-exists set Interface "$1" type=none || return
      ;;
  esac
  case $flags in *,UP,*) vsctl --if-exists set Interface "$1" 'type=""' ;; esac
}

find_attached() { vsctl --format=csv --data=bare --no-headings --columns=name find Interface external_ids:kiln-type=attach "$@"; }

follow_links() {
  # Open vSwitch changes links when it starts, so this runs again.
  systemctl --quiet is-active ovs-vswitchd.service || return 0
  [ "$(vsctl --if-exists get Bridge br-int datapath_type)" = netdev ] || return 0
  has_offload=$(vsctl --if-exists get Open_vSwitch . other_config:userspace-tso-enable) || return
  links=$(find_attached) || return
  closed=" $(find_attached type=none | tr '\n' ' ')"
  mkdir -p /run/kiln/attach
  failed=0
  for link in $links; do follow_link "$link" || failed=1; done
  return "$failed"
}
