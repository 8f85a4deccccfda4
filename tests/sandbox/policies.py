#!/usr/bin/env python3
"""Compares the verdicts of `kiln test` on seeded random policies with a small model of OVN's ACLs.

    policies.py verdicts RELEASE FIRST COUNT   54 checks for each policy
    policies.py changes RELEASE FIRST COUNT    `--since` between two policies, for every pair of ports
"""
import ipaddress
import itertools
import json
import os
import random
import subprocess
import sys
from pathlib import Path

SERVICES = [("tcp", 22), ("tcp", 80), ("tcp", 443), ("tcp", 8080), ("udp", 53), ("udp", 123), ("udp", 5000), ("tcp", 1024), ("icmp", None)]
EPHEMERAL = 40000
SOURCE_PORTS = (1, 22, 50, 124, 1024)  # one of each class that the rules can tell apart
PER_SANDBOX = 10


class Policy:
    """Two routed switches, three port groups and ACLs of distinct priorities."""

    def __init__(self, number, rules_seed, size):
        self.name = f"t{number}"
        rng = random.Random(number)
        self.v6 = number % 3 == 0
        self.subnet = {s: (f"fd00:{number + 1}:{s + 1}::" if self.v6 else f"10.{number % 250}.{s}.") for s in (0, 1)}
        self.ports = {f"{self.name}s{n % 2}/p{n}": self.subnet[n % 2] + str(10 + n) for n in range(size)}
        self.groups = {f"{self.name}g{g}": rng.sample(sorted(self.ports), rng.randint(1, size - 1)) for g in range(3)}
        self.rng = random.Random(rules_seed)
        self.acls = [self.random_acl(priority) for priority in range(self.rng.randint(3, 8), 0, -1)]

    def random_acl(self, priority):
        rng, ip = self.rng, "ip6" if self.v6 else "ip4"
        group, inbound = rng.choice(sorted(self.groups)), rng.random() < 0.65
        field = f"{ip}.{'src' if inbound else 'dst'}"
        other, one = rng.choice(sorted(self.groups)), rng.choice(sorted(self.ports.values()))
        network = ipaddress.ip_network(f"{one}/{126 if self.v6 else 30}", strict=False)
        peer = rng.choice([
            ("ip", lambda a: True),
            (f"{field} == ${other}_{ip}", lambda a: a in [self.ports[p] for p in self.groups[other]]),
            (f"{field} != {one}", lambda a: a != one),
            (f"{field} == {network}", lambda a: ipaddress.ip_address(a) in network),
        ])
        service = rng.choice([
            ("(tcp || udp)", lambda p, n: p != "icmp"),
            ("icmp", lambda p, n: p == "icmp"),
            ("tcp.dst == {22, 443}", lambda p, n: p == "tcp" and n in (22, 443)),
            ("tcp.dst >= 1024", lambda p, n: p == "tcp" and n >= 1024),
            ("50 <= udp.dst <= 123", lambda p, n: p == "udp" and 50 <= n <= 123),
            ("tcp", lambda p, n: p == "tcp"),
        ])
        if service[0] == "icmp" and self.v6:  # `icmp` would also drop neighbour discovery
            service = ("icmp6.type == {128, 129}", service[1])
        match = f"{'outport' if inbound else 'inport'} == @{group} && {peer[0]} && {service[0]}"
        action = rng.choice(["drop", "drop", "reject", "allow", "allow-related"])
        return dict(group=group, inbound=inbound, priority=priority, match=match, action=action, peer=peer[1], service=service[1])

    def passes(self, port, inbound, peer, protocol, number):
        for acl in self.acls:
            if acl["inbound"] == inbound and port in self.groups[acl["group"]] and acl["peer"](peer) and acl["service"](protocol, number):
                return acl["action"].startswith("allow")
        return True

    def is_stateful(self, port):
        switch = port.split("/")[0]
        return any(acl["action"] == "allow-related" and any(p.split("/")[0] == switch for p in self.groups[acl["group"]]) for acl in self.acls)

    def allows(self, source, target, protocol, number, source_port=EPHEMERAL, addresses=None):
        client, server = addresses or (self.ports[source], self.ports[target])
        return (self.passes(source, False, server, protocol, number) and self.passes(target, True, client, protocol, number)
                and (self.is_stateful(target) or self.passes(target, False, client, protocol, source_port))
                and (self.is_stateful(source) or self.passes(source, True, server, protocol, source_port)))

    def access(self, *connection):
        """2 if it works from an ordinary source port, and 1 if only from another."""
        return 2 if self.allows(*connection) else any(self.allows(*connection, port) for port in SOURCE_PORTS)

    def denies(self, source, target, protocol, number):
        """From any source port, and with link-local addresses too."""
        further = ["fe80::1"] * (self.v6 and source.split("/")[0] == target.split("/")[0])
        return not any(self.allows(source, target, protocol, number, port, addresses) for port in (EPHEMERAL, *SOURCE_PORTS)
                       for addresses in itertools.product([self.ports[source], *further], [self.ports[target], *further]))

    def toml(self):
        text = ""
        for n, (port, address) in enumerate(self.ports.items()):
            text += f'[switches.{port.replace("/", ".ports.")}]\naddresses = ["02:00:00:00:00:{n + 1:02x} {address}"]\nport-security = true\n'
        for s, subnet in self.subnet.items():
            text += f'[routers.{self.name}.ports.s{s}]\nswitch = "{self.name}s{s}"\nnetworks = ["{subnet}1/{64 if self.v6 else 24}"]\n'
        for group, members in self.groups.items():
            text += f"[port-groups.{group}]\nports = {json.dumps(members)}\n"
        for acl in self.acls:
            text += (f'[port-groups.{acl["group"]}.acls.a{acl["priority"]}]\ndirection = "{"to" if acl["inbound"] else "from"}-lport"\n'
                     f'priority = {acl["priority"]}\nmatch = "{acl["match"]}"\naction = "{acl["action"]}"\n')
        return text


