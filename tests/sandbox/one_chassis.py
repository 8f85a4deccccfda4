#!/usr/bin/python3
"""one_chassis.py RELEASE FIRST COUNT: tests the list of settings that are the same on every node.

Each network has only settings of src/checks/placement/anywhere.txt. `kiln test` must use one chassis for it, and
`kiln test --exhaustive`, which tries every placement, must give each probe the same verdict.
"""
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

LIST = Path(__file__).resolve().parents[2] / "src/checks/placement/anywhere.txt"
ACTIONS = re.findall(r"action=([\w-]+)", LIST.read_text())
ADDRESSES = {"a/p1": "10.0.1.11", "a/p2": "10.0.1.12", "b/p1": "10.0.2.11", "b/p2": "10.0.2.12"}
VIP = "10.0.9.1"


def some_match(dice, switch, direction):
    own = "outport" if direction == "to-lport" else "inport"
    terms = [f"{own} == @g{switch}", f'{own} == "{switch}-p{dice.randint(1, 2)}"', f"ip4.src == $g{dice.choice('ab')}_ip4",
             f"ip4.{dice.choice(['src', 'dst'])} == {dice.choice([*ADDRESSES.values(), VIP])}",
             f"{dice.choice(['tcp', 'udp'])}.{dice.choice(['src', 'dst', 'dst'])} == 80"]
    return " && ".join(["ip4", *dice.sample(terms, dice.randint(1, 2))])


def network(dice):
    switches = {}
    for number, name in enumerate("ab", 1):
        acls = {}
        for priority in range(1, dice.randint(3, 7)):
            direction = dice.choice(["from-lport", "to-lport"])
            acls[f"r{priority}"] = {"direction": direction, "priority": priority, "action": dice.choice(ACTIONS),
                                    "match": some_match(dice, name, direction), "tier": dice.choice([0, 0, 1])}
            if direction == "from-lport" and dice.random() < 0.3:
                acls[f"r{priority}"]["options"] = {"apply-after-lb": "true"}
        switches[name] = {"subnet": f"10.0.{number}.0/24", "router": "r", "acls": acls, "load-balancers": ["l"],
                          "ports": {port[2:]: {"ip": ip} for port, ip in ADDRESSES.items() if port.startswith(name)}}
    policy = {"priority": 10, "action": "drop", "match": f"ip4.src == {dice.choice([*ADDRESSES.values()])} && udp"}
    backends = ",".join(f"{ip}:80" for ip in dice.sample([*ADDRESSES.values()], dice.randint(1, 2)))
    return {"cluster": {"name": "listed"}, "switches": switches,
            "routers": {"r": {"policies": {"p": policy}} if dice.random() < 0.5 else {}},
            "port-groups": {f"g{name}": {"ports": [f"{name}/p{dice.randint(1, 2)}"]} for name in "ab"},
            "load-balancers": {"l": {"vips": {f"{VIP}:80": backends}}},
            "checks": [{"from": [*ADDRESSES], "to": [*ADDRESSES], "tcp": 80, "udp": 80, "icmp": True},
                       {"from": [*ADDRESSES], "to": VIP, "tcp": 80}]}


def test(file, release, *options):
    done = subprocess.run([os.environ["KILN"], "test", "--ovn", release, "--json", *options, file],
                          text=True, capture_output=True, check=False)
    result = json.loads(done.stdout)
    assert "checks" in result and not result["rejected"], done.stdout + done.stderr
    return result["chassis"], {(probe["from"], probe["to"], probe["protocol"], str(probe["fields"])): probe["verdict"]
                               for check in result["checks"] for probe in check["probes"]}


def main(release, first, count):
    verdicts = Counter()
    for seed in range(int(first), int(first) + int(count)):
        print(f"network {seed} on {release}", flush=True)
        with tempfile.TemporaryDirectory() as directory:
            file = Path(directory, "kiln.toml")
            file.write_text(tomli_w.dumps(network(random.Random(seed))))
            (one, short), (several, full) = test(file, release), test(file, release, "--exhaustive")
            assert one == 1 < several, f"{one} and {several} chassis\n{file.read_text()}"
            differing = {probe: (verdict, full.get(probe)) for probe, verdict in short.items() if verdict != full.get(probe)}
            assert not differing, f"{differing}\n{file.read_text()}"
            verdicts.update(short.values())
    print(dict(verdicts))
    return 0 if verdicts["allow"] and verdicts["deny"] else "the networks allow or deny nothing"


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
