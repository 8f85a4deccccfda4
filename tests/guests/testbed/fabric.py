"""The physical switches: one for the tunnels, and one for each physnet."""
from .switch import Switch


class Fabric(Switch):
    """Open vSwitch does the tagging, because not every kernel has VLAN interfaces."""

    def __init__(self, parent_directory, release, physnets):
        super().__init__("fabric", parent_directory, release)
        self.bridges = {physnet: f"physnet{number}" for number, physnet in enumerate(physnets)}
        self.trunks = {}  # the port for each (host, physnet)
        self.ip("link add underlay up type bridge")
        for bridge in self.bridges.values():
            self.add_bridge(bridge)

    def connect_underlay(self, host, interface):
        self.ip(f"link set dev {self.cable_from(host, interface)} master underlay")

    def connect_trunk(self, host, interface, physnet):
        self.trunks[host, physnet] = self.cable_from(host, interface)
        self.vsctl("add-port", self.bridges[physnet], self.trunks[host, physnet])

    def connect_access(self, host, interface, physnet, vlan):
        """Without a VLAN, the host gets the untagged frames of the trunks."""
        self.vsctl("add-port", self.bridges[physnet], self.cable_from(host, interface), f"tag={vlan or 0}")
