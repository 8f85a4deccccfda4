#!/usr/bin/env bats
# `kiln doctor` on the full deployment, with faults that leave the configuration as it should be.
# shellcheck disable=SC2016,SC2154 # scripts for hosts contain `$`; common.bash sets $file

load doctor_trials

state() {
  local node
  on n1 ovsdb-client --no-leader-only dump unix:/run/ovn/ovnnb_db.sock
  for node in n1 n2 n3 n4; do on "$node" ovs-vsctl get open . next_cfg; done
}

@test "a sound deployment passes every trial, and keeps its rows and its traffic" {
  eventually 90 finds_nothing
  state > before
  ping_begins n2 db1 203.0.113.1 3>&-
  run -0 kiln doctor "$file"
  ping_ends n2
  shows "probes arrived through 12 tunnels of 4 chassis"
  shows "5 of 5 guests answered; routers and DHCP servers answered 11 requests"
  shows "2 next hops answer"
  shows "both APIs of 3 servers answered 18 HTTPS requests"
  shows "7 test writes were accepted"
  state | diff before -
}

@test "a small MTU in the switch, a port in another VLAN, and closed ports of the provider and of a relay's source" {
  on_switch ip link set n4-underlay mtu 1400
  on_switch ip link set n1-underlay nomaster
  on n1 nft 'add table inet other; add chain inet other in { type filter hook input priority 5; }
    add rule inet other in iifname eth0 tcp dport { 35357, 16642 } ct state new reject'
  run ! on n4 ip netns exec web1 ping -c 1 -W 1 -M 'do' -s 1372 203.0.113.1
  examine
  on_switch ip link set n4-underlay mtu 1500
  on_switch ip link set n1-underlay master underlay
  on n1 nft delete table inet other
  finds "mtu FAIL n4: packets of 14.. bytes are lost in the tunnels from n4 to n2 and n3 and from n2 and n3 to n4"
  finds "tunnels FAIL n1: tunnel packets are lost from n1 to n2, n3 and n4 and from n2, n3 and n4 to n1"
  finds "provider FAIL n1: a request from n2 to the provider's Identity API"
  finds "ports WARN n1: .*n4 cannot connect to .*16642"
  finds "ports WARN n1: .*inet other.*16642"
}

@test "guests: a lost route, checksum offload, a small host MTU, and a wrong MAC address" {
  on n4 sh -ec 'ip -n web1 route delete default; ip netns exec web2 ethtool -K eth0 tx on; ip link set w-web3 mtu 1300
    ip -n guest link set guest address 02:00:00:00:09:99'
  is_lost n4 outside 198.51.100.11:443
  examine
  on n4 sh -ec 'ip -n web1 route add default via 10.0.1.1; ip netns exec web2 ethtool -K eth0 tx off; ip link set w-web3 mtu 1500
    ip -n guest link set guest address 02:00:00:00:09:11'
  finds "interfaces FAIL port web-web1: workload web1 has no default route through 10.0.1.1"
  finds "interfaces FAIL port web-web2: .*checksum offload"
  finds "interfaces FAIL port web-web3: .*has an MTU of 1300"
  finds "interfaces FAIL port $(cat guest.id): .*uses the MAC address 02:00:00:00:09:99"
}

@test "uplinks: a missing VLAN, a duplicate address, a wrong neighbour entry, and an unmanaged policy" {
  on n4 sh -ec 'ovs-vsctl set port outside200 tag=201; ip -n outside address add 203.0.113.11/32 dev outside100'
  on n1 ovn-nbctl static-mac-binding-add edge-uplink 203.0.113.1 02:00:00:00:de:ad -- lr-policy-add edge 31000 'tcp.dst == 5432' drop
  is_lost n4 outside 198.51.100.11:443
  examine
  on n4 sh -ec 'ovs-vsctl set port outside200 tag=200; ip -n outside address delete 203.0.113.11/32 dev outside100'
  on n1 ovn-nbctl static-mac-binding-del edge-uplink 203.0.113.1 -- lr-policy-del edge 31000
  finds "uplinks FAIL physnet public, VLAN 200: the next hop 198.51.100.1 does not answer ARP probes from n2 and n3"
  finds "uplinks FAIL physnet public, VLAN 100: a host outside OVN .02:00:00:00:01:00. also answers for 203.0.113.11"
  finds "uplinks FAIL physnet public, VLAN 100: .*static MAC binding 02:00:00:00:de:ad"
  finds "overrides WARN .*edge.*drops .tcp.dst == 5432"
}

