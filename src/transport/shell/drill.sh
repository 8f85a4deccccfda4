# sh drill.sh FOLDER DATABASE   on kiln's own machine: serves copy.db there for as long as it takes to write served.db
cd "$1" || exit
export PATH="$PATH:/usr/sbin" OVS_RUNDIR="$1"
command -v ovsdb-server >/dev/null || { echo 'the local machine has no ovsdb-server: install openvswitch-switch' >&2; exit 1; }
exec ovsdb-server -vconsole:err -vsyslog:off --remote=punix:socket --unixctl=none \
  --run="ovsdb-client backup unix:socket $2 >served.db" ./copy.db
