"""The operations. Each edits `run.deployment` or the hosts, runs kiln through `run`, and returns what it did.
It returns None, without doing anything, if it does not fit the deployment."""
from .faults import active_of, reconnects, standby_of

UNITS = {"nb": "ovn-ovsdb-server-nb", "sb": "ovn-ovsdb-server-sb"}
REFUSED = 4


def drained(deployment):
    return deployment.names(state="maintenance")


def drain(run, node):
    others = drained(run.deployment)
    if node in others or (run.deployment.nodes[node].central and any(run.deployment.nodes[name].central for name in others)):
        return None
    run.deployment.nodes[node].state = "maintenance"
    run.may_wait = node in run.deployment.gateways and bool(set(others) & set(run.deployment.gateways))
    run.apply()
    return f"drain {node}"


def drain_active_gateway(run):
    return drain(run, active_of(run.deployment))


def drain_other_node(run):
    return drain(run, run.chance.choice([name for name in run.deployment.names() if name != active_of(run.deployment)]))


def end_maintenance(run):
    if not drained(run.deployment):
        return None
    node = run.chance.choice(drained(run.deployment))
    run.deployment.nodes[node].state = "present"
    run.apply()
    return f"return {node}"


def has_one_gateway(deployment):
    return deployment.nodes[standby_of(deployment)].state != "present"


def reboot(run, nodes):
    run.may_wait = has_one_gateway(run.deployment) and active_of(run.deployment) in nodes
    run.reboot(nodes)
    return "reboot " + " and ".join(nodes)


def reboot_active_gateway(run):
    return reboot(run, [active_of(run.deployment)])


def reboot_two_nodes(run):
    return reboot(run, run.chance.choice([run.deployment.gateways, run.chance.sample(run.deployment.names(), 2)]))


def add_or_remove_node(run):
    node = run.deployment.nodes["n4"]
    if node.central or "n4" in run.deployment.gateways:
        return None
    node.state = "present" if node.state == "absent" else "absent"
    run.apply()
    return f"n4 is {node.state}"


def move_central(run):
    others = run.deployment.names(central=False, state="present")
    if not others or drained(run.deployment):
        return None
    old, new = run.chance.choice(run.deployment.names(central=True)), run.chance.choice(others)
    run.deployment.nodes[old].central, run.deployment.nodes[new].central = False, True
    run.apply()
    return f"move the databases from {old} to {new}"


def add_or_remove_chassis(run):
    """Three chassis stay, because a gateway is active only while it has a BFD session."""
    deployment = run.deployment
    names = deployment.names(chassis=False) or [name for name in deployment.names(state="present") if name not in deployment.gateways]
    if not deployment.names(chassis=False) and len(deployment.names(state="present")) < 4:
        return None
    name = run.chance.choice(names)
    deployment.nodes[name].chassis = not deployment.nodes[name].chassis
    run.apply()
    return f"chassis = {deployment.nodes[name].chassis} on {name}"


def edit_bridges(run):
    deployment = run.deployment
    run.may_wait = has_one_gateway(deployment)
    if run.chance.random() < 0.5:
        deployment.bridge_mtu = 3100 - deployment.bridge_mtu
        text = f"mtu = {deployment.bridge_mtu} on both gateways"
    else:
        for node in (deployment.nodes[name] for name in deployment.gateways):
            node.bridge = "br-out" if node.bridge == "br-ex" else "br-ex"
        text = "rename the bridge of both gateways"
    run.apply()
    return text


def unplug_gateway(run):
    """A mistake that the next apply corrects: a gateway's bridge gets no NIC, or one that leads nowhere."""
    if run.fault:
        return None
    name, nic = run.chance.choice([active_of(run.deployment)] * 2 + [standby_of(run.deployment)]), run.chance.choice(["", "eth9"])
    run.site.on(name, "ip link show eth9 || ip link add eth9 type veth peer name nowhere; ip link set nowhere up")
    run.deployment.nodes[name].nic = nic
    run.apply_in_vain()
    run.deployment.nodes[name].nic = "eth2"
    run.apply()
    return f'port = "{nic}" on {name}, and back'


def renumber_underlay(run):
    if run.fault or has_one_gateway(run.deployment):
        return None
    run.deployment.is_renumbered = not run.deployment.is_renumbered
    run.apply()
    return "move the tunnels of all nodes to another subnet"


def edit_chassis(run):
    run.deployment.probe_ms = 70000 - run.deployment.probe_ms
    run.apply()
    return f"inactivity-probe-ms = {run.deployment.probe_ms}"