@test "a wrong ARP entry upstream, offload in an unmanaged guest, old TLS versions, and a provider without file descriptors" {
  on n4 sh -ec 'ip -n outside neighbour replace 203.0.113.11 lladdr 02:00:00:00:de:ad dev outside100; ip netns exec guest ethtool -K guest tx on'
  on n2 sh -ec 'setpriv --reuid kiln-provider --regid kiln-provider --clear-groups prlimit -p "$(systemctl show -P MainPID kiln-provider)" --nofile=8:'
  on n1 ovn-nbctl -- --id=@s create SSL ssl_protocols=TLSv1.1 -- set NB_Global . ssl=@s
  is_lost n4 outside 203.0.113.11:443
  examine
  on n1 ovn-nbctl --db=unix:/run/ovn/ovnnb_db.sock --no-leader-only set SSL . 'ssl_protocols="TLSv1.2,TLSv1.3"'
  on n4 sh -ec 'ip -n outside neighbour delete 203.0.113.11 dev outside100; ip netns exec guest ethtool -K guest tx off'
  on n2 systemctl restart kiln-provider
  finds "uplinks FAIL .*the next hop 203.0.113.1 uses the wrong MAC address 02:00:00:00:de:ad for 203.0.113.11"
  finds "interfaces FAIL port $(cat guest.id): .*checksum offload"
  finds "units FAIL n2: kiln-provider.service has .* open files, and its limit is 8"
  finds "tls FAIL .*the SSL row of OVN_Northbound has ssl_protocols=TLSv1.1"
  eventually 60 provider_writes n2
  on n1 ovn-nbctl del-ssl
}

@test "a wide netmask, a load balancer on a guest's address, a routing rule, a changed file and an old OpenFlow version" {
  on n4 ip -n web1 address add 10.0.1.11/16 dev eth0
  on n1 sh -ec 'ovn-nbctl lb-add old 10.0.1.12:443 10.0.1.99:443 -- ls-lb-add db old
    ip rule add pref 100 ipproto tcp sport 9696 blackhole; ovs-vsctl set Bridge br-int protocols=OpenFlow10
    cp /etc/kiln/provider/secret-user-admin /root/; echo other > /etc/kiln/provider/secret-user-admin'
  examine
  on n4 ip -n web1 address delete 10.0.1.11/16 dev eth0
  on n1 sh -ec 'ovn-nbctl lb-del old; ip rule delete pref 100; ovs-vsctl clear Bridge br-int protocols
    cat /root/secret-user-admin > /etc/kiln/provider/secret-user-admin'
  finds "interfaces WARN port web-web1: .*takes 10.0.0.0/16 for its own link"
  finds "overrides WARN .*takes the traffic for 10.0.1.12:443"
  finds "provider FAIL n1: .*routing rule .*sport 9696 blackhole"
  finds "datapath FAIL n1: br-int has protocols=.OpenFlow10."
  finds "plan WARN .*provider/n1 differs in .*secret-user-admin"
}

@test "a restricted NAT rule, a static MAC entry, a rewritten port, and a provider that cannot start" {
  rule=$(on n1 ovn-nbctl --bare --columns=_uuid find NAT external_ip=203.0.113.11)
  on n1 ovn-nbctl -- --id=@s create Address_Set name=partners -- set NAT "$rule" allowed_ext_ips=@s
  for node in n2 n3; do on "$node" ovs-appctl fdb/add br-phys br-phys 200 02:00:00:00:02:00; done
  on n3 nft 'add table inet old; add chain inet old p { type filter hook prerouting priority -300; }
    add rule inet old p tcp dport 35357 tcp dport set 5000'
  on n2 sh -c 'chmod 700 /etc/kiln/provider; systemctl restart kiln-provider'
  examine
  on n1 ovn-nbctl clear NAT "$rule" allowed_ext_ips -- destroy Address_Set partners
  for node in n2 n3; do on "$node" ovs-appctl fdb/del br-phys 200 02:00:00:00:02:00; done
  on n3 nft delete table inet old
  on n2 sh -c 'chmod 755 /etc/kiln/provider; systemctl restart kiln-provider'
  finds "overrides WARN .*allowed-ext-ips. was set outside kiln"
  finds "uplinks WARN physnet public, VLAN 200: .*static MAC entry for 02:00:00:00:02:00"
  finds "provider FAIL n3: .*tcp dport set 5000"
  finds "units FAIL n2: kiln-provider.service has crashed or cannot start.*Permission denied"
}

