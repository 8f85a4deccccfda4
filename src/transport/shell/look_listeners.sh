# look_at_listeners (NAME PID-FILE PROGRAM TARGET)…   sockets that listen, by whose they are: of the database servers of the
# pid files, which PROGRAM (ovn-appctl or ovs-appctl) asks, and of ovs-vswitchd; and of servers of OVSDB that no unit of the
# packages runs, with the databases that they serve by their own word (ovsdb-server(1), ovsdb-server/list-dbs)
#
#     listens NAME ADDRESS:PORT
#     remote NAME TARGET             of a server that listens
#     other PID ADDRESS:PORT DATABASE,…
#     occupant PID ADDRESS:PORT NAME  another program on a port of OVN's databases
look_at_listeners() {
  command -v ss >/dev/null || { echo 'ss is missing'; return 1; }
  # ss(8) -H: no heading, -l: listening, -t: TCP, -n: numbers, -p: whose.
  sockets=$(ss -Hltnp) || return 1
  # The shell says of a server that has not answered in time that it got an alarm.
  tell_listeners "$@" 2>/dev/null
}

tell_listeners() {
  # A server that hangs is told of by others, and costs no more here than it has to.
  # shellcheck disable=SC2154  # begin_looks sets it
  quick=$((patience < 2 ? patience : 2))
  known=
  add_known ovs-vswitchd /run/openvswitch/ovs-vswitchd.pid '' '' "$@"
  # Of each socket, whose it is: "listens NAME ADDRESS:PORT", or "other PID ADDRESS:PORT".
  told=$(awk -v known="$known" '
    BEGIN {
      count = split(known, words, " ")
      for (i = 1; i <= count; i++) { at = index(words[i], "="); name[substr(words[i], at + 1)] = substr(words[i], 1, at - 1) }
    }
    {
      rest = $0
      while (match(rest, /"[^"]*",pid=[0-9]+,/)) {
        user = substr(rest, RSTART, RLENGTH - 1)
        rest = substr(rest, RSTART + RLENGTH)
        pid = user
        sub(/.*,pid=/, "", pid)
        if ((pid, $4) in told) continue
        told[pid, $4]
        if (pid in name) print "listens " name[pid] " " $4
        else if (user ~ /^"ovsdb-server"/) print "other " pid " " $4
        else if ($4 ~ /:(664[1-4]|16642)$/) {
          sub(/^"/, "", user)
          sub(/",pid=[0-9]+$/, "", user)
          gsub(/[^A-Za-z0-9._+-]/, "?", user)
          print "occupant " pid " " $4 " " (user == "" ? "?" : user)
        }
      }
    }' <<SOCKETS
$sockets
SOCKETS
  )
  while [ $# -gt 0 ]; do
    case $told in *"listens $1 "*) tell_remotes "$@" ;; esac
    shift 4
  done
  while read -r what whose at; do
    case $what in
      listens) printf 'listens %s %s\n' "$whose" "$at" ;;
      occupant) printf 'occupant %s %s\n' "$whose" "$at" ;;
      other)
        serves=$(served_by "$whose")
        printf 'other %s %s %s\n' "$whose" "$at" "${serves:--}"
        ;;
    esac
  done <<TOLD
$told
TOLD
}

# add_known (NAME PID-FILE PROGRAM TARGET)…   those that run
add_known() {
  while [ $# -gt 0 ]; do
    if [ -e "$2" ] && read -r pid <"$2" && kill -0 "$pid"; then known="$known $1=$pid"; fi
    shift 4
  done
}

# tell_remotes NAME PID-FILE PROGRAM TARGET
tell_remotes() {
  remotes=$("$3" -T "$quick" -t "$4" ovsdb-server/list-remotes)
  while read -r line; do
    [ -z "$line" ] || printf 'remote %s %s\n' "$1" "$line"
  done <<REMOTES
$remotes
REMOTES
}

# served_by PID   its databases, each with a comma
served_by() {
  # The path is one of its own file system, as in a container.
  [ "$(readlink "/proc/$1/ns/mnt")" = "$(readlink /proc/self/ns/mnt)" ] || return 0
  ctl=$(tr '\0' '\n' <"/proc/$1/cmdline" | sed -n -e 's/^--unixctl=//p' -e '/^--unixctl$/{n;p;}' | tail -n 1)
  [ -n "$ctl" ] || ctl=ovsdb-server.$1.ctl
  case $ctl in /*) ;; *) ctl=/run/openvswitch/$ctl ;; esac
  ovs-appctl -T "$quick" -t "$ctl" ovsdb-server/list-dbs 2>/dev/null | head -c 4096 |
    grep -xE '[A-Za-z][A-Za-z0-9_]*' | tr '\n' ','
}
