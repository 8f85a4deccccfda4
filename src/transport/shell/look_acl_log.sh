# look_at_acl_log UNIT FILE SECONDS TIME MOST   counts the packets that ACLs logged, in the journal of UNIT (unless that is
# ""), in FILE and in the rotated copies of FILE. Only lines from TIME on count; SECONDS is that time since the epoch.
#
#     flow COUNT FIRST LAST MESSAGE   MESSAGE is the first of COUNT that differ only in fields without meaning
#     unlisted COUNT                  packets beyond MOST flows; they are in flows whose message has no packet
#     begins TIME                     the oldest line, if it is after the given time and older ones were deleted
#     unread WHY
#
# A busy node logs hundreds of megabytes a day, so the lines are counted here and parsed by kiln.
look_at_acl_log() {
  acl_log_deadline=$(($(date +%s) + 90))
  acl_log_before=$(ls -i -- "$2" "$2"[.-][0-9]* 2>/dev/null)
  print_acl_logs "$@" 2>/dev/null | count_acl_lines "$4" "$5" || return
  [ "$acl_log_before" = "$(ls -i -- "$2" "$2"[.-][0-9]* 2>/dev/null)" ] || echo 'unread the log was rotated while kiln read it'
}

# The journal comes first, so that its lines are recognised in the files.
print_acl_logs() {
  if [ -n "$1" ]; then
    echo '|kiln journal'
    print_acl_log 'the journal' journalctl -q --no-pager --all --utc -o short-iso-precise -u "$1" "--since=@$3"
  fi
  for f in "$2" "$2"[.-][0-9]*; do
    [ -f "$f" ] || continue
    case $f in
      *.gz) tool=gzip ;;
      *.xz) tool=xz ;;
      *.bz2) tool=bzip2 ;;
      *.zst) tool=zstd ;;
      *) tool= ;;
    esac
    # While logrotate compresses a file, both exist.
    if [ -n "$tool" ] && [ "$f" != "$2" ] && [ -f "${f%.*}" ]; then continue; fi
    if [ "$(stat -L -c %Y -- "$f")" -lt "$3" ]; then
      echo '|kiln older'
    else
      echo '|kiln file'
      print_acl_log "$f" "${tool:-cat}" ${tool:+-dc} -- "$f"
    fi
  done
}

# print_acl_log NAME COMMAND…
#
# The end mark follows the output directly. It therefore joins a last line that is incomplete, which is then ignored.
print_acl_log() {
  acl_log_name=$1
  shift
  acl_log_left=$((acl_log_deadline - $(date +%s)))
  acl_log_code=124
  if [ "$acl_log_left" -gt 0 ]; then
    timeout "$acl_log_left" "$@"
    acl_log_code=$?
  fi
  echo '|kiln end'
  case $acl_log_code in
    0) ;;
    124 | 143) printf '|kiln unread %s was not read to its end within 90 seconds\n' "$acl_log_name" ;;
    *) printf '|kiln unread cannot read %s: %s exited with %s\n' "$acl_log_name" "$1" "$acl_log_code" ;;
  esac
}

# count_acl_lines TIME MOST
#
# Of the allowed packets, only those that a security group in audit mode may have logged are kept. The source port is
# reduced to what tells a request from a reply (survey/drops/suggestions.cc).
count_acl_lines() {
  awk -v since="$1" -v most="$2" '
    function time_of(line) { return substr(line, 20, 1) == "." ? substr(line, 1, 23) : substr(line, 1, 19) ".000" }
    function key_of(packet,    at, ports, from, to, flags) {
      sub(/,ipv6_label=[^,]*/, "", packet)
      sub(/,nw_tos=.*,nw_ttl=[0-9]*/, "", packet)
      if (!(at = index(packet, ",tp_src="))) return packet
      split(substr(packet, at + 8), ports, "=")
      from = ports[1] + 0
      to = ports[2] + 0
      flags = !index(ports[3], "syn") ? "" : index(ports[3], "ack") ? "syn|ack" : "syn"
      return substr(packet, 1, at) (from > to ? "higher" : from < to && from >= 32768 ? "ephemeral" : from) " " to flags
    }
    /^[|]kiln / {
      if ($2 == "journal" || $2 == "file") { in_journal = $2 == "journal"; is_first = !in_journal }
      if ($2 == "older") has_older = 1
      if ($2 == "unread") print substr($0, 7)
      next
    }
    !/^[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T/ { next }
    is_first && substr($0, 20, 6) ~ /Z[|]/ {
      is_first = 0
      if (oldest == "" || time_of($0) < oldest) { oldest = time_of($0); is_start = $0 ~ /^[^|]*[|]00001[|][a-z_]*[|]/ }
    }
    {
      if (!(at = index($0, "|acl_log")) || index(substr($0, length($0) - 8), "|kiln end") || (time = time_of($0)) < since) next
      message = substr($0, at + 1)
      if (!(start = index(message, "|INFO|name="))) next
      message = substr(message, start + 6)
      parts = split(message, part, "\"")
      tail = part[parts]
      if (tail ~ /^, verdict=(allow|pass)/ && !(index(tail, "allow, severity=warning") &&
          (index(message, ".would-drop\"") || length(message) - length(tail) >= 70))) next
      if (in_journal || has_journal) {
        id = substr($0, at - 5, 5) length(message) substr(message, length(message) - 59)
        if (in_journal) { journal[id]++; has_journal = 1 }
        else if (id in journal) { if (!--journal[id]) delete journal[id]; next }
      }
      colon = index(tail, ": ")
      rule = substr(message, 1, length(message) - length(tail) + colon + 1)
      key = rule key_of(substr(tail, colon + 2))
      if (!(key in count) && flows >= most) { key = message = rule "unlisted"; unlisted++ }
      if (!(key in count)) { flows++; sample[key] = message; first[key] = last[key] = time }
      count[key]++
      if (time < first[key]) first[key] = time
      if (time > last[key]) last[key] = time
    }
    END {
      for (key in count) printf "flow %.0f %sZ %sZ %s\n", count[key], first[key], last[key], sample[key]
      if (unlisted) printf "unlisted %.0f\n", unlisted
      if (has_older || has_journal && oldest == "") exit
      if (oldest == "") print "unread there is no log of ovn-controller"
      else if (oldest > since && !is_start) print "begins " oldest "Z"
    }'
}
