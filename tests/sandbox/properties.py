#!/usr/bin/python3
"""properties.py RELEASE FIRST COUNT: compares kiln's answers about generated networks with each other.

PYTHONPATH must have tests/guests.
"""
import copy
import ipaddress
import itertools
import random
import subprocess
import sys
import tempfile
from collections import Counter

from generated.claims import InvalidNetwork, both_ways, families, make_claims, ports, start_test
from generated.networks import OUTSIDE, SERVICES, generate
from generated.shrink import places, without

RANGES = [("tcp", 1, 21), ("tcp", 1, 65535), ("tcp", 444, 65535), ("udp", 1000, 65535)]


class Network:
    def __init__(self, seed, release, directory):
        self.seed, self.release, self.directory = seed, release, directory
        self.random = random.Random(seed)
        self.configuration = generate(seed, release)
        self.ports = list(ports(self.configuration))

    def test(self, checks, *options, configuration=None):
        return start_test(configuration or self.configuration, checks, self.release, self.directory, *options)()

    def opposites(self):
        """`allow` and `deny` never both pass."""
        results = self.test(both_ways(make_claims(self.configuration, self.seed, 40)))["checks"]
        for allow, deny in zip(results[::2], results[1::2], strict=True):
            assert not (allow["passed"] and deny["passed"]), allow["name"]
        return len(results) // 2

    def with_dead_routes(self):
        """The configuration in which each default route and each route to a peer has an equal one to nowhere."""
        changed = copy.deepcopy(self.configuration)
        routers = changed["routers"]
        subnets = {name: [switch["subnet"][0] for switch in changed["switches"].values() if switch.get("router") == name]
                   for name in routers}
        for name, router in routers.items():
            peers = [other for other in routers if other in router.get("peers", []) or name in routers[other].get("peers", [])]
            prefixes = ["0.0.0.0/0"] * ("uplink" in router) + [subnet for peer in peers for subnet in subnets[peer]]
            for at, prefix in enumerate(prefixes if subnets[name] else []):
                nowhere = subnets[name][0].replace(".0/24", ".77")
                router.setdefault("routes", {})[f"dead{at}"] = {"ip-prefix": prefix, "nexthop": nowhere}
        return changed

    def dead_routes(self):
        """An equal route to nowhere never takes all connections of a probe that worked."""
        gateways = [switch["subnet"][0].replace(".0/24", ".1") for switch in self.configuration["switches"].values() if "router" in switch]
        outside = [OUTSIDE[0][0]] * any("uplink" in router for router in self.configuration["routers"].values())
        checks = make_claims(self.configuration, self.seed, 10) + [
            {"from": source, "to": target, "icmp": True} for source in self.ports for target in gateways + outside]
        before, after = ({(probe["from"], probe["to"], probe["to_address"], probe["protocol"], probe["port"]): probe["verdict"]
                          for check in self.test(checks, configuration=each)["checks"] for probe in check["probes"] if not probe["fields"]}
                         for each in (self.configuration, self.with_dead_routes()))
        worked = [probe for probe in before.keys() & after.keys() if before[probe] == "allow"]
        for probe in worked:
            assert after[probe] != "deny", probe
        return sum(after[probe] == "partial" for probe in worked)

    def source_in_wildcard(self, target):
        if self.random.random() < 0.5 or "physnet" not in str(self.configuration):
            return self.random.choice([name for name in self.ports if name != target])
        first = self.random.choice([f"{self.random.randint(11, 99)}.1.2", "198.51.100", "172.16.0"])
        return f"{first}.{self.random.choice([5, 7, 11, 12, 100, self.random.randint(1, 254)])}"

    def wildcards(self):
        """A denial for `*` and a range holds for random members of both."""
        cases = list(itertools.product(self.ports * (len(self.ports) > 1), RANGES))
        results = self.test([{"from": "*", "to": target, kind: f"{first}-{last}", "expect": "deny"} for target, (kind, first, last) in cases])
        members = [{"from": self.source_in_wildcard(target), "to": target, "expect": "deny",
                    kind: self.random.choice([port for _, port in SERVICES if first <= port <= last] + [self.random.randint(first, last)])}
                   for (target, (kind, first, last)), result in zip(cases, results["checks"], strict=True) if result["passed"] for _ in range(8)]
        for result in self.test(members)["checks"] if members else []:
            assert result["passed"], result["name"]
        return len(members)

    def probes(self, configuration):
        """The probe of each ordinary connection between two ports."""
        checks = [{"from": source, "to": target, kind: port or True} for source, target in itertools.permutations(self.ports, 2)
                  for kind, port in [*SERVICES, ("icmp", None)] if families(source, configuration) & families(target, configuration)]
        return {(probe["from"], probe["to"], ipaddress.ip_address(probe["to_address"]).version, probe["protocol"], probe["port"]): probe
                for check in self.test(checks, configuration=configuration)["checks"] for probe in check["probes"] if not probe["fields"]}

    def edited(self):
        """The configuration without some of its rules, routes, peerings and translations, and its probes."""
        tables = ("acls", "policies", "routes", "ingress", "egress", "peers", "security-groups", "floating-ips", "inbound")
        parts = [path for path in places(self.configuration) if len(path) > 3 and path[-2] in tables]
        for count in (3, 3, 2, 1, 0):
            smaller = self.configuration
            for path in self.random.sample(parts, min(count, len(parts))):
                smaller = without(smaller, path) or smaller
            try:
                return smaller, self.probes(smaller)
            except InvalidNetwork:
                continue
        raise AssertionError("the generated network is invalid")

    def comparison(self):
        """`--since` lists the difference of two full runs."""
        new = self.probes(self.configuration)
        earlier, old = self.edited()
        self.test([], configuration=earlier)
        subprocess.run("git init -q && git add kiln.toml && git -c user.name=t -c user.email=t@example.org commit -qm old",
                       shell=True, check=True, cwd=self.directory)
        result = self.test([], "--since", "HEAD")
        count = 0
        for key, gains, loses in (("newly_allowed", new, old), ("newly_denied", old, new)):
            for case in new:
                listed = [flow for flow in result[key] + result["undecided"] if covers(flow, *case)]
                has_flipped = has_gained(loses[case], gains[case])
                count += has_flipped
                assert listed or not has_flipped, f"{key} lacks {case}"
                assert has_flipped or all(flow["condition"] for flow in listed), f"{key} has {case}"
        return count


