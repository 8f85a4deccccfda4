# shellcheck shell=bash disable=SC2016,SC2154
#
# The scripts for hosts, with stand-ins for the programs that they call. The paths of the host are in the test's directory.
# What is missing from the output of a program that failed is not absent.

bats_require_minimum_version 1.5.0

setup() {
  source_directory=$BATS_TEST_DIRNAME/../../src
  cd "$BATS_TEST_TMPDIR" || return
  mkdir -p bin etc/kiln run/kiln/containers sys/class/net proc var/lib/ovn
  : > calls
}

# stand_in PROGRAM SCRIPT: its command lines are added to the file `calls`.
stand_in() {
  printf '#!/bin/sh\necho "%s $*" >> %s\n%s\n' "$1" "$PWD/calls" "$2" > "bin/$1"
  chmod +x "bin/$1"
}
broken() { stand_in "$1" 'echo "out of memory" >&2; exit 1'; }
killed() { stand_in "$1" 'exit 137'; }

# look 'FILE…' COMMAND, and the same for an action, which stops at the first error. An action that changes nothing exits
# with 10, and a look that finds nothing with 44.
look() {
  local name
  for name in $1; do cat "$source_directory"/*/shell/"$name.sh"; done |
    sed -E "s#([ \"<>=])/(etc|run|sys|proc|var|usr/local)/#\\1$PWD/\\2/#g" > script
  PATH=$PWD/bin:$PATH sh -c "patience=5; . ./script; $2"
}
action() { look "$1" "set -eu; $2"; }

# process PID STATE [NAMESPACE [THREAD]]
process() {
  local thread=proc/$1/task/${4:-$1}
  mkdir -p "$thread/ns"
  echo "$1 (a name) $2 1" > "$thread/stat"
  [ -z "${3:-}" ] || ln -s "net:[$3]" "$thread/ns/net"
  [ -n "${4:-}" ] || ln -s "task/$1/ns" "proc/$1/ns"
}

container_host() {
  mkdir -p run/openvswitch sys/class/net/kc-1
  python3 -c 'import socket; socket.socket(socket.AF_UNIX).bind("run/openvswitch/db.sock")'
  echo 'net:[7] 3' > run/kiln/containers/kc-1
  for program in ovs-vsctl ip; do stand_in "$program" ''; done
  # As in uutils, it stops at the first operand that it cannot read.
  stand_in readlink 'for one; do /bin/readlink "$one" || exit 1; done'
  process 1 S 1
  process 2 Z
}
sweep() { for _ in 1 2 3; do action 'vif containers' sweep_containers; done; }

@test "a container keeps its link behind a zombie, and loses it with its last process" {
  container_host
  process 3 S 7
  sweep
  [ -e run/kiln/containers/kc-1 ]
  rm -r proc/3
  run -0 sweep
  [ "$output" = 'removed kc-1, whose container has no process' ]
}

@test "a container keeps its link if only its first thread has ended" {
  container_host
  process 3 Z
  process 3 S 7 4
  sweep
  [ -e run/kiln/containers/kc-1 ]
}

@test "a process that cannot be inspected, or an unreadable record, removes no link" {
  container_host
  process 3 S
  sweep
  rm -r proc/3
  : > run/kiln/containers/kc-1
  sweep
  run ! grep 'delete\|del-port' calls
}

# Each second of waiting is ten of the host's uptime.
booting_host() {
  echo 5.00 > proc/uptime
  stand_in sleep 'echo "$((5 + 10 * $(grep -c ^sleep calls))).00" > proc/uptime'
  stand_in ovs-vsctl '[ "$(grep -c ^sleep calls)" -ge 2 ] && case $* in *system-id) echo n1 ;; esac'
  stand_in ovs-ofctl '[ "$(grep -c ^sleep calls)" -ge 4 ] && echo flow_count=1'
  stand_in ovn-sbctl "[ \$(grep -c ^sleep calls) -ge $1 ] || { echo 'connection refused' >&2; exit 1; }
    case \$* in *Chassis*) echo c1 ;; *) echo c1,02:00:00:00:00:01 ;; esac"
  for program in ip nsenter ovn-appctl; do stand_in "$program" ''; done
  touch etc/kiln/ovn.env netns
}
connect() {
  action 'vif tools containers' 'plug_interface() { echo plugged; }
    connect_container kc-1 netns eth0 p p 02:00:00:00:00:01 "" 1400 1500 ""'
}

@test "a container waits for Open vSwitch, br-int and the southbound database" {
  booting_host 8
  run -0 connect
  [ "$output" = plugged ]
}

@test "a container gives up at one deadline, and says why" {
  booting_host 1000
  run -1 connect
  [[ $output == *'connection refused'*'cannot read the southbound database'* ]]
  [ "$(cat proc/uptime)" = 115.00 ]
}

@test "the time of a host does not depend on %N" {
  stand_in date 'case $* in *N*) echo 1798761600123456789 ;; *) exec /bin/date "$@" ;; esac'
  run look 'os_release look_host' look_at_host
  [[ $output =~ time_ms=([0-9]+) ]]
  [ $(((BASH_REMATCH[1] / 1000 - $(date +%s)) / 60)) = 0 ]
  run -0 look trials_daemons 'log_time 600.5'
  [[ $output =~ ^[0-9-]{10}T[0-9:]{8}[.][0-9]{3}$ ]]
  [ $((($(date -u -d "$output" +%s) + 600 - $(date +%s)) / 60)) = 0 ]
}

@test "flows that OVN has learned for session affinity are not foreign" {
  start=' cookie=0x0, duration=2.1s, table=78, n_packets=0, n_bytes=0, idle_timeout=60,' # as with OVN 23.03.1
  found='set_field:0x4000/0x4000->reg10' port='set_field:0x50/0xffff->reg8'
  {
    echo "$start idle_age=2, tcp,metadata=0x1,nw_src=10.0.1.5,nw_dst=10.9.0.1,tp_dst=80 actions=$found,set_field:0xa000106->reg4,$port"
    echo "$start idle_age=2, tcp6,metadata=0x1,ipv6_src=fd00:1::5,ipv6_dst=fd00:9::1,tp_dst=80 actions=$found,set_field:0x6->xxreg0,$port"
    echo "$start idle_age=2, tcp,nw_src=10.0.1.3 actions=set_field:0x1->reg4,output:3"
  } > flows
  stand_in ovs-ofctl 'cat flows'
  run -0 look trials_daemons foreign_flows
  [[ ${#lines[@]} == 1 && $output == foreign*output:3 ]]
}

@test "an address is not gone because ip fails" {
  mkdir sys/class/net/br0
  broken ip
  run -1 action remove_address 'remove_address br0 10.0.0.1/24'
}

@test "nothing is stopped, restarted or skipped because systemctl fails" {
  broken systemctl
  stand_in incus ''
  mkdir etc/bird etc/client etc/kiln/pki
  touch etc/client/cert.pem etc/kiln/pki/ca.pem
  echo '# made by kiln for lab' > etc/bird/bird.conf
  run -1 action bgp_daemon 'f=etc/bird/bird.conf; keep_former bird'
  [ ! -e etc/kiln/bird.was ]
  echo 'inactive disabled' > etc/kiln/bird.was
  run -1 action bgp_daemon 'release_bgp bird'
  [ -e etc/bird/bird.conf ]
  run -1 action 'start_limit bgp_daemon' load_bird
  run -1 action 'start_limit clients' 'restart_client etc/client "" incus.service'
  run -1 action firewalld reload_firewalld
  run -1 action install_packages 'install_packages a.service -- a'
  run -1 look firewalld look_at_firewalld
  run -1 look clients look_at_incus
  run -1 look 'bgp_daemon look_bgp' 'look_at_bgp bird'
  run ! grep -E 'systemctl (--quiet )?(restart|stop|mask)' calls
  run -1 action units 'change_unit disable a.service'
}

@test "no package is installed if its holds cannot be read" {
  stand_in systemctl ''
  stand_in dpkg ''
  stand_in apt-get ''
  broken apt-mark
  run -1 action install_packages 'install_packages a.service -- a'
  run ! grep apt-get calls
}

@test "a leader that stops answering has not handed over" {
  stand_in ovn-appctl '[ "$(wc -l < calls)" -le 2 ] && echo "Role: leader"'
  run -1 action members 'hand_over control OVN_Northbound'
}

@test "logs are kept beside a database, whatever find does" {
  broken find
  mkdir -p var/log/ovn
  touch var/lib/ovn/ovnnb_db.db var/log/ovn/ovn-northd.log
  run -10 action 'server_runs database_files' 'remove_kept var/lib/ovn'
  [ -e var/log/ovn/ovn-northd.log ]
}

@test "the VRF and its veths stay if they cannot be read" {
  mkdir sys/class/net/{kilnvrf,veth2}
  echo kiln-bgp > sys/class/net/veth2/ifalias
  stand_in ip 'case $* in *show*) exit 1 ;; esac'
  run -1 action bgp_links 'links_up 10 veth2/peer/02:00:00:00:00:01'
  run -1 action bgp_links 'veth_up veth2 peer 02:00:00:00:00:01'
  run ! grep delete calls
  action bgp_links links_down
  grep -x 'ip link delete veth2' calls
}

@test "a look fails with its program" {
  mkdir -p sys/module/vrf etc/kiln/provider
  touch etc/kiln/provider/kiln.toml var/lib/ovn/nb.db
  for program in ip nft sha256sum head; do broken "$program"; done
  for program in vtysh dpkg-query; do killed "$program"; done
  stand_in systemctl 'echo active'
  stand_in ovsdb-tool 'exit 1'
  stand_in incus 'case $* in *show) exit 1 ;; esac'
  stand_in firewall-cmd 'case $* in *--policy*) exit 252 ;; esac'
  run -1 look look_bgp 'look_at_vrf 10'
  run -137 look 'bgp_daemon look_bgp' 'look_at_bgp frr'
  run -1 look look_firewall look_at_firewall
  run -1 look firewalld look_at_firewalld
  run -1 look provider 'look_at_provider ::1 9696 ""'
  run -1 look look_databases 'look_at_database_log var/lib/ovn/nb.db'
  run -1 look look_packages 'look_at_upgrade "" "ovn-host=25.03.*"'
  run -1 look clients look_at_incus
}
