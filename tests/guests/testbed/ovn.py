"""OVN's daemons: the central node and the chassis."""
import json
import shutil

from .host import Host
from .switch import DATAPATH, Switch
from .waiting import wait_for


def plain(value):
    """Converts a value of OVSDB's JSON: a set becomes a list, a map a dict, and a UUID a string."""
    match value:
        case ["set", members]:
            return [plain(member) for member in members]
        case ["map", pairs]:
            return {plain(key): plain(each) for key, each in pairs}
        case ["uuid", uuid]:
            return uuid
    return value


def as_list(value):
    """OVSDB writes a set of one member as that member."""
    return value if isinstance(value, list) else [value]


class Central(Host):
    """Both databases, on Unix sockets, and ovn-northd."""

    def __init__(self, parent_directory, release, northbound_file=None):
        super().__init__("central", parent_directory)
        self.environment = release.environment(self.directory)
        self.northbound = self.serve("nb", release, northbound_file)
        self.southbound = self.serve("sb", release, None)
        self.start("ovn-northd", env=self.environment)

    def serve(self, kind, release, stored):
        database, socket = self.directory / f"{kind}.db", self.directory / f"ovn{kind}_db.sock"
        if stored:
            shutil.copyfile(stored, database)
        self.tool("ovsdb-tool", "convert" if stored else "create", database, release.share / f"ovn/ovn-{kind}.ovsschema")
        self.start("ovsdb-server", database, f"--remote=punix:{socket}", log=kind, env=self.environment)
        wait_for(lambda: socket.exists() and self.tool(f"ovn-{kind}ctl", "init", check=False).returncode == 0, database.name)
        return f"unix:{socket}"

    def tool(self, *command, **options):
        return self.run(*command, env=self.environment, **options)

    def ctl(self, kind, *arguments):
        return self.tool(f"ovn-{kind}ctl", "--timeout=60", *arguments).stdout

    def rows(self, kind, table):
        listing = json.loads(self.ctl(kind, "--format=json", "list", table))
        return [dict(zip(listing["headings"], map(plain, row), strict=True)) for row in listing["data"]]


class Chassis(Switch):
    """A hypervisor with a Geneve endpoint on an underlay of MTU 1500, and a trunk to each physnet."""

    def __init__(self, name, number, parent_directory, release, central, fabric):
        super().__init__(name, parent_directory, release)
        self.tunnel_address, self.tunnel_mac = f"192.0.2.{10 + number}", f"0a:00:c0:00:02:{number:02x}"
        # The userspace datapath sends tunnel packets only from an address on one of its bridges.
        fabric.connect_underlay(self, "eth0")
        self.add_bridge("br-underlay", f"other_config:hwaddr={self.tunnel_mac}", "--", "add-port", "br-underlay", "eth0")
        self.ip(f"address add {self.tunnel_address}/24 dev br-underlay", "link set br-underlay up")
        mappings = []
        for index, physnet in enumerate(fabric.bridges, 1):
            fabric.connect_trunk(self, f"eth{index}", physnet)
            self.add_bridge(f"br-ex{index}", "--", "add-port", f"br-ex{index}", f"eth{index}")
            mappings.append(f"{physnet}:br-ex{index}")
        self.add_bridge("br-int", "fail_mode=secure")
        self.configure({
            "system-id": name, "hostname": name, "ovn-remote": central.southbound, "ovn-encap-type": "geneve",
            "ovn-encap-ip": self.tunnel_address, "ovn-bridge-datapath-type": DATAPATH, "ovn-bridge-mappings": ",".join(mappings),
        })
        self.start("ovn-controller", "--pidfile")

    def configure(self, external_ids):
        """Sets options of ovn-controller."""
        self.vsctl("set", "Open_vSwitch", ".", *(f'external_ids:{key}="{value}"' for key, value in external_ids.items()))

    def learn(self, peer):
        """Open vSwitch would drop the first packet to the peer while it resolves the address."""
        self.run("ovs-appctl", "tnl/neigh/set", "br-underlay", peer.tunnel_address, peer.tunnel_mac)

    def tunnel_states(self):
        """Returns the BFD state of each tunnel, or None for a tunnel without BFD."""
        listing = json.loads(self.vsctl("--format=json", "--columns=bfd,bfd_status", "find", "Interface", "type=geneve"))
        return [plain(status).get("state", "down") if plain(bfd).get("enable") == "true" else None
                for bfd, status in listing["data"]]
