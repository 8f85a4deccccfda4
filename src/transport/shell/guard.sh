# The guard of a step that could cut the host off (model/action.h, ArmGuard). Its folder has
#
#     state            armed, restored or failed; written last, removed first
#     unit             NAME ACTIVE-STATE FILE-STATE
#     paths, files/    a path a line, and those of them that were there
#     links/NAME       an address a line
#     before, addresses-NAME, routes4, routes6    commands for `ip -batch` that restore the links, addresses and routes
#     settings         PATH:VALUE for each sysctl of the links
#     rows             arguments for ovs-vsctl (bridges.sh)
#     run              this file, and a call of wait_and_restore: what kiln-guard.service runs
guard=/var/lib/kiln/guard
guard_unit=/etc/systemd/system/kiln-guard.service

# arm_guard THIS-FILE SECONDS UNIT FILE… -- LINK…
arm_guard() {
  lock_guard
  [ -z "$state" ] || { echo "the rollback timer of another step is still on this host (state: $state)" >&2; exit 1; }
  umask 022
  rm -rf "$guard"
  mkdir -p "$guard/files" "$guard/links"
  printf '%s\nwait_and_restore %s %s\n' "$1" "$2" "$(cat /proc/sys/kernel/random/boot_id)" >"$guard/run"
  unit=$3
  ran=$(systemctl show -P ActiveState -- "$unit")
  enabled=$(systemctl show -P UnitFileState -- "$unit")
  echo "$unit $ran $enabled" >"$guard/unit"
  shift 3
  while [ "$1" != -- ]; do
    printf '%s\n' "$1"
    [ ! -e "$1" ] || cp -p --parents -- "$1" "$guard/files"
    shift
  done >"$guard/paths"
  shift
  for link; do save_link "$link"; done
  printf '%s\n' '[Unit]' 'Description=kiln: takes back a change that nobody confirms' "After=$unit network.target" '[Service]' \
    "ExecStart=/bin/sh $guard/run" '[Install]' WantedBy=multi-user.target >"$guard_unit"
  systemctl --quiet enable kiln-guard.service
  echo armed >"$guard/state"
  find "$guard" "$guard_unit" /etc/systemd/system/multi-user.target.wants ! -type l -exec sync {} +
  systemctl restart kiln-guard.service
}

# save_link LINK   Lowering an MTU also lowers those of the VLAN links on top, and a route goes with its address.
save_link() {
  if [ ! -e "/sys/class/net/$1" ]; then
    case $1 in kiln-*) echo "link delete dev $1" >>"$guard/before" ;; esac
    return
  fi
  addresses_of "$1" >"$guard/links/$1"
  read -r mtu <"/sys/class/net/$1/mtu"
  read -r flags <"/sys/class/net/$1/flags"
  if [ $((flags & 1)) = 1 ]; then up=up; else up=down; fi
  printf 'link set dev %s %s\n' "$1" "mtu $mtu" "$1" "$up" >>"$guard/before"
  for directory in /proc/sys/net/ipv[46]/conf/"$1"; do
    [ ! -d "$directory" ] || grep -r --exclude=stable_secret . "$directory"
  done >>"$guard/settings"
  listed=$(ip -o address show dev "$1")
  printf '%s' "$listed" | tr -d "\\\\" | awk -v link="$1" '{
    line = "address add " $4 " dev " link
    for (i = 5; i <= NF; i++) {
      if ($i ~ /^(peer|brd|metric|scope|valid_lft|preferred_lft)$/) { sub(/sec$/, "", $(i + 1)); line = line " " $i " " $(i + 1) }
      if ($i ~ /^(noprefixroute|nodad)$/) line = line " " $i
      if (index($i, link ":") == 1) line = line " label " $i
    }
    print line }' >"$guard/addresses-$1"
  for family in 4 6; do save_routes "$1" "$family" >>"$guard/routes$family"; done
}

# save_routes LINK FAMILY   `ip route show dev` would leave out the routes with several next hops. IPv6 keeps the other next
# hops of such a route, so it is replaced. A next hop object goes with its link, so the route names the next hop itself.
save_routes() {
  routes=$(ip -o "-$2" route show table all)
  routes=$(printf '%s\n' "$routes" | tr -d "\\\\" | awk -v link=" dev $1 " 'index($0 " ", link) && !/ proto kernel/' |
    sed -E 's/ (linkdown|dead|nhid [0-9]+)//g; s/(expires [0-9]+)sec/\1/; /nexthop/{s/^/route replace /;b}; s/^/route add /')
  # A gateway needs the route to its network first.
  for order in '/ via /d' '/ via /!d'; do printf '%s\n' "$routes" | sed "$order"; done
}

