# look_at_release NORTHBOUND-SCHEMA SOUTHBOUND-SCHEMA   which schemas of OVN's databases a host understands, and whether
# its daemons run the programs that are installed:
#
#     nb VERSION                 of the schemas that the packages brought (ovsdb(5))
#     sb VERSION
#     UNIT installed             or older, or none: each daemon of Open vSwitch
#     server VERSION             of an ovsdb-server of OVN's that is older
#     northd installed
#     controller installed
#     controller-schema VERSION  of the southbound, where no schema tells it (ovn-controller(8), --version)
#
# Fails if ovn-central is installed and one of its schema files is missing.
look_at_release() {
  for schema in "$1" "$2"; do
    [ ! -r "$schema" ] || continue
    command -v ovn-northd >/dev/null || continue
    # shellcheck disable=SC2016  # the format is expanded by dpkg-query
    [ "$(dpkg-query -W -f '${db:Status-Status}' ovn-central 2>/dev/null)" = installed ] || continue
    echo "$schema is missing: run \`apt-get reinstall ovn-central\` on that node"
    return 1
  done
  schema_version nb "$1"
  schema_version sb "$2"
  program ovs-vswitchd.service /run/openvswitch/ovs-vswitchd.pid /usr/sbin/ovs-vswitchd
  program ovsdb-server.service /run/openvswitch/ovsdb-server.pid /usr/sbin/ovsdb-server
  for db in nb sb; do
    program "ovn-ovsdb-server-$db.service" "/run/ovn/ovn${db}_db.pid" /usr/sbin/ovsdb-server
    [ "$runs" != older ] || "/proc/$pid/exe" --version | sed -n '1s/.*) \([0-9.]*\).*/server \1/p'
  done
  [ ! -e /run/kiln-relay/relay.pid ] || program kiln-relay.service /run/kiln-relay/relay.pid /usr/sbin/ovsdb-server
  program northd /run/ovn/ovn-northd.pid /usr/bin/ovn-northd
  program controller /run/ovn/ovn-controller.pid /usr/bin/ovn-controller
  if [ "$runs" = older ]; then
    set -- "/proc/$pid/exe"
  elif [ ! -e "$2" ] && [ -x /usr/bin/ovn-controller ]; then
    set -- /usr/bin/ovn-controller
  else
    return 0
  fi
  "$@" --version | sed -n 's/^SB DB Schema /controller-schema /p'
}

# schema_version NAME FILE   in its first lines: `"version": "7.11.0",`
schema_version() {
  [ -r "$2" ] || return 0
  # A truncated file still has its version. During an interrupted upgrade, ovsdb-tool itself may not run.
  if ! ovsdb-tool schema-version "$2" >/dev/null 2>&1 && ovsdb-tool --version >/dev/null 2>&1; then
    printf '%s unknown\n' "$1"
    return 0
  fi
  while read -r key value; do
    [ "$key" = '"version":' ] || continue
    value=${value#\"}
    printf '%s %s\n' "$1" "${value%%\"*}"
    return 0
  done <"$2"
  printf '%s unknown\n' "$1"
}

# program NAME PID-FILE FILE   sets $pid and $runs
program() {
  runs=none
  # shellcheck disable=SC3013  # dash knows -ef
  if [ -e "$2" ] && read -r pid <"$2" && [ -e "/proc/$pid/exe" ]; then
    runs=older
    [ ! "/proc/$pid/exe" -ef "$3" ] || runs=installed
  fi
  printf '%s %s\n' "$1" "$runs"
}
