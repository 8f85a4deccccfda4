# shellcheck shell=sh disable=SC2154 # begin_looks sets patience
# The tests of `kiln doctor` that concern daemons.

# try_transactions DAEMON [STATUS-COMMAND…]   prints a line for each problem:
#
#     disconnected STATUS-COMMAND
#     failing REASON               its transactions fail now, as its log explains
try_transactions() {
  daemon=$1
  shift
  for command; do
    status=$(ovn-appctl -T "$patience" -t "$daemon" "$command") || return
    [ "$status" = connected ] || echo "disconnected $command"
  done
  before=$(ovn-appctl -T "$patience" -t "$daemon" coverage/read-counter txn_error) || return
  [ "$before" != 0 ] || return 0
  sleep 1
  after=$(ovn-appctl -T "$patience" -t "$daemon" coverage/read-counter txn_error) || return
  # Chassis that race to insert the same row cause single errors.
  [ "$after" -gt $((before + 2)) ] || return 0
  echo "failing $(grep -a 'transaction error' "/var/log/ovn/$daemon.log" 2>/dev/null | tail -n 1 | cut -d '|' -f 5- | cut -c 1-400)"
}

# try_write HOLDER REMOTES TRANSACTION   a server runs the transaction and aborts it. Prints nothing if one accepts it, and
# otherwise why the last one does not.
try_write() {
  leaf=/etc/kiln/pki/$1 reply='no server is configured'
  for remote in $(echo "$2" | tr ',' '\n' | head -n 4); do
    reply=$(ovsdb-client -t 4 --no-leader-only -p "$leaf/key.pem" -c "$leaf/cert.pem" -C /etc/kiln/pki/ca.pem query "$remote" "$3" 2>&1)
    case $?:$reply in
      0:*'[{"count":'*) return 0 ;;
      0:*'"error":'*) break ;;
      142:*) reply='no answer in 4 s' ;;
    esac
  done 2>/dev/null
  printf '%s\n' "${reply:-no answer}" | tail -n 1 | cut -c 1-300
}

# try_processes UNIT…   prints a fix, a tab and the problem for each daemon that crashes, is suspended, is at a limit
# or has lost a socket
try_processes() {
  shown=$(systemctl show -p Id,MainPID,Result,FreezerState,NRestarts,ActiveState -- "$@") || return
  while IFS='=' read -r key value; do
    case $key in
      Id) unit=$value ;;
      MainPID) pid=$value ;;
      Result) result=$value ;;
      FreezerState) freezer=$value ;;
      NRestarts) restarts=$value ;;
      ActiveState) state=$value ;;
      '') if keeps_failing; then exit_reason; elif [ "$pid" != 0 ]; then process_limits; fi 2>/dev/null ;;
    esac
  done <<UNITS
$shown

UNITS
  deleted_sockets "$(printf '%s\n' "$shown" | sed -n 's/^MainPID=//p' | paste -sd '|')" 2>/dev/null
  return 0
}

# deleted_sockets PID|…   established connections outlive the file of a socket
deleted_sockets() {
  ss -Hlxp | grep -E "pid=($1)," | grep -Eo ' (/var)?/run/[^ ]+' | while read -r path; do
    [ -e "$path" ] ||
      printf '%s\t%s\n' "restart the daemon that \`ss -lxp\` shows for it" "the socket $path was deleted, so nothing new can connect to it"
  done
}

# A daemon that systemd keeps restarting may be running at this moment.
keeps_failing() {
  [ "$result" = success ] || [ "$pid" != 0 ] || return 0
  [ "$restarts" -gt 1 ] && [ "$state" != inactive ] || return 1
  age=$(ps -o etimes= -p "$pid")
  [ "$state" = activating ] || [ ! -e "/proc/$pid" ] || [ "${age:-9}" -lt 2 ]
}

exit_reason() {
  reason=$(journalctl -q -n 10 -o cat "_SYSTEMD_UNIT=$unit" | grep -iE 'error[: ]|err[|]|emer|cannot|fail|denied|not ' |
    grep -v mlockall | tail -n 1 | cut -c 1-300)
  printf '%s\t%s\n' "remove that cause, then run \`kiln apply\`" "$unit has crashed or cannot start${reason:+; it last logged: $reason}"
}

