#!/usr/bin/env bats
# examples/cloud.toml with its two gateways on virtual machines: Debian's kernel carries the traffic, and judges `kiln test`.
# shellcheck disable=SC2016,SC2154 # Perl programs contain `$`; common.bash sets $file and $root

load ../lab/common

# The gateways n1 and n2 also have most workloads. The container n3 has the databases, the host outside on VLAN 100, and web2:
# OVN runs BFD only to chassis with a workload, and the standby gateway needs a peer that survives.
setup_file() {
  local node
  export XDG_CACHE_HOME=$root/build/cache # the runner fetches OVN for the sandbox
  lab_setup --nodes 2 --vm
  lab up --nodes 3
  on n3 sysctl -qw net.ipv4.conf.eth1.arp_ignore=1 # see the pitfalls in lab/README.md
  the_file
  {
    sed '/^\[nodes\./,/^$/d; /^\[defaults\.node\.bridges/,/^$/d' "$root/examples/cloud.toml"
    for node in web1 web2 web3; do printf '\n[workloads.%s]\nnode = "%s"\nport = "web/%s"\n\n' "$node" "$(host_of "$node")" "$node"; done
    printf '[workloads.db1]\nnode = "n2"\nport = "db/db1"\ndhcp = true\n\n'
    lab toml | sed 's/^\[nodes\.n.\.bridges\.br-phys\]$/&\nphysnet = "public"/'
  } > "$file"
  for node in n1 n2; do key "$node" 'services = ["chassis", "switch"]'; done
  key n3 'services = ["central", "chassis", "switch"]'
  deployed
  on n3 sh -ec 'ip netns add outside; ip link add outside0 up type veth peer name eth0 netns outside
    ip -n outside link set eth0 up mtu 1400; ip netns exec outside ethtool -K eth0 tx off; ip -n outside link set lo up
    ip -n outside address add 203.0.113.1/24 dev eth0; ip -n outside address add 198.51.100.7/32 dev lo
    ip -n outside route add 10.0.0.0/16 via 203.0.113.2; ovs-vsctl add-port br-phys outside0 tag=100'
  for node in outside web1 web2 web3 db1; do serve "$node"; done
}
teardown_file() { lab_teardown; }
setup() { the_file; }

host_of() {
  case $1 in
    outside | web2) echo n3 ;;
    web3) echo n1 ;;
    *) echo n2 ;;
  esac
}

# Every namespace listens on every port of the test, so only the network can deny a connection.
serve() {
  on "$(host_of "$1")" systemd-run --quiet --expand-environment=no --unit "serve-$1" ip netns exec "$1" \
    perl -MIO::Socket::INET -MIO::Select -e '$SIG{PIPE} = "IGNORE";
      my $servers = IO::Select->new(map { IO::Socket::INET->new(LocalPort => $_, Listen => 64) or die } 22, 80, 443, 5432, 8443);
      while (1) { for ($servers->can_read) { my $client = $_->accept or next; print $client "x" x 100000 } }'
}

# verdict FROM ADDRESS PORT: prints `allow` if a connection delivers all its data, and `deny` if nothing answers.
verdict() {
  on "$(host_of "$1")" ip netns exec "$1" perl -MIO::Socket::INET -e 'my ($address, $port, $source) = @ARGV;
    my $server = IO::Socket::INET->new(PeerAddr => $address, PeerPort => $port, LocalAddr => $source, Timeout => 8);
    if (!$server) { print $!{ETIMEDOUT} ? "deny" : $!; exit }
    alarm 60; local $/; print length(<$server>) == 100000 ? "allow" : "truncated"' \
    "$2" "$3" "$([ "$1" = outside ] && echo 198.51.100.7 || echo 0.0.0.0)" < /dev/null
}
verdict_is() { # VERDICT FROM ADDRESS PORT
  local seen
  seen=$(verdict "${@:2}")
  [ "$seen" = "$1" ] || { echo "$2 to $3:$4 is \`$seen\`, not $1"; return 1; }
}

# Prints lines of VERDICT FROM ADDRESS PORT. The allowed connections come first, to show that the paths work.
connections() {
  local db1
  db1=$(on n3 ovn-nbctl lsp-get-addresses db-db1 | cut -d' ' -f2)
  cat <<EOF
allow web1 $db1 5432
allow web3 $db1 5432
allow web1 10.0.1.13 443
allow db1 10.0.1.13 80
allow db1 198.51.100.7 443
allow web1 198.51.100.7 22
allow web3 198.51.100.7 443
allow outside 203.0.113.11 443
allow outside 203.0.113.2 8443
allow outside 203.0.113.80 443
allow db1 203.0.113.11 443
allow db1 203.0.113.80 443
allow web3 203.0.113.2 8443
allow web1 203.0.113.80 443
deny web1 $db1 443
deny web3 $db1 22
deny db1 10.0.1.11 22
deny web3 10.0.1.11 5432
deny db1 10.0.1.13 5432
deny outside 203.0.113.11 22
deny outside 10.0.1.13 80
deny outside $db1 5432
EOF
}

@test "the example is applied on the kernel datapath, and doctor passes" {
  for node in n1 n2; do
    run -0 on "$node" ovs-appctl dpctl/show
    shows "system@ovs-system*genev_sys_6081*"
  done
  assert_converged
  eventually 600 kiln doctor
}

@test "real connections get the verdicts of kiln test" {
  connections > connections.txt
  cp "$file" verdicts.toml
  while read -r expect from address port; do
    [ "$from" != outside ] || from=198.51.100.7
    printf '\n[[checks]]\nname = "real: %s"\nfrom = "%s"\nto = "%s"\ntcp = %s\nexpect = "%s"\n' \
      "$from to $address:$port" "$from" "$address" "$port" "$expect"
  done < connections.txt >> verdicts.toml
  run -0 kiln test verdicts.toml --check 'real: '
  shows "$(wc -l < connections.txt) checks passed"
  while read -r expect from address port; do
    if [ "$expect" = allow ]; then eventually 120 verdict_is allow "$from" "$address" "$port"; else verdict_is deny "$from" "$address" "$port"; fi
  done < connections.txt
}

bfd_sessions_are_up() {
  local node
  for node in n1 n2 n3; do [ "$(on "$node" ovs-appctl bfd/show | grep -c 'Forwarding: true')" = 2 ] || return; done
}

gateway_is() {
  [ "$(on n3 ovn-sbctl get Chassis "$(on n3 ovn-sbctl get Port_Binding cr-edge-uplink chassis)" name)" = "$1" ]
}

uplink_works() {
  verdict_is allow outside 203.0.113.11 443 || return
  verdict_is allow outside 203.0.113.2 8443 || return
  verdict_is allow db1 198.51.100.7 443
}

@test "traffic returns after a power cut of the active gateway, and the gateway works again after its boot" {
  eventually 120 bfd_sessions_are_up
  eventually 120 gateway_is n1
  eventually 120 uplink_works
  lab kill n1
  eventually 120 uplink_works
  eventually 120 gateway_is n2
  lab start n1
  eventually 300 gateway_is n1
  eventually 120 uplink_works
  eventually 120 verdict_is allow web3 198.51.100.7 443
  assert_converged
}
