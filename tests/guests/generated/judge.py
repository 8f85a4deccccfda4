"""Compares kiln's results with the truth."""
import copy
import dataclasses
import itertools
import subprocess
import tempfile

import tomli_w
from testbed import Testbed

from .by_hand import as_written
from .claims import InvalidNetwork, both_ways, has_multipath, make_claims, routed_vlans, start_test, translations
from .networks import NODES, generate, has_only_shorthands
from .places import places_of_failure, some_placements
from .shrink import shrink
from .truth import World

MOST_CRASHES = 3  # on one network
SPARE_SWITCH = "25.03"  # a release whose ovs-vswitchd does not have that fault; it takes the last turn


@dataclasses.dataclass
class Tally:
    networks: int = 0
    connections: int = 0
    checks: int = 0
    passed: int = 0
    undecided: int = 0
    unjudged: int = 0  # the guests could not follow the path: their userspace datapath, or their routes, did not let them
    false_passes: list = dataclasses.field(default_factory=list)
    false_failures: list = dataclasses.field(default_factory=list)

    def add(self, other):
        for name, value in vars(other).items():
            setattr(self, name, getattr(self, name) + value)

    def share_without_verdict(self):
        return (self.undecided + len(self.false_failures)) / max(self.checks, 1)


@dataclasses.dataclass
class Tallies:
    shorthands: Tally = dataclasses.field(default_factory=Tally)
    others: Tally = dataclasses.field(default_factory=Tally)

    def is_good(self):
        return self.shorthands.share_without_verdict() < 0.02 and all(
            not each.false_passes and not each.false_failures and each.undecided <= 0.05 * each.checks
            and each.unjudged <= 0.02 * each.checks and each.passed >= 0.2 * each.checks for each in (self.shorthands, self.others))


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


def is_false_here(world, check, result):
    """Measures with more patience, and for a check that has failed, with every backend, path and physical router."""
    configuration = world.configuration
    (is_true,) = world.truths([check], timeout=2.5, most=40)
    if not is_true or result["passed"]:
        return not is_true
    if world.confirms(check, result):
        return True
    vlans = [subnet for *_, subnet in routed_vlans(configuration)]
    ways_in = [None, *vlans] if "only if a physical router" in str(result["probes"]) else [None]
    for way_in in ways_in if check["expect"] == "deny" and vlans else []:
        with world.outside_router_on_vlans(way_in):
            if not world.truths([check], timeout=2.5, most=40)[0] or world.confirms(check, result):
                return True
    try:
        for version in with_other_choices(configuration):
            world.change(version)
            if not world.truths([check], timeout=2.5, most=1)[0] or world.confirms(check, result):
                return True
        return False
    finally:
        world.change(configuration)


def second_opinion(world, check, result, placements):
    """Measures a mismatch again in these placements, each with its entry or None. Returns "false pass", "false failure", "unjudged" or None."""
    drops, is_false = world.recirculation_drops(), False
    for places, entry in placements:
        world.move(places)
        with world.entering_at(entry):
            if is_false := is_false_here(world, check, result):
                break
    if is_false != result["passed"]:
        return None
    if world.recirculation_drops() != drops or any(each.get("static_gateways") and each["verdict"] != "deny" for each in result["probes"]):
        return "unjudged"
    return "false pass" if result["passed"] else "false failure"


