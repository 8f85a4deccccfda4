# shellcheck shell=sh disable=SC2154 # guard.sh sets guard and state
# Changes to the bridges of Open vSwitch.

# await_switch   ovs-vsctl waits for ovs-vswitchd only after it has changed something
await_switch() {
  next=$(ovs-vsctl -t 10 get Open_vSwitch . next_cfg)
  ovs-vsctl -t 20 set Open_vSwitch . "next_cfg=$((next + 1))"
}

# remove_link LINK
remove_link() {
  [ -e "/sys/class/net/$1" ] || exit 10
  ip link delete dev "$1"
}

# guard_rows BRIDGES PORTS KEYS   saves the arguments of an ovs-vsctl that restores them, one a line. Needs guard.sh.
guard_rows() {
  lock_guard
  [ "$state" = armed ] || { echo 'the rollback timer has already expired' >&2; exit 1; }
  {
    for port in $2; do printf '%s\n' -- --if-exists del-port "$port"; done
    for bridge in $1; do save_bridge "$bridge"; done
    for port in $2; do save_port "$port"; done
    for key in $3; do
      value=$(ovs-vsctl -t 10 --if-exists get Open_vSwitch . "external_ids:$key")
      printf '%s\n' -- remove Open_vSwitch . external_ids "$key"
      [ -z "$value" ] || printf '%s\n' -- set Open_vSwitch . "external_ids:$key=$value"
    done
  } >"$guard/new"
  sync "$guard/new"
  mv "$guard/new" "$guard/rows"
  sync "$guard"
}

save_bridge() {
  row=$(ovs-vsctl -t 10 --if-exists --columns=datapath_type,external_ids,fail_mode,other_config list Bridge "$1")
  [ -n "$row" ] || { printf '%s\n' -- --if-exists del-br "$1" && return; }
  printf '%s\n' -- --may-exist add-br "$1"
  save_columns Bridge "$1" "$row"
  save_row Port "$1"
  save_row Interface "$1"
}

save_port() {
  interfaces=$(ovs-vsctl -t 10 --if-exists --bare --columns=interfaces list Port "$1")
  [ -n "$interfaces" ] || return 0
  # shellcheck disable=SC2086 # one word for each row
  interfaces=$(ovs-vsctl -t 10 --bare --columns=name list Interface $interfaces)
  bridge=$(ovs-vsctl -t 10 port-to-br "$1")
  if [ "$interfaces" = "$1" ]; then
    printf '%s\n' -- add-port "$bridge" "$1"
  else
    # shellcheck disable=SC2086 # one word for each interface
    printf '%s\n' -- add-bond "$bridge" "$1" $interfaces
  fi
  save_row Port "$1"
  for interface in $interfaces; do save_row Interface "$interface"; done
}

# save_row TABLE NAME
save_row() {
  row=$(ovs-vsctl -t 10 list "$1" "$2")
  save_columns "$1" "$2" "$row"
}

# save_columns TABLE NAME LISTING   leaves out the columns that identify the row, and those that ovs-vswitchd writes
save_columns() {
  printf '%s\n' -- set "$1" "$2"
  printf '%s\n' "$3" | sed -E 's/ *: /=/
    /^(_uuid|name|interfaces|ofport|ifindex|error|mtu|duplex|admin_state|bond_active_slave|lacp_current)=/d
    /^(link_[a-z]*|[a-z_]*(status|statistics|in_use))=/d'
}
