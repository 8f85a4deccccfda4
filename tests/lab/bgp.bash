# shellcheck shell=bash disable=SC2016,SC2154
# What the scenarios of BGP share: examples/bgp.toml on n1, a container, and n2 and n3 with kernels of their own.

export KILN_BGP_PASSWORD=canary-of-bgp

# Nothing is done at the peers but to give them the password.
example() {
  the_file
  lab peer
  for peer in n91 n92; do eventually 60 at_peer "$peer" "neighbor hosts password $KILN_BGP_PASSWORD"; done
  { sed '/^\[nodes/,$d' "$root/examples/bgp.toml"; lab toml; } > "$file"
  awk '/^\[nodes/ { node = substr($0, 8, 2) } node && /^bgp/ { print node, $0 }' "$root/examples/bgp.toml" |
    while read -r node line; do key "$node" "$line"; done
  # Processes are dear in those kernels.
  key n1 'services = ["central", "chassis", "switch"]'
  for node in n2 n3; do key "$node" 'services = ["chassis", "switch"]'; done
}

# For scenarios that break the only gateway, or that change the hosts below it, on purpose.
without_safety() { sed -i '/^\[safety\]/,/^$/d' "$file"; }

# at_peer PEER LINE...: of its `router bgp`.
at_peer() {
  local peer=$1 line words=()
  shift
  for line; do words+=(-c "$line"); done
  on "$peer" vtysh -c configure -c 'router bgp 65000' "${words[@]}"
}

# enable_bfd PEER: the slower end sets the interval. With kiln's 300 ms, a host with its own kernel loses its sessions whenever
# a busy machine stalls it for a second. Three intervals of 3 s are the BGP hold time.
enable_bfd() {
  on "$1" vtysh -c configure -c bfd -c 'profile slow' -c 'receive-interval 3000' -c 'transmit-interval 3000'
  at_peer "$1" 'neighbor hosts bfd' 'neighbor hosts bfd profile slow'
}

outside() { on n91 ip netns exec outside "$@"; }
answers() { outside ping -n -q -c 3 -i 0.2 -w 2 203.0.113.11; }

# ways PEER ADDRESS COUNT: by so many hosts.
ways() { [ "$(on "$1" ip route show "$2" | grep -c 'via inet6')" = "$3" ]; }

# Replaces the links of the file and of the peers with those of examples/bgp-numbered.toml, and adds an IPv6 network.
number_links() {
  local k n
  for k in 1 2; do
    for n in 2 3; do
      at_peer "n9$k" "no neighbor eth1$n interface" "neighbor 10.$k.$n.1 peer-group hosts" "neighbor 2001:db8:$k:$n::2 peer-group hosts"
      on "n9$k" sh -ec "ip address add 10.$k.$n.0/31 dev eth1$n; ip address add 2001:db8:$k:$n::1/64 dev eth1$n nodad"
    done
  done
  sed -i '/^bgp = {/d; s|^networks = .|&"2001:db8:ff::1/64", |; s/^\[bgp\]/&\nadvertise = ["nat", "lb", "connected"]/' "$file"
  sed -n '/^\[nodes.n2.bgp\]/,$p' "$root/examples/bgp-numbered.toml" >> "$file"
}

answers_over_ipv6() { outside ping -n -q -c 3 -i 0.2 -w 2 2001:db8:ff::1; }

# The pings that the last `costs` lost.
lost_pings() { awk '/transmitted/ { print $1 - $4 }' outside.log; }

# carries [NODE-OF-VM2]: in by NAT and the load balancer, out by SNAT: each tells from which address it was asked.
carries() {
  local node=${1:-n1}
  on "$node" systemctl -q is-active web || on "$node" systemd-run -q -u web ip netns exec vm2 systemd-socket-activate -a --inetd -l 8080 echo web
  on n91 systemctl -q is-active who ||
    on n91 systemd-run -q -u who ip netns exec outside socat TCP4-LISTEN:80,fork 'EXEC:printenv SOCAT_PEERADDR'
  eventually 60 answers
  eventually 20 outside timeout 3 bash -c 'grep web < /dev/tcp/203.0.113.80/80'
  eventually 20 on "$node" ip netns exec vm2 timeout 3 bash -c 'grep -x 203.0.113.1 < /dev/tcp/198.51.100.100/80'
}

# costs WHAT COMMAND...: says how long the outside had no answer, once it has again.
costs() {
  local what=$1
  shift
  eventually 60 answers
  outside ping -n -i 0.1 203.0.113.11 > outside.log &
  "$@"
  eventually 120 answers
  on n91 pkill -INT -x ping
  wait $! || true
  awk -v what="$what" '/transmitted/ { printf "# %s: %.1f s without an answer\n", what, ($1 - $4) / 10 }' outside.log >&3
}

all_well() { kiln plan "$file" --detailed-exitcode; }
