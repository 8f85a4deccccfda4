"""Running guests keep their identity while the configuration is edited around them."""
import copy
import ipaddress
import json
import os
import random
import re
import unittest

from testbed import OUTER_ADDRESSES, Connection, Testbed

SEED = int(os.environ.get("KILN_SEED", "1"))
EDITS = 50


class Network:
    """A configuration whose objects have a fixed id and a changing name."""

    def __init__(self):
        self.names = {one: one for one in ("edge", "web", "db", "servers", "named", "plain", "store")}
        self.moved = {}  # by id: the previous name in the configuration, if this commit renames it
        self.subnets = {"web": "10.1.0.0/27", "db": "10.2.0.32/27"}  # widening the second changes its first address
        self.gateways = {}
        self.ports = {"named": "web", "plain": "web", "store": "db"}  # the switch of each
        self.iface_ids = {"named": "vm-1", "store": "vm-2"}

    def key(self, one):
        return f"{self.names[self.ports[one]]}/{self.names[one]}" if one in self.ports else self.names[one]

    def table(self, one, **keys):
        return {key: value for key, value in (keys | {"moved": self.moved.get(one)}).items() if value is not None}

    def configuration(self):
        names = self.names
        uplink = {"physnet": "public", "address": "203.0.113.2/24", "gateway": "203.0.113.1", "nodes": ["n1"], "snat": "auto"}
        router = self.table("edge", uplink=[uplink], **{"floating-ips": {"203.0.113.11": self.key("named")}})
        group = self.table("servers", ingress=[{"tcp": 443}, {"from": "@" + names["servers"], "tcp": 5432}])
        switches = {}
        for one, subnet in self.subnets.items():
            ports = {names[port]: self.table(port, name=self.iface_ids.get(port), **{"security-groups": [names["servers"]]})
                     for port, on in self.ports.items() if on == one}
            switches[names[one]] = self.table(
                one, subnet=[subnet, f"fd00:{subnet.split('.')[1]}::/64"], router=names["edge"], gateway=self.gateways.get(one),
                ports=ports, **{"ipv6-mode": "slaac" if one == "web" else None})
        return {"cluster": {"name": "shop"}, "safety": {"max-delete": 99}, "routers": {names["edge"]: router},
                "switches": switches, "security-groups": {names["servers"]: group}}


class History:
    """Makes one seeded edit after another."""

    def __init__(self):
        self.random = random.Random(SEED)
        self.commits = [Network()]
        self.count = 0

    def edit(self):
        """Returns a description of the edit. The last commit is its result."""
        self.count += 1
        kind = self.random.choice(["rename"] * 4 + ["revert"] * 3 + ["add", "add", "remove", "widen"])
        if kind == "revert" and len(self.commits) > 1:
            self.commits.pop()
            return kind
        network = copy.deepcopy(self.commits[-1])
        network.moved = {}
        self.commits.append(network)
        others = [port for port in network.ports if port.startswith("other")]
        if kind == "remove" and others:
            del network.ports[self.random.choice(others)]
        elif kind == "widen":
            one = self.random.choice(list(network.subnets))
            network.subnets[one] = str(ipaddress.ip_network(network.subnets[one]).supernet())
        elif kind == "add":
            # Some take a name that another port has given up.
            free = [name for name in ("named", "plain", "store") if name not in network.names.values()]
            port = f"other{self.count}"
            network.names[port] = self.random.choice([*free, port])
            network.ports[port] = self.random.choice(list(network.subnets))
        else:
            chosen = self.random.sample(["edge", "web", "db", "servers", "named", "plain", "store"], self.random.choice([1, 2]))
            network.moved = {one: network.key(one) for one in chosen}
            network.names |= {one: f"{one}-{self.count}" for one in chosen}
            return f"rename {chosen}"
        return kind


class Identity(unittest.TestCase):
    def impacts(self, network):
        """Returns the plan's texts about ports in use, by effect."""
        self.bed.write(network.configuration())
        plan = json.loads(self.bed.kiln("plan", "--json").stdout)
        return {impact["effect"]: impact["names"] for impact in plan.get("impacts", [])}

    def keep_gateways(self, network, impacts):
        """Sets the key that the plan names, and returns the impacts that remain."""
        advice = re.findall(r'set gateway = (.*?) in switch ([^)]*)\)', "\n".join(sum(impacts.values(), [])))
        for value, name in advice:
            network.gateways[next(one for one in network.subnets if network.names[one] == name)] = json.loads(value)
        return self.impacts(network) if advice else impacts

    def held_values(self, network, guests):
        routers = {row["mac"] for row in self.bed.rows("Logical_Router_Port")}
        servers = {row["options"].get("server_mac") or row["options"]["server_id"] for row in self.bed.rows("DHCP_Options")}
        return routers, servers, [self.bed.port(network.key(one))["addresses"] for one in guests]

    def test_connections_survive_seeded_edits(self):
        history = History()
        network = history.commits[-1]
        bed = self.bed = self.enterContext(Testbed(network.configuration()))
        bed.apply()
        guests = dict(zip(network.ports, bed.boot(*map(network.key, network.ports)), strict=True))
        named, plain, store = guests.values()
        client = bed.outside.host(*OUTER_ADDRESSES)
        streams = bed.hold([
            Connection(named, plain.ip4, "tcp", 443), Connection(named, store.ip4, "tcp", 5432),
            Connection(plain, store.ip6, "tcp", 5432), Connection(store, named.ip6, "tcp", 443),
            Connection(store, client.ip4, "tcp", 443), Connection(client, "203.0.113.11", "tcp", 443)])
        values = self.held_values(network, guests)

        for number in range(1, EDITS + 1):
            edit = f"seed {SEED}, edit {number}: {history.edit()}"
            network = history.commits[-1]
            impacts = self.keep_gateways(network, self.impacts(network))
            bed.apply()
            # Only the port without a `name` can lose its binding, and then the plan says so.
            is_unplugged = bed.port(network.key("plain"))["name"] != plain.iface_id
            listed = [name.split()[0] for names in impacts.values() for name in names]
            self.assertEqual(listed, [plain.iface_id] if is_unplugged else [], f"{edit}: {impacts}")
            if is_unplugged:
                bed.reattach(plain, network.key("plain"))
            self.assertEqual(self.held_values(network, guests), values, edit)
            self.assertEqual([outcome for outcome in bed.check(streams) if not outcome], [], edit)
        self.assertEqual(bed.kiln("plan", "--detailed-exitcode", check=False).returncode, 0)
