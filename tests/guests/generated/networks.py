"""Generates a configuration from a seed. Every address is written, so the configuration says all about its hosts."""
import random

from . import catalog

# Hosts behind the physical router. The second is in a subnet that some networks also use inside.
OUTSIDE = [("198.51.100.7", "2001:db8:aaaa::7"), ("192.168.5.9",), ("198.51.100.5",)]
SERVICES = [("tcp", 22), ("tcp", 443), ("tcp", 8443), ("udp", 5000), ("udp", 53)]
MOST_GUESTS = 7
NODES = ("n1", "n2", "n3", "n4")
GATEWAY_NODES = NODES[:2]


def has_only_shorthands(seed):
    return seed % 3 == 0


class Generator:
    def __init__(self, seed, release):
        self.random = random.Random(seed)
        self.name = f"g{seed}"
        self.has_tiers = release >= "23.06"
        self.is_plain = has_only_shorthands(seed)
        self.dual = self.chance(0.4)
        self.routers, self.switches, self.groups, self.balancers, self.port_groups = {}, {}, {}, {}, {}
        self.priorities = iter(self.random.sample([*range(10, 900), *range(1100, 2000)], 90))
        self.numbers = {}  # of each switch's subnet
        self.targets = {}  # by router: what a translation can lead to, as (address, port or None)

    def chance(self, probability):
        return self.random.random() < probability

    def by_hand(self, probability):
        return not self.is_plain and self.chance(probability)

    def some_options(self, place, probability):
        return {name: self.random.choice(values) for name, values in catalog.options(place).items() if self.by_hand(probability)}

    def ports(self, router=None):
        return [f"{name}/{port}" for name, switch in self.switches.items() for port in switch["ports"]
                if router in (None, switch.get("router"))]

    def port(self, name):
        switch, port = name.split("/")
        return self.switches[switch]["ports"][port]

    def generate(self):
        self.add_lone_switch()
        for number in range(self.random.choice([1, 2, 2, 2, 3])):
            self.add_router(number)
        self.connect_routers()
        for number, router in enumerate(list(self.routers)):
            if self.ports(router):
                self.add_uplink(router, number)
                self.add_shared_address(router)
                self.add_translations(router, number)
                self.add_policies(router)
        self.add_security_groups()
        for switch in self.switches:
            self.add_acls(switch)
        for router in self.routers:
            self.add_options(router)
        for switch in self.switches:
            self.add_exceptions(switch)
        self.add_vlan_without_guests()
        tables = {"routers": self.routers, "switches": self.switches, "security-groups": self.groups,
                  "port-groups": self.port_groups, "load-balancers": self.balancers}
        return {"cluster": {"name": "generated"}} | {key: table for key, table in tables.items() if table}

    # Topology

    def add_switch(self, name, network, number, count, **keys):
        dual = self.dual and self.chance(0.8) and "router" in keys
        subnets = [f"{network}.0/24"] + [f"2001:db8:{number}::/64"] * dual
        ports = {f"p{n}": {"ip": [f"{network}.{10 + n}"] + [f"2001:db8:{number}::{10 + n}"] * dual}
                 for n in range(1, 1 + min(count, MOST_GUESTS - len(self.ports())))}
        for port in ports.values():
            if self.chance(0.12):
                port["port-security"] = False
            if self.by_hand(0.08):
                port["options"] = {"requested-chassis": self.random.choice(NODES)}
        if ports:
            self.switches[name] = {"subnet": subnets, "ports": ports, **keys}
            self.numbers[name] = network

    def add_router(self, number):
        router = f"{self.name}r{number}"
        self.routers[router] = {}
        overlaps = number > 0 and self.chance(0.25)
        for index in range(self.random.choice([1, 2]) if number < 2 else 1):
            routed = self.chance(0.2)  # a public network, without SNAT
            network = f"198.19.{10 * number + index}" if routed else f"10.{0 if overlaps else number}.{index}"
            vlan = {"physnet": "public", "vlan": 100 + 10 * number + index, "mtu": 1400} if self.chance(0.2) and not overlaps else {}
            self.add_switch(f"{router}s{index}", network, 10 * number + index + 1, self.random.choice([1, 2, 2, 3]), router=router, **vlan)

    def add_lone_switch(self):
        if self.chance(0.2):
            self.add_switch(f"{self.name}lone", "192.168.5", 90, 1)
        elif self.chance(0.3):
            self.add_switch(f"{self.name}vlan", "198.18.20", 91, 2, physnet="public", vlan=20, gateway="198.18.20.254", mtu=1400)

    def add_vlan_without_guests(self):
        router, table = next(iter(self.routers.items()))
        if "uplink" in table and not any("physnet" in switch for switch in self.switches.values()) and self.by_hand(0.15):
            self.switches[f"{router}bare"] = {"subnet": ["172.20.0.0/24"], "ports": {}, "router": router, "physnet": "public", "vlan": 190}

    def subnets(self, router):
        return [subnet for switch in self.switches.values() if switch.get("router") == router for subnet in switch["subnet"]]

    def connect_routers(self):
        first, *others = self.routers
        reached = set(self.subnets(first))
        for number, other in enumerate(others, 1):
            if not self.subnets(other) or reached & set(self.subnets(other)):
                continue
            how = self.random.choice(["peers", "peers", "not"] + ["multipath", "multipath", "host routes"] * (not self.is_plain))
            if how == "peers":
                self.routers[other]["peers"] = [first]
            elif how == "multipath" and "routes" not in self.routers[first]:  # a chain of them has hundreds of paths
                self.add_links(first, other, number)
            elif how == "host routes":
                self.add_host_routes(first, other, number)
            reached |= set(self.subnets(other))

    def add_links(self, one, other, number):
        """Two equal routes each way, and sometimes a policy that treats one of them differently."""
        for side, (router, peer) in enumerate([(one, other), (other, one)], 1):
            for link in (1, 2):
                table, prefix = self.routers[router], f"10.9.{10 * number + link}"
                table.setdefault("ports", {})[f"l{number}{link}"] = {
                    "networks": [f"{prefix}.{side}/30"], "peer": f"{peer}-l{number}{link}"}
                for index, subnet in enumerate(each for each in self.subnets(peer) if "." in each):
                    table.setdefault("routes", {})[f"l{number}{link}{index}"] = {
                        "ip-prefix": subnet, "nexthop": f"{prefix}.{3 - side}"}
            if self.chance(0.6):
                match = f'inport == "{router}-l{number}{self.random.choice([1, 2])}" && {self.service_match("dst", "src")}'
                self.add_policy(router, match, action="drop")
            if self.chance(0.2):
                self.add_policy(router, f"ip4.dst == {self.subnets(peer)[0]} && tcp.dst == 443", action="reroute",
                                nexthops=[f"10.9.{10 * number + 2}.{3 - side}"])

    def add_host_routes(self, one, other, number):
        """The second router also has a port on a switch of the first, and DHCP tells the hosts about it."""
        name = next(name for name, switch in self.switches.items() if switch.get("router") == one)
        switch, network = self.switches[name], self.numbers[name]
        if "dhcp-options" in switch:
            return
        self.routers[other].setdefault("ports", {})["second"] = {"switch": name, "networks": [f"{network}.{number + 1}/24"]}
        routes = [self.subnets(other)[0], f"{network}.{number + 1}"] + ["0.0.0.0/0", f"{network}.1"] * self.chance(0.7)
        switch["dhcp-options"] = {"classless_static_route": routes}

    def add_uplink(self, router, number):
        if not self.chance(0.8) or "second" in self.routers[router].get("ports", {}):
            return
        network, vlan = ("198.18.30", {"vlan": 30}) if number == 1 and self.chance(0.4) else ("203.0.113", {})
        uplink = {"physnet": "public", "address": [f"{network}.{2 + number}/24"], "gateway": [f"{network}.1"],
                  "nodes": [self.random.choice(GATEWAY_NODES)], "snat": "auto", **vlan}
        if routed := [subnet for subnet in self.subnets(router) if subnet.startswith("198.19") or (":" in subnet and not vlan)]:
            uplink["inbound"] = routed
        if any(":" in subnet for subnet in routed):
            uplink["address"].append(f"2001:db8:ffff::{2 + number}/64")
            uplink["gateway"].append("2001:db8:ffff::1")
        self.routers[router]["uplink"] = [uplink]

    # Translations

    def add_shared_address(self, router):
        self.targets[router] = [(self.port(name)["ip"][0], None) for name in self.ports(router)]
        if not self.chance(0.3):
            return
        name = self.random.choice(self.ports(router)).split("/")[0]
        address = f"{self.numbers[name]}.100"
        for port in self.switches[name]["ports"].values():
            port["shared-addresses" if self.chance(0.7) or "port-security" in port else "allowed-addresses"] = [address]
        self.targets[router] += [(address, None)] * 2

    def add_translations(self, router, number):
        table, targets = self.routers[router], self.targets[router]
        public = table["uplink"][0]["gateway"][0].rsplit(".", 1)[0] if "uplink" in table else None
        inner = sorted({address for address, _ in targets if not address.startswith("198.19")})
        floating = self.random.sample(inner, min(len(inner), self.random.choice([0, 1, 1, 2]))) if public else []
        for at, address in enumerate(floating):
            self.add_floating_ip(router, f"{public}.{10 * (number + 1) + at}", address)
        if public and inner and self.chance(0.35):
            table["forwards"] = {f"{public}.{2 + number}:8443": f"{self.random.choice(inner)}:{self.random.choice([22, 443])}"}
        for index in range(self.random.choice([0, 1, 1, 2])):
            self.add_balancer(router, f"{public}.{80 + 10 * number + index}" if public and self.chance(0.5)
                              else f"10.8.{number}.{80 + index}")

    def add_floating_ip(self, router, outer, inner):
        """One that is written by hand may be distributed: the node of its port then translates."""
        names = [name for name in self.ports(router) if self.port(name)["ip"][0] == inner]
        if not names or not self.by_hand(0.4):
            self.routers[router].setdefault("floating-ips", {})[outer] = inner
            return
        rule = {"type": "dnat_and_snat", "external-ip": outer, "logical-ip": inner, "options": self.some_options("NAT.options", 0.2)}
        if self.chance(0.7):
            rule |= {"logical-port": names[0].replace("/", "-"), "external-mac": f"02:00:00:00:f1:{int(outer.rsplit('.', 1)[1]):02x}"}
        self.routers[router].setdefault("nat", {})[f"f{outer.rsplit('.', 1)[1]}"] = rule

    def add_balancer(self, router, vip):
        protocol, port = self.random.choice(SERVICES)
        inner_port = self.random.choice([number for kind, number in SERVICES if kind == protocol])
        addresses = sorted({address for address, translated in self.targets[router] if not translated})
        backends = [f"{address}:{inner_port}" for address in self.random.sample(addresses, min(len(addresses), self.random.randint(1, 3)))]
        further = [f"{address}:{number[1]}" for address, number in self.targets[router] if number and number[0] == protocol]
        further += [f"{address}:{inner_port}" for address in self.routers[router].get("floating-ips", {})]
        if "uplink" in self.routers[router]:
            further.append(f"{OUTSIDE[0][0]}:{inner_port}")
        if further and vip.startswith("10.") and self.chance(0.3):
            backends = [self.random.choice(further)]
        balancer = {"router": router, "protocol": protocol, "vips": {f"{vip}:{port}": ",".join(backends)}}
        dual = [self.port(name)["ip"][1] for name in self.ports(router) if len(self.port(name)["ip"]) > 1]
        if dual and self.chance(0.4):
            balancer["vips"][f"[fd00:8::{len(self.balancers) + 1}]:{port}"] = ",".join(f"[{each}]:{inner_port}" for each in dual[:2])
        balancer["options"] = self.some_options("Load_Balancer.options", 0.15)
        if self.chance(0.2):
            balancer["selection-fields"] = ["ip_src"]
        self.balancers[f"{router}lb{len(self.balancers)}"] = balancer
        self.targets[router].append((vip, (protocol, port)))

    # Filters

    def address(self):
        """A host or a network that some host is in."""
        address = self.random.choice([each for name in self.ports() for each in self.port(name)["ip"]] + [host[0] for host in OUTSIDE])
        if ":" in address:
            return self.random.choice([address, address.split("::")[0] + "::/64"])
        return self.random.choice([address, address.rsplit(".", 1)[0] + ".0/24"])

    def address_match(self, end):
        if self.chance(0.15):
            return f"ip4.{end} == 0.0.0.{self.random.choice([5, 11, 12, 100])}/0.0.0.255"
        address = self.address()
        return f"ip{6 if ':' in address else 4}.{end} {self.random.choice(['==', '==', '!='])} {address}"

    def service_match(self, *ends):
        protocol, port = self.random.choice(SERVICES)
        return self.random.choice([f"{protocol}.{self.random.choice(ends)} == {port}"] * 3 + ["tcp", "icmp4"])

    def add_policy(self, router, match, **keys):
        policies = self.routers[router].setdefault("policies", {})
        policies[f"y{len(policies)}"] = {"priority": next(self.priorities), "match": match, **keys}

    def add_policies(self, router):
        for _ in range(0 if self.is_plain else self.random.choice([0, 0, 1, 2])):
            match = f"{self.address_match(self.random.choice(['src', 'dst']))} && {self.service_match('dst')}"
            self.add_policy(router, match, action=self.random.choice(["drop", "drop", "allow"]))

    def security_rule(self, key, names):
        protocol, port = self.random.choice(SERVICES)
        rule = self.random.choice([{protocol: port}] * 3 + [{"tcp": "1-1024"}, {"icmp": True}, {}])
        return rule | self.random.choice([{}, {key: "@" + self.random.choice(names)}, {key: self.address()}])

    def add_security_groups(self):
        names = [f"{self.name}f{number}" for number in range(self.random.choice([0, 1, 2, 2]))]
        for name in names:
            self.groups[name] = {}
            for side, key in [("ingress", "from")] + [("egress", "to")] * self.chance(0.3):
                rules = [self.security_rule(key, names) for _ in range(self.random.randint(1, 3))]
                self.groups[name][side] = [rule for at, rule in enumerate(rules) if rule not in rules[:at]]
            for port in self.random.sample(self.ports(), self.random.randint(1, (len(self.ports()) + 1) // 2)):
                self.port(port).setdefault("security-groups", []).append(name)

    def port_match(self, field, switch):
        """Names a port of the switch, or a group with some of them."""
        names = [f"{switch}/{port}" for port in self.switches[switch]["ports"]]
        if self.chance(0.45):
            return f'{field} == "{self.random.choice(names).replace("/", "-")}"'
        group = f"{switch}g{len(self.port_groups)}"
        self.port_groups[group] = {"ports": sorted(self.random.sample(names, self.random.randint(1, len(names))))}
        return f"{field} == @{group}"

    def acl_actions(self):
        return [action for action in catalog.acl_actions() if self.has_tiers or action != "pass"]

    def add_acls(self, name):
        """No ACL matches DHCP, so that the guests can boot. Rules of one switch tend to be about the same traffic."""
        anything = "(tcp || icmp4 || udp.dst == {53, 5000})"
        protocol, port = self.random.choice(SERVICES)
        usual = self.random.choice([0.3, 0.5, 0.8])  # how many are `to-lport`
        for number in range(0 if self.is_plain else self.random.choice([0, 1, 2, 3, 4, 5])):
            inbound = self.chance(usual)
            terms = [self.random.choice([anything, anything, self.service_match("dst", "dst", "src"),
                                         f"{protocol}.{self.random.choice(['src', 'dst'])} == {port}"])]
            if self.chance(0.25):
                terms.append(self.address_match("src" if inbound else "dst"))
            if self.chance(0.05):
                terms = [f"tcp.flags == {self.random.choice(['0x002/0x012', '0x008/0x008', '0x010/0x012'])}"]
            terms += [self.port_match(field, name) for field in ("inport", "outport")[:1 + inbound] if self.chance(0.45)]
            acl = {"direction": "to-lport" if inbound else "from-lport", "priority": next(self.priorities),
                   "match": " && ".join(terms), "action": self.random.choice([*self.acl_actions(), "drop", "drop"])}
            if self.has_tiers and self.chance(0.2):
                acl["tier"] = 1
            if not inbound:
                acl["options"] = self.some_options("ACL.options", 0.25)
            groups = [group for group in self.port_groups if group.startswith(name + "g")]
            holder = self.port_groups[self.random.choice(groups)] if groups and self.chance(0.4) else self.switches[name]
            holder.setdefault("acls", {})[f"a{number}"] = acl

    def add_exceptions(self, name):
        """Independent rules seldom overlap. An exception takes some ports out of a rule, and gives them another action."""
        acls = self.switches[name].get("acls", {})
        for key, acl in list(acls.items()):
            fields = [field for field in ("inport", "outport")[:1 + (acl["direction"] == "to-lport")] if field not in acl["match"]]
            if fields and self.chance(0.5):
                acls[f"{key}x"] = acl | {
                    "priority": acl["priority"] + 2000, "match": f"{acl['match']} && {self.port_match(self.random.choice(fields), name)}",
                    "action": self.random.choice([action for action in self.acl_actions() if action != acl["action"]])}

    # Options

    def add_options(self, router):
        """The port of a subnet takes no options, so one that gets some is written by hand."""
        table = self.routers[router]
        options = self.some_options("Logical_Router.options", 0.1)
        if "uplink" in table:
            options.pop("chassis", None)
        if "chassis" not in options:  # OVN would reject them
            options = {name: value for name, value in options.items() if "force_snat" not in name}
        if options:
            table["options"] = options
        if "uplink" in table and (options := self.some_options("Logical_Router_Port.options", 0.1)):
            table["uplink"][0]["options"] = options  # see by_hand.py
        for name, switch in self.switches.items():
            if switch.get("router") == router and len(switch["subnet"]) == 1 and (
                    options := self.some_options("Logical_Router_Port.options", 0.25 if "physnet" in switch else 0.05)):
                del switch["router"]
                table.setdefault("ports", {})[name] = {"switch": name, "networks": [f"{self.numbers[name]}.1/24"], "options": options}


def generate(seed, release):
    return Generator(seed, release).generate()
