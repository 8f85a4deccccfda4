# shellcheck shell=sh disable=SC2154 # begin_looks sets patience
# look_at_stale_client DAEMON LOG PORT COMMAND   succeeds if the daemon is not connected, as COMMAND tells, and has rejected
# a server at PORT or its unrestricted port in the last minute. It tries another server every eight seconds.
look_at_stale_client() {
  [ -e "$2" ] || return 44
  rejected=$(tail -c 16384 -- "$2" 2>/dev/null | grep -F "$3: clustered database server has stale data") || return 44
  printf '%s\n' "$rejected" | awk -v since="$(date -u -d '1 minute ago' +%FT%T)" 'END { exit $0 < since }' || return 44
  connection=$(ovn-appctl -T "$patience" -t "$1" "$4") || return
  [ "$connection" = 'not connected' ] || return 44
}
