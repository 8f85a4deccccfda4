#!/usr/bin/env bats
# Bridges on hosts that have a network setup of their own. tests/nightly has the cases that need VLANs, bonds or udev.
# shellcheck disable=SC2016,SC2154 # common.bash sets $file; commands in single quotes run on a host

load common

setup_file() {
  lab_setup --nodes 2
  deployment
  sed -i 's/^name = "lab"/&\nadopt = true/' "$file"
  key n1 'services = ["central", "chassis", "switch"]'
  key n2 'services = ["chassis", "switch"]'
  cp "$file" base.toml
  switch=$(lab wire eth2 n1 n2)
  ip -n "$switch" address add 203.0.113.1/24 dev eth2
  ip netns exec "$switch" sysctl -qw net.ipv6.conf.eth2.accept_dad=0 net.ipv6.conf.eth2.disable_ipv6=0
  echo "$switch" > switch
  deployed
}
teardown_file() { lab_teardown; }
setup() {
  the_file
  cp base.toml "$file"
  ssh_address=$(address n2)
}

bridge() { # NAME LINE...   n2 has one more bridge
  { cat base.toml; printf '%s\n' '' "[nodes.n2.bridges.$1]" 'datapath = "netdev"' "${@:2}"; } > "$file"
}
outside() { ip netns exec "$(< switch)" "$@"; }
sysfs() { on n2 cat "/sys/class/net/$1"; }
rows_of() { # BRIDGE   its ports and their settings
  on n2 sh -c 'for port in "$0" $(ovs-vsctl list-ports "$0"); do
    ovs-vsctl --columns=name,bond_mode,lacp,tag,other_config,external_ids list Port "$port"; done
    for interface in "$0" $(ovs-vsctl list-ifaces "$0"); do
      ovs-vsctl --columns=name,type,mtu_request,external_ids list Interface "$interface"; done' "$1"
}
tunnels_work() { eventually 90 ping_works n1 vm1 172.16.255.22; }

@test "the unit of be525148 is a note, and its update restarts nothing and loses no packet" {
  unit=/etc/systemd/system/kiln-bridge-br-phys.service
  on n2 sh -c "sed -i '/^StartLimit/d; /cd .proc/d; s|^ExecStart=-/usr/sbin/ip|ExecStart=/usr/sbin/ip|' $unit
    rm /etc/udev/rules.d/99-kiln-bridge-br-phys.rules; systemctl daemon-reload"
  started=$(on n2 systemctl show -P InvocationID "${unit##*/}")
  run -0 kiln status "$file"
  shows "a new unit for 1 bridge"
  ping_begins n1 vm1 172.16.255.22 0.01
  run -0 apply
  shows "update the unit of br-phys"
  [[ $output != *data-plane* ]]
  ping_ends n1
  [ "$(on n2 systemctl show -P InvocationID "${unit##*/}")" = "$started" ]
  assert_converged
}

@test "the address of a bridge does not depend on its port" {
  on n2 ip link add late0 up type veth peer name late1
  on n2 ip link set late1 up
  bridge br-late 'port = "late0"' 'address = "10.98.0.2/24"'
  run -0 apply
  on n2 sh -c 'ip link delete late0; systemctl restart ovs-vswitchd'
  eventually 30 on n2 sh -c 'ip address show dev br-late up | grep 10.98.0.2/24'
  eventually 30 on n2 systemctl is-active kiln-bridge-br-late.service
  cp base.toml "$file"
  run -0 apply
  on n2 test ! -e /etc/udev/rules.d/99-kiln-bridge-br-late.rules
  assert_converged
}

is_present() { # PROTOCOL   the outside gets an answer from n2 through br-ex
  case $1 in
    ipv4) outside ping -n -c 1 -W 1 "$ssh_address" || outside ip neighbour show "$ssh_address" | grep lladdr ;;
    ipv6) outside ping -n -c 2 -i 0.2 -W 1 -L ff02::1%eth2 ;;
  esac
}

@test "a new bridge without an address gives the host no presence, and doctor notes an older one" {
  outside ip route replace "$ssh_address" dev eth2
  bridge br-ex 'port = "eth2"'
  run -0 apply
  run ! is_present ipv4
  run ! is_present ipv6
  run kiln doctor "$file"
  [[ $output != *"can be reached through"* ]]

  on n2 sh -c 'sed -i "/^StartLimit/d; /proc.sys/d; s|=-/usr|=/usr|" /etc/systemd/system/kiln-bridge-br-ex.service
    systemctl daemon-reload; sysctl -q net/ipv6/conf/br-ex/disable_ipv6=0 net/ipv4/conf/br-ex/arp_ignore=0 net/ipv4/conf/br-ex/rp_filter=0'
  run -0 apply
  eventually 20 is_present ipv6
  run kiln doctor "$file"
  shows "n2 can be reached through br-ex"
  on n2 sh -c 'sysctl net/ipv6/conf/br-ex/disable_ipv6=1; rm /etc/systemd/system/kiln-bridge-br-ex.service'
  run -0 apply
  outside ip neighbour flush dev eth2
  run ! is_present ipv4
  run ! is_present ipv6
  cp base.toml "$file"
  run -0 apply
  assert_converged
}

