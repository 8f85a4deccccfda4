"""Faults that are present when an operation starts. Each returns a Fault, or None if the deployment has no place for it."""
from collections.abc import Callable
from dataclasses import dataclass

from .site import SWITCH


@dataclass
class Fault:
    text: str
    heal: Callable
    unreached: frozenset = frozenset()
    is_repaired_by_apply: bool = False


def without_carrier(site, node, role):
    site.switch("set", f"{node}-{SWITCH}", "down")
    return Fault(f"{role} {node} has no carrier", lambda: site.switch("set", f"{node}-{SWITCH}", "up"))


def standby_without_carrier(site, deployment, chance):
    return without_carrier(site, standby_of(deployment), "the other gateway")


def active_without_carrier(site, deployment, chance):
    return without_carrier(site, active_of(deployment), "the active gateway")


def standby_behind_dead_port(site, deployment, chance):
    port = f"{standby_of(deployment)}-{SWITCH}"
    site.switch("set", port, "nomaster")
    return Fault(f"the switch port {port} passes nothing", lambda: site.switch("set", port, "master", SWITCH))


def stopped(site, node, unit):
    site.on(node, f"systemctl stop {unit}")
    return Fault(f"{unit} on {node} is stopped", lambda: None, is_repaired_by_apply=True)


def standby_without_controller(site, deployment, chance):
    node = standby_of(deployment)
    return stopped(site, node, "ovn-controller") if deployment.nodes[node].state == "present" else None


def reconnects(site, node):
    """Waits for ovn-controller, if it runs. It tries to connect every eight seconds."""
    wait = "until ovn-appctl -t ovn-controller connection-status | grep -qx connected; do sleep 0.2; done"
    return "yes" in site.on(node, f"systemctl -q is-active ovn-controller && timeout 20 sh -c '{wait}' && echo yes", check=False)


def disconnected(site, node, ports):
    site.on(node, "nft 'add table inet soak; add chain inet soak out { type filter hook output priority 0; }; "
                  f"add rule inet soak out tcp dport {{ {ports} }} reject with tcp reset'")

    def heal():
        site.on(node, "nft destroy table inet soak")
        reconnects(site, node)

    return Fault(f"ovn-controller on {node} is disconnected", heal, frozenset({node}))


def active_disconnected(site, deployment, chance):
    """If the node has a relay, the chassis that use it get no changes either."""
    return disconnected(site, active_of(deployment), "6642")


def other_chassis_disconnected(site, deployment, chance):
    nodes = [name for name in deployment.names(chassis=True, state="present") if name not in deployment.gateways]
    return disconnected(site, chance.choice(nodes), "6642, 16643") if nodes else None


def member_stopped(site, deployment, chance):
    """kiln starts the server again, unless its node is to leave the cluster. Then it tells the user to."""
    node, name = chance.choice(deployment.names(central=True)), chance.choice(["nb", "sb"])
    fault = stopped(site, node, f"ovn-ovsdb-server-{name}")
    start = f"test ! -e /var/lib/ovn/ovn{name}_db.db || systemctl start ovn-ovsdb-server-{name}"
    fault.heal = lambda: deployment.nodes[node].central or site.on(node, start)
    return fault


def host_cut_off(site, deployment, chance):
    """The switch to the outside stays connected, so this is never a gateway."""
    node = chance.choice([name for name in deployment.names() if name not in deployment.gateways])
    site.lab("cut", node)

    def heal():
        site.lab("heal", node)
        reconnects(site, node)

    return Fault(f"{node} is cut off", heal, frozenset({node}))


def active_of(deployment):
    return next((name for name in deployment.gateways if deployment.nodes[name].state == "present"), deployment.gateways[0])


def standby_of(deployment):
    return next(name for name in deployment.gateways if name != active_of(deployment))


FAULTS = {fault.__name__.replace("_", "-"): fault for fault in (
    standby_without_carrier, standby_behind_dead_port, standby_without_controller, active_without_carrier, active_disconnected,
    other_chassis_disconnected, member_stopped, host_cut_off)}
