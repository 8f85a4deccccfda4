# shellcheck shell=bash disable=SC2016,SC2154
#
# A firewall between centrals is found before there is a database, whichever way it says no, and later too.

# shellcheck source=common.bash
load common

setup_file() {
  lab_setup --nodes 3
  deployment
}
teardown_file() { lab_teardown; }
setup() { the_file; }
teardown() {
  open_again
  lab_collect_if_failed
}

# closed NODE OTHER VERDICT: NODE lets nothing of OTHER reach the port by which members join.
closed() {
  on "$1" nft "add table inet cut; add chain inet cut in { type filter hook input priority 0; }; add rule inet cut in ip saddr $(address "$2") tcp dport 6643 $3"
}
open_again() { for node in n1 n3; do on "$node" nft delete table inet cut 2> /dev/null || true; done; }

# refused VERDICT WHY
refused() {
  closed n1 n2 "$1"
  run ! apply
  shows "n2 cannot reach n1 at $(address n1) port 6643: $2"
  for node in n1 n2 n3; do
    run ! on "$node" sh -c 'test -e /var/lib/ovn/ovnnb_db.db || test -e /var/lib/ovn/ovnsb_db.db'
  done
}

@test "a port that drops what comes" { refused drop 'no answer in 3 s'; }

@test "a port that is rejected" { refused reject 'connection refused'; }

@test "a port that resets" { refused 'reject with tcp reset' 'connection refused'; }

@test "once it is open the same command comes to its end, and nobody listens any more" {
  run -0 apply
  [[ $output == *"1 check passed"* ]]
  for node in n1 n2 n3; do
    run ! on "$node" pgrep -f systemd-socket-activate
    run ! on "$node" test -e /etc/systemd/system/kiln-reach.service
  done
  assert_converged
}

@test "a central whose ports are closed to another works, and doctor tells it" {
  closed n1 n2 'reject with tcp reset'
  run -1 kiln doctor "$file"
  shows "WARN n1 n2 cannot connect to $(address n1) port 6643: connection refused"
  open_again
  eventually 30 kiln doctor "$file"
}

@test "a central that joins later says whom a firewall keeps out, and joins once it does not" {
  key n3 'services = ["chassis", "switch"]'
  run -0 apply
  closed n3 n1 drop
  key n3 'services = ["central", "chassis", "switch"]'
  run ! apply
  shows "n1 cannot reach n3 at $(address n3) port 6643: no answer in 3 s"
  open_again
  run -0 apply
  assert_converged
}
