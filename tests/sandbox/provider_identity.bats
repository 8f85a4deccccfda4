#!/usr/bin/env bats
# Logins, TLS and the limits of HTTP in `kiln serve`.
# shellcheck disable=SC2034,SC2154 # provider.bash sets and reads its own

load provider

status_of() { curl --silent --output body --write-out '%{http_code}' "$@"; }
has_status() { [ "$(status_of "${@:2}")" = "$1" ]; }

# bats test_tags=sanitizer,smoke
@test "tokens expire, are revoked, and hold on every server; no secret is logged" {
  provider 'token-lifetime = "2s"'
  export OTHER_PROVIDER=$address
  provider_configuration > "$file"
  serve
  cases identity Tokens
  cases identity Guessing
  grep '"method":"POST","path":"/v2.0/networks".*"status":201.*"user":"alice"' "$log"
  grep '"status":429.*"user":"rita"' "$log"
  grep -F '"user":"\u009b"' "$log"
  run -1 grep -E 'secret-|guess|kiln1\.' serve-*.log
}

@test "a token ends when its user moves to another project" {
  provider
  as_user bob
  token=$(openstack token issue -f value -c id)
  sed -i 's/^\[provider.users.bob\]/&\nproject = "alice"/' "$file"
  has_status 200 -H "X-Auth-Token: $token" "$api/v2.0/networks"
  serve
  has_status 401 -H "X-Auth-Token: $token" "$api/v2.0/networks"
}

@test "behind nginx, clients get the public URLs, and one cannot lock out another" {
  existing_ovn
  proxy=$loopback.9
  self_signed public "$proxy"
  plain_http=yes provider_configuration "public-url = \"https://$proxy:8443/network\"" "public-identity-url = \"https://$proxy:5443\"" \
    "trusted-proxies = \"$proxy/32\"" > "$file"
  serve
  cat > nginx.conf << NGINX
daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off; client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
  ssl_certificate public.pem; ssl_certificate_key public.key;
  proxy_bind $proxy;
  proxy_set_header X-Forwarded-For \$proxy_add_x_forwarded_for;
  server { listen $proxy:8443 ssl; location /network/ { proxy_pass $api/; } }
  server { listen $proxy:5443 ssl; location / { proxy_pass $identity; } }
}
NGINX
  /usr/sbin/nginx -p "$PWD" -c "$PWD/nginx.conf" -e stderr 3>&- &
  servers+=("$!")
  export OS_CACERT=$PWD/public.pem CURL_CA_BUNDLE=$PWD/public.pem
  identity=https://$proxy:5443
  eventually 30 has_status 200 "$identity/v3"
  eval "$(kiln provider env)"
  [ "$OS_AUTH_URL" = "$identity/v3" ]
  printf '%s\n' 'network create a' 'network create b' 'catalog list' | openstack > shown
  has_status 200 -H "X-Auth-Token: $(openstack token issue -f value -c id)" "https://$proxy:8443/network/v2.0/networks?limit=1"
  grep -F "https://$proxy:8443/network/v2.0/networks?" body
  run -1 grep http: shown body
  log_in() { status_of "$identity/v2.0/tokens" --json "{\"auth\": {\"passwordCredentials\": {\"username\": \"admin\", \"password\": \"$1\"}}}" "${@:2}"; }
  # The count starts again each minute, which may happen once in between.
  for _ in {1..21}; do log_in guess --interface 127.0.0.7 -H 'X-Forwarded-For: 127.0.0.8'; done | grep 429
  [ "$(log_in "$ADMIN_PASSWORD" --interface 127.0.0.8)" = 200 ]
  grep '"peer":"127.0.0.7","status":429' "$log"
}

sso_login() {
  status_of "$identity/v2.0/tokens" --json "{\"auth\": {\"passwordCredentials\": {\"username\": \"$1\", \"password\": \"$2\"}}}"
}

@test "the SSO of an oVirt engine authorises by user, by group and by role" {
  existing_ovn
  engine=127.$((SRANDOM % 250 + 1)).0.1
  self_signed server "$engine"
  "$root/tests/sandbox/provider/sso_stub.py" "$engine" > stub.log 2>&1 3>&- &
  stub=$!
  servers+=("$stub")
  eventually 30 grep -q listening stub.log
  for rule in 'user = "ann@ovirt@internalsso"' 'group = "NetAdmin"' 'role-id = "manager"'; do
    provider_configuration 'auth = "ovirt-sso"' '[provider.sso]' "url = \"https://$engine:8443/engine\"" 'ca-cert = "server.pem"' \
      'client-id = "provider"' 'client-secret = { env = "ADMIN_PASSWORD" }' "$rule" > "$file"
    serve
    [ "$(sso_login ann@ovirt@internalsso wrong)" = 401 ]
    [ "$(sso_login ben@ovirt@internalsso 'a&\"b')" = 403 ]
    [ "$(sso_login ann@ovirt@internalsso 'a&\"b')" = 200 ]
    has_status 201 -H "X-Auth-Token: $(field access.token.id < body)" "$api/v2.0/networks" --json '{"network": {}}'
    has_status 403 -H "X-Auth-Token: ben@ovirt@internalsso" "$api/v2.0/networks"
    for _ in {1..11}; do has_status 401 -H "X-Auth-Token: expired" "$api/v2.0/networks"; done
    [ "$(sso_login ann@ovirt@internalsso 'a&\"b')" = 200 ]
    has_status 401 "$api/v2.0/networks"
  done
  kill "$stub"
  wait "$stub" || true
  has_status 502 -H "X-Auth-Token: other" "$api/v2.0/networks"
}

# bats test_tags=sanitizer,smoke
@test "TLS needs version 1.2, and a new certificate needs no restart" {
  existing_ovn
  at=127.$((SRANDOM % 250 + 1)).0.2
  self_signed provider "$at"
  self_signed next "$at"
  provider_configuration > "$file"
  serve
  cp provider.pem first.pem
  has_status 200 --cacert first.pem "https://$at:9696/"
  grep "https://$at:9696/v2.0/" body
  run ! openssl s_client -connect "$at:9696" -tls1_1 -cipher DEFAULT@SECLEVEL=0 < /dev/null
  shows "alert protocol version"
  mv next.pem provider.pem
  is_kept() { has_status 200 --cacert first.pem "https://$at:9696/healthz" && grep "keeping the previous certificate" "$log"; }
  eventually 30 is_kept
  mv next.key provider.key
  eventually 30 has_status 200 --cacert provider.pem "https://$at:35357/v3"
}

# serve_each_way CLASS [LINE…]: runs the cases of transport.py with TLS, and then without.
serve_each_way() {
  existing_ovn
  for plain_http in '' yes; do
    provider_configuration "${@:2}" > "$file"
    serve
    PROVIDER_PID=$server cases transport "$1"
  done
}

# bats test_tags=sanitizer
@test "HTTP has limits" {
  serve_each_way Connections '[provider.limits]' 'timeout-s = 3' 'body-bytes = 2000' 'connections-per-address = 20'
}

# bats test_tags=sanitizer
@test "large requests and responses arrive whole" {
  serve_each_way LargeBodies
}

# bats test_tags=sanitizer
@test "SIGTERM drains" {
  serve_each_way Drain
  for server in "${servers[@]}"; do wait "$server"; done
}
