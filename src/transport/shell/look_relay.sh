# shellcheck shell=sh
# The southbound relay. Needs look_network.sh.

# look_at_relay SOCKET ssl:ADDRESS:PORT   prints one of:
#
#     no answer          the process does not respond
#     disconnected       it has no connection to a database server
#     not listening      it is connected, but does not serve the database at the address
#     serving refused    it serves the database, and refuses a write that RBAC forbids
#     serving taken      it serves the database, and accepts that write
look_at_relay() {
  [ -S "$1" ] || return 44
  # shellcheck disable=SC2154  # begin_looks sets it
  case $(ovsdb-client -t "$patience" query "unix:$1" \
    '["_Server",{"op":"select","table":"Database","where":[["name","==","OVN_Southbound"]],"columns":["connected"]}]' 2>&1) in
    *'"connected":true'*) if role=$(look_at_role "$2" kiln-relay); then echo "serving $role"; else echo not listening; fi ;;
    *'"connected":false'*) echo disconnected ;;
    *) echo no answer ;;
  esac
}