def kiln_test(text, release, *options):
    Path("kiln.toml").write_text('[cluster]\nname = "random"\n' + text)
    done = subprocess.run([os.environ["KILN"], "test", "--json", "--ovn", release, *options], capture_output=True, text=True, check=False)
    result = json.loads(done.stdout)
    assert result.get("rejected") == [], done.stdout + done.stderr
    return result


def verdicts(release, seeds):
    seen = {"allow": 0, "deny": 0, "wrong": 0, "open from another port or address": 0}
    for start in range(0, len(seeds), PER_SANDBOX):
        text, passes = "", []
        for policy in (Policy(seed, seed, 5) for seed in seeds[start:start + PER_SANDBOX]):
            text += policy.toml()
            for source, target in policy.rng.sample(list(itertools.permutations(policy.ports, 2)), 6):
                for protocol, number in SERVICES:
                    expect = "allow" if policy.allows(source, target, protocol, number) else "deny"
                    passes.append(expect == "allow" or policy.denies(source, target, protocol, number))
                    text += f'[[checks]]\nfrom = "{source}"\nto = "{target}"\n{protocol} = {number or "true"}\nexpect = "{expect}"\n'
        for check, must_pass in zip(kiln_test(text, release)["checks"], passes, strict=True):
            ordinary, *variants = check["probes"]
            is_right = (ordinary["verdict"] == check["expect"] and check["passed"] == must_pass
                        and all(variant["verdict"] != "unknown" for variant in variants))
            seen[check["expect"] if is_right else "wrong"] += 1
            seen["open from another port or address"] += not must_pass
            if not is_right:
                print(check)
    print(seen)
    return seen["wrong"] == 0 and min(seen["allow"], seen["deny"]) > 54 * len(seeds) / 10


def changes(release, seeds):
    samples = [("icmp", None)] + [(p, n) for p in ("tcp", "udp") for n in (1, 21, 22, 23, 49, 50, 123, 124, 443, 1023, 1024, 65535)]
    subprocess.run(["git", "init", "-q"], check=True)
    total = 0
    for seed in seeds:
        old, new = Policy(seed, seed, 12), Policy(seed, seed + 1000, 12)
        Path("kiln.toml").write_text('[cluster]\nname = "random"\n' + old.toml())
        subprocess.run("git add kiln.toml && git -c user.name=t -c user.email=t@example.org commit -qm old", shell=True, check=True)
        result = kiln_test(new.toml(), release, "--since", "HEAD")
        cases = [(a, b, p, n) for a, b in itertools.permutations(old.ports, 2) for p, n in samples]
        for key, gains, loses in (("newly_allowed", new, old), ("newly_denied", old, new)):
            expected = {case for case in cases if gains.access(*case) > loses.access(*case)}
            listed = {(a, b, p, n) for a, b, p, n in cases for flow in result[key]
                      if "link-local" not in (flow["condition"] or "") and a in flow["sources"] and b in flow["targets"] and p == flow["protocol"]
                      and (n is None or any(r["first"] <= n <= r["last"] for r in flow["ports"]))}
            assert listed == expected, (seed, key, listed ^ expected)
            total += len(expected)
    print(total, "changes")
    return total > 0


if __name__ == "__main__":
    first, count = int(sys.argv[3]), int(sys.argv[4])
    sys.exit(not {"verdicts": verdicts, "changes": changes}[sys.argv[1]](sys.argv[2], range(first, first + count)))
