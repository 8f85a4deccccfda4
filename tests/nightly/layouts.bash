# shellcheck shell=bash disable=SC2016,SC2034,SC2154 # the hosts expand the quoted commands; the tests use $router; common.bash sets $file
# The site of layouts.bats, and the checks that every layout must pass.
#
#   n1  a container: the central node, and a chassis on `underlay` with the workload `far` and one guest for each network
#   n2  the host under test: the gateway of every uplink, with the workload `near`
#   n3  a container that kiln does not know: the site's router, and the host outside
#
# Network k, from 2 to 4, is the lab's switch eth<k> with 198.18.<k>.0/24 and the physnet p<k>. n3 has .1, n2's bridge .2,
# the uplink .3, and the floating IP of guest<k> .4.
#
# KILN_LAYOUT_KERNEL=built runs n2 on User-Mode Linux, which is much faster than an emulated virtual machine.

site_setup() {
  local k
  lab up --nodes 1
  case ${KILN_LAYOUT_KERNEL:-debian} in
    debian) lab up --nodes 2 --vm ;;
    built) lab up --nodes 2 --vm "--kernel=$KILN_LAYOUT_KERNEL" ;;
    *) echo "KILN_LAYOUT_KERNEL must be debian or built" >&2; return 1 ;;
  esac
  lab up --nodes 3
  site_addresses
  for k in 2 3 4; do
    lab wire "eth$k" n3 > /dev/null
    on n3 sh -ec "ip link set eth$k up; ip address add 198.18.$k.1/24 dev eth$k"
  done
  # n1's userspace datapath needs finished checksums.
  on n3 sh -ec "ip link set eth1 up; ip address add $net.141/25 dev eth1; ethtool -K eth1 tx off > /dev/null
    sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2"
  on n3 systemd-run --quiet --expand-environment=no perl -MIO::Socket::INET -e '$SIG{PIPE} = "IGNORE";
    my $server = IO::Socket::INET->new(LocalPort => 443, Listen => 64) or die;
    while (1) { my $client = $server->accept or next; print $client "x" x 100000, "\n", $client->peerhost, "\n" }'
  on n1 sysctl -qw net.ipv4.conf.eth1.arp_ignore=1 # see the pitfalls in lab/README.md
  rm -rf "$BATS_FILE_TMPDIR/pki"
  base_configuration
  deployed
  for k in 198.18.0.0/16 "$ssh_address/32"; do on n1 ovs-appctl ovs/route/add "$k" br-phys "$net.141"; done
}

site_addresses() {
  ssh_address=$(address n2)
  net=${ssh_address%.*}
  router=$net.13
}

# n2 has no bridge here. Its table comes last, so `key n2` and `network` can add to it.
base_configuration() {
  the_file
  {
    cat <<'TOML'
[cluster]
name = "layouts"

[ca]
dir = "pki"
passphrase = { env = "KILN_CA_PASSPHRASE" }

[switches.inner]
subnet = "10.0.1.0/24"
dns = false
ports.near.ip = "10.0.1.11"
ports.far.ip = "10.0.1.12"

[workloads]
near = { node = "n2", port = "inner/near" }
far = { node = "n1", port = "inner/far" }

TOML
    lab toml | sed '/^\[nodes\.n2\]/,$d'
    printf '[nodes.n2]\naddress = "%s"\nservices = ["chassis", "switch"]\n\n' "$ssh_address"
  } > "$file"
  key n1 'services = ["central", "chassis", "switch"]'
}

# Gives the test a host without bridges. The host of a failed test may be in any state, so the lab is then built again.
site_reset() {
  if [ -e "$BATS_FILE_TMPDIR/spoilt" ]; then
    lab down
    site_setup
  fi
  touch "$BATS_FILE_TMPDIR/spoilt"
  site_addresses
  base_configuration
  paths=()
}

# Removes the layout's bridges with kiln. The host stays reachable, and the next test can use it.
remove_layout() {
  base_configuration
  apply --allow-loss '*' --allow-delete 100
  lab ssh n2 true
  [ "$(manager_files)" = "$files_before" ]
  rm "$BATS_FILE_TMPDIR/spoilt"
}

