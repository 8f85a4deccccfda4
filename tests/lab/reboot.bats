# shellcheck shell=bash disable=SC2016,SC2154
#
# Hosts reboot, lose their power, and daemons restart: everything comes back without kiln. Then `kiln reboot` reboots the
# nodes one after the other.

# shellcheck source=common.bash
load common

setup_file() {
  lab_deployed
}
teardown_file() { lab_teardown; }
setup() { the_file; }

empty_plan() { kiln plan "$file" --detailed-exitcode; }

@test "an orderly reboot of a node brings back its daemons, bridges, tunnel address and workload" {
  lab reboot n2
  eventually 120 empty_plan
  eventually 120 ping_works n1 vm1 172.16.255.22
  assert_converged
}

@test "a power cut of the leader's host" {
  leader=$(for node in n1 n2 n3; do
    if on "$node" ovn-appctl -t /run/ovn/ovnsb_db.ctl cluster/status OVN_Southbound | grep -q '^Role: leader'; then echo "$node"; fi
  done)
  lab kill "$leader"
  lab start "$leader"
  eventually 120 empty_plan
  eventually 120 ping_works n1 vm1 172.16.255.22
  assert_converged
}

@test "power fails everywhere at once" {
  lab kill n1 n2 n3
  lab start n1 n2 n3
  eventually 120 empty_plan
  eventually 120 ping_works n1 vm1 172.16.255.22
  assert_converged
}

@test "ovs-vswitchd restarts: the bridge keeps its address and the ping goes on" {
  on n1 systemctl restart ovs-vswitchd.service
  eventually 120 ping_works n1 vm1 172.16.255.22
  on n1 ip -br addr show br-phys
  eventually 120 empty_plan
  assert_converged
}

@test "ovs-vswitchd is killed: systemd starts it, and all is there again" {
  on n1 pkill -KILL -x ovs-vswitchd
  eventually 120 ping_works n1 vm1 172.16.255.22
  eventually 120 empty_plan
  assert_converged
}

# lives NODE: how often it has ended a boot.
lives() { wc -l < "$(lab path)/nodes/$1/lives"; }
all_lives() { for node in n1 n2 n3; do lives "$node" 2> /dev/null || echo 0; done; }

@test "kiln reboot reboots only the named nodes" {
  before=$(all_lives)
  run -0 kiln reboot "$file" --auto-approve --node n2,n3 --exclude n3
  diff <(all_lives) <(awk '{ print $1 + (NR == 2) }' <<< "$before")
  assert_converged
}

@test "the journal says that it was a reboot" {
  run -0 kiln history "$file" -n 3
  [[ $output == *reboot* ]]
}

@test "nothing is begun while an apply has something to do" {
  before=$(all_lives)
  on n2 systemctl stop ovn-northd
  run -4 kiln reboot "$file" --auto-approve
  [[ $output == *"kiln apply"* ]]
  lab cut n3
  run -4 kiln reboot "$file" --auto-approve
  lab heal n3
  [ "$(all_lives)" = "$before" ]
  eventually 120 apply
  assert_converged
}

@test "a node that does not come back as it was stops the rest" {
  before=$(all_lives)
  # Its southbound server does not start at the next boot.
  first=$(kiln reboot "$file" < /dev/null 2>&1 | sed -n 's/.* one at a time: \(n[0-9]\), .*/\1/p')
  on "$first" sh -c 'mkdir -p /etc/systemd/system/ovn-ovsdb-server-sb.service.d
    printf "[Service]\nExecStartPre=/bin/false\nRestart=no\n" > /etc/systemd/system/ovn-ovsdb-server-sb.service.d/90-broken.conf
    systemctl daemon-reload'
  run -7 kiln reboot "$file" --auto-approve
  [[ $output == *"kiln apply, then kiln reboot --node"* ]]
  diff <(all_lives) <(awk -v first="${first#n}" '{ print $1 + (NR == first) }' <<< "$before")
  on "$first" sh -c 'rm -r /etc/systemd/system/ovn-ovsdb-server-sb.service.d/90-broken.conf; systemctl daemon-reload'
  eventually 120 apply
  assert_converged
}

# killed_at LINE: kiln dies when its log has a line like this. An apply repairs the deployment.
killed_at() {
  : > log # so that no line of an earlier run matches
  "$KILN" reboot "$file" --auto-approve > log 2>&1 &
  pid=$!
  eventually 120 grep -qE "$1" log
  kill -KILL "$pid" 2> /dev/null || true
  wait "$pid" || true
  eventually 120 apply
  assert_converged
}

every_node_reboots_once() {
  before=$(all_lives)
  run -0 --separate-stderr kiln reboot "$file" --auto-approve --json
  [[ $stderr == *"Reboot 3 nodes of lab, one at a time: "* ]]
  [ "$(field result <<< "$output")" = applied ]
  diff <(all_lives) <(awk '{ print $1 + 1 }' <<< "$before")
  ping_works n1 vm1 172.16.255.22
  assert_converged
}

@test "kiln dies when it has stopped the daemons of a node; then every node reboots once, one after the other" {
  killed_at 'did stop ovn-controller'
  every_node_reboots_once
}

@test "kiln dies while a node reboots; then every node reboots once, one after the other" {
  killed_at 'did systemctl reboot'
  every_node_reboots_once
}
