# shellcheck shell=bash disable=SC2016,SC2154
#
# docs/guides/firewalls.md on real hosts: what an ACL drops does not come through, and what one allows does.
# Real sockets confirm the verdicts of `kiln test`, and `kiln drops` adds up the logs of the nodes.

# shellcheck source=common.bash
load common

setup_file() {
  lab_deployed
  cp "$file" deployed.toml
  sed -i '/^\[\[checks\]\]/,/^$/d' "$file"
  cp "$file" base.toml
}
teardown_file() { lab_teardown; }
setup() {
  the_file
  export XDG_CACHE_HOME=$root/build/cache # the runner fetches OVN for the sandbox
}

pings() { on n1 ip netns exec vm1 ping -c 1 -W 1 172.16.255.22; }
pings_not() { ! pings; }

# policy CLIENT: vm2 hears nobody but the addresses of the set.
policy() {
  cp base.toml "$file"
  cat >> "$file" <<TOML

[address-sets.clients]
addresses = ["$1"]

[port-groups.db]
ports = ["ls1/vm2"]

[port-groups.db.acls.clients]
direction = "to-lport"
priority = 1000
match = "outport == @db && ip4.src == \$clients"
action = "allow-related"

[port-groups.db.acls.nobody-else]
direction = "to-lport"
priority = 900
match = "outport == @db && ip"
action = "drop"
TOML
}

@test "what no ACL allows does not come through" {
  pings
  policy 172.16.255.99
  run -0 apply
  eventually 30 pings_not
  assert_converged
  run -0 kiln status "$file"
  shows ": healthy"
}

@test "an address that comes into the set is let through, and nothing else is written" {
  policy 172.16.255.11
  run -0 kiln plan "$file"
  shows "1 to update"
  run -0 apply
  eventually 30 pings
  assert_converged
}

@test "a ping that an ACL of the file stops says so" {
  policy 172.16.255.99
  printf '\n[[checks]]\nping = { from = "vm1", to = "vm2" }\n' >> "$file"
  run ! apply
  shows "possibly the configured ACL db/nobody-else: drop, outport == @db && ip"
}

@test "without its blocks nothing of it is left" {
  cp base.toml "$file"
  run -0 apply --allow-delete=4
  eventually 30 pings
  for table in ACL Port_Group Address_Set; do [ -z "$(on n1 ovn-nbctl --bare --columns=_uuid list $table)" ]; done
  assert_converged
}

acl() { printf '[port-groups.%s.acls.%s]\ndirection = "%s"\npriority = %s\nmatch = "%s"\naction = "%s"\n' "$@" >> "$file"; }

@test "54 probes in the sandbox have the verdicts of real sockets" {
  cp deployed.toml "$file"
  cat >> "$file" << 'TOML'
[switches.ls2.ports.vm3]
addresses = ["02:ac:10:ff:00:33 10.0.2.33"]
[workloads.vm3]
node = "n3"
port = "ls2/vm3"
ip = "10.0.2.33/24"
[routers.r.ports]
one = { switch = "ls1", networks = ["172.16.255.1/24"] }
two = { switch = "ls2", networks = ["10.0.2.1/24"] }
[port-groups.web]
ports = ["ls1/vm1"]
[port-groups.db]
ports = ["ls2/vm3"]
TOML
  acl db postgres to-lport 20 'outport == @db && ip4.src == $web_ip4 && tcp.dst == 5432' allow-related
  acl db stateless to-lport 19 'outport == @db && udp.dst == 123' allow-stateless
  acl db default to-lport 10 'outport == @db && ip' drop
  acl web ssh to-lport 10 'outport == @web && tcp.dst == 22' reject
  acl web replies from-lport 10 'inport == @web && (udp.src == 53 || tcp.src == 80)' drop
  cp "$file" networks.toml
  printf '[[checks]]\nfrom = ["vm1", "vm2", "vm3"]\nto = ["vm1", "vm2", "vm3"]\n' >> "$file"
  printf 'tcp = [22, 80, 443, 5432, 8080]\nudp = [53, 123, 5000]\nicmp = true\n' >> "$file"
  run -1 kiln test --ovn 25.03 --json-into verdicts.json
  cp networks.toml "$file"
  python3 - >> "$file" << 'PYTHON'
import collections, json
probes = json.load(open("verdicts.json"))["checks"][1]["probes"]
assert len(probes) == 54 and 10 < sum(p["verdict"] == "deny" for p in probes) < 44
checks = collections.defaultdict(lambda: collections.defaultdict(list))
for p in probes:
    checks[p["from"], p["to"], p["verdict"]][p["protocol"]].append(p["port"])
for (source, target, verdict), services in checks.items():
    print(f'[[checks]]\nfrom = "{source}"\nto = "{target}"\nexpect = "{verdict}"')
    for protocol, ports in services.items():
        print(protocol, "=", "true" if protocol == "icmp" else ports)
PYTHON
  run -0 apply
  shows "checks passed"
  [[ $output != *'sandbox copy'* ]]
  run -1 on n3 pgrep -f kiln-check-listener
}

