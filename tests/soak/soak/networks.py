"""Generates a sound network from a seed, and says where its guests run."""
import random
from dataclasses import dataclass, field

OUTSIDE = ("198.51.100.7", "2001:db8:aaaa::7")
NAME_SERVER = "198.51.100.53"
VLAN_HOST = "172.20.0.9"
TCP_PORTS = (22, 80, 5432)
# No generated network has these addresses. They are probed, and sound edits add them.
SPARE_FLOATING_IP, SPARE_VIP = "203.0.113.19", "203.0.113.89"
# The switches that the provider shares, and the subnet behind the API's router.
SHARED, EXTERNAL, API_SUBNET = "web", "ext", "10.50.0.0/24"


@dataclass
class Network:
    configuration: dict
    guests: dict[str, str]  # the node of each port that has a guest
    routed: dict[str, str] = field(default_factory=dict)  # a further address of a guest, which a static route leads to
    outside: list[list[str]] = field(default_factory=list)  # the addresses of each host outside OVN
    api: dict[str, str] = field(default_factory=dict)  # the addresses and nodes of the API's objects, if there is a provider


class Generator:
    def __init__(self, seed):
        self.random = random.Random(f"network {seed}")
        self.switches, self.routers, self.groups = {}, {"edge": {}}, {}
        self.tables = {"cluster": {"name": "soak"}, "switches": self.switches, "routers": self.routers,
                       "security-groups": self.groups}
        self.network = Network(self.tables, {}, outside=[list(OUTSIDE)])
        self.addresses = {}  # the IPv4 address of each port that has a fixed one

    def chance(self, probability):
        return self.random.random() < probability

    def port(self, key):
        switch, name = key.split("/")
        return self.switches[switch]["ports"][name]

    def behind_edge(self):
        return [key for key in self.network.guests if self.switches[key.split("/")[0]].get("router") == "edge"]

    def generate(self):
        self.add_switch("web", 1, "edge", guests=2)
        self.add_switch("db", 2, "edge", guests=self.random.choice([1, 2]))
        if self.chance(0.4):
            self.routers["core"] = {"peers": ["edge"]}
            self.add_switch("app", 3, "core", guests=1)
        elif len(self.network.guests) < 4:
            self.add_switch("app", 3, "edge", guests=1)
        if self.chance(0.35):
            self.add_vlan()
        self.add_uplinks()
        self.add_translations()
        self.add_route()
        self.add_security_groups()
        self.add_filters()
        self.add_unused()
        self.protect()
        return self.network

    def add_switch(self, name, number, router, guests):
        switch = self.switches[name] = {"subnet": [f"10.0.{number}.0/24"], "router": router, "ports": {}}
        if self.chance(0.45):
            switch["subnet"].append(f"fd00:{number}::/64")
        if self.chance(0.6):
            switch["dns-servers"] = NAME_SERVER
        if self.chance(0.3):
            switch["dns-domain"] = f"zone{number}.test"
        for index in range(1, guests + 1 + self.chance(0.5)):
            key, port = f"{name}/{name}{index}", switch["ports"].setdefault(f"{name}{index}", {})
            if index == 1 or self.chance(0.6):
                port["ip"] = self.addresses[key] = f"10.0.{number}.{10 + index}"
            if self.chance(0.2):
                port["name"] = f"vm{number}{index}"
            if index <= guests:
                self.network.guests[key] = self.random.choice(["n1", "n2"])

    def add_vlan(self):
        self.switches["lan"] = {"physnet": "public", "vlan": 20, "subnet": "172.20.0.0/24", "gateway": "172.20.0.254",
                                "ports": {"lan1": {"ip": "172.20.0.11"}}}
        self.network.guests["lan/lan1"] = self.random.choice(["n1", "n2"])
        self.network.outside.append([VLAN_HOST])

    def add_uplinks(self):
        vlan = {"vlan": 100} if self.chance(0.4) else {}
        for number, name in enumerate(self.routers, 2):
            if name != "edge" and self.chance(0.4):
                continue
            uplink = {"physnet": "public", **vlan, "address": [f"203.0.113.{number}/24"], "gateway": ["203.0.113.1"],
                      "nodes": self.random.sample(["n1", "n2"], self.random.choice([1, 1, 2])), "snat": "auto"}
            inner = [subnet for switch in self.switches.values() if switch.get("router") == name
                     for subnet in switch["subnet"][1:]]
            if inner and self.chance(0.6):
                uplink["address"].append(f"2001:db8:ffff::{number}/64")
                uplink["gateway"].append("2001:db8:ffff::1")
                uplink["inbound"] = inner
            self.routers[name]["uplink"] = [uplink]

    def add_translations(self):
        edge, ports = self.routers["edge"], self.behind_edge()
        targets = self.random.sample(ports, self.random.choice([1, 1, 2]))
        edge["floating-ips"] = {f"203.0.113.{11 + index}": self.addresses.get(key, key) if self.chance(0.3) else key
                                for index, key in enumerate(targets)}
        if self.chance(0.6):
            edge["forwards"] = {"203.0.113.2:8080": f"{self.random.choice(ports)}:80"}
        balancers = self.tables["load-balancers"] = {}
        if self.chance(0.7):
            balancers["shop"] = {"router": "edge", "vips": {"203.0.113.80:80": self.random.choice(
                ["@front:80", "web/web1:80,web/web2:80", "10.0.1.11:80"])}}
        if self.chance(0.4):
            balancers["sql"] = {"router": "edge", "vips": {"10.8.0.1:5432": "db/db1:5432"}}

    def add_route(self):
        if self.chance(0.4):
            key = self.random.choice(["web/web1", "db/db1"])
            self.routers["edge"]["routes"] = {"pods": {"ip-prefix": "10.7.0.0/24", "nexthop": self.addresses[key]}}
            self.port(key)["allowed-addresses"] = ["10.7.0.0/24"]
            self.network.routed[key] = "10.7.0.5"

    def add_security_groups(self):
        self.groups["front"] = {"ingress": [{"tcp": 80},
                                            self.random.choice([{"icmp": True}, {"from": "10.0.0.0/16", "tcp": 22}])]}
        self.groups["back"] = {"ingress": [{"from": self.random.choice(["@front", "web/*", "10.0.1.0/24"]), "tcp": 5432},
                                           self.random.choice([{"from": "10.0.0.0/16", "icmp": True}, {"tcp": 80}])]}
        if self.chance(0.3):
            self.groups["back"]["egress"] = [{"tcp": 80}, {"to": "10.0.0.0/16"}]
        self.port("web/web1")["security-groups"] = ["front"]
        if self.chance(0.6):
            self.port("web/web2")["security-groups"] = ["front"]
        (self.switches["db"] if self.chance(0.3) else self.port("db/db1"))["security-groups"] = ["back"]
        for key in self.network.guests:
            if key.startswith(("app", "lan")) and self.chance(0.5):
                # The members of `front` can be the backends of a VIP on `edge`.
                groups = self.random.sample(["front", "back"], self.random.choice([1, 2])) if key in self.behind_edge() else None
                self.port(key)["security-groups"] = groups or ["back"]

    def add_filters(self):
        for name, switch in self.switches.items():
            if self.chance(0.4):
                match = self.random.choice(["tcp.dst == 22", "ip4.src == 10.0.2.0/24 && tcp.dst == 80",
                                            "icmp4 && ip4.src == 10.0.1.11"])
                switch["acls"] = {f"{name}_block": {"direction": self.random.choice(["to-lport", "from-lport"]), "priority": 2000,
                                                    "match": match, "action": self.random.choice(["drop", "drop", "reject"])}}
        if self.chance(0.4):
            self.tables["address-sets"] = {"banned": {"addresses": ["10.0.2.11", OUTSIDE[0]]}}
            self.tables["port-groups"] = {"guarded": {"ports": ["web/web2"], "acls": {"ban": {
                "direction": "to-lport", "priority": 2100, "action": "drop",
                "match": "outport == @guarded && ip4.src == $banned && tcp.dst == 80"}}}}
        if self.chance(0.4):
            self.routers["edge"]["policies"] = {"fence": {
                "priority": 100, "match": "ip4.src == 10.0.2.0/24 && tcp.dst == 22", "action": "drop"}}

    def add_unused(self):
        if self.chance(0.6):
            self.switches["spare"] = {"subnet": "10.0.9.0/24", "ports": {"spare1": {}}}
            if self.chance(0.6):
                self.switches["spare"]["router"] = "edge"
        if self.chance(0.5):
            self.groups["idle"] = {"ingress": [{"tcp": 22}]}
        if self.chance(0.3):
            self.tables["load-balancers"]["parked"] = {"vips": {"10.8.0.9:80": "10.0.9.50:80"}}

    def add_provider(self):
        choice = self.random.choice
        self.switches[EXTERNAL] = {"physnet": "public", "vlan": 40, "subnet": "192.0.2.0/25", "gateway": "192.0.2.1", "dhcp": False}
        self.tables["provider"] = {
            "auth": "none", "certificate": "provider.pem", "private-key": "provider.key", "physnets": ["public"],
            "gateway-nodes": self.random.sample(["n1", "n2"], choice([1, 1, 2])),
            "shared-networks": [SHARED], "external-networks": [EXTERNAL]}
        # The higher addresses do not fit a subnet of half the size.
        self.network.api = {"shared-address": choice(["10.0.1.60", "10.0.1.200"]), "floating-ip": choice(["192.0.2.20", "192.0.2.100"]),
                            "shared-node": choice(["n1", "n2"]), "inner-node": choice(["n1", "n2"])}

    def protect(self):
        for table in [self.port(key) for key in self.network.guests]:
            if self.chance(0.3):
                table["protect"] = True
        for table in [*self.switches.values(), *self.routers.values(), *self.groups.values()]:
            if self.chance(0.2):
                table["protect"] = True


def generate(seed, api=False):
    """With `api`, the same network also has a provider."""
    generator = Generator(seed)
    network = generator.generate()
    if api:
        generator.add_provider()
    return network
