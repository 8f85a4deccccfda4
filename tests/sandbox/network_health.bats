# shellcheck shell=bash disable=SC2016,SC2154
#
# Logical networks that are written and do not work: plan, apply, status and doctor fail and name the line. The sandbox
# stands in for an external OVN, whose only chassis is named `sandbox`.

load network
load three_ways

setup() {
  network_configured
  printf '[southbound]\nremote = "%s"\n\n' "$OVN_SB_DB" >> "$file"
}

add() { printf '%s\n' "$@" >> "$file"; }
strict() { add '[safety]' 'strict = true'; }
# at PATTERN: the place of the first line that matches, as kiln prints it.
at() { echo "$file:$(grep -n -m 1 -- "$1" "$file" | cut -d: -f1)"; }
without_southbound() { sed -i '/^\[southbound\]/,+1d' "$file"; }
plug() {
  ovs-vsctl add-port br-int "$1" -- set Interface "$1" type=dummy "external_ids:iface-id=$1"
  ovn-nbctl --timeout=60 wait-until Logical_Switch_Port "$1" up=true
}
acl() { add '[port-groups.db]' 'ports = ["ls1/vm2"]' '[port-groups.db.acls.block]' 'direction = "to-lport"' 'priority = 1000' "match = '$1'" 'action = "drop"'; }
# gateway CHASSIS: the router `edge`, with a gateway port on the switch `outside`.
gateway() {
  add '[switches.outside]' '[ha-chassis-groups.gateways.members.first]' "chassis-name = \"$1\"" '[routers.edge.ports.inside]' 'switch = "ls1"' \
    'networks = ["172.16.255.1/24"]' '[routers.edge.ports.out]' 'switch = "outside"' 'networks = ["203.0.113.2/24"]' 'ha-chassis-group = "gateways"'
}
localnet() { add '[switches.outside.ports.wire]' 'type = "localnet"' 'addresses = ["unknown"]' 'options = { network_name = "public" }'; }

