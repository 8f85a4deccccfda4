# shellcheck shell=bash disable=SC2016,SC2154
#
# A configuration and the provider give out addresses on the same switches, and never the same one.

load provider

setup() {
  existing_ovn
  provider_configuration 'shared-networks = "web"' 'external-networks = "public"' > "$file"
  add '[routers.edge]' '[switches.public]' 'physnet = "public"' 'subnet = "203.0.113.0/24"' \
    '[switches.web]' 'subnet = "10.0.0.0/20"' 'router = "edge"' 'ports.web1.ip = "10.0.0.11"'
  map_physnet public
  eventually 60 apply
}
add() { printf '%s\n' "$@" >> "$file"; }
add_uplink() {
  add '[[routers.edge.uplink]]' 'physnet = "public"' 'address = "203.0.113.2/24"' 'gateway = "203.0.113.1"' 'nodes = ["sandbox"]'
}
client=(env "PYTHONPATH=$root/tests/sandbox/provider" /usr/bin/python3 -m races)
no_duplicate() { ! kiln audit --northbound "$OVN_NB_DB" | grep -A3 duplicate-; }

# overtake FILE TEXT COMMAND…: FILE is a copy of the configuration, whose first write of TEXT comes just after COMMAND.
# A running server reloads the original and may then refuse COMMAND, so a scenario with a server edits only the copy.
overtake() {
  "$BATS_TEST_DIRNAME/overtake.py" "$TMPDIR/slow.sock" "${@:2}" > overtake.log 2>&1 3>&- &
  servers+=($!)
  eventually 60 test -S "$TMPDIR/slow.sock"
  sed "s,$OVN_NB_DB,unix:$TMPDIR/slow.sock," "$file" > "$1"
}

# bats test_tags=smoke
@test "an uplink cannot take the address of the provider's router, and a VIP on its port is reported" {
  serve
  [ "$("${client[@]}" gateway 203.0.113.2) $("${client[@]}" port 10.0.0.7)" = "201 201" ]
  cp "$file" base.toml
  add_uplink
  run -3 apply
  shows "203.0.113.2*duplicate-ip"
  cp base.toml "$file"
  add '[load-balancers.shop]' 'router = "edge"' 'vips = { "10.0.0.7:80" = "10.0.0.11:80" }'
  run -0 kiln plan
  shows "VIP 10.0.0.7:80*vip-hides-address"
}

@test "nothing that a port of the provider depends on changes" {
  serve
  [ "$("${client[@]}" port 10.0.0.7)" = 201 ]
  cp "$file" base.toml
  sed -i 's/10\.0\.0\./10.1.0./' "$file"
  run -3 apply
  shows port-loses-gateway
  sed 's/^.routers.edge.$/&\nenabled = false/' base.toml > "$file"
  run -3 apply
  shows port-loses-gateway
  sed '/^\[switches.web\]/,$d; /^shared-networks/d' base.toml > "$file"
  run -3 apply
  shows port-loses-gateway
  cp base.toml "$file"
  assert_converged
}

@test "a new subnet of the external network does not strand the provider's floating IP or router unnoticed" {
  serve
  [ "$("${client[@]}" floating 203.0.113.9)" = 201 ]
  run -0 kiln plan
  [[ $output != *bad-address* ]]
  sed 's/203\.0\.113\./198.51.100./' "$file" > moved.toml
  run kiln plan moved.toml
  shows "warning: 203.0.113.9 of the provider's port*bad-address"

  sed -i 's/^physnet = "public"$/&\nrouter = "edge"/' "$file"
  apply
  serve
  [ "$("${client[@]}" gateway 203.0.113.2)" = 201 ]
  assert_converged
  sed -i 's/203\.0\.113\./198.51.100./' "$file"
  run -3 apply
  shows "203.0.113.1*port-loses-gateway"
}

@test "a router that is not the gateway of the provider's port may go, and destroy deletes what it can" {
  sed -i 's/^router = "edge"$/physnet = "public"\nvlan = 7\ngateway = "10.0.0.1"/' "$file"
  cp "$file" base.toml
  add '[routers.lab.ports.out]' 'switch = "web"' 'networks = ["10.0.0.2/20"]'
  apply
  serve
  [ "$("${client[@]}" port 10.0.0.7)" = 201 ]
  cp base.toml "$file"
  run -0 apply --allow-delete=20
  sed -i 's/^vlan = 7$/&\nrouter = "edge"/' "$file"
  run -0 apply
  run -7 kiln destroy --name cloud
}

@test "without DHCP, a switch may join a physical network, and the loss of its router there is a warning" {
  add 'dhcp = false'
  apply --allow-delete=20
  serve
  [ "$("${client[@]}" port 10.0.0.7)" = 201 ]
  add 'physnet = "public"' 'vlan = 7'
  run -0 apply
  [[ $output != *port-loses-gateway* ]]
  sed -i '/^router = "edge"$/d' "$file"
  run -0 apply --allow-delete=20
  shows "warning: *port-loses-gateway"
}

