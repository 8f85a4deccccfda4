"""Finds the objects that a connection depends on, from the rows of the northbound database.

It follows only links and translations. Whether the connection works is measured, not computed.
"""
import ipaddress
import json
import re
from collections import defaultdict
from dataclasses import dataclass, field, fields
from functools import cache
from typing import NamedTuple

from .tree import as_list

OUTSIDE = ("outside", "")


class Machine(NamedTuple):
    name: str
    addresses: tuple[str, ...]
    iface_id: str | None = None  # None for a host outside OVN
    node: str | None = None


class Probe(NamedTuple):
    source: Machine
    protocol: str  # tcp, icmp, dhcp or dns
    address: str  # the destination; for dhcp and dns, the address that the answer must have
    detail: int | str | None = None  # the TCP port, or the DNS name

    def __str__(self):
        return f"{self.source.name} -> {self.address} {self.protocol} {self.detail or ''}".strip()


@dataclass
class Path:
    """Objects have the keys of their ownership marks, such as `web/web1`. For the API's objects, those are ids."""
    sources: set = field(default_factory=set)  # the port that starts the connection
    targets: set = field(default_factory=set)  # the destination port, the backends, or the next hop
    switches: set = field(default_factory=set)
    routers: set = field(default_factory=set)
    balancers: set = field(default_factory=set)
    translated: set = field(default_factory=set)  # the floating IPs, VIPs and SNAT addresses that it uses
    addresses: set = field(default_factory=set)  # every address that its packets can have
    physical: set = field(default_factory=set)  # the switches through which it enters or leaves OVN
    nodes: set = field(default_factory=set)
    arrivals: set = field(default_factory=set)  # the machines at its end that links and translations lead to
    unplugged: set = field(default_factory=set)  # the guests at its ends that have no port

    @property
    def ports(self):
        return self.sources | self.targets

    def __or__(self, other):
        return Path(*(getattr(self, each.name) | getattr(other, each.name) for each in fields(self)))


def key_of(row):
    return row["external_ids"].get("kiln-owner", "").partition("/")[2] or row.get("name", "")


def is_of_api(row):
    return row["external_ids"].get("kiln-owner", "").startswith("@api:")


@cache
def is_within(address, prefix):
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(prefix, strict=False)
    except ValueError:
        return False


def split_endpoint(text):
    """Returns the address and the port, or None, of a VIP or a backend."""
    match = re.fullmatch(r"\[(.*)\]:(\d+)|([\d.]+):(\d+)", text)
    return (match[1] or match[3], int(match[2] or match[4])) if match else (text.strip("[]"), None)


class Translation(NamedTuple):
    address: str
    port: int | None
    backends: list[str]
    routers: list[str]
    balancer: str | None


