#!/usr/bin/env bats
# The network provider acts only on what was applied, and a plan covers the rows of its objects.
# shellcheck disable=SC2016,SC2154 # messages contain backticks; provider.bash sets its own

load provider

api() { PYTHONPATH=$root/tests/sandbox/provider /usr/bin/python3 -c "from networking import *; api = Client('admin')
def named(collection, name): return api.list(collection, 'name=' + name)[0]
$1"; }

# A port on the configured switch `web`, and a router with a floating IP on `ext`.
cloud() {
  existing_ovn
  map_physnet public
  provider_configuration 'shared-networks = ["web"]' 'external-networks = ["ext"]' > "$file"
  cat >> "$file" << TOML
[southbound]
remote = "$OVN_SB_DB"
[switches.ext]
subnet = "203.0.113.0/25"
gateway = "203.0.113.1"
physnet = "public"
dhcp = false
[switches.web]
subnet = "10.0.0.0/24"
router = "edge"
[routers.edge]
TOML
  apply > /dev/null 2>&1
  serve
  api '
ext = named("networks", "ext")["id"]
router = api.create("routers", name="tenant", external_gateway_info={"network_id": ext})
inner = api.subnet("10.1.0.0/24", name="inner")
api.attach(router, subnet_id=inner["id"])
api.create("floatingips", floating_network_id=ext, floating_ip_address="203.0.113.100", port_id=api.port(inner)["id"])
api.create("ports", name="vm", network_id=named("networks", "web")["id"], fixed_ips=[{"ip_address": "10.0.0.200"}],
           extra_dhcp_opts=[{"opt_name": "mtu", "opt_value": "1300"}])
api.create("ports", name="plain", network_id=named("networks", "web")["id"])'
  ovn-nbctl --wait=hv sync
  eventually 30 is_held_by sandbox
}

# plug_guest EXPRESSION: binds the port whose id the Python expression gives.
plug_guest() {
  local id
  id=$(api "print($1)")
  ovs-vsctl add-port br-int guest -- set Interface guest type=dummy "external_ids:iface-id=$id"
  ovn-nbctl --timeout 60 wait-until Logical_Switch_Port "$id" up=true
}

is_held_by() { ovn-nbctl --bare --columns=status list Logical_Router_Port | grep -q "hosting-chassis=$1"; }
gateways_are() { [ "$(ovn-nbctl --bare --columns=chassis_name list HA_Chassis | sort -u | xargs)" = "$1" ]; }
# follow CHASSIS: makes a chassis without ovn-controller seem to report the next nb_cfg.
follow() { ovn-sbctl create Chassis_Private "name=$1" "nb_cfg=$(($(ovn-nbctl get NB_Global . nb_cfg) + 1))"; }
next_hops() { ovn-nbctl --bare --columns=nexthop list Logical_Router_Static_Route | xargs; }
subnets() { api 'print(json.dumps(api.list("subnets", "fields=id&fields=cidr&fields=gateway_ip&fields=name&fields=shared")))'; }
subnet_ids() { api 'print(sorted(subnet["id"] for subnet in api.list("subnets")))'; }
reloads() { grep -c '^reloaded' "$log" || true; }
has_reloaded_since() { (($(reloads) > $1)); }

# save SED-SCRIPT: edits the configuration, and waits until the server has acted on it.
save() {
  local before
  before=$(reloads)
  sed -i "$1" "$file"
  eventually 30 has_reloaded_since "$before"
  # The second reload starts after the first has finished.
  echo '# again' >> "$file"
  eventually 30 has_reloaded_since "$((before + 1))"
}

restart() {
  end_servers
  serve
}

@test "a saved gateway changes nothing before the apply, whose plan shows the rows and the loss" {
  cloud
  before=$(subnets)
  save 's/203.0.113.1"/203.0.113.11"/'
  restart
  [ "$(next_hops)" = 203.0.113.1 ]
  [ "$(subnets)" = "$before" ]
  run -0 kiln provider sync --check
  run -2 kiln plan --detailed-exitcode --out saved.plan
  shows 'router/tenant loses its next hop 203.0.113.1*router tenant*create static route*update the rows of 1 object'
  run -0 kiln apply saved.plan
  [ "$(next_hops)" = 203.0.113.11 ]
  [[ $(subnets) == *203.0.113.11* ]]
  assert_converged
  restart
  run -1 grep corrected "$log"
}

@test "a switch that is renamed in the file stays as it is applied, and keeps its subnet through the apply" {
  cloud
  before=$(subnets) ids=$(subnet_ids)
  save 's/"web"/"front"/; s/^\[switches.web\]/[switches.front]\nmoved = "web"/'
  member_port() { api "assert Client('alice').create('ports', network_id=named('networks', '$1')['id'])['fixed_ips']"; }
  member_port web
  restart
  member_port web
  [ "$(subnets)" = "$before" ]
  run -0 apply
  member_port front
  [ "$(subnet_ids)" = "$ids" ]
  assert_converged
  kiln provider sync --check
}

@test "objects follow a subnet that grows, also without a server, and keep its id" {
  cloud
  ids=$(subnet_ids)
  end_servers
  sed -i 's|203.0.113.0/25|203.0.113.0/24|; s|10.0.0.0/24|10.0.0.0/23|' "$file"
  run -0 apply
  [[ $output != *loses* && $output != *deferred* ]]
  ovn-nbctl --bare --columns=networks list Logical_Router_Port | grep -qx '203.0.113.[0-9]*/24'
  [ "$(ovn-nbctl --bare --columns=cidr list DHCP_Options | grep -cx 10.0.0.0/23)" = 2 ]
  assert_converged
  kiln provider sync --check
  serve
  [ "$(subnet_ids)" = "$ids" ]
  api 'api.attach(named("routers", "tenant"), subnet_id=api.subnet("10.2.0.0/24")["id"])'
  ovn-nbctl --bare --columns=logical_ip find NAT type=snat | grep -qx 10.2.0.0/24
}

# bats test_tags=extended
@test "a split that puts a guest and its gateway into different subnets has advice that helps" {
  cloud
  plug_guest 'named("ports", "vm")["id"]'
  sed -i 's|"10.0.0.0/24"|["10.0.0.0/25", "10.0.0.128/25"]|' "$file"
  run -0 kiln plan
  shows 'web/vm loses its gateway 10.0.0.1*another subnet than 10.0.0.200*leave both addresses in one subnet'
}

@test "a plan that leaves an address of the API without its subnet is refused" {
  cloud
  api 'api.create("ports", name="out", network_id=named("networks", "ext")["id"], fixed_ips=[{"ip_address": "203.0.113.63"}])'
  sed -i 's|203.0.113.0/25|203.0.113.0/26|' "$file"
  run -4 apply
  shows '--allow-loss 203.0.113.100 --allow-loss ext/out'
  [[ $(subnets) == *203.0.113.0/25* ]]
  run -0 apply --allow-loss 203.0.113.100 --allow-loss ext/out
  [[ $(subnets) == *203.0.113.0/26* ]]
  run -0 kiln plan
  shows '203.0.113.100*is not in a subnet'
}

# bats test_tags=extended
@test "a subnet that no longer has the address of a gateway is a loss, and then a problem" {
  cloud
  api 'api.create("routers", name="far", external_gateway_info={"network_id": named("networks", "ext")["id"],
                                                               "external_fixed_ips": [{"ip_address": "203.0.113.90"}]})'
  sed -i 's|203.0.113.0/25|203.0.113.0/26|' "$file"
  run -4 apply
  shows '203.0.113.90 loses its subnet'
  run -0 apply --allow-loss '*'
  run ! kiln provider sync --check
  shows '203.0.113.90 is outside its subnet'
}