process_limits() {
  read -r status <"/proc/$pid/stat" || return
  case ${status##*) } in T*) printf '%s\t%s\n' "run \`kill -CONT $pid\` on that node" "the process of $unit is suspended by a signal" ;; esac
  [ "$freezer" != frozen ] || printf '%s\t%s\n' "run \`systemctl thaw $unit\` on that node" "$unit is frozen"
  set -- "/proc/$pid/fd/"*
  while read -r _ first second limit _; do
    case "$first $second" in
      'open files') [ $(($# + 2)) -lt "$limit" ] ||
        printf '%s\t%s\n' 'raise LimitNOFILE of the unit, and restart it' "$unit has $# open files, and its limit is $limit" ;;
    esac
  done <"/proc/$pid/limits"
}

# try_host_causes UNIT…   prints what may keep the daemons of these units from working, one a line
try_host_causes() {
  shown=$(systemctl show -p DropInPaths,FragmentPath -- "$@") || return
  { broken_programs; unusable_directories; interfering_jobs; printf '%s\n' "$shown" | unit_changes; changed_files; } 2>/dev/null | cut -c 1-300
}

broken_programs() {
  for program in /usr/sbin/ovs-vswitchd /usr/sbin/ovsdb-server /usr/bin/ovn-controller /usr/bin/ovn-northd; do
    [ -e "$program" ] || [ -L "$program" ] || continue
    said=$(timeout 5 "$program" --version 2>&1) || echo "$program cannot be run: ${said##*: }"
  done
}

unusable_directories() {
  for directory in /run/ovn /run/openvswitch /var/lib/ovn /var/lib/openvswitch /var/log/ovn /var/log/openvswitch; do
    [ -d "$directory" ] || continue
    if mountpoint -q "$directory" && [ -z "$(find "$directory/" -maxdepth 1 -type f -size +0)" ]; then
      echo "an empty file system ($(findmnt -no SOURCE "$directory")) is mounted on $directory"
    fi
    [ -w "$directory" ] || echo "$directory is read-only"
    stat -f -c '%a %c %d' "$directory" | awk -v at="$directory" '
      $1 == 0 { print "the file system of " at " is full" }
      $2 > 0 && $3 == 0 { print "the file system of " at " has no free inodes" }'
  done
}

interfering_jobs() {
  grep -rlE '^[^#]*\<(stop|p?kill(all)?|restart|mask) +(-[^ ]+ +)*\<(ovn-(controller|northd|host|central|ovsdb)|ovs-vswitchd|ovsdb-server|openvswitch-switch|kiln-)' \
    /etc/cron* /var/spool/cron /run/systemd/transient /etc/systemd/system | while read -r file; do
    head -n 1 "$file" | grep -q '^# made by kiln' || echo "$file stops or restarts a daemon"
  done
}

# Reads the paths of unit files, and prints the settings of those that are neither kiln's nor a package's. Only the values
# of limits, confinement and dependencies are shown, because others may hold secrets.
unit_changes() {
  tr '= ' '\n' | grep -E '^/(etc|run)/' | sort -u | while read -r file; do
    awk 'FNR == 1 && /^# made by kiln/ { exit }
      { is_continued = continues; continues = /\\$/ }
      !is_continued && /^[A-Z][A-Za-z]*=./ {
        if (!/^(Limit|Memory|Tasks|CPU|IO|IPAddress|Private|Protect|Restrict|Requires|After|BindsTo|Conflicts|User=|Group=)/) sub(/=.*/, "")
        settings = settings ", " $0
      }
      END { if (settings) print FILENAME " sets" substr(settings, 2) }' "$file"
  done
}

# The newest files of the last day that are newer than all of kiln's.
changed_files() {
  newest=$(find /etc/kiln -type f -printf '%T@ %p\n' | sort -n | sed -n '$s/^[^ ]* //p')
  find /etc -xdev -type f -newer "$newest" -mtime -1 ! -path '/etc/systemd/*' ! -path '/etc/openvswitch/*' ! -name '*-' \
    -printf '%T@ %p was changed at %TF %TH:%TM\n' | sort -rn | sed -n '1,3s/^[^ ]* //p'
}

# try_https ADDRESS:PORT PATH [CA-FILE]   prints `status CODE`, or why there is no answer
try_https() {
  command -v openssl >/dev/null || return 44
  reply=$(printf 'GET %s HTTP/1.0\r\nHost: %s\r\n\r\n' "$2" "$1" |
    timeout 5 openssl s_client -quiet -connect "$1" ${3:+-verify_return_error -partial_chain -CAfile "$3"} 2>&1)
  printf '%s\n' "$reply" | awk -v code=$? '
    /^HTTP[/]1[.]. / { status = $2 }
    /error:/ && !reason { reason = split($0, part, ":") < 6 ? part[3] : part[6] }
    END { print status ? "status " status : code == 124 ? "no answer in 5 s" : reason ? reason : "the connection was closed" }'
}

# try_datapath DATAPATH   prints a line for each problem of br-int and its datapath:
#
#     protocols LIST             it lacks the OpenFlow version of ovn-controller
#     foreign FLOW
#     edited TIME CHANGES        another program has changed flows since ovn-controller installed them
#     missing group|meter
#     quiet DAEMON MODULE        its log file lacks the lines that show edited or refused flows
#     fragments                  are dropped
#     conntrack USED LIMIT WHAT  the table is full or nearly full
try_datapath() {
  protocols=$(ovs-vsctl -t "$patience" get Bridge br-int protocols) || return
  case $protocols in '[]' | *OpenFlow15*) ;; *) echo "protocols $protocols" && return ;; esac
  foreign_flows && missing_objects group && missing_objects meter || return
  quiet_modules ovn-appctl ovn-controller 'ofctrl|rconn' && quiet_modules ovs-appctl ovs-vswitchd connmgr || return
  [ "$(ovs-ofctl -t "$patience" -O OpenFlow15 get-frags br-int)" != drop ] || echo fragments
  full_conntrack "$1@ovs-$1"
}

# ovn-controller gives a cookie to every flow, except conjunctions and a few that set a register or have a low priority. Only
# the flows of an OpenFlow 1.0 client have `reset_counts`. Table 254 is internal to Open vSwitch. The flows that OVN's `learn`
# actions add expire and only set registers; before 23.03.3, those for session affinity have no cookie.
foreign_flows() {
  flows=$(ovs-ofctl -t 10 -O OpenFlow15 dump-flows br-int cookie=0/-1) || return
  found=$(printf '%s\n' "$flows" | awk '
    !/ actions=/ || / table=254,|actions=conjunction/ { next }
    / idle_timeout=.* actions=((load|set_field):[^,]*->(NXM_NX_X*REG|x*reg)[^,]*,?)+$/ { next }
    {
      age = substr($2, 10) + 0
      if (age > oldest) oldest = age
      priority = match($0, /priority=[0-9]+/) ? substr($0, RSTART + 9, RLENGTH - 9) + 0 : 32768
    }
    (/reset_counts/ || priority > 1100 && !/actions=(move|load|set_field):[^,]*->(NXM_NX_X*REG|x*reg)[^,]*$/ ||
      priority > 0 && /actions=drop$/) && count++ < 3 {
      gsub(/ (cookie|duration|n_bytes|idle_age|hard_age)=[^ ]*| reset_counts/, "")
      print "foreign" substr($0, 1, 200)
    }
    END { if (!count) printf "%.3f\n", oldest }')
  case $found in foreign*) printf '%s\n' "$found" ;; *) edited_flows "$found" ;; esac
}

