# Needs server_runs.sh and copy_folder.sh.
#
# shellcheck disable=SC2154  # make_copy_folder sets d

# look_at_database_damage FILE SOCKET PID-FILE LOG UNIT
#
# The line of the log that tells of a write that failed, and what check-cluster says of the file's copy: nothing if it is
# well. A server that writes while the file is copied tears the copy's end: only what two copies show is true. All of it
# has to end within a look's time.
look_at_database_damage() { (find_damage "$@"); }

find_damage() {
  f=$1
  [ -e "$f" ] || exit 44
  IFS= read -r magic <"$f" || true
  case $magic in 'OVSDB CLUSTER '*) ;; *) exit 44 ;; esac
  server_runs "$2" "$3" || exit 44
  why=$(failed_write "$4" "$5" "$(stat -c %Y "$3")")
  [ -n "$why" ] || exit 44
  command -v ovsdb-tool >/dev/null || { echo 'ovsdb-tool is missing'; exit 1; }
  size=$(stat -c %s "$f")
  [ "$size" -le 268435456 ] || { echo "$f is too large to copy: $size bytes"; exit 1; }
  # Room is left to others, as this one may be what the disk is full of.
  # shellcheck disable=SC2046  # two numbers
  set -- $(stat -f -c '%a %S' /var/tmp)
  [ $((${1:-0} * ${2:-0})) -ge $((size + 268435456)) ] || { echo "/var/tmp has too little free space for a copy of $f"; exit 1; }
  make_copy_folder /var/tmp/kiln-check.
  said=$(check_copy) || { echo "a copy of $f could not be checked"; exit 1; }
  if [ -n "$said" ]; then
    sleep 1
    [ "$(check_copy)" = "$said" ] || { echo "$f changed while it was being copied"; exit 1; }
  fi
  printf '%s\n%s\n' "$why" "$said"
}

# failed_write LOG UNIT START   the last one since the server's start, in seconds since the epoch
failed_write() {
  since=$(date -u -d "@$3" +%Y-%m-%dT%H:%M:%S)
  {
    for l in "$1.1" "$1"; do [ ! -r "$l" ] || tail -c 4194304 "$l"; done |
      awk -v since="$since" 'substr($0, 1, 19) >= since'
    timeout 4 journalctl -q -o cat -n 10000 -u "$2" --since "@$3" 2>/dev/null
  } | grep -aE 'write failed|No space left on device|Input/output error|Read-only file system' | tail -n 1 | cut -c1-300
}

check_copy() {
  idly cp "$f" "$d/db" || return 1
  idly ovsdb-tool check-cluster "$d/db" >"$d/said" 2>&1 && return 0
  [ $? != 124 ] && [ -s "$d/said" ] || return 1
  sed "s#^ovsdb-tool: ##; s#$d/db#$f#g" "$d/said" | head -c 600 | tail -n 3
}

idly() { timeout 4 nice -n 19 ionice -c 3 "$@"; }