@test "the DHCP options of a port follow those of its configured switch in the same apply" {
  cloud
  end_servers
  sed -i 's/^router = "edge"/&\ndns-servers = ["192.0.2.53"]/' "$file"
  run -0 apply
  shows 'changed in switch web*DHCP options or physical network*port vm*dns_server'
  [ "$(ovn-nbctl --bare --columns=options list DHCP_Options | grep -c 192.0.2.53)" = 2 ]
  kiln provider sync --check
}

@test "neither a reload nor a start takes a working gateway, until the loss is accepted" {
  cloud
  save 's/^gateway-nodes = .*/gateway-nodes = ["sandbxo"]\nquotas.network = 0/'
  grep 'keeping the previous gateway nodes.*works on sandbox.*--allow-loss router/tenant' "$log"
  api 'Client("alice").expect(409, "POST", "networks", {"network": {}})'
  restart
  api 'api.create("routers", name="new", external_gateway_info={"network_id": named("networks", "ext")["id"]})'
  gateways_are sandbox
  run -7 apply
  shows 'works on sandbox, and would stop: there is no chassis sandbxo'
  run -4 kiln provider sync --auto-approve
  shows 'kiln provider sync --auto-approve*--allow-loss router/tenant'
  gateways_are sandbox
  run -0 kiln provider sync --auto-approve --allow-loss 'router/*'
  gateways_are sandbxo
  # A gateway that does not work can always move.
  ovn-nbctl --wait=hv sync
  save 's/sandbxo/sandbox/'
  gateways_are sandbox
}

