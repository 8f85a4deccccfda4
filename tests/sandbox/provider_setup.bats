#!/usr/bin/env bats
# What surrounds the network provider: init, provider, import, vif and restore.
# shellcheck disable=SC2016,SC2154 # messages contain backticks; provider.bash sets its own

load provider

@test "init writes a provider, and env gives clients its settings without the password" {
  own_directory
  kiln init --name edge --node n1=192.0.2.11 --provider-user ann --provider-password env:MEMBER_PASSWORD
  run -0 kiln provider env
  [[ $output != *"$MEMBER_PASSWORD"* ]]
  eval "$output"
  [ "$OS_AUTH_URL $OS_USERNAME $OS_PASSWORD $OS_CACERT" = "https://192.0.2.11:35357/v3 ann $MEMBER_PASSWORD $PWD/pki/ca.pem" ]
  kiln provider env --clouds-yaml --show-password |
    /usr/bin/python3 -c 'import sys, yaml; assert yaml.safe_load(sys.stdin)["clouds"]["edge"]["auth"]["password"] == "secret-1"'
  run -3 kiln provider env --user nobody
  sed -i 's/"centrals"/["n9"]/' "$file"
  run -3 kiln validate
  shows 'there is no node `n9`'
}

@test "the server and its clients read a password file alike, however it was saved" {
  existing_ovn
  provider_configuration | sed 's/env = "ADMIN_PASSWORD"/file = "password"/' > "$file"
  printf '\xef\xbb\xbf%s\r\n\r\n' "$ADMIN_PASSWORD" > password
  serve
  eval "$(kiln provider env)"
  [ "$OS_PASSWORD" = "$ADMIN_PASSWORD" ]
  PYTHONPATH=$root/tests/sandbox/provider /usr/bin/python3 -c 'import client; client.Client("admin")'
  printf 'a\xc2\x85b' > password
  kiln provider env --clouds-yaml --show-password |
    /usr/bin/python3 -c 'import sys, yaml; assert yaml.safe_load(sys.stdin)["clouds"]["cloud"]["auth"]["password"] == "a\x85b"'
  echo "$ADMIN_PASSWORD" | iconv -t UTF-16 > password
  run -1 kiln serve
  shows "user admin is in UTF-16"
}

