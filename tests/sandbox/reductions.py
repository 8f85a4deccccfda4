#!/usr/bin/python3
"""reductions.py RELEASE FIRST COUNT: compares `kiln test` with `kiln test --exhaustive` on generated networks.

Both must give the same checks, changes and matrix. Even seeds are networks of similar tenants, where most probes stand for
others; with a multiple of four, they share one router. PYTHONPATH must have tests/guests.
"""
import itertools
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

import tomli_w
from generated.by_hand import as_written
from generated.claims import ports
from generated.networks import SERVICES, generate
from generated.shrink import places, without

TENANTS = range(1, 5)


def some_source(dice):
    number = dice.choice(TENANTS)
    return dice.choice([f"203.0.113.{10 + number}", f"10.{number}.0.0/16", f"@t{number}web", "203.0.113.0/24"])


def add_tenant(configuration, number, dice):
    name, port = f"t{number}", dice.choice([443, 443, 8000 + number])
    router = {"uplink": [{"physnet": "public", "address": f"203.0.113.{10 + number}/24", "gateway": "203.0.113.1",
                          "nodes": ["n1"], "snat": "auto"}]}
    if dice.random() < 0.25:
        router["uplink"][0]["inbound"] = [f"10.{number}.1.0/24"]
    if number > 1 and dice.random() < 0.4:
        router["peers"] = ["t1"]
    if dice.random() < 0.3:
        router["floating-ips"] = {f"203.0.113.{50 + number}": f"10.{number}.2.11"}
    if dice.random() < 0.3:
        end = dice.choice(["src", "dst"])
        router["policies"] = {"p": {"priority": 500, "action": "drop",
                                    "match": f"ip4.{end} == 203.0.113.{dice.choice([10, 100]) + dice.choice(TENANTS)}"}}
    configuration["routers"][name] = router
    for index, tier in enumerate(("web", "db"), 1):
        configuration["switches"][name + tier] = {
            "subnet": f"10.{number}.{index}.0/24", "router": name,
            "ports": {f"p{n}": {"ip": f"10.{number}.{index}.{10 + n}", "security-groups": [name + tier]} for n in (1, 2)}}
    web = {"ingress": [{"tcp": port} | ({"from": some_source(dice)} if dice.random() < 0.3 else {})]}
    database = {"ingress": [{"from": f"@{name}web", "tcp": 5432}, {"from": some_source(dice), "udp": 5000}]}
    if dice.random() < 0.3:
        database["egress"] = [dice.choice([{"tcp": 443}, {"to": f"203.0.113.{100 + dice.choice(TENANTS)}"}])]
    configuration["security-groups"] |= {name + "web": web, name + "db": database}
    configuration["load-balancers"][name] = {"router": name, "vips": {f"203.0.113.{100 + number}:443": f"@{name}web:{port}"}}


def tenants(dice):
    configuration = {"cluster": {"name": "tenants"}, "routers": {}, "switches": {}, "security-groups": {}, "load-balancers": {}}
    for number in TENANTS:
        add_tenant(configuration, number, dice)
    return configuration


def one_router(dice):
    """A policy keeps the switches apart. A backend still reaches its own VIP, and an ACL may drop a health check."""
    apart = {"priority": 100, "action": "drop", "match": f"ip4.src == 10.0.0.0/8 && ip4.dst == 10.0.0.0/{dice.choice([8, 14])}"}
    configuration = {"cluster": {"name": "shared"}, "routers": {"r": {"policies": {"apart": apart}}}, "switches": {}, "load-balancers": {}}
    for number in TENANTS:
        drops = [("from-lport", f"tcp && ip4.dst == 10.{number}.0.254"), ("from-lport", "tcp.dst == 25"), ("to-lport", "udp")]
        configuration["switches"][f"s{number}"] = {
            "subnet": f"10.{number}.0.0/24", "router": "r", "ports": {"p": {"ip": f"10.{number}.0.11"}},
            "acls": {f"a{at}": {"direction": direction, "priority": at, "match": match, "action": "drop",
                                "options": {"apply-after-lb": "true"} if direction == "from-lport" else {}}
                     for at, (direction, match) in enumerate(dice.sample(drops, 2), 1)}}
        configuration["load-balancers"][f"l{number}"] = {
            "router": "r", "vips": {f"10.9.0.{number}:443": f"10.{number}.0.11:443"}, "health-check": dice.random() < 0.6}
    return configuration