@test "a next hop that ignores ARP probes is tested in the router's name" {
  on n4 ip netns exec outside nft 'add table arp strict; add chain arp strict in { type filter hook input priority 0; }
    add rule arp strict in arp saddr ip 0.0.0.0 drop'
  run kiln doctor "$file"
  on n4 ip netns exec outside nft delete table arp strict
  shows "PASS uplinks"
  shows "203.0.113.1 answers its router but ignores probes"
}

@test "datapaths: added and deleted flows, deleted groups, and a full conntrack table" {
  on n3 sh -ec 'ovs-ofctl -O OpenFlow15 add-flow br-int table=8,tcp,actions=drop; ovs-ofctl -O OpenFlow15 del-groups br-int'
  on n2 ovs-ofctl del-flows br-int table=65
  on n4 ovs-appctl dpctl/ct-set-maxconns 1
  is_lost n2 db1 203.0.113.1:443
  examine
  on n4 ovs-appctl dpctl/ct-set-maxconns 3000000
  for node in n2 n3; do on "$node" sh -c 'ovn-appctl -t ovn-controller exit --restart; systemctl restart ovn-controller'; done
  finds "datapath FAIL n3: br-int has a flow that ovn-controller did not install: table=8.*tcp actions=drop"
  finds "datapath FAIL n3: br-int lacks an OpenFlow group"
  finds "datapath WARN n2: another program changed the flows of br-int"
  finds "interfaces FAIL port db-db1: no answer from the router 10.0.2.1.*table 65: No match"
  finds "datapath .... n4: conntrack has .* whose limit is 1;"
  eventually 90 finds_nothing
}

@test "a router that has no flows on a node is found without the log" {
  key=$(on n1 ovn-sbctl --bare --columns=tunnel_key find Datapath_Binding external_ids:name=edge)
  on n2 sh -ec 'ovs-appctl vlog/set connmgr:file:warn; ovs-ofctl -O OpenFlow15 del-flows br-int "metadata=$0"' "$key"
  is_lost n2 db1 203.0.113.1:443
  examine
  on n2 sh -c 'ovs-appctl vlog/set connmgr:file:info; ovn-appctl -t ovn-controller exit --restart; systemctl restart ovn-controller'
  finds "interfaces FAIL port db-db1: no answer from the router 10.0.2.1.*No match"
  finds "datapath WARN n2: the module connmgr of ovs-vswitchd logs too little"
  eventually 90 finds_nothing
}

@test "an ACL that logs or rejects the requests of a guest is no fault" {
  on n1 ovn-nbctl --id=@a create ACL direction=from-lport priority=32000 match=udp action=drop log=true external_ids:kiln-meant=true \
    -- --id=@b create ACL direction=from-lport priority=32000 match=icmp4 action=reject external_ids:kiln-meant=true \
    -- add Logical_Switch db acls @a @b
  on n1 ovn-nbctl --wait=hv sync
  run kiln doctor "$file"
  for match in udp icmp4; do on n1 ovn-nbctl --type=switch acl-del db from-lport 32000 "$match"; done
  [ "$status" = 0 ]
  shows "drops requests to DHCP: w-db1 on n2"
  shows "drops pings to the router 10.0.2.1 or their replies: w-db1 on n2"
}

@test "an unmanaged guest without its address or iface-id, and a next hop with less than the uplink's MTU" {
  on n4 sh -ec 'ip -n guest address flush dev guest; ip -n outside link set outside100 mtu 1420
    ip link add stray up type veth peer name stray-peer; ip link set stray-peer up; ovs-vsctl add-port br-int stray'
  mtu=$(on n1 ovn-nbctl get Logical_Router_Port edge-uplink options:gateway_mtu)
  on n1 ovn-nbctl set Logical_Router_Port edge-uplink options:gateway_mtu=1500
  examine
  on n1 ovn-nbctl set Logical_Router_Port edge-uplink "options:gateway_mtu=$mtu"
  on n4 sh -ec 'ip -n guest address add 10.9.0.11/24 dev guest; ip -n guest route add default via 10.9.0.1
    ip -n outside link set outside100 mtu 1500; ovs-vsctl del-port stray; ip link delete stray'
  finds "interfaces WARN port $(cat guest.id): .*does not have the address 10.9.0.11"
  finds "iface-ids WARN n4: stray is on br-int, but has no iface-id"
  finds "uplinks WARN physnet public, VLAN 100: .*none that needs an MTU of 1500"
}

