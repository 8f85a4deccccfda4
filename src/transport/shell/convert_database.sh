# convert_database DATABASE FILE SOCKET SCHEMA-FILE VERSION OTHER ITS-SOCKET ITS-SCHEMA-FILE
# gives a running database the schema of the host's packages
# (ovsdb-client(1), convert), unless it has that version. Needs copy_folder.sh.
#
# A copy is converted first: rows that the new schema does not take are told while nothing has changed. Afterwards every
# row has to be what that conversion made of it, but for those that somebody has changed since. So is a copy of the
# other database, if that is yet to be converted: with one of each release no ovn-northd can work.

# shellcheck disable=SC2154  # make_copy_folder sets d
convert_database() {
  database=$1 file=$2 socket=unix:$3 schema=$4
  # Of 87 MB a busy server needs 11 s for each of it.
  limit=$((120 + $(stat -c %s "$file") / 1000000))
  now=$(ovsdb-client -t "$limit" get-schema-version "$socket" "$database")
  [ "$now" != "$5" ] || exit 10
  brings=$(ovsdb-tool schema-version "$schema")
  [ "$brings" = "$5" ] || { echo "the installed packages now provide schema $brings, not the planned one" >&2; exit 1; }
  make_copy_folder /var/lib/ovn/.kiln-copy-
  check_other_database "$6" "unix:$7" "$8"
  # The server may write the file anew meanwhile: what it has added to this one is still there.
  exec 9<"$file"
  size=$(stat -c %s "$file")
  converted_rows >"$d/before"
  ovsdb-client -t "$limit" convert "$socket" "$schema"
  converted_rows >"$d/after"
  comm -23 "$d/before" "$d/after" >"$d/others"
  changed_rows >"$d/changed"
  lost=$(awk '
    FILENAME ~ /changed$/ { changed[$1] = 1; next }
    !($2 in changed) && n++ < 5 { printf("%s%s %s", (n > 1 ? ", " : ""), $1, $2) }' "$d/changed" "$d/others")
  [ -z "$lost" ] || { echo "$database was converted to schema $5, but the conversion changed or lost these rows: $lost" >&2; exit 1; }
}

# check_other_database DATABASE SERVER SCHEMA-FILE   fails unless it has that schema or a copy can be converted to it
#
# Its own conversion may run at the same time, and closes every connection to its server.
check_other_database() {
  brings=$(ovsdb-tool schema-version "$3")
  tries=1
  until served=$(ovsdb-client -t "$limit" get-schema-version "$2" "$1") &&
    { [ "$served" = "$brings" ] || ovsdb-client -t "$limit" --no-leader-only backup "$2" "$1" >"$d/copy"; }; do
    [ "$tries" -lt 3 ] || exit 1
    tries=$((tries + 1))
    sleep 1
  done
  [ "$served" = "$brings" ] || ovsdb-tool convert "$d/copy" "$3"
}

# converted_copy DATABASE SERVER SCHEMA-FILE   into $d/copy
converted_copy() {
  ovsdb-client -t "$limit" --no-leader-only backup "$2" "$1" >"$d/copy"
  ovsdb-tool convert "$d/copy" "$3"
}

# converted_rows   a line for each row that the server has now, as the schema of the packages has it: TABLE UUID COLUMNS
#
# ovsdb(5), Standalone Format: the last line is {"TABLE":{"UUID":{COLUMNS},…},…,"_date":…}, and columns have no braces but
# in strings. Flows are most of the southbound, and ovn-northd computes them anew.
converted_rows() {
  converted_copy "$database" "$socket" "$schema"
  tail -n 1 "$d/copy" >"$d/record"
  awk '
    BEGIN { RS = "{" }
    !match($0, /"[A-Za-z0-9_-]+":$/) { row = row $0 "{"; next }
    {
      tell(row substr($0, 1, RSTART - 1))
      name = substr($0, RSTART + 1, RLENGTH - 3)
      uuid = name ~ /^[0-9a-f]+-[0-9a-f-]+$/ ? name : ""
      if (!uuid) table = name
    }
    END { tell(substr(row, 1, length(row) - 1)) }
    function tell(columns) {
      row = ""
      if (!uuid || table ~ /^Logical_(Flow|DP_Group)$/) return
      sub(/,?"_[a-z_]+":.*/, "", columns)
      sub(/[},\n]+$/, "", columns)
      print table, uuid, columns
    }' "$d/record" >"$d/rows"
  sort "$d/rows"
}

# changed_rows   the uuids in the transactions that the file has got since it had $size bytes
#
# shellcheck disable=SC3013  # dash knows -ef
changed_rows() {
  { tail -c "+$((size + 1))" <&9; [ "$file" -ef /proc/self/fd/9 ] || cat "$file"; } |
    { grep -a '"data":\[null,' || true; } | { grep -oE '"[0-9a-f]{8}-[0-9a-f-]{27}":' || true; } | tr -d '":'
}