def denials(configuration, dice):
    names = list(ports(configuration))
    vips = [vip.split(":")[0] for each in configuration.get("load-balancers", {}).values()
            for vip in each.get("vips", {}) if vip.startswith("10.9.")]
    services = [{"tcp": "1-65535"}, {"udp": "1-65535"}, {"tcp": "444-5000"}, {"icmp": True}, *({kind: port} for kind, port in SERVICES)]
    ends = [({"from": "*", "to": name}, {"from": name, "to": "*"})[dice.random() < 0.3] for name in dice.choices(names, k=8)]
    to_vips = [{"from": "*", "to": vips, "tcp": 443, "expect": "deny"}] * bool(vips)
    return [each | dice.choice(services) | {"expect": "deny"} for each in ends] + to_vips


def is_valid(configuration, directory):
    try:
        Path(directory, "kiln.toml").write_text(tomli_w.dumps(as_written(configuration)))
    except LookupError:  # an uplink lacks a key that is needed to write it out
        return False
    return subprocess.run([os.environ["KILN"], "validate"], cwd=directory, capture_output=True, check=False).returncode == 0


def edited(configuration, directory, dice):
    """The configuration without one of its rules, ports, memberships or other parts."""
    parts = [path for path in places(configuration) if len(path) > 2]
    dice.shuffle(parts)
    return next(smaller for path in parts
                if (smaller := without(configuration, path)) and ports(smaller) and is_valid(smaller, directory))


def undecided_ports(flows):
    """The first and last port of each range, by pair. The reason is that of the probe which stood for them, so it can differ."""
    ports_by_pair = {}
    for flow in flows:
        numbers = {number for each in flow["ports"] for number in range(each["first"], each["last"] + 1)}
        for pair in itertools.product(flow["sources"], flow["targets"], flow["ip_versions"], [flow["protocol"]]):
            ports_by_pair.setdefault(pair, set()).update(numbers)
    return {pair: sorted(number for number in numbers if not {number - 1, number + 1} <= numbers)
            for pair, numbers in ports_by_pair.items()}


def results(release, directory, *options):
    """What must not depend on the probes that were sent, and their number."""
    done = subprocess.run([os.environ["KILN"], "test", "--ovn", release, "--since", "HEAD", "--format=html", "--json-into", "out.json",
                           *options], cwd=directory, text=True, capture_output=True, check=False)
    assert "matrix" in done.stdout, done.stderr
    result = json.loads(Path(directory, "out.json").read_text())
    found = {key: result[key] for key in ("newly_allowed", "newly_denied", "changed_checks")}
    found["undecided"] = undecided_ports(result["undecided"])
    for reason in sorted({flow["condition"] for flow in result["undecided"]}):
        print("undecided", *options, reason, flush=True)
    found["not compared"] = [line for line in result["not_compared"] if "in both versions" not in line]
    found |= {f"matrix row {row[:80]}": row for row in re.findall(r'<tr><th scope="row">.*', done.stdout)}
    for number, check in enumerate(result["checks"]):
        found[f"check {number}, {check['name']}"] = check["passed"], sorted(
            {(probe["from"], probe["to"], probe["verdict"]) for probe in check["probes"] if probe["verdict"] in ("allow", "partial")})
    return found, sum(len(check["probes"]) for check in result["checks"])


def compare(seed, release, directory):
    dice = random.Random(seed)
    configuration = generate(seed, release) if seed % 2 else tenants(dice) if seed % 4 else one_router(dice)
    versions = [configuration, edited(configuration, directory, dice)]
    checks = denials(versions[1], dice)
    dice.shuffle(versions)
    Path(directory, "kiln.toml").write_text(tomli_w.dumps(as_written(versions[0])))
    subprocess.run("git init -q && git add kiln.toml && git -c user.name=t -c user.email=t@example.org commit -qm old",
                   shell=True, check=True, cwd=directory)
    Path(directory, "kiln.toml").write_text(tomli_w.dumps(as_written(versions[1]) | {"checks": checks}))
    (reduced, sent), (full, sent_in_full) = results(release, directory), results(release, directory, "--exhaustive")
    for key in full | reduced:
        assert reduced.get(key) == full.get(key), f"{key}\nreduced: {reduced.get(key)}\nfull:    {full.get(key)}"
    return Counter(probes=sent, saved=sent_in_full - sent, changes=len(full["newly_allowed"] + full["newly_denied"]))


def main(release, first, count):
    totals = Counter(probes=0, saved=0, changes=0)
    for seed in range(int(first), int(first) + int(count)):
        print(f"network {seed} on {release}", flush=True)
        with tempfile.TemporaryDirectory() as directory:
            totals.update(compare(seed, release, directory))
    print(dict(totals))
    return 0 if min(totals.values()) > 0 else "no probe was saved, or no traffic changed"


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