@test "rows that other software added or changed, a route to nobody, and a disabled router" {
  router=$(api n2 GET 'routers?name=tenant' | field routers.0.id)
  api n2 PUT "routers/$router" '{"router": {"routes": [{"destination": "198.51.100.0/25", "nexthop": "10.9.0.250"}]}}'
  on n1 ovn-nbctl set Logical_Router_Port edge-web options:gateway_mtu=40 -- set Logical_Router edge options:lb_force_snat_ip=192.0.2.9 \
    -- lrp-add edge stray 02:00:00:00:0f:01 10.0.2.2/25 \
    -- lsp-add db stray-net -- lsp-set-type stray-net localnet -- lsp-set-options stray-net network_name=public \
    -- --id=@d create DNS records:web1.shop.internal=192.0.2.9 -- add Logical_Switch web dns_records @d
  examine
  dns=$(on n1 ovn-nbctl --bare --columns=_uuid find DNS records:web1.shop.internal=192.0.2.9)
  on n1 ovn-nbctl remove Logical_Router_Port edge-web options gateway_mtu -- remove Logical_Router edge options lb_force_snat_ip \
    -- lrp-del stray -- lsp-del stray-net -- destroy DNS "$dns"
  api n2 PUT "routers/$router" '{"router": {"routes": [], "admin_state_up": false}}'
  run kiln doctor "$file"
  api n2 PUT "routers/$router" '{"router": {"admin_state_up": true}}'
  finds "works WARN router .tenant.*next hop 10.9.0.250, which no other enabled port has"
  finds "overrides WARN router port .edge/web.: options:gateway_mtu=40 was set outside kiln"
  finds "overrides WARN router .edge.: options:lb_force_snat_ip=192.0.2.9"
  finds "overrides WARN router .edge.: .*stray.*takes traffic from the network 10.0.2.0/24"
  finds "overrides WARN switch .db.: .*stray-net.*instead of the tunnels"
  finds "overrides WARN switch .web.: .*has 192.0.2.9 for web1.shop.internal"
  shows "admin_state_up is false for it or its network: router ?tenant"
  eventually 90 finds_nothing
}

@test "causes on a host: a route over another link, an IPsec policy, a drop-in and a program that cannot be run" {
  on n4 sh -ec 'ip link add other0 up type veth peer name other1; ip address add 172.17.0.1/16 dev other0; ip route add "$0" dev other0' "$(address n1)"
  on n3 ip xfrm policy add src 0.0.0.0/0 dst 0.0.0.0/0 proto tcp sport 9696 dir out action block
  on n3 sh -ec 'chmod -x /usr/bin/ovn-northd; mkdir -p /run/systemd/system/kiln-relay.service.d
    printf "[Service]\nTasksMax=900\nEnvironment=A=1 \\\\\nKEY=secret\n" > /run/systemd/system/kiln-relay.service.d/site.conf; systemctl daemon-reload'
  examine
  on n4 ip link delete other0
  on n3 sh -ec 'ip xfrm policy flush; chmod +x /usr/bin/ovn-northd; rm -r /run/systemd/system/kiln-relay.service.d; systemctl daemon-reload'
  finds "ports WARN n4: .*the route is $(address n1) dev other0"
  finds "provider FAIL n3: .*IPsec policy .*sport 9696"
  finds "provider FAIL n3: .*ovn-northd cannot be run: Permission denied"
  finds "provider FAIL n3: .*site.conf sets TasksMax=900, Environment(;|$)"
  eventually 90 finds_nothing
}

