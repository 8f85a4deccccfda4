# Databases' files, without their servers. Needs server_runs.sh.

# look_at_database_file FILE SOCKET PID-FILE LOG UNIT TABLES
#
#     clustered                      standalone
#     "cluster_id":"…"               used=yes | used=no
#     "local_address":"…"
#     "server_id":"…"
#     replaced="cluster_id":"…"
#     used=yes | used=no
#     refused=WHY                    by a server that cannot accept it
#
# TABLES are those, A|B, that hold rows in a database which nobody has used yet; "" where nobody asks that of a
# standalone one: Open vSwitch's log is long.
look_at_database_file() {
  f=$1
  [ -e "$f" ] || return 44
  command -v ovsdb-tool >/dev/null || { echo 'ovsdb-tool is missing'; return 1; }
  # ovsdb(5), Clustered Format: the header is the first record, one line of JSON behind the line with its length.
  # ovsdb-tool tells it too, but takes a process for each word, and reads the snapshot with each.
  IFS= read -r magic <"$f" || true
  case $magic in
    'OVSDB CLUSTER '*)
      echo clustered
      grep -m 1 -aoE '"(cluster_id|local_address|server_id)":"[^"]*"' -- "$f"
      # Of those that kiln recover has put aside, too.
      for old in "${f%/*}"/kiln-recover-*/"${f##*/}"; do
        [ ! -e "$old" ] || grep -m 1 -aoE '"cluster_id":"[^"]*"' -- "$old" | sed 's/^/replaced=/'
      done
      if server_runs "$2" "$3"; then
        echo used=yes
      else
        tell_whether_used
        tell_refusal "$4" "$5"
      fi
      ;;
    'OVSDB JSON '*)
      echo standalone
      [ -z "$6" ] || tell_rows "$6"
      ;;
    *)
      echo 'not a database'
      return 1
      ;;
  esac
}

# A file that create-cluster or join-cluster made holds nothing but record 0 until a server runs, and that holds rows only
# if it was made from a database with rows. One that cannot be read may.
tell_whether_used() {
  ovsdb-tool -m show-log "$f" 2>/dev/null | awk '
    /^record 0:/ { read = 1 }
    /^record 1:|^[[:space:]]+table / { rows = 1; exit }
    END { print (!read || rows) ? "used=yes" : "used=no" }'
}

# tell_refusal LOG UNIT   what a server has said of $f since it is as it is now, if it cannot accept what it reads
#
# (A log whose end is torn is accepted, without that end.) Other errors may pass: they do not count. Either log may have
# been told to keep it out.
tell_refusal() {
  since=$(stat -c %Z "$f")
  {
    tail -c 1048576 "$1" 2>/dev/null | awk -v since="$(date -u -d "@$since" +%FT%T)" 'substr($0, 1, 19) >= since'
    journalctl -q -o cat -u "$2" --since "@$since" 2>/dev/null
  } | sed -n "s#^.*failed to open database '$f': ovsdb error: #refused=#p
    s#^.*failed to open database '$f': syntax #refused=syntax #p" | tail -n 1
}

# tell_rows TABLES   whether the standalone file $f has rows that somebody put there
tell_rows() {
  { ovsdb-tool -m show-log "$f" 2>/dev/null || echo broken; } | awk -v tables="^($1)\$" '
    $1 == "broken" { broken = 1 }
    $1 == "table" { ours = $2 ~ tables }
    $1 == "table" && $3 == "insert" && !ours { rows++ }
    $1 == "delete" && $2 == "row" && !ours { rows-- }
    $1 == "record" { read = 1 }
    END { print (broken || !read || rows > 0) ? "used=yes" : "used=no" }'
}

# look_at_database_log FILE   only lines that say how far it goes: a log may have a million records
#
#      prev_servers: …               as ovsdb-tool(1) show-log has them
#      servers: …                    the last of each
#      term: …
#      index: …
#      commit_index: …
#      unread: …                     the number of records from the first damaged one on
#     replaced=CLUSTER-ID            of files that kiln recover has put aside
look_at_database_log() {
  f=$1
  [ -e "$f" ] || return 44
  command -v ovsdb-tool >/dev/null || { echo 'ovsdb-tool is missing'; return 1; }
  magic=$(head -c 14 -- "$f") || return 1
  [ "$magic" = 'OVSDB CLUSTER ' ] || return 44
  records=$(grep -acE 'OVSDB CLUSTER [0-9]+ [0-9a-f]{40}$' -- "$f") || true
  ovsdb-tool show-log "$f" | awk -v records="$records" '
    /^record [0-9]+:/ { records-- }
    /^ prev_(index|term|servers): / { print }
    /^ term: / { term = $0 }
    /^ index: / { of = term; index_ = $0 }
    /^ servers: / { servers = $0 }
    /^ commit_index: / { committed = $0 }
    END {
      if (servers) print servers
      if (index_) { print of; print index_ }
      if (committed) print committed
      if (records > 0) print " unread: " records
    }'
  own=$(ovsdb-tool db-cid "$f" 2>/dev/null)
  for old in "${f%/*}"/kiln-recover-*/"${f##*/}"; do
    [ -e "$old" ] || continue
    id=$(ovsdb-tool db-cid "$old" 2>/dev/null) || continue
    [ "$id" = "$own" ] || printf 'replaced=%s\n' "$id"
  done
  true
}