def swap_gateways(run):
    run.deployment.gateways.reverse()
    run.apply()
    return f"nodes = {run.deployment.gateways}"


def replace_gateway(run):
    """The old node loses its bridge in the same edit."""
    deployment = run.deployment
    others = [name for name in deployment.names(chassis=True, state="present") if name not in deployment.gateways]
    if not others or has_one_gateway(deployment):
        return None
    deployment.gateways = [standby_of(deployment), run.chance.choice(others)]
    run.apply()
    run.expect("router/edge" not in run.named, "the plan takes the last working gateway")
    return f"nodes = {deployment.gateways}, without the old bridge"


def edit_network(run):
    run.deployment.is_port_open = not run.deployment.is_port_open
    run.deployment.spare_switches = run.chance.randrange(3)
    run.apply()
    return f"{'open' if run.deployment.is_port_open else 'close'} a port, with {run.deployment.spare_switches} spare switches"


def renew(run):
    run.command("certs", "reissue", "all", "--auto-approve")
    return "reissue all certificates"


def rotate_ca(run):
    run.command("ca", "rotate", "--auto-approve")
    return "rotate the CA"


def upgrade(run):
    if run.deployment.release or len(run.deployment.names(state="present")) < 4:
        return None
    run.site.lab("offer", "sid")
    run.deployment.release = "26.03"
    run.apply()
    return "upgrade to OVN 26.03"


def back_up(run):
    run.command("backup", "--out", "saved")
    return str(max((run.site.path / "saved").iterdir()))


def restore(run):
    if run.fault:
        return None
    backup = back_up(run)
    run.site.on(run.deployment.names(central=True)[0], "ovn-nbctl ls-add added-later")
    only = run.chance.choice([["--db", "nb"], []])
    run.command("restore", "--name", "soak", *only, backup)
    return " ".join(["restore", *only])


def lose_files(run, *databases):
    for script in ("systemctl stop {unit}", "mv /var/lib/ovn/ovn{name}_db.db /root/"):
        for node in run.deployment.names(central=True):
            run.site.on(node, "; ".join(script.format(unit=UNITS[name], name=name) for name in databases))


def lose_southbound(run):
    if run.fault:
        return None
    lose_files(run, "sb")
    run.apply()
    return "lose the southbound files"


def lose_southbound_and_apply_part(run):
    """A port that is added late gets another tunnel key in a new database."""
    if run.fault:
        return None
    run.deployment.has_early_port = not run.deployment.has_early_port
    run.apply()
    lose_files(run, "sb")
    part = [run.chance.choice(["--exclude", "--node"]), run.chance.choice(run.deployment.names(state="present"))]
    run.apply_in_vain(*part)
    run.apply()
    return f"lose the southbound files, and apply with {' '.join(part)} first"


def lose_northbound(run):
    if run.fault:
        return None
    central = run.deployment.names(central=True)[0]
    run.site.on(central, "ovn-nbctl --may-exist ls-add unmanaged")
    backup, databases, restores = back_up(run), run.chance.choice([["nb"], ["nb"], ["nb", "sb"]]), run.chance.random() < 0.7
    lose_files(run, *databases)
    code, output = run.site.kiln("apply", "--auto-approve")
    run.expect(code == REFUSED and "kiln restore" in output, f"apply exits with {code} without the northbound database")
    if restores:
        run.command("restore", "--name", "soak", backup)
        for node in run.deployment.names(chassis=True, state="present"):
            run.expect(reconnects(run.site, node), f"ovn-controller on {node} is not connected after the restore")
        run.apply()
        run.expect("unmanaged" in run.site.on(central, "ovn-nbctl --timeout=60 ls-list", check=False), "a restored switch is missing")
    else:
        run.apply("--new-database", "--name", "soak")
    return f"lose the files of {' and '.join(databases)}, and " + ("restore" if restores else "apply --new-database")


# Each has its weight.
OPERATIONS = {operation.__name__.replace("_", "-"): (operation, weight) for operation, weight in [
    (drain_active_gateway, 4), (drain_other_node, 2), (end_maintenance, 10), (reboot_active_gateway, 2), (reboot_two_nodes, 1),
    (add_or_remove_node, 1), (move_central, 2), (add_or_remove_chassis, 1), (edit_bridges, 3), (edit_chassis, 1),
    (swap_gateways, 2), (edit_network, 3), (renew, 1), (rotate_ca, 1), (upgrade, 1), (restore, 1), (lose_southbound, 2),
    (lose_northbound, 2), (lose_southbound_and_apply_part, 1), (renumber_underlay, 1),
    (unplug_gateway, 1), (replace_gateway, 1)]}
