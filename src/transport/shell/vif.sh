# Interfaces of guests on br-int.

vsctl() { ovs-vsctl --timeout=10 "$@"; }

# plug_interface LINK SETTING…   each SETTING as `ovs-vsctl set` takes it
plug_interface() {
  link=$1
  shift
  existing=$(vsctl --if-exists get Interface "$link" name) || return 1
  vsctl --may-exist add-port br-int "$link" -- set Interface "$link" "$@" || return 1
  error=$(vsctl get Interface "$link" error) || return 1
  [ "$error" != '[]' ] || return 0
  [ -n "$existing" ] || unplug_interface "$link" || return 1
  printf '%s\n' "Open vSwitch cannot use $link: $error" >&2
  return 1
}

# unplug_interface LINK   it does not take a device from another bridge
unplug_interface() { vsctl --if-exists del-port br-int "$1"; }
