#!/usr/bin/env bats
# The rows of the network provider follow its objects and its configuration.
# shellcheck disable=SC2016,SC2154 # messages contain backticks; provider.bash sets its own

load provider

api() { PYTHONPATH=$root/tests/sandbox/provider /usr/bin/python3 -c "from networking import *; api = Client('admin')
$1"; }
gateways_are() { [ "$(ovn-nbctl --bare --columns=chassis_name list HA_Chassis | sort -u | xargs)" = "$1" ]; }
set_gateways() { sed -i "s/^gateway-nodes = .*/gateway-nodes = [\"$1\"]/" "${2:-$file}"; }

@test "doctor and status name changes by hand, and sync asks before it corrects them" {
  provider
  api 'small_cloud(api)'
  ovn-nbctl --wait=hv sync
  run -0 kiln provider sync
  shows "No changes"
  port=$(ovn-nbctl --bare --columns=name find Logical_Switch_Port 'port_security!=[]' | head -n 1)
  addresses=$(ovn-nbctl lsp-get-addresses "$port")
  ovn-nbctl lsp-set-addresses "$port" "02:00:00:00:00:01 10.0.0.99"
  for group in $(ovn-nbctl --bare --columns=name list Port_Group); do ovn-nbctl clear Port_Group "$group" ports; done
  for command in doctor status; do
    run ! kiln "$command"
    shows "$port*10.0.0.99*port group*kiln provider sync"
  done
  run -2 kiln provider sync --check
  run ! kiln provider sync < /dev/null
  run ! script -qec '"$KILN" provider sync' /dev/null <<< n
  [[ $output == *"Correct the rows of "*"? [y/N] "*"not approved"* ]]
  [ "$(ovn-nbctl lsp-get-addresses "$port")" != "$addresses" ]
  run -0 kiln provider sync --auto-approve
  [ "$(ovn-nbctl lsp-get-addresses "$port")" = "$addresses" ]
  kiln provider sync --check
}

@test "a server corrects the rows when it starts, and writes nothing if they are right" {
  provider
  api 'small_cloud(api)'
  sequence() { ovn-nbctl --bare --columns=external_ids find DNS 'external_ids:kiln-owner="@api:sequence/1"'; }
  before=$(sequence)
  end_servers
  serve
  [ "$(sequence)" = "$before" ]
  end_servers
  set_gateways other
  serve
  gateways_are other
  grep '^corrected port .*create HA chassis' "$log"
  echo 'nonsense' >> "$file"
  eventually 30 grep -q '^keeping the previous configuration' "$log"
  gateways_are other
}

@test "servers with different configurations write the same rows" {
  provider
  api 'small_cloud(api)'
  old=$address
  cp "$file" new.toml
  set_gateways new new.toml
  serve new.toml
  gateways_are new
  add_router() { PROVIDER=$old api 'api.create("routers", external_gateway_info={"network_id": api.list("networks", "router:external=true")[0]["id"]})'; }
  add_router
  gateways_are new
  kiln provider sync --check new.toml
  # The update is taken back, so only the older configuration has a server.
  kill "$server"
  eventually 30 gateways_are sandbox
  kiln provider sync --check
}

@test "a server that has not reloaded keeps the gateways where an apply has moved them" {
  existing_ovn
  provider_configuration | tee new.toml > "$file"
  set_gateways old
  serve
  api 'small_cloud(api)'
  printf '[switches.web]\nsubnet = "10.0.1.0/24"\n' >> new.toml
  run -0 kiln apply --auto-approve new.toml
  shows "move the gateways of 1 router"
  api 'api.attach(api.list("routers")[0], subnet_id=api.subnet("10.9.0.0/24")["id"])'
  gateways_are sandbox
}

@test "ports on a configured switch follow an apply that comes after the reload" {
  existing_ovn
  provider_configuration 'shared-networks = "web"' > "$file"
  printf '[switches.web]\nsubnet = "10.0.1.0/24"\ndhcp = false\n' >> "$file"
  apply
  serve
  api 'api.create("ports", network_id=api.list("networks")[0]["id"], dns_name="vm")'
  sed -i '/^dhcp = false/d' "$file"
  eventually 30 grep -q '^reloaded' "$log"
  run -0 apply
  [[ $output != *unmanaged* ]]
  shows 'port *dhcpv4_options'
  kiln provider sync --check
  ovn-nbctl acl-add "$(ovn-nbctl --bare --columns=name list Port_Group)" to-lport 2000 ip4 allow
  run ! kiln status
  shows 'security_group `default`*an unmanaged ACL allows'
}

# bats test_tags=extended
@test "the CLI lists and pages 5,000 ports of 50 projects" {
  provider
  api '
for number in range(50):
    project = f"{number:032x}"
    subnet = api.subnet(network=api.create("networks", project_id=project), project_id=project)
    api.expect(201, "POST", "ports", {"ports": [{"network_id": subnet["network_id"], "project_id": project}] * 100})'
  as_user admin
  [ "$(openstack port list -f value -c ID | sort -u | wc -l)" = 5000 ]
  /usr/bin/python3 -c 'import openstack; assert len({port.id for port in openstack.connect().network.ports(limit=500)}) == 5000'
  for kind in network subnet; do [ "$(openstack "$kind" list -f value -c ID | wc -l)" = 50 ]; done
  kiln provider sync --check
}
