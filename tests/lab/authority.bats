# shellcheck shell=bash disable=SC2016,SC2153,SC2154
#
# What hosts trust is replaced by another authority: both are trusted first, and the network goes on.

# shellcheck source=common.bash
load common
load trust

setup_file() { lab_deployed; }
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "servers take TLS 1.3, and of 1.2 only ciphers with forward secrecy and AEAD" {
  offered n1 6641 -tls1_3
  only_strong n1
}

@test "whoever lost the key of the authority replaces it on purpose, and no packet is lost" {
  rm pki/ca.key
  run -0 kiln plan "$file" --detailed-exitcode
  shows "has ca.pem but no ca.key: kiln issues no certificates"
  on n2 rm /etc/kiln/pki/ovn-northd
  run -4 apply
  shows "if it is lost, move ca.pem away and replace the CA with \`kiln apply --new-authority\`"
  before=$(on n1 sha256sum /etc/kiln/pki/ca.pem)
  mv pki/ca.pem old.pem
  lab cut n3
  run -4 apply --new-authority
  shows "n3 did not report which CA it trusts, and would be cut off"
  [ "$before" = "$(on n1 sha256sum /etc/kiln/pki/ca.pem)" ]
  lab heal n3
  eventually 120 kiln plan "$file"
  ping_begins n1 vm1 172.16.255.22
  run -0 apply --new-authority
  shows "write*trust both the new CA of lab and*more changes are possible now"
  [[ ${output%%more changes are possible now*} != *check/1* && ${output#*more changes are possible now} == *check/1* ]]
  ping_ends n1
  run -0 only_new
  assert_converged
  run -0 apply --new-authority
  shows "has no effect: the hosts already trust the CA in"
  # Where the one before it is still in a folder, it signs nothing.
  mkdir -p first
  cp "$file" first/
  cp -r pki first/
  cp old.pem first/pki/ca.pem
  run -0 kiln plan "first/$file"
  shows "created at $(hostname):$PWD/pki, but "
}

@test "one that is replaced and killed in the middle is replaced by the next apply" {
  rm -r pki
  "$KILN" apply "$file" --auto-approve --new-authority > killed.log 2>&1 &
  kiln=$!
  eventually 120 logged "did write the CA certificate" killed.log
  kill -KILL "$kiln"
  wait "$kiln" || true
  run kiln plan "$file"
  [ "$status" -lt 3 ]
  run -0 apply --new-authority
  run -0 only_new
  assert_converged
}

@test "between its rounds, the folder of the old one takes nothing back, and what one host alone trusts is spread to nobody" {
  rm -rf old
  mkdir old
  cp "$file" old/
  cp -r pki old/
  rm -r pki
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj "/CN=evil" -keyout evil.key -out evil.pem 2> /dev/null
  { echo '!'; cat evil.pem; } | on n3 sh -c 'cat > /etc/kiln/pki/ca.pem'
  "$KILN" apply "$file" --auto-approve --new-authority > between.log 2>&1 &
  kiln=$!
  eventually 120 logged "more changes are possible now" between.log
  kill -KILL "$kiln"
  wait "$kiln" || true
  for node in n1 n2; do run ! on "$node" sh -c 'openssl crl2pkcs7 -nocrl -certfile /etc/kiln/pki/ca.pem | openssl pkcs7 -print_certs -noout | grep evil'; done
  on n2 rm /etc/kiln/pki/ovn-northd
  run -4 kiln apply "old/$file" --auto-approve
  shows "changes no trusted CA"
  run -0 apply
  run -0 only_new
  assert_converged
}
logged() { grep -qE "$1" "$2"; }

@test "what is no authority replaces nobody" {
  mkdir -p leaf/pki
  cp "$file" leaf/
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout leaf/pki/ca.key -out leaf/pki/ca.pem -days 30 \
    -subj /CN=leaf -addext basicConstraints=critical,CA:FALSE
  run -4 kiln apply "leaf/$file" --auto-approve --new-authority
  shows "\`leaf\` is not a CA certificate*nothing was changed"
  assert_converged
}

# openssl pads a serial number to whole octets. kiln prints it without leading zeros.
served() { { openssl s_client -connect "$(address "$1"):$2" < /dev/null 2> /dev/null || true; } | openssl x509 -noout -serial | tr 'A-F' 'a-f' | sed 's/=0*/=/'; }
fingerprints() { for node in n1 n2 n3; do on "$node" sh -c 'sha256sum $(find /etc/kiln/pki -type l | sort | sed s,$,/cert.pem,)'; done; }

@test "certificates are listed with what is served, and those that are named are issued anew, and nothing else" {
  run -0 kiln certs "$file"
  shows "ovn-northbound n1 364 d yes"
  before=$(fingerprints)
  was=$(served n2 6642)
  on n3 chmod 0644 /etc/kiln/pki/ovn-northd/key.pem
  ping_begins n1 vm1 172.16.255.22
  run -0 kiln certs reissue ovn-southbound --node n2 "$file" --auto-approve
  ping_ends n1
  shows "PARTIAL (renewals of n2): 1 change was left out"
  diff <(echo "$before") <(fingerprints) > changed || true
  [ "$(grep -c '^>' changed)" = 1 ] || { cat changed; return 1; }
  [ "$was" != "$(served n2 6642)" ]
  serial=$(kiln certs n2 ovn-southbound "$file" --json | jq -r '.certificates[0] | select(.served == "file").serial')
  [ "serial=$serial" = "$(served n2 6642)" ]
  run -64 kiln certs reissue ovn-sbd "$file" --auto-approve
  shows "choose from authority, controller, n1*nothing was changed"
  run -0 apply
  assert_converged
}

@test "ca rotate changes no file while it waits for confirmation" {
  sha256sum pki/* > before
  mkfifo answers
  env --default-signal=INT script -qefc "$KILN ca rotate $file" prompt.log < answers > /dev/null &
  asking=$!
  exec {answers}> answers
  eventually 120 logged 'y/N' prompt.log
  sha256sum pki/* | diff before -
  printf '\003' >&"$answers"
  wait "$asking" || true
  exec {answers}>&-
  sha256sum pki/* | diff before -
}

@test "ca rotate replaces the authority, and goes on where it was killed" {
  was=$(openssl x509 -in pki/ca.pem -noout -fingerprint -sha256)
  lab cut n3
  run -4 kiln ca rotate "$file" --auto-approve
  shows "n3*nothing was changed"
  [ "$was" = "$(openssl x509 -in pki/ca.pem -noout -fingerprint -sha256)" ]
  lab heal n3
  eventually 120 kiln plan "$file"
  "$KILN" ca rotate "$file" --auto-approve > rotate.log 2>&1 &
  kiln=$!
  eventually 120 logged "did write the CA certificate" rotate.log
  kill -KILL "$kiln"
  wait "$kiln" || true
  now=$(openssl x509 -in pki/ca.pem -noout -fingerprint -sha256)
  [ "$was" != "$now" ]
  run -0 kiln ca rotate "$file" --auto-approve
  [ "$now" = "$(openssl x509 -in pki/ca.pem -noout -fingerprint -sha256)" ]
  run -0 only_new
  git init -q pki
  run -0 git -C pki status --porcelain
  rm -rf pki/.git
  [[ $output == *ca.pem* && $output != *kept* ]]
  [ -e pki/ca.key.kept-1 ]
  run -0 kiln ca show "$file"
  shows "SHA-256"
  assert_converged
}