@test "register adds the provider to an engine once, and says how to trust it" {
  own_directory
  engine=127.$((SRANDOM % 250 + 1)).0.3
  self_signed server "$engine"
  "$root/tests/sandbox/provider/engine_stub.py" "$engine" > stub.log 2>&1 3>&- &
  servers+=("$!")
  eventually 30 grep -q listening stub.log
  kiln init --name edge --node n1=192.0.2.11 --provider-password env:ADMIN_PASSWORD
  register() { kiln provider register --engine "https://$engine:8443/ovirt-engine" --engine-user admin@internal --engine-password env:ENGINE "$@"; }
  ENGINE='a"b' run -1 register
  shows "cannot reach the engine*certificate"
  ENGINE=wrong run -1 register --engine-ca server.pem
  shows "rejects the user"
  for verb in registered updated; do
    ENGINE='a"b' run -0 register --engine-ca server.pem
    shows "$verb the provider*keytool*external_truststore"
  done
  [ "$(field 0.url < providers.json) $(field 0.password < providers.json)" = "https://192.0.2.11:9696 $ADMIN_PASSWORD" ]
  run ! field 1 < providers.json
  ENGINE='a"b' run -3 register --engine-ca server.pem --name 'my kiln'
  sed -i 's|^\[provider\]|&\npublic-url = "https://net.example.net"\npublic-identity-url = "https://id.example.net"|' "$file"
  ENGINE='a"b' run -0 register --engine-ca server.pem
  [ "$(field 0.authentication_url < providers.json)" = https://id.example.net:443/v2.0/ ]
  sed -i 's|id.example.net|&/identity|' "$file"
  ENGINE='a"b' run -3 register --engine-ca server.pem
  shows "allows no path"
}

@test "import reads the files of oVirt's provider in order, and leaves out its secret" {
  own_directory
  mkdir -p etc/conf.d
  printf '[PROVIDER]\rneutron-port: 9697\rprovider-host=first\r[DHCP]\rdhcp-lease-time=60\r' > etc/ovirt-provider-ovn.conf
  printf '%s\r\n' '# comment' '[PROVIDER]' 'provider-host = engine.example.net' '[AUTH]' 'auth-plugin=auth.plugins.ovirt:AuthorizationByUserName' \
    '[OVIRT]' 'ovirt-sso-client-secret=hunter2' '[NETWORK]' 'port-security-enabled-default=True' > etc/conf.d/10-setup.conf
  run -0 kiln import --from ovirt-provider --tree etc
  for line in 'port = 9697' 'host = "engine.example.net"' 'auth = "ovirt-sso"' '[provider.defaults]' 'port-security = true' '# Not imported: DHCP/dhcp-lease-time = 60'; do
    grep -Fx "$line" "$file"
  done
  run -1 grep hunter2 "$file"
  echo nonsense >> etc/conf.d/10-setup.conf
  run -1 kiln import --from ovirt-provider --tree etc --force
  shows "10-setup.conf:10:"
}

@test "import reads them as Python does, and does not skip a directory that it cannot list" {
  own_directory
  tree='copy [old]'
  mkdir -p "$tree/conf.d"
  printf '%s\n' '[DEFAULT]' 'domain = example.net' 'neutron-port = 9697' '[PROVIDER]' 'provider-host = engine.%(domain)s' 'openstack-region = 100%%' \
    'ovs-version-2.9 = yes' '[OVN REMOTE]' 'ovn-remote = tcp:192.0.2.1:6641,' '  tcp:192.0.2.2:6641' > "$tree/conf.d/10.conf"
  run -0 kiln import --from ovirt-provider --tree "$tree"
  for line in 'port = 9697' 'host = "engine.example.net"' 'region = "100%"'; do grep -Fx "$line" "$file"; done
  grep -F '"tcp:192.0.2.2:6641"' "$file"
  run -1 grep requested-chassis "$file"
  printf '[PROVIDER]\novs-version-2.9=false\n' > "$tree/conf.d/20.conf"
  run -0 kiln import --from ovirt-provider --tree "$tree" --force
  grep -Fx 'requested-chassis = false' "$file"
  printf '[SSL]\nhttps-enabled=true # yes\n' >> "$tree/conf.d/20.conf"
  run -1 kiln import --from ovirt-provider --tree "$tree" --force
  shows "20.conf:4: https-enabled must be true or false"
  printf '[AUTH]\nauth-plugin=auth.plugins.ovirt:AuthorizationByGroup # admins\n' > "$tree/conf.d/20.conf"
  run -1 kiln import --from ovirt-provider --tree "$tree" --force
  shows "20.conf:2: quotes and comments"
  mv "$tree/conf.d/10.conf" "$tree/ovirt-provider-ovn.conf"
  rm -r "$tree/conf.d"
  ln -s conf.d "$tree/conf.d"
  run -1 kiln import --from ovirt-provider --tree "$tree" --force
  shows "conf.d"
}

@test "the hooks change only what is theirs, and xml describes a port" {
  own_directory
  id=11111111-2222-4333-8444-555555555555
  echo "<interface type='bridge'><source bridge='x'/><virtualport type='a'/><virtualport/><alias name='a&amp;b'/></interface>" > nic.xml
  cp nic.xml before.xml
  export _hook_domxml=nic.xml provider_type=EXTERNAL_NETWORK vnic_id=$id
  plugin_type=OTHER kiln vif plug --vdsm
  cmp nic.xml before.xml
  export plugin_type=OVIRT_PROVIDER_OVN
  kiln vif plug --vdsm
  run -0 cat nic.xml
  shows "a&amp;b*<source bridge=\"br-int\"*interfaceid=\"$id\""
  [ "$(grep -c '<virtualport' nic.xml)" = 1 ]
  echo '<interface' > nic.xml
  run -1 kiln vif plug --vdsm
  shows "nic.xml*not valid at byte"
  printf '[cluster]\nname = "c"\n[switches.web.ports]\nvm = { name = "%s", addresses = ["02:00:00:00:00:11"] }\nplain = {}\n' "$id" > "$file"
  run -0 kiln vif xml web/vm
  shows "02:00:00:00:00:11*interfaceid=\"$id\""
  run -0 kiln vif xml web/plain
  shows 'port = "web/plain" attach = "tap*type="ethernet"'
  run -3 kiln vif xml web/none
  run -64 kiln vif plug tap0
  run -64 kiln vif xml web/vm --node n1
}

@test "a restore of a shared database brings back the API's objects, and leaves other rows alone" {
  existing_ovn
  provider_configuration 'shared-networks = "web"' > "$file"
  printf '[switches.web]\nsubnet = "10.0.1.0/24"\nports.web1 = {}\n' >> "$file"
  apply
  serve
  python() { PYTHONPATH=$root/tests/sandbox/provider /usr/bin/python3 -c "from networking import *; api = Client('admin'); $1"; }
  objects() { python 'print([sorted(map(str, api.list(name, "fields=id&fields=name"))) for name in ("ports", "networks", "routers", "floatingips", "security-group-rules")], api.send("GET", "quotas"))'; }
  python 'small_cloud(api); api.port(api.list("subnets", "name=web")[0]); api.expect(200, "PUT", "quotas/p", {"quota": {"port": 7}})'
  before=$(objects)
  kiln backup
  backup=$(echo backups/*)
  python 'api.expect(204, "DELETE", "quotas/p"); api.port(api.subnet()); [api.send("DELETE", "ports/" + port["id"]) for port in api.list("ports")]'
  ovn-nbctl lsp-del web-web1 -- ls-add theirs -- lsp-add web their-port
  run -0 kiln restore "$backup" --db nb --name cloud
  ovn-nbctl ls-del theirs -- lsp-del their-port
  [ "$(objects)" = "$before" ]
  assert_converged
}
