# shellcheck shell=bash disable=SC2016,SC2154
#
# How kiln connects to an existing cluster, and what it says when it cannot.

load sandbox
load cluster

setup() {
  tls_cluster
  configure "$remotes"
}

configure() { { networks shop && northbound "$1"; } > "$file"; }
# refused PATTERN: apply fails with this one error.
refused() {
  run -1 apply
  shows "$1"
  [ "$(grep -c 'error:' <<< "$output")" = 1 ]
}

@test "the leader is found past a member that hangs" {
  follower=$(($(leader) % 3 + 1))
  configure "$(remote_of "$follower"),$(remote_of "$(leader)")"
  kill -STOP "$(cat "$TMPDIR/$follower.pid")"
  run -0 apply
  shows "no ovn-northd has ever connected"
  run -1 kiln status
  shows "$(remote_of "$follower") - unknown unreachable"
}

# bats test_tags=smoke
@test "status and doctor show the members and the client certificate" {
  apply
  run -0 kiln status
  shows "leader $(remote_of "$(leader)"), 3 members*northbound-client*CN=client"
  certificate client ca 5
  run -1 kiln doctor
  shows "WARN northbound-client the certificate expires in"
}

@test "audit reads a cluster over TLS, and gives one error for a certificate that is not trusted" {
  ovn-nbctl ls-add s -- lsp-add s a -- lsp-add s b -- set Logical_Switch_Port a 'addresses="02:00:00:00:00:01 10.0.0.5"' \
    -- set Logical_Switch_Port b 'addresses="02:00:00:00:00:02 10.0.0.5"'
  tls=(--northbound "$remotes" --private-key client.key --certificate client.pem)
  run -2 kiln audit "${tls[@]}" --ca-cert ca.pem
  shows "duplicate-ip*the same IP 10.0.0.5"
  certificate other other
  run -1 kiln audit "${tls[@]}" --ca-cert other.pem
  [ "$(grep -c 'error:' <<< "$output")" = 1 ]
  shows "certificate"
}

@test "tcp: and IPv6" {
  member=$(leader)
  member_ctl "$member" ovsdb-server/add-remote "ptcp:6641:$loopback.9"
  configure "tcp:$loopback.9:6641"
  run -0 apply
  [[ $output != *unencrypted-remote* ]]
  grep -q '^0*1 ' /proc/net/if_inet6 || skip "this machine has no IPv6 loopback address"
  member_ctl "$member" ovsdb-server/add-remote 'pssl:0:[::1]'
  eventually 10 grep -q 'listening on port' "$member.log"
  configure "ssl:[::1]:$(sed -n 's/.*listening on port //p' "$member.log")"
  run -0 kiln plan --detailed-exitcode
}

@test "a wrong port or a wrong method" {
  configure "ssl:$loopback.1:6699"
  refused "cannot connect to OVN_Northbound: ssl:$loopback.1:6699*Connection refused"
  configure "tcp:$loopback.1:6641"
  refused 'use `ssl:` if it requires TLS'
  member_ctl 1 ovsdb-server/add-remote "ptcp:6641:$loopback.9"
  configure "ssl:$loopback.9:6641"
  refused 'check that this port uses TLS'
}

@test "a wrong CA on either side" {
  certificate other other
  sed -i 's/ca.pem/other.pem/' "$file"
  refused "cannot verify the server's certificate with the CA*other.pem"
  configure "$remotes"
  certificate client other
  refused "client certificate*client.pem"
}

@test "an expired certificate on either side" {
  certificate client ca -1
  refused "the client certificate*client.pem? expired at"
  certificate client ca
  certificate server ca -1
  ovsdb-tool create old.db "$schemas/ovn-nb.ovsschema"
  server old --remote="pssl:6641:$loopback.9" old.db
  configure "ssl:$loopback.9:6641"
  refused "the certificate of the server, or of its CA, has expired"
}

@test "TLS files that are missing, mismatched or encrypted" {
  cp server.key client.key
  refused "client.key? does not belong to the certificate"
  openssl pkey -in server.key -aes128 -passout pass:test -out client.key
  refused "client.key? is encrypted"
  rm ca.pem
  refused "cannot use the CA certificate*No such file"
}

@test "a southbound in place of the northbound" {
  ovsdb-tool create sb.db "$schemas/ovn-sb.ovsschema"
  server sb --remote="pssl:6642:$loopback.9" sb.db
  configure "ssl:$loopback.9:6642"
  refused "this server has OVN_Southbound instead of OVN_Northbound"
}

@test "a read-only connection can plan, but not apply" {
  ovsdb-tool create nb.db "$schemas/ovn-nb.ovsschema"
  printf '{"remotes": {"pssl:6641:%s": {"read-only": true}}, "databases": {"%s": {}}}' "$loopback.9" "$PWD/nb.db" > server.json
  server read-only --config-file="$PWD/server.json"
  configure "ssl:$loopback.9:6641"
  run -2 kiln plan --detailed-exitcode
  refused "the connection is read-only"
}

@test "only a follower" {
  configure "$(remote_of $(($(leader) % 3 + 1)))"
  refused "it is a follower*list every member"
}

@test "no quorum: the member that is left is stale and is refused" {
  apply
  kill_server 1
  kill_server 2
  eventually 60 sh -c 'ovs-appctl -t "$TMPDIR/3.ctl" cluster/status OVN_Northbound | grep -q "^Status: disconnected"'
  refused "OVN_Northbound has no quorum"
  run -1 kiln plan
  run -2 kiln doctor
  shows "FAIL OVN_Northbound OVN_Northbound has no quorum"
}

@test "the server's probes are answered while kiln waits for approval" {
  ovsdb-tool create probed.db "$schemas/ovn-nb.ovsschema"
  server probed --remote="punix:$TMPDIR/probed.sock" --remote=db:OVN_Northbound,NB_Global,connections probed.db
  ovn-nbctl --db="unix:$TMPDIR/probed.sock" --inactivity-probe=1000 set-connection "pssl:6641:$loopback.9"
  member_ctl probed vlog/set reconnect:file:dbg
  configure "ssl:$loopback.9:6641"
  probed_thrice() { [ "$(grep -c 'sending inactivity probe' probed.log)" -ge 3 ]; }
  { eventually 60 probed_thrice && echo y; } | script -qec '"$KILN" apply' /dev/null
  run -1 grep 'no response to inactivity probe' probed.log
  assert_converged
}
