"""Guests can live on the networks of the examples, as they are written."""
import ipaddress
import unittest

from testbed import OUTER_ADDRESSES, OUTER_NAME, Connection, Testbed, example, wait_for

BULK = 10_000_000
# glibc waits 5 seconds for an answer, so a faster lookup has not timed out.
RESOLVER_TIMEOUT = 5


class Example:
    """The tests that all examples share.

    The guests on `ports` are on n1, the active gateway, and on n2 in turn. In each pair of `lookups`, one asks for the other.
    """

    @classmethod
    def setUpClass(cls):
        cls.configuration = example(cls.name)
        cls.bed = cls.enterClassContext(Testbed(cls.configuration))
        cls.apply()
        cls.bed.listen("tcp", 443)  # for health checks
        cls.bed.boot(*cls.ports)
        cls.guests = {name.partition("/")[2]: guest for name, guest in cls.bed.guests.items()}
        if cls.bed.release == "23.03":
            # Before 23.06, OVN can lose a packet that it buffers just as it learns the next hop. glibc sends two queries
            # at once, so the next hop must be known before a lookup is timed.
            for guest in cls.guests.values():
                guest.lookup(OUTER_NAME)
            cls.bed.settle()

    @classmethod
    def apply(cls):
        cls.bed.apply()

    def domain_of(self, guest):
        switch = guest.name.partition("/")[0]
        return self.configuration["switches"][switch].get("dns-domain", f"{switch}.internal")

    def assert_resolves(self, guest, name, addresses):
        found = guest.lookup(name)
        self.assertEqual(found.addresses, set(addresses), f"{name} in {guest}")
        self.assertLess(found.seconds, RESOLVER_TIMEOUT, f"{name} in {guest}")

    def transfer(self, source, address, port=443):
        """Moves 10 MB each way, and returns the outcome."""
        outcome, = self.bed.attempt([Connection(source, address, "tcp", port, size=BULK)], timeout=20)
        self.assertTrue(outcome)
        return outcome

    def assert_balances(self, source, vip, backends):
        """Each backend gets connections, and one on each chassis moves 10 MB each way."""
        def reached(count):
            outcomes = self.bed.attempt([Connection(source, vip, "tcp", 443)] * count)
            self.assertEqual([outcome for outcome in outcomes if not outcome], [])
            return {outcome.reached for outcome in outcomes}

        wait_for(lambda: reached(20) == set(backends), f"{vip} to reach each of {backends}")
        # The backend is chosen by a hash, so connections are opened until there is one to each chassis.
        streams = {}
        while len(streams) < len({backend.chassis for backend in backends}):
            stream, = self.bed.hold([Connection(source, vip, "tcp", 443)])
            streams[stream.reached.chassis] = stream
        self.assertEqual([outcome for outcome in self.bed.check(streams.values(), size=BULK, timeout=20) if not outcome], [])

    def test_guests_get_an_address_in_each_subnet(self):
        for guest in self.guests.values():
            subnets = self.configuration["switches"][guest.name.partition("/")[0]]["subnet"]
            subnets = [subnets] if isinstance(subnets, str) else subnets
            self.assertEqual(len(guest.addresses()), len(subnets), guest)
            for address, subnet in zip(guest.addresses(), subnets, strict=True):
                self.assertIn(ipaddress.ip_address(address), ipaddress.ip_network(subnet))

    def test_guests_renew_their_leases(self):
        for guest in self.guests.values():
            self.assertEqual(guest.renew(), "RENEW", guest)

    def test_inner_names_resolve_at_once(self):
        for asking, wanted in self.lookups:
            guest, target = self.guests[asking], self.guests[wanted]
            self.assert_resolves(guest, f"{wanted}.{self.domain_of(target)}", target.addresses())
            if self.domain_of(guest) == self.domain_of(target):
                self.assert_resolves(guest, wanted, target.addresses())

    def test_outer_names_resolve_at_once(self):
        for guest in self.guests.values():
            self.assert_resolves(guest, OUTER_NAME, OUTER_ADDRESSES)

    def test_unknown_names_fail_at_once(self):
        for guest in self.guests.values():
            self.assert_resolves(guest, f"nobody.{self.domain_of(guest)}", [])