# log_time SECONDS-AGO   with milliseconds, as Open vSwitch logs it. The %N of date(1) differs between its implementations.
log_time() {
  # shellcheck disable=SC2016 # a variable of bash
  moment=$(bash -c 'echo "$EPOCHREALTIME"' | awk -v ago="$1" '{ printf "%.3f", $1 - ago }')
  echo "$(date -u -d "@${moment%.*}" +%FT%T).${moment#*.}"
}

# edited_flows SECONDS   ovs-vswitchd logs the changes of a client when it disconnects, and those of ovn-controller at least
# ten seconds after the first. A deletion that follows an addition is assumed to undo it.
edited_flows() {
  log=/var/log/openvswitch/ovs-vswitchd.log
  { timeout 3 gzip -dcf "$log.1" "$log.1.gz" | tail -c 4194304; tail -c 4194304 "$log"; } 2>/dev/null | awk -F '|' -v since="$(log_time "$1")" '
    $1 > since && $5 ~ /^br-int<->.* flow_mods in the last 0 s/ {
      edit = $1 " " substr($5, index($5, "("))
      if (match($5, /[(][0-9]+ adds[)]/)) { added += substr($5, RSTART + 1); addition = edit }
      else if (match($5, /[(][0-9]+ deletes[)]/) && added > 0) { added -= substr($5, RSTART + 1); addition = "" }
      else damage = edit
    }
    END { if (damage addition) print "edited", damage ? damage : addition }'
}

# quiet_modules PROGRAM DAEMON MODULES
quiet_modules() {
  levels=$("$1" -T "$patience" -t "$2" vlog/list) || return
  printf '%s\n' "$levels" | awk -v daemon="$2" -v modules="^($3)$" '$1 ~ modules && $4 !~ /INFO|DBG/ { print "quiet", daemon, $1 }'
}

