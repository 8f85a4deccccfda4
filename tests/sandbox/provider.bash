# shellcheck shell=bash disable=SC2034,SC2119,SC2120,SC2154 # bats sets its own; scenarios use $api, and give `serve` arguments
# For scenarios of `kiln serve`. Each server has a loopback address of its own, so all use the default ports.
# Servers use TLS, as deployed ones do, unless a scenario sets $plain_http.

load sandbox

servers=()
loopback=127.$((SRANDOM % 250 + 1)).$((SRANDOM % 250 + 1))
export ADMIN_PASSWORD=secret-0 MEMBER_PASSWORD=secret-1
export PYTHONDONTWRITEBYTECODE=1 no_proxy='*'

# provider_configuration [LINE…]: the lines belong to [provider]. Users: admin, alice and bob, and rita, who reads alice's project.
provider_configuration() {
  local user
  printf '[cluster]\nname = "cloud"\n%s\n[provider]\nphysnets = ["public"]\ngateway-nodes = ["sandbox"]\n' "$(northbound "$OVN_NB_DB")"
  if [ -z "${plain_http:-}" ]; then
    [ -e provider.pem ] || self_signed provider "$loopback".{1..9}
    printf 'certificate = "provider.pem"\nprivate-key = "provider.key"\n'
  fi
  printf '%s\n' "$@"
  printf '[provider.users.admin]\nrole = "admin"\npassword = { env = "ADMIN_PASSWORD" }\n'
  for user in alice bob; do printf '[provider.users.%s]\npassword = { env = "MEMBER_PASSWORD" }\n' "$user"; done
  printf '[provider.users.rita]\nrole = "reader"\nproject = "alice"\npassword-hash = "%s"\n' "$(openssl passwd -6 "$MEMBER_PASSWORD")"
}

# serve [ARGUMENT…]: starts a server, and sets $address, $api, $identity, $server and $log. $at repeats an earlier address.
serve() {
  local scheme=http
  unset OS_CACERT
  if grep -qs provider.pem "$file"; then
    scheme=https
    export OS_CACERT=$PWD/provider.pem CURL_CA_BUNDLE=$PWD/provider.pem REQUESTS_CA_BUNDLE=$PWD/provider.pem
  fi
  address=${at:-$loopback.$((${#servers[@]} + 1))}
  api=$scheme://$address:9696 identity=$scheme://$address:35357
  log=serve-${#servers[@]}.log
  : > "$log" # The shell in the background may empty an earlier server's log too late for the wait below.
  "$KILN" serve --listen "$address" "$@" > variables 2> "$log" 3>&- &
  server=$!
  servers+=("$server")
  eventually 60 is_up_or_gone
  grep -q '^serving' "$log" || { cat "$log"; return 1; }
  export PROVIDER=$address
}
is_up_or_gone() { grep -q '^serving' "$log" || ! kill -0 "$server"; }

# A new OVN with a server for provider_configuration.
provider() {
  existing_ovn
  provider_configuration "$@" > "$file"
  serve
}

end_servers() {
  local pid
  for pid in "${servers[@]}"; do
    kill -KILL "$pid" || true
    wait "$pid" || true
  done 2> /dev/null
  servers=()
  grep -hv '^{' serve-*.log || true
}
teardown() {
  end_servers
  end_sandboxes
}

# cases MODULE [CLASS]: runs cases of tests/sandbox/provider/MODULE.py, and fails if there are none.
cases() {
  PYTHONPATH=$root/tests/sandbox/provider /usr/bin/python3 -m unittest "$1${2:+.$2}" 2>&1 | tee cases.log
  grep -qx OK cases.log && ! grep -q '^Ran 0 ' cases.log
}

as_user() { # NAME
  export OS_AUTH_URL=$identity/v3 OS_USERNAME=$1 OS_PROJECT_NAME=$1 OS_PASSWORD=$MEMBER_PASSWORD
  export OS_USER_DOMAIN_NAME=Default OS_PROJECT_DOMAIN_NAME=Default
  [ "$1" != admin ] || OS_PASSWORD=$ADMIN_PASSWORD
}

# verdict allow|deny FROM TO SERVICE: what real packets do in a copy of the live rows.
verdict() {
  kiln trace --live --ovn "${ovn_release:-25.03}" --json "${@:2}" > trace.json || true
  grep -q "\"verdict\": \"$1\"" trace.json || { cat trace.json; return 1; }
}

# self_signed NAME ADDRESS…: NAME.pem and NAME.key.
self_signed() {
  local names
  printf -v names ',IP:%s' "${@:2}"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$1" -addext "subjectAltName=${names#,}" \
    -keyout "$1.key" -out "$1.pem" 2> /dev/null
}

public_network() {
  as_user admin
  public=$(openstack network create public --external --provider-network-type flat --provider-physical-network public -f value -c id)
  openstack subnet create public --network public --subnet-range 203.0.113.0/24 --no-dhcp > /dev/null
}
