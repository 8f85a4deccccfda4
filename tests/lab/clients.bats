# shellcheck shell=bash disable=SC2016,SC2154
#
# Certificates beside those that kiln issues to daemons, and who is waited for when the authority is replaced.

# shellcheck source=common.bash
load common

setup_file() { four_nodes; }
teardown_file() { lab_teardown; }
setup() { the_file; }

load trust

as_cms() {
  local leaf=/etc/kiln/pki/client-cms
  on n4 runuser -u kiln -- ovsdb-client -t 10 -p $leaf/key.pem -c $leaf/cert.pem -C /etc/kiln/pki/ca.pem list-dbs "ssl:$(address n1):6641"
}

@test "a key that is not of its certificate is drift" {
  on n4 sh -c 'echo junk > /etc/kiln/pki/ovn-controller/key.pem'
  [ "$(changes)" = "certificate/n4/ovn-controller key.pem not of its certificate 0600 root" ]
  run -0 apply
  assert_converged
}

own_leaf() { # NAME
  on n4 openssl req -new -newkey rsa:2048 -nodes -keyout /etc/ssl/own.key -subj "/CN=$1" |
    openssl x509 -req -CA pki/ca.pem -CAkey pki/ca.key -passin env:KILN_CA_PASSPHRASE -days 30 | on n4 tee /etc/ssl/own.pem
}

@test "a certificate that is on a node already is checked and used, and never renewed" {
  key n4 'certs.ovn-controller = { key = "/etc/ssl/own.key", certificate = "/etc/ssl/own.pem" }'
  own_leaf n2
  run -4 apply
  shows "its common name must be the chassis name, n4"
  own_leaf n4
  run -0 apply
  as_chassis n4 6642 ovn-sbctl show
  run kiln certs reissue n4 "$file" -y
  shows "the northbound database accepts the chassis certificate on n4"
  on n4 cmp /etc/ssl/own.pem /etc/kiln/pki/ovn-controller/cert.pem
  assert_converged
  cp base.toml "$file"
  run -0 apply
  run -1 on n4 cmp /etc/ssl/own.pem /etc/kiln/pki/ovn-controller/cert.pem
  assert_converged
}

# The local ports of all connections to the databases and between their members.
sessions() {
  local node
  for node in n1 n2 n3 n4; do on "$node" ss -Htn state established '( dport >= 6641 and dport <= 6644 )'; done | awk '{ print $3, $4 }' | sort
}

@test "a client has its own certificate, which follows a rotation of the CA, and the rotation ends no session" {
  printf '\n[clients.cms]\nnode = "n4"\nuser = "kiln"\nlifetime-days = 30\n' >> "$file"
  run -0 apply
  ping_begins n1 vm1 172.16.255.22
  before=$(sessions)
  for port in 6641 6642 6643 6644; do [[ $before == *:$port* ]]; done
  as_cms
  run -0 kiln ca rotate "$file" -y
  ping_ends n1
  [ -z "$(comm -23 <(echo "$before") <(sessions))" ]
  shows "client-cms n4 29 d"
  only_new
  as_cms
  assert_converged
  cp base.toml "$file"
  run -0 apply
  run ! on n4 sh -c 'ls -d /etc/kiln/pki/client-*'
  assert_converged
}

@test "an old checkout does not bring back the authority that was replaced" {
  mkdir -p old/pki
  cp "$file" old/
  for part in pem key; do cp "pki/ca.$part.kept-1" "old/pki/ca.$part"; done
  run -4 kiln ca rotate "old/$file" -y
  shows "is older than the CA that the hosts trust"
  assert_converged
}

@test "a central and a chassis that were away for all of it are mended by one apply" {
  lab kill n3 n4
  run -4 kiln ca rotate "$file" -y
  eventually 60 on n1 ovn-nbctl --timeout=5 show
  run -7 kiln ca rotate "$file" -y --without n3 --without n4
  shows "n3 is skipped"
  on n1 cat /etc/kiln/pki/ca.pem | cmp - pki/ca.pem
  lab start n3 n4
  run -0 apply
  only_new
  assert_converged
}
