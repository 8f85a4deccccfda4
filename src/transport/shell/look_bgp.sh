# What resources/bgp/seen.cc reads: lines that begin with a word.

# look_at_vrf TABLE
#
#     kernel lacks vrf
#     vrf NAME TABLE      of all
#     rule l3mdev         or `table`, for one that looks this table up
#     default LINK        that a default route of the host's leaves by
#     route …             ip-route(8), of this table
look_at_vrf() {
  if [ -d /sys/module/vrf ] || modprobe -n -q vrf 2>/dev/null; then
    list_routing "$1"
  else
    echo kernel lacks vrf
    list_routing "$1" || true # such a kernel may lack routing rules too, and BGP is refused either way
  fi
}

list_routing() {
  listed=$(ip -o -d link show type vrf) || return
  printf '%s\n' "$listed" | sed -En 's/^[0-9]+: ([^:]+):.* vrf table ([0-9]+).*/vrf \1 \2/p'
  for family in 4 6; do
    listed=$(printf 'rule show\nroute show default\n' | ip -N -o "-$family" -batch -) || return
    printf '%s\n' "$listed" |
      sed -En "s/.*l3mdev-table.*/rule l3mdev/p; s/.* lookup $1( .*)?\$/rule table/p; /^default/ { s/ dev ([^ ]+)/\ndefault \1\n/gp; }"
    listed=$(ip -N -o "-$family" route show table "$1" 2>&1) ||
      case $listed in *'does not exist'*) continue ;; *) printf '%s\n' "$listed" && return 1 ;; esac
    printf '%s\n' "$listed" | sed -n 's/^./route &/p'
  done
}

# look_at_bgp DAEMON   needs bgp_daemon.sh
#
#     file MODE GROUP
#     line …              of its configuration, but for comments
#     password SHA-256
#     unread              it runs with another one
#     says …              what it tells of its sessions
#     exports PREFIX      it advertises this prefix on an established session
look_at_bgp() {
  f=/etc/$1/$1.conf
  if [ -f "$f" ]; then
    stat -c 'file %a %G' "$f"
    masked "$f" | known_lines "$1" | sed -En '/^[[:space:]]*([#!]|$)/d; s/^[[:space:]]*/line /p'
    echo "password $(sed -En '/^[[:space:]]*[#!]/d; s/^[^"]*password "?([^"]*).*/\1/p' "$f" | tr -d '\n' | sha256sum)"
  fi
  [ ! -e "/etc/kiln/$1.loading" ] || echo unread
  state=$(systemctl show -P ActiveState "$1.service") || return
  [ "$state" = active ] || return 0
  if [ "$1" = bird ]; then
    said=$(timeout 10 birdc 'show protocols all' && { timeout 10 birdc 'show bfd sessions' || true; }) || return 1
  else
    said=$(ask_daemon vtysh -c 'show bgp vrf kilnvrf neighbors') && running=$(frr_runs_with) || return
    printf '%s\n' "$running" | cmp -s - /etc/kiln/frr.running || echo unread
  fi
  printf '%s\n' "$said" | sed 's/^/says /'
  # A session may have ended since; it then exports nothing.
  exported=$(printf '%s\n' "$said" | "exported_by_$1") || return
  printf '%s\n' "$exported" | grep -Eo '(^|")[0-9a-f:.]+/[0-9]+' | sed 's/^"*/exports /' | sort -u
}

# These read the daemon's list of sessions, and print the routes that it has sent on the established ones.
exported_by_bird() {
  # shellcheck disable=SC2013  # one name a line, without blanks
  for session in $(awk '/^kiln_/ && $2 == "BGP" && / Established/ { print $1 }'); do
    ask_daemon birdc "show route exported $session" || return
  done
}

exported_by_frr() {
  set --
  # shellcheck disable=SC2013  # likewise
  for peer in $(awk '/^BGP neighbor (on|is) / { peer = substr($4, 1, length($4) - 1) } /BGP state = Established/ { print peer }'); do
    # A numbered session has one family, and vtysh stops at a command for the other.
    case $peer in fe80:* | *-bgp) families='ipv4 ipv6' ;; *:*) families=ipv6 ;; *) families=ipv4 ;; esac
    for family in $families; do set -- "$@" -c "show bgp vrf kilnvrf $family unicast neighbors $peer advertised-routes json"; done
  done
  [ $# = 0 ] || ask_daemon vtysh "$@"
}

# known_lines DAEMON   what somebody has written into kiln's file may hold the password in any form, and is not shown
known_lines() {
  [ -e "/etc/kiln/$1.was" ] || { cat; return; }
  awk -v last="/etc/kiln/$1.conf" 'BEGIN { while ((getline line <last) > 0) known[line] }
    { print ($0 in known || /^[ \t]*([#!]|$)/) ? $0 : "(line " NR ", not by kiln)" }'
}
