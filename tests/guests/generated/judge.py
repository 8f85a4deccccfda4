"""Compares kiln's results with the truth."""
import copy
import dataclasses
import itertools
import subprocess
import tempfile

import tomli_w
from testbed import Testbed

from .claims import InvalidNetwork, both_ways, has_multipath, make_claims, start_test, translations
from .networks import generate
from .shrink import shrink
from .truth import CHASSIS, World


@dataclasses.dataclass
class Tally:
    networks: int = 0
    connections: int = 0
    checks: int = 0
    passed: int = 0
    undecided: int = 0
    unjudged: int = 0  # the guests' own userspace datapath could not follow the path
    mismatches: list = dataclasses.field(default_factory=list)

    def is_good(self):
        return not self.mismatches and self.undecided + self.unjudged <= 0.02 * self.checks and self.passed >= 0.2 * self.checks


def with_other_choices(configuration):
    """Yields versions in which a guest meets the backends and paths that the hash of its packets may have spared it.

    A check is about all of them. Affinity, a fixed source port, and UDP or ICMP in the userspace datapath give only one.
    """
    links = itertools.product("12", repeat=2) if has_multipath(configuration) else [("", "")]
    most = max((len(backends) for *_, backends in translations(configuration)), default=1)
    for (first, others), backend in itertools.product(links, range(most)):
        version = copy.deepcopy(configuration)
        for balancer in version.get("load-balancers", {}).values():
            balancer["vips"] = {vip: (text.split(",") * most)[backend] for vip, text in balancer["vips"].items()}
        for number, router in enumerate(version.get("routers", {}).values()):
            if "routes" in router:
                router["routes"] = {name: route for name, route in router["routes"].items() if name[2] == (others if number else first)}
        if version != configuration:
            yield version


def second_opinion(world, check, result):
    """Measures a mismatch again with more patience. Returns "false pass", "false failure", "unjudged" or None."""
    drops, configuration = world.recirculation_drops(), world.configuration
    (is_true,) = world.truths([check], timeout=2.5, most=40)
    if is_true and not result["passed"]:
        for version in with_other_choices(configuration):
            if is_true:
                world.change(version)
                is_true = world.truths([check], timeout=2.5, most=1)[0] and not world.confirms(check, result)
        world.change(configuration)
    if is_true == result["passed"] or (is_true and world.confirms(check, result)):
        return None
    if world.recirculation_drops() != drops:
        return "unjudged"
    return "false pass" if result["passed"] else "false failure"


def compare(world, configuration, checks, tally):
    """Returns (kind, check) for each mismatch."""
    with tempfile.TemporaryDirectory() as directory:
        wait = start_test(configuration, checks, world.bed.release, directory)
        try:
            world.load(configuration)
            truths = world.truths(checks)
        finally:
            results = wait()["checks"]
    tally.checks += len(checks)
    mismatches = []
    for check, result, is_true in zip(checks, results, truths, strict=True):
        tally.passed += result["passed"]
        if result["result"] == "undecided":
            tally.undecided += 1
            print("undecided:", check, result["undecided"] or [each["reason"] for each in result["probes"] if each["verdict"] == "unknown"][0])
        elif is_true != result["passed"] and (kind := second_opinion(world, check, result)):
            tally.unjudged += kind == "unjudged"
            print(f"{kind}: {check}", flush=True)
            mismatches += [(kind, check)] * (kind != "unjudged")
    return mismatches


def smallest(world, configuration, kind, check):
    def shows_fault(smaller):
        try:
            with tempfile.NamedTemporaryFile("w", suffix=".toml") as file:
                file.write(tomli_w.dumps(smaller | {"checks": [check]}))
                file.flush()
                world.bed.kiln("validate", file.name)
            return compare(world, smaller, [check], Tally()) == [(kind, check)]
        except (AssertionError, InvalidNetwork, KeyError, OSError, subprocess.TimeoutExpired):  # invalid, or a guest cannot boot
            return False
    return shrink(configuration, shows_fault)


def judge_seeds(seeds, release, directory, shrinks=False, claims=10):
    """Writes the configuration of each mismatch into `directory`."""
    tally = Tally()
    with Testbed({"cluster": {"name": "generated"}}, release=release, chassis=CHASSIS, physnets=["public"]) as bed:
        world = World(bed)
        for seed in seeds:
            configuration = generate(seed, release)
            checks = [check for check in both_ways(make_claims(configuration, seed, claims))
                      if check["from"] != "*" or check["expect"] == "deny"]
            print(f"network {seed} on {release}", flush=True)
            for kind, check in compare(world, configuration, checks, tally):
                file = directory / f"mismatch-{release}-{seed}-{checks.index(check)}.toml"
                small = smallest(world, configuration, kind, check) if shrinks else configuration
                directory.mkdir(parents=True, exist_ok=True)
                file.write_text(f"# {kind}\n" + tomli_w.dumps(small | {"checks": [check]}))
                tally.mismatches.append(f"{kind}: {file}")
            tally.networks += 1
        tally.connections = world.connections
    return tally
