"""Puts the parts together: OVN, the outside, kiln and the guests."""
import itertools
import os
import shutil
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path

import tomli_w

from . import configuration as read
from .fabric import Fabric
from .guest import Guest
from .host import run
from .isolation import SCRATCH, isolate
from .outside import Outside
from .ovn import Central, Chassis, as_list
from .release import CACHE, Release
from .traffic import Stream, Traffic
from .waiting import wait_for

KILN = Path(os.environ.get("KILN", read.ROOT / "build/release/kiln")).resolve()


class Testbed:
    """Starts OVN and the physical networks that a configuration needs. apply() then writes the configuration.

    A configuration is a dict or TOML text. `physnets` adds to those that it names. `northbound` is a database file to start
    from. The first Testbed calls isolate().
    """

    def __init__(self, configuration, *, release=None, switch_from=None, chassis=("n1", "n2"), physnets=(), northbound=None):
        isolate()
        self.release = release or self.default_release()
        self.directory = Path(tempfile.mkdtemp(prefix="testbed.", dir=SCRATCH))
        self.file = self.directory / "kiln.toml"
        self.guests = {}  # by the name that boot() was given
        self.dhcpcd_options = ""  # further lines for dhcpcd.conf
        self.services = set()  # the (protocol, port) that have been opened
        self.closed = set()  # the (host, protocol, port) that stop_listening() has closed
        programs = Release(self.release, switch_from)
        configuration = read.parsed(configuration)
        self.central = Central(self.directory, programs, northbound)
        self.fabric = Fabric(self.directory, programs, dict.fromkeys([*read.physnets(configuration), *physnets]))
        self.chassis = {name: Chassis(name, number, self.directory, programs, self.central, self.fabric)
                        for number, name in enumerate(chassis, 1)}
        self.outside = Outside(self.directory, self.fabric)
        self.traffic = Traffic()
        self.write(configuration)
        for one in self.chassis.values():
            wait_for(lambda one=one: len(one.tunnel_states()) == len(chassis) - 1, f"the tunnels of {one}")
            for other in self.chassis.values():
                one.learn(other)

    @staticmethod
    def default_release():
        return os.environ.get("KILN_OVN_RELEASE", "25.03")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        """Ends everything. If KILN_GUESTS_LOGS names a directory, the logs and databases are copied there."""
        self.traffic.close()
        for host in [*self.guests.values(), *self.outside.machines(), *self.chassis.values(), self.fabric, self.central]:
            host.power_off()
        if logs := os.environ.get("KILN_GUESTS_LOGS"):
            for file in [self.file, *self.directory.glob("*/*.log"), *self.directory.glob("central.*/*.db")]:
                copy = Path(logs, file.relative_to(SCRATCH))
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(file, copy)
        shutil.rmtree(self.directory)

    # kiln and the databases

    def write(self, configuration):
        """Writes kiln.toml, and adds the gateways, routes and DNS servers that it expects to the outside."""
        configuration = read.parsed(configuration)
        self.file.write_text(tomli_w.dumps(read.external_form(configuration, self.central.northbound, self.central.southbound)))
        for gateway in read.gateways(configuration):
            self.outside.add_gateway(*gateway)
        for route in read.inbound_routes(configuration):
            self.outside.add_route(*route)
        for address in read.outer_name_servers(configuration):
            self.outside.add_name_server(address)

    def kiln(self, *arguments, check=True, program=KILN):
        """Runs kiln in the directory of kiln.toml, and returns its CompletedProcess."""
        environment = os.environ | {"XDG_STATE_HOME": str(self.directory / "state"), "XDG_CACHE_HOME": str(CACHE)}
        return run(program, *arguments, check=check, cwd=self.directory, env=environment)

    def apply(self, configuration=None, *options):
        """Applies a new configuration, or the one last written, and waits until it is in effect."""
        if configuration is not None:
            self.write(configuration)
        result = self.kiln("apply", "--auto-approve", *options)
        self.settle()
        return result

    def nbctl(self, *arguments):
        return self.central.ctl("nb", *arguments)

    def sbctl(self, *arguments):
        return self.central.ctl("sb", *arguments)

    def rows(self, table, database="nb"):
        """Returns each row as a dict. A set of one member is that member, as in OVSDB's JSON."""
        return self.central.rows(database, table)

    def port(self, name):
        """Returns the Logical_Switch_Port with this name in the configuration (`web/web1`) or in OVN."""
        for row in self.rows("Logical_Switch_Port"):
            if name == row["name"] or row["external_ids"].get("kiln-owner", "").endswith(f":logical-switch-port/{name}"):
                return row
        raise AssertionError(f"there is no port {name}")

    def settle(self):
        """Waits until the gateways are elected, and each running chassis forwards by the current northbound database."""
        running = [chassis for chassis in self.chassis.values() if chassis.running]
        self.synchronise(running)
        if len(running) == len(self.chassis):
            # Until BFD is up, each gateway chassis takes the others for dead and claims the port.
            wait_for(lambda: all(set(chassis.tunnel_states()) <= {"up", None} for chassis in running), "BFD on the tunnels")
            wait_for(self.gateways_elected, "each gateway port to be on its first chassis")
            self.synchronise(running)
        for chassis in running:
            chassis.run("ovs-appctl", "revalidator/purge")  # cached flows may be older than the OpenFlow tables

    def synchronise(self, running):
        self.nbctl("--wait=sb", "sync")
        wanted = int(self.nbctl("get", "NB_Global", ".", "nb_cfg"))

        def behind():
            done = {row["name"] for row in self.rows("Chassis_Private", "sb") if row["nb_cfg"] >= wanted}
            return [chassis for chassis in running if chassis.name not in done]
        wait_for(lambda: not behind(), lambda: f"{behind()} to install the flows")

    def gateways_elected(self):
        members = {row["_uuid"]: row for row in self.rows("HA_Chassis", "sb") if row["chassis"]}
        groups = {row["_uuid"]: [members[uuid] for uuid in as_list(row["ha_chassis"]) if uuid in members]
                  for row in self.rows("HA_Chassis_Group", "sb")}
        for binding in self.rows("Port_Binding", "sb"):
            group = groups[binding["ha_chassis_group"]] if binding["ha_chassis_group"] else []
            if binding["type"] == "chassisredirect" and group:
                highest = max(member["priority"] for member in group)
                if binding["chassis"] not in [member["chassis"] for member in group if member["priority"] == highest]:
                    return False
        return True

    # Guests

    def boot(self, *ports, chassis=None, dhcp=True):
        """Returns a guest for each port, once all have their addresses.

        `chassis` names one chassis, or one for each port. Without it, the chassis take turns.
        """
        guests = []
        for number, name in enumerate(ports):
            if name in self.guests:
                raise ValueError(f"{name} already has a guest")
            place = chassis[number] if isinstance(chassis, list) else chassis
            place = place or list(self.chassis)[len(self.guests) % len(self.chassis)]
            self.guests[name] = Guest(name, self.directory, self.chassis[place], self.port(name), dhcp)
            guests.append(self.guests[name])
        self.wait_until_bound(guests)
        if dhcp:
            for guest in guests:
                guest.start_dhcp(self.dhcpcd_options)
            for guest in guests:
                guest.wait_until_configured()
        self.open_services()
        return guests

    def remove(self, guest):
        """Powers a guest off and unplugs it, so that its port can be booted again, also on another chassis."""
        self.traffic.set_listening(False, [(guest, *service) for service in self.services])
        guest.power_off()
        guest.chassis.vsctl("del-port", guest.tap)
        del self.guests[guest.name]

    def move(self, places):
        """Takes each guest to the chassis with the name that `places` has for it, and makes the network forget where it was."""
        moved = [guest for guest, name in places.items() if guest.chassis.name != name]
        if not moved:
            return
        for guest in moved:
            guest.move(self.chassis[places[guest]])

        def misplaced():
            names = {row["_uuid"]: row["name"] for row in self.rows("Chassis", "sb")}
            bound = {(row["logical_port"], names[row["chassis"]]) for row in self.rows("Port_Binding", "sb") if row["chassis"] and row["up"]}
            return [guest for guest in moved if (guest.iface_id, guest.chassis.name) not in bound]
        wait_for(lambda: not misplaced(), lambda: f"{misplaced()} to be bound")
        self.settle()  # until then, the former chassis may answer ARP for a floating IP, and teach the switches its old place
        for switch in [*self.chassis.values(), self.fabric]:
            switch.run("ovs-appctl", "fdb/flush")
        self.settle()

    @contextmanager
    def delivering_to(self, node, switch):
        """The physical switches deliver the frames for the routers of a VLAN to this node, as if a guest there kept sending."""
        chassis, localnet, guest = self.chassis[node], self.port(f"{switch}-localnet"), f"{switch}-sender"
        physnet, vlan = localnet["options"]["network_name"], localnet["tag"] or 0
        ports = set(as_list(next(row for row in self.rows("Logical_Switch") if row["name"] == switch)["ports"]))
        peers = {row["options"].get("router-port") for row in self.rows("Logical_Switch_Port") if row["_uuid"] in ports}
        macs = [row["mac"] for row in self.rows("Logical_Router_Port") if row["name"] in peers]
        with ExitStack() as undo:
            undo.callback(self.settle)
            self.nbctl("lsp-add", switch, guest)
            undo.callback(self.nbctl, "lsp-del", guest)
            interface = f"vlan{vlan}"
            chassis.vsctl("add-port", "br-int", interface, "--", "set", "Interface", interface, "type=internal", f"external_ids:iface-id={guest}")
            undo.callback(chassis.vsctl, "del-port", interface)
            patch = f"patch-{switch}-localnet-to-br-int"
            chassis.vsctl("wait-until", "Interface", patch, "ofport>0")
            places = [(chassis, chassis.vsctl("port-to-br", patch).strip(), patch),
                      (self.fabric, self.fabric.bridges[physnet], self.fabric.trunks[chassis, physnet])]
            for (host, bridge, port), mac in itertools.product(places, macs):
                host.run("ovs-appctl", "fdb/add", bridge, port, vlan, mac)
                undo.callback(host.run, "ovs-appctl", "fdb/del", bridge, vlan, mac, check=False)
            self.settle()
            yield

    def reattach(self, guest, port):
        """Points a guest's interface at a renamed port, as a workload's `attach` does. The guest notices nothing."""
        guest.set_iface_id(self.port(port)["name"])
        self.wait_until_bound([guest])

    def wait_until_bound(self, guests):
        def unbound():
            up = {row["name"] for row in self.rows("Logical_Switch_Port") if row["up"] is True}
            return [guest for guest in guests if guest.iface_id not in up]
        wait_for(lambda: not unbound(), lambda: f"the ports of {unbound()} to be up")
        self.settle()

    # Traffic

    def listen(self, protocol, *ports):
        """Opens ports in all guests and outside hosts, also in later ones. Needed for the backend port of a translation."""
        self.services |= {(protocol, port) for port in ports}
        self.open_services()

    def stop_listening(self, host, protocol, port):
        """Closes a port in one host until resume_listening(). Its open connections stay."""
        self.closed.add((host, protocol, port))
        self.traffic.set_listening(False, [(host, protocol, port)])

    def resume_listening(self, host, protocol, port):
        self.closed.remove((host, protocol, port))
        self.open_services()

    def open_services(self):
        hosts = [host for host in [*self.guests.values(), *self.outside.hosts.values()] if host.running]
        self.traffic.set_listening(True, {(host, *service) for host in hosts for service in self.services} - self.closed)

    def attempt(self, connections, timeout=5):
        """Tries all connections at the same time, and returns an Outcome for each, in order.

        Every guest and outside host listens on the destination ports. A connection fails after `timeout` seconds without
        progress.
        """
        clients = self.clients(connections)
        outcomes = self.traffic.attempt(clients, timeout, self.smallest_mtu())
        for client in clients:
            client.socket.close()
        return outcomes

    def failures(self, connections, timeout=5):
        """Returns the Outcome of each connection that does not work."""
        return [outcome for outcome in self.attempt(connections, timeout) if not outcome]

    def hold(self, connections, timeout=5):
        """Opens TCP connections, which must work, and returns a Stream for each."""
        streams = [Stream(client) for client in self.clients(connections)]
        if failed := [outcome for outcome in self.check(streams, timeout) if not outcome]:
            raise AssertionError(f"cannot open {failed}")
        return streams

    def check(self, streams, timeout=5, size=None):
        """Sends data each way through open connections, and returns an Outcome for each. One that has failed stays failed."""
        return self.traffic.attempt([stream.client for stream in streams], timeout, self.smallest_mtu(), size)

    @contextmanager
    def keeping_busy(self, streams, timeout=5):
        """Sends data through the streams ten times a second during a `with` block. A later check() shows any failure."""
        def send():
            while not done.wait(0.1):
                self.check(streams, timeout, size=2000)

        done = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            sending = pool.submit(send)
            try:
                yield
            finally:
                done.set()
                sending.result()

    def clients(self, connections):
        connections = list(connections)
        self.services |= {(connection.protocol, connection.port) for connection in connections}
        self.open_services()
        return [self.traffic.client(connection) for connection in connections]

    def smallest_mtu(self):
        return min((guest.mtu for guest in self.guests.values()), default=1500)
