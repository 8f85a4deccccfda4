# shellcheck shell=bash disable=SC2154
# What the scenarios of upgrades share.

logged() { grep -qE "$1" log; }
# dies LINE [OPTION...]: SIGKILL to an apply when its log has a line like this.
dies() {
  : > log # so that no line of an earlier apply matches
  "$KILN" apply "$file" --auto-approve "${@:2}" > log 2>&1 &
  pid=$!
  eventually 300 logged "$1" || { cat log >&2; return 1; }
  kill -KILL "$pid"
  wait "$pid" || true
}

# schemas NODE: those that it serves.
schemas() {
  on "$1" sh -c 'ovsdb-client get-schema-version unix:/run/ovn/ovnnb_db.sock OVN_Northbound
    ovsdb-client get-schema-version unix:/run/ovn/ovnsb_db.sock OVN_Southbound' | xargs
}
