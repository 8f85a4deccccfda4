# shellcheck shell=bash disable=SC2016,SC2154
#
# OVN 25.03: two gateway nodes, with BIRD and with FRR, each with a link to each of two peers. The sessions have default
# settings until the scenario about filters.

# shellcheck source=common.bash
load common
load bgp

setup_file() {
  lab_setup --nodes 1
  lab up --nodes 3 --kernel
  example
  cp "$file" example.toml
  sed -i '/^import = /d; /^max-prefixes = /d' "$file"
}
teardown_file() { lab_teardown; }
setup() { the_file; }

@test "what cannot be is refused, with the reason" {
  cp "$file" good.toml
  key n1 'bgp = { interfaces = ["eth0", "eth9"], vrf = 77 }'
  on n1 ip route add blackhole 10.9.9.9 table 77
  printf '[central]\nrbac = true\n' >> "$file"
  run -3 kiln plan "$file"
  mv good.toml "$file"
  shows '`eth0` carries kiln*s SSH connection to n1'
  shows 'n1 has no interface `eth9`'
  shows "routing table 77 on n1 is in use"
  shows "prevents a chassis from writing the routes that it learns"
}

@test "from a cold start addresses go to both peers, default routes come from both, and packets follow" {
  on n2 sh -c 'systemctl start openvswitch-switch; ovs-vsctl set open . external_ids:ovn-bridge-mappings=theirs:br-theirs'
  on n2 cat /etc/bird/bird.conf > former.conf
  kiln plan "$file" -v -o first.plan > plan.log
  run -0 apply -v --json-into report.json
  for peer in n91 n92; do for address in 203.0.113.{1,11,80}; do eventually 60 ways "$peer" "$address" 2; done; done
  carries
  [ "$(on n1 ovn-sbctl --bare --columns=ip_prefix list Learned_Route | grep . | LC_ALL=C sort | uniq -c | xargs)" = "4 0.0.0.0/0 4 ::/0" ]
  run -0 kiln status "$file"
  shows "n2 eth3 fe80::92 Established*n3 eth2 fe80::91 Established*n2 4210000000 3 2 2 n3 4210000001 3 2 2"
  assert_converged
}

@test "a restarted daemon advertises the addresses that the other gateway advertises too" {
  on n2 systemctl stop bird
  for peer in n91 n92; do eventually 30 ways "$peer" 203.0.113.11 1; done
  on n2 systemctl start bird
  for peer in n91 n92; do eventually 60 ways "$peer" 203.0.113.11 2; done
  run -1 on n2 sh -c 'ip route show vrf kilnvrf proto bird | grep ^203'
}

links() { on n2 sh -ec "ip link set eth2 $1; ip link set eth3 $1"; }
# The deadline is far below the 120 s for which a graceful restart helper would keep the routes.
cut_off() {
  links down
  eventually 30 answers
}

# Neither end sees the carrier go, so this is the slowest case: both wait for the hold time.
@test "egress moves to the other gateway when the active one loses all sessions" {
  costs "silent loss of all sessions" cut_off
  lost_pings > lost-unnumbered
  carries
  run -1 kiln status "$file"
  shows "n2 4210000000 0 0 0 n3 4210000001 3 2 2"
  links up
  eventually 90 all_well
}

@test "the password is in the daemon's file, and nowhere else" {
  run -1 grep -rl "$KILN_BGP_PASSWORD" .
  [ "$(on n2 grep -rls "$KILN_BGP_PASSWORD" /etc /var/log /var/lib/kiln)" = /etc/bird/bird.conf ]
  [ "$(on n3 grep -rls "$KILN_BGP_PASSWORD" /etc /var/log /var/lib/kiln)" = /etc/frr/frr.conf ]
  KILN_BGP_PASSWORD='a b' run -0 all_well
  shows 'the BGP password is neither compared nor changed'
}

@test "doctor tells of the sessions, and import writes a file that changes nothing" {
  run kiln doctor "$file"
  shows "BGP is up on n2 and n3 (2 sessions, 3 advertised, 2 learned, 2 by ECMP)"
  [[ $output != *@(next hop|-brg)* ]]
  run kiln doctor "$file" --format=prometheus
  [ "$(grep -c '^kiln_doctor_bgp_session_up{.*peer=""} 1$' <<< "$output")" = 4 ]
  shows 'bgp_advertised_routes{*node="n2"} 3 *bgp_learned_routes{*node="n2"} 2 '
  kiln import --ssh-known-hosts "$(lab path)/known_hosts" --ssh-identity "$(lab path)/key" \
    --host "$(address n1)" --host "$(address n2)" --host "$(address n3)" imported.toml
  grep -x 'asn = 4210000001' imported.toml
  run -0 kiln plan imported.toml --detailed-exitcode
}