def compare(world, configuration, checks, tally, seed):
    """Returns (kind, check) for each mismatch. A pass must be true in random placements, and a failure where kiln says."""
    placements = some_placements(configuration, seed)
    with tempfile.TemporaryDirectory() as directory:
        wait = start_test(configuration, checks, world.bed.release, directory)
        try:
            world.load(configuration, placements[0])
            truths = []
            for places in placements:
                world.move(places)
                truths.append(world.truths(checks))
        finally:
            results = wait()["checks"]
    tally.checks += len(checks)
    mismatches = []
    for check, result, *own in zip(checks, results, *truths, strict=True):
        tally.passed += result["passed"]
        if result["result"] == "undecided":
            tally.undecided += 1
            print("undecided:", check, result["undecided"] or [each["reason"] for each in result["probes"] if each["verdict"] == "unknown"][0])
        elif all(own) != result["passed"]:
            suspects = [(places, None) for places, is_true in zip(placements, own, strict=True) if not is_true]
            if kind := second_opinion(world, check, result, suspects or places_of_failure(configuration, check, result) or [({}, None)]):
                tally.unjudged += kind == "unjudged"
                print(f"{kind}: {check} in {suspects}; kiln said {[each.get('reason') for each in result['probes']][:3]}", flush=True)
                mismatches += [(kind, check)] * (kind != "unjudged")
    return mismatches


def smallest(world, configuration, kind, check, seed):
    def shows_fault(smaller):
        try:
            with tempfile.NamedTemporaryFile("w", suffix=".toml") as file:
                file.write(tomli_w.dumps(as_written(smaller) | {"checks": [check]}))
                file.flush()
                world.bed.kiln("validate", file.name)
            return compare(world, smaller, [check], Tally(), seed) == [(kind, check)]
        except (AssertionError, InvalidNetwork, KeyError, OSError, subprocess.TimeoutExpired):  # invalid, or a guest cannot boot
            return False
    return shrink(configuration, shows_fault)


def judge_seed(world, seed, directory, shrinks, claims):
    """Writes the configuration of each mismatch into `directory`, and returns the Tally of this network."""
    release, connections = world.bed.release, world.connections
    configuration, tally = generate(seed, release), Tally(networks=1)
    checks = [check for check in both_ways(make_claims(configuration, seed, claims)) if check["from"] != "*" or check["expect"] == "deny"]
    print(f"network {seed} on {release}", flush=True)
    for kind, check in compare(world, configuration, checks, tally, seed):
        file = directory / f"mismatch-{release}-{seed}-{checks.index(check)}.toml"
        small = smallest(world, configuration, kind, check, seed) if shrinks else configuration
        directory.mkdir(parents=True, exist_ok=True)
        file.write_text(f"# {kind}\n" + tomli_w.dumps(as_written(small) | {"checks": [check]}))
        (tally.false_passes if kind == "false pass" else tally.false_failures).append(str(file))
    tally.connections = world.connections - connections
    return tally


def judge_until_crash(world, seeds, directory, shrinks, claims):
    """Yields each seed with its Tally. Nothing that was measured on a network counts if a switch has crashed meanwhile."""
    def has_crashed():
        return any(chassis.has_crashed_in_conntrack() for chassis in world.bed.chassis.values())

    for seed in seeds:
        try:
            tally = judge_seed(world, seed, directory, shrinks, claims)
        except AssertionError:
            if not has_crashed():
                raise
        if has_crashed():
            return
        yield seed, tally


def judge_seeds(seeds, release, directory, shrinks=False, claims=10):
    tallies, due, crashed = Tallies(), list(seeds), []
    while due:
        switch_from = SPARE_SWITCH if crashed.count(due[0]) == MOST_CRASHES - 1 else None
        some = due[:1] if switch_from else list(due)
        if switch_from:
            print(f"network {due[0]} gets the ovs-vswitchd of {switch_from}", flush=True)
        with Testbed({"cluster": {"name": "generated"}}, release=release, switch_from=switch_from, chassis=NODES, physnets=["public"]) as bed:
            for seed, tally in judge_until_crash(World(bed), some, directory, shrinks, claims):
                (tallies.shorthands if has_only_shorthands(seed) else tallies.others).add(tally)
                due.remove(seed)
        if some[-1] in due:
            crashed.append(due[0])
            print(f"the guests' ovs-vswitchd crashed on network {due[0]}, so that network does not count yet", flush=True)
            if crashed.count(due[0]) == MOST_CRASHES:
                raise AssertionError(f"network {due[0]} cannot be judged on {release}")
    return tallies
