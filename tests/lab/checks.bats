#!/usr/bin/env bats
# bats file_tags=often
# The verdicts of `kiln test` against real sockets in workloads.
# shellcheck disable=SC2016,SC2154 # matches contain `$`; common.bash sets $file and $root

load common

setup_file() { lab_deployed; }
teardown_file() { lab_teardown; }

setup() {
  the_file
  export XDG_CACHE_HOME=$root/build/cache # tests/lab/run fetches OVN for the sandbox
}

acl() { printf '[port-groups.%s.acls.%s]\ndirection = "%s"\npriority = %s\nmatch = "%s"\naction = "%s"\n' "$@" >> "$file"; }

@test "54 probes in the sandbox have the verdicts of real sockets" {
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
