#!/usr/bin/env bash
# tenant_by_hand.sh NUMBER   creates about 40 rows of every kind with ovn-nbctl, as an administrator would
set -euo pipefail

n=$1 t=t$1
mac=$(printf '02:00:00:00:%02x' "$n")
commands=()
add() { commands+=(-- "$@"); }

add ls-add "$t"
add ls-add "$t-ext"
add lsp-add "$t-ext" "provider$n"
add lsp-set-type "provider$n" localnet
add lsp-set-addresses "provider$n" unknown
add lsp-set-options "provider$n" network_name=physnet1
add lr-add "$t-router"
add lrp-add "$t-router" "lrp-$t" "$mac:01" "10.$n.0.1/24"
add lrp-add "$t-router" "lrp-$t-ext" "$mac:02" "100.64.$n.2/24"
for switch in "$t" "$t-ext"; do
  add lsp-add "$switch" "$switch-to-router"
  add lsp-set-type "$switch-to-router" router
  add lsp-set-addresses "$switch-to-router" router
  add lsp-set-options "$switch-to-router" "router-port=lrp-$switch"
done
add lrp-set-gateway-chassis "lrp-$t-ext" sandbox 10
add --id=@member create HA_Chassis chassis_name=sandbox
add create HA_Chassis_Group "name=$t" ha_chassis=@member

add mirror-add "$t" gre 0 to-lport 192.0.2.9
for vm in 1 2 3 4; do
  add lsp-add "$t" "$t/vm$vm"
  add lsp-set-addresses "$t/vm$vm" "$mac:1$vm 10.$n.0.1$vm"
  # Equal rows without a name: each port must keep its own.
  add "--id=@dhcp$vm" create DHCP_Options "cidr=10.$n.0.0/24" \
    "options:server_id=10.$n.0.1" "options:server_mac=\"$mac:01\"" options:lease_time=3600
  add set Logical_Switch_Port "$t/vm$vm" "dhcpv4_options=@dhcp$vm"
done
add lsp-set-port-security "$t/vm1" "$mac:11 10.$n.0.11"
add lsp-set-port-security "$t/vm2" "$mac:12"
add lsp-set-port-security "$t/vm3" "$mac:13 10.$n.0.13 10.$n.1.0/24"
add lsp-attach-mirror "$t/vm2" "$t"
add lsp-add "$t" "container$n" "$t/vm1" 7

add meter-add "$t" drop 100 pktps
add copp-add "$t" arp "$t"
add ls-copp-add "$t" "$t"
add create Address_Set "name=${t}_peers" addresses=198.51.100.0/24
add pg-add "$t"
add --type=port-group acl-add "$t" to-lport 0 "outport == @$t && ip" drop
add --type=port-group --log --name="ssh of $t" "--meter=$t" acl-add "$t" to-lport 1000 "outport == @$t && tcp.dst == 22" allow-related
add --type=switch acl-add "$t" from-lport 900 "tcp.dst == 25" reject
add --type=switch acl-add "$t" from-lport 900 "udp.dst == 69" drop
add qos-add "$t" from-lport 100 "ip4.src == 10.$n.0.11" rate=1000 dscp=0
add --id=@dns create DNS "records:vm1.$t.example.org=10.$n.0.11"
add add Logical_Switch "$t" dns_records @dns
add fwd-group-add "pair$n" "$t" "10.$n.0.100" "$mac:64" "$t/vm1" "$t/vm2"

add --id=@check create Load_Balancer_Health_Check "vip=\"100.64.$n.80:80\""
add --id=@balancer create Load_Balancer "name=$t" "vips:\"100.64.$n.80:80\"=\"10.$n.0.11:80\"" health_check=@check \
  "ip_port_mappings:10.$n.0.11=\"$t/vm1:10.$n.0.254\""
add --id=@group create Load_Balancer_Group "name=$t" load_balancer=@balancer
add add Logical_Switch "$t" load_balancer_group @group

add lr-nat-add "$t-router" snat "100.64.$n.2" "10.$n.0.0/24"
add lr-nat-add "$t-router" dnat_and_snat "100.64.$n.11" "10.$n.0.11"
add --bfd lr-route-add "$t-router" 0.0.0.0/0 "100.64.$n.1" "lrp-$t-ext"
add lr-policy-add "$t-router" 100 "ip4.dst == 192.0.2.0/24" drop
add static-mac-binding-add "lrp-$t-ext" "100.64.$n.1" "$mac:fe"
add create Chassis_Template_Var "chassis=chassis$n" variables:resolver=192.0.2.53
add create DHCP_Relay "name=$t" servers=192.0.2.67

ovn-nbctl "${commands[@]}"
ovn-nbctl pg-set-ports "$t" "$t/vm1" "$t/vm2"
