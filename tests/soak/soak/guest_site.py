"""Runs a network on the guest testbed. Another site needs the same attributes and methods."""
import json
import os
import signal
from concurrent.futures import ThreadPoolExecutor

import tomli_w
from testbed import Connection, Testbed
from testbed.configuration import external_form
from testbed.host import run
from testbed.ovn import plain
from testbed.testbed import KILN

from .networks import TCP_PORTS
from .services import Discover, Query, ask
from .topology import Machine

# More than one packet, so that a wrong MTU shows.
TCP_SIZE = 2000
# The daemons write these columns at any time.
STATUS_COLUMNS = {"_version", "up", "status", "nb_cfg", "nb_cfg_timestamp", "sb_cfg", "sb_cfg_timestamp",
                  "hv_cfg", "hv_cfg_timestamp"}


def read_schema():
    return json.loads(run(KILN, "schema").stdout)


class GuestSite:
    def __init__(self, network, release):
        self.bed = Testbed(network.configuration, release=release)
        self.hosts = {}  # by Machine
        self.name_servers = {}  # by guest
        try:
            self.start(network)
        except BaseException:
            self.close()
            raise
        self.machines = list(self.hosts)

    def start(self, network):
        self.bed.apply()
        names, ports, nodes = zip(*self.guest_ports(network), strict=True)
        for name, guest in zip(names, self.bed.boot(*ports, chassis=list(nodes)), strict=True):
            # Otherwise a periodic router advertisement would change the guest during some later edit.
            os.killpg(guest.dhcp_client.pid, signal.SIGSTOP)
            addresses = guest.addresses()
            if routed := network.routed.get(guest.name):
                guest.ip(f"address add {routed}/32 dev lo")
                addresses.append(routed)
            self.hosts[Machine(name, tuple(addresses), guest.iface_id, guest.chassis.name)] = guest
            gateways = [route["gateway"] for route in guest.routes() if "gateway" in route]
            self.name_servers[guest] = next(each for each in guest.name_servers() + gateways if ":" not in each)
        for addresses in network.outside:
            self.hosts[Machine(addresses[0], tuple(addresses))] = self.bed.outside.host(*addresses)
        self.bed.listen("tcp", *TCP_PORTS)

    def guest_ports(self, network):
        """Returns the name, the port and the node of each guest."""
        return [(port, port, node) for port, node in network.guests.items()]

    def view(self):
        """Only a site with a provider has a view of the API."""
        return {}

    def close(self):
        self.bed.close()

    def write(self, configuration):
        """Unlike Testbed.write(), this leaves the outside as it is: a mistyped gateway does not exist."""
        central = self.bed.central
        self.bed.file.write_text(tomli_w.dumps(external_form(configuration, central.northbound, central.southbound)))

    def kiln(self, *arguments):
        return self.bed.kiln(*arguments, check=False)

    def settle(self):
        """Waits for the flows, and clears the neighbour caches, which would expire during some later edit."""
        self.bed.settle()
        for host in [*self.hosts.values(), self.bed.outside.router]:
            host.ip("neighbour flush all")
        # The userspace datapath of Open vSwitch 3.1.0 can abort when a translated connection expires.
        for chassis in self.bed.chassis.values():
            chassis.run("ovs-appctl", "dpctl/flush-conntrack")

    def rows(self):
        """Returns the northbound rows by table, without the lock and the columns that the daemons write."""
        output = self.bed.central.tool("ovsdb-client", "--format=json", "dump", self.bed.central.northbound).stdout
        tables = {}
        for listing in map(json.loads, output.splitlines()):
            rows = [{column: plain(value) for column, value in zip(listing["headings"], row, strict=True)
                     if column not in STATUS_COLUMNS} for row in listing["data"]]
            tables[listing["caption"].split()[0]] = sorted(rows, key=lambda row: row["_uuid"])
        for row in tables["NB_Global"]:
            row["external_ids"] = {key: value for key, value in row["external_ids"].items() if not key.startswith("kiln.")}
        return tables

    def attempt(self, probes, timeout):
        """Tries all probes at the same time, and returns whether each works."""
        services = [probe for probe in probes if probe.protocol in ("dhcp", "dns")]
        connections = [Connection(self.hosts[probe.source], probe.address, probe.protocol, probe.detail,
                                  size=TCP_SIZE if probe.protocol == "tcp" else 64) for probe in probes if probe not in services]
        with ThreadPoolExecutor(1) as pool:
            asking = pool.submit(ask, [self.question(probe) for probe in services], timeout)
            outcomes, answers = iter(self.bed.attempt(connections, timeout)), iter(asking.result())
        return [bool(next(answers if probe in services else outcomes)) for probe in probes]

    def own_drops(self):
        """Counts the packets that the userspace datapath dropped for too many recirculations."""
        return sum(int(chassis.run("ovs-appctl", "coverage/read-counter", "datapath_drop_recirc_error").stdout)
                   for chassis in self.bed.chassis.values())

    def question(self, probe):
        guest = self.hosts[probe.source]
        if probe.protocol == "dhcp":
            return Discover(guest, probe.address)
        return Query(guest, self.name_servers[guest], probe.detail, probe.address)
