# shellcheck shell=bash disable=SC2016,SC2154
#
# Canaries in the passphrase and in the token of a signer, cfssl: nobody finds them but who was given them. And the
# security events of all that.

# shellcheck source=common.bash
load common

setup_file() { lab_setup --nodes 2; deployment; }
teardown_file() { lab_teardown; }
setup() { the_file; }

# watched COMMAND...: with what it says in said.log, its events in events.log, and in seen.log the name of each process, of the
# hosts too, that had a canary in its arguments or its environment.
watched() { KILN_CA_PASSPHRASE=$(canary 1) TOKEN=$(canary 2) unshare --mount "$root/tests/lab/watched.py" "$KILN" "$@" >> said.log 2>&1; }
canary() { echo "canary-$1-$KILN_LAB_NAME"; }

# nobody_knows_but NAMES
nobody_knows_but() {
  local node
  grep -qx "environ ${KILN##*/}" seen.log
  run -1 grep -vxE "environ (${KILN##*/}|$1)" seen.log
  run -1 grep -rlFf <(canary 1; canary 2) .
  for node in n1 n2; do run -1 on "$node" grep -rlsF -D skip -f - /etc /var /run/kiln /run/log /tmp < <(canary 1; canary 2); done
}

@test "the passphrase is in no output, file or other process" {
  sed -i '/^\[ca\]/a sign.environment = ["TOKEN"]' "$file"
  for format in text json markdown; do watched plan -v --full --format "$format" -o "$format.plan"; done
  watched apply -vy --json-into report.json
  for command in status doctor certs history 'ca show' 'show text.plan' backup logs; do
    # shellcheck disable=SC2086
    for form in -v --json; do watched $command "$form" || [ $? = 1 ]; done
  done
  nobody_knows_but nobody
  grep -q 'action=issue_certificate node=n1 service=ovn-controller subject=n1 auto_renew=false' events.log
}

@test "a crash leaves no core" {
  sed 's|^passphrase = .*|passphrase = { command = "kill -SEGV $PPID" }|' "$file" > crashes.toml
  run -0 bash -c 'ulimit -c hard; "$0" certs reissue n1 crashes.toml -y; echo "ended with $?"' "$KILN"
  [[ $output == *"ended with 139"* && $output != *"core dumped"* ]]
}

@test "a wrong passphrase is an event" {
  sed 's|^passphrase = .*|passphrase = { command = "echo wrong" }|' "$file" > wrong.toml
  run -1 watched certs reissue n1 wrong.toml -y
  grep -q 'event=authn_password_change_fail action=issue_certificate .*result=refused' events.log
  rm seen.log # the command of a secret is given all
}

@test "cfssl signs, and nobody else gets its token" {
  rm pki/*
  echo '{"CN": "cfssl"}' | cfssl gencert -initca - | cfssljson -bare pki/ca
  echo '{"signing": {"default": {"expiry": "2400h", "usages": ["digital signature", "client auth"]},
    "profiles": {"Server": {"expiry": "2400h", "usages": ["digital signature", "server auth", "client auth"]}}}}' > pki/cfssl.json
  cat > pki/sign <<'SIGN'
#!/bin/sh
[ -n "$TOKEN" ] || exit 1
unset TOKEN KILN_CA_PASSPHRASE
cat > asked.csr
profile=$(openssl req -text -noout -in asked.csr | grep -o Server)
cfssl sign -ca ca.pem -ca-key ca-key.pem -config cfssl.json -profile "$profile" asked.csr | cfssljson -bare -stdout
SIGN
  chmod +x pki/sign
  sed -i '/^\[ca\]/a mode = "external"\nsign.command = ["./sign"]' "$file"
  watched ca rotate -vy || { tail -n 40 said.log; false; }
  nobody_knows_but 'env|sign'
  assert_converged
}

@test "that there are no more events is the last one" {
  printf '\n[audit]\nenabled = false\n' >> "$file"
  rm events.log
  watched certs reissue n1 ovn-northd -y
  watched certs reissue n1 ovn-northd -y
  run -0 cat events.log
  [[ ${#lines[@]} = 1 && $output == *event=sys_monitor_disabled* ]]
}
