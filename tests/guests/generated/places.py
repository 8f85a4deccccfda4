"""Chooses the nodes of the guests. A placement has a node for each port."""
import json
import random

from .claims import ports
from .networks import NODES


def with_fixed_nodes(places, configuration):
    return {name: ports(configuration)[name].get("options", {}).get("requested-chassis", node) for name, node in places.items()}


def some_placements(configuration, seed):
    """One with the guests anywhere, and one with most of them together. A port's node does not depend on the other ports."""
    common = random.Random(seed).choice(NODES)
    dice = {name: random.Random(f"{seed} {name}") for name in ports(configuration)}
    spread = {name: die.choice(NODES) for name, die in dice.items()}
    together = {name: common if die.random() < 0.8 else die.choice(NODES) for name, die in dice.items()}
    return [with_fixed_nodes(places, configuration) for places in (spread, together)]


def places_of_failure(configuration, check, result):
    """Returns the placements in which kiln says that a check is false, each with the node at which a request from outside enters.

    All ports but the source are where the target is.
    """
    routers = json.dumps(configuration.get("routers", {}))
    found = []
    for probe in result["probes"]:
        for placement in probe.get("placements", []):
            entry = placement["entry_node"]
            named = [placement["source_node"] or entry, placement["target_node"]]
            free = [node for node in reversed(NODES) if node not in named and f'"{node}"' not in routers]
            unnamed = dict(zip(sorted({node for node in named if node and node not in NODES}), free + list(NODES), strict=False))
            source, target = (unnamed.get(node, node) for node in named)
            places = {name: source if name == probe["from"] else target or source for name in ports(configuration)}
            case = (with_fixed_nodes(places, configuration), entry and source)
            if placement["verdict"] not in (check["expect"], "unknown") and any(named) and case not in found:
                found.append(case)
    return found[:3]
