"""Exceptions in rules, lists that become several rows, and routed networks that admit only replies."""
import tomllib
import unittest

from testbed import OUTER_ADDRESSES, Connection, Testbed

NETWORK = """
cluster.name = "exceptions"
address-sets.offices.addresses = ["10.0.1.12", "2001:db8:1::12"]

[switches.a]
subnet = ["10.0.1.0/24", "2001:db8:1::/64"]
router = "r"
dns-servers = "198.51.100.53"
ports."vm[1-2]".ip = ["10.0.1.1{n}", "2001:db8:1::1{n}"]
ports.vm2.dns-name = ["www", "shop"]

[switches.b]
subnet = ["10.0.2.0/24", "2001:db8:2::/64"]
router = "r"
dns-servers = "198.51.100.53"
ports.server = { security-groups = "server" }
ports.open = { ip = "2001:db8:2::80" }

[security-groups.server]
ingress = [
  { except = "a/vm1", tcp = 22 },
  { from = "$offices", tcp = 80 },
  { from = "a/vm1", icmp = "echo-request" },
  { from = "a/vm2", icmp = 8 },
  { tcp = 5353, udp = 5353 },
]
egress = [{ to = "outside", tcp = 443 }]
allow-dns = "dns-servers"

[load-balancers.ns]
router = "r"
protocol = "udp"
vips = { "10.0.9.53:5353" = "b/server" }
dns-name = "ns"

[[routers.r.uplink]]
physnet = "public"
address = ["203.0.113.2/24", "2001:db8:ffff::2/64"]
gateway = ["203.0.113.1", "2001:db8:ffff::1"]
nodes = ["n1", "n2"]
snat = "auto"
outbound = "::/0"
inbound = "2001:db8:2::80"
"""


class Exceptions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.bed = cls.enterClassContext(Testbed(NETWORK))
        cls.bed.apply()
        cls.vm1, cls.server, cls.open, cls.vm2 = cls.bed.boot("a/vm1", "b/server", "b/open", "a/vm2")
        cls.outer = cls.bed.outside.host(*OUTER_ADDRESSES)
        cls.bed.outside.add_route("2001:db8::/46", "2001:db8:ffff::2")

    def works(self, source, target, *service):
        """For IPv4 and IPv6."""
        return [bool(outcome) for outcome in self.bed.attempt([Connection(source, ip, *service) for ip in (target.ip4, target.ip6)], timeout=2)]

    def test_a_rule_leaves_out_its_exception(self):
        self.assertEqual(self.works(self.vm1, self.server, "tcp", 22), [False, False])
        self.assertEqual(self.works(self.vm2, self.server, "tcp", 22), [True, True])

    def test_a_set_admits_both_ip_versions(self):
        self.assertEqual(self.works(self.vm1, self.server, "tcp", 80), [False, False])
        self.assertEqual(self.works(self.vm2, self.server, "tcp", 80), [True, True])

    def test_the_name_of_an_icmp_type_covers_both_versions_and_a_number_one(self):
        self.assertEqual(self.works(self.vm1, self.server, "icmp"), [True, True])
        self.assertEqual(self.works(self.vm2, self.server, "icmp"), [True, False])

    def test_outside_is_no_logical_network(self):
        self.assertEqual(self.works(self.server, self.outer, "tcp", 443), [True, True])
        self.assertEqual(self.works(self.server, self.vm1, "tcp", 443), [False, False])

    def test_every_dns_name_resolves(self):
        for name in "www", "shop":
            self.assertEqual(self.vm1.lookup(name + ".a.internal").addresses, set(self.vm2.addresses()))
        self.assertEqual(self.vm1.lookup("ns.b.internal").addresses, {"10.0.9.53"})

    def test_a_load_balancer_serves_a_second_protocol(self):
        udp, tcp = (Connection(self.vm1, "10.0.9.53", protocol, 5353) for protocol in ("udp", "tcp"))
        self.assertEqual(list(map(bool, self.bed.attempt([udp, tcp], timeout=2))), [True, False])
        configuration = tomllib.loads(NETWORK)
        configuration["load-balancers"]["ns"]["protocol"] = ["tcp", "udp"]
        self.addCleanup(self.bed.apply, NETWORK)
        self.bed.apply(configuration)
        self.assertEqual(self.bed.failures([udp, tcp]), [])

    def test_an_outbound_network_admits_only_replies(self):
        leaving = [Connection(guest, self.outer.ip6, *service) for guest in (self.vm1, self.vm2) for service in (("tcp", 443), ("udp", 123), ("icmp",))]
        self.assertEqual([outcome.seen_source if outcome.connection.port else bool(outcome) for outcome in self.bed.attempt(leaving) if outcome],
                         [self.vm1.ip6, self.vm1.ip6, True, self.vm2.ip6, self.vm2.ip6, True])
        coming = [Connection(self.outer, self.vm1.ip6, "tcp", 22), Connection(self.outer, self.vm1.ip6, "udp", 123),
                  Connection(self.outer, self.vm1.ip6, "udp", 53, source_port=53), Connection(self.outer, self.server.ip6, "tcp", 22),
                  Connection(self.outer, self.vm1.ip6, "udp", 123, source_address=self.open.ip6)]
        self.assertEqual([outcome.reached for outcome in self.bed.attempt(coming, timeout=2)], [None] * len(coming))
        pings = [Connection(self.outer, address, "icmp") for address in (self.vm1.ip6, "2001:db8:1::1", self.open.ip6)]
        self.assertEqual(list(map(bool, self.bed.attempt(pings, timeout=2))), [False, False, True])
        self.assertEqual(self.bed.failures([Connection(self.open, self.vm1.ip6, "tcp", 22), Connection(self.vm1, "2001:db8:ffff::2", "icmp")]), [])