class Cloud(Example, unittest.TestCase):
    name = "cloud"
    ports = ["web/web2", "web/web1", "db/db1", "web/web3"]
    lookups = [("web1", "web2"), ("web2", "db1"), ("web3", "db1"), ("db1", "web1")]

    def setUp(self):
        self.client = self.bed.outside.host(*OUTER_ADDRESSES)

    def test_snat_carries_bulk_data(self):
        for name in ("web3", "db1"):
            outcome = self.transfer(self.guests[name], self.client.ip4)
            self.assertEqual((outcome.reached, outcome.seen_source), (self.client, "203.0.113.2"))

    def test_the_floating_ip_carries_bulk_data(self):
        web1 = self.guests["web1"]
        self.assertEqual(self.transfer(web1, self.client.ip4).seen_source, "203.0.113.11")
        for source in (self.client, self.guests["db1"]):
            self.assertIs(self.transfer(source, "203.0.113.11").reached, web1)

    def test_the_port_forward_carries_bulk_data(self):
        self.assertIs(self.transfer(self.client, "203.0.113.2", 8443).reached, self.guests["web2"])

    def test_the_vip_carries_bulk_data(self):
        wait_for(lambda: [row["status"] for row in self.bed.rows("Service_Monitor", "sb")] == ["online"] * 3, "the health checks")
        backends = [self.guests[name] for name in ("web1", "web2", "web3")]
        self.assert_balances(self.client, "203.0.113.80", backends)
        self.assertIn(self.transfer(self.guests["web3"], "203.0.113.80").reached, backends)


class DualStack(Example, unittest.TestCase):
    name = "dual-stack"
    ports = ["app/app1", "app/app2", "office/desk1", "office/desk2"]
    lookups = [("app1", "app2"), ("app2", "desk1"), ("desk1", "desk2"), ("desk2", "app1")]

    @classmethod
    def apply(cls):
        """The example needs a later release than 23.03, where UDP from port 53 reaches the office. kiln must say so."""
        if cls.bed.release != "23.03":
            cls.bed.apply()
            return
        refused = cls.bed.kiln("apply", "--auto-approve", check=False)
        assert refused.returncode == 4, refused.stderr
        assert "would break 1 check:\n   nothing reaches the office:" in refused.stderr, refused.stderr
        assert "(CVE-2025-0650); use OVN 24.03.5" in refused.stderr, refused.stderr
        reported = cls.bed.kiln("apply", "--auto-approve", "--on-failed-check", "report", check=False)
        assert reported.returncode == 1, reported.stderr
        assert "no differences remain, but 1 of 5 checks failed" in reported.stdout, reported.stdout
        cls.bed.settle()

    def setUp(self):
        self.client = self.bed.outside.host(*OUTER_ADDRESSES)
        self.backends = [self.guests["app1"], self.guests["app2"]]

    def test_snat_carries_bulk_data(self):
        for name in ("app1", "desk2"):
            outcome = self.transfer(self.guests[name], self.client.ip4)
            self.assertEqual((outcome.reached, outcome.seen_source), (self.client, "203.0.113.2"))

    def test_routed_ipv6_carries_bulk_data(self):
        desk1, app2 = self.guests["desk1"], self.guests["app2"]
        self.assertEqual(self.transfer(desk1, self.client.ip6).seen_source, desk1.ip6)
        self.assertIs(self.transfer(self.client, app2.ip6).reached, app2)

    def test_the_ipv4_vip_carries_bulk_data(self):
        self.assert_balances(self.client, "203.0.113.80", self.backends)

    def test_the_ipv6_vip_carries_bulk_data(self):
        self.assert_balances(self.client, "2001:db8:ffff::80", self.backends)

    def test_the_vips_carry_bulk_data_from_inside(self):
        for name, vip in [("desk1", "203.0.113.80"), ("desk2", "2001:db8:ffff::80")]:
            self.assertIn(self.transfer(self.guests[name], vip).reached, self.backends)


class Vlan(Example, unittest.TestCase):
    name = "vlan"
    ports = ["servers/files1", "servers/files2", "lab/test1", "lab/test2"]
    lookups = [("files1", "files2"), ("files2", "files1"), ("test1", "test2"), ("test2", "test1")]

    def test_snat_carries_bulk_data(self):
        server = self.bed.outside.host("172.16.0.7")
        for name in ("test1", "test2"):
            outcome = self.transfer(self.guests[name], server.ip4)
            self.assertEqual((outcome.reached, outcome.seen_source), (server, "172.30.0.2"))

    def test_the_vlan_carries_bulk_data(self):
        files1, files2 = self.guests["files1"], self.guests["files2"]
        self.assertIs(self.transfer(self.bed.outside.host("172.20.0.10"), files1.ip4, 445).reached, files1)
        self.assertIs(self.transfer(files1, files2.ip4, 445).reached, files2)
        self.assertEqual(self.transfer(files2, self.bed.outside.host("172.16.0.7").ip4).seen_source, files2.ip4)
