# What a host is. Needs os_release.sh.

# look_at_host   lines of NAME=VALUE
look_at_host() {
  known /proc/sys/kernel/hostname hostname
  read_os_release
  # shellcheck disable=SC2154  # it sets them
  printf 'os_id=%s\nos_codename=%s\n' "$os_id" "$os_codename"
  printf 'time_ms=%s\n' "$(date +%s000)"
  d=/var/lib/ovn
  [ -d "$d" ] || d=/var/lib
  # shellcheck disable=SC2046  # four numbers
  set -- $(stat -f -c '%a %S %c %d' -- "$d")
  [ $# -lt 2 ] || printf 'free=%s\n' $(($1 * $2 / 1024))
  # A file system without a fixed number of inodes, such as btrfs, reports a total of 0.
  [ "${3:-0}" = 0 ] || [ "$4" != 0 ] || echo inodes=none
  [ -w "$d" ] || [ ! -O "$d" ] || echo writable=no
  known /proc/sys/kernel/random/boot_id boot_id
  # ipv6(7), IPV6_V6ONLY. The file is missing if the kernel was booted with ipv6.disable=1.
  v6only=1
  [ ! -r /proc/sys/net/ipv6/bindv6only ] || read -r v6only </proc/sys/net/ipv6/bindv6only
  [ "$v6only" = 0 ] || echo dual_stack=no
  # modprobe(8): -n only looks, -q says nothing. A container has no folder of modules, and need not be asked.
  if [ -d /sys/module/openvswitch ]; then
    echo kernel_datapath=loaded
  elif [ ! -d /lib/modules ]; then
    echo kernel_datapath=missing
  elif ! command -v modprobe >/dev/null; then
    :
  elif modprobe -qn openvswitch 2>/dev/null; then
    echo kernel_datapath=loadable
  else
    echo kernel_datapath=missing
  fi
  [ ! -r /etc/machine-id ] || known /etc/machine-id machine_id
  # shellcheck disable=SC2154  # host_link.cc sets it
  printf 'ssh=%s\n' "$kiln_ssh_connection"
  printf 'links=%s\n' "$(ip -j addr)"
  # `ip -d` would tell the kinds too, but some releases print invalid JSON for tunnels.
  echo kinds= /sys/class/net/*/bridge /sys/class/net/*/bonding
  # The veths that join a Linux bridge with VLAN filtering, and lack a VLAN or have another one untagged.
  printf partial=
  for one in /sys/class/net/vethk-*; do
    grep -qsx 1 "$one/master/bridge/vlan_filtering" || continue
    bridge vlan show dev "${one##*/}" | awk -v own="$(cat "$one/master/bridge/default_pvid")" -v link="${one##*/}" '
      / (PVID|Untagged)/ { plain++; right = ($0 ~ " " own " PVID Egress Untagged") }
      END { if (NR < 4095 || plain != (own > 0) || plain != right) printf " %s", link }'
  done
  echo
  [ ! -d /proc/net/vlan ] || printf 'vlans=%s\n' "$(ip -j -d link show type vlan)"
}

# known FILE NAME   its first line
known() {
  word=
  read -r word <"$1" || true
  printf '%s=%s\n' "$2" "$word"
}

# look_at_card   a line of JSON with all ports, and for each card what lspci(8) says:
#
#     card ADDRESS
#     …
#
# Ports that lead to another host are told by read_card; this asks about the card of every PCI port.
look_at_card() {
  command -v devlink >/dev/null || return 44
  # A kernel without devlink has no such port. Whatever else fails leaves open whether there is one.
  ports=$(devlink -j port show 2>/dev/null) || {
    why=$(devlink -j port show 2>&1 >/dev/null)
    case $why in *'Failed to connect to devlink'*) return 44 ;; esac
    printf '%s\n' "$why"
    return 1
  }
  case $ports in
    *pci/*) ;;
    *)
      printf '%s\n' "$ports"
      return
      ;;
  esac
  printf '%s\n' "$ports" | tr -d '\n'
  echo
  printf '%s\n' "$ports" | grep -o 'pci/[0-9A-Fa-f:.]*' | sort -u | while read -r port; do
    printf 'card %s\n' "${port#pci/}"
    lspci -vvv -s "${port#pci/}"
  done
  true
}