# manage_with ifupdown|networkd|NetworkManager: the files on stdin replace the host's network configuration from its next boot on.
# A line `--- NAME` starts a file.
manage_with() {
  local directory units
  case $1 in
    ifupdown) directory=/etc/network/interfaces.d units=networking ;;
    networkd) directory=/etc/systemd/network units=systemd-networkd ;;
    NetworkManager) directory=/etc/NetworkManager/system-connections units=NetworkManager ;;
  esac
  on n2 bash -ec 'rm -f /etc/network/interfaces.d/* /etc/systemd/network/*.net{work,dev} /etc/NetworkManager/system-connections/*
    systemctl --quiet --no-reload disable networking systemd-networkd NetworkManager
    systemctl --quiet --no-reload enable "$1"
    cd "$0"
    while IFS= read -r line; do if [[ $line == "--- "* ]]; then name=${line#--- }; else echo "$line" >> "$name"; fi; done
    [ "$1" != NetworkManager ] || chmod 600 ./*
    sync' "$directory" "$units"
}

# boot_with "NODE CARD [VLAN:]SWITCH..."...: boots n2 with these cables, and the usual ones elsewhere.
boot_with() {
  local cable
  lab kill n2
  # shellcheck disable=SC2086 # a cable is several arguments
  for cable in 'n2 eth0 mgmt' 'n2 eth1 eth2' 'n2 eth2 eth3' 'n2 eth3 eth3' 'n3 eth2 eth2' "$@"; do lab plug $cable; done
  lab start n2
  eventually 120 lab ssh n2 true
  files_before=$(manager_files)
}

# linux_bridge_host [OPTION...]: ifupdown puts the SSH address on the Linux bridge vmbr0.
linux_bridge_host() {
  manage_with ifupdown <<EOF
--- site
auto vmbr0
iface vmbr0 inet static
    address $ssh_address/25
    gateway $router
    bridge-ports eth0
    bridge-stp off
    bridge-fd 0
$(printf '    %s\n' "$@")
EOF
}

manager_files() { on n2 sh -c 'find /etc/network /etc/systemd/network /etc/NetworkManager -type f -exec sha256sum {} + | sort'; }

# network K BRIDGE SETTINGS [UPLINK-SETTING]: the bridge of n2 leads to network K, which has an uplink.
# If the bridge has an address, the tunnels are also tested through it.
network() {
  local k=$1
  cat >> "$file" <<TOML
[nodes.n2.bridges.$2]
physnet = "p$k"
${3//, /$'\n'}

[switches.s$k]
subnet = "10.0.$k.0/24"
router = "r$k"
ports.guest$k.ip = "10.0.$k.11"

[workloads.guest$k]
node = "n1"
port = "s$k/guest$k"

[routers.r$k]
floating-ips."198.18.$k.4" = "s$k/guest$k"

[[routers.r$k.uplink]]
physnet = "p$k"
address = "198.18.$k.3/24"
gateway = "198.18.$k.1"
nodes = ["n2"]
${4:-}

TOML
  if [[ $3 == *address* ]]; then paths+=("tunnel_through $k"); else paths+=("tunnel_through ssh"); fi
  paths+=("uplink_works $k")
}

# tunnel_through K|ssh: `near` reaches `far` while the tunnel is routed through network K, or through the link with the SSH address.
tunnel_through() {
  local endpoint
  endpoint=$(on n1 ovn-sbctl --bare --columns=ip find Encap chassis_name=n2)
  if [ "$1" = ssh ]; then
    on n3 ip route replace "$endpoint" via "$ssh_address" dev eth0 || return
    on n2 ip route flush exact "$net.139/32" || return
  else
    on n3 ip route replace "$endpoint" via "198.18.$1.2" || return
    on n2 ip route replace "$net.139" via "198.18.$1.1" || return
  fi
  on n2 ip netns exec near ping -n -q -c 1 -W 3 -M 'do' -s 1372 10.0.1.12
}

# The outside reaches the floating IP, and the guest downloads 100 kB from the outside, which sees that address.
uplink_works() {
  on n3 ping -n -q -c 1 -W 3 "198.18.$1.4" || return
  [ "$(on n1 ip netns exec "guest$1" timeout 20 bash -c 'tail -n 1 < "/dev/tcp/$0/443"' "198.18.$1.1")" = "198.18.$1.4" ]
}

# Checks everything before it fails, so that one broken layout does not hide the others on the same host.
assert_carries() { # WHEN
  local path failed=() patience=120
  eventually 120 lab ssh n2 true || failed+=(ssh)
  for path in "${paths[@]}"; do
    # shellcheck disable=SC2086 # a function and its argument
    eventually "$patience" $path || { failed+=("$path"); patience=20; }
  done
  [ "$(manager_files)" = "$files_before" ] || failed+=("the network manager's files")
  eventually "$patience" nothing_to_do || failed+=("the second apply")
  [ "${#failed[@]}" != 0 ] || return 0
  printf "failed $1: %s\n" "${failed[@]}"
  on n2 sh -c 'ip -br address; ip route; ovs-vsctl show; systemctl --failed'
  return 1
}

# It only plans, so it cannot repair what a boot has lost.
nothing_to_do() { kiln plan "$file" --detailed-exitcode; }

assert_layout_works() {
  apply
  assert_converged
  assert_carries "after the apply"
  lab kill n2
  lab start n2
  assert_carries "after a power cut"
  lab reboot n2
  assert_carries "after a reboot"
}