@test "a small MTU towards a node, a deleted socket, a job that stops a daemon, and a container bridge in a guest" {
  on n4 sh -ec 'rm /run/openvswitch/br-int.snoop
    mkdir -p /etc/cron.d; echo "0 4 * * * root systemctl stop ovn-controller" > /etc/cron.d/drain
    ip -n web1 link add docker0 up type veth peer name docker1; ip -n web1 address add 10.0.2.1/24 dev docker0'
  on_switch ip link set n3-mgmt mtu 1000
  examine
  on_switch ip link set n3-mgmt mtu 1500
  on n4 sh -ec 'rm /etc/cron.d/drain; ip -n web1 link delete docker0; systemctl restart ovs-vswitchd'
  finds "hosts UNKNOWN n3: .*answers small pings, but none of 1500 bytes"
  finds "units FAIL n4: the socket .*br-int.snoop was deleted"
  finds "units FAIL n4: .*/etc/cron.d/drain stops or restarts a daemon"
  finds "interfaces WARN port web-web1: workload web1 sends 10.0.2.0/24 to its link docker0"
  eventually 120 finds_nothing
}

@test "a redirect of all connections, a cloned MAC address, a changed file, a bridged guest and a closed port" {
  mac=$(on n2 cat /sys/class/net/br-phys/address) own=$(on n1 cat /sys/class/net/br-phys/address)
  group=$(api n2 GET "ports/$(cat guest.id)" | field port.security_groups.0)
  api n2 PUT "ports/$(cat guest.id)" '{"port": {"security_groups": ["'"$(api_create n2 security_group '"name": "closed"')"'"]}}'
  on n1 sh -ec 'ovs-vsctl set Bridge br-phys "other_config:hwaddr=\"$0\""' "$mac"
  on n4 sh -ec 'ip -n web2 link add br0 up type bridge; ip -n web2 link set eth0 master br0; echo > /etc/site.conf
    nft "add table ip mesh; add chain ip mesh out { type nat hook output priority -100; }; add rule ip mesh out meta l4proto tcp redirect to 15001"'
  run kiln doctor "$file"
  on n1 sh -ec 'ovs-vsctl set Bridge br-phys "other_config:hwaddr=\"$0\""; ovs-vsctl remove Bridge br-phys other_config hwaddr' "$own"
  on n4 sh -ec 'ip -n web2 link delete br0; rm /etc/site.conf; nft delete table ip mesh'
  api n2 PUT "ports/$(cat guest.id)" '{"port": {"security_groups": ["'"$group"'"]}}'
  shows "table ?ip mesh? has *redirect to :15001"
  shows "has the MAC address $mac, as does that of n1"
  shows "/etc/site.conf was changed at"
  shows "workload web2 has 10.0.1.0/24 on eth0, which is a port of a bridge"
  shows "security groups admit nothing from outside: port ?guest"
  eventually 120 finds_nothing
}

@test "a host name that RBAC refuses is reported with the logged reason, and apply repairs the row" {
  on n4 ovs-vsctl set open . external_ids:hostname=n4.example.net
  examine
  finds "transactions FAIL n4: the database rejects the transactions of ovn-controller.*RBAC rules.*Chassis"
  run -0 apply
  [ "$(on n1 ovn-sbctl get Chassis n4 hostname)" = n4.example.net ]
  eventually 90 finds_nothing
}

@test "a remote chassis is not stale, and IPsec on the userspace datapath is clear text" {
  on n1 ovn-sbctl chassis-add far geneve "$(address n1 | sed 's/[0-9]*$/200/')" -- set Chassis far hostname=n1 other_config:is-remote=true
  run -0 kiln status "$file"
  run -0 kiln doctor "$file"
  shows "does not manage or test the interconnect to the remote chassis far"
  on n1 ovn-sbctl chassis-del far
  on n1 ovn-nbctl set NB_Global . ipsec=true
  examine
  run -1 kiln status "$file"
  on n1 ovn-nbctl set NB_Global . ipsec=false
  shows "tunnels carry clear text"
  finds "ipsec FAIL n1: .*the userspace datapath bypasses IPsec"
}

refuses_flows() { kiln status "$file" | tr -s '\n ' '  ' | grep -q 'refuses the flows of ovn-controller.*OFPFMFC_TABLE_FULL'; }

@test "a chassis whose flow table is full is unhealthy until its flows are accepted" {
  # ovn-controller replaces the settings of table 0.
  on n4 ovs-vsctl -- --id=@t create Flow_Table flow_limit=3 overflow_policy=refuse -- set Bridge br-int flow_tables:65=@t
  on n4 systemctl restart ovn-controller
  eventually 60 refuses_flows
  on n4 sh -ec 'ovs-vsctl remove Bridge br-int flow_tables 65; systemctl restart ovn-controller'
  eventually 90 finds_nothing
  traffic_works
  assert_converged
}
