#!/usr/bin/env bats
# An ordinary user deploys from the portable archive alone. n3 is the control machine, and has no checkout and no package.
# shellcheck disable=SC2016,SC2154 # the scripts for hosts contain `$`; common.bash sets $file and $root

load common

setup_file() {
  lab_setup --nodes 2
  deployment
  key n1 'services = ["central", "chassis", "switch"]'
  key n2 'services = ["chassis", "switch"]'
  printf '\n[provider]\nnodes = ["n1"]\nusers.admin = { role = "admin", password = { env = "PROVIDER_PASSWORD" } }\n' >> "$file"
  cp "$file" here.toml
  sed -i "s|$(lab path)|/home/kiln/site|" "$file"
  lab up --nodes 3
  as_user sh -ec 'mkdir "../my tools" ../bin; tar -xz -C "../my tools"; ln -s "$HOME/my tools"/kiln-*/bin/kiln ../bin/' \
    < "$("$root/packaging/archive" "$PWD")"
  tar -c "$file" -C "$(lab path)" key known_hosts | as_user tar -x
}
teardown_file() { lab_teardown; }
setup() { the_file; }

as_user() {
  on n3 runuser -u kiln -- env -i HOME=/home/kiln PATH=/home/kiln/bin:/usr/bin KILN_CA_PASSPHRASE="$KILN_CA_PASSPHRASE" \
    PROVIDER_PASSWORD=secret-0 sh -c 'mkdir -p ~/site && cd ~/site && exec "$@"' sh "$@"
}
kiln() { as_user kiln "$@"; }
ask() { curl -fsS --noproxy '*' --cacert <(as_user cat pki/ca.pem) "$@"; }

provider_creates() { # NETWORK
  local token
  token=$(ask "https://$(address n1):35357/v2.0/tokens" \
    --json '{"auth": {"passwordCredentials": {"username": "admin", "password": "secret-0"}}}' | field access.token.id)
  ask "https://$(address n1):9696/v2.0/networks" -H "X-Auth-Token: $token" --json "{\"network\": {\"name\": \"$1\"}}" > network.json
  on n1 ovn-nbctl show | grep -F "$(field network.id < network.json)"
}

@test "the user deploys two nodes with a provider, and the second plan is empty" {
  [ "$(as_user id -u)" != 0 ]
  run -0 apply
  shows "1 check passed"
  run -0 kiln plan --detailed-exitcode
  assert_converged
  provider_creates first
}

@test "the provider runs the archive's program, loader and libraries" {
  as_user sh -ec 'cd ../my*/kiln-*; sha256sum libexec/kiln lib/kiln/ld.so lib/kiln/lib*' | sed 's|  .*/| |' | sort > shipped
  on n1 sh -c 'sha256sum /usr/local/lib/kiln-provider/*' | sed 's|  .*/| |' | sort > deployed
  grep -q ' libc.so.6$' shipped
  diff shipped deployed
}

@test "a kiln that is started directly finds the same loader and libraries" {
  as_user tar -c pki | tar -x
  PROVIDER_PASSWORD=secret-0 "$root/build/release/kiln" plan here.toml -o here.plan
  # Only the program differs, because the archive's is stripped.
  [ "$(grep -oE '"path":"/usr/local/lib/kiln-provider/[^"]*' here.plan)" = '"path":"/usr/local/lib/kiln-provider/kiln' ]
}

@test "the archive can be moved, and can be the installed program of the provider" {
  as_user sh -ec 'mv ../my*/kiln-* ../moved; ln -sf ../moved/bin/kiln ../bin/'
  assert_converged
  as_user tar -C .. -c moved | on n1 tar -C /opt --no-same-owner -x
  as_user sh -c 'echo "program = \"/opt/moved/bin/kiln\"" >> kiln.toml'
  run -0 apply
  [ "$(on n1 sh -c 'ps -o comm= -p "$(systemctl show -p MainPID --value kiln-provider)"')" = kiln ]
  provider_creates second
  assert_converged
}
