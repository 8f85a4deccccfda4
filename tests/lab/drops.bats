# shellcheck shell=bash disable=SC2016,SC2154
#
# `kiln drops` adds up the logs of real nodes: the journal, the log file and what logrotate left. It says what it missed.

# shellcheck source=common.bash
load common

setup_file() { lab_deployed; }
teardown_file() { lab_teardown; }
setup() { the_file; }

# send NODE WORKLOAD ADDRESS COUNT: so many UDP packets.
send() { on "$1" ip netns exec "$2" bash -c 'for _ in $(seq "$2"); do echo x > "/dev/udp/$1/69"; done' - "$3" "$4"; }
dropped_is() { [ "$(kiln drops "${@:2}" --json | field dropped)" = "$1" ]; }

@test "drops are counted once across nodes, the journal and rotated files, and gaps are reported" {
  run -0 kiln drops
  shows "No drops in the logs of n1, n2 and n3*No rule logs drops"
  cat >> "$file" << 'TOML'
[switches.ls1.acls.no-tftp]
direction = "to-lport"
priority = 1000
match = "udp.dst == 69"
action = "drop"
log = true

[logging.ovn-controller]
levels = ["acl_log:syslog:info"]
TOML
  apply
  on n1 ovn-nbctl --wait=hv sync
  eventually 30 ping_works n1 vm1 172.16.255.22
  send n1 vm1 172.16.255.22 3
  send n2 vm2 172.16.255.11 2
  eventually 30 dropped_is 5
  [ "$(on n2 journalctl -u ovn-controller | grep -c no-tftp)" = 3 ]

  # As logrotate does it. After that, new lines go only to the journal of n1, and only to the file of n2.
  on n2 sh -ec 'cd /var/log/ovn; mv ovn-controller.log ovn-controller.log.1; ovn-appctl -t ovn-controller vlog/reopen; gzip ovn-controller.log.1'
  on n1 ovn-appctl -t ovn-controller vlog/set acl_log:file:off
  on n2 ovn-appctl -t ovn-controller vlog/set acl_log:syslog:off
  send n1 vm1 172.16.255.22 4
  send n2 vm2 172.16.255.11 1
  eventually 30 dropped_is 10
  run -0 kiln drops
  shows "10 drop ls1/no-tftp kiln.toml:* n1 n2*7 ls1/vm1 ls1/vm2 udp/69*3 ls1/vm2 ls1/vm1 udp/69"
  dropped_is 3 --node n1
  dropped_is 0 --since "$(date -u -d '+1 minute' +%FT%TZ)"

  on n1 ovn-appctl -t ovn-controller vlog/set acl_log:syslog:off
  on n2 rm /var/log/ovn/ovn-controller.log.1.gz
  run -1 kiln drops
  shows "n1: ovn-controller discards the log lines of ACLs"
  shows "n2: the log begins only at"
  apply
  assert_converged

  on n1 systemctl stop ovn-controller
  lab kill n3
  run -1 kiln drops
  shows "n1: ovn-controller is stopped or not responding"
  shows "n3: the log was not read"
}
