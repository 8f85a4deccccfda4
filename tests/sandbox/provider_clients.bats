#!/usr/bin/env bats
# OpenStack's own clients, against `kiln serve`.
# shellcheck disable=SC2154 # provider.bash sets its own

load provider

# bats test_tags=smoke
@test "the sandbox needs no configuration, and what the CLI makes carries the right traffic" {
  own_directory
  serve --sandbox --ovn 25.03
  eventually 30 grep -q OS_PASSWORD variables
  eval "$(cat variables)"
  openstack > made << 'COMMANDS'
network create public --external --provider-network-type flat --provider-physical-network public
subnet create public --network public --subnet-range 203.0.113.0/24 --no-dhcp
network create web
subnet create web --network web --subnet-range 10.0.1.0/24
network create db --mtu 1350
subnet create db --network db --subnet-range 10.0.2.0/24 --dns-nameserver 192.0.2.53
router create edge
router set edge --external-gateway public
router add subnet edge web
router add subnet edge db
security group create web
security group create db
security group rule create web --protocol tcp --dst-port 443
security group rule create db --protocol tcp --dst-port 5432 --remote-group web
port create web1 --network web --security-group web --fixed-ip ip-address=10.0.1.11
port create db1 --network db --security-group db --fixed-ip ip-address=10.0.2.11 --tag primary
port create closed --network db --no-security-group --fixed-ip ip-address=10.0.2.12
floating ip create public --port web1 --floating-ip-address 203.0.113.11
COMMANDS
  [ "$(openstack port list --tags primary -f value -c Name)" = db1 ]
  eval "$(kiln sandbox env)"
  printf '[cluster]\nname = "cloud"\n%s\n' "$(northbound "$OVN_NB_DB")" > "$file"
  verdict allow 10.0.1.11 10.0.2.11 tcp/5432
  verdict deny 10.0.1.11 10.0.2.11 tcp/22
  verdict deny 10.0.2.12 10.0.1.11 tcp/443
  verdict allow 198.51.100.7 203.0.113.11 tcp/443
  verdict deny 198.51.100.7 203.0.113.11 tcp/22
  verdict allow 10.0.2.11 198.51.100.7 tcp/80
  kill "$server"
  wait "$server"
  [ ! -e "$KILN_SANDBOX" ]
}

@test "openstacksdk pages, sorts and finds, with both versions of Identity" {
  provider
  as_user alice
  /usr/bin/python3 - << 'PYTHON'
import os
import openstack

network = openstack.connect().network
for name in "cab":
    network.create_network(name=name)
    network.create_security_group(name=name)
assert [one.name for one in network.security_groups(limit=1, sort_key="name", sort_dir="desc")] == ["default", "c", "b", "a"]
assert len(list(network.networks(limit=2))) == 3
old = openstack.connection.Connection(auth_type="v2password", auth={
    "auth_url": os.environ["OS_AUTH_URL"].replace("v3", "v2.0"), "username": "alice", "password": os.environ["OS_PASSWORD"]})
assert old.delete_network("b")
assert network.find_network("b") is None
list(network.create_ports([{"network_id": network.find_network("a").id}] * 100))
assert len(list(network.ports())) == 100
PYTHON
  [ "$(openstack port list -f value -c ID | wc -l)" = 100 ]
}

# bats test_tags=extended
@test "OpenTofu applies, has an empty second plan, and destroys" {
  provider
  public_network
  plugin=mirror/example.test/local/openstack/1.31.0/linux_amd64
  mkdir -p "$plugin"
  cp "$(find "$(dirname "$(command -v tofu)")/.." -type f -name 'terraform-provider-openstack*' -perm -u+x | head -n 1)" "$plugin/"
  printf 'disable_checkpoint = true\nprovider_installation {\n  filesystem_mirror { path = "%s" }\n}\n' "$PWD/mirror" > tofurc
  export TF_CLI_CONFIG_FILE=$PWD/tofurc CHECKPOINT_DISABLE=1 TF_VAR_public=$public
  cp "$root/tests/sandbox/provider/cloud.tf" .
  as_user alice
  before=$(ports)
  tofu init
  tofu apply -auto-approve
  tofu plan -detailed-exitcode
  verdict allow 198.51.100.7 "$(tofu output -raw floating_ip)" tcp/443
  verdict deny 198.51.100.7 "$(tofu output -raw floating_ip)" tcp/22
  tofu destroy -auto-approve
  [ "$(ports)" = "$before" ]
}