@test "nodes change their daemons one after the other" {
  sed 's/, daemon = "frr"//; t; s/^bgp = {/& daemon = "frr",/' "$file" > swapped.toml
  run -0 kiln explain bgp-daemon/n3/frr:release swapped.toml
  shows "after bgp-daemon/n2/frr:configure"
}

learned() { on "$1" ip route show vrf kilnvrf | grep "^$2"; }
tells() { run kiln status "$file"; shows "$1"; }

@test "a foreign prefix is not taken, none goes on to the other peer, and too many end the session" {
  cp example.toml "$file"
  run -0 apply
  eventually 60 all_well
  at_peer n91 'address-family ipv4' 'network 10.98.0.0/24' 'network 10.99.1.0/24'
  for node in n2 n3; do
    eventually 30 learned "$node" 10.99.1
    run ! learned "$node" 10.98
  done
  [ "$(on n92 vtysh -c 'show bgp ipv4 unicast summary json' | field peers.eth12.pfxRcd)" = 3 ]
  at_peer n91 'address-family ipv4' 'network 10.99.'{2..5}.0/24
  eventually 60 tells "birdc enable all*clear bgp vrf kilnvrf"
  at_peer n91 'address-family ipv4' 'no network 10.99.'{1..5}.0/24
  on n2 birdc enable all
  on n3 vtysh -c 'clear bgp vrf kilnvrf *'
  eventually 90 all_well
}

@test "each piece that is changed by hand is drift" {
  on n2 sh -ec 'birdc disable kiln_eth3; echo "debug protocols off;" >> /etc/bird/bird.conf; ip link delete kilnvrf
    ovs-vsctl del-port veth2-brg; birdc disable kernel4; sed -i "s/password /& /" /etc/bird/bird.conf'
  on n3 sh -ec 'vtysh -c configure -c "ip prefix-list import seq 1 permit any"; ip rule delete priority 1000'
  on n1 ovn-nbctl lr-nat-del r1 dnat_and_snat -- set Load_Balancer web protocol=udp
  run -0 changes
  for told in 'n2/bird /etc/bird/bird.conf' 'n2/bird session on veth3-bgp disabled' 'vrf/n2 table' 'vrf/n2 veth2-bgp' \
    'n2/bird runs with' 'bgp-ports/n2 veth2-brg' 'n3/frr runs with' 'vrf/n3 rule' nat/r1/vm1 'web protocol udp'; do shows "$told"; done
  [[ $output != *canary* ]]
  run -0 apply --allow-loss 203.0.113.80 # the VIP for UDP, which the edit has created
  run -1 on n2 sh -c 'grep canary /etc/bird/bird.conf.kiln-edited-*'
  on n2 sh -c 'grep "debug protocols" /etc/bird/bird.conf.kiln-edited-* && rm /etc/bird/bird.conf.kiln-edited-*'
  carries
  assert_converged
}

@test "the other node carries all while the gateway is in maintenance, or loses its power" {
  key n2 'state = "maintenance"'
  costs maintenance apply
  ways n91 203.0.113.11 1
  key n2 'state = "present"'
  run -0 apply
  costs "power cut" lab kill n2
  carries
  lab start n2
  eventually 120 all_well
}

# received PEER FAMILY COUNTS: the numbers of prefixes from the sessions that carry this family.
received() {
  [ "$(on "$1" vtysh -c "show bgp $2 unicast summary" | awk '$3 ~ /^6500[23]$/ && $10 != "NoNeg" { print $10 }' | xargs)" = "$3" ]
}

has_mac_bindings() { # NODE ADDRESS...
  local ip
  for ip in "${@:2}"; do on n1 ovn-sbctl --bare --columns=logical_port find MAC_Binding "ip=\"$ip\"" | grep "^bgp.$1" || return; done
}

routes_of_frr() { on n3 sh -ec 'for family in -4 -6; do ip "$family" route show vrf kilnvrf proto bgp; done'; }

