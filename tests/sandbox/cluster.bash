# shellcheck shell=bash disable=SC2154 # bats sets its own
# A northbound cluster of three members with TLS, set up by hand. It listens on loopback addresses of its own.

# certificate NAME CA [DAYS]: NAME.key and NAME.pem. A CA named like the certificate signs itself.
certificate() {
  local new=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout "$1.key" -subj "/CN=$1")
  if [ "$1" = "$2" ]; then
    openssl req -x509 "${new[@]}" -out "$1.pem"
  else
    openssl req "${new[@]}" | openssl x509 -req -CA "$2.pem" -CAkey "$2.key" -days "${3:-90}" -out "$1.pem"
  fi 2>> openssl.log
}

member_ctl() { ovs-appctl -t "$TMPDIR/$1.ctl" "${@:2}"; }
remote_of() { echo "ssl:$loopback.$1:6641"; }

# server NAME ARGUMENT…: an ovsdb-server with the certificate server.pem, which ends with the scenario.
server() {
  ovsdb-server --detach --no-chdir --pidfile="$TMPDIR/$1.pid" --unixctl="$TMPDIR/$1.ctl" --log-file="$PWD/$1.log" -vconsole:off \
    --private-key="$PWD/server.key" --certificate="$PWD/server.pem" --ca-cert="$PWD/ca.pem" "${@:2}" 2> /dev/null 3>&-
}
start_member() { server "$1" --remote="pssl:6641:$loopback.$1" --remote="punix:$TMPDIR/$1.sock" "$1.db"; }
kill_server() {
  local pid
  pid=$(cat "$TMPDIR/$1.pid")
  kill -KILL "$pid"
  rm "$TMPDIR/$1.pid"
}

leader() {
  local member
  for member in 1 2 3; do
    if member_ctl "$member" cluster/status OVN_Northbound 2> /dev/null | grep -qx 'Role: leader'; then echo "$member" && return; fi
  done
  return 1
}
has_joined() { member_ctl "$1" cluster/status OVN_Northbound | grep -qx 'Status: cluster member'; }

# Sets $remotes, and points ovn-nbctl at the cluster.
tls_cluster() {
  local member ovn=("$XDG_CACHE_HOME"/kiln/ovn/25.03*)
  own_directory
  PATH=${ovn[0]}/bin:$PATH
  schemas=${ovn[0]}/root/usr/share/ovn
  export OVS_RUNDIR=$TMPDIR OVS_SYSLOG_METHOD=null OVN_NB_DB=unix:$TMPDIR/1.sock,unix:$TMPDIR/2.sock,unix:$TMPDIR/3.sock OVS_CTL_TIMEOUT=60
  loopback=127.$((RANDOM % 250 + 1)).$((RANDOM % 250))
  certificate ca ca
  certificate server ca
  certificate client ca
  # A long timer, so that a busy machine causes no elections of its own.
  ovsdb-tool --election-timer=2000 create-cluster 1.db "$schemas/ovn-nb.ovsschema" "unix:$TMPDIR/1.raft"
  for member in 1 2 3; do
    [ "$member" = 1 ] || ovsdb-tool join-cluster "$member.db" OVN_Northbound "unix:$TMPDIR/$member.raft" "unix:$TMPDIR/1.raft"
    start_member "$member"
    eventually 60 has_joined "$member"
  done
  # shellcheck disable=SC2034 # for the scenarios
  remotes=$(remote_of 1),$(remote_of 2),$(remote_of 3)
  ovn-nbctl init
}

teardown() {
  local pidfile
  for pidfile in "$TMPDIR"/*.pid; do [ ! -e "$pidfile" ] || kill -KILL "$(cat "$pidfile")" || true; done
  [[ $TMPDIR != /tmp/kiln-test.* ]] || rm -rf "$TMPDIR"
}