def has_gained(one, other):
    """True if the second probe works better. If both are undecided, the placements with a certain verdict count."""
    def placements(probe, verdict):
        return {each["description"] for each in probe["placements"] if each["verdict"] == verdict}

    verdicts = one["verdict"], other["verdict"]
    if verdicts == ("unknown", "unknown"):
        return bool(placements(other, "allow") - placements(one, "allow") or placements(one, "deny") - placements(other, "deny"))
    return verdicts in (("deny", "allow"), ("deny", "partial"), ("partial", "allow"), ("unknown", "allow"))


def covers(flow, source, target, version, protocol, port):
    return (source in flow["sources"] and target in flow["targets"] and version in flow["ip_versions"] and protocol == flow["protocol"]
            and (protocol == "icmp" or any(each["first"] <= port <= each["last"] for each in flow["ports"])))


def main(release, first, count):
    totals = Counter()
    for seed in range(int(first), int(first) + int(count)):
        print(f"network {seed} on {release}", flush=True)
        with tempfile.TemporaryDirectory() as directory:
            network = Network(seed, release, directory)
            totals.update(opposites=network.opposites(), members=network.wildcards(), changes=network.comparison(),
                          halved=network.dead_routes())
    print(dict(totals))
    return 0 if min(totals.values()) > 0 else "a property was never put to the test"


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