@test "verify reports real packets that fail, and labels the checks on a copy" {
  cp networks.toml "$file"
  printf '[[checks]]\nfrom = "vm2"\nto = "vm1"\ntcp = [22, 443]\n' >> "$file"
  printf '[[checks]]\nfrom = "*"\nexcept = "@web"\nto = "@db"\ntcp = 5432\nexpect = "deny"\n' >> "$file"
  run -1 kiln verify
  shows "vm2 -> vm1 tcp/22: denied: the connection was rejected"
  shows "on a sandbox copy of the northbound database*checks failed"
}

@test "a check that fails only on the hosts rolls the rows back, and a failure names its rule" {
  cp networks.toml "$file"
  printf '[[checks]]\nfrom = "vm2"\nto = "vm1"\ntcp = 443\n' >> "$file"
  apply
  on n2 ip netns exec vm2 sysctl -qw net.ipv4.ip_local_port_range='10000 20000' # the sandbox tries Linux's default
  acl web low to-lport 30 'outport == @web && tcp.src < 32768' drop
  run -11 apply --on-failed-check rollback
  shows "vm2 -> vm1 tcp/443: denied*rolled back"
  [ -z "$(on n1 ovn-nbctl --no-leader-only --bare find ACL priority=30)" ]
  sed -i 's/tcp.src < 32768/tcp/' "$file"
  run -4 apply --on-failed-check rollback
  run -1 apply
  shows "on a sandbox copy: *dropped by ACL web/low"
}

@test "the guard refuses a tunnel type with which an ACL would lose the sender's port" {
  cp base.toml "$file"
  cat >> "$file" << 'TOML'
[switches.ls1.acls.no-ssh]
direction = "to-lport"
priority = 100
match = 'inport == "ls1-vm1" && tcp.dst == 22'
action = "drop"

[[checks]]
from = "ls1/vm1"
to = "ls1/vm2"
tcp = 22
expect = "deny"
TOML
  apply --allow-delete 100
  sed -i 's/\(encap = { ip = "[^"]*"\) }/\1, types = ["vxlan"] }/' "$file"
  run -4 apply --on-failed-check refuse
  shows "would break 1 check*allowed with the source on node n1 and the target on node n2"
}

# send NODE WORKLOAD ADDRESS COUNT: so many UDP packets.
send() { on "$1" ip netns exec "$2" bash -c 'for _ in $(seq "$2"); do echo x > "/dev/udp/$1/69"; done' - "$3" "$4"; }
dropped_is() { [ "$(kiln drops "${@:2}" --json | field dropped)" = "$1" ]; }

@test "drops are counted once across nodes, the journal and rotated files, and gaps are reported" {
  cp deployed.toml "$file"
  apply --allow-delete 100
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
