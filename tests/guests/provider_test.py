"""The networks of `kiln serve` have the defaults of configured ones."""
import unittest

from testbed import OUTER_ADDRESSES, Connection, Testbed
from testbed.provider import SETTINGS, Provider

CONFIGURATION = f"""
cluster.name = "cloud"
{SETTINGS}
gateway-nodes = ["n1"]
defaults.router-options = {{ mac_binding_age_threshold = "600" }}
"""


class Defaults(unittest.TestCase):
    releases = ("25.03",)

    @classmethod
    def setUpClass(cls):
        bed = cls.bed = cls.enterClassContext(Testbed(CONFIGURATION))
        api = cls.api = cls.enterClassContext(Provider(bed))
        outer = api.public_subnet()
        cls.router = api.router(outer)
        cls.network = api.create("network")
        subnet = api.subnet("10.0.0.0/24", cls.network, cls.router)
        closed, neighbour = api.port(subnet, security_groups=[]), api.port(subnet)
        physical = api.port(outer, security_groups=[])
        floating = api.create("floatingip", floating_network_id=outer["network_id"], port_id=closed["id"])
        cls.floating = floating["floating_ip_address"]
        cls.closed, cls.neighbour = bed.boot(closed["id"], neighbour["id"])
        cls.physical, = bed.boot(physical["id"], dhcp=False)
        cls.physical.ip(f"address add {cls.physical.assigned[0]}/24 dev eth0", "route add default via 203.0.113.1")
        cls.outer = bed.outside.host(*OUTER_ADDRESSES)

    def test_dhcp_passes_only_to_the_server_of_the_subnet(self):
        self.assertEqual(self.closed.renew(), "RENEW")
        server = self.bed.outside.host("203.0.113.250")
        connections = [Connection(source, target, "udp", 68, source_port=67) for source, target in
                       [(server, self.physical.ip4), (self.outer, self.physical.ip4), (self.outer, self.floating),
                        (self.neighbour, self.closed.ip4)]]
        outcomes = self.bed.attempt(connections, timeout=2)
        outcomes += self.bed.attempt([Connection(self.closed, self.outer.ip4, "udp", 67, source_port=68)], timeout=2)
        self.assertEqual([outcome.reached for outcome in outcomes], [self.physical, None, None, None, None])

    def test_the_outside_learns_the_current_mtu(self):
        for mtu in (1400, 1300):
            self.api.update("network", self.network, mtu=mtu)
            self.outer.ip("route flush cache")
            ping = self.outer.run("ping", "-nc1", "-w5", "-Mdo", "-s1472", self.floating, check=False)
            self.assertIn(f"(mtu = {mtu})", ping.stdout)

    def test_router_options_are_overridden_and_those_of_others_stay(self):
        name = f"router-{self.router['id']}"
        self.bed.nbctl("set", "Logical_Router", name, "options:mcast_relay=true")
        self.api.update("router", self.router, name="edge")
        router, = self.bed.rows("Logical_Router")
        self.assertEqual(router["options"], {"always_learn_from_arp_request": "false", "mac_binding_age_threshold": "600",
                                             "mcast_relay": "true"})


class MixedMtus(unittest.TestCase):
    releases = ("25.03",)

    def test_full_packets_reach_the_vlan_and_senders_to_the_overlay_learn_its_mtu(self):
        bed = self.enterContext(Testbed(CONFIGURATION))
        api = self.enterContext(Provider(bed))
        outer = api.public_subnet()
        router, group = api.router(outer), api.group({})
        vlan = api.create("network", **{"provider:network_type": "vlan", "provider:physical_network": "public", "provider:segmentation_id": 20})
        ports = [api.port(subnet, security_groups=[group])["id"]
                 for subnet in (api.subnet("10.0.2.0/24", vlan, router), api.subnet("10.0.1.0/24", router=router))]
        large, small = (api.create("floatingip", floating_network_id=outer["network_id"], port_id=port)["floating_ip_address"] for port in ports)
        server, _ = bed.boot(*ports, chassis="n1")
        client = bed.outside.host("198.51.100.91")
        self.assertEqual(bed.failures([Connection(client, address, "icmp", size=56) for address in (large, small)]), [])
        self.assertIn("(mtu = 1400)", client.run("ping", "-nc1", "-w5", "-Mdo", "-s1472", small, check=False).stdout)
        # As behind a firewall that drops ICMP, the client never lowers its packet size.
        client.run("ip", "route", "change", *client.run("ip", "route", "show", "default").stdout.split(), "mtu", "lock", 1500)
        self.assertEqual(bed.failures([Connection(client, large, "tcp", 443), Connection(server, client.ip4, "tcp", 443)]), [])