class Topology:
    """`rows` has a list of rows for each table. `machines` are the guests and the outside hosts."""

    def __init__(self, rows, machines):
        self.rows, self.machines = rows, machines
        self.by_uuid = {row["_uuid"]: row for table in rows.values() for row in table}
        self.routers = {key_of(row): row for row in rows["Logical_Router"]}
        self.links = defaultdict(set)  # between ("switch", key), ("router", key) and OUTSIDE
        self.ports = {}  # the keys of a port and of its switch, by iface-id
        self.read_links()
        self.groups = {key_of(row): {key_of(port) for port in self.children(row, "ports")} for row in rows["Port_Group"]}
        self.translations = list(self.read_translations())
        self.api_keys = {key_of(row) for table in ("Logical_Switch_Port", "Logical_Router") for row in rows[table] if is_of_api(row)}

    def subjects_of_router(self, key):
        """Returns the names that a loss may have for a router."""
        row = self.routers[key]
        if not is_of_api(row):
            return {f"router/{key}"}
        name = json.loads(row["external_ids"]["kiln-api"]).get("name")
        return {f"router/{row['name']}", f"router/{name}", name}

    def children(self, row, column):
        return [self.by_uuid[uuid] for uuid in as_list(row[column]) if uuid in self.by_uuid]

    def link(self, one, other):
        if one and other:
            self.links[one].add(other)
            self.links[other].add(one)

    def read_links(self):
        router_of = {port["name"]: ("router", key) for key, row in self.routers.items() for port in self.children(row, "ports")}
        for port in self.rows["Logical_Router_Port"]:
            for peer in as_list(port["peer"]):
                self.link(router_of.get(port["name"]), router_of.get(peer))
        for switch in self.rows["Logical_Switch"]:
            for port in self.children(switch, "ports"):
                self.ports[port["name"]] = key_of(port), key_of(switch)
                beyond = OUTSIDE if port["type"] == "localnet" else router_of.get(port["options"].get("router-port"))
                self.link(("switch", key_of(switch)), beyond)

    def read_translations(self):
        users = defaultdict(list)
        for key, router in self.routers.items():
            for nat in self.children(router, "nat"):
                if nat["type"] != "snat":
                    yield Translation(nat["external_ip"], None, [nat["logical_ip"]], [key], None)
            for holder in [router, *self.children(router, "load_balancer_group")]:
                for uuid in as_list(holder["load_balancer"]):
                    users[uuid].append(key)
        for row in self.rows["Load_Balancer"]:
            for vip, backends in row["vips"].items():
                addresses = [split_endpoint(each)[0] for each in backends.split(",") if each]
                yield Translation(*split_endpoint(vip), addresses, users[row["_uuid"]], key_of(row))

    def users_of(self, text):
        """Returns (table, key) of each switch, group and router with a rule whose match contains the text."""
        rules = {"Logical_Switch": "acls", "Port_Group": "acls", "Logical_Router": "policies"}
        return {(table, key_of(row)) for table, column in rules.items() for row in self.rows[table]
                if any(text in rule["match"] for rule in self.children(row, column))}

    def distances(self, start):
        found, queue = {start: 0}, [start]
        for place in queue:
            for other in self.links[place] - found.keys():
                found[other] = found[place] + 1
                queue.append(other)
        return found

    def cross(self, path, start, end):
        """Adds everything on the shortest ways between two places. Returns whether there is a way."""
        if not start or not end:
            return False
        there, back = self.distances(start), self.distances(end)
        way = {place for place in there if end in there and there[place] + back[place] == there[end]} | {start, end}
        path.switches |= {key for kind, key in way if kind == "switch"}
        path.routers |= {key for kind, key in way if kind == "router"}
        if OUTSIDE in way:
            path.physical |= {key for _, key in way & self.links[OUTSIDE]}
        return end in there

    def enter(self, path, machine, ends):
        """Adds a machine as an end of the path, and returns its place."""
        if not machine.iface_id:
            return OUTSIDE
        path.nodes.add(machine.node)
        if machine.iface_id not in self.ports:
            path.unplugged.add(machine.name)
            return None
        port, switch = self.ports[machine.iface_id]
        ends.add(port)
        path.switches.add(switch)
        return "switch", switch

    def follow(self, path, start, address, port, depth=0):
        path.addresses.add(address)
        for each in self.translations if depth < 3 else []:
            if each.address == address and each.port in (None, port):
                path.translated.add(address)
                path.balancers |= {each.balancer} - {None}
                for place in [("router", router) for router in each.routers] or [start]:
                    is_linked = self.cross(path, start, place)
                    for backend in each.backends:
                        self.follow(path, place if is_linked else None, backend, port, depth + 1)
        for machine in self.machines:
            if address in machine.addresses and self.cross(path, start, self.enter(path, machine, path.targets)):
                path.arrivals.add(machine.name)

    def path(self, probe):
        path = Path(addresses={each for each in probe.source.addresses if (":" in each) == (":" in probe.address)})
        start = self.enter(path, probe.source, path.sources)
        if probe.protocol == "dhcp":
            return path
        self.follow(path, start, probe.address, probe.detail)
        # A static route also takes the packets for a further address of a neighbour.
        path.routers |= {key for kind, key in self.links[start] if kind == "router"
                         and any(is_within(probe.address, route["ip_prefix"]) and not route["ip_prefix"].endswith("/0")
                                 for route in self.children(self.routers[key], "static_routes"))}
        if probe.protocol == "dns":  # the query goes to the gateway's MAC address, and the switch answers it
            path.routers |= {key for kind, key in self.links[start] if kind == "router"}
        elif path.physical or path.translated:
            self.add_uplinks(path)
        return path

    def add_uplinks(self, path):
        for key in path.routers:
            for nat in self.children(self.routers[key], "nat"):
                if nat["type"] != "dnat" and any(is_within(address, nat["logical_ip"]) for address in path.addresses):
                    path.translated.add(nat["external_ip"])
            for port in self.children(self.routers[key], "ports"):
                members = [each for group in self.children(port, "ha_chassis_group")
                           for each in self.children(group, "ha_chassis")]
                path.nodes |= {each["chassis_name"] for each in members + self.children(port, "gateway_chassis")}
        path.addresses |= path.translated
