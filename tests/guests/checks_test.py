"""The verdicts of checks are true for real guests, and a check protects them from a change."""
import threading
import time
import tomllib
import unittest
from concurrent.futures import ThreadPoolExecutor

from generated.claims import start_test
from generated.judge import judge_seeds
from testbed import DATAPATH, ROOT, Connection, Testbed

# Between them, these have multipath routes, DHCP routes, shared addresses, translations, VLANs, rules for TCP flags, and IPv6.
QUICK_SEEDS = {"25.03": [1, 37, 45, 77], "23.03": [25, 36], "26.03": [27, 56]}

NETWORK = """
cluster.name = "guarded"
safety.on-failed-check = "refuse"
switches.a = { subnet = "10.0.1.0/24", router = "r", dns-servers = "198.51.100.53", ports.a1.ip = "10.0.1.11" }
switches.b = { subnet = "10.0.2.0/24", router = "r", ports.b1 = { ip = "10.0.2.11", security-groups = "db" } }
security-groups.db.ingress = [{ from = "a/*", udp = 5432 }, { from = "198.51.100.7", udp = 443 }]
routers.r.floating-ips = { "203.0.113.11" = "b/b1" }
routers.r.uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]
checks = [{ from = "a/a1", to = "b/b1", udp = 5432 }]
"""


class GeneratedNetworks(unittest.TestCase):
    def test_no_check_passes_or_fails_falsely(self):
        release = Testbed.default_release()
        tally = judge_seeds(QUICK_SEEDS[release], release, ROOT / "build/guests", claims=60)
        self.assertTrue(tally.is_good(), tally)


class UncertainReplies(unittest.TestCase):
    """Where kiln does not decide, or the node does, guests have both results."""

    releases = ("25.03",)
    NETWORK = """
cluster.name = "uncertain"
switches.a = { subnet = "10.0.1.0/24", router = "r", load-balancers = ["own"] }
load-balancers.own.vips."203.0.113.2:8080" = "10.0.1.14:80"
[routers.r]
uplink = [{ physnet = "public", address = "203.0.113.2/24", gateway = "203.0.113.1", nodes = ["n1"], snat = "auto" }]
floating-ips = { "203.0.113.12" = "a/p2", "203.0.113.13" = "a/p3", "203.0.113.14" = "a/p4" }
forwards."203.0.113.2:8443" = "10.0.1.14:443"
policies.p = { priority = 100, match = "ip4.src == 10.0.1.12/31 && tcp", action = "drop" }
"""

    def test_the_node_and_an_earlier_hairpin_decide(self):
        configuration = tomllib.loads(self.NETWORK)
        configuration["switches"]["a"]["ports"] = {f"p{number}": {"ip": f"10.0.1.1{number}"} for number in range(1, 5)}
        bed = self.enterContext(Testbed(configuration))
        bed.apply()
        client, _, _, backend = bed.boot("a/p1", "a/p2", "a/p3", "a/p4", chassis=["n2", "n1", "n2", "n2"])
        addresses = ["203.0.113.12", "203.0.113.13", "203.0.113.14"]
        on_gateway, elsewhere, to_backend = (Connection(client, address, "tcp", 80) for address in addresses)

        self.assertEqual(bed.failures([on_gateway, to_backend]), [])
        self.assertEqual(bed.failures([Connection(backend, "203.0.113.2", "tcp", 8080)]), [])
        self.assertFalse(any(bed.attempt([elsewhere, to_backend], timeout=1.5)))
        checks = [{"from": "a/p1", "to": address, "tcp": 80} for address in addresses]
        results = start_test(configuration, checks, bed.release, bed.directory)()["checks"]
        self.assertEqual([each["result"] for each in results], ["failed", "failed", "undecided"])

    def test_the_datapath_decides_tcp_with_stateless_replies(self):
        configuration = {"cluster": {"name": "uncertain"}, "switches": {"a": {
            "subnet": "10.0.1.0/24", "ports": {"p1": {}, "p2": {}},
            "acls": {"request": {"direction": "to-lport", "priority": 1, "match": "tcp.dst == 22", "action": "allow-related"},
                     "reply": {"direction": "from-lport", "priority": 2, "match": "tcp.src == 22", "action": "allow-stateless"}}}}}
        bed = self.enterContext(Testbed(configuration))
        bed.apply()
        client, server = bed.boot("a/p1", "a/p2", chassis=["n1", "n1"])

        self.assertEqual(bed.failures([Connection(client, server.ip4, "tcp", 80)]), [])
        self.assertEqual(any(bed.attempt([Connection(client, server.ip4, "tcp", 22)], timeout=2.5)), DATAPATH == "netdev")
        check = {"from": "a/p1", "to": "a/p2", "tcp": 22}
        self.assertEqual(start_test(configuration, [check], bed.release, bed.directory)()["checks"][0]["result"], "undecided")

    def test_a_router_balances_only_on_its_gateway(self):
        configuration = tomllib.loads(NETWORK.split("checks = ")[0])
        configuration["switches"]["a"]["ports"]["a2"] = {"ip": "10.0.1.12"}
        configuration["security-groups"]["db"]["ingress"] = [{"from": "203.0.113.0/24"}]
        configuration["routers"]["r"]["load-balancers"] = ["l"]
        configuration["load-balancers"] = {"l": {"vips": {"203.0.113.2:80": "10.0.2.11:80"}}}
        bed = self.enterContext(Testbed(configuration))
        bed.apply()
        clients = bed.boot("a/a1", "a/a2", "b/b1", chassis=["n1", "n2", "n2"])[:2]
        on_gateway, elsewhere = (Connection(client, "203.0.113.2", "tcp", 80) for client in clients)

        self.assertEqual(bed.failures([elsewhere]), [])
        self.assertFalse(any(bed.attempt([on_gateway], timeout=1.5)))
        check = {"from": "a/a2", "to": "203.0.113.2", "tcp": 80, "expect": "deny"}
        self.assertEqual(start_test(configuration, [check], bed.release, bed.directory)()["checks"][0]["result"], "failed")

    def test_a_host_on_a_routed_vlan_enters_at_any_node(self):
        configuration = tomllib.loads(NETWORK.split("checks = ")[0])
        configuration["switches"]["v"] = {"physnet": "public", "vlan": 20, "subnet": ["172.20.0.0/24"], "mtu": 1400, "router": "r",
                                          "ports": {"v1": {"ip": ["172.20.0.11"]}}}
        configuration["routers"]["r"]["forwards"] = {"203.0.113.2:8443": "172.20.0.11:22"}
        bed = self.enterContext(Testbed(configuration))
        bed.apply()
        bed.boot("v/v1", chassis="n1")
        bed.listen("tcp", 22)
        host = self.enterContext(bed.outside.visitor("public", 20, "172.20.0.9/24", "172.20.0.1"))
        connection = Connection(host, "203.0.113.2", "tcp", 8443, size=64)

        with bed.delivering_to("n2", "v"):
            self.assertEqual(bed.failures([connection]), [])
        with bed.delivering_to("n1", "v"):
            self.assertFalse(any(bed.attempt([connection], timeout=1.5)))
        check = {"from": "172.20.0.9", "to": "203.0.113.2", "tcp": 8443, "expect": "deny"}
        self.assertEqual(start_test(configuration, [check], bed.release, bed.directory)()["checks"][0]["result"], "failed")


