"""The configuration that the operations edit, and the connections that it allows and closes."""
from dataclasses import dataclass, field

HOSTS = ("n1", "n2", "n3", "n4")
OUTSIDE, NEXT_HOP = "outside", "203.0.113.1"
OPEN_PORT, EDITED_PORT, CLOSED_PORT = 7000, 7001, 7002
PORTS = (OPEN_PORT, EDITED_PORT, CLOSED_PORT)
SWITCHES = {"a": ("web", "10.0.1"), "b": ("db", "10.0.2")}  # by the first letter of a guest


@dataclass(frozen=True)
class Connection:
    source: str  # a guest such as "a1", or OUTSIDE
    target: str
    address: str
    port: int

    def __str__(self):
        return f"{self.source} -> {self.target} ({self.address}:{self.port})"

    def guests(self):
        return {self.source, self.target} - {OUTSIDE}

    def nodes(self):
        return {node_of(guest) for guest in self.guests()}

    def subjects(self):
        """The losses that explain an interruption. Every connection crosses the router, but only some need its gateway."""
        subjects = {f"node/{node}" for node in self.nodes()} | {port_of(guest) for guest in self.guests()}
        return subjects | ({"router/edge", self.address} if OUTSIDE in (self.source, self.target) else set())


def node_of(guest):
    return f"n{guest[1]}"


def port_of(guest):
    return f"{SWITCHES[guest[0]][0]}/{guest}"


def address_of(guest):
    return f"{SWITCHES[guest[0]][1]}.1{guest[1]}"


def floating_ip_of(guest):
    return f"203.0.113.1{guest[1]}"


@dataclass
class Node:
    central: bool = False
    chassis: bool = True
    state: str = "present"
    bridge: str = "br-ex"
    nic: str = "eth2"  # of that bridge


@dataclass
class Deployment:
    nodes: dict = field(default_factory=lambda: {name: Node(central=name != "n4") for name in HOSTS})
    gateways: list = field(default_factory=lambda: ["n1", "n2"])
    is_port_open: bool = True  # EDITED_PORT
    bridge_mtu: int = 1500
    is_renumbered: bool = False  # the tunnels use another subnet than the lab's
    probe_ms: int = 30000
    release: str = ""
    batch: int = 0
    refuses_losses: bool = False
    relays: tuple = ()
    spare_switches: int = 0
    has_early_port: bool = False  # a port whose name sorts before those of the guests
    # The nodes whose guests open connections to the outside. The switch learns the router's MAC address from each packet, so
    # busy guests elsewhere would hide a node that wrongly draws the traffic.
    talkers: tuple = HOSTS

    def names(self, **wanted):
        return [name for name, node in self.nodes.items()
                if node.state != "absent" and all(getattr(node, key) == value for key, value in wanted.items())]

    def guests(self):
        return [letter + name[1] for name in self.names(chassis=True) for letter in SWITCHES]

    def connections(self):
        """Whether each connection must pass. Each node has one to the next, one within itself, and some with the outside."""
        numbers = [name[1] for name in self.names(chassis=True)]
        allowed = {}
        for number, following in zip(numbers, numbers[1:] + numbers[:1], strict=True):
            a, b, far = f"a{number}", f"b{number}", f"b{following}"
            for source, target, address, port, passes in [
                    (a, far, address_of(far), OPEN_PORT, True), (a, b, address_of(b), EDITED_PORT, self.is_port_open),
                    (a, OUTSIDE, NEXT_HOP, OPEN_PORT, True), (b, OUTSIDE, NEXT_HOP, OPEN_PORT, True),
                    (OUTSIDE, a, floating_ip_of(a), OPEN_PORT, True), (OUTSIDE, a, floating_ip_of(a), CLOSED_PORT, False),
                    (a, b, address_of(b), CLOSED_PORT, False)]:
                if target != OUTSIDE or node_of(source) in self.talkers:
                    allowed[Connection(source, target, address, port)] = passes
        return allowed

    def configuration(self, lab_tables):
        """`lab_tables` is the output of `lab/lab toml`."""
        guests = self.guests()
        switches = {name: {"subnet": f"{network}.0/24", "router": "edge", "dns-servers": NEXT_HOP, "ports": {
            guest: {"ip": address_of(guest), "security-groups": ["guests"]} for guest in guests if guest[0] == letter}}
            for letter, (name, network) in SWITCHES.items()}
        for switch in switches.values() if self.has_early_port else []:
            switch["ports"]["a0"] = {}
        spares = {f"spare{n}": {"subnet": f"10.1.{n}.0/24", "router": "edge", "dns-servers": NEXT_HOP}
                  for n in range(self.spare_switches)}
        tables = {
            "cluster": {"name": "soak"}, "ssh": lab_tables["ssh"], "ca": {"passphrase": {"env": "KILN_CA_PASSPHRASE"}},
            "central": {"election-timer-ms": 4000, "inactivity-probe-ms": self.probe_ms},
            "safety": {"max-delete": 1000, "on-loss": "refuse" if self.refuses_losses else "report"},
            "packages": {"ovn": self.release} if self.release else {}, "rollout": {"batch": self.batch} if self.batch else {},
            "nodes": {name: self.node_table(name, lab_tables["nodes"][name]) for name in self.nodes},
            "switches": switches | spares,
            "security-groups": {"guests": {"ingress": [
                {"from": "0.0.0.0/0", "udp": [OPEN_PORT] + [EDITED_PORT] * self.is_port_open}]}},
            "routers": {"edge": {
                "uplink": [{"physnet": "public", "address": "203.0.113.2/24", "gateway": NEXT_HOP, "nodes": self.gateways,
                            "snat": "auto"}],
                "floating-ips": {floating_ip_of(guest): port_of(guest) for guest in guests if guest[0] == "a"}}},
            "workloads": {guest: {"node": node_of(guest), "port": port_of(guest)} for guest in guests}}
        return {key: table for key, table in tables.items() if table}

    def node_table(self, name, of_lab):
        node = self.nodes[name]
        if node.state == "absent":
            return {"address": of_lab["address"], "state": "absent"}
        services = ["central"] * node.central + ["chassis"] * node.chassis + ["relay"] * (name in self.relays) + ["switch"]
        table = of_lab | {"state": node.state, "services": services}
        if self.is_renumbered:
            address = "198.18.0." + of_lab["encap"]["ip"].split(".")[-1]
            table |= {"encap": {"ip": address}, "bridges": {"br-phys": of_lab["bridges"]["br-phys"] | {"address": f"{address}/24"}}}
        if name in self.gateways:
            uplink = {"datapath": "netdev", "physnet": "public", "mtu": self.bridge_mtu} | ({"port": node.nic} if node.nic else {})
            table["bridges"] = table["bridges"] | {node.bridge: uplink}
        return table
