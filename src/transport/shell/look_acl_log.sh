# look_at_acl_log UNIT FILE SECONDS TIME MOST   counts the packets that ACLs logged, in the journal of UNIT (unless that is
# ""), in FILE and in the rotated copies of FILE. Only lines from TIME on count; SECONDS is that time since the epoch.
#
#     flow COUNT FIRST LAST MESSAGE   MESSAGE is the earliest of COUNT that differ only in fields without meaning;
#                                     beyond the limit of flows, it has "unlisted" in place of a packet
#     begins TIME                     the oldest line, if it is after the given time and older ones were deleted
#     ends [TIME]                     the newest line, if there is no UNIT and no line from the given time on
#     journal WHY                     the journal has a gap, which matters only if the files do not get the lines too
#     unread WHY
#
# A busy node logs hundreds of megabytes a day, so the lines are counted here and parsed by kiln.
look_at_acl_log() {
  acl_log_deadline=$(($(date +%s) + 90))
  acl_log_before=$(ls -i -- "$2" "$2"[.-][0-9]* 2>/dev/null)
  print_acl_logs "$@" 2>/dev/null | count_acl_lines "$4" "$5" "$1" || return
  [ "$acl_log_before" = "$(ls -i -- "$2" "$2"[.-][0-9]* 2>/dev/null)" ] || echo 'unread the log was rotated while kiln read it'
}

# The journal comes first, so that its lines are recognised in the files. New lines come before old ones, so that the time
# limit loses the oldest.
print_acl_logs() {
  if [ -n "$1" ]; then
    echo "|kiln journal $(timeout 10 journalctl -q --no-pager --system --utc -o short-iso-precise | head -n 1)"
    print_acl_log 'the journal' journalctl -q --no-pager --all --reverse --utc -o short-iso-precise -u "$1" "--since=@$3"
  fi
  for f in "$2" "$2"[.-][0-9]*; do
    [ ! -f "$f" ] || printf '%s %s\n' "$(stat -L -c %Y -- "$f")" "${f#"$2"}"
  done | sort -rn | while read -r modified suffix; do
    f=$2$suffix
    case $f in
      *.gz) tool=gzip ;;
      *.xz) tool=xz ;;
      *.bz2) tool=bzip2 ;;
      *.zst) tool=zstd ;;
      *) tool= ;;
    esac
    # While logrotate compresses a file, both exist.
    if [ -n "$tool" ] && [ -n "$suffix" ] && [ -f "${f%.*}" ]; then continue; fi
    if [ "$modified" -lt "$3" ]; then
      is_after_gap "$2" "$suffix" || echo '|kiln older'
      [ -z "$suffix" ] || continue
    fi
    printf '|kiln file %s\n' "$f"
    if [ -n "$tool" ]; then
      print_acl_log "$f" "$tool" -dc -- "$f"
    else
      print_acl_log "$f" tac -- "$f" | stop_at_time "$4"
      # A copied excerpt often lacks its last newline, but a port number may have been cut off as well.
      if [ -z "$1" ] && [ "$modified" -lt $(($(date +%s) - 60)) ] && [ -n "$(tail -c 1 -- "$f")" ]; then
        printf '|kiln unread the last line of %s is not counted; end it with a newline if it is complete\n' "$f"
      fi
    fi < /dev/null
  done
}

# stop_at_time TIME   copies the output of tac until 1000 lines in a row are older than TIME. Fewer may come from a clock
# that was wrong for a moment. tac joins an incomplete last line to the line before it, so that part is removed.
stop_at_time() {
  awk -v since="$1" '
    NR == 1 && match(substr($0, 2), /[0-9][0-9][0-9][0-9]-[0-9-]*T[0-9:.]*Z[|]/) { $0 = substr($0, RSTART + 1) }
    { print }
    $0 >= since { old = 0; next }
    /^[0-9]/ && ++old >= 1000 { exit }'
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
    124 | 143) printf '|kiln late %s was not read completely within 90 seconds; use a later --since\n' "$acl_log_name" ;;
    *) printf '|kiln unread cannot read %s: %s exited with %s\n' "$acl_log_name" "$1" "$acl_log_code" ;;
  esac
}

# count_acl_lines TIME MOST UNIT
#
# All rules share MOST flows. So that a noisy rule cannot hide the others, each may then still reach a fiftieth of MOST, up to
# twice MOST in total.
#
# Of the allowed packets, only those that a security group in audit mode may have logged are kept. The source port is
# reduced to what tells a request from a reply (drops/suggestions.cc).
count_acl_lines() {
  awk -v since="$1" -v most="$2" -v unit="$3" '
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
    function end_file() {
      if (has_text && !has_time) { print "unread " file " is not a log of ovn-controller"; has_junk = 1 }
      has_text = has_time = 0
    }
    /^[|]kiln / {
      if ($2 == "journal") { in_journal = 1; if ($3 ~ /^[0-9]/) journal_begins = time_of($3) }
      if ($2 == "file") { end_file(); in_journal = 0; file = substr($0, 12) }
      if ($2 == "older") has_older = 1
      if ($2 == "late") { is_late = 1; print "unread " substr($0, 12) }
      if ($2 == "unread") print substr($0, 7)
      next
    }
    !in_journal { has_text = 1 }
    !/^[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T/ { next }
    !in_journal && substr($0, 20, 6) ~ /Z[|]/ {
      has_time = 1
      if (oldest_line == "" || $0 < oldest_line) oldest_line = $0
      if ($0 > newest_line) newest_line = $0
      if (/^[^|]*[|]00001[|][a-z_]*[|]/) starts[time_of($0)] = 1
    }
    in_journal && $3 ~ /^systemd-journal/ && $4 == "Suppressed" { suppressed += $5 }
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
      if (!(key in count)) {
        if (flows < most || (flows_of[rule] < most / 50 && flows < 2 * most)) { flows++; flows_of[rule]++ }
        else key = message = rule "unlisted"
      }
      if (!count[key]++ || time <= first[key]) { first[key] = time; sample[key] = message }
      if (time > last[key]) last[key] = time
    }
    END {
      end_file()
      for (key in count) printf "flow %.0f %sZ %sZ %s\n", count[key], first[key], last[key], sample[key]
      if (oldest_line != "") oldest = time_of(oldest_line)
      is_start = oldest in starts
      if (suppressed) printf "journal journald suppressed %.0f messages\n", suppressed
      if (journal_begins > since && !(is_start && oldest >= journal_begins))
        print "journal the journal begins only at " journal_begins "Z"
      if (is_late || has_junk) exit
      if (unit == "" && oldest != "" && time_of(newest_line) < since) print "ends " time_of(newest_line) "Z"
      if (unit == "" && oldest == "" && has_older) print "ends"
      if (has_older || has_journal && oldest == "") exit
      if (oldest == "") print "unread there is no log of ovn-controller"
      else if (oldest > since && !is_start) print "begins " oldest "Z"
    }'
}

# is_after_gap LOG SUFFIX   true for LOG.3 if LOG.2 or LOG.1 is missing, as in a partial copy
is_after_gap() {
  number=${2#.}
  number=${number%%.*}
  case $number in [1-9] | [1-9][0-9]) ;; *) return 1 ;; esac
  while [ "$number" -gt 1 ]; do
    number=$((number - 1))
    set -- "$1" "$1.$number".*
    [ -f "$1.$number" ] || [ -f "$2" ] || return 0
  done
  return 1
}