class Guard(unittest.TestCase):
    releases = ("25.03",)

    @classmethod
    def setUpClass(cls):
        cls.bed = cls.enterClassContext(Testbed(NETWORK))
        cls.bed.apply()
        cls.client, cls.server = cls.bed.boot("a/a1", "b/b1")

    def setUp(self):
        self.addCleanup(self.bed.apply, NETWORK)

    def losses_during(self, *options):
        """Applies a typo while a guest sends datagrams, each on a new connection. Returns the exit code and the losses."""
        def send():
            outcomes = []
            while not done.wait(0.01):
                outcomes += self.bed.attempt([connection], timeout=0.5)  # too short for a second datagram
            return outcomes

        connection, done = Connection(self.client, self.server.ip4, "udp", 5432), threading.Event()
        self.assertEqual(self.bed.failures([connection]), [])
        self.bed.write(NETWORK.replace('"a/*", udp = 5432', '"a/*", udp = 5423'))
        with ThreadPoolExecutor(1) as pool:
            sending = pool.submit(send)
            code = self.bed.kiln("apply", "--auto-approve", *options, check=False).returncode
            self.bed.settle()
            time.sleep(0.2)
            done.set()
            outcomes = sending.result()
        self.assertGreater(len(outcomes), 3)
        return code, sum(not outcome for outcome in outcomes)

    def test_a_typo_costs_no_packet_unless_the_guard_is_off(self):
        self.assertEqual(self.losses_during(), (4, 0))
        code, losses = self.losses_during("--on-failed-check", "report")
        self.assertEqual(code, 1)
        self.assertGreater(losses, 0)

    def passes(self, configuration, check):
        return start_test(configuration, [check], self.bed.release, self.bed.directory)()["checks"][0]["passed"]

    def test_size_passes_if_the_sender_learns_the_mtu(self):
        outside = self.bed.outside.host("198.51.100.7")
        configuration = tomllib.loads(NETWORK.split("checks = ")[0])
        check = {"from": "198.51.100.7", "to": "b/b1", "udp": 443, "size": 1500}
        self.assertTrue(self.passes(configuration, check))
        self.bed.apply(configuration)
        self.assertEqual(self.bed.failures([Connection(outside, "203.0.113.11", "udp", 443)]), [])
        self.bed.attempt([Connection(outside, "203.0.113.11", "udp", 443, size=1472)], timeout=1)
        self.assertEqual(outside.mtu_to("203.0.113.11"), self.server.mtu)

    def test_resolve_passes_if_glibc_gets_its_answer_at_once(self):
        configuration = tomllib.loads(NETWORK)
        for name in ("b1.b.internal", "nobody.b.internal"):
            lookup = self.client.lookup(name)
            self.assertEqual(self.passes(configuration, {"from": "a/a1", "resolve": name}), bool(lookup.addresses) and lookup.seconds < 4)
