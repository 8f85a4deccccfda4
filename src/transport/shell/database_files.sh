# Files of clustered databases: made, put aside, made anew. Needs server_runs.sh.
#
# shellcheck disable=SC2174,SC3013  # the folders above are there; dash knows -ef

# create_database FILE ELECTION-TIMER-MS SCHEMA ADDRESS   a cluster of one
create_database() {
  begin_file "$1"
  ovsdb-tool -vconsole:off --election-timer="$2" create-cluster "$f.kiln-new" "$3" "$4"
  end_file
}

# join_database FILE DATABASE ADDRESS REMOTE…
join_database() {
  begin_file "$1"
  shift
  ovsdb-tool -vconsole:off join-cluster "$f.kiln-new" "$@"
  end_file
}

# ovsdb-tool writes beside, then the file appears whole; a file that is there is never touched.
begin_file() {
  f=$1
  [ ! -e "$f" ] || exit 10
  mkdir -p -m 0755 "${f%/*}"
  rm -f "$f.kiln-new" "$f.kiln-new.~lock~"
  umask 027
}

end_file() {
  sync "$f.kiln-new"
  mv -n -- "$f.kiln-new" "$f"
  rm -f "$f.kiln-new.~lock~" "$(dirname "$f")/.$(basename "$f").kiln-new.~lock~"
}

# not_served SOCKET PID-FILE
not_served() {
  if server_runs "$1" "$2"; then
    echo 'the database server is still running' >&2
    exit 1
  fi
}

# retire_database FILE SOCKET PID-FILE   of a member that has left
retire_database() {
  f=$1
  [ -e "$f" ] || exit 10
  not_served "$2" "$3"
  d=$(dirname "$f")/kiln-left-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir -p -m 0700 "$d"
  mv -- "$f" "$d/"
  rm -f -- "$(dirname "$f")/.$(basename "$f").~lock~"
  sync "$d"
}

# recreate_database FILE SOCKET PID-FILE ELECTION-TIMER-MS ADDRESS CLUSTER-ID   of the cluster with that id
recreate_database() {
  f=$1
  now=$(ovsdb-tool db-cid "$f")
  [ "$now" = "$6" ] || exit 10
  not_served "$2" "$3"
  rm -f -- "$f.kiln-rows" "$f.kiln-new" "$(dirname "$f")/.$(basename "$f")".kiln-*
  umask 027
  ovsdb-tool -vconsole:off cluster-to-standalone "$f.kiln-rows" "$f"
  cluster_from "$f.kiln-rows" kiln-recover "$4" "$5"
  rm -f -- "$f.kiln-rows" "$(dirname "$f")/.$(basename "$f")".kiln-*
}

# adopt_database FILE SOCKET PID-FILE ELECTION-TIMER-MS ADDRESS   a standalone one
adopt_database() {
  f=$1
  [ -e "$f" ] || { echo "$f does not exist" >&2; exit 1; }
  ! ovsdb-tool db-is-clustered "$f" 2>/dev/null || exit 10
  not_served "$2" "$3"
  rm -f -- "$f.kiln-new" "$(dirname "$f")/.$(basename "$f")".kiln-*
  umask 027
  cluster_from "$f" kiln-left "$4" "$5"
  rm -f -- "$(dirname "$f")/.$(basename "$f")".kiln-*
}

# cluster_from ROWS ASIDE ELECTION-TIMER-MS ADDRESS   makes a cluster of one from the standalone file ROWS
#
# The old file is in place until the new one takes its name at once, and has a second name by then, in the folder ASIDE.
cluster_from() {
  ovsdb-tool -vconsole:off --election-timer="$3" create-cluster "$f.kiln-new" "$1" "$4"
  sync "$f.kiln-new"
  d=$(dirname "$f")/$2-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir -p -m 0700 "$d"
  ln -- "$f" "$d/" || [ "$f" -ef "$d/$(basename "$f")" ]
  sync "$d"
  mv -fT -- "$f.kiln-new" "$f"
  sync "$(dirname "$f")"
}

# remove_kept FOLDER   what was put aside there, and what daemons have left that run no more. Open vSwitch
# keeps its own while it runs, or has a bridge.
remove_kept() {
  found=
  set -- "$1"/kiln-left-* "$1"/kiln-recover-*
  for used in /var/lib/ovn/*.db /run/ovn/*.pid; do [ ! -e "$used" ] || break; done
  [ -e "$used" ] || set -- "$@" /var/log/ovn/*
  if ! server_runs /run/openvswitch/db.sock /run/openvswitch/ovsdb-server.pid && has_no_bridge /etc/openvswitch/conf.db; then
    set -- "$@" /var/log/openvswitch/* /etc/openvswitch/system-id.conf /var/lib/openvswitch/conf.db /etc/openvswitch/conf.db
  fi
  for kept; do
    [ -e "$kept" ] || continue
    found=1
    rm -rf -- "$kept"
  done
  [ -n "$found" ] || exit 10
}

# has_no_bridge FILE
has_no_bridge() {
  [ "$(ovsdb-tool query "$1" '["Open_vSwitch",{"op":"select","table":"Bridge","where":[]}]' 2>/dev/null)" = '[{"rows":[]}]' ]
}
