# shellcheck shell=bash disable=SC2016,SC2154
#
# Before a database is converted, the script checks that the other one can be converted too.

load sandbox

setup() {
  existing_ovn
  ovsdb-client get-schema "$OVN_NB_DB" OVN_Northbound | sed 's/"version":"[0-9.]*"/"version":"99.0.0"/' > next.ovsschema
}

# check_other N: the first N copies lose their connection, as they do when the server converts that database.
check_other() {
  mkdir bin
  cat > bin/ovsdb-client << SCRIPT
#!/bin/sh
case "\$*" in *backup*)
  echo >> copies
  [ "\$(wc -l < copies)" -gt $1 ] || { echo "Connection reset by peer" >&2; exit 1; } ;;
esac
exec $(command -v ovsdb-client) "\$@"
SCRIPT
  chmod +x bin/ovsdb-client
  PATH=$PWD/bin:$PATH d=. limit=30 sh -ec '. "$0"; check_other_database OVN_Northbound "$OVN_NB_DB" next.ovsschema' \
    "$root/src/transport/shell/convert_database.sh"
}

@test "a lost connection is retried" {
  run -0 check_other 1
  [ "$(ovsdb-tool db-version copy)" = 99.0.0 ]
}

@test "a database that cannot be copied fails the check" {
  run -1 check_other 9
  shows "Connection reset by peer"
}

@test "rows that the next schema rejects fail the check" {
  ovn-nbctl ls-add web -- acl-add web to-lport 10 ip4 drop
  sed -i 's/"drop"/"discard"/g' next.ovsschema
  run ! check_other 0
  shows drop
}
