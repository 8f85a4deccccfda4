#!/usr/bin/env bats
# The lab's virtual machines: n1 is a container, and n2 runs in QEMU.
# shellcheck disable=SC2016,SC2154 # the hosts expand the quoted commands; bats sets $output and $stderr

load ../lab/common

setup_file() {
  lab_setup --nodes 1
  lab up --nodes 2 --vm
  on n1 sh -ec 'ip link set eth1 up; ip address add 192.0.2.1/24 dev eth1'
}
teardown_file() { lab_teardown; }

reaches_underlay() { on n2 ping -n -q -c 1 -W 3 192.0.2.1; }
boot_id() { on n2 cat /proc/sys/kernel/random/boot_id; }

@test "the host has Debian's kernel, udev, AppArmor and ifupdown" {
  run -0 lab ssh n2 uname -r
  shows "+deb13-amd64"
  on n2 systemctl is-system-running --wait
  on n2 grep -x 'tcpdump (enforce)' /sys/kernel/security/apparmor/profiles
  run -0 on n2 systemctl is-active systemd-udevd networking systemd-networkd NetworkManager
  [ "${lines[*]}" = "active active inactive inactive" ]
  run -0 on n2 ls /sys/class/net
  [ "${lines[*]}" = "eth0 eth1 eth2 eth3 lo" ]
  run -0 lab status
  shows "n2 trixie * running"
  run -0 lab toml
  shows 'nodes.n1.bridges.br-phys? datapath = "netdev"*nodes.n2.bridges.br-phys? datapath = "system"'
}

@test "commands that cannot work are refused" {
  run -69 lab freeze
  shows "n2 was created with --vm, so the lab cannot be frozen"
  run -69 lab wire eth4 n2
  shows "its NICs are fixed"
  run -64 lab up --vm --release bookworm
  run -64 lab up --vm --kernel
  run -64 lab plug n2 eth0 mgmt underlay
  run -64 lab plug n2 eth0 4095:mgmt
  run -69 lab plug n2 eth4 mgmt
  shows "n2 has no eth4"
  run -69 lab plug n2 eth0 100:eth5
  shows "no switch ?eth5"
}

@test "exec passes arguments, input, output and the exit code without a network" {
  on n2 ifdown eth0
  unreachable "$(address n2)"
  run -7 --separate-stderr on n2 sh -c 'cat; echo "$1" >&2; exit 7' - "it's \$one  word" <<< input
  [ "$output" = input ]
  [ "$stderr" = "it's \$one  word" ]
  on n2 sh -c 'until [ -e /run/second ]; do sleep 1; done' 3>&- &
  on n2 touch /run/second
  wait $!
  on n2 ifup eth0
  eventually 60 lab ssh n2 true
}

@test "a bond of eth2 and eth3 survives the loss of a member, but not a cut" {
  on n2 sh -ec 'ip link add bond0 up type bond mode active-backup miimon 100; ip address add 192.0.2.2/24 dev bond0
    ip link set eth2 master bond0; ip link set eth3 master bond0'
  eventually 60 reaches_underlay
  on n2 ip link set eth2 down
  eventually 60 reaches_underlay
  lab cut n2
  run ! reaches_underlay
  unreachable "$(address n2)"
  lab heal n2
  eventually 60 reaches_underlay
  on n2 ip link delete bond0
}

@test "on a trunk port, SSH and the underlay are tagged, also after a cut and a reboot" {
  on n2 sh -ec 'ifdown eth0; sed -i s/eth0/eth0.200/ /etc/network/interfaces.d/eth0
    printf "auto eth0.100\niface eth0.100 inet static\n address 192.0.2.2/24\n" > /etc/network/interfaces.d/underlay; ifup -a'
  unreachable "$(address n2)"
  lab plug n2 eth0 200:mgmt 100:underlay
  eventually 60 lab ssh n2 true
  eventually 60 reaches_underlay
  lab cut n2
  run ! reaches_underlay
  lab heal n2
  eventually 60 reaches_underlay
  before=$(boot_id)
  lab reboot n2
  [ "$(boot_id)" != "$before" ]
  eventually 60 reaches_underlay
  [ "$(lab ssh n2 head -c 1000000 /dev/zero | wc -c)" = 1000000 ]
}

@test "kill loses unwritten data, and the journal can be read while the host is off" {
  on n2 sh -ec 'echo before the power cut | systemd-cat; journalctl --sync; echo kept > /root/kept; sync
    sysctl -qw vm.dirty_writeback_centisecs=0; echo lost > /root/lost'
  lab kill n2
  run -69 on n2 true
  run -0 lab journal n2
  shows "before the power cut"
  lab start n2
  run -0 on n2 sh -c 'cat /root/kept; cat /root/lost 2> /dev/null; true'
  [ "$output" = kept ]
}

@test "down leaves no process and no socket" {
  slot=$(<"$(lab path)/slot")
  mapfile -t pids < <(ip netns pids "kl$slot"; ip netns pids "kl$slot-n2")
  [ "${#pids[@]}" -ge 3 ] # the trunk port, QEMU, and the connection of exec
  lab down
  for pid in "${pids[@]}"; do eventually 30 test ! -e "/proc/$pid/ns/net"; done
  [ ! -e "/run/kiln-lab/kl$slot-n2.exec" ]
}