@test "a reload moves a gateway only to a chassis that is seen to have the physical network" {
  cloud
  ovn-sbctl chassis-add other geneve 127.0.0.9
  save 's/^gateway-nodes = .*/gateway-nodes = ["other"]/'
  grep 'other lacks physical network public' "$log"
  gateways_are sandbox
  ovn-sbctl set Chassis other other_config:ovn-bridge-mappings=public:br-ex
  sed '/^\[southbound\]/,+1d' "$file" > blind.toml
  plug_guest 'api.list("floatingips")[0]["port_id"]'
  end_servers
  serve blind.toml
  grep 'cannot see whether another chassis can hold it: there is no \[southbound\]' "$log"
  gateways_are sandbox
  follow other
  restart
  gateways_are other
}

# bats test_tags=extended
@test "a reload gives a working gateway no chassis that is registered but dead, and the plan warns of a first standby" {
  cloud
  plug_guest 'api.list("floatingips")[0]["port_id"]'
  ovn-sbctl chassis-add other geneve 127.0.0.9 -- set Chassis other other_config:ovn-bridge-mappings=public:br-ex \
    -- create Chassis_Private name=other
  save 's/^gateway-nodes = .*/gateway-nodes = ["other"]/'
  grep 'ovn-controller on other does not answer' "$log"
  run -7 apply
  shows 'works on sandbox, and would stop: other may be down'
  run -4 kiln provider sync --auto-approve
  end_servers
  sed -i 's/^gateway-nodes = .*/gateway-nodes = ["sandbox", "other"]/' "$file"
  sed '/^\[southbound\]/,+1d' "$file" > blind.toml
  for one in "$file" blind.toml; do
    serve "$one"
    grep 'need a BFD session, but ovn-controller on other is not seen to answer' "$log"
    end_servers
  done
  gateways_are sandbox
  is_held_by sandbox
  run -7 apply
  shows 'would stop: it needs a BFD session, and other may be down'
  ovn-sbctl set Chassis_Private other "nb_cfg=$(ovn-nbctl get NB_Global . nb_cfg)"
  run -0 kiln plan
  shows 'router/tenant gets its first standby'
  run kiln provider sync < /dev/null
  shows 'router/tenant gets its first standby'
  ovn-sbctl chassis-del other
  serve blind.toml
  gateways_are 'other sandbox'
}

# bats test_tags=extended
@test "a reload returns to the previous gateway nodes if a new standby has no tunnel" {
  cloud
  plug_guest 'api.list("floatingips")[0]["port_id"]'
  ovn-sbctl chassis-add other geneve 127.0.0.9
  follow other
  save 's/^gateway-nodes = .*/gateway-nodes = ["sandbox", "other"]/'
  eventually 60 grep 'returning to the previous gateway nodes.*router/tenant' "$log"
  eventually 30 gateways_are sandbox
  eventually 30 is_held_by sandbox
  save 's/^gateway-nodes = .*/&\nquotas.network = 9/'
  grep 'keeping the previous gateway nodes: no chassis held' "$log"
  gateways_are sandbox
}

@test "a switch whose deletion is deferred keeps its subnet, and one that is deleted leaves no settings" {
  existing_ovn
  provider_configuration > empty.toml
  printf '[switches.web]\nsubnet = "10.0.0.0/24"\n' | cat empty.toml - > "$file"
  apply
  ovn-nbctl lsp-add web mine -- set Logical_Switch_Port mine \
    external_ids:kiln-owner=\"cloud:logical-switch-port/web/mine\" external_ids:kiln-protect=true
  printf '[switches.db]\nsubnet = "10.0.1.0/24"\n' | cat empty.toml - > "$file"
  run -7 apply
  shows 'switch db*10.0.1.0/24 with DHCP, MTU'
  serve
  [[ $(subnets) == *10.0.0.0/24* ]]
  ovn-nbctl lsp-del mine
  run -0 apply
  run ! grep -F 10.0.0.0/24 <(ovn-nbctl list DNS)
  assert_converged
}