@test "a renamed bridge gets its port and address back if kiln is killed in between" {
  hang=/run/systemd/system/kiln-bridge-br-new.service.d
  tunnels_work
  sed -i 's/^\[nodes.n2.bridges.br-phys\]/[nodes.n2.bridges.br-new]/' "$file"
  # The unit of the new bridge hangs before it sets the address.
  on n2 sh -c 'mkdir "$0"; printf "[Service]\nExecStartPre=/bin/sleep 600\n" > "$0/hang.conf"' "$hang"
  "$KILN" apply "$file" --auto-approve > log 2>&1 &
  eventually 90 on n2 pgrep -f '^/bin/sleep 600'
  kill -KILL $!
  on n2 rm -r "$hang"
  eventually 90 on n2 grep -x restored /var/lib/kiln/guard/state
  [ "$(on n2 ovs-vsctl port-to-br eth1)" = br-phys ]
  tunnels_work
  run -0 apply
  [ "$(on n2 ovs-vsctl port-to-br eth1)" = br-new ]
  tunnels_work
  cp base.toml "$file"
  run -0 apply
  assert_converged
}

@test "a single plain NIC is refused with the ways to share it" {
  bridge br-ex 'port = "eth0"'
  run -3 apply
  shows "interface-carries-ssh*add a VLAN link*Linux bridge"
}

networkd() { # FILE LINE...
  printf '%s\n' "${@:2}" | on n2 sh -c 'cat > "/etc/systemd/network/$0"' "$1"
}

@test "a Linux bridge with the SSH address is joined, keeps its MAC address and MTU, and is left as it was" {
  on n2 cp /etc/systemd/network/10-eth0.network /root/
  networkd 10-eth0.network '[Match]' Name=eth0 '[Network]' Bridge=vmbr0 '[Link]' MTUBytes=1600
  networkd 20-vmbr0.netdev '[NetDev]' Name=vmbr0 Kind=bridge MACAddress=none
  networkd 20-vmbr0.network '[Match]' Name=vmbr0 '[Network]' "Address=$ssh_address/25"
  lab reboot n2
  before=$(sysfs vmbr0/address; sysfs vmbr0/mtu)
  bridge br-ex 'port = "vmbr0"' 'physnet = "public"'
  printf '%s\n' '[switches.lan]' 'physnet = "public"' 'ports.vm3.addresses = ["02:ac:10:ff:00:33"]' \
    '[workloads.vm3]' 'node = "n2"' 'port = "lan/vm3"' "ip = \"${ssh_address%.*}.99/25\"" >> "$file"
  run -0 apply
  shows "create bridge br-ex (rolled back if the host becomes unreachable)"
  [ "$(sysfs vmbr0/address; sysfs vmbr0/mtu)" = "$before" ]
  eventually 60 ping_works n2 vm3 "$(address n1)"
  on n2 ip netns exec vm3 timeout 10 bash -c 'head -1 < "/dev/tcp/$0/22"' "$ssh_address"
  assert_converged

  lab kill n2
  lab start n2
  eventually 90 ping_works n2 vm3 "$(address n1)"
  eventually 60 assert_converged
  on n2 ip link set vethk-vmbr0 nomaster
  [ "$(changes)" = "bridge/n2/br-ex joined to None vmbr0" ]
  sed -i 's/bridges.br-ex\]/bridges.br-lan]/' "$file"
  run -0 apply
  eventually 60 ping_works n2 vm3 "$(address n1)"
  run -0 kiln import --ssh-known-hosts "$(lab path)/known_hosts" --ssh-identity "$(lab path)/key" \
    --host "$(address n1)" --host "$ssh_address" imported.toml
  grep 'port = "vmbr0"' imported.toml

  cp base.toml "$file"
  run -0 apply --allow-delete 10
  [ "$(on n2 ls /sys/class/net/vmbr0/brif)" = eth0 ]
  run ! on n2 ip link show kiln-vmbr0
  on n2 sh -c 'rm /etc/systemd/network/20-vmbr0.*; cp /root/10-eth0.network /etc/systemd/network/'
  lab reboot n2
  eventually 60 assert_converged
}

@test "a bond that cuts off an adopted bridge with the SSH address is rolled back" {
  # The userspace datapath would forward the packets of the local machine without their checksums.
  ip netns exec "$(< switch)" ethtool -K n2-mgmt tx off > /dev/null
  on n2 sh -ec 'systemctl stop systemd-networkd.socket systemd-networkd; ip address flush dev eth0
    sysctl -q net.ipv4.conf.eth0.arp_ignore=1 net.ipv4.conf.eth0.rp_filter=1
    ovs-vsctl add-br br0 -- set Bridge br0 datapath_type=netdev -- add-port br0 eth0 other_config:note="a b"
    ip link set br0 up; ip address add "$0/25" dev br0; ip route add default via "${0%.*}.126"
    ip address add 198.51.100.5 peer 198.51.100.1/32 dev br0; ip address add 192.0.2.5/24 metric 500 dev br0' "$ssh_address"
  ip neighbour flush to "$ssh_address"
  eventually 60 lab ssh n2 true
  bridge br0 'port = "eth0"'
  run -0 apply
  before=$(rows_of br0; on n2 ip route)

  bridge br0 'bond = { interfaces = ["eth0", "eth2"], mode = "balance-tcp", lacp = "active" }' 'mtu = 1400'
  run -8 apply
  shows "bridge-of-host-setup*update bridge br0 (rolled back if the host becomes unreachable)*n2 rolled the step back and is reachable"
  [ "$(rows_of br0; on n2 ip route)" = "$before" ]
  [ "$(sysfs eth0/mtu; sysfs br0/mtu)" = $'1500\n1500' ]
  bridge br0 'port = "eth0"'
  eventually 60 assert_converged

  bridge br0
  run -0 apply
  shows "update kiln-bridge-br0.service"
  cp base.toml "$file"
  run -0 apply
  shows "stop managing bridge br0"
  [ "$(on n2 ovs-vsctl port-to-br eth0)" = br0 ]
  assert_converged
}
