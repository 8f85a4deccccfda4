# shellcheck shell=sh
# Takes a chassis out of service, and hands its gateways over.

delete_flows() {
  [ ! -S /run/openvswitch/br-int.mgmt ] || ovs-ofctl -t 30 -O OpenFlow10,OpenFlow13,OpenFlow15 del-flows br-int
}

# stop_chassis GRACE-SECONDS   The flows go first, so that no packet with a router's MAC address leaves this host once
# another chassis has claimed the gateway. ovn-controller may add some before it exits. A paused one cannot exit.
stop_chassis() {
  ovn-appctl -T 5 -t ovn-controller debug/resume >/dev/null 2>&1 || true
  [ "$1" != 0 ] || delete_flows || true
  ovn-appctl -T 5 -t ovn-controller exit >/dev/null 2>&1 || true
  [ "$(systemctl show -p LoadState --value ovn-controller.service)" = not-found ] ||
    systemctl --quiet stop ovn-controller.service
  sleep "$1"
  delete_flows
}

# announce_macs BRIDGE VLAN MAC…   sends a RARP frame from each address, as OVN does a second after it has claimed a gateway.
# The bridge itself may have learned the addresses on its uplink.
announce_macs() {
  bridge=$1 tag=
  [ "$2" = 0 ] || tag=$(printf '8100%04x' "$2")
  shift 2
  ovs-appctl -T 10 fdb/flush "$bridge" >/dev/null
  printf '%s\n' "$@" | tr -d : | while read -r mac; do
    printf 'packet-out in_port=controller packet=ffffffffffff%s80350001080006040003%s00000000%s%044d actions=table\n' \
      "$mac$tag" "$mac" "$mac" 0
  done | ovs-ofctl -t 10 -O OpenFlow14,OpenFlow15 bundle "$bridge" -
}