@test "numbered peers exchange routes of both families with both daemons, and import finds them" {
  run -0 routes_of_frr
  shows nhid
  cp "$file" unnumbered.toml
  number_links
  run -0 apply
  for peer in n91 n92; do
    eventually 60 received "$peer" ipv4 "4 4"
    eventually 60 received "$peer" ipv6 "1 1"
  done
  # BIRD uses the peers' global addresses as IPv6 next hops, and FRR their link-local ones. Nothing that the unnumbered
  # sessions have left may help to resolve them.
  on n3 ip neighbour flush to fe80::/10
  on n1 ovn-sbctl --all destroy MAC_Binding
  for node in n2 n3; do on "$node" systemctl restart kiln-bgp-links; done
  eventually 60 has_mac_bindings n2 2001:db8:{1,2}:2::1
  eventually 60 has_mac_bindings n3 fe80::9{1,2}
  carries
  eventually 30 answers_over_ipv6
  [ "$(on n1 ovn-sbctl --bare --columns=ip_prefix list Learned_Route | grep . | LC_ALL=C sort | uniq -c | xargs)" = "4 0.0.0.0/0 4 ::/0" ]
  [ "$(on n1 ovn-nbctl get Logical_Router_Port bgp.n2.eth2 ipv6_ra_configs)" = "{}" ]
  # systemd-networkd deletes the kernel's next-hop objects, so no route may use one. A restart of FRR can leave unused ones.
  run -0 routes_of_frr
  [[ $output != *nhid* ]]
  on n3 ip nexthop flush
  run -0 routes_of_frr
  [ "$(grep -c 'nexthop via' <<< "$output")" = 4 ]
  run -0 kiln status "$file"
  shows "n2 eth2 10.1.2.0 Established*n3 eth3 2001:db8:2:3::1 Established*n2 65002 5 2 2 n3 65003 5 2 2"
  kiln import --ssh-known-hosts "$(lab path)/known_hosts" --ssh-identity "$(lab path)/key" \
    --host "$(address n1)" --host "$(address n2)" --host "$(address n3)" imported-numbered.toml
  run -0 kiln plan imported-numbered.toml --detailed-exitcode
  assert_converged
}

@test "a lost gateway costs no more traffic with numbered peers" {
  costs "silent loss of all numbered sessions" cut_off
  # Either loss varies by a keepalive interval (30 pings), and by OVN's reaction time.
  [ "$(lost_pings)" -le $(($(< lost-unnumbered) + 50)) ]
  eventually 30 answers_over_ipv6
  eventually 30 tells "the BGP session with 2001:db8:2:2::1 on eth3 is not established"
  links up
}

all_bfd_is_up() { [ "$(kiln status "$file" --json | grep -Ec '"bfd": ?"Up"')" = 8 ]; }

@test "each numbered session has BFD, and a removed address is restored" {
  for peer in n91 n92; do enable_bfd "$peer"; done
  sed -i 's/^\[bgp\]/&\nbfd = true/' "$file"
  on n2 ip address delete 10.1.2.1/31 dev veth2-bgp
  run -0 apply
  eventually 60 all_bfd_is_up
  run kiln doctor "$file"
  shows "BGP is up on n2 and n3 (4 sessions, 4 with BFD,"
  [[ $output != *"the next hop"* ]]
}

@test "without the key nothing is left but a rule, and what others have" {
  cp unnumbered.toml "$file"
  sed -i '/^bgp = {/d; /^\[\[routers.r1.uplink/,/^$/d; /^\[routers.r1.nat/,/^$/d; /^load-balancers = /d; /^\[load-balancers/,/^$/d' "$file"
  run -4 apply --allow-delete 100
  shows "router/r1 loses"
  run -0 apply --allow-delete 100 --allow-loss router/r1 --allow-loss '203.0.113.*'
  for node in n2 n3; do
    run -0 on "$node" sh -c 'ip -br link; ip route show table all; ovs-vsctl show; ovs-vsctl get open . external_ids
      ls -R /etc/kiln /etc/bird /etc/frr /etc/systemd/system; pgrep -l "bird|zebra"; true'
    run -1 grep -E 'bgp|vrf|br-eth|blackhole|\.kiln|\.was|[0-9] (bird|zebra)' <<< "$output"
  done
  [ "$(on n2 ovs-vsctl get open . external_ids:ovn-bridge-mappings)" = '"theirs:br-theirs"' ]
  on n2 cat /etc/bird/bird.conf | cmp - former.conf
  [[ $(on n1 ovn-nbctl show) != *@(bgp|uplink)* ]]
  assert_converged
}
