# shellcheck shell=bash disable=SC2016,SC2154
#
# Certificates that are old, as if years had passed: signed anew by a clock that is behind.

# shellcheck source=common.bash
load common
load trust
load git

setup_file() { lab_deployed; }
teardown_file() { lab_teardown; }
setup() { the_file; }

# made DAYS-AGO LIFETIME-DAYS OPTION...: the certificate on stdin, with other dates.
made() { faketime -f "-$1d" openssl x509 -days "$2" -passin env:KILN_CA_PASSPHRASE "${@:3}"; }
authority_made() {
  made "$1" 3650 -key pki/ca.key < pki/ca.pem > old.pem
  cp old.pem pki/ca.pem
  for node in n1 n2 n3; do on "$node" sh -c 'cat > /etc/kiln/pki/ca.pem' < old.pem; done
}
lasts() { openssl x509 -in pki/ca.pem -noout -checkend $((3649 * 86400)); }

@test "the command of the timer renews an authority that nears its end, and nothing else" {
  authority_made 3000
  leaves=$(on n1 sh -c 'cat /etc/kiln/pki/*/cert.pem')
  on n1 ovn-nbctl lsp-set-enabled ls1-vm1 disabled
  sed -i.whole '/^\[\[checks/,+1d' "$file"
  read -ra words < <(sed -n 's/^ExecStart=[^ ]* //p' "$root/examples/systemd/kiln-renew.service")
  run -0 kiln "${words[@]}"
  mv "$file.whole" "$file"
  lasts
  only_new
  [ "$leaves" = "$(on n1 sh -c 'cat /etc/kiln/pki/*/cert.pem')" ]
  [ "$(changes)" = "logical-switch-port/ls1/vm1 enabled False True" ]
  run -0 apply
  assert_converged
}

@test "a checkout from before takes the renewed one from the hosts, without the passphrase" {
  cp pki/ca.pem renewed.pem
  cp old.pem pki/ca.pem
  KILN_CA_PASSPHRASE='' run -0 apply
  cmp renewed.pem pki/ca.pem
  assert_converged
}

@test "a watcher renews it, too, and leaves the drift that it is not to mend" {
  cp "$file" plain.toml
  authority_made 3000
  printf '[watch]\napply = ["renew"]\n' >> "$file"
  in_git
  on n1 ovn-nbctl set NB_Global . "external_ids:kiln-commit=\"$(now)\"" -- set Logical_Switch_Port ls1-vm1 port_security=[]
  run -2 kiln watch
  shows "applied: update authority/*not applied: logical-switch-port/ls1/vm1"
  lasts
  rm -rf .git
  mv plain.toml "$file"
  run -0 apply
}

@test "errors in logical networks block no renewal, and change no row" {
  cp "$file" plain.toml
  authority_made 3000
  printf '[switches.ls1.ports.typo]\nadresses = []\n' >> "$file"
  run -0 apply --only renew
  lasts
  run -0 kiln certs reissue n1 ovn-controller "$file" -y
  run -1 kiln status "$file"
  [[ $output != *delete* ]]
  # Only a plan finds this error.
  cp plain.toml "$file"
  printf '%s\n' '[switches.ls1.ports.up]' 'type = "router"' 'options.router-port = "missing"' \
    '[safety]' 'strict = true' '[watch]' 'apply = ["renew"]' >> "$file"
  authority_made 3000
  rm -rf site.git ann ann.pub mallory mallory.pub
  in_git
  on n1 ovn-nbctl set NB_Global . "external_ids:kiln-commit=\"$(now)\""
  run -1 kiln watch
  lasts
  rm -rf .git
  mv plain.toml "$file"
  assert_converged
}

@test "everything has expired, the authority too, and one apply mends it" {
  authority_made 3660
  for node in n1 n2 n3; do
    for leaf in /etc/kiln/pki/ovn-{northbound,southbound,northd,controller,client}/cert.pem; do
      on "$node" openssl x509 -x509toreq -copy_extensions copy -in "$leaf" -key "${leaf%/*}/key.pem" |
        made 375 365 -req -copy_extensions copy -CA old.pem -CAkey pki/ca.key > leaf.pem
      on "$node" sh -c 'cat > "$1"' - "$leaf" < leaf.pem
    done
  done
  lab kill n1 n2 n3
  lab start n1 n2 n3
  eventually 60 on n1 grep -q 'certificate expired' /var/log/ovn/ovsdb-server-nb.log
  run -0 apply
  lasts
  only_new
  assert_converged
}
