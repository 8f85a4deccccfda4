#!/bin/sh
# A stand-in for MicroOVN on a lab host: Debian's daemons with the snap's paths, ports and unit name.
# It is installed as `snap`, and expects data/env/ovn.env and the files in data/pki.
set -eu

common=/var/snap/microovn/common
unit=snap.microovn.daemon.service
pki=$common/data/pki
export OVS_RUNDIR=$common/run/switch OVN_RUNDIR=$common/run/ovn

with_tls() { "$@" -p "$pki/client-privkey.pem" -c "$pki/client-cert.pem" -C "$pki/cacert.pem"; }

start_database() { # nb|sb SCHEMA GLOBAL-TABLE RAFT-PORT
  db=$common/data/central/db/ovn$1_db.db
  if [ "$OVN_LOCAL_IP" = "$OVN_INITIAL_NB" ]; then
    ovsdb-tool --election-timer=16000 create-cluster "$db" "/usr/share/ovn/ovn-$1.ovsschema" "ssl:$OVN_LOCAL_IP:$4"
  else
    ovsdb-tool join-cluster "$db" "$2" "ssl:$OVN_LOCAL_IP:$4" "ssl:$OVN_INITIAL_NB:$4"
  fi
  with_tls ovsdb-server --detach --remote="punix:$OVN_RUNDIR/ovn$1_db.sock" --remote="db:$2,$3,connections" \
    --unixctl="$OVN_RUNDIR/ovn$1_db.ctl" "$db"
  ovsdb-client --timeout=60 wait "unix:$OVN_RUNDIR/ovn$1_db.sock" "$2" connected
  [ "$OVN_LOCAL_IP" != "$OVN_INITIAL_NB" ] || "ovn-$1ctl" set-connection "pssl:$(($4 - 2)):[::]"
}

start_daemons() {
  mkdir -p "$OVS_RUNDIR" "$OVN_RUNDIR" "$common/data/central/db" "$common/data/switch/db"
  start_database nb OVN_Northbound NB_Global 6643
  start_database sb OVN_Southbound SB_Global 6644
  with_tls ovn-northd --detach --ovnnb-db="$OVN_NB_CONNECT" --ovnsb-db="$OVN_SB_CONNECT"
  ovsdb-tool create "$common/data/switch/db/conf.db"
  ovsdb-server --detach --remote="punix:$OVS_RUNDIR/db.sock" "$common/data/switch/db/conf.db"
  ovs-vsctl --no-wait init -- add-br br-int -- set Bridge br-int datapath_type=netdev fail_mode=secure \
    -- set Open_vSwitch . external_ids:system-id="$(hostname)" external_ids:ovn-remote="\"$OVN_SB_CONNECT\"" \
    external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip="$OVN_LOCAL_IP"
  ovs-vswitchd --detach --pidfile
  with_tls ovn-controller --detach --pidfile
}

case $1 in
  install)
    systemd-run --unit="$unit" --collect --remain-after-exit -p Type=oneshot \
      -p EnvironmentFile="$common/data/env/ovn.env" "$0" daemons
    ;;
  daemons) start_daemons ;;
  run) shift && "$@" ;;
  disable) # As with the snap, this removes the Chassis row, the datapath and the unit.
    [ "$(hostname)" != n1 ] || ovn-appctl -t ovn-controller exit # later hosts have no quorum for it
    ovs-appctl exit --cleanup
    systemctl stop "$unit"
    ;;
  remove) rm -r /var/snap/microovn ;;
  *) exit 2 ;;
esac
