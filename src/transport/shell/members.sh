# What a member of a database's cluster is asked to do. CONTROL is the socket that it listens at for ovn-appctl(8).

ask() { timeout 30 ovn-appctl -t "$control" "$@"; }

# leave_database CONTROL DATABASE FILE SOCKET
#
# A server that has left no longer knows the database; `removed` is waited for in ovsdb-client(1).
leave_database() {
  control=$1
  [ -e "$3" ] || exit 10
  if ! status=$(ask cluster/status "$2" 2>&1); then
    case $status in *'no database named'* | *'unknown cluster'*) exit 10 ;; esac
    printf '%s\n' "$status" >&2
    exit 1
  fi
  if ! printf '%s\n' "$status" | grep -q '^Status: leaving'; then
    [ "$(printf '%s\n' "$status" | sed '1,/^Servers:/d' | grep -c ' at ')" -gt 1 ] ||
      { echo 'it is the only member, so it cannot leave the cluster' >&2; exit 1; }
    # A leader that leaves asks itself, steps down, and asks again one election timer later. First it hands over.
    if printf '%s\n' "$status" | grep -q '^Role: leader'; then
      ask cluster/failure-test transfer-leadership >/dev/null 2>&1 || true
      i=0
      while [ $i -lt 50 ] && ask cluster/status "$2" | grep -Eq '^Leader: (self|unknown)'; do
        i=$((i + 1))
        sleep 0.1
      done
    fi
    ask cluster/leave "$2" >/dev/null
  fi
  timeout 60 ovsdb-client -t 60 wait "unix:$4" "$2" removed
}

# hand_over CONTROL DATABASE
#
# Asked again until another one leads: one that knows no other connected member keeps the leadership.
hand_over() {
  control=$1
  leads "$2" || exit 10
  i=0
  while leads "$2"; do
    [ $i -lt 50 ] || { echo 'no other member took over as leader' >&2; exit 1; }
    ask cluster/failure-test transfer-leadership >/dev/null || true
    i=$((i + 1))
    sleep 0.2
  done
}

leads() {
  status=$(ask cluster/status "$1") || exit 1
  case $status in *'Role: leader'*) ;; *) return 1 ;; esac
}

# kick_member CONTROL DATABASE SERVER-ID ADDRESS
#
# Ids are printed by their first four digits: where two servers share them, the address tells which.
kick_member() {
  control=$1
  id=$3
  status=$(ask cluster/status "$2")
  servers=${status#*Servers:}
  case $servers in *"($id at $4)"*) ;; *) exit 10 ;; esac
  [ "$(printf '%s\n' "$servers" | grep -cF "($id at ")" = 1 ] || id=$4
  ask cluster/kick "$2" "$id" >/dev/null
}
