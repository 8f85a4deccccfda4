# shellcheck shell=bash disable=SC2016,SC2154
#
# The health of logical networks, as far as it needs hosts: workloads, the mappings and logs of nodes, and drains.
# tests/sandbox/network_health.bats has the rest.

# shellcheck source=works.bash
load works

add() { printf '%s\n' "$@" >> "$file"; }
at() { echo "$(basename "$file"):$(grep -n -m 1 -- "$1" "$file" | cut -d: -f1)"; }

@test "a workload's port that is down is reported" {
  on n1 ovn-nbctl set Logical_Switch_Port ls1-vm2 options:iface-id-ver=other external_ids:kiln-meant=true
  on n1 ovn-nbctl --timeout=60 wait-until Logical_Switch_Port ls1-vm2 up=false
  told "port ls1-vm2 is down: its interface exists, but ovn-controller has not bound it (*$(at '^port = "ls1/vm2"'))"
  on n1 ovn-nbctl remove Logical_Switch_Port ls1-vm2 options iface-id-ver
  eventually 60 well
}

@test "a value that ovn-controller rejects fails the apply, and its old log line does not" {
  add '[routers.edge.ports.inside]' 'switch = "ls1"' 'networks = ["fd00:1::1/64"]' \
    'ipv6-ra-configs = { address_mode = "slaac", rdnss = "nonsense" }'
  run ! apply
  shows "router solicitations get no reply*logged on n*$(at '^ipv6-ra-configs')"
  told "router solicitations get no reply"
  sed -i 's/"nonsense"/"fd00:1::53"/' "$file"
  run -0 apply
  well
}

@test "a gateway needs its physnet, and a drain names it with the bound ports" {
  add '[switches.outside.ports.wire]' 'type = "localnet"' 'addresses = ["unknown"]' 'options = { network_name = "public" }' \
    '[ha-chassis-groups.gateways.members.only]' 'chassis-name = "n2"' \
    '[routers.edge.ports.out]' 'switch = "outside"' 'networks = ["203.0.113.2/24"]' 'ha-chassis-group = "gateways"'
  run ! apply
  told "physnet public is not mapped to a bridge on n2"
  on n2 ovs-vsctl add-br br-ex -- set Bridge br-ex datapath_type=netdev -- set open . external_ids:ovn-bridge-mappings=public:br-ex
  eventually 60 well
  run -0 kiln status "$file"
  shows "edge edge-out n2 n2"
  on n1 ovn-nbctl lsp-add ls1 their-vm
  on n2 ovs-vsctl add-port br-int theirs -- set Interface theirs type=internal external_ids:iface-id=their-vm
  on n1 ovn-nbctl --timeout=60 wait-until Logical_Switch_Port their-vm up=true
  key n2 'state = "maintenance"'
  run -0 kiln plan "$file"
  shows "node/n2 loses*draining n2 disconnects 2 bound ports: ls1/their-vm, ls1/vm2"
  shows "router/edge loses its last working gateway: draining n2 stops its last chassis"
  run -0 kiln plan "$file" --json
  shows "draining n2 disconnects 2 bound ports*ls1-vm2*their-vm (unmanaged)"
  shows "draining n2 stops the last chassis of 1 gateway*gateway port edge-out of router edge"
  sed -i '/^\[\[checks\]\]/,/^$/d' "$file"
  run -0 apply
  run -0 kiln status "$file"
  shows "edge edge-out none (unbound) n2"
}
