"""Finds out with real guests whether a claim is true. It knows what a check means, and nothing of how kiln decides one."""
import ipaddress
import json
import socket
from contextlib import ExitStack, contextmanager, nullcontext
from typing import NamedTuple

from testbed import Connection

from . import claims as read
from .by_hand import as_written
from .networks import OUTSIDE

SIZE = 64


class Attempt(NamedTuple):
    connection: Connection
    target: object  # the host that it must reach, or None for any
    port: int | None  # at which it must arrive there
    holder: int | None = None  # the only turn of the shared addresses in which it counts
    denied: bool = False
    is_direct: bool = False  # no other host has the address

    def hits(self, outcome):
        """A handshake alone disproves a denial, if its address shows who answered."""
        if self.denied and outcome.connected and (self.target is None or self.is_direct):
            return True
        is_answered = bool(outcome) or (self.denied and outcome.connected and self.connection.protocol != "tcp")
        return is_answered and (self.target is None or (outcome.reached is self.target and outcome.reached_port == self.port))


def version(address):
    return ipaddress.ip_address(address).version


class World:
    """A testbed with the guests of one configuration at a time."""

    def __init__(self, bed):
        self.bed = bed
        self.configuration = {}
        self.connections = 0
        self.turn = None
        bed.dhcpcd_options = "nolink\n"  # a guest keeps its lease while it moves
        for host in OUTSIDE:
            bed.outside.host(*host)
        for protocol, port in read.SERVICES:
            bed.listen(protocol, port)

    def load(self, configuration, places):
        bed = self.bed
        for guest in list(bed.guests.values()):
            bed.remove(guest)
        bed.outside.forget_routes()
        bed.apply({"cluster": configuration["cluster"]}, "--allow-delete=100000")
        for number, chassis in enumerate(bed.chassis.values(), 1):
            own_mac = f"public:0a:00:00:00:01:{number:02x}"  # such a gateway port needs one, and kiln says that it assumes it
            chassis.configure({"ovn-chassis-mac-mappings": own_mac if read.redirects_by_bridge(configuration) else ""})
        self.change(configuration)
        for vip, next_hop in read.private_vips(configuration):
            bed.outside.add_route(vip, next_hop, for_hosts_only=True)
        self.turn = None
        bed.boot(*places, chassis=list(places.values()))
        self.introduce_guests()

    def introduce_guests(self):
        """A link-local address gives away its MAC address, so a denial must not depend on neighbour discovery."""
        for guest in self.bed.guests.values():
            if others := [other for other in self.bed.guests.values() if other is not guest]:
                guest.ip("neighbour flush all", *(f"neighbour replace {other.link_local} lladdr {other.mac} dev eth0" for other in others))

    def move(self, places):
        """`places` has the node of some ports."""
        if all(self.bed.guests[name].chassis.name == node for name, node in places.items()):
            return
        self.bed.move({self.bed.guests[name]: node for name, node in places.items()})
        self.introduce_guests()
        self.forget_connections()
        self.turn = None

    def change(self, configuration):
        self.configuration = configuration
        self.bed.write(configuration)  # the outside follows from its uplinks
        self.bed.apply(as_written(configuration), "--allow-delete=100000")
        self.forget_connections()

    def forget_connections(self):
        for chassis in self.bed.chassis.values():
            chassis.run("ovs-appctl", "dpctl/flush-conntrack")

    # A denial must also hold if the physical networks have more on them than the configuration names.

    @contextmanager
    def outside_router_on_vlans(self, way_in):
        """`way_in` is None, or the subnet of a routed VLAN, whose gateway is then the next hop to the other switches."""
        with ExitStack() as undo:
            for physnet, vlan, subnet in read.routed_vlans(self.configuration):
                address = f"{subnet[254]}/{subnet.prefixlen}"
                self.bed.outside.add_gateway(physnet, vlan, address)
                undo.callback(self.bed.outside.remove_gateway, address)
            for subnet in read.subnets(self.configuration) if way_in else []:
                if subnet.version == way_in.version and subnet != way_in:
                    undo.enter_context(self.bed.outside.routing_for_hosts(subnet, way_in[1]))
            self.forget_connections()
            yield

    @contextmanager
    def entering_at(self, node):
        """The frames for the routers of all routed VLANs go to this node. With None, the switches learn their place."""
        with ExitStack() as undo:
            for name in read.routed_switches(self.configuration) if node else []:
                undo.enter_context(self.bed.delivering_to(node, name))
            yield

    def source_of(self, probe):
        """Returns a context manager for the host that sends a probe of kiln."""
        if probe["from"] in self.bed.guests:
            return nullcontext(self.bed.guests[probe["from"]])
        address = probe["from_address"]
        for physnet, vlan, subnet in read.routed_vlans(self.configuration):
            if ipaddress.ip_address(address) in subnet:
                return self.bed.outside.visitor(physnet, vlan, f"{address}/{subnet.prefixlen}", subnet[1])
        return nullcontext(self.bed.outside.host(address))

    # Shared addresses

    def holders(self):
        """Returns the ports that can have each shared address of each switch."""
        found = {}
        for name, port in read.ports(self.configuration).items():
            for address in read.further_addresses(port):
                found.setdefault((name.split("/")[0], address), []).append(name)
        return found

    def take_turn(self, turn):
        """Moves each shared address, and announces it as keepalived does."""
        if turn == self.turn:
            return
        self.turn = turn
        for (_, address), names in self.holders().items():
            for name in names:
                self.bed.guests[name].run("ip", "address", "del", f"{address}/32", "dev", "eth0", check=False)
            guest = self.bed.guests[names[turn % len(names)]]
            guest.ip(f"address add {address}/32 dev eth0")
            mac, packed = bytes.fromhex(guest.mac.replace(":", "")), socket.inet_aton(address)
            with guest.socket(socket.AF_PACKET, socket.SOCK_RAW) as link:
                link.sendto(b"\xff" * 6 + mac + bytes.fromhex("08060001080006040001") + mac + packed + bytes(6) + packed, ("eth0", 0))
        if self.holders():
            self.bed.settle()

    # The connections of a claim

    def ends(self, selector, with_further):
        """Returns (host, address, turn or None, port's name or None). The host is None for a translated address."""
        found = []
        for name in read.named_ports(selector, self.configuration):
            guest, port = self.bed.guests[name], read.ports(self.configuration)[name]
            found += [(guest, address, None, name) for address in port["ip"] + [guest.link_local] * with_further]
            found += [(guest, address, self.holders()[name.split("/")[0], address].index(name), name)
                      for address in read.further_addresses(port) if with_further]
        if selector == "*" and "physnet" in json.dumps(self.configuration):
            found += [(self.bed.outside.hosts[address], address, None, None) for host in OUTSIDE for address in host]
        if not found:
            host = self.bed.outside.hosts.get(selector)
            found.append((host, selector, None, None))
        return found

    def floating_ip(self, name, address):
        """Returns the address by which the outside reaches a port, and the turn in which it does."""
        outer = {inner: each for each, inner in read.floating_ips(read.router_of(self.configuration, name.split("/")[0])).items()}
        if address in outer or version(address) == 6 or address.startswith("198."):
            return outer.get(address, address), None
        shared = [each for each in read.further_addresses(read.ports(self.configuration)[name]) if each in outer]
        return (outer[shared[0]], self.holders()[name.split("/")[0], shared[0]].index(name)) if shared else (address, None)

    def attempts(self, check):
        """For `allow` all must hit, and for `deny` none. A denial tries every address that the network translates."""
        denies = check["expect"] == "deny"
        protocol, port = read.service_of(check)
        found = set()
        for host, source, source_turn, source_name in self.ends(check["from"], denies):
            for target, address, turn, name in self.ends(check["to"], denies):
                on_link = source_name and name and source_name.split("/")[0] == name.split("/")[0]
                if host is target or version(source) != version(address) or ("fe80:" in source + address and not on_link):
                    continue
                if not denies and name and not source_name:
                    address, turn = self.floating_ip(name, address)
                ways = [(address, port)] if source_name or name or not target else []
                if denies and "fe80:" not in source + address:
                    ways += self.ways_to(address, protocol, port) if target is None else [
                        (outer, number or port) for outer, kind, number, _ in read.translations(self.configuration)
                        if kind in (None, protocol) and version(outer) == version(source)]
                if None in (turn, source_turn) or turn == source_turn:
                    # OVN may take a datagram from port 53 for its own answer.
                    source_ports = [0] + [53] * (denies and protocol == "udp" and target is not None)
                    found |= {Attempt(Connection(host, way, protocol, number, SIZE, source, source_port, replies=2), target, port,
                                      source_turn if turn is None or way != address else turn, denies, way == address and self.is_unique(way))
                              for way, number in ways if way != source or not denies for source_port in source_ports}
        return found

    def is_unique(self, address):
        """The outside also has the hosts that confirms() has added, for any network."""
        hosts = [port["ip"] + read.further_addresses(port) for port in read.ports(self.configuration).values()]
        return sum(address in own for own in [*hosts, self.bed.outside.hosts]) <= 1

    def ways_to(self, address, protocol, port):
        return [way for outer, kind, number, backends in read.translations(self.configuration) if kind == protocol and (address, port) in backends
                for way in [(outer, number), *self.ways_to(outer, protocol, number)]]

    def repeats(self, connection, most):
        several = any(len(backends) > 1 and outer == connection.address or outer.startswith("10.") and outer == connection.address
                      for outer, _, _, backends in read.translations(self.configuration))
        return most if several or read.has_multipath(self.configuration) else 1

    def measure(self, attempts, timeout, most):
        """Returns, for each attempt, whether each of its connections hit. The first ones only let the routers learn."""
        hits = {attempt: [] for attempt in attempts}
        turns = range(max(map(len, self.holders().values()), default=1))
        for turn in sorted(turns, key=lambda each: each != self.turn):
            self.take_turn(turn)
            due = [attempt for attempt in attempts if attempt.holder in (None, turn)]
            first = {(each.source, each.source_address, each.address): each for each, *_ in due if not each.source_port}
            self.bed.attempt(first.values(), 0.4)
            # Datagrams between the same two ports in opposite directions would pass as each other's replies.
            rounds = {}
            for attempt in due:
                sent = attempt.connection
                rounds.setdefault(sent.source_port == attempt.port and sent.source.name < attempt.target.name, []).append(attempt)
            for some in rounds.values():
                if any(each.connection.source_port for each in some):
                    self.forget_connections()
                connections = {attempt.connection for attempt in some}
                repeated = [each for each in connections for _ in range(1 if each.source_port else self.repeats(each, most))]
                outcomes = {}
                for outcome in self.bed.attempt(repeated, timeout):
                    outcomes.setdefault(outcome.connection, []).append(outcome)
                self.connections += len(repeated)
                for attempt in some:
                    hits[attempt] += [attempt.hits(outcome) for outcome in outcomes[attempt.connection]]
        return hits

    def truths(self, checks, timeout=0.7, most=4):
        attempts = [self.attempts(check) for check in checks]
        hits = self.measure(set().union(*attempts), timeout, most)
        return [all(hit == (check["expect"] == "allow") for attempt in own for hit in hits[attempt])
                for check, own in zip(checks, attempts, strict=True)]

    def confirms(self, check, result):
        """Tries the probes by which kiln disproves a check, where attempts() does not show what they saw.

        They may have another source port or outside address, or lose packets of a connection that has begun.
        """
        denies = check["expect"] == "deny"
        guests, outside = self.bed.guests, self.bed.outside
        for probe in result["probes"]:
            is_new = probe["from"] not in guests and probe["from_address"] not in outside.hosts
            is_partial = probe["verdict"] == "partial" and probe["protocol"] == "tcp"
            if not is_partial and not (denies and probe["verdict"] in ("allow", "partial") and (is_new or probe["fields"])):
                continue
            if "fe80:" in probe["from_address"] and is_new:
                continue
            with self.source_of(probe) as source:
                if self.sees_the_same(probe, source, denies, is_partial):
                    return True
        return False

    def sees_the_same(self, probe, source, denies, is_partial):
        via = probe["via"] or {"address": probe["to_address"], "port": probe["port"]}
        connection = Connection(source, via["address"], probe["protocol"], via["port"], None if is_partial else SIZE,
                                probe["from_address"], probe["fields"].get(probe["protocol"] + ".src", 0))
        attempt = Attempt(connection, self.bed.guests.get(probe["to"]), probe["port"])
        for turn in range(2):
            self.take_turn(turn)
            outcomes = self.bed.attempt([connection] * (1 if connection.source_port else 20), 2.5)
            if denies and any(attempt.hits(each) or (is_partial and each.connected and not each) for each in outcomes):
                return True
            if not denies and all(each.connected and (each.retransmissions or not each) for each in outcomes):
                return True
        return False

    def recirculation_drops(self):
        return [chassis.run("ovs-appctl", "coverage/read-counter", "datapath_drop_recirc_error").stdout
                for chassis in self.bed.chassis.values()]
