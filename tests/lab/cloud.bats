#!/usr/bin/env bats
# examples/cloud.toml on real hosts, with real sockets, a DHCP client and DNS queries.
# shellcheck disable=SC2016,SC2154 # Perl programs contain `$`; common.bash sets $file and $root

# bats file_tags=timed
load common

# The physical network is the underlay. The host outside is a namespace on VLAN 100 of n3's bridge. n3 also runs the
# databases and the workloads, so that a gateway's failure takes only `spare` with it.
setup_file() {
  local node
  lab_setup --nodes 3
  the_file
  {
    sed '/^\[nodes\./,/^$/d; /^\[defaults\.node\.bridges/,/^$/d; /^\[\[checks/,$d' "$root/examples/cloud.toml"
    printf '[workloads."web[1-3]"]\nnode = "n3"\nport = "web/web{n}"\n\n'
    printf '[workloads.db1]\nnode = "n3"\nport = "db/db1"\ndhcp = true\n\n'
    printf '[switches.db.ports.spare]\n[workloads.spare]\nnode = "n1"\nport = "db/spare"\n\n'
    printf '[load-balancers.spare]\nrouter = "edge"\nvips."10.0.9.80:443" = "db/spare"\nhealth-check = true\n\n'
    lab toml | sed 's/^\[nodes\.n[12]\.bridges\.br-phys\]$/&\nphysnet = "public"/'
  } > "$file"
  for node in n1 n2; do key "$node" 'services = ["chassis", "switch"]'; done
  key n3 'services = ["central", "chassis", "switch"]'
  deployed
  on n3 sh -ec 'ip netns add outside; ip link add outside0 up type veth peer name eth0 netns outside
    ip -n outside link set eth0 up mtu 1400; ip netns exec outside ethtool -K eth0 tx off
    ip -n outside address add 203.0.113.1/24 dev eth0; ip -n outside route add 10.0.0.0/16 via 203.0.113.2
    ovs-vsctl add-port br-phys outside0 tag=100'
  serve outside 443
  serve db1 5432
  serve spare 443 n1
  for node in web1 web2 web3; do serve "$node" 443; done
}
teardown_file() { lab_teardown; }
setup() { the_file; }

# serve NAMESPACE PORT [NODE]: answers each connection with the namespace's name and the client's address.
serve() {
  on "${3:-n3}" systemd-run --quiet --expand-environment=no --unit "serve-$1" ip netns exec "$1" perl -MIO::Socket::INET -e '$SIG{PIPE} = "IGNORE";
    my @a = @ARGV; my $server = IO::Socket::INET->new(LocalPort => shift @a, Listen => 64, ReuseAddr => 1) or die;
    while (1) { my $client = $server->accept or next; print $client join(" ", @a, $client->peerhost), "\n" }' "$2" "$1"
}
# ask NAMESPACE ADDRESS:PORT [TIMES]: prints the different answers; fails if any connection does.
ask() {
  on n3 ip netns exec "$1" perl -MIO::Socket::INET -e 'my %seen; for (1 .. $ARGV[1]) {
      my $server = IO::Socket::INET->new(PeerAddr => $ARGV[0], Timeout => 3) or die "no connection\n";
      alarm 10; $seen{<$server>} = 1 }
    print join(",", map { s/\n//r } sort keys %seen), "\n"' "$2" "${3:-1}"
}
answers() { [[ $(ask "${@:2}") =~ ^$1$ ]]; }
health_is() { [ "$(kiln status --json | python3 -c 'import json, sys
print(*(state for vip in json.load(sys.stdin)["vips"] for state in vip["health"].values()))')" = "$1" ]; }

@test "a DHCP client gets its address, and names resolve" {
  address=$(on n3 ovn-nbctl lsp-get-addresses db-db1 | cut -d' ' -f2)
  on n3 ip -n db1 address show | grep "inet $address/24 .*dynamic"
  on n3 sh -ec 'for pair in db1:10.0.2.1 web1:10.0.1.1; do
    mkdir -p "/etc/netns/${pair%:*}"; echo "nameserver ${pair#*:}" > "/etc/netns/${pair%:*}/resolv.conf"; done; touch /etc/resolv.conf'
  eventually 60 answers "web2 $address" db1 web2.shop.internal:443
  eventually 60 answers "db1 10.0.1.11" web1 db1.db.internal:5432
}

@test "the cloud works from outside, and admits nothing else" {
  eventually 90 answers "web1 203.0.113.1" outside 203.0.113.11:443
  eventually 60 answers "web2 203.0.113.1" outside 203.0.113.2:8443
  eventually 60 answers "outside 203.0.113.2" db1 203.0.113.1:443
  eventually 60 answers "outside 203.0.113.11" web1 203.0.113.1:443
  eventually 60 answers "web1 203.0.113.2" db1 203.0.113.11:443
  run ! ask outside 10.0.1.13:443
}

@test "a stopped backend leaves the rotation" {
  eventually 90 health_is "online online online online"
  eventually 60 answers "web1 [^,]*,web2 [^,]*,web3 [^,]*" outside 203.0.113.80:443 40
  on n3 systemctl stop serve-web3
  eventually 90 health_is "online online offline online"
  eventually 60 answers "web1 [^,]*,web2 [^,]*" outside 203.0.113.80:443 40
  eventually 60 answers "web1 [^,]*,web2 [^,]*" db1 203.0.113.80:443 40
}

bfd_sessions_are_up() {
  local node
  for node in n1 n2 n3; do [ "$(on "$node" ovs-appctl bfd/show | grep -c 'Forwarding: true')" = 2 ] || return; done
}

gateway_is() {
  [ "$(on n3 ovn-sbctl get Chassis "$(on n3 ovn-sbctl get Port_Binding cr-edge-uplink chassis)" name)" = "$1" ]
}
replies_exceed() { [ "$(grep -c ' time=' ping.log)" -gt "$1" ]; }

# BFD declares a peer down after three intervals of one second.
@test "after the active gateway loses power, traffic is back within the BFD time and one second" {
  eventually 90 bfd_sessions_are_up
  eventually 60 gateway_is n1
  eventually 60 ping_works n3 db1 203.0.113.1
  on n3 ip netns exec db1 ping -n -i 0.1 203.0.113.1 > ping.log 3>&- &
  pinging=$!
  eventually 30 grep -q ' time=' ping.log
  lab kill n1
  eventually 60 replies_exceed "$(($(grep -c ' time=' ping.log) + 10))"
  eventually 60 answers "web1 203.0.113.1" outside 203.0.113.11:443
  on n3 pkill -INT -x ping
  wait "$pinging" || true
  gap=$(awk 'match($0, /icmp_seq=[0-9]+/) && / time=/ { n = substr($0, RSTART + 9, RLENGTH - 9) + 0
    if (last && n - last - 1 > gap) gap = n - last - 1; last = n } END { print gap + 0 }' ping.log)
  echo "# $gap pings lost, at 10 a second" >&3
  [ "$gap" -gt 0 ]
  [ "$gap" -le 40 ]
}

@test "a backend on the host without power is unknown, although OVN has it online" {
  [ "$(on n3 ovn-sbctl --bare --columns=status find Service_Monitor logical_port=db-spare)" = online ]
  run -1 kiln status
  shows ":443 10.0.9.80:443 unknown"
  shows "VIP 10.0.9.80:443 has no live backend: 1 on a host that may be dead"
  shows "although n1 is unreachable*fix: repair the host, or remove the backend"
  run ! kiln doctor
  shows "WARN load-balancer/spare*VIP 10.0.9.80:443 has no live backend"
}