@test "a server starts with a subnet that an earlier release has applied without telling it" {
  cloud
  end_servers
  settings=$(ovn-nbctl --bare --columns=_uuid find DNS 'external_ids:kiln-owner="@api:settings/1"')
  earlier=$(ovn-nbctl get DNS "$settings" external_ids:kiln-api-settings | sed 's/\\"applied\\":true,//')
  sed -i 's|10.0.0.0/24|10.0.0.0/23|' "$file"
  apply
  ovn-nbctl set DNS "$settings" "external_ids:kiln-api-settings=$earlier"
  serve
  [[ $(subnets) == *10.0.0.0/23* ]]
  [ -n "$(ovn-nbctl get Logical_Switch_Port "$(api 'print(named("ports", "plain")["id"])')" dhcpv4_options | tr -d '[]')" ]
  kiln provider sync --check
}

# bats test_tags=extended
@test "an apply succeeds while requests create and delete the ports that it changes" {
  cloud
  api '
import os
web, ports = named("networks", "web")["id"], []
while not os.path.exists("stop"):
    ports.append(api.create("ports", network_id=web, extra_dhcp_opts=[{"opt_name": "mtu", "opt_value": "1300"}]))
    if len(ports) > 2: api.delete("ports", ports.pop(0)); open("busy", "w").close()' > client.log 2>&1 3>&- &
  client=$!
  servers+=("$client")
  eventually 30 test -e busy
  sed -i 's|10.0.0.0/24|10.0.0.0/23|' "$file"
  run apply
  touch stop
  wait "$client"
  ((status == 0))
  eventually 30 kiln provider sync --check
  [ "$(ovn-nbctl --bare --columns=cidr list DHCP_Options | grep -c 10.0.0.0/24)" = 0 ]
}

