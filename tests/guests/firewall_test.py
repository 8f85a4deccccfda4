"""A firewall admits what its rules say, and nothing beside."""
import tomllib
import unittest

from testbed import OUTER_ADDRESSES, OUTER_NAME, Connection, Testbed

NETWORK = """
cluster.name = "walls"

[switches.a]
subnet = ["10.0.1.0/24", "2001:db8:1::/64"]
router = "r"
dns-servers = "198.51.100.53"
ports.member = { ip = "10.0.1.11", security-groups = "senders", allowed-addresses = ["10.0.1.100", "10.0.1.128/28"] }
ports.other = { ip = "10.0.1.12" }

[switches.b]
subnet = ["10.0.2.0/24", "2001:db8:2::/64"]
router = "r"
dns-servers = "198.51.100.53"
ports.closed = { ip = "10.0.2.11", security-groups = "closed" }

[switches.c]
subnet = "10.0.3.0/24"
router = "r"
dhcp = false
ports.client = { ip = "10.0.3.11", security-groups = "closed" }
ports.server = { ip = "10.0.3.67" }

[switches.d]
subnet = "10.0.4.0/24"
router = "peer"

[security-groups]
senders = {}
closed = { ingress = [{ from = ["@senders", "d/*"], udp = 514 }], egress = [], allow-dns = "dns-servers" }

[routers.peer]

[routers.r]
peers = "peer"
floating-ips = { "203.0.113.11" = "b/closed", "203.0.113.12" = "c/client" }

[[routers.r.uplink]]
physnet = "public"
address = ["203.0.113.2/24", "2001:db8:ffff::2/64"]
gateway = ["203.0.113.1", "2001:db8:ffff::1"]
nodes = ["n1", "n2"]
snat = "auto"
inbound = ["2001:db8:2::/64"]
"""


class Firewall(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.bed = cls.enterClassContext(Testbed(NETWORK))
        cls.bed.apply()
        cls.member, cls.other, cls.closed = cls.bed.boot("a/member", "a/other", "b/closed")
        cls.client, cls.server = cls.bed.boot("c/client", "c/server", dhcp=False)
        for guest in cls.client, cls.server:
            guest.ip(f"address add {guest.assigned[0]}/24 dev eth0", "route add default via 10.0.3.1")
        cls.outer = cls.bed.outside.host(*OUTER_ADDRESSES)
        cls.neighbour = cls.bed.outside.host("203.0.113.99", "2001:db8:ffff::99")

    def arrivals(self, *connections):
        return [outcome.reached is not None for outcome in self.bed.attempt(connections, timeout=2)]

    def forged(self):
        """From the physical network: a member's two addresses, and one behind a peer."""
        sources = [("203.0.113.11", self.member.ip4), (self.closed.ip6, self.member.ip6), ("203.0.113.11", "10.0.4.9")]
        return [Connection(self.neighbour, target, "udp", 514, size=100, source_address=source) for target, source in sources]

    def test_a_datagram_from_the_port_of_dns_does_not_pass_for_an_answer(self):
        sent = [Connection(self.outer, "203.0.113.11", "udp", 53, size=100, source_port=53),
                Connection(self.other, self.closed.ip4, "udp", 53, size=100, source_port=53),
                Connection(self.member, self.other.ip4, "udp", 53, size=100, source_port=53)]
        self.assertEqual([self.arrivals(each)[0] for each in sent], [False, False, True])

    def test_the_outside_cannot_pass_for_a_member(self):
        honest = [Connection(self.member, address, "udp", 514) for address in self.closed.addresses()]
        self.assertEqual(self.arrivals(*honest, *self.forged()), [True, True, False, False, False])
        configuration = tomllib.loads(NETWORK)
        configuration["routers"]["r"]["uplink"][0]["source-check"] = False
        self.bed.apply(configuration)
        self.addCleanup(self.bed.apply, NETWORK)
        self.assertEqual(self.arrivals(*self.forged()), [True, True, True])

    def test_a_member_may_send_from_an_address_that_only_members_have(self):
        sent = [Connection(self.member, self.closed.ip4, "udp", 514, source_address=source) for source in ("10.0.1.100", "10.0.1.130")]
        self.assertEqual(self.arrivals(*sent, Connection(self.other, self.closed.ip4, "udp", 514)), [True, False, False])

    def test_the_ports_of_dhcp_are_open_only_to_the_server(self):
        def replies(source, target):
            return Connection(source, target, "udp", 68, source_port=67)

        def requests(source, target):
            return Connection(source, target, "udp", 67, source_port=68)

        self.assertEqual(self.arrivals(replies(self.server, "10.0.3.11"), replies(self.outer, "203.0.113.12"),
                                       replies(self.other, "10.0.3.11")), [True, False, False])
        self.assertEqual(self.arrivals(requests(self.client, "10.0.3.67"), requests(self.client, self.outer.ip4),
                                       requests(self.client, self.other.ip4)), [True, False, False])

    def test_a_guest_without_egress_renews_its_lease(self):
        self.assertEqual(self.closed.renew(), "RENEW")

    def test_dns_reaches_only_the_offered_resolver(self):
        self.assertIn(self.outer.ip4, self.closed.lookup(OUTER_NAME).addresses)
        self.assertEqual(self.arrivals(Connection(self.closed, self.outer.ip4, "udp", 53),
                                       Connection(self.other, self.outer.ip4, "udp", 53)), [False, True])


class AuditMode(unittest.TestCase):
    releases = ("25.03",)

    def test_a_stateless_drop_still_applies_to_replies(self):
        configuration = tomllib.loads("""
            cluster.name = "audit"
            routers.r = {}
            switches.b = { subnet = "10.0.2.0/24", router = "r", ports.server = {} }
            security-groups.g.mode = "audit"
            [switches.a]
            subnet = "10.0.1.0/24"
            router = "r"
            ports = { plain = {}, audited = { security-groups = "g" } }
            acls.no = { direction = "to-lport", priority = 900, match = "ip4.src == 10.0.2.0/24", action = "drop" }
        """)
        bed = self.enterContext(Testbed(configuration))
        bed.apply()
        plain, audited, server = bed.boot("a/plain", "a/audited", "b/server")
        pairs = [(plain, server), (audited, server), (plain, audited)]
        outcomes = bed.attempt([Connection(source, target.ip4, "tcp", 22) for source, target in pairs], timeout=2)
        self.assertEqual(list(map(bool, outcomes)), [False, False, True])
