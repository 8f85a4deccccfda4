# shellcheck shell=bash disable=SC2016,SC2154
#
# Authorities that are not kiln's: with their key, behind a signer, and trusted besides.

# shellcheck source=common.bash
load common
load trust

setup_file() { lab_deployed; }
teardown_file() { lab_teardown; }
setup() { the_file; }

# authority NAME KEY [OPTION...]: NAME.pem and NAME.key.
authority() { openssl req -x509 -nodes -days 900 -subj "/CN=$1" -keyout "$1.key" -out "$1.pem" -newkey "${@:2}" 2> /dev/null; }
in_ca() { sed -i "/^${1%% *} = /d; /^\[ca\]/a $1" "$file"; }
set_to() { cat "${@:2}" | kiln ca set "$file" "$1"; }

@test "a CA whose certificates TLS would reject is refused before anything changes" {
  authority servers rsa:2048 -addext extendedKeyUsage=serverAuth
  mkdir -p other/pki
  sed '/^passphrase/d; /^\[ca\]/a mode = "provided"' "$file" > "other/$file"
  run -1 kiln ca set "other/$file" < <(cat servers.pem servers.key)
  shows "TLS would reject a client certificate from this CA"
  [ ! -e other/pki/ca.pem ]
  cp servers.pem other/pki/ca.pem
  cp servers.key other/pki/ca.key
  run -4 kiln ca rotate "other/$file" --auto-approve
  shows "TLS would reject a client certificate from this CA*nothing was changed"
  only_new
}

@test "an intermediate is taken once its root is accepted, and no packet is lost" {
  authority root rsa:2048
  authority below ed25519 -CA root.pem -CAkey root.key
  in_ca 'mode = "provided"'
  run -1 set_to -q below.pem root.pem below.key
  shows "any certificate under the same root could connect"
  only_new
  in_ca 'shared-root = true'
  ping_begins n1 vm1 172.16.255.22
  run -0 set_to --auto-approve below.pem root.pem below.key
  ping_ends n1
  cat below.pem root.pem | cmp - pki/ca.pem
  grep -q ENCRYPTED pki/ca.key
  only_new
  run -0 set_to -q below.pem root.pem below.key
  shows "the CA is already in *; nothing was changed"
  assert_converged
}

@test "the signer of the guide issues without a passphrase, and what is not as asked for is not used" {
  unset KILN_CA_PASSPHRASE
  export SIGNING_KEY=$PWD/outside.key
  authority outside rsa:2048
  rm pki/*
  cp outside.pem pki/ca.pem
  grep -A1 '^#!/bin/sh' "$root/docs/guides/certificates.md" > pki/sign
  chmod +x pki/sign
  in_ca 'mode = "external"'
  in_ca 'sign = { command = ["./sign"] }'
  run -0 kiln ca rotate "$file" --auto-approve
  only_new
  sed -i 's/-copy_extensions copy//' pki/sign
  run -7 kiln certs reissue n1 ovn-northd "$file" --auto-approve
  shows "was rejected: the certificate has CN=ovn-northd.n1 OU=ovn-northd, expected*clientAuth"
  assert_converged
}

@test "a client of an authority that is trusted besides is let in" {
  authority other ed25519
  authority guest ed25519 -CA other.pem -CAkey other.key
  asks() { ovsdb-client -t 10 -p guest.key -c guest.pem -C pki/ca.pem list-dbs "ssl:$(address n1):6641"; }
  run ! asks
  in_ca 'trust = ["other.pem"]'
  run -0 apply
  eventually 30 asks
  assert_converged
  in_ca 'trust = []'
  run -0 apply
  only_new
  assert_converged
}
