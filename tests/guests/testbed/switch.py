"""A host that runs Open vSwitch."""
import os

from .host import Host
from .waiting import wait_for

# tests/guests/in-kernel sets "system", the kernel's datapath. Each network namespace then has its own.
DATAPATH = os.environ.get("KILN_GUESTS_DATAPATH", "netdev")


class Switch(Host):
    def __init__(self, name, parent_directory, release):
        super().__init__(name, parent_directory)
        self.environment = release.environment(self.directory)
        self.cables = 0
        # The kernel also sees the frames on the switch's ports, and must stay out of their networks.
        self.sysctl("ipv6/conf/default/disable_ipv6", 1)
        self.sysctl("ipv4/conf/all/arp_ignore", 1)
        database, socket = self.directory / "conf.db", self.directory / "db.sock"
        self.run("ovsdb-tool", "create", database, release.for_switch.share / "openvswitch/vswitch.ovsschema")
        self.start("ovsdb-server", database, f"--remote=punix:{socket}")
        wait_for(socket.exists, f"the database of {name}")
        self.vsctl("--retry", "--no-wait", "init", "--", "set", "Open_vSwitch", ".",
                   "other_config:n-handler-threads=1", "other_config:n-revalidator-threads=1")
        self.start(release.for_switch.bin / "ovs-vswitchd", "--pidfile", *["--disable-system"] * (DATAPATH == "netdev"))

    def run(self, *command, **options):
        return super().run(*command, **{"env": self.environment, **options})

    def start(self, *command, **options):
        return super().start(*command, **{"env": self.environment, **options})

    def vsctl(self, *arguments):
        return self.run("ovs-vsctl", "--timeout=60", *arguments).stdout

    def has_crashed_in_conntrack(self):
        """The userspace datapath of Open vSwitch 3.1.0 sometimes fails an assertion about connections with NAT."""
        return "conn->conn_type == CT_CONN_TYPE_DEFAULT failed" in (self.directory / "ovs-vswitchd.log").read_text(errors="replace")

    def add_bridge(self, bridge, *settings):
        self.vsctl("add-br", bridge, "--", "set", "Bridge", bridge, f"datapath_type={DATAPATH}", *settings)

    def cable_from(self, host, interface, mac=None):
        """Gives a host a new interface, and returns the name of the other end, which is not yet in a bridge."""
        self.cables += 1
        port = f"port{self.cables}"
        host.cable(interface, self, port, mac)
        return port
