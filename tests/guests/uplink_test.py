"""An uplink copes with what a physical network does: larger packets, and a next hop that is replaced."""
import tomllib
import unittest

from testbed import OUTER_ADDRESSES, Connection, Testbed, wait_for

CONFIGURATION = """
cluster.name = "uplink"
switches.a = { subnet = ["10.0.1.0/24", "2001:db8:1::/64"], router = "r", ports.near = {}, ports.far = {} }

[routers.r]
floating-ips = { "203.0.113.11" = "a/near", "203.0.113.12" = "a/far" }
options.mac_binding_age_threshold = "0"   # never; before 26.03, lowering any other value has no immediate effect

[[routers.r.uplink]]
physnet = "public"
address = ["203.0.113.2/24", "2001:db8:ffff::2/64"]
gateway = ["203.0.113.1", "2001:db8:ffff::1"]
nodes = ["n1"]
snat = "auto"
inbound = ["2001:db8:1::/64"]
"""


class Uplink(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.bed = cls.enterClassContext(Testbed(CONFIGURATION))
        cls.bed.apply()
        cls.near, cls.far = cls.bed.boot("a/near", "a/far")  # on the gateway chassis, and beyond the tunnel
        cls.client = cls.bed.outside.host(*OUTER_ADDRESSES)

    def assert_path_mtu_is_discovered(self, guest, address, headers, message):
        self.assertEqual(self.bed.failures([Connection(self.client, address, "icmp", size=56)]), [])
        self.assertEqual(self.client.mtu_to(address), 1500)
        ping = self.client.run("ping", "-n", "-c", 1, "-w", 5, "-M", "do", "-s", 1500 - headers, address, check=False)
        self.assertIn(message, ping.stdout)
        self.assertEqual(self.client.mtu_to(address), guest.mtu)
        full, fragmented = guest.mtu - headers, 1500 - headers
        self.assertEqual(self.bed.failures([Connection(self.client, address, "icmp", size=full),
                                            Connection(self.client, address, "udp", 4500, size=full),
                                            Connection(self.client, address, "udp", 4500, size=fragmented)]), [])

    def test_an_ipv4_sender_learns_the_mtu(self):
        for guest, address in [(self.far, "203.0.113.12"), (self.near, "203.0.113.11")]:
            self.assert_path_mtu_is_discovered(guest, address, 28, "Frag needed")

    def test_an_ipv6_sender_learns_the_mtu(self):
        for guest in (self.far, self.near):
            self.assert_path_mtu_is_discovered(guest, guest.ip6, 48, "Packet too big")

    def test_a_larger_uplink_leaves_the_limit_for_routed_traffic_to_the_switch(self):
        configuration = tomllib.loads(CONFIGURATION)
        configuration["routers"]["r"]["uplink"][0]["mtu"] = 1500
        self.bed.apply(configuration)
        self.addCleanup(self.client.run, "ip", "-6", "route", "flush", "cache")
        self.addCleanup(self.bed.apply, CONFIGURATION)
        self.assert_path_mtu_is_discovered(self.far, self.far.ip6, 48, "Packet too big")

    def test_traffic_returns_after_the_next_hop_changes_its_mac_address_in_silence(self):
        configuration = tomllib.loads(CONFIGURATION)
        options = configuration["routers"]["r"]["options"]
        pings = [Connection(self.far, address, "icmp") for address in self.client.addresses()]
        self.assertEqual(self.bed.failures(pings), [])
        self.bed.outside.router.ip("link set dev eth0 address 0a:00:00:00:00:99")
        self.assertEqual([outcome.reached for outcome in self.bed.attempt(pings, timeout=1)], [None, None])

        options["mac_binding_age_threshold"] = "2"
        self.bed.apply(configuration)
        wait_for(lambda: not self.bed.failures(pings, timeout=1), "traffic to return")

        # The default is too long to wait for.
        options.clear()
        self.bed.apply(configuration)
        router, = self.bed.rows("Logical_Router")
        self.assertIn(int(router["options"].get("mac_binding_age_threshold", 0)), range(3, 3601))


class MixedMtus(unittest.TestCase):
    """The default limit of the uplink protects the overlay, and does not apply to a VLAN behind the same router."""

    CONFIGURATION = """
    cluster.name = "mixed"
    switches.overlay = { subnet = ["10.0.1.0/24", "2001:db8:1::/64"], router = "r", ports.vm = {} }
    load-balancers.l.vips = { "203.0.113.80:443" = "vlan/far:443" }

    [switches.vlan]
    subnet = ["10.0.2.0/24", "2001:db8:2::/64"]
    router = "r"
    physnet = "public"
    vlan = 20
    ports = { near = {}, far = {}, hidden = {} }

    [routers.r]
    load-balancers = ["l"]
    floating-ips = { "203.0.113.11" = "vlan/near", "203.0.113.12" = "vlan/far", "203.0.113.13" = "overlay/vm" }

    [[routers.r.uplink]]
    physnet = "public"
    address = ["203.0.113.2/24", "2001:db8:ffff::2/64"]
    gateway = ["203.0.113.1", "2001:db8:ffff::1"]
    nodes = ["n1"]
    snat = "auto"
    inbound = ["2001:db8:1::/64", "2001:db8:2::/64"]
    """

    @classmethod
    def setUpClass(cls):
        cls.bed = cls.enterClassContext(Testbed(cls.CONFIGURATION))
        cls.bed.apply()
        cls.near, = cls.bed.boot("vlan/near", chassis="n1")
        cls.far, cls.hidden, cls.vm = cls.bed.boot("vlan/far", "vlan/hidden", "overlay/vm", chassis="n2")
        cls.client = cls.bed.outside.host(*OUTER_ADDRESSES)

    def host_that_ignores_icmp(self, number):
        """As behind a firewall that drops ICMP, the host never lowers its packet size. No guest knows a path MTU to it yet."""
        host = self.bed.outside.host(f"198.51.100.{number}", f"2001:db8:aaaa::{number}")
        for family in ("-4", "-6"):
            default = host.run("ip", family, "route", "show", "default").stdout.split()
            host.run("ip", family, "route", "change", *default, "mtu", "lock", 1500)
        return host

    def test_a_client_that_ignores_icmp_sends_full_packets_to_the_vlan(self):
        client = self.host_that_ignores_icmp(91)
        addresses = ["203.0.113.11", "203.0.113.12", "203.0.113.80", self.near.ip6, self.far.ip6]
        self.assertEqual(self.bed.failures([Connection(client, address, "tcp", 443) for address in addresses]), [])

    def test_the_vlan_receives_full_packets_from_a_server_that_ignores_icmp(self):
        addresses = self.host_that_ignores_icmp(92).addresses()
        guests = [self.near, self.far, self.hidden]
        connections = [Connection(guest, address, "tcp", 443) for guest in guests for address in addresses]
        self.assertEqual(self.bed.failures(connections), [])
        # Only the packets of the other guests pass a tunnel on their way to the gateway.
        self.assertEqual([self.near.mtu_to(address) for address in addresses], [1500, 1500])

    def test_a_sender_to_the_overlay_still_learns_the_mtu(self):
        for address, headers in [("203.0.113.13", 28), (self.vm.ip6, 48)]:
            self.assertEqual(self.bed.failures([Connection(self.client, address, "icmp", size=56)]), [])
            self.client.run("ping", "-n", "-c", 1, "-w", 5, "-M", "do", "-s", 1500 - headers, address, check=False)
            self.assertEqual(self.client.mtu_to(address), self.vm.mtu)
            self.assertEqual(self.bed.failures([Connection(self.client, address, "tcp", 443)]), [])
        self.assertEqual(self.bed.failures([Connection(self.vm, address, "tcp", 443) for address in self.client.addresses()]), [])