# bats test_tags=extended
@test "a restore brings back the switches as the API knew them, and the server keeps its keys" {
  cloud
  before=$(subnets)
  kiln backup --out first
  sed -i 's/203.0.113.1"/203.0.113.11"/; s/"web"/"front"/; s/^\[switches.web\]/[switches.front]\nmoved = "web"/' "$file"
  apply
  save 's/^gateway-nodes = .*/&\ndefaults.dns-servers = ["192.0.2.53"]/'
  kiln restore first/* --db nb --name cloud
  has_resolver() { ovn-nbctl --bare --columns=options find DHCP_Options cidr=10.1.0.0/24 | grep -q 192.0.2.53; }
  eventually 60 has_resolver
  [ "$(next_hops)" = 203.0.113.1 ]
  [ "$(subnets)" = "$before" ]
}

# bats test_tags=extended
@test "a deployed server leaves the applied settings for a rollback, and one that missed the apply does not undo it" {
  cloud
  end_servers
  provider_configuration > new.toml
  provider_configuration 'defaults.dns-servers = ["192.0.2.53"]' > old.toml
  echo '{"format": 1, "physnets": {}}' > networks.json
  touch -d '1 hour ago' old.toml networks.json
  settings() { ovn-nbctl get DNS "$(ovn-nbctl --bare --columns=_uuid find DNS 'external_ids:kiln-owner="@api:settings/1"')" external_ids:kiln-api-settings; }
  applied=$(settings)
  serve new.toml --networks networks.json
  [ "$(settings)" = "$applied" ]
  serve old.toml --networks networks.json
  grep 'the other servers have a newer configuration' "$log"
  [ "$(settings)" = "$applied" ]
}

# bats test_tags=extended
@test "a renamed switch stays known if the rest of the apply waits, and shared if the applied file has no [provider]" {
  cloud
  cp "$file" server.toml
  end_servers
  serve server.toml
  sed -i 's/"web"/"front"/; s/^\[switches.web\]/[switches.front]\nmoved = "web"/; s/\["sandbox"\]/["sandbxo"]/' "$file"
  run -7 apply
  member_port() { api "assert Client('alice').create('ports', network_id=named('networks', 'front')['id'])['fixed_ips']"; }
  member_port
  [ "$(ovn-nbctl --bare --columns=name find Logical_Switch_Port 'dhcpv4_options!=[]' | wc -w)" = 4 ]
  sed -i '/^\[provider\]/,/^\[southbound\]/{/^\[southbound\]/!d}' "$file"
  run -0 apply
  member_port
  assert_converged
}

# bats test_tags=extended
@test "an apply may give a router of the API its missing default route" {
  cloud
  end_servers
  ovn-nbctl lr-route-del "$(ovn-nbctl --bare --columns=_uuid find Logical_Router 'static_routes!=[]')"
  sed -i 's/^router = "edge"/&\nmtu = 1380/' "$file"
  run -0 apply
  [ "$(next_hops)" = 203.0.113.1 ]
}

# bats test_tags=extended
@test "no repair deletes the records of objects whose rows have new UUIDs" {
  cloud
  end_servers
  kiln backup --out first
  ovsdb-client backup "$OVN_NB_DB" > nb.backup
  ovsdb-client restore "$OVN_NB_DB" < nb.backup
  rows() { ovn-nbctl list NAT -- list DHCP_Options -- list ACL -- --columns=name,ports list Port_Group; }
  before=$(rows)
  serve
  grep 'cannot correct.*another UUID' "$log"
  run -1 kiln provider sync --auto-approve
  [ "$(rows)" = "$before" ]
  sed -i 's/203.0.113.1"/203.0.113.11"/' "$file"
  run kiln plan
  shows 'Deferred*provider-objects/cloud*another UUID'
  sed -i 's/203.0.113.11"/203.0.113.1"/' "$file"
  run -0 kiln restore first/* --db nb --name cloud
  kiln provider sync --check
  api 'named("routers", "tenant")'
}

# bats test_tags=extended
@test "a restore brings back the ports of a switch that has since grown, or been deleted" {
  cloud
  end_servers
  kiln backup --out first
  cp "$file" first.toml
  sed -i 's|10.0.0.0/24|10.0.0.0/23|' "$file"
  apply
  cp first.toml "$file"
  run -0 kiln restore first/* --db nb --name cloud
  kiln provider sync --check
  assert_converged
  ovn-nbctl ls-del web
  run -0 kiln restore first/* --db nb --name cloud
  [ "$(ovn-nbctl lsp-list web | wc -l)" = 3 ]
  kiln provider sync --check
  assert_converged
}

# bats test_tags=extended
@test "a rename without moved names the objects of the API, and advises no deletion of their rows" {
  cloud
  sed -i 's/"ext"/"out"/; s/^\[switches.ext\]/[switches.out]/' "$file"
  run kiln plan
  shows 'objects of `kiln serve` use it, such as *set `moved`'
  [[ $output != *"ovn-nbctl clear"* ]]
}

# bats test_tags=extended
@test "without [provider], an apply deletes the applied settings unless objects need them" {
  has_settings() { ovn-nbctl list DNS | grep -q kiln-api-settings; }
  existing_ovn
  { provider_configuration; printf '[switches.web]\nsubnet = "10.0.0.0/24"\n'; } > "$file"
  cp "$file" with.toml
  sed '/^\[provider\]/,/^\[switches.web\]/{/^\[switches.web\]/!d}' with.toml > without.toml
  apply
  has_settings
  provider_configuration > "$file"
  apply
  cp without.toml "$file"
  sed -i '/^\[switches/,$d' "$file"
  apply
  run ! has_settings
  cp with.toml "$file"
  apply
  cp without.toml "$file"
  run -0 apply
  shows 'delete the settings of the network provider'
  run ! has_settings
  assert_converged

  cp with.toml "$file"
  sed -i 's|10.0.0.0/24|10.0.0.0/23|' "$file" without.toml
  apply
  serve
  api 'api.create("ports", network_id=named("networks", "web")["id"])'
  end_servers
  ovn-nbctl list DNS | grep -q 'from_server[^,]*false'
  cp without.toml "$file"
  assert_converged
  has_settings
}

@test "destroy deletes the settings that only an apply has written" {
  existing_ovn
  { provider_configuration; printf '[switches.web]\nsubnet = "10.0.0.0/24"\n'; } > "$file"
  apply
  ovn-nbctl list DNS | grep -q kiln-api-settings
  run -0 kiln destroy --name cloud
  [ -z "$(ovn-nbctl list DNS)" ]
}