disarm_guard() {
  lock_guard
  [ -n "$state" ] || exit 10
  [ "$state" = armed ] || { echo 'the rollback timer has already expired' >&2; exit 1; }
  remove_guard
}

# Also where it has restored already: an action may have come after that.
roll_back() {
  lock_guard
  [ -n "$state" ] || { remove_guard; exit 10; }
  restore
  remove_guard
  [ "$state" = restored ] || { printf '%s\n' "$why" >&2; exit 1; }
}

# wait_and_restore SECONDS BOOT-ID   at once after a boot. An action that still runs is given a moment to end.
wait_and_restore() {
  [ "$2" != "$(cat /proc/sys/kernel/random/boot_id)" ] || sleep "$1"
  mkdir -p /run/kiln
  exec 9>>/run/kiln/action.lock
  flock -w 5 9
  lock_guard
  case $state in armed | failed) restore ;; esac
}

lock_guard() {
  mkdir -p /run/kiln
  exec 8>>/run/kiln/guard.lock
  flock -w 60 8
  state=$(cat "$guard/state" 2>/dev/null) || state=
}

# Without its state it does nothing any more, whatever is left of it.
remove_guard() {
  [ -z "$state" ] || { rm "$guard/state" && sync "$guard"; }
  [ ! -e "$guard_unit" ] || systemctl --quiet --no-reload disable --now kiln-guard.service
  rm -f "$guard_unit"
  systemctl daemon-reload
  rm -rf "$guard"
}

# Sets `state`, and `why` where it has failed.
restore() {
  if why=$(put_back 2>&1); then state=restored; else state=failed; fi
  if echo "$state" >"$guard/new" && sync "$guard/new"; then mv "$guard/new" "$guard/state"; fi
}

# All is tried, whatever fails. The network first: it needs little room on a disk.
put_back() {
  code=0
  if [ -e "$guard/rows" ]; then
    xargs -d '\n' -a "$guard/rows" ovs-vsctl --retry -t 60 && sync /etc/openvswitch/conf.db || code=1
  fi
  put_links_back
  read -r unit ran enabled <"$guard/unit"
  rm -f "/run/$unit.outdated"
  if [ -e "/etc/systemd/system/$unit" ] || [ -e "/lib/systemd/system/$unit" ]; then
    [ "$ran" = active ] || systemctl stop -- "$unit" || code=1
    [ "$enabled" = enabled ] || systemctl --quiet --no-reload disable -- "$unit" || code=1
  fi
  while IFS= read -r path; do
    if [ -e "$guard/files$path" ]; then cp -p -- "$guard/files$path" "$path" && sync "$path"; else rm -f -- "$path"; fi || code=1
    [ ! -d "${path%/*}" ] || sync "${path%/*}" || code=1
  done <"$guard/paths"
  systemctl daemon-reload || code=1
  [ "$enabled" != enabled ] || systemctl --quiet enable -- "$unit" || code=1
  # The failed change may have used up the unit's start limit. This file runs alone, without start_limit.sh.
  systemctl reset-failed -- "$unit" 2>/dev/null || true
  [ "$ran" != active ] || systemctl restart -- "$unit" || code=1
  return $code
}

# Sets `code` to 1 if it fails.
put_links_back() {
  [ ! -e "$guard/settings" ] || while IFS=: read -r path value; do
    [ "$(cat "$path")" = "$value" ] || echo "$value" >"$path" || true # the link may be gone
  done <"$guard/settings" 2>/dev/null
  replay before
  for kept in "$guard"/links/*; do
    [ ! -e "$kept" ] || put_addresses_back "${kept##*/}" || code=1
  done
  replay routes4 -4
  replay routes6 -6
}

# replay FILE [OPTION]   The commands fail for what is already in place.
replay() { [ ! -e "$guard/$1" ] || ip ${2:+"$2"} -force -batch "$guard/$1" 2>/dev/null || true; }

# put_addresses_back LINK
put_addresses_back() {
  for address in $(addresses_of "$1"); do
    grep -qxF -- "$address" "$guard/links/$1" || ip address delete "$address" dev "$1" || true
  done
  if [ -e "$guard/addresses-$1" ]; then
    replay "addresses-$1"
  else
    while read -r address; do ip address replace "$address" dev "$1" || true; done <"$guard/links/$1"
  fi
  addresses_of "$1" | cmp -s - "$guard/links/$1" || { echo "the addresses of $1 could not be restored"; return 1; }
}

addresses_of() {
  listed=$(ip -o address show dev "$1" scope global permanent) || return
  printf '%s' "$listed" | awk '{ print $4 }' | LC_ALL=C sort
}