# missing_objects group|meter   ovn-controller does not notice a deletion, which also deletes the flows that use the object
missing_objects() {
  wanted=$(ovn-appctl -T "$patience" -t ovn-controller "$1-table-list") || return
  [ -n "$wanted" ] || return 0
  present=$(ovs-ofctl -t "$patience" -O OpenFlow15 "dump-$1s" br-int) || return
  printf '%s\n' "$present" wanted "$wanted" | awk -v kind="$1" '
    is_wanted && !($NF in ids) { print "missing", kind; exit }
    !is_wanted && split($0, part, "[=,]") > 1 { ids[part[2] + 0] }
    $0 == "wanted" { is_wanted = 1 }'
}

# full_conntrack DATAPATH
full_conntrack() {
  zones=$(ovn-appctl -T "$patience" -t ovn-controller ct-zone-list) || return
  numbers=$(printf '%s\n' "$zones" | awk 'NF { printf "%s%s", NR % 200 == 1 ? " zone=" : ",", $NF }')
  {
    case $1 in
      netdev*) echo "all $(ovs-appctl -T "$patience" dpctl/ct-get-nconns "$1") $(ovs-appctl -T "$patience" dpctl/ct-get-maxconns "$1")" ;;
      *) echo "all $(cat /proc/sys/net/netfilter/nf_conntrack_count) $(sed 's/^0$//' /proc/sys/net/netfilter/nf_conntrack_max)" ;;
    esac
    printf '%s\n' "$zones" | sed 's/^/name /'
    # A kernel may have been built without limits for zones. Its reply must fit one page.
    for batch in $numbers; do ovs-appctl -T "$patience" dpctl/ct-get-limits "$1" "$batch"; done | tr '=,' '  '
  } 2>/dev/null | awk '
    $1 == "all" && NF == 3 && ($2 + 16) * 10 >= $3 * 9 { print "conntrack", $2, $3, "the datapath" }
    $1 == "name" { names[$NF] = $2 }
    $1 == "zone" && $4 > 0 && ($6 + 4) * 10 >= $4 * 9 && count++ < 5 { print "conntrack", $6, $4, "zone", $2, "(" names[$2] ")" }'
}

# try_failed_handshakes OWN-ADDRESS   prints "ADDRESS<tab>continues|ended<tab>REASON" for each peer whose handshake with a
# database here failed over a certificate in the last 5 minutes. If there is one, it watches the logs for up to 10 s,
# which is longer than a client waits between attempts.
try_failed_handshakes() {
  [ -r /var/log/ovn/ovsdb-server-nb.log ] || echo 'the handshakes of clients are not checked: the northbound server has no log file'
  failed=$(handshake_failures "$1" "$(date -u -d '5 minutes ago' +%FT%T)" all) || return
  [ -n "$failed" ] || return 0
  began=$(log_time 0)
  for _ in 1 2 3 4 5; do
    sleep 2
    again=$(handshake_failures "$1" "$began" "$failed") || return
    [ "$again" != "$failed" ] || break
  done
  printf '%s\n' "$failed" | AGAIN=$again awk -F '\t' '
    { print $1 "\t" (index("\n" ENVIRON["AGAIN"], "\n" $1 "\t") ? "continues" : "ended") "\t" $2 }'
}

# handshake_failures OWN-ADDRESS SINCE KNOWN   prints "ADDRESS<tab>REASON", sorted
#
# A server logs the reason first, at a limited rate, and then always the peer. KNOWN is an earlier result, whose peers need
# no reason. kiln itself connects without a certificate from OWN-ADDRESS, and without TLS from anywhere.
handshake_failures() {
  for log in /var/log/ovn/ovsdb-server-nb.log /var/log/ovn/ovsdb-server-sb.log; do
    [ ! -e "$log" ] || tail -c 4194304 -- "$log"
  done | KNOWN=$3 awk -F '|' -v own="$1" -v since="$2" '
    BEGIN { for (n = split(ENVIRON["KNOWN"], lines, "\n"); n > 0; n--) { split(lines[n], pair, "\t"); known[pair[1]] = pair[2] } }
    $1 < since { next }
    $3 == "stream_ssl" && $5 ~ /^SSL_(accept|read)/ { reason = $5; sub(/.*:/, "", reason); next }
    $3 == "reconnect" && $5 ~ /^ssl:.*: connection dropped/ {
      peer = $5
      sub(/^ssl:\[?(::ffff:)?/, "", peer)
      sub(/\]?:[0-9]+: connection dropped.*/, "", peer)
      if (reason ~ /did not return a certificate/ && peer == own) reason = "own"
      if (reason ~ /certificate|unknown ca|decrypt error/) found[peer] = peer in known ? known[peer] : reason
      else if (reason == "" && peer in known && $5 ~ /Protocol error/) found[peer] = known[peer]
      reason = ""
    }
    END { for (peer in found) print peer "\t" found[peer] }' | sort
}