# reported TEXT [OPTION]: plan, apply, status and doctor all fail and show TEXT.
reported() {
  run -2 kiln plan --detailed-exitcode "${@:2}"
  shows "$1"
  run -1 apply "${@:2}"
  shows "$1"
  run -1 kiln status "${@:2}"
  shows "$1"
  [ $# = 1 ] || return 0 # doctor has no --sandbox
  run -2 kiln doctor
  shows "$1"
}
healthy() { kiln plan --detailed-exitcode && kiln status && kiln doctor; }

# bats test_tags=smoke
@test "an unknown address set is refused, accepted once it exists, and reported when it disappears" {
  strict
  without_southbound
  acl 'outport == @db && ip4.src == $blocked'
  run -3 apply
  shows "$(at '^match'):*\`\$blocked\` is in neither the configuration nor the database, so OVN ignores the whole ACL"
  [ -z "$(ovn-nbctl list ACL)" ]
  run -1 kiln status
  shows "ignores the whole ACL ($(at '^match'))"
  ovn-nbctl create Address_Set name=blocked addresses=192.0.2.7
  run -0 kiln validate
  shows unknown-in-match
  run -0 apply
  [[ $output != *unknown-in-match* ]]
  healthy
  ovn-nbctl destroy Address_Set blocked
  reported "OVN ignores the whole ACL ($(at '^match'))"
  [ "$(kiln plan --json | field troubles.0.span.line)" = "$(at '^match' | cut -d: -f2)" ]
  ovn-nbctl create Address_Set name=blocked
  healthy
}

@test "an unmanaged group counts only on the switches where it has a port" {
  strict
  apply
  ovn-nbctl ls-add theirs -- lsp-add theirs far -- pg-add clients far
  acl 'outport == @db && inport == @clients'
  run -3 kiln plan
  shows '`@clients` has no port on switch ls1'
  ovn-nbctl lsp-add ls1 near -- pg-set-ports clients far near
  run -0 apply
}

@test "missing ports are refused, and unmanaged ones are accepted" {
  strict
  apply
  gateway sandbox
  add '[switches.ls1.ports.up]' 'type = "router"' 'addresses = ["router"]' 'options = { router-port = "their-port" }'
  add '[routers.edge.nat.vm]' 'type = "dnat_and_snat"' 'external-ip = "203.0.113.9"' 'logical-ip = "172.16.255.9"' \
    'external-mac = "02:cb:00:71:00:09"' 'logical-port = "their-vm"'
  add '[routers.edge.ports.link]' 'networks = ["10.255.0.1/30"]' 'peer = "their-link"'
  run -3 kiln plan
  shows 'router port `their-port` is in neither the configuration nor the database'
  shows 'switch port `their-vm` is in neither the configuration nor the database'
  ovn-nbctl lsp-add ls1 their-vm -- lr-add theirs -- lrp-add theirs their-port 02:00:00:00:00:71 172.16.255.254/24
  run ! apply # the other side may wait for this one, so the rows are written
  [ "$(grep -c 'unknown-port' <<< "$output")" = 1 ]
  shows "\`their-link\` is in neither the configuration nor the database, so the port drops all packets ($(at '^peer'))"
  ovn-nbctl lrp-add theirs their-link 02:00:00:00:00:72 10.255.0.2/30 peer=edge-link
  eventually 60 healthy
  run -0 kiln plan
  [[ $output != *warning* ]]
}

# bats test_tags=smoke
@test "a gateway on an unknown chassis fails, and status and report show the active one" {
  gateway sandbx
  add '[load-balancers.web.vips]' '"203.0.113.80:80" = "172.16.255.11:80,172.16.255.22:80"' '[routers.edge]' 'load-balancers = ["web"]'
  run ! apply
  reported "the gateway is unbound, because there is no chassis sandbx ($(at '^ha-chassis-group'))"
  shows 'did you mean `sandbox`'
  sed -i 's/"sandbx"/"sandbox"/' "$file"
  run -0 apply
  plug ls1-vm1
  run -0 kiln status
  shows "edge edge-out sandbox sandbox"
  shows "203.0.113.80:80 tcp web 172.16.255.11:80, 172.16.255.22:80 edge"
  shows "Ports that are down PORT WORKLOAD DEFINED AT ls1-vm2 - $(at 'ports.vm2') "
  [ "$(kiln status --json | field routers.0.chassis)" = sandbox ]
  run -0 kiln report
  shows "<td>edge</td><td>edge-out</td><td>sandbox</td>*<td>203.0.113.80:80</td>*<td>ls1-vm2</td>"
}

@test "a gateway that its chassis has released is reported, also without the southbound database" {
  export one_way=1 # each apply waits for the paused chassis
  gateway sandbox
  run -0 apply
  ovn-appctl -t ovn-controller debug/pause
  ovn-sbctl clear Port_Binding cr-edge-out chassis
  ovn-nbctl --wait=sb sync
  reported "the gateway is unbound: chassis sandbox has not claimed it ($(at '^ha-chassis-group'))"
  without_southbound
  reported "the gateway is unbound: chassis sandbox has not claimed it"
  ovn-appctl -t ovn-controller debug/resume
  eventually 60 healthy
}

@test "a gateway router and a physnet are unknown without the southbound database" {
  add '[routers.edge]' 'options = { chassis = "sandbox" }' '[routers.edge.ports.out]' 'switch = "outside"' 'networks = ["203.0.113.2/24"]'
  localnet
  map_physnet public
  eventually 60 apply
  healthy
  without_southbound
  run -0 kiln status
  shows "kiln cannot check gateway router edge, physnet public: add a ?southbound? table*some parts were not checked"
  run -1 kiln doctor
  shows "UNKNOWN*cannot check gateway router edge"
  printf '[southbound]\nremote = "unix:%s/nothing.sock"\n' "$PWD" >> "$file"
  run -2 kiln plan --detailed-exitcode
  shows "gateways and physnets cannot be checked"
}

@test "an unmapped physnet and an unknown requested chassis are reported" {
  gateway sandbox
  localnet
  add '[switches.ls1.ports.vm1.options]' 'requested-chassis = "elsewhere"'
  run ! apply
  reported "physnet public is not mapped to a bridge on sandbox, so packets to that network are dropped ($(at network_name))"
  shows "the port cannot be bound, because there is no chassis elsewhere"
  sed -i 's/"elsewhere"/"sandbox"/' "$file"
  map_physnet public
  eventually 60 apply
  healthy
}

@test "--sandbox ignores gateways and physnets, and fails on rejected rows until they are corrected" {
  strict
  gateway n1
  localnet
  acl 'outport == @db && ip4.src == $blocked'
  run ! apply --sandbox
  reported "OVN ignores the whole ACL ($(at '^match'))" --sandbox
  add '[address-sets.blocked]'
  run -0 apply --sandbox
  plug ls1-vm1
  add '[routers.edge.ports.six]' 'switch = "ls1"' 'networks = ["fd00:1::1/64"]' 'ipv6-ra-configs = { address_mode = "slaac", rdnss = "nonsense" }'
  run ! apply --sandbox
  shows "router solicitations get no reply"
  reported "ovn-controller cannot parse the options*($(at '^ipv6-ra-configs'))" --sandbox
  sed -i 's/"nonsense"/"fd00:1::53"/' "$file"
  run -0 apply --sandbox
  grep -q 'error parsing actions' "$(dirname "${OVN_NB_DB#unix:}")/ovn-controller.log"
  kiln plan --detailed-exitcode --sandbox
  kiln status --sandbox
}

@test "an unmanaged ACL that overrides a managed drop is reported, and is drift with exclusive" {
  acl 'outport == @db && ip'
  apply
  ovn-nbctl lsp-add ls1 theirs -- pg-add their_group theirs -- acl-add their_group to-lport 3000 'outport == @their_group && ip' allow \
    -- acl-add ls1 to-lport 900 ip4 allow -- acl-add ls1 from-lport 2000 ip4 allow
  healthy
  ovn-nbctl acl-add db to-lport 2000 'tcp.dst == 22' allow-related
  reported "an unmanaged ACL on port group db allows traffic that this ACL would drop: allow-related, priority 2000, to-lport, tcp.dst == 22 ($(at acls.block))"
  sed -i 's/^\[port-groups.db\]/&\nexclusive = true/' "$file"
  run -2 kiln plan --detailed-exitcode
  shows "Admits more traffic:*port group db*unmanaged ACLs*tcp.dst == 22"
  [[ $output != *"Health problems"* ]]
  run -0 apply
  [ "$(ovn-nbctl acl-list db | wc -l) $(ovn-nbctl acl-list ls1 | wc -l)" = "1 2" ]
  add '[switches.ls1]' 'exclusive = true'
  kiln plan -o saved.plan
  run -0 kiln apply saved.plan
  [ "$(ovn-nbctl acl-list ls1 | wc -l) $(ovn-nbctl acl-list their_group | wc -l)" = "0 1" ]
  assert_converged
}

@test "a plan names the bound ports and the gateways that it deletes" {
  cp "$file" base.toml
  gateway sandbox
  add '[switches.ls1.ports.busy]' '[switches.ls1.ports.idle]'
  apply
  plug ls1-busy
  cp base.toml "$file"
  run -0 kiln plan
  shows "ls1/busy loses its binding: the plan deletes the port"
  shows "router/edge loses its last working gateway: the plan deletes gateway port edge-out of router edge"
  run -0 kiln plan --json
  shows "ls1-busy on sandbox*gateway port edge-out of router edge on sandbox (its last gateway)"
  without_southbound
  [ "$(kiln plan --json | field impacts.0.names.0)" = ls1-busy ]
}

# bats test_tags=extended
@test "a router port without a network is refused where the schema needs one" {
  add '[routers.r.ports.bare]'
  run -0 apply
  kiln sandbox down
  kiln sandbox fetch --ovn 23.03
  kiln sandbox up --ovn 23.03
  run -3 kiln plan --sandbox
  shows "$(at ports.bare):*router port \`r/bare\` has no \`networks\`, but schema 7.0.0 of OVN_Northbound requires at least one"
  add 'networks = ["10.255.0.1/30"]' 'peer = "ls1-vm1"'
  run -3 kiln plan --sandbox
  shows "makes ovn-northd 23.03 abort"
}

# A router with no gateway in the configuration.
plain_router() {
  add '[switches.outside]' '[routers.edge.ports.inside]' 'switch = "ls1"' 'networks = ["172.16.255.1/24"]' \
    '[routers.edge.ports.out]' 'switch = "outside"' 'networks = ["203.0.113.2/24"]'
}
snat() { add '[routers.edge.nat.out]' 'type = "snat"' 'external-ip = "203.0.113.2"' 'logical-ip = "172.16.255.0/24"'; }
no_warnings() {
  for command in "plan --detailed-exitcode" status doctor; do
    # shellcheck disable=SC2086
    run -0 kiln $command
    [[ $output != *warning:* ]]
  done
}

@test "NAT without a configured gateway is decided by the live rows" {
  strict
  plain_router
  apply
  snat
  run -0 kiln validate
  shows needs-unmanaged-part
  problem="router edge has a gateway in neither the configuration nor the database, so its NAT rules translate nothing"
  run -3 apply
  shows "$(at '^external-ip'):*$problem"
  [ -z "$(ovn-nbctl list NAT)" ]
  ovn-nbctl lrp-set-gateway-chassis edge-out sandbox
  run -0 apply
  eventually 60 healthy
  no_warnings
  ovn-nbctl lrp-del-gateway-chassis edge-out sandbox
  reported "$problem ($(at '^external-ip'))"
  shows needs-unmanaged-part
  ovn-nbctl set Logical_Router edge options:chassis=sandbox
  eventually 60 healthy
  no_warnings
  ovn-nbctl remove Logical_Router edge options chassis -- lrp-add edge theirs 02:00:00:00:00:71 198.51.100.2/24 \
    -- lrp-set-gateway-chassis theirs sandbox
  no_warnings
  run -1 kiln test
  shows "nat/edge/out ($(at nat.out))*router edge has no gateway in the sandbox*if it is unmanaged"
}

@test "a gateway that the plan removes does not count, and a new router is written before its gateway" {
  strict
  plain_router
  snat
  run ! apply
  shows "its NAT rules translate nothing ($(at '^external-ip'))"
  [ -n "$(ovn-nbctl lr-nat-list edge)" ]
  cp "$file" base.toml
  add '[routers.edge]' 'options = { chassis = "sandbox" }'
  eventually 60 apply
  cp base.toml "$file"
  run -0 kiln plan
  shows "its NAT rules translate nothing ($(at '^external-ip'))"
}

@test "a policy with next hops of both families is reported" {
  add '[routers.r.ports.p]' 'networks = ["10.7.0.1/24", "fd00::1/64"]' \
    '[routers.r.policies.both]' 'priority = 10' 'match = "ip"' 'action = "reroute"' 'nexthops = ["10.7.0.9", "fd00::9"]'
  run -7 apply
  shows "ovn-northd ignores the policy"
}

@test "a next hop behind an unmanaged router port is decided by the live rows" {
  strict
  plain_router
  apply
  add '[routers.edge.policies.detour]' 'priority = 10' 'match = "ip4.dst == 10.2.0.0/24"' 'action = "reroute"' 'nexthops = ["10.9.0.1"]' \
    '[routers.edge.routes.far]' 'ip-prefix = "10.3.0.0/24"' 'nexthop = "10.9.0.1"'
  run -0 kiln validate
  shows "$(at '^nexthops'):*needs-unmanaged-part*$(at '^nexthop '):*needs-unmanaged-part"
  run -3 apply
  shows "$(at '^nexthops'):*the next hop 10.9.0.1 is in no network of router edge"
  ovn-nbctl lrp-add edge theirs 02:00:00:00:00:71 10.9.0.2/24 peer=hop \
    -- lr-add other -- lrp-add other hop 02:00:00:00:00:72 10.9.0.1/24 peer=theirs -- lrp-add other far 02:00:00:00:00:73 10.3.0.1/24
  run -0 apply
  no_warnings
  ovn-nbctl lrp-del theirs
  reported "ovn-northd ignores the*policy ($(at '^nexthops'))"
  run -1 kiln test
  shows "Rows that OVN rejects:*OVN rejected 2 rows"
}

@test "a deployment with its own databases declares a router with an unmanaged gateway" {
  strict
  sed -i '/^\[northbound\]/,+1d' "$file"
  without_southbound
  add '[ca]' 'passphrase = { env = "P" }' '[nodes.n1]' 'address = "192.0.2.1"'
  plain_router
  snat
  run -3 kiln validate
  shows "nat-without-gateway*partly-managed = true"
  add '[routers.edge]' 'partly-managed = true'
  run -0 kiln validate
  shows needs-unmanaged-part
  run ! apply --sandbox
  shows "its NAT rules translate nothing ($(at '^external-ip'))"
  ovn-nbctl lrp-set-gateway-chassis edge-out sandbox
  run -0 kiln status --sandbox
  [[ $output != *needs-unmanaged-part* ]]
}

@test "status and doctor omit the warning about an address set that exists" {
  acl 'outport == @db && ip4.src == $blocked'
  ovn-nbctl create Address_Set name=blocked addresses=192.0.2.7
  apply
  no_warnings
  ovn-nbctl destroy Address_Set blocked
  run -1 kiln status
  shows unknown-in-match
  run -2 kiln doctor
  shows unknown-in-match
}

@test "without strict, a doubtful row is written with a warning, and reported until it works" {
  acl 'outport == @db && ip4.src == $blocked'
  run -0 kiln plan
  shows "warning:*OVN ignores the whole ACL*unusable-in-ovn"
  run ! apply
  [ -n "$(ovn-nbctl list ACL)" ]
  ovn-nbctl create Address_Set name=blocked addresses=192.0.2.7
  healthy
  ovn-nbctl acl-del db # a drop that works would stay
  sed -i 's/ip4.src == $blocked/ipv4/' "$file"
  run -0 kiln validate
  shows "warning:*bad-match"
  run ! apply
  reported "the match is invalid*OVN ignores the whole ACL ($(at '^match'))"
  run -1 kiln test
}

@test "a gateway set by hand, a link-local next hop and a secured dynamic address apply" {
  sed -i '/^\[northbound\]/,+1d' "$file"
  without_southbound
  add '[ca]' 'passphrase = { env = "P" }' '[nodes.n1]' 'address = "192.0.2.1"'
  plain_router
  apply --sandbox
  ovn-nbctl lrp-set-gateway-chassis edge-out sandbox
  snat
  add '[routers.edge.policies.six]' 'priority = 10' 'match = "ip6"' 'action = "reroute"' 'nexthops = ["fe80::ff:fe00:1"]' \
    '[switches.ls1.other-config]' 'subnet = "172.16.255.0/24"' \
    '[switches.ls1.ports.leased]' 'addresses = ["02:00:00:00:0c:99 dynamic"]' 'port-security = true'
  run -0 apply --sandbox
  shows "warning:*dynamic-port-security"
  [[ $output != *nat-without-gateway* ]]
  kiln status --sandbox
}

@test "errors in logical networks block neither backup, status, history, lock nor renewal" {
  apply
  cp "$file" valid.toml
  add '[switches.ls1.ports.vm3]' 'addresses = [unquoted]'
  run -3 apply
  run -0 kiln backup
  shows "warning:*logical networks*are ignored"
  kiln history
  kiln lock status
  run -1 kiln status
  shows "($(at unquoted))"
  [[ $output != *delete* ]]
  apply --only renew
  kiln plan --only renew -o renew.plan
  kiln apply renew.plan
  cp valid.toml "$file"
  healthy
}
