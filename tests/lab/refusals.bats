# shellcheck shell=bash disable=SC2016,SC2154
#
# What kiln must not do, and what it says instead. The hosts are new at first, and deployed halfway through the file.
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

untouched() { for node in n1 n2 n3; do run -1 on "$node" test -e /etc/kiln; done; }

@test "the interface that carries kiln's own connection is not put into a bridge" {
  sed 's/port = "eth1"/port = "eth0"/' "$file" > "$BATS_FILE_TMPDIR/eth0.toml"
  run kiln plan "$BATS_FILE_TMPDIR/eth0.toml" --detailed-exitcode
  [ "$status" != 0 ]
  [ "$status" != 2 ]
  [[ $output == *eth0*eth1* ]]
  run ! kiln apply "$BATS_FILE_TMPDIR/eth0.toml" --auto-approve
  untouched
}

@test "a passphrase that is not set is asked for before anything is changed" {
  unset KILN_CA_PASSPHRASE
  run ! apply
  [[ $output == *KILN_CA_PASSPHRASE* ]]
  untouched
}

@test "all errors of a file at once, each with its place" {
  sed 's/port = "ls1\/vm2"/port = "ls1\/vm9"/; s/port-security/port-securty/' "$file" > "$BATS_FILE_TMPDIR/bad.toml"
  run ! kiln apply "$BATS_FILE_TMPDIR/bad.toml" --auto-approve
  [[ $output == *"bad.toml:"* && $output == *vm9* && $output == *port-securty* ]]
  untouched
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

# This is the first apply with open ports. It deploys everything but the northbound members of n2 and n3.
@test "a standalone database that is there is not overwritten" {
  on n2 sh -c 'mkdir -p /var/lib/ovn && ovsdb-tool create /var/lib/ovn/ovnnb_db.db /usr/share/ovn/ovn-nb.ovsschema && sha256sum /var/lib/ovn/ovnnb_db.db > /tmp/sum'
  run kiln plan "$file" --detailed-exitcode
  [[ $output == *"/var/lib/ovn/ovnnb_db.db on n2"* ]]
  run ! apply
  on n2 sha256sum -c /tmp/sum
  run ! on n2 pgrep -x ovsdb-server -a -f ovnnb
  on n2 rm /var/lib/ovn/ovnnb_db.db
}

@test "once the port is open and the database is moved away, the same command comes to its end, and nobody listens any more" {
  run -0 apply
  [[ $output == *"1 check passed"* ]]
  for node in n1 n2 n3; do
    run ! on "$node" pgrep -f systemd-socket-activate
    run ! on "$node" test -e /etc/systemd/system/kiln-reach.service
  done
  assert_converged
}

@test "a central whose ports are closed to another works, and doctor tells it" {
  # Only new connections: without its RAFT connection, n2 would start an election while doctor runs.
  closed n1 n2 'tcp flags & (syn | ack) == syn reject with tcp reset'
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

@test "another passphrase than the authority's is refused" {
  export KILN_CA_PASSPHRASE=another
  on n1 rm /etc/kiln/pki/ovn-northd
  run ! apply
  [[ $output == *passphrase* ]]
  export KILN_CA_PASSPHRASE=not-a-secret-of-anybody
  apply
  assert_converged
}

@test "a host with another key than the one that is known is not talked to" {
  sed -i "s#^known-hosts.*#known-hosts = \"$BATS_FILE_TMPDIR/wrong\"#" "$file"
  # n1 shows n2's key: what a swapped or impersonated host would do.
  { sed -n "s/^$(address n2)/$(address n1)/p" "$(lab path)/known_hosts"; grep -v "^$(address n1)" "$(lab path)/known_hosts"; } > "$BATS_FILE_TMPDIR/wrong"
  on n1 ovs-vsctl set open . external-ids:ovn-encap-ip=192.0.2.1
  run -10 kiln plan "$file" --detailed-exitcode
  [[ $output == *"n1 cannot be inspected: its host key does not match the one in"* ]]
  run -7 apply
  [ "$(on n1 ovs-vsctl get open . external-ids:ovn-encap-ip)" = '"192.0.2.1"' ]
  sed -i "s#^known-hosts.*#known-hosts = \"$(lab path)/known_hosts\"#" "$file"
}