# bats test_tags=smoke
@test "an apply that the provider overtakes writes no duplicate" {
  serve
  overtake slow.toml web-web2 "${client[@]}" port 10.0.0.12
  file=slow.toml add 'ports.web2.ip = "10.0.0.12"'
  run -7 kiln apply slow.toml --auto-approve
  shows "another writer has taken an address*10.0.0.12"
  no_duplicate
}

@test "an uplink that a floating IP overtakes is not connected" {
  serve
  overtake slow.toml 203.0.113.2 "${client[@]}" floating 203.0.113.2
  file=slow.toml add_uplink
  run ! kiln apply slow.toml --auto-approve
  shows "another writer has taken an address*203.0.113.2"
  no_duplicate
}

@test "a server that has reloaded reserves the address of an uplink before the apply" {
  serve
  add_uplink
  eventually 30 grep -q '^reloaded' "$log"
  [ "$("${client[@]}" floating 203.0.113.2)" = 409 ]
  apply
  no_duplicate
}

@test "an address that an unmanaged port gets in place is guarded too" {
  ovn-nbctl lsp-add web theirs
  sed -i 's/10.0.0.11/10.0.0.12/' "$file"
  overtake slow.toml 10.0.0.12 ovn-nbctl lsp-set-addresses theirs '02:00:00:00:00:99 10.0.0.12'
  kiln plan slow.toml -o slow.plan
  run ! kiln apply slow.plan
  shows "another writer has taken an address"
  no_duplicate
}

@test "a later transaction of the plan is guarded after an earlier one was overtaken" {
  serve
  overtake slow.toml '"web-p1"' "${client[@]}" port 10.0.6.88
  file=slow.toml add 'ports."p[1-600]" = {}' 'ports.z.ip = "10.0.6.88"'
  run ! kiln apply slow.toml --auto-approve
  shows "another writer has taken an address*10.0.6.88"
  no_duplicate
}

@test "a NAT rule of an unmanaged router is guarded too" {
  ovn-nbctl lr-add theirs -- lrp-add theirs in 02:00:00:00:00:99 10.0.0.254/20 -- lsp-add web to-theirs \
    -- set Logical_Switch_Port to-theirs type=router addresses=router options:router-port=in
  add 'ports.web2.ip = "10.0.0.12"'
  overtake slow.toml web-web2 ovn-nbctl lr-nat-add theirs dnat_and_snat 10.0.0.12 192.168.0.5
  run ! kiln apply slow.toml --auto-approve
  shows "another writer has taken an address"
  no_duplicate
}

@test "a conflict that exists already, or that may be at another site, stops no apply" {
  ovn-nbctl ls-add far -- lsp-add far net -- set Logical_Switch_Port net type=localnet addresses=unknown options:network_name=public \
    -- lsp-add far host -- lsp-set-addresses host '02:00:00:00:00:98 203.0.113.9'
  add '[switches.public.ports.host]' 'ip = "203.0.113.9"'
  run -0 apply
  shows "warning: *203.0.113.9*duplicate-ip"
  ovn-nbctl lsp-add web theirs -- set Logical_Switch_Port theirs addresses='"02:00:00:00:00:99 10.0.0.11"'
  sed -i 's/ports.web1/ports.renamed/' "$file"
  run -7 apply
  ovn-nbctl lsp-get-addresses web-renamed
}

@test "an unmanaged VIP on a managed port's address is a problem beside one that is only a warning" {
  ovn-nbctl lb-add aaa 10.0.0.11:80 10.0.0.5:80 -- lr-lb-add edge aaa -- lb-add zzz 10.0.0.11 10.0.0.5 -- ls-lb-add web zzz
  run -1 apply
  shows "unmanaged load balancer zzz on web redirects"
}

@test "an allowed address pair with a managed port's MAC is a problem" {
  ovn-nbctl lsp-add web theirs -- lsp-set-addresses theirs '02:00:00:00:00:99 10.0.0.99' "$(ovn-nbctl lsp-get-addresses web-web1 | cut -d' ' -f1)"
  run -1 apply
  shows "unmanaged port theirs on the same switch also has the address"
}

@test "a request that an apply overtakes with a changed address is refused" {
  sed 's/10.0.0.11/10.0.0.12/' "$file" > changed.toml
  overtake slow.toml 10.0.0.12 "$KILN" apply changed.toml --auto-approve
  serve slow.toml
  [ "$("${client[@]}" port 10.0.0.12)" = 409 ]
  [ -e overtaken ]
  no_duplicate
}

@test "an apply succeeds beside a busy provider" {
  serve
  "${client[@]}" busy > busy.log 2>&1 3>&- &
  busy=$!
  servers+=("$busy")
  eventually 60 test -e busy
  for number in 1 2 3 4 5; do
    add "ports.more$number.ip = \"10.0.15.$number\""
    apply
  done
  touch stop
  wait "$busy"
  no_duplicate
}
