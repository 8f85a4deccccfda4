# shellcheck shell=bash disable=SC2016,SC2154
#
# Manual changes and unmanaged rows in the northbound database: kiln reverts edits of its own columns, and reports the
# other changes if they affect its networks.

load network
load three_ways

setup() { network_applied; }

# reported TEXT: plan, apply, status and doctor all fail and show TEXT.
reported() {
  run -2 kiln plan --detailed-exitcode
  shows "$1"
  [[ $output != *"up to date"* ]]
  run -1 apply
  shows "$1"
  run -1 kiln status
  [[ $output == *"lab: unhealthy"* ]]
  shows "$1"
  run -2 kiln doctor
  shows "$1"
}
healthy() { kiln plan --detailed-exitcode && kiln status && kiln doctor; }

@test "a changed port address is the only change in the plan, and is reverted" {
  ovn-nbctl lsp-set-addresses ls1-vm1 "02:ac:10:ff:00:11 172.16.255.99"
  [ "$(changes)" = "logical-switch-port/ls1/vm1 addresses ['02:ac:10:ff:00:11 172.16.255.99'] ['02:ac:10:ff:00:11 172.16.255.11']" ]
  apply
  assert_converged
}

@test "a changed port type is reverted, and unmanaged options that affect the port are reported" {
  ovn-nbctl lsp-set-type ls1-vm1 localnet
  run -2 kiln plan --detailed-exitcode
  [[ $output == *"type"*"localnet"* ]]
  run -1 kiln status
  shows "1 change: update logical-switch-port/ls1/vm1"
  run -1 kiln doctor
  run -0 apply
  ovn-nbctl set Logical_Switch_Port ls1-vm1 options:requested-chassis=n3
  ovn-nbctl set Logical_Switch ls1 other_config:vlan-passthru=true
  ovn-nbctl lb-add lb0 172.16.255.22 172.16.255.99 -- ls-lb-add ls1 lb0
  reported "options:requested-chassis = n3 was set outside kiln"
  shows "other_config:vlan-passthru = true was set outside kiln: packets with a VLAN tag are let through"
  shows "unmanaged load balancer lb0 on ls1 redirects traffic for the port's address 172.16.255.22"
  ovn-nbctl remove Logical_Switch_Port ls1-vm1 options requested-chassis -- lb-del lb0 -- remove Logical_Switch ls1 other_config vlan-passthru
  eventually 60 healthy
  assert_converged
}

@test "default_acl_drop is reported if a managed switch has ACLs" {
  ovn-nbctl set NB_Global . options:default_acl_drop=true -- acl-add ls1 to-lport 1000 'tcp.dst == 22' allow-related
  reported "options:default_acl_drop of NB_Global is true, and ls1 has ACLs"
  ovn-nbctl remove NB_Global . options default_acl_drop -- acl-del ls1
  eventually 60 healthy
  assert_converged
}

@test "unmanaged rows are counted and listed, and a drop ACL is reported unless it is marked as intentional" {
  ovn-nbctl ls-add theirs -- lsp-add theirs theirs-p1 -- acl-add ls1 to-lport 1000 ip4 allow -- set Logical_Switch ls1 other_config:mcast_snoop=false
  run -0 kiln plan --detailed-exitcode
  shows "unmanaged: 1 ACL, 1 logical switch, 1 logical switch port, 1 other_config key (-v lists them)"
  shows "on a managed object: ACL on ls1: allow, priority 1000, to-lport, ip4"
  run -0 kiln status -v
  shows "logical switch port theirs-p1 on theirs"
  ovn-nbctl acl-add ls1 to-lport 2000 icmp4 drop
  reported "an unmanaged ACL on ls1 drops traffic, and no allow rule comes before it: drop, priority 2000, to-lport, icmp4"
  ovn-nbctl set ACL "$(ovn-nbctl --bare --columns=_uuid find ACL action=drop)" external_ids:kiln-meant=true
  run -0 kiln plan --detailed-exitcode
  ovn-nbctl acl-del ls1 -- ls-del theirs -- remove Logical_Switch ls1 other_config mcast_snoop
  eventually 60 healthy
  assert_converged
}

@test "a switch is not deleted while it has unmanaged QoS rules" {
  cp "$file" before.toml
  echo '[switches.spare]' >> "$file"
  run -0 apply
  ovn-nbctl qos-add spare from-lport 100 ip4 dscp=10
  cp before.toml "$file"
  run ! apply
  shows "deleting it would also delete 1 unmanaged QoS rule"
  ovn-nbctl qos-list spare | grep -q dscp
  ovn-nbctl qos-del spare
  run -0 apply
  assert_converged
}
